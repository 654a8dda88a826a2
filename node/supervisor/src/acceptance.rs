//! Decides which files the supervisor copies into its own directory as trusted ("clean") copies, from which
//! the node starts. It does so at the supervisor's start, and when the operator runs `--accept`.
//!
//! A file that a setting names is copied if the node could write it. Other files are read in place, so a certificate that
//! root renews in its own directory needs no acceptance.

use crate::clean_copies::{
    Changed, DIGESTS, Digests, Directory, FIXED_FILES, PROGRAM, REPLACEABLE_FILES, Staged, accept_name, open,
};
use crate::error::SupervisorError;
use crate::maintenance::{COMMAND, MaintenanceTask};
use crate::processes::HelperProcess;
use crate::sandbox::Sandbox;
use quorate_config::{ConfigFile, api_tokens, clean_copy_name, load_genesis};
use quorate_genesis::HotKeyFiles;
use quorate_platform::ErrorContext;
use quorate_platform::files::{parent_directory, read_text};
use quorate_platform::output::quoted;
use quorate_platform::ownership::OwnerGuard;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read, Seek};
use std::path::{Path, PathBuf};
use std::time::Duration;

const LAUNCH: &str = "launch.json";
/// The maximum size of a file that a setting names, in bytes.
const NAMED_FILE_BYTES_MAX: u64 = 1024 * 1024;
/// How long a new `quorate` executable may take for the trial run that precedes its acceptance as a clean
/// copy.
const TRIAL_TIMEOUT: Duration = Duration::from_secs(30);
/// The number of bytes of the log that are shown when a new executable fails its trial run.
const TRIAL_LOG_BYTES: u64 = 2048;

/// How the supervisor starts the node.
#[derive(Serialize, Deserialize)]
struct Launch {
    sandbox: Sandbox,
    /// The paths of the files, such as certificates, that the node's options and environment refer to, keyed
    /// by setting.
    named: BTreeMap<String, Vec<PathBuf>>,
}

impl Directory {
    /// Locks a supervisor's directory, and stores the clean copies that it lacks. `options` has the settings from the node's command
    /// line. Returns the lock, the new copies, and the settings with which the node will run.
    /// `signer_command` is the value of [`Options::signer_command`](crate::Options::signer_command).
    pub fn prepare(
        &self,
        sandbox: &Sandbox,
        program: &Path,
        options: ConfigFile,
        signer_command: Option<&str>,
    ) -> Result<(File, Changed, ConfigFile), SupervisorError> {
        let Some(lock) = self.lock()? else {
            return Err(SupervisorError::Invalid(format!(
                "another supervisor is already running in {}",
                quoted(self.path())
            )));
        };
        sandbox.prepare(self)?;
        if signer_command.is_none() && self.digests().is_err() {
            check_own_keys(&sandbox.home)?;
        }
        let taken = self.adopt(in_path(program)?, sandbox, &options)?;
        let settings = ConfigFile::load(&self.clean())?.overridden_by(options);
        check_signer(sandbox, settings.signer.as_deref(), signer_command)?;
        Ok((lock, taken, settings))
    }

    /// Records the paths of the files of which the supervisor keeps clean (trusted) copies, and records how
    /// the node is started. `options` has the settings from the node's command line. The first call copies
    /// all files as clean, and later calls copy only files that no setting has named before.
    pub fn adopt(
        &self,
        program: PathBuf,
        sandbox: &Sandbox,
        options: &ConfigFile,
    ) -> Result<Changed, SupervisorError> {
        let _lock = self.lock_copies()?;
        let home = sandbox.home.clone();
        let (digests, names) = match self.read::<Digests>(DIGESTS)? {
            Some(mut known) => {
                (known.program, known.home) = (program, home);
                (known, Vec::new())
            }
            None => {
                load_genesis(&home)?;
                (Digests::new(program, home), [&REPLACEABLE_FILES[..], &FIXED_FILES].concat())
            }
        };
        let launch = Launch { sandbox: sandbox.clone(), named: options.named_files() };
        let mut staged = self.stage(digests)?;
        let settings = staged.take(&names)?;
        launch.take_named(&mut staged, &settings, false)?;
        self.write(LAUNCH, &launch)?;
        staged.commit()
    }

    /// Accepts the current `program`, `config`, `tokens`, `webhooks` or `files` as the trusted copies from
    /// which the node starts, and returns the files that changed. Each must be named, so that an upgrade
    /// cannot also accept an intruder's tokens.
    ///
    /// # Errors
    /// Fails without changing anything if a file is invalid, or if a new program fails its trial run.
    pub fn accept(&self, what: &[impl AsRef<str>]) -> Result<Changed, SupervisorError> {
        let _lock = self.lock_copies()?;
        let _owner = OwnerGuard::new(self.clean());
        let is_named = |kind: &str| what.iter().any(|what| what.as_ref() == kind);
        let names: Vec<_> =
            REPLACEABLE_FILES.into_iter().filter(|name| is_named(accept_name(name))).collect();
        let mut staged = self.stage(self.digests()?)?;
        let settings = staged.take(&names)?;
        if is_named("config") {
            settings.validate()?;
        }
        let launch = match self.read::<Launch>(LAUNCH)? {
            Some(launch) => {
                launch.take_named(&mut staged, &settings, is_named("files"))?;
                launch
            }
            // A supervisor of an earlier release runs here. The named files are copied when it is restarted.
            None => {
                Launch { sandbox: Sandbox::of_owner(staged.digests.home.clone())?, named: BTreeMap::new() }
            }
        };
        if names.contains(&PROGRAM) {
            launch.try_program(&staged)?;
        }
        staged.commit()
    }

    /// Removes a token from the trusted copy of the `tokens.toml` in `home`, and accepts no other change of that file.
    /// Returns whether the copy had the token.
    ///
    /// # Errors
    /// Fails if this directory belongs to another node, or if a copy is damaged or cannot be replaced.
    pub fn revoke_token(&self, home: &Path, name: &str) -> Result<bool, SupervisorError> {
        let _lock = self.lock_copies()?;
        let _owner = OwnerGuard::new(self.clean());
        let digests = self.digests()?;
        if home.canonicalize().map_err(SupervisorError::file("find", home))? != digests.home {
            return Err(SupervisorError::Invalid(format!(
                "the supervisor in {} runs the node in {}. Pass that directory as --home",
                quoted(self.path()),
                quoted(&digests.home)
            )));
        }
        // A new digest must not vouch for a copy that was tampered with.
        self.check()?;
        let mut staged = self.stage(digests)?;
        if api_tokens::entries(staged.path())?.iter().all(|entry| entry.token.name != name) {
            return Ok(false);
        }
        // The removal locks the file's directory, and `staged` holds the lock of its own.
        let edited = staged.path().join("edited");
        let copy = edited.join("tokens.toml");
        fs::create_dir(&edited)
            .and_then(|()| fs::copy(staged.path().join("tokens.toml"), &copy))
            .map_err(SupervisorError::file("write", &copy))?;
        api_tokens::remove(&edited, name)?;
        let rest = read_text(&copy)?;
        staged.put("tokens.toml", Some(rest.as_bytes()), 0o444)?;
        staged.commit().map(|_| true)
    }
}

/// Rejects a node's directory whose consensus key is in a token or behind a command, at the supervisor's first start. A recovery
/// would take that key for an intruder's, and replace it with a key file.
fn check_own_keys(home: &Path) -> Result<(), SupervisorError> {
    let keys = HotKeyFiles::found(home).unwrap_or_default();
    match keys.iter().find_map(|keys| keys.consensus().reference()) {
        None => Ok(()),
        Some(reference) => Err(SupervisorError::Invalid(format!(
            "the consensus key in {} is {reference}, which a node does not use itself. Run `quorate signer` with \
             it, and give the supervisor --signer-command",
            home.display()
        ))),
    }
}

/// Checks that the supervisor can rotate the keys where the node uses them, and that the node cannot replace its signer's socket.
fn check_signer(
    sandbox: &Sandbox,
    address: Option<&str>,
    command: Option<&str>,
) -> Result<(), SupervisorError> {
    let is_exposed = |socket: &str| sandbox.exposes(parent_directory(&sandbox.host_path(socket.as_ref())));
    let why = match (address, command) {
        (Some(_), None) => {
            "the node uses a remote signer, so the supervisor needs --signer-command to rotate the keys there. See \
             docs/operating/proactive-recovery.md"
        }
        (None, Some(_)) => {
            "--signer-command was given, but the node has no remote signer. Add --signer to the node's command, or \
             set `signer` in config.toml and accept that file with --accept config"
        }
        (Some(address), _) if !address.starts_with("tls://") && is_exposed(address) => {
            "the node's user can write the directory of the signer's socket, so an intruder could replace the socket. \
             Move it to a directory that only the signer's user can write"
        }
        _ => return Ok(()),
    };
    Err(SupervisorError::Invalid(why.to_owned()))
}

/// Finds a program in `PATH`, as a shell does. Symbolic links are not resolved, because an upgrade may point
/// them elsewhere.
fn in_path(program: &Path) -> Result<PathBuf, SupervisorError> {
    let directories =
        std::env::var_os("PATH").filter(|_| program.components().count() == 1).unwrap_or_default();
    let found = std::env::split_paths(&directories)
        .map(|directory| directory.join(program))
        .find(|path| path.is_file());
    std::path::absolute(found.as_deref().unwrap_or(program)).map_err(SupervisorError::file("find", program))
}

impl Launch {
    /// Copies the files that the node's settings refer to and that have no copy yet, or all of them if
    /// `again` is set. Removes the copies that no setting names any more.
    fn take_named(
        &self,
        staged: &mut Staged<'_>,
        settings: &ConfigFile,
        again: bool,
    ) -> Result<(), SupervisorError> {
        let mut by_setting = settings.named_files();
        by_setting.extend(self.named.clone());
        let mut unused: BTreeSet<_> = staged.digests.named.keys().cloned().collect();
        for named in by_setting.into_values().flatten().collect::<BTreeSet<_>>() {
            let name = clean_copy_name(&named);
            let original = self.sandbox.host_path(&named);
            if !again && unused.remove(&name) {
                staged.digests.named.insert(name, original);
            } else if self.sandbox.can_write(&original) {
                let content = self.read_named(&original).map_err(SupervisorError::file("copy", &original))?;
                unused.remove(&name);
                staged.digests.named.insert(name.clone(), original);
                staged.put(&name, Some(content.as_slice()), 0o400)?;
            }
        }
        for name in unused {
            staged.put(&name, None::<&[u8]>, 0)?;
            staged.digests.named.remove(&name);
        }
        let copies = staged.digests.named.keys().map(|name| staged.path().join(name));
        copies.filter(|copy| copy.exists()).try_for_each(|copy| self.sandbox.share(&copy, 0o440))
    }

    /// Reads a file unless the node is not allowed to, because the node may have linked it to one of the supervisor's secrets.
    fn read_named(&self, path: &Path) -> io::Result<Vec<u8>> {
        let file = open(path)?.ok_or(ErrorKind::NotFound)?;
        if !self.sandbox.can_read(&file)? {
            return Err(io::Error::other(
                "the node's user cannot read the file. Check its owner and mode, and whether it is a \
                 symbolic link",
            ));
        }
        let mut content = Vec::new();
        file.take(NAMED_FILE_BYTES_MAX + 1).read_to_end(&mut content)?;
        if content.len() as u64 > NAMED_FILE_BYTES_MAX {
            return Err(io::Error::other(format!(
                "the file is larger than the limit of {NAMED_FILE_BYTES_MAX} bytes"
            )));
        }
        Ok(content)
    }

    /// Runs the candidate executable with the node's user and root directory, and has it load the candidate
    /// configuration files, before they become the trusted copies.
    fn try_program(&self, staged: &Staged<'_>) -> Result<(), SupervisorError> {
        self.sandbox.share(staged.path(), 0o750)?;
        let failed = || SupervisorError::file("create a temporary file in", staged.path());
        let mut log = tempfile::tempfile_in(staged.path()).map_err(failed())?;
        let mut command = self.sandbox.command(staged.path(), &[COMMAND])?;
        command.stderr(log.try_clone().map_err(failed())?);
        let ended = HelperProcess::start(command, json!(MaintenanceTask::Trial).to_string().as_bytes())?
            .answer_within(TRIAL_TIMEOUT);
        let mut logged = Vec::new();
        log.rewind().and_then(|()| log.take(TRIAL_LOG_BYTES).read_to_end(&mut logged)).map_err(failed())?;
        let logged = String::from_utf8_lossy(&logged).replace(char::is_control, " ");
        let why = match ended {
            Some((status, answer)) if status.success() && answer.trim_ascii() == b"true" => return Ok(()),
            Some((status, _)) if status.success() => "it did not respond like a Quorate binary".to_owned(),
            Some((status, _)) => format!("it exited with {status}"),
            None => format!("it did not finish within {} s", TRIAL_TIMEOUT.as_secs()),
        };
        let logged = if logged.trim().is_empty() { String::new() } else { format!(" ({})", logged.trim()) };
        Err(SupervisorError::Invalid(format!(
            "the new program {} failed its trial run: {why}{logged}. Nothing was accepted. Install a \
             program that runs on this host with this configuration, and try again",
            staged.digests.program.display()
        )))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a supervisor's directory that holds trusted copies of the files of a node whose options name
    /// `ca.pem`.
    fn adopted(home: &Path) -> Directory {
        let directory = Directory::make(&home.join("supervisor")).unwrap();
        directory.write(DIGESTS, &Digests::new(home.join(PROGRAM), home.to_owned())).unwrap();
        fs::write(home.join("ca.pem"), "ours").unwrap();
        let mut options = ConfigFile::default();
        options.tls_client_ca = Some("ca.pem".into());
        directory.adopt(home.join(PROGRAM), &Sandbox::new(home.to_owned(), None, None), &options).unwrap();
        directory
    }

    #[test]
    fn r54_a_named_file_changes_only_when_it_is_accepted_by_name() {
        let home = tempfile::tempdir().unwrap();
        let directory = adopted(home.path());
        let copy =
            |name: &str| fs::read_to_string(directory.clean().join(clean_copy_name(name.as_ref()))).ok();
        fs::write(home.path().join("ca.pem"), "theirs").unwrap();
        fs::write(home.path().join("key.pem"), "key").unwrap();
        fs::write(home.path().join("config.toml"), "tls_key = 'key.pem'").unwrap();
        directory.accept(&["config", "tokens"]).unwrap();
        assert_eq!((copy("ca.pem").unwrap(), copy("key.pem").unwrap()), ("ours".into(), "key".into()));
        assert_eq!(
            directory.check().unwrap(),
            ["ca.pem was changed, so the node uses the supervisor's clean copy"]
        );

        fs::remove_file(home.path().join("config.toml")).unwrap();
        directory.accept(&["config", "files"]).unwrap();
        assert_eq!((copy("ca.pem").unwrap(), copy("key.pem")), ("theirs".into(), None));
        assert_eq!(directory.check().unwrap(), [""; 0]);
    }

    /// Returns a supervisor's directory that has accepted tokens with these names.
    fn with_tokens(home: &Path, names: &[&str]) -> Directory {
        let directory = adopted(home);
        let entry =
            |(name, number)| format!("[[token]]\nname = '{name}'\nblake3 = '{number:064x}'\nread = true\n");
        fs::write(home.join("tokens.toml"), names.iter().zip(1_u8..).map(entry).collect::<String>()).unwrap();
        directory.accept(&["tokens"]).unwrap();
        directory
    }

    #[test]
    fn simultaneous_changes_lose_no_revocation() {
        let place = tempfile::tempdir().unwrap();
        let home = &place.path().canonicalize().unwrap();
        let names = ["a", "b", "c", "d"];
        let directory = &with_tokens(home, &names);
        std::thread::scope(|scope| {
            for name in names {
                scope.spawn(move || assert!(directory.revoke_token(home, name).unwrap()));
                scope.spawn(|| directory.accept(&["files"]).unwrap());
            }
        });
        assert!(api_tokens::entries(&directory.clean()).unwrap().is_empty());
        directory.check().unwrap();
    }

    #[test]
    fn a_revocation_keeps_the_record_that_the_api_requires_credentials() {
        let place = tempfile::tempdir().unwrap();
        let home = place.path().canonicalize().unwrap();
        let directory = with_tokens(&home, &["teller"]);
        let requirement = quorate_config::Requirement::ClientCertificates;
        requirement.record(&directory.clean()).unwrap();
        assert!(directory.revoke_token(&home, "teller").unwrap());
        assert!(requirement.is_recorded(&directory.clean()));
    }

    #[test]
    fn a_named_file_is_copied_up_to_its_size_limit() {
        let home = tempfile::tempdir().unwrap();
        let directory = adopted(home.path());
        for (more, is_accepted) in [(0, true), (1, false)] {
            File::create(home.path().join("ca.pem")).unwrap().set_len(NAMED_FILE_BYTES_MAX + more).unwrap();
            assert_eq!(directory.accept(&["files"]).is_ok(), is_accepted);
        }
    }

    #[test]
    fn r54_a_link_to_a_secret_of_the_supervisor_is_not_copied() {
        let secret = tempfile::NamedTempFile::new().unwrap();
        let sandbox = Sandbox::new(PathBuf::new(), "54321:54321".parse().ok(), None);
        let error = Launch { sandbox, named: BTreeMap::new() }.read_named(secret.path()).unwrap_err();
        assert!(error.to_string().contains("cannot read the file"), "{error}");
    }

    #[test]
    fn a_remote_signer_needs_its_command_and_a_socket_out_of_the_nodes_reach() {
        use std::os::unix::fs::PermissionsExt;
        let home = tempfile::tempdir().unwrap();
        fs::set_permissions(home.path(), fs::Permissions::from_mode(0o777)).unwrap();
        let sandbox = Sandbox::new(home.path().to_owned(), "54321:54321".parse().ok(), None);
        let refusal = |address, command| check_signer(&sandbox, address, command).unwrap_err().to_string();
        assert!(refusal(Some("tls://signer:1"), None).contains("needs --signer-command"));
        assert!(refusal(None, Some("true")).contains("no remote signer"));
        assert!(refusal(Some("signer.sock"), Some("true")).contains("replace the socket"));
        for address in [None, Some("tls://signer:1"), Some("/signer.sock")] {
            check_signer(&sandbox, address, address.and(Some("true"))).unwrap();
        }
    }

    #[test]
    fn a_node_whose_own_directory_names_an_external_consensus_key_is_refused() {
        use quorate_genesis::{HotKeys, KeyKind, KeyReference, StoredKey};
        let [home, elsewhere] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        HotKeys::make(home.path()).unwrap();
        check_own_keys(home.path()).unwrap();
        let public = HotKeys::make(elsewhere.path()).unwrap().consensus().public();
        let command = KeyReference::Command(vec!["false".to_owned()]);
        HotKeyFiles::create(home.path(), StoredKey::external(KeyKind::Consensus, public, command)).unwrap();
        assert!(check_own_keys(home.path()).unwrap_err().to_string().contains("quorate signer"));
    }

    #[test]
    fn r54_the_certificates_for_a_remote_signer_get_clean_copies() {
        let home = tempfile::tempdir().unwrap();
        let directory = adopted(home.path());
        let names = ["node.pem", "signer-ca.pem"];
        names.iter().for_each(|name| fs::write(home.path().join(name), name).unwrap());
        let settings = "signer = 'tls://signer:1'\nsigner_identity = 'node.pem'\nsigner_ca = 'signer-ca.pem'";
        fs::write(home.path().join("config.toml"), settings).unwrap();
        directory.accept(&["config"]).unwrap();
        for name in names {
            assert_eq!(
                fs::read_to_string(directory.clean().join(clean_copy_name(name.as_ref()))).unwrap(),
                name
            );
        }
    }

    #[test]
    fn settings_with_which_the_node_would_not_start_are_not_accepted() {
        let home = tempfile::tempdir().unwrap();
        let directory = adopted(home.path());
        for (name, value) in [("workers", "0"), ("rpc_hosts", "['https://a']"), ("rpc_origins", "['a']")] {
            fs::write(home.path().join("config.toml"), format!("{name} = {value}")).unwrap();
            let error = directory.accept(&["config"]).unwrap_err().to_string();
            assert!(error.contains(name), "{error}");
        }
        assert!(!directory.clean().join("config.toml").exists());
    }
}
