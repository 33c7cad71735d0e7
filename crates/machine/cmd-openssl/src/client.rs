//! `openssl s_client`: shows the certificate that a server presents.

use program::http::{HttpError, Url, certificate_of};
use program::transport::Tls;
use shell::options::Options;

use crate::{Tool, certificate};

/// The certificate files of the servers on a node, by port. The network only carries a summary of them.
const SERVED: [(u16, &str); 4] = [
    (6_443, "/etc/kubernetes/pki/apiserver.crt"),
    (2_379, "/etc/kubernetes/pki/etcd/server.crt"),
    (2_380, "/etc/kubernetes/pki/etcd/peer.crt"),
    (10_250, "/var/lib/kubelet/pki/kubelet.crt"),
];

pub(super) async fn run(tool: &Tool<'_>, options: &Options) -> Result<(), String> {
    let place = options.value("--connect").or(options.operands.first().map(String::as_str)).unwrap_or("localhost:4433");
    let url = Url::parse(place, "https").ok_or_else(|| format!("s_client: cannot parse {place}"))?;
    let version = [("--tls1_1", 1), ("--tls1_2", 2), ("--tls1_3", 3)].into_iter().find(|(name, _)| options.has(*name));
    let tls = Tls {
        server_name: options.value("--servername").map(str::to_owned),
        versions: version.map(|(_, version)| (version, version)),
        ..Tls::default()
    };
    let served = SERVED.iter().find(|(port, _)| *port == url.port).and_then(|(_, path)| tool.file(path).ok());
    let pem = match (certificate_of(tool.process, &tool.transport, &url, tls).await, served) {
        (Err(HttpError::Tls(why)), _) if why.contains("protocol version") => {
            let alert = "error:0A00042E:SSL routines:ssl3_read_bytes:tlsv1 alert protocol version";
            return Err(format!("{alert}\nno peer certificate available"));
        }
        (Err(HttpError::NoSuchHost), _) => {
            return Err("BIO_lookup_ex:system lib:Name or service not known\nconnect:errno=0".into());
        }
        (Ok(Some(pem)), Some(file)) if key_of(pem.as_bytes()) == key_of(&file) => file,
        (Ok(Some(pem)), _) => pem.into_bytes(),
        // etcd ends the handshake with a client that has no certificate, after it has shown its own.
        (Ok(None) | Err(HttpError::Tls(_)), Some(file)) => file,
        (Ok(None) | Err(HttpError::Tls(_)), None) => return Err("no peer certificate available".into()),
        (Err(_), _) => return Err("BIO_connect:Connection refused\nconnect:errno=111".into()),
    };
    let found = certificate::read(&pem, tool.began()).ok_or("no peer certificate available")?;
    let subject = certificate::shown(found.tbs_certificate().subject());
    let issuer = certificate::shown(found.tbs_certificate().issuer());
    let (pem, version) = (certificate::to_pem(&found), version.map_or(3, |(_, version)| version));
    let text = format!(
        "CONNECTED(00000003)\n---\nCertificate chain\n 0 s:{subject}\n   i:{issuer}\n---\nServer certificate\n{pem}\
         subject={subject}\nissuer={issuer}\n---\nSSL handshake has read 1500 bytes and written 400 bytes\n---\n\
         Protocol: TLSv1.{version}\n---\nDONE\n"
    );
    tool.output(None, text, false)
}

/// The id of a certificate's key pair.
fn key_of(pem: &[u8]) -> Option<String> {
    machine_api::Certificate::read(pem).map(|certificate| certificate.key)
}
