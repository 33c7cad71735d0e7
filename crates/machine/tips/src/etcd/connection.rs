//! Why `etcdctl` gets no answer: endpoints, certificates, and members that are down.

use crate::declared::Call;
use crate::finding::{Finding, closest, is_among, is_number, listed, say};
use crate::source::quote;
use cmd_etcd::facts::{Connection, Declaration, Reply};
use etcd_api::rpc::{Code, Status};
use machine_api::tips::{ConnectionCause, FailedConnection, Member, Topic};
use protocol::Power;
use shell::record::Line;
use std::rc::Rc;

/// Where kubeadm puts the files for each flag.
pub const CERTIFICATES: [(&str, &str); 3] = [
    ("cacert", "/etc/kubernetes/pki/etcd/ca.crt"),
    ("cert", "/etc/kubernetes/pki/etcd/server.crt"),
    ("key", "/etc/kubernetes/pki/etcd/server.key"),
];

/// The text of the alias that passes those files. It names no endpoint, because `--endpoints` in the line would add to it.
pub const ETCDCTL_ALIAS: &str = "etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt \
    --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";

fn variable_name(flag: &str) -> String {
    format!("ETCDCTL_{}", flag.to_uppercase().replace('-', "_"))
}

fn variable(call: &Call<'_>, flag: &str) -> Option<String> {
    let tool = call.run.fact::<Declaration>()?;
    tool.variables
        .iter()
        .find(|(name, value)| *name == variable_name(flag) && !value.is_empty())
        .map(|(_, value)| value.clone())
}

/// The value of a global flag, which can also come from the environment.
pub fn setting(call: &Call<'_>, flag: &str) -> String {
    variable(call, flag).unwrap_or_else(|| call.flags.text(flag).to_owned())
}

/// The line with other values for global flags, each in the way in which you have set it.
fn with_settings(call: &Call<'_>, settings: &[(&str, &str)]) -> String {
    let changed = settings.iter().filter(|(flag, value)| setting(call, flag) != *value);
    let (variables, flags): (Vec<_>, Vec<_>) = changed.copied().partition(|(flag, _)| variable(call, flag).is_some());

    let names: Vec<&str> = flags.iter().map(|(flag, _)| *flag).collect();
    let args = flags
        .iter()
        .rev()
        .fold(call.without(&names), |args, (flag, value)| args.splice(1..1, &[&format!("--{flag}={value}")]));
    let assignments = variables.iter().map(|(flag, value)| format!("{}={} ", variable_name(flag), quote(value)));
    call.rewrite_after(&assignments.collect::<String>(), &args)
}

pub fn offer_setting(call: &Call<'_>, finding: Finding, flag: &str, value: &str) -> Option<Finding> {
    Some(call.search.offer(finding, with_settings(call, &[(flag, value)])))
}

/// A variable and a flag set the same thing.
pub fn conflict(call: &Call<'_>, variable: &str) -> Finding {
    let line = &call.text;
    let mut of_alias = call.flags_of_alias().into_iter().filter_map(|flag| flag.strip_prefix("--")?.split('=').next());
    if let Some(flag) = of_alias.find(|flag| variable_name(flag) == variable) {
        let finding = say!(
            "The alias `etcdctl` adds `--{flag}`, which etcdctl refuses together with `{variable}`. To use variables, \
             type `unalias etcdctl`."
        );
        // bash expands the aliases of a line before it runs any of its commands.
        return call.search.offer(finding, format!("unalias etcdctl\n{line}"));
    }

    let finding = say!(
        "You have set both `{variable}` and its flag, which etcdctl refuses. Leave out the flag, or unset the variable."
    );
    call.search.offer(finding, format!("unset {variable}; {line}"))
}

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    if call.tool != "etcdctl" || call.is_group || call.waits_for_input() {
        return None;
    }
    if let Some(finding) = misspelled_variable(call) {
        return Some(finding);
    }
    if call.has_succeeded() {
        return None;
    }

    let failure = crate::failed_connection(&call.run);
    let is_refused = call
        .run
        .fact::<Status>()
        .is_some_and(|status| !matches!(status.code, Code::Unavailable | Code::DeadlineExceeded));
    if is_refused || call.run.fact::<Reply>().is_some() && call.verb() != "endpoint" {
        return None;
    }
    let is_retrying = failure.is_some() && call.verb() == "watch" && call.is_stuck();
    let finding = address(call).or_else(|| match failure {
        Some(failure) if matches!(failure.cause, ConnectionCause::Refused | ConnectionCause::NoSuchHost) => {
            failed_connection(call, &failure)
        }
        Some(failure) => Some(about_certificates(call, failed_connection(call, &failure)?)),
        None => match certificate_files(call) {
            Some(finding) => Some(about_certificates(call, finding)),
            None => Some(silence(call).or_else(|| without_leader(call))?.or_see("quorum-and-raft")),
        },
    })?;

    if !is_retrying {
        return Some(finding);
    }
    let text = format!("{} A watch has no timeout, so it keeps trying without printing an error.", finding.text);
    Some(Finding { text, ..finding })
}

/// Finding the certificates is part of an exercise, so its first failed `etcdctl` gets no line that has found them.
fn about_certificates(call: &Call<'_>, finding: Finding) -> Finding {
    let finding = finding.or_see("tls-in-etcd");
    let adds =
        |path: &str| finding.command.as_ref().is_some_and(|line| line.contains(path)) && !call.text.contains(path);
    let has_failed =
        |line: &Rc<Line>| line.runs().iter().any(|run| run.fact::<Declaration>().is_some() && run.code() != Some(0));

    let is_first_slip = !call.search.is_open() && !call.earlier_lines().iter().any(has_failed);
    if is_first_slip && CERTIFICATES.iter().any(|(_, path)| adds(path)) {
        return Finding { command: None, alias: None, ..finding };
    }
    finding
}

fn misspelled_variable(call: &Call<'_>) -> Option<Finding> {
    let names: Vec<String> = call.flags.inherited().iter().map(|flag| variable_name(flag.name)).collect();
    let tool = call.run.fact::<Declaration>()?;
    tool.variables.iter().filter(|(name, _)| !names.contains(name)).find_map(|(name, _)| {
        let plain = name.replace("ETCD_", "ETCDCTL_").replace("CA_FILE", "CACERT").replace("_FILE", "");
        let renamed = names.iter().find(|known| **known == plain && !call.has_succeeded()).map(String::as_str);
        let meant = renamed
            .or_else(|| closest(name, &names))
            .filter(|meant| tool.variables.iter().all(|(set, _)| set != meant))?;
        (!call.typed().contains(name.as_str()))
            .then(|| say!("etcdctl ignores the variable `{name}`. The one that it reads is called `{meant}`."))
    })
}

/// Endpoints that cannot be right, whatever the state of the members.
fn address(call: &Call<'_>) -> Option<Finding> {
    let endpoints = setting(call, "endpoints");
    let members = &call.search.evidence.inquiry.members;
    // The brackets of an IPv6 address end before the port.
    if let Some(list) =
        endpoints.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).filter(|it| !it.contains("::"))
    {
        let finding =
            say!("The brackets become part of the first and the last address. Separate endpoints with commas alone.");
        return offer_setting(call, finding.at(&endpoints), "endpoints", list);
    }

    endpoints.split(',').filter(|endpoint| !endpoint.is_empty() && !endpoint.starts_with("unix")).find_map(|endpoint| {
        let instead = |finding: Finding, new: &str| {
            offer_setting(call, finding.at(endpoint), "endpoints", &endpoints.replacen(endpoint, new, 1))
        };
        let authority = endpoint.rsplit("://").next()?.trim_end_matches('/');
        if let Some(member) = members.iter().find(|member| {
            Some(&*member.view.name) == authority.split(':').next()
                && !call.search.evidence.nodes.contains(&member.view.name)
        }) {
            return instead(
                say!("`{}` is the name of a member, but `--endpoints` needs its address.", member.view.name),
                &endpoint_of(member)?,
            );
        }

        match authority.rsplit_once(':') {
            None if is_number(authority) => {
                instead(say!("An endpoint needs a host before the port."), &format!("127.0.0.1:{authority}"))
            }
            None => instead(
                say!("An endpoint needs a port after the host. etcd serves clients on 2379 by default."),
                &format!("{endpoint}:2379"),
            ),
            Some((_, "6443")) => instead(
                say!("Port 6443 is the API server's. etcd serves clients on 2379."),
                &endpoint.replace(":6443", ":2379"),
            ),
            Some((_, port)) => {
                let (_, client_port) =
                    members.iter().find(|member| port.parse() == Ok(member.peer_port))?.clients.first()?;
                let finding = say!("Port {port} is for the traffic between members. Clients use {client_port}.");
                instead(finding, &endpoint.replace(&format!(":{port}"), &format!(":{client_port}")))
                    .filter(|finding| finding.command.is_some())
            }
        }
    })
}

fn failed_connection(call: &Call<'_>, FailedConnection { host, port, cause }: &FailedConnection) -> Option<Finding> {
    let endpoints = setting(call, "endpoints");
    let usual = with_settings(call, &CERTIFICATES);
    match cause {
        ConnectionCause::Refused => refused(call, host, *port),
        ConnectionCause::NoSuchHost => offer_setting(
            call,
            say!("This machine knows no host called `{host}`.").at(host),
            "endpoints",
            &endpoints.replace(host, "127.0.0.1"),
        ),
        ConnectionCause::ClientWithoutTls if endpoints.contains("http://") => {
            let finding = say!("This etcd only accepts TLS, which `http://` turns off. Use `https://`.");
            offer_setting(call, finding.at("http"), "endpoints", &endpoints.replace("http://", "https://"))
        }
        ConnectionCause::ServerWithoutTls => {
            if let Some(unit) = unit_with_tls(call) {
                let finding = say!(
                    "Port {port} has no TLS, although `{unit}` has `--cert-file`, so etcd has not got that flag. Check \
                     that each line of `ExecStart` but the last ends in `\\`, then reload systemd and restart etcd."
                );
                return (!call.is_part_of_exercise(&unit)).then_some(finding);
            }

            let line = call.rewrite(&call.without(&["cacert", "cert", "key"])).replace("https://", "http://");
            Some(
                call.search
                    .offer(say!("Port {port} has no TLS. Use `http://`, without certificates.").at("https"), line),
            )
            .filter(|_| call.search.is_open())
        }
        _ if CERTIFICATES.iter().all(|(flag, _)| setting(call, flag).is_empty()) => Some(no_certificates(call, usual)),
        ConnectionCause::NoClientCertificate | ConnectionCause::ClientWithoutTls => {
            Some(call.search.offer(
                say!("This etcd requires a certificate from its clients, too. Add `--cert` and `--key`."),
                usual,
            ))
        }
        ConnectionCause::UntrustedServer if setting(call, "cacert").is_empty() => Some(call.search.offer(
            say!("etcdctl cannot verify the server without etcd's certificate authority. Add `--cacert`."),
            usual,
        )),
        // If the usual files do not work either, the fault is not in the line.
        ConnectionCause::UntrustedServer => {
            let finding = say!(
                "The file in `--cacert` is not the authority that has signed etcd's certificate. etcd and \
                 Kubernetes have different CAs."
            );
            call.search.confirm(finding.at(&setting(call, "cacert")), usual)
        }
        ConnectionCause::RejectedClientCertificate => {
            let finding = say!(
                "etcd rejects the certificate in `--cert`. It only accepts valid client certificates from its own CA."
            );
            call.search.confirm(finding.at(&setting(call, "cert")), usual)
        }
        ConnectionCause::WrongServerName => call.search.is_open().then(|| {
            say!("The member's certificate is not valid for `{host}`. Use an address that it lists.").at(host)
        }),
    }
}

/// `usual` is the line with the certificates of kubeadm.
fn no_certificates(call: &Call<'_>, usual: String) -> Finding {
    const CURE: &str = "Add `--cacert`, `--cert` and `--key`.";
    if call.search.evidence.session.alias("etcdctl") == Some(ETCDCTL_ALIAS) {
        let finding = say!("The alias with etcd's certificates only applies if `etcdctl` is the first word. {CURE}");
        return call.search.offer(finding, usual);
    }

    let finding = say!("This etcd only accepts TLS connections with a client certificate. {CURE}");
    let mut finding = call.search.offer(finding, usual.clone());
    if finding.command == Some(usual) && call.run.args[0] == "etcdctl" {
        finding.alias = Some(format!("alias etcdctl='{ETCDCTL_ALIAS}'"));
    }
    finding
}

/// The file of your only unit for etcd, if it is meant to serve clients with TLS.
fn unit_with_tls(call: &Call<'_>) -> Option<String> {
    const UNITS: &str = "/etc/systemd/system";
    let files = call.run.files()?;
    let paths = call.list(UNITS).into_iter().map(|name| format!("{UNITS}/{name}"));
    let texts = paths.filter_map(|path| Some((String::from_utf8_lossy(&files.read(&path).ok()?).into_owned(), path)));

    let (text, path) =
        crate::finding::only(texts.filter(|(text, _)| text.contains("/etcd") && !text.contains("--etcd-")))?;
    (text.contains("--cert-file") && text.contains("https://")).then_some(path)
}

fn certificate_files(call: &Call<'_>) -> Option<Finding> {
    if call.run.code() != Some(super::BAD_ARGUMENTS) {
        return None;
    }

    let [authority, certificate, key] = CERTIFICATES.map(|(flag, _)| setting(call, flag));
    if is_among(call.verb(), "get put del watch") && !key.is_empty() && certificate.is_empty() && !call.exists(&key) {
        let finding = say!("`--key` is the file of a TLS key. The key to work on is a plain argument.");
        return call.offer(finding.at("--key"), call.without(&["key"]).replace(call.verb(), &[call.verb(), &key]));
    }

    let usual = with_settings(call, &CERTIFICATES);
    if let Some(file) = [&authority, &certificate, &key].into_iter().find(|file| !file.is_empty() && !call.exists(file))
    {
        if !call.flags_of_alias().is_empty()
            && let Some(finding) = on_node_without_member(call)
        {
            return Some(finding);
        }

        let finding = say!("`{file}` does not exist. etcd's certificates are in `/etc/kubernetes/pki/etcd`.").at(file);
        let plain = say!("`{file}` does not exist, and this etcd needs no certificates.").at(file);
        let line = call.rewrite(&call.without(&["cacert", "cert", "key"])).replace("https://", "http://");
        return call
            .search
            .confirm(finding, usual)
            .or_else(|| call.search.confirm(plain, line))
            .or_else(|| crate::files::missing(call, file));
    }

    let is_key = |file: &str| {
        call.run
            .files()
            .and_then(|files| files.read(&call.path(file)).ok())
            .is_some_and(|pem| machine_api::Certificate::read(&pem).is_none())
    };
    match (certificate.is_empty(), key.is_empty()) {
        (false, true) => {
            Some(call.search.offer(say!("A certificate only works together with its private key. Add `--key`."), usual))
        }
        (true, false) => Some(
            call.search.offer(say!("A private key only works together with its certificate. Add `--cert`."), usual),
        ),
        _ if is_key(&authority) => call.search.confirm(
            say!("`--cacert` needs the certificate of the authority, not a private key.").at(&authority),
            usual,
        ),
        (true, true) => None,
        _ if is_key(&certificate) || !is_key(&key) => call.search.confirm(
            say!(
                "The files are mixed up: `--cert` needs the certificate (`.crt`), and `--key` its private key \
                 (`.key`)."
            ),
            usual,
        ),
        _ => call
            .search
            .confirm(say!("The key in `--key` does not belong to the certificate in `--cert`.").at(&key), usual),
    }
}

fn endpoint_of(member: &Member) -> Option<String> {
    member.clients.last().map(|(host, port)| format!("{}:{port}", host.replace("0.0.0.0", "127.0.0.1")))
}

fn is_working(member: &&Member) -> bool {
    member.view.power == Power::Running && !member.view.cut_off
}

fn on_node_without_member(call: &Call<'_>) -> Option<Finding> {
    let nodes = &call.search.evidence.nodes;
    let machine = nodes.iter().position(|node| Some(node) == call.run.hostname().as_ref())?;
    let has_member = call.search.evidence.inquiry.members.iter().any(|member| member.view.machine as usize == machine);
    (machine > 0 && !has_member)
        .then(|| say!("No etcd member runs on `{}`. Use etcdctl on `{}`.", nodes[machine], nodes[0]))
}

fn refused(call: &Call<'_>, host: &str, port: u16) -> Option<Finding> {
    let evidence = call.search.evidence;
    let members = &evidence.inquiry.members;
    let is_asked = |member: &Member| member.clients.iter().any(|(_, own)| *own == port);
    let is_down = members.iter().any(is_asked) && members.iter().all(|member| member.view.power == Power::Stopped);
    if is_down && let Some(finding) = call.cause(&Topic::Cluster) {
        return Some(finding);
    }

    let is_loopback = |host: &str| host == "localhost" || host.starts_with("127.");
    if is_loopback(host)
        && let Some(finding) = on_node_without_member(call)
    {
        return Some(finding);
    }

    let is_local = |member: &&Member| {
        let mut hosts = member.clients.iter().filter(|(_, own)| *own == port).map(|(host, _)| host.as_str());
        if member.local_ports.contains(&port) {
            return hosts.any(|own| own == host);
        }
        // The world has the loopback interface of the first machine only.
        host == protocol::Nodes::address(0) && is_asked(member) && hosts.all(is_loopback)
    };
    if let Some(member) = members.iter().filter(is_working).find(is_local)
        && call.may_mention_effect_of("listen-client-urls")
    {
        return Some(say!(
            "`{}` only listens on the loopback interface of its machine. To reach it at `{host}`, add that address to \
             its `--listen-client-urls`.",
            member.view.name
        ));
    }
    // In an exercise, you are meant to find out which members listen where.
    if !call.search.is_open() {
        return None;
    }

    let host = host.replace("localhost", "127.0.0.1");
    let working: Vec<String> = members.iter().filter(is_working).filter_map(endpoint_of).collect();
    let finding = match members.iter().find(|member| member.clients.contains(&(host.clone(), port))) {
        Some(member) if member.view.power != Power::Stopped => return None,
        Some(member) => return Some(stopped(call, &member.view.name, &format!("{host}:{port}"), &working)),
        None if working.is_empty() => {
            return Some(say!("Nothing listens at `{host}:{port}`: no etcd member is running."));
        }
        None => say!("Nothing listens at `{host}:{port}`. etcd serves clients at {}.", listed(&working, "and"))
            .at(&port.to_string()),
    };
    offer_setting(call, finding, "endpoints", working.first()?)
}

/// No endpoint was reached, and this member is one of them. `working` has the endpoints of those that run.
fn stopped(call: &Call<'_>, name: &str, address: &str, working: &[String]) -> Finding {
    let fact = format!("`{name}`, the member at `{address}`, is not running");
    let finding = match working.first().filter(|_| call.verb() != "endpoint") {
        Some(other) => {
            let finding = say!("{fact}, and etcdctl only asks the members in `--endpoints`.");
            call.search.offer(finding, with_settings(call, &[("endpoints", other)]))
        }
        None => say!("{fact}."),
    };

    // Some requests need no quorum, so another member may still answer this one.
    match lost_quorum(call).filter(|_| finding.command.is_none()) {
        Some(quorum) => say!("{} {fact}.", quorum.text).see("quorum-and-raft"),
        None => finding,
    }
}

fn lost_quorum(call: &Call<'_>) -> Option<Finding> {
    let members = &call.search.evidence.inquiry.members;
    let working = members.iter().filter(is_working).count();
    let has_leader = members.iter().filter(is_working).any(|member| member.view.leader.is_some());

    (working * 2 <= members.len() && members.len() > 1 && !has_leader).then(|| {
        say!(
            "etcd has no quorum: of its {} members, {} cannot be reached. It needs a majority to answer.",
            members.len(),
            members.len() - working
        )
    })
}

/// The connection has not failed, but no answer has come.
fn silence(call: &Call<'_>) -> Option<Finding> {
    let is_short = is_among(call.verb(), "get put del txn lease member user role compaction alarm auth")
        || call.path == ["endpoint", "health"];
    if !call.search.is_open() || !is_short || call.run.code() == Some(super::BAD_ARGUMENTS) {
        return None;
    }

    let members = &call.search.evidence.inquiry.members;
    let listed = asked_members(call);
    if !listed.is_empty()
        && let Some(finding) = lost_quorum(call)
    {
        return Some(finding);
    }

    let silent = listed.iter().find(|member| member.view.power != Power::Stopped && !is_working(member))?;
    let name = &silent.view.name;
    let state = if silent.view.power == Power::Paused { "paused" } else { "cut off from the network" };
    let finding = match listed.iter().any(is_working) {
        _ if call.verb() == "endpoint" => return Some(say!("`{name}` is {state}.")),
        true => say!("`{name}` is {state}. etcdctl sends a request to one of its endpoints, and waits for that one."),
        false => say!("`{name}` is {state}, and etcdctl only asks the members in `--endpoints`."),
    };
    offer_setting(call, finding, "endpoints", &endpoint_of(members.iter().find(is_working)?)?)
}

/// The members among the endpoints.
fn asked_members<'a>(call: &Call<'a>) -> Vec<&'a Member> {
    let endpoints = setting(call, "endpoints").replace("localhost", "127.0.0.1");
    let is_listed = |member: &&Member| {
        endpoint_of(member).is_some_and(|own| endpoints.split(',').any(|endpoint| endpoint.ends_with(&own)))
    };
    call.search.evidence.inquiry.members.iter().filter(is_listed).collect()
}

/// A request that has timed out while no member has a leader, or while one of its endpoints has none.
fn without_leader(call: &Call<'_>) -> Option<Finding> {
    let members = &call.search.evidence.inquiry.members;
    // If the client's own deadline passes first, no member has sent a status.
    let has_given_up = call.run.code() == Some(1) && call.run.fact::<Connection>().is_some();
    let has_timed_out =
        has_given_up || call.run.fact::<Status>().is_some() || call.is_stuck() && call.verb() != "watch";
    let has_leader = members.iter().filter(is_working).any(|member| member.view.leader.is_some());
    let stranded = asked_members(call).into_iter().filter(is_working).find(|member| member.view.leader.is_none());
    let is_cause = has_timed_out && !members.is_empty() && (!has_leader || stranded.is_some());
    let cause = is_cause.then(|| call.cause(&Topic::Cluster))??;

    let effect = match stranded {
        Some(member) if has_leader => format!("`{}` has no leader, so it cannot answer. ", member.view.name),
        _ if cause.text.contains("quorum") => String::new(),
        _ => "etcd has no quorum, so it cannot answer. ".to_owned(),
    };
    Some(Finding { text: format!("{effect}{}", cause.text), ..cause })
}
