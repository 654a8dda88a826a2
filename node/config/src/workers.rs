//! The setting `workers`, which is the number of threads that verify signatures.

use crate::error::ConfigError;
use std::num::NonZero;

/// The highest accepted number of worker threads.
const WORKERS_MAX: u16 = 256;
/// The default number of worker threads on a machine with more cores than this. The serial stages cannot keep
/// more workers busy under a load of payments.
const DEFAULT_LIMIT: usize = 16;

/// Returns the number of threads that verify signatures.
pub(crate) fn workers(setting: Option<u16>) -> Result<usize, ConfigError> {
    match setting {
        None => Ok(std::thread::available_parallelism().map_or(1, NonZero::get).min(DEFAULT_LIMIT)),
        Some(count @ 1..=WORKERS_MAX) => Ok(count.into()),
        Some(count) => Err(ConfigError::Invalid(format!(
            "workers = {count} is out of range. Set it to a value from 1 to {WORKERS_MAX}, or remove it to follow the number of cores"
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_workers_is_bounded() {
        assert!((1..=DEFAULT_LIMIT).contains(&workers(None).unwrap()));
        assert_eq!([1, WORKERS_MAX].map(|count| workers(Some(count)).unwrap()), [1, 256]);
        for count in [0, WORKERS_MAX + 1] {
            assert!(workers(Some(count)).unwrap_err().to_string().contains("from 1 to 256"));
        }
    }
}
