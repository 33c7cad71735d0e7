//! CoreDNS: the process in the pods of its Deployment. It watches Services and EndpointSlices and answers queries from
//! its cache (`plugin/kubernetes` of CoreDNS), or forwards them according to its configuration.

use super::corefile::{Corefile, Step};
use super::process::{StartOptions, account, rejection};
use container_api::{Answer, Query, QueryKind, ServiceRecord, Volume};
use json::Value;
use kube_api::Object;
use kube_runtime::Msg;
use kube_runtime::client::{Client, Out, kinds};
use kube_runtime::host::Container;
use protocol::decisions::ObjectName;
use sha2::{Digest, Sha512};
use sim::{Input, Micros, Time};
use sorted::SortedMap;

/// The cluster domain, which other parts of the simulation also use.
const DOMAIN: &str = "cluster.local";
/// The name server of the nodes.
const OUTSIDE: &str = "172.18.0.1";
/// The interval in which `reload` checks the configuration.
const RELOAD: Micros = Micros::secs(30);
/// The most aliases that a query follows, because Services can name each other (`plugin/backend_lookup.go`).
const ALIASES: u32 = 7;

#[derive(Clone, Debug)]
pub(super) struct Dns {
    client: Client,
    config: Corefile,
    path: String,
    /// The address of its pod.
    address: String,
    /// The files in its volumes by path.
    files: SortedMap<String, String>,
    reload_at: Option<Time>,
}

/// The reaction to a query.
pub(super) enum Reply {
    Now(Answer),
    /// Forward the query to the address and port of another name server.
    Forward((String, u16), Query),
}

impl Dns {
    /// Starts the process. Returns it with its log messages.
    ///
    /// # Errors
    /// The message before it exits, if the configuration is invalid.
    pub(super) fn start(
        options: &StartOptions,
        container: &Container,
        out: &mut Out,
    ) -> Result<(Self, Vec<String>), String> {
        let mut files = SortedMap::new();
        for mount in &container.spec.mounts {
            if let Volume::Files(all) = &mount.volume {
                let text = |content: &[u8]| String::from_utf8_lossy(content).into_owned();
                let place = |file: &container_api::File| match mount.sub_path.as_str() {
                    "" => Some(format!("{}/{}", mount.path, file.path)),
                    part => (part == file.path).then(|| mount.path.clone()),
                };
                files.extend(all.iter().filter_map(|file| Some((place(file)?, text(&file.content)))));
            }
        }
        let arguments = container.spec.args.get(1..).unwrap_or_default();
        let path = container_api::flag(arguments, "conf").unwrap_or("Corefile").to_owned();
        let missing = || format!("loading Caddyfile via flag: open {path}: no such file or directory");
        let text = files.get(&path).ok_or_else(missing)?;
        let config = Corefile::parse(&path, text, &|name| files.get(name).cloned())?;
        let client = options.client("coredns", account(container));
        let mut lines: Vec<String> = config.zones().collect();
        lines.extend(config.has_reload().then(|| config_message(&config)));
        let version = container.spec.image.rsplit_once(":v").map_or("1.14.2", |(_, version)| version);
        lines.extend([format!("CoreDNS-{version}"), "linux/amd64, go1.25.5, 1db4568".to_owned()]);
        let mut dns = Self { client, config, path, address: container.spec.ip.clone(), files, reload_at: None };
        dns.watch(options.now, out);
        Ok((dns, lines))
    }

    /// Handles an input. Returns a line for the log.
    pub(super) fn input(&mut self, now: Time, input: &Input<Msg>, out: &mut Out) -> Option<String> {
        let line = rejection(&self.client, now, input);
        self.client.handle(now, input, out);
        line
    }

    /// Starts the watches once the configuration needs them.
    fn watch(&mut self, now: Time, out: &mut Out) {
        if self.config.has_kubernetes() && !self.client.watches(&kinds::SERVICES) {
            for kind in [kinds::SERVICES, kinds::ENDPOINT_SLICES, kinds::NAMESPACES] {
                self.client.watch(now, kind, "", out);
            }
        }
    }

    /// Handles an update of a file by the kubelet.
    pub(super) fn update_file(&mut self, now: Time, path: &str, text: &str) {
        if let Some(old) = self.files.get_mut(path).filter(|old| *old != text) {
            text.clone_into(old);
            self.reload_at = self.config.has_reload().then(|| now + RELOAD);
        }
    }

    /// Reloads the configuration when it is time. Returns the log messages.
    pub(super) fn reload(&mut self, now: Time, out: &mut Out) -> Vec<String> {
        if self.reload_at.is_none_or(|at| at > now) {
            return Vec::new();
        }
        self.reload_at = None;
        let text = self.files.get(&self.path).cloned().unwrap_or_default();
        if text == self.config.text() {
            return Vec::new();
        }
        let start = "[INFO] Reloading".to_owned();
        match Corefile::parse(&self.path, &text, &|name| self.files.get(name).cloned()) {
            Ok(config) => {
                self.config = config;
                self.watch(now, out);
                vec![start, config_message(&self.config), "[INFO] Reloading complete".to_owned()]
            }
            Err(why) => vec![
                start,
                format!("[ERROR] Restart failed: {why}"),
                format!("[ERROR] plugin/reload: Corefile changed but reload failed: {why}"),
            ],
        }
    }

    pub(super) fn next_wakeup(&self) -> Option<Time> {
        self.client.next_wakeup().into_iter().chain(self.reload_at).min()
    }

    pub(super) fn end(&self, out: &mut Out) {
        self.client.close(out);
    }

    /// Whether it has opened a port, for queries or for HTTP.
    pub(super) fn listens_on(&self, port: u16) -> bool {
        self.config.listens_on(port)
    }

    /// Whether it answers queries at a port.
    pub(super) fn serves(&self, port: u16) -> bool {
        self.config.serves(port)
    }

    /// The address and port for a target of `forward`: an address, or a file with name servers. `None` stands for the
    /// name server outside the cluster.
    fn upstream(&self, to: &str) -> Option<(String, u16)> {
        let to = match to.starts_with('/') {
            true => self.files.get(to)?.lines().find_map(|line| line.strip_prefix("nameserver"))?.trim(),
            false => to.trim_start_matches("dns://"),
        };
        let (address, port) = to.split_once(':').unwrap_or((to, "53"));
        (address != OUTSIDE).then(|| (address.to_owned(), port.parse().unwrap_or(53)))
    }

    /// The message with which it exits because it forwards queries to itself (`plugin/loop`).
    pub(super) fn loop_error(&self) -> Option<String> {
        self.config.tested_zones().find_map(|(zone, port, to)| {
            let (address, _) = self.upstream(to).filter(|(_, at)| *at == port)?;
            let source = if address.starts_with("127.") { "127.0.0.1" } else { address.as_str() };
            let [one, other] = [self.address.as_str(), zone]
                .map(|text| Sha512::digest(text).iter().take(7).fold(1_u64, |all, byte| all << 8 | u64::from(*byte)));
            let query = format!("HINFO {one}.{other}.{zone}{}", if zone.is_empty() { "" } else { "." });
            let found = format!("Loop ({source}:{} -> :{port}) detected for zone \"{zone}.\"", 32_768 + one % 28_000);
            let help = "see https://coredns.io/plugins/loop#troubleshooting";
            (source == "127.0.0.1" || source == self.address)
                .then(|| format!("[FATAL] plugin/loop: {found}, {help}. Query: {query:?}"))
        })
    }

    /// The Services in its cache that have a cluster IP.
    pub(super) fn cluster_ips(&self) -> Vec<(ObjectName, String)> {
        if !self.client.watches(&kinds::SERVICES) {
            return Vec::new();
        }

        let record = |service: &Object| match service.text("/spec/clusterIP") {
            "" | "None" => None,
            address => Some((ObjectName::new(service.namespace(), service.name()), address.to_owned())),
        };
        self.client.cache(&kinds::SERVICES).all().filter_map(record).collect()
    }

    /// Whether a query is logged.
    pub(super) fn logs(&self, query: &Query, port: u16) -> bool {
        self.config.logs(&query.name.to_ascii_lowercase(), port)
    }

    /// The log message for a query.
    pub(super) fn log(&self, query: &Query, from: &str, chance: u64, is_known: bool) -> String {
        let (name, result) = (query.name.to_ascii_lowercase(), if is_known { "NOERROR" } else { "NXDOMAIN" });
        let kind = query.kind.name();
        let (port, id, size) = (32_768 + chance % 28_000, (chance >> 20) & 0xffff, 17 + name.len());
        format!(
            "[INFO] {from}:{port} - {id} \"{kind} IN {name}. udp {size} false 512\" {result} qr,aa,rd {} 0.000{:03}s",
            size * 2 + 10,
            100 + chance % 800
        )
    }

    /// Answers a query.
    pub(super) fn answer(&self, query: &Query, port: u16) -> Reply {
        let name = query.name.to_ascii_lowercase();
        for step in self.config.steps(&name, port) {
            let answer = match step {
                // A file without the record of a zone cannot answer that the name does not exist.
                Step::Hosts(addresses) if addresses.is_empty() => Answer::ServerFailure,
                Step::Hosts(addresses) => of_kind(Answer::Addresses(addresses), query.kind),
                Step::Hidden => Answer::NoSuchName,
                Step::Host(name) => of_kind(Answer::Name(name), query.kind),
                Step::Cluster { name, .. } if name.ends_with(".in-addr.arpa") => {
                    of_kind(self.name_of(&name), query.kind)
                }
                Step::Cluster { .. } if !self.client.synced() => Answer::ServerFailure,
                // The zone itself has only records about its name server.
                Step::Cluster { name, zone } if name == zone => Answer::NoData,
                Step::Cluster { name, zone } => {
                    let rest = name.strip_suffix(&zone).and_then(|rest| rest.strip_suffix('.')).unwrap_or_default();
                    match query.kind {
                        QueryKind::Srv => self.services(rest).map(Answer::Services),
                        _ => None,
                    }
                    .or_else(|| self.inside(rest, ALIASES).map(|answer| of_kind(answer, query.kind)))
                    .unwrap_or(Answer::NoSuchName)
                }
                Step::Forward { to, name } => match self.upstream(&to) {
                    Some(to) => return Reply::Forward(to, Query { name, kind: query.kind }),
                    // The nodes' name server knows no names in this simulation.
                    None => Answer::NoSuchName,
                },
                Step::Refuse => Answer::ServerFailure,
            };
            if answer != Answer::NoSuchName {
                return Reply::Now(answer);
            }
        }
        Reply::Now(Answer::NoSuchName)
    }

    fn inside(&self, rest: &str, aliases: u32) -> Option<Answer> {
        let labels: Vec<&str> = rest.split('.').collect();
        match labels.as_slice() {
            [service, namespace, "svc"] => self.of_service(namespace, service, aliases),
            [host, service, namespace, "svc"] => self.of_host(namespace, service, host),
            // `pods insecure`: returns the address in the name if the namespace exists.
            [address, namespace, "pod"] => {
                self.client.cache(&kinds::NAMESPACES).get("", namespace)?;
                let address = address.replace('-', ".");
                kube_runtime::netfilter::number(&address).map(|_| Answer::Addresses(vec![address]))
            }
            // Names that only have others below them.
            [namespace, "svc" | "pod"] => {
                self.client.cache(&kinds::NAMESPACES).get("", namespace).map(|_| Answer::NoData)
            }
            ["svc" | "pod"] => Some(Answer::NoData),
            _ => {
                let mut addresses: Vec<String> = self.services(rest)?.into_iter().map(|one| one.address).collect();
                addresses.sort_unstable();
                addresses.dedup();
                Some(Answer::Addresses(addresses))
            }
        }
    }

    /// The servers of a Service or of one of its ports: `_http._tcp.web.default.svc`. Each server of a headless Service
    /// is a pod.
    fn services(&self, rest: &str) -> Option<Vec<ServiceRecord>> {
        let labels: Vec<&str> = rest.split('.').collect();
        let (port, protocol, host, name, namespace) = match labels.as_slice() {
            [name, namespace, "svc"] => ("", "", "", *name, *namespace),
            [host, name, namespace, "svc"] => ("", "", *host, *name, *namespace),
            [port, protocol, name, namespace, "svc"] => {
                (port.trim_start_matches('_'), protocol.trim_start_matches('_'), "", *name, *namespace)
            }
            _ => return None,
        };
        let service = self.client.cache(&kinds::SERVICES).get(namespace, name)?;
        let number = |one: &Value| {
            let is = |field: &str, usual: &str, wanted: &str| {
                wanted.is_empty() || one[field].as_str().unwrap_or(usual).eq_ignore_ascii_case(wanted)
            };
            let fits = is("name", "", port) && is("protocol", "TCP", protocol);
            one["port"].as_u64().and_then(|number| u16::try_from(number).ok()).filter(|_| fits)
        };
        let full = format!("{name}.{namespace}.svc.{DOMAIN}");
        let address = service.text("/spec/clusterIP");
        let mut found: Vec<(u16, String, String)> = Vec::new();
        if address == "None" || !host.is_empty() {
            for (slice, name, address) in self.endpoints(service).filter(|(_, name, _)| host.is_empty() || host == name)
            {
                let ports = slice.list("/ports").iter().filter_map(number);
                found.extend(ports.map(|port| (port, format!("{name}.{full}"), address.clone())));
            }
        } else if !address.is_empty() {
            let ports = service.list("/spec/ports").iter().filter_map(number);
            found.extend(ports.map(|port| (port, full.clone(), address.to_owned())));
        }
        let weight = u16::try_from(100 / found.len().max(1)).unwrap_or(0).max(1);
        let record = |(port, target, address)| ServiceRecord { weight, port, target, address };
        (!found.is_empty()).then(|| found.into_iter().map(record).collect())
    }

    fn of_service(&self, namespace: &str, name: &str, aliases: u32) -> Option<Answer> {
        let service = self.client.cache(&kinds::SERVICES).get(namespace, name)?;
        if service.text("/spec/type") == "ExternalName" {
            let other = service.text("/spec/externalName");
            let inside = other.trim_end_matches('.').strip_suffix(DOMAIN).and_then(|rest| rest.strip_suffix('.'));
            let addresses = match inside.and_then(|rest| self.inside(rest, aliases.checked_sub(1)?)) {
                Some(Answer::Addresses(addresses) | Answer::Alias(_, addresses)) => addresses,
                _ => Vec::new(),
            };
            return Some(Answer::Alias(other.to_owned(), addresses));
        }
        match service.text("/spec/clusterIP") {
            "" => None,
            "None" => {
                let addresses: Vec<String> = self.endpoints(service).map(|(.., address)| address).collect();
                (!addresses.is_empty()).then_some(Answer::Addresses(addresses))
            }
            address => Some(Answer::Addresses(vec![address.to_owned()])),
        }
    }

    /// A pod of a headless Service, by its hostname or its address with dashes.
    fn of_host(&self, namespace: &str, name: &str, host: &str) -> Option<Answer> {
        let service = self.client.cache(&kinds::SERVICES).get(namespace, name)?;
        let mut found = self.endpoints(service).filter(|(_, name, _)| name == host);
        found.next().map(|(.., address)| Answer::Addresses(vec![address]))
    }

    /// The ready endpoints: their EndpointSlice, their name below the Service, and their address. The name is the pod's
    /// hostname, or else its address with dashes.
    fn endpoints<'a>(&'a self, service: &'a Object) -> impl Iterator<Item = (&'a Object, String, String)> + 'a {
        let slices = self.client.cache(&kinds::ENDPOINT_SLICES).in_namespace(service.namespace());
        let ours = slices.filter(|slice| slice.label("kubernetes.io/service-name") == Some(service.name()));
        ours.flat_map(|slice| slice.list("/endpoints").iter().map(move |endpoint| (slice, endpoint)))
            .filter(|(_, endpoint)| endpoint["conditions"]["ready"] != false)
            .filter_map(|(slice, endpoint)| {
                let address = endpoint["addresses"][0].as_str()?.to_owned();
                let hostname = endpoint["hostname"].as_str().filter(|name| !name.is_empty()).map(str::to_owned);
                Some((slice, hostname.unwrap_or_else(|| address.replace('.', "-")), address))
            })
    }

    /// Answers a reverse query such as `1.0.96.10.in-addr.arpa`.
    fn name_of(&self, name: &str) -> Answer {
        let Some(numbers) = name.strip_suffix(".in-addr.arpa") else { return Answer::NoSuchName };
        let address = numbers.rsplit('.').collect::<Vec<_>>().join(".");
        let is_it = |service: &&Object| service.text("/spec/clusterIP") == address;
        let full = |service: &Object| format!("{}.{}.svc.{DOMAIN}", service.name(), service.namespace());
        let services = self.client.cache(&kinds::SERVICES);
        if let Some(service) = services.all().find(is_it) {
            return Answer::Name(full(service));
        }
        for service in services.all() {
            if let Some((_, host, _)) = self.endpoints(service).find(|(.., of)| *of == address) {
                return Answer::Name(format!("{host}.{}", full(service)));
            }
        }
        Answer::NoSuchName
    }
}

/// The response for a type other than the one that a name has. An alias answers every query.
fn of_kind(answer: Answer, kind: QueryKind) -> Answer {
    match (&answer, kind) {
        (Answer::Alias(name, _), kind) if kind != QueryKind::A => Answer::Alias(name.clone(), Vec::new()),
        (Answer::Addresses(_), kind) if kind != QueryKind::A => Answer::NoData,
        (Answer::Name(_), kind) if kind != QueryKind::Ptr => Answer::NoData,
        _ => answer,
    }
}

/// The log message in which `reload` identifies a configuration.
fn config_message(config: &Corefile) -> String {
    let sum = base16ct::lower::encode_string(&Sha512::digest(config.text().as_bytes()));
    format!("[INFO] plugin/reload: Running configuration SHA512 = {sum}")
}
