//! The entries of ConfigMaps and Secrets from `--from-literal`, `--from-file` and `--from-env-file`.

use crate::cli::Cli;
use crate::cmdline::Flag;
use crate::failure::Failure;
use crate::generate::Made;

pub static SOURCES: [Flag; 4] = [
    Flag::switch("append-hash", "append a hash of the content to the name"),
    Flag::list("from-env-file", "file of lines KEY=value"),
    Flag::list("from-file", "file, or directory of files; with KEY= before it, the key's name"),
    Flag::array("from-literal", "an entry as KEY=value"),
];

/// The error for an invalid key (`validation.IsConfigMapKey`).
pub const KEY_WORDS: &str = "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. \
                             'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is \
                             '[-._a-zA-Z0-9]+')";

/// Checks the name of an environment variable (`validation.IsEnvVarName`).
///
/// # Errors
/// The error message of kubectl for an invalid name.
pub fn check_env_name(name: &str) -> Result<(), Failure> {
    let words = match name {
        "." | ".." => format!("must not be '{name}'"),
        name if name.starts_with("..") => "must not start with '..'".to_owned(),
        name if is_key(name) && !name.starts_with(|c: char| c.is_ascii_digit()) => return Ok(()),
        _ => "a valid environment variable name must consist of alphabetic characters, digits, '_', '-', or '.', and \
              must not start with a digit (e.g. 'my.env-name',  or 'MY_ENV.NAME',  or 'MyEnvName1', regex used for \
              validation is '[-._a-zA-Z][-._a-zA-Z0-9]*')"
            .to_owned(),
    };
    Err(Failure::plain(format!("{} is not a valid key name: {words}", go_compat::quote(name))))
}

/// Whether a text is a valid key of a ConfigMap or Secret.
pub fn is_key(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c))
}

/// With `--append-hash`, appends the hash of the content to the object's name (`k8s.io/kubectl/pkg/util/hash`).
pub async fn hashed(cli: &Cli, mut made: Made) -> Made {
    if cli.flags.bool("append-hash") {
        made.object["metadata"]["name"] = crate::kustomize::hashed_name(&made.object).into();
    }
    made
}

/// Adds an entry, and fails if the key exists.
pub type Add<'a> = &'a mut dyn FnMut(String, Vec<u8>) -> Result<(), Failure>;

/// Reads all sources.
///
/// # Errors
/// The error message of kubectl for an invalid source or a missing file.
pub fn entries(cli: &Cli, add: Add<'_>) -> Result<(), Failure> {
    let files = cli.flags.list("from-file");
    let literals = cli.flags.list("from-literal");
    let env_files = cli.flags.list("from-env-file");
    if !env_files.is_empty() && (!files.is_empty() || !literals.is_empty()) {
        return Err(Failure::plain("from-env-file cannot be combined with from-file or from-literal"));
    }
    for literal in literals {
        match literal.split_once('=') {
            Some((key, value)) if !key.is_empty() => add(key.to_owned(), value.as_bytes().to_vec())?,
            _ => {
                let words = format!("invalid literal source {literal}, expected key=value");
                return Err(Failure::plain(words));
            }
        }
    }
    for source in files {
        let (key, name) = match source.split_once('=') {
            Some((key, name)) => (Some(key.to_owned()), name.to_owned()),
            None => (None, source.clone()),
        };
        if name.contains('=') {
            return Err(Failure::plain("key names or file paths cannot contain '='"));
        }
        if key.as_deref() == Some("") {
            return Err(Failure::plain(format!("key name for file path {name} missing")));
        }
        if name.is_empty() {
            return Err(Failure::plain(format!("file path for key name {} missing", key.unwrap_or_default())));
        }
        let path = cli.process.path(&name);
        if cli.process.fs().is_dir(&path) {
            if key.is_some() {
                return Err(Failure::plain("cannot give a key name for a directory path"));
            }
            for (entry, _) in cli.process.fs().list(&path).unwrap_or_default() {
                let inner = format!("{}/{entry}", name.trim_end_matches('/'));
                if !cli.process.fs().is_dir(&cli.process.path(&inner)) {
                    add(entry, read(cli, &inner)?)?;
                }
            }
            continue;
        }
        let file = name.rsplit('/').next().unwrap_or(&name).to_owned();
        add(key.unwrap_or(file), read(cli, &name)?)?;
    }
    for name in env_files {
        let content = read(cli, &name)?;
        let lines = crate::encoding::env_lines(&content).map_err(|line| {
            Failure::plain(format!(
                "env file {name} contains invalid utf8 bytes at line {}: {}",
                line.number, line.bytes
            ))
        })?;
        for line in lines {
            let (key, value) = match line.split_once('=') {
                Some((key, value)) => (key.to_owned(), value.to_owned()),
                // A name without a value stands for an environment variable.
                None => (line.to_owned(), cli.process.var(line).unwrap_or_default().to_owned()),
            };
            check_env_name(&key)?;
            add(key, value.into_bytes())?;
        }
    }
    Ok(())
}

fn read(cli: &Cli, name: &str) -> Result<Vec<u8>, Failure> {
    cli.read(name).map_err(|why| Failure::plain(format!("error reading {name}: {why}")))
}
