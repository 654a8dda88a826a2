//! Decides which asset a row of a payment file pays. `--asset`, the header, the asset column and the amount must all agree.
//!
//! In a nested `Result`, the outer error is a failed request to the node, and the inner one is a problem of the row.

use super::currency_names::symbols_of;
use super::text::excerpt;
use crate::amounts::{AssetArg, Unit, Units};
use crate::error::{Error, reject};
use crate::session::Session;
use quorate_types::{AccountId, AssetId};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum number of different asset names in one file that are looked up.
pub(super) const ASSET_NAMES_MAX: usize = 64;

/// An asset that a file pays.
#[derive(Clone, Debug)]
pub(super) struct Currency {
    pub(super) id: AssetId,
    pub(super) unit: Unit,
}

impl Currency {
    /// Looks up an asset. An [`Error::Usage`] or [`Error::UnusedSymbol`] says why the name does not select one.
    pub(super) fn find(session: &Session, name: &AssetArg, payer: AccountId) -> Result<Self, Error> {
        let units = Units::of(session)?;
        let id = units.paid_asset(name, payer)?;
        match units.unit(id)? {
            Some(unit) => Ok(Self { id, unit }),
            None => reject(format!("there is no asset {id}. List the assets with: quorate query assets")),
        }
    }

    pub(super) fn has_name(&self, name: &str) -> bool {
        let is_symbol = |text: &str| text.eq_ignore_ascii_case(&self.unit.symbol);
        is_symbol(name)
            || symbols_of(name).iter().any(|symbol| is_symbol(symbol))
            || name.parse() == Ok(self.id)
    }
}

/// The assets that the rows of a file can name.
pub(super) struct Currencies<'a> {
    /// The assets of `--asset`. If there are any, no other is paid.
    given: Vec<Currency>,
    find: &'a dyn Fn(&AssetArg) -> Result<Currency, Error>,
    /// The asset of each name that has been looked up, or the reason why there is none.
    found: BTreeMap<String, Result<Currency, String>>,
    /// The names in `found` that no asset has.
    unused: BTreeSet<String>,
}

impl<'a> Currencies<'a> {
    pub(super) fn new(
        given: &[AssetArg],
        find: &'a dyn Fn(&AssetArg) -> Result<Currency, Error>,
    ) -> Result<Self, Error> {
        let given = given.iter().map(find).collect::<Result<_, _>>()?;
        Ok(Self { given, find, found: BTreeMap::new(), unused: BTreeSet::new() })
    }

    /// Returns the asset that has all of a row's names, or the row's problem. It fails only if a lookup does.
    pub(super) fn of_row(&mut self, names: &[&str]) -> Result<Result<Currency, String>, Error> {
        let candidates = match names.first() {
            Some(name) if self.given.is_empty() => match self.look_up(name)? {
                Ok(currency) => vec![currency],
                Err(problem) => return Ok(Err(problem)),
            },
            _ => self.given.clone(),
        };
        let mut fitting =
            candidates.iter().filter(|currency| names.iter().all(|name| currency.has_name(name)));
        Ok(match (fitting.next(), fitting.next()) {
            (Some(currency), None) => Ok(currency.clone()),
            (None, _) if !candidates.is_empty() => {
                let names: Vec<_> = names.iter().map(|name| excerpt(name)).collect();
                let symbols: Vec<_> =
                    candidates.iter().map(|currency| currency.unit.symbol.as_str()).collect();
                Err(format!(
                    "the amount is marked {}, but the asset is {}",
                    names.join(" and "),
                    symbols.join(" or ")
                ))
            }
            _ => Err("the asset is not named. Pass one --asset, or add a column \"asset\"".to_owned()),
        })
    }

    /// Checks whether the chain may have an asset with this symbol. It may also have several.
    pub(super) fn may_exist(&mut self, symbol: &str) -> Result<bool, Error> {
        Ok(self.look_up(symbol)?.is_ok() || !self.unused.contains(symbol))
    }

    /// Returns the asset with this name, or the reason why there is none. It fails only if a lookup does.
    fn look_up(&mut self, name: &str) -> Result<Result<Currency, String>, Error> {
        if let Some(found) = self.found.get(name) {
            return Ok(found.clone());
        }
        if self.found.len() == ASSET_NAMES_MAX {
            return Ok(Err(format!("the file names more than {ASSET_NAMES_MAX} assets")));
        }
        let argument = match symbols_of(name) {
            [] => name.parse().map_err(|cause| format!("the asset {} is {cause}", excerpt(name))),
            [symbol] => symbol.parse(),
            _ => Err(format!("several currencies have the sign {name}. Pass --asset")),
        };
        let found = match argument.map_err(Error::Usage).and_then(|argument| (self.find)(&argument)) {
            Ok(currency) => Ok(currency),
            Err(Error::Usage(problem)) => Err(problem),
            Err(error @ Error::UnusedSymbol(_)) => {
                self.unused.insert(name.to_owned());
                Err(error.to_string())
            }
            Err(error) => return Err(error),
        };
        self.found.insert(name.to_owned(), found.clone());
        Ok(found)
    }
}
