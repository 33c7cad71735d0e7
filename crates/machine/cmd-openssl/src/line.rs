//! The options of OpenSSL's commands.

use shell::Process;
use shell::options::{self, Options, Spec, Style};

const COMMANDS: [(&[&str], Spec); 10] = [
    (
        &["genrsa", "genpkey"],
        Spec::new("--algorithm NAME, --pkeyopt PAIR, --traditional, --out FILE")
            .inert("--quiet")
            .unsupported("--aes128, --aes256, --des3, --passout --pass SOURCE, --outform FORM"),
    ),
    (
        &["rsa", "pkey"],
        Spec::new(
            "--in FILE, --out FILE, --outform FORM, --pubin, --check, --modulus, --pubout, --traditional, \
             --noout",
        )
        .unsupported("--inform FORM, --text, --passin SOURCE, --passout SOURCE"),
    ),
    (
        &["req"],
        Spec::new(
            "--config FILE, --new, --newkey KIND, --x509, --in FILE, --out FILE, --verify, --text, --subject, \
             --noout, --key FILE, --keyout FILE, --subj NAME, --extensions SECTION, --reqexts SECTION, \
             --addext LINE, --days N, --section NAME",
        )
        .inert("--nodes --noenc, --sha256, --batch, --utf8, --quiet")
        .unsupported(
            "--sha384, --sha512, --inform FORM, --outform FORM, --passin SOURCE, --passout SOURCE, \
             --pkeyopt PAIR, --CA FILE, --CAkey FILE, --set_serial N, --nameopt OPTION, --pubkey, --modulus",
        ),
    ),
    (
        &["x509"],
        Spec::new(
            "--in FILE, --out FILE, --req, --text, --serial, --subject, --issuer, --startdate, --enddate, \
             --dates, --fingerprint, --ext NAMES, --pubkey, --modulus, --checkend SECONDS, --noout, --CA FILE, \
             --CAkey FILE, --signkey --key FILE, --extfile FILE, --extensions SECTION, --copy_extensions MODE, \
             --set_serial N, --days N, --new, --subj --set_subject NAME, --force_pubkey FILE",
        )
        .inert("--sha256, --CAcreateserial, --CAserial FILE")
        .unsupported(
            "--sha1, --sha384, --sha512, --md5, --inform FORM, --outform FORM, --passin SOURCE, \
             --nameopt OPTION, --certopt OPTION, --purpose, --hash --subject_hash, \
             --checkhost NAME, --checkip ADDRESS",
        ),
    ),
    (
        &["verify"],
        Spec::new("--CAfile FILE").inert("--verbose").unsupported("--untrusted FILE, --CApath PATH, --purpose NAME"),
    ),
    (
        &["s_client"],
        Spec::new("--connect ADDRESS, --servername NAME, --tls1_1, --tls1_2, --tls1_3")
            .inert("--quiet, --brief, --showcerts")
            .unsupported("--cert FILE, --key FILE, --CAfile FILE"),
    ),
    (&["rand"], Spec::new("--hex, --base64, --out FILE")),
    (
        &["enc", "base64"],
        Spec::new("--in FILE, --out FILE, -d, -A, -a --base64").inert("-e").unsupported("-K KEY, --iv HEX, -S SALT"),
    ),
    (
        &["dgst", "md5", "sha256"],
        Spec::new("--binary, --out FILE, --md5")
            .inert("--sha256, --hex")
            .unsupported("-r, --sha1, --sha512, --hmac KEY"),
    ),
    (&["version"], Spec::new("").inert("-v").unsupported("-a, -d")),
];

/// Parses the words after a command. An unknown command has no options.
///
/// # Errors
/// OpenSSL's message.
pub(super) fn parse(process: &Process, command: &str, words: &[String]) -> Result<Options, String> {
    let Some((_, spec)) = COMMANDS.iter().find(|(names, _)| names.contains(&command)) else {
        return Ok(Options::default());
    };
    options::parse(process, &spec.style(Style::OneDash), words).map_err(|why| {
        let name = why.option.trim_start_matches('-');
        let why =
            if why.is_unknown { format!("Unknown option: -{name}") } else { format!("Option -{name} needs a value") };
        format!("{command}: {why}\n{command}: Use -help for summary.")
    })
}
