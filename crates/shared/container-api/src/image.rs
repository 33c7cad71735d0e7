//! What a node knows about an image: its command, its ports, and whether its process has to run.

use crate::table::IMAGES;

/// The base of an image, which determines its tools and their variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Base {
    /// BusyBox or Alpine.
    Busybox,
    /// Debian without network tools.
    Debian,
    /// Only the server's program.
    Bare,
}

const COREUTILS: &str = "[ awk base64 basename cat chgrp chmod chown chroot clear cp cut date dd df diff dirname du echo egrep env \
    expr false fgrep find grep head hostname id ln ls md5sum mkdir mktemp mount mv nl nohup nproc od paste printenv printf \
    pwd readlink realpath reset rm rmdir sed seq sh sha256sum sleep sort stat tac tail tar tee test timeout touch tr true \
    truncate uname uniq wc which whoami xargs yes gunzip gzip zcat";
const OF_BUSYBOX: &str = "ash free hexdump ip kill less more nc netstat nslookup pgrep ping pkill ps rev top vi watch \
    wget xxd lsof nsenter sha1sum sha512sum strings uptime";
const OF_DEBIAN: &str = "apt apt-get bash comm dpkg getent join nsenter rev sha1sum sha512sum";

impl Base {
    /// Whether the base includes a tool.
    pub fn has(self, name: &str) -> bool {
        let own = match self {
            Self::Busybox => OF_BUSYBOX,
            Self::Debian => OF_DEBIAN,
            Self::Bare => return false,
        };
        is_in(COREUTILS, name) || is_in(own, name)
    }
}

pub(crate) fn is_in(list: &str, name: &str) -> bool {
    list.split_ascii_whitespace().any(|known| known == name)
}

/// What an image's own program is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// Not a server, or one whose probes always succeed.
    Tool,
    /// A server that only waits for requests, so its process does not have to run.
    IdleServer,
    /// A server that also works without requests.
    Server,
}

/// A server that the node's host implements itself, so that it needs no machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BuiltIn {
    /// Answers every HTTP request with `ok`.
    Health,
    /// CoreDNS.
    Dns,
    /// metrics-server.
    Metrics,
}

/// The setting that changes the port of a server.
#[derive(Clone, Copy)]
pub(crate) enum Port {
    Flag(&'static str),
    Variable(&'static str),
    /// The first argument selects a server: its name, the flag for its port, and the default port.
    Modes(&'static [(&'static str, Option<&'static str>, u16)]),
}

/// The arguments before which an image's start script puts the image's program.
#[derive(Clone, Copy)]
pub(crate) enum Script {
    BeforeFlags,
    /// Before everything that is not a program.
    BeforeWords,
}

/// What a node knows about an image. The methods that return `Self` build the rows of the table.
#[derive(Clone, Copy)]
pub struct Image {
    /// The last part of its name, or the last two; empty for an unknown image.
    pub name: &'static str,
    /// Its index in the table; `None` for an unknown image.
    pub row: Option<usize>,
    pub base: Base,
    /// Its entry point, which gets a container's arguments. If it is empty, the arguments are the command.
    pub entry: &'static str,
    /// The default arguments.
    pub args: &'static [&'static str],
    pub built_in: Option<BuiltIn>,
    /// The default user and group of its processes.
    pub user: (u32, u32),
    /// The resource usage of its idle server: thousandths of a processor, and memory in KiB.
    pub idle: (u64, u64),
    /// The processor time for one response, in microseconds.
    pub cost: u64,
    pub(crate) role: Role,
    pub(crate) ports: &'static [u16],
    pub(crate) port: Option<Port>,
    pub(crate) tools: &'static str,
    pub(crate) script: Option<Script>,
    pub(crate) paths: (&'static str, &'static str),
    pub(crate) log: &'static [&'static str],
}

/// An image without a program of its own.
pub(crate) const fn image(name: &'static str, base: Base) -> Image {
    Image {
        name,
        row: None,
        base,
        entry: "",
        args: &[],
        built_in: None,
        user: (0, 0),
        idle: (0, 900),
        cost: 300,
        role: Role::Tool,
        ports: &[],
        port: None,
        tools: "",
        script: None,
        paths: ("", ""),
        log: &[],
    }
}

impl Image {
    pub(crate) const fn named(self, name: &'static str) -> Self {
        Self { name, ..self }
    }

    pub(crate) const fn entry(self, entry: &'static str) -> Self {
        Self { entry, ..self }
    }

    pub(crate) const fn args(self, args: &'static [&'static str]) -> Self {
        Self { args, ..self }
    }

    /// Its program only waits for requests to these ports: see [`rest`].
    pub(crate) const fn rests(self, ports: &'static [u16]) -> Self {
        Self { role: Role::IdleServer, ports, ..self }
    }

    /// Its program runs, and listens on these ports.
    pub(crate) const fn serves(self, ports: &'static [u16]) -> Self {
        Self { role: Role::Server, ports, ..self }
    }

    /// Like [`Self::serves`], but the kubelet's probes always succeed.
    pub(crate) const fn ports(self, ports: &'static [u16]) -> Self {
        Self { ports, ..self }
    }

    pub(crate) const fn port(self, port: Port) -> Self {
        Self { port: Some(port), ..self }
    }

    pub(crate) const fn built_in(self, server: BuiltIn) -> Self {
        Self { built_in: Some(server), ..self }
    }

    /// Its programs, apart from those of the base and the one that it starts, separated by spaces.
    pub(crate) const fn tools(self, tools: &'static str) -> Self {
        Self { tools, ..self }
    }

    pub(crate) const fn script(self, script: Script) -> Self {
        Self { script: Some(script), ..self }
    }

    pub(crate) const fn user(self, uid: u32, gid: u32) -> Self {
        Self { user: (uid, gid), ..self }
    }

    pub(crate) const fn idle(self, cpu: u64, memory: u64) -> Self {
        Self { idle: (cpu, memory), ..self }
    }

    pub(crate) const fn cost(self, cost: u64) -> Self {
        Self { cost, ..self }
    }

    /// Its directories and its files on which people mount volumes, separated by spaces.
    pub(crate) const fn paths(self, directories: &'static str, files: &'static str) -> Self {
        Self { paths: (directories, files), ..self }
    }

    /// The lines that its idle server has logged, with the placeholders of [`first_lines`](crate::first_lines).
    pub(crate) const fn log(self, log: &'static [&'static str]) -> Self {
        Self { log, ..self }
    }
}

/// The last part of an image's name, without tag and digest.
pub fn short(image: &str) -> &str {
    let name = image.rsplit('/').next().unwrap_or(image);
    name.split([':', '@']).next().unwrap_or(name)
}

/// The name of the program at a path.
pub fn base_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// All known images.
pub fn images() -> impl Iterator<Item = Image> {
    IMAGES.iter().enumerate().map(|(row, image)| Image { row: Some(row), ..*image })
}

/// Whether an image only shares its name with a known one. Bitnami's have other scripts, paths, variables and users,
/// and the known Envoy is only the one that Envoy Gateway configures.
pub(crate) fn is_repackaged(reference: &str) -> bool {
    reference.contains("envoyproxy/envoy:v")
        || is_in("etcd mariadb mysql nginx rabbitmq wordpress", short(reference))
            && reference.rsplit('/').nth(1).is_some_and(|folder| folder.starts_with("bitnami"))
}

/// Whether it is one of etcd's own images from before 3.5.7, when they became distroless.
fn has_etcd_with_shell(reference: &str) -> bool {
    let Some(version) = crate::tag(reference).strip_prefix("v3.") else { return false };
    let mut numbers = version.split(['.', '-']).map(|number| number.parse().unwrap_or(u32::MAX));
    (numbers.next(), numbers.next()) < (Some(5), Some(7))
}

/// Finds an image. An unknown one is Debian with the tools of a stand-in.
pub fn find(reference: &str) -> Image {
    let name = short(reference);
    // Some images have the same last part of the name and are identified by the last two.
    let is_it = |known: &Image| {
        known
            .name
            .strip_suffix(name)
            .is_some_and(|folder| folder.is_empty() || folder.ends_with('/') && reference.contains(known.name))
    };
    let row = IMAGES.iter().position(is_it).filter(|_| !is_repackaged(reference));
    let known = row.map_or(image("", Base::Debian), |at| Image { row, ..IMAGES[at] });
    if reference.contains("/distroless/") {
        return Image { base: Base::Bare, ..known };
    }
    let known = if row.is_none() { known.tools(crate::STAND_IN_TOOLS) } else { known };
    if known.name == "etcd" && has_etcd_with_shell(reference) {
        return Image { base: Base::Debian, ..known };
    }
    // Many images also have a variant based on Alpine.
    let is_small = known.base == Base::Debian && reference.rsplit(':').next().is_some_and(|tag| tag.contains("alpine"));
    if is_small { Image { base: Base::Busybox, ..known } } else { known }
}

impl Image {
    /// Whether the content of the image is unknown.
    pub fn is_unknown(&self) -> bool {
        self.row.is_none()
    }

    /// Whether its own program is unknown, or an interpreter whose language Kubarium does not have.
    pub fn has_stand_in(&self) -> bool {
        self.is_unknown() || matches!(self.name, "python" | "node")
    }

    /// Whether its program is a server whose ports and responses are simulated.
    pub fn is_server(&self) -> bool {
        self.role != Role::Tool
    }

    /// Whether its server opens its ports itself if it runs as a process.
    pub fn binds(&self) -> bool {
        self.role == Role::IdleServer && self.built_in.is_none()
    }

    /// The names of its programs, apart from those of the base.
    pub fn programs(&self) -> impl Iterator<Item = &'static str> + use<> {
        let own = Some(self.entry).filter(|entry| !entry.is_empty()).or(self.args.first().copied()).map(base_name);
        own.filter(|own| !self.base.has(own)).into_iter().chain(self.tools.split_ascii_whitespace())
    }

    /// Whether it has a program, given by name or by path in a program directory.
    pub fn has(&self, path: &str) -> bool {
        let name = base_name(path);
        let place = path.strip_suffix(name).unwrap_or_default();
        let fits = matches!(place, "" | "/" | "/bin/" | "/usr/bin/" | "/usr/local/bin/" | "/sbin/" | "/usr/sbin/");
        // Alpine's package manager.
        let is_apk = name == "apk" && self.base == Base::Busybox && !self.name.starts_with("busybox");
        path == self.entry && !path.is_empty()
            || fits && (self.base.has(name) || self.programs().any(|own| own == name) || is_apk)
    }

    /// Whether a path in the image is a directory; `None` if the image does not have the path. Only knows the paths on
    /// which people mount volumes.
    pub fn is_directory(&self, path: &str) -> Option<bool> {
        const DIRECTORIES: &str = "/ /bin /etc /home /media /mnt /opt /root /run /srv /tmp /usr /var /var/log";
        let (directories, files) = self.paths;
        match self.base != Base::Bare {
            true if is_in(directories, path) || is_in(DIRECTORIES, path) => Some(true),
            true if is_in(files, path) || is_in("/etc/group /etc/os-release /etc/passwd", path) => Some(false),
            _ => None,
        }
    }

    /// Whether the image's start script puts its program before arguments that begin with this word.
    fn completes(&self, word: &str) -> bool {
        match self.script {
            None => false,
            Some(Script::BeforeFlags) => word.starts_with('-'),
            Some(Script::BeforeWords) => word.starts_with('-') || !self.has(word),
        }
    }

    /// The name of the program that listens on its ports.
    pub(crate) fn server(&self) -> &'static str {
        base_name(if self.entry.is_empty() { self.args.first().copied().unwrap_or(self.name) } else { self.entry })
    }

    /// Whether a program is its server, possibly under a longer name such as `python3` or `nginx-debug`.
    fn is_served_by(&self, program: &str) -> bool {
        program == self.server() || program.starts_with(self.server()) && !is_in(self.tools, program)
    }
}

/// The command of a container's first process.
#[derive(Clone, Copy)]
pub struct Command<'a> {
    pub image: &'a str,
    /// Replaces the image's entry point, as `args` replaces its arguments.
    pub command: &'a [String],
    pub args: &'a [String],
    pub env: &'a [(String, String)],
}

impl Command<'_> {
    /// The command line of the process. Empty if an unknown image runs its own program.
    pub fn words(&self) -> Vec<String> {
        let image = find(self.image);
        let mut words = self.command.to_vec();
        if words.is_empty() && !image.entry.is_empty() {
            words.push(image.entry.to_owned());
        }
        if self.command.is_empty() && self.args.first().is_some_and(|word| image.completes(word)) {
            words.push(image.server().to_owned());
        }
        words.extend(self.args.iter().cloned());
        if self.command.is_empty() && self.args.is_empty() {
            words.extend(image.args.iter().map(|word| (*word).to_owned()));
        }
        words
    }

    /// The ports on which the process listens.
    pub fn ports(&self) -> Vec<u16> {
        let image = find(self.image);
        let words = self.words();
        let (program, arguments) = words.split_first().map_or(("", &[][..]), |(first, rest)| (base_name(first), rest));
        let number = |text: Option<&str>, otherwise: u16| {
            text.and_then(|text| text.trim_start_matches(':').parse().ok()).unwrap_or(otherwise)
        };
        if let Some((port, _)) = crate::file_server(&words) {
            return vec![port];
        }
        // An unknown image may be a copy of a known one.
        let is_copy = image.is_unknown() && !image.has(program);
        let original = || images().find(|known| known.port.is_some() && known.server() == program);
        let image = is_copy.then(original).flatten().unwrap_or(image);
        // A command other than the image's own: its ports are unknown.
        if !image.is_served_by(program) {
            return Vec::new();
        }
        let setting = match image.port {
            None => None,
            Some(Port::Flag(name)) => flag(arguments, name),
            Some(Port::Variable(name)) => self.env.iter().find(|(known, _)| known == name).map(|(_, port)| &**port),
            Some(Port::Modes(modes)) => {
                let mode = modes.iter().filter(|(mode, ..)| arguments.first().is_some_and(|word| word == mode));
                return mode
                    .map(|(_, name, port)| number(name.and_then(|name| flag(arguments, name)), *port))
                    .collect();
            }
        };
        image.ports.iter().map(|port| number(setting, *port)).collect()
    }
}

/// The value of a flag: `--port=80`, `--port 80`, `-text=hi`.
pub fn flag<'a>(arguments: &'a [String], name: &str) -> Option<&'a str> {
    let mut rest = arguments.iter();
    while let Some(word) = rest.next() {
        let Some(word) = word.strip_prefix('-') else { continue };
        let word = word.strip_prefix('-').unwrap_or(word);
        match word.split_once('=') {
            Some((key, value)) if key == name => return Some(value),
            None if word == name => return rest.next().map(String::as_str),
            _ => {}
        }
    }
    None
}

/// A process that only waits. It does not have to be simulated until someone accesses its container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rest {
    Forever,
    /// Waits for this many microseconds.
    For(u64),
}

/// Whether a container's first process only waits, judging by its command line. `is_confined` means that it runs as a
/// different user than the image expects, or cannot write files, in which case a server may not even start.
pub fn rest(image: &str, words: &[String], is_confined: bool) -> Option<Rest> {
    let known = find(image);
    let Some((program, arguments)) = words.split_first() else {
        return (!known.is_unknown()).then_some(Rest::Forever);
    };
    let name = base_name(program);
    match (name, arguments) {
        ("sleep", [time]) if known.has(program) => match span(time)? {
            u64::MAX => Some(Rest::Forever),
            micros => Some(Rest::For(micros)),
        },
        ("tail", [flag, path]) if flag == "-f" && path == "/dev/null" && known.has(program) => Some(Rest::Forever),
        ("python" | "python3", _) if arguments.iter().any(|word| word == "http.server") => Some(Rest::Forever),
        _ if known.base.has(name) => None,
        _ if crate::start::must_run(name, arguments, is_confined) => None,
        _ if known.role == Role::IdleServer && known.is_served_by(name) => Some(Rest::Forever),
        ("pause", _) => Some(Rest::Forever),
        // The programs of unknown images are only known to the machine with their files.
        _ => None,
    }
}

/// Whether a process that only [waits](rest) handles signals, as a server does, which ends normally on SIGTERM.
pub fn handles_signals(words: &[String]) -> bool {
    !matches!(words.first().map_or("", |word| base_name(word)), "sleep" | "tail")
}

/// Parses `1`, `0.5`, `2m`, `1h` or `infinity` to microseconds.
fn span(text: &str) -> Option<u64> {
    if text == "infinity" {
        return Some(u64::MAX);
    }
    let (number, factor) = match text.as_bytes().last()? {
        b's' => (&text[..text.len() - 1], 1),
        b'm' => (&text[..text.len() - 1], 60),
        b'h' => (&text[..text.len() - 1], 3_600),
        b'd' => (&text[..text.len() - 1], 86_400),
        _ => (text, 1),
    };
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let whole: u64 = if whole.is_empty() { 0 } else { whole.parse().ok()? };
    let fraction: u64 = format!("{fraction:0<6}").get(..6)?.parse().ok()?;
    Some((whole.min(1 << 30) * 1_000_000 + fraction) * factor)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn owned(words: &[&str]) -> Vec<String> {
        words.iter().map(|word| (*word).to_owned()).collect()
    }

    fn check(image: &str, command: &[&str], args: &[&str], expected: &[u16]) {
        let (command, args) = (owned(command), owned(args));
        let found = Command { image, command: &command, args: &args, env: &[] }.ports();
        assert_eq!(found, expected, "{image} {command:?} {args:?}");
    }

    #[test]
    fn no_row_is_hidden_by_an_earlier_one() {
        for image in images() {
            assert_eq!(find(&format!("registry.example/{}:1", image.name)).row, image.row, "{}", image.name);
        }
    }

    #[test]
    fn the_ports_of_a_container_depend_on_its_command() {
        check("nginx", &[], &[], &[80]);
        check("docker.io/library/nginx:1.29@sha256:ab", &[], &[], &[80]);
        check("nginx", &["sleep", "3600"], &[], &[]);
        check("nginx", &["nginx", "-g", "daemon off;"], &[], &[80]);
        check("busybox", &[], &["sleep", "1"], &[]);
        check("registry.k8s.io/e2e-test-images/agnhost:2.53", &[], &["netexec", "--http-port=8081"], &[8081]);
        check("registry.k8s.io/e2e-test-images/agnhost:2.53", &["/agnhost", "serve-hostname"], &[], &[9376]);
        check("registry.k8s.io/e2e-test-images/agnhost:2.53", &[], &["pause"], &[]);
        check("hashicorp/http-echo", &[], &["-text=hi", "-listen=:80"], &[80]);
        check("python:3", &["python3", "-m", "http.server", "9000"], &[], &[9000]);
        check("mongo", &[], &["--bind_ip", "::,0.0.0.0"], &[27017]);
        check("redis", &[], &["--appendonly", "yes"], &[6379]);
        check("example.org/mine", &[], &[], &[]);
        check("example.org/mine", &["/agnhost", "netexec"], &[], &[8080]);
        check("traefik/whoami", &[], &["--port", "2001"], &[2001]);
    }

    #[test]
    fn a_command_that_only_waits_needs_no_process() {
        let check = |image: &str, words: &[&str], expected: Option<Rest>| {
            assert_eq!(rest(image, &owned(words), false), expected, "{image} {words:?}");
        };
        check("busybox", &["sleep", "1.5"], Some(Rest::For(1_500_000)));
        check("busybox", &["sleep", "1d"], Some(Rest::For(86_400_000_000)));
        check("busybox", &["sleep", "infinity"], Some(Rest::Forever));
        check("busybox", &["sleep", "soon"], None);
        check("busybox", &["sh", "-c", "sleep 1"], None);
        check("busybox", &["boo"], None);
        check("nginx", &["nginx", "-g", "daemon off;"], Some(Rest::Forever));
        check("nginx", &["ls"], None);
        check("nginx", &["curl", "-s", "http://web"], None);
        check("nginx", &["nginx", "-t"], None);
        check("registry.k8s.io/etcd:3.6.11-0", &["etcdctl", "snapshot", "save", "/backup/now.db"], None);
        check("example.org/mine", &[], None);
        check("example.org/mine", &["serve", "--now"], None);
    }

    #[test]
    fn start_scripts_complete_a_command_that_begins_with_a_flag() {
        let words = |image: &str, args: &[&str]| {
            Command { image, command: &[], args: &owned(args), env: &[] }.words().join(" ")
        };
        assert_eq!(words("curlimages/curl", &["-s", "http://web"]), "curl -s http://web");
        assert_eq!(words("curlimages/curl:8.16.0", &["http://web"]), "curl http://web");
        assert_eq!(words("curlimages/curl", &["sh", "-c", "curl http://web"]), "sh -c curl http://web");
        assert_eq!(words("mysql:9", &["--character-set-server=utf8mb4"]), "mysqld --character-set-server=utf8mb4");
        assert_eq!(words("nginx", &["-t"]), "-t");
    }
}
