//! The faults of the network, the hosts and their disks. Each step ends its own fault.

pub(crate) mod damage;
mod disk;
mod host;
mod network;
pub(crate) mod process;

use crate::activity::Kind;
use crate::plan::Choose;
use quorate_kernel::Random;
use quorate_kernel::control::Crash;
use serde::{Serialize, Serializer};
use serde_json::json;

pub(crate) const KINDS: &[Kind] = &[
    Kind::of::<network::BadLinks>(),
    Kind::of::<network::Reset>(),
    Kind::of::<network::DialOut>(),
    Kind::of::<process::Outage>(),
    Kind::of::<process::Freeze>(),
    Kind::of::<disk::FullDisk>(),
    Kind::of::<disk::SlowDisk>(),
    Kind::of::<disk::IoErrors>(),
    Kind::of::<disk::BadWrites>(),
    Kind::of::<disk::VaultDisk>(),
    Kind::of::<host::WrongClock>(),
    Kind::of::<host::Lack>(),
    Kind::of::<host::Stalls>(),
    // This comes last, because it may remove other steps from the plan.
    Kind::of::<damage::Damage>(),
];

/// The most that a single validator's clock runs ahead. It dates the chain, whose quotas refill only once real time has caught up.
pub(crate) const LONE_CLOCK_AHEAD: std::time::Duration = std::time::Duration::from_secs(90);

/// Returns the durations of one to `most` faults, in milliseconds. Some are shorter than a time-out, and some longer.
pub fn durations(random: &mut Random, most: u64) -> Vec<u64> {
    let count = random.between(1, most);
    let duration = |_| {
        let longest = random.pick(&[300, 1_500, 4_000]);
        random.between(longest / 4, longest)
    };
    (0..count).map(duration).collect()
}

/// Returns a random kind of crash.
pub fn any_crash(random: &mut Random) -> Crash {
    random.pick(&[Crash::Kill, Crash::PowerLoss, Crash::TornPowerLoss])
}

/// Serialises only the fields that differ from their defaults, which keeps a plan readable.
fn without_defaults<T: Serialize + Default, S: Serializer>(
    value: &T,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let defaults = json!(T::default());
    let fields = json!(value);
    serializer.collect_map(
        fields.as_object().into_iter().flatten().filter(|(name, field)| defaults[*name] != **field),
    )
}
