//! Probes of containers (`pkg/kubelet/prober`).

use super::actor::Kubelet;
use super::hooks::POST_START;
use super::host::{Probing, string_list};
use super::local_probes::Target;
use super::sync::field_path;
use super::worker::{Lifecycle, Probe, container};
use container_api::{Command, Health};
use json::Value;
use kube_runtime::client::{EventSpec, Out};
use kube_runtime::clock::format_duration;
use sim::{Micros, Time};

/// The delay between the start of a container and its `postStart` hook, so that its first process is running.
const AFTER_START: Micros = Micros::millis(10);
/// The shortest time between two runs of a probe that a separate process passes. kubeadm's manifests specify one every
/// second, which would take more than a third of the processor time of an idle cluster.
const PASSED: Micros = Micros::secs(10);
/// The time until the next run of a probe that has ended.
const NEVER: Micros = Micros::secs(u32::MAX as u64);
/// The fields of a container with its probes.
pub(super) const PROBES: [&str; 3] = ["startupProbe", "livenessProbe", "readinessProbe"];

impl Kubelet {
    /// Starts the probes of a new container.
    pub(super) fn start_probes(&mut self, now: Time, uid: &str, name: &str, spec: &Value) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        for which in PROBES {
            worker.probes.remove(&(name.to_owned(), which));
        }
        self.streams.local_probes.retain(|_, pending| !pending.is_of(uid, name));
        self.schedule_probes(now, now, uid, name, spec);
        let Some(worker) = self.workers.get_mut(uid) else { return };
        worker.probes.remove(&(name.to_owned(), POST_START));
        if spec["lifecycle"][POST_START].is_object() {
            worker
                .probes
                .insert((name.to_owned(), POST_START), Probe { next: now + AFTER_START, ..Default::default() });
        }
    }

    /// Starts the probes of containers that have been running since before the kubelet started.
    pub(super) fn resume_probes(&mut self, now: Time, uid: &str) {
        let (Some(worker), Some(sandbox)) = (self.workers.get(uid), self.runtime.sandbox(uid)) else { return };
        let is_new = |name: &str| {
            PROBES.iter().any(|which| {
                let is_set = worker.container(name).is_some_and(|spec| spec[*which].is_object());
                is_set && !worker.probes.contains_key(&(name.to_owned(), *which))
            })
        };
        let running = sandbox.containers.iter().filter(|one| one.is_running(now) && is_new(&one.name));
        let running: Vec<(String, Time)> = running.map(|one| (one.name.clone(), one.started)).collect();
        for (name, started) in running {
            let spec = self.workers.get(uid).and_then(|worker| worker.container(&name)).cloned().unwrap_or_default();
            self.schedule_probes(now, started, uid, &name, &spec);
        }
    }

    /// Schedules the first run of each probe: after its delay since the container's start. The next ones follow after
    /// its period.
    fn schedule_probes(&mut self, now: Time, started: Time, uid: &str, name: &str, spec: &Value) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        for which in PROBES {
            let Some(probe) = spec.get(which).filter(|probe| !probe.is_null()) else { continue };
            let delay = probe["initialDelaySeconds"].as_u64().unwrap_or(0);
            let next = (started + Micros::secs(delay)).max(now + Micros::millis(100));
            worker.probes.insert((name.to_owned(), which), Probe { next, ..Default::default() });
        }
    }

    /// Runs the probes that are due, once each.
    pub(super) fn run_probes(&mut self, now: Time, out: &mut Out) {
        let mut due = Vec::new();
        for (uid, worker) in self.workers.iter().filter(|(_, worker)| worker.lifecycle == Lifecycle::Active) {
            due.extend(
                worker.probes.iter().filter(|(_, probe)| probe.due() <= now).map(|(key, _)| (uid.clone(), key.clone())),
            );
        }
        for (uid, (name, which)) in due {
            if which == POST_START {
                if let Some(worker) = self.workers.get_mut(&uid) {
                    worker.probes.remove(&(name.clone(), which));
                }
                self.run_hook(&uid, &name, which, out);
                continue;
            }
            if self.probe_mut(&uid, &name, which).and_then(|probe| probe.deadline.take()).is_some() {
                self.time_out_probe(now, &uid, &name, which, out);
            }
            if self.probe_mut(&uid, &name, which).is_some_and(|probe| probe.next <= now) {
                self.start_probe(now, &uid, &name, which, out);
            }
        }
    }

    fn probe_mut(&mut self, uid: &str, name: &str, which: &'static str) -> Option<&mut Probe> {
        self.workers.get_mut(uid)?.probes.get_mut(&(name.to_owned(), which))
    }

    /// Ends a run that has reached its `timeoutSeconds`.
    fn time_out_probe(&mut self, now: Time, uid: &str, name: &str, which: &'static str, out: &mut Out) {
        let request = self.cancel_request(uid, name, which);
        let printed = self.cancel_action(uid, name, which, out).unwrap_or_default().printed;
        let is_running =
            self.runtime.sandbox(uid).and_then(|one| one.last(name)).is_some_and(|last| last.is_running(now));
        let Some(spec) = self.workers.get(uid).and_then(|worker| worker.container(name)).filter(|_| is_running) else {
            return;
        };

        let found = match request {
            Some(target) => Err(target.timed_out()),
            None => result_at_timeout(spec, &spec[which], &self.address_of(uid), &printed),
        };
        self.record_result(now, uid, name, which, found, out);
    }

    fn start_probe(&mut self, now: Time, uid: &str, name: &str, which: &'static str, out: &mut Out) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        // Probes can run every second, so this does not copy the specification.
        let pod = worker.pod.clone();
        let Some(spec) = container(&pod, name) else { return };
        let last = self.runtime.sandbox(uid).and_then(|one| one.last(name)).filter(|last| last.is_running(now));
        let (is_running, process) = (last.is_some(), last.and_then(|last| last.process));
        let age = last.map_or(Micros::ZERO, |last| now - last.started);
        let setting = |field: &str, other: i64| spec[which][field].as_i64().unwrap_or(other).max(1);
        let starts = which != "startupProbe"
            && worker.probes.get(&(name.to_owned(), "startupProbe")).is_some_and(|probe| probe.verdict != Some(true));
        let Some(probe) = worker.probes.get_mut(&(name.to_owned(), which)) else { return };
        let period = Micros::secs(setting("periodSeconds", 10).unsigned_abs());
        let passes = process.is_some() && probe.verdict == Some(true) && probe.failed == 0;
        // As with Go's ticker, a late run does not shift the following ones.
        let to_next_tick = Micros(period.0 - now.since(probe.next).0 % period.0);
        probe.next = now + if passes { to_next_tick.max(PASSED) } else { to_next_tick };
        if which == "startupProbe" && probe.verdict == Some(true) {
            probe.next = now + NEVER;
            return;
        }
        if !is_running || starts {
            return;
        }

        probe.deadline = Some(now + timeout(&spec[which]));
        if let Some(process) = process.filter(|_| port(spec, &spec[which]).is_some()) {
            return self.probe_process(now, (uid.to_owned(), name.to_owned(), which), process, spec, out);
        }
        if let Some(name_of_port) = unknown_port(spec, &spec[which]) {
            let why = format!("strconv.Atoi: parsing {name_of_port}: invalid syntax");
            return self.probe_errored(now, uid, name, which, &why, out);
        }
        if spec[which]["grpc"].is_object() && is_simulated(spec) && !super::stand_in::may_need(spec) {
            let found = grpc_result(spec, &spec[which], &self.address_of(uid), age);
            return self.record_result(now, uid, name, which, found, out);
        }
        let (command, port) = match handler(spec, &spec[which]) {
            Handler::Nothing => return self.record_result(now, uid, name, which, Ok(()), out),
            Handler::Command(command) => (command, None),
            Handler::Port(port, request) => (vec![request], Some(port)),
        };
        let probing = Probing { uid: uid.to_owned(), name: name.to_owned(), which, printed: String::new() };
        // The previous container may have left an action behind.
        self.cancel_action(uid, name, which, out);
        if !self.run_probe(probing, command, port, out) {
            // Without a host, containers have no programs that could fail.
            self.record_result(now, uid, name, which, Ok(()), out);
        }
    }

    /// The address of a pod, which is that of the node in its network.
    fn address_of(&self, uid: &str) -> String {
        let ip = self.runtime.sandbox(uid).map_or("", |sandbox| &sandbox.ip);
        if ip.is_empty() { self.config.ip.clone() } else { ip.to_owned() }
    }

    /// Handles the result of a probe's action.
    pub(super) fn probe_finished(&mut self, now: Time, probing: &Probing, ending: &Result<i64, String>, out: &mut Out) {
        if self.hook_ended(now, probing, ending, out) {
            return;
        }
        let (uid, name, which) = (&probing.uid, &probing.name, probing.which);
        let ip = self.address_of(uid);
        let Some(worker) = self.workers.get(uid) else { return };
        let Some(spec) = worker.container(name) else { return };
        // The tools of a program that Kubarium does not have are missing too, so they cannot fail.
        // In a pipeline, only the shell's message shows that one is missing.
        let is_named = |line: &str| line.ends_with(": command not found") || line.ends_with(": not found");
        let is_missing = ending.as_ref().map_or_else(|why| why.contains(": exec: "), |code| *code == 127)
            || probing.printed.lines().any(is_named);
        if spec[which]["exec"].is_object()
            && (is_missing || super::stand_in::uses_lent_tool(&spec[which]))
            && container_api::find(spec["image"].text()).is_unknown()
        {
            return self.record_result(now, uid, name, which, Ok(()), out);
        }
        if let (true, Err(why)) = (spec[which]["exec"].is_object(), ending) {
            let why = why.strip_prefix("error executing command in container: ").unwrap_or(why);
            let why = format!("rpc error: code = Unknown desc = {why}");
            return self.probe_errored(now, uid, name, which, &why, out);
        }
        let found = result(spec, &spec[which], &ip, &probing.printed, ending);
        self.record_result(now, uid, name, which, found, out);
    }

    /// Reports a probe that could not be run. It has no result.
    fn probe_errored(&mut self, now: Time, uid: &str, name: &str, which: &'static str, why: &str, out: &mut Out) {
        if let Some(probe) = self.probe_mut(uid, name, which) {
            probe.deadline = None;
        }
        let Some(worker) = self.workers.get(uid) else { return };
        let message = format!("{} probe errored and resulted in unknown state: {why}", title(which));
        let event = EventSpec::warning(&worker.pod, "", "Unhealthy", message).at(field_path(&worker.pod, name));
        self.client.record_event(now, event, out);
    }

    /// Counts the result of a probe, and handles its consequences.
    pub(super) fn record_result(
        &mut self,
        now: Time,
        uid: &str,
        name: &str,
        which: &'static str,
        found: Result<(), String>,
        out: &mut Out,
    ) {
        let Some(worker) = self.workers.get_mut(uid) else { return };
        let pod = worker.pod.clone();
        let Some(spec) = container(&pod, name) else { return };
        let setting = |field: &str, other: i64| spec[which][field].as_i64().unwrap_or(other).max(1);
        let Some(probe) = worker.probes.get_mut(&(name.to_owned(), which)) else { return };
        probe.deadline = None;
        let before = probe.verdict;
        match found {
            Ok(()) => {
                (probe.passed, probe.failed) = (probe.passed + 1, 0);
                if probe.passed >= setting("successThreshold", 1) {
                    probe.verdict = Some(true);
                }
            }
            Err(why) => {
                (probe.passed, probe.failed) = (0, probe.failed + 1);
                probe.last_failure.clone_from(&why);
                let sort = title(which);
                let is_over = probe.failed >= setting("failureThreshold", 3);
                if is_over {
                    probe.verdict = Some(false);
                }
                let at = field_path(&pod, name);
                let event = EventSpec::warning(&pod, "", "Unhealthy", format!("{sort} probe failed: {why}"));
                self.client.record_event(now, event.at(at.clone()), out);
                if is_over && which != "readinessProbe" {
                    // A container that is being stopped is not probed again. Its replacement has new probes.
                    probe.next = now + NEVER;
                    let sort = sort.to_lowercase();
                    let message = format!("Container {name} failed {sort} probe, will be restarted");
                    self.client.record_event(now, EventSpec::normal(&pod, "", "Killing", message).at(at), out);
                    let grace = pod.number("/spec/terminationGracePeriodSeconds").unwrap_or(30);
                    self.stop_containers(now, uid, Some(name), Micros::secs(grace.max(0).unsigned_abs()), out);
                }
            }
        }
        let has_changed =
            self.workers.get(uid).and_then(|one| one.probes.get(&(name.to_owned(), which))).map(|one| one.verdict)
                != Some(before);
        if has_changed {
            if which == "startupProbe"
                && let Some(worker) = self.workers.get_mut(uid)
            {
                // The next init container can wait for it.
                worker.pending = true;
            }
            self.sync_status(now, uid, out);
        }
    }
}

/// The name of a probe in events.
pub(super) fn title(which: &str) -> &'static str {
    match which {
        "readinessProbe" => "Readiness",
        "livenessProbe" => "Liveness",
        _ => "Startup",
    }
}

/// The port of a probe if it is a name that no port of the container has.
fn unknown_port<'a>(spec: &Value, probe: &'a Value) -> Option<&'a Value> {
    let port = ["httpGet", "tcpSocket"].iter().find_map(|sort| probe[*sort].get("port"))?;
    let is_named = |one: &Value| one["name"] == *port;
    (port.is_string() && !spec["ports"].items().iter().any(is_named)).then_some(port)
}

/// The action of a probe.
pub(super) enum Handler {
    /// The probe contacts a server that is not simulated, and succeeds.
    Nothing,
    Command(Vec<String>),
    /// A request to a port of the pod.
    Port(u16, String),
}

pub(super) fn handler(spec: &Value, probe: &Value) -> Handler {
    if probe["exec"].is_object() {
        let words = probe["exec"]["command"].items().iter();
        return Handler::Command(words.filter_map(|word| word.as_str().map(str::to_owned)).collect());
    }
    let Some(port) = port(spec, probe) else { return Handler::Nothing };
    if !is_simulated(spec) {
        return Handler::Nothing;
    }
    let path = probe["httpGet"]["path"].as_str().unwrap_or("/");
    Handler::Port(port, format!("GET {path} HTTP/1.1\r\nHost: pod\r\nUser-Agent: {}\r\n\r\n", user_agent()))
}

/// The user agent of HTTP probes.
pub(super) fn user_agent() -> String {
    format!("kube-probe/{}", kube_api::minor_release())
}

/// Whether the simulation knows on which ports a container listens.
fn is_simulated(spec: &Value) -> bool {
    let image = spec["image"].text();
    let known = container_api::find(image);
    known.is_server() || known.is_unknown() || runs_tool(spec)
}

/// Whether a container runs a shell or another tool of its image, not a server.
fn runs_tool(spec: &Value) -> bool {
    let known = container_api::find(spec["image"].text());
    let words = with_command(spec, |command| command.words());
    !known.is_unknown() && words.first().is_some_and(|word| known.base.has(container_api::base_name(word)))
}

/// Passes the command of a container to a function.
fn with_command<T>(spec: &Value, function: impl FnOnce(Command) -> T) -> T {
    let (command, args) = (string_list(spec, "command"), string_list(spec, "args"));
    let image = spec["image"].text();
    function(Command { image, command: &command, args: &args, env: &[] })
}

/// The result of a gRPC probe, this long after the start of the container (`pkg/probe/grpc`).
fn grpc_result(spec: &Value, probe: &Value, ip: &str, age: Micros) -> Result<(), String> {
    let action = &probe["grpc"];
    let port = action["port"].as_u64().and_then(|port| u16::try_from(port).ok()).unwrap_or_default();
    let service = action["service"].text();
    Err(match with_command(spec, |command| command.health(port, service, age.as_micros())) {
        Some(Health::Serving) => return Ok(()),
        Some(Health::NotServing) => "service unhealthy (responded with \"NOT_SERVING\")".into(),
        Some(Health::NotFound) => {
            "error: health rpc probe failed: rpc error: code = NotFound desc = unknown service".into()
        }
        None => {
            let limit = format_duration(timeout(probe));
            format!("timeout: failed to connect service \"{ip}:{port}\" within {limit}: context deadline exceeded")
        }
    })
}

/// The port of a probe, by number or by its name in the container.
pub(super) fn port(spec: &Value, probe: &Value) -> Option<u16> {
    let port = ["httpGet", "tcpSocket"].iter().find_map(|sort| probe[*sort].get("port"))?;
    let named = || spec["ports"].as_array()?.iter().find(|one| one["name"] == *port)?["containerPort"].as_u64();
    u16::try_from(port.as_u64().or_else(named)?).ok()
}

fn timeout(probe: &Value) -> Micros {
    Micros::secs(probe["timeoutSeconds"].as_u64().unwrap_or(1).max(1))
}

/// The result of a probe whose action has not ended in time.
fn result_at_timeout(spec: &Value, probe: &Value, ip: &str, printed: &str) -> Result<(), String> {
    if let Handler::Command(command) = handler(spec, probe) {
        let limit = format_duration(timeout(probe));
        return Err(format!("command timed out: {:?} timed out after {limit}", command.join(" ")));
    }
    if probe["httpGet"].is_object() && printed.is_empty() {
        return Err(Target::of(spec, probe, ip).timed_out());
    }
    // The kernel accepts a connection even for a program that hangs, and a server need not close it after its response.
    result(spec, probe, ip, printed, &Ok(0))
}

/// The result of a probe, from the output of its action.
fn result(spec: &Value, probe: &Value, ip: &str, printed: &str, ending: &Result<i64, String>) -> Result<(), String> {
    if probe["exec"].is_object() {
        return match ending {
            Ok(0) => Ok(()),
            Ok(_) => Err(printed.to_owned()),
            Err(why) => Err(why.clone()),
        };
    }
    let port = port(spec, probe).unwrap_or_default();
    let is_http = probe["httpGet"].is_object();
    if ending.is_err() {
        let refused = format!("dial tcp {ip}:{port}: connect: connection refused");
        let path = probe["httpGet"]["path"].as_str().unwrap_or("/");
        return Err(if is_http { format!("Get \"http://{ip}:{port}{path}\": {refused}") } else { refused });
    }
    match printed.split(' ').nth(1).and_then(|status| status.parse::<u16>().ok()) {
        _ if !is_http => Ok(()),
        Some(200..400) => Ok(()),
        Some(status) => Err(format!("HTTP probe failed with statuscode: {status}")),
        None => Err(format!("Get \"http://{ip}:{port}/\": EOF")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn check(probe: Value, printed: &str, ending: Result<i64, &str>, expected: Result<(), &str>) {
        let spec = json!({ "image": "nginx", "ports": [{ "name": "web", "containerPort": 80 }] });
        let ending = ending.map_err(str::to_owned);
        let found = result(&spec, &probe, "10.244.1.3", printed, &ending);
        assert_eq!(found, expected.map_err(str::to_owned), "{probe}");
    }

    #[test]
    fn failed_probe_is_reported_with_the_kubelets_message() {
        let http = |port: Value| json!({ "httpGet": { "path": "/alive", "port": port } });
        check(json!({ "exec": {} }), "", Ok(0), Ok(()));
        check(json!({ "exec": {} }), "cat: no such file\n", Ok(1), Err("cat: no such file\n"));
        check(http(json!(80)), "HTTP/1.1 204 \r\n\r\n", Ok(0), Ok(()));
        check(http(json!(80)), "HTTP/1.1 404 \r\n\r\n", Ok(0), Err("HTTP probe failed with statuscode: 404"));
        let refused = "Get \"http://10.244.1.3:80/alive\": dial tcp 10.244.1.3:80: connect: connection refused";
        check(http(json!("web")), "", Err("connection refused"), Err(refused));
        let refused = "dial tcp 10.244.1.3:6379: connect: connection refused";
        check(json!({ "tcpSocket": { "port": 6379 } }), "", Err("connection refused"), Err(refused));
        check(json!({ "tcpSocket": { "port": 6379 } }), "", Ok(0), Ok(()));
    }

    #[test]
    fn only_ports_of_the_container_have_names() {
        let spec = json!({ "ports": [{ "name": "web", "containerPort": 80 }] });
        let unknown = |port: Value| unknown_port(&spec, &json!({ "httpGet": { "port": port } })).cloned();
        assert_eq!([json!("web"), json!(81), json!("http")].map(unknown), [None, None, Some(json!("http"))]);
    }

    #[test]
    fn port_probe_is_sent_to_servers_and_stand_ins() {
        let asks = |image: &str| {
            let (spec, probe) = (json!({ "image": image }), json!({ "httpGet": { "port": 80 } }));
            matches!(handler(&spec, &probe), Handler::Port(80, _))
        };
        assert!(asks("nginx:1.29"));
        assert!(asks("busybox"), "its shell listens on no port");
        assert!(asks("registry.example/ledger:7"), "its stand-in listens on the declared ports");
    }
}
