//! Reads and formats the state that protocol version 4 adds.
//!
//! An account's *consent* lets its organisation manage it. An asset's *controls* are powers such as pausing, which belong to the
//! account that has the asset's *office*, at first its issuer. A *hold* is an amount in escrow.

use crate::amounts::Units;
use crate::error::Error;
use crate::links::name;
use crate::session::Session;
use quorate_platform::output::table;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::state::Rules;
use quorate_rpc_client::types::system_state::{
    AssetControls, AssetControlsView, HoldView, HoldsOf, HoldsView, Membership, MembershipView, PartyView,
    RegistrySettingsView,
};
use quorate_types::state::{HoldState, Power};
use quorate_types::{AccountId, AssetId, TimestampMs};

/// The names and values of a table.
pub(crate) type Rows = Vec<(&'static str, String)>;

/// Returns whether the chain has reached protocol version 4. Until then, its nodes may lack that version's methods.
pub(crate) fn has_version_4(session: &Session, height: At) -> Result<bool, Error> {
    Ok(session.find(Rules { height, ..Rules::new() })?.is_some_and(|rules| rules.version >= 4))
}

/// Returns the request for an asset's controls at a height, and for the approval of `holder`.
pub(crate) fn controls_at(asset: AssetId, holder: Option<AccountId>, height: At) -> AssetControls {
    let mut call = AssetControls::new(asset, holder);
    call.height = height;
    call
}

/// Returns the request for a page of an account's holds at a height.
pub(crate) fn holds_at(account: AccountId, offset: u64, height: At) -> HoldsOf {
    let mut call = HoldsOf::new(account, offset);
    call.height = height;
    call
}

/// Returns an asset's present controls, or `None` if it has none. It works with every protocol version.
pub(crate) fn controls(session: &Session, asset: AssetId) -> Result<Option<AssetControlsView>, Error> {
    if !has_version_4(session, At::Latest)? {
        return Ok(None);
    }
    session.find(AssetControls::new(asset, None))
}

/// Returns the rows with an account's consent and its number of holds. There are none before protocol version 4.
pub(crate) fn account_rows(session: &Session, account: AccountId, height: At) -> Result<Rows, Error> {
    if !has_version_4(session, height)? {
        return Ok(Rows::new());
    }
    let mut call = Membership::new(account);
    call.height = height;
    let mut rows = Rows::from_iter(session.find(call)?.as_ref().and_then(consent_row));
    // A page after the last one has only the total.
    let holds = session.find(holds_at(account, u32::MAX.into(), height))?;
    rows.extend(holds.map(|holds| ("holds", holds.total.to_string())));
    Ok(rows)
}

/// Returns the rows with an issued asset's controls. There are none before protocol version 4.
pub(crate) fn asset_rows(session: &Session, asset: AssetId, height: At) -> Result<Rows, Error> {
    if asset == AssetId::NATIVE || !has_version_4(session, height)? {
        return Ok(Rows::new());
    }
    Ok(match session.find(controls_at(asset, None, height))? {
        Some(controls) => control_rows(&controls, &Units::of(session)?),
        None => vec![("controls", "none".to_owned())],
    })
}

pub(crate) fn party_name(party: PartyView) -> String {
    party.account.map_or_else(|| party.ethereum_address.checksummed(), name)
}

fn yes_or_no(is_so: bool) -> String {
    if is_so { "yes" } else { "no" }.to_owned()
}

/// Formats the settings of protocol version 4.
pub(crate) fn settings_text(settings: &RegistrySettingsView) -> String {
    let registry = if settings.installed { "installed" } else { "not installed before protocol version 4" };
    table(&[
        ("registry", registry.to_owned()),
        ("explicit consent", yes_or_no(settings.explicit_consent)),
        ("service", settings.service.map_or_else(|| "none".to_owned(), String::from)),
        ("largest code", format!("{} bytes", settings.code_bytes_max)),
        ("block interval", format!("{} ms", settings.block_interval_ms)),
    ])
}

fn consent_row(membership: &MembershipView) -> Option<(&'static str, String)> {
    let consent = match (membership.consented, membership.independent) {
        (true, _) => "given, so the organisation's admins can manage the account and replace its keys",
        (false, true) => {
            "not given, so the organisation cannot manage the account, and its quotas do not apply"
        }
        (false, false) => "not given, so the organisation's admins cannot replace the account's keys",
    };
    membership.organisation.map(|_| ("consent", consent.to_owned()))
}

pub(crate) fn membership_text(membership: &MembershipView) -> String {
    let organisation = membership.organisation.map_or_else(|| "none".to_owned(), |id| id.to_string());
    let mut rows = vec![("account", name(membership.address)), ("organisation", organisation)];
    rows.extend(consent_row(membership));
    rows.push(("explicit consent", yes_or_no(membership.explicit_consent)));
    table(&rows)
}

/// Formats an asset's powers and the accounts that hold them.
pub(crate) fn controls_text(controls: &AssetControlsView, units: &Units) -> String {
    table(&[vec![("asset", controls.id.to_string())], control_rows(controls, units)].concat())
}

fn control_rows(controls: &AssetControlsView, units: &Units) -> Rows {
    let mut office = party_name(controls.office);
    if controls.suspended {
        office += ", suspended because it lacks the role issuer or cannot transact";
    }
    let mut rows = vec![
        ("powers", controls.powers.to_string()),
        ("paused", yes_or_no(controls.paused)),
        ("office", office),
    ];
    rows.extend(controls.successor.map(|successor| ("offered to", party_name(successor))));
    for grant in &controls.delegates {
        let mut text = format!("{}: {}", party_name(grant.delegate), grant.powers);
        if grant.powers.has(Power::Mint) {
            text += &format!("\nmay still mint {}", units.words(controls.id, grant.mint_limit));
        }
        rows.push(("delegate", text));
    }
    if let Some(holder) = controls.holder {
        let approval = match controls.holder_approved {
            _ if !controls.powers.has(Power::Approve) => "needs no approval",
            Some(true) => "is approved",
            _ => "is not approved",
        };
        rows.push(("holder", format!("{} {approval}", name(holder))));
    }
    rows
}

/// Describes a hold's state at the block time `now`.
fn hold_state(hold: &HoldView, now: TimestampMs) -> String {
    let decision = match hold.state {
        _ if hold.seized == hold.amount => return "emptied by forced transfers".to_owned(),
        HoldState::Open if now < hold.deadline_ms => return "open".to_owned(),
        HoldState::Open => return "expired, so anybody can refund it".to_owned(),
        HoldState::Claimed => "claimed",
        HoldState::Released => "released",
        HoldState::Refunded => "refunded",
    };
    format!("{decision}{}", if hold.paid { " and paid" } else { ", but not paid yet" })
}

/// Formats a hold that was read at the block time `now`.
pub(crate) fn hold_text(hold: &HoldView, now: TimestampMs, units: &Units) -> String {
    let mut rows = vec![
        ("hold", hold.id.to_string()),
        ("state", hold_state(hold, now)),
        ("amount", units.exactly(hold.asset, hold.amount)),
    ];
    if hold.seized.0 > 0 {
        rows.push(("seized", units.words(hold.asset, hold.seized)));
        rows.push(("remaining", units.words(hold.asset, hold.remaining)));
    }
    rows.extend([
        ("payer", party_name(hold.payer)),
        ("beneficiary", party_name(hold.beneficiary)),
        ("arbiter", hold.arbiter.map_or_else(|| "none".to_owned(), party_name)),
        ("deadline", hold.deadline_ms.utc()),
    ]);
    rows.extend(hold.digest.map(|digest| ("digest", digest.to_string())));
    rows.extend(hold.preimage.map(|preimage| ("preimage", preimage.to_string())));
    table(&rows)
}

/// Formats a page of an account's holds that was read at the block time `now`.
pub(crate) fn holds_text(page: &HoldsView, now: TimestampMs, units: &Units) -> String {
    let holds: String = page.holds.iter().map(|hold| hold_text(hold, now, units) + "\n").collect();
    let skipped = if page.offset == 0 { String::new() } else { format!(", from offset {}", page.offset) };
    format!("{holds}{} of {} holds of {}{skipped}\n", page.holds.len(), page.total, name(page.address))
}
