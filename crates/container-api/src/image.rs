//! Container images as data. To add one, add a line to [`IMAGES`].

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
    pwd readlink realpath rm rmdir sed seq sh sha256sum sleep sort stat tac tail tar tee test timeout touch tr true \
    truncate uname uniq wc which whoami xargs yes";
const OF_BUSYBOX: &str = "ash free hexdump ip kill less more nc netstat nslookup pgrep ping pkill ps rev top vi watch \
    wget xxd";
const OF_DEBIAN: &str = "apt apt-get bash comm dpkg getent join rev";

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

fn is_in(list: &str, name: &str) -> bool {
    list.split_ascii_whitespace().any(|known| known == name)
}

/// The responses of an image's server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Serves {
    Nothing,
    Nginx,
    Httpd,
    /// The responses of agnhost's `netexec`, `serve-hostname`, `webhook` and `crd-conversion-webhook`.
    Agnhost,
    /// Returns the request.
    Echo,
    Whoami,
    HelloApp,
    Bootcamp,
    /// Returns the text from its arguments.
    HttpEcho,
    /// The same text for every request, where `{host}` is the container's name and `{tag}` the image's tag.
    Text(&'static str),
    /// A page in the configured color.
    Color,
    /// Returns `ok` at its health endpoint.
    Health,
    Dns,
    /// podinfo's description of itself.
    Podinfo,
    /// The node metrics for Prometheus.
    NodeExporter,
    /// Redis' own protocol.
    Redis,
    /// The MySQL protocol, also for MariaDB.
    Sql,
    /// A container registry for podman and docker.
    Registry,
    /// A page that takes processor time for every request.
    Computed,
    /// The responses of a gateway's controller.
    Gateway,
    /// The metrics API, served behind the API server.
    Metrics,
    /// Not HTTP: connections of HTTP clients are closed.
    Other,
}

/// An image, identified by the last part of its name, or the last two.
#[derive(Clone, Copy)]
pub struct Image {
    name: &'static str,
    pub base: Base,
    /// Its entry point, which gets a container's arguments. If it is empty, the arguments are the command.
    pub entry: &'static str,
    /// The default arguments.
    pub args: &'static [&'static str],
    pub serves: Serves,
    ports: &'static [u16],
    /// Programs in addition to those of the base.
    pub tools: &'static str,
}

const fn image(
    name: &'static str,
    base: Base,
    (entry, args): (&'static str, &'static [&'static str]),
    serves: Serves,
    ports: &'static [u16],
    tools: &'static str,
) -> Image {
    Image { name, base, entry, args, serves, ports, tools }
}

/// The default for unknown images: a server on Debian that listens on no port.
static UNKNOWN: Image = image("", Base::Debian, ("", &[]), Serves::Nothing, &[], "");

/// The page of the documentation's guestbook example.
const GUESTBOOK: &str = "<html ng-app=\"redis\">\n  <head>\n    <title>Guestbook</title>\n  </head>\n  <body>\n    <h2>Guestbook</h2>\n  </body>\n</html>\n";
/// The page of a shop with one image per department.
const SHOP: &str = "<!doctype html>\n<title>Hello from Flask</title>\n<h1>{tag}</h1>\n";

static IMAGES: &[Image] = {
    use Base::{Bare, Busybox, Debian};
    use Serves::{
        Agnhost, Bootcamp, Color, Computed, Dns, Echo, Gateway, Health, HelloApp, HttpEcho, Httpd, Metrics, Nginx,
        NodeExporter, Nothing, Other, Podinfo, Redis, Registry, Sql, Text, Whoami,
    };
    &[
        image("nginx-gateway-fabric", Bare, ("gateway", &[]), Health, &[8081, 8443, 9113], "gateway"),
        image("nginx-gateway-fabric/nginx", Busybox, ("", &["nginx-agent"]), Gateway, &[8443], "curl nginx-agent"),
        image("calico/node", Debian, ("", &[]), Nothing, &[], ""),
        image("envoyproxy/gateway", Bare, ("envoy-gateway", &["server"]), Health, &[8081, 18000], "envoy-gateway"),
        image("envoyproxy/envoy", Bare, ("envoy", &[]), Gateway, &[8443], "envoy"),
        image("nginx", Debian, ("", &["nginx", "-g", "daemon off;"]), Nginx, &[80], "curl nginx"),
        image("nginx-slim", Debian, ("", &["nginx", "-g", "daemon off;"]), Nginx, &[80], "curl nginx"),
        image("nginx-unprivileged", Debian, ("", &["nginx", "-g", "daemon off;"]), Nginx, &[8080], "curl nginx"),
        image("nginxhttps", Debian, ("", &["nginx", "-g", "daemon off;"]), Nginx, &[80], "curl nginx"),
        image("hello-frontend", Debian, ("", &["nginx", "-g", "daemon off;"]), Nginx, &[80], "curl nginx"),
        image("httpd", Debian, ("", &["httpd-foreground"]), Httpd, &[80], "httpd httpd-foreground"),
        image("apache", Debian, ("", &["httpd-foreground"]), Httpd, &[8080], "httpd httpd-foreground"),
        image("busybox", Busybox, ("", &["sh"]), Nothing, &[], ""),
        image("busyboxplus", Busybox, ("", &["/bin/sh"]), Nothing, &[], "curl"),
        image("alpine", Busybox, ("", &["/bin/sh"]), Nothing, &[], ""),
        image("bash", Busybox, ("", &["bash"]), Nothing, &[], "bash"),
        image("curl", Busybox, ("", &["curl"]), Nothing, &[], "curl"),
        image("netshoot", Busybox, ("", &["zsh"]), Nothing, &[], "bash curl dig host jq zsh"),
        image(
            "network-multitool",
            Busybox,
            ("", &["nginx", "-g", "daemon off;"]),
            Nginx,
            &[80],
            "bash curl dig host jq nginx",
        ),
        image("dnsutils", Busybox, ("", &["sleep", "infinity"]), Nothing, &[], "bash dig host"),
        image("jessie-dnsutils", Debian, ("", &["sleep", "infinity"]), Nothing, &[], "dig host nslookup wget"),
        image("agnhost", Busybox, ("agnhost", &["pause"]), Agnhost, &[], "agnhost bash curl dig host"),
        image("echoserver", Debian, ("echoserver", &[]), Echo, &[8080], "curl echoserver"),
        image("echo-server", Bare, ("echo-server", &[]), Echo, &[80], "echo-server"),
        image("whoami", Bare, ("whoami", &[]), Whoami, &[80], "whoami"),
        image("hello-app", Busybox, ("", &["/hello-app"]), HelloApp, &[8080], "hello-app"),
        image("hello-go-gke", Bare, ("", &["hello"]), Text("{\"message\":\"Hello\"}\n"), &[80], "hello"),
        image("gb-frontend", Debian, ("", &["apache2-foreground"]), Text(GUESTBOOK), &[80], "apache2-foreground curl"),
        image(
            "dgkanatsios/simpleapp",
            Debian,
            ("", &["node", "app.js"]),
            Text("Hello world from {host}\n"),
            &[8080],
            "curl node",
        ),
        image("kubernetes-bootcamp", Debian, ("", &["node", "server.js"]), Bootcamp, &[8080], "curl node"),
        image("nodejs-hello-world", Debian, ("", &["node", "index.js"]), Text("Hello World\n"), &[3000], "curl node"),
        image("flask-demo-app", Debian, ("", &["python", "app.py"]), Text("Hello World\n"), &[5000], "curl python"),
        image("ecommerce", Busybox, ("", &["python", "app.py"]), Text(SHOP), &[8080], "python"),
        image("event-simulator", Busybox, ("", &["event-simulator"]), Nothing, &[], "event-simulator"),
        image("webapp-color", Busybox, ("python", &["app.py"]), Color, &[8080], "python"),
        image("serve_hostname", Bare, ("", &["serve_hostname"]), Text("{host}\n"), &[9376], "serve_hostname"),
        image("http-echo", Bare, ("http-echo", &[]), HttpEcho, &[5678], "http-echo"),
        image("redis", Debian, ("", &["redis-server"]), Redis, &[6379], "redis-cli redis-server"),
        image("valkey", Debian, ("", &["valkey-server"]), Redis, &[6379], "redis-cli valkey-cli valkey-server"),
        image("gb-redis-follower", Debian, ("", &["redis-server"]), Redis, &[6379], "redis-cli redis-server"),
        image("vish/stress", Bare, ("stress", &[]), Nothing, &[], "stress"),
        image("stress", Debian, ("", &["stress"]), Nothing, &[], "stress"),
        image("stress-ng", Busybox, ("stress-ng", &[]), Nothing, &[], "stress-ng"),
        image("hpa-example", Debian, ("", &["apache2-foreground"]), Computed, &[80], "apache2-foreground curl"),
        image("metrics-server", Bare, ("/metrics-server", &[]), Metrics, &[443], "metrics-server"),
        image("kubectl", Debian, ("kubectl", &[]), Nothing, &[], "kubectl"),
        image(
            "registry",
            Busybox,
            ("", &["registry", "serve", "/etc/distribution/config.yml"]),
            Registry,
            &[5000],
            "registry",
        ),
        image("memcached", Debian, ("", &["memcached"]), Other, &[11211], "memcached"),
        image("postgres", Debian, ("", &["postgres"]), Other, &[5432], "postgres"),
        image("mysql", Debian, ("", &["mysqld"]), Sql, &[3306], "curl mysql mysqladmin mysqld"),
        image("mariadb", Debian, ("", &["mariadbd"]), Sql, &[3306], "mariadb mariadb-admin mariadbd mysql"),
        image("bmuschko/web-app", Debian, ("", &["web-app"]), Nothing, &[3000], "curl web-app"),
        image("wordpress", Debian, ("", &["wordpress"]), Nothing, &[80], "curl wordpress"),
        image("mongo", Debian, ("", &["mongod"]), Other, &[27017], "mongod"),
        image("rabbitmq", Debian, ("", &["rabbitmq-server"]), Other, &[5672], "rabbitmq-server"),
        image("debian", Debian, ("", &["bash"]), Nothing, &[], ""),
        image("ubuntu", Debian, ("", &["/bin/bash"]), Nothing, &[], "free pgrep pkill ps top watch"),
        image("fedora", Debian, ("", &["/bin/bash"]), Nothing, &[], "curl"),
        image("centos", Debian, ("", &["/bin/bash"]), Nothing, &[], "curl"),
        image("rockylinux", Debian, ("", &["/bin/bash"]), Nothing, &[], "curl"),
        image("amazonlinux", Debian, ("", &["/bin/bash"]), Nothing, &[], "curl"),
        image("perl", Debian, ("", &["perl"]), Nothing, &[], "perl"),
        image("python", Debian, ("", &["python3"]), Nothing, &[], "python python3"),
        image("node", Debian, ("", &["node"]), Nothing, &[], "node"),
        image("coredns", Bare, ("coredns", &[]), Dns, &[53, 8080, 8181, 9153], "coredns"),
        image("kube-proxy", Bare, ("", &[]), Health, &[10249, 10256], "iptables iptables-save kube-proxy"),
        image("tigera/operator", Bare, ("operator", &[]), Nothing, &[], "operator"),
        image("etcd", Bare, ("", &["etcd"]), Other, &[2379, 2380], "etcd etcdctl etcdutl"),
        image("kube-apiserver", Bare, ("", &[]), Other, &[], "kube-apiserver"),
        image("kube-controller-manager", Bare, ("", &[]), Health, &[10257], "kube-controller-manager"),
        image("kube-scheduler", Bare, ("", &[]), Health, &[10259], "kube-scheduler"),
        image("pause", Bare, ("/pause", &[]), Nothing, &[], "pause"),
        image(
            "ingress-nginx/controller",
            Debian,
            ("", &["nginx-ingress-controller"]),
            Other,
            &[80, 443, 10254],
            "curl nginx-ingress-controller",
        ),
        image("podinfo", Busybox, ("", &["podinfo"]), Podinfo, &[9898, 9999], "curl podinfo"),
        image("node-exporter", Busybox, ("node_exporter", &[]), NodeExporter, &[9100], "node_exporter"),
        image("kube-state-metrics", Bare, ("kube-state-metrics", &[]), Health, &[8080, 8081], "kube-state-metrics"),
        image("tomcat", Debian, ("", &["catalina.sh", "run"]), Httpd, &[8080], "catalina.sh curl"),
    ]
};

/// The last part of an image's name, without tag and digest.
pub fn short(image: &str) -> &str {
    let name = image.rsplit('/').next().unwrap_or(image);
    name.split([':', '@']).next().unwrap_or(name)
}

/// The name of the program at a path.
pub fn base_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Finds an image.
pub fn find(image: &str) -> Image {
    let name = short(image);
    // Some images have the same last part of the name and are identified by the last two.
    let is_it = |known: &&Image| {
        known
            .name
            .strip_suffix(name)
            .is_some_and(|folder| folder.is_empty() || folder.ends_with('/') && image.contains(known.name))
    };
    let known = *IMAGES.iter().find(is_it).unwrap_or(&UNKNOWN);
    if image.contains("/distroless/") {
        return Image { base: Base::Bare, ..known };
    }
    // Many images also have a variant based on Alpine.
    let is_small = known.base == Base::Debian && image.rsplit(':').next().is_some_and(|tag| tag.contains("alpine"));
    if is_small { Image { base: Base::Busybox, ..known } } else { known }
}

impl Image {
    /// Whether the content of the image is unknown.
    pub fn is_unknown(&self) -> bool {
        self.name.is_empty()
    }

    /// Whether it has a program, given by name or by path in a program directory.
    pub fn has(&self, path: &str) -> bool {
        let name = base_name(path);
        let place = path.strip_suffix(name).unwrap_or_default();
        let fits = matches!(place, "" | "/" | "/bin/" | "/usr/bin/" | "/usr/local/bin/" | "/sbin/" | "/usr/sbin/");
        // Alpine's package manager.
        let is_apk = name == "apk" && self.base == Base::Busybox && !self.name.starts_with("busybox");
        fits && (self.base.has(name) || is_in(self.tools, name) || is_apk)
    }

    /// Whether a path in the image is a directory; `None` if the image does not have the path. Only knows the paths on
    /// which people mount volumes.
    pub fn is_directory(&self, path: &str) -> Option<bool> {
        const DIRECTORIES: &str = "/ /bin /etc /home /media /mnt /opt /root /run /srv /tmp /usr /var /var/log";
        let (directories, files) = match self.serves {
            Serves::Nginx => (
                "/etc/nginx /etc/nginx/conf.d /usr/share/nginx/html",
                "/etc/nginx/conf.d/default.conf /etc/nginx/nginx.conf /usr/share/nginx/html/index.html",
            ),
            _ => ("", ""),
        };
        match self.base != Base::Bare {
            true if is_in(directories, path) || is_in(DIRECTORIES, path) => Some(true),
            true if is_in(files, path) || is_in("/etc/group /etc/os-release /etc/passwd", path) => Some(false),
            _ => None,
        }
    }

    /// The resource usage of its idle server: thousandths of a processor, and memory in KiB.
    pub fn idle(&self) -> (u64, u64) {
        match self.name {
            "kube-apiserver" => (42, 262_144),
            "etcd" => (21, 53_248),
            "kube-controller-manager" => (14, 49_152),
            "kube-scheduler" => (4, 24_576),
            "kube-proxy" => (1, 17_408),
            "coredns" => (2, 15_360),
            "metrics-server" => (4, 18_432),
            "mysql" | "mariadb" => (6, 390_000),
            "mongo" => (5, 120_000),
            "rabbitmq" => (4, 110_000),
            "postgres" => (1, 26_000),
            "redis" | "valkey" | "gb-redis-follower" => (2, 4_300),
            "tomcat" => (2, 105_000),
            "node" | "kubernetes-bootcamp" | "nodejs-hello-world" | "dgkanatsios/simpleapp" => (1, 31_000),
            "hpa-example" => (1, 9_000),
            "httpd" => (1, 6_200),
            "nginx" | "nginx-unprivileged" => (0, 3_400),
            _ => (0, 900),
        }
    }

    /// The processor time for one response, in microseconds.
    pub fn cost(&self) -> u64 {
        if self.serves == Serves::Computed { 100_000 } else { 300 }
    }

    /// The default user and group of its processes.
    pub fn user(&self) -> (u32, u32) {
        match self.name {
            "nginx-unprivileged" => (101, 101),
            "curl" => (100, 101),
            "coredns" | "http-echo" => (65_532, 65_532),
            "metrics-server" => (1_000, 1_000),
            _ => (0, 0),
        }
    }

    /// Whether the image's start script puts its program before arguments that begin with this word. It does so before
    /// a flag, and in two images before everything that is no program.
    fn completes(&self, word: &str) -> bool {
        let has_script = "curl mariadb memcached mongo mysql node postgres rabbitmq redis valkey";
        is_in(has_script, self.name)
            && (word.starts_with('-') || matches!(self.name, "curl" | "node") && !self.has(word))
    }

    /// The program that listens on its ports.
    fn server(&self) -> &'static str {
        if self.entry.is_empty() { self.args.first().copied().unwrap_or(self.name) } else { self.entry }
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
        // Programs that are started explicitly, with any image.
        match program {
            "python" | "python3" if arguments.iter().any(|word| word == "http.server") => {
                return vec![number(arguments.last().map(String::as_str), 8000)];
            }
            "agnhost" => {
                return match arguments.first().map(String::as_str) {
                    Some("netexec") => vec![number(flag(arguments, "http-port"), 8080)],
                    Some("serve-hostname") => vec![number(flag(arguments, "port"), 9376)],
                    Some("liveness") => vec![8080],
                    Some("grpc-health-checking") => vec![number(flag(arguments, "port"), 5000)],
                    Some("webhook" | "crd-conversion-webhook") => vec![number(flag(arguments, "port"), 443)],
                    _ => Vec::new(),
                };
            }
            "http-echo" => return vec![number(flag(arguments, "listen"), 5678)],
            "whoami" if image.serves == Serves::Whoami => return vec![number(flag(arguments, "port"), 80)],
            "metrics-server" => return vec![number(flag(arguments, "secure-port"), 443)],
            "hello-app" => {
                let port = self.env.iter().find(|(name, _)| name == "PORT").map(|(_, port)| port.as_str());
                return vec![number(port, 8080)];
            }
            _ => {}
        }
        // A command other than the image's own: its ports are unknown.
        if program.starts_with(image.server()) { image.ports.to_vec() } else { Vec::new() }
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

/// Programs in server images that exit when they are done, or that do work without requests.
const CLIENTS: &str = "curl envoy-gateway etcdctl etcdutl gateway iptables iptables-save jq kubectl mariadbd mysqld redis-cli \
    valkey-cli";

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
        ("nginx", _) if is_confined => None,
        ("nginx", [flag]) if flag != "-g" => None,
        _ if is_in(CLIENTS, name) => None,
        // Other programs of a server's image do work.
        _ if known.serves != Serves::Nothing && name.starts_with(base_name(known.server())) => Some(Rest::Forever),
        ("pause", _) => Some(Rest::Forever),
        // The programs of unknown images are only known to the machine with their files.
        _ => None,
    }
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
