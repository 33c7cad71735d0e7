//! Whom the server accepts, before it looks at a token: versions of TLS, the CAs of client certificates, and anonymous
//! requests (`pkg/kubeapiserver/options/authentication.go`, `staging/src/k8s.io/apiserver/pkg/server/options/serving.go`).

use certificate::Certificate;
use container_api::TLS_VERSIONS;
use json::Value;
use kube_runtime::Invocation;
use kube_runtime::files::AUTHORITY;
use net::HttpRequest;

/// The oldest version of TLS that is allowed by default: 1.2.
const USUAL_TLS: u8 = 2;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Serving {
    /// `--tls-min-version`, where 3 means TLS 1.3.
    oldest_tls: Option<u8>,
    /// The common names in `--client-ca-file`.
    authorities: Vec<String>,
    /// The only paths for anonymous requests; empty for all paths.
    anonymous_paths: Vec<String>,
}

impl Serving {
    /// Reads the flags. Also returns whether `--authentication-config` allows anonymous requests, if it says so.
    ///
    /// # Errors
    /// The problem, in the words of the real server.
    pub(super) fn read(invocation: &Invocation) -> Result<(Self, Option<bool>), String> {
        let version = |name: &str| {
            let minor = name.strip_prefix("VersionTLS1").and_then(|minor| minor.parse().ok());
            minor.filter(|minor: &u8| *minor <= 3).ok_or_else(|| format!("unknown tls version {name:?}"))
        };
        let oldest_tls = invocation.flag("tls-min-version").filter(|name| !name.is_empty()).map(version).transpose()?;
        let anonymous = match invocation.flag("authentication-config") {
            Some(path) => authentication(invocation, path)?["anonymous"].clone(),
            None => Value::Null,
        };
        let conditions = anonymous["conditions"].as_array().into_iter().flatten();
        let anonymous_paths: Vec<String> =
            conditions.filter_map(|one| one["path"].as_str().map(str::to_owned)).collect();
        let is_enabled = anonymous.is_object().then(|| anonymous["enabled"] == true);
        if is_enabled.is_some() && invocation.flag("anonymous-auth").is_some() {
            let why = "--anonymous-auth flag cannot be set when anonymous field is configured";
            return Err(format!("anonymous: Forbidden: {why} in authentication configuration file"));
        }
        if is_enabled == Some(false) && !anonymous_paths.is_empty() {
            let given = anonymous["conditions"].to_string().replace("\"path\"", "\"Path\"");
            let why = "enabled should be set to true when conditions are defined";
            return Err(format!(
                "invalid authentication configuration: anonymous.conditions: Invalid value: {given}: {why}"
            ));
        }
        let mut serving = Self { oldest_tls, authorities: Vec::new(), anonymous_paths };
        serving.read_authorities(invocation);
        Ok((serving, is_enabled))
    }

    /// Reads the file of `--client-ca-file`, which the server also does whenever it changes.
    pub(super) fn read_authorities(&mut self, invocation: &Invocation) {
        let bundle = invocation.flag("client-ca-file").and_then(|path| invocation.read(path).ok()).unwrap_or_default();
        self.authorities = Certificate::read_all(bundle).into_iter().map(|one| one.subject).collect();
    }

    /// Whether client certificates from a CA count. The controller manager always signs in the name of kubeadm's CA.
    pub(super) fn trusts(&self, issuer: &str) -> bool {
        issuer == AUTHORITY || self.authorities.iter().any(|known| known == issuer)
    }

    /// Whether the client has a version of TLS that the server allows.
    pub(super) fn shares_version(&self, request: &HttpRequest) -> bool {
        let newest = request.header(TLS_VERSIONS).and_then(|versions| versions.rsplit(' ').next()?.parse::<u8>().ok());
        newest.is_none_or(|newest| newest >= self.oldest_tls.unwrap_or(USUAL_TLS))
    }

    /// Whether anonymous requests for this path are allowed, if any are.
    pub(super) fn is_open(&self, request: &HttpRequest) -> bool {
        let path = request.target.split('?').next().unwrap_or_default();
        self.anonymous_paths.is_empty() || self.anonymous_paths.iter().any(|known| known == path)
    }
}

/// The AuthenticationConfiguration in a file.
fn authentication(invocation: &Invocation, path: &str) -> Result<Value, String> {
    let failed = |why: String| format!("failed to load authentication configuration from file {path:?}: {why}");
    let text = String::from_utf8_lossy(invocation.read(path).map_err(failed)?);
    let config = yaml::documents(&text).map_err(failed)?.into_iter().next().unwrap_or_default();
    let (kind, version) =
        (config["kind"].as_str().unwrap_or_default(), config["apiVersion"].as_str().unwrap_or_default());
    if kind != "AuthenticationConfiguration" || !version.starts_with("apiserver.config.k8s.io/v1") {
        return Err(failed(format!("no kind {kind:?} is registered for version {version:?}")));
    }
    for (prefix, object, known) in [
        ("", &config, &["apiVersion", "kind", "anonymous", "jwt"][..]),
        ("anonymous.", &config["anonymous"], &["enabled", "conditions"]),
    ] {
        let mut fields = object.as_object().into_iter().flatten().map(|(name, _)| name.to_string());
        if let Some(name) = fields.find(|name| !known.contains(&name.as_str())) {
            return Err(failed(format!("strict decoding error: unknown field \"{prefix}{name}\"")));
        }
    }
    Ok(config)
}
