//! Reads of the state. Each is one function over a state: the node runs it on its own, notes which entries it reads and
//! proves those; the client runs the same function on the proven entries. So nothing in such an answer can be made up.
//!
//! | file | what |
//! | --- | --- |
//! | `read.rs` | [`StateCall`], and what all reads share |
//! | `accounts.rs` | accounts, assets, organisations |
//! | `entries.rs` | data, documents, any entry |
//! | `governance.rs` | parameters, rules, validators, seats |
//! | `page.rs` | pages of lists |

mod accounts;
mod entries;
mod governance;
mod page;
mod read;

pub use accounts::{
    Account, AccountView, Asset, AssetView, BalanceView, Organisation, OrganisationView, QuotaView,
};
pub use entries::{
    DATA_KEYS_MAX, Data, DataMany, DataManyView, DataView, Document, DocumentView, EntryView, QueryState,
    Written,
};
pub use governance::{ConsensusParams, Rules, RulesView, Seat, SeatOf, SeatView, Validators, ValidatorsView};
pub use page::PER_PAGE_MAX;
pub(crate) use page::{first_page, from_one, per_page};
pub(crate) use read::state_call;
pub use read::{After, ReadOptions, StateAnswer, StateCall};
