//! Compares the files of a node with those that the packages and kubeadm have written. A setting that is new, changed
//! or gone gives a notice, unless it is marked as simulated or inert.

use crate::marks::{Mark, Marks, not_simulated};
use crate::settings::{SETTINGS, of_command_line, of_settings};
use crate::spelling::{is_alike, misspelt};
use certificate::{Certificate, Usage};
use json::Value;
use kube_runtime::network_plugins::NetworkPlugin;
use machine_api::{Disk, Unit};

/// The most notices for one file.
const MOST: usize = 3;
const UNCHANGED: &str = "Your change has no effect.";

/// Names with their values.
type Settings = Vec<(String, String)>;

/// Text files by path.
struct Texts<'a>(Vec<(&'a str, &'a str)>);

impl Disk for Texts<'_> {
    fn read(&self, path: &str) -> Option<String> {
        self.0.iter().find(|(known, _)| *known == path).map(|(_, text)| (*text).to_owned())
    }

    fn list(&self, directory: &str) -> Vec<String> {
        self.0
            .iter()
            .filter_map(|(path, _)| Some(path.strip_prefix(directory)?.strip_prefix('/')?.to_owned()))
            .collect()
    }
}

/// The notices for the files of a node. `original` are those of a node that kubeadm has set up.
pub fn of_node(files: &[(String, Vec<u8>)], original: &[(String, String)]) -> Vec<String> {
    let now =
        Texts(files.iter().filter_map(|(path, content)| Some((&**path, str::from_utf8(content).ok()?))).collect());
    let before = Texts(original.iter().map(|(path, text)| (&**path, &**text)).collect());
    let mut found = Vec::new();
    for name in ["kubelet.service", "containerd.service"] {
        let [old, unit] = [&before, &now].map(|disk| Unit::load(disk, name).unwrap_or_default());
        // Without its package, a unit is gone as a whole. A redirection empties a file before it writes it.
        if now.read(&unit.path).is_some_and(|text| !text.is_empty()) {
            found.extend(compare(name, &old.settings, &unit.settings));
        }
        found.extend(of_command_line(&unit.command.iter().map(String::as_str).collect::<Vec<_>>()));
        let config = container_api::flag(&unit.command, "config").and_then(|path| now.read(path));
        found.extend(config.iter().flat_map(|text| of_settings(text)));
    }
    let network = |disk: &Texts| {
        let (_, text) = disk
            .0
            .iter()
            .find(|(path, _)| path.starts_with("/etc/cni/net.d/"))
            .filter(|(path, _)| !NetworkPlugin::installs(path))?;
        Some(flat(&json::from_str(text).ok()?))
    };
    if let (Some(old), Some(new)) = (network(&before), network(&now)) {
        found.extend(compare("CNI", &old, &new));
        found
            .extend(new.iter().all(|(name, _)| name != "cniVersion").then(|| removal("the setting cniVersion of CNI")));
    }
    for name in ["controller-manager", "kubelet", "scheduler"] {
        found.extend(now.read(&format!("/etc/kubernetes/{name}.conf")).iter().flat_map(|text| of_kubeconfig(text)));
    }
    found.extend(of_certificates(&now));
    found
}

/// The notices for the kubeconfig of a component.
pub(crate) fn of_kubeconfig(text: &str) -> Vec<String> {
    yaml::documents(text).iter().flatten().flat_map(|file| compare("kubeconfig", &[], &flat(file))).collect()
}

/// The notice for a certificate of the front proxy that a real extension server would refuse.
fn of_certificates(disk: &Texts) -> Option<String> {
    let read =
        |name: &str| Some(Certificate::read_all(disk.read(&format!("/etc/kubernetes/pki/{name}.crt"))?.as_bytes()));
    let roots = read("front-proxy-ca").filter(|all| !all.is_empty())?;
    let text = "Kubarium does not simulate the connections that use front-proxy-client.crt: they work, although \
        front-proxy-ca.crt has not issued it for a client.";
    read("front-proxy-client")?.first()?.check_issuer(&roots, Usage::Client).err().map(|_| text.to_owned())
}

/// All keys of a document at any depth. Only those without keys inside have a value.
pub(crate) fn flat(value: &Value) -> Settings {
    let mut all: Settings = value.items().iter().flat_map(flat).collect();
    for (name, value) in value.as_object().into_iter().flatten() {
        let inside = flat(value);
        all.push((name.to_string(), if inside.is_empty() { value.to_string() } else { String::new() }));
        all.extend(inside);
    }
    all
}

/// The notices for the differences between two versions of a file.
pub(crate) fn compare(subject: &str, before: &[(String, String)], now: &[(String, String)]) -> Vec<String> {
    let Some(marks) = SETTINGS.iter().find(|marks| marks.subject == subject) else { return Vec::new() };
    let has = |all: &[(String, String)], name: &str| all.iter().any(|(known, _)| known == name);
    let known =
        before.iter().map(|(name, _)| &**name).chain([marks.simulated, marks.inert]).collect::<Vec<_>>().join(" ");
    let changed = now.iter().filter(|setting| !before.contains(setting) && !is_covered(marks, &setting.0));
    let changed = changed.map(|(name, _)| {
        let what = match has(before, name) {
            true => "a change of the setting",
            false if known.split(' ').any(|known| is_alike(known, name)) => return misspelt(subject, name, &known),
            false => "the setting",
        };
        not_simulated(&format!("{what} {name} of {subject}"), UNCHANGED)
    });
    let gone = before.iter().filter(|(name, _)| !has(now, name) && !is_covered(marks, name));
    changed.chain(gone.map(|(name, _)| removal(&format!("the setting {name} of {subject}")))).take(MOST).collect()
}

pub(crate) fn is_covered(marks: &Marks, name: &str) -> bool {
    matches!(marks.of(name), Mark::Simulated | Mark::Inert)
}

/// The notice for something that is gone.
pub(crate) fn removal(what: &str) -> String {
    not_simulated(&format!("the removal of {what}"), UNCHANGED)
}
