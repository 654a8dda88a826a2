//! The contract ABI. `json_form.rs` and `signature.rs` read the items of an [`Abi`], whose `encode.rs` and `decode.rs`
//! convert between JSON values and bytes.

mod abi;
mod artifact;
mod decode;
mod encode;
mod item;
mod json_form;
mod signature;
mod types;

pub use abi::{Abi, Call, ITEMS_MAX};
pub use artifact::Artifact;
pub use decode::{Argument, Decoded};
pub use item::{Item, ItemKind};
pub use types::{Param, Type};
