//! Tells a line that only looks around from one that may change something.

use super::call::{self, Call, is_among};

/// Programs that only print, although no solution is about them.
const PRINTERS: &str = "clear date echo help hint history man pwd which whoami why";
/// Programs that count as looks in a solution, but can also make changes.
const AMBIGUOUS: &str = "curl iptables wget";

/// Whether a line certainly leaves the cluster and the files as they are.
pub fn only_looks(line: &str) -> bool {
    let is_harmless =
        |call: &Call| is_among(&call.program, PRINTERS) || call.is_look() && !is_among(&call.program, AMBIGUOUS);

    let calls = call::of_script(line);
    !line.contains('>') && !calls.is_empty() && calls.iter().all(is_harmless)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_only_looks_if_each_of_its_commands_does() {
        for line in
            ["kubectl get pods | grep web", "etcdctl member list", "why", "ssh worker1 systemctl status kubelet"]
        {
            assert!(only_looks(line), "{line}");
        }
        for line in ["ls; rm a", "kubectl get pod web -o yaml > web.yaml", "sed -i s/a/b/ c", "export A=1", "vi a"] {
            assert!(!only_looks(line), "{line}");
        }
    }
}
