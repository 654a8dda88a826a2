//! The number of validators and their ports.

use crate::error::DevnetError;
use crate::options::Options;
use quorate_platform::ErrorContext;
use quorate_types::quorum::Quorum;
use serde::{Deserialize, Serialize};
use std::io::ErrorKind;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener};
use std::time::{Duration, Instant};

/// The maximum number of validators in a devnet. Each runs in its own process.
const VALIDATORS_MAX: u16 = 32;
/// The default number of validators.
const VALIDATORS: u16 = 4;
/// The default first port.
const BASE_PORT: u16 = 26600;
/// The first port of the Ethereum API on a devnet with the default base port.
const ETHEREUM_PORT: u16 = 8545;
/// The number of validators that run a vault (a store of private records) in a devnet with private data.
const VAULTS: u16 = 3;
/// The number of ports that are set aside for the private data vaults. It is even, so that every validator's
/// API port keeps an even offset from the base port.
const VAULT_PORTS: u16 = 4;
/// The format version of the stored `Plan`.
const VERSION: u32 = 1;
/// How long to wait for the ports of a killed devnet to be released. Its validators exit shortly after their
/// parent process.
const PORTS_FREE: Duration = Duration::from_secs(3);
/// The interval between two attempts to bind ports that are still in use.
const PORTS_RETRY: Duration = Duration::from_millis(100);

/// The size and ports of a devnet. A devnet can grow, but its base port never changes, because the validator
/// descriptors contain the peer ports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Plan {
    /// The format version of this structure.
    pub(crate) version: u32,
    /// The number of validators.
    pub(crate) validators: u16,
    /// The first port.
    pub(crate) base_port: u16,
    /// The first port of the Ethereum API, if it is served. It can change between starts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) ethereum_port: Option<u16>,
    /// The port of the first private data vault, if the devnet has vaults. It follows the ports of the
    /// validators that the devnet was created with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) vault_port: Option<u16>,
}

impl Plan {
    /// Combines the options with the size and ports of an existing devnet. Fails if they contradict each
    /// other.
    pub(crate) fn new(options: &Options, generated: Option<Self>) -> Result<Self, DevnetError> {
        let base_port = options.base_port.or(generated.map(|plan| plan.base_port)).unwrap_or(BASE_PORT);
        // Devnets with their own base ports run side by side, so they must not share a default port.
        let is_usual = base_port == BASE_PORT && options.protocol_version.is_none_or(|version| version >= 3);
        let usual_port = generated.map_or(is_usual.then_some(ETHEREUM_PORT), |plan| plan.ethereum_port);
        let validators = options.validators.or(generated.map(|plan| plan.validators)).unwrap_or(VALIDATORS);
        let after_validators = base_port.saturating_add(validators.saturating_mul(2));
        let wanted = Self {
            version: VERSION,
            validators,
            vault_port: generated.map_or(options.private.then_some(after_validators), |plan| plan.vault_port),
            base_port,
            ethereum_port: options.ethereum_port.or(usual_port).filter(|port| *port != 0),
        };
        let differs = |generated: &Self| Self { ethereum_port: wanted.ethereum_port, ..*generated } != wanted;
        if let Some(generated) = generated.filter(differs) {
            return Err(DevnetError::State(format!(
                "the existing devnet in {} has {} validators and base port {}, which differs from the given \
                 options. Omit --validators and --base-port to resume it, pass --fresh to delete it and \
                 start over, or choose another --dir",
                options.dir.display(),
                generated.validators,
                generated.base_port
            )));
        }
        if options.private && wanted.vault_port.is_none() {
            return Err(DevnetError::State(format!(
                "the existing devnet in {} was created without --private. Omit --private to resume it, pass --fresh to \
                 delete it and start over, or choose another --dir",
                options.dir.display()
            )));
        }
        wanted.checked()
    }

    fn checked(self) -> Result<Self, DevnetError> {
        if !(1..=VALIDATORS_MAX).contains(&self.validators) {
            return Err(DevnetError::Invalid(format!("--validators must be between 1 and {VALIDATORS_MAX}")));
        }
        if self.vault_port.is_some() && self.validators < VAULTS {
            return Err(DevnetError::Invalid(format!(
                "--private needs at least {VAULTS} validators, because each organisation runs its vault in its own node. \
                 Raise or omit --validators"
            )));
        }
        let last = u32::from(self.base_port) + u32::from(self.port_count()) - 1;
        if self.base_port == 0 || last > u32::from(u16::MAX) {
            return Err(DevnetError::Invalid(format!(
                "invalid --base-port: the devnet would use the ports {} to {last}, but ports must be \
                 between 1 and 65535",
                self.base_port
            )));
        }
        let Some(first) = self.ethereum_port else { return Ok(self) };
        let end = u32::from(first) + u32::from(self.validators) - 1;
        if end > u32::from(u16::MAX) || (u32::from(first) <= last && end >= u32::from(self.base_port)) {
            return Err(DevnetError::Invalid(format!(
                "invalid --ethereum-port: the Ethereum API would use the ports {first} to {end}, but they must be below 65536 and \
                 outside the devnet's other ports, {} to {last}",
                self.base_port
            )));
        }
        Ok(self)
    }

    /// Returns the devnet's size and ports with one more validator. Fails if that validator's ports are in
    /// use.
    pub(crate) fn with_added_validator(self) -> Result<Self, DevnetError> {
        let grown = Self { validators: self.validators + 1, ..self }.checked()?;
        grown.check_ports_from(self.validators).map(|()| grown)
    }

    /// The validators' indices.
    pub(crate) fn indices(self) -> std::ops::Range<u16> {
        0..self.validators
    }

    /// Returns the name of validator `index`, which is also the name of its directory.
    pub(crate) fn name(index: u16) -> String {
        format!("validator-{index}")
    }

    /// Returns the number of consecutive ports that the validators and private data vaults take.
    pub(crate) const fn port_count(self) -> u16 {
        2 * self.validators + if self.vault_port.is_some() { VAULT_PORTS } else { 0 }
    }

    /// Returns the first of a validator's two ports. Validators that joined later come after the vaults.
    const fn first_port(self, index: u16) -> u16 {
        let port = self.base_port + 2 * index;
        match self.vault_port {
            Some(vault_port) if port >= vault_port => port + VAULT_PORTS,
            _ => port,
        }
    }

    /// Returns the address of the private data vault in a validator's node, if it has one.
    pub(crate) fn vault(self, index: u16) -> Option<SocketAddr> {
        Some((Ipv4Addr::LOCALHOST, self.vault_port.filter(|_| index < VAULTS)? + index).into())
    }

    /// Returns the address on which validator `index` serves clients.
    pub(crate) const fn rpc(self, index: u16) -> SocketAddr {
        SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), self.first_port(index))
    }

    /// Returns the address on which validator `index` accepts peers.
    pub(crate) const fn p2p(self, index: u16) -> SocketAddr {
        SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), self.first_port(index) + 1)
    }

    /// Returns the address of a validator's Ethereum API, if the devnet serves that API.
    pub(crate) fn ethereum(self, index: u16) -> Option<SocketAddr> {
        Some((Ipv4Addr::LOCALHOST, self.ethereum_port?.checked_add(index)?).into())
    }

    /// Fails if a port of the Ethereum API is in use.
    pub(crate) fn check_ethereum_ports(self) -> Result<(), DevnetError> {
        self.indices().filter_map(|index| self.ethereum(index)).try_for_each(|address| {
            TcpListener::bind(address).map(drop).map_err(|error| {
                DevnetError::State(format!(
                    "cannot serve the Ethereum API on {address}: {error}. Choose other ports with --ethereum-port"
                ))
            })
        })
    }

    /// Returns the URL of the client API of validator `index`.
    pub(crate) fn url(self, index: u16) -> String {
        format!("http://{}", self.rpc(index))
    }

    /// Returns the number of validators that are needed to commit a block.
    pub(crate) fn quorum(self) -> usize {
        Quorum::of(usize::from(self.validators)).q()
    }

    /// Fails if an API, peer or vault port of the validators from the index `first` on stays in use for three seconds. The ports of
    /// the Ethereum API and of emulated links are not checked.
    pub(crate) fn check_ports_from(self, first: u16) -> Result<(), DevnetError> {
        let deadline = Instant::now() + PORTS_FREE;
        let addresses = |index| [self.rpc(index), self.p2p(index)].into_iter().chain(self.vault(index));
        for address in (first..self.validators).flat_map(addresses) {
            while let Err(error) = TcpListener::bind(address) {
                if error.kind() != ErrorKind::AddrInUse {
                    return Err(DevnetError::system("cannot listen on 127.0.0.1")(error));
                }
                if Instant::now() >= deadline {
                    return Err(DevnetError::PortBusy { address });
                }
                std::thread::sleep(PORTS_RETRY);
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn options(validators: Option<u16>, base_port: Option<u16>) -> Options {
        Options { dir: "d".into(), validators, base_port, ..Options::default() }
    }

    #[test]
    fn a_generated_devnet_keeps_its_size_and_ports() {
        let made = Plan::new(&options(Some(5), Some(3000)), None).unwrap();
        assert_eq!((made.rpc(2).port(), made.p2p(2).port()), (3004, 3005));
        assert_eq!(Plan::new(&options(None, None), Some(made)).unwrap(), made);
        assert_eq!(Plan::new(&options(Some(5), None), Some(made)).unwrap(), made);
        let error = Plan::new(&options(Some(4), None), Some(made)).unwrap_err().to_string();
        assert!(error.contains("--fresh"), "{error}");
    }

    #[test]
    fn only_a_new_devnet_on_the_default_ports_serves_the_ethereum_api_unasked() {
        let port =
            |options: Options, generated| Plan::new(&options, generated).map(|plan| plan.ethereum_port).ok();
        let asked = |first| Options { ethereum_port: Some(first), ..options(None, None) };
        let released: Plan =
            serde_json::from_str(r#"{"version":1,"validators":4,"base_port":26600}"#).unwrap();
        assert_eq!(port(options(None, None), None), Some(Some(8545)));
        assert_eq!(port(options(None, Some(3000)), None), Some(None));
        assert_eq!(port(options(None, None), Some(released)), Some(None));
        assert_eq!(port(asked(9000), Some(released)), Some(Some(9000)));
        assert_eq!(port(asked(0), None), Some(None));
        assert_eq!([26_597, 26_607, 65_533].map(|first| port(asked(first), None)), [None; 3]);
    }

    #[test]
    fn vaults_keep_their_ports_when_a_private_devnet_resumes_or_grows() {
        let private = |validators| Options { private: true, ..options(Some(validators), Some(3000)) };
        let made = Plan::new(&private(3), None).unwrap();
        let ports = [0, 2, 3].map(|index| made.vault(index).map(|address| address.port()));
        assert_eq!(ports, [Some(3006), Some(3008), None]);
        let grown = Plan { validators: 4, ..made };
        assert_eq!((grown.rpc(2).port(), grown.rpc(3).port(), grown.port_count()), (3004, 3010, 12));
        assert_eq!(Plan::new(&options(None, None), Some(grown)).unwrap(), grown);
        assert!(Plan::new(&private(2), None).unwrap_err().to_string().contains("at least 3"));
        let error = Plan::new(&private(3), Some(Plan { vault_port: None, ..made })).unwrap_err().to_string();
        assert!(error.contains("without --private"), "{error}");
    }

    #[test]
    fn sizes_and_ports_have_limits() {
        assert!(Plan::new(&options(Some(0), None), None).is_err());
        assert!(Plan::new(&options(Some(33), None), None).is_err());
        assert!(Plan::new(&options(Some(4), Some(0)), None).is_err());
        assert!(Plan::new(&options(Some(4), Some(65_529)), None).is_err());
        assert!(Plan::new(&options(Some(4), Some(65_528)), None).is_ok());
    }
}
