//! The flags with which a command that an answer offers reaches etcd, and is let in.

use crate::case::Case;
use crate::members;
use crate::scene::Member;
use machine_api::tips::TypedLine;

/// The end of the URL to which `etcdctl` connects without `--endpoints`.
const DEFAULT_ENDPOINTS: [&str; 2] = ["//127.0.0.1:2379", "//localhost:2379"];
/// The flags that choose a server, and the certificates for it.
const CONNECTION_FLAGS: [&str; 4] = ["--endpoints", "--cacert", "--cert", "--key"];

/// What `etcdctl` needs to reach a cluster.
#[derive(Clone, Default, PartialEq)]
pub struct Etcdctl {
    /// Whether it needs the certificates that kubeadm has issued.
    pub is_kubeadm: bool,
    /// Empty if the default one will do.
    pub endpoints: Vec<String>,
    /// The flags with which you have reached the server yourself, each followed by its value.
    pub typed_flags: Vec<String>,
    /// Whether authentication is on. The command then logs in as root, and asks for the password.
    pub needs_login: bool,
    /// Whether a slow disk keeps the cluster from answering within the usual timeouts.
    pub is_slow: bool,
}

impl Etcdctl {
    /// For the members of the cluster. `--cluster` asks one of them for the others, so if any is in trouble, the
    /// command names them all, beginning with the leader.
    pub fn of_cluster(case: &Case, is_kubeadm: bool) -> Self {
        let (mut members, _) = members::current(case);
        let is_default = |member: &Member| DEFAULT_ENDPOINTS.iter().any(|end| member.client_url.ends_with(end));
        let has_default = is_kubeadm || members.iter().any(is_default);
        let is_whole = case.scene.cut_links().is_empty() && members.iter().all(|member| members::works(case, member));

        let needs_login = members.iter().any(|member| member.requires_login);
        let is_slow = members.iter().filter_map(|member| case.scene.process(&member.name)).any(|it| it.slow_disk);
        members.retain(|_| !(has_default && is_whole));
        members.sort_by_key(|member| (!members::works(case, member), !member.is_leader()));
        let endpoints = members.into_iter().map(|member| member.client_url).collect();
        Self { is_kubeadm, endpoints, typed_flags: Vec::new(), needs_login, is_slow }
    }

    /// For the server that has answered the last `etcdctl` of a line.
    pub fn of_line(line: &TypedLine, needs_login: bool) -> Self {
        let is_client = |words: &&Vec<String>| words.iter().any(|word| word.ends_with("etcdctl"));
        let mut words = line.programs.iter().rfind(is_client).into_iter().flatten();

        let mut typed_flags = Vec::new();
        while let Some(word) = words.next() {
            let (flag, value) = word.split_once('=').map_or((word.as_str(), None), |(flag, value)| (flag, Some(value)));
            if CONNECTION_FLAGS.contains(&flag)
                && let Some(value) = value.or_else(|| words.next().map(String::as_str))
            {
                typed_flags.extend([flag.to_owned(), value.to_owned()]);
            }
        }
        Self { typed_flags, needs_login, ..Self::default() }
    }

    /// The same for the server at one URL.
    pub fn at(&self, url: &str) -> Self {
        Self { endpoints: vec![url.to_owned()], ..self.clone() }
    }
}
