//! `kubectl create token`.

use json::json;

use crate::cli::Cli;
use crate::client::Body;
use crate::cmdline::{Command, Flag, Kind};
use crate::failure::Failure;
use crate::generate::{PRINT, known, one_name};
use crate::print::Format;
use go_compat::go_json::Order;

static FLAGS: [Flag; 5] = [
    Flag::array("audience", "intended audience of the token"),
    Flag::text("bound-object-kind", "kind of the object whose end is the token's: Pod, Secret or Node"),
    Flag::text("bound-object-name", "name of that object"),
    Flag::text("bound-object-uid", "uid of that object"),
    Flag::new("duration", Kind::Duration, "0s", "requested lifetime of the token"),
];

pub static TOKEN: Command =
    Command::leaf("token", "SERVICE_ACCOUNT_NAME", "Request a token for a ServiceAccount", &[&FLAGS, &PRINT], |cli| {
        Box::pin(async move { create(&cli).await })
    })
    .examples(&[("A token that is valid for an hour", "kubectl create token robot --duration=1h")]);

async fn create(cli: &Cli) -> Result<(), Failure> {
    let name = one_name(cli)?;
    let bound = |part: &str| cli.flags.text(&format!("bound-object-{part}")).to_owned();
    match (bound("kind").as_str(), bound("name").as_str()) {
        ("", "") if !bound("uid").is_empty() => {
            return Err(Failure::plain("--bound-object-uid can only be set if --bound-object-kind is provided"));
        }
        ("", "") => {}
        ("", _) => {
            return Err(Failure::plain("--bound-object-name can only be set if --bound-object-kind is provided"));
        }
        ("Node" | "Pod" | "Secret", "") => {
            return Err(Failure::plain("--bound-object-name is required if --bound-object-kind is provided"));
        }
        ("Node" | "Pod" | "Secret", _) => {}
        _ => return Err(Failure::plain("supported --bound-object-kind values are Node, Pod, Secret")),
    }
    let format = Format::of(cli)?;
    let seconds = cli.flags.duration("duration") / 1_000_000_000;
    if cli.flags.changed("duration") && cli.flags.duration("duration") <= 0 {
        return Err(Failure::plain("--duration must be greater than or equal to 0"));
    }
    let audiences = cli.flags.list("audience");
    let mut spec = json!({"audiences": if audiences.is_empty() { None } else { Some(audiences) }});
    spec["expirationSeconds"] = if seconds > 0 { seconds.into() } else { json::Value::Null };
    spec["boundObjectRef"] = json::Value::Null;
    if !cli.flags.text("bound-object-kind").is_empty() {
        spec["boundObjectRef"] = json!({
            "kind": cli.flags.text("bound-object-kind"), "apiVersion": "v1",
            "name": cli.flags.text("bound-object-name"), "uid": cli.flags.text("bound-object-uid"),
        });
    }
    let body = json!({"kind": "TokenRequest", "apiVersion": "authentication.k8s.io/v1", "metadata": {}, "spec": spec});
    let path = known("", "v1", "serviceaccounts", "ServiceAccount", true).at(&cli.namespace()?, &name) + "/token";
    let answer = cli.client().await?.send("POST", &path, Body::Json(&body)).await;
    let answer = answer.map_err(|failure| failure.because("failed to create token: "))?;
    let token = answer["status"]["token"].text();
    if token.is_empty() {
        return Err(Failure::plain("failed to create token: no token in server response"));
    }
    match format {
        Format::Human { .. } => cli.println(token),
        format => cli.print(format.object(cli, &answer, Order::Kept)?),
    }
    Ok(())
}
