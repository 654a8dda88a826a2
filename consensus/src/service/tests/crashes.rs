//! Tests of a power loss during each storage write, with any subset of its entries written, and of
//! a lost vote log.

use super::net::Net;
use crate::service::storage::Key;
use crate::service::{Alarm, Error, Storage};
use quorate_types::codec::decode;

/// Runs a network in which one host loses power during its write number `put`, and then restarts.
/// The bit mask `kept` selects the entries of that write that survive.
fn survive(validator: u16, put: usize, kept: u64) -> bool {
    let mut net = Net::new(4);
    let disk = &mut net.host(validator).storage;
    disk.fails = Some((disk.puts + put, kept));
    for count in 0..6u8 {
        let at = (validator + 1 + u16::from(count) % 3) % 4;
        let ticket = net.submit(at, &[count]).unwrap();
        net.run_until(|net| net.replies.contains_key(&(at, ticket)));
    }
    let now = net.now();
    let stopped = matches!(net.host(validator).tick(now), Err(Error::Stopped));
    if stopped {
        assert!(matches!(net.host(validator).submit(now, b"x"), Err(Error::Stopped)));
        assert_eq!(net.host(validator).deadline(), None);
        net.crash(validator);
        net.start(validator).unwrap();
    }
    net.host(validator).storage.fails = None;
    net.submit(validator, b"last").unwrap();
    net.run_until_all_have(7);
    assert_eq!(net.operations(validator), net.operations((validator + 1) % 4));
    assert_eq!(net.alarms, []);
    stopped
}

#[test]
fn power_may_fail_at_every_put_with_any_part_done() {
    for validator in [0, 3] {
        let puts = (1..).take_while(|put| survive(validator, *put, 0)).count();
        assert!(puts > 10, "{puts}");
        for put in 1..=puts {
            for kept in [0b1, 0b10, 0b101, u64::MAX] {
                assert!(survive(validator, put, kept), "put {put}");
            }
        }
    }
}

#[test]
fn a_host_with_an_old_backup_notices_and_only_follows() {
    let mut net = Net::new(4);
    net.submit(0, b"a").unwrap();
    net.run_until_all_have(1);
    net.crash(3);
    let backup = net.disks[3].clone();
    net.start(3).unwrap();
    // The host completes its startup check, and votes again.
    net.run_ms(2_000);
    for operation in [b"b", b"c"] {
        net.submit(1, operation).unwrap();
        net.run_until_all_have(net.operations(0).len() + 1);
    }
    net.run_ms(2_000);
    net.crash(3);
    net.disks[3] = backup;
    net.start(3).unwrap();
    net.run_until(|net| {
        net.alarms.iter().any(|(validator, alarm)| matches!((validator, alarm), (3, Alarm::RecordLost(_))))
    });
    assert!(matches!(net.submit(3, b"x"), Err(Error::RecordLost)));
    net.submit(1, b"d").unwrap();
    net.run_until_all_have(4);
    assert_eq!(net.operations(3), net.operations(0), "it follows");
    net.crash(3);
    net.start(3).unwrap();
    assert!(matches!(net.submit(3, b"x"), Err(Error::RecordLost)), "and does not forget");
}

#[test]
fn records_are_written_anew_as_one_now_and_then() {
    let mut net = Net::new(1);
    let records = |net: &Net| {
        let disk = &net.hosts[0].as_ref().unwrap().storage;
        let keys = disk.keys().unwrap().into_iter().filter(|key| matches!(key, Key::Record(_)));
        keys.collect::<Vec<_>>()
    };
    let mut most = 0;
    let mut count = 0u32;
    while net.host(0).storage.get(Key::Record(0)).unwrap().is_some() {
        net.submit(0, &count.to_le_bytes()).unwrap();
        net.seen.clear();
        most = most.max(records(&net).len());
        count += 1;
    }
    let limit = usize::try_from(super::super::effects::SNAPSHOT_RECORDS).unwrap();
    assert!(most >= limit / 2 && most <= limit + 8, "{most}");
    assert!(records(&net).len() < 8, "{:?}", records(&net));
    net.crash(0);
    net.start(0).unwrap();
    net.submit(0, b"after").unwrap();
    net.run_until_all_have(count as usize + 1);
    assert_eq!(decode(&net.replies.last_key_value().unwrap().1.bytes), Ok(u64::from(count)));
}
