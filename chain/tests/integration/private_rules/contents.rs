//! Tests of a private record's contents, their hashes and the disclosure of chosen fields (P4, P26).

use crate::private_rules::steps::tagged_hash;
use quorate_types::codec::{Bytes, List, decode, encode};
use quorate_types::merkle;
use quorate_types::private::{Contents, ContentsError, Field, OpenedField, Opening};

const SEED: [u8; 32] = [7; 32];
const FIELDS: [(&str, &str); 3] = [("Z", ""), ("amount", "120"), ("é", "yes")];

fn contents<N: AsRef<str>, V: AsRef<[u8]>>(fields: &[(N, V)]) -> Result<Contents, ContentsError> {
    let fields = fields.iter().map(|(name, value)| Field::new(name.as_ref(), value.as_ref().to_vec()));
    Contents::new(SEED, fields.collect::<Result<_, _>>()?)
}

#[test]
fn p4_the_digest_follows_from_the_salted_fields_in_the_order_of_their_names() {
    let leaf = |(index, (name, value)): (u32, (&str, &str))| {
        let salt = *blake3::keyed_hash(&SEED, &index.to_le_bytes()).as_bytes();
        tagged_hash("quorate/private-field/1", &(salt, name, value))
    };
    let leaves: Vec<_> = (0..).zip(FIELDS).map(leaf).collect();
    let digest = tagged_hash("quorate/private-contents/1", &(3_u32, merkle::root(&leaves)));
    let shuffled = contents(&[FIELDS[2], FIELDS[0], FIELDS[1]]).unwrap();
    assert_eq!(shuffled.digest().0, digest);
    assert_eq!(encode(&shuffled), encode(&(SEED, FIELDS.to_vec())));
    assert_eq!(shuffled.encoded_len(), encode(&shuffled).len());
    assert_ne!(Contents::new([8; 32], shuffled.fields().to_vec()).unwrap().digest().0, digest);
}

#[test]
fn p4_unsorted_or_repeated_fields_do_not_decode() {
    let decodes = |fields: &[(&str, &str)]| decode::<Contents>(&encode(&(SEED, fields))).is_ok();
    assert!(decodes(&FIELDS));
    assert!(!decodes(&[FIELDS[1], FIELDS[0]]) && !decodes(&[FIELDS[1], FIELDS[1]]) && !decodes(&[]));
    assert_eq!(contents(&[("a", "1"), ("a", "2")]), Err(ContentsError::Duplicate));
}

#[test]
fn p4_a_record_has_up_to_256_fields_with_names_of_64_bytes() {
    let numbered =
        |count: usize| contents(&Vec::from_iter((0..count).map(|index| (format!("{index:064}"), ""))));
    assert_eq!(decode(&encode(&numbered(256).unwrap())), Ok(numbered(256).unwrap()));
    assert_eq!(numbered(257), Err(ContentsError::Count(257)));
    assert_eq!(numbered(0), Err(ContentsError::Count(0)));
    assert_eq!(contents(&[("n".repeat(65), "")]), Err(ContentsError::Name));
}

#[test]
fn p4_encoded_contents_have_at_most_4_mib() {
    let fields = |bytes: usize| [("a", vec![1; 1_000]), ("b", vec![2; bytes - 1_000 - 36 - 2 * 9])];
    let largest = fields(4 << 20);
    let larger = fields((4 << 20) + 1);
    assert_eq!(encode(&contents(&largest).unwrap()).len(), 4 << 20);
    assert!(decode::<Contents>(&encode(&(SEED, &largest[..]))).is_ok());
    assert_eq!(contents(&larger), Err(ContentsError::TooLarge((4 << 20) + 1)));
    assert!(decode::<Contents>(&encode(&(SEED, &larger[..]))).is_err());
}

#[test]
fn p26_an_opening_proves_the_chosen_fields_and_no_changed_one() {
    let record = contents(&FIELDS).unwrap();
    let opening = record.open(|name| name != "Z").unwrap();
    assert_eq!((opening.digest(), opening.fields.len()), (Some(record.digest()), 2));
    assert!(record.open(|_| false).is_none());
    let changes: [fn(&mut Vec<OpenedField>); 5] = [
        |fields| fields[0].field.value = Bytes::new(b"121".to_vec()).unwrap(),
        |fields| fields[0].field.name = fields[1].field.name.clone(),
        |fields| fields[0].salt[0] ^= 1,
        |fields| fields.swap(0, 1),
        |fields| fields[1] = fields[0].clone(),
    ];
    for (case, change) in changes.into_iter().enumerate() {
        let mut fields = opening.fields.to_vec();
        change(&mut fields);
        assert_eq!(
            Opening { fields: List::new(fields).unwrap(), ..opening.clone() }.digest(),
            None,
            "case {case}"
        );
    }
    assert_eq!(Opening { count: 4, ..opening }.digest(), None);
}

#[test]
fn debug_output_shows_no_name_value_or_seed() {
    let record = contents(&FIELDS).unwrap();
    let opening = record.open(|_| true).unwrap();
    let shown = format!("{record:?} {:?} {opening:?} {:?}", record.fields()[1], opening.fields[1]);
    assert_eq!(shown, "Contents { .. } Field { .. } Opening { .. } OpenedField { .. }");
}
