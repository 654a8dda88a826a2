//! The subcommands of `quorate query` that read the state of protocol version 4's system contracts: an issuer's *controls* (powers
//! over an asset), *holds* (amounts in escrow) and the chain's settings.

use crate::amounts::{AssetArg, Units};
use crate::error::Error;
use crate::links::AccountArg;
use crate::options::block::BlockChoice;
use crate::options::node::NodeAddress;
use crate::system_state::{controls_at, controls_text, hold_text, holds_at, holds_text, settings_text};
use clap::Subcommand;
use quorate_platform::output::Output;
use quorate_rpc_client::types::system_state::{HoldOf, HoldsView, RegistrySettings};
use quorate_types::{Height, Word};

#[derive(Debug, Subcommand)]
pub enum SystemQuery {
    /// Show the powers over a controlled asset, and who holds them.
    Controls {
        /// The asset's id, its ERC-20 address, or its symbol if no other asset has it.
        asset: AssetArg,
        /// Also show whether this account is an approved holder.
        #[arg(long, value_name = "ADDRESS")]
        holder: Option<AccountArg>,
    },
    /// Show a hold's terms and state, and its preimage once it is claimed.
    Hold {
        /// The hold's id.
        id: Word,
    },
    /// List the unpaid holds that an account has funded or that may pay it.
    Holds {
        /// The account's address.
        address: AccountArg,
        /// The number of holds to skip. A page has up to 50. Their order changes, so read all pages at one --height.
        #[arg(long, value_name = "COUNT", default_value_t = 0)]
        offset: u64,
    },
    /// Show the settings of protocol version 4, such as explicit consent.
    Settings,
}

pub(super) fn run(
    query: &SystemQuery,
    block: &BlockChoice,
    node: &NodeAddress,
    output: Output,
) -> Result<(), Error> {
    let session = node.session()?;
    let units = Units::of(&session)?;
    match query {
        SystemQuery::Controls { asset, holder } => {
            let asset = asset.find_verified(&session)?;
            let holder = holder.map(|holder| holder.find(&session.node)).transpose()?;
            let read = block.read(&session, |height| controls_at(asset, holder, height))?;
            node.show(&read, |controls| Ok(controls_text(controls, &units)), output)
        }
        SystemQuery::Hold { id } => {
            let read = block.read(&session, |height| {
                let mut call = HoldOf::new(*id);
                call.height = height;
                call
            })?;
            node.show(&read, |hold| Ok(hold_text(hold, read.found.timestamp_ms, &units)), output)
        }
        SystemQuery::Holds { address, offset } => {
            let account = address.find(&session.node)?;
            let read = block.read(&session, |height| holds_at(account, *offset, height))?;
            let text = |page: &HoldsView| {
                Ok(holds_text(page, read.found.timestamp_ms, &units) + &next_page(page, read.found.height))
            };
            node.show(&read, text, output)
        }
        SystemQuery::Settings => {
            let read = block.read(&session, |height| {
                let mut call = RegistrySettings::new();
                call.height = height;
                call
            })?;
            node.show(&read, |settings| Ok(settings_text(settings)), output)
        }
    }
}

fn next_page(page: &HoldsView, height: Height) -> String {
    let next = page.offset.saturating_add(page.holds.len() as u64);
    if next < page.total { format!("more with --offset {next} --height {height}\n") } else { String::new() }
}
