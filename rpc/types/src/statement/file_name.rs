//! The name under which a statement is downloaded.

use super::StatementOf;
use quorate_types::AssetId;

impl StatementOf {
    /// Returns a file name without an extension, with the account, the asset and the period. Symbols are not unique, so an issued
    /// asset is also named by the start of its id.
    #[must_use]
    pub fn file_stem(&self, symbol: &str) -> String {
        let mut parts = vec!["statement".to_owned(), format!("{:.16}", self.address.bech32m())];
        parts.push(symbol.chars().filter(char::is_ascii_alphanumeric).collect());
        parts.extend(
            self.asset.filter(|id| *id != AssetId::NATIVE).map(|id| format!("{:.8}", id.to_string())),
        );
        parts.extend(
            [self.from, self.to].into_iter().flatten().map(|time| format!("{:.10}", time.to_string())),
        );
        parts.retain(|part| !part.is_empty());
        parts.join("-")
    }
}
