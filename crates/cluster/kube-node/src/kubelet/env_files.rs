//! Variables from a file in an `emptyDir`, which an init container has written (`fileKeyRef`; `pkg/kubelet/util/env`).

use super::actor::Kubelet;
use super::worker::Stage;
use json::Value;
use kube_runtime::Msg;
use kube_runtime::client::Out;
use kube_runtime::host::HostMsg;
use sim::Time;

/// The files of a pod.
#[derive(Clone, Debug, Default)]
pub(super) struct EnvFiles {
    /// The name of the volume, and the path in it.
    places: Vec<(String, String)>,
    contents: Vec<Option<String>>,
    /// Whether they were read in the current sync.
    pub(super) are_fresh: bool,
}

fn references(container: &Value) -> impl Iterator<Item = &Value> {
    let variables = container["env"].items().iter();
    variables.map(|variable| &variable["valueFrom"]["fileKeyRef"]).filter(|reference| reference.is_object())
}

fn place(reference: &Value) -> (String, String) {
    let text = |field: &str| reference[field].text().to_owned();
    (text("volumeName"), text("path"))
}

/// The value of a key in lines such as `KEY='value'`. `Err` if a line before it has another form.
fn find(mut text: &str, key: &str) -> Result<Option<String>, ()> {
    loop {
        text = text.trim_start();
        if text.is_empty() {
            return Ok(None);
        }
        if !text.starts_with('#') {
            let (name, rest) = text.split_once("='").filter(|(name, _)| !name.contains(['=', '\n'])).ok_or(())?;
            let (value, rest) = rest.split_once('\'').ok_or(())?;
            if name == key {
                return Ok(Some(value.to_owned()));
            }
            text = rest;
        }
        text = text.split_once('\n').map_or("", |(_, rest)| rest);
    }
}

impl EnvFiles {
    /// The value for a reference; `None` if it is optional and missing.
    ///
    /// # Errors
    /// Why the container cannot be created.
    pub(super) fn value(&self, reference: &Value) -> Result<Option<String>, String> {
        let (place, key) = (place(reference), reference["key"].text());
        let content = self.places.iter().zip(&self.contents).find(|(known, _)| **known == place);
        let is_optional = reference["optional"] == true;
        match content.and_then(|(_, content)| content.as_deref()).map(|text| find(text, key)) {
            Some(Ok(Some(value))) => Ok(Some(value)),
            Some(Ok(None)) | None if is_optional => Ok(None),
            Some(Ok(None)) => Err(format!("environment variable key {key:?} not found in file {:?}", place.1)),
            Some(Err(())) | None => Err("couldn't parse env file".to_owned()),
        }
    }
}

impl Kubelet {
    /// Has the host read the pod's files if a container needs one. Returns whether the pod has to wait for that.
    pub(super) fn read_env_files(&mut self, uid: &str, name: &str, out: &mut Out) -> bool {
        let (Some(host), Some(worker)) = (self.config.host, self.workers.get_mut(uid)) else { return false };
        let needs_one = worker.container(name).is_some_and(|container| references(container).next().is_some());
        if !needs_one || worker.env_files.as_ref().is_some_and(|files| files.are_fresh) {
            return false;
        }
        let containers = worker.pod.list("/spec/initContainers").iter().chain(worker.pod.list("/spec/containers"));
        let files: Vec<(String, String)> = containers.flat_map(references).map(place).collect();
        worker.env_files.get_or_insert_default().places.clone_from(&files);
        worker.stage = Stage::CheckingPaths;
        out.send(host, Msg::from(HostMsg::ReadFiles { uid: uid.to_owned(), files }));
        true
    }

    /// Continues with a pod after its files were read.
    pub(super) fn env_files_read(&mut self, now: Time, uid: &str, contents: &[Option<String>], out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid).filter(|worker| worker.stage == Stage::CheckingPaths) else {
            return;
        };
        let files = worker.env_files.get_or_insert_default();
        (files.contents, files.are_fresh) = (contents.to_vec(), true);
        worker.stage = Stage::Idle;
        self.start_containers(now, uid, out);
    }

    /// Why a container cannot get its variables from these files, if it cannot.
    pub(super) fn env_file_error(&self, uid: &str, container: &Value) -> Option<String> {
        let files = self.workers.get(uid)?.env_files.as_ref()?;
        references(container).find_map(|reference| files.value(reference).err())
    }
}
