//! Compares the files that a folder of notes publishes with those that its commands open in the simulated shell.

#![forbid(unsafe_code)]

use calendar::micros::SECOND;
use machine_api::tips::LineState;
use notes_folder::{Folder, Role};
use protocol::files::{Bytes, Parcel, ParcelFile};
use protocol::{Input, Nodes, TerminalId};
use sim::Random;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use world::World;

const FOLDERS: [&str; 5] = ["", "one/", "one/k8s/", "two/", "two/k8s/"];
/// No note names these.
const DECOYS: [&str; 4] = ["diary.txt", "salary.csv", "photo.png", "terraform.tfstate"];
const MANIFEST: &str = "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {\"name\": \"a\"}}\n";

/// The files that a folder may have, in groups that only come whole.
const GROUPS: [&[(&str, &str)]; 9] = [
    &[("app.yaml", MANIFEST)],
    &[("map.json", MANIFEST)],
    &[("secret.yml", MANIFEST)],
    &[("password.txt", "a"), ("logo.png", "a")],
    &[("deploy.sh", "sed s/TAG/1/ app.yaml | kubectl apply --dry-run=client -f -\n"), ("app.yaml", MANIFEST)],
    &[("Dockerfile", "FROM nginx\nCOPY index.html /\nCOPY . .\n"), ("index.html", "a")],
    &[("chart/Chart.yaml", "{apiVersion: v2, name: a, version: 1.0.0}"), ("chart/templates/a.yaml", MANIFEST)],
    &[("chart/salary.csv", "a"), ("overlay/diary.txt", "a")],
    &[
        ("overlay/kustomization.yaml", "resources: [../base]"),
        ("base/kustomization.yaml", "resources: [a.yaml]"),
        ("base/a.yaml", MANIFEST),
    ],
];

/// Commands with `@` for a path, and the paths that they may get.
const COMMANDS: [(&str, &str); 11] = [
    (
        "kubectl apply --dry-run=client -f @",
        ". ./ k8s k8s/ one app.yaml secret.yml k8s/app.yaml two/map.json ../app.yaml",
    ),
    ("kubectl apply --dry-run=client -R -f @", ". k8s two"),
    ("kubectl create --dry-run=client --filename='@'", "app.yaml k8s/map.json"),
    ("cat @ | kubectl apply --dry-run=client -f -", "*.yaml k8s/*.yml */app.yaml"),
    ("for f in @; do kubectl apply --dry-run=client -f $f; done", "*.y*ml k8s/*.json"),
    ("kubectl create secret generic a --dry-run=client --from-file=@", "password.txt one/password.txt"),
    ("kubectl apply --dry-run=client -k @", "overlay one/overlay k8s ."),
    ("helm template a @", "./chart ./two/chart ./k8s ."),
    ("bash @", "deploy.sh"),
    ("docker build -t a @", ". k8s"),
    ("rm -i @ < /dev/null", "password.txt app.yaml"),
];

/// A folder of notes.
struct Drawn {
    name: String,
    /// By their paths in it.
    files: BTreeMap<String, String>,
    /// The lines that run its commands where their paths count from.
    lines: Vec<String>,
    /// The pictures that its notes show.
    shown: BTreeSet<String>,
}

fn pick<T: Copy>(random: &mut Random, all: &[T]) -> T {
    all[random.below(all.len() as u64) as usize]
}

impl Drawn {
    fn new(seed: u64) -> Self {
        let random = &mut Random::new(seed);
        let mut drawn =
            Self { name: format!("c{seed}"), files: BTreeMap::new(), lines: Vec::new(), shown: BTreeSet::new() };
        for folder in FOLDERS {
            drawn.files.extend(DECOYS.map(|name| (format!("{folder}{name}"), "private".to_owned())));
            for group in GROUPS {
                if random.below(2) == 0 {
                    drawn
                        .files
                        .extend(group.iter().map(|(name, text)| (format!("{folder}{name}"), (*text).to_owned())));
                }
            }
        }
        for number in 0..2 {
            drawn.add_note(number, random);
        }
        drawn
    }

    fn add_note(&mut self, number: usize, random: &mut Random) {
        let folder = pick(random, &FOLDERS);
        let mut text = "![a](https://example.org/photo.png) <!-- `cat diary.txt` -->\n\n".to_owned();
        if self.files.contains_key(&format!("{folder}logo.png")) {
            text += "![a](logo.png)\n\n";
            self.shown.insert(format!("{folder}logo.png"));
        }

        let mut here = folder.to_owned();
        for _ in 0..3 {
            if FOLDERS.contains(&format!("{here}k8s/").as_str()) && random.below(4) == 0 {
                text += "```sh\ncd k8s\n```\n\n";
                here += "k8s/";
            }
            let (command, paths) = pick(random, &COMMANDS);
            let path = pick(random, &paths.split(' ').collect::<Vec<_>>());
            let command = command.replace('@', path);
            text += &format!("```sh\n{command}\n```\n\n");

            let top = &self.name;
            let fallback = if path.contains('*') { String::new() } else { format!("[ -e {path} ] || cd ~/{top}; ") };
            self.lines.push(format!("cd ~/{top}/{here}; {fallback}{command}"));
        }
        self.files.insert(format!("{folder}{number}.md"), text);
    }

    fn write(&self, parent: &Path) {
        for (path, text) in &self.files {
            let file = parent.join(&self.name).join(path);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, text).unwrap();
        }
    }

    fn parcel(&self) -> Parcel {
        let file = |(path, text): (&String, &String)| ParcelFile {
            path: format!("{}/{path}", self.name),
            size: text.len() as u32,
            is_executable: false,
        };
        let contents: String = self.files.values().map(String::as_str).collect();
        Parcel { files: self.files.iter().map(file).collect(), gzip: Bytes(shell::gzip(contents.as_bytes()).into()) }
    }

    /// Runs some of its lines, and returns the paths of all its files that a command has opened so far.
    fn opened(&self, world: &mut World, is_chosen: impl Fn(&str) -> bool) -> BTreeSet<String> {
        for line in self.lines.iter().filter(|line| is_chosen(line)) {
            let before = world.typed_lines(0).last().map_or(0, |line| line.id);
            world.apply(&Input::Submit { terminal: TerminalId(0), text: line.clone() });
            let limit = world.now() + 120 * SECOND;
            while world.typed_lines(before).pop().is_none_or(|line| line.state == LineState::Running) {
                assert!(world.now() < limit, "{line} does not end");
                world.run_until(world.now() + SECOND / 10);
            }
        }
        let used = world.machine().used_files();
        used.iter().filter_map(|file| file.path.strip_prefix(&format!("{}/", self.name))).map(str::to_owned).collect()
    }
}

#[test]
fn a_folder_publishes_what_its_commands_open_and_names_the_manifests_that_they_lack() {
    let mut world = World::serving(1, Nodes::FEW, &machine::maker(), world::Kubernetes::kubeadm()).expect("a cluster");
    let parent = tempfile::tempdir().unwrap();
    let mut published_for_commands = 0;
    let mut faults = Vec::new();

    for seed in sample::seeds(40) {
        let drawn = Drawn::new(seed);
        drawn.write(parent.path());
        let edition = Folder::open(&parent.path().join(&drawn.name), Role::Published).unwrap().read().unwrap();
        let published: BTreeSet<&str> = edition.paths().iter().map(|path| &path[drawn.name.len() + 1..]).collect();
        let warnings = edition.warnings().join("\n");
        let story =
            format!("seed {seed}:\n{}\n{warnings}\n{}", drawn.lines.join("\n"), sample::how_to_repeat("publishes"));

        // A build opens its whole context, and Helm any folder.
        let opens_all = |line: &str| line.contains("docker") || line.contains("helm");
        world.apply(&Input::Files(drawn.parcel()));
        let opened_singly = drawn.opened(&mut world, |line| !opens_all(line));
        let opened = drawn.opened(&mut world, opens_all);

        for path in published.iter().filter(|path| !path.ends_with(".md") && !drawn.shown.contains(**path)) {
            if DECOYS.iter().any(|decoy| path.ends_with(decoy)) || !opened.contains(*path) {
                faults.push(format!("{path} is published without need in {story}"));
            }
            published_for_commands += 1;
        }
        for path in opened_singly.iter().filter(|path| drawn.files[*path] == MANIFEST) {
            let is_named = warnings.contains(&format!("\"{}/{path}\"", drawn.name));
            if !published.contains(path.as_str()) && !is_named {
                faults.push(format!("{path} is missing in {story}"));
            }
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n\n"));
    assert!(published_for_commands > 0);
}
