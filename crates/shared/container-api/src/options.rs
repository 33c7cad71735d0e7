//! The options that the programs of images know. A server that rests has no process that could report the others.

use crate::image::{base_name, find, is_in};

/// The programs that reject or report an unknown option themselves.
const PARSERS: &str = "createdb etcd mariadb mariadb-admin mysql mysqladmin nginx nginx-debug pg_dump pg_isready postgres psql \
    redis-cli redis-server valkey-cli valkey-server";

/// As a container's first process, these stand for a component, whose flags are in the ledger.
const COMPONENTS: &str = "kube-apiserver kube-controller-manager kube-proxy kube-scheduler";

/// Programs, and their options that work or make no difference. One with a value is only known with that value. A program
/// without a row knows none.
const KNOWN: &[(&str, &str)] = &[
    ("agnhost", "delay-unhealthy-sec http-port port service tls-cert-file tls-private-key-file"),
    ("apachectl httpd httpd-foreground", "D DFOREGROUND V f k t v"),
    ("controller speaker", "log-level port=7472"),
    ("coredns", "conf"),
    ("envoy-gateway", "config-path"),
    ("flanneld", "ip-masq kube-subnet-mgr"),
    ("gateway", "gateway-ctlr-name gatewayclass health-port=8081 service"),
    ("http-echo", "listen status-code text"),
    ("iptables iptables-save", "L S list list-rules n nL t table"),
    ("kube-apiserver kube-controller-manager kube-proxy kube-scheduler", "h help version"),
    (
        "kube-webhook-certgen",
        "ca-name cert-name host key-name namespace patch-failure-policy patch-mutating patch-validating \
         secret-name webhook-name",
    ),
    ("local-path-provisioner", "config debug"),
    ("mariadbd mysqld", "port"),
    (
        "metrics-server",
        "cert-dir kubelet-insecure-tls kubelet-preferred-address-types kubelet-use-node-status-port \
         metric-resolution=15s secure-port",
    ),
    ("mongod", "bind_ip bind_ip_all"),
    (
        "nginx-ingress-controller",
        "configmap controller-class=k8s.io/ingress-nginx default-backend-service election-id \
         ingress-class=nginx validating-webhook=:8443 validating-webhook-certificate validating-webhook-key \
         watch-ingress-without-class",
    ),
    ("node_exporter", "path.procfs path.rootfs path.sysfs web.listen-address"),
    ("operator", "manage-crds"),
    ("perl", "Mbignum=bpi e l le w wle"),
    ("podinfo", "grpc-port grpc-service-name port=9898"),
    ("python python3", "b bind d directory m u"),
    ("stress stress-ng", "c cpu cpus m mem-total t timeout vm vm-bytes vm-hang vm-keep"),
    ("whoami", "name port"),
];

/// Programs whose first operand is a subcommand, and those of their subcommands that work. The real program of a row
/// without any rejects operands.
const COMMANDS: &[(&str, &str)] = &[
    ("agnhost", "crd-conversion-webhook grpc-health-checking liveness netexec pause serve-hostname webhook"),
    ("catalina.sh", "run"),
    ("coredns http-echo kube-state-metrics node_exporter", ""),
    ("envoy-gateway", "server"),
    ("gateway", "controller static-mode"),
    ("local-path-provisioner", "start"),
    ("registry", "serve"),
];

/// The first argument that is neither an option nor, possibly, the value of one.
pub fn subcommand(arguments: &[String]) -> Option<&str> {
    let mut words = arguments.iter();
    while let Some(word) = words.next() {
        if !word.starts_with('-') {
            return Some(word);
        }
        if !word.contains('=') {
            words.next();
        }
    }
    None
}

/// Whether the arguments of a program select one of its [`COMMANDS`].
pub fn has_simulated_command(program: &str, arguments: &[String]) -> bool {
    let is_selected = |commands: &str| subcommand(arguments).is_some_and(|word| is_in(commands, word));
    COMMANDS.iter().any(|(programs, commands)| is_in(programs, program) && is_selected(commands))
}

/// The notice for a subcommand that a program ignores. `agnhost` knows all of its own, and reports them itself.
fn ignored_command(program: &str, arguments: &[String]) -> Option<String> {
    let word = subcommand(arguments)?;
    let has_commands = program != "agnhost" && COMMANDS.iter().any(|(programs, _)| is_in(programs, program));
    if !has_commands || has_simulated_command(program, arguments) {
        return None;
    }
    Some(format!(
        "Kubarium's {program} ignores the argument {word:.100} and starts its server, while the real one runs that \
         command or fails."
    ))
}

/// The notice for the subcommand or the options that a program of an image ignores. `is_first` is true for a
/// container's first process.
pub fn ignored_options(image: &str, words: &[String], is_first: bool) -> Option<String> {
    let (program, arguments) = words.split_first()?;
    let (name, image) = (base_name(program), find(image));
    let reports = is_in(PARSERS, name)
        || (image.name, name) == ("busybox", "httpd")
        || is_first && is_in(COMPONENTS, name)
        || image.has_stand_in() && crate::file_server(words).is_none();
    if reports || image.programs().all(|own| own != name) {
        return None;
    }
    if let Some(notice) = ignored_command(name, arguments) {
        return Some(notice);
    }

    let known = KNOWN.iter().find(|(programs, _)| is_in(programs, name)).map_or("", |(_, known)| known);
    let is_ignored = |word: &&str| {
        let option = word.trim_start_matches('-');
        let key = option.split_once('=').map_or(option, |(key, _)| key);
        word.starts_with('-') && option.starts_with(char::is_alphabetic) && !is_in(known, option) && !is_in(known, key)
    };
    let ignored = arguments.iter().map(String::as_str).filter(is_ignored).filter_map(|word| word.split('=').next());
    let list = ignored.collect::<Vec<_>>().join(", ");
    (!list.is_empty()).then(|| format!("Kubarium's {name} ignores {list:.400}, which the real one applies or rejects."))
}
