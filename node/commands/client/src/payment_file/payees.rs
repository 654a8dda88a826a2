//! Checks that the payees of a payment file exist and can receive their payments. On an *open* chain, a payment creates a missing
//! account.
//!
//! These checks find the user's mistakes. They trust the node, because a proof for each payee would cost more than the payment. A
//! dishonest node could hide a mistake, but cannot change a payment.

use super::file::{Options, PaymentFile, Problem, Row};
use crate::error::Error;
use crate::links::name;
use crate::reads::{ask, has_code};
use crate::sdk::run;
use crate::session::Session;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::state::{Account, AccountView, ConsensusParams};
use quorate_rpc_client::types::{At, payees::check_spendable};
use quorate_types::crypto::check_key_name;
use quorate_types::state::AccountStatus;
use quorate_types::{AccountId, AssetId, PublicKey};
use std::collections::{BTreeMap, BTreeSet};

/// The facts about an existing account that decide whether it can be paid.
struct Receiver {
    is_closed: bool,
    is_contract: bool,
    frozen_assets: Vec<AssetId>,
}

impl Receiver {
    fn new(node: &Client, account: &AccountView) -> Self {
        let code = account.address.wallet_address().and_then(|address| has_code(node, address, At::Latest));
        let frozen = account.balances.iter().filter(|balance| balance.frozen);
        Self {
            is_closed: account.status == AccountStatus::Closed,
            is_contract: code == Some(true),
            frozen_assets: frozen.map(|balance| balance.asset).collect(),
        }
    }

    fn refusal(&self, asset: AssetId) -> Option<&'static str> {
        if self.is_closed {
            Some("is closed")
        } else if self.frozen_assets.contains(&asset) {
            Some("cannot receive this asset, because the issuer has frozen its balance")
        } else if self.is_contract && asset == AssetId::NATIVE {
            Some("is a contract, which cannot receive the native asset by a transfer")
        } else {
            None
        }
    }
}

impl PaymentFile {
    pub(super) fn check_payees(&mut self, session: &Session, options: &Options) -> Result<(), Error> {
        let due = || self.rows.iter().filter(|row| row.is_due());
        let payees: BTreeSet<_> = due().map(|row| row.payment.to).collect();
        let Payees { receivers, hidden } = find_payees(session, &payees)?;
        let new_accounts = payees.len() - receivers.len() - hidden.len();
        let is_open =
            payees.len() > receivers.len() && ask(&session.node, &ConsensusParams::new())?.value.open;
        for row in due() {
            let to = row.payment.to;
            let receiver = receivers.get(&row.payment.to);
            let refusal = match receiver {
                Some(receiver) => receiver.refusal(row.payment.asset),
                None if hidden.contains(&to) => refusal_of_hidden(row, is_open, options),
                None => refusal_to_create(row, is_open, options),
            };
            if let Err(cause) = check_spendable(&row.payment.step().instruction) {
                self.problems.push(Problem::new(row.number, cause));
            } else if let Some(refusal) = refusal {
                // Showing a mistyped address with a checksum would invite the user to paste it.
                let account = if row.has_checksum { name(to) } else { "at this address".to_owned() };
                self.problems.push(Problem::new(row.number, format!("the account {account} {refusal}")));
            } else if to == self.payer {
                self.warnings.push(format!("row {} pays the payer's own account", row.number));
            } else if receiver.is_some_and(|receiver| receiver.is_contract) {
                self.warnings
                    .push(format!("row {} pays a contract, whose code a transfer does not run", row.number));
            }
        }
        if !hidden.is_empty() {
            self.warnings.push(format!(
                "the API token cannot read {} of the payees' accounts, so it is unknown whether those exist",
                hidden.len()
            ));
        }
        self.new_accounts = new_accounts;
        Ok(())
    }
}

fn refusal_of_hidden(row: &Row, is_open: bool, options: &Options) -> Option<&'static str> {
    if !row.has_checksum && !options.allow_no_checksum {
        Some(
            "cannot be read with this API token, and the address has no checksum, so a typing error would lose the money. Ask \
             the payee for the address with a checksum, or pass --allow-no-checksum",
        )
    } else if is_open && !options.allow_new_accounts {
        Some(
            "cannot be read with this API token, and the payment would create it if it does not exist. If the address is \
             right, pass --allow-new-accounts",
        )
    } else {
        None
    }
}

fn refusal_to_create(row: &Row, is_open: bool, options: &Options) -> Option<&'static str> {
    if check_key_name(PublicKey(row.payment.to.0)).is_err() {
        Some("cannot exist, because no key has this address. Copy it again from its source")
    } else if !is_open {
        Some("does not exist. Check the address, or ask an admin to register it")
    } else if !row.has_checksum && !options.allow_no_checksum {
        Some(
            "does not exist, and the address has no checksum, so a typing error would lose the money. Ask the payee for the \
             address with a checksum, or pass --allow-new-accounts and --allow-no-checksum",
        )
    } else if !options.allow_new_accounts {
        Some(
            "does not exist. If the address is right, pass --allow-new-accounts to create it with the payment",
        )
    } else {
        None
    }
}

/// The payees that exist or may exist.
struct Payees {
    receivers: BTreeMap<AccountId, Receiver>,
    /// The accounts that the API token may not read, because it is limited to other accounts.
    hidden: BTreeSet<AccountId>,
}

fn find_payees(session: &Session, payees: &BTreeSet<AccountId>) -> Result<Payees, Error> {
    let mut answers = session.sdk()?.ask_many(payees.iter().copied().map(Account::new).collect());
    let mut receivers = BTreeMap::new();
    let mut hidden = BTreeSet::new();
    for payee in payees {
        match run(async { answers.next().await.transpose() }) {
            Err(Error::Client(error)) if error.reason() == Some("not_found") => {}
            Err(Error::Client(error)) if error.reason() == Some("forbidden") => drop(hidden.insert(*payee)),
            answer => {
                receivers.extend(answer?.map(|found| (*payee, Receiver::new(&session.node, &found.value))))
            }
        }
    }
    Ok(Payees { receivers, hidden })
}
