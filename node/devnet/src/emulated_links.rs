//! Routes the connections between validators through proxies that add delay and limit bandwidth.
//!
//! The proxies end TCP connections, so there is no packet loss and no slow start. Clients reach their validator directly.

use crate::error::DevnetError;
use crate::options::{DELAY_MS_MAX, Options};
use crate::topology::Plan;
use parking_lot::Mutex;
use quorate_genesis::OwnKeys;
use quorate_platform::ErrorContext;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until};

/// The bytes per second of one Mbit/s.
const BYTES_PER_MEGABIT: f64 = 125e3;
/// The lowest bandwidth in Mbit/s, which the votes of a few validators already fill.
const LEAST_MEGABITS: f64 = 0.1;
/// The largest number of validators in a devnet with emulated links. Each pair takes two ports and eight file
/// descriptors.
const VALIDATORS_MAX: u16 = 12;
/// The number of bytes that a proxy forwards at once if the bandwidth is unlimited.
const PIECE_BYTES: usize = 32 * 1024;
/// The number of chunks that can be in transit in one direction of a connection.
const PIECES: usize = 4_096;
/// The transmission time of one forwarded chunk on a link with limited bandwidth.
const PIECE_TIME: Duration = Duration::from_millis(4);
/// The length of the emulated router's queue on a link with limited bandwidth, as transmission time.
const ROUTER_BUFFER: Duration = Duration::from_millis(20);

/// One direction of a validator's connection to the network, which all its links share.
struct Line {
    bytes_per_second: Option<f64>,
    free_at: Mutex<Instant>,
}

impl Line {
    /// Returns the time at which a chunk of this many bytes will have been transmitted over the
    /// bandwidth-limited connection.
    fn pass(&self, bytes: usize) -> Instant {
        let mut free_at = self.free_at.lock();
        *free_at = Instant::now().max(*free_at)
            + Duration::from_secs_f64(self.bytes_per_second.map_or(0.0, |rate| bytes as f64 / rate));
        *free_at
    }
}

/// One validator's emulated connection: its one-way delay, its uplink and its downlink.
struct Site {
    delay: Duration,
    up: Line,
    down: Line,
}

/// The emulated network of a devnet.
pub(crate) struct Links {
    plan: Plan,
    sites: Vec<Arc<Site>>,
}

/// Returns one value for each validator, from a list that has none, one for all, or one for each.
fn for_each<T: Copy>(option: &str, values: &[T], validators: u16) -> Result<Vec<Option<T>>, DevnetError> {
    if values.len() > 1 && values.len() != usize::from(validators) {
        let count = values.len();
        return Err(DevnetError::Invalid(format!(
            "{option} has {count} values. Give one, or one for each of the {validators} validators"
        )));
    }
    Ok((0..usize::from(validators)).map(|index| values.get(index).or(values.first()).copied()).collect())
}

impl Links {
    /// Describes the emulated network, with one line for each validator.
    pub(crate) fn describe(&self) -> String {
        let line = |(index, site): (usize, &Arc<Site>)| {
            let rate = site.up.bytes_per_second.map(|rate| format!("{} Mbit/s", rate / BYTES_PER_MEGABIT));
            let rate = rate.as_deref().unwrap_or("unlimited bandwidth");
            format!("emulating validator {index}: {} ms one way, {rate}", site.delay.as_millis())
        };
        self.sites.iter().enumerate().map(line).collect::<Vec<_>>().join("\n")
    }

    /// Checks the options. Returns `None` if they ask for neither delay nor a bandwidth limit.
    pub(crate) fn new(options: &Options, plan: Plan) -> Result<Option<Self>, DevnetError> {
        let invalid = |text: String| Err(DevnetError::Invalid(text));
        if options.delay_ms.is_empty() && options.megabits_per_second.is_empty() {
            return Ok(None);
        } else if options.delay_ms.iter().any(|ms| *ms > DELAY_MS_MAX) {
            return invalid(format!("--delay must be at most {DELAY_MS_MAX} milliseconds"));
        } else if !options.megabits_per_second.iter().all(|rate| *rate >= LEAST_MEGABITS) {
            return invalid(format!("--bandwidth must be at least {LEAST_MEGABITS} Mbit/s"));
        } else if plan.validators > VALIDATORS_MAX {
            return invalid(format!("--delay and --bandwidth support at most {VALIDATORS_MAX} validators"));
        } else if plan
            .base_port
            .checked_add(plan.port_count() + plan.validators * (plan.validators - 1))
            .is_none()
        {
            return invalid(
                "--base-port is too high for the additional ports of --delay and --bandwidth".to_owned(),
            );
        }
        let delays = for_each("--delay", &options.delay_ms, plan.validators)?;
        let rates = for_each("--bandwidth", &options.megabits_per_second, plan.validators)?;
        let site = |(delay_ms, megabits): (Option<u32>, Option<f64>)| {
            let line = || Line {
                bytes_per_second: megabits.map(|rate| rate * BYTES_PER_MEGABIT),
                free_at: Mutex::new(Instant::now()),
            };
            Arc::new(Site {
                delay: Duration::from_millis(delay_ms.unwrap_or(0).into()),
                up: line(),
                down: line(),
            })
        };
        Ok(Some(Self { plan, sites: delays.into_iter().zip(rates).map(site).collect() }))
    }

    /// Returns the other validators, each with the address at which `from` dials it. These ports follow the
    /// validators' own ports.
    fn dial_addresses(&self, from: u16) -> impl Iterator<Item = (u16, SocketAddr)> {
        let Plan { validators, base_port, .. } = self.plan;
        let ports = base_port + self.plan.port_count() + from * (validators - 1)..;
        self.plan
            .indices()
            .filter(move |to| *to != from)
            .zip(ports)
            .map(|(to, port)| (to, (Ipv4Addr::LOCALHOST, port).into()))
    }

    /// Starts the proxies, which end with the runtime.
    pub(crate) async fn start(&self) -> Result<(), DevnetError> {
        for from in self.plan.indices() {
            for (to, address) in self.dial_addresses(from) {
                let listener = TcpListener::bind(address).await.map_err(|error| match error.kind() {
                    std::io::ErrorKind::AddrInUse => DevnetError::PortBusy { address },
                    _ => DevnetError::system("cannot listen on 127.0.0.1")(error),
                })?;
                let sites = [from, to].map(|index| Arc::clone(&self.sites[usize::from(index)]));
                tokio::spawn(serve(listener, self.plan.p2p(to), sites));
            }
        }
        Ok(())
    }

    /// Returns the options that make a validator dial the others through the proxies.
    pub(crate) fn node_options(&self, dir: &Path, from: u16) -> Vec<String> {
        let peers = self.dial_addresses(from).flat_map(|(to, address)| {
            // A validator whose keys are gone reports that itself when it starts.
            let keys = OwnKeys::load(&dir.join(Plan::name(to))).ok();
            let keys = keys.iter().flat_map(OwnKeys::network);
            keys.flat_map(|key| ["--peer".to_owned(), format!("{}@{address}", key.public())])
                .collect::<Vec<_>>()
        });
        peers.collect()
    }
}

async fn serve(listener: TcpListener, target: SocketAddr, [caller, called]: [Arc<Site>; 2]) {
    loop {
        let Ok((near, _)) = listener.accept().await else {
            sleep(Duration::from_millis(100)).await;
            continue;
        };
        let Ok(far) = TcpStream::connect(target).await else { continue };
        let _ = (near.set_nodelay(true), far.set_nodelay(true));
        let near = near.into_split();
        let far = far.into_split();
        tokio::spawn(carry(near.0, far.1, Arc::clone(&caller), Arc::clone(&called)));
        tokio::spawn(carry(far.0, near.1, Arc::clone(&called), Arc::clone(&caller)));
    }
}

/// Forwards one direction of a connection.
async fn carry(mut source: OwnedReadHalf, mut sink: OwnedWriteHalf, from: Arc<Site>, to: Arc<Site>) {
    // The delay is at least 1 ms, because a node does not limit its send rate on a link with a shorter round trip.
    let delay = from.delay.max(to.delay).max(Duration::from_millis(1));
    let rates = [&from.up, &to.down].into_iter().filter_map(|line| line.bytes_per_second);
    let piece_bytes =
        rates.map(|rate| (rate * PIECE_TIME.as_secs_f64()) as usize).min().unwrap_or(PIECE_BYTES);
    let (pieces, mut arriving) = mpsc::channel::<(Instant, Vec<u8>)>(PIECES);
    tokio::spawn(async move {
        while let Some((at, piece)) = arriving.recv().await {
            sleep_until(at).await;
            if sink.write_all(&piece).await.is_err() {
                return;
            }
        }
    });
    let mut buffer = vec![0; piece_bytes.clamp(256, PIECE_BYTES)];
    while let Ok(count @ 1..) = source.read(&mut buffer).await {
        let passed_at = from.up.pass(count).max(to.down.pass(count));
        if pieces.send((passed_at + delay, buffer[..count].to_vec())).await.is_err() {
            return;
        }
        if passed_at > Instant::now() + ROUTER_BUFFER {
            sleep_until(passed_at - ROUTER_BUFFER).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::options::{parse_bandwidth, parse_delay};

    fn links(validators: u16, delay_ms: &[u32], megabits: &[f64]) -> Result<Option<Links>, DevnetError> {
        let options = Options {
            delay_ms: delay_ms.to_vec(),
            megabits_per_second: megabits.to_vec(),
            ..Options::default()
        };
        Links::new(
            &options,
            Plan { version: 1, validators, base_port: 3_000, ethereum_port: None, vault_port: None },
        )
    }

    #[test]
    fn the_options_have_limits() {
        assert!(
            links(4, &[], &[]).unwrap().is_none()
                && links(VALIDATORS_MAX, &[DELAY_MS_MAX], &[LEAST_MEGABITS]).is_ok()
        );
        assert!(links(VALIDATORS_MAX + 1, &[1], &[]).is_err() && links(4, &[DELAY_MS_MAX + 1], &[]).is_err());
        assert!(
            [0.0, -1.0, f64::NAN].iter().all(|rate| links(4, &[], &[*rate]).is_err())
                && links(4, &[1, 2], &[]).is_err()
        );
    }

    #[test]
    fn every_ordered_pair_has_a_port_after_those_of_the_validators() {
        let links = links(4, &[5, 5, 5, 150], &[20.0]).unwrap().unwrap();
        assert!(links.describe().ends_with("validator 3: 150 ms one way, 20 Mbit/s"));
        assert!(parse_delay("75ms").is_err() && parse_bandwidth("inf").is_err());
        let ports: Vec<_> =
            (0..4).flat_map(|from| links.dial_addresses(from)).map(|(_, address)| address.port()).collect();
        assert_eq!(ports, Vec::from_iter(3_008..3_020));
        assert_eq!(links.sites.iter().map(|site| site.delay.as_millis()).collect::<Vec<_>>(), [5, 5, 5, 150]);
    }
}
