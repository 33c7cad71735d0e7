//! The settings of an image, and the instructions that change them.

use images::dockerfile::{Step, command, expand, pairs, words};
use shell::path;

/// The shell of instructions that are not in exec form.
pub(super) const SHELL: [&str; 2] = ["/bin/sh", "-c"];
/// The most instructions that are read without a build.
const STEPS_MAX: usize = 500;

/// The default settings of a container.
#[derive(Clone, Default)]
pub struct Config {
    pub entry: Vec<String>,
    pub command: Vec<String>,
    pub env: Vec<(String, String)>,
    pub cwd: String,
    pub user: String,
    pub ports: Vec<u16>,
    pub labels: Vec<(String, String)>,
}

impl Config {
    /// Applies an instruction. `rest` is its text after the expansion of variables.
    pub(super) fn apply(&mut self, step: &Step, rest: &str, shell: &[String]) {
        match step.name.as_str() {
            "CMD" => self.command = command(rest, shell),
            "ENTRYPOINT" => {
                self.entry = command(rest, shell);
                // The base image's default arguments belong to its own entry point.
                self.command.clear();
            }
            "ENV" => {
                for (name, value) in pairs(rest) {
                    self.env.retain(|(known, _)| *known != name);
                    self.env.push((name, value));
                }
            }
            "EXPOSE" => {
                let port = |word: &str| word.split('/').next()?.parse::<u16>().ok();
                self.ports.extend(rest.split_whitespace().filter_map(port));
            }
            "LABEL" => self.labels.extend(pairs(rest)),
            "USER" => self.user = rest.to_owned(),
            "WORKDIR" => self.cwd = path::resolve(if self.cwd.is_empty() { "/" } else { &self.cwd }, rest),
            _ => {}
        }
    }
}

/// The settings of the last stage of a Dockerfile, without a build.
pub fn config_of(steps: &[Step]) -> Config {
    let mut stages: Vec<(Option<String>, Config)> = Vec::new();
    for step in steps.iter().take(STEPS_MAX) {
        if step.name == "FROM" {
            let mut words = words(&step.rest).into_iter().filter(|word| !word.starts_with("--"));
            let from = words.next();
            let earlier = stages.iter().find(|(name, _)| *name == from).map(|(_, config)| config.clone());
            stages.push((words.nth(1), earlier.unwrap_or_default()));
        } else if let Some((_, config)) = stages.last_mut() {
            let is_command = matches!(step.name.as_str(), "CMD" | "ENTRYPOINT");
            let rest =
                if is_command { step.rest.clone() } else { expand(&step.rest, &config.env.iter().cloned().collect()) };
            config.apply(step, &rest, &SHELL.map(str::to_owned));
        }
    }
    stages.pop().map(|(_, config)| config).unwrap_or_default()
}
