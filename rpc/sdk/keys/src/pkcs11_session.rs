//! Keeps a session with a PKCS#11 token logged in, and replaces it when it fails.
//!
//! A library is initialised once per process, so all of its keys share one [`Library`], which owns their sessions. Any
//! failure closes those sessions and finalises the library, because many libraries notice a token that has come back
//! only when they are initialised again. Each key then logs in again when it is next used.

use crate::KeyError;
use crate::file::Pkcs11Key;
use crate::secrets::SecretSource;
use crate::token_choice::choose_token;
use cryptoki::context::{CInitializeArgs, CInitializeFlags, Pkcs11};
use cryptoki::error::{Error, RvError};
use cryptoki::object::ObjectHandle;
use cryptoki::session::{Session, UserType};
use cryptoki::slot::{Slot, TokenInfo};
use cryptoki::types::AuthPin;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fmt;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use zeroize::Zeroizing;

const PIN_VARIABLE: &str = "QUORATE_PIN";
const WRONG_PIN: &str =
    "the PIN is wrong. This process will not try it again, because further wrong attempts may lock the token";
const LAST_ATTEMPT: &str = "one more wrong PIN would lock the token, so a stored PIN is not tried. Check the PIN, and \
                            log in once with your vendor's tools to reset the count of attempts";

/// The libraries that key files have named, by path. They are never unloaded.
static LIBRARIES: Mutex<BTreeMap<PathBuf, Arc<Mutex<Library>>>> = Mutex::new(BTreeMap::new());

type Pin = Zeroizing<String>;

/// The reason why a token cannot be used, without the key's location.
pub(crate) struct Cause(pub(crate) String);

impl From<Error> for Cause {
    fn from(error: Error) -> Self {
        Self(error.to_string())
    }
}

impl From<KeyError> for Cause {
    fn from(error: KeyError) -> Self {
        Self(error.0)
    }
}

impl From<&str> for Cause {
    fn from(text: &str) -> Self {
        Self(text.to_owned())
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Finalised,
    Initialised,
    /// Other code in this process has initialised the library, so it must not be finalised here.
    Borrowed,
}

struct Library {
    functions: Pkcs11,
    state: State,
    /// The open sessions, by the id of their [`Connection`].
    logins: BTreeMap<u64, Login>,
    /// The PINs that a token has rejected, each with the token's label.
    rejected: Vec<(String, Pin)>,
}

/// A read-only session that is logged in.
pub(crate) struct Login {
    pub(crate) session: Session,
    /// The handle of the private key, once it has been found in this session.
    pub(crate) key: Option<ObjectHandle>,
    functions: Pkcs11,
    slot: Slot,
}

impl Login {
    /// Opens a session that can create and destroy keys. It shares the login and the object handles.
    pub(crate) fn writable(&self) -> Result<Session, Cause> {
        Ok(self.functions.open_rw_session(self.slot)?)
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Library {
    fn shared(module: &str) -> Result<Arc<Mutex<Self>>, Cause> {
        let path = std::fs::canonicalize(module).unwrap_or_else(|_| module.into());
        let mut libraries = lock(&LIBRARIES);
        let library = match libraries.entry(path) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(Arc::new(Mutex::new(Self {
                functions: Pkcs11::new(module)?,
                state: State::Finalised,
                logins: BTreeMap::new(),
                rejected: Vec::new(),
            }))),
        };
        Ok(Arc::clone(library))
    }

    fn initialise(&mut self) -> Result<(), Cause> {
        if self.state == State::Finalised {
            let arguments = CInitializeArgs::new(CInitializeFlags::OS_LOCKING_OK);
            self.state = match self.functions.initialize(arguments) {
                Ok(()) => State::Initialised,
                Err(Error::Pkcs11(RvError::CryptokiAlreadyInitialized, _)) => State::Borrowed,
                Err(error) => return Err(error.into()),
            };
        }
        Ok(())
    }

    fn reset(&mut self) {
        // The sessions are closed first, because the library reuses their numbers afterwards.
        self.logins.clear();
        if self.state == State::Initialised {
            let _ = self.functions.clone().finalize();
        }
        self.state = State::Finalised;
    }

    fn has_rejected(&self, token: &str, pin: &Pin) -> bool {
        self.rejected.iter().any(|(label, rejected)| label == token && rejected == pin)
    }
}

/// One key's access to its token, which outlives sessions.
pub(crate) struct Connection {
    id: u64,
    pub(crate) location: Pkcs11Key,
    library: Arc<Mutex<Library>>,
    source: SecretSource,
    /// The latest PIN, which is kept because a prompt or a pipe provides it only once.
    pin: Mutex<Option<Pin>>,
}

impl fmt::Debug for Connection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Connection").field(&self.location).finish()
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        lock(&self.library).logins.remove(&self.id);
    }
}

fn failed(location: &Pkcs11Key, Cause(cause): Cause) -> KeyError {
    let Pkcs11Key { module, token, label, id, .. } = location;
    let key = id.as_ref().map_or_else(|| format!("{label:?}"), |id| format!("with the id {id:?}"));
    KeyError(format!("cannot use the key {key} in the PKCS#11 token {token:?} of {module}: {cause}"))
}

/// Finds the token that a key file names.
fn find_token(functions: &Pkcs11, name: &str) -> Result<(Slot, TokenInfo), Cause> {
    let slots = functions.get_slots_with_token()?.into_iter();
    let mut tokens: Vec<_> =
        slots.filter_map(|slot| Some((slot, functions.get_token_info(slot).ok()?))).collect();
    let names: Vec<_> = tokens.iter().map(|(_, info)| (info.label(), info.serial_number())).collect();
    let index = choose_token(name, &names).map_err(|error| Cause(error.0))?;
    Ok(tokens.swap_remove(index))
}

impl Connection {
    /// Loads the token's library. The PIN is requested only after the token has been found.
    pub(crate) fn new(location: &Pkcs11Key, pin: &SecretSource) -> Result<Self, KeyError> {
        static NEXT_ID: AtomicU64 = AtomicU64::new(0);
        let own_source = location.pin_file.as_ref().map(|path| SecretSource::File(path.into()));
        Ok(Self {
            id: NEXT_ID.fetch_add(1, Ordering::Relaxed),
            location: location.clone(),
            library: Library::shared(&location.module).map_err(|cause| failed(location, cause))?,
            source: own_source.unwrap_or_else(|| pin.clone()),
            pin: Mutex::new(None),
        })
    }

    /// Runs `work` in a session that is logged in. If it fails and the library had been initialised before, it runs once
    /// more on a freshly initialised library, so it must be safe to repeat.
    pub(crate) fn run<T>(&self, work: impl Fn(&mut Login) -> Result<T, Cause>) -> Result<T, KeyError> {
        let mut library = lock(&self.library);
        let may_be_stale = library.state != State::Finalised;
        let mut attempt = || self.attempt(&mut library, &work).inspect_err(|_| library.reset());
        let result = attempt().or_else(|cause| if may_be_stale { attempt() } else { Err(cause) });
        result.map_err(|cause| failed(&self.location, cause))
    }

    fn attempt<T>(
        &self,
        library: &mut Library,
        work: &impl Fn(&mut Login) -> Result<T, Cause>,
    ) -> Result<T, Cause> {
        let mut login = match library.logins.remove(&self.id) {
            Some(login) => login,
            None => self.log_in(library)?,
        };
        let result = work(&mut login);
        library.logins.insert(self.id, login);
        result
    }

    fn log_in(&self, library: &mut Library) -> Result<Login, Cause> {
        library.initialise()?;
        let functions = library.functions.clone();
        let (slot, info) = find_token(&functions, &self.location.token)?;
        let session = functions.open_ro_session(slot)?;
        let pin = self.next_pin(library, info.user_pin_final_try())?;
        match session.login(UserType::User, Some(&AuthPin::from(pin.as_str()))) {
            // All sessions of a process with one token share a login.
            Ok(()) | Err(Error::Pkcs11(RvError::UserAlreadyLoggedIn, _)) => {
                Ok(Login { session, key: None, functions, slot })
            }
            Err(Error::Pkcs11(RvError::PinIncorrect | RvError::PinInvalid | RvError::PinLenRange, _)) => {
                library.rejected.push((self.location.token.clone(), pin));
                Err(WRONG_PIN.into())
            }
            Err(error) => Err(error.into()),
        }
    }

    /// Returns the PIN for a login, unless trying it could lock the token.
    fn next_pin(&self, library: &Library, is_last_attempt: bool) -> Result<Pin, Cause> {
        let token = &self.location.token;
        let mut latest = lock(&self.pin);
        let mut is_typed = false;
        let pin = match latest.clone() {
            Some(pin) if !library.has_rejected(token, &pin) => pin,
            // An operator may have corrected the PIN file since.
            Some(rejected) => {
                self.source.stored(PIN_VARIABLE)?.filter(|pin| !pin.is_empty()).unwrap_or(rejected)
            }
            None => match self.source.stored(PIN_VARIABLE)? {
                Some(pin) => pin,
                None => {
                    is_typed = true;
                    self.source.get(&format!("PIN of the token {token:?}"), PIN_VARIABLE)?
                }
            },
        };
        // A secrets manager may not have written the file yet.
        if pin.is_empty() {
            return Err("the PIN is empty, so it was not tried".into());
        }
        *latest = Some(pin.clone());
        if library.has_rejected(token, &pin) {
            Err(WRONG_PIN.into())
        } else if is_last_attempt && !is_typed {
            Err(LAST_ATTEMPT.into())
        } else {
            Ok(pin)
        }
    }
}
