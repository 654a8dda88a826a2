//! The service of the micro-benchmarks of PBFT and BFT-SMaRt, which has no state. `tests/speed/targets.py` measures it.
//!
//! A request starts with the size of the reply in decimal digits, or with none for an empty reply. The rest is padding.

use quorate::service::{Error, Operation, Service, Store};
use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: quorate::Allocator = quorate::Allocator;

struct Null;

fn reply(request: &[u8]) -> Vec<u8> {
    let digits = request.iter().take(4).take_while(|byte| byte.is_ascii_digit());
    vec![0; digits.fold(0, |size, digit| 10 * size + usize::from(digit - b'0'))]
}

impl Service for Null {
    fn name(&self) -> &str {
        "null"
    }

    fn execute(&self, operation: &Operation<'_>, _: &mut Store<'_>) -> Result<Vec<u8>, Error> {
        Ok(reply(operation.bytes))
    }

    fn query(&self, query: &[u8], _: &Store<'_>) -> Result<Vec<u8>, Error> {
        Ok(reply(query))
    }
}

fn main() -> ExitCode {
    quorate::run_with(Null)
}
