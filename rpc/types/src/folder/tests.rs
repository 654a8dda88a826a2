use super::*;
use quorate_types::codec::List;
use quorate_types::{Height, TimestampMs};

fn child(name: &str, inode: u64) -> Child {
    Child { name: Name::new(name).unwrap(), inode: InodeNumber(inode), kind: Kind::Link }
}

fn names(children: Vec<Child>) -> Vec<u8> {
    encode(&Bucket::Names(List::new(children).unwrap()))
}

#[test]
fn golden_bytes() {
    let hex_of = |key: Key| hex::encode(&*key.bytes());
    let inode = InodeNumber(0x0102);
    assert_eq!(hex_of(Key::Mark), "66");
    assert_eq!(hex_of(Key::Inode(inode)), "690201000000000000");
    assert_eq!(hex_of(Key::Bucket(inode, 5)), "64020100000000000005000000");
    assert_eq!(hex_of(Key::Loose(7)), "6c07");
    let piece = Piece { generation: 3, digest: Digest([9; 32]) };
    assert_eq!(hex_of(piece.as_chunk(inode, 4)), "630201000000000000030000000000000004000000");
    assert_eq!(hex_of(piece.as_list(inode, 4)), "630201000000000000030000000000000004000080");
    assert_eq!(hex::encode(names(vec![child("a", 2)])), "00010000000100000061020000000000000002");
    assert_eq!(encode(&Bucket::Split), [1]);
    let pieces = List::new(vec![piece]).unwrap();
    let contents = Contents { generation: 3, size: 5, digest: Digest([8; 32]), plain_size: None, pieces };
    let file =
        Inode { contents, contents_height: Some(Height(6)), ..Inode::new(Kind::File, 0o644, TimestampMs(7)) };
    let expected = [
        "00a4010100000000000000070000000000000000010600000000000000",
        "03000000000000000500000000000000",
        &"08".repeat(32),
        "00010000000300000000000000",
        &"09".repeat(32),
        "00000000",
    ];
    assert_eq!(hex::encode(encode(&file)), expected.concat());
    assert_eq!(Inode::from_bytes(&encode(&file)), Some(file));
    let bits = digest(b"\x02\x01\0\0\0\0\0\0a").0;
    let halves = [1, 2, 256].map(|bucket| child("a", 2).name.half(inode, bucket));
    assert_eq!(
        halves,
        [2 + u32::from(bits[0] & 1), 4 + u32::from(bits[0] >> 1 & 1), 512 + u32::from(bits[1] & 1)]
    );
}

#[test]
fn a_writer_gets_no_name_past_a_reader_that_leaves_the_folder() {
    assert!(Name::new(&"x".repeat(FILE_NAME_BYTES_MAX)).is_some());
    for bad in ["", ".", "..", "a/b", "a\0", "a\nb", &"x".repeat(FILE_NAME_BYTES_MAX + 1)] {
        assert_eq!(Name::new(bad), None, "{bad:?}");
        let forged = encode(&(0u8, vec![(bad, 2u64, 0u8)]));
        assert_eq!(Bucket::from_bytes(1, &forged), None, "{bad:?}");
    }
    assert!(Bucket::from_bytes(1, &encode(&(0u8, vec![("good", 2u64, 0u8)]))).is_some());
    for bad in [vec![child("b", 2), child("a", 3)], vec![child("a", 2), child("a", 3)], vec![child("a", 1)]] {
        assert_eq!(Bucket::from_bytes(1, &names(bad)), None);
    }
}

#[test]
fn buckets_and_paths_have_a_longest_and_a_deepest() {
    let many = |count| names((0..count).map(|number| child(&format!("{number:0243}"), 2)).collect());
    assert_eq!(many(32).len(), BUCKET_BYTES_MAX + 5);
    assert!(Bucket::from_bytes(1, &many(31)).is_some() && Bucket::from_bytes(1, &many(32)).is_none());
    let deepest = 1 << BUCKET_DEPTH_MAX;
    assert!(Bucket::from_bytes(deepest - 1, &[1]).is_some() && Bucket::from_bytes(deepest, &[1]).is_none());
    let path = |depth| FolderPath::try_from("/a".repeat(depth));
    assert_eq!(path(PATH_DEPTH_MAX).unwrap().names().len(), PATH_DEPTH_MAX);
    assert!(path(PATH_DEPTH_MAX + 1).unwrap_err().contains(&PATH_DEPTH_MAX.to_string()));
}

#[test]
fn sizes_and_pieces_must_go_together() {
    let piece = Piece { generation: 3, digest: Digest([9; 32]) };
    let of = |size: u64, pieces| Contents {
        size,
        pieces: List::new(vec![piece; pieces]).unwrap(),
        ..Contents::default()
    };
    let chunk = CHUNK_BYTES as u64;
    for (size, pieces) in [(0, 0), (1, 1), (32 * chunk, 32), (32 * chunk + 1, 1), (FILE_BYTES_MAX, 14)] {
        assert!(of(size, pieces).is_sound() && !of(size, (pieces + 1) % 33).is_sound(), "{size}");
    }
    assert!(!of(FILE_BYTES_MAX + 1, 14).is_sound() && !of(u64::MAX, 14).is_sound());
    let two_lists = of(351 * chunk, 2);
    assert!(two_lists.listed(1, &encode(&vec![piece])).is_some());
    assert!(two_lists.listed(0, &encode(&vec![piece])).is_none());
}
