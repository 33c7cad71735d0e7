//! Whom the server accepts, before it looks at a token: versions of TLS, the CAs of client certificates, and anonymous
//! requests (`pkg/kubeapiserver/options/authentication.go`, `staging/src/k8s.io/apiserver/pkg/server/options/serving.go`).

use certificate::Certificate;
use container_api::TLS_VERSIONS;
use json::Value;
use kube_api::User;
use kube_runtime::Invocation;
use kube_runtime::connection::certified;
use kube_runtime::files::AUTHORITY;
use net::HttpRequest;

/// The oldest version of TLS that is allowed by default: 1.2.
const USUAL_TLS: u8 = 2;
/// The flags for a front proxy, without `--requestheader-`.
const PROXY_FLAGS: [&str; 4] = ["allowed-names", "username-headers", "group-headers", "extra-headers-prefix"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Serving {
    /// `--tls-min-version`, where 3 means TLS 1.3.
    oldest_tls: Option<u8>,
    /// The CAs in `--client-ca-file`.
    pub(super) authorities: Vec<Certificate>,
    /// Those in `--requestheader-client-ca-file`.
    pub(super) proxies: Vec<Certificate>,
    /// The values of [`PROXY_FLAGS`].
    proxy: [Vec<String>; 4],
    /// The only paths for anonymous requests; empty for all paths.
    anonymous_paths: Vec<String>,
}

impl Default for Serving {
    fn default() -> Self {
        let (oldest_tls, proxies, proxy, anonymous_paths) = Default::default();
        Self { oldest_tls, authorities: vec![Certificate::authority(AUTHORITY)], proxies, proxy, anonymous_paths }
    }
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
        let conditions = anonymous["conditions"].items().iter();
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
        let proxy = PROXY_FLAGS
            .map(|flag| invocation.list(&format!("requestheader-{flag}")).into_iter().map(str::to_owned).collect());
        let mut serving = Self { oldest_tls, authorities: Vec::new(), proxies: Vec::new(), proxy, anonymous_paths };
        serving.read_authorities(invocation)?;
        Ok((serving, is_enabled))
    }

    /// Reads the files of CAs, which the server also does whenever they change.
    pub(super) fn read_authorities(&mut self, invocation: &Invocation) -> Result<(), String> {
        self.authorities = invocation.authorities("client-ca-file", "client-ca-bundle")?;
        self.proxies = invocation.authorities("requestheader-client-ca-file", "request-header")?;
        Ok(())
    }

    /// The user that a trusted front proxy names in the headers (`authentication/request/headerrequest`).
    pub(super) fn proxied(&self, request: &HttpRequest) -> Option<User> {
        let [allowed, names, groups, prefixes] = &self.proxy;
        let mut user = User::new(names.iter().find_map(|header| request.header(header))?, Vec::new());
        certified(request, &self.proxies)?.ok().filter(|proxy| allowed.is_empty() || allowed.contains(&proxy.name))?;
        for (header, value) in &request.headers {
            let header = header.to_ascii_lowercase();
            if groups.iter().any(|known| known.eq_ignore_ascii_case(&header)) {
                user.groups.push(value.clone());
            }
            let key = prefixes.iter().find_map(|prefix| header.strip_prefix(&prefix.to_ascii_lowercase()));
            user.extra.extend(key.map(|key| (key.to_owned(), value.clone())));
        }
        user.groups.push("system:authenticated".into());
        Some(user)
    }

    /// Whether the client has a version of TLS that the server allows.
    pub(super) fn shares_version(&self, request: &HttpRequest) -> bool {
        let newest = request.header(TLS_VERSIONS).and_then(|versions| versions.rsplit(' ').next()?.parse::<u8>().ok());
        newest.is_none_or(|newest| newest >= self.oldest_tls.unwrap_or(USUAL_TLS))
    }

    /// Whether anonymous requests for this path are allowed, if any are.
    pub(super) fn is_open(&self, target: &str) -> bool {
        let path = target.split('?').next().unwrap_or_default();
        self.anonymous_paths.is_empty() || self.anonymous_paths.iter().any(|known| known == path)
    }
}

/// The AuthenticationConfiguration in a file.
fn authentication(invocation: &Invocation, path: &str) -> Result<Value, String> {
    let failed = |why: String| format!("failed to load authentication configuration from file {path:?}: {why}");
    let text = String::from_utf8_lossy(invocation.read(path).map_err(failed)?);
    let config = yaml::documents(&text).map_err(failed)?.into_iter().next().unwrap_or_default();
    let (kind, version) = (config["kind"].text(), config["apiVersion"].text());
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
