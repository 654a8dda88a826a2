//! The mock node's API methods, and the ways in which it misbehaves.

use crate::chain::{Block, FIRST_NONCE, genesis, payer};
use quorate_rpc_types::block::BlockAnswer;
use quorate_rpc_types::idempotency::{IdempotencyKey, is_same_payment, unique_marker};
use quorate_rpc_types::status::{PendingNonceView, StatusReason, TxState, TxStatusView};
use quorate_types::codec::{List, decode};
use quorate_types::crypto::SecretKey;
use quorate_types::state::{AccountStatus, Roles};
use quorate_types::transaction::replacement_marker;
use quorate_types::{AccountId, ChainId, Digest, Height, Nonce, TimestampMs, Transaction, TransactionBody};
use serde_json::{Value, json};

const OTHER_CHAIN: ChainId = ChainId([9; 32]);

/// The behaviour of a mock node. Only the first transaction is affected, unless a variant says otherwise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Script {
    /// The node behaves correctly.
    Honest,
    /// Another transaction takes the nonce first.
    Overtaken,
    /// A cancellation takes the nonce first.
    Cancelled {
        /// The time in the cancellation's marker, in milliseconds.
        time_ms: u64,
        /// Whether the node accepts the transaction before that.
        is_accepted: bool,
    },
    /// Another process takes the nonce first, with the same body and other signatures.
    EqualPayment,
    /// The node commits the transaction, but rejects it with this reason.
    FalseRejection(&'static str),
    /// The node commits the transaction, reports `nonce_taken`, and forges the proof of another transaction.
    ForgedConflict,
    /// The node reports no status of any transaction, as for a token that may only submit.
    HidesStatus,
    /// The node commits the transaction, fails with this reason, and prunes the block at once.
    Pruned(&'static str),
    /// The node names another chain in every `status` response but the first.
    SwitchesChain,
    /// The node rejects this number of submissions with `pool_full`, and asks for a retry after a second.
    Overloaded(usize),
}

/// A method's result, or the reason of its error.
type Answer = Result<Value, &'static str>;

pub(crate) struct Api {
    script: Script,
    chain: ChainId,
    blocks: Vec<Block>,
    has_named_chain: bool,
    pub(crate) payments: Vec<Transaction>,
    pub(crate) calls: Vec<String>,
}

impl Api {
    pub(crate) fn new(script: Script) -> Self {
        let chain = genesis().to_light_client().chain();
        Self {
            script,
            chain,
            blocks: Vec::new(),
            has_named_chain: false,
            payments: Vec::new(),
            calls: Vec::new(),
        }
    }

    pub(crate) fn batch(&mut self, request: &[u8]) -> Value {
        self.calls.push("batch".to_owned());
        let transactions: Vec<Transaction> = decode(request).unwrap();
        let mut taken = 0;
        let mut refused = Vec::new();
        for (index, transaction) in transactions.iter().enumerate() {
            match self.submit(transaction) {
                Ok(_) => taken += 1,
                Err(reason) => refused.push(json!({ "index": index, "error": error(reason) })),
            }
        }
        json!({ "taken": taken, "refused": refused })
    }

    pub(crate) fn call(&mut self, request: &[u8]) -> Value {
        let request: Value = serde_json::from_slice(request).unwrap();
        let Some(calls) = request.as_array() else { return self.respond(&request) };
        self.calls.push("json_rpc_batch".to_owned());
        calls.iter().map(|call| self.respond(call)).collect()
    }

    fn respond(&mut self, request: &Value) -> Value {
        let method = request["method"].as_str().unwrap();
        self.calls.push(method.to_owned());
        match self.answer(method, &request["params"]) {
            Ok(result) => json!({ "result": result }),
            Err(reason) => json!({ "error": error(reason) }),
        }
    }

    fn answer(&mut self, method: &str, params: &Value) -> Answer {
        let given =
            || Transaction::from_bytes(&hex::decode(params["tx"].as_str().unwrap()).unwrap()).unwrap();
        match method {
            "status" => Ok(self.node_status()),
            "account" => Ok(self.account()),
            "broadcast_tx_sync" | "broadcast_tx_commit" => self.submit(&given()),
            "tx" => {
                let found = self.blocks.iter().find(|block| json!(block.transaction.id()) == params["id"]);
                let block = found.ok_or("not_found")?.clone();
                Ok(json!(BlockAnswer { value: block.answer, proof: Some(block.proof) }))
            }
            "pending_nonce" => Ok(json!(PendingNonceView::new(self.nonce(), &[], None, self.height()))),
            "signed_tx_status" if self.script == Script::HidesStatus => Err("forbidden"),
            "similar_payments" => {
                Ok(json!({ "spellings": [], "pending": null, "height": self.height(), "trust": "node" }))
            }
            "signed_tx_status" => Ok(json!(self.status(&given()))),
            "payment_status" => {
                let has_key = |block: &&Block| {
                    IdempotencyKey::of(block.transaction.body())
                        .is_some_and(|(key, _)| json!(key) == params["idempotency_key"])
                };
                let found = self.blocks.iter().find(has_key);
                Ok(json!(found.map_or_else(|| self.not_seen(), |block| self.status(&block.transaction))))
            }
            _ => Err("unknown_method"),
        }
    }

    fn height(&self) -> Height {
        Height(self.blocks.len() as u64)
    }

    fn nonce(&self) -> Nonce {
        Nonce(FIRST_NONCE + self.height().0)
    }

    fn user_of(&self, nonce: Nonce) -> Option<&Block> {
        self.blocks.iter().find(|block| block.transaction.body().nonce == nonce)
    }

    fn commit(&mut self, transaction: Transaction) {
        self.blocks.push(Block::new(self.chain, self.height().next(), transaction));
    }

    /// Returns another transaction with the same nonce.
    fn rival(&self, transaction: &Transaction) -> Transaction {
        let mut body: TransactionBody = transaction.body().clone();
        if let Script::Cancelled { time_ms, .. } = self.script {
            body.instructions = List::new(vec![replacement_marker(TimestampMs(time_ms))]).unwrap();
        } else if self.script != Script::EqualPayment {
            body.instructions = List::new(vec![unique_marker(1)]).unwrap();
        }
        Transaction::sign(body, self.chain, &[&SecretKey::from_seed(&[8; 32])]).unwrap()
    }

    fn submit(&mut self, transaction: &Transaction) -> Answer {
        let body = transaction.body();
        if body.chain != self.chain.into() {
            return Err("wrong_chain");
        }
        if let Script::Overloaded(left @ 1..) = self.script {
            self.script = Script::Overloaded(left - 1);
            return Err("pool_full");
        }
        // A real node would keep it in its mempool, and the test would have to wait for a timeout.
        if body.nonce > self.nonce() {
            return Err("nonce_gap");
        }
        let is_first = body.nonce.0 == FIRST_NONCE;
        let is_new = body.nonce == self.nonce();
        if is_new {
            if is_first
                && matches!(self.script, Script::Overtaken | Script::EqualPayment | Script::Cancelled { .. })
            {
                self.commit(self.rival(transaction));
            } else {
                self.payments.push(transaction.clone());
                self.commit(transaction.clone());
            }
        }
        let is_accepted = is_new && matches!(self.script, Script::Cancelled { is_accepted: true, .. });
        let block = self
            .user_of(body.nonce)
            .filter(|block| is_accepted || block.transaction == *transaction)
            .ok_or("wrong_nonce")?;
        match self.script {
            Script::FalseRejection(reason) if is_first => Err(reason),
            Script::Pruned(reason) if is_first => Err(if is_new { reason } else { "wrong_nonce" }),
            Script::ForgedConflict if is_first => Err("nonce_taken"),
            _ => Ok(json!(block.answer.committed)),
        }
    }

    fn not_seen(&self) -> TxStatusView {
        TxStatusView::new(TxState::Unknown, StatusReason::NotSeen, "Not seen.".to_owned(), self.height())
    }

    fn status(&self, transaction: &Transaction) -> TxStatusView {
        let Some(mut block) = self.user_of(transaction.body().nonce).cloned() else { return self.not_seen() };
        let height = block.answer.committed.height;
        if matches!(self.script, Script::Pruned(_)) {
            return TxStatusView::new(
                TxState::Unknown,
                StatusReason::NoHistory,
                "Pruned.".to_owned(),
                height,
            );
        }
        if self.script == Script::ForgedConflict && height == Height(1) {
            block = Block::new(OTHER_CHAIN, height, self.rival(transaction));
        }
        let mut view = if is_same_payment(&block.transaction, transaction) {
            TxStatusView::committed(block.answer)
        } else {
            TxStatusView::nonce_used(transaction, &block.transaction, height)
        };
        view.proof = Some(block.proof);
        view
    }

    fn node_status(&mut self) -> Value {
        let is_switched =
            std::mem::replace(&mut self.has_named_chain, true) && self.script == Script::SwitchesChain;
        let chain = if is_switched { OTHER_CHAIN } else { self.chain };
        let hash = Digest([0; 32]);
        json!({
            "chain_id": chain, "name": "scripted", "version": "0", "build": "0", "height": self.height(),
            "block_hash": hash, "result_hash": hash, "state_root": hash, "timestamp_ms": 1, "epoch": 0, "view": 0,
            "primary": 0, "validator": 0, "voting": true, "catching_up": false, "peers": 0, "mempool_transactions": 0,
        })
    }

    fn account(&self) -> Value {
        let address = AccountId::from(payer().public());
        json!({
            "address": address, "bech32m": address.bech32m(), "nonce": self.nonce(), "balances": [], "holdings": 0,
            "organisation": null, "status": AccountStatus::Active, "roles": Roles::MEMBER, "keys": [], "threshold": 0,
            "quota": { "work_left": 1, "state_bytes": 0 }, "height": self.height(), "timestamp_ms": 1, "age_ms": 0,
        })
    }
}

fn error(reason: &str) -> Value {
    let mut data = json!({ "reason": reason, "known": "never" });
    if reason == "pool_full" {
        data["retry_after"] = json!(1);
    }
    json!({ "code": 1, "message": reason, "data": data })
}
