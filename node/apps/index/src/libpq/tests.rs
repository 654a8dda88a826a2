//! Connection strings, variables and password files. `tests/books/index_connections.py` compares real connections
//! with those of `psql`.

use super::password_file;
use super::server::Server;
use super::tls::SslMode;
use crate::error::IndexError;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::time::Duration;

fn parse(text: &str, variables: &[(&str, &str)]) -> Result<Server, IndexError> {
    Server::parse(text, &|wanted| {
        variables.iter().find(|(name, _)| *name == wanted).map(|(_, value)| value.into())
    })
}

#[test]
fn both_forms_and_the_environment_give_the_same_settings() {
    let variables = [
        ("PGHOST", "a,::1"),
        ("PGPORT", "1,"),
        ("PGUSER", "ann@bank"),
        ("PGPASSWORD", r"it's \"),
        ("PGDATABASE", "my books"),
        ("PGSSLMODE", "require"),
        ("PGCONNECT_TIMEOUT", "7"),
    ];
    for server in [
        parse("postgres://ann%40bank:it's%20%5C@a:1,[::1]/my%20books?sslmode=require&connect_timeout=7", &[]),
        parse(
            r"postgres://b/c?host=a,::1&port=1,&user=ann@bank&password=it's \&dbname=my books&ssl=true&connect_timeout=7",
            &[],
        ),
        parse(
            r"host=a,::1 port = 1, user=ann@bank password='it\'s \\' dbname=my\ books requiressl=1 connect_timeout=7",
            &[],
        ),
        parse("postgres://", &variables),
    ] {
        let server = server.unwrap();
        assert_eq!(server.to_string(), "the PostgreSQL database my books at a:1, ::1:5432");
        assert_eq!(server.config.get_user(), Some("ann@bank"));
        assert_eq!(server.password(&server.hosts[0]).unwrap(), br"it's \");
        assert_eq!((server.mode, server.connect_timeout), (SslMode::Require, Some(Duration::from_secs(7))));
    }
}

#[test]
fn the_connection_string_takes_precedence_over_the_environment() {
    for (text, variables, mode) in [
        ("host=localhost", &[][..], SslMode::Prefer),
        ("host=db", &[("PGREQUIRESSL", "1")], SslMode::Require),
        ("host=db", &[("PGREQUIRESSL", "1"), ("PGSSLMODE", "allow")], SslMode::Allow),
        ("host=db sslmode=disable", &[("PGSSLMODE", "verify-full")], SslMode::Disable),
        ("host=localhost", &[("PGSSLROOTCERT", "system")], SslMode::VerifyFull),
        ("host=/run/postgresql", &[("PGSSLMODE", "verify-ca")], SslMode::Disable),
        (
            "host=localhost service='' gssencmode=disable client_encoding=LATIN1",
            &[("PGSERVICE", "other")],
            SslMode::Prefer,
        ),
    ] {
        assert_eq!(parse(text, variables).unwrap().mode, mode, "{text} {variables:?}");
    }
}

#[test]
fn a_server_beyond_loopback_is_verified_unless_sslmode_is_set() {
    for (text, mode) in [
        ("host=db", SslMode::VerifyFull),
        ("host=localhost.example", SslMode::VerifyFull),
        ("host=localhost,192.0.2.1", SslMode::VerifyFull),
        ("host=localhost hostaddr=192.0.2.1", SslMode::VerifyFull),
        ("host=db sslmode=prefer", SslMode::Prefer),
        ("host=db hostaddr=127.0.0.1", SslMode::Prefer),
        ("host=/run/postgresql,127.0.0.2,::1,localhost", SslMode::Prefer),
    ] {
        assert_eq!(parse(text, &[]).unwrap().mode, mode, "{text}");
    }
}

#[test]
fn the_settings_for_tcp_reach_the_driver() {
    let text = "host=db keepalives_idle=61 keepalives_interval=5 keepalives_count=3 tcp_user_timeout=900 connect_timeout=0";
    let Server { config, connect_timeout, .. } = parse(text, &[]).unwrap();
    assert_eq!(config.get_keepalives_idle(), Duration::from_secs(61));
    assert_eq!(config.get_keepalives_interval(), Some(Duration::from_secs(5)));
    assert_eq!(config.get_keepalives_retries(), Some(3));
    assert_eq!(config.get_tcp_user_timeout(), Some(&Duration::from_millis(900)));
    assert_eq!(connect_timeout, None);
    assert!(!parse("host=db keepalives=0", &[]).unwrap().config.get_keepalives());
}

#[test]
fn a_rejected_setting_is_named_and_the_password_is_not() {
    for (text, expected) in [
        ("postgres://ann:a@s3cret@db/books", "percent-encode"),
        ("postgres://ann:a/s3cret@db/books", "percent-encode"),
        ("postgres://ann:1?s3cret=a@db/books", "percent-encode"),
        ("postgres://db/books?password=a&s3cret=b", "percent-encode"),
        ("postgres://ann:s3cret/books", "port must be"),
        ("postgres://db/books&password=s3cret", "dbname contains other settings"),
        ("host=db dbname= password=s3cret", "dbname contains other settings"),
        ("host=db password=a s3cret", "single quotes"),
        ("host=db password='s3cret", "single quotes"),
        ("host=db password = a s3cret=b", "Quote"),
        (
            "postgres://ann:s3cret@db/books?ssl_mode=require",
            "ssl_mode is not a PostgreSQL connection setting",
        ),
        ("postgres://ann:s3cret@db/books?sslmode=verify", "sslmode must be"),
        ("postgres://ann:s3cret@db/books?sslmode=", "sslmode must be"),
        ("postgres://ann:s3cret@db/books?sslmode=verify-ca", "needs sslrootcert"),
        ("postgres://ann:s3cret@db/books?sslrootcert=missing.pem", "sslrootcert file missing.pem"),
        ("host=db sslrootcert=system sslmode=require", "sslmode must be verify-full"),
        ("host=db sslmode=verify-full sslcrldir=lists", "sslcrldir supplies"),
        ("host=localhost sslnegotiation=direct", "sslnegotiation is direct"),
        ("host=db ssl_max_protocol_version=TLSv1.1", "ssl_max_protocol_version must be"),
        ("host=db sslpassword=s3cret", "sslpassword is not supported"),
        ("host=db gssencmode=require", "gssencmode is not supported"),
        ("host=db target_session_attrs=standby", "target_session_attrs must be"),
        ("host=db connect_timeout=s3cret", "connect_timeout must be"),
        ("host=/run requirepeer=postgres", "requirepeer is not supported"),
        ("host=@db", "abstract socket"),
        ("host=a,b port=1,2,3", "port must have"),
        ("host=a,b hostaddr=127.0.0.1", "hostaddr must have"),
    ] {
        let error = parse(text, &[]).err().unwrap();
        assert!(error.to_string().contains(expected), "{text}: {error}");
        assert!(!format!("{error} {error:?}").contains("s3cret"), "{text}: {error}");
    }
    let error = parse("host=db", &[("PGSERVICE", "books")]).err().unwrap().to_string();
    assert!(error.contains("service (set by PGSERVICE) is not supported"), "{error}");
}

#[test]
fn no_special_character_in_a_password_reveals_it() {
    const PIECES: [&str; 16] =
        ["@", ":", "/", "?", "&", "=", ",", "[", "]", "%", "'", "\\", " ", "1", "é", "s3cret"];
    let mut random = StdRng::seed_from_u64(1);
    for _ in 0..3_000 {
        let password: String = (0..6).map(|_| PIECES[random.random_range(0..PIECES.len())]).collect();
        for text in [
            format!("postgres://ann:{password}@db/books"),
            format!("postgres://ann@db/books?password={password}"),
            format!("host=db user=ann password={password}"),
        ] {
            let shown = parse(&text, &[]).map_or_else(|error| error.to_string(), |server| server.to_string());
            assert!(!shown.contains("s3cret"), "{text}: {shown}");
        }
        let escaped = password.replace('\\', r"\\").replace(':', r"\:");
        let found = password_file::find(
            format!("{escaped}\n*:*:*:*:{escaped}").as_bytes(),
            ["db", "1", "books", "ann"],
        );
        assert_eq!(found, Some(password.into_bytes()));
    }
}

#[test]
fn the_first_matching_line_of_a_password_file_applies() {
    let file =
        b"#db:1:books:ann:comment\r\ndb:1:books:ann\r\n\\*:1:books:ann:star\r\n\\:\\:1:*:*:ann:six\r\n\
        db:1:*:ann:first:rest\r\n*:*:*:ann:any\r\n";
    let find = |host, user| password_file::find(file, [host, "1", "books", user]).map(String::from_utf8);
    for (host, password) in [("db", "first"), ("::1", "six"), ("#db", "any"), ("*", "star")] {
        assert_eq!(find(host, "ann"), Some(Ok(password.to_owned())));
    }
    assert_eq!(find("db", "bob"), None);
}
