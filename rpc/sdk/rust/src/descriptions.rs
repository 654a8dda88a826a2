//! Looks up the symbols and decimals with which a transaction is described to its signers.

use crate::abi_calls::{Contract, ReadContractOptions};
use crate::client::Client;
use crate::contracts::not_linked;
use crate::error::{Error, ErrorKind};
use crate::holds::check_claim_is_alone;
use crate::mistakes::{do_not_sign, find_mistakes};
use quorate_abi::Abi;
use quorate_rpc_types::ascii_look_alikes;
use quorate_rpc_types::contract_calls::tokens_needing_a_link;
use quorate_rpc_types::contracts::{AnyAddress, EthereumAddress};
use quorate_rpc_types::description::{AssetLabel, Description, assets_of, tokens_of};
use quorate_rpc_types::state::Asset;
use quorate_rpc_types::transaction_file::TransactionFile;
use quorate_rpc_types::version_4::needs_version_4;
use quorate_types::codec::Text;
use quorate_types::state::asset_id;
use quorate_types::text::shown;
use quorate_types::{Address, AssetId};
use std::collections::BTreeSet;

impl Client {
    /// Describes a transaction file with the symbols and decimals of its assets and ERC-20 tokens. Unlike
    /// [`Self::review`], it does not check the file.
    ///
    /// # Errors
    /// Fails if no node gives a valid response.
    pub async fn describe(&self, file: &TransactionFile) -> Result<Description, Error> {
        // Each ledger asset has a reserved ERC-20 address, which works only once the issuer has linked the asset to it. All
        // other tokens are Solidity contracts.
        let (mut reserved, contracts): (BTreeSet<_>, BTreeSet<_>) =
            tokens_of(&file.body).into_iter().partition(|token| token.is_asset());
        let mut unlinked = tokens_needing_a_link(&file.body.instructions, |_| true);
        reserved.extend(&unlinked);
        let mut assets = assets_of(&file.body);
        for token in reserved {
            let view = self.possibly_stale(EthereumAddress::new(AnyAddress::Ethereum(token))).await?.value;
            if let Some(asset) = view.and_then(|view| view.asset) {
                assets.push(asset);
                unlinked.remove(&token);
            }
        }
        let labels = self.labels(assets).await?;
        let mut description = file.describe(Some(&labels));
        for label in &labels {
            description.warnings.extend(self.look_alike_warning(label).await?);
        }
        description.warnings.extend(unlinked.into_iter().map(|token| do_not_sign(&not_linked(token))));
        description.warnings.extend(find_mistakes(&file.body.instructions));
        match self.check_key_changes(&file.body).await {
            Err(error) if error.reason() == Some("weaker_keys") => {
                description.warnings.push(format!("Note that {error}."))
            }
            checked => checked?,
        }
        if needs_version_4(&file.body.instructions).is_some() {
            let checks = async {
                self.check_version(&file.body, Vec::new()).await?;
                // `find_mistakes` has already warned if the claim of a hold (an amount in escrow) shares the transaction
                // with other steps.
                if check_claim_is_alone(&file.body.instructions).is_ok() {
                    self.check_holds(&file.body).await?;
                }
                Ok::<_, Error>(())
            };
            match checks.await {
                Err(error) if error.kind() == ErrorKind::InvalidInput => {
                    description.warnings.push(do_not_sign(&error));
                }
                checked => checked?,
            }
        }
        for token in contracts {
            if let Some((symbol, decimals)) = self.reported_unit(token).await {
                description.add_reported_token(&file.body, token, &symbol, decimals);
            }
        }
        Ok(description)
    }

    /// Returns the labels of the assets that exist, for a transaction file. It fails as [`Self::state`] does.
    pub async fn labels(&self, assets: Vec<AssetId>) -> Result<Vec<AssetLabel>, Error> {
        let mut labels = Vec::new();
        for id in assets {
            labels.extend(self.possibly_stale(Asset::new(id)).await?.value.as_ref().and_then(AssetLabel::of));
        }
        Ok(labels)
    }

    /// Warns if an asset's issuer has another whose symbol differs only as `EURO` does from `EUR0`.
    pub(crate) async fn look_alike_warning(&self, label: &AssetLabel) -> Result<Option<String>, Error> {
        let twins: Vec<_> =
            ascii_look_alikes(&label.symbol).filter_map(|twin| Text::new(twin).ok()).collect();
        for twin in twins {
            if self.possibly_stale(Asset::new(asset_id(label.issuer, &twin))).await?.value.is_some() {
                return Ok(Some(format!(
                    "The issuer of {} also has the look-alike {}. Check that {} is the asset that you mean.",
                    shown(&label.symbol),
                    shown(&twin),
                    label.id()
                )));
            }
        }
        Ok(None)
    }

    /// Calls a contract for its symbol and decimals, which ERC-20 makes optional.
    async fn reported_unit(&self, token: Address) -> Option<(String, u8)> {
        let contract = Contract::new(token, Abi::asset().clone());
        let options = ReadContractOptions::default();
        let decimals = self.read_contract(&contract, "decimals", &[], options).await.ok()?.value();
        let symbol = self.read_contract(&contract, "symbol", &[], options).await.ok()?.value();
        Some((symbol.as_str()?.to_owned(), decimals.as_str()?.parse().ok()?))
    }
}
