//! Turns a description into the files of an image. The description is one of them, so an image keeps its behavior when
//! you save it or build on it.

use super::Description;
use crate::behaviour::{put, read_text};
use crate::catalog::CLIENTS;
use crate::stand_in::STAND_IN;
use container_api::STAND_IN_TOOLS;
use shell::{Files, Os, path};

/// The folder with all tools. Only the scripts of a description have it in their `PATH`.
pub(crate) const HELPERS: &str = "/usr/libexec/kubarium";
const DESCRIPTION: &str = "/usr/libexec/kubarium/description";
/// The last command of a server's script. Only the script gets the signal that stops its container.
const SERVE: &str = r#"serve() { trap 'exit 0' TERM; command serve "$@" & wait $!; exit; }"#;

/// The tools that a description can use.
pub(super) fn tools() -> impl Iterator<Item = &'static str> {
    STAND_IN_TOOLS.split(' ').chain(["bash", "kubectl"]).chain(CLIENTS.iter().map(|(name, _)| path::file_name(name)))
}

impl Description {
    /// The description in the files of an image or a container.
    pub fn of(files: &Files) -> Option<Self> {
        super::parse(&read_text(files, DESCRIPTION)?).ok()?.pop()
    }

    /// The image whose files it starts with. If nothing is known about its programs, that is the unknown image itself.
    pub fn base<'a>(&'a self, image: &'a str) -> &'a str {
        let is_known = self.script.is_some() || !self.entrypoint.is_empty() || !self.command.is_empty();
        self.from.as_deref().unwrap_or(if is_known && self.dockerfile.is_none() { "debian" } else { image })
    }

    /// The entry point and the default arguments.
    pub fn words(&self, image: &str) -> (Vec<String>, Vec<String>) {
        let base = container_api::find(self.base(image));
        if !self.entrypoint.is_empty() || !self.command.is_empty() {
            (self.entrypoint.clone(), self.command.clone())
        } else if self.script.is_some()
            || self.has_program() && !base.is_unknown() && !(base.is_server() && self.routes.is_empty())
        {
            (vec!["app".to_owned()], Vec::new())
        } else {
            (
                base.entry.split_whitespace().map(str::to_owned).collect(),
                base.args.iter().map(|&word| word.into()).collect(),
            )
        }
    }

    /// Adds its files to those of its base.
    pub fn install(&self, image: &str, files: &Files) {
        // A new file system has enough space for a description.
        let executable = |path: &str, content: &[u8]| files.write_executable(path, content).unwrap_or_default();
        let directory = path::resolve("/", &self.workdir);
        let _ = files.mkdir_all(&directory);
        put(files, DESCRIPTION, &self.text);
        executable(&path::join(HELPERS, "serve"), &Os::executable_image(STAND_IN));
        for name in tools() {
            let client = CLIENTS.iter().find(|(own, _)| path::file_name(own) == name);
            let program = Os::executable_image(client.map_or(name, |(own, _)| own));
            executable(&path::join(HELPERS, name), &program);
            if self.tools.iter().any(|tool| tool == name) {
                executable(&path::join("/usr/bin", name), &program);
            }
        }
        for (path, text) in &self.files {
            if text.starts_with("#!") { executable(path, text.as_bytes()) } else { put(files, path, text) }
        }
        let (entrypoint, command) = self.words(image);
        let Some(name) = entrypoint.first().or(command.first()) else { return };
        let file = path::resolve(if name.contains('/') { &directory } else { "/usr/local/bin" }, name);
        if let Some(script) = &self.script {
            let tag = container_api::tag(image);
            executable(&file, format!("export PATH=$PATH:{HELPERS} IMAGE_TAG='{tag}'; {SERVE}; {script}").as_bytes());
        } else if !(files.exists(&file) || self.tools.contains(name) || container_api::find(self.base(image)).has(name))
        {
            executable(&file, &Os::executable_image(STAND_IN));
        }
    }
}
