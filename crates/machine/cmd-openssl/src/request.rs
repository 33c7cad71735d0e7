//! `openssl req`, `openssl x509`, `openssl verify`.

use calendar::DAY;
use x509_cert::der::DecodePem;
use x509_cert::ext::Extension;
use x509_cert::spki::SubjectPublicKeyInfoOwned;

use crate::Tool;
use crate::certificate::{self, Signer, Wanted};
use crate::{keys, show};
use shell::options::Options;

const UNMARKED_AUTHORITY: &str = "Kubarium accepts this CA although its certificate lacks `CA:TRUE`, while real programs \
    may refuse what it signs; `openssl req -x509` creates a certificate with that mark.";

/// The validity period of a new certificate in seconds since 1970.
fn span(tool: &Tool, options: &Options) -> (i64, i64) {
    let days = options.value("--days").and_then(|days| days.parse().ok()).unwrap_or(30);
    (tool.now(), tool.now().saturating_add(DAY.saturating_mul(days)))
}

/// The lines in a section of a configuration file.
fn section(text: &str, name: &str) -> Vec<String> {
    let lines = text.lines().map(|line| line.split('#').next().unwrap_or_default().trim());
    let mut inside = name.is_empty();
    let mut found = Vec::new();
    for line in lines.filter(|line| !line.is_empty()) {
        match line.strip_prefix('[').and_then(|line| line.strip_suffix(']')) {
            Some(title) => inside = title.trim() == name,
            None if inside => found.push(line.to_owned()),
            None => {}
        }
    }
    found
}

/// The extensions in a section. The subject alternative names can be in a separate section (`@alt_names`).
fn extensions(text: &str, name: &str) -> Vec<Extension> {
    let lines = section(text, name);
    let whole = |line: &String| match line.split_once('@') {
        Some((kind, list)) => {
            let entries = section(text, list.trim());
            let entry = |line: &String| {
                let (kind, value) = line.split_once('=')?;
                Some(format!("{}:{}", kind.split('.').next()?.trim(), value.trim()))
            };
            format!("{kind}{}", entries.iter().filter_map(entry).collect::<Vec<_>>().join(","))
        }
        None => line.clone(),
    };
    lines.iter().filter_map(|line| certificate::configured(&whole(line))).collect()
}

/// `openssl req`
pub(super) async fn run(tool: &Tool<'_>, options: &Options) -> Result<(), String> {
    let config = match options.value("--config") {
        Some(name) => String::from_utf8_lossy(&tool.file(name)?).into_owned(),
        None => String::new(),
    };
    let is_new = options.has("--new --newkey --x509");
    if !is_new {
        let pem = tool.input(options.value("--in")).await?;
        let request = certificate::read_request(&pem).ok_or_else(|| {
            // In base64, the JSON of a kubelet's request begins with these letters.
            if String::from_utf8_lossy(&pem).contains("REQUEST-----\neyJ") {
                tool.process.notice("Kubarium's kubelets have no key files, and send requests that openssl cannot read; to see the names in one, decode its middle line with base64 -d.");
            }
            "Unable to load X509 request"
        })?;
        if options.has("--verify") {
            tool.process.eprint("Certificate request self-signature verify OK\n");
        }
        let mut text = if options.has("--text") { show::request(&request) } else { String::new() };
        if options.has("--subject") {
            text.push_str(&format!("subject={}\n", certificate::shown(&request.info.subject)));
        }
        if !options.has("--noout") {
            text.push_str(&certificate::to_pem(&request));
        }
        return tool.output(options.value("--out"), text, false);
    }
    let key = match options.value("--key") {
        Some(name) => keys::read(&tool.file(name)?).ok_or_else(|| format!("Could not find private key from {name}"))?,
        None => {
            let kind = options.value("--newkey").unwrap_or("rsa");
            let (algorithm, bits) = kind.split_once(':').unwrap_or((kind, ""));
            if !algorithm.eq_ignore_ascii_case("rsa") && algorithm.parse::<u64>().is_err() {
                return Err(format!("req: only RSA keys can be created here, not {algorithm}; use -newkey rsa:2048"));
            }
            let bits = bits.parse().or_else(|_| algorithm.parse()).unwrap_or(2_048);
            let key = keys::generate(bits, tool.process.random()).ok_or("no key could be made")?;
            tool.output(Some(options.value("--keyout").unwrap_or("privkey.pem")), keys::to_pem(&key, false), true)?;
            key
        }
    };
    // A configuration file can specify the subject and sections with extensions.
    let of_config = |name: &str, key: &str| {
        let lines = section(&config, name);
        let found = lines.iter().filter_map(|line| line.split_once('=')).find(|(known, _)| known.trim() == key);
        found.map(|(_, value)| value.trim().to_owned())
    };
    let main = options.value("--section").unwrap_or("req");
    let subject = match (options.value("--subj"), of_config(main, "distinguished_name")) {
        (Some(text), _) => text.to_owned(),
        (None, Some(name)) => section(&config, &name)
            .iter()
            .filter_map(|line| line.split_once('='))
            // A prefix such as `0.` allows several attributes of one type.
            .map(|(kind, value)| format!("/{}={}", kind.rsplit('.').next().unwrap_or(kind).trim(), value.trim()))
            .collect(),
        (None, None) => {
            tool.process.stdout.put("Common Name (e.g. server FQDN or YOUR name) []:");
            let line = tool.process.stdin.read_line(256).await.ok().flatten().unwrap_or_default();
            format!("/CN={}", String::from_utf8_lossy(&line).trim())
        }
    };
    let subject = certificate::name(&subject)?;
    let is_certificate = options.has("--x509");
    let named = if is_certificate { "--extensions" } else { "--reqexts" };
    let named = options.value(named).map(str::to_owned);
    let named = named.or_else(|| of_config(main, if is_certificate { "x509_extensions" } else { "req_extensions" }));
    let mut wanted = named.map_or_else(Vec::new, |name| extensions(&config, &name));
    for line in options.values("--addext") {
        wanted.push(certificate::configured(line).ok_or_else(|| format!("Error adding request extensions: {line}"))?);
    }
    let text = if is_certificate {
        if !wanted.iter().any(|one| certificate::kind_of(one) == "basicConstraints") {
            wanted.extend(certificate::configured("basicConstraints=critical,CA:TRUE"));
        }
        let info = SubjectPublicKeyInfoOwned::from_key(&key.to_public_key()).map_err(|why| why.to_string())?;
        let signer = Signer { name: subject.clone(), key };
        let wanted = Wanted { subject, key: info, extensions: wanted };
        let issued = certificate::issue(wanted, &signer, tool.process.random(), span(tool, options))
            .ok_or("no certificate could be made")?;
        certificate::to_pem(&issued)
    } else {
        certificate::to_pem(&certificate::request(subject, &key, wanted).ok_or("no request could be made")?)
    };
    tool.output(options.value("--out"), text, false)
}

/// `openssl x509`
pub(super) async fn x509(tool: &Tool<'_>, options: &Options) -> Result<(), String> {
    let input = options.value("--in");
    let found = if options.has("--new") {
        sign(tool, options, from_options(tool, options)?)?
    } else if options.has("--req") {
        sign(tool, options, from_request(tool, options, &tool.input(input).await?)?)?
    } else {
        if options.has("--subj --force_pubkey") {
            tool.process.notice("Kubarium's openssl x509 leaves an existing certificate as it is; use -new or -req.");
        }
        let pem = tool.input(input).await?;
        let place = input.unwrap_or("<stdin>");
        certificate::read(&pem, tool.began()).ok_or_else(|| format!("Could not find certificate from {place}"))?
    };
    let tbs = found.tbs_certificate();
    let mut text = String::new();
    let validity = tbs.validity();
    let serial: String = tbs.serial_number().as_bytes().iter().map(|byte| format!("{byte:02X}")).collect();
    let wants = |name: &str| options.has(name);
    if wants("--text") {
        text.push_str(&show::certificate(&found));
    }
    let lines = [
        ("--serial", "serial", serial),
        ("--subject", "subject", certificate::shown(tbs.subject())),
        ("--issuer", "issuer", certificate::shown(tbs.issuer())),
        ("--startdate --dates", "notBefore", show::date(validity.not_before)),
        ("--enddate --dates", "notAfter", show::date(validity.not_after)),
        ("--fingerprint", "sha256 Fingerprint", show::fingerprint(&found)),
    ];
    text.extend(lines.iter().filter(|(option, ..)| wants(option)).map(|(_, name, value)| format!("{name}={value}\n")));
    if let Some(names) = options.value("--ext") {
        for one in tbs
            .extensions()
            .into_iter()
            .flatten()
            .filter(|one| names.split(',').any(|name| name == certificate::kind_of(one)))
        {
            show::extension(&mut text, 0, one);
        }
    }
    if wants("--pubkey") {
        text.push_str(
            &certificate::key_of(tbs.subject_public_key_info()).map_or(String::new(), |key| keys::public_pem(&key)),
        );
    }
    if wants("--modulus") {
        use rsa::traits::PublicKeyParts;
        let modulus =
            certificate::key_of(tbs.subject_public_key_info()).map(|key| key.n().to_be_bytes()).unwrap_or_default();
        text.push_str(&format!("Modulus={}\n", modulus.iter().map(|byte| format!("{byte:02X}")).collect::<String>()));
    }
    if let Some(seconds) = options.value("--checkend") {
        let end = i64::try_from(validity.not_after.to_unix_duration().as_secs()).unwrap_or(i64::MAX);
        let expires = end < tool.now() + seconds.parse::<i64>().unwrap_or(0);
        tool.output(None, if expires { "Certificate will expire\n" } else { "Certificate will not expire\n" }, false)?;
        return if expires { Err(String::new()) } else { Ok(()) };
    }
    if !wants("--noout") {
        text.push_str(&certificate::to_pem(&found));
    }
    tool.output(options.value("--out"), text, false)
}

/// The public key in a file, which may also hold a private key.
fn public_key(tool: &Tool, name: &str) -> Result<SubjectPublicKeyInfoOwned, String> {
    let pem = tool.file(name)?;
    let found = match keys::read(&pem) {
        Some(key) => SubjectPublicKeyInfoOwned::from_key(&key.to_public_key()).ok(),
        None => SubjectPublicKeyInfoOwned::from_pem(&pem).ok(),
    };
    found.ok_or_else(|| format!("Could not find key from {name}"))
}

/// The content of a certificate for `-new`, which needs no request.
fn from_options(tool: &Tool, options: &Options) -> Result<Wanted, String> {
    if let Some(option) = ["--in", "--req"].into_iter().find(|option| options.has(*option)) {
        return Err(format!("The {} option cannot be used with -new", &option[1..]));
    }
    let subject = options.value("--subj").ok_or("The -new option requires a subject to be set using -subj")?;
    let key = options.value("--force_pubkey").or(options.value("--key"));
    let key = key.ok_or("The -new option requires using the -key or -force_pubkey option")?;
    if options.has("--key") && options.has("--CA") {
        return Err("Cannot use both -key/-signkey and -CA option".into());
    }

    Ok(Wanted { subject: certificate::name(subject)?, key: public_key(tool, key)?, extensions: Vec::new() })
}

/// The content of a certificate for `-req`. Options take precedence over the request.
fn from_request(tool: &Tool, options: &Options, pem: &[u8]) -> Result<Wanted, String> {
    let request = certificate::read_request(pem).ok_or("Unable to load X509 request")?;
    let shown = certificate::shown(&request.info.subject);
    tool.process.eprint(format!("Certificate request self-signature ok\nsubject={shown}\n"));

    let extensions = if options.has("--copy_extensions") { certificate::requested(&request) } else { Vec::new() };
    let subject = options.value("--subj").map_or(Ok(request.info.subject), certificate::name)?;
    let key = options.value("--force_pubkey").map_or(Ok(request.info.public_key), |name| public_key(tool, name))?;
    Ok(Wanted { subject, key, extensions })
}

/// Signs a certificate with a CA or with its own key.
fn sign(tool: &Tool, options: &Options, mut wanted: Wanted) -> Result<certificate::Certificate, String> {
    let signer = match options.value("--CA") {
        Some(name) => {
            let authority = certificate::read(&tool.file(name)?, tool.began());
            let authority = authority.ok_or_else(|| format!("Could not find CA certificate from {name}"))?;
            let of = options.value("--CAkey").unwrap_or(name);
            let key = keys::read(&tool.file(of)?).ok_or_else(|| format!("Could not find CA private key from {of}"))?;
            let own = certificate::key_of(authority.tbs_certificate().subject_public_key_info());
            if own.as_ref() != Some(&key.to_public_key()) {
                return Err("CA certificate and CA private key do not match".into());
            }
            let mut stated = authority.tbs_certificate().extensions().into_iter().flatten();
            if !stated.any(|one| certificate::kind_of(one) == "basicConstraints") {
                tool.process.notice(UNMARKED_AUTHORITY);
            }
            Signer { name: authority.tbs_certificate().subject().clone(), key }
        }
        None => {
            let name =
                options.value("--signkey --key").ok_or("We need a private key to sign with, use -key or -CAkey")?;
            let key = keys::read(&tool.file(name)?).ok_or_else(|| format!("Could not find private key from {name}"))?;
            Signer { name: wanted.subject.clone(), key }
        }
    };
    if let Some(name) = options.value("--extfile") {
        let section = options.value("--extensions").unwrap_or_default();
        wanted.extensions.splice(0..0, extensions(&String::from_utf8_lossy(&tool.file(name)?), section));
    }
    let serial =
        options.value("--set_serial").and_then(|serial| serial.parse().ok()).unwrap_or_else(|| tool.process.random());
    certificate::issue(wanted, &signer, serial, span(tool, options))
        .ok_or_else(|| "no certificate could be made".into())
}

/// `openssl verify`
pub(super) fn verify(tool: &Tool, options: &Options) -> Result<(), String> {
    // The machine's own CAs count even with `-CAfile`, because `-CApath` keeps its default.
    let given = options.value("--CAfile").map(|name| tool.file(name)).transpose()?;
    let authorities: Vec<u8> = given.into_iter().chain(tool.file(program::tls::BUNDLE).ok()).flatten().collect();
    let mut is_good = true;
    for name in &options.operands {
        let pem = tool.file(name)?;
        let found =
            certificate::read(&pem, tool.began()).ok_or_else(|| format!("Could not find certificate from {name}"))?;
        let tbs = found.tbs_certificate();
        // The file can contain several CAs.
        let bundle = String::from_utf8_lossy(&authorities);
        let is_trusted = bundle.split_inclusive("-----END CERTIFICATE-----").any(|authority| {
            let Some(signer) = certificate::read(authority.as_bytes(), tool.began()) else { return false };
            // The initial certificates of a machine are in the short form without signatures.
            let short =
                machine_api::Certificate::read_short(&pem).zip(machine_api::Certificate::read(authority.as_bytes()));
            let key = certificate::key_of(signer.tbs_certificate().subject_public_key_info());
            let signed = short.is_some_and(|(short, authority)| authority.vouches_for(&short))
                || key.is_some_and(|key| certificate::is_signed_by(&found, &key));
            signer.tbs_certificate().subject() == tbs.issuer() && signed
        });
        let end = i64::try_from(tbs.validity().not_after.to_unix_duration().as_secs()).unwrap_or(i64::MAX);
        let why = match (is_trusted, end < tool.now()) {
            (true, false) => {
                tool.process.stdout.put(format!("{name}: OK\n"));
                continue;
            }
            (true, true) => "error 10 at 0 depth lookup: certificate has expired",
            (false, _) if tbs.issuer() == tbs.subject() => "error 18 at 0 depth lookup: self-signed certificate",
            (false, _) => "error 20 at 0 depth lookup: unable to get local issuer certificate",
        };
        tool.process
            .eprint(format!("{}\n{why}\nerror {name}: verification failed\n", certificate::shown(tbs.subject())));
        is_good = false;
    }
    if is_good { Ok(()) } else { Err(String::new()) }
}
