//! The gRPC health service (`grpc.health.v1.Health`) of servers in well-known images.

use crate::image::{Command, base_name, flag};

/// The response to a health check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    Serving,
    NotServing,
    /// The server does not know the service.
    NotFound,
}

impl Command<'_> {
    /// The response of the process to a health check of a service, this many microseconds after the process has
    /// started. `None` if it does not speak gRPC on the port.
    pub fn health(&self, port: u16, service: &str, age: u64) -> Option<Health> {
        let words = self.words();
        let (program, arguments) = words.split_first()?;
        let number = |name: &str| flag(arguments, name).and_then(|number| number.parse::<i64>().ok());
        let mode = arguments.first().map_or("", String::as_str);
        let mut state = Health::Serving;
        let (own_port, services) = match (base_name(program), mode) {
            // The test server can become unhealthy (`test/images/agnhost/grpc-health-checking`).
            ("agnhost", "grpc-health-checking") => {
                let delay = number("delay-unhealthy-sec").and_then(|delay| u64::try_from(delay).ok());
                if delay.is_some_and(|delay| age >= delay.saturating_mul(1_000_000)) {
                    state = Health::NotServing;
                }
                (number("port").unwrap_or(5_000), [flag(arguments, "service").unwrap_or_default(); 2])
            }
            ("etcd", _) => (2_379, [""; 2]),
            ("podinfo", _) => (number("grpc-port")?, ["", flag(arguments, "grpc-service-name").unwrap_or("podinfo")]),
            _ => return None,
        };
        let found = if services.contains(&service) { state } else { Health::NotFound };
        (own_port == i64::from(port)).then_some(found)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(image: &str, args: &[&str], (port, service): (u16, &str), expected: Option<Health>) {
        let args: Vec<String> = args.iter().map(|word| (*word).to_owned()).collect();
        let command = Command { image, command: &[], args: &args, env: &[] };
        assert_eq!(command.health(port, service, 10_000_000), expected, "{image} {args:?} {port} {service}");
    }

    #[test]
    fn only_some_servers_speak_grpc() {
        check("nginx", &[], (80, ""), None);
        check("busybox", &["sleep", "1000"], (5_000, ""), None);
        check("registry.k8s.io/etcd:3.6.0-0", &[], (2_379, ""), Some(Health::Serving));
        check("registry.k8s.io/etcd:3.6.0-0", &[], (2_379, "kv"), Some(Health::NotFound));
        check("podinfo", &["./podinfo", "--grpc-port=9999"], (9_999, "podinfo"), Some(Health::Serving));
        check("podinfo", &[], (9_999, ""), None);
        let agnhost = "registry.k8s.io/e2e-test-images/agnhost:2.53";
        check(agnhost, &["grpc-health-checking"], (5_000, ""), Some(Health::Serving));
        check(agnhost, &["grpc-health-checking"], (8_080, ""), None);
        check(agnhost, &["grpc-health-checking", "--service=a"], (5_000, ""), Some(Health::NotFound));
        check(agnhost, &["grpc-health-checking", "--delay-unhealthy-sec=11"], (5_000, ""), Some(Health::Serving));
        check(agnhost, &["grpc-health-checking", "--delay-unhealthy-sec=10"], (5_000, ""), Some(Health::NotServing));
        check(agnhost, &["grpc-health-checking", "--delay-unhealthy-sec=10"], (5_000, "a"), Some(Health::NotFound));
    }
}
