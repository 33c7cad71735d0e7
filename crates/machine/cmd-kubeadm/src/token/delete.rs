//! `kubeadm token delete`.

use super::SECRETS;
use super::secret::{Token, is_id};

use crate::connection::{KUBECONFIG, client};
use crate::options;
use kube_client::cli::Cli;
use kube_client::client::Body;
use kube_client::cmdline::Command;
use kube_client::failure::Failure;

pub static DELETE: Command = Command::leaf(
    "delete",
    "[token-value] ...",
    "Delete bootstrap tokens on the server",
    &[&KUBECONFIG, &options::DRY_RUN],
    |cli| Box::pin(async move { delete(&cli).await }),
);

async fn delete(cli: &Cli) -> Result<(), Failure> {
    if cli.args().is_empty() {
        return Err(Failure::plain("missing argument; 'token delete' is missing token of form \"[a-z0-9]{6}\""));
    }
    let client = client(cli)?;
    for given in cli.args() {
        let id = match Token::new(given) {
            _ if is_id(given) => given.clone(),
            Ok(token) => token.id,
            Err(_) => {
                let forms = "\"\\\\A([a-z0-9]{6})\\\\z\" or \"\\\\A([a-z0-9]{6})\\\\.([a-z0-9]{16})\\\\z\"";
                return Err(Failure::plain(format!(
                    "given token {} didn't match pattern {forms}",
                    go_compat::quote(given)
                )));
            }
        };
        let deleted = client
            .send("DELETE", &format!("{SECRETS}/bootstrap-token-{id}{}", super::dry_run_query(cli)), Body::None)
            .await;
        deleted.map_err(|failure| {
            failure.because(format_args!("failed to delete bootstrap token {}: ", go_compat::quote(&id)))
        })?;
        cli.println(format_args!("bootstrap token {} deleted", go_compat::quote(&id)));
    }
    Ok(())
}
