//! Parses unit files of systemd (`systemd.unit(5)`, `systemd.exec(5)`).

/// The directories that are searched for unit files.
const DIRECTORIES: [&str; 3] = ["/etc/systemd/system", "/run/systemd/system", "/lib/systemd/system"];
/// What systemd has in memory: a folder for each unit, with copies of its files under their whole paths.
pub const LOADED_UNITS: &str = "/run/systemd/loaded";
/// The folder with the state of each unit that runs in the shell.
pub const UNIT_STATES: &str = "/run/systemd/units";
/// The sections of a service.
const SECTIONS: [&str; 3] = ["Unit", "Service", "Install"];

/// Read access to the machine's files.
pub trait Disk {
    /// The content of a file, if it exists.
    fn read(&self, path: &str) -> Option<String>;

    /// The names in a directory, sorted.
    fn list(&self, directory: &str) -> Vec<String>;
}

/// A disk on which the files of a unit are as systemd has loaded them. Environment files are read at each start.
struct Loaded<'a>(&'a dyn Disk, &'a str);

impl Disk for Loaded<'_> {
    fn read(&self, path: &str) -> Option<String> {
        let Self(disk, name) = self;
        let is_unit = DIRECTORIES.iter().any(|directory| path.strip_suffix(name) == Some(&format!("{directory}/")));
        disk.read(&format!("{LOADED_UNITS}/{name}{path}")).or_else(|| disk.read(path).filter(|_| !is_unit))
    }

    fn list(&self, directory: &str) -> Vec<String> {
        self.0.list(&format!("{LOADED_UNITS}/{}{directory}", self.1))
    }
}

/// A service, as defined by its unit file and its drop-ins.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unit {
    pub name: String,
    pub path: String,
    /// Files in `NAME.d`, which override settings of the unit file.
    pub drop_ins: Vec<String>,
    pub description: String,
    /// Its command line, with environment variables expanded.
    pub command: Vec<String>,
    pub environment: Vec<(String, String)>,
    pub directory: Option<String>,
    /// The user it runs as; empty for root.
    pub user: String,
    /// `Type=notify`: the program reports when it is ready.
    pub notify: bool,
    pub restart: String,
    /// All assignments with their sections, in order: `Service.Restart` and `always`.
    pub settings: Vec<(String, String)>,
    /// What systemd logs about the lines that it ignores.
    pub warnings: Vec<String>,
    /// Whether an `EnvironmentFile` without a leading `-` is missing.
    pub lacks_environment: bool,
    /// The number of `ExecStart` lines in effect.
    starts: usize,
}

impl Unit {
    /// Loads the unit with a full name, such as `etcd.service`; `None` if the file does not exist.
    pub fn load(disk: &dyn Disk, name: &str) -> Option<Self> {
        let found = |directory: &&str| disk.read(&format!("{directory}/{name}"));
        let (directory, text) = DIRECTORIES.iter().find_map(|directory| Some((directory, found(directory)?)))?;
        // A unit without a description uses its name (systemd: unit_description in src/core/unit.c).
        let path = format!("{directory}/{name}");
        let mut unit = Self { name: name.to_owned(), path, description: name.to_owned(), ..Self::default() };
        unit.apply(disk, &unit.path.clone(), &text);
        let mut drop_ins: Vec<(String, String)> = Vec::new();
        for directory in DIRECTORIES {
            let folder = format!("{directory}/{name}.d");
            let files = disk.list(&folder).into_iter().filter(|file| file.ends_with(".conf"));
            // A drop-in in /etc overrides one with the same name in /lib.
            let new: Vec<_> = files.filter(|file| !drop_ins.iter().any(|(known, _)| known == file)).collect();
            drop_ins.extend(new.into_iter().map(|file| (file.clone(), format!("{folder}/{file}"))));
        }
        drop_ins.sort();
        for (_, path) in drop_ins {
            unit.apply(disk, &path, &disk.read(&path).unwrap_or_default());
            unit.drop_ins.push(path);
        }
        unit.command = unit.command.iter().flat_map(|word| unit.expand(word)).collect();
        Some(unit)
    }

    /// The unit that systemd has in memory, or else the one on the disk.
    pub fn in_effect(disk: &dyn Disk, name: &str) -> Option<Self> {
        Self::load(&Loaded(disk, name), name).or_else(|| Self::load(disk, name))
    }

    /// The values of a setting that can be repeated, since an empty one has last reset it.
    pub fn values(&self, name: &str) -> Vec<&str> {
        let all: Vec<&str> =
            self.settings.iter().filter(|(known, _)| known == name).map(|(_, value)| value.as_str()).collect();
        all.rsplit(|value| value.is_empty()).next().unwrap_or_default().to_vec()
    }

    /// The words of a command such as `ExecStartPre`, with environment variables expanded.
    pub fn command_of(&self, line: &str) -> Vec<String> {
        words(line.trim_start_matches(['-', '+'])).iter().flat_map(|word| self.expand(word)).collect()
    }

    /// Why systemd refuses to load the unit, if it does (src/core/service.c, `service_verify`).
    pub fn bad_setting(&self) -> Option<&'static str> {
        match self.starts {
            0 => Some("Service has no ExecStart=, ExecStop=, or SuccessAction=. Refusing."),
            1 => None,
            _ if self.setting("Service.Type") == Some("oneshot") => None,
            _ => Some(
                "Service has more than one ExecStart= setting, which is only allowed for Type=oneshot services. Refusing.",
            ),
        }
    }

    /// The last value of a setting.
    pub fn setting(&self, name: &str) -> Option<&str> {
        self.settings.iter().rfind(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    /// The exit code and the log message if systemd cannot prepare the process (src/core/exec-invoke.c).
    pub fn obstacle(&self, exists: &dyn Fn(&str) -> bool) -> Option<(i32, String)> {
        let (code, what) = match &self.directory {
            _ if self.lacks_environment => (1, "Failed to load environment files"),
            Some(path) if path.starts_with('/') && !exists(path) => {
                (200, "Changing to the requested working directory failed")
            }
            _ => return None,
        };
        Some((code, format!("{}: {what}: No such file or directory", self.name)))
    }

    /// Applies a file (src/shared/conf-parser.c, `parse_line`).
    fn apply(&mut self, disk: &dyn Disk, path: &str, text: &str) {
        let (mut section, mut lines) = (
            String::new(),
            (1_usize..).zip(text.lines().map(str::trim)).filter(|(_, line)| !line.starts_with(['#', ';'])),
        );
        while let Some((number, first)) = lines.next() {
            let mut line = first.to_owned();
            while let Some(start) = line.strip_suffix('\\') {
                line = format!("{start} {}", lines.next().map_or("", |(_, next)| next));
            }
            let mut warn = |text: &str| self.warnings.push(format!("{path}:{number}: {text}"));
            match (line.strip_prefix('[').map(|rest| rest.strip_suffix(']')), line.split_once('=')) {
                _ if line.is_empty() => {}
                (Some(None), _) => return warn(&format!("Invalid section header '{line}'")),
                (Some(Some(name)), _) => {
                    if !SECTIONS.contains(&name) && !name.starts_with("X-") {
                        warn(&format!("Unknown section '{name}'. Ignoring."));
                    }
                    name.clone_into(&mut section);
                }
                _ if section.is_empty() => warn("Assignment outside of section. Ignoring."),
                _ if !SECTIONS.contains(&section.as_str()) => {}
                (None, None) => warn("Missing '=', ignoring line."),
                // Every real key is a word, so this is a flag on a line that does not continue the one before.
                (None, Some((key, _))) if key.starts_with('-') => {
                    warn(&format!("Unknown key '{}' in section [{section}], ignoring.", key.trim()));
                }
                (None, Some((key, value))) => self.assign(disk, &format!("{section}.{}", key.trim()), value.trim()),
            }
        }
    }

    /// Replaces the specifiers for the names of the unit and its machine (systemd.unit(5), "Specifiers").
    fn resolve_specifiers(&self, disk: &dyn Disk, value: &str) -> String {
        if !value.contains('%') {
            return value.to_owned();
        }

        let host = disk.read("/etc/hostname").unwrap_or_default();
        let (stem, _) = self.name.rsplit_once('.').unwrap_or_default();
        let (prefix, _) = stem.split_once('@').unwrap_or((stem, ""));
        let resolve = |part: &str| {
            part.replace("%n", &self.name).replace("%N", stem).replace("%p", prefix).replace("%H", host.trim())
        };
        value.split("%%").map(resolve).collect::<Vec<_>>().join("%")
    }

    fn assign(&mut self, disk: &dyn Disk, name: &str, value: &str) {
        let value = &*self.resolve_specifiers(disk, value);
        self.settings.push((name.to_owned(), value.to_owned()));
        match name {
            "Unit.Description" => value.clone_into(&mut self.description),
            "Service.ExecStart" => {
                // An empty assignment resets earlier ones.
                self.starts = if value.is_empty() { 0 } else { self.starts + 1 };
                self.command = words(value.trim_start_matches(['-', '@']));
            }
            "Service.Environment" if value.is_empty() => self.environment.clear(),
            "Service.Environment" => self.environment.extend(words(value).iter().filter_map(|pair| assignment(pair))),
            "Service.EnvironmentFile" => {
                let file = disk.read(value.trim_start_matches('-'));
                self.lacks_environment |= file.is_none() && value.starts_with('/');
                let file = file.unwrap_or_default();
                self.environment.extend(file.lines().filter(|line| !line.starts_with('#')).filter_map(assignment));
            }
            "Service.WorkingDirectory" => self.directory = Some(value.to_owned()),
            "Service.User" => value.clone_into(&mut self.user),
            "Service.Type" => self.notify = value == "notify",
            "Service.Restart" => value.clone_into(&mut self.restart),
            _ => {}
        }
    }

    /// Expands a word of the command line: `$NAME` alone becomes the words of the variable, and `${NAME}` its text.
    fn expand(&self, word: &str) -> Vec<String> {
        let value = |name: &str| {
            let found = self.environment.iter().rev().find(|(known, _)| known == name);
            found.map_or("", |(_, value)| value.as_str())
        };
        if let Some(name) = word.strip_prefix('$').filter(|name| !name.starts_with('{')) {
            return words(value(name));
        }
        let (mut text, mut rest) = (String::new(), word);
        while let Some((before, inside)) = rest.split_once("${")
            && let Some((name, after)) = inside.split_once('}')
        {
            text.extend([before, value(name)]);
            rest = after;
        }
        vec![text + rest]
    }
}

/// Parses `NAME=value`, with or without quotes around the value.
fn assignment(text: &str) -> Option<(String, String)> {
    let (name, value) = text.split_once('=')?;
    Some((name.trim().to_owned(), value.trim().trim_matches(['"', '\'']).to_owned()))
}

/// Splits text into words at blanks, respecting quotes.
fn words(text: &str) -> Vec<String> {
    let (mut words, mut word, mut quote, mut begun) = (Vec::new(), String::new(), None, false);
    for c in text.chars() {
        match (quote, c) {
            (None, '"' | '\'') => (quote, begun) = (Some(c), true),
            (Some(open), c) if c == open => quote = None,
            (None, c) if c.is_whitespace() => {
                if std::mem::take(&mut begun) {
                    words.push(std::mem::take(&mut word));
                }
            }
            (_, c) => {
                word.push(c);
                begun = true;
            }
        }
    }
    words.extend(begun.then_some(word));
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Disk for &[(&str, &str)] {
        fn read(&self, path: &str) -> Option<String> {
            self.iter().find(|(known, _)| *known == path).map(|(_, text)| (*text).to_owned())
        }

        fn list(&self, directory: &str) -> Vec<String> {
            let inside = |(path, _): &(&str, &str)| Some(path.strip_prefix(directory)?.strip_prefix('/')?.to_owned());
            self.iter().filter_map(inside).collect()
        }
    }

    #[test]
    fn drop_ins_override_a_unit() {
        let files: &[(&str, &str)] = &[
            ("/lib/systemd/system/a.service", "[Service]\nExecStart=/usr/bin/a\nRestart=always\n"),
            ("/lib/systemd/system/a.service.d/10-a.conf", "[Service]\nEnvironment=\"ARGS=--x=1 --y\"\nExecStart=\n"),
            (
                "/etc/systemd/system/a.service.d/20.conf",
                "[Service]\nEnvironmentFile=-/etc/default/a\nExecStart=/bin/a $ARGS ${MORE}s $NONE",
            ),
            ("/etc/default/a", "MORE=\"two word\"\n"),
        ];
        let unit = Unit::load(&files, "a.service").expect("it is there");
        assert_eq!(unit.command, ["/bin/a", "--x=1", "--y", "two words"]);
        assert_eq!((unit.restart.as_str(), unit.drop_ins.len()), ("always", 2));
        assert_eq!(Unit::load(&files, "b.service"), None);
    }

    #[test]
    fn a_missing_file_or_directory_prevents_a_start_unless_it_is_optional() {
        let code = |setting: &str| {
            let text = format!("[Service]\nExecStart=/usr/bin/a\n{setting}\n");
            let files: &[(&str, &str)] = &[("/lib/systemd/system/a.service", &text)];
            let unit = Unit::load(&files, "a.service").expect("it is there");
            unit.obstacle(&|path| path == "/srv").map(|(code, _)| code)
        };
        // EXIT_CHDIR in systemd.exec(5).
        assert_eq!(code("WorkingDirectory=/gone"), Some(200));
        assert!(code("EnvironmentFile=/gone").is_some());
        assert_eq!(["WorkingDirectory=/srv", "WorkingDirectory=-/gone", "EnvironmentFile=-/gone"].map(code), [None; 3]);
    }

    #[test]
    fn quotes_group_words() {
        assert_eq!(
            words("/usr/bin/etcd  --name 'a b' \"\" x=\"y z\""),
            ["/usr/bin/etcd", "--name", "a b", "", "x=y z"]
        );
    }
}
