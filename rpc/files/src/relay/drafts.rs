//! Files as this machine sees them while they are written. Nothing here waits for a node.

use super::buffer::Buffer;
use crate::folder::{Attributes, Marks, Target};
use crate::now;
use quorate_rpc_types::folder::{Child, InodeNumber, Kind, Name};
use quorate_types::TimestampMs;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex};

/// Whether a file stays on this machine: what systems and editors put beside documents.
pub(super) fn is_local(name: &Name) -> bool {
    let name = name.as_str();
    let is_swap = name.starts_with('.') && [".swp", ".swo", ".swx"].iter().any(|end| name.ends_with(end));
    is_swap
        || ["._", "~$", ".~lock."].iter().any(|start| name.starts_with(start))
        || [".DS_Store", "Thumbs.db", "desktop.ini"].iter().any(|whole| name.eq_ignore_ascii_case(whole))
}

#[derive(Debug)]
pub(super) struct Draft {
    /// `None`: its name is gone, and its bytes go nowhere.
    pub(super) target: Option<Target>,
    pub(super) buffer: Buffer,
    pub(super) mode: u16,
    /// What was set since it was published.
    pub(super) marks: Marks,
    changed_ms: TimestampMs,
    /// How often it was changed, and how often when it was last published.
    pub(super) edits: u64,
    pub(super) published: u64,
    /// Held while it is published.
    pub(super) turn: Arc<Mutex<()>>,
}

impl Draft {
    pub(super) fn new(target: Target, buffer: Buffer, mode: u16) -> Self {
        let is_new = matches!(target, Target::New { .. });
        let marks = Marks { mode: is_new.then_some(mode), modified_ms: None };
        let (target, edits, turn) = (Some(target), is_new.into(), Arc::default());
        Self { target, buffer, mode, marks, changed_ms: now(), edits, published: 0, turn }
    }

    pub(super) fn edited(&mut self) {
        (self.edits, self.changed_ms) = (self.edits + 1, now());
    }

    pub(super) const fn is_dirty(&self) -> bool {
        self.edits > self.published
    }

    pub(super) fn is_local(&self) -> bool {
        matches!(&self.target, Some(Target::New { name, .. }) if is_local(name))
    }

    pub(super) fn attributes(&self, number: InodeNumber) -> Attributes {
        let (size, changed_ms, tag) = (self.buffer.len(), self.changed_ms, number.0 ^ self.edits);
        let modified_ms = self.marks.modified_ms.unwrap_or(changed_ms);
        Attributes { number, kind: Kind::File, size, mode: self.mode, modified_ms, changed_ms, tag }
    }
}

/// How often a file is open.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Users {
    pub(super) all: usize,
    pub(super) writers: usize,
}

#[derive(Debug, Default)]
pub(super) struct Drafts {
    pub(super) files: HashMap<InodeNumber, Draft>,
    /// Of files that the chain does not have.
    names: BTreeMap<(InodeNumber, String), Child>,
    users: HashMap<InodeNumber, Users>,
}

impl Drafts {
    pub(super) fn named(&self, directory: InodeNumber, name: &Name) -> Option<InodeNumber> {
        self.names.get(&(directory, name.as_str().to_owned())).map(|child| child.inode)
    }

    pub(super) fn children(&self, directory: InodeNumber) -> impl Iterator<Item = &Child> {
        let from = self.names.range((directory, String::new())..);
        from.take_while(move |((of, _), _)| *of == directory).map(|(_, child)| child)
    }

    /// Gives a draft another target, and with it another name or none.
    pub(super) fn retarget(&mut self, number: InodeNumber, target: Option<Target>) {
        let Some(draft) = self.files.get_mut(&number) else { return };
        if let Some(Target::New { directory, name, .. }) = std::mem::replace(&mut draft.target, target) {
            self.names.remove(&(directory, name.as_str().to_owned()));
        }
        match &draft.target {
            Some(Target::New { directory, name, kind }) => {
                let child = Child { name: name.clone(), inode: number, kind: *kind };
                self.names.insert((*directory, name.as_str().to_owned()), child);
            }
            None if !self.users.contains_key(&number) => drop(self.files.remove(&number)),
            _ => {}
        }
    }

    pub(super) fn insert(&mut self, number: InodeNumber, mut draft: Draft) {
        let target = draft.target.take();
        self.files.insert(number, draft);
        self.retarget(number, target);
    }

    pub(super) fn users(&self, number: InodeNumber) -> Users {
        self.users.get(&number).copied().unwrap_or_default()
    }

    /// The draft of a file, if the chain has less.
    pub(super) fn ahead(&mut self, number: InodeNumber) -> Option<&mut Draft> {
        self.files.get_mut(&number).filter(|draft| draft.is_dirty() || draft.target.is_none())
    }

    pub(super) fn opened(&mut self, number: InodeNumber, writes: bool) {
        let users = self.users.entry(number).or_default();
        *users = Users { all: users.all + 1, writers: users.writers + usize::from(writes) };
    }

    /// What the last writer leaves unpublished is dropped.
    pub(super) fn closed(&mut self, number: InodeNumber, writes: bool) {
        let Some(users) = self.users.get_mut(&number) else { return };
        *users = Users { all: users.all - 1, writers: users.writers - usize::from(writes) };
        let users = *users;
        if users.all == 0 {
            self.users.remove(&number);
        }
        let Some(draft) = self.files.get(&number).filter(|draft| !draft.is_local()) else { return };
        if users.all == 0 || (users.writers == 0 && draft.is_dirty() && draft.target.is_some()) {
            self.retarget(number, None);
            self.files.remove(&number);
        }
    }
}
