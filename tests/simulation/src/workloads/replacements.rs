//! A sender that replaces and cancels its pending transactions, natively and by a higher fee.

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::plan::{Choose, Plan};
use crate::world::genesis::{Genesis, address, key};
use crate::world::node::Node;
use crate::world::timeline::{count, fail, sleep_ms};
use crate::world::{World, block_on};
use quorate_kernel::Random;
use quorate_rpc_types::contracts::ContractSettingsOf;
use quorate_rpc_types::status::{PendingNonce, SignedTxStatus, TxState};
use quorate_sdk::{SendOptions, steps};
use quorate_types::codec::Bytes;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::transaction::replacement_marker;
use quorate_types::{
    Amount, AssetId, ChainId, Instruction, Nonce, TimestampMs, Transaction, TransactionBody, TransactionId,
    Word,
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

const ACCOUNT: &str = "replacing";
const PAYEE: &str = "replacing-payee";
const FUNDER: &str = "replacing-funder";

/// Sends a payment, a replacement and a cancellation behind a nonce gap, in any order and to any nodes, and then fills
/// the gap. If the chain runs contracts, a wallet does the same with Ethereum transactions.
#[derive(Serialize, Deserialize)]
pub(super) struct Replacements {
    pause_ms: u64,
}

/// The transactions that compete for one nonce.
pub(super) struct Round {
    kind: &'static str,
    /// The transactions, of which each replaces the ones before it.
    rivals: Vec<Transaction>,
    /// The transactions for which a node has reported the status `never`.
    lost: Vec<TransactionId>,
}

impl Activity for Replacements {
    const NAME: &str = "replacements";
    const SHARE: f64 = 0.15;
    type Record = Vec<Round>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        plan.add(0, Self { pause_ms: random.between(600, 1_200) });
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        [ACCOUNT, PAYEE].into_iter().for_each(|name| genesis.add_modelled_account(name));
        genesis.add_account(FUNDER, "member");
        Ok(())
    }

    fn run(&self, world: &World) -> Result<Vec<Round>> {
        let random = &mut world.random(Self::NAME);
        // If this fails, the wallet has no account, and its rounds are skipped.
        let _ = create_wallet_account(world, random);
        let mut rounds: Vec<Round> = Vec::new();
        while world.pause(self.pause_ms) {
            let nodes = world.nodes();
            if let Some(last) = rounds.last_mut() {
                last.ask(random.pick(&nodes));
            }
            let is_wallet_next = rounds.last().is_some_and(|last| last.kind == "native");
            let Ok((round, filler)) = sign_round(random.pick(&nodes), is_wallet_next) else { continue };
            for rival in random.shuffled(round.rivals.clone()) {
                let _ = random.pick(&nodes).client.broadcast_tx_sync(&rival);
            }
            sleep_ms(random.below(500));
            // Anybody can send the first payment again.
            for transaction in [&round.rivals[0], &filler] {
                let _ = random.pick(&nodes).client.broadcast_tx_sync(transaction);
            }
            rounds.push(round);
        }
        Ok(rounds)
    }

    /// Checks the winners. The reference model checks that the balances show only their effects.
    fn check(&self, rounds: Vec<Round>, _: &World, chain: &Chain) -> Result {
        for Round { kind, rivals, lost } in rounds {
            let is_rival = |id: &TransactionId| rivals.iter().any(|rival| rival.id() == *id);
            let winners: Vec<_> = chain.transactions().map(|(one, _)| one.id).filter(is_rival).collect();
            if winners.len() > 1 {
                fail("wrong-execution", format_args!("{winners:?} have used the same nonce"));
            }
            let Some(winner) = winners.first() else { continue };
            if lost.contains(winner) {
                fail("wrong-status", format_args!("{winner} was committed after the status never"));
            }
            let is_cancelled = rivals.last().is_some_and(|last| last.id() == *winner);
            count(format_args!("{kind} cancellation: {}", if is_cancelled { "won" } else { "lost" }));
        }
        Ok(())
    }
}

impl Round {
    fn ask(&mut self, node: &Node) {
        for rival in &self.rivals {
            let call = SignedTxStatus { tx: hex::encode(rival.bytes()), wait_ms: 0, prove: false };
            if node.client.ask(&call).is_ok_and(|view| view.status == TxState::Never) {
                self.lost.push(rival.id());
            }
        }
    }
}

fn wallet() -> Result<Secp256k1Key> {
    Ok(Secp256k1Key::from_bytes(&key("replacing-wallet").seed()).ok_or("the wallet's key is invalid")?)
}

fn create_wallet_account(world: &World, random: &mut Random) -> Result {
    block_on(async {
        let client = world.sdk(random).build()?;
        let step = steps::transfer(
            client.payee(&wallet()?.address().checksummed())?,
            &client.native().units(Amount(1)),
            "",
        )?;
        client.account(Arc::new(key(FUNDER))).send(vec![step], SendOptions::default()).await?;
        Ok(())
    })
}

/// Signs the rivals for the nonce after the sender's next one, and the transaction that fills the gap before them.
fn sign_round(node: &Node, is_wallet_next: bool) -> Result<(Round, Transaction)> {
    let client = &node.client;
    let wallet = wallet()?;
    let chain = client.status()?.chain_id;
    if is_wallet_next
        && let Ok(settings) = client.ask(&ContractSettingsOf::new())
        && settings.value.evm_chain_id != 0
        && let Ok(view) = client.ask(&PendingNonce { address: wallet.address().account() })
    {
        let sign = |nonce, fee| sign_ethereum(chain, settings.value.evm_chain_id, nonce, fee);
        let rivals = (0..3).map(|fee| sign(view.pending_nonce.next(), fee)).collect::<Result<_>>()?;
        return Ok((Round { kind: "ethereum", rivals, lost: Vec::new() }, sign(view.pending_nonce, 0)?));
    }
    let gap = client.ask(&PendingNonce { address: address(ACCOUNT) })?.pending_nonce;
    let sign = |nonce, steps| -> Result<Transaction> {
        let body = TransactionBody::new(chain, address(ACCOUNT), nonce, steps)?;
        Ok(Transaction::sign(body, chain, &[&key(ACCOUNT)])?)
    };
    let pay = |units| Instruction::Transfer {
        to: address(PAYEE),
        asset: AssetId::NATIVE,
        amount: Amount(units),
        memo: Bytes::default(),
    };
    let marker = |time_ms| replacement_marker(TimestampMs(time_ms)).instruction;
    let bodies = [vec![pay(2)], vec![pay(3), marker(1)], vec![marker(2)]];
    let rivals = bodies.into_iter().map(|steps| sign(gap.next(), steps)).collect::<Result<_>>()?;
    Ok((Round { kind: "native", rivals, lost: Vec::new() }, sign(gap, vec![pay(1)])?))
}

/// Signs a legacy transaction (EIP-155) from the wallet to itself, which is how wallets cancel.
fn sign_ethereum(chain: ChainId, evm_chain_id: u64, nonce: Nonce, fee: u64) -> Result<Transaction> {
    let wallet = wallet()?;
    let number = |value: u64| rlp_number(&value.to_be_bytes());
    let to = rlp(STRING, &wallet.address().0);
    let empty = number(0);
    let fields = [number(nonce.0), number(fee), number(21_000), to, empty.clone(), empty.clone()].concat();
    let unsigned = [fields.clone(), number(evm_chain_id), empty.clone(), empty].concat();
    let (r, s, parity) = wallet.sign(Word::keccak(&rlp(LIST, &unsigned)));
    let v = number(2 * evm_chain_id + 35 + u64::from(parity));
    let signed = [fields, v, rlp_number(&r.0), rlp_number(&s.0)].concat();
    Ok(Transaction::wrap_ethereum(chain, wallet.address(), &rlp(LIST, &signed))?)
}

/// The first bytes of an empty string and an empty list in RLP.
const STRING: u8 = 0x80;
const LIST: u8 = 0xc0;

/// Encodes a string or a list of fewer than 256 bytes.
fn rlp(kind: u8, payload: &[u8]) -> Vec<u8> {
    let length = payload.len() as u8;
    let mut bytes = if length < 56 { vec![kind + length] } else { vec![kind + 56, length] };
    bytes.extend_from_slice(payload);
    bytes
}

fn rlp_number(big_endian: &[u8]) -> Vec<u8> {
    match &big_endian[big_endian.iter().take_while(|byte| **byte == 0).count()..] {
        [small] if *small < STRING => vec![*small],
        digits => rlp(STRING, digits),
    }
}
