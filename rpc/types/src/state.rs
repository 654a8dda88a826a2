//! Reads of the state. Each is one function over a state: the node runs it on its own, notes which entries it reads and
//! proves those; the client runs the same function on the proven entries. So nothing in such an answer can be made up.

use crate::Call;
use crate::call::{At, Provable, call, is_false};
use quorate_types::block::Header;
use quorate_types::codec::{Bytes, Text};
use quorate_types::execution::work_left;
use quorate_types::ids::ValidatorSetHash;
use quorate_types::instruction::{
    DATA_KEY_BYTES_MAX, DATA_VALUE_BYTES_MAX, METADATA_BYTES_MAX, SYMBOL_BYTES_MAX,
};
use quorate_types::parameters::Parameters;
use quorate_types::proof::{Hexed, Proof, ProofError, ProvenState};
use quorate_types::state::{
    AccountKey, AccountStatus, AssetRules, Holdings, Roles, StateError, StateKey, StateReader, StateValue,
    balances,
};
use quorate_types::validator::{ADDRESS_BYTES_MAX, NAME_BYTES_MAX, Validator};
use quorate_types::{
    AccountId, Amount, AssetId, Digest, Epoch, Height, Nonce, OrganisationId, PublicKey, TimestampMs,
    ValidatorIndex,
};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};

/// How a read of the state is to be made.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReadOptions {
    /// The state after this block; nodes keep the last ones.
    pub height: At,
    /// Whether the answer is to carry its proof.
    pub prove: bool,
    /// Wait until the node has committed this height.
    pub min_height: Option<Height>,
    /// Refuse when the last block is older, milliseconds.
    pub max_age_ms: Option<u64>,
}

/// The block after which a state was so.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct After {
    /// Its height.
    pub height: Height,
    /// Its time.
    pub timestamp_ms: TimestampMs,
}

impl From<&Header> for After {
    fn from(header: &Header) -> Self {
        Self { height: header.height, timestamp_ms: header.timestamp_ms }
    }
}

/// A read of the state.
pub trait StateCall: Call<Answer = StateAnswer<Self::Value>> {
    /// What is read.
    type Value: Serialize + DeserializeOwned + PartialEq;

    /// How it is to be read.
    fn options(&self) -> ReadOptions;

    /// The same, proven.
    #[must_use]
    fn proven(self) -> Self;

    /// What is asked for, in words that fit after "there is no".
    fn name(&self) -> String;

    /// What the state says; `None`: there is no such thing.
    ///
    /// # Errors
    /// When the state cannot be read, or lacks an entry because it is a proof's.
    fn read<S: Holdings>(&self, state: &S, after: After) -> Result<Option<Self::Value>, StateError>;

    /// What follows from a proof, once that has been verified.
    ///
    /// # Errors
    /// When it is no proof of what this call asks for.
    fn replay(&self, proof: &Proof) -> Result<Option<Self::Value>, ProofError> {
        let header = &proof.block.header;
        if let At::Height(height) = self.options().height
            && height != header.height
        {
            return Err(ProofError::Other(format!("height {}, not {height}", header.height)));
        }
        self.read(&ProvenState::of(proof)?, header.into())
            .map_err(|error| ProofError::Incomplete(error.to_string()))
    }
}

/// What a read of the state answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "{T}Answer"))]
pub struct StateAnswer<T> {
    /// What was asked for.
    #[serde(flatten)]
    pub value: T,
    /// The height after which it was so.
    pub height: Height,
    /// That block's time.
    pub timestamp_ms: TimestampMs,
    /// How long ago that was, by the node's clock. Nothing proves it: a client has a clock of its own.
    pub age_ms: u64,
    /// What proves it, if that was asked for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<Box<Proof>>,
}

impl<T: PartialEq> Provable for StateAnswer<T> {
    type Value = T;

    fn split(self) -> (T, Option<Box<Proof>>) {
        (self.value, self.proof)
    }
}

/// A [`call!`] that reads the state, with what it is called, and the parameters that all of these take.
macro_rules! state_call {
    ($(#[$doc:meta])* $name:ident = $method:literal -> $value:ty { $($(#[$field_doc:meta])* $field:ident: $kind:ty,)* }
     named |$this:ident| $text:expr;
     read $read:expr) => {
        call! {
            $(#[$doc])*
            $name = $method -> StateAnswer<$value> {
                $($(#[$field_doc])* $field: $kind,)*
                /// The state after this block; nodes keep the last ones.
                #[serde(default)]
                height: At,
                /// Whether the answer is to carry its proof.
                #[serde(default, skip_serializing_if = "is_false")]
                prove: bool,
                /// Wait until the node has committed this height.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                min_height: Option<Height>,
                /// Refuse when the last block is older, milliseconds.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                max_age_ms: Option<u64>,
            }
        }

        impl $name {
            /// Reads the latest state, without proof.
            #[must_use]
            #[allow(clippy::new_without_default, reason = "with parameters there is no default")]
            pub fn new($($field: $kind),*) -> Self {
                Self { $($field,)* height: At::Latest, prove: false, min_height: None, max_age_ms: None }
            }
        }

        impl StateCall for $name {
            type Value = $value;

            fn options(&self) -> ReadOptions {
                let Self { height, prove, min_height, max_age_ms, .. } = self;
                ReadOptions { height: *height, prove: *prove, min_height: *min_height, max_age_ms: *max_age_ms }
            }

            fn proven(self) -> Self {
                Self { prove: true, ..self }
            }

            fn name(&self) -> String {
                let $this = self;
                $text
            }

            fn read<S: Holdings>(&self, state: &S, after: After) -> Result<Option<$value>, StateError> {
                $read(self, state, after)
            }
        }
    };
}

state_call! {
    /// An account: what it holds, who acts for it, what it may do and spend.
    Account = "account" -> AccountView {
        /// Its address, hex or bech32m.
        address: AccountId,
    }
    named |this| format!("account {}", this.address);
    read account
}

state_call! {
    /// An asset.
    Asset = "asset" -> AssetView {
        /// Its id; all zero is the native one.
        id: AssetId,
    }
    named |this| format!("asset {}", this.id);
    read asset
}

state_call! {
    /// An organisation.
    Organisation = "organisation" -> OrganisationView {
        /// Its identity key.
        id: OrganisationId,
    }
    named |this| format!("organisation {}", this.id);
    read organisation
}

state_call! {
    /// A data entry.
    Data = "data" -> DataView {
        /// The account whose namespace the key is in.
        namespace: AccountId,
        /// The key within the namespace, hex.
        key: Bytes<DATA_KEY_BYTES_MAX>,
    }
    named |this| format!("such data entry in the namespace of {}", this.namespace);
    read data
}

state_call! {
    /// That an account has anchored a document, and when.
    Document = "document" -> DocumentView {
        /// Who anchored it.
        account: AccountId,
        /// Its hash.
        digest: Digest,
    }
    named |this| format!("document {} of {}", this.digest, this.account);
    read document
}

state_call! {
    /// Any entry of the state by its key. An entry that is not there has the value `null`.
    QueryState = "query_state" -> EntryView {
        /// Canonical bytes of the key, hex.
        key: Hexed<StateKey>,
    }
    named |this| format!("entry {:?}", this.key.0);
    read entry
}

state_call! {
    /// The chain's parameters.
    ConsensusParams = "consensus_params" -> Parameters {}
    named |_this| "set of parameters".to_owned();
    read parameters
}

state_call! {
    /// The version of the chain's rules, by which the next block is made, and when the validators decided something last.
    Rules = "rules" -> RulesView {}
    named |_this| "set of rules".to_owned();
    read rules
}

state_call! {
    /// A member's seat among the validators: since when it has that, and its keys.
    SeatOf = "seat" -> SeatView {
        /// Its identity key.
        identity: PublicKey,
    }
    named |this| format!("seat of {}", this.identity);
    read seat
}

state_call! {
    /// The validators that certify the next height, a page of them.
    Validators = "validators" -> ValidatorsView {
        /// Which page, from 1.
        #[serde(default = "first_page", deserialize_with = "from_one")]
        #[cfg_attr(feature = "schema", schemars(range(min = 1)))]
        page: u32,
        /// How many on a page, at most 100.
        #[serde(default = "per_page")]
        per_page: u32,
    }
    named |_this| "set of validators".to_owned();
    read validators
}

impl Default for Validators {
    fn default() -> Self {
        Self::new(first_page(), PER_PAGE_MAX)
    }
}

/// Most items of a page.
pub const PER_PAGE_MAX: u32 = 100;

pub(crate) const fn first_page() -> u32 {
    1
}

/// A page's number. Who counts from 0 would get the first page twice.
pub(crate) fn from_one<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u32, D::Error> {
    match u32::deserialize(deserializer)? {
        0 => Err(serde::de::Error::custom("page 0: pages are counted from 1")),
        page => Ok(page),
    }
}

pub(crate) const fn per_page() -> u32 {
    30
}

/// The items of a page, from 1; those of page 0 are those of page 1.
pub(crate) fn on_page<T>(items: impl Iterator<Item = T>, page: u32, per_page: u32) -> Vec<T> {
    let per_page = per_page.clamp(1, PER_PAGE_MAX) as usize;
    items.skip((page.saturating_sub(1) as usize).saturating_mul(per_page)).take(per_page).collect()
}

/// What an account holds of one asset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BalanceView {
    /// Which asset; all zero is the one that genesis hands out.
    pub asset: AssetId,
    /// How much.
    pub amount: Amount,
    /// Whether its issuer has frozen it.
    #[serde(default, skip_serializing_if = "is_false")]
    pub frozen: bool,
}

/// What an account may spend.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct QuotaView {
    /// Work units that it could spend at the time of the last block.
    pub work_left: u64,
    /// Bytes of state that are charged to it.
    pub state_bytes: u64,
}

/// Of `account`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AccountView {
    /// Which account.
    pub address: AccountId,
    /// The same as bech32m, which shows a slip of the pen.
    pub bech32m: String,
    /// The nonce of its next transaction.
    pub nonce: Nonce,
    /// What it holds, ascending by asset; the first 1,000.
    pub balances: Vec<BalanceView>,
    /// How many assets beside the native one it has balances of.
    pub holdings: u32,
    /// The organisation it acts for.
    pub organisation: Option<OrganisationId>,
    /// Whether it may transact.
    pub status: AccountStatus,
    /// What it may do.
    pub roles: Roles,
    /// The keys that act for it; none: the one that it is named after.
    pub keys: Vec<AccountKey>,
    /// The weight that a transaction's signatures must reach.
    pub threshold: u16,
    /// What it may spend.
    pub quota: QuotaView,
}

/// Of `asset`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AssetView {
    /// Which asset.
    pub id: AssetId,
    /// Who made it and may mint it; `null` for the native one.
    pub issuer: Option<AccountId>,
    /// What people call it.
    pub symbol: Text<SYMBOL_BYTES_MAX>,
    /// How many decimals people see.
    pub decimals: u8,
    /// What may happen to it.
    pub rules: AssetRules,
    /// The most that may ever be there at a time.
    pub supply_max: Option<Amount>,
    /// What there is.
    pub supply: Amount,
}

/// Of `organisation`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct OrganisationView {
    /// Which.
    pub id: OrganisationId,
    /// What people call it.
    pub name: Text<NAME_BYTES_MAX>,
    /// Whether its accounts may transact.
    pub status: AccountStatus,
    /// Bytes of state that are charged to its accounts together.
    pub state_bytes: u64,
}

/// Of `data`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DataView {
    /// In whose namespace.
    pub namespace: AccountId,
    /// Its key.
    pub key: Bytes<DATA_KEY_BYTES_MAX>,
    /// Its bytes.
    pub value: Bytes<DATA_VALUE_BYTES_MAX>,
    /// Who may change it.
    pub owner: AccountId,
    /// The height at which it was last written.
    pub written: Height,
}

/// Of `document`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DocumentView {
    /// Who anchored it.
    pub account: AccountId,
    /// Its hash.
    pub digest: Digest,
    /// Its length, bytes, as they said.
    pub size: u64,
    /// What they said of it.
    pub metadata: Bytes<METADATA_BYTES_MAX>,
    /// The height at which it was anchored.
    pub anchored: Height,
    /// The time of that block.
    pub anchored_ms: TimestampMs,
}

/// Of `query_state`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EntryView {
    /// Canonical bytes of the key.
    pub key: Hexed<StateKey>,
    /// Canonical bytes of the value; `null`: there is none.
    pub value: Option<Hexed<StateValue>>,
}

/// Of `rules`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RulesView {
    /// The version, as the next block's header has it.
    pub version: u16,
    /// The time of the block with the validators' last decision; approvals from before count no more. 0: there was none.
    pub decided_ms: TimestampMs,
}

/// Of `validators`: the set of the next height.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ValidatorsView {
    /// Its epoch.
    pub epoch: Epoch,
    /// Its hash, which the result before it binds.
    pub set_hash: ValidatorSetHash,
    /// Signatures of a certificate.
    pub quorum: u32,
    /// Faulty validators that are survived.
    pub faulty_max: u32,
    /// How many seats there are.
    pub total: u32,
    /// The seats of this page, in order.
    pub validators: Vec<Seat>,
}

/// A seat and its index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Seat {
    /// Its index.
    pub index: ValidatorIndex,
    /// Who has it.
    #[serde(flatten)]
    pub validator: Validator,
}

/// Of `seat`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SeatView {
    /// Its index, and who has it.
    #[serde(flatten)]
    pub seat: Seat,
    /// Where its node listens for peers; `null`: where the genesis document says.
    pub address: Option<Text<ADDRESS_BYTES_MAX>>,
    /// When it got the seat: the time of that block. 0 is genesis.
    pub taken_ms: TimestampMs,
    /// When it got the keys that it has. 0 is genesis.
    pub changed_ms: TimestampMs,
}

fn account<S: Holdings>(call: &Account, state: &S, after: After) -> Result<Option<AccountView>, StateError> {
    let address = call.address;
    let Some(account) = state.account_entry(address)? else { return Ok(None) };
    let organisation = match account.organisation {
        Some(organisation) => state.organisation_entry(organisation)?,
        None => None,
    };
    let work_left = work_left(&state.parameters()?, &account, organisation.as_ref(), after.timestamp_ms);
    let balances = balances(state, address, &account)?.into_iter();
    let balance = |(asset, holding): (_, quorate_types::state::Holding)| BalanceView {
        asset,
        amount: holding.amount,
        frozen: holding.frozen,
    };
    Ok(Some(AccountView {
        address,
        bech32m: address.bech32m(),
        nonce: account.nonce,
        balances: balances.map(balance).collect(),
        holdings: account.holdings,
        organisation: account.organisation,
        status: account.status,
        roles: account.roles,
        keys: account.keys.to_vec(),
        threshold: account.threshold,
        quota: QuotaView { work_left, state_bytes: account.quota.state_bytes },
    }))
}

fn asset<S: StateReader>(call: &Asset, state: &S, _: After) -> Result<Option<AssetView>, StateError> {
    let Some(StateValue::Asset(asset)) = state.get(&StateKey::Asset(call.id))? else { return Ok(None) };
    Ok(Some(AssetView {
        id: call.id,
        issuer: asset.issuer,
        symbol: asset.symbol,
        decimals: asset.decimals,
        rules: asset.rules,
        supply_max: asset.supply_max,
        supply: asset.supply,
    }))
}

fn organisation<S: StateReader>(
    call: &Organisation,
    state: &S,
    _: After,
) -> Result<Option<OrganisationView>, StateError> {
    Ok(state.organisation_entry(call.id)?.map(|organisation| OrganisationView {
        id: call.id,
        name: organisation.name,
        status: organisation.status,
        state_bytes: organisation.quota.state_bytes,
    }))
}

fn data<S: StateReader>(call: &Data, state: &S, _: After) -> Result<Option<DataView>, StateError> {
    let Some(entry) = state.data_entry(call.namespace, &call.key)? else { return Ok(None) };
    let (namespace, key) = (call.namespace, call.key.clone());
    Ok(Some(DataView { namespace, key, value: entry.value, owner: entry.owner, written: entry.height }))
}

fn document<S: StateReader>(
    call: &Document,
    state: &S,
    _: After,
) -> Result<Option<DocumentView>, StateError> {
    let (account, digest) = (call.account, call.digest);
    let Some(StateValue::Document(document)) = state.get(&StateKey::Document(account, digest))? else {
        return Ok(None);
    };
    Ok(Some(DocumentView {
        account,
        digest,
        size: document.size,
        metadata: document.metadata,
        anchored: document.height,
        anchored_ms: document.timestamp_ms,
    }))
}

fn validators<S: StateReader>(
    call: &Validators,
    state: &S,
    _: After,
) -> Result<Option<ValidatorsView>, StateError> {
    let Some(StateValue::Validators(epoch, set)) = state.get(&StateKey::Validators)? else {
        return Ok(None);
    };
    let seats = set.seats();
    let seats = seats.map(|(index, validator)| Seat { index, validator: validator.clone() });
    // A set has at most 128 seats.
    let count = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
    Ok(Some(ValidatorsView {
        epoch,
        set_hash: set.hash(),
        quorum: count(set.quorum().q()),
        faulty_max: count(set.quorum().f()),
        total: count(set.validators().len()),
        validators: on_page(seats, call.page, call.per_page),
    }))
}

fn seat<S: StateReader>(call: &SeatOf, state: &S, _: After) -> Result<Option<SeatView>, StateError> {
    let (_, set) = state.validators_entry()?;
    let Some((index, validator)) = set.seat_of(call.identity) else { return Ok(None) };
    let entry = state.seat_entry(call.identity)?;
    let (taken_ms, changed_ms) =
        entry.as_ref().map(|entry| (entry.taken_ms, entry.changed_ms)).unwrap_or_default();
    let seat = Seat { index, validator: validator.clone() };
    Ok(Some(SeatView { seat, address: entry.map(|entry| entry.address), taken_ms, changed_ms }))
}

fn entry<S: StateReader>(call: &QueryState, state: &S, _: After) -> Result<Option<EntryView>, StateError> {
    Ok(Some(EntryView { key: call.key.clone(), value: state.get(&call.key.0)?.map(Hexed) }))
}

fn parameters<S: StateReader>(
    _: &ConsensusParams,
    state: &S,
    _: After,
) -> Result<Option<Parameters>, StateError> {
    state.parameters().map(Some)
}

fn rules<S: StateReader>(_: &Rules, state: &S, _: After) -> Result<Option<RulesView>, StateError> {
    let rules = state.rules_entry()?;
    Ok(Some(RulesView { version: rules.version, decided_ms: rules.decided }))
}
