//! Measures the lower bound of commit latency, with processes on this machine that do only the unavoidable
//! work.
//!
//! A client's signed request reaches the primary; then Proposal, Prepares and Commits go over plain TCP. Each validator verifies the
//! request, the Proposal and the votes that it waits for, and syncs once before each of its two votes. Nothing is encrypted, parsed,
//! executed or kept, and no thread hands anything to another.
//!
//! `measure floor --validators 4`

use crate::{Outcome, latencies};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::crypto::{Domain, SecretKey, verify_strict};
use quorate_types::quorum::Quorum;
use quorate_types::{ChainId, PublicKey, Signature};
use rustix::event::{PollFd, PollFlags, poll};
use rustix::fs::{FallocateFlags, fallocate};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::process::Command;
use std::time::{Duration, Instant};

const CHAIN: ChainId = ChainId([1; 32]);
/// The key number of the client, which differs from every validator's.
const CLIENT: u8 = u8::MAX;
/// Encoded size of a [`Message`] in bytes.
const MESSAGE_BYTES: usize = 138;
/// Number of bytes that are synced before a vote. It is about the size of a block with one transfer, or of a
/// prepared certificate.
const RECORD_BYTES: usize = 512;

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Number of validator processes.
    #[arg(long, default_value_t = 4, value_parser = clap::value_parser!(u8).range(1..=100))]
    validators: u8,
    /// The first of the validators' consecutive ports.
    #[arg(long, default_value_t = 27_900)]
    base_port: u16,
    #[command(flatten)]
    series: latencies::Series,
    /// Run as the validator with this index.
    #[arg(long, hide = true)]
    seat: Option<u8>,
}

#[derive(Clone, Copy, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
enum Kind {
    Request,
    Proposal,
    Prepare,
    Commit,
}

#[derive(Clone, Copy, BorshSerialize, BorshDeserialize)]
struct Message {
    kind: Kind,
    signer: u8,
    height: u64,
    signature: Signature,
    /// The client's signature of its request, which a Proposal passes on.
    request: Signature,
}

fn key(signer: u8) -> SecretKey {
    SecretKey::from_seed(&[signer; 32])
}

fn sign(key: &SecretKey, kind: Kind, height: u64) -> Signature {
    key.sign(Domain::Prepare, CHAIN, &(kind, height, [7_u8; 64]))
}

fn verify(key: PublicKey, kind: Kind, height: u64, signature: &Signature) -> Outcome<()> {
    let holds = verify_strict(key, Domain::Prepare, CHAIN, &(kind, height, [7_u8; 64]), signature);
    if holds { Ok(()) } else { Err("a signature does not hold".into()) }
}

fn connect(port: u16) -> Outcome<TcpStream> {
    let began = Instant::now();
    loop {
        match TcpStream::connect((Ipv4Addr::LOCALHOST, port)) {
            Ok(stream) => return Ok(stream.set_nodelay(true).map(|()| stream)?),
            Err(error) if began.elapsed() > Duration::from_secs(10) => {
                return Err(format!("nobody listens on port {port}: {error}").into());
            }
            Err(_) => std::thread::sleep(Duration::from_millis(10)),
        }
    }
}

/// The votes received for one height, including the validator's own.
#[derive(Default)]
struct Round {
    prepares: usize,
    commits: usize,
    has_prepared: bool,
    has_committed: bool,
}

struct Validator {
    seat: u8,
    secret: SecretKey,
    /// The public keys, indexed by signer.
    keys: Vec<PublicKey>,
    quorum: usize,
    journal: File,
    peers: Vec<TcpStream>,
    rounds: BTreeMap<u64, Round>,
    tip: u64,
}

impl Validator {
    fn broadcast(&mut self, kind: Kind, height: u64, request: Signature) -> Outcome<()> {
        let signature = sign(&self.secret, kind, height);
        let bytes = borsh::to_vec(&Message { kind, signer: self.seat, height, signature, request })?;
        Ok(self.peers.iter_mut().try_for_each(|peer| peer.write_all(&bytes))?)
    }

    fn vote(&mut self, kind: Kind, height: u64) -> Outcome<()> {
        self.journal.write_all(&[1; RECORD_BYTES])?;
        self.journal.sync_data()?;
        self.broadcast(kind, height, Signature([0; 64]))
    }

    /// Handles a consensus message, and returns whether the message's height is now committed.
    fn hear(&mut self, Message { kind, signer, height, signature, request }: Message) -> Outcome<bool> {
        if height <= self.tip {
            return Ok(false);
        }
        let mut round = self.rounds.remove(&height).unwrap_or_default();
        let signer = self.keys[usize::from(signer)];
        match kind {
            Kind::Request | Kind::Proposal => {
                verify(self.keys[usize::from(CLIENT)], Kind::Request, height, &request)?;
                match kind {
                    Kind::Request => self.broadcast(Kind::Proposal, height, request)?,
                    _ => verify(signer, kind, height, &signature)?,
                }
                self.vote(Kind::Prepare, height)?;
                (round.has_prepared, round.prepares) = (true, round.prepares + 1);
            }
            Kind::Prepare | Kind::Commit => {
                let votes = if kind == Kind::Prepare { &mut round.prepares } else { &mut round.commits };
                if *votes < self.quorum {
                    verify(signer, kind, height, &signature)?;
                    *votes += 1;
                }
            }
        }
        if round.has_prepared && !round.has_committed && round.prepares >= self.quorum {
            self.vote(Kind::Commit, height)?;
            (round.has_committed, round.commits) = (true, round.commits + 1);
        }
        let is_committed = round.has_committed && round.commits >= self.quorum;
        if is_committed {
            self.tip = height;
        } else {
            self.rounds.insert(height, round);
        }
        Ok(is_committed)
    }
}

/// Runs a validator until a connection closes. When the client disconnects, all validators stop.
fn validate(seat: u8, arguments: &Arguments) -> Outcome<()> {
    let port = |seat: u8| arguments.base_port + u16::from(seat);
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port(seat)))?;
    let others = (0..arguments.validators).filter(|other| *other != seat);
    let peers = others.map(|other| connect(port(other))).collect::<Outcome<Vec<_>>>()?;
    let callers = peers.len() + usize::from(seat == 0);
    let mut streams = listener.incoming().take(callers).collect::<Result<Vec<_>, _>>()?;
    let journal = tempfile::tempfile()?;
    fallocate(&journal, FallocateFlags::empty(), 0, 4 << 20)?;
    let keys = (0..=CLIENT).map(|signer| key(signer).public()).collect();
    let secret = key(seat);
    let quorum = Quorum::of(arguments.validators.into()).q();
    let mut this = Validator { seat, secret, keys, quorum, journal, peers, rounds: BTreeMap::new(), tip: 0 };
    let mut client = None;
    loop {
        let mut polled: Vec<_> = streams.iter().map(|stream| PollFd::new(stream, PollFlags::IN)).collect();
        poll(&mut polled, None)?;
        let ready: Vec<_> = (0..polled.len()).filter(|place| !polled[*place].revents().is_empty()).collect();
        for place in ready {
            let mut bytes = [0; MESSAGE_BYTES];
            if streams[place].read_exact(&mut bytes).is_err() {
                return Ok(());
            }
            let message: Message = borsh::from_slice(&bytes)?;
            client = client.or((message.kind == Kind::Request).then_some(place));
            if let (true, Some(client)) = (this.hear(message)?, client) {
                streams[client].write_all(&[1])?;
            }
        }
    }
}

pub(crate) fn run(arguments: &Arguments) -> Outcome<()> {
    if let Some(seat) = arguments.seat {
        return validate(seat, arguments);
    }
    let start = |seat: u8| {
        let mut command = Command::new(std::env::current_exe()?);
        command.args(std::env::args().skip(1)).args(["--seat", &seat.to_string()]).spawn()
    };
    let validators = (0..arguments.validators).map(start).collect::<Result<Vec<_>, _>>()?;
    let mut primary = connect(arguments.base_port)?;
    let secret = key(CLIENT);
    let mut commit = |height: u64| -> Outcome<Duration> {
        let kind = Kind::Request;
        let request = sign(&secret, Kind::Request, height);
        let bytes = borsh::to_vec(&Message { kind, signer: CLIENT, height, signature: request, request })?;
        let began = Instant::now();
        primary.write_all(&bytes)?;
        primary.read_exact(&mut [0])?;
        Ok(began.elapsed())
    };
    // The first commit is not timed, because it waits until all are connected.
    commit(1)?;
    arguments.series.run("commits at the floor", |number| commit(number + 2))?;
    drop(primary);
    Ok(validators.into_iter().try_for_each(|mut validator| validator.wait().map(drop))?)
}
