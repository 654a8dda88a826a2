//! The vault's directory (P21).

use crate::world::{World, account, fields, organisation};
use quorate_rpc_types::private::{Fields, PrivateGet, PrivatePut};
use quorate_vault::VaultError;
use std::ffi::OsStr;
use std::fs;
use std::os::unix::fs::PermissionsExt;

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
    let (image, directory) = (world.sites[1].image(), world.sites[1].settings.directory.clone());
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
    let (image, keys) = (world.sites[0].image(), OsStr::new("record-keys"));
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
async fn a_handle_reports_that_its_vault_has_stopped() {
    let (mut world, id) = World::with_collection(1, 1, 1).await;
    let vault = world.vault(0);
    world.sites[0].stop().await;
    assert_eq!(vault.put(PrivatePut::new(id, fields("1"), account(0))).await, Err(VaultError::Stopped));
    assert!(!vault.figures().ready);
}
