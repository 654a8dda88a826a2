//! Writes until it is killed, and prints which writes were acknowledged as durable.
//!
//! `power_loss_writer journal|sled|sled-synced DIRECTORY` prints the number of each acknowledged record on its own line.

use std::error::Error;
use std::fs::OpenOptions;
use std::io::Write;
use std::path::Path;
use std::sync::Arc;

use quorate_journal::{FsDisk, Journal, Options, Owner};

/// Number of records that are written between two syncs.
const GROUP: u64 = 3;

type Done = Result<(), Box<dyn Error>>;

fn main() -> Done {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [mode, directory] = arguments.as_slice() else {
        return Err("usage: power_loss_writer journal|sled|sled-synced DIRECTORY".into());
    };
    let directory = Path::new(directory);
    match mode.as_str() {
        "journal" => journal(directory),
        "sled" => sled(directory, false),
        "sled-synced" => sled(directory, true),
        other => Err(format!("unknown mode {other}").into()),
    }
}

fn acknowledge(number: u64) -> Done {
    let mut out = std::io::stdout().lock();
    writeln!(out, "{number}")?;
    Ok(out.flush()?)
}

fn journal(directory: &Path) -> Done {
    let options = Options { segment_bytes: 64 * 1024, record_bytes_max: 16 * 1024 };
    let (mut journal, _) =
        Journal::open(Arc::new(FsDisk), &directory.join("journal"), Owner::Votes([7; 16]), options)?;
    loop {
        let first = journal.next_sequence();
        for number in first..first + GROUP {
            // Sizes from empty to several sectors.
            let mut payload = number.to_le_bytes().to_vec();
            payload.resize(8 + (number * 337 % 4000) as usize, number as u8 | 1);
            journal.append(1, &payload)?;
        }
        journal.sync()?;
        for number in first..first + GROUP {
            acknowledge(number)?;
        }
    }
}

fn sled(directory: &Path, synced: bool) -> Done {
    let path = directory.join("sled");
    let database = sled::Config::new().path(&path).flush_every_ms(None).open()?;
    let own = OpenOptions::new().write(true).open(path.join("db"))?;
    let first = database.len() as u64 + 1;
    for number in first.. {
        database.insert(number.to_be_bytes(), vec![number as u8; 100])?;
        database.flush()?;
        if synced {
            own.sync_data()?;
        }
        acknowledge(number)?;
    }
    Ok(())
}
