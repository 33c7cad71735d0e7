//! The kubeconfig of a component (client-go: `tools/clientcmd`, `ConfirmUsable`; `transport`, `TLSConfigFor`).

use crate::Invocation;
use crate::connection::{Machine, Target, anonymous};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use certificate::Certificate;
use certificate::tls::{ClientTls, key_pair};
use json::Value;
use kube_api::{Credentials, User};
use net::Url;

/// The directory with the token and the CA of a pod's ServiceAccount.
pub const ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
/// The error of a client that knows no server.
pub const EMPTY: &str =
    "invalid configuration: no configuration has been provided, try setting KUBERNETES_MASTER environment variable";

/// The current context of a kubeconfig.
#[derive(Clone, Debug)]
pub struct Kubeconfig {
    /// Where it was read.
    pub machine: Machine,
    pub target: Target,
    /// The user in the certificate, or the pod's ServiceAccount. Only the server knows the user of a token.
    pub user: User,
    /// `None` for the pod's ServiceAccount.
    pub credentials: Option<Credentials>,
}

/// Parses a file, without looking at its contexts.
///
/// # Errors
/// It is missing or no kubeconfig.
pub fn document(invocation: &Invocation, path: &str) -> Result<Value, String> {
    let content = invocation.read(path).map_err(|_| format!("stat {path}: no such file or directory"))?;
    let failed = |why: &str| format!("error loading config file {path:?}: {why}");
    let documents = yaml::documents(&String::from_utf8_lossy(content)).map_err(|why| failed(&why))?;
    let file = documents.into_iter().next().unwrap_or_default();
    match (file["kind"].as_str().unwrap_or("Config"), file["apiVersion"].as_str().unwrap_or("v1")) {
        _ if !file.is_object() && !file.is_null() => Err(failed(
            "couldn't get version/kind; json parse error: json: cannot unmarshal string into Go value of type struct",
        )),
        ("Config", "v1") => Ok(file),
        (kind, version) => Err(failed(&format!("no kind {kind:?} is registered for version {version:?}"))),
    }
}

/// A named cluster, context or user; null if there is none.
fn entry<'a>(file: &'a Value, kind: &str, name: &str) -> &'a Value {
    let mut all = file[format!("{kind}s")].items().iter();
    all.find(|one| one["name"].text() == name).map_or(&Value::Null, |one| &one[kind])
}

impl Kubeconfig {
    /// Reads a kubeconfig and the files that it names.
    ///
    /// # Errors
    /// The message with which the real component ends.
    pub fn load(invocation: &Invocation, path: &str) -> Result<Self, String> {
        let file = document(invocation, path)?;
        let invalid = |why: String| format!("invalid configuration: {why}");
        let current = file["current-context"].text();
        let context = entry(&file, "context", current);
        if context.is_null() && !current.is_empty() {
            let why = format!("context was not found for specified context: {current}");
            return Err(invalid(format!("[{why}, cluster has no server defined]")));
        }
        let (cluster_name, user_name) = (context["cluster"].text(), context["user"].text());
        let (cluster, user) = (entry(&file, "cluster", cluster_name), entry(&file, "user", user_name));
        let url = match cluster["server"].text() {
            _ if cluster.is_null() => return Err(EMPTY.into()),
            "" => return Err(invalid(format!("no server found for cluster {cluster_name:?}"))),
            url => {
                Url::parse(url, "https").ok_or_else(|| format!("host must be a URL or a host:port pair: {url:?}"))?
            }
        };
        let folder = path.rsplit_once('/').map_or(".", |(folder, _)| folder);
        let pem = |of: &Value, owner: &str, field: &str| {
            let what = field.replace("client-certificate", "client-cert");
            match (of[&format!("{field}-data")].text(), of[field].text()) {
                ("", "") => Ok(None),
                (data, "") => STANDARD
                    .decode(data.replace('\n', ""))
                    .map(Some)
                    .map_err(|_| format!("error loading config file {path:?}: illegal base64 data")),
                ("", name) => {
                    let name = if name.starts_with('/') { name.to_owned() } else { format!("{folder}/{name}") };
                    let unread = |why| invalid(format!("unable to read {what} {name} for {owner} due to {why}"));
                    Ok(Some(invocation.read(&name).map_err(unread)?.to_vec()))
                }
                _ => Err(invalid(format!(
                    "{what}-data and {what} are both specified for {owner}. {what}-data will override."
                ))),
            }
        };
        let mut tls = ClientTls {
            skip_verify: cluster["insecure-skip-tls-verify"] == true,
            server_name: cluster["tls-server-name"].as_str().map(str::to_owned),
            ..ClientTls::default()
        };
        if let Some(authority) = pem(cluster, cluster_name, "certificate-authority")? {
            tls.roots = Certificate::read_all(&authority);
            if tls.skip_verify {
                return Err("specifying a root certificates file with the insecure flag is not allowed".into());
            }
            if tls.roots.is_empty() {
                return Err("unable to load root certificates: unable to parse bytes as PEM block".into());
            }
        }
        let (machine, target) = (invocation.machine.clone(), Target { url, tls });
        let mut config = Self { machine, target, user: anonymous(), credentials: Some(Credentials::Anonymous) };
        if let Some(certificate) = pem(user, user_name, "client-certificate")? {
            let why = "to use the clientCert authentication method.";
            let missing = || invalid(format!("client-key-data or client-key must be specified for {user_name} {why}"));
            match key_pair(&certificate, &pem(user, user_name, "client-key")?.ok_or_else(missing)?) {
                Ok(certificate) => config.identify(certificate),
                // Files are only loaded for a handshake, because they can be replaced.
                Err(why) if user["client-certificate"].is_string() => config.target.tls.identity = Some(Err(why)),
                Err(why) => return Err(why),
            }
        } else if let Some(token) = user["token"].as_str() {
            config.credentials = Some(Credentials::Token(token.to_owned()));
        } else if let Some(path) = user["tokenFile"].as_str() {
            let token = String::from_utf8_lossy(invocation.read(path)?).trim().to_owned();
            match invocation.account.clone().filter(|_| path == format!("{ACCOUNT}/token")) {
                Some(account) => (config.user, config.credentials) = (account, None),
                None => config.credentials = Some(Credentials::Token(token)),
            }
        }
        Ok(config)
    }

    /// Uses a client certificate.
    pub fn identify(&mut self, certificate: Certificate) {
        self.user = User::new(&certificate.subject, certificate.groups.clone());
        self.credentials = Some(Credentials::Certificate(certificate.clone().into()));
        self.target.tls.identity = Some(Ok(certificate));
    }
}
