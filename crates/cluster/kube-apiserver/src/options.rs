//! The flags of kube-apiserver and the files that they name (`pkg/controlplane/apiserver/options`).

use crate::audit::Audit;
use crate::clients::{KubeletClient, etcd_servers};
use crate::config::Config;
use crate::encryption::{Encryption, RELOAD_FLAG};
use crate::gates::Gates;
use crate::modes::Modes;
use crate::offered::Offered;
use crate::plugins::Plugins;
use crate::serving::Serving;
use crate::tokens::Keys;
use kube_api::User;
use kube_runtime::Invocation;

/// Reads the configuration of an API server from its command line.
///
/// # Errors
/// The problem, in the words of the real API server.
pub(super) fn read(before: &Config, invocation: &Invocation) -> Result<Config, String> {
    let usual = Config::default();
    let mut wrong = Vec::new();
    let mut noted = |result: Result<(), String>| wrong.extend(result.err());
    let mut config = Config {
        version: invocation.release_or(&before.version),
        service_cidr: "10.0.0.0/24".into(),
        machine: invocation.machine.clone(),
        node_ports: usual.node_ports,
        allows_privileged: invocation.switch("allow-privileged") == Some(true),
        anonymous: invocation.switch("anonymous-auth") != Some(false),
        extends_tokens: invocation.switch("service-account-extend-token-expiration") != Some(false),
        ..before.clone()
    };
    if invocation.list("etcd-servers").is_empty() {
        noted(Err("--etcd-servers must be specified".into()));
    }
    if let Some(range) = invocation.flag("service-cluster-ip-range") {
        noted(network(range).map(|network| config.service_cidr = network));
    }
    if let Some(range) = invocation.flag("service-node-port-range") {
        noted(ports(range).map(|ports| config.node_ports = ports));
    }
    noted(longest_token(invocation).map(|seconds| config.max_token_seconds = seconds));
    // `--authorization-config` is not simulated, and must not open the server to everybody.
    let modes = invocation.flag("authorization-mode").or(invocation.flag("authorization-config").map(|_| "Node,RBAC"));
    noted(Modes::read(modes).map(|modes| config.modes = modes));
    noted(Plugins::read(invocation).map(|plugins| config.plugins = plugins));
    noted(Gates::read(invocation, config.revision).map(|gates| config.gates = gates));
    noted(Offered::read(invocation).map(|offered| config.offered = offered));
    noted(own_node_port(invocation, config.node_ports).map(|port| config.own_node_port = port));
    noted(duration(invocation, "event-ttl").map(|ttl| config.event_seconds = ttl.unwrap_or(usual.event_seconds)));
    let not_ready = integer(invocation, "default-not-ready-toleration-seconds");
    noted(not_ready.map(|seconds| config.not_ready_seconds = seconds.unwrap_or(usual.not_ready_seconds)));
    let unreachable = integer(invocation, "default-unreachable-toleration-seconds");
    noted(unreachable.map(|seconds| config.unreachable_seconds = seconds.unwrap_or(usual.unreachable_seconds)));
    if invocation.switch(RELOAD_FLAG) == Some(true) && invocation.flag("encryption-provider-config").is_none() {
        noted(Err(format!("--{RELOAD_FLAG} must be set with --encryption-provider-config")));
    }
    match &wrong[..] {
        [] => {}
        [one] => return Err(one.clone()),
        all => return Err(format!("[{}]", all.join(", "))),
    }
    config.keys = Keys::read(invocation, config.revision)?;
    config.etcd_servers = etcd_servers(invocation)?;
    config.kubelet_client = Some(KubeletClient::read(invocation)?);
    if invocation.given("proxy-client-cert-file").and(invocation.given("proxy-client-key-file")).is_some() {
        invocation.key_pair("proxy-client-cert-file", "proxy-client-key-file")?;
    }
    let (serving, anonymous) = Serving::read(invocation)?;
    // `AlwaysAllow` turns anonymous requests off (`ApplyAuthorization`).
    (config.serving, config.anonymous) = (serving, anonymous.unwrap_or(config.anonymous && !config.modes.all));
    config.plugins.configure(invocation)?;
    config.encryption = Encryption::read(invocation)?.into();
    config.tokens = invocation
        .flag("token-auth-file")
        .map_or(Ok(Vec::new()), |path| tokens_of_file(path, &String::from_utf8_lossy(invocation.read(path)?)))?;
    config.audit = Audit::read(invocation)?.into();
    Ok(config)
}

/// The value of a flag in seconds.
fn duration(invocation: &Invocation, name: &str) -> Result<Option<i64>, String> {
    let Some(text) = invocation.flag(name) else { return Ok(None) };
    let nanos = calendar::duration::parse(text)
        .map_err(|why| format!("invalid argument {text:?} for \"--{name}\" flag: {why}"))?;
    Ok(Some(nanos / 1_000_000_000))
}

/// The value of a flag with a whole number, if it is given.
fn integer(invocation: &Invocation, name: &str) -> Result<Option<i64>, String> {
    let Some(text) = invocation.flag(name) else { return Ok(None) };
    let number = text.parse().map_err(|why| format!("invalid argument {text:?} for \"--{name}\" flag: {why}"))?;
    Ok(Some(number))
}

/// The node port of the Service `kubernetes`.
fn own_node_port(invocation: &Invocation, (first, last): (i64, i64)) -> Result<Option<i64>, String> {
    let name = "kubernetes-service-node-port";
    let text = invocation.flag(name).unwrap_or("0");
    match text.parse::<i64>() {
        Ok(0) => Ok(None),
        Ok(port) if (first..=last).contains(&port) => Ok(Some(port)),
        Ok(port) => Err(format!("kubernetes service node port range {first}-{last} doesn't contain {port}")),
        Err(_) => Err(format!(
            "invalid argument {text:?} for \"--{name}\" flag: strconv.ParseInt: parsing {text:?}: invalid syntax"
        )),
    }
}

fn network(range: &str) -> Result<String, String> {
    let first = range.split(',').next().unwrap_or_default();
    match cidr::parse(first) {
        Some(cidr::IpNet::V4(range)) if range.prefix_len() < 12 => {
            Err("specified --service-cluster-ip-range is too large; for 32-bit addresses, the mask must be >= 12"
                .into())
        }
        Some(_) => Ok(first.to_owned()),
        None => Err("service-cluster-ip-range[0] is not a valid cidr".into()),
    }
}

/// The longest lifetime of a token in seconds (`--service-account-max-token-expiration`), if it is limited.
fn longest_token(invocation: &Invocation) -> Result<Option<i64>, String> {
    let name = "service-account-max-token-expiration";
    match duration(invocation, name)?.unwrap_or(0) {
        0 => Ok(None),
        seconds @ 3_600..=4_294_967_296 => Ok(Some(seconds)),
        _ => Err(format!("the {name} must be between 1 hour and 2^32 seconds")),
    }
}

/// The first and last port of `30000-32767` or `30000+100`.
fn ports(range: &str) -> Result<(i64, i64), String> {
    let number = |text: &str| text.trim().parse::<u16>().map(i64::from).ok();
    let ends = match (range.split_once('-'), range.split_once('+')) {
        (Some((first, last)), _) => number(first).zip(number(last)),
        (_, Some((first, more))) => number(first).zip(number(more)).map(|(first, more)| (first, first + more)),
        _ => number(range).map(|port| (port, port)),
    };
    ends.filter(|(first, last)| first <= last).ok_or_else(|| {
        format!(
            "invalid argument {range:?} for \"--service-node-port-range\" flag: unable to parse port range: {range}"
        )
    })
}

/// Reads the file of `--token-auth-file`: token, name, uid, and quoted groups
/// (`staging/src/k8s.io/apiserver/pkg/authentication/token/tokenfile`).
///
/// # Errors
/// If a line has too few columns, in the words of the real server.
fn tokens_of_file(path: &str, text: &str) -> Result<Vec<(String, User)>, String> {
    let mut all = Vec::new();
    for line in text.lines().filter(|line| !line.trim().is_empty() && !line.starts_with('#')) {
        let (plain, quoted) = line.split_once('"').unwrap_or((line, ""));
        let mut columns: Vec<&str> = plain.trim_end_matches(',').split(',').map(str::trim).collect();
        if !quoted.is_empty() {
            columns.push(quoted.split('"').next().unwrap_or_default());
        }
        if columns.len() < 3 {
            let why = format!("must have at least 3 columns (token, user name, user uid), found {}", columns.len());
            return Err(format!("token file '{path}' {why}"));
        }
        let groups = columns.get(3).map_or("", |groups| groups).split(',').map(str::trim);
        let groups = groups.filter(|group| !group.is_empty()).chain(["system:authenticated"]).map(str::to_owned);
        all.push((
            columns[0].to_owned(),
            User { uid: columns[2].to_owned(), ..User::new(columns[1], groups.collect()) },
        ));
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn invocation(flags: &str) -> Invocation {
        let required = "kube-apiserver --etcd-servers=http://localhost:2379 --service-account-issuer=a \
            --service-account-key-file=/key --service-account-signing-key-file=/key";
        let arguments = required.split(' ').chain(flags.split_whitespace()).map(str::to_owned).collect();
        let (_, key) = certificate::Certificate::default().short();
        let files = [
            ("/key", key.as_str()),
            ("/tokens", "abc,ann,u1,\"dev,ops\"\n"),
            ("/short", "abc,ann\n"),
            ("/policy", "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: Metadata\n"),
            ("/empty", "apiVersion: audit.k8s.io/v1\nkind: Policy\n"),
            ("/level", "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: All\n"),
        ];
        let files = files.map(|(path, text)| (path.to_owned(), text.into()));
        Invocation { arguments, files: files.into(), ..Invocation::default() }
    }

    fn check(flags: &str, expected: Result<(), &str>) {
        let found = read(&Config::default(), &invocation(flags)).map(|_| ());
        assert_eq!(found.as_ref().copied().map_err(String::as_str), expected, "{flags}");
    }

    #[test]
    fn version_of_the_api_server_is_the_tag_of_its_image() {
        let invocation = Invocation { release: "v1.35.1".into(), ..invocation("") };
        assert_eq!(read(&Config::default(), &invocation).map(|config| config.version), Ok("v1.35.1".into()));
    }

    #[test]
    fn invalid_api_server_flags_are_reported_with_the_real_messages() {
        check("--token-auth-file=/tokens --audit-policy-file=/policy --audit-log-path=-", Ok(()));
        check("--service-account-max-token-expiration=24h0m0s", Ok(()));
        check(
            "--service-account-max-token-expiration=30m",
            Err("the service-account-max-token-expiration must be between 1 hour and 2^32 seconds"),
        );
        check("--client-ca-file=/none", Err("open /none: no such file or directory"));
        check(
            "--authorization-mode=Foo --enable-admission-plugins=Foo --disable-admission-plugins=Bar",
            Err(
                "[authorization-mode \"Foo\" is not a valid mode, enable-admission-plugins plugin \"Foo\" is unknown, \
                disable-admission-plugins plugin \"Bar\" is unknown]",
            ),
        );
        check(
            "--token-auth-file=/short",
            Err("token file '/short' must have at least 3 columns (token, user name, user uid), found 2"),
        );
        check(
            "--audit-policy-file=/none --audit-log-path=-",
            Err("loading audit policy file: failed to read file path \"/none\": open /none: no such file or directory"),
        );
        check(
            "--audit-policy-file=/empty --audit-log-path=-",
            Err("loading audit policy file: loaded illegal policy with 0 rules: from file /empty"),
        );
        check(
            "--audit-policy-file=/level --audit-log-path=-",
            Err("loading audit policy file: rules[0].level: Unsupported value: \"All\": supported values: \"None\", \
                \"Metadata\", \"Request\", \"RequestResponse\": from file /level"),
        );
    }
}
