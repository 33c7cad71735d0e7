//! Credentials from a plugin that the kubeconfig names for a user (`k8s.io/client-go/plugin/pkg/client/auth/exec`).

use json::{Value, json};
use shell::{Process, Reader, pipe};

use crate::failure::Failure;

const GROUP: &str = "client.authentication.k8s.io";
/// The maximum output of the plugin in bytes.
const MAX_OUTPUT: usize = 1 << 20;

/// The additional message if the plugin is not installed.
const HINT: &str = "It looks like you are trying to use a client-go credential plugin that is not installed.\n\nTo learn \
                    more about this feature, consult the documentation available at:\n      \
                    https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins";

/// Runs the plugin in `exec`. Returns the `status` of its output, with a token or a certificate.
///
/// # Errors
/// The configuration is incomplete, the plugin fails, or its output is invalid.
pub async fn fetch(process: &Process, user: &str, exec: &Value) -> Result<Value, Failure> {
    let text = |field: &str| exec[field].text();
    let (command, version) = (text("command"), text("apiVersion"));
    let missing = |what: &str| {
        let words = format!("{what} must be specified for {user} to use exec authentication plugin");
        Err(Failure::plain(words))
    };
    if command.is_empty() {
        return missing("command");
    }
    if version.is_empty() {
        return missing("apiVersion");
    }
    if version.ends_with("/v1") && text("interactiveMode").is_empty() {
        return missing("interactiveMode");
    }
    let failed = |why: String| Failure::Words(format!("Unable to connect to the server: getting credentials: {why}"));
    let interactive = text("interactiveMode") != "Never";
    if text("interactiveMode") == "Always" && reads_stdin(process) {
        let words = "exec plugin cannot support interactive mode: standard input is unavailable: used by stdin resource \
                     manifest reader";
        return Err(failed(words.to_owned()));
    }
    super::kuberc::check_plugin(process, command).map_err(failed)?;
    let mut env = process.env.clone();
    for variable in exec["env"].items() {
        let part = |field: &str| variable[field].text().to_owned();
        env.insert(part("name"), part("value"));
    }
    let info = json!({"kind": "ExecCredential", "apiVersion": version, "spec": {"interactive": interactive}});
    env.insert("KUBERNETES_EXEC_INFO".to_owned(), info.to_string());
    let arguments = exec["args"].texts().map(str::to_owned);
    let words = std::iter::once(command.to_owned()).chain(arguments).collect();
    let stdin = if interactive { process.stdin.clone() } else { Reader::null() };
    let (reader, writer) = pipe();
    let child = process.spawn(words, env, stdin, writer, process.stderr.clone());
    let child = child.map_err(|_| {
        failed(match command.contains('/') {
            true => format!("exec: fork/exec {command}: no such file or directory"),
            false => format!("exec: executable {command} not found\n\n{HINT}"),
        })
    })?;
    let output = reader.read_to_end(MAX_OUTPUT).await.unwrap_or_default();
    match child.wait().await.code {
        0 => {}
        code => return Err(failed(format!("exec: executable {command} failed with exit code {code}"))),
    }
    let words = "decoding stdout: couldn't get version/kind; json parse error";
    let answer: Value = json::from_slice(&output).map_err(|error| failed(format!("{words}: {error}")))?;
    let given = answer["apiVersion"].text();
    if given != version || !given.starts_with(GROUP) {
        let words = format!("exec plugin is configured to use API version {version}, plugin returned version {given}");
        return Err(failed(words));
    }
    let status = answer["status"].clone();
    match ["token", "clientCertificateData"].iter().any(|field| status[*field].is_string()) {
        true => Ok(status),
        false => Err(failed("exec plugin didn't return a token or cert/key pair".to_owned())),
    }
}

/// Whether the command itself reads standard input, as with `-f -`.
fn reads_stdin(process: &Process) -> bool {
    process.args.iter().any(|word| matches!(word.as_str(), "-" | "-f-" | "-f=-" | "--filename=-"))
}
