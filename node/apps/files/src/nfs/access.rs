//! Decides who may use the NFS server, although the protocol has no password.
//!
//! A client gets its first file handle by mounting a secret path, and every handle contains a second secret. A path works
//! only once, because the kernel shows the paths of its mounts to every user.

use nfs3_server::nfs3_types::nfs3::nfsstat3;
use nfs3_server::vfs::FileHandle;
use parking_lot::Mutex;

/// The handle of a file or directory, which consists of the server's secret and an id.
#[derive(Clone, derive_more::Debug)]
pub(super) struct SecretHandle(#[debug(skip)] [u8; 24]);

impl FileHandle for SecretHandle {
    fn len(&self) -> usize {
        self.0.len()
    }

    fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().ok().map(Self)
    }
}

/// The secrets of one server. They are numbers, so that the time of a comparison reveals no prefix.
pub(super) struct Access {
    handle_secret: u128,
    mount_secret: Mutex<u128>,
    /// Receives the next path after each mount.
    on_mount: Box<dyn Fn(&str) + Send + Sync>,
}

impl Access {
    pub(super) fn new(on_mount: impl Fn(&str) + Send + Sync + 'static) -> Self {
        Self {
            handle_secret: rand::random(),
            mount_secret: Mutex::new(rand::random()),
            on_mount: Box::new(on_mount),
        }
    }

    /// Returns the path with which the next client can mount the folder.
    pub(super) fn mount_path(&self) -> String {
        format!("/{:032x}", *self.mount_secret.lock())
    }

    /// Uses up the mount path, which the library passes without its slash.
    pub(super) fn mount(&self, path: &str) -> Result<(), nfsstat3> {
        let mut secret = self.mount_secret.lock();
        if u128::from_str_radix(path, 16) != Ok(*secret) {
            tracing::warn!(
                "refused an NFS mount with a wrong or used path. Use the mount command that was printed last"
            );
            return Err(nfsstat3::NFS3ERR_ACCES);
        }
        *secret = rand::random();
        drop(secret);
        (self.on_mount)(&self.mount_path());
        Ok(())
    }

    pub(super) fn handle(&self, id: u64) -> SecretHandle {
        let mut bytes = [0; 24];
        bytes[..16].copy_from_slice(&self.handle_secret.to_le_bytes());
        bytes[16..].copy_from_slice(&id.to_le_bytes());
        SecretHandle(bytes)
    }

    /// Returns the id in a handle that this server has issued.
    pub(super) fn id(&self, handle: &SecretHandle) -> Result<u64, nfsstat3> {
        match (handle.0.first_chunk(), handle.0.last_chunk()) {
            (Some(secret), Some(id)) if u128::from_le_bytes(*secret) == self.handle_secret => {
                Ok(u64::from_le_bytes(*id))
            }
            _ => Err(nfsstat3::NFS3ERR_BADHANDLE),
        }
    }
}
