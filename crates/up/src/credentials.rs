//! The certificates of one run, and the files that hold them. Unlike the world, they come from the system's randomness.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use rcgen::{BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair};
use rustls::pki_types::PrivatePkcs8KeyDer;
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use std::error::Error;
use std::fs::{DirBuilder, OpenOptions};
use std::io::Write;
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The first line of a kubeconfig from here. No other file is ever replaced.
const MARK: &str = "# Written by kubarium up, and valid until it ends.\n";

/// An authority, and the certificates that it has issued.
pub struct Credentials {
    /// The authority's certificate in PEM.
    pub authority: String,
    /// The client's certificate and key in PEM.
    pub client: (String, String),
    /// Requires that certificate from every client.
    pub server: Arc<ServerConfig>,
}

/// The cryptography of TLS.
#[expect(
    deprecated,
    reason = "loopback needs no post-quantum algorithms, and the other provider takes minutes to compile"
)]
pub fn provider() -> Arc<rustls::crypto::CryptoProvider> {
    rustls::crypto::ring::default_provider().into()
}

impl Credentials {
    pub fn new() -> Result<Self, String> {
        Self::generate().map_err(|error| format!("the certificates cannot be created: {error}"))
    }

    fn generate() -> Result<Self, Box<dyn Error>> {
        let named = |name: &str, hosts: &[&str]| {
            let mut params = CertificateParams::new(hosts.iter().map(|host| (*host).to_owned()).collect::<Vec<_>>())?;
            params.distinguished_name.push(DnType::CommonName, name);
            params.use_authority_key_identifier_extension = true;
            Ok::<_, rcgen::Error>((params, KeyPair::generate()?))
        };
        let (mut params, key) = named("kubarium", &[])?;
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![rcgen::KeyUsagePurpose::KeyCertSign];
        let authority = params.self_signed(&key)?;
        let issuer = Issuer::new(params, key);
        let issue = |name, hosts, purpose| {
            let (mut params, key) = named(name, hosts)?;
            params.extended_key_usages = vec![purpose];
            Ok::<_, rcgen::Error>((params.signed_by(&key, &issuer)?, key))
        };
        let (server, server_key) = issue("server", &["127.0.0.1", "localhost"], ExtendedKeyUsagePurpose::ServerAuth)?;
        let (client, client_key) = issue("kubernetes-admin", &[], ExtendedKeyUsagePurpose::ClientAuth)?;

        let mut roots = RootCertStore::empty();
        roots.add(authority.der().clone())?;
        let mut config = ServerConfig::builder_with_provider(provider())
            .with_safe_default_protocol_versions()?
            .with_client_cert_verifier(WebPkiClientVerifier::builder_with_provider(roots.into(), provider()).build()?)
            .with_single_cert(
                vec![server.der().clone()],
                PrivatePkcs8KeyDer::from(server_key.serialize_der()).into(),
            )?;
        config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
        Ok(Self {
            authority: authority.pem(),
            client: (client.pem(), client_key.serialize_pem()),
            server: config.into(),
        })
    }

    /// 128 new random bits in hexadecimal.
    pub fn secret(&self) -> Result<String, String> {
        let mut bytes = [0; 16];
        self.server.crypto_provider().secure_random.fill(&mut bytes).map_err(|_| "the system has no random numbers")?;
        Ok(format!("{:032x}", u128::from_le_bytes(bytes)))
    }

    /// The kubeconfig of the administrator for the API server at `url`.
    pub fn kubeconfig(&self, url: &str) -> String {
        let [authority, certificate, key] =
            [&self.authority, &self.client.0, &self.client.1].map(|pem| STANDARD.encode(pem));
        format!(
            "{MARK}apiVersion: v1
kind: Config
current-context: kubarium
contexts:
- name: kubarium
  context:
    cluster: kubarium
    user: kubernetes-admin
clusters:
- name: kubarium
  cluster:
    server: {url}
    certificate-authority-data: {authority}
users:
- name: kubernetes-admin
  user:
    client-certificate-data: {certificate}
    client-key-data: {key}
"
        )
    }
}

/// Files that only their owner can read, and that are removed with this value.
pub struct PrivateFiles {
    folder: PathBuf,
    elsewhere: Vec<PathBuf>,
}

impl PrivateFiles {
    /// Creates a temporary folder whose name ends with `unique`.
    pub fn new(unique: &str) -> Result<Self, String> {
        let folder = std::env::temp_dir().join(format!("kubarium-{}", &unique[..unique.len().min(12)]));
        let mut builder = DirBuilder::new();
        #[cfg(unix)]
        builder.mode(0o700);
        builder.create(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
        Ok(Self { folder, elsewhere: Vec::new() })
    }

    /// Writes a file at `path`, or else into the folder, and returns its absolute path. It appears with all its content.
    pub fn write(&mut self, path: Option<PathBuf>, name: &str, content: &str) -> Result<String, String> {
        let target = path.clone().unwrap_or_else(|| self.folder.join(name));
        let say = |error: std::io::Error| format!("{} cannot be written: {error}", target.display());
        let target = std::path::absolute(&target).map_err(say)?;
        check_replaceable(&target)?;
        let draft = target.with_extension(format!("{}.tmp", std::process::id()));
        let mut options = OpenOptions::new();
        #[cfg(unix)]
        options.mode(0o600);
        let mut file = options.write(true).create_new(true).open(&draft).map_err(say)?;
        let written = file.write_all(content.as_bytes()).and_then(|()| std::fs::rename(&draft, &target));
        written.inspect_err(|_| drop(std::fs::remove_file(&draft))).map_err(say)?;
        self.elsewhere.extend(path.map(|_| target.clone()));
        Ok(target.display().to_string())
    }
}

/// Refuses kubectl's own configuration, and any file with content that does not come from here.
fn check_replaceable(path: &Path) -> Result<(), String> {
    let is_foreign = match std::fs::symlink_metadata(path) {
        Ok(found) if found.is_file() => {
            !std::fs::read(path).is_ok_and(|content| content.is_empty() || content.starts_with(MARK.as_bytes()))
        }
        Ok(_) => true,
        Err(_) => false,
    };
    if is_foreign || path.ends_with(".kube/config") {
        return Err(format!("{} is not a file of kubarium up, which leaves it alone; name a new file", path.display()));
    }
    Ok(())
}

impl Drop for PrivateFiles {
    fn drop(&mut self) {
        // Their credentials are worthless from now on, so a file that stays does no harm.
        self.elsewhere.iter().for_each(|file| drop(std::fs::remove_file(file)));
        let _ = std::fs::remove_dir_all(&self.folder);
    }
}
