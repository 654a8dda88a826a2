//! Converts between the folder's types and those of NFS.

use crate::error::FileError;
use crate::folder::Attributes;
use crate::now;
use crate::relay::Amendment;
use nfs3_server::nfs3_types::nfs3::{
    Nfs3Option, fattr3, ftype3, nfsstat3, nfstime3, sattr3, set_mtime, specdata3,
};
use quorate_rpc_types::folder::{Child, Kind, digest};
use quorate_types::TimestampMs;

pub(super) const fn status(error: &FileError) -> nfsstat3 {
    match error {
        FileError::NotFound => nfsstat3::NFS3ERR_NOENT,
        FileError::Exists => nfsstat3::NFS3ERR_EXIST,
        FileError::NotADirectory => nfsstat3::NFS3ERR_NOTDIR,
        FileError::IsADirectory => nfsstat3::NFS3ERR_ISDIR,
        FileError::NotEmpty => nfsstat3::NFS3ERR_NOTEMPTY,
        FileError::IntoItself | FileError::BadName => nfsstat3::NFS3ERR_INVAL,
        FileError::TooLong => nfsstat3::NFS3ERR_NAMETOOLONG,
        FileError::TooBig => nfsstat3::NFS3ERR_FBIG,
        FileError::NoRoom(_) => nfsstat3::NFS3ERR_NOSPC,
        FileError::Quota => nfsstat3::NFS3ERR_DQUOT,
        FileError::NotWriter | FileError::Encrypted(_) => nfsstat3::NFS3ERR_ACCES,
        FileError::Frozen => nfsstat3::NFS3ERR_ROFS,
        FileError::Stale | FileError::Conflict => nfsstat3::NFS3ERR_STALE,
        FileError::Damaged(_) | FileError::Node(_) | FileError::Waiting | FileError::Unknown(_) => {
            nfsstat3::NFS3ERR_IO
        }
    }
}

pub(super) fn fattr(attributes: Attributes) -> fattr3 {
    let time = |at: TimestampMs| nfstime3 {
        seconds: u32::try_from(at.0 / 1000).unwrap_or(u32::MAX),
        nseconds: (at.0 % 1000) as u32 * 1_000_000,
    };
    fattr3 {
        type_: match attributes.kind {
            Kind::File => ftype3::NF3REG,
            Kind::Directory => ftype3::NF3DIR,
            Kind::Link => ftype3::NF3LNK,
        },
        mode: attributes.mode.into(),
        nlink: 1,
        uid: rustix::process::getuid().as_raw(),
        gid: rustix::process::getgid().as_raw(),
        size: attributes.size,
        used: attributes.size,
        rdev: specdata3::default(),
        fsid: 0,
        fileid: attributes.number.0,
        atime: time(attributes.modified_ms),
        mtime: time(attributes.modified_ms),
        ctime: time(attributes.changed_ms),
    }
}

pub(super) fn amendment(set: &sattr3) -> Amendment {
    let size = if let Nfs3Option::Some(size) = set.size { Some(size) } else { None };
    let modified_ms = match set.mtime {
        set_mtime::DONT_CHANGE => None,
        set_mtime::SET_TO_SERVER_TIME => size.is_none().then(now),
        set_mtime::SET_TO_CLIENT_TIME(at) => {
            Some(TimestampMs(u64::from(at.seconds) * 1000 + u64::from(at.nseconds) / 1_000_000))
        }
    };
    Amendment {
        mode: if let Nfs3Option::Some(mode) = set.mode { Some(mode as u16) } else { None },
        modified_ms,
        size,
    }
}

/// Returns the NFS cookie from which a directory listing resumes. It is derived from the name, so it stays
/// valid when other entries are removed.
pub(super) fn cookie(child: &Child) -> u64 {
    // The result is below 2^63, and is never 0, which means the start of a listing.
    let [a, b, c, d, e, f, g, h, ..] = digest(child.name.as_str().as_bytes()).0;
    (u64::from_le_bytes([a, b, c, d, e, f, g, h]) >> 2) + 1
}
