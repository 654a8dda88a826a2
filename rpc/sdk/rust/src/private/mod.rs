//! Private data: records that only the members of a collection can read.
//!
//! A [`Vault`] is the connection to one node of your own organisation. It has its own URL, token and TLS settings,
//! because the nodes between which a [`Client`](crate::Client) fails over may belong to other organisations. A
//! [`Collection`] writes, reads, searches, erases and discloses records through it. Transactions contain only
//! commitments, so they go through the client as usual.
//!
//! ```no_run
//! use quorate_sdk::private::{Fields, PutOptions};
//! use quorate_sdk::types::CollectionId;
//! use quorate_sdk::{Account, Client, Error};
//!
//! async fn invoice(client: &Client, me: &Account, token: &str, id: CollectionId) -> Result<(), Error> {
//!     let vault = client.vault(Client::builder(["https://vault.example.com:26600"]).token(token).build()?)?;
//!     let invoices = vault.collection(id);
//!     let fields = Fields::from_iter([("number", "INV-7"), ("amount", "120")]);
//!     let (commitment, _receipt) = invoices.write(me, fields.clone(), PutOptions::default()).await?;
//!     assert_eq!(invoices.get(commitment).await?.fields, Some(fields));
//!     Ok(())
//! }
//! ```

mod collection;
mod disclosure;
mod membership;
mod records;
mod vault;

pub use collection::{Collection, PutOptions};
pub use disclosure::{DiscloseOptions, verify_disclosure};
pub use membership::{sign_terms, sign_vaults};
pub use quorate_rpc_types::private::{
    ChosenFields, Disclosed, FieldValue, Fields, PrivateRecord, RecordState, UnexaminedRecord,
};
pub use records::{Found, Records, RecordsPage};
pub use vault::Vault;
