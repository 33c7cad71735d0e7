//! The first steps of nearly every subcommand: flags from the environment, the client, the output format (etcd:
//! etcdctl/ctlv3/command/global.go).

use etcd::server::Fields;

use crate::client::{Client, ClientConfig, ClientError, Context, Logger};
use crate::flags::{apply_environment, variable, version};
use crate::invocation::{Exit, Invocation, code};
use crate::log::{self, file_error};
use crate::password::ask;
use crate::print::{Format, Printable, Style, render};
use program::Feature;
use program::transport::Tls;

/// The prefix of environment variables that set flags.
const PREFIX: &str = "ETCDCTL";

/// The client's configuration and the output format.
pub struct Settings {
    pub config: ClientConfig,
    pub format: Format,
}

/// A connected client and the format for its responses.
pub struct Connected {
    pub client: Client,
    pub format: Format,
}

/// The deadline of a short command, counted from now.
pub fn command_context(invocation: &Invocation) -> Context {
    Context::with_timeout(&invocation.process, invocation.flags.duration("command-timeout"))
}

/// Reads the flags that describe the cluster, including those from the environment.
pub async fn settings(invocation: &mut Invocation) -> Result<Settings, Exit> {
    environment(invocation)?;
    if invocation.flags.bool("debug") {
        let flags = &invocation.flags;
        for flag in flags.inherited().into_iter().filter(|flag| flag.versions.contain(version(&invocation.release))) {
            invocation.eprintln(format_args!("{}={}", variable(PREFIX, flag.name), flags.formatted(flag)));
        }
    }
    let endpoints = endpoints(invocation)?;
    let (username, password) = credentials(invocation).await?;
    let format = format(invocation)?;
    let tls = tls(invocation)?;
    let token = token(invocation);
    Ok(Settings {
        config: ClientConfig { endpoints, tls, username, password, token, ..call_settings(invocation) },
        format,
    })
}

/// Certificates and credentials without endpoints, for additional clients.
pub async fn login_settings(invocation: &Invocation) -> Result<ClientConfig, Exit> {
    let (username, password) = credentials(invocation).await?;
    Ok(ClientConfig {
        tls: tls(invocation)?,
        username,
        password,
        token: token(invocation),
        ..call_settings(invocation)
    })
}

/// The timeout and the limits, which apply to the clients of all clusters.
pub fn call_settings(invocation: &Invocation) -> ClientConfig {
    program::web::ignore_proxy(&invocation.process);
    let limit = |name: &str| u64::try_from(invocation.flags.int(name)).ok().filter(|bytes| *bytes > 0);
    ClientConfig {
        endpoints: Vec::new(),
        tls: None,
        username: String::new(),
        password: String::new(),
        token: None,
        dial_timeout: invocation.flags.duration("dial-timeout"),
        max_send_bytes: limit("max-request-bytes"),
        max_receive_bytes: limit("max-recv-bytes"),
        logger: Logger::of(&invocation.release),
    }
}

fn token(invocation: &Invocation) -> Option<String> {
    Some(invocation.flags.text("auth-jwt-token")).filter(|token| !token.is_empty()).map(str::to_owned)
}

/// Flags from `ETCDCTL_*` variables.
pub fn environment(invocation: &mut Invocation) -> Result<(), Exit> {
    // `watch` reads these variables itself.
    let is_watch = invocation.chain.last().is_some_and(|c| c.name == "watch");
    let known: &[&str] = if is_watch { &["watch-key", "watch-range-end"] } else { &[] };
    let mut env = invocation.process.env.clone();
    if invocation.release.has(Feature::ApiV2) {
        env.remove("ETCDCTL_API");
    }
    let report = apply_environment(&mut invocation.flags, PREFIX, known, &env);
    for variable in report.unrecognized {
        let fields = Fields::default().text("environment-variable", &variable);
        log::json(&invocation.process, "warn", "", "flags/flag.go:93", "unrecognized environment variable", fields);
    }
    let Some(variable) = report.conflict else { return Ok(()) };
    invocation.process.record_fact(|| crate::facts::ConflictingVariable(variable.clone()));
    let message = "conflicting environment variable is shadowed by corresponding command-line flag (either unset \
                   environment variable or disable flag))";
    let fields = Fields::default().text("environment-variable", &variable);
    log::json(&invocation.process, "fatal", "", "flags/flag.go:85", message, fields);
    Err(Exit::silent(code::ERROR))
}

/// The endpoints from `--endpoints`, or from the DNS records of a domain.
pub fn endpoints(invocation: &Invocation) -> Result<Vec<String>, Exit> {
    let domain = invocation.flags.text("discovery-srv");
    if !domain.is_empty() {
        let suffix = match invocation.flags.text("discovery-srv-name") {
            "" => String::new(),
            name => format!("-{name}"),
        };
        // The simulated network has no SRV records.
        let lookup = |service: &str| format!("lookup _{service}{suffix}._tcp.{domain}: no such host");
        let (tls, plain) = (lookup("etcd-client-ssl"), lookup("etcd-client"));
        return Err(Exit::error(format!("dns lookup errors: {tls} and {plain}")));
    }

    let endpoints: Vec<String> = invocation.flags.list("endpoints").iter().map(|e| e.trim().to_owned()).collect();
    invocation.process.record_fact(|| crate::facts::Connection {
        endpoints: endpoints.clone(),
        user: invocation.flags.text("user").split(':').next().unwrap_or_default().to_owned(),
    });
    Ok(endpoints)
}

/// The output format of `--write-out`.
pub fn format(invocation: &Invocation) -> Result<Format, Exit> {
    let style = Style { hex: invocation.flags.bool("hex"), series: invocation.release.series(), ..Style::default() };
    Format::new(invocation.flags.text("write-out"), style)
        .ok_or_else(|| Exit::new(code::BAD_FEATURE, "unsupported output format"))
}

/// The user and password. Prompts for a missing password. With a token, both are empty.
pub async fn credentials(invocation: &Invocation) -> Result<(String, String), Exit> {
    for name in ["cert", "key", "cacert"] {
        if invocation.flags.changed(name) && invocation.flags.text(name).is_empty() {
            return Err(Exit::bad_args(format!("empty string is passed to --{name} option")));
        }
    }
    if token(invocation).is_some() {
        return Ok(Default::default());
    }
    let (user, password) = (invocation.flags.text("user"), invocation.flags.text("password"));
    login(invocation, user, password, "Password: ").await
}

/// Splits `user:password`, unless there is a separate password.
pub async fn login(
    invocation: &Invocation,
    user: &str,
    password: &str,
    prompt: &str,
) -> Result<(String, String), Exit> {
    if user.is_empty() {
        return Ok(Default::default());
    }
    if !password.is_empty() {
        return Ok((user.to_owned(), password.to_owned()));
    }
    match user.split_once(':') {
        Some((name, password)) => Ok((name.to_owned(), password.to_owned())),
        None => Ok((user.to_owned(), ask(&invocation.process, prompt).await)),
    }
}

/// The certificates from the global flags.
fn tls(invocation: &Invocation) -> Result<Option<Tls>, Exit> {
    let flags = &invocation.flags;
    let files = TlsFlags { cert: flags.text("cert"), key: flags.text("key"), cacert: flags.text("cacert") };
    files.read(invocation, flags.bool("insecure-transport"), flags.bool("insecure-skip-tls-verify"))
}

/// The names of certificate files.
pub struct TlsFlags<'a> {
    pub cert: &'a str,
    pub key: &'a str,
    pub cacert: &'a str,
}

impl TlsFlags<'_> {
    /// Reads the files (etcd: client/pkg/transport/listener.go, `ClientConfig`).
    pub fn read(&self, invocation: &Invocation, insecure: bool, skip_verify: bool) -> Result<Option<Tls>, Exit> {
        let none = [self.cert, self.key, self.cacert].iter().all(|f| f.is_empty());
        if none {
            return Ok((!insecure).then(|| Tls { skip_verify, ..Tls::default() }));
        }
        let mut tls = Tls { skip_verify, ..Tls::default() };
        if !self.cert.is_empty() || !self.key.is_empty() {
            if self.cert.is_empty() || self.key.is_empty() {
                let (key, cert) = (self.key, self.cert);
                let message = format!("KeyFile and CertFile must both be present[key: {key}, cert: {cert}]");
                return Err(Exit::bad_args(message));
            }
            let (cert, key) = (read_file(invocation, self.cert)?, read_file(invocation, self.key)?);
            invocation.transport.key_pair(&cert, &key).map_err(Exit::bad_args)?;
            tls.identity = Some((cert, key));
        }
        if !self.cacert.is_empty() {
            let ca = read_file(invocation, self.cacert)?;
            check_authority(&ca)?;
            tls.ca = Some(ca);
        }
        Ok(Some(tls))
    }
}

/// Rejects a file with something other than a certificate (etcd: client/pkg/tlsutil/tlsutil.go, `NewCertPool`).
fn check_authority(pem: &[u8]) -> Result<(), Exit> {
    let text = String::from_utf8_lossy(pem);
    let kind = text.split_once("-----BEGIN ").map(|(_, rest)| rest.starts_with("CERTIFICATE"));
    if kind == Some(false) { Err(Exit::bad_args("x509: malformed tbs certificate")) } else { Ok(()) }
}

fn read_file(invocation: &Invocation, name: &str) -> Result<Vec<u8>, Exit> {
    let path = invocation.process.path(name);
    match invocation.process.fs().read(&path) {
        Ok(content) => Ok(content.to_vec()),
        Err(error) => Err(Exit::bad_args(file_error("open", name, error))),
    }
}

/// Connects a client to the cluster that the flags describe. Errors have the exit code for a bad connection.
pub async fn connect(invocation: &mut Invocation) -> Result<Connected, Exit> {
    let Settings { config, format } = settings(invocation).await?;
    let client = client(invocation, config).await?;
    Ok(Connected { client, format })
}

/// Creates a client of a cluster.
pub async fn client(invocation: &Invocation, config: ClientConfig) -> Result<Client, Exit> {
    Client::new(&invocation.process, &invocation.transport, config)
        .await
        .map_err(|e| Exit::new(code::BAD_CONNECTION, e))
}

/// Prints a response in the selected format.
pub fn show(invocation: &Invocation, format: Format, answer: &impl Printable) -> Result<(), Exit> {
    invocation.print(render(format, answer)?);
    Ok(())
}

impl From<ClientError> for Exit {
    fn from(error: ClientError) -> Self {
        Self::error(error)
    }
}
