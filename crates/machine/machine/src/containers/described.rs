//! Finds the description of an image: in your files on the console's machine, or else among the built-in ones.

use crate::podman::Published;
use container_api::Missing;
use images::description::{self, Description, Mistake};
use images::dockerfile::{self, Step};
use shell::{Files, Kind, Notices, Os, path};
use std::collections::VecDeque;

/// The folders that are searched, and how many levels of folders below them.
const ROOTS: [&str; 2] = [machine_api::HOME, "/etc/kubarium"];
const DEPTH: usize = 3;
/// The most files that are read.
const FILES_MAX: usize = 16;

/// The description of an image, or why the image does not exist; `None` if nothing describes it.
pub(super) fn find(image: &str, console: &Files, notices: &Notices) -> Option<Result<Description, Missing>> {
    if !container_api::find(image).is_unknown() {
        return None;
    }
    let mut own = Vec::new();
    for (index, file) in own_files(console).iter().enumerate().take(FILES_MAX + 1) {
        let too_many = || Mistake { line: 1, text: format!("there are more than {FILES_MAX} files with descriptions") };
        match if index < FILES_MAX { read(console, file) } else { Err(too_many()) } {
            Ok(all) => own.extend(all),
            Err(Mistake { line, text }) => {
                notices.give(0, format!("{file}:{line}: {text}. Kubarium ignores this file."))
            }
        }
    }
    Some(description::find(own.iter().chain(description::built_in()), image)?.cloned())
}

/// The files with descriptions, those nearest to the roots first. It follows no links.
fn own_files(console: &Files) -> Vec<String> {
    let (mut found, mut folders) = (Vec::new(), VecDeque::from(ROOTS.map(|root| (root.to_owned(), 0))));
    while let Some((folder, depth)) = folders.pop_front() {
        for (name, about) in console.list(&folder).unwrap_or_default() {
            match about.kind {
                Kind::Dir if depth < DEPTH && !name.starts_with('.') => {
                    folders.push_back((path::join(&folder, &name), depth + 1))
                }
                Kind::File if name.ends_with(".images") => found.push(path::join(&folder, &name)),
                _ => {}
            }
        }
    }
    found
}

fn read(console: &Files, file: &str) -> Result<Vec<Description>, Mistake> {
    let text = |file: &str, line| match console.read(file) {
        Ok(bytes) if bytes.len() <= description::SIZE_MAX => Ok(String::from_utf8_lossy(&bytes).into_owned()),
        Ok(_) => Err(Mistake { line, text: format!("{file} is larger than {} KiB", description::SIZE_MAX >> 10) }),
        Err(why) => Err(Mistake { line, text: format!("cannot read {file}: {why}") }),
    };
    let mut all = description::parse(&text(file, 1)?)?;
    for one in &mut all {
        if let Some((name, line)) = one.dockerfile.clone() {
            let steps = dockerfile::steps(&text(&path::resolve(path::parent(file), &name), line)?);
            complete(one, &steps.map_err(|text| Mistake { line, text })?);
        }
    }
    Ok(all)
}

/// Takes what a description leaves out from the last stage of a Dockerfile.
fn complete(description: &mut Description, steps: &[Step]) {
    let config = super::podman::config_of(steps);
    if description.entrypoint.is_empty() && description.command.is_empty() && !description.has_script() {
        (description.entrypoint, description.command) = (config.entry, config.command);
    }
    if description.workdir.is_empty() {
        description.workdir = config.cwd;
    }
    if !config.ports.is_empty() {
        description.traits.ports.get_or_insert(config.ports);
    }
    description.env.splice(..0, config.env);
}

/// Makes the image of a description. `machine_of` creates a machine with the files of its base.
pub(super) fn build(
    description: Description,
    image: &str,
    notices: &Notices,
    machine_of: impl FnOnce(&str) -> Os,
) -> Published {
    let base = description.base(image).to_owned();
    let (os, (entry, args)) = (machine_of(&base), description.words(image));
    description.install(image, &os.files());
    if let Some(text) = &description.notice {
        notices.give(0, format!("The description of {} says: {text}", container_api::repository(image)));
    }
    let ports = description.traits.ports.unwrap_or_default();
    Published { os, base, entry, args, env: description.env, cwd: description.workdir, ports }
}
