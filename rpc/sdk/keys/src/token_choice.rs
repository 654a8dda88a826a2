//! Chooses a PKCS#11 token by its label or serial number, for the program and for every SDK.

use crate::KeyError;

/// Returns the index of the only token whose label is `name`, or whose serial number `name` gives as `serial=NUMBER`.
/// `slots` has the label and the serial number of each slot's token, without padding.
///
/// # Errors
/// Fails if no token or several match, because a PIN that goes to the wrong token counts towards locking it.
pub fn choose_token(name: &str, slots: &[(&str, &str)]) -> Result<usize, KeyError> {
    let is_named =
        |(label, serial): (&str, &str)| label == name || name.strip_prefix("serial=") == Some(serial);
    let mut found: Vec<_> = slots.iter().enumerate().filter(|(_, token)| is_named(**token)).collect();
    // One token can appear in several slots. The labels must match too, because a smart card has a slot for each of its PINs.
    found.dedup_by(|(_, one), (_, other)| one == other && !one.1.is_empty());
    match found[..] {
        [] => Err(KeyError("there is no token with this label or serial number".to_owned())),
        [(index, _)] => Ok(index),
        _ => {
            let serials: Vec<_> = found.iter().map(|(_, (_, serial))| format!("serial={serial}")).collect();
            Err(KeyError(format!(
                "several tokens have this label, so the PIN was not tried. In place of the label, use {}",
                serials.join(" or ")
            )))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_slots_show_one_token_only_with_the_same_label_and_serial_number() {
        assert_eq!(choose_token("bank", &[("other", "6"), ("bank", "7"), ("bank", "7")]), Ok(1));
        assert_eq!(choose_token("serial=8", &[("bank", "7"), ("bank", "8")]), Ok(1));
        let refusal = |name, slots| choose_token(name, slots).unwrap_err().0;
        assert!(refusal("bank", &[("bank", "7"), ("bank", "8")]).ends_with("serial=7 or serial=8"));
        assert!(refusal("bank", &[("bank", ""), ("bank", "")]).starts_with("several"));
        assert!(refusal("serial=7", &[("user PIN", "7"), ("signature PIN", "7")]).starts_with("several"));
        assert!(refusal("7", &[("bank", "7")]).starts_with("there is no token"));
    }
}
