//! Encryption at rest (`staging/src/k8s.io/apiserver/pkg/server/options/encryptionconfig`): which objects the API
//! server stores encrypted, and with which keys.
//!
//! The ciphertexts have the same format as those of the real ciphers. The cipher itself is only a stream of hashes,
//! because nothing in a simulated cluster is secret.

use std::borrow::Cow;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::Value;
use sha2::{Digest, Sha256};

use kube_api::built_in;
use kube_runtime::Invocation;

/// The flag with which a running server reads the configuration again.
pub(super) const RELOAD_FLAG: &str = "encryption-provider-config-automatic-reload";

/// Each cipher with its key lengths, its version, and the number of bytes that it adds.
const CIPHERS: [(&str, &[usize], &str, usize); 3] =
    [("aescbc", &[16, 24, 32], "v1", 16), ("aesgcm", &[16, 24, 32], "v1", 28), ("secretbox", &[32], "v1", 40)];

/// A provider that stores objects.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Provider {
    /// Stores plain text.
    Identity,
    /// Stores text that is encrypted with a key, after a prefix such as `k8s:enc:aescbc:v1:NAME:`.
    Cipher { prefix: String, key: Vec<u8>, added: usize },
}

/// Why a value cannot be decrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DecryptError {
    NotConfigured,
    NoProvider,
    NoAesKey,
    NoSecretboxKey,
    TooShort,
    PartialBlock,
    Padding,
    GcmMismatch,
    SecretboxMismatch,
}

impl DecryptError {
    pub(super) fn message(self) -> &'static str {
        match self {
            Self::NotConfigured => "identity transformer tried to read encrypted data",
            Self::NoProvider => "no matching prefix found",
            Self::NoAesKey => "no matching key was found for the provided AES transformer",
            Self::NoSecretboxKey => "no matching key was found for the provided Secretbox transformer",
            Self::TooShort => "the stored data was shorter than the required size",
            Self::PartialBlock => "the stored data is not a multiple of the block size",
            Self::Padding => "invalid padding on input",
            Self::GcmMismatch => "cipher: message authentication failed",
            Self::SecretboxMismatch => "output array was not large enough for encryption",
        }
    }
}

/// The providers for some resources. The first one writes, and all of them can read.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Rule {
    /// The prefixes of the resources' keys.
    key_prefixes: Vec<String>,
    providers: Vec<Provider>,
}

/// The encryption configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Encryption(Vec<Rule>);

/// The key prefixes of `secrets`, `deployments.apps`, `*.apps` or `*.*`.
fn key_prefixes(resource: &str) -> Vec<String> {
    let (plural, group) = resource.split_once('.').unwrap_or((resource, ""));
    let fits = |known: &str, wanted: &str| wanted == "*" || known == wanted;
    let known = built_in();
    let found = known.iter().filter(|resource| fits(&resource.plural, plural) && fits(&resource.group, group));
    let mut key_prefixes: Vec<String> = found.map(|resource| format!("{}/", resource.prefix)).collect();
    if group == "*" {
        key_prefixes.push(crate::backend::REGISTRY.into());
    } else if group.contains('.') && key_prefixes.is_empty() {
        key_prefixes.push(format!("{}{group}/{}", crate::backend::REGISTRY, if plural == "*" { "" } else { plural }));
    }
    key_prefixes
}

impl Encryption {
    /// Reads the file of `--encryption-provider-config`.
    ///
    /// # Errors
    /// The problem in the file, in the words of the real API server.
    pub(super) fn read(invocation: &Invocation) -> Result<Self, String> {
        let Some(path) = invocation.flag("encryption-provider-config") else { return Ok(Self::default()) };
        let failed = |why: String| format!("error while parsing file: {why}");
        let undecoded =
            |why: String| failed(format!("error decoding encryption provider configuration file {path:?}: {why}"));
        let text = invocation
            .read(path)
            .map_err(|why| failed(format!("error reading encryption provider configuration file {path:?}: {why}")))?;
        let config = yaml::documents(&String::from_utf8_lossy(text)).map_err(undecoded)?;
        let config = config.into_iter().next().unwrap_or_default();
        // The kind of releases before 1.13 is still registered (`apis/apiserver/v1/register.go`).
        let is_old_kind = config["kind"] == "EncryptionConfig" && config["apiVersion"] == "v1";
        if config["kind"] != "EncryptionConfiguration" && !is_old_kind {
            let kind = config["kind"].text();
            let version = config["apiVersion"].text();
            return Err(undecoded(format!("no kind {kind:?} is registered for version {version:?}")));
        }
        let rules = config["resources"].as_array().cloned().unwrap_or_default();
        if rules.is_empty() {
            return Err(failed("resources: Required value: at least one resource must be configured".into()));
        }
        let rules = rules.iter().enumerate().map(|(at, rule)| {
            let of = |field: &str| rule[field].as_array().cloned().unwrap_or_default();
            let (resources, providers) = (of("resources"), of("providers"));
            if resources.is_empty() {
                return Err(failed(format!("resources[{at}].resources: Required value: at least one resource must be configured")));
            }
            let key_prefixes = resources.iter().filter_map(Value::as_str).flat_map(key_prefixes).collect();
            let mut all = Vec::new();
            for (number, provider) in providers.iter().enumerate() {
                let place = format!("resources[{at}].providers[{number}]");
                let (name, settings) = provider.as_object().and_then(|fields| fields.iter().next()).ok_or_else(|| {
                    failed(format!("{place}: Required value: provider does not contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity"))
                })?;
                if name == "identity" {
                    all.push(Provider::Identity);
                    continue;
                }
                if name == "kms" {
                    return Err(failed(format!("{place}.kms: no KMS plugin can run here; use aescbc, aesgcm or secretbox")));
                }
                let Some(cipher) = CIPHERS.iter().find(|(known, ..)| known == name) else {
                    return Err(undecoded(format!("strict decoding error: unknown field \"{place}.{name}\"")));
                };
                all.extend(keys(cipher, settings, &place).map_err(failed)?);
            }
            if all.is_empty() {
                return Err(failed(format!("resources[{at}].providers: Required value: at least one provider must be configured")));
            }
            Ok(Rule { key_prefixes, providers: all })
        });
        Ok(Self(rules.collect::<Result<_, String>>()?))
    }

    fn rule(&self, key: &str) -> Option<&Rule> {
        self.0.iter().find(|rule| rule.key_prefixes.iter().any(|folder| key.starts_with(folder.as_str())))
    }

    /// Whether another configuration stores the value of a key with the same provider.
    pub(super) fn writes_like(&self, other: &Self, key: &str) -> bool {
        let [own, other] = [self, other].map(|config| config.rule(key).and_then(|rule| rule.providers.first()));
        own.unwrap_or(&Provider::Identity) == other.unwrap_or(&Provider::Identity)
    }

    /// Whether it has every provider with which another configuration reads the value of a key.
    pub(super) fn reads_all_of(&self, other: &Self, key: &str) -> bool {
        let plain = [Provider::Identity];
        let [own, other] = [self, other].map(|config| config.rule(key).map_or(&plain[..], |rule| &rule.providers));
        other.iter().all(|provider| own.contains(provider))
    }

    /// Encrypts the value of a key.
    pub(super) fn encrypt(&self, key: &str, text: &[u8]) -> etcd::Bytes {
        match self.rule(key).and_then(|rule| rule.providers.first()) {
            Some(Provider::Cipher { prefix, key: secret, added }) => {
                let nonce = nonce_of(secret, key, text);
                // A block cipher pads its last block.
                let filler = if *added == 16 { 16 - text.len() % 16 } else { 0 };
                let mut body = text.to_vec();
                body.extend(std::iter::repeat_n(u8::try_from(filler).unwrap_or(0), filler));
                [prefix.as_bytes(), &nonce[..*added], &apply_key_stream(secret, &nonce[..*added], &body)]
                    .concat()
                    .into()
            }
            _ => text.into(),
        }
    }

    /// Decrypts a stored value. Also returns whether the configuration now stores it differently.
    pub(super) fn decrypt<'a>(&self, key: &str, stored: &'a [u8]) -> Result<(Cow<'a, [u8]>, bool), DecryptError> {
        let is_sealed = stored.starts_with(b"k8s:enc:");
        let Some(rule) = self.rule(key) else {
            return if is_sealed { Err(DecryptError::NotConfigured) } else { Ok((stored.into(), false)) };
        };

        let mut error = DecryptError::NoProvider;
        for (at, provider) in rule.providers.iter().enumerate() {
            let (prefix, secret, added) = match provider {
                Provider::Identity if is_sealed => continue,
                Provider::Identity => return Ok((stored.into(), at > 0)),
                Provider::Cipher { prefix, key, added } => (prefix, key, *added),
            };

            let (cipher, _) = prefix.split_once(":v1:").unwrap_or_default();
            if let Some(sealed) = stored.strip_prefix(prefix.as_bytes()) {
                match open(cipher, secret, key, sealed.split_at_checked(added).ok_or(DecryptError::TooShort)?) {
                    Ok(text) => return Ok((text.into(), at > 0)),
                    Err(why) => error = why,
                }
            } else if error == DecryptError::NoProvider && stored.starts_with(cipher.as_bytes()) {
                error =
                    if cipher.ends_with("secretbox") { DecryptError::NoSecretboxKey } else { DecryptError::NoAesKey };
            }
        }
        Err(error)
    }
}

/// The nonce is derived from the text, so that a replay writes the same bytes.
fn nonce_of(secret: &[u8], key: &str, text: &[u8]) -> Vec<u8> {
    Sha256::new().chain_update(secret).chain_update(key).chain_update(text).finalize().repeat(2)
}

/// Decrypts a value, and notices a wrong secret as its cipher would. Only `aesgcm` ties a value to its key in etcd.
fn open(cipher: &str, secret: &[u8], key: &str, (nonce, body): (&[u8], &[u8])) -> Result<Vec<u8>, DecryptError> {
    let text = apply_key_stream(secret, nonce, body);
    match cipher.trim_start_matches("k8s:enc:") {
        "aescbc" if !text.len().is_multiple_of(16) => Err(DecryptError::PartialBlock),
        "aescbc" => {
            let filler = text.last().copied().filter(|filler| *filler > 0).ok_or(DecryptError::Padding)?;
            text.strip_suffix(&vec![filler; filler.into()][..]).map(<[u8]>::to_vec).ok_or(DecryptError::Padding)
        }
        "aesgcm" if !nonce_of(secret, key, &text).starts_with(nonce) => Err(DecryptError::GcmMismatch),
        "secretbox" if kube_api::stored::read(&text).is_none() => Err(DecryptError::SecretboxMismatch),
        _ => Ok(text),
    }
}

fn keys(cipher: &(&str, &[usize], &str, usize), settings: &Value, place: &str) -> Result<Vec<Provider>, String> {
    let (name, lengths, version, added) = cipher;
    let all = settings["keys"].as_array().cloned().unwrap_or_default();
    if all.is_empty() {
        return Err(format!("{place}.{name}.keys: Required value: at least one key must be configured"));
    }
    let key = |(at, key): (usize, &Value)| {
        let place = format!("{place}.{name}.keys[{at}]");
        let title = key["name"].as_str().filter(|title| !title.is_empty());
        let title = title.ok_or_else(|| format!("{place}.name: Required value: name must be specified"))?;
        let secret = key["secret"].text();
        let secret = STANDARD
            .decode(secret)
            .map_err(|_| format!("{place}.secret: Invalid value: \"REDACTED\": secret must be base64 encoded"))?;
        if !lengths.contains(&secret.len()) {
            let lengths: Vec<String> = lengths.iter().map(usize::to_string).collect();
            return Err(format!(
                "{place}.secret: Invalid value: \"REDACTED\": secret is not of the expected length, got {}, expected one of [{}]",
                secret.len(),
                lengths.join(" ")
            ));
        }
        Ok(Provider::Cipher { prefix: format!("k8s:enc:{name}:{version}:{title}:"), key: secret, added: *added })
    };
    all.iter().enumerate().map(key).collect()
}

/// Combines a text with a key stream that depends on the key and the nonce.
fn apply_key_stream(key: &[u8], nonce: &[u8], text: &[u8]) -> Vec<u8> {
    let block = |number: usize| Sha256::digest([key, nonce, &number.to_be_bytes()].concat());
    let blocks = text.chunks(32).enumerate();
    blocks
        .flat_map(|(at, part)| part.iter().zip(block(at)).map(|(one, other)| one ^ other).collect::<Vec<_>>())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config(providers: &str) -> Result<Encryption, String> {
        let text = format!(
            "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n- resources: [secrets]\n  providers: {providers}\n"
        );
        let arguments = ["kube-apiserver", "--encryption-provider-config=/conf"].map(str::to_owned).into();
        let files = [("/conf".to_owned(), text.into())].into();
        Encryption::read(&Invocation { arguments, files, ..Invocation::default() })
    }

    #[test]
    fn secrets_are_encrypted_and_config_maps_are_not() {
        let secret = STANDARD.encode([7; 32]);
        for (cipher, _, _, added) in CIPHERS {
            let key = format!("{{ {cipher}: {{ keys: [{{ name: first, secret: {secret} }}] }} }}");
            let sealing = config(&format!("[{key}, {{ identity: {{}} }}]")).expect("it is good");
            let (place, text) = ("/registry/secrets/default/a", "{\"word\":\"hush\"}");
            let stored = sealing.encrypt(place, text.as_bytes());
            assert!(stored.starts_with(format!("k8s:enc:{cipher}:v1:first:").as_bytes()));
            assert!(stored.len() >= added + text.len() && !stored.windows(4).any(|part| part == b"hush"));
            assert_eq!(sealing.decrypt(place, &stored), Ok((text.as_bytes().into(), false)));
            assert_eq!(sealing.decrypt(place, text.as_bytes()), Ok((text.as_bytes().into(), true)), "from before");
            assert_eq!(sealing.encrypt("/registry/configmaps/default/a", text.as_bytes()).as_slice(), text.as_bytes());
            let back = config(&format!("[{{ identity: {{}} }}, {key}]")).expect("it is good");
            assert_eq!(back.decrypt(place, &stored), Ok((text.as_bytes().into(), true)));
            assert_eq!(Encryption::default().decrypt(place, &stored), Err(DecryptError::NotConfigured));
            let other = config(&format!("[{}]", key.replace(&secret, &STANDARD.encode([8; 32])))).expect("it is good");
            assert!(other.decrypt(place, &stored).is_err(), "another secret with the same name");
            assert_eq!(other.decrypt(place, text.as_bytes()), Err(DecryptError::NoProvider));
        }
        let short = config("[{ aescbc: { keys: [{ name: key1, secret: abcd }] } }]").expect_err("it is too short");
        assert_eq!(
            short,
            "error while parsing file: resources[0].providers[0].aescbc.keys[0].secret: Invalid value: \"REDACTED\": \
             secret is not of the expected length, got 3, expected one of [16 24 32]"
        );
    }
}
