//! Creates the directory of an observer with a long chain, for measuring how a node behaves with many blocks.
//!
//! ```text
//! quorate devnet --dir /tmp/net     # until it is ready, then Ctrl-C: its keys sign the blocks
//! measure long-chain --devnet /tmp/net --home /tmp/long --blocks 1000000
//! quorate node --home /tmp/long
//! ```

use crate::Outcome;
use quorate_genesis::{Genesis, KeyFile, KeyKind};
use quorate_ledger::fixture::{commit_vote, next_block};
use quorate_ledger::{Ledger, LedgerOptions};
use quorate_types::certificate::{CommitCertificate, ValidatorSignature};
use quorate_types::codec::{Bytes, List};
use quorate_types::crypto::{Domain, SecretKey};
use quorate_types::instruction::Instruction;
use quorate_types::{AccountId, Amount, AssetId, Nonce, Transaction, TransactionBody, ValidatorIndex};
use std::path::PathBuf;
use std::time::Instant;

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// Directory of a stopped devnet.
    #[arg(long)]
    devnet: PathBuf,
    /// The node directory to create.
    #[arg(long)]
    home: PathBuf,
    /// Number of blocks, each with one transaction.
    #[arg(long, default_value_t = 1_000_000)]
    blocks: u64,
}

/// The keys that sign the generated blocks and transactions.
struct Signers {
    validators: Vec<SecretKey>,
    accounts: [SecretKey; 2],
}

impl Signers {
    fn load(devnet: &std::path::Path, genesis: &Genesis) -> Outcome<Self> {
        let account = |name: &str| {
            KeyFile::load(&devnet.join("accounts").join(name), KeyKind::Account).map(KeyFile::into_secret)
        };
        let mut validators = Vec::new();
        for index in 0..genesis.validator_set().quorum().q() {
            let path = KeyKind::Consensus.path(&devnet.join(format!("validator-{index}")));
            validators.push(KeyFile::load(&path, KeyKind::Consensus)?.into_secret());
        }
        Ok(Self { validators, accounts: [account("demo-1.json")?, account("demo-2.json")?] })
    }

    /// Returns transaction `number`. The accounts take turns to send each other one unit, and every tenth
    /// transaction writes data.
    fn transaction(&self, genesis: &Genesis, number: u64) -> Outcome<Transaction> {
        let turn = usize::from(number % 2 == 1);
        let from = &self.accounts[turn];
        let to = &self.accounts[1 - turn];
        let account = AccountId::from(from.public());
        let step = if number.is_multiple_of(10) {
            let key = Bytes::new((number % 1_000).to_be_bytes().to_vec())?;
            Instruction::PutData {
                namespace: account,
                key,
                value: Bytes::new(number.to_be_bytes().to_vec())?,
            }
        } else {
            let to = to.public().into();
            Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(1), memo: Bytes::default() }
        };
        let body = TransactionBody::new(genesis.chain_id(), account, Nonce(number / 2), vec![step])?;
        Ok(Transaction::sign(body, genesis.chain_id(), &[from])?)
    }

    fn commit(&self, ledger: &mut Ledger, genesis: &Genesis, number: u64) -> Outcome<()> {
        let mut block = next_block(ledger, vec![self.transaction(genesis, number)?]);
        block.header.timestamp_ms.0 += 99;
        ledger.append_body(&block)?;
        let vote = commit_vote(&block.header, ledger.execute(&block)?.hash());
        let sign = |(validator, key): (u16, &SecretKey)| ValidatorSignature {
            validator: ValidatorIndex(validator),
            signature: key.sign(Domain::Commit, genesis.chain_id(), &vote),
        };
        let signatures = List::new((0..).zip(&self.validators).map(sign).collect())?;
        ledger.settle(block.hash(), List::default(), CommitCertificate::new(vote, signatures))?;
        Ok(())
    }
}

pub(crate) fn run(arguments: &Arguments) -> Outcome<()> {
    let document = arguments.devnet.join("genesis.json");
    let genesis = Genesis::load(&document)?;
    let signers = Signers::load(&arguments.devnet, &genesis)?;
    std::fs::create_dir_all(arguments.home.join("keys"))?;
    std::fs::copy(&document, arguments.home.join("genesis.json"))?;
    KeyFile::generate(KeyKind::Network).write_new(&KeyKind::Network.path(&arguments.home))?;
    let opened = LedgerOptions::default().open(&arguments.home.join("data"), &genesis.to_state())?;
    let mut ledger = opened.ledger;
    let started = Instant::now();
    for number in 0..arguments.blocks {
        signers.commit(&mut ledger, &genesis, number)?;
        if (number + 1) % 100_000 == 0 {
            println!("{} blocks after {:.0} s", number + 1, started.elapsed().as_secs_f64());
        }
    }
    ledger.sync()?;
    Ok(())
}
