//! Image archives in the format of `docker save`. `oci.rs` converts them to and from the OCI layout.

use super::config::Config;
use super::engine::Engine;
use super::image::{Image, Layer, changes, digest, own_name};
use super::{Failure, fail, operand};
use crate::containers::files;
use calendar::rfc3339;
use json::{Value, json};
use shell::options::Options;
use shell::{Files, Os, Process, path};
use tar::{EXECUTABLE, Entry, PLAIN};

/// The prefix of a file in a layer that marks another file as deleted (whiteout).
const GONE: &str = ".wh.";

impl Engine {
    pub(super) fn base(&self, name: &str) -> Os {
        files::of_image(name, &self.setup, self.code)
    }

    /// The files of an archive in the format of `docker save`.
    fn entries(&self, images: &[(Image, Vec<String>)]) -> Vec<Entry> {
        let (mut entries, mut manifest) = (Vec::new(), Vec::new());
        for (image, names) in images {
            let files = image.os.files();
            let mut layer = Vec::new();
            for (path, is_there) in changes(&self.base(&image.base).files(), &files) {
                let name = path.trim_start_matches('/');
                layer.push(match is_there {
                    false => {
                        let path = path.trim_end_matches('/');
                        let gone = path::join(path::parent(path), &format!("{GONE}{}", path::file_name(path)));
                        Entry::new(gone.trim_start_matches('/'), PLAIN, Vec::new())
                    }
                    true if path.ends_with('/') => Entry::new(name, EXECUTABLE, Vec::new()),
                    true => {
                        let mode = files.metadata(&path).map_or(PLAIN, |about| about.mode);
                        Entry::new(name, mode, files.read(&path).map(|content| content.to_vec()).unwrap_or_default())
                    }
                });
            }
            let config = json!({
                "architecture": "amd64", "os": "linux", "created": rfc3339::seconds(image.created),
                "config": config_json(&image.config),
                "history": image.layers.iter().map(|layer| json!({ "created_by": layer.by, "comment": format!("FROM {}", image.base) })).collect::<Vec<_>>(),
                "rootfs": { "type": "layers", "diff_ids": image.layers.iter().map(|layer| format!("sha256:{}", layer.id)).collect::<Vec<_>>() },
            });
            let (name, blob) = (format!("{}.json", image.id), format!("{}/layer.tar", digest(&[image.id.as_bytes()])));
            manifest.push(json!({ "Config": name, "RepoTags": names, "Layers": [blob] }));
            entries.push(Entry::new(name, PLAIN, config.to_string().into_bytes()));
            entries.push(Entry::new(blob, PLAIN, tar::pack(&layer)));
        }
        entries.push(Entry::new("manifest.json", PLAIN, Value::from(manifest).to_string().into_bytes()));
        entries
    }

    /// Creates an archive in the format of `docker save`.
    pub(super) fn pack(&self, images: &[(Image, Vec<String>)]) -> Vec<u8> {
        tar::pack(&self.entries(images))
    }

    /// Reads the images of an archive; `None` if it is not an image archive.
    pub(super) fn unpack(&self, bytes: &[u8]) -> Option<Vec<Image>> {
        let plain = if bytes.starts_with(&[0x1f, 0x8b]) { shell::gunzip(bytes)? } else { bytes.to_vec() };
        let entries = tar::unpack(&plain)?;
        let entries = super::oci::read(&entries).unwrap_or(entries);
        let content =
            |name: &str| entries.iter().find(|entry| entry.name == name).map(|entry| entry.content.as_slice());
        let manifest: Value = json::from_slice(content("manifest.json")?).ok()?;
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let mut images = Vec::new();
        for one in manifest.as_array()? {
            let name = one["Config"].as_str()?;
            let about: Value = json::from_slice(content(name)?).ok()?;
            let history = about["history"].as_array()?;
            let base = history.first()?["comment"].as_str()?.strip_prefix("FROM ")?.to_owned();
            let os = self.base(&base);
            let layer = tar::unpack(content(one["Layers"][0].as_str()?)?)?;
            let size = layer.iter().map(|entry| entry.content.len() as u64 + 512).sum::<u64>();
            extract_layer(&os.files(), &layer);
            let mut layers = Image::pulled(&base, os.clone(), self.now()).layers;
            layers.extend(history.iter().skip(1).filter_map(|step| step["created_by"].as_str()).enumerate().map(
                |(at, by)| Layer {
                    id: digest(&[name.as_bytes(), by.as_bytes()]),
                    // The archive combines these layers in one.
                    size: if at == 0 { size } else { 0 },
                    by: by.to_owned(),
                    created: self.now(),
                },
            ));
            let names = one["RepoTags"].items().iter().filter_map(text).collect();
            let id = name.trim_end_matches(".json").to_owned();
            images.push(Image {
                id,
                names,
                base,
                config: config_of(&about["config"]),
                layers,
                created: self.now(),
                os,
            });
        }
        Some(images)
    }
}

/// Extracts a layer.
fn extract_layer(files: &Files, layer: &[Entry]) {
    for Entry { name, mode, content, .. } in layer {
        let path = path::resolve("/", name);
        let gone = path::file_name(&path).strip_prefix(GONE).map(|name| path::join(path::parent(&path), name));
        // Files that cannot be written are left out.
        let _ = match gone {
            Some(gone) => files.remove_all(&gone),
            None if name.ends_with('/') => files.mkdir_all(&path),
            None if mode & 0o111 != 0 => files.write_executable(&path, content),
            None => files.mkdir_all(path::parent(&path)).and_then(|()| files.write(&path, content.clone())),
        };
    }
}

pub(super) fn config_json(config: &Config) -> Value {
    let env: Vec<String> = config.env.iter().map(|(name, value)| format!("{name}={value}")).collect();
    let ports: json::Map = config.ports.iter().map(|port| (format!("{port}/tcp"), json!({}))).collect();
    let labels: json::Map = config.labels.iter().map(|(name, value)| (name.to_string(), json!(value))).collect();
    json!({ "User": config.user, "ExposedPorts": ports, "Env": env, "Entrypoint": config.entry, "Cmd": config.command,
        "WorkingDir": config.cwd, "Labels": labels })
}

fn config_of(value: &Value) -> Config {
    let texts = |value: &Value| value.texts().map(str::to_owned).collect::<Vec<_>>();
    let pair = |text: String| text.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned()));
    let port = |(name, _): (&json::Key, &Value)| name.split('/').next()?.parse().ok();
    let label = |(name, value): (&json::Key, &Value)| (name.to_string(), value.text().to_owned());
    Config {
        entry: texts(&value["Entrypoint"]),
        command: texts(&value["Cmd"]),
        env: texts(&value["Env"]).into_iter().filter_map(pair).collect(),
        cwd: value["WorkingDir"].text().to_owned(),
        user: value["User"].text().to_owned(),
        ports: value["ExposedPorts"].as_object().into_iter().flatten().filter_map(port).collect(),
        labels: value["Labels"].as_object().into_iter().flatten().map(label).collect(),
    }
}

pub(super) async fn save(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    operand(&options, "image")?;
    let mut images = Vec::new();
    for name in &options.operands {
        let image = engine.find_or_error(name)?;
        let names = [own_name(name), container_api::reference(name)];
        let names = image.names.iter().filter(|known| names.contains(known)).cloned().collect();
        images.push((image, names));
    }
    let archive = match options.value("--format").unwrap_or("docker-archive") {
        "docker-archive" => engine.pack(&images),
        "oci-archive" => tar::pack(&super::oci::layout(&engine.entries(&images))),
        format @ ("docker-dir" | "oci-dir") => return fail(125, format!("the format {format} is not simulated")),
        _ => return fail(125, "format value must be one of docker-archive oci-archive oci-dir docker-dir"),
    };
    match options.value("-o --output") {
        Some(file) => {
            process.fs().write(&process.path(file), archive).map_err(|why| Failure(125, format!("{file}: {why}")))
        }
        None if process.stdout_is_terminal() => fail(125, "refusing to save to terminal. Use -o flag or redirect"),
        None => {
            process.print(archive).await;
            Ok(())
        }
    }
}

pub(super) async fn load(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let bytes = match options.value("-i --input") {
        Some(file) => process
            .fs()
            .read(&process.path(file))
            .map(|bytes| bytes.to_vec())
            .map_err(|why| Failure(125, format!("{file}: {why}")))?,
        None => process.stdin.read_to_end(64 << 20).await.unwrap_or_default(),
    };
    let Some(images) = engine.unpack(&bytes) else {
        return fail(
            125,
            "payload does not match any of the supported image formats:\n * oci\n * oci-archive\n * dir\n * docker-archive",
        );
    };
    for image in images {
        let (id, names) = (image.id.clone(), image.names.clone());
        {
            let mut state = engine.state.borrow_mut();
            state.images.retain(|known| known.id != id);
            state.images.push(image);
        }
        names.iter().for_each(|name| engine.tag(&id, name));
        process.print(format!("Loaded image: {}\n", names.first().unwrap_or(&id))).await;
    }
    Ok(())
}
