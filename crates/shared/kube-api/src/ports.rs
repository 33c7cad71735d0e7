//! Matches the ports of a Service with those of pods and EndpointSlices. A port only matches one with the same name and
//! the same protocol.

use json::Value;

/// The protocol of a port of any kind.
pub fn protocol(port: &Value) -> &str {
    port["protocol"].as_str().filter(|protocol| !protocol.is_empty()).unwrap_or("TCP")
}

/// The port with this name and protocol. The name of an only port can be empty.
pub fn find<'a>(ports: impl IntoIterator<Item = &'a Value>, name: &str, wanted: &str) -> Option<&'a Value> {
    ports.into_iter().find(|port| port["name"].text() == name && protocol(port).eq_ignore_ascii_case(wanted))
}

/// The ports that the containers and the sidecars in the specification of a pod declare.
pub fn declared(spec: &Value) -> impl Iterator<Item = &Value> {
    let sidecars = spec["initContainers"].items().iter().filter(|container| container["restartPolicy"] == "Always");
    spec["containers"].items().iter().chain(sidecars).flat_map(|container| container["ports"].items())
}

/// The port of a pod to which a port of a Service leads; `None` if the pod with this specification lacks a named one
/// (`staging/src/k8s.io/endpointslice/utils.go`, `FindPort`).
pub fn target(port: &Value, spec: &Value) -> Option<i64> {
    match &port["targetPort"] {
        Value::String(name) => find(declared(spec), name, protocol(port))?["containerPort"].as_i64(),
        Value::Null => port["port"].as_i64(),
        number => number.as_i64(),
    }
}

/// The port that an EndpointSlice has for the port of a Service with this name and protocol (`pkg/proxy`,
/// `ServicePortName`).
pub fn in_slice(slice: &Value, name: &str, protocol: &str) -> Option<u16> {
    u16::try_from(find(slice["ports"].items(), name, protocol)?["port"].as_u64()?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn a_named_target_needs_the_same_protocol_in_a_container_or_a_sidecar() {
        let spec = json!({
            "containers": [{ "ports": [{ "name": "dns", "containerPort": 53 }] }],
            "initContainers": [
                { "ports": [{ "name": "setup", "containerPort": 1 }] },
                { "restartPolicy": "Always", "ports": [{ "name": "dns", "containerPort": 5353, "protocol": "UDP" }] },
            ],
        });
        let of = |name: &str, protocol: &str| target(&json!({ "targetPort": name, "protocol": protocol }), &spec);

        assert_eq!([of("dns", "TCP"), of("dns", "UDP")], [Some(53), Some(5353)]);
        assert_eq!([of("dns", "SCTP"), of("setup", "TCP")], [None, None]);
    }
}
