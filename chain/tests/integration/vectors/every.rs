//! A macro that lists one value of every variant of an enum.

/// Defines a function that returns one value of every variant. A variant without a value does not
/// compile. The variants after `since_version_3` have their golden bytes in
/// `chain/evm/tests/contracts/encoding.rs` and `chain/tests/integration/private_rules/encoding.rs`.
macro_rules! every {
    ($(#[$doc:meta])* $name:ident: $enum:ident { $($variant:ident $fields:tt)* } $(since_version_3 $($later:ident)*)?) => {
        $(#[$doc])*
        pub(crate) fn $name() -> Vec<$enum> {
            let listed = |value: &$enum| match value {
                $($enum::$variant { .. } => (),)*
                $($($enum::$later { .. } => (),)*)?
            };
            let all = vec![$($enum::$variant $fields,)*];
            all.iter().for_each(listed);
            all
        }
    };
}

pub(crate) use every;
