//! The peers that the configuration admits in addition to the validators.

use crate::error::ConfigError;
use quorate_genesis::is_host_port;
use quorate_types::PublicKey;
use quorate_types::crypto::check_registrable;
use std::str::FromStr;

/// The maximum number of peers that the configuration may add.
const CONFIGURED_PEERS_MAX: usize = 256;

/// A peer that may connect to the node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerConfig {
    /// The peer's network key.
    pub network: PublicKey,
    /// The peer's `host:port`. Without it, the node waits for the peer to connect.
    pub address: Option<String>,
}

impl FromStr for PeerConfig {
    type Err = String;

    /// Parses `KEY@HOST:PORT`, or `KEY` alone.
    fn from_str(text: &str) -> Result<Self, String> {
        let (key, address) = match text.split_once('@') {
            Some((key, address)) => (key, Some(address.to_owned())),
            None => (text, None),
        };
        let network = key.parse().map_err(|error| {
            format!("peer {text:?} has an invalid network key: {error}. Write KEY or KEY@HOST:PORT")
        })?;
        check_registrable(network)
            .map_err(|error| format!("peer {text:?} has a mistyped network key: {error}. Copy it again"))?;
        match &address {
            Some(address) if !is_host_port(address) => {
                Err(format!("peer {text:?} has an invalid address. Write KEY@HOST:PORT"))
            }
            _ => Ok(Self { network, address }),
        }
    }
}

/// Parses the entries of the `peers` setting.
pub(crate) fn configured(setting: Option<&[String]>) -> Result<Vec<PeerConfig>, ConfigError> {
    let texts = setting.unwrap_or_default();
    if texts.len() > CONFIGURED_PEERS_MAX {
        return Err(ConfigError::Invalid(format!(
            "the `peers` setting lists {} peers, but the maximum is {CONFIGURED_PEERS_MAX}",
            texts.len()
        )));
    }
    let mut peers = Vec::new();
    for text in texts {
        let peer: PeerConfig =
            text.parse().map_err(|error| ConfigError::Invalid(format!("`peers`: {error}")))?;
        add_peer(&mut peers, peer);
    }
    Ok(peers)
}

/// Adds a peer to a list. If the peer is listed already, this only fills in a missing address, so earlier entries take
/// precedence.
pub fn add_peer(peers: &mut Vec<PeerConfig>, new: PeerConfig) {
    match peers.iter_mut().find(|peer| peer.network == new.network) {
        Some(known) if known.address.is_none() => known.address = new.address,
        Some(_) => {}
        None => peers.push(new),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::crypto::SecretKey;

    #[test]
    fn peers_are_a_key_with_or_without_an_address() {
        let key = SecretKey::from_seed(&[1; 32]).public();
        let parsed: PeerConfig = format!("{key}@bank.example:26601").parse().unwrap();
        assert_eq!((parsed.network, parsed.address.as_deref()), (key, Some("bank.example:26601")));
        assert_eq!(key.to_string().parse(), Ok(PeerConfig { network: key, address: None }));
        assert!("bank.example:26601".parse::<PeerConfig>().is_err());
        assert!(format!("{key}@bank.example").parse::<PeerConfig>().is_err());
    }

    #[test]
    fn a_mistyped_key_is_refused_with_the_name_of_its_setting() {
        let mistyped = PublicKey([2; 32]).to_string();
        let error = configured(Some(std::slice::from_ref(&mistyped))).unwrap_err().to_string();
        assert!(error.starts_with("`peers`") && error.contains(&mistyped), "{error}");
    }

    #[test]
    fn peers_are_configured_up_to_a_number() {
        let configured = |count: usize| {
            let key =
                |i: usize| SecretKey::from_seed(&[(i / 256) as u8, i as u8].repeat(16).try_into().unwrap());
            let texts: Vec<_> = (0..count).map(|i| key(i).public().to_string()).collect();
            configured(Some(&texts))
        };
        assert_eq!(configured(CONFIGURED_PEERS_MAX).unwrap().len(), CONFIGURED_PEERS_MAX);
        assert!(matches!(configured(CONFIGURED_PEERS_MAX + 1), Err(ConfigError::Invalid(_))));
    }
}
