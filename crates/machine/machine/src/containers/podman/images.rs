//! The commands for images.

use super::archive::config_json;
use super::engine::{Engine, Phase};
use super::image::{self, Image, Layer, digest, own_name};
use super::{Failure, fail, formatted, operand, table};
use calendar::rfc3339;
use json::{Value, json};
use shell::Process;
use shell::options::Options;

impl Engine {
    /// Finds an image by one of its names or a prefix of its ID.
    pub(super) fn find(&self, name: &str) -> Option<Image> {
        let names = [own_name(name), container_api::reference(name)];
        let state = self.state.borrow();
        let by_name = state.images.iter().find(|image| names.iter().any(|name| image.names.contains(name)));
        let is_id = name.len() >= 3 && name.bytes().all(|byte| byte.is_ascii_hexdigit());
        let by_id = || state.images.iter().find(|image| is_id && image.id.starts_with(name));
        by_name.or_else(by_id).cloned()
    }

    /// Finds an image, or returns podman's error.
    pub(super) fn find_or_error(&self, name: &str) -> Result<Image, Failure> {
        self.find(name).ok_or_else(|| Failure(125, format!("{name}: image not known")))
    }

    /// Adds a name to an image, and removes it from any other image.
    pub(super) fn tag(&self, id: &str, name: &str) {
        for image in &mut self.state.borrow_mut().images {
            image.names.retain(|known| known != name);
            if image.id == id {
                image.names.push(name.to_owned());
            }
        }
    }
}

/// The name and the tag of an image, or `<none>`.
fn split(name: &str) -> (&str, &str) {
    name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).unwrap_or(("<none>", "<none>"))
}

pub(super) async fn list(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let (shows_all, wanted) = (options.has("-a --all"), options.operands.first());
    let mut images = engine.state.borrow().images.clone();
    images.sort_by_key(|image| std::cmp::Reverse(image.created));
    let mut rows = Vec::new();
    for image in &images {
        let unnamed = [image.id.clone()];
        let names = if image.names.is_empty() { &unnamed[..] } else { &image.names[..] };
        // Intermediate images are only shown with `--all`.
        if image.names.is_empty() && !shows_all {
            continue;
        }
        for name in names {
            let (repository, tag) = split(name);
            if wanted.is_some_and(|wanted| !name.contains(wanted.as_str())) {
                continue;
            }
            rows.push(json!({ "Repository": repository, "Tag": tag, "ID": &image.id[..12], "Id": &image.id[..12],
                "Created": format!("{} ago", go_compat::humanize_duration(engine.now() - image.created)), "Size": image::size(image.size()) }));
        }
    }
    let cell = |row: &Value, name: &str| row[name].text().to_owned();
    let text: String = if options.has("-q --quiet") {
        rows.iter().map(|row| cell(row, "ID") + "\n").collect()
    } else if let Some(format) = options.value("--format") {
        let format = format.trim_start_matches("table ");
        formatted("images", format, &rows)?
    } else {
        let head = ["REPOSITORY", "TAG", "IMAGE ID", "CREATED", "SIZE"].map(str::to_owned).to_vec();
        let cells = |row: &Value| ["Repository", "Tag", "ID", "Created", "Size"].map(|name| cell(row, name)).to_vec();
        table(&std::iter::once(head).chain(rows.iter().map(cells)).collect::<Vec<_>>())
    };
    process.print(text).await;
    Ok(())
}

pub(super) async fn tree(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let image = engine.find_or_error(operand(&options, "image")?)?;
    let size = |bytes: u64| image::size(bytes).replace(' ', "");
    let mut text = format!(
        "Image ID: {}\nTags:     [{}]\nSize:     {}\nImage Layers\n",
        &image.id[..12],
        image.names.join(" "),
        size(image.size())
    );
    let layers: Vec<&Layer> = image.layers.iter().filter(|layer| layer.size > 0).collect();
    for (at, layer) in layers.iter().enumerate() {
        let is_last = at + 1 == layers.len();
        let (branch, top) = if is_last {
            ("└──", format!(" Top Layer of: [{}]", image.names.join(" ")))
        } else {
            ("├──", String::new())
        };
        text += &format!("{branch} ID: {} Size: {:>7}{top}\n", &layer.id[..12], size(layer.size));
    }
    process.print(text).await;
    Ok(())
}

pub(super) async fn history(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let image = engine.find_or_error(operand(&options, "image")?)?;
    let mut rows = vec![["ID", "CREATED", "CREATED BY", "SIZE", "COMMENT"].map(str::to_owned).to_vec()];
    for (at, layer) in image.layers.iter().enumerate().rev() {
        let id = if at + 1 == image.layers.len() { &image.id[..12] } else { "<missing>" };
        let by = match layer.by.char_indices().nth(45) {
            Some((end, _)) if !options.has("--no-trunc") => format!("{}...", &layer.by[..end]),
            _ => layer.by.clone(),
        };
        let created = format!("{} ago", go_compat::humanize_duration(engine.now() - layer.created));
        let comment = if at == 1 { format!("FROM {}", image.base) } else { String::new() };
        rows.push(vec![id.to_owned(), created, by, image::size(layer.size), comment]);
    }
    process.print(table(&rows)).await;
    Ok(())
}

pub(super) fn tag(engine: &Engine, args: &[String]) -> Result<(), Failure> {
    let Some((source, names)) = args.split_first().filter(|(_, names)| !names.is_empty()) else {
        return fail(125, "requires at least 2 arg(s), only received 1");
    };
    let image = engine.find_or_error(source)?;
    names.iter().for_each(|name| engine.tag(&image.id, &own_name(name)));
    Ok(())
}

pub(super) async fn remove(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let is_forced = options.has("-f --force");
    let all: Vec<String> = match options.has("-a --all") {
        true => engine.state.borrow().images.iter().map(|image| image.id.clone()).collect(),
        false => options.operands.clone(),
    };
    if all.is_empty() && !options.has("-a --all") {
        operand(&options, "image")?;
    }
    for name in &all {
        let image = engine.find_or_error(name)?;
        let named = own_name(name);
        let tag = [named, container_api::reference(name)].into_iter().find(|name| image.names.contains(name));
        let goes = tag.is_none() || image.names.len() == 1;
        let user = engine
            .state
            .borrow()
            .records
            .iter()
            .find(|record| record.image.1 == image.id)
            .map(|record| record.id.clone());
        if let Some(user) = user.filter(|_| goes) {
            if !is_forced {
                let words =
                    "image is in use by a container: consider listing external containers and force-removing image";
                return fail(2, format!("image used by {user}: {words}"));
            }
            engine.remove(&user);
        }
        let untagged: Vec<String> = if goes { image.names.clone() } else { tag.into_iter().collect() };
        let mut text: String = untagged.iter().map(|name| format!("Untagged: {name}\n")).collect();
        {
            let mut state = engine.state.borrow_mut();
            state.images.iter_mut().for_each(|image| image.names.retain(|name| !untagged.contains(name)));
            if goes {
                state.images.retain(|one| one.id != image.id);
                // Intermediate images that no other image uses are also removed.
                let kept: Vec<Vec<String>> = state
                    .images
                    .iter()
                    .filter(|image| !image.names.is_empty())
                    .map(|image| image.layers.iter().map(|layer| layer.id.clone()).collect())
                    .collect();
                let is_used = |image: &Image| {
                    kept.iter().any(|layers| image.layers.last().is_some_and(|last| layers.contains(&last.id)))
                };
                state.images.retain(|image| !image.names.is_empty() || is_used(image));
                text += &format!("Deleted: {}\n", image.id);
            }
        }
        process.print(text).await;
    }
    Ok(())
}

pub(super) async fn commit(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let name = operand(&options, "container")?;
    let found = engine.with(name, |record| (record.image.1.clone(), record.inner.as_image()));
    let Some((image, os)) = found else {
        return fail(125, format!("no container with name or ID \"{name}\" found: no such container"));
    };
    let old = engine.find_or_error(&image)?;
    let size = os.files().with(|files| files.used()).saturating_sub(old.os.files().with(|files| files.used())) + 3_072;
    let id = engine.new_id();
    let mut new = Image { id: id.clone(), names: Vec::new(), os, created: engine.now(), ..old };
    new.layers.push(Layer { id: digest(&[id.as_bytes()]), size, by: "/bin/sh".to_owned(), created: engine.now() });
    engine.state.borrow_mut().images.push(new);
    options.operands.iter().skip(1).for_each(|name| engine.tag(&id, &own_name(name)));
    process.print(format!("{id}\n")).await;
    Ok(())
}

pub(super) async fn inspect(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    operand(&options, "name or ID")?;
    let mut found = Vec::new();
    for name in &options.operands {
        let container = engine.with(name, |record| {
            let spec = &record.inner.spec;
            let (status, code, started) = match record.phase {
                Phase::Created => ("created", 0, 0),
                Phase::Running { since } => ("running", 0, since),
                Phase::Exited { code, at } => ("exited", code, at),
            };
            let ports: json::Map = record.ports.iter().map(|(outside, inside)| (format!("{inside}/tcp"), json!([{ "HostIp": "0.0.0.0", "HostPort": outside.to_string() }]))).collect();
            json!({ "Id": record.id, "Name": record.name, "Created": rfc3339::seconds(record.created), "Path": spec.args.first(),
                "Args": spec.args.get(1..), "Image": record.image.1, "ImageName": record.image.0,
                "State": { "Status": status, "Running": status == "running", "ExitCode": code, "StartedAt": rfc3339::seconds(started) },
                "Config": { "Hostname": spec.hostname, "Cmd": spec.args, "WorkingDir": spec.cwd,
                    "Env": spec.env.iter().map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>() },
                "Mounts": spec.mounts.iter().map(|mount| json!({ "Destination": mount.path, "RW": !mount.read_only })).collect::<Vec<_>>(),
                "NetworkSettings": { "IPAddress": spec.ip, "Ports": ports } })
        });
        found.push(match container {
            Some(container) => container,
            None => {
                let Some(image) = engine.find(name) else { return fail(125, format!("no such object: \"{name}\"")) };
                json!({ "Id": image.id, "RepoTags": image.names, "Created": rfc3339::seconds(image.created), "Architecture": "amd64",
                    "Os": "linux", "Size": image.size(), "Config": config_json(&image.config),
                    "RootFS": { "Type": "layers", "Layers": image.layers.iter().map(|layer| format!("sha256:{}", layer.id)).collect::<Vec<_>>() } })
            }
        });
    }
    let text = match options.value("-f --format") {
        Some(format) => formatted("inspect", format, &found)?,
        None => Value::from(found).to_pretty_text().replace("  ", "     ") + "\n",
    };
    process.print(text).await;
    Ok(())
}
