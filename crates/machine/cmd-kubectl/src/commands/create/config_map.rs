//! `kubectl create configmap`.

use std::rc::Rc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::{Map, json};

use super::config_source::{KEY_WORDS, SOURCES, entries, hashed, is_key};
use crate::cli::Cli;
use crate::cmdline::{Command, RunFuture};
use crate::failure::Failure;
use crate::generate::{DRY_RUN, MAKE, Made, PRINT, known, one_name};

pub static CONFIG_MAP: Command = Command::leaf(
    "configmap",
    "NAME [--from-file=[key=]source] [--from-literal=key1=value1] [--dry-run=server|client|none]",
    "Create a ConfigMap from values or files",
    &[&SOURCES, &DRY_RUN, &PRINT, &MAKE],
    run,
)
.aliases(&["cm"])
.examples(&[
    ("Two values", "kubectl create configmap app --from-literal=mode=prod --from-literal=level=3"),
    ("A file", "kubectl create configmap app --from-file=app.properties"),
]);

fn run(cli: Rc<Cli>) -> RunFuture {
    Box::pin(async move { create(&cli).await })
}

async fn create(cli: &Cli) -> Result<(), Failure> {
    let name = one_name(cli)?;
    let (mut data, mut binary): (Map, Map) = Default::default();
    entries(cli, &mut |key, bytes| {
        if !is_key(&key) {
            let words = format!("{} is not a valid key name for a ConfigMap: {KEY_WORDS}", go_compat::quote(&key));
            return Err(Failure::plain(words));
        }
        for (map, field) in [(&data, "Data"), (&binary, "BinaryData")] {
            if map.contains_key(&key) {
                let key = go_compat::quote(&key);
                return Err(Failure::plain(format!(
                    "cannot add key {key}, another key by that name already exists in {field} for ConfigMap {}",
                    go_compat::quote(&name)
                )));
            }
        }
        match String::from_utf8(bytes) {
            Ok(text) => data.insert(key, text.into()),
            Err(error) => binary.insert(key, STANDARD.encode(error.as_bytes()).into()),
        };
        Ok(())
    })?;
    let mut fields = json!({});
    for (field, mut map) in [("data", data), ("binaryData", binary)] {
        if !map.is_empty() {
            map.sort_keys();
            fields[field] = map.into();
        }
    }
    let resource = known("", "v1", "configmaps", "ConfigMap", true);
    hashed(cli, Made::new(cli, resource, &name, fields)?).await.create(cli, "failed to create configmap: ").await
}
