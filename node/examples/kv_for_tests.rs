//! The example `key_value` with a second version, for the tests of upgrades and of faulty services.
//!
//! Version 2 adds these operations:
//!
//! - `append KEY TEXT` appends to a value, and replies with the previous one.
//! - `panic` panics on every node, with a message that resembles a shortage of threads.
//! - `panic-if-exists PATH` panics on the nodes that have this file, relative to the directory after `--home`.

#[allow(dead_code, reason = "this program has its own main")]
#[path = "key_value.rs"]
mod key_value;

use key_value::KeyValue;
use quorate::service::{Error, Operation, Service, Services, Store};
use std::path::PathBuf;
use std::process::ExitCode;

struct Version2;

fn words<'a>(operation: &Operation<'a>) -> Vec<&'a str> {
    str::from_utf8(operation.bytes).unwrap_or_default().split_ascii_whitespace().collect()
}

impl Service for Version2 {
    fn name(&self) -> &str {
        KeyValue.name()
    }

    fn version(&self) -> u32 {
        2
    }

    fn check(&self, operation: &Operation<'_>) -> Result<(), &'static str> {
        match words(operation)[..] {
            ["append", _, _] | ["panic"] | ["panic-if-exists", _] => Ok(()),
            _ => KeyValue.check(operation),
        }
    }

    #[allow(clippy::panic, reason = "the tests need a faulty service")]
    fn execute(&self, operation: &Operation<'_>, store: &mut Store<'_>) -> Result<Vec<u8>, Error> {
        match words(operation)[..] {
            ["append", key, text] => {
                let previous = store.get(key)?.unwrap_or_default();
                store.put(key, [&previous, text.as_bytes()].concat())?;
                Ok(previous)
            }
            ["panic"] => panic!("failed to spawn a unit in process {}", std::process::id()),
            ["panic-if-exists", path] => {
                let home = std::env::args_os().skip_while(|argument| argument != "--home").nth(1);
                assert!(
                    !PathBuf::from(home.unwrap_or_default()).join(path).exists(),
                    "this node has the file"
                );
                Ok(Vec::new())
            }
            _ => KeyValue.execute(operation, store),
        }
    }

    fn query(&self, query: &[u8], store: &Store<'_>) -> Result<Vec<u8>, Error> {
        KeyValue.query(query, store)
    }
}

fn main() -> ExitCode {
    quorate::run_with(Services::from(KeyValue).and(Version2))
}
