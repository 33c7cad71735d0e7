//! kubectl's configuration: clusters, users and contexts (`k8s.io/client-go/tools/clientcmd`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::{Map, Value, json};
use shell::{Process, path};
use std::cell::RefCell;

use crate::cmdline::Flags;
use crate::credentials;
use crate::failure::Failure;
use program::http::Url;
use program::transport::Tls;

/// The merged configuration files of kubectl. The first file with a value has priority.
pub struct KubeConfig {
    pub merged: Value,
    /// All files with their contents, including those that do not exist.
    pub files: Vec<(String, Value)>,
}

/// The directory in a container with the credentials of the pod's service account.
const SERVICE_ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// The lists of named entries, and the field with the content of an entry.
pub const PARTS: [(&str, &str); 3] = [("clusters", "cluster"), ("contexts", "context"), ("users", "user")];

impl KubeConfig {
    /// Reads the file from `--kubeconfig`, those from `$KUBECONFIG`, or `~/.kube/config`. A missing file is empty.
    ///
    /// # Errors
    /// If a file is not valid YAML, or not a configuration.
    pub fn load(process: &Process, flags: &Flags) -> Result<Self, Failure> {
        let explicit = flags.text("kubeconfig");
        let variable = process.var("KUBECONFIG").filter(|value| !value.is_empty());
        let home = process.var("HOME").unwrap_or("/root");
        let names: Vec<String> = match (explicit, variable) {
            ("", None) => vec![format!("{home}/.kube/config")],
            ("", Some(list)) => list.split(':').filter(|name| !name.is_empty()).map(str::to_owned).collect(),
            (name, _) => vec![name.to_owned()],
        };
        let mut files = Vec::new();
        for name in names {
            let path = process.path(&name);
            let content = match process.fs().read(&path) {
                Ok(content) => String::from_utf8_lossy(&content).into_owned(),
                Err(_) => String::new(),
            };
            let wrong = |why: &str| Failure::plain(format!("error loading config file \"{name}\": {why}"));
            let value = yaml::documents(&content).map_err(|error| wrong(&error))?;
            let kind = match value.first() {
                Some(Value::String(_)) => "string",
                Some(Value::Number(_)) => "number",
                Some(Value::Array(_)) => "array",
                Some(Value::Bool(_)) => "bool",
                _ => "",
            };
            if !kind.is_empty() {
                return Err(wrong(&format!(
                    "couldn't get version/kind; json parse error: json: cannot unmarshal {kind} into Go value of type \
                     struct {{ APIVersion string \"json:\\\"apiVersion,omitempty\\\"\"; Kind string \
                     \"json:\\\"kind,omitempty\\\"\" }}"
                )));
            }
            let version = value.first().and_then(|config| config["apiVersion"].as_str()).unwrap_or("v1");
            if version != "v1" {
                let version = go_compat::quote(version);
                return Err(wrong(&format!(
                    "no kind \"Config\" is registered for version {version} in scheme \
                     \"k8s.io/client-go/tools/clientcmd/api/latest/latest.go:50\""
                )));
            }
            files.push((path, value.into_iter().next().unwrap_or_else(|| json!({}))));
        }
        let mut merged = json!({"apiVersion": "v1", "kind": "Config"});
        for (part, _) in PARTS {
            let mut all: Vec<Value> = Vec::new();
            for item in files.iter().flat_map(|(_, value)| value[part].items().iter()) {
                if !all.iter().any(|known| known["name"] == item["name"]) {
                    all.push(item.clone());
                }
            }
            all.sort_by(|a, b| a["name"].as_str().cmp(&b["name"].as_str()));
            merged[part] = all.into();
        }
        let current = files.iter().filter_map(|(_, value)| value["current-context"].as_str()).find(|c| !c.is_empty());
        merged["current-context"] = current.unwrap_or_default().into();
        Ok(Self { merged, files })
    }

    /// The same for a client: without any configuration, a program in a container uses the pod's service account
    /// (`inClusterClientConfig`).
    ///
    /// # Errors
    /// As [`KubeConfig::load`], or if the file from `--kubeconfig` does not exist.
    pub fn of_client(process: &Process, flags: &Flags) -> Result<Self, Failure> {
        let explicit = flags.text("kubeconfig");
        if !matches!(explicit, "" | "/dev/null") && !process.fs().exists(&process.path(explicit)) {
            return Err(Failure::plain(format!("stat {explicit}: no such file or directory")));
        }
        let mut config = Self::load(process, flags)?;
        config.resolve();
        let is_empty = config.files.iter().all(|(_, value)| value.as_object().is_none_or(Map::is_empty));
        let host = process.var("KUBERNETES_SERVICE_HOST").filter(|_| is_empty && flags.text("server").is_empty());
        let read = |name: &str| process.fs().read(&format!("{SERVICE_ACCOUNT}/{name}")).ok();
        if let Some((host, token)) = host.zip(read("token")) {
            let text = |content: &[u8]| String::from_utf8_lossy(content).trim().to_owned();
            let port = process.var("KUBERNETES_SERVICE_PORT").unwrap_or("443");
            let ca = format!("{SERVICE_ACCOUNT}/ca.crt");
            let cluster = json!({"server": format!("https://{host}:{port}"), "certificate-authority": ca});
            let context = json!({"cluster": "", "user": "", "namespace": read("namespace").map(|name| text(&name))});
            config.merged["clusters"] = json!([{"name": "", "cluster": cluster}]);
            config.merged["users"] = json!([{"name": "", "user": {"token": text(&token)}}]);
            config.merged["contexts"] = json!([{"name": "", "context": context}]);
        }
        Ok(config)
    }

    /// Makes the paths of certificates and keys absolute. Relative ones begin at the file that contains them.
    pub fn resolve(&mut self) {
        for (part, field) in [PARTS[0], PARTS[2]] {
            for item in self.merged[part].as_array_mut().into_iter().flatten() {
                let is_in = |file: &Value| file[part].items().iter().any(|known| known["name"] == item["name"]);
                let Some((own, _)) = self.files.iter().find(|(_, file)| is_in(file)) else { continue };
                for name in ["certificate-authority", "client-certificate", "client-key"] {
                    let path = item[field].get(name).and_then(Value::as_str).filter(|path| !path.is_empty());
                    if let Some(path) = path.map(|path| path::resolve(path::parent(own), path)) {
                        item[field][name] = path.into();
                    }
                }
            }
        }
    }

    /// An entry by name.
    pub fn find(&self, part: &str, name: &str) -> Option<&Value> {
        let (_, field) = PARTS.iter().find(|(known, _)| *known == part)?;
        let item = self.merged[part].as_array()?.iter().find(|item| item["name"] == name)?;
        Some(&item[*field])
    }

    pub fn current(&self) -> &str {
        self.merged["current-context"].text()
    }

    /// The current context.
    ///
    /// # Errors
    /// If the requested context does not exist.
    pub fn context(&self, flags: &Flags) -> Result<Map, Failure> {
        let name = if flags.changed("context") { flags.text("context") } else { self.current() };
        match self.find("contexts", name) {
            Some(context) => Ok(context.as_object().cloned().unwrap_or_default()),
            None if name.is_empty() => Ok(Map::new()),
            None => {
                let words = "Error in configuration: context was not found for specified context";
                Err(Failure::Words(format!("{words}: {name}")))
            }
        }
    }

    /// The current namespace.
    ///
    /// # Errors
    /// Like [`KubeConfig::context`].
    pub fn namespace(&self, flags: &Flags) -> Result<String, Failure> {
        if flags.changed("namespace") && !flags.text("namespace").is_empty() {
            return Ok(flags.text("namespace").to_owned());
        }
        let context = self.context(flags)?;
        let namespace = context.get("namespace").and_then(Value::as_str).unwrap_or_default();
        Ok(if namespace.is_empty() { "default".to_owned() } else { namespace.to_owned() })
    }
}

/// The headers that request another user's permissions, from flags or else from the user in the configuration.
fn impersonation(flags: &Flags, user_name: &str, user: &Value) -> Result<Vec<(String, String)>, Failure> {
    let pick = |flag: &str| match flags.text(flag) {
        "" => user[flag].text().to_owned(),
        given => given.to_owned(),
    };
    let texts = |value: &Value| -> Vec<String> { value.texts().map(str::to_owned).collect() };
    let pair = |pair: String| match pair.split_once('=') {
        Some((key, value)) => (key.to_owned(), value.to_owned()),
        None => (pair, String::new()),
    };
    let (name, uid, mut groups) = (pick("as"), pick("as-uid"), flags.list("as-group"));
    let mut extra: Vec<(String, String)> = flags.list("as-user-extra").into_iter().map(pair).collect();
    if groups.is_empty() {
        groups = texts(&user["as-groups"]);
    }
    if extra.is_empty() {
        let own = user["as-user-extra"].as_object().into_iter().flatten();
        extra = own.flat_map(|(key, all)| texts(all).into_iter().map(|value| (key.to_string(), value))).collect();
    }
    if name.is_empty() && uid.is_empty() && groups.is_empty() && extra.is_empty() {
        return Ok(Vec::new());
    }
    if name.is_empty() {
        let words = format!("requesting uid, groups or user-extra for {user_name} without impersonating a user");
        return Err(Failure::plain(words));
    }
    let mut headers = vec![("impersonate-user".to_owned(), name)];
    headers.extend(groups.into_iter().map(|group| ("impersonate-group".to_owned(), group)));
    if !uid.is_empty() {
        headers.push(("impersonate-uid".to_owned(), uid));
    }
    headers.extend(extra.into_iter().map(|(key, value)| (format!("impersonate-extra-{key}"), value)));
    Ok(headers)
}

/// The connection to the server, with credentials.
pub struct Session {
    pub server: Url,
    pub tls: Option<Tls>,
    /// The headers that authenticate the user.
    pub headers: Vec<(String, String)>,
    /// Whether there is a client certificate. A header with its subject replaces the TLS handshake.
    identified: bool,
    /// The user's name, and the credential plugin; null if there is none.
    plugin: (String, Value),
}

impl Session {
    /// Creates the connection from a configuration and flags.
    ///
    /// # Errors
    /// If they refer to something that does not exist.
    pub fn new(config: &KubeConfig, flags: &Flags, process: &Process) -> Result<Self, Failure> {
        let context = config.context(flags)?;
        let pick = |flag: &str| match flags.text(flag) {
            "" => context.get(flag).and_then(Value::as_str).unwrap_or_default(),
            given => given,
        };
        let (cluster_name, user_name) = (pick("cluster"), pick("user"));
        let cluster = config.find("clusters", cluster_name).cloned();
        let user = config.find("users", user_name).cloned();
        if !cluster_name.is_empty() && cluster.is_none() {
            return Err(Failure::plain(format!("no server found for cluster \"{cluster_name}\"")));
        }
        if !user_name.is_empty() && user.is_none() {
            if flags.text("user").is_empty() {
                process.notice(
                    "Kubarium rejects a context whose user is not in the kubeconfig, while the real kubectl asks for a \
                     name and a password; `kubectl config get-users` lists the users.",
                );
            }
            return Err(Failure::plain(format!("auth info \"{user_name}\" does not exist")));
        }
        let (cluster, user) = (cluster.unwrap_or_default(), user.unwrap_or_default());
        let address = match flags.text("server") {
            "" => cluster["server"].as_str().unwrap_or("http://localhost:8080").to_owned(),
            given => given.to_owned(),
        };
        let server = Url::parse(&address, "http")
            .ok_or_else(|| Failure::plain(format!("couldn't parse the server's address \"{address}\"")))?;
        let missing = RefCell::new(Vec::new());
        let file = |value: &Value, flag: &str| -> Option<Vec<u8>> {
            let name = match flags.text(flag) {
                "" => value[flag].text(),
                given => given,
            };
            if let Some(data) = value[format!("{flag}-data")].as_str().filter(|_| !flags.changed(flag)) {
                return STANDARD.decode(data.replace(['\n', ' '], "")).ok();
            }
            if name.is_empty() {
                return None;
            }
            let (kind, of) = match flag {
                "client-certificate" => ("client-cert", user_name),
                "client-key" => (flag, user_name),
                _ => (flag, cluster_name),
            };
            match process.fs().read(&process.path(name)) {
                Ok(content) => Some(content.to_vec()),
                Err(why) => {
                    let why = why.to_string().to_lowercase();
                    let words = format!("unable to read {kind} {name} for {of} due to open {name}: {why}");
                    missing.borrow_mut().push(words);
                    None
                }
            }
        };
        let skip = flags.bool("insecure-skip-tls-verify") || cluster["insecure-skip-tls-verify"] == true;
        let mut tls = None;
        let mut headers = Vec::new();
        let certificate = file(&user, "client-certificate");
        if server.scheme == "https" {
            let key = file(&user, "client-key");
            if certificate.is_some() && key.is_none() && missing.borrow().is_empty() {
                let why = "to use the clientCert authentication method.";
                missing
                    .borrow_mut()
                    .push(format!("client-key-data or client-key must be specified for {user_name} {why}"));
            }
            let ca = if skip { None } else { file(&cluster, "certificate-authority") };
            if let Some(subject) = certificate.as_deref().and_then(subject) {
                headers.push(("x-client-certificate".to_owned(), subject));
            }
            let server_name = Some(flags.text("tls-server-name")).filter(|name| !name.is_empty()).map(str::to_owned);
            let identity = certificate.clone().zip(key);
            tls = Some(Tls { ca, identity, server_name, skip_verify: skip, ..Tls::default() });
        }
        match missing.into_inner().as_slice() {
            [] => {}
            [only] => return Err(Failure::plain(only)),
            all => return Err(Failure::Words(format!("Error in configuration: \n* {}", all.join("\n* ")))),
        }
        let token = match flags.text("token") {
            "" => user["token"].text(),
            given => given,
        };
        if !token.is_empty() {
            headers.push(("authorization".to_owned(), format!("Bearer {token}")));
        }
        let name = if flags.changed("username") { flags.text("username") } else { user["username"].text() };
        if !name.is_empty() {
            let word = if flags.changed("password") { flags.text("password") } else { user["password"].text() };
            headers.push(("authorization".to_owned(), format!("Basic {}", STANDARD.encode(format!("{name}:{word}")))));
        }
        let identified = !headers.is_empty() || certificate.is_some();
        headers.extend(impersonation(flags, user_name, &user)?);
        let plugin = (user_name.to_owned(), user["exec"].clone());
        Ok(Self { server, tls, headers, identified, plugin })
    }

    /// Creates a connection without configuration files.
    pub fn to(server: Url, tls: Option<Tls>, headers: Vec<(String, String)>) -> Self {
        Self { server, tls, headers, identified: true, plugin: Default::default() }
    }

    /// If there are no credentials, gets them from the plugin, or prompts for a name and a password.
    ///
    /// # Errors
    /// If the plugin fails, or standard input ends.
    pub async fn authenticated(mut self, process: &Process) -> Result<Self, Failure> {
        if self.identified {
            return Ok(self);
        }
        if self.plugin.1.is_object() {
            let found = credentials::fetch(process, &self.plugin.0, &self.plugin.1).await?;
            if let Some(token) = found["token"].as_str() {
                self.headers.push(("authorization".to_owned(), format!("Bearer {token}")));
            }
            if let Some(subject) = found["clientCertificateData"].as_str().and_then(|pem| subject(pem.as_bytes())) {
                self.headers.push(("x-client-certificate".to_owned(), subject));
            }
            let pem = |field: &str| found[field].as_str().map(|pem| pem.as_bytes().to_vec());
            if let Some(tls) = &mut self.tls {
                tls.identity = pem("clientCertificateData").zip(pem("clientKeyData"));
            }
            return Ok(self);
        }
        if self.tls.is_none() {
            return Ok(self);
        }
        process.record_fact(|| crate::facts::NoCredentials { user: self.plugin.0.clone() });
        let mut answers = Vec::new();
        let unseen = process.stdin.without_echo();
        for (question, input) in [("Please enter Username: ", &process.stdin), ("Please enter Password: ", &unseen)] {
            process.stdout.put(question);
            match input.read_line(4_096).await {
                Ok(Some(line)) => answers.push(String::from_utf8_lossy(&line).trim().to_owned()),
                _ => return Err(Failure::plain("EOF")),
            }
        }
        let basic = STANDARD.encode(answers.join(":"));
        self.headers.push(("authorization".to_owned(), format!("Basic {basic}")));
        Ok(self)
    }
}

/// The subject and the issuer of a certificate: `CN=kubernetes-admin,O=kubeadm:cluster-admins,issuer=kubernetes`.
/// Certificates in this world contain their fields as JSON; `None` for any others.
fn subject(pem: &[u8]) -> Option<String> {
    let text = str::from_utf8(pem).ok()?;
    let body: String = text.lines().filter(|line| !line.starts_with("-----")).collect();
    let bytes = STANDARD.decode(body.trim()).ok()?;
    let fields: Value = json::from_slice(&bytes).ok()?;
    let subject = fields["subject"].as_str()?;
    let subject = if subject.contains('=') { subject.to_owned() } else { format!("CN={subject}") };
    Some(format!("{subject},issuer={}", fields["issuer"].text()))
}
