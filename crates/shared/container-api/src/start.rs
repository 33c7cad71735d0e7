//! When a server that usually only waits has to run as a process, because its start can fail or has effects.

use crate::image::{base_name, find, flag};

/// The settings of Redis that its server applies without a process.
const QUIET_SETTINGS: [&str; 5] = ["--loglevel", "--maxmemory", "--maxmemory-policy", "--requirepass", "--save"];

/// The folders that an image's server reads or writes when it starts.
fn folders(image: &str) -> &'static [&'static str] {
    match find(image).server() {
        "nginx" => &["/etc/nginx", "/var/cache/nginx", "/var/log", "/docker-entrypoint.d"],
        "httpd-foreground" => &["/usr/local/apache2/conf"],
        "redis-server" | "valkey-server" => &["/data"],
        _ => &[],
    }
}

/// Whether an image's server reads its own settings when it starts.
pub fn has_settings(image: &str) -> bool {
    !folders(image).is_empty()
}

/// Whether a volume at this path can change how an image's server starts.
pub fn is_settings(image: &str, path: &str) -> bool {
    folders(image).iter().any(|folder| path.starts_with(folder))
}

/// Whether a volume at this path covers the folder with the program of an image's server.
pub fn hides_server(image: &str, path: &str) -> bool {
    let servers: &[&str] = match path.trim_end_matches('/') {
        "/usr/sbin" => &["nginx"],
        "/usr/local" | "/usr/local/bin" => &["httpd-foreground", "redis-server", "valkey-server"],
        _ => return false,
    };
    servers.contains(&find(image).server())
}

/// Whether the arguments of a server, or the limits of its container, require a process.
pub(crate) fn must_run(program: &str, arguments: &[String], is_confined: bool) -> bool {
    match program {
        "etcd" => true,
        "agnhost" => !crate::options::has_simulated_command(program, arguments),
        "nginx" => is_confined || arguments != ["-g", "daemon off;"],
        "httpd-foreground" => is_confined || !arguments.is_empty(),
        "redis-server" | "valkey-server" => {
            !arguments.chunks(2).all(|pair| pair.len() == 2 && QUIET_SETTINGS.contains(&pair[0].as_str()))
        }
        _ => false,
    }
}

/// Whether an address, with or without a port, is only reachable from inside the pod.
pub fn is_loopback(address: &str) -> bool {
    ["127.", "localhost", "::1", "-::1", "[::1]"].iter().any(|start| address.starts_with(start))
}

/// The port of `python -m http.server`, and whether it is only open on the loopback address; `None` for other commands.
pub fn file_server(words: &[String]) -> Option<(u16, bool)> {
    words.first().filter(|program| base_name(program).starts_with("python"))?;
    let arguments = &words[words.iter().position(|word| word == "http.server")? + 1..];
    // A number after one of these flags is not the port.
    let is_operand = |at: &usize| *at == 0 || !matches!(&*arguments[at - 1], "-b" | "--bind" | "-d" | "--directory");
    let port = (0..arguments.len()).filter(is_operand).find_map(|at| arguments[at].parse().ok());
    Some((port.unwrap_or(8000), flag(arguments, "bind").or(flag(arguments, "b")).is_some_and(is_loopback)))
}
