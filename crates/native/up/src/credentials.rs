//! The certificates of one run. Unlike the world, they come from the system's randomness.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use certificate::{Certificate, Usage};
use rcgen::{BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, SigningKey};
use rustls::pki_types::{CertificateDer, CertificateSigningRequestDer, PrivatePkcs8KeyDer, UnixTime, pem::PemObject};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;
use x509_cert::der::asn1::{Any, BitString};
use x509_cert::der::{Decode, Encode, pem};
use x509_cert::request::CertReq;

/// The first line of a kubeconfig from here.
const MARK: &str = "# Written by kubarium up, and valid until it ends.\n";

/// An authority, and the certificates that it has issued.
pub struct Credentials {
    /// The authority's certificate in PEM.
    pub authority: String,
    /// The administrator's certificate and key in PEM.
    pub client: (String, String),
    /// Accepts clients with a certificate from the authority, and those without any.
    pub server: Arc<ServerConfig>,
    administrator: CertificateDer<'static>,
    issuer: Issuer<'static, KeyPair>,
}

/// The certificate that a client has shown in its handshake.
#[derive(Clone)]
pub enum Shown {
    Administrator,
    /// One for a CertificateSigningRequest.
    Issued(Arc<Certificate>),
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
            .with_client_cert_verifier(
                WebPkiClientVerifier::builder_with_provider(roots.into(), provider())
                    .allow_unauthenticated()
                    .build()?,
            )
            .with_single_cert(
                vec![server.der().clone()],
                PrivatePkcs8KeyDer::from(server_key.serialize_der()).into(),
            )?;
        config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
        Ok(Self {
            authority: authority.pem(),
            client: (client.pem(), client_key.serialize_pem()),
            server: config.into(),
            administrator: client.der().clone(),
            issuer,
        })
    }

    /// Reads a certificate that the handshake has verified.
    pub fn identify(&self, shown: &CertificateDer) -> Option<Shown> {
        if *shown == self.administrator {
            return Some(Shown::Administrator);
        }
        Some(Shown::Issued(Certificate::read(to_pem(shown)?.as_bytes())?.into()))
    }

    /// Issues the real certificate for a request in PEM, which the world has answered with `simulated`.
    pub fn issue(&self, request: &[u8], simulated: &Certificate) -> Option<String> {
        let asked = Certificate::read_request(request)?;
        let validity = simulated
            .validity
            .filter(|_| (&asked.subject, &asked.groups) == (&simulated.subject, &simulated.groups))?;
        let date =
            |seconds| Some(rcgen::date_time_ymd(1970, 1, 1) + Duration::from_secs(u32::try_from(seconds).ok()?.into()));
        let purpose = |usage: &Usage| match usage {
            Usage::Server => ExtendedKeyUsagePurpose::ServerAuth,
            Usage::Client => ExtendedKeyUsagePurpose::ClientAuth,
        };
        let mut params = CertificateParams::new(asked.hosts).ok()?;
        // The world's clock may be ahead.
        params.not_before = date(validity.from.min(UnixTime::now().as_secs().cast_signed()))?;
        params.not_after = date(validity.until)?;
        params.extended_key_usages = simulated.extensions.usages.as_ref()?.iter().map(purpose).collect();
        params.serial_number = Some(self.secret().ok()?.as_bytes()[..20].to_vec().into());
        params.use_authority_key_identifier_extension = true;

        // rcgen cannot write a name with several groups, so subject and key are replaced in its result (RFC 5280, 4.1).
        let draft = params.signed_by(self.issuer.key(), &self.issuer).ok()?;
        let [content, algorithm, _]: [Any; 3] = Vec::<Any>::from_der(draft.der()).ok()?.try_into().ok()?;
        let mut content: Vec<Any> = content.decode_as().ok()?;
        let [_, _, _, _, _, subject, key, ..] = &mut content[..] else { return None };
        let info = CertReq::from_der(&CertificateSigningRequestDer::from_pem_slice(request).ok()?).ok()?.info;
        (*subject, *key) = (Any::encode_from(&info.subject).ok()?, Any::encode_from(&info.public_key).ok()?);
        let signature = BitString::from_bytes(&self.issuer.key().sign(&content.to_der().ok()?).ok()?).ok()?;
        let parts = Vec::from([Any::encode_from(&content).ok()?, algorithm, Any::encode_from(&signature).ok()?]);
        to_pem(&parts.to_der().ok()?)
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

fn to_pem(der: &[u8]) -> Option<String> {
    pem::encode_string("CERTIFICATE", pem::LineEnding::LF, der).ok()
}

/// Whether a kubeconfig comes from here. After `kubectl config` has removed the mark, its only cluster shows that.
pub fn is_own_kubeconfig(content: &[u8]) -> bool {
    let config =
        yaml::documents(&String::from_utf8_lossy(content)).ok().and_then(|mut all| all.pop()).unwrap_or_default();
    let (first, second) = (&config["clusters"][0], &config["clusters"][1]);
    let is_local = first["cluster"]["server"].as_str().is_some_and(|url| url.starts_with("https://127.0.0.1:"));
    content.starts_with(MARK.as_bytes()) || first["name"] == "kubarium" && is_local && second.is_null()
}
