//! `etcdctl user add`.

use etcd::rpc::{AuthUserAddRequest, UserAddOptions};

use crate::client::Context;
use crate::flags::{Command, Flag, Kind, releases_with};
use crate::invocation::{Exit, Invocation};
use crate::print::Done;
use program::Feature;

use super::super::global::{connect, show};
use crate::password::{ask_new, read_word};

pub static ADD: Command = Command::leaf(
    "add",
    "<user name or user:password> [options]",
    "Adds a user",
    &[&[
        Flag::new(
            "interactive",
            Kind::Bool,
            "true",
            "ask twice for the password; false takes a line of standard input",
        ),
        Flag::text("new-user-password", "the password").only_in(releases_with(Feature::PasswordFlags)),
        Flag::switch("no-password", "a user without password, who logs in by certificate")
            .only_in(releases_with(Feature::PasswordFlags)),
    ]],
    |invocation| Box::pin(run(invocation)),
);

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let [argument] = invocation.args() else {
        return Err(Exit::bad_args("user add command requires user name as its argument"));
    };
    let no_password = invocation.flags.bool("no-password");
    let (name, password) = match (argument.split_once(':'), invocation.flags.text("new-user-password")) {
        _ if no_password => (argument.clone(), String::new()),
        (Some(("", _)), "") => return Err(Exit::bad_args("empty user name is not allowed")),
        (Some((name, password)), "") => (name.to_owned(), password.to_owned()),
        (None, "") if invocation.flags.bool("interactive") => (argument.clone(), ask_new(&invocation, argument).await?),
        (None, "") => (argument.clone(), read_word(&invocation).await),
        (_, password) => (argument.clone(), password.to_owned()),
    };
    let connected = connect(&mut invocation).await?;
    let options = Some(UserAddOptions { no_password });
    let request = AuthUserAddRequest { name: name.clone(), password, options, ..AuthUserAddRequest::default() };
    let response = connected.client.user_add(&Context::background(), request).await?;
    let (sentence, fields) = (format!("User {name} created"), Some(response.header));
    show(&invocation, connected.format, &Done { sentence, response, fields })
}
