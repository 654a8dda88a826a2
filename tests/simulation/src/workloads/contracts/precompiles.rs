//! One small, valid call of each precompile, with the output that its specification gives.

use crate::Result;
use quorate_types::Word;
use quorate_types::crypto::ecdsa::{P256Key, Secp256k1Key};
use ring::digest::{SHA256, digest};

/// The address of the precompile that returns its input.
pub(super) const IDENTITY: u128 = 4;

/// The generator of BN254, doubled.
const BN_DOUBLE: &str = "030644e72e131a029b85045b68181585d97816a916871ca8d3c208c16d87cfd3\
                         15ed738c0e0a7c92e7845f96b2ae9c0a68a6a449e3538fc7ff3ebf7a5a18a2c4";
const P256_GENERATOR: &str = "6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296\
                              4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5";
const RIPEMD_OF_ABC: &str = "0000000000000000000000008eb208f7e05d987a9b044a8e98c6b087f15a0bfc";
/// The first state of BLAKE2b-512.
const BLAKE_STATE: &str = "48c9bdf267e6096a3ba7ca8485ae67bb2bf894fe72f36e3cf1361d5f3af54fa5\
                           d182e6ad7f520e511f6c3e2b8c68059b6bbd41fbabd9831f79217e1319cde05b";
const BLAKE_OF_ABC: &str = "ba80a53f981c4d0d6a2797b69f12f6e94c212f14685ac4b74b12bb6fdbffa2d1\
                            7d87c5392aab792dc252d5de4533cc9518d38aa8dbf1925ab92386edd4009923";
const BLS_ORDER: &str = "73eda753299d7d483339d80809a1d80553bda402fffe5bfeffffffff00000001";
const G1: &[&str] = &[
    "17f1d3a73197d7942695638c4fa9ac0fc3688c4f9774b905a14e3a3f171bac586c55e83ff97a1aeffb3af00adb22c6bb",
    "08b3f481e3aaa0f1a09e30ed741d8ae4fcf5e095d5d00af600db18cb2c04b3edd03cc744a2888ae40caa232946c5e7e1",
];
const G2: &[&str] = &[
    "024aa2b2f08f0a91260805272dc51051c6e47ad4fa403b02b4510b647ae3d1770bac0326a805bbefd48056c8c121bdb8",
    "13e02b6052719f607dacd3a088274f65596bd0d09920b61ab5da61bbdc7f5049334cf11213945d57e5ac7d055d042b7e",
    "0ce5d527727d6e118cc9cdc6da2e351aadfd9baa8cbdd3a76d429a695160d12c923ac9cc3baca289e193548608b82801",
    "0606c4a02ea734cc32acd2b02bc28b99cb3e287e85a763af267492ab572e99ab3f370d275cec1da1aaa9075ff05f79be",
];
/// The first test vector of EIP-2537 for the map to G1, as the field element and then the point.
const MAP_TO_G1: &[&str] = &[
    "156c8a6a2c184569d69a76be144b5cdc5141d2d2ca4fe341f011e25e3969c55ad9e9b9ce2eb833c81a908e5fa4ac5f03",
    "184bb665c37ff561a89ec2122dd343f20e0f4cbcaec84e3c3052ea81d1834e192c426074b02ed3dca4e7676ce4ce48ba",
    "04407b8d35af4dacc809927071fc0405218f1401a6d15af775810e4e460064bcc9468beeba82fdc751be70476c888bf3",
];
/// The first test vector of EIP-2537 for the map to G2, as the two field elements and then the point.
const MAP_TO_G2: &[&str] = &[
    "07355d25caf6e7f2f0cb2812ca0e513bd026ed09dda65b177500fa31714e09ea0ded3a078b526bed3307f804d4b93b04",
    "02829ce3c021339ccb5caf3e187f6370e1e2a311dec9b75363117063ab2015603ff52c3d3b98f19c2f65575e99e8b78c",
    "00e7f4568a82b4b7dc1f14c6aaa055edf51502319c723c4dc2688c7fe5944c213f510328082396515734b6612c4e7bb7",
    "126b855e9e69b1f691f816e48ac6977664d24d99f8724868a184186469ddfd4617367e94527d4b74fc86413483afb35b",
    "0caead0fd7b6176c01436833c79d305c78be307da5f6af6c133c47311def6ff1e0babf57a0fb5539fce7ee12407b0a42",
    "1498aadcf7ae2b345243e281ae076df6de84455d766ab6fcdaad71fab60abb2e8b980a440043cd305db09d283c895e3d",
];

/// A call of a precompile.
#[derive(Clone)]
pub(super) struct Example {
    pub(super) address: u128,
    pub(super) input: Vec<u8>,
    pub(super) output: Vec<u8>,
}

/// Returns an example for every precompile except [`IDENTITY`].
pub(super) fn examples() -> Result<Vec<Example>> {
    let g1 = field_elements(G1)?;
    let g2 = field_elements(G2)?;
    let bn = words(&[1, 2]);
    let bn_double = hex::decode(BN_DOUBLE)?;
    // The point at infinity consists of zeros, and adding a multiple of it changes nothing.
    let sum = |point: &[u8]| [point, &vec![0; point.len()]].concat();
    let products = |point: &[u8]| [point, &words(&[1]), &vec![0; point.len()], &words(&[7])].concat();
    let abc = b"abc".to_vec();
    let blake = [&[0, 0, 0, 12], &*hex::decode(BLAKE_STATE)?, &abc, &[0; 125], &3_u128.to_le_bytes(), &[1]];
    let mut examples = vec![
        (2, abc.clone(), digest(&SHA256, &abc).as_ref().to_vec()),
        (3, abc.clone(), hex::decode(RIPEMD_OF_ABC)?),
        (5, [words(&[1, 1, 1]), vec![3, 5, 100]].concat(), vec![43]),
        (6, bn.repeat(2), bn_double.clone()),
        (7, [bn.clone(), words(&[2])].concat(), bn_double),
        (8, [bn, vec![0; 128]].concat(), words(&[1])),
        (9, blake.concat(), hex::decode(BLAKE_OF_ABC)?),
        (0x0a, zero_polynomial(), [words(&[4096]), hex::decode(BLS_ORDER)?].concat()),
        (0x0b, sum(&g1), g1.clone()),
        (0x0c, products(&g1), g1.clone()),
        (0x0d, sum(&g2), g2.clone()),
        (0x0e, products(&g2), g2.clone()),
        (0x0f, [g1, g2].concat(), words(&[0])),
        (0x10, field_elements(&MAP_TO_G1[..1])?, field_elements(&MAP_TO_G1[1..])?),
        (0x11, field_elements(&MAP_TO_G2[..2])?, field_elements(&MAP_TO_G2[2..])?),
    ];
    let hash = Word::keccak(&abc);
    let one = Word::from(1).0;
    let key = Secp256k1Key::from_bytes(&one).ok_or("1 is no secp256k1 key")?;
    let (r, s, parity) = key.sign(hash);
    let v = Word::from(27 + u128::from(parity));
    examples.push((1, [hash.0, v.0, r.0, s.0].concat(), Word::from(key.address()).0.to_vec()));
    let (r, s) = P256Key::from_bytes(&one).ok_or("1 is no P-256 key")?.sign(hash);
    examples.push((0x100, [[hash.0, r.0, s.0].concat(), hex::decode(P256_GENERATOR)?].concat(), words(&[1])));
    Ok(examples.into_iter().map(|(address, input, output)| Example { address, input, output }).collect())
}

/// Returns the KZG proof that the zero polynomial has the value 0 at 5. It and the commitment are the point at infinity.
fn zero_polynomial() -> Vec<u8> {
    let infinity = [&[0xc0][..], &[0; 47]].concat();
    [&[1], &digest(&SHA256, &infinity).as_ref()[1..], &words(&[5, 0]), &infinity, &infinity].concat()
}

pub(super) fn words(numbers: &[u128]) -> Vec<u8> {
    numbers.iter().flat_map(|number| Word::from(*number).0).collect()
}

fn field_elements(elements: &[&str]) -> Result<Vec<u8>> {
    Ok(hex::decode(elements.iter().map(|element| format!("{element:0>128}")).collect::<Vec<_>>().concat())?)
}
