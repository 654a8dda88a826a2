//! Sets up vaults (organisations' stores of private records) and collections (sets of records that organisations share),
//! and writes, reads and erases private records.
//!
//! `vaults` and `collection` work with identity keys and the chain's public state. The other procedures take `vault`, a
//! client with a token for your own node's vault. Its URL must pass `is_confidential_url`. No error message repeats the
//! name or the value of a field.

pub mod backup;
pub mod collection;
pub mod disclose;
pub mod field_input;
pub mod organisation;
pub mod terms_file;
pub mod terms_text;
pub mod vault;
pub mod vaults;
