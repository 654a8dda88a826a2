//! Creates a chain with two organisations, and builds the steps that concern their members.

use super::prelude::*;
use quorate_types::codec::{List, Text};

pub(super) const BANK_ADMIN: Party = Wallet(11);
pub(super) const FUND_ADMIN: Party = Native(12);
/// A member of the bank that has neither signed its registration nor acted.
pub(super) const CLIENT: Party = Native(13);

pub(super) fn bank() -> OrganisationId {
    OrganisationId(key(21).public().0)
}

pub(super) fn fund() -> OrganisationId {
    OrganisationId(key(22).public().0)
}

pub(super) fn add_organisations(world: &mut World) {
    for (organisation, admin) in [(bank(), BANK_ADMIN), (fund(), FUND_ADMIN)] {
        world.ok(
            CHAIN_ADMIN,
            Instruction::RegisterOrganisation { organisation, name: Text::new("Name").unwrap() },
        );
        let registration = register(admin, Some(organisation), Roles::ADMIN);
        assert_eq!(verdict(&world.jointly(&[CHAIN_ADMIN, admin], vec![registration.into()])), "ok");
    }
    world.ok(BANK_ADMIN, register(CLIENT, Some(bank()), Roles::MEMBER));
}

/// Returns an open or a permissioned chain with the two organisations and `explicit_consent`.
pub(super) fn consortium(open: bool) -> World {
    let mut world = World::version_4_with(Parameters { open, ..Parameters::default() });
    world.require_consent(true);
    add_organisations(&mut world);
    world
}

pub(super) fn consent(organisation: OrganisationId) -> Instruction {
    call_registry("consent(bytes32)", &[Word(organisation.0)])
}

pub(super) fn admit(wallet: Party) -> Instruction {
    call_registry("admit(address)", &[wallet.word()])
}

pub(super) fn dismiss(party: Party) -> Instruction {
    call_registry("dismiss(bytes32)", &[Word(party.id().0)])
}

pub(super) fn move_to(party: Party, to: Option<OrganisationId>) -> Instruction {
    call_registry("move(bytes32,bytes32)", &[Word(party.id().0), to.map_or(Word::ZERO, |id| Word(id.0))])
}

pub(super) fn set_bank_status(status: AccountStatus) -> Instruction {
    Instruction::SetOrganisationStatus { organisation: bank(), status }
}

/// Returns a step that replaces an account's keys with its first key, so that the test can go on signing for it.
pub(super) fn replace_keys(party: Party) -> Instruction {
    Instruction::SetAccountKeys { account: party.id(), keys: List::default(), threshold: 1 }
}

impl World {
    pub(super) fn has_consented(&self, party: Party) -> bool {
        has_consented(self, party.id(), &self.account(party.id())).unwrap()
    }

    pub(super) fn quota_of(&self, organisation: OrganisationId) -> Quota {
        self.organisation_entry(organisation).unwrap().unwrap().quota
    }
}
