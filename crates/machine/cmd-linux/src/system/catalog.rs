//! The packages of a machine, other than those of Kubernetes.

use program::versions::{APT, CONTAINERD, CRICTL, CURL, IPTABLES, OPENSSL};

/// The name, the release of its programs, and the revision of the package.
const PACKAGES: &[(&str, &str, &str)] = &[
    ("adduser", "3.152", ""),
    ("apparmor", "4.1.0", "-1"),
    ("apparmor-utils", "4.1.0", "-1"),
    ("apt", APT, ""),
    ("apt-transport-https", APT, ""),
    ("bash-completion", "1:2.16.0", "-7"),
    ("bind9-dnsutils", "1:9.20.11", "-4"),
    ("binutils", "2.44", "-3"),
    ("ca-certificates", "20250419", ""),
    ("conntrack", "1:1.4.8", "-2"),
    ("containerd", CONTAINERD, "~ds1-1"),
    ("containerd.io", CONTAINERD, "-1~debian.13~trixie"),
    ("cri-tools", CRICTL, "-1.1"),
    ("curl", CURL, "-2"),
    ("dnsutils", "1:9.20.11", "-4"),
    ("gettext", "0.23.1", "-2"),
    ("gettext-base", "0.23.1", "-2"),
    ("git", "1:2.47.3", "-0"),
    ("gnupg", "2.4.7", "-21"),
    ("gpg", "2.4.7", "-21"),
    ("gzip", "1.13", "-1"),
    ("iproute2", "6.15.0", "-1"),
    ("ipset", "7.22", "-1"),
    ("iptables", IPTABLES, "-2"),
    ("iputils-ping", "3:20240905", "-3"),
    ("ipvsadm", "1:1.31", "-5"),
    ("jq", "1.6", "-2.1"),
    ("kmod", "34.2", "-2"),
    ("kubernetes-cni", "1.7.1", "-1.1"),
    ("less", "668", "-1"),
    ("lsb-release", "12.1", "-1"),
    ("lsof", "4.99.4+dfsg", "-2"),
    ("nano", "8.4", "-1"),
    ("net-tools", "2.10", "-1.3"),
    ("netcat-openbsd", "1.229", "-1"),
    ("openssh-client", "1:10.0p1", "-7"),
    ("openssl", OPENSSL, "-1"),
    ("passwd", "1:4.17.4", "-2"),
    ("podman", "5.4.2+ds1", "-2"),
    ("procps", "2:4.0.4", "-9"),
    ("socat", "1.8.0.3", "-1"),
    ("sudo", "1.9.16p2", "-3"),
    ("tar", "1.35+dfsg", "-3.1"),
    ("telnet", "0.17+2.6", "-3"),
    ("util-linux", "2.41", "-5"),
    ("vim", "2:9.0.1378", "-2"),
    ("wget", "1.25.0", "-2"),
];

/// The name and the version of each package.
pub(super) fn all() -> impl Iterator<Item = (&'static str, String)> {
    PACKAGES.iter().map(|(name, release, revision)| (*name, format!("{release}{revision}")))
}
