//! Sets up a consortium member before genesis, with its keys, its vote log (double-sign protection) and its
//! validator descriptor.

use crate::document::{check_reachable, is_host_port};
use crate::error::GenesisError;
use crate::files;
use crate::hot_key_files::HotKeyFiles;
use crate::key_error::KeyFileError;
use crate::key_file::KeyFile;
use crate::key_kind::KeyKind;
use crate::names;
use crate::stored_key::StoredKey;
use crate::vote_record;
use quorate_input::{FileKind, json};
use quorate_types::codec::Text;
use quorate_types::crypto::SecretKey;
use quorate_types::validator::{ADDRESS_BYTES_MAX, Card, NAME_BYTES_MAX, Validator, ValidatorSet};
use quorate_types::{OrganisationId, PublicKey};
use std::path::{Path, PathBuf};

/// Returns the path of the member's validator descriptor, `card.json`.
#[must_use]
pub fn card_path(home: &Path) -> PathBuf {
    home.join("card.json")
}

/// Creates a member's identity, consensus and network keys, its vote log (double-sign protection) and its
/// validator descriptor in `home`. The organisation id defaults to the public identity key.
///
/// # Errors
/// Fails if the name or the address is invalid or misleading, or if a file cannot be written. If one of the
/// files already exists, it fails without creating anything.
pub fn create(
    home: &Path,
    name: &str,
    address: &str,
    organisation: Option<OrganisationId>,
) -> Result<Card, GenesisError> {
    let new = NewMember::check(home, name, address, organisation)?;
    let [identity, consensus] = [KeyKind::Identity, KeyKind::Consensus].map(KeyFile::generate);
    new.write(&identity.clone().into(), &consensus.clone().into(), |validator, address, network| {
        Ok(Card::sign(validator, address, identity.secret(), consensus.secret(), network))
    })
}

/// A member that is about to be created, and whose identity and consensus keys may be outside their files.
#[derive(Debug)]
pub struct NewMember<'a> {
    home: &'a Path,
    name: Text<NAME_BYTES_MAX>,
    address: Text<ADDRESS_BYTES_MAX>,
    organisation: Option<OrganisationId>,
}

impl<'a> NewMember<'a> {
    /// Checks the arguments of [`create`] without changing anything.
    ///
    /// # Errors
    /// Fails if the name or the address is invalid or misleading, or if one of the member's files already exists.
    pub fn check(
        home: &'a Path,
        name: &str,
        address: &str,
        organisation: Option<OrganisationId>,
    ) -> Result<Self, GenesisError> {
        names::check("the name", name)?;
        let name = Text::new(name).map_err(|source| GenesisError::Text { what: "the name", source })?;
        let address = dialled(&name, address)?;
        let kinds = [KeyKind::Identity, KeyKind::Consensus, KeyKind::Network];
        for path in kinds.iter().map(|kind| kind.path(home)).chain([card_path(home), vote_record::path(home)])
        {
            if path.try_exists().map_err(GenesisError::file("check for", &path))? {
                return Err(GenesisError::Key(KeyFileError::Exists { path }));
            }
        }
        Ok(Self { home, name, address, organisation })
    }

    /// Writes the two key files, a new network key, the vote log and the validator descriptor. `sign` creates that
    /// descriptor from the validator, its address and its network key.
    ///
    /// # Errors
    /// Fails if a file cannot be written, or if `sign` fails.
    pub fn write<E: From<GenesisError>>(
        self,
        identity: &StoredKey,
        consensus: &StoredKey,
        sign: impl FnOnce(Validator, Text<ADDRESS_BYTES_MAX>, &SecretKey) -> Result<Card, E>,
    ) -> Result<Card, E> {
        identity.write_new(&KeyKind::Identity.path(self.home))?;
        let network = HotKeyFiles::create_first(self.home, consensus.clone())?.network()?;
        let validator = Validator {
            name: self.name,
            organisation: self.organisation.unwrap_or(OrganisationId(identity.public().0)),
            identity: identity.public(),
            consensus: consensus.public(),
            network: network.public(),
            recovering: false,
        };
        let card = sign(validator, self.address, network.secret())?;
        files::write_new(&card_path(self.home), 0o644, &card_json(&card)?)?;
        Ok(card)
    }
}

/// Validates the network address for the validator descriptor of the member `name`.
///
/// # Errors
/// Fails if peers could not connect to such an address.
pub fn dialled(name: &str, address: &str) -> Result<Text<ADDRESS_BYTES_MAX>, GenesisError> {
    if !is_host_port(address) {
        return Err(GenesisError::HostPort { name: name.to_owned(), address: address.to_owned() });
    }
    check_reachable(address)?;
    Text::new(address).map_err(|source| GenesisError::Text { what: "the address", source })
}

/// Checks that a new validator has a usable address, and a name that cannot be confused with another in the
/// set `next`.
///
/// # Errors
/// Fails if the name or the address is invalid or misleading.
pub fn check_newcomer(card: &Card, next: &ValidatorSet) -> Result<(), GenesisError> {
    let new = &card.validator;
    names::check("the name", &new.name)?;
    dialled(&new.name, &card.address)?;
    let mut others = next.validators().iter().filter(|seat| seat.identity != new.identity);
    others.try_for_each(|seat| names::check_distinct([&*seat.name, &*new.name]))
}

/// Encodes a validator descriptor as the content of `card.json`.
///
/// # Errors
/// Never fails for a valid descriptor.
pub fn card_json(card: &Card) -> Result<Vec<u8>, GenesisError> {
    let mut json = serde_json::to_vec_pretty(card)?;
    json.push(b'\n');
    Ok(json)
}

/// Creates the network key of an observer, a node that follows the chain without voting. Peers admit the node
/// by this key.
///
/// # Errors
/// Fails if the key file already exists or cannot be written.
pub fn create_observer(home: &Path) -> Result<PublicKey, GenesisError> {
    let key = KeyFile::generate(KeyKind::Network);
    key.write_new(&KeyKind::Network.path(home))?;
    Ok(key.public())
}

/// Reads a validator descriptor and verifies its signatures.
///
/// # Errors
/// Fails if the file cannot be read or a signature is invalid.
pub fn load_card(path: &Path) -> Result<Card, GenesisError> {
    let text = files::read_text(path, FileKind::DESCRIPTOR)?;
    let card: Card =
        json::parse(&text, FileKind::DESCRIPTOR).map_err(|e| GenesisError::invalid(e).in_file(path))?;
    card.verify().map_err(|e| GenesisError::from(e).in_file(path))?;
    Ok(card)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_has_so_many_bytes() {
        let of = |bytes: usize| dialled("bank", &("a".repeat(bytes - 6) + ":26601"));
        assert!(of(ADDRESS_BYTES_MAX).is_ok() && of(ADDRESS_BYTES_MAX + 1).is_err());
    }

    #[test]
    fn a_member_has_keys_a_record_and_a_card() {
        let home = tempfile::tempdir().unwrap();
        let card = create(home.path(), "bank", "bank.example:26601", None).unwrap();
        assert_eq!(load_card(&card_path(home.path())).unwrap(), card);
        for (kind, public) in [
            (KeyKind::Identity, card.validator.identity),
            (KeyKind::Consensus, card.validator.consensus),
            (KeyKind::Network, card.validator.network),
        ] {
            assert_eq!(KeyFile::load(&kind.path(home.path()), kind).unwrap().public(), public);
        }
        let consensus = KeyFile::load(&KeyKind::Consensus.path(home.path()), KeyKind::Consensus).unwrap();
        assert!(vote_record::check(home.path(), &consensus).is_ok());
        assert!(matches!(
            create(home.path(), "bank", "bank.example:26601", None),
            Err(GenesisError::Key(KeyFileError::Exists { .. }))
        ));
    }

    #[test]
    fn nothing_is_made_where_anything_is() {
        let home = tempfile::tempdir().unwrap();
        std::fs::write(card_path(home.path()), "{}").unwrap();
        assert!(create(home.path(), "bank", "bank.example:26601", None).is_err());
        assert!(!home.path().join("keys").exists());
        assert!(!home.path().join("data").exists());
    }

    #[test]
    fn addresses_have_a_host_and_a_port() {
        let home = tempfile::tempdir().unwrap();
        for address in
            ["bank.example", "bank.example:0", ":26601", "bank.example:66000", "a b:1", "http://a:1", ""]
        {
            assert!(create(home.path(), "bank", address, None).is_err(), "{address}");
        }
        assert!(is_host_port("[::1]:26601"));
        for everywhere in ["0.0.0.0:26601", "[::]:26601"] {
            let error = create(home.path(), "bank", everywhere, None).unwrap_err().to_string();
            assert!(error.contains("wildcard address"), "{error}");
        }
    }

    #[test]
    fn a_tampered_card_is_refused() {
        let home = tempfile::tempdir().unwrap();
        create(home.path(), "bank", "bank.example:26601", None).unwrap();
        let path = card_path(home.path());
        let text = std::fs::read_to_string(&path).unwrap();
        std::fs::write(&path, text.replace("bank.example", "thief.example")).unwrap();
        assert!(matches!(load_card(&path), Err(GenesisError::InFile { .. })));
    }

    #[test]
    fn a_file_is_no_longer_than_a_card_may_be() {
        let home = tempfile::tempdir().unwrap();
        let card = create(home.path(), "bank", "bank.example:26601", None).unwrap();
        let path = card_path(home.path());
        let text = std::fs::read_to_string(&path).unwrap();
        let padded = |bytes: usize| std::fs::write(&path, text.clone() + &" ".repeat(bytes - text.len()));
        padded(FileKind::DESCRIPTOR.bytes_max()).unwrap();
        assert_eq!(load_card(&path).unwrap(), card);
        padded(FileKind::DESCRIPTOR.bytes_max() + 1).unwrap();
        let error = load_card(&path).unwrap_err();
        assert!(error.to_string().contains(&FileKind::DESCRIPTOR.bytes_max().to_string()), "{error}");
    }
}
