//! Reads the `index.json` of a Killercoda or Katacoda scenario. The format is that of the repositories
//! `killercoda/scenario-examples` and `katacoda/scenario-examples`.

use crate::folder::{Files, Mistake, resolve};
use crate::names::replace_words;
use crate::render::render;
use crate::scenario::{INDEX, STEPS_MAX, Scenario, Script, Step, WORLD};
use crate::scripts::{self, quoted};
use lesson::output::{fits, line_fits};
use protocol::{Nodes, Preparation};
use serde_json::Value;

/// The most bytes of all assets. They are typed into a terminal.
const ASSETS_MAX: usize = 2 << 20;

/// What scenarios expect of a cluster: pods on the control plane node, the short name `k`, and Katacoda's script that
/// waits for the nodes.
const CLUSTER: &str = r#"kubectl taint node controlplane node-role.kubernetes.io/control-plane-
mkdir -p /usr/local/bin
printf '#!/bin/sh\nexec kubectl "$@"\n' > /usr/local/bin/k
printf '#!/bin/sh\nkubectl wait --for=condition=Ready nodes --all\n' > /usr/local/bin/launch.sh
chmod +x /usr/local/bin/k /usr/local/bin/launch.sh"#;

/// The addresses of Killercoda's two nodes.
const ADDRESSES: [&str; 2] = ["172.30.1.2", "172.30.2.2"];

/// What follows the command that runs a check. A learner does not see its errors, and would look for a mistake of their own.
const EXCUSES: &str = r#" 2> /tmp/.errors
code=$?
cat /tmp/.errors >&2
test $code = 124 && echo "The check has not ended after 55 seconds."
sed -n 's/.*: \(.*\): command not found/This check needs the program \1, which is missing here./p' /tmp/.errors | sort -u
exit $code"#;

struct Reader<'a, 'b> {
    index: &'a str,
    files: &'a mut Files<'b>,
    has_replaced_addresses: bool,
}

pub(crate) fn read(scenario: &mut Scenario, index: &str, files: &mut Files) -> Result<(), Mistake> {
    let root: Value = serde_json::from_str(index)
        .map_err(|error| Mistake::new(INDEX, error.line().max(1), format!("this is not JSON: {error}")))?;
    let (mut reader, details) = (Reader { index, files, has_replaced_addresses: false }, &root["details"]);
    scenario.title = reader.text(&root, "title")?.unwrap_or("Scenario").to_owned();
    let steps = reader.list(details, "steps")?;
    if steps.len() > STEPS_MAX {
        return Err(reader.mistake("steps", format!("a lab can have {STEPS_MAX} steps")));
    }
    let numbered = (1..).zip(steps).map(|(number, step)| (step, format!("Step {number}")));
    let all = [(&details["intro"], scenario.title.clone())].into_iter().chain(numbered);
    for (step, title) in all.chain([(&details["finish"], "Finish".to_owned())]).filter(|(step, _)| !step.is_null()) {
        scenario.steps.push(reader.step(step, &title)?);
    }
    let first = scenario
        .steps
        .first_mut()
        .ok_or_else(|| reader.mistake("details", "`details` has no `intro` and no `steps`"))?;
    first.setup.splice(..0, reader.assets(&details["assets"])?);
    if reader.has_replaced_addresses {
        let text =
            "The nodes have other addresses than at Killercoda, so the texts and scripts use those of this cluster.";
        scenario.notices.push(text.to_owned());
    }
    let image = reader.text(&root["backend"], "imageid")?.unwrap_or("ubuntu");
    choose_world(scenario, image).map_err(|what| reader.mistake(image, what))
}

fn choose_world(scenario: &mut Scenario, image: &str) -> Result<(), &'static str> {
    let has = |parts: &[&str]| parts.iter().any(|part| image.contains(part));
    let instead = |what| format!("This scenario asks for the environment “{image}”, and gets {what} instead.");
    if !has(&["kubernetes", "minikube"]) {
        scenario.world = Some(lesson::shared::world(WORLD, Nodes::plain("ubuntu")?));
        scenario.notices.push(instead("a simulated Debian machine with few programs"));
        return Ok(());
    }
    let mut world = lesson::shared::world(WORLD, Nodes::killercoda(u16::from(!has(&["1node", "minikube"]))));
    world.steps.extend([CLUSTER, protocol::add_ons::STORAGE].map(|script| Preparation::Script(script.to_owned())));
    scenario.world = Some(world);
    scenario.notices.extend((!has(&["kubeadm"])).then(|| instead("a running cluster from kubeadm")));
    Ok(())
}

/// Whether a path fits a pattern, in which `*` stands for a part of a name, and `**` for any folders.
fn matches(pattern: &str, path: &str) -> bool {
    // With a line for each name, the rules are those of `…` in an output.
    let [pattern, path] = [&pattern.replace("**", "…"), path].map(|text| text.replace('/', "\n"));
    fits(&pattern, &path, &|pattern, name| line_fits(&pattern.replace('*', "…"), name))
}

/// An asset keeps its folders only if a pattern has found it.
fn below_target<'a>(pattern: &str, path: &'a str) -> &'a str {
    let rest = if pattern.contains('*') { path.split_once('/') } else { path.rsplit_once('/') };
    rest.map_or(path, |(_, rest)| rest)
}

impl Reader<'_, '_> {
    /// The first line with this key or value.
    fn line(&self, word: &str) -> usize {
        let word = format!("\"{word}\"");
        self.index.lines().position(|line| line.contains(&word)).map_or(1, |at| at + 1)
    }

    fn mistake(&self, word: &str, what: impl Into<String>) -> Mistake {
        Mistake::new(INDEX, self.line(word), what)
    }

    fn text<'v>(&self, object: &'v Value, key: &str) -> Result<Option<&'v str>, Mistake> {
        match &object[key] {
            Value::Null => Ok(None),
            Value::String(text) => Ok(Some(text.as_str()).filter(|text| !text.is_empty())),
            _ => {
                let is_wrong = |line: &str| {
                    line.split(&format!("\"{key}\""))
                        .skip(1)
                        .any(|rest| !rest.trim_start_matches([' ', ':']).starts_with('"'))
                };
                let line = self.index.lines().position(is_wrong).map_or(1, |at| at + 1);
                Err(Mistake::new(INDEX, line, format!("`{key}` has to be a text in quotes")))
            }
        }
    }

    fn list<'v>(&self, object: &'v Value, key: &str) -> Result<&'v [Value], Mistake> {
        match &object[key] {
            Value::Null => Ok(&[]),
            Value::Array(items) if items.iter().all(Value::is_object) => Ok(items),
            _ => Err(self.mistake(key, format!("`{key}` has to be a list of objects"))),
        }
    }

    /// The path and the text of the file that one of these keys names.
    fn file(&mut self, step: &Value, keys: &[&str]) -> Result<Option<(String, String)>, Mistake> {
        let Some(name) = keys.iter().find_map(|key| self.text(step, key).transpose()).transpose()? else {
            return Ok(None);
        };
        let read = resolve(INDEX, name).and_then(|path| Ok((path.clone(), self.files.text(&path)?)));
        let (path, text) = read.map_err(|what| self.mistake(name, what))?;
        let ours =
            replace_words(&text, &mut |word| Some(Nodes::address(ADDRESSES.iter().position(|it| *it == word)? as u32)));
        self.has_replaced_addresses |= ours != text;
        Ok(Some((path, ours)))
    }

    fn step(&mut self, given: &Value, title: &str) -> Result<Step, Mistake> {
        let mut step = Step { title: self.text(given, "title")?.unwrap_or(title).to_owned(), ..Step::default() };
        let running =
            |(file, text): (String, String)| Script { text: scripts::running("bash", &file, &text), file, line: 1 };
        // The second keys are Katacoda's.
        if let Some((file, text)) = self.file(given, &["foreground", "code"])? {
            let path = scripts::path_of(&file);
            step.setup.push(Script { file: file.clone(), line: 1, text: scripts::writing(&path, &text) });
            // Its variables and its folder stay, but the reader's first mistake must not end the shell.
            let reset = if text.contains("set -") { "; set +eux" } else { "" };
            step.foreground = Some(Script { file, line: 1, text: format!("source {}{reset}", quoted(&path)) });
        }
        step.setup.extend(self.file(given, &["background", "courseData"])?.map(running));
        step.check = self.file(given, &["verify"])?.map(|(file, text)| Script {
            text: scripts::running("timeout 55 bash", &file, &text) + EXCUSES,
            file,
            line: 1,
        });
        if let Some((file, text)) = self.file(given, &["text"])? {
            step.file = file;
            render(&mut step, &text, 1, self.files)?;
        }
        Ok(step)
    }

    /// The script that copies the assets to their machines.
    fn assets(&mut self, hosts: &Value) -> Result<Option<Script>, Mistake> {
        let (mut lines, mut size) = (Vec::new(), 0);
        for host in hosts.as_object().into_iter().flat_map(|hosts| hosts.keys()) {
            for asset in self.list(hosts, host)? {
                let given = self.text(asset, "file")?.zip(self.text(asset, "target")?);
                let (pattern, target) =
                    given.ok_or_else(|| self.mistake(host, "an asset needs `file` and `target`"))?;
                for path in self.matching(pattern).map_err(|what| self.mistake(pattern, what))? {
                    let bytes = self.files.bytes(&path).map_err(|what| self.mistake(pattern, what))?;
                    size += bytes.len();
                    if size > ASSETS_MAX {
                        return Err(
                            self.mistake(pattern, format!("the assets are larger than {} MiB", ASSETS_MAX >> 20))
                        );
                    }
                    let to = format!("{}/{}", target.trim_end_matches('/'), below_target(pattern, &path));
                    let mut script = scripts::writing_bytes(&to, &bytes);
                    script.extend(
                        self.text(asset, "chmod")?.map(|mode| format!("\nchmod {} {}", quoted(mode), quoted(&to))),
                    );
                    let is_worker = host == "host02" || host == "node01";
                    lines.push(if is_worker {
                        format!("ssh node01 bash -e <<'END_OF_ASSET'\n{script}\nEND_OF_ASSET")
                    } else {
                        script
                    });
                }
            }
        }
        let text = scripts::setup(&lines.join("\n"));
        Ok((!lines.is_empty()).then(|| Script { file: INDEX.to_owned(), line: self.line("assets"), text }))
    }

    fn matching(&mut self, pattern: &str) -> Result<Vec<String>, String> {
        let full = resolve("assets/", pattern)?;
        if !full.contains('*') {
            return Ok(vec![full]);
        }
        let unlisted =
            || format!("a web server does not list the files for `{pattern}`: name them in the attribute `assets`");
        let all = self.files.folder.assets().ok_or_else(unlisted)?;
        all.iter().filter(|path| matches(&full, path)).map(|path| resolve(INDEX, path)).collect()
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_two_stars_reach_into_folders() {
        let found = |pattern| ["a.sh", "b/c.sh", "b/d/e.json"].map(|path| super::matches(pattern, path));
        assert_eq!(
            ["*", "**/*.sh", "b/**"].map(found),
            [[true, false, false], [true, true, false], [false, true, true]]
        );
    }
}
