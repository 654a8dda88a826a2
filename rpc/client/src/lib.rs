//! A blocking client for the API of a Quorate node. It needs no async runtime.
//!
//! The crate sends HTTP requests. It leaves verification, trust files, nonces and retries to `quorate-sdk`, which it runs on the
//! calling thread.
//!
//! - [`Client`] reads the chain and submits transactions. It trusts the node.
//! - [`VerifyingClient`] verifies each response against a proof, so it does not have to trust the node.
//! - [`Events`] streams transactions or blocks as they are committed.
//! - [`sdk_client`] gives access to the rest of the SDK over the same connections.
//! - [`types`] has the request and response types of all API methods, for use with [`Client::ask`].
//!
//! Transactions, keys and ids are in the crate `quorate-types`. The crate `quorate-genesis` loads genesis documents and
//! key files.
//!
//! # Connect to a node
//!
//! Use [`Client::with_access`] instead of [`Client::new`] if the node requires an API token or a client certificate.
//!
//! ```no_run
//! use quorate_rpc_client::Client;
//!
//! let node = Client::new("http://127.0.0.1:26600")?;
//! println!("height {}", node.status()?.height);
//! # Ok::<(), quorate_rpc_client::ClientError>(())
//! ```
//!
//! # Submit a transfer and wait for its receipt
//!
//! A transaction can be committed and still fail, for example if the balance is too low, so check its receipt. After an
//! error, see [`ClientError::may_be_done`] before you sign the transfer again. [`Client::deliver`] retries for you.
//!
//! ```no_run
//! use quorate_rpc_client::Client;
//! use quorate_rpc_client::types::block::Outcome;
//! use quorate_types::crypto::SecretKey;
//! use quorate_types::{AccountId, Amount, AssetId, Instruction, Transaction, TransactionBody};
//!
//! fn pay(node: &Client, key: &SecretKey, to: AccountId) -> Result<(), Box<dyn std::error::Error>> {
//!     let sender = AccountId::from(key.public());
//!     let chain = node.status()?.chain_id;
//!     let nonce = node.account(sender)?.nonce;
//!
//!     let memo = Default::default();
//!     let transfer = Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(5), memo };
//!     let body = TransactionBody::new(chain, sender, nonce, vec![transfer])?;
//!     let transaction = Transaction::sign(body, chain, &[key])?;
//!
//!     let committed = node.broadcast_tx_commit(&transaction)?;
//!     match committed.receipt.status {
//!         Outcome::Success => println!("paid at height {}", committed.height),
//!         Outcome::Failed => println!("the transfer failed: {:?}", committed.receipt.error),
//!     }
//!     Ok(())
//! }
//! ```
//!
//! # Verify a balance with a proof
//!
//! Verification starts from a genesis document that you trust. `quorate_genesis::Genesis::to_light_client` turns it into
//! the light client that this example takes.
//!
//! ```no_run
//! use quorate_rpc_client::types::state::Account;
//! use quorate_rpc_client::{Client, ClientError, VerifyingClient};
//! use quorate_types::AccountId;
//! use quorate_types::proof::LightClient;
//!
//! fn show_balances(genesis: LightClient, address: AccountId) -> Result<(), ClientError> {
//!     let mut node = VerifyingClient::new(Client::new("http://127.0.0.1:26600")?, genesis);
//!     let verified = node.state(Account::new(address))?;
//!     let Some(account) = verified.value else {
//!         println!("the account is proven not to exist at height {}", verified.height);
//!         return Ok(());
//!     };
//!     for balance in account.balances {
//!         println!("{} units of {} at height {}", balance.amount.0, balance.asset, verified.height);
//!     }
//!     Ok(())
//! }
//! ```
//!
//! # Subscribe to events
//!
//! Store the cursor of the last item that you processed. Pass it instead of `None` to resume after a restart.
//!
//! ```no_run
//! use quorate_rpc_client::types::search::Notice;
//! use quorate_rpc_client::{Client, Events};
//!
//! let node = Client::new("http://127.0.0.1:26600")?;
//! for notice in Events::new(&node, "type = 'transferred'", None)? {
//!     if let Notice::Transaction { cursor, transaction } = notice? {
//!         println!("{cursor}: transaction {}", transaction.committed.id);
//!     }
//! }
//! # Ok::<(), quorate_rpc_client::ClientError>(())
//! ```

mod access;
mod bulk;
mod client;
mod error;
mod events;
mod host;
mod sdk_calls;
mod trust_file;
mod verifying_client;

pub use access::Access;
pub use bulk::{BlockOutcomes, Many, Refused};
pub use client::{ANSWER_BYTES_MAX, Client, TIMEOUT};
pub use error::ClientError;
pub use events::Events;
pub use host::sdk_client;
pub use quorate_rpc_types as types;
pub use quorate_rpc_types::proven::Verified;
pub use quorate_rpc_types::{RpcError, Saved, SavedFork, SavedProof, Unproven};
pub use trust_file::TrustFile;
pub use verifying_client::VerifyingClient;
