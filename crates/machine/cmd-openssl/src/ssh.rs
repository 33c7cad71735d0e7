//! `ssh-keygen`: keys in the OpenSSH format (`PROTOCOL.key`).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ed25519_dalek::SigningKey;
use rsa::sha2::{Digest, Sha256};
use rsa::traits::{PrivateKeyParts, PublicKeyParts};
use shell::Process;

use crate::keys;
use shell::options::Spec;
use shell::read_options;

const OPTIONS: Spec = Spec::new("-t TYPE, -b BITS, -f FILE, -C COMMENT, -q, -l, -y")
    .inert("-a ROUNDS, -o")
    .unsupported("-N PHRASE, -P PHRASE, -m FORMAT, -E HASH, -R HOST");

/// A value with its length, as everywhere in this format.
fn string(value: &[u8]) -> Vec<u8> {
    [&u32::try_from(value.len()).unwrap_or(0).to_be_bytes()[..], value].concat()
}

/// A positive number without leading zeros, except for one if its first bit is set.
fn number(bytes: &[u8]) -> Vec<u8> {
    let digits = &bytes[bytes.iter().take_while(|byte| **byte == 0).count()..];
    let sign: &[u8] = if digits.first().is_some_and(|first| *first > 0x7f) { &[0] } else { &[] };
    string(&[sign, digits].concat())
}

/// A new key: its public part, and its private part.
fn key(kind: &str, bits: u64, process: &Process) -> Option<(Vec<u8>, Vec<u8>)> {
    if kind == "rsa" {
        let key = keys::generate(bits, process.random())?;
        let (n, e) = (number(&key.n().to_be_bytes()), number(&key.e().to_be_bytes()));
        let [p, q] = key.primes() else { return None };
        let inverse = key.crt_coefficient()?;
        let public = [string(b"ssh-rsa"), e.clone(), n.clone()].concat();
        let rest = [key.d().to_be_bytes(), inverse.to_be_bytes(), p.to_be_bytes(), q.to_be_bytes()];
        let rest: Vec<u8> = rest.iter().flat_map(|part| number(part)).collect();
        return Some((public, [string(b"ssh-rsa"), n, e, rest].concat()));
    }
    let seed: Vec<u8> = (0..4).flat_map(|_| process.random().to_be_bytes()).collect();
    let key = SigningKey::from_bytes(&seed.try_into().ok()?);
    let public = [string(b"ssh-ed25519"), string(key.verifying_key().as_bytes())].concat();
    Some((public.clone(), [public, string(&key.to_keypair_bytes())].concat()))
}

pub async fn keygen(process: &Process) -> i32 {
    let options = read_options!(process, OPTIONS, 1);
    let kind = options.value("-t").unwrap_or("ed25519");
    if !["rsa", "ed25519"].contains(&kind) {
        process.eprint(format!("unknown key type {kind}\n"));
        return 255;
    }
    let home = process.var("HOME").unwrap_or("/root").to_owned();
    let usual = format!("{home}/.ssh/id_{kind}");
    let quiet = options.has("-q");
    let file = match options.value("-f") {
        Some(file) => process.path(file),
        None => {
            process.stdout.put(format!("Enter file in which to save the key ({usual}): "));
            let line = process.stdin.read_line(4_096).await.ok().flatten().unwrap_or_default();
            let line = String::from_utf8_lossy(&line).trim().to_owned();
            if line.is_empty() { usual } else { process.path(&line) }
        }
    };
    let files = process.fs();
    if options.has("-l -y") {
        let public = files
            .read(&format!("{}.pub", file.trim_end_matches(".pub")))
            .map(|key| String::from_utf8_lossy(&key).into_owned());
        let Ok(public) = public else {
            process.eprint(format!("{file}: No such file or directory\n"));
            return 255;
        };
        let blob = STANDARD.decode(public.split(' ').nth(1).unwrap_or_default()).unwrap_or_default();
        let digest = STANDARD.encode(Sha256::digest(blob));
        process.stdout.put(if options.has("-y") {
            public
        } else {
            format!("256 SHA256:{} ({})\n", digest.trim_end_matches('='), kind.to_uppercase())
        });
        return 0;
    }
    if files.exists(&file) {
        process.stdout.put(format!("{file} already exists.\nOverwrite (y/n)? "));
        let line = process.stdin.read_line(64).await.ok().flatten().unwrap_or_default();
        if !line.starts_with(b"y") {
            return 1;
        }
    }
    let host =
        files.read("/etc/hostname").map(|name| String::from_utf8_lossy(&name).trim().to_owned()).unwrap_or_default();
    let comment = options.value("-C").map_or_else(|| format!("root@{host}"), str::to_owned);
    let Some((public, private)) = key(kind, options.number("-b").unwrap_or(3_072), process) else { return 255 };
    // Two equal numbers let a reader verify the decryption. The rest is padded to whole blocks.
    let check = (process.random() as u32).to_be_bytes();
    let mut secret = [&check[..], &check[..], &private, &string(comment.as_bytes())].concat();
    secret.extend((1_u8..).take((8 - secret.len() % 8) % 8));
    let body = [
        &b"openssh-key-v1\0"[..],
        &string(b"none"),
        &string(b"none"),
        &string(b""),
        &1_u32.to_be_bytes(),
        &string(&public),
        &string(&secret),
    ]
    .concat();
    let body = STANDARD.encode(body);
    let lines: String =
        body.as_bytes().chunks(70).map(|line| String::from_utf8_lossy(line).into_owned() + "\n").collect();
    let pem = format!("-----BEGIN OPENSSH PRIVATE KEY-----\n{lines}-----END OPENSSH PRIVATE KEY-----\n");
    let name = if kind == "rsa" { "ssh-rsa" } else { "ssh-ed25519" };
    let line = format!("{name} {} {comment}\n", STANDARD.encode(&public));
    let _ = files.mkdir_all(shell::path::parent(&file));
    let written = files.write(&file, pem).and_then(|()| files.write(&format!("{file}.pub"), line));
    if let Err(why) = written {
        process.eprint(format!("Saving key \"{file}\" failed: {why}\n"));
        return 1;
    }
    let _ = files.with(|files| files.chmod(&file, 0o600));
    if !quiet {
        let digest = STANDARD.encode(Sha256::digest(&public));
        process.stdout.put(format!(
            "Generating public/private {kind} key pair.\nYour identification has been saved in {file}\nYour public key has been saved in {file}.pub\nThe key fingerprint is:\nSHA256:{} {comment}\n",
            digest.trim_end_matches('=')
        ));
    }
    0
}
