//! Methods that read the settings, consent, issuer's controls and holds of protocol version 4. All of them support proofs.
//!
//! Built-in contracts keep this state in their storage. An account's *consent* lets its organisation manage it. The issuer
//! of a *controlled asset* has *powers*, such as forcing transfers, and the *office* is the right to use them. A *hold* is
//! an amount that the escrow contract keeps until a hash preimage, an arbiter or a deadline decides who gets it.

use crate::address::visible;
use crate::state::state_call;
use quorate_types::contracts::{REGISTRY, account_address, asset_address};
use quorate_types::registry::Setting;
use quorate_types::service::ServiceId;
use quorate_types::state::{
    ContractReader, Controls, Hold, HoldState, Powers, StateError, StateReader, block_interval_ms,
    code_bytes_max, explicit_consent, has_consented, is_independent,
};
use quorate_types::{AccountId, Address, Amount, AssetId, OrganisationId, TimestampMs, Word};
use serde::{Deserialize, Serialize};

/// The maximum number of holds in one response to `holds`. Each can need ten proven state entries.
pub const HOLDS_MAX: u64 = 50;

state_call! {
    /// Returns the settings that protocol version 4 adds.
    #[non_exhaustive]
    RegistrySettings = "registry_settings" -> RegistrySettingsView {}
    named |_this| "record of the settings".to_owned();
    read |_, state, _| settings(state).map(Some)
}

state_call! {
    /// Returns an account's organisation, and whether the account has consented to it.
    #[non_exhaustive]
    Membership = "membership" -> MembershipView {
        /// The account's address.
        address: AccountId,
    }
    named |this| format!("account {}", visible(this.address));
    read |call, state, _| membership(call, state)
}

state_call! {
    /// Returns the powers over a controlled asset, and who holds them. An asset without controls is not found.
    #[non_exhaustive]
    AssetControls = "asset_controls" -> AssetControlsView {
        /// The asset's id.
        id: AssetId,
        /// An account whose approval as a holder is to be read too.
        holder: Option<AccountId> = None,
    }
    named |this| format!("controlled asset {}", this.id);
    read |call, state, _| controls(call, state)
}

state_call! {
    /// Returns a hold's terms and state.
    #[non_exhaustive]
    HoldOf = "hold" -> HoldView {
        /// The hold's id.
        id: Word,
    }
    named |this| format!("hold {}", this.id);
    read |call, state, _| HoldView::read(state, call.id)
}

state_call! {
    /// Returns up to 50 holds that are not empty, and that an account has funded or that may still pay it.
    #[non_exhaustive]
    HoldsOf = "holds" -> HoldsView {
        /// The account's address.
        address: AccountId,
        /// The number of holds to skip. Their order changes, so read all pages at one height.
        #[serde(default)]
        offset: u64,
    }
    named |this| format!("account {}", visible(this.address));
    read |call, state, _| holds(call, state).map(Some)
}

/// The settings of protocol version 4, as returned by `registry_settings`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct RegistrySettingsView {
    /// Whether the chain has the registry and the escrow, which the first block of protocol version 4 installs.
    pub installed: bool,
    /// Whether an account consents to its organisation only explicitly, and not by its first transaction.
    pub explicit_consent: bool,
    /// The name and version of the service that the chain runs, or `null`.
    pub service: Option<ServiceId>,
    /// The maximum size of a contract's code, in bytes. Init code may have twice that size.
    pub code_bytes_max: u32,
    /// The minimum time between two blocks that are not full, in milliseconds.
    pub block_interval_ms: u32,
}

impl RegistrySettingsView {
    /// Returns whether the chain already has this value of a setting.
    #[must_use]
    pub fn has(&self, setting: Setting) -> bool {
        match setting {
            Setting::ExplicitConsent(is_on) => is_on == self.explicit_consent,
            Setting::Service(id) => Some(id) == self.service,
            Setting::CodeBytesMax(bytes) => bytes == self.code_bytes_max,
            Setting::BlockIntervalMs(ms) => ms == self.block_interval_ms,
        }
    }
}

/// An account's relation to its organisation, as returned by `membership`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct MembershipView {
    /// The account's address.
    pub address: AccountId,
    /// The account's organisation, or `null`.
    pub organisation: Option<OrganisationId>,
    /// Whether the account has consented, so that the organisation's admins can manage it.
    pub consented: bool,
    /// Whether the account has an organisation whose status and quotas do not limit it.
    pub independent: bool,
    /// The chain's setting `explicit_consent`. If it is off, an account consents by its first transaction.
    pub explicit_consent: bool,
}

/// An account that a contract knows by its Ethereum address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PartyView {
    /// The address that contracts and Ethereum tools use.
    pub ethereum_address: Address,
    /// The account's own address, or `null` for a native account that is not linked yet.
    pub account: Option<AccountId>,
}

/// The controls of an asset, as returned by `asset_controls`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct AssetControlsView {
    /// The asset's id.
    pub id: AssetId,
    /// The powers that have not been renounced.
    pub powers: Powers,
    /// Whether only forced transfers can happen.
    pub paused: bool,
    /// The holder of the issuer's office, which has all the asset's powers.
    pub office: PartyView,
    /// Whether the office's account lacks the role `issuer` or cannot transact. Neither it nor a delegate can then use a power.
    pub suspended: bool,
    /// The account to which the office is offered, or `null`.
    pub successor: Option<PartyView>,
    /// The accounts to which the office has granted powers.
    pub delegates: Vec<DelegateView>,
    /// The holder in the request, or `null`.
    pub holder: Option<AccountId>,
    /// Whether that holder is approved or needs no approval. It is `null` without a holder.
    pub holder_approved: Option<bool>,
}

/// A delegate of a controlled asset's office.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct DelegateView {
    /// The delegate's account.
    pub delegate: PartyView,
    /// The delegate's powers.
    pub powers: Powers,
    /// The amount that the delegate may still mint.
    pub mint_limit: Amount,
}

/// A hold, as returned by `hold`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct HoldView {
    /// The hold's id.
    pub id: Word,
    /// The account that funded the hold.
    pub payer: PartyView,
    /// The account that a claim or the arbiter's release pays.
    pub beneficiary: PartyView,
    /// The account that may decide the hold for either party, or `null`.
    pub arbiter: Option<PartyView>,
    /// The asset's id.
    pub asset: AssetId,
    /// The amount with which the hold was created.
    pub amount: Amount,
    /// The part of the amount that forced transfers have taken.
    pub seized: Amount,
    /// The amount that the escrow still keeps for this hold.
    pub remaining: Amount,
    /// The block time from which the hold can only be refunded, in Unix milliseconds. A deadline after the year 9999 shows as
    /// that year's last second.
    pub deadline_ms: TimestampMs,
    /// The SHA-256 digest whose preimage claims the hold, or `null`.
    pub digest: Option<Word>,
    /// The preimage if it has claimed the hold, or `null`.
    pub preimage: Option<Word>,
    /// The decision on the hold.
    pub state: HoldState,
    /// Whether the escrow has paid according to the decision.
    pub paid: bool,
}

/// A page of an account's holds, as returned by `holds`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct HoldsView {
    /// The account's address.
    pub address: AccountId,
    /// The number of holds before this page.
    pub offset: u64,
    /// The number of holds on all pages.
    pub total: u64,
    /// The holds on this page, in no particular order.
    pub holds: Vec<HoldView>,
}

/// Converts a hold's deadline in seconds to a time that JavaScript and calendars can represent.
#[must_use]
pub fn deadline_time(seconds: u64) -> TimestampMs {
    const END_OF_9999: u64 = 253_402_300_799;
    TimestampMs(seconds.min(END_OF_9999) * 1_000)
}

fn party(state: &impl StateReader, address: Address) -> Result<PartyView, StateError> {
    Ok(PartyView { ethereum_address: address, account: state.address_owner(address)? })
}

impl HoldView {
    fn read(state: &impl StateReader, id: Word) -> Result<Option<Self>, StateError> {
        let Some(hold) = Hold::read(state, id)? else { return Ok(None) };
        let asset = hold.token.map_or(Ok(Some(AssetId::NATIVE)), |token| state.linked_asset(token))?;
        Ok(Some(Self {
            id,
            payer: party(state, hold.payer)?,
            beneficiary: party(state, hold.beneficiary)?,
            arbiter: hold.arbiter.map(|arbiter| party(state, arbiter)).transpose()?,
            asset: asset.ok_or_else(|| StateError::Store("a hold's asset is not linked".into()))?,
            amount: hold.amount,
            seized: hold.seized,
            remaining: hold.remaining(),
            deadline_ms: deadline_time(hold.deadline),
            digest: hold.digest,
            preimage: hold.preimage,
            state: hold.state,
            paid: hold.paid,
        }))
    }
}

fn settings(state: &impl StateReader) -> Result<RegistrySettingsView, StateError> {
    Ok(RegistrySettingsView {
        installed: state.code_hash(REGISTRY)?.is_some(),
        explicit_consent: explicit_consent(state)?,
        service: ServiceId::of_chain(state)?,
        code_bytes_max: code_bytes_max(state)? as u32,
        block_interval_ms: block_interval_ms(state)? as u32,
    })
}

fn membership(call: &Membership, state: &impl StateReader) -> Result<Option<MembershipView>, StateError> {
    let Some(account) = state.account_entry(call.address)? else { return Ok(None) };
    Ok(Some(MembershipView {
        address: call.address,
        organisation: account.organisation,
        consented: has_consented(state, call.address, &account)?,
        independent: account.organisation.is_some() && is_independent(state, call.address, &account)?,
        explicit_consent: explicit_consent(state)?,
    }))
}

fn controls(call: &AssetControls, state: &impl StateReader) -> Result<Option<AssetControlsView>, StateError> {
    let token = asset_address(call.id);
    let is_linked = state.linked_asset(token)? == Some(call.id);
    let Some(controls) = Controls::read(state, token)?.filter(|_| is_linked) else { return Ok(None) };
    let mut delegates = Vec::new();
    for address in controls.delegates(state)? {
        let grant = controls.grant(state, address)?;
        let delegate = party(state, address)?;
        delegates.push(DelegateView { delegate, powers: grant.powers, mint_limit: grant.mint_limit });
    }
    let approved = call.holder.map(|holder| controls.approves(state, account_address(holder)));
    Ok(Some(AssetControlsView {
        id: call.id,
        powers: controls.powers,
        paused: controls.paused,
        office: party(state, controls.office)?,
        suspended: controls.is_suspended(state)?,
        successor: controls.successor(state)?.map(|successor| party(state, successor)).transpose()?,
        delegates,
        holder: call.holder,
        holder_approved: approved.transpose()?,
    }))
}

fn holds(call: &HoldsOf, state: &impl StateReader) -> Result<HoldsView, StateError> {
    let address = account_address(call.address);
    let total = Hold::count(state, address)?;
    let mut holds = Vec::new();
    for index in call.offset..total.min(call.offset.saturating_add(HOLDS_MAX)) {
        holds.extend(HoldView::read(state, Hold::listed(state, address, index)?)?);
    }
    Ok(HoldsView { address: call.address, offset: call.offset, total, holds })
}
