//! Tests of the NFS server's access control and write-behind.

use super::*;
use crate::tests::{empty, get, held_back, name, put, relay};
use std::sync::atomic::Ordering;

const ROOT: InodeNumber = InodeNumber::ROOT;

fn server(relay: Relay) -> Server {
    Server::new(relay, Access::new(|_| ()))
}

fn file_name(text: &str) -> filename3<'_> {
    text.as_bytes().into()
}

async fn create_and_write(server: &Server, directory: &SecretHandle) -> SecretHandle {
    let (file, _) =
        NfsFileSystem::create(server, directory, &file_name("f"), sattr3::default()).await.unwrap();
    server.write(&file, 0, b"bytes", stable_how::UNSTABLE).await.unwrap();
    file
}

#[tokio::test(flavor = "multi_thread")]
async fn new_names_do_not_wait_and_a_commit_covers_them() {
    let store = empty();
    let (own, release, sent) = held_back(&store);
    let server = server(own.with_write_behind(true));
    let other = relay(&store);
    let (directory, _) = server.mkdir(&server.root_dir(), &file_name("d")).await.unwrap();
    let file = create_and_write(&server, &directory).await;
    assert_eq!(other.list(ROOT).unwrap(), []);
    drop(release);
    server.commit(&file, 0, 0).await.unwrap();
    assert_eq!(get(&other, other.walk(&[name("d")]).unwrap(), "f").unwrap(), b"bytes");
    assert!(sent.load(Ordering::SeqCst) <= 3);
}

#[tokio::test]
async fn an_exclusive_create_and_a_rename_still_wait() {
    let store = empty();
    let server = server(relay(&store).with_write_behind(true));
    let other = relay(&store);
    let root = server.root_dir();
    server.create_exclusive(&root, &file_name("lock"), createverf3([0; 8])).await.unwrap();
    assert_eq!(get(&other, ROOT, "lock").unwrap(), b"");
    server.rename(&root, &file_name("lock"), &root, &file_name("moved")).await.unwrap();
    assert_eq!(get(&other, ROOT, "moved").unwrap(), b"");
}

#[tokio::test]
async fn a_new_file_that_loses_its_name_is_kept_as_a_copy_and_its_commit_fails() {
    let store = empty();
    let (own, release, _) = held_back(&store);
    let server = server(own.with_write_behind(true));
    let other = relay(&store);
    let file = create_and_write(&server, &server.root_dir()).await;
    put(&other, ROOT, "f", b"theirs").unwrap();
    drop(release);
    assert!(server.commit(&file, 0, 0).await.is_err());
    let read = |child: &Child| get(&other, ROOT, child.name.as_str()).unwrap();
    let contents: Vec<_> = other.list(ROOT).unwrap().iter().map(read).collect();
    assert_eq!(contents, [&b"theirs"[..], b"bytes"]);
}

#[tokio::test]
async fn only_the_secret_path_mounts_the_folder_and_only_once() {
    let (announce, announced) = std::sync::mpsc::channel();
    let server =
        Server::new(relay(&empty()), Access::new(move |path| announce.send(path.to_owned()).unwrap()));
    let first = server.access.mount_path();
    let root = server.lookup_by_path(&first[1..]).await.unwrap();
    for refused in ["", "0", &first[1..]] {
        assert_eq!(server.lookup_by_path(refused).await.unwrap_err(), nfsstat3::NFS3ERR_ACCES);
    }
    server.lookup_by_path(&announced.try_recv().unwrap()[1..]).await.unwrap();
    server.mkdir(&root, &file_name("d")).await.unwrap();
}

#[tokio::test]
async fn a_handle_without_the_servers_secret_neither_reads_nor_writes() {
    let store = empty();
    let own = server(relay(&store));
    let foreign = server(relay(&store)).root_dir();
    let file = file_name("f");
    create_and_write(&own, &own.root_dir()).await;
    let errors = [
        NfsReadFileSystem::lookup(&own, &foreign, &file_name(".")).await.err(),
        NfsReadFileSystem::lookup(&own, &foreign, &file).await.err(),
        own.getattr(&foreign).await.err(),
        own.readdirplus(&foreign, 0).await.err(),
        own.mkdir(&foreign, &file_name("d")).await.err(),
        own.rename(&own.root_dir(), &file, &foreign, &file_name("g")).await.err(),
    ];
    assert_eq!(errors, [Some(nfsstat3::NFS3ERR_BADHANDLE); 6]);
}
