//! Fetches files for `--online` with the system's `curl`, so the program needs no TLS of its own.

use machine::NotFetched;
use protocol::files::BYTES_MAX;
use std::io::Read;
use std::process::{Command, Stdio};

/// The variable with the address of a server that has the files of all hosts, at `/HOST/PATH`.
const MIRROR: &str = "KUBARIUM_MIRROR";
/// How long a download may take, in seconds.
const PATIENCE: &str = "60";
/// The length of the status that `curl` appends to the body.
const STATUS: usize = 3;

/// Sends a GET request without credentials. It follows no redirect, which could lead to any host.
///
/// # Errors
/// If there is no complete response with the status 200.
pub fn get(source: &str) -> Result<Vec<u8>, NotFetched> {
    let url = match std::env::var(MIRROR) {
        Ok(mirror) => format!("{}/{}", mirror.trim_end_matches('/'), source.trim_start_matches("https://")),
        Err(_) => source.to_owned(),
    };
    let failed = |reason: String| NotFetched { status: 502, reason };
    let mut curl = Command::new("curl");
    // `--disable` has to come first. It ignores `.curlrc`, which can add credentials.
    curl.args(["--disable", "--silent", "--show-error", "--globoff", "--proto", "=http,https"]);
    curl.args(["--max-time", PATIENCE, "--write-out", "%{http_code}", "--url", &url]);
    curl.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = curl.spawn().map_err(|error| failed(format!("--online needs the program curl: {error}")))?;
    let mut body = Vec::new();
    // Closing the pipe ends a download that is too large.
    let read = child.stdout.take().map(|out| out.take((BYTES_MAX + STATUS + 1) as u64).read_to_end(&mut body));
    let ended = read.transpose().and(child.wait_with_output()).map_err(|error| failed(error.to_string()))?;
    if body.len() > BYTES_MAX + STATUS {
        return Err(failed(format!("it is larger than {} MiB", BYTES_MAX >> 20)));
    }
    if !ended.status.success() {
        return Err(failed(String::from_utf8_lossy(&ended.stderr).lines().next().unwrap_or("curl failed").to_owned()));
    }
    let status = body.split_off(body.len().saturating_sub(STATUS));
    match String::from_utf8_lossy(&status).parse().unwrap_or(0) {
        200 => Ok(body),
        300..400 => Err(failed("the server redirects to another address".to_owned())),
        status => Err(NotFetched { status, reason: format!("the server answered with the status {status}") }),
    }
}
