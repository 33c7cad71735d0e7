//! The ports that `etcd` opens, with their TLS settings (etcd: server/embed/etcd.go, client/pkg/transport/listener.go).

use certificate::{Certificate, ServerTls};

use super::{ReadFile, Settings, urls};

/// Who connects to a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    Peers,
    Clients,
    /// `--listen-metrics-urls`, which have the TLS settings of the clients' ports.
    Metrics,
}

impl Side {
    /// The name of a TLS flag for this side: `peer-cert-file` for `cert-file`.
    pub fn flag(self, name: &str) -> String {
        if self == Self::Peers { format!("peer-{name}") } else { name.to_owned() }
    }
}

/// An address on which a member listens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listen {
    /// An IP address, or `0.0.0.0` or `::` for all addresses.
    pub host: String,
    pub port: u16,
    /// `None` for plain text.
    pub tls: Option<ServerTls>,
}

impl Settings {
    /// The URLs on which it listens.
    pub fn listen_urls(&self, side: Side) -> &[String] {
        match side {
            Side::Peers => &self.listen_peer,
            Side::Clients => &self.listen_client,
            Side::Metrics => &self.listen_metrics,
        }
    }

    /// The addresses on which it listens.
    ///
    /// # Errors
    /// If a file cannot be used, or a URL requires TLS and no file was given.
    pub fn listeners(&self, side: Side, read: ReadFile) -> Result<Vec<Listen>, String> {
        let tls = self.server_tls(side, read)?;
        let listen = |url: &String| {
            let (host, port) = urls::socket(url);
            let is_secure = url.starts_with("https://");
            if !is_secure || tls.is_some() {
                return Ok(Listen { host, port, tls: tls.clone().filter(|_| is_secure) });
            }

            let files = "TLS key/cert (--cert-file, --key-file) must be provided for";
            Err(match side {
                Side::Clients => format!("{files} client url {url} with HTTPS scheme"),
                Side::Metrics => format!("client {files} metrics secure url"),
                Side::Peers => {
                    format!("cannot listen on TLS for {}: KeyFile and CertFile are not presented", urls::bound(url))
                }
            })
        };
        self.listen_urls(side).iter().map(listen).collect()
    }

    fn server_tls(&self, side: Side, read: ReadFile) -> Result<Option<ServerTls>, String> {
        let [certificate_file, key_file] = self.identity(side);
        if self.makes_certificate(side) && read(&certificate_file).is_err() {
            return Ok(None);
        }
        let Some(certificate) = key_pair(&certificate_file, &key_file, read)? else { return Ok(None) };

        // Either flag makes it require a certificate.
        let client_authority = match self.values.text(&side.flag("trusted-ca-file")) {
            "" => self.values.bool(&side.flag("client-cert-auth")).then(Vec::new),
            file => Some(Certificate::read_all(&read(file)?)),
        };
        Ok(Some(ServerTls { certificate, client_authority }))
    }

    /// The paths of the certificate and its key: from the flags, or those that etcd generates. Empty without TLS.
    pub fn identity(&self, side: Side) -> [String; 2] {
        if !self.makes_certificate(side) {
            return self.given_identity(side);
        }
        let folder = if side == Side::Peers { "peer" } else { "client" };
        ["cert.pem", "key.pem"].map(|file| format!("{}/fixtures/{folder}/{file}", self.data_dir))
    }

    fn given_identity(&self, side: Side) -> [String; 2] {
        ["cert-file", "key-file"].map(|flag| self.values.text(&side.flag(flag)).to_owned())
    }

    /// Whether etcd generates its certificate.
    pub fn makes_certificate(&self, side: Side) -> bool {
        self.values.bool(&side.flag("auto-tls")) && self.given_identity(side).iter().all(String::is_empty)
    }
}

/// The certificate in one file, with its key in another one; `None` if both paths are empty. etcd's clients use the same
/// library.
///
/// # Errors
/// One path or file is missing, or the files are no pair.
pub fn key_pair(certificate_file: &str, key_file: &str, read: ReadFile) -> Result<Option<Certificate>, String> {
    match (certificate_file.is_empty(), key_file.is_empty()) {
        (true, true) => Ok(None),
        (false, false) => certificate::tls::key_pair(&read(certificate_file)?, &read(key_file)?).map(Some),
        _ => Err(format!("KeyFile and CertFile must both be present[key: {key_file}, cert: {certificate_file}]")),
    }
}
