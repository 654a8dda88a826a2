//! Measures a node's read latency at a fixed request rate, counted from the time at which each request was
//! due.
//!
//! `measure reads --rpc URL --path '/v1/accounts/ADDRESS?prove=true' --rate 5000`
//!
//! Each connection has a thread that sends one request at a time. A thread that is behind schedule sends at
//! once, and the delay counts as latency.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

#[derive(clap::Args)]
pub(crate) struct Arguments {
    /// URL of the node, such as http://127.0.0.1:26600.
    #[arg(long)]
    rpc: String,
    /// Request path. If several are given, they are used in turn.
    #[arg(long, required = true)]
    path: Vec<String>,
    /// Requests per second.
    #[arg(long, default_value_t = 5_000.0)]
    rate: f64,
    /// Length of the run in seconds.
    #[arg(long, default_value_t = 8)]
    duration: u64,
    /// Number of concurrent connections.
    #[arg(long, default_value_t = 16)]
    connections: u32,
}

pub(crate) fn run(args: &Arguments) {
    let host = args.rpc.trim_start_matches("http://").trim_end_matches('/').to_owned();
    let pause = Duration::from_secs_f64(f64::from(args.connections) / args.rate);
    let begin = Instant::now() + Duration::from_millis(100);
    let length = Duration::from_secs(args.duration);
    let threads: Vec<_> = (0..args.connections)
        .map(|number| {
            let host = host.clone();
            let paths = args.path.clone();
            let first = begin + pause.mul_f64(f64::from(number) / f64::from(args.connections));
            std::thread::spawn(move || ask(&host, &paths, first, pause, begin + length))
        })
        .collect();
    let mut latencies = Vec::new();
    let mut bytes = 0;
    let mut failed = 0;
    for thread in threads {
        let (some, read, refused) = thread.join().unwrap();
        latencies.extend(some);
        bytes += read;
        failed += refused;
    }
    let took = begin.elapsed().as_secs_f64();
    latencies.sort_unstable();
    let at = |share: f64| {
        latencies[((latencies.len() as f64 * share) as usize).min(latencies.len() - 1)].as_secs_f64() * 1e3
    };
    println!(
        "{:.0} answers/s, {failed} refused, {} bytes each; ms: p50 {:.2}, p90 {:.2}, p99 {:.2}, most {:.2}",
        latencies.len() as f64 / took,
        bytes / latencies.len(),
        at(0.5),
        at(0.9),
        at(0.99),
        at(1.0)
    );
}

/// Sends one connection's requests. Returns their latencies, the bytes received and the number of failed
/// requests.
fn ask(
    host: &str,
    paths: &[String],
    first: Instant,
    pause: Duration,
    end: Instant,
) -> (Vec<Duration>, usize, usize) {
    let mut stream = BufReader::new(TcpStream::connect(host).unwrap());
    stream.get_ref().set_nodelay(true).unwrap();
    let requests: Vec<_> =
        paths.iter().map(|path| format!("GET {path} HTTP/1.1\r\nHost: {host}\r\n\r\n")).collect();
    let mut latencies = Vec::new();
    let mut bytes = 0;
    let mut failed = 0;
    let mut due = first;
    for request in requests.iter().cycle() {
        if due >= end {
            break;
        }
        std::thread::sleep(due.saturating_duration_since(Instant::now()));
        stream.get_mut().write_all(request.as_bytes()).unwrap();
        let (status, length) = answer(&mut stream);
        latencies.push(due.elapsed());
        bytes += length;
        failed += usize::from(status != 200);
        due += pause;
    }
    (latencies, bytes, failed)
}

/// Reads an HTTP response, and returns its status and length.
fn answer(stream: &mut BufReader<TcpStream>) -> (u16, usize) {
    let mut status = 0;
    let mut length = 0;
    let mut line = String::new();
    loop {
        line.clear();
        assert!(stream.read_line(&mut line).unwrap() > 0, "the node closed the connection");
        if line == "\r\n" {
            break;
        }
        if let Some(rest) = line.strip_prefix("HTTP/1.1 ") {
            status = rest[..3].parse().unwrap();
        } else if let Some(value) = line.to_ascii_lowercase().strip_prefix("content-length:") {
            length = value.trim().parse().unwrap();
        }
    }
    let mut body = vec![0; length];
    stream.read_exact(&mut body).unwrap();
    (status, length)
}
