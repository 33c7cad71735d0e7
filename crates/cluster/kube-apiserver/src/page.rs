//! Continue tokens of paginated lists (`staging/src/k8s.io/apiserver/pkg/storage/continue.go`).

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use json::{Value, json};

use kube_api::{Reason, Status};

const VERSION: &str = "meta.k8s.io/v1";

/// The token for the page after the key `last`.
pub(super) fn token(last: &str, prefix: &str, revision: i64) -> String {
    let start = format!("{}\0", last.strip_prefix(prefix).unwrap_or(last));
    URL_SAFE_NO_PAD.encode(json!({ "v": VERSION, "rv": revision, "start": start }).to_string())
}

/// The key after which the page begins, and the revision of the whole list.
///
/// # Errors
/// `BadRequest` for an invalid token.
pub(super) fn start(token: &str, prefix: &str) -> Result<(String, i64), Status> {
    let read = || {
        let token: Value = json::from_slice(&URL_SAFE_NO_PAD.decode(token).ok()?).ok()?;
        let start = token["start"].as_str()?.trim_end_matches('\0').to_owned();
        Some((format!("{prefix}{start}"), token["rv"].as_i64()?)).filter(|_| token["v"] == VERSION)
    };
    let why = || Status::new(Reason::BadRequest, "continue key is not valid: invalid character");
    read().ok_or_else(why)
}
