//! The environment variables of a container (`pkg/kubelet/kubelet_pods.go`, `makeEnvironmentVariables`;
//! `pkg/kubelet/envvars`), and the fields of its pod to which they can refer.

use super::config::{Read, Source, plain};
use super::env_files::EnvFiles;
use super::host::Tokens;
use super::startup::Settings;
use json::Value;
use kube_api::Object;
use kube_runtime::client::{milli, units};
use std::collections::BTreeMap;

/// The length from which Linux starts no program with a variable (`MAX_ARG_STRLEN`).
pub(super) const TOO_LONG: usize = 128 << 10;

/// The context for the variables of a container.
pub(super) struct PodContext<'a> {
    pub(super) pod: &'a Object,
    pub(super) read: &'a Read,
    pub(super) env_files: Option<&'a EnvFiles>,
    /// The pod's address, which can be that of the node.
    pub(super) ip: &'a str,
    pub(super) on_host_network: bool,
    pub(super) hostname: &'a str,
    pub(super) node: &'a str,
    pub(super) node_ip: &'a str,
    /// The CPUs and memory of the node, which a container without limits can use.
    pub(super) capacity: (&'a str, &'a str),
    pub(super) tokens: &'a Tokens,
    /// The DNS settings from the kubelet's configuration.
    pub(super) settings: &'a Settings,
}

impl PodContext<'_> {
    /// The variables of a container: first those for Services, then its own.
    pub(super) fn variables<'s>(
        &self,
        spec: &Value,
        services: impl Iterator<Item = &'s Object>,
    ) -> Vec<(String, String)> {
        let mut env = Variables::default();
        for service in services {
            of_service(service, &mut |name, value| env.set(name, value));
        }
        let text = |sort: Source, value: &Value| String::from_utf8_lossy(&plain(sort, value)).into_owned();
        let data = |sort: Source, name: &str| self.read.get(&(sort, name.to_owned()))?.as_ref()?.map("/data");
        for source in spec["envFrom"].items() {
            let prefix = source["prefix"].text();
            for (sort, field) in [(Source::ConfigMap, "configMapRef"), (Source::Secret, "secretRef")] {
                let found = source[field]["name"].as_str().and_then(|name| data(sort, name));
                for (key, value) in found.into_iter().flatten() {
                    env.set(&format!("{prefix}{key}"), text(sort, value));
                }
            }
        }
        for variable in spec["env"].items() {
            let Some(name) = variable["name"].as_str() else { continue };
            let from = &variable["valueFrom"];
            let key = |sort: Source, field: &str| {
                let value = data(sort, from[field]["name"].as_str()?)?.get(from[field]["key"].as_str()?)?;
                Some(text(sort, value))
            };
            // The value can refer to variables that are defined before it.
            let value = variable["value"].as_str().map(|text| expand(text, &|name| env.get(name)));
            let value = value
                .or_else(|| key(Source::ConfigMap, "configMapKeyRef"))
                .or_else(|| key(Source::Secret, "secretKeyRef"))
                .or_else(|| self.env_files?.value(&from["fileKeyRef"]).ok()?)
                .or_else(|| self.field(from["fieldRef"]["fieldPath"].as_str()?))
                .or_else(|| self.resource(spec, &from["resourceFieldRef"]));
            // A variable without a value is defined, but empty.
            let value = value.or_else(|| from.is_null().then(String::new));
            if let Some(value) = value {
                env.set(name, value);
            }
        }
        env.into_list()
    }

    /// A field of the pod (`pkg/fieldpath`).
    pub(super) fn field(&self, path: &str) -> Option<String> {
        let own = |text: &str| Some(text.to_owned());
        if let Some((field, key)) = path.strip_suffix("']").and_then(|path| path.split_once("['")) {
            let map = self.pod.map(&format!("/{}", field.replace('.', "/")))?;
            return map.get(key)?.as_str().map(str::to_owned);
        }
        match path {
            "status.podIP" | "status.podIPs" => own(self.ip),
            "status.hostIP" | "status.hostIPs" => own(self.node_ip),
            "spec.nodeName" => own(self.node),
            "spec.serviceAccountName" => own(self.pod.text("/spec/serviceAccountName")),
            "metadata.labels" | "metadata.annotations" => {
                let map = self.pod.map(&format!("/{}", path.replace('.', "/")));
                let line = |(key, value): (&json::Key, &Value)| format!("{key}={:?}", value.text());
                Some(map.into_iter().flatten().map(line).collect::<Vec<_>>().join("\n"))
            }
            path => self.pod.pointer(&format!("/{}", path.replace('.', "/")))?.as_str().map(str::to_owned),
        }
    }

    /// A resource request or limit of a container, in the requested units, rounded up (`pkg/api/v1/resource`,
    /// `ExtractContainerResourceValue`).
    pub(super) fn resource(&self, container: &Value, source: &Value) -> Option<String> {
        let resource = source["resource"].as_str()?;
        let named = source["containerName"].as_str();
        let other =
            named.and_then(|name| self.pod.list("/spec/containers").iter().find(|container| container["name"] == name));
        let (list, name) = resource.split_once('.')?;
        let asked = &other.unwrap_or(container)["resources"][list][name];
        let whole = match (name, asked) {
            ("cpu", Value::Null) if list == "limits" => Value::from(self.capacity.0),
            ("memory", Value::Null) if list == "limits" => Value::from(self.capacity.1),
            (_, asked) => asked.clone(),
        };
        let divisor = match &source["divisor"] {
            Value::String(text) if text != "0" => Value::from(text.as_str()),
            _ => Value::from("1"),
        };
        let (amount, by) = match name {
            "cpu" => (milli(&whole), milli(&divisor)),
            _ => (units(&whole), units(&divisor)),
        };
        Some(amount.div_euclid(by.max(1)).saturating_add(i64::from(amount % by.max(1) != 0)).to_string())
    }
}

/// The variables of a container so far.
#[derive(Default)]
struct Variables {
    /// All definitions in their order.
    all: Vec<(String, String)>,
    /// The position of the latest definition of each name.
    latest: BTreeMap<String, usize>,
}

impl Variables {
    /// Sets a variable, and replaces an earlier one with the same name.
    fn set(&mut self, name: &str, value: String) {
        if let Some(earlier) = self.latest.insert(name.to_owned(), self.all.len()) {
            self.all[earlier].1 = String::new();
        }
        self.all.push((name.to_owned(), value));
    }

    fn get(&self, name: &str) -> Option<&str> {
        Some(&self.all[*self.latest.get(name)?].1)
    }

    fn into_list(self) -> Vec<(String, String)> {
        let Self { all, latest } = self;
        let current = all.into_iter().enumerate().filter(|(at, (name, _))| latest.get(name) == Some(at));
        current.map(|(_, variable)| variable).collect()
    }
}

/// Replaces `$(NAME)` with the value of the variable; `$$(NAME)` is an escaped `$(NAME)`
/// (`third_party/forked/golang/expansion`). It stops at a length that is of no use, because each variable can double
/// the one before it.
pub(super) fn expanded(text: &str, env: &[(String, String)]) -> String {
    expand(text, &|name| env.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str()))
}

fn expand<'a>(text: &str, value_of: &dyn Fn(&str) -> Option<&'a str>) -> String {
    let (mut done, mut rest) = (String::new(), text);
    while let Some(at) = rest.find('$').filter(|_| done.len() < TOO_LONG) {
        done.push_str(&rest[..at]);
        rest = &rest[at..];
        let inside = rest.strip_prefix("$(").and_then(|inside| inside.split_once(')'));
        if let Some(after) = rest.strip_prefix("$$") {
            done.push('$');
            rest = after;
        } else if let Some((name, after)) = inside {
            match value_of(name) {
                Some(value) => done.push_str(value),
                None => done.push_str(&format!("$({name})")),
            }
            rest = after;
        } else {
            done.push('$');
            rest = &rest[1..];
        }
    }
    done + rest
}

/// The variables for a Service (`pkg/kubelet/envvars/envvars.go`).
fn of_service(service: &Object, set: &mut impl FnMut(&str, String)) {
    let ip = service.text("/spec/clusterIP");
    if ip.is_empty() || ip == "None" {
        return;
    }
    let upper = |name: &str| name.replace('-', "_").to_uppercase();
    let name = upper(service.name());
    let ports = service.list("/spec/ports");
    let number = |port: &Value| port["port"].as_i64().unwrap_or(0);
    set(&format!("{name}_SERVICE_HOST"), ip.to_owned());
    set(&format!("{name}_SERVICE_PORT"), ports.first().map_or(0, number).to_string());
    for port in ports {
        if let Some(of) = port["name"].as_str().filter(|of| !of.is_empty()) {
            set(&format!("{name}_SERVICE_PORT_{}", upper(of)), number(port).to_string());
        }
    }
    for (index, port) in ports.iter().enumerate() {
        let protocol = port["protocol"].as_str().unwrap_or("TCP");
        let lower = protocol.to_lowercase();
        let number = number(port);
        if index == 0 {
            set(&format!("{name}_PORT"), format!("{lower}://{ip}:{number}"));
        }
        let prefix = format!("{name}_PORT_{number}_{protocol}");
        set(&prefix, format!("{lower}://{ip}:{number}"));
        set(&format!("{prefix}_PROTO"), lower);
        set(&format!("{prefix}_PORT"), number.to_string());
        set(&format!("{prefix}_ADDR"), ip.to_owned());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn variable_references_in_values_are_expanded() {
        let check = |text: &str, expected: &str| {
            assert_eq!(expanded(text, &[("A".into(), "1".into())]), expected);
        };
        check("a $(A) b", "a 1 b");
        check("$$(A) $(B) $A $", "$(A) $(B) $A $");
    }

    #[test]
    fn service_variables_include_those_of_docker_links() {
        let service: Object = json!({ "metadata": { "name": "my-web" }, "spec": { "clusterIP": "10.96.0.7",
            "ports": [{ "name": "http", "protocol": "TCP", "port": 80 }] } })
        .into();
        let mut env = Vec::new();
        of_service(&service, &mut |name, value| env.push(format!("{name}={value}")));
        assert_eq!(
            env,
            [
                "MY_WEB_SERVICE_HOST=10.96.0.7",
                "MY_WEB_SERVICE_PORT=80",
                "MY_WEB_SERVICE_PORT_HTTP=80",
                "MY_WEB_PORT=tcp://10.96.0.7:80",
                "MY_WEB_PORT_80_TCP=tcp://10.96.0.7:80",
                "MY_WEB_PORT_80_TCP_PROTO=tcp",
                "MY_WEB_PORT_80_TCP_PORT=80",
                "MY_WEB_PORT_80_TCP_ADDR=10.96.0.7",
            ]
        );
    }
}
