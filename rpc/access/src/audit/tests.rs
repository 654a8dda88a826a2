//! Tests of the audit log on a simulated disk: rotation, failures, power losses and tampering.

use super::chain::Chain;
use super::event::{Actor, Event};
use super::format::{Head, LINE_BYTES_MAX, Series};
use super::log::{AuditError, AuditLog};
use super::space::Space;
use super::verification::{FINDINGS_MAX, Finding, Report, verify, verify_files};
use quorate_journal::{Disk, MemDisk, PowerLoss};
use std::collections::BTreeMap;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use std::{fs, io};

const DIRECTORY: &str = "/audit";
/// A size limit that gives files of 4 KiB.
const SMALL_BYTES: u64 = 256 * 1024;
const SMALL: Space = Space::Rotate { bytes_max: SMALL_BYTES };

type Files = BTreeMap<String, Vec<u8>>;

fn files(disk: &MemDisk) -> Files {
    let read = |name: String| (name.clone(), disk.contents(&Path::new(DIRECTORY).join(name)).unwrap());
    disk.list(Path::new(DIRECTORY)).unwrap().into_iter().map(read).collect()
}

fn text(disk: &MemDisk) -> String {
    files(disk).values().map(|bytes| String::from_utf8_lossy(bytes).into_owned()).collect()
}

fn check(files: &Files, heads: &[Head]) -> Report {
    let names: Vec<_> = files.keys().cloned().collect();
    verify_files(&names, |name| Ok(files[name].as_slice()), heads)
}

fn kinds(findings: &[Finding]) -> Vec<&'static str> {
    findings.iter().map(|finding| finding.kind).collect()
}

fn name(number: u64) -> String {
    Series::Events.file_name(number)
}

/// Resumes the chain on a disk, whose last intact entry counts as the recorded head.
fn start(disk: &MemDisk) -> Chain {
    let recorded = check(&files(disk), &[]).heads.pop();
    let mut chain = Chain::new(Arc::new(disk.clone()), DIRECTORY.into(), Series::Events, SMALL);
    chain.resume(recorded).unwrap();
    chain
}

fn write(chain: &mut Chain, label: &str) -> io::Result<()> {
    chain.prepare()?;
    chain.append([&Event::new("test").with("label", label)])
}

/// Returns a disk on which each of three runs has written three entries, and the last of them.
fn three_runs() -> (MemDisk, Head) {
    let disk = MemDisk::new(1);
    let mut head = None;
    for _ in 0..3 {
        let mut chain = start(&disk);
        ["a", "b", "c"].into_iter().for_each(|label| write(&mut chain, label).unwrap());
        head = chain.durable;
    }
    (disk, head.unwrap())
}

fn without_line(bytes: &[u8], index: usize) -> Vec<u8> {
    let mut lines: Vec<_> = bytes.split_inclusive(|byte| *byte == b'\n').collect();
    lines.remove(index);
    lines.concat()
}

#[test]
fn the_chain_continues_across_restarts_and_reveals_every_changed_byte() {
    let (disk, head) = three_runs();
    let intact = files(&disk);
    let report = check(&intact, &[head]);
    assert_eq!((report.files, report.entries, &report.heads), (3, 9, &vec![head]));
    assert!(report.problems.is_empty() && report.notes.is_empty(), "{report:?}");
    for (name, bytes) in &intact {
        for at in 0..bytes.len() {
            let mut changed = intact.clone();
            changed.get_mut(name).unwrap()[at] ^= 1;
            assert!(!check(&changed, &[head]).problems.is_empty(), "{name} at {at}");
        }
    }
}

#[test]
fn removed_entries_show_in_the_chain_and_a_removed_end_shows_against_a_head() {
    let (disk, head) = three_runs();
    let intact = files(&disk);
    for number in 1..=3 {
        for line in [None, Some(0), Some(1), Some(2)] {
            let mut changed = intact.clone();
            let bytes = changed.remove(&name(number)).unwrap();
            changed.extend(line.map(|line| (name(number), without_line(&bytes, line))));
            let is_end = number == 3 && matches!(line, None | Some(2));
            let expected = if is_end { "head_not_found" } else { "missing_entries" };
            assert_eq!(kinds(&check(&changed, &[head]).problems), [expected], "{number} {line:?}");
        }
    }
}

#[test]
fn a_rewritten_log_shows_only_against_a_head_and_a_spliced_one_always() {
    let (disk, head) = three_runs();
    let other = MemDisk::new(2);
    let mut chain = start(&other);
    (0..3).for_each(|_| write(&mut chain, "forged").unwrap());
    assert!(check(&files(&other), &[]).problems.is_empty());
    assert_eq!(kinds(&check(&files(&other), &[head]).problems), ["head_not_found"]);
    let mut spliced = files(&disk);
    spliced.extend(files(&other));
    assert_eq!(kinds(&check(&spliced, &[head]).problems), ["broken_chain"]);
}

#[test]
fn rotation_keeps_the_limit_and_differs_from_a_deletion() {
    let disk = MemDisk::new(1);
    let mut chain = start(&disk);
    let label = "x".repeat(1_000);
    write(&mut chain, "first").unwrap();
    let first = chain.durable.unwrap();
    (0..500).for_each(|_| write(&mut chain, &label).unwrap());
    let mut kept = files(&disk);
    let bytes = kept.values().map(Vec::len).sum::<usize>() as u64;
    assert!((SMALL_BYTES * 3 / 4..SMALL_BYTES + 2_000).contains(&bytes), "{bytes}");
    assert!(check(&kept, &[]).problems.is_empty() && !kept.contains_key(&name(1)));
    assert_eq!(kinds(&check(&kept, &[first]).problems), ["head_not_found"]);
    kept.pop_first();
    assert_eq!(kinds(&check(&kept, &[]).problems), ["missing_entries"]);
}

#[test]
fn a_power_loss_at_any_moment_keeps_confirmed_entries_and_breaks_no_chain() {
    for operations in 1..40 {
        for loss in [PowerLoss::Drop, PowerLoss::Keep] {
            let disk = MemDisk::new(1);
            let mut chain = start(&disk);
            let label = "x".repeat(1_500);
            disk.cut_power_after(Some(operations));
            while write(&mut chain, &label).is_ok() {}
            let confirmed: Vec<_> = chain.durable.into_iter().collect();
            disk.power_loss(loss);
            write(&mut start(&disk), "after").unwrap();
            disk.power_loss(PowerLoss::Drop);
            let report = check(&files(&disk), &confirmed);
            assert!(report.problems.is_empty(), "{operations} {loss:?}: {report:?}");
        }
    }
}

#[test]
fn a_torn_line_stays_visible_and_is_no_problem() {
    let (disk, head) = three_runs();
    let path = Path::new(DIRECTORY).join(name(3));
    let file = disk.open(&path).unwrap();
    file.write_at(file.len().unwrap(), b"{\"seq\":10,\"ti").unwrap();
    let mut chain = start(&disk);
    write(&mut chain, "after").unwrap();
    let report = check(&files(&disk), &[head]);
    assert_eq!((kinds(&report.problems), kinds(&report.notes)), (vec![], vec!["torn_line", "damage_found"]));
    assert!(!chain.is_damaged);
}

#[test]
fn a_forged_entry_cannot_pass_as_a_torn_line_or_hide_in_another_file() {
    let (disk, head) = three_runs();
    let forged = br#"{"seq":4,"event":"private_read","token":"innocent"} "#;
    for (file, kind) in [(name(1), "damaged_line"), ("events-1.jsonl".to_owned(), "foreign_file")] {
        let mut changed = files(&disk);
        changed.entry(file).or_default().extend(forged);
        assert_eq!(kinds(&check(&changed, &[head]).problems), [kind]);
    }
}

#[test]
fn a_damaged_or_unreadable_file_is_left_alone_and_reported() {
    for is_readable in [true, false] {
        let (disk, _) = three_runs();
        let path = Path::new(DIRECTORY).join(name(3));
        disk.damage(&path, disk.contents(&path).unwrap().len() as u64 - 9, b"?").unwrap();
        disk.fail_reads(&path, !is_readable).unwrap();
        let before = disk.contents(&path).unwrap();
        let mut chain = start(&disk);
        write(&mut chain, "after").unwrap();
        assert!(chain.is_damaged && disk.contents(&path).unwrap() == before);
        assert_eq!(kinds(&check(&files(&disk), &[]).problems)[0], "damaged_line");
    }
}

#[test]
fn entries_do_not_vanish_into_a_file_that_was_removed() {
    let disk = MemDisk::new(1);
    let mut chain = start(&disk);
    write(&mut chain, "before").unwrap();
    disk.remove(&Path::new(DIRECTORY).join(name(1))).unwrap();
    write(&mut chain, "after").unwrap();
    assert!(chain.is_damaged && text(&disk).contains("after"));
    assert_eq!(kinds(&check(&files(&disk), &[]).problems), ["missing_entries"]);
}

#[test]
fn endless_lines_and_many_problems_give_a_bounded_report() {
    let long = Files::from([(name(1), vec![b'x'; 3 * LINE_BYTES_MAX])]);
    assert_eq!(kinds(&check(&long, &[]).problems), ["damaged_line"]);
    let many = Files::from([(name(1), vec![b'\n'; FINDINGS_MAX + 1])]);
    assert_eq!(check(&many, &[]).problems.len(), FINDINGS_MAX);
}

#[tokio::test]
async fn a_failing_disk_fails_those_who_wait_and_delays_the_other_events() {
    for fail in [MemDisk::fail_writes_after, MemDisk::fail_syncs_after] {
        let disk = MemDisk::new(1);
        let log = AuditLog::new(DIRECTORY.into(), SMALL);
        let thread = log.start_on(Arc::new(disk.clone())).unwrap();
        log.record(Event::new("first")).await.unwrap();
        fail(&disk, Some(0));
        assert_eq!(log.record(Event::new("unconfirmed")).await, Err(AuditError));
        log.note(Event::new("noted"));
        assert_eq!(log.record(Event::new("denied")).await, Err(AuditError));
        assert!(log.is_failing());
        fail(&disk, None);
        // An attempt that began before the repair may still fail.
        while log.record(Event::new("last")).await.is_err() {}
        thread.finish().await;
        assert!(!log.is_failing());
        assert_eq!(log.record(Event::new("closed")).await, Err(AuditError));

        disk.power_loss(PowerLoss::Drop);
        let report = check(&files(&disk), &[]);
        let text = text(&disk);
        assert!(report.problems.is_empty() && report.notes.is_empty(), "{report:?}");
        assert!(text.contains("noted") && text.contains("last") && !text.contains("denied"), "{text}");
    }
}

#[tokio::test]
async fn other_vaults_and_customers_cannot_push_out_the_reads_of_records() {
    let disk = MemDisk::new(1);
    let log = AuditLog::new(DIRECTORY.into(), SMALL);
    let thread = log.start_on(Arc::new(disk.clone())).unwrap();
    log.record(Event::new("private_read")).await.unwrap();
    let filler = "x".repeat(3_000);
    for event in ["private_transfer", "logged_in", "logged_out"] {
        for _ in 0..100 {
            log.record(Event::new(event).with("filler", &filler)).await.unwrap();
        }
    }
    thread.finish().await;
    let report = check(&files(&disk), &[]);
    let text = text(&disk);
    assert!(report.problems.is_empty() && report.heads.len() == 3, "{report:?}");
    assert!(text.contains("private_read") && (text.len() as u64) < SMALL_BYTES);
}

#[tokio::test]
async fn a_log_without_a_size_limit_removes_nothing_and_leaves_room_for_the_ledger() {
    const MIB: u64 = 1024 * 1024;
    let disk = MemDisk::new(1);
    disk.set_capacity(100 * MIB);
    let log = AuditLog::new(DIRECTORY.into(), Space::KeepAll { reserve_bytes: 70 * MIB });
    let thread = log.start_on(Arc::new(disk.clone())).unwrap();
    let transfer = Event::new("private_transfer").with("filler", "x".repeat(60_000));
    let mut transfers = 0;
    while log.record(transfer.clone()).await.is_ok() {
        transfers += 1;
    }
    assert!((91 * MIB..92 * MIB).contains(&disk.free_bytes(Path::new(DIRECTORY)).unwrap()));
    assert!(log.warning().unwrap().contains("no downloads to other vaults"));
    // Another member's downloads do not stop the node's own clients, and continue on a larger disk.
    log.record(Event::new("private_read")).await.unwrap();
    disk.set_capacity(120 * MIB);
    while log.record(transfer.clone()).await.is_err() {}
    thread.finish().await;
    let report = check(&files(&disk), &[]);
    assert!(report.problems.is_empty() && report.entries == transfers + 2, "{report:?}");

    for (capacity, is_short) in [(120 * MIB, true), (150 * MIB, false)] {
        disk.set_capacity(capacity);
        let log = AuditLog::new(DIRECTORY.into(), Space::KeepAll { reserve_bytes: 70 * MIB });
        log.start_on(Arc::new(disk.clone())).unwrap().finish().await;
        assert_eq!(log.warning().map(|note| note.contains("will soon")), is_short.then_some(true));
    }
}

#[tokio::test]
async fn refusals_have_their_own_files_in_a_private_directory() {
    let home = tempfile::tempdir().unwrap();
    let directory = home.path().join("audit");
    let log = AuditLog::new(directory.clone(), SMALL);
    let thread = log.start().unwrap();
    log.record(Event::new("real")).await.unwrap();
    (0..10_000).for_each(|_| log.note_refusal(&Actor::default(), || Event::new("refused")));
    thread.finish().await;
    let report = verify(&directory, &[]).unwrap();
    assert!(report.problems.is_empty() && report.entries < 100, "{report:?}");
    assert_eq!((report.heads.len(), report.heads[0].seq), (2, 1));
    assert_eq!(directory.metadata().unwrap().permissions().mode() & 0o777, 0o700);

    fs::create_dir(directory.join(name(2))).unwrap();
    assert_eq!(kinds(&verify(&directory, &[]).unwrap().problems), ["unreadable_file"]);
}

/// Runs a log in a real directory for these events. Returns whether it has found damage.
async fn run(directory: &Path, events: &[&'static str]) -> bool {
    let log = AuditLog::new(directory.to_owned(), SMALL);
    let thread = log.start().unwrap();
    for event in events {
        log.record(Event::new(event)).await.unwrap();
    }
    thread.finish().await;
    log.is_damaged()
}

#[tokio::test]
async fn a_removed_end_shows_without_a_given_head_and_a_restart_does_not_hide_it() {
    let cuts: [fn(&Path) -> io::Result<()>; 4] = [
        |log| fs::write(log.join(name(1)), without_line(&fs::read(log.join(name(1)))?, 1)),
        |log| fs::write(log.join(name(1)), &fs::read(log.join(name(1)))?[..30]),
        |log| fs::remove_file(log.join(name(1))),
        |log| fs::remove_file(log.join(Series::Logins.file_name(1))),
    ];
    for cut in cuts {
        let directory = tempfile::tempdir().unwrap();
        let problems = || kinds(&verify(directory.path(), &[]).unwrap().problems);
        assert!(!run(directory.path(), &["first", "logged_in", "last"]).await && problems().is_empty());
        cut(directory.path()).unwrap();
        assert_eq!(problems(), ["head_not_found"]);
        assert!(run(directory.path(), &["restarted"]).await);
        assert_eq!(problems(), ["missing_entries"]);
    }
}

#[tokio::test]
async fn a_log_without_recorded_heads_needs_given_ones_until_the_node_continues_it() {
    let directory = tempfile::tempdir().unwrap();
    let report = |heads: &[Head]| verify(directory.path(), heads).unwrap();
    run(directory.path(), &["first", "logged_in"]).await;
    fs::remove_file(directory.path().join("heads")).unwrap();
    let heads = report(&[]).heads;
    assert_eq!(kinds(&report(&heads[..1]).problems), ["end_unknown"]);
    assert!(report(&heads).problems.is_empty());

    assert!(!run(directory.path(), &["restarted"]).await);
    let continued = report(&[]);
    assert_eq!((kinds(&continued.problems), kinds(&continued.notes)), (vec![], vec!["heads_started"; 2]));
}

#[tokio::test]
async fn the_log_filter_in_the_manual_keeps_the_heads() {
    let directory = tempfile::tempdir().unwrap();
    let output = directory.path().join("node.log");
    // The subscriber is global, because the writer has its own thread.
    tracing_subscriber::fmt()
        .with_env_filter("off,quorate_rpc::audit=info")
        .with_writer(std::fs::File::create(&output).unwrap())
        .init();
    let log = AuditLog::new(directory.path().join("audit"), Space::KeepAll { reserve_bytes: 0 });
    let thread = log.start().unwrap();
    log.record(Event::new("node_started")).await.unwrap();
    thread.finish().await;
    let text = std::fs::read_to_string(output).unwrap();
    let is_head = |line: &str| line.contains("quorate_rpc::audit::writer") && line.contains("has a new head");
    assert!(text.lines().any(is_head), "{text}");
}
