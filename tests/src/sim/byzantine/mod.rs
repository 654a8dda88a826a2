//! Byzantine validators for the simulator: real nodes whose driver tampers with their messages.
//!
//! Each runs the real consensus core, so it has an insider's knowledge. Its *fixture* drops, delays or
//! replaces the core's messages, and sends extra ones signed with the validator's key. All Byzantine
//! validators of a run share the messages that they receive ([`Library`]). Messages that fail verification
//! are counted and not delivered. The misbehaviour continues after all other faults have healed.
//!
//! | File | Contents |
//! | --- | --- |
//! | `scene.rs` | the information that a fixture decides on |
//! | `library.rs` | the messages that the coalition has seen, and the certificates that it can assemble |
//! | `stage.rs` | how the simulator calls the fixtures and sends their messages |
//! | `plans.rs` | scenarios |
//! | the others | one fixture each |

mod ask_storm;
mod block_stuffer;
mod body_withholder;
mod censor;
mod double_voter;
mod equivocator;
mod future_flooder;
mod library;
mod mutator;
mod plans;
mod scene;
mod selective_sender;
mod silent;
mod slow_primary;
mod stage;
mod stale_replayer;
mod staller;
mod sync_liar;
mod timestamp_cheat;
mod twins;
mod view_liar;

pub(super) use library::Library;
pub(super) use plans::{CENSOR, SCENARIOS};
pub(super) use stage::LIE_EVERY_MS;

use super::random::Random;
use super::wire::Wire;
use quorate_consensus::{Message, Unsigned};
use scene::Scene;
use serde::{Deserialize, Serialize};

/// The behaviour of a Byzantine validator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    /// As primary, proposes a different block to each half of the validators.
    Equivocator,
    /// Votes for every block that it learns of, including conflicting ones, and for wrong results.
    DoubleVoter,
    /// Receives all messages and sends none.
    Silent,
    /// In each view, sends messages to one quorum only.
    SelectiveSender,
    /// Never serves block bodies, and sends its proposals to only f+1 validators.
    BodyWithholder,
    /// Sends its proposals just before the view times out.
    SlowPrimary,
    /// In view changes, claims different certificates to each half of the validators, and signs two NewViews.
    ViewLiar,
    /// Replays old messages, including those of other views and epochs.
    StaleReplayer,
    /// Runs its validator key on two nodes, each connected to one half of the network.
    Twins,
    /// Sends messages for distant views, heights and epochs.
    FutureFlooder,
    /// Asks for ever higher views, suspects primaries, and withdraws its requests.
    AskStorm,
    /// Sends messages with fields that are off by one, or with broken signatures.
    Mutator,
    /// Proposes old, duplicated and reordered transactions.
    BlockStuffer,
    /// Proposes blocks with timestamps in the past or the future.
    TimestampCheat,
    /// Answers block requests with the wrong data or with forged proofs.
    SyncLiar,
    /// Leaves one client's transactions out of its blocks.
    Censor,
}

impl Kind {
    /// Every kind of Byzantine behaviour.
    pub const ALL: [Self; 16] = [
        Self::Equivocator,
        Self::DoubleVoter,
        Self::Silent,
        Self::SelectiveSender,
        Self::BodyWithholder,
        Self::SlowPrimary,
        Self::ViewLiar,
        Self::StaleReplayer,
        Self::Twins,
        Self::FutureFlooder,
        Self::AskStorm,
        Self::Mutator,
        Self::BlockStuffer,
        Self::TimestampCheat,
        Self::SyncLiar,
        Self::Censor,
    ];

    /// Returns the name under which this behaviour is counted in a run's fault statistics.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Equivocator => "byzantine: equivocation",
            Self::DoubleVoter => "byzantine: double vote",
            Self::Silent => "byzantine: silence",
            Self::SelectiveSender => "byzantine: sent to some only",
            Self::BodyWithholder => "byzantine: withheld body",
            Self::SlowPrimary => "byzantine: slow proposal",
            Self::ViewLiar => "byzantine: lie in a view change",
            Self::StaleReplayer => "byzantine: replay",
            Self::Twins => "byzantine: twins",
            Self::FutureFlooder => "byzantine: future",
            Self::AskStorm => "byzantine: asks",
            Self::Mutator => "byzantine: off by one",
            Self::BlockStuffer => "byzantine: stuffed block",
            Self::TimestampCheat => "byzantine: wrong time",
            Self::SyncLiar => "byzantine: forged answer",
            Self::Censor => "byzantine: censored client",
        }
    }

    fn fixture(self) -> Box<dyn Fixture> {
        match self {
            Self::Equivocator => Box::new(equivocator::Equivocator),
            Self::DoubleVoter => Box::new(double_voter::DoubleVoter),
            Self::Silent => Box::new(silent::Silent),
            Self::SelectiveSender => Box::new(selective_sender::SelectiveSender),
            Self::BodyWithholder => Box::new(body_withholder::BodyWithholder),
            Self::SlowPrimary => Box::new(slow_primary::SlowPrimary),
            Self::ViewLiar => Box::new(view_liar::ViewLiar::default()),
            Self::StaleReplayer => Box::new(stale_replayer::StaleReplayer),
            Self::Twins => Box::new(twins::Twins),
            Self::FutureFlooder => Box::new(future_flooder::FutureFlooder),
            Self::AskStorm => Box::new(ask_storm::AskStorm::default()),
            Self::Mutator => Box::new(mutator::Mutator),
            Self::BlockStuffer => Box::new(block_stuffer::BlockStuffer::default()),
            Self::TimestampCheat => Box::new(timestamp_cheat::TimestampCheat),
            Self::SyncLiar => Box::new(sync_liar::SyncLiar),
            Self::Censor => Box::new(censor::Censor::default()),
        }
    }
}

/// A Byzantine validator's decision about a message that its unmodified consensus core sends.
pub(super) enum Fate {
    /// Send the message unchanged.
    Pass,
    /// Drop the message.
    Drop,
    /// Send the message after this many milliseconds.
    Delay(u64),
    /// Send this message in its place.
    Instead(Wire),
}

/// An extra message that a Byzantine validator sends in addition to those of its unmodified consensus core.
pub(super) struct Letter {
    to: Vec<usize>,
    what: Content,
}

enum Content {
    /// A message to sign with the validator's own key.
    Own(Unsigned),
    /// An already signed message from any validator, sent unchanged.
    Known(Message),
    /// A message to sign and then send with a corrupted signature.
    Broken(Unsigned),
}

/// One kind of Byzantine behaviour. The default of each method behaves honestly.
pub(super) trait Fixture {
    /// Decides what happens to a message that the core sends to a node.
    fn fate(&mut self, _: &mut Scene<'_>, _to: usize, _: &Wire) -> Fate {
        Fate::Pass
    }

    /// Returns the message to sign in place of the one that the core requested. The core receives it as its
    /// own.
    fn signs(&mut self, _: &mut Scene<'_>, unsigned: Unsigned) -> Unsigned {
        unsigned
    }

    /// Returns extra messages to send when the core sends a message.
    fn says(&mut self, _: &mut Scene<'_>, _: &Message) -> Vec<Letter> {
        Vec::new()
    }

    /// Returns extra messages to send when the validator receives a message.
    fn hears(&mut self, _: &mut Scene<'_>, _: &Message) -> Vec<Letter> {
        Vec::new()
    }

    /// Returns extra messages to send on a periodic tick.
    fn idles(&mut self, _: &mut Scene<'_>) -> Vec<Letter> {
        Vec::new()
    }
}

/// The Byzantine behaviour that is attached to a simulated node.
pub(super) struct Liar {
    kind: Kind,
    fixture: Box<dyn Fixture>,
}

impl Liar {
    pub(super) fn new(kind: Kind) -> Self {
        Self { kind, fixture: kind.fixture() }
    }

    /// Makes the validator also delay transactions while it is the primary.
    pub(super) fn stalling(self, random: &mut Random) -> Self {
        Self { fixture: Box::new(staller::Staller::new(self.fixture, random)), ..self }
    }
}

fn own(to: Vec<usize>, unsigned: Unsigned) -> Letter {
    Letter { to, what: Content::Own(unsigned) }
}
