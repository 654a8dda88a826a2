//! Admits, moves and dismisses accounts, and predicts each outcome on an open chain with explicit consent (V7 to V9).

use super::Random;
use super::operation::ADMIN;
use super::sender::{Sender, account, wallet};
use super::steps::{NAMES, relayed, typed};
use crate::Result;
use crate::world::genesis::key;
use crate::world::timeline::{count, fail};
use quorate_rpc_types::block::Outcome;
use quorate_rpc_types::operations::Operation as Typed;
use quorate_types::codec::{List, Text};
use quorate_types::state::{AccountStatus, Roles};
use quorate_types::{Instruction, OrganisationId};

/// The only admin of each organisation, whose name also stands for that organisation.
const ADMINS: [&str; 2] = ["wallet-bank", "fund"];
const CHAIN_ADMIN: &str = NAMES[ADMIN];
pub(super) const CLIENTS: [&str; 3] = ["wallet-client-a", "wallet-client-b", "native-client"];

pub(super) fn organisation(admin: &str) -> OrganisationId {
    OrganisationId(key(&format!("the organisation of {admin}")).public().0)
}

/// The account of a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct Member {
    /// The admin of the account's organisation.
    pub(super) admin: Option<&'static str>,
    pub(super) has_consented: bool,
}

/// The account of each of the [`CLIENTS`], once it is admitted.
pub(super) struct Members(pub(super) [Option<Member>; CLIENTS.len()]);

/// A transaction in which each party has the same step.
#[derive(Debug)]
struct Change {
    name: &'static str,
    parties: Vec<&'static str>,
    step: Instruction,
    /// The client's account afterwards, or `None` if the transaction must fail.
    result: Option<Member>,
}

impl Members {
    /// Registers the organisations and their admins.
    pub(super) fn create(sender: &mut Sender) -> Result<Self> {
        let mut steps = Vec::new();
        for admin in ADMINS {
            let organisation = organisation(admin);
            steps.push(Instruction::RegisterOrganisation { organisation, name: Text::new(admin)? });
            let organisation = Some(organisation);
            steps.push(Instruction::RegisterAccount {
                account: account(admin),
                organisation,
                roles: Roles::ADMIN,
            });
        }
        sender.require(&[CHAIN_ADMIN, ADMINS[0], ADMINS[1]], steps)?;
        Ok(Self(Default::default()))
    }

    /// Commits a random change, and fails if it has another outcome than the rules give.
    pub(super) fn change(&mut self, sender: &mut Sender, random: &mut Random) -> Result {
        let client = random.below(CLIENTS.len());
        let before = self.0[client];
        let change = match before {
            Some(member) if !random.one_in(10) => choose_change(random, CLIENTS[client], member),
            _ => choose_admission(random, CLIENTS[client], before.is_none())?,
        };
        let transaction = match (&change.parties[..], &change.step) {
            ([party], Instruction::CallContract { .. }) if wallet(party).is_some() && !random.one_in(4) => {
                sender.sign_ethereum(party, &change.step)?
            }
            (parties, step) => {
                sender.sign(parties, parties.iter().map(|party| step.clone().by(account(party))).collect())?
            }
        };
        sender.broadcast(std::slice::from_ref(&transaction));
        let committed = sender.commit(&transaction).committed;
        if (committed.receipt.status == Outcome::Success) != change.result.is_some() {
            fail("wrong-execution", format_args!("{change:?} of {before:?} has the receipt {committed:?}"));
        }
        count(format_args!("organisation: {}, {:?}", change.name, committed.receipt.status));
        self.0[client] = change.result.or(before);
        Ok(())
    }
}

fn choose_admission(random: &mut Random, client: &str, is_new: bool) -> Result<Change> {
    let admin = random.pick(&ADMINS);
    let account = account(client);
    let result = is_new.then_some(Member { admin: Some(admin), has_consented: false });
    let Some(wallet) = account.wallet_address() else {
        let organisation = Some(organisation(admin));
        let step = Instruction::RegisterAccount { account, organisation, roles: Roles::MEMBER };
        return Ok(Change { name: "register", parties: vec![admin], step, result });
    };
    let step = typed(&Typed::AdmitWallet { wallet });
    Ok(if random.one_in(6) {
        Change { name: "admit through a contract", parties: vec![admin], step: relayed(&step)?, result: None }
    } else {
        Change { name: "admit", parties: vec![admin], step, result }
    })
}

fn choose_change(random: &mut Random, client: &'static str, member: Member) -> Change {
    let account = account(client);
    let admin = member.admin.filter(|_| !random.one_in(4)).unwrap_or_else(|| random.pick(&ADMINS));
    let is_own = member.admin == Some(admin);
    match random.below(6) {
        0 => Change {
            name: "consent",
            parties: vec![client],
            step: typed(&Typed::Consent { organisation: organisation(admin) }),
            result: is_own.then_some(Member { has_consented: true, ..member }),
        },
        1 => {
            let actor = random.pick(&[admin, admin, CHAIN_ADMIN]);
            let is_allowed =
                member.admin.is_some() && !member.has_consented && (is_own || actor == CHAIN_ADMIN);
            Change {
                name: "dismiss",
                parties: vec![actor],
                step: typed(&Typed::DismissAccount { account }),
                result: is_allowed.then_some(Member { admin: None, ..member }),
            }
        }
        2 | 3 => Change {
            name: "manage",
            parties: vec![admin],
            // A wallet's key cannot be replaced. An empty list stands for the first key, so the client can go on signing.
            step: match account.wallet_address() {
                Some(_) => Instruction::SetAccountStatus { account, status: AccountStatus::Active },
                None => Instruction::SetAccountKeys { account, keys: List::default(), threshold: 1 },
            },
            result: (is_own && member.has_consented).then_some(member),
        },
        _ => choose_move(random, client, member),
    }
}

fn choose_move(random: &mut Random, client: &'static str, member: Member) -> Change {
    let to = random.pick(&[None, Some(ADMINS[0]), Some(ADMINS[1])]);
    let mut parties = vec![client];
    parties.extend(ADMINS.into_iter().filter(|_| !random.one_in(3)));
    parties.extend(random.one_in(6).then_some(CHAIN_ADMIN));
    let agrees = |admin: Option<&str>| {
        admin.is_none_or(|admin| parties.contains(&admin)) || parties.contains(&CHAIN_ADMIN)
    };
    let is_allowed = to != member.admin && agrees(to) && (agrees(member.admin) || !member.has_consented);
    Change {
        name: "move",
        step: typed(&Typed::MoveAccount { account: account(client), organisation: to.map(organisation) }),
        result: is_allowed.then_some(Member { admin: to, has_consented: to.is_some() }),
        parties,
    }
}
