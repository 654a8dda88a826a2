//! Acceptance checks 5, 6 and 8 of private data: who can read, write and erase, and how vaults (the
//! organisations' stores of private records) find each other.

use super::consortium::{commit, now, send};
use super::member::{fields, new_vault_key, patiently, payment, prepare};
use super::rogue::Rogue;
use super::scenario::{A, B, C, Scenario, three_observers};
use crate::program::wait_until;
use crate::wallet::Wallet;
use quorate_rpc_client::types::private::{PrivateErase, PrivateGet, PrivatePut, RecordState};
use quorate_types::codec::{List, Text};
use quorate_types::crypto::SecretKey;
use quorate_types::private::{
    self, ErasureConsent, StorageClaim, Terms, VaultDescriptor, VaultSignatures, VaultStatement, commitment,
};
use quorate_types::receipt::ExecutionError;
use quorate_types::state::{AccountKey, Roles};
use quorate_types::transaction::TransactionBody;
use quorate_types::{AccountId, Commitment, Digest, Instruction, TimestampMs, Transaction};
use std::fs;

/// A signing key, and the descriptor (an organisation's published list of private data vaults) under which it
/// claims to sign.
type Signer<'a> = (&'a SecretKey, VaultDescriptor);

#[test]
fn checks_5_6_and_8_only_current_keys_of_members_have_access() {
    // C is not a member. In check 5, it stands for the chain admin's own organisation.
    let mut scenario = Scenario::start(&three_observers(""), &[A, B]);
    check_8_vaults_need_no_peer_settings_and_payments_need_no_vaults(&mut scenario);
    check_6_submitting_the_digest_of_another_writer_does_not_block_it(&mut scenario);
    check_5_a_revoked_key_has_no_access(&mut scenario);
    check_5_a_chain_admin_has_no_access(&mut scenario);
}

fn check_8_vaults_need_no_peer_settings_and_payments_need_no_vaults(scenario: &mut Scenario) {
    for member in [A, B].map(|member| &scenario.network.members[member]) {
        assert!(!fs::read_to_string(member.home.join("config.toml")).unwrap().contains("peers"));
        assert_eq!(member.client.status().unwrap().validator, None);
    }
    for (writer, reader) in [(A, B), (B, A)] {
        let record = scenario.write(writer, fields("hello"));
        scenario.expect_available(reader, record, &fields("hello"));
    }
    [A, B, C].into_iter().for_each(|member| scenario.network.kill(member));
    let payee = scenario.network.members[B].wallet.address();
    (0..5).for_each(|_| scenario.network.administer(vec![payment(payee, 1, "")]));
    [A, B, C].into_iter().for_each(|member| scenario.network.restart(member));
    scenario.network.members[A].wait_until_all_respond(scenario.collection);
}

fn sign(scenario: &Scenario, statement: &impl VaultStatement, signers: &[Signer<'_>]) -> VaultSignatures {
    let sign =
        |(key, descriptor): &Signer<'_>| statement.sign(scenario.network.chain, descriptor, key).unwrap();
    let mut signatures: Vec<_> = signers.iter().map(sign).collect();
    signatures.sort_by_key(|signed| signed.organisation);
    List::new(signatures).unwrap()
}

/// Returns an instruction that records a private record's digest on the chain in the name of the first
/// signer's organisation, although no vault has stored the record.
fn put_step(scenario: &Scenario, actor: AccountId, digest: Digest, signers: &[Signer<'_>]) -> Instruction {
    let collection = scenario.collection;
    let written_by = signers[0].1.organisation;
    let commitment = commitment(collection, written_by, digest);
    let until_ms = TimestampMs(now().0 + 3_600_000);
    let claim = StorageClaim { collection, version: 1, commitment, actor, replaces: None, until_ms };
    let receipts = sign(scenario, &claim, signers);
    Instruction::PutPrivate { collection, written_by, digest, replaces: None, until_ms, receipts }
}

fn erase_step(scenario: &Scenario, commitment: Commitment, signers: &[Signer<'_>]) -> Instruction {
    let collection = scenario.collection;
    let signatures = sign(scenario, &ErasureConsent { collection, version: 1, commitment }, signers);
    Instruction::ErasePrivate { collection, commitment, signatures }
}

fn signer(scenario: &Scenario, member: usize) -> Signer<'_> {
    let member = &scenario.network.members[member];
    (&member.vault_key, member.descriptor(1))
}

fn check_6_submitting_the_digest_of_another_writer_does_not_block_it(scenario: &mut Scenario) {
    let put = scenario.network.members[A].prepare(scenario.collection, fields("first"));
    let Instruction::PutPrivate { digest, .. } = put.step.instruction else { panic!("{put:?}") };
    // B gets as far as any member could: even A's vault signs a receipt for the same digest in B's name.
    let actor = scenario.network.members[B].wallet.address();
    let own_name = put_step(scenario, actor, digest, &[signer(scenario, B), signer(scenario, A)]);
    let validator = &scenario.network.clients[0];
    let members = &mut scenario.network.members;
    let copied = send(validator, &mut members[B].wallet, vec![put.step.instruction.clone()]);
    assert_eq!(copied.error, Some(ExecutionError::BadSignature));
    commit(validator, &mut members[B].wallet, vec![own_name]);

    commit(validator, &mut members[A].wallet, vec![put.step.instruction]);
    scenario.expect_available(B, put.commitment, &fields("first"));
    let members = &scenario.network.members;
    assert_eq!(members[B].get(scenario.collection, put.commitment).writer, Some(members[A].id()));
}

fn check_5_a_revoked_key_has_no_access(scenario: &mut Scenario) {
    let collection = scenario.collection;
    let before = scenario.write(A, fields("before"));
    scenario.network.kill(B);
    let members = &mut scenario.network.members;
    let mut thief = Rogue::start(&members[B].vault_key, &members[B].address, &members[A]);
    wait_until("the key works before it is revoked", || thief.receives(collection, before));

    let old_descriptor = members[B].descriptor(1);
    let new_key = new_vault_key(&members[B].home);
    let old_key = std::mem::replace(&mut members[B].vault_key, new_key);
    let revocation = members[B].publication(2);
    scenario.network.administer(vec![revocation]);
    let height = scenario.network.clients[0].status().unwrap().height.0 as usize;
    wait_until("A has applied the revocation", || {
        scenario.network.members[A].metric("height") >= Some(height)
    });
    assert!(!thief.receives(collection, before), "the revoked key has read a record");
    drop(thief);

    let signers = [(&old_key, old_descriptor), signer(scenario, A)];
    let actor = scenario.network.admin.address();
    for step in [put_step(scenario, actor, Digest([1; 32]), &signers), erase_step(scenario, before, &signers)]
    {
        let receipt = send(&scenario.network.clients[0], &mut scenario.network.admin, vec![step]);
        assert_eq!(receipt.error, Some(ExecutionError::BadSignature));
    }
    scenario.network.restart(B);
    scenario.expect_available(B, before, &fields("before"));
    let after = scenario.write(B, fields("after"));
    scenario.expect_available(A, after, &fields("after"));
}

/// Puts the accounts of the organisations A and B under the chain admin's key, and grants them all roles.
fn take_over_accounts(scenario: &mut Scenario) {
    let keys = List::new(vec![AccountKey { key: scenario.network.admin.key.public(), weight: 1 }]).unwrap();
    for account in [A, B].map(|member| scenario.network.members[member].wallet.address()) {
        scenario.network.administer(vec![
            Instruction::SetAccountKeys { account, keys: keys.clone(), threshold: 1 },
            Instruction::SetAccountRoles { account, roles: Roles::ALL },
        ]);
    }
}

/// Sends an instruction from the account of organisation A, signed with the chain admin's key, and returns
/// its error.
fn send_as_member(scenario: &Scenario, step: Instruction) -> Option<ExecutionError> {
    let network = &scenario.network;
    let Wallet { key, chain, .. } = &network.admin;
    let account = network.members[A].wallet.address();
    let nonce = network.clients[0].account(account).unwrap().nonce;
    let body = TransactionBody::new(*chain, account, nonce, vec![step]).unwrap();
    let transaction = Transaction::sign(body, *chain, &[key]).unwrap();
    patiently(|| network.clients[0].broadcast_tx_commit(&transaction)).receipt.error
}

/// Returns the instructions that would give the outside organisation C access to a private data collection,
/// signed with the keys that the chain admin has.
fn forged_steps(scenario: &Scenario, record: Commitment) -> [Instruction; 5] {
    let members = &scenario.network.members;
    let chain = scenario.network.chain;
    let collection = scenario.collection;
    let own = &members[C];
    let actor = members[A].wallet.address();
    let descriptor_of =
        |member: usize| VaultDescriptor { organisation: members[member].id(), ..own.descriptor(9) };
    let signers = [A, B].map(|member| (&own.vault_key, descriptor_of(member)));
    let alone = private::Member { organisation: own.id(), writes: true, since_ms: TimestampMs::ZERO };
    let terms = Terms {
        name: Text::new("trades").unwrap(),
        version: 2,
        members: List::new(vec![alone]).unwrap(),
        copies: 1,
        erasers: 1,
        lifetime_ms: 0,
        until_ms: TimestampMs(u64::MAX),
    };
    let signatures = List::new(vec![terms.sign(chain, collection, &own.identity)]).unwrap();
    let signature = descriptor_of(A).sign(chain, &scenario.network.admin.key);
    [
        Instruction::SetCollection { collection, terms, signatures },
        Instruction::SetVaults { descriptor: descriptor_of(A), signature },
        put_step(scenario, actor, Digest([2; 32]), &signers),
        put_step(scenario, actor, Digest([2; 32]), &[signer(scenario, C)]),
        erase_step(scenario, record, &signers),
    ]
}

fn check_5_a_chain_admin_has_no_access(scenario: &mut Scenario) {
    let collection = scenario.collection;
    let record = scenario.write(A, fields("secret"));
    // Another collection makes A's vault accept connections from C's key.
    let other = scenario.network.create_collection("other", &[A, C]);
    let shared = prepare(
        &scenario.network.members[A].client,
        other,
        scenario.network.admin.address(),
        fields("shared"),
    );
    scenario.network.administer(vec![shared.step.instruction]);
    take_over_accounts(scenario);
    let account = scenario.network.members[A].wallet.address();
    assert_eq!(send_as_member(scenario, payment(scenario.network.admin.address(), 1, "")), None);

    let errors = forged_steps(scenario, record).map(|step| send_as_member(scenario, step).unwrap());
    assert_eq!(errors[0], ExecutionError::TooFewSignatures);
    assert_eq!(errors[1..], [ExecutionError::BadSignature; 4]);

    let network = &scenario.network;
    let put = PrivatePut::new(collection, fields("forged"), account);
    network.wait_until_level();
    let without_token = &network.clients[network.members[A].node];
    let refusals = [
        without_token.ask(&PrivateGet::new(collection, record)).unwrap_err(),
        without_token.ask(&put).unwrap_err(),
        without_token.ask(&PrivateErase::new(collection, record)).unwrap_err(),
    ];
    assert_eq!(refusals.each_ref().map(|error| error.reason()), [Some("unauthenticated"); 3]);
    let found = network.members[C].get(collection, record);
    assert_eq!((found.state, found.fields), (RecordState::NotReadable, None));
    wait_until("C cannot write", || {
        network.members[C].client.ask(&put).unwrap_err().reason() == Some("not_member")
    });

    scenario.network.kill(C);
    let members = &scenario.network.members;
    let mut admin = Rogue::start(&members[C].vault_key, &members[C].address, &members[A]);
    wait_until("C reads its own collection", || admin.receives(other, shared.commitment));
    assert!(!admin.receives(collection, record), "a non-member has read a record");
    scenario.expect_available(B, record, &fields("secret"));
}
