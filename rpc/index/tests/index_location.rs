//! Database paths and URLs. The tests in `tests/books` cover the indexer against real nodes and databases.

use quorate_index::Location;

#[test]
fn a_location_is_shown_without_its_password() {
    for (text, shown) in [
        ("reports/chain.sqlite", "the SQLite database reports/chain.sqlite"),
        ("postgres://ann:s3cret@db.example/books", "the PostgreSQL database books at db.example:5432"),
        (
            "postgresql://ann@db:6432/books?password=s3cret&sslmode=require",
            "the PostgreSQL database books at db:6432",
        ),
        ("postgres://ann:s3cret%40%2F@[::1]?sslmode=verify-full", "the PostgreSQL database ann at ::1:5432"),
        ("postgres:///books?host=/run/postgresql", "the PostgreSQL database books at /run/postgresql:5432"),
    ] {
        let location = Location::parse(text, Some("s3cret")).unwrap();
        assert_eq!([location.to_string(), format!("{location:?}")], [shown; 2]);
    }
}

#[test]
fn an_invalid_location_is_rejected_without_quoting_its_password() {
    for (text, expected) in [
        ("postgre://ann:s3cret@db/books", "starts with postgres://"),
        ("postgres:/ann:s3cret@db/books", "starts with postgres://"),
        ("ann:s3cret@db", "starts with postgres://"),
        ("host=db password=s3cret", "starts with postgres://"),
        ("", "starts with postgres://"),
        ("postgres://ann:a@s3cret@db/books", "percent-encode"),
        ("postgres://ann:a/s3cret@db/books", "percent-encode"),
        ("postgres://ann:s3cret/books", "Check its port"),
        ("postgres://db/books?password=a@s3cret", "percent-encode"),
        ("postgres://db/books?password=a&s3cret=b", "percent-encode"),
        ("postgres:///books", "has the form"),
        ("postgres://ann:s3cret@db/books?sslmode=verify", "sslmode must be"),
        ("postgres://ann:s3cret@db/books?sslmode=verify-ca", "needs sslrootcert"),
        (
            "postgres://ann:s3cret@db/books?sslmode=require&sslrootcert=missing.pem",
            "sslrootcert file missing.pem",
        ),
        ("postgres://ann:s3cret@db/books?sslcert=ann.pem", "not supported"),
    ] {
        let error = Location::parse(text, None).unwrap_err();
        assert!(error.to_string().contains(expected), "{text}: {error}");
        assert!(!format!("{error} {error:?}").contains("s3cret"), "{text}: {error}");
    }
}
