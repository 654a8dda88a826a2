//! The setting `ethereum_call_gas`, which is the gas of `eth_call`.

use crate::error::ConfigError;

/// The lowest accepted gas, which any call needs.
const CALL_GAS_MIN: u64 = 21_000;
/// The highest accepted gas, which is eight times that of a transaction. Nothing else bounds the memory of a call, or the time
/// of one that does not read the state.
const CALL_GAS_MAX: u64 = 1 << 27;

/// Validates the setting.
pub(crate) fn call_gas(setting: Option<u64>) -> Result<Option<u64>, ConfigError> {
    match setting {
        None | Some(CALL_GAS_MIN..=CALL_GAS_MAX) => Ok(setting),
        Some(gas) => Err(ConfigError::Invalid(format!(
            "ethereum_call_gas = {gas} is out of range. Set it to a value from {CALL_GAS_MIN} to {CALL_GAS_MAX}, or remove it \
             to give calls the gas of a transaction"
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_gas_of_a_call_is_bounded() {
        for setting in [None, Some(CALL_GAS_MIN), Some(CALL_GAS_MAX)] {
            assert_eq!(call_gas(setting).unwrap(), setting);
        }
        for gas in [0, CALL_GAS_MAX + 1] {
            assert!(call_gas(Some(gas)).unwrap_err().to_string().contains("from 21000 to 134217728"));
        }
    }
}
