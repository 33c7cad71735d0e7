//! `kubeadm token list`.

use json::{Value, json};

use super::SECRETS;
use super::secret::Token;
use crate::connection::{KUBECONFIG, client};
use crate::options;
use crate::table::{short, table};
use go_compat::go_json::{Order, pretty};
use kube_client::cli::Cli;
use kube_client::cmdline::{Command, Flag};
use kube_client::failure::Failure;

static FLAGS: [Flag; 1] = [Flag::text("output", "output format: text, json or yaml").short('o').default("text")];

pub static LIST: Command = Command::leaf(
    "list",
    "[flags]",
    "List bootstrap tokens on the server",
    &[&FLAGS, &KUBECONFIG, &super::UNREAD_DRY_RUN, &options::PRINTING],
    |cli| Box::pin(async move { list(&cli).await }),
);

async fn list(cli: &Cli) -> Result<(), Failure> {
    let path = format!("{SECRETS}?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken");
    let secrets = client(cli)?.get(&path).await;
    let secrets = secrets.map_err(|failure| failure.because("failed to list bootstrap tokens: "))?;
    let mut tokens = Vec::new();
    for secret in secrets["items"].items() {
        match Token::of_object(secret) {
            Ok(token) => tokens.push(token),
            Err(why) => cli.eprint(why),
        }
    }
    match cli.flags.text("output") {
        "text" if tokens.is_empty() => {}
        "text" => cli.print(shown(&tokens, cli.process.wall_clock())),
        "json" => tokens.iter().for_each(|token| cli.println(pretty(&object(token), Order::Kept, 4))),
        "yaml" => {
            let documents: Vec<String> = tokens.iter().map(|token| yaml::write(&object(token))).collect();
            cli.print(documents.join("---\n"));
        }
        other => {
            return Err(Failure::plain(format!(
                "unable to match a printer suitable for the output format \"{other}\", allowed formats are: go-template,go-template-file,json,jsonpath,jsonpath-as-json,jsonpath-file,template,templatefile,text,yaml"
            )));
        }
    }
    Ok(())
}

fn expires(token: &Token) -> Option<String> {
    token.expires.map(calendar::rfc3339::seconds)
}

/// Formats tokens as a table. `now` is in microseconds since 1970.
fn shown(tokens: &[Token], now: i64) -> String {
    let header = ["TOKEN", "TTL", "EXPIRES", "USAGES", "DESCRIPTION", "EXTRA GROUPS"].map(str::to_owned).to_vec();
    let or_none = |text: String| if text.is_empty() { "<none>".to_owned() } else { text };
    let row = |token: &Token| {
        vec![
            token.text(),
            token.expires.map_or("<forever>".to_owned(), |at| short((at * 1_000_000 - now).div_euclid(1_000_000))),
            expires(token).unwrap_or_else(|| "<never>".to_owned()),
            or_none(token.usages.join(",")),
            or_none(token.description.clone()),
            or_none(token.groups.join(",")),
        ]
    };
    table(&std::iter::once(header).chain(tokens.iter().map(row)).collect::<Vec<_>>())
}

fn object(token: &Token) -> Value {
    let mut object = json!({ "kind": "BootstrapToken", "apiVersion": "output.kubeadm.k8s.io/v1alpha3" });
    object["token"] = token.text().into();
    if !token.description.is_empty() {
        object["description"] = token.description.as_str().into();
    }
    if let Some(expires) = expires(token) {
        object["expires"] = expires.into();
    }
    object["usages"] = token.usages.clone().into();
    object["groups"] = token.groups.clone().into();
    object
}
