//! Approves a change of a chain setting with an identity key that may be in a PKCS#11 token or behind a command. Settings are
//! changed by a call of the *registry*, a system contract.

use crate::error::Error;
use quorate_client_commands::invalid_value;
use quorate_signer::MemberKey;
use quorate_types::codec::{List, encode};
use quorate_types::decision::Approval;
use quorate_types::registry::{RegistryCall, Setting};
use quorate_types::{ChainId, TimestampMs, ValidatorIndex};

/// The domain separation tag that starts the signed bytes of a setting's approval.
const SETTING_TAG: &[u8] = b"quorate/setting/1\0";

/// The length of the function selector in a call's input.
const SELECTOR_BYTES: usize = 4;

/// The length of a setting's name and value, which are the first two arguments of the call that changes it.
const SETTING_BYTES: usize = 64;

/// Signs the same bytes as [`Setting::approve`], which needs a secret key in memory. `seat` is the signer's validator index.
pub(super) fn approve_setting(
    identity: &MemberKey,
    setting: Setting,
    chain: ChainId,
    seat: ValidatorIndex,
    time_ms: TimestampMs,
) -> Result<Approval, Error> {
    let unsigned = List::new(vec![Approval::default()]).map_err(invalid_value("the approvals"))?;
    let input = RegistryCall::SetSetting(setting, unsigned).encode();
    let words = &input[SELECTOR_BYTES..SELECTOR_BYTES + SETTING_BYTES];
    let message = [SETTING_TAG, &chain.0[..], words, &encode(&time_ms)[..]].concat();
    Ok(Approval { seat, time_ms, signature: identity.sign_bytes(&message)? })
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_genesis::{KeyFile, KeyKind};

    #[test]
    fn a_member_key_approves_a_setting_like_a_secret_key() {
        let file = KeyFile::generate(KeyKind::Identity);
        let chain = ChainId([7; 32]);
        let seat = ValidatorIndex(2);
        let time = TimestampMs(9);
        for setting in [Setting::ExplicitConsent(true), Setting::BlockIntervalMs(1_000)] {
            let approval = approve_setting(&file.clone().into(), setting, chain, seat, time).unwrap();
            assert_eq!(approval, setting.approve(chain, seat, time, file.secret()));
        }
    }
}
