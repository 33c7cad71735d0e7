//! `openssl`, `ssh-keygen` and `cfssl`, which create real keys, requests and certificates. The code is in the same module as
//! kubeadm, which uses it.

#![forbid(unsafe_code)]

mod certificate;
mod cfssl;
mod client;
mod keys;
mod line;
mod request;
mod show;
mod ssh;
#[cfg(test)]
mod tests;

use std::rc::Rc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use program::transport::Transport;
use rsa::sha2::{Digest, Sha256};
use shell::{LocalBoxFuture, Process};

use shell::options::Options;

pub use certificate::{of_kubeadm, pin, request_of_kubeadm};

/// The tools of this crate.
pub static TOOLS: &[program::Tool] =
    &[program::Tool::new(&["cfssl", "cfssljson", "openssl", "ssh-keygen"], |process, found| {
        run(process, found.transport.clone())
    })];

/// The maximum input in bytes.
const INPUT_MAX: usize = 16 << 20;

/// Runs one of the programs.
fn run(process: Process, transport: Rc<dyn Transport>) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        if process.args[0].ends_with("ssh-keygen") {
            return ssh::keygen(&process).await;
        }
        let tool = Tool { process: &process, transport };
        let done = match shell::path::file_name(&process.args[0]) {
            "cfssl" => cfssl::run(&tool).await,
            "cfssljson" => cfssl::split(&tool).await,
            _ => tool.carry_out().await,
        };
        let code = match done {
            Ok(()) => 0,
            Err(why) => {
                process.eprint(if why.is_empty() || why.ends_with('\n') { why } else { format!("{why}\n") });
                1
            }
        };
        process.stdout.flush().await;
        code
    })
}

/// The process, with common functions of all commands.
struct Tool<'a> {
    process: &'a Process,
    transport: Rc<dyn Transport>,
}

impl Tool<'_> {
    /// Reads a file, or standard input if there is no name.
    async fn input(&self, name: Option<&str>) -> Result<Vec<u8>, String> {
        match name.filter(|name| *name != "-") {
            None => self.process.stdin.read_to_end(INPUT_MAX).await.map_err(|why| why.to_string()),
            Some(name) => self.file(name),
        }
    }

    fn file(&self, name: &str) -> Result<Vec<u8>, String> {
        let content = self.process.fs().read(&self.process.path(name)).map(|content| content.to_vec());
        content.map_err(|why| format!("Can't open \"{name}\" for reading, {why}"))
    }

    /// Writes to a file, or to standard output if there is no name.
    fn output(&self, name: Option<&str>, content: impl AsRef<[u8]>, is_secret: bool) -> Result<(), String> {
        let Some(name) = name else {
            self.process.stdout.put(content);
            return Ok(());
        };
        let (path, files) = (self.process.path(name), self.process.fs());
        let written = files.write(&path, content.as_ref());
        written.map_err(|why| format!("Can't open \"{name}\" for writing, {why}"))?;
        if is_secret {
            let _ = files.with(|files| files.chmod(&path, 0o600));
        }
        Ok(())
    }

    /// When the initial certificates of the machine became valid, in seconds since 1970.
    fn began(&self) -> i64 {
        self.process.first_epoch()
    }

    fn now(&self) -> i64 {
        self.process.unix_time()
    }

    async fn carry_out(&self) -> Result<(), String> {
        let words = &self.process.args[1..];
        let Some((command, rest)) = words.split_first() else {
            return Err("openssl: name a command: req, x509, verify, genrsa, genpkey, rsa, pkey, s_client, rand, enc, dgst, version".into());
        };
        let options = line::parse(self.process, command, rest)?;
        match command.as_str() {
            "version" => {
                let version = format!("OpenSSL {} 1 Jul 2025", program::versions::OPENSSL);
                self.output(None, format!("{version} (Library: {version})\n"), false)
            }
            "genrsa" | "genpkey" => self.generate(command, &options),
            "rsa" | "pkey" => self.key(command, &options).await,
            "req" => request::run(self, &options).await,
            "x509" => request::x509(self, &options).await,
            "verify" => request::verify(self, &options),
            "s_client" => client::run(self, &options).await,
            "rand" => self.random(&options),
            // Without a cipher, it only copies.
            "enc" if !options.has("-a") => {
                self.output(options.value("--out"), self.input(options.value("--in")).await?, false)
            }
            "enc" | "base64" => self.encode(&options).await,
            "dgst" | "md5" | "sha256" => self.digest(command, &options).await,
            other => {
                shell::options::unknown(self.process, other);
                Err(format!("Invalid command '{other}'; type \"help\" for a list."))
            }
        }
    }

    fn generate(&self, command: &str, options: &Options) -> Result<(), String> {
        let algorithm = options.value("--algorithm").unwrap_or("RSA");
        if !algorithm.eq_ignore_ascii_case("rsa") {
            return Err(format!("genpkey: keys here are RSA's, not {algorithm}"));
        }
        let size = options.values("--pkeyopt").find_map(|option| option.strip_prefix("rsa_keygen_bits:")?.parse().ok());
        let bits = size.or_else(|| options.operands.first()?.parse().ok()).unwrap_or(2_048);
        let key = keys::generate(bits, self.process.random()).ok_or("genrsa: no key could be made")?;
        let is_traditional = command == "genrsa" && options.has("--traditional");
        self.output(options.value("--out"), keys::to_pem(&key, is_traditional), true)
    }

    async fn key(&self, command: &str, options: &Options) -> Result<(), String> {
        let pem = self.input(options.value("--in")).await?;
        let is_der = options.value("--outform").is_some_and(|form| form.eq_ignore_ascii_case("der"));
        if options.has("--pubin") {
            let key = keys::read_public(&pem).ok_or("Could not find public key from given input")?;
            return self.write_key(command, options, keys::public(&key, is_der), false);
        }
        let key = keys::read(&pem).ok_or("Could not find private key from given input")?;
        if options.has("--check") {
            self.process.eprint(if command == "rsa" { "RSA key ok\n" } else { "Key is valid\n" });
        }
        if options.has("--modulus") {
            use rsa::traits::PublicKeyParts;
            let modulus = key.n().to_be_bytes();
            self.output(
                None,
                format!("Modulus={}\n", modulus.iter().map(|byte| format!("{byte:02X}")).collect::<String>()),
                false,
            )?;
        }
        let is_public = options.has("--pubout");
        let content = match (is_public, is_der) {
            (true, _) => keys::public(&key.to_public_key(), is_der),
            (_, true) => keys::to_der(&key),
            _ => keys::to_pem(&key, options.has("--traditional")).into_bytes(),
        };
        self.write_key(command, options, content, !is_public)
    }

    fn write_key(&self, command: &str, options: &Options, content: Vec<u8>, is_secret: bool) -> Result<(), String> {
        if options.has("--noout") {
            return Ok(());
        }
        if command == "rsa" {
            self.process.eprint("writing RSA key\n");
        }
        self.output(options.value("--out"), content, is_secret)
    }

    fn random(&self, options: &Options) -> Result<(), String> {
        let count: usize =
            options.operands.last().and_then(|count| count.parse().ok()).ok_or("rand: name a number of bytes")?;
        if count > INPUT_MAX {
            self.process.notice("Kubarium's openssl rand stops after 16 MiB; for more, use head -c SIZE /dev/urandom.");
        }
        let bytes: Vec<u8> = (0..count.min(INPUT_MAX)).map(|_| (self.process.random() >> 32) as u8).collect();
        let text = match () {
            () if options.has("--hex") => bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>() + "\n",
            () if options.has("--base64") => lines(&bytes),
            () => return self.output(options.value("--out"), bytes, false),
        };
        self.output(options.value("--out"), text, false)
    }

    /// `enc -base64`, which works like `base64`. Ciphers are not supported.
    async fn encode(&self, options: &Options) -> Result<(), String> {
        let input = self.input(options.value("--in")).await?;
        if options.has("-d") {
            let text: String = String::from_utf8_lossy(&input).split_whitespace().collect();
            let bytes = STANDARD.decode(text).map_err(|_| "error reading input file")?;
            return self.output(options.value("--out"), bytes, false);
        }
        let text = if options.has("-A") { STANDARD.encode(&input) } else { lines(&input) };
        self.output(options.value("--out"), text, false)
    }

    async fn digest(&self, command: &str, options: &Options) -> Result<(), String> {
        let name = options.operands.first().map(String::as_str);
        let input = self.input(name).await?;
        let (algorithm, digest) = match command == "md5" || options.has("--md5") {
            true => ("MD5", <md5::Md5 as md5::Digest>::digest(input).to_vec()),
            false => ("SHA2-256", Sha256::digest(input).to_vec()),
        };
        if options.has("--binary") {
            return self.output(options.value("--out"), digest, false);
        }
        let text: String = digest.iter().map(|byte| format!("{byte:02x}")).collect();
        self.output(options.value("--out"), format!("{algorithm}({})= {text}\n", name.unwrap_or("stdin")), false)
    }
}

/// Encodes data in base64 with 64 characters per line.
fn lines(bytes: &[u8]) -> String {
    let text = STANDARD.encode(bytes);
    text.as_bytes().chunks(64).map(|line| String::from_utf8_lossy(line).into_owned() + "\n").collect()
}
