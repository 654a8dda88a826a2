//! A replicated counter, like the first example of BFT-SMaRt. An operation is a number to add, and any query returns the sum.
//!
//! Start four validators with `cargo run --example counter -- devnet`.

use quorate::service::{Error, Operation, Service, Store};
use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: quorate::Allocator = quorate::Allocator;

struct Counter;

fn number(text: &[u8]) -> Result<i64, &'static str> {
    str::from_utf8(text).ok().and_then(|text| text.parse().ok()).ok_or("expected a whole number")
}

fn sum(store: &Store<'_>) -> Result<i64, Error> {
    Ok(store.get("sum")?.map_or(Ok(0), |text| number(&text))?)
}

impl Service for Counter {
    fn name(&self) -> &str {
        "counter"
    }

    fn execute(&self, operation: &Operation<'_>, store: &mut Store<'_>) -> Result<Vec<u8>, Error> {
        let sum = sum(store)?.checked_add(number(operation.bytes)?).ok_or("the sum would overflow")?;
        store.put("sum", sum.to_string())?;
        Ok(sum.to_string().into())
    }

    fn query(&self, _: &[u8], store: &Store<'_>) -> Result<Vec<u8>, Error> {
        Ok(sum(store)?.to_string().into())
    }
}

fn main() -> ExitCode {
    quorate::run_with(Counter)
}
