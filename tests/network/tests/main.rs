//! Tests with real processes: validators run the real binary on this machine.
//!
//! | File | Contents |
//! | --- | --- |
//! | `program.rs` | finds the binary, runs it, waits for conditions |
//! | `devnet.rs` | a devnet in a temporary directory, which stops its processes on drop |
//! | `nodes.rs` | single `quorate node` processes |
//! | `wallet.rs` | accounts that sign |
//! | `evm.rs` | Ethereum wallets and handwritten contracts |
//! | `proof.rs` | verifies blocks offline, with only the genesis document and `quorate-chain` |
//! | `chain.rs` | compares and verifies the responses of several nodes |
//! | `browser.rs` | headless Chromium or Firefox, for `explorer.rs` |
//! | `light.rs` | genuine and forged proofs around a validator set change, and the commands that check them |
//! | `private_data/` | the acceptance checks of private data, on observers with vaults |
//! | `narrow_rights/` | tries every route with tokens that are limited to some accounts |
//! | `manual.rs` | runs the Rust examples of the manual |
//! | `stored_releases.rs` `release_upgrade.rs` | the data of each release, and a rolling upgrade from the previous one |
//! | `load.rs` | clients that send until the nodes are killed |
//! | All others | the tests |
//!
//! Within one test process the devnets run one at a time. `tests/run` starts a process for each test, and runs a few of
//! them side by side. `QUORATE_PROGRAM` names the binary to test. The default is the one built beside these tests.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test program")]

mod agreement;
mod api;
mod api_cases;
mod approvals;
mod artifacts;
mod audit;
mod bases;
mod bench;
mod browser;
mod chain;
mod command_checks;
mod consent;
mod contract_abi;
mod contract_load;
mod contract_setup;
mod contract_upgrade;
mod crashes;
mod decisions;
mod devnet;
mod disclosures;
mod disks;
mod ethereum_limits;
mod evm;
mod explorer;
mod external_identity;
mod files;
mod health_reports;
mod instructions;
mod keep;
mod last_blocks;
mod light;
mod load;
mod manual;
mod monitoring;
mod narrow_rights;
mod nodes;
mod payments;
mod private_api;
mod private_commands;
mod private_data;
mod program;
mod proof;
mod recovery;
mod refusals;
mod rejections;
mod release_upgrade;
mod reload;
mod required_credentials;
mod seats;
mod service_lifecycle;
mod services;
mod signer;
mod statements;
mod stored_releases;
mod succession;
mod tools;
mod version4;
mod version4_books;
mod version4_claims;
mod version4_commands;
mod version4_proofs;
mod version4_shell;
mod wallet;
mod way;
