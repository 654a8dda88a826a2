//! The vault's directory (P21).

use crate::world::site::DiskImage;
use crate::world::{World, account, fields, members, organisation, settle};
use quorate_rpc_types::private::{Fields, PrivateExport, PrivateGet, PrivatePut, RecordState};
use quorate_vault::VaultError;
use std::ffi::OsStr;
use std::fs;
use std::os::unix::fs::PermissionsExt;

const KEYS: &str = "record-keys";

/// Returns the files of `image` with the key file of `other`.
fn with_keys_of(image: &DiskImage, other: &DiskImage) -> DiskImage {
    let mut mixed = image.clone();
    mixed.insert(KEYS.into(), other[OsStr::new(KEYS)].clone());
    mixed
}

/// Stops the first vault, and returns its files.
async fn stopped_image(world: &mut World) -> DiskImage {
    world.sites[0].stop().await;
    world.sites[0].image()
}

/// Checks that the first vault refuses these files, also at a second start, and changes none of them.
fn assert_refused(world: &mut World, image: &DiskImage, words: &str) {
    world.sites[0].replace_disk(image);
    for _ in 0..2 {
        let error = start_error(world, 0);
        assert!(error.contains(words), "{error}");
        assert!(world.sites[0].image() == *image, "a file has changed");
    }
}

fn start_error(world: &mut World, site: usize) -> String {
    match world.sites[site].try_start() {
        Err(VaultError::Start(cause)) => cause,
        other => panic!("{other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn p21_the_files_are_private_and_contain_no_name_value_or_seed() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let call =
        PrivatePut::new(id, Fields::from_iter([("marker-of-a-name", "marker-of-a-value")]), account(0));
    let record = world.commit(world.vault(0).put(call).await.unwrap());
    let seed = *world.vault(1).get_contents(PrivateGet::new(id, record)).await.unwrap().1.unwrap().seed();
    let image = world.sites[1].image();
    let directory = world.sites[1].settings.directory.clone();
    let contains = |wanted: &[u8]| {
        image
            .values()
            .any(|bytes| bytes.windows(wanted.len()).any(|some| some[0] == wanted[0] && some == wanted))
    };
    assert_eq!([&record.0[..], b"marker-of-a-", &seed].map(contains), [true, false, false]);
    let mode = |name: &OsStr| fs::metadata(directory.join(name)).unwrap().permissions().mode() & 0o777;
    assert!(image.keys().all(|name| mode(name) == 0o600));
    assert_eq!(mode(OsStr::new(".")), 0o700);
    fs::set_permissions(&directory, fs::Permissions::from_mode(0o755)).unwrap();
    world.sites[1].reconfigure(|_| ()).await;
    assert_eq!(mode(OsStr::new(".")), 0o700);
}

#[tokio::test(start_paused = true)]
async fn a_vault_refuses_the_directory_of_another_organisation_and_leaves_it_intact() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    let record = world.write(0, id, "1").await;
    world.sites[0].stop().await;
    world.sites[0].settings.organisation = organisation(1);
    assert!(start_error(&mut world, 0).contains(&format!("belongs to the organisation {}", organisation(0))));
    world.sites[0].reconfigure(|settings| settings.organisation = organisation(0)).await;
    assert_eq!(world.get(0, id, record).await.fields, Some(fields("1")));
}

#[tokio::test(start_paused = true)]
async fn a_vault_refuses_a_directory_that_is_in_use() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    // An existing database is locked too, although opening it changes nothing.
    world.sites[0].reconfigure(|_| ()).await;
    let second = world.add_site(0);
    world.sites[second].stop().await;
    world.sites[second].settings.directory = world.sites[0].settings.directory.clone();
    assert!(start_error(&mut world, second).contains("another process is using it"));
    let record = world.write(0, id, "1").await;
    assert_eq!(world.get(0, id, record).await.fields, Some(fields("1")));
}

#[tokio::test(start_paused = true)]
async fn a_vault_refuses_files_that_do_not_belong_together_or_have_a_newer_format() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    world.write(0, id, "1").await;
    world.sites[0].stop().await;
    let image = world.sites[0].image();
    let keys = OsStr::new(KEYS);
    for wrong in [Vec::new(), image[keys][..63].to_vec(), world.sites[1].image()[keys].clone()] {
        fs::write(world.sites[0].settings.directory.join(keys), wrong).unwrap();
        assert!(start_error(&mut world, 0).contains("`record-keys`"));
    }
    world.sites[0].replace_disk(&image);
    let path = world.sites[0].settings.directory.join("records.sqlite");
    rusqlite::Connection::open(&path).unwrap().pragma_update(None, "user_version", 2).unwrap();
    assert!(start_error(&mut world, 0).contains("Install a newer release"));
    fs::write(&path, [1; 4_096]).unwrap();
    assert!(start_error(&mut world, 0).contains("move the vault's directory away"));
}

#[tokio::test(start_paused = true)]
async fn a_vault_without_its_database_refuses_to_start_and_changes_nothing() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    world.write(0, id, "1").await;
    world.sites[0].crash().await;
    let whole = world.sites[0].image();
    for survivor in [KEYS, "records.sqlite-wal"] {
        let mut image = DiskImage::from([(survivor.into(), whole[OsStr::new(survivor)].clone())]);
        assert_refused(&mut world, &image, "`records.sqlite` is missing");
        for empty in [&b""[..], b"\n"] {
            image.insert("records.sqlite".into(), empty.to_vec());
            assert_refused(&mut world, &image, "`records.sqlite` is missing");
        }
    }
    world.sites[0].replace_disk(&DiskImage::from([(KEYS.into(), whole[OsStr::new(KEYS)].clone())]));
    let path = world.sites[0].settings.directory.join("records.sqlite");
    rusqlite::Connection::open(path).unwrap().execute_batch("VACUUM").unwrap();
    assert!(start_error(&mut world, 0).contains("`records.sqlite` is missing or empty"));
}

#[tokio::test(start_paused = true)]
async fn a_vault_refuses_an_older_key_file_or_database_and_changes_nothing() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    let empty = stopped_image(&mut world).await;
    world.sites[0].start();
    settle().await;
    let erased = world.write(0, id, "1").await;
    let old = stopped_image(&mut world).await;
    world.sites[0].start();
    settle().await;
    // The next record reuses the slot, so both key files have the same length.
    world.erase(0, id, erased).await;
    settle().await;
    world.write(0, id, "2").await;
    let new = stopped_image(&mut world).await;
    assert_refused(&mut world, &with_keys_of(&new, &old), "not saved at the same time");
    assert_refused(&mut world, &with_keys_of(&old, &new), "not saved at the same time");
    assert_refused(&mut world, &with_keys_of(&empty, &new), "belongs to another database");
}

#[tokio::test(start_paused = true)]
async fn a_vault_refuses_a_database_that_has_lost_its_log() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    world.write(0, id, "1").await;
    world.sites[0].crash().await;
    let mut image = world.sites[0].image();
    image.remove(OsStr::new("records.sqlite-wal")).unwrap();
    assert_refused(&mut world, &image, "not saved at the same time");
}

#[tokio::test(start_paused = true)]
async fn a_vault_starts_after_a_crash_at_each_step_of_storing_a_record() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    let first = world.write(0, id, "1").await;
    let before = world.sites[0].image();
    let second = world.put(0, id, "2").await.unwrap().commitment;
    let after = world.sites[0].image();
    // The key file starts with 16 bytes for the vault, the previous stamp and the stamp.
    let with_old_id = |database: &DiskImage, part: std::ops::Range<usize>| {
        let mut image = with_keys_of(database, &after);
        let old = &before[OsStr::new(KEYS)][part.clone()];
        image.get_mut(OsStr::new(KEYS)).unwrap()[part].copy_from_slice(old);
        image
    };
    for (image, state) in [
        (with_old_id(&before, 0..32), RecordState::Unknown),
        (with_old_id(&before, 16..24), RecordState::Unknown),
        (with_old_id(&after, 16..24), RecordState::Pending),
    ] {
        world.sites[0].restart_from(&image).await;
        world.sites[0].reconfigure(|_| ()).await;
        assert_eq!(world.get(0, id, first).await.fields, Some(fields("1")));
        assert_eq!(world.state(0, id, second).await, state);
    }
}

#[tokio::test(start_paused = true)]
async fn an_operator_can_accept_an_older_key_file_which_destroys_no_record() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    let first = world.write(0, id, "1").await;
    let old = world.sites[0].image();
    let second = world.write(0, id, "2").await;
    let new = stopped_image(&mut world).await;
    let mut database = new.clone();
    for (keys, state) in [(&old, RecordState::NotFetched), (&new, RecordState::Available)] {
        let mut image = with_keys_of(&database, keys);
        assert_refused(&mut world, &image, "`accept-mismatch`");
        image.insert("accept-mismatch".into(), Vec::new());
        world.sites[0].restart_from(&image).await;
        world.sites[0].reconfigure(|_| ()).await;
        assert_eq!(world.get(0, id, first).await.fields, Some(fields("1")));
        assert_eq!(world.state(0, id, second).await, state);
        database = stopped_image(&mut world).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_record_with_a_damaged_key_is_kept_until_it_is_erased() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    let record = world.write(0, id, "1").await;
    for state in [RecordState::NotFetched, RecordState::Available, RecordState::NotFetched] {
        let mut image = stopped_image(&mut world).await;
        image.get_mut(OsStr::new(KEYS)).unwrap()[32] ^= 1;
        world.sites[0].restart_from(&image).await;
        settle().await;
        assert_eq!(world.state(0, id, record).await, state);
        let figures = world.vault(0).figures();
        let missing = u64::from(state == RecordState::NotFetched);
        assert_eq!((figures.stored, figures.missing), (1 - missing, missing));
    }
    world.erase(0, id, record).await;
    settle().await;
    let figures = world.vault(0).figures();
    assert_eq!((figures.stored, figures.missing, figures.deleted_total), (0, 0, 1));
}

#[tokio::test(start_paused = true)]
async fn an_export_lists_a_damaged_retained_record_as_missing() {
    let (mut world, id) = World::with_collection(2, 2, 2).await;
    let record = world.write(0, id, "1").await;
    world.amend(id, |terms| (terms.members, terms.copies) = (members(1..2), 1));
    world.erase(1, id, record).await;
    settle().await;
    let mut image = stopped_image(&mut world).await;
    image.get_mut(OsStr::new(KEYS)).unwrap()[32] ^= 1;
    world.sites[0].restart_from(&image).await;
    settle().await;
    let page = world.vault(0).export(PrivateExport::new(id, 0)).await.unwrap();
    assert_eq!((page.records.len(), page.missing.len(), world.vault(0).figures().retained), (0, 1, 0));
}

#[tokio::test(start_paused = true)]
async fn a_handle_reports_that_its_vault_has_stopped() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    let vault = world.vault(0);
    world.sites[0].stop().await;
    assert_eq!(vault.put(PrivatePut::new(id, fields("1"), account(0))).await, Err(VaultError::Stopped));
    assert!(!vault.figures().ready);
}
