//! The last stage of a proactive recovery: generates new validator keys after the node has restarted from trusted files
//! (R54), and waits until a commit certificate has their signature. Rules such as R54 are in
//! `docs/internals/protocol.md`.
//!
//! `self.memory` is the supervisor's saved state. An `Awaited` is a value, or the text of what is still missing, and `wait`
//! polls until it is a value. A `Card` is a validator's signed descriptor, with its public keys and its address.

use crate::error::SupervisorError;
use crate::identity_signing::{Identity, sign_rotation, signature_in};
use crate::maintenance::MaintenanceTask;
use crate::processes::{HelperProcess, shell};
use crate::signer_maintenance::{NewKeys, Task};
use crate::supervisor::{Awaited, Interruption, LONGEST_PAUSE, Supervisor};
use borsh::BorshSerialize;
use quorate_consensus::readiness::ValidatorState;
use quorate_genesis::{KeyKind, StoredKey};
use quorate_governance::{ChainState, Reachability};
use quorate_platform::clock::now;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::At;
use quorate_rpc_client::types::block::Commit;
use quorate_types::codec::{Bytes, List};
use quorate_types::crypto::{Domain, SecretKey, signed_bytes, verify_strict};
use quorate_types::decision::Approval;
use quorate_types::validator::{Card, KEYS_KEPT_MS, PRESENCE_MS, Presence, Validator, ValidatorSetChange};
use quorate_types::{Amount, AssetId, ChainId, Instruction, Signature, TimestampMs};
use std::process::Command;
use std::time::{Duration, Instant};

/// The timeout of a signing command. It allows for a person who has to touch a hardware token.
const SIGN_TIMEOUT: Duration = Duration::from_secs(300);
/// The interval at which the key rotation is resubmitted until it is committed.
const SEND_EVERY: Duration = Duration::from_secs(1);
/// How long a node that has committed the key rotation gets to switch to its new network key by itself.
const OLD_KEY_TIMEOUT: Duration = Duration::from_secs(3);
/// The text before each failure of a `--via` node, which is another member's node that can submit the rotation.
const VIA: &str = ". Through the --via node: ";

/// The new keys of a key rotation, with the identity key's signatures for them.
struct Rotation {
    card: Card,
    /// The new consensus key, unless a remote signer holds it.
    consensus: Option<SecretKey>,
    /// The date of the identity key's approval of the rotation, and its signature.
    approved: (TimestampMs, Signature),
}

fn error_text(error: impl std::fmt::Display) -> String {
    error.to_string()
}

fn invalid(error: impl std::fmt::Display) -> SupervisorError {
    SupervisorError::Invalid(error.to_string())
}

/// Returns the validators that a node can reach, if they are a quorum.
fn reached_quorum(node: &Client) -> Awaited<Reachability> {
    let chain = ChainState::ask(node).map_err(error_text)?;
    let reachability = Reachability::ask(&chain).map_err(error_text)?;
    reachability.check(&chain.set, &chain.set, |validator| reachability.reply(validator))?;
    Ok(reachability)
}

impl Supervisor {
    /// Rotates the keys and erases the old ones. It starts over if another change of this validator is committed first.
    pub(crate) fn new_keys(&mut self) -> Result<(), Interruption> {
        loop {
            if !self.wait(Self::may_rotate)? {
                self.memory.since_ms = now();
                return self.record_findings(vec![
                    "this member is not in the validator set, so its keys were not rotated".to_owned(),
                ]);
            }
            let before = self.memory.validator.consensus;
            let rotation = self.rotation()?;
            if self.submit_rotation(&rotation)? {
                self.memory.since_ms = now();
                self.save()?;
                self.wait_for_signature()?;
                let descriptor = Box::new(rotation.card);
                if !self.has_signer() {
                    return self.run_maintenance(&MaintenanceTask::Settle(descriptor, before));
                }
                return self.retry("cannot erase the remote signer's old keys", |this| {
                    Ok(this.ask_signer(Task::Settle(descriptor.clone())))
                });
            }
        }
    }

    /// Saves this validator's entry in the validator set as the freshly restarted and verified node reports
    /// it, unless the node is behind the trusted checkpoint. Returns `false` if the node has caught up and
    /// the validator is not in its set.
    fn refresh_own_entry(&mut self) -> Awaited<bool> {
        let has_caught_up = self.has_caught_up().is_ok();
        let chain = ChainState::ask(&self.options.node).map_err(error_text)?;
        let Some((place, validator)) = chain.set.find_by_identity(self.memory.validator.identity) else {
            return Ok(!has_caught_up);
        };
        let member = chain.seat(validator.identity).map_err(error_text)?;
        let memory = &mut self.memory;
        if member.seat.validator != *validator {
            return Err("this validator's entry in the validator set changed during the query".to_owned());
        }
        if memory.trust.is_none_or(|known| known.epoch <= chain.pin.epoch) {
            (memory.validator, memory.keys_made_ms) = (validator.clone(), member.changed_ms);
            (memory.place, memory.seats) = (place, chain.set.quorum().n());
            memory.address = member.address.unwrap_or_else(|| memory.address.clone());
        }
        Ok(true)
    }

    /// Returns the earliest time at which the identity key's signature on a new key rotation is valid (R53).
    const fn next_rotation_at(&self) -> TimestampMs {
        TimestampMs(self.memory.keys_made_ms.0.saturating_add(KEYS_KEPT_MS))
    }

    /// Returns whether this member is a validator. Fails while its last rotation is too recent for another.
    fn may_rotate(&mut self) -> Awaited<bool> {
        match self.refresh_own_entry()? {
            true if now() < self.next_rotation_at() => Err(format!(
                "a validator can rotate its keys only once in ten minutes, and the next rotation is allowed \
                 at {}",
                self.next_rotation_at().utc()
            )),
            is_validator => Ok(is_validator),
        }
    }

    /// Creates new keys where the node uses them. Also returns the consensus key, unless a remote signer holds it.
    fn make_keys(&mut self) -> Result<(NewKeys, Option<SecretKey>), Interruption> {
        let old = self.memory.validator.clone();
        let address = self.memory.address.clone();
        if self.has_signer() {
            let keys = self.retry("cannot create new keys at the remote signer", |this| {
                Ok(this.ask_signer(Task::MakeKeys(Box::new(old.clone()), address.clone())))
            })?;
            return Ok((keys, None));
        }
        let [consensus, network] = self
            .run_maintenance::<[[u8; 32]; 2]>(&MaintenanceTask::MakeKeys)?
            .map(|seed| SecretKey::from_seed(&seed));
        let fields = (Validator { consensus: consensus.public(), network: network.public(), ..old }, address);
        let prove =
            |key: &SecretKey| (key.public(), key.sign(Domain::CardPossession, ChainId::default(), &fields));
        Ok((NewKeys { consensus: prove(&consensus), network: prove(&network) }, Some(consensus)))
    }

    fn rotation(&mut self) -> Result<Rotation, Interruption> {
        let (keys, consensus) = self.make_keys()?;
        let validator = Validator {
            consensus: keys.consensus.0,
            network: keys.network.0,
            ..self.memory.validator.clone()
        };
        let fields = (validator, self.memory.address.clone());
        let card = Card {
            identity_signature: self.sign(Domain::Card, ChainId::default(), &fields)?,
            consensus_signature: keys.consensus.1,
            network_signature: keys.network.1,
            validator: fields.0,
            address: fields.1,
        };
        let time = self.wait(|this| this.confirmed_time())?;
        // `Domain::Seat` is the signing domain of validator set changes: the leaving identity, the new descriptor, the date.
        let signature =
            self.sign(Domain::Seat, self.chain, &(Some(card.validator.identity), Some(&card), time))?;
        Ok(Rotation { card, consensus, approved: (time, signature) })
    }

    /// Returns the current time, unless it is ahead of the other validators' clocks. The supervised node decides if it
    /// reaches a quorum. Otherwise any `--via` node may confirm the time, so that none can block the recovery.
    fn confirmed_time(&self) -> Awaited<TimestampMs> {
        let confirm = |reachability: Reachability| reachability.check_clock(&self.memory.validator);
        let mut failures = match reached_quorum(&self.options.node) {
            Ok(reachability) => return confirm(reachability),
            Err(why) => vec![why],
        };
        for node in &self.options.via {
            match reached_quorum(node).and_then(confirm) {
                Err(why) => failures.push(why),
                confirmed => return confirmed,
            }
        }
        Err(failures.join(VIA))
    }

    /// Requests one of the identity key's two signatures for a key rotation, and retries until it gets a
    /// valid one.
    fn sign(
        &mut self,
        domain: Domain,
        chain: ChainId,
        payload: &impl BorshSerialize,
    ) -> Result<Signature, Interruption> {
        let message = signed_bytes(domain, chain, payload);
        let identity = self.memory.validator.identity;
        self.retry("cannot get the identity key's signature for the key rotation", |this| {
            Ok(match this.ask_identity(&message)? {
                Ok(signature) if !verify_strict(identity, domain, chain, payload, &signature) => {
                    Err(format!("the signature does not verify with the identity key {identity}"))
                }
                answer => answer,
            })
        })
    }

    fn ask_identity(&mut self, message: &[u8]) -> Result<Awaited<Signature>, Interruption> {
        let path = match self.options.identity.clone() {
            Identity::File(path) => path,
            Identity::Command(line) => {
                return self.ask_command("the --sign-with command", shell(&line), message);
            }
        };
        if !path.exists() {
            self.stage = self
                .stage
                .map(|(_, began)| ("new keys, for which the identity key must be plugged in", began));
            self.publish_status()?;
        }
        let key = self.wait(|_| {
            StoredKey::load(&path, KeyKind::Identity)
                .map_err(|error| format!("attach the disk that holds the identity key: {error}"))
        })?;
        if let Some(file) = key.key_file() {
            return Ok(sign_rotation(&file.clone().into(), message, now()).map_err(error_text));
        }
        if self.sandbox().exposes(&path) {
            return Ok(Err(format!(
                "{} names a library or a command to run, and the node's user could replace it. Move it to a \
                 directory that only root can write",
                path.display()
            )));
        }
        let mut command = Command::new("/proc/self/exe");
        command.args(["keys", "sign", "--identity"]).arg(path);
        self.ask_command("`quorate keys sign`", command, message)
    }

    /// Runs a signing command, which `name` stands for in errors.
    fn ask_command(
        &mut self,
        name: &str,
        command: Command,
        message: &[u8],
    ) -> Result<Awaited<Signature>, Interruption> {
        let mut helper = HelperProcess::start(command, message)?;
        let began = Instant::now();
        self.wait(|_| match helper.answer() {
            Some((status, _)) if !status.success() => Ok(Err(format!("{name} exited with {status}"))),
            Some((_, fields)) => Ok(signature_in(&fields).ok_or_else(|| {
                format!("{name} must print a 64-byte Ed25519 signature, raw or in hexadecimal")
            })),
            None if began.elapsed() > SIGN_TIMEOUT => {
                Ok(Err(format!("{name} did not finish within five minutes")))
            }
            None => Err(format!("{name} is still running")),
        })
    }

    /// Returns a recent signature of the new consensus key on the key rotation (R46b). A remote signer is asked only if its
    /// `earlier` signature is about to expire.
    fn attend(&self, rotation: &Rotation, earlier: Option<Presence>) -> Awaited<Presence> {
        let descriptor = &rotation.card;
        if let Some(key) = &rotation.consensus {
            let change =
                ValidatorSetChange { leaves: Some(descriptor.validator.identity), card: Some(descriptor) };
            return Ok(change.attend(self.chain, now(), key));
        }
        let recent = earlier.filter(|presence| presence.time_ms.0.abs_diff(now().0) < PRESENCE_MS / 3);
        recent.map_or_else(|| self.ask_signer(Task::Attend(Box::new(descriptor.clone()), now())), Ok)
    }

    /// Submits the key rotation until the supervised node has committed it. Returns `false` if another change
    /// of this validator came first, which invalidates this one (R53).
    fn submit_rotation(&mut self, rotation: &Rotation) -> Result<bool, Interruption> {
        let mut sent = None::<Instant>;
        let mut waiting_for = String::new();
        let mut presence = None;
        self.wait(|this| {
            let is_validator = this.refresh_own_entry()?;
            if this.memory.validator == rotation.card.validator {
                return Ok(true);
            }
            if !is_validator || rotation.approved.0 < this.next_rotation_at() {
                return Ok(false);
            }
            if sent.is_none_or(|at| at.elapsed() >= SEND_EVERY) {
                waiting_for = match this.attend(rotation, presence.take()) {
                    Ok(signed) => this.send_to_all(rotation, presence.insert(signed), sent.is_none()),
                    Err(why) => why,
                };
                sent = Some(Instant::now());
            }
            Err(waiting_for.clone())
        })
    }

    /// Submits the key rotation through the supervised node and the `--via` nodes, and describes what is still missing.
    fn send_to_all(&mut self, rotation: &Rotation, presence: &Presence, is_first: bool) -> String {
        let own = self.has_caught_up().and_then(|()| {
            self.send(rotation, presence, &self.options.node, ValidatorState::Up).map_err(error_text)
        });
        // The supervised node gets the first attempt.
        let via = self.options.via.iter().filter(|_| own.is_err() || !is_first);
        let via: Vec<_> = via.map(|node| self.send(rotation, presence, node, ValidatorState::Down)).collect();
        if via.iter().any(|has_it| matches!(has_it, Ok(true))) {
            // Another node has committed the rotation, so tell the supervised node to connect with its new network key.
            self.network = Some(rotation.card.validator.network);
        }
        let via = via.into_iter().filter_map(Result::err).map(error_text).collect();
        let own =
            own.err().unwrap_or_else(|| "the key rotation was submitted but is not committed yet".to_owned());
        [vec![own], via].concat().join(VIA)
    }

    /// Checks that a quorum is available (R46b), and then submits the key rotation through `node`. No data
    /// from the node goes into what the identity key has signed. Returns whether the node reports the
    /// rotation as already committed. `own` says whether this validator counts towards the quorum.
    fn send(
        &self,
        rotation: &Rotation,
        presence: &Presence,
        node: &Client,
        own: ValidatorState,
    ) -> Result<bool, SupervisorError> {
        let chain = ChainState::ask(node)?;
        let Rotation { card, approved: (time_ms, signature), .. } = rotation;
        let reachability = Reachability::ask(&chain)?;
        let identity = card.validator.identity;
        let (seat, in_set) = chain
            .set
            .find_by_identity(identity)
            .ok_or_else(|| invalid("the queried node does not have this validator in its validator set"))?;
        if *in_set == card.validator {
            return Ok(true);
        }
        reachability
            .check(&chain.set, &chain.set, |seat| {
                if seat.identity == identity { own } else { reachability.reply(seat) }
            })
            .map_err(invalid)?;
        let change = Instruction::ChangeSeat {
            leaves: Some(identity),
            card: Some(Box::new(card.clone())),
            approvals: List::new(vec![Approval { seat, time_ms: *time_ms, signature: *signature }])
                .map_err(invalid)?,
            presence: Some(presence.clone()),
        };
        self.submit(node, change).map(|()| false)
    }

    fn submit(&self, node: &Client, instruction: Instruction) -> Result<(), SupervisorError> {
        let sign = node.signer(self.chain, self.options.account.secret())?;
        node.deliver(&sign(vec![instruction]).map_err(invalid)?, false, Duration::ZERO)?;
        Ok(())
    }

    /// Waits until a commit certificate contains a signature by the validator's new consensus key. A
    /// certificate has only a quorum's signatures and an idle chain produces no new one, so the supervisor's
    /// account sends payments to itself meanwhile.
    fn wait_for_signature(&mut self) -> Result<(), Interruption> {
        let began = Instant::now();
        let mut paid = Instant::now();
        let mut pause = SEND_EVERY / 2;
        self.wait(|this| {
            if began.elapsed() > OLD_KEY_TIMEOUT {
                this.network = Some(this.memory.validator.network);
            }
            let node = &this.options.node;
            let to = this.options.account.public().into();
            let chain = ChainState::ask(node).map_err(error_text)?;
            let commit = node.ask(&Commit { height: At::Latest }).map_err(error_text)?.commit;
            let validator = chain
                .set
                .index_of(this.memory.validator.consensus)
                .filter(|_| commit.epoch == chain.pin.epoch);
            if commit.signatures.iter().any(|signed| Some(signed.validator) == validator) {
                // A validator set that contains a key created just now cannot belong to an old fork.
                this.memory.trust = Some(chain.pin);
                return Ok(());
            }
            if chain.status.voting && paid.elapsed() >= pause {
                (paid, pause) = (Instant::now(), (pause * 5 / 4).min(LONGEST_PAUSE));
                let payment = Instruction::Transfer {
                    to,
                    asset: AssetId::NATIVE,
                    amount: Amount(1),
                    memo: Bytes::default(),
                };
                this.submit(node, payment).map_err(error_text)?;
            }
            Err("the new consensus key has not signed a commit certificate yet. Run `quorate why` for details"
            .to_owned())
        })
    }
}
