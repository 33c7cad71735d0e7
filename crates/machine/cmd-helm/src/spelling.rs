//! Rewrites a command line to the flags that the commands declare: those of Helm 3, and kubectl's for the connection.

use shell::Process;

/// Helm's names for flags of kubectl.
const CONNECTION: [(&str, &str); 8] = [
    ("--kube-context", "--context"),
    ("--kube-apiserver", "--server"),
    ("--kube-token", "--token"),
    ("--kube-as-user", "--as"),
    ("--kube-as-group", "--as-group"),
    ("--kube-ca-file", "--certificate-authority"),
    ("--kube-insecure-skip-tls-verify", "--insecure-skip-tls-verify"),
    ("--kube-tls-server-name", "--tls-server-name"),
];
/// Flags of Helm 4, and what Helm 3 has instead.
const NEWER: [(&str, &str); 5] = [
    ("--rollback-on-failure", "--atomic"),
    ("--force-replace", "--force"),
    ("--wait=watcher", "--wait"),
    ("--wait=legacy", "--wait"),
    ("--wait=hookOnly", "--wait=false"),
];
/// Variables that stand for a flag.
const VARIABLES: [(&str, &str); 2] = [("HELM_NAMESPACE", "--namespace"), ("HELM_KUBECONTEXT", "--context")];

/// Whether the command line has `--debug`, which every command accepts.
pub fn is_debugging(process: &Process) -> bool {
    process.args.iter().any(|word| word == "--debug")
}

/// The arguments of a process.
pub fn words(process: &Process) -> Vec<String> {
    let own = |word: &String| {
        let (name, value) = word.split_at(word.find('=').unwrap_or(word.len()));
        if let Some((_, old)) = NEWER.iter().find(|(new, _)| new == word) {
            process.notice(format!("{word} is a flag of Helm 4. Kubarium has Helm 3, and takes it as {old}."));
            return (*old).to_owned();
        }
        CONNECTION.iter().find(|(helm, _)| *helm == name).map_or(word.clone(), |(_, other)| format!("{other}{value}"))
    };
    let mut words: Vec<String> = process.args.iter().skip(1).filter(|word| *word != "--debug").map(own).collect();
    // A flag on the command line comes later, and wins.
    let set = VARIABLES.iter().filter_map(|(name, flag)| Some(format!("{flag}={}", process.var(name)?)));
    let at = usize::from(words.first().is_some_and(|word| word == "help"));
    words.splice(at..at, set);
    words
}
