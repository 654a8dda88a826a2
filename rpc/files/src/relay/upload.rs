//! A file that comes over a connection, which may break: not even this machine sees it before its end.

use super::buffer::Buffer;
use super::drafts::is_local;
use super::{Access, Relay};
use crate::error::Result;
use crate::folder::{Attributes, Marks, Target, new_number};
use quorate_rpc_types::folder::{InodeNumber, Kind, Name};

/// Bytes for one name. Dropped, it leaves nothing.
#[derive(Debug)]
pub struct Upload {
    relay: Relay,
    number: InodeNumber,
    target: Target,
    buffer: Buffer,
}

#[allow(clippy::missing_errors_doc, reason = "said once, at the type")]
impl Relay {
    /// Begins to replace what a name has now, or nothing; with its bytes, if `keeps`.
    pub fn upload(&self, directory: InodeNumber, name: &Name, keeps: bool) -> Result<Upload> {
        let new = Target::New { directory, name: name.clone(), kind: Kind::File };
        if !is_local(name) {
            self.folder.store().may_write()?;
        }
        let (number, target, bytes) = match self.number(directory, name)? {
            None => (new_number(), new, Vec::new()),
            Some(number) if is_local(name) => {
                let bytes =
                    if keeps { self.open(number, Access::Read)?.read(0, usize::MAX)? } else { Vec::new() };
                (number, new, bytes)
            }
            Some(number) => {
                self.publish(number)?;
                let version = self.folder.version(number)?;
                let bytes = if keeps { self.folder.read(&version, 0, usize::MAX)? } else { Vec::new() };
                (number, Target::Version(version.contents.generation), bytes)
            }
        };
        Ok(Upload { relay: self.clone(), number, target, buffer: Buffer::new(&self.room, bytes)? })
    }
}

#[allow(clippy::missing_errors_doc, reason = "said once, at `Relay`")]
impl Upload {
    /// Gathers bytes; without an offset, at the end.
    pub fn write(&mut self, offset: Option<u64>, data: &[u8]) -> Result<()> {
        self.buffer.write(offset.unwrap_or(self.buffer.len()), data)
    }

    /// Returns once it is committed.
    pub fn finish(self) -> Result<Attributes> {
        let (relay, bytes) = (&self.relay, self.buffer.bytes());
        if let Target::New { directory, name, .. } = &self.target
            && is_local(name)
        {
            relay.discard(*directory, name);
            let handle = relay.create(*directory, name, 0o644)?;
            handle.write(None, bytes)?;
            return handle.attributes();
        }
        relay.folder.write(self.number, &self.target, bytes, Marks::default())?;
        relay.attributes(self.number)
    }
}
