//! The subcommands of `quorate tx` that each build one instruction.

use super::arguments::WeakerKeys;
use super::builder::StepBuilder;
use crate::amounts::AssetArg;
use crate::error::{Error, invalid_value, reject};
use crate::options::values::{account_id, payee};
use crate::reads::ask;
use crate::sdk::AcceptedRisks;
use crate::session::Session;
use clap::{Subcommand, ValueEnum};
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_bytes;
use quorate_rpc_client::types::amount::{Unit, WrittenAmount};
use quorate_rpc_client::types::payees::Payee;
use quorate_rpc_client::types::state::Account;
use quorate_types::codec::{Bytes, List, Text};
use quorate_types::crypto::check_registrable;
use quorate_types::instruction::Instruction;
use quorate_types::state::{AccountKey, AccountStatus, AssetRules, Roles};
use quorate_types::{AccountId, Address, Digest, OrganisationId, PublicKey};
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::str::FromStr;

#[derive(Debug, Subcommand)]
pub enum InstructionCommand {
    /// Transfer an amount of an asset to another account.
    #[command(visible_alias = "send")]
    Transfer {
        /// The address of the receiving account.
        #[arg(long, value_name = "ADDRESS", value_parser = payee)]
        to: Payee,
        /// The amount, such as "5.25 EUR" or "525 units".
        #[arg(long, value_name = "AMOUNT")]
        amount: WrittenAmount,
        /// The asset's id or symbol [default: the chain's only asset with the amount's symbol, or the native asset UNIT if
        /// there is no symbol].
        #[arg(long, value_name = "ID|SYMBOL")]
        asset: Option<AssetArg>,
        /// A public note for the receiver, of at most 256 bytes.
        #[arg(long, value_name = "TEXT")]
        memo: Option<String>,
    },
    /// Register an organisation (chain admins only).
    ///
    /// An organisation groups accounts under common admins and a shared quota.
    RegisterOrganisation {
        /// The organisation's id, which is an Ed25519 public key in hexadecimal, normally the identity key of its validator.
        #[arg(long, value_name = "ID")]
        organisation: OrganisationId,
        /// The display name of the organisation.
        #[arg(long, value_name = "TEXT")]
        name: String,
    },
    /// Freeze, close or reactivate an organisation (chain admins only).
    SetOrganisationStatus {
        /// The organisation's id, which is its public identity key.
        #[arg(long, value_name = "ID")]
        organisation: OrganisationId,
        /// The new status.
        #[arg(long)]
        status: Status,
    },
    /// Register a new account with its roles.
    RegisterAccount {
        /// The new account's address, as printed by `quorate keys account`, or a wallet's Ethereum address.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: AccountId,
        /// The id of the organisation to which the account belongs.
        #[arg(long, value_name = "ID")]
        organisation: Option<OrganisationId>,
        /// The account's roles, separated by commas: admin, issuer, member, auditor or deployer.
        #[arg(long = "role", value_name = "ROLE", value_delimiter = ',', default_value = "member", value_parser = role)]
        roles: Vec<Roles>,
    },
    /// Replace an account's keys, for multisig or key rotation.
    ///
    /// A transaction of the account is authorised when the weights of its signing keys add up to at least the
    /// threshold.
    SetKeys {
        /// The address of the account to change [default: the sending account].
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: Option<AccountId>,
        /// The name or address of a key that can sign for the account, with an optional weight (1 if
        /// omitted). Repeat the option for up to 16 keys. The list replaces all present keys.
        #[arg(long, value_name = "KEY[=WEIGHT]", required = true)]
        with: Vec<KeyArg>,
        /// The total weight of signatures that a transaction needs. You can omit it only to replace an account's single key.
        #[arg(long, value_name = "N")]
        threshold: Option<u16>,
        #[command(flatten)]
        weaker: WeakerKeys,
    },
    /// Replace an account's roles.
    SetRoles {
        /// The address of the account to change.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: AccountId,
        /// The account's complete new list of roles: admin, issuer, member, auditor or deployer. Without any
        /// role, the account cannot send transactions.
        #[arg(long = "role", value_name = "ROLE", value_delimiter = ',', value_parser = role)]
        roles: Vec<Roles>,
    },
    /// Assign an account to its first organisation.
    ///
    /// The account must not belong to an organisation yet. If it has ever sent a transaction, it must sign
    /// this one too. Only `quorate tx move-account` changes the organisation later, from protocol version 4.
    SetOrganisation {
        /// The address of the account to change.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: AccountId,
        /// The organisation's id, which is its public identity key.
        #[arg(long, value_name = "KEY")]
        organisation: OrganisationId,
    },
    /// Freeze, unfreeze or close an account.
    ///
    /// A frozen account can receive assets, but cannot send transactions. Closing is permanent, and requires
    /// that the account holds no assets.
    SetStatus {
        /// The address of the account to change [default: the sending account].
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        address: Option<AccountId>,
        /// The new status.
        #[arg(long)]
        status: Status,
    },
    /// Create an asset and print its id.
    ///
    /// The sending account needs the issuer role, and becomes the asset's issuer.
    CreateAsset {
        /// The asset's symbol, such as EUR, of at most 16 bytes.
        #[arg(long, value_name = "TEXT")]
        symbol: String,
        /// The number of decimal places with which amounts are displayed.
        #[arg(long, value_name = "N", default_value_t = 0)]
        decimals: u8,
        /// The initial supply, which the issuer receives, such as "1000.00".
        #[arg(long, value_name = "AMOUNT", default_value = "0")]
        supply: WrittenAmount,
        /// The maximum supply, in the same format as --supply [default: no maximum].
        #[arg(long, value_name = "AMOUNT")]
        supply_max: Option<WrittenAmount>,
        /// Allow the issuer to mint more of the asset later.
        #[arg(long)]
        mintable: bool,
        /// Allow holders to burn their own balances.
        #[arg(long)]
        burnable: bool,
        /// Allow the issuer to freeze individual holders.
        #[arg(long)]
        freezable: bool,
    },
    /// Mint more of an asset, as its issuer or with the power mint.
    Mint {
        /// The asset's id, its ERC-20 address or its symbol. A symbol selects only an asset that the sender has issued, so
        /// a delegate or a successor must give the id or the address.
        #[arg(long, value_name = "ASSET")]
        asset: AssetArg,
        /// The address of the receiving account.
        #[arg(long, value_name = "ADDRESS", value_parser = payee)]
        to: Payee,
        /// The amount, such as "5.25 EUR" or "525 units".
        #[arg(long, value_name = "AMOUNT")]
        amount: WrittenAmount,
    },
    /// Burn an amount of an asset that the sending account holds.
    Burn {
        /// The asset's id or symbol.
        #[arg(long, value_name = "ID|SYMBOL")]
        asset: AssetArg,
        /// The amount, such as "5.25 EUR" or "525 units".
        #[arg(long, value_name = "AMOUNT")]
        amount: WrittenAmount,
    },
    /// Block or unblock an account's transfers of one asset.
    FreezeHolder {
        /// The asset's id, its ERC-20 address or its symbol. A symbol selects only an asset that the sender has issued, so
        /// a delegate or a successor must give the id or the address.
        #[arg(long, value_name = "ASSET")]
        asset: AssetArg,
        /// The address of the account that holds the asset.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        holder: AccountId,
        /// Unfreeze the holder, so that it can send and receive the asset again.
        #[arg(long)]
        thaw: bool,
    },
    /// Write a data entry (a key and value stored on the ledger).
    Put {
        /// The data entry's key, at most 128 bytes.
        #[arg(long, value_name = "TEXT")]
        data_key: String,
        /// The data entry's value as text, at most 16 KiB.
        #[arg(long, value_name = "TEXT", required_unless_present = "file")]
        value: Option<String>,
        /// A file that contains the entry's value.
        #[arg(long, value_name = "FILE", conflicts_with = "value")]
        file: Option<PathBuf>,
        /// The address of the account whose namespace contains the entry [default: the sending account].
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        namespace: Option<AccountId>,
    },
    /// Delete a data entry.
    Delete {
        /// The data entry's key.
        #[arg(long, value_name = "TEXT")]
        data_key: String,
        /// The address of the account whose namespace contains the entry [default: the sending account].
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        namespace: Option<AccountId>,
    },
    /// Transfer the ownership of a data entry to another account.
    Give {
        /// The data entry's key.
        #[arg(long, value_name = "TEXT")]
        data_key: String,
        /// The address of the new owner.
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        to: AccountId,
        /// The address of the account whose namespace contains the entry [default: the sending account].
        #[arg(long, value_name = "ADDRESS", value_parser = account_id)]
        namespace: Option<AccountId>,
    },
    /// Timestamp a document by recording its hash on the ledger.
    ///
    /// The record proves that the sending account knew the document at that time. It contains the document's
    /// hash, size and metadata, but not its content.
    Anchor {
        /// The document, which is hashed with BLAKE3.
        file: PathBuf,
        /// Public text to store with the hash, of at most 1 KiB [default: the file's name].
        #[arg(long, value_name = "TEXT")]
        metadata: Option<String>,
    },
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub enum Status {
    /// Can send and receive.
    Active,
    /// Cannot send transactions, but can receive assets.
    Frozen,
    /// Cannot send transactions. A closed account cannot receive assets either, and cannot be reopened.
    Closed,
}

impl From<Status> for AccountStatus {
    fn from(status: Status) -> Self {
        match status {
            Status::Active => Self::Active,
            Status::Frozen => Self::Frozen,
            Status::Closed => Self::Closed,
        }
    }
}

/// An account key on the command line, in the form `KEY` or `KEY=WEIGHT`.
#[derive(Clone, Copy, Debug)]
pub struct KeyArg(AccountKey);

impl FromStr for KeyArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (key, weight) = text.split_once('=').unwrap_or((text, "1"));
        let invalid = |error: &dyn Display| format!("invalid public key: {error}");
        let key = if key.starts_with("0x") {
            PublicKey(key.parse::<Address>().map_err(|error| invalid(&error))?.account().0)
        } else if key.starts_with("quorate1") {
            PublicKey(key.parse::<AccountId>().map_err(|error| invalid(&error))?.0)
        } else {
            key.parse::<PublicKey>().map_err(|error| invalid(&error))?
        };
        let weight = weight.parse().map_err(|error| format!("invalid weight: {error}"))?;
        Ok(Self(AccountKey { key, weight }))
    }
}

fn role(name: &str) -> Result<Roles, String> {
    Roles::named(name).ok_or_else(|| "the roles are admin, issuer, member, auditor and deployer".to_owned())
}

fn all(roles: &[Roles]) -> Roles {
    roles.iter().fold(Roles::NONE, |all, role| all | *role)
}

/// Returns the threshold of an account whose single key is replaced by another. Any other change must state its threshold.
fn single_key_threshold(session: &Session, account: AccountId, new_keys: usize) -> Result<u16, Error> {
    let present = ask(&session.node, &Account::new(account))?.value;
    if new_keys == 1 && present.keys.len() <= 1 {
        return Ok(1);
    }
    reject(format!(
        "pass --threshold with the total weight of signatures that a transaction is to need. The account's threshold is now {}",
        present.threshold
    ))
}

impl InstructionCommand {
    pub(super) fn accepted_risks(&self) -> AcceptedRisks {
        match self {
            Self::SetKeys { weaker, .. } => weaker.accepted(),
            _ => AcceptedRisks::default(),
        }
    }

    #[allow(clippy::too_many_lines, reason = "one short arm for each instruction")]
    pub(super) fn instruction(&self, builder: &StepBuilder) -> Result<Instruction, Error> {
        let StepBuilder { session, units, sender, .. } = *builder;
        let key = |text: &str| Bytes::new(text.as_bytes().to_vec()).map_err(invalid_value("--data-key"));
        Ok(match *self {
            Self::Transfer { to, ref amount, ref asset, ref memo } => {
                let memo = Bytes::new(memo.clone().unwrap_or_default().into_bytes())
                    .map_err(invalid_value("--memo"))?;
                let (asset, amount) = units.read_payment(amount, asset.as_ref(), sender)?;
                Instruction::Transfer { to: session.payee(to)?, asset, amount, memo }
            }
            Self::RegisterOrganisation { organisation, ref name } => {
                if check_registrable(PublicKey(organisation.0)).is_err() {
                    return reject(
                        "--organisation is not a valid Ed25519 public key. Use the identity key of the organisation's \
                         validator, or the `public key` that `quorate keys account` prints",
                    );
                }
                let name = Text::new(name.as_str()).map_err(invalid_value("--name"))?;
                Instruction::RegisterOrganisation { organisation, name }
            }
            Self::SetOrganisationStatus { organisation, status } => {
                Instruction::SetOrganisationStatus { organisation, status: status.into() }
            }
            Self::RegisterAccount { address, organisation, ref roles } => {
                Instruction::RegisterAccount { account: address, organisation, roles: all(roles) }
            }
            Self::SetKeys { address, ref with, threshold, .. } => {
                let mut keys: Vec<_> = with.iter().map(|key| key.0).collect();
                keys.sort_unstable_by_key(|key| key.key);
                let keys = List::new(keys).map_err(invalid_value("--with"))?;
                let account = address.unwrap_or(sender);
                let threshold =
                    threshold.map_or_else(|| single_key_threshold(session, account, keys.len()), Ok)?;
                Instruction::SetAccountKeys { account, keys, threshold }
            }
            Self::SetRoles { address, ref roles } => {
                Instruction::SetAccountRoles { account: address, roles: all(roles) }
            }
            Self::SetOrganisation { address, organisation } => {
                Instruction::SetAccountOrganisation { account: address, organisation }
            }
            Self::SetStatus { address, status } => {
                Instruction::SetAccountStatus { account: address.unwrap_or(sender), status: status.into() }
            }
            Self::CreateAsset {
                ref symbol,
                decimals,
                ref supply,
                ref supply_max,
                mintable,
                burnable,
                freezable,
            } => {
                let rules = AssetRules { mint: mintable, burn: burnable, freeze: freezable };
                let unit = Unit::new(symbol, decimals);
                let symbol = Text::new(symbol.as_str()).map_err(invalid_value("--symbol"))?;
                let read = |amount: &WrittenAmount| amount.read(Some(&unit)).map_err(Error::Usage);
                let supply = read(supply)?;
                let supply_max = supply_max.as_ref().map(read).transpose()?;
                Instruction::CreateAsset { symbol, decimals, rules, supply_max, supply }
            }
            Self::Mint { ref asset, to, ref amount } => {
                let asset = asset.managed_by(sender, units)?;
                Instruction::Mint {
                    asset,
                    to: session.payee(to)?,
                    amount: units.read(amount, Some(asset), sender)?.1,
                }
            }
            Self::Burn { ref asset, ref amount } => {
                let (asset, amount) = units.read_payment(amount, Some(asset), sender)?;
                Instruction::Burn { asset, amount }
            }
            Self::FreezeHolder { ref asset, holder, thaw } => {
                let asset = asset.managed_by(sender, units)?;
                Instruction::FreezeHolder { asset, holder, frozen: !thaw }
            }
            Self::Put { ref data_key, ref value, ref file, namespace } => {
                let value = match file {
                    Some(path) => read_bytes(path, FileKind::DATA_VALUE)?,
                    None => value.clone().unwrap_or_default().into_bytes(),
                };
                let key = key(data_key)?;
                let value = Bytes::new(value).map_err(invalid_value("the data entry"))?;
                Instruction::PutData { namespace: namespace.unwrap_or(sender), key, value }
            }
            Self::Delete { ref data_key, namespace } => {
                Instruction::DeleteData { namespace: namespace.unwrap_or(sender), key: key(data_key)? }
            }
            Self::Give { ref data_key, to, namespace } => {
                Instruction::TransferData { namespace: namespace.unwrap_or(sender), key: key(data_key)?, to }
            }
            Self::Anchor { ref file, ref metadata } => anchor(file, metadata.clone())?,
        })
    }
}

/// Builds the instruction that timestamps a document. The file is hashed as a stream, because it may not fit
/// into memory.
fn anchor(path: &Path, metadata: Option<String>) -> Result<Instruction, Error> {
    let mut hasher = blake3::Hasher::new();
    let hashed = std::fs::File::open(path).and_then(|file| hasher.update_reader(file).map(|_| ()));
    hashed.map_err(Error::file("read", path))?;
    let name = || path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
    let metadata =
        Bytes::new(metadata.unwrap_or_else(name).into_bytes()).map_err(invalid_value("--metadata"))?;
    Ok(Instruction::AnchorDocument {
        digest: Digest(*hasher.finalize().as_bytes()),
        size: hasher.count(),
        metadata,
    })
}
