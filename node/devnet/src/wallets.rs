//! The well-known test wallets that a devnet funds.

use quorate_types::Amount;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::ids::{Address, Word};
use serde::{Deserialize, Serialize};

/// The BIP-39 phrase from which Hardhat and anvil derive their accounts, on the path `m/44'/60'/0'/0/INDEX`.
pub(crate) const MNEMONIC: &str = "test test test test test test test test test test test junk";
/// The initial balance of each wallet. Ethereum tools show it as 10,000 ether.
pub(crate) const BALANCE: Amount = Amount(10_000 * 10_u128.pow(18));
/// The first 20 private keys of [`MNEMONIC`]. They are public knowledge.
const KEYS: [&str; 20] = [
    "0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80",
    "0x59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d",
    "0x5de4111afa1a4b94908f83103eb1f1706367c2e68ca870fc3fb9a804cdab365a",
    "0x7c852118294e51e653712a81e05800f419141751be58f605c371e15141b007a6",
    "0x47e179ec197488593b187f80a00eb0da91f1b9d0b13f8733639f19c30a34926a",
    "0x8b3a350cf5c34c9194ca85829a2df0ec3153be0318b5e2d3348e872092edffba",
    "0x92db14e403b83dfe3df233f83dfa3a0d7096f21ca9b0d6d6b8d88b2b4ec1564e",
    "0x4bbbf85ce3377467afe5d46f804f221813b2bb87f24d81f60f1fcdbf7cbf4356",
    "0xdbda1821b80551c9d65939329250298aa3472ba22feea921c0cf5d620ea67b97",
    "0x2a871d0798f97d79848a013d4936a73bf4cc922c825d33c1cf7073dff6d409c6",
    "0xf214f2b2cd398c806f84e317254e0f0b801d0643303237d97a22a48e01628897",
    "0x701b615bbdfb9de65240bc28bd21bbc0d996645a3dd57e7b12bc2bdf6f192c82",
    "0xa267530f49f8280200edf313ee7af6b827f2a8bce2897751d06a843f644967b1",
    "0x47c99abed3324a2707c28affff1267e45918ec8c3f20b8aa892e8b065d2942dd",
    "0xc526ee95bf44d8fc405a158bb884d9d1238d99f0612e9f33d006bb0789009aaa",
    "0x8166f546bab6da521a8369cab06c5d2b9e46670292d85c875ee9ec20e84ffb61",
    "0xea6c44ac03bff858b476bba40716402b03e41b8e97e276d1baec7c37d42484a0",
    "0x689af8efa8c651a91ad287602527f3af2fe9f6501a7ac4b061667b5a93e037fd",
    "0xde9be858da4a475276426320d5e9262ecfc3ba460bfac56360bfa6c4c28b4ee0",
    "0xdf57089febbacf7ba0bc227dafbffa9fc08a93fdc68e1e42411a14efcf23656e",
];

/// A funded Ethereum account of a devnet. Its key is public knowledge, so it must never hold anything of value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Wallet {
    /// The Ethereum address.
    pub address: Address,
    /// The secp256k1 private key.
    pub private_key: Word,
}

/// Returns the wallets in the order in which Hardhat and anvil list them.
pub(crate) fn all() -> impl Iterator<Item = Wallet> {
    KEYS.iter().filter_map(|key| {
        let private_key: Word = key.parse().ok()?;
        Some(Wallet { address: Secp256k1Key::from_bytes(&private_key.0)?.address(), private_key })
    })
}

#[test]
fn the_wallets_are_those_of_hardhat() {
    let addresses: Vec<_> = all().map(|wallet| wallet.address.checksummed()).collect();
    assert_eq!(addresses.len(), KEYS.len());
    assert_eq!(addresses[0], "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266");
    assert_eq!(addresses[19], "0x8626f6940E2eb28930eFb4CeF49B2d1F2C9C1199");
}
