//! Podman's images and named volumes on stored disks. Its containers are not stored.

use super::config::Config;
use super::engine::Engine;
use super::image::{Image, Layer};
use crate::containers::{files, volumes};
use crate::records;
use protocol::disks::{FileRecord, ImageLayer, ImageSettings, Owner};

pub(super) fn capture(engine: &Engine) -> Vec<(Owner, Vec<FileRecord>)> {
    let state = engine.state.borrow();
    let local = state.images.iter().map(|image| (None, image));
    let pushed = state.public.iter().map(|(name, image)| (Some(name.clone()), image));
    let mut file_systems = Vec::new();

    for (pushed_as, image) in local.chain(pushed) {
        let initial = files::of_image(&image.base, &engine.setup, engine.code).files().snapshot();
        let files = records::capture(&image.os.files(), Some(&initial));
        file_systems.push((Owner::Image(Box::new(settings(image.clone(), pushed_as))), files));
    }
    for (name, volume) in state.volumes.iter() {
        file_systems.push((Owner::PodmanVolume(name.clone()), records::capture(volume, None)));
    }
    file_systems
}

pub(super) fn restore(engine: &Engine, owner: Owner, records: Vec<FileRecord>) {
    match owner {
        Owner::Image(settings) => restore_image(engine, *settings, records),
        Owner::PodmanVolume(name) => {
            let volume = volumes::empty();
            records::restore(&volume, None, records);
            engine.state.borrow_mut().volumes.insert(name, volume);
        }
        Owner::Machine { .. } | Owner::Base | Owner::Volume(_) => {}
    }
}

fn settings(image: Image, pushed_as: Option<String>) -> ImageSettings {
    let Image { id, names, base, config, layers, created, os: _ } = image;
    let Config { entry, command, env, cwd, user, ports, labels } = config;
    let layers =
        layers.into_iter().map(|Layer { id, size, by, created }| ImageLayer { id, size, by, created }).collect();
    ImageSettings { pushed_as, id, names, base, created, layers, entry, command, env, cwd, user, ports, labels }
}

fn restore_image(engine: &Engine, settings: ImageSettings, records: Vec<FileRecord>) {
    let ImageSettings { pushed_as, id, names, base, created, layers, entry, command, env, cwd, user, ports, labels } =
        settings;
    let config = Config { entry, command, env, cwd, user, ports, labels };
    let layers =
        layers.into_iter().map(|ImageLayer { id, size, by, created }| Layer { id, size, by, created }).collect();

    let os = files::of_image(&base, &engine.setup, engine.code);
    records::restore(&os.files(), Some(&os.files().snapshot()), records);

    let image = Image { id, names, base, config, layers, created, os };
    let mut state = engine.state.borrow_mut();
    match pushed_as {
        Some(name) => drop(state.public.insert(name, image)),
        None => state.images.push(image),
    }
}
