//! What the console says about the alias that gives `etcdctl` its certificates.

pub const REMARK: &str = "# Here, etcdctl is an alias that adds etcd's certificates. See: type etcdctl";

/// Whether a command begins with `etcdctl`, perhaps after assignments.
pub fn is_used_by(command: &str) -> bool {
    command.split_whitespace().find(|word| !word.contains('=')) == Some("etcdctl")
}
