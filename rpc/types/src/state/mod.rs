//! Methods that read the chain's state, such as accounts, assets, data entries and validators.
//!
//! Every method implements [`StateCall`] and supports proofs. The node runs [`StateCall::read`] on its own state and
//! proves each entry that the function reads. A verifying client runs the same function on the proven entries, so the
//! node cannot falsify the result.
//!
//! Create a request with its `new` function, such as [`Account::new`]. Then set the fields `height`, `prove`,
//! `min_height` or `max_age_ms` if you need them.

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
