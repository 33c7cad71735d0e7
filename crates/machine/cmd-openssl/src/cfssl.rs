//! `cfssl` and `cfssljson`, which create certificates from descriptions in JSON. The documentation of Kubernetes uses
//! them for requests and for a CA.

use calendar::{HOUR, Moment};
use json::{Value, json};
use rsa::PrivateKey;
use x509_cert::ext::Extension;
use x509_cert::request::CertReq;
use x509_cert::spki::SubjectPublicKeyInfoOwned;

use crate::certificate::{self, Signer, Wanted};
use crate::{Tool, keys};
use shell::options::{self, Options, Spec, Style};

const OPTIONS: Spec =
    Spec::new("--initca, --ca FILE, --ca-key FILE, --config FILE, --profile NAME, --hostname NAMES, --f FILE")
        .inert("--bare, --loglevel N")
        .unsupported("--cn NAME, --cert FILE, --stdout")
        .style(Style::OneDash);

/// The validity period of a CA in hours.
const AUTHORITY: i64 = 43_800;

/// The usages in a signing profile, and the extension and the name for each.
const USAGES: [(&str, &str, &str); 8] = [
    ("signing", "keyUsage", "digitalSignature"),
    ("digital signature", "keyUsage", "digitalSignature"),
    ("key encipherment", "keyUsage", "keyEncipherment"),
    ("data encipherment", "keyUsage", "dataEncipherment"),
    ("cert sign", "keyUsage", "keyCertSign"),
    ("crl sign", "keyUsage", "cRLSign"),
    ("server auth", "extendedKeyUsage", "serverAuth"),
    ("client auth", "extendedKeyUsage", "clientAuth"),
];

/// `cfssl`
pub(super) async fn run(tool: &Tool<'_>) -> Result<(), String> {
    let options = &parse(tool)?;
    let operand = options.operands.get(1).map(String::as_str);
    let made = match options.operands.first().map(String::as_str) {
        Some("version") => return tool.output(None, "Version: 1.6.5\nRuntime: go1.22.0\n", false),
        Some("genkey" | "gencert") if options.has("--initca") => {
            log(tool, "generating a new CA key and certificate from CSR");
            let description = describe(tool, operand).await?;
            let (key, request) = generate(tool, &description, options)?;
            let hours = hours(&description["ca"]["expiry"]).unwrap_or(AUTHORITY);
            let signer = Signer { name: request.info.subject.clone(), key: key.clone() };
            let lines = ["keyUsage=critical,keyCertSign,cRLSign", "basicConstraints=critical,CA:TRUE"];
            let cert =
                sign(tool, &request, &signer, lines.iter().filter_map(|line| certificate::configured(line)), hours)?;
            json!({ "cert": cert, "csr": certificate::to_pem(&request), "key": keys::to_pem(&key, true) })
        }
        Some("genkey") => {
            let (key, request) = generate(tool, &describe(tool, operand).await?, options)?;
            json!({ "csr": certificate::to_pem(&request), "key": keys::to_pem(&key, true) })
        }
        Some("gencert") => {
            let (signer, profile) = (signer(tool, options)?, profile(tool, options)?);
            let (key, request) = generate(tool, &describe(tool, operand).await?, options)?;
            let cert = with_profile(tool, &request, &signer, &profile, options)?;
            json!({ "cert": cert, "csr": certificate::to_pem(&request), "key": keys::to_pem(&key, true) })
        }
        Some("sign") => {
            let (signer, profile) = (signer(tool, options)?, profile(tool, options)?);
            let request = certificate::read_request(&tool.input(operand).await?);
            let request = request.ok_or("{\"code\":9002,\"message\":\"CSR parse error\"}")?;
            json!({ "cert": with_profile(tool, &request, &signer, &profile, options)?, "csr": certificate::to_pem(&request) })
        }
        _ => return Err("Usage:\nAvailable commands:\n\tgencert\n\tgenkey\n\tsign\n\tversion\n".into()),
    };
    tool.output(None, format!("{made}\n"), false)
}

/// `cfssljson`: writes the parts of `cfssl`'s output to files.
pub(super) async fn split(tool: &Tool<'_>) -> Result<(), String> {
    let options = &parse(tool)?;
    let parts = describe(tool, options.value("--f")).await?;
    let base = options.operands.first().map_or("cert", String::as_str);
    for (part, ending) in [("cert", ".pem"), ("key", "-key.pem"), ("csr", ".csr")] {
        if let Some(text) = parts[part].as_str() {
            tool.output(Some(&format!("{base}{ending}")), text, part == "key")?;
        }
    }
    Ok(())
}

/// Parses the command line of either program.
fn parse(tool: &Tool) -> Result<Options, String> {
    options::parse(tool.process, &OPTIONS, &tool.process.args[1..]).map_err(|why| why.to_string())
}

fn log(tool: &Tool, text: &str) {
    let now = Moment::of(tool.now());
    let date = format!("{}/{:02}/{:02} {}", now.year, now.month, now.day, now.time());
    tool.process.eprint(format!("{date} [INFO] {text}\n"));
}

async fn describe(tool: &Tool<'_>, name: Option<&str>) -> Result<Value, String> {
    json::from_slice(&tool.input(name).await?).map_err(|why| format!("Failed to parse input: {why}"))
}

/// A number of hours such as `8760h`.
fn hours(text: &Value) -> Option<i64> {
    text.as_str()?.strip_suffix('h')?.parse().ok()
}

/// Creates a key and a request from a description.
fn generate(tool: &Tool, description: &Value, options: &Options) -> Result<(PrivateKey, CertReq), String> {
    log(tool, "generate received request");
    log(tool, "received CSR");
    let (algorithm, size) = (&description["key"]["algo"], description["key"]["size"].as_u64());
    let (algorithm, size) = (algorithm.as_str().unwrap_or("ecdsa"), size.unwrap_or(256));
    log(tool, &format!("generating key: {algorithm}-{size}"));
    // All keys here are RSA keys.
    let key = keys::generate(size, tool.process.random()).ok_or("no key could be made")?;
    let mut subject = String::new();
    let names = description["names"].items().iter();
    for (kind, value) in names.filter_map(Value::as_object).flatten() {
        subject.push_str(&format!("/{kind}={}", value.text()));
    }
    subject.push_str(&format!("/CN={}", description["CN"].text()));
    let hosts = description["hosts"].texts();
    let hosts = options.value("--hostname").map_or_else(|| hosts.collect(), |hosts| hosts.split(',').collect());
    let request = certificate::request(certificate::name(&subject)?, &key, names_of(hosts).into_iter().collect());
    log(tool, "encoded CSR");
    Ok((key, request.ok_or("no request could be made")?))
}

/// The extension with these names and addresses.
fn names_of(hosts: Vec<&str>) -> Option<Extension> {
    let kind = |host: &str| if host.parse::<std::net::IpAddr>().is_ok() { "IP" } else { "DNS" };
    let hosts: Vec<String> = hosts.into_iter().map(|host| format!("{}:{host}", kind(host))).collect();
    certificate::configured(&format!("subjectAltName={}", hosts.join(","))).filter(|_| !hosts.is_empty())
}

fn signer(tool: &Tool, options: &Options) -> Result<Signer, String> {
    let file = |option: &str| tool.file(options.value(option).ok_or("need a CA certificate (provide one with -ca)")?);
    let certificate = certificate::read(&file("--ca")?, tool.now()).ok_or("failed to load the CA certificate")?;
    let key = keys::read(&file("--ca-key")?).ok_or("failed to load the CA's key")?;
    Ok(Signer { name: certificate.tbs_certificate().subject().clone(), key })
}

/// The signing profile in a configuration file.
fn profile(tool: &Tool, options: &Options) -> Result<Value, String> {
    let Some(name) = options.value("--config") else {
        return Ok(
            json!({ "usages": ["signing", "key encipherment", "server auth", "client auth"], "expiry": "8760h" }),
        );
    };
    let config: Value =
        json::from_slice(&tool.file(name)?).map_err(|why| format!("Failed to load config file: {why}"))?;
    let signing = &config["signing"];
    let named = options.value("--profile").map(|name| &signing["profiles"][name]).filter(|profile| profile.is_object());
    Ok(named.unwrap_or(&signing["default"]).clone())
}

fn with_profile(
    tool: &Tool,
    request: &CertReq,
    signer: &Signer,
    profile: &Value,
    options: &Options,
) -> Result<String, String> {
    let usages: Vec<&str> = profile["usages"].texts().collect();
    let mut lines = vec![format!("basicConstraints=critical,CA:{}", profile["ca_constraint"]["is_ca"] == true)];
    for (kind, start) in [("keyUsage", "critical"), ("extendedKeyUsage", "")] {
        let own =
            USAGES.iter().filter(|(usage, known, _)| *known == kind && usages.contains(usage)).map(|(.., name)| *name);
        let names: Vec<&str> = own.collect();
        if !names.is_empty() {
            let start = if start.is_empty() { String::new() } else { format!("{start},") };
            lines.push(format!("{kind}={start}{}", names.join(",")));
        }
    }
    let hosts = match options.value("--hostname") {
        Some(hosts) => names_of(hosts.split(',').collect()),
        None => certificate::requested(request).into_iter().find(|one| certificate::kind_of(one) == "subjectAltName"),
    };
    let extensions = lines.iter().filter_map(|line| certificate::configured(line)).chain(hosts);
    sign(tool, request, signer, extensions, hours(&profile["expiry"]).unwrap_or(8_760))
}

fn sign(
    tool: &Tool,
    request: &CertReq,
    signer: &Signer,
    extensions: impl Iterator<Item = Extension>,
    hours: i64,
) -> Result<String, String> {
    let key: SubjectPublicKeyInfoOwned = request.info.public_key.clone();
    let wanted = Wanted { subject: request.info.subject.clone(), key, extensions: extensions.collect() };
    let (serial, now) = (tool.process.random(), tool.now());
    let made = certificate::issue(wanted, signer, serial, (now, now.saturating_add(hours.saturating_mul(HOUR))));
    log(tool, &format!("signed certificate with serial number {serial}"));
    Ok(certificate::to_pem(&made.ok_or("no certificate could be made")?))
}
