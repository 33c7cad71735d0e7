//! `kubeadm kubeconfig user`: creates credentials for a further user (`cmd/kubeadm/app/cmd/kubeconfig.go`).

use machine_api::Certificate;

use crate::configuration::File;
use crate::connection::client;
use crate::pki::AUTHORITIES;
use crate::{kubeconfig, signer};
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag, Kind};
use kube_client::failure::Failure;

static FLAGS: [Flag; 5] = [
    Flag::text("client-name", "the name of the user; the common name of its certificate"),
    Flag::text("config", "a file with the configuration of the cluster, which otherwise is read from the cluster"),
    Flag::list("org", "the groups of the user; the organizations of its certificate"),
    Flag::text("token", "a token for the user instead of a certificate"),
    Flag::new("validity-period", Kind::Duration, "8760h0m0s", "how long the certificate is valid"),
];

pub static KUBECONFIG: Command = Command::group("kubeconfig", "", "Kubeconfig file utilities", &[&USER]);

static USER: Command =
    Command::leaf("user", "[flags]", "Output a kubeconfig file for an additional user", &[&FLAGS], |cli| {
        Box::pin(async move { user(&cli).await })
    });

async fn user(cli: &Cli) -> Result<(), Failure> {
    let (name, token) = (cli.flags.text("client-name"), cli.flags.text("token"));
    if name.is_empty() {
        return Err(Failure::plain("required flag(s) \"client-name\" not set"));
    }
    let files = cli.process.fs();
    let read = |path: &str| {
        let text = files.read(&cli.process.path(path)).map(|text| String::from_utf8_lossy(&text).into_owned());
        text.map_err(|_| Failure::plain(format!("open {path}: no such file or directory")))
    };
    let file = match cli.flags.text("config") {
        "" => {
            let config = client(cli)?.get("/api/v1/namespaces/kube-system/configmaps/kubeadm-config").await?;
            File::parse(config["data"]["ClusterConfiguration"].text()).map_err(Failure::plain)?
        }
        path => File::read(cli, &read(path)?)?,
    };
    let endpoint = file.cluster["controlPlaneEndpoint"].as_str();
    let own = cli.node.as_ref().map(|node| node.address()).unwrap_or_default();
    let host = endpoint.filter(|endpoint| !endpoint.is_empty()).unwrap_or(&own);
    let port = if host.contains(':') { "" } else { ":6443" };
    let server = format!("https://{host}{port}");
    let authority = read(&AUTHORITIES[0].path())?;
    if !token.is_empty() {
        cli.print(kubeconfig::of_token(&server, &authority, name, token));
        return Ok(());
    }
    let certificate = Certificate {
        subject: name.to_owned(),
        issuer: AUTHORITIES[0].subject.to_owned(),
        hosts: Vec::new(),
        key: format!("{name}-{:x}", cli.process.random()),
        groups: cli.flags.list("org"),
        ..Default::default()
    };
    let seconds = cli.flags.duration("validity-period") / 1_000_000_000;
    let identity = signer::issue_for(&cli.process, &certificate, &|path| path.to_owned(), seconds);
    cli.print(kubeconfig::of_certificate(&server, &authority, name, &identity));
    Ok(())
}
