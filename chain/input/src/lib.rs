//! The bounded, strict reader of the files that users give to Quorate.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! A [`FileKind`] states the limits of one kind of file and reads such a file within them. [`json`] and [`pem`] parse the
//! content, and report the field, the line and the cause of a problem as [`Invalid`]. The caller adds the file's name.

pub mod duration;
mod error;
pub mod json;
mod kind;
pub mod pem;

pub use error::Invalid;
pub use kind::FileKind;
