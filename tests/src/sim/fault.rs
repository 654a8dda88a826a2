//! The faults that the simulator can inject.

use super::random::Random;
use serde::{Deserialize, Serialize};

/// A set of nodes as a bit mask.
pub type Nodes = u128;

/// A fault that the simulator injects at a planned time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fault {
    /// A node crashes and restarts after `down_ms`. Its unsynced writes are kept, lost or partially written.
    Crash {
        /// Index of the affected node.
        node: usize,
        /// Downtime in milliseconds.
        down_ms: u64,
    },
    /// The primary of the highest view crashes and restarts after `down_ms`.
    CrashPrimary {
        /// Downtime in milliseconds.
        down_ms: u64,
    },
    /// All nodes lose power at once. Their unsynced writes are lost or partially written.
    PowerLoss {
        /// Downtime in milliseconds.
        down_ms: u64,
    },
    /// Messages between `side` and the other nodes are lost, in one direction or both.
    Partition {
        /// The nodes on one side, as a bit mask. In JSON, they are a list of indices.
        #[serde(with = "node_list")]
        side: Nodes,
        /// Whether `side` still receives messages from the other nodes.
        one_way: bool,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// A node cannot receive messages, cannot send them, or both.
    Isolate {
        /// Index of the affected node.
        node: usize,
        /// Whether the node still receives messages.
        hears: bool,
        /// Whether the node's messages still reach the others.
        heard: bool,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// A percentage of messages is lost, and the same percentage is duplicated with a delayed copy.
    Lossy {
        /// Percentage of messages that are lost.
        percent: u64,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// All messages are delayed by up to `delay_ms`.
    Slow {
        /// Maximum delay in milliseconds.
        delay_ms: u64,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// Messages between two nodes are delayed by up to `delay_ms`.
    SlowLink {
        /// Indices of the two nodes.
        nodes: [usize; 2],
        /// Maximum delay in milliseconds.
        delay_ms: u64,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// Each disk sync of a node takes up to `sync_ms`.
    SlowDisk {
        /// Index of the affected node.
        node: usize,
        /// Maximum time per sync in milliseconds.
        sync_ms: u64,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// Each block execution of a node takes up to `execute_ms`.
    SlowExecutor {
        /// Index of the affected node.
        node: usize,
        /// Maximum time per execution in milliseconds.
        execute_ms: u64,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// A node's monotonic clock pauses, and later continues from the same value.
    StalledClock {
        /// Index of the affected node.
        node: usize,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// A node crashes at its next vote log write: either before the sync, or between the sync and the sending
    /// of the message that waits for it.
    CrashAtPersist {
        /// Index of the affected node.
        node: usize,
        /// Whether the vote log record becomes durable before the crash.
        synced: bool,
        /// Downtime in milliseconds.
        down_ms: u64,
    },
    /// Any node may crash at any action (effect) that it carries out for its consensus core, in the middle of
    /// a broadcast too.
    Flaky {
        /// Number of crashes per thousand actions (effects) that nodes carry out for their consensus cores.
        permille: u64,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// A node's disk fills up after `more_bytes`. The node stops, and restarts when space is available.
    FullDisk {
        /// Index of the affected node.
        node: usize,
        /// Number of bytes that can still be written before the disk is full.
        more_bytes: u64,
        /// Duration in milliseconds.
        for_ms: u64,
    },
    /// This node's next sync fails; the node stops.
    FailedSync {
        /// Index of the affected node.
        node: usize,
        /// Downtime in milliseconds.
        down_ms: u64,
    },
    /// A node loses power during one of its next writes or syncs, which leaves that data partially written.
    PowerCut {
        /// Index of the affected node.
        node: usize,
        /// The disk operation, counted from now, during which the power fails.
        operation: u64,
        /// Downtime in milliseconds.
        down_ms: u64,
    },
    /// One bit flips in one of a node's journals while the node is down. The node must detect that at
    /// startup. It then stays down, or its disk is wiped.
    BitFlip {
        /// Index of the affected node.
        node: usize,
        /// Whether the disk is wiped after the damage is detected.
        wiped: bool,
        /// Downtime in milliseconds.
        down_ms: u64,
    },
    /// A copy of this node's disk is made, as a backup.
    Backup {
        /// Index of the affected node.
        node: usize,
    },
    /// A node restarts from the backup of its disk, including its keys and vote log (R47).
    OldDisk {
        /// Index of the affected node.
        node: usize,
        /// Downtime in milliseconds.
        down_ms: u64,
    },
    /// A node restarts without its chain but with its vote log. It passes through the epochs again, and must
    /// sign nothing that differs from its earlier votes (R46).
    LostChain {
        /// Index of the affected node.
        node: usize,
        /// Downtime in milliseconds.
        down_ms: u64,
    },
    /// A validator becomes faulty long after the network has healed: it asks for the next view and stops
    /// permanently. No other validator may follow it (R26).
    AskLast {
        /// Index of the affected node.
        node: usize,
    },
    /// A node restarts with an empty disk. Without its vote log, it never votes with that key again (R47).
    Wipe {
        /// Index of the affected node.
        node: usize,
        /// Downtime in milliseconds.
        down_ms: u64,
    },
}

/// Counter name for a wall clock that is wrong by an hour for the whole run.
pub(super) const SKEW: &str = "clock an hour wrong";
/// Counter name for a clock that runs too fast or too slowly for the whole run.
pub(super) const DRIFT: &str = "clock drift";
/// Counter name for a node that is offline for the whole run.
pub(super) const SILENT: &str = "silent node";

impl Fault {
    /// Returns the name under which this kind of fault is counted.
    #[must_use]
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Crash { .. } => "crash",
            Self::CrashPrimary { .. } => "crash of the primary",
            Self::PowerLoss { .. } => "power loss of all",
            Self::Partition { one_way: false, .. } => "partition",
            Self::Partition { one_way: true, .. } => "one-way partition",
            Self::Isolate { .. } => "isolated node",
            Self::Lossy { .. } => "loss and duplication",
            Self::Slow { .. } => "slow network",
            Self::SlowLink { .. } => "slow link",
            Self::SlowDisk { .. } => "slow disk",
            Self::SlowExecutor { .. } => "slow executor",
            Self::StalledClock { .. } => "stalled clock",
            Self::CrashAtPersist { .. } => "crash at a persist point",
            Self::Flaky { .. } => "crashes at any effect",
            Self::FullDisk { .. } => "full disk",
            Self::FailedSync { .. } => "failed sync",
            Self::PowerCut { .. } => "power cut in a write",
            Self::BitFlip { .. } => "bit flip in a journal",
            Self::Backup { .. } => "backup",
            Self::OldDisk { .. } => "old disk",
            Self::LostChain { .. } => "lost chain",
            Self::Wipe { .. } => "wiped disk",
            Self::AskLast { .. } => "ask in a healthy view",
        }
    }

    /// Returns a random fault from which every node can recover.
    pub(super) fn random(random: &mut Random, n: usize) -> Self {
        let node = random.below(n as u64) as usize;
        let for_ms = random.between(100, 2_500);
        let down_ms = random.between(10, 900);
        match random.below(17) {
            0 => Self::Crash { node, down_ms: for_ms },
            1 => Self::PowerLoss { down_ms: random.between(10, 500) },
            2 => Self::Partition { side: some_nodes(random, n), one_way: false, for_ms },
            3 => Self::Partition { side: some_nodes(random, n), one_way: true, for_ms },
            4 => Self::Lossy { percent: random.between(5, 30), for_ms },
            5 => Self::Slow { delay_ms: random.between(50, 1_500), for_ms },
            6 => Self::SlowDisk { node, sync_ms: random.between(20, 400), for_ms },
            7 => Self::SlowExecutor { node, execute_ms: random.between(20, 400), for_ms },
            8 => Self::CrashPrimary { down_ms: random.between(10, 5_000) },
            9 => {
                let (hears, heard) = [(false, false), (true, false), (false, true)][random.below(3) as usize];
                Self::Isolate { node, hears, heard, for_ms }
            }
            10 => Self::Flaky { permille: random.between(1, 30), for_ms },
            11 => {
                let other = (node + random.between(1, n as u64 - 1) as usize) % n;
                Self::SlowLink { nodes: [node, other], delay_ms: random.between(100, 3_000), for_ms }
            }
            12 => Self::FullDisk { node, more_bytes: random.below(6_000), for_ms },
            13 => Self::FailedSync { node, down_ms },
            14 => Self::PowerCut { node, operation: random.between(1, 12), down_ms },
            _ => Self::CrashAtPersist { node, synced: random.chance(50), down_ms },
        }
    }

    /// Returns a fault of the given kind that is certain to take effect while it lasts.
    pub(super) fn sure(random: &mut Random, n: usize, kind: usize) -> Self {
        let for_ms = random.between(600, 2_000);
        match kind {
            0 => Self::Lossy { percent: random.between(10, 30), for_ms },
            1 => Self::Slow { delay_ms: random.between(50, 1_000), for_ms },
            2 => Self::Partition { side: some_nodes(random, n), one_way: random.chance(30), for_ms },
            _ => Self::CrashPrimary { down_ms: random.between(10, 2_000) },
        }
    }

    /// Number of kinds of fault that `Fault::sure` can return.
    pub(super) const SURE: usize = 4;
}

/// Picks a random subset of `n` nodes that is neither empty nor complete.
fn some_nodes(random: &mut Random, n: usize) -> Nodes {
    let all = all_nodes(n);
    let drawn = (Nodes::from(random.next()) << 64 | Nodes::from(random.next())) & all;
    if drawn == 0 || drawn == all { 1 } else { drawn }
}

/// Returns the bit mask of all `n` nodes.
pub(super) const fn all_nodes(n: usize) -> Nodes {
    if n >= Nodes::BITS as usize { Nodes::MAX } else { (1 << n) - 1 }
}

/// Serializes a bit mask of nodes as a list of their indices.
pub(super) mod node_list {
    use super::Nodes;
    use serde::{Deserialize, Deserializer, Serializer, de::Error};

    pub(in super::super) fn serialize<S: Serializer>(nodes: &Nodes, to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq((0..Nodes::BITS).filter(|node| nodes >> node & 1 == 1))
    }

    pub(in super::super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Nodes, D::Error> {
        let numbers = Vec::<u32>::deserialize(from)?;
        let bit = |node| Nodes::checked_shl(1, node).ok_or_else(|| D::Error::custom("there is no such node"));
        numbers.into_iter().try_fold(0, |nodes, node| Ok(nodes | bit(node)?))
    }
}
