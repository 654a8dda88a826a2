//! Runs four real consensus cores behind guards, through crashes, lost ledgers, token outages, view changes and epochs.

use super::hostile_tests::{CHAIN, SIGNATURE, restart};
use super::*;
use quorate_consensus::{
    CommittedTip, Config, Effect, EpochContext, Input, Message, Now, Outgoing, Peer, Pending, Replica,
    SealedBlock, Unsigned, Verified,
};
use quorate_journal::MemDisk;
use quorate_types::codec::Bytes;
use quorate_types::crypto::SecretKey;
use quorate_types::parameters::Parameters;
use quorate_types::validator::fixture::validator_set;
use quorate_types::{
    AccountId, BlockHash, CommitCertificate, Instruction, Nonce, ResultHash, TimestampMs, Transaction,
    TransactionBody, ValidatorIndex,
};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::collections::{HashSet, VecDeque};
use std::mem::{Discriminant, discriminant};

const EPOCH_HEIGHTS: u64 = 200;
const RESULT: ResultHash = ResultHash([0; 32]);

struct Node {
    disk: MemDisk,
    guard: VoteGuard,
    /// The consensus core, unless the node has crashed.
    replica: Option<Replica>,
    inbox: VecDeque<Input>,
    ledger_height: u64,
}

struct Network {
    random: StdRng,
    now: Now,
    nodes: Vec<Node>,
    blocks: BTreeMap<BlockHash, SealedBlock>,
    chain: BTreeMap<u64, (SealedBlock, CommitCertificate)>,
    transaction: Transaction,
    signed: HashSet<Discriminant<Unsigned>>,
}

fn transaction() -> Transaction {
    let key = SecretKey::from_seed(&[9; 32]);
    let namespace = AccountId::from(key.public());
    let put = Instruction::PutData { namespace, key: Bytes::new(vec![1]).unwrap(), value: Bytes::default() };
    Transaction::sign(TransactionBody::new(CHAIN, namespace, Nonce(0), vec![put]).unwrap(), CHAIN, &[&key])
        .unwrap()
}

fn seat(node: usize) -> ValidatorIndex {
    ValidatorIndex(u16::try_from(node).unwrap())
}

impl Network {
    fn new(seed: u64) -> Self {
        let node = |_| {
            let disk = MemDisk::new(seed);
            Node { guard: restart(&disk), disk, replica: None, inbox: VecDeque::new(), ledger_height: 0 }
        };
        Self {
            random: StdRng::seed_from_u64(seed),
            now: Now::default(),
            nodes: (0..4_u8).map(node).collect(),
            blocks: BTreeMap::new(),
            chain: BTreeMap::new(),
            transaction: transaction(),
            signed: HashSet::new(),
        }
    }

    fn tip(&self, height: u64) -> CommittedTip {
        let committed = self.chain.get(&height);
        CommittedTip {
            height: Height(height),
            block: committed.map_or(CHAIN.genesis_block(), |(block, _)| block.hash()),
            result: RESULT,
            timestamp_ms: committed.map_or(TimestampMs(0), |(block, _)| block.header().timestamp_ms),
            certificate: committed.map(|(_, certificate)| certificate.clone()),
        }
    }

    fn context_after(&self, height: u64) -> EpochContext {
        let start = self.tip(height - height % EPOCH_HEIGHTS);
        EpochContext {
            chain: CHAIN,
            epoch: Epoch(height / EPOCH_HEIGHTS),
            set: Arc::new(validator_set(4)),
            start_height: start.height,
            start_block: start.block,
            start_result: RESULT,
        }
    }

    /// Restarts a node and its signer. Some restarts lose the newest blocks of the ledger.
    fn start(&mut self, node: usize) {
        let lost = if self.random.random_bool(0.25) { self.random.random_range(0..300_u64) } else { 0 };
        let height = self.nodes[node].ledger_height.saturating_sub(lost);
        let context = self.context_after(height);
        let tip = self.tip(height);
        let ancestors = self.chain.range(height.saturating_sub(64)..height);
        let ancestors = ancestors.map(|(_, (block, _))| (block.height(), block.hash(), RESULT));
        let is_open = |block: &&SealedBlock| {
            block.header().epoch == context.epoch && (height + 1..=height + 8).contains(&block.height().0)
        };
        let bodies: Vec<_> = self.blocks.values().filter(is_open).cloned().collect();
        let config = Config::new(context, Some(seat(node)), &Parameters::default());
        let own = &mut self.nodes[node];
        own.guard = restart(&own.disk);
        let (replica, effects) = Replica::start(self.now, config, own.guard.state(), tip, ancestors, bodies);
        own.replica = Some(replica);
        own.ledger_height = height;
        own.inbox = [Input::Pending(Pending::Some { oldest: None, full: true })].into();
        self.perform(node, effects);
    }

    fn step(&mut self, node: usize) {
        let own = &mut self.nodes[node];
        let Some(replica) = &mut own.replica else { return self.start(node) };
        let is_due = replica.deadline().is_some_and(|time| time <= self.now.time);
        let input = if is_due { Some(Input::Tick) } else { own.inbox.pop_front() };
        let mut effects = match input {
            None => Vec::new(),
            Some(Input::Message(message)) if message.get().epoch() != replica.epoch() => {
                replica.step(self.now, Input::OtherEpoch { peer: Peer(0), epoch: message.get().epoch() })
            }
            Some(input) => replica.step(self.now, input),
        };
        let stops = self.random.random_bool(0.0004);
        if stops && self.random.random_bool(0.5) {
            effects.extend(replica.give_lease_back());
        } else if stops {
            effects.truncate(self.random.random_range(0..=effects.len()));
        }
        self.perform(node, effects);
        if stops {
            self.nodes[node].replica = None;
        }
    }

    fn perform(&mut self, node: usize, effects: Vec<Effect>) {
        for effect in effects {
            if self.nodes[node].replica.is_none() {
                return;
            }
            let answer = self.answer(node, effect);
            self.nodes[node].inbox.extend(answer);
            assert!(!self.nodes[node].guard.has_warned, "the guard has rejected an honest node");
        }
    }

    fn answer(&mut self, node: usize, effect: Effect) -> Option<Input> {
        match effect {
            Effect::Persist(id, record) => {
                self.nodes[node].guard.write(vec![record]).unwrap();
                return Some(Input::Persisted(id));
            }
            Effect::StoreBody(block) => {
                self.blocks.insert(block.hash(), block.clone());
                return Some(Input::BodyStored(block.hash()));
            }
            Effect::Validate(block) => return Some(Input::Validated { block: block.hash(), valid: true }),
            Effect::Execute(block) => {
                let ends_epoch = block.height().0.is_multiple_of(EPOCH_HEIGHTS);
                return Some(Input::Executed { block: block.hash(), result: RESULT, ends_epoch });
            }
            Effect::RequestBatch { parent, .. } => {
                return Some(Input::Batch { parent, transactions: vec![self.transaction.clone()] });
            }
            Effect::FetchBlock(hash) => return self.blocks.get(&hash).cloned().map(Input::Block),
            Effect::Commit { block, certificate, .. } => return self.commit(node, block, certificate),
            Effect::Sync { .. } | Effect::SyncWithPeer { .. } => self.fetch(node),
            Effect::Broadcast(outgoing) => self.send(node, outgoing, |to| to != node),
            Effect::Send(peer, outgoing) => self.send(node, outgoing, |to| seat(to) == peer),
            Effect::Sign(unsigned) => {
                self.send(node, Outgoing::Own(unsigned), |_| false);
                // The node has the signature of a NewView, but has not recorded it yet.
                if self.random.random_bool(0.3) {
                    self.nodes[node].replica = None;
                }
            }
            Effect::Evidence(_) | Effect::RecordLost(_) => panic!("{effect:?}"),
            _ => {}
        }
        None
    }

    fn commit(&mut self, node: usize, block: SealedBlock, certificate: CommitCertificate) -> Option<Input> {
        let height = block.height().0;
        self.chain.entry(height).or_insert((block, certificate));
        self.nodes[node].ledger_height = height;
        if height.is_multiple_of(8) && self.chain.contains_key(&(height + 16)) {
            self.fetch(node);
        }
        let started = || Input::EpochStarted { context: self.context_after(height), me: Some(seat(node)) };
        height.is_multiple_of(EPOCH_HEIGHTS).then(started)
    }

    fn fetch(&mut self, node: usize) {
        let own = &mut self.nodes[node];
        for (_, (block, certificate)) in self.chain.range(own.ledger_height + 1..).take(16) {
            let certificate = Verified::vouched(certificate.clone());
            own.inbox.push_back(Input::Certified { block: block.clone(), certificate });
        }
    }

    fn send(&mut self, node: usize, outgoing: Outgoing, is_receiver: impl Fn(usize) -> bool) {
        let message = match outgoing {
            Outgoing::Own(unsigned) => self.sign(node, unsigned),
            Outgoing::Signed(message) => Some(message),
        };
        let Some(message) = message else { return };
        for (to, peer) in self.nodes.iter_mut().enumerate() {
            if is_receiver(to) && self.random.random_bool(0.999) {
                peer.inbox.push_back(Input::Message(Verified::vouched(message.clone())));
            }
        }
    }

    fn sign(&mut self, node: usize, unsigned: Unsigned) -> Option<Message> {
        let is_token_away = self.random.random_bool(0.0002);
        let token =
            |_: &[u8]| if is_token_away { Err(SignerError::Invalid(String::new())) } else { Ok(SIGNATURE) };
        let signed = self.nodes[node].guard.sign(&unsigned.signable(), token);
        assert!(signed.is_ok() || is_token_away, "{signed:?}");
        let signature = signed.ok()?;
        self.signed.insert(discriminant(&unsigned));
        let message = unsigned.with_signature(seat(node), signature);
        self.nodes[node].inbox.push_back(Input::Message(Verified::vouched(message.clone())));
        Some(message)
    }
}

#[test]
fn r10_r12_r14_an_honest_core_is_never_refused() {
    let mut signed = HashSet::new();
    let mut highest = 0_u64;
    for seed in 0..4 {
        let mut network = Network::new(seed);
        for _ in 0..15_000 {
            network.now.time.0 += 1;
            network.now.clock.0 += 1;
            (0..4).for_each(|node| network.step(node));
        }
        highest = highest.max(network.chain.len() as u64);
        signed.extend(network.signed);
    }
    assert!(highest > EPOCH_HEIGHTS, "no run has left the first epoch");
    assert!(signed.len() >= 9, "the runs have signed only {} kinds of messages", signed.len());
}
