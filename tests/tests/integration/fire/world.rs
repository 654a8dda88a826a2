//! Four real consensus cores, for which each message delivery, executor response and journal sync is a
//! separate step.

use quorate_consensus::disaster_recovery::{FinalMessage, FinalStatement};
use quorate_consensus::{
    CommittedTip, Config, DurableState, Effect, EpochContext, Input, Message, Now, Outgoing, Pending, Record,
    Replica, SealedBlock, Time, Unsigned, Verified,
};
use quorate_tests::sim::Random;
use quorate_types::certificate::CommitVote;
use quorate_types::codec::{Bytes, List};
use quorate_types::parameters::Parameters;
use quorate_types::validator::fixture::{consensus_key, validator_set};
use quorate_types::{
    AccountId, Amount, AssetId, BlockHash, ChainId, Epoch, Height, Instruction, Nonce, ResultHash, Signature,
    TimestampMs, Transaction, TransactionBody, ValidatorIndex,
};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

const CHAIN: ChainId = ChainId([7; 32]);
pub(crate) const SEATS: [u16; 4] = [0, 1, 2, 3];

/// The contents of a validator's disk, either as written or as far as they are durable.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Disk {
    record: DurableState,
    pub(crate) tip: CommittedTip,
    bodies: Vec<SealedBlock>,
}

#[derive(Clone)]
enum Write {
    Vote(Box<Record>),
    Body(SealedBlock),
    Tip(CommittedTip),
}

impl Disk {
    fn apply(&mut self, write: Write) {
        match write {
            Write::Vote(record) => self.record.apply(*record),
            Write::Body(block) => self.bodies.push(block),
            Write::Tip(tip) => self.tip = tip,
        }
        self.bodies.retain(|body| body.height() > self.tip.height);
    }
}

/// A source of events for a machine. Events within one lane occur in order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Lane {
    From(u16),
    Votes,
    Chain,
    Executor,
}

/// A simulated event: an optional write that becomes durable, and an optional input for the core.
type Event = (Option<Write>, Option<Input>);

pub(crate) struct World {
    pub(crate) context: EpochContext,
    pub(crate) written: Vec<Disk>,
    pub(crate) durable: Vec<Disk>,
    /// Every Commit that was sent, with its senders.
    pub(crate) commits: BTreeMap<CommitVote, BTreeSet<u16>>,
    pub(crate) blocks: BTreeMap<BlockHash, SealedBlock>,
    /// The machine that is currently paused, if any.
    pub(crate) slow: Option<u16>,
    /// The amount that each block's payment transfers.
    amount: u128,
    replicas: Vec<Replica>,
    lanes: BTreeMap<(u16, Lane), VecDeque<Event>>,
    time_ms: u64,
}

impl World {
    pub(crate) fn new(amount: u128) -> Self {
        let height = Height::ZERO;
        let block = CHAIN.genesis_block();
        let result = ResultHash(block.0);
        let set = Arc::new(validator_set(4));
        let context = EpochContext {
            chain: CHAIN,
            epoch: Epoch::ZERO,
            set,
            start_height: height,
            start_block: block,
            start_result: result,
        };
        let tip = CommittedTip { height, block, result, timestamp_ms: TimestampMs(0), certificate: None };
        let disks = vec![Disk { record: DurableState::default(), tip: tip.clone(), bodies: Vec::new() }; 4];
        let (commits, blocks, replicas, lanes) = Default::default();
        let mut world = Self {
            context,
            written: disks.clone(),
            durable: disks,
            commits,
            blocks,
            slow: None,
            amount,
            replicas,
            lanes,
            time_ms: 1,
        };
        for seat in SEATS {
            let config =
                Config::new(world.context.clone(), Some(ValidatorIndex(seat)), &Parameters::default());
            let (replica, effects) =
                Replica::start(world.now(), config, DurableState::default(), tip.clone(), [], Vec::new());
            world.replicas.push(replica);
            effects.into_iter().for_each(|effect| world.carry_out(seat, effect));
            world.offer(seat);
        }
        world
    }

    const fn now(&self) -> Now {
        Now { time: Time(self.time_ms), clock: TimestampMs(self.time_ms) }
    }

    /// Processes one event on one machine. Time advances slightly, or further if no event is ready.
    pub(crate) fn step(&mut self, random: &mut Random) {
        let ready =
            self.lanes.iter().filter(|((seat, _), lane)| Some(*seat) != self.slow && !lane.is_empty());
        let ready: Vec<_> = ready.map(|(key, _)| *key).collect();
        self.time_ms += if ready.is_empty() { 200 } else { 1 };
        if ready.is_empty() {
            return SEATS.into_iter().for_each(|seat| self.tell(seat, Lane::Executor, Input::Tick));
        }
        let (seat, lane) = ready[random.below(ready.len() as u64) as usize];
        let (write, input) = self.lanes.get_mut(&(seat, lane)).unwrap().pop_front().unwrap();
        if let Some(write) = write {
            self.durable[usize::from(seat)].apply(write);
        }
        let now = self.now();
        for effect in self.replicas[usize::from(seat)].step(now, input.unwrap_or(Input::Tick)) {
            self.carry_out(seat, effect);
        }
    }

    fn tell(&mut self, seat: u16, lane: Lane, input: Input) {
        self.lanes.entry((seat, lane)).or_default().push_back((None, Some(input)));
    }

    fn offer(&mut self, seat: u16) {
        self.tell(seat, Lane::Executor, Input::Pending(Pending::Some { oldest: None, full: true }));
    }

    fn write(&mut self, seat: u16, lane: Lane, write: Write, then: Option<Input>) {
        self.written[usize::from(seat)].apply(write.clone());
        self.lanes.entry((seat, lane)).or_default().push_back((Some(write), then));
    }

    fn send(&mut self, seat: u16, to: &[u16], outgoing: Outgoing) {
        let message: Message = match outgoing {
            Outgoing::Own(unsigned) => {
                if let Unsigned::Commit(vote) = &unsigned {
                    self.commits.entry(*vote).or_default().insert(seat);
                }
                unsigned.sign(CHAIN, ValidatorIndex(seat), &consensus_key(seat))
            }
            Outgoing::Signed(message) => message,
        };
        to.iter().for_each(|to| {
            self.tell(*to, Lane::From(seat), Input::Message(Verified::vouched(message.clone())))
        });
    }

    fn carry_out(&mut self, seat: u16, effect: Effect) {
        let answer = match effect {
            Effect::Persist(id, record) => {
                return self.write(
                    seat,
                    Lane::Votes,
                    Write::Vote(Box::new(record)),
                    Some(Input::Persisted(id)),
                );
            }
            Effect::StoreBody(block) => {
                self.blocks.insert(block.hash(), block.clone());
                return self.write(
                    seat,
                    Lane::Chain,
                    Write::Body(block.clone()),
                    Some(Input::BodyStored(block.hash())),
                );
            }
            // Clients are notified now, and the sync comes later (R47b).
            Effect::Commit { block, certificate, .. } => {
                let height = block.height();
                let timestamp_ms = block.header().timestamp_ms;
                let block = block.hash();
                let tip = CommittedTip {
                    height,
                    block,
                    result: ResultHash(block.0),
                    timestamp_ms,
                    certificate: Some(certificate),
                };
                self.write(seat, Lane::Chain, Write::Tip(tip), None);
                return self.offer(seat);
            }
            Effect::Broadcast(outgoing) => return self.send(seat, &SEATS, outgoing),
            Effect::Send(to, outgoing) => return self.send(seat, &[to.0], outgoing),
            Effect::Sign(unsigned) => return self.send(seat, &[seat], Outgoing::Own(unsigned)),
            Effect::RequestBatch { parent, height } => {
                Input::Batch { parent, transactions: vec![self.payment(height)] }
            }
            Effect::Validate(block) => Input::Validated { block: block.hash(), valid: true },
            Effect::Execute(block) => {
                Input::Executed { block: block.hash(), result: ResultHash(block.hash().0), ends_epoch: false }
            }
            Effect::FetchBlock(hash) if self.blocks.contains_key(&hash) => {
                Input::Block(self.blocks[&hash].clone())
            }
            Effect::Halted(_) | Effect::Evidence(_) | Effect::RecordLost(_) => panic!("{effect:?}"),
            _ => return,
        };
        self.tell(seat, Lane::Executor, answer);
    }

    fn payment(&self, height: Height) -> Transaction {
        let key = consensus_key(9);
        let amount = Amount(self.amount);
        let pay = Instruction::Transfer {
            to: AccountId([1; 32]),
            asset: AssetId::NATIVE,
            amount,
            memo: Bytes::default(),
        };
        let body = TransactionBody::new(CHAIN, key.public().into(), Nonce(height.0), vec![pay]).unwrap();
        Transaction::sign(body, CHAIN, &[&key]).unwrap()
    }

    /// Builds a validator's statement of its last blocks, the input to disaster recovery, from a disk. It is
    /// left unsigned, because the tests build millions.
    pub(crate) fn seal(&self, seat: u16, disk: &Disk) -> FinalStatement {
        let key = self.context.set.get(ValidatorIndex(seat)).unwrap().consensus;
        let word =
            FinalMessage::sign(&self.context, disk.tip.certificate.as_ref(), &disk.record, key, |_| {
                Signature([0; 64])
            });
        FinalStatement {
            chain: CHAIN,
            words: List::new(vec![word.unwrap()]).unwrap(),
            blocks: List::new(disk.bodies.clone()).unwrap(),
        }
    }

    /// Whether the chain that ends with `last` has this block.
    pub(crate) fn has(&self, last: BlockHash, block: BlockHash) -> bool {
        std::iter::successors(Some(last), |hash| Some(self.blocks.get(hash)?.header().parent))
            .any(|hash| hash == block)
    }
}
