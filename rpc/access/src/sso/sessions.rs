//! The sessions of the explorer's visitors. They live in memory, so a restart ends them.

use crate::sso::identity::Identity;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::time::SystemTime;
use tokio::sync::watch;

/// The maximum number of sessions. A further login ends the oldest one.
const SESSIONS_MAX: usize = 4096;
/// The maximum number of sessions of one user, so that nobody can push out the sessions of others.
const USER_SESSIONS_MAX: usize = 8;

/// The hash of a session's secret. Lookups compare hashes, so that their timing reveals nothing about a secret.
type Id = [u8; 32];

pub(super) struct Session {
    pub(super) identity: Identity,
    /// The ID token of the login, which the provider may require for its own logout.
    pub(super) logout_hint: Option<String>,
    /// Dropping this sender ends the session's streams.
    _alive: watch::Sender<()>,
}

/// The sessions, by the secrets in their cookies.
#[derive(Default)]
pub(super) struct Sessions(Mutex<BTreeMap<Id, Session>>);

fn id(secret: &str) -> Id {
    blake3::hash(secret.as_bytes()).into()
}

impl Sessions {
    /// Starts a session, which lasts until the identity's rights expire.
    pub(super) fn start(
        &self,
        secret: &str,
        mut identity: Identity,
        logout_hint: Option<String>,
        now: SystemTime,
    ) {
        let mut all = self.0.lock();
        all.retain(|_, session| !session.identity.rights.is_expired(now));
        make_room(&mut all, USER_SESSIONS_MAX, |other| other.subject == identity.subject);
        make_room(&mut all, SESSIONS_MAX, |_| true);
        let (alive, session) = watch::channel(());
        identity.session = Some(session);
        all.insert(id(secret), Session { identity, logout_hint, _alive: alive });
    }

    pub(super) fn get(&self, secret: &str, now: SystemTime) -> Option<Identity> {
        let identity = self.0.lock().get(&id(secret))?.identity.clone();
        (!identity.rights.is_expired(now)).then_some(identity)
    }

    /// Removes a session. Its streams end when it is dropped.
    pub(super) fn end(&self, secret: &str) -> Option<Session> {
        self.0.lock().remove(&id(secret))
    }
}

/// Ends the oldest of the sessions that count towards a limit, if they have reached it.
fn make_room(all: &mut BTreeMap<Id, Session>, limit: usize, counts: impl Fn(&Identity) -> bool) {
    if all.len() < limit {
        return;
    }
    let counted = all.iter().filter(|(_, session)| counts(&session.identity));
    let counted: Vec<_> = counted.map(|(id, session)| (session.identity.rights.expires, *id)).collect();
    if counted.len() >= limit
        && let Some((_, oldest)) = counted.into_iter().min()
    {
        all.remove(&oldest);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rights::Rights;
    use std::sync::Arc;
    use std::time::{Duration, UNIX_EPOCH};

    fn identity(subject: &str, expires: usize) -> Identity {
        let expires = Some(UNIX_EPOCH + Duration::from_secs(expires as u64));
        let rights = Rights { expires, ..Rights::new(true, false) };
        Identity { subject: subject.into(), rights, name: Arc::default(), key: Arc::default(), session: None }
    }

    #[test]
    fn sessions_expire_and_are_limited_for_each_user_and_in_total() {
        let sessions = Sessions::default();
        let is_open = |secret: &str| sessions.get(secret, UNIX_EPOCH).is_some();
        sessions.start("bob", identity("bob", 1), None, UNIX_EPOCH);
        assert!(sessions.get("bob", UNIX_EPOCH + Duration::from_secs(1)).is_none());
        for number in 0..=USER_SESSIONS_MAX {
            sessions.start(&format!("ann {number}"), identity("ann", 2 + number), None, UNIX_EPOCH);
        }
        assert!(is_open("bob") && !is_open("ann 0") && is_open("ann 1"));

        let stream = sessions.get("bob", UNIX_EPOCH).unwrap().session.unwrap();
        for number in 1 + USER_SESSIONS_MAX..SESSIONS_MAX {
            let session = Session {
                identity: identity("carol", 100),
                logout_hint: None,
                _alive: watch::Sender::new(()),
            };
            sessions.0.lock().insert(id(&number.to_string()), session);
        }
        assert!(stream.has_changed().is_ok());
        sessions.start("dave", identity("dave", 100), None, UNIX_EPOCH);
        assert!(is_open("dave") && !is_open("bob") && stream.has_changed().is_err());
        assert_eq!(sessions.0.lock().len(), SESSIONS_MAX);
    }
}
