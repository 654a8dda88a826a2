//! The options that name the files of ABIs and storage layouts.

use crate::error::CliError;
use clap::Args;
use quorate_abi::Abi;
use quorate_abi::storage::Layout;
use quorate_procedures::abi_files;
use std::path::PathBuf;

#[derive(Debug, Default, Args)]
pub(crate) struct AbiFiles {
    /// A contract's ABI as JSON, as an artifact of Hardhat or Foundry, or as one signature per line. Repeat the option
    /// for further contracts. Linked assets need none.
    #[arg(long = "abi", value_name = "FILE")]
    pub(super) abis: Vec<PathBuf>,
}

#[derive(Debug, Default, Args)]
pub(crate) struct LayoutFile {
    /// The contract's storage layout, from `forge inspect CONTRACT storageLayout --json` or solc's `storageLayout`
    /// output. Linked assets need none.
    #[arg(long, value_name = "FILE")]
    layout: Option<PathBuf>,
    /// The contract's name, if the file of --layout has several, as Hardhat's build info does.
    #[arg(long, value_name = "NAME", requires = "layout")]
    contract: Option<String>,
}

impl AbiFiles {
    pub(super) const fn is_given(&self) -> bool {
        !self.abis.is_empty()
    }

    pub(super) fn read(&self) -> Result<Abi, CliError> {
        abi_files::abis(&self.abis)
    }
}

impl LayoutFile {
    pub(super) fn read(&self) -> Result<Option<Layout>, CliError> {
        self.layout.as_ref().map(|path| abi_files::layout(path, self.contract.as_deref())).transpose()
    }
}
