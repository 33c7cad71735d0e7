//! `kubectl api-resources` and `kubectl api-versions` (`k8s.io/kubectl/pkg/cmd/apiresources`).

use std::rc::Rc;

use json::{Value, json};

use crate::cli::Cli;
use crate::client::Resource;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::print::{Format, table};
use go_compat::go_json::Order;

static FLAGS: [Flag; 9] = [
    Flag::text("api-group", "only resources of this group"),
    Flag::switch("cached", "use cached information about the server"),
    Flag::list("categories", "only resources of these categories"),
    Flag::switch("namespaced", "only namespaced resources; with false, only cluster-scoped ones").default("true"),
    Flag::switch("no-headers", "do not print headers"),
    Flag::text("output", "json, kyaml, name, wide or yaml").short('o'),
    Flag::switch("show-managed-fields", "keep managedFields in the output"),
    Flag::text("sort-by", "name or kind"),
    Flag::list("verbs", "only resources that support these verbs"),
];

pub static API_RESOURCES: Command =
    Command::leaf("api-resources", "[flags]", "List the API resources that the server supports", &[&FLAGS], |cli| {
        Box::pin(async move { resources(&cli).await })
    });
pub static API_VERSIONS: Command = Command::leaf(
    "api-versions",
    "",
    "List the API versions that the server supports, as \"group/version\"",
    &[],
    |cli| Box::pin(async move { versions(&cli).await }),
);

pub async fn resources(cli: &Cli) -> Result<(), Failure> {
    if let Some(word) = cli.args().first() {
        return Err(cli.usage(format_args!("unexpected arguments: [{word}]")));
    }
    let output = cli.flags.text("output");
    if !matches!(output, "" | "wide" | "name" | "json" | "yaml" | "kyaml") {
        let words = "unable to match a printer suitable for the output format";
        let output = go_compat::quote(output);
        return Err(Failure::plain(format!("{words} {output}, allowed formats are: json,kyaml,name,wide,yaml")));
    }
    let sort_by = cli.flags.text("sort-by");
    if !matches!(sort_by, "" | "name" | "kind") {
        return Err(Failure::plain("--sort-by accepts only name or kind"));
    }
    let discovery = cli.discovery().await?;
    if !cli.flags.bool("cached") {
        discovery.refresh().await?;
    }
    let (verbs, categories) = (cli.flags.list("verbs"), cli.flags.list("categories"));
    let shown = |resource: &Rc<Resource>| {
        resource.preferred
            && (!cli.flags.changed("api-group") || resource.group == cli.flags.text("api-group"))
            && (!cli.flags.changed("namespaced") || resource.namespaced == cli.flags.bool("namespaced"))
            && verbs.iter().all(|verb| resource.can(verb))
            && categories.iter().all(|wanted| resource.categories.contains(wanted))
            && !resource.verbs.is_empty()
    };
    let mut all: Vec<Rc<Resource>> = discovery.all().into_iter().filter(shown).collect();
    all.sort_by_key(|resource| match sort_by {
        "name" => (resource.plural.clone(), String::new()),
        "kind" => (resource.kind.clone(), String::new()),
        _ => (resource.group.clone(), resource.plural.clone()),
    });
    if output == "name" {
        all.iter().for_each(|resource| cli.println(resource.qualified()));
        return discovery.check_complete();
    }
    if !matches!(output, "" | "wide") {
        let all: Vec<Value> = all.iter().map(|resource| described(resource)).collect();
        let list = json!({"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "", "resources": all});
        cli.print(Format::of(cli)?.object(cli, &list, Order::Kept)?);
        return discovery.check_complete();
    }
    let mut rows = Vec::new();
    if !cli.flags.bool("no-headers") {
        let mut headers = vec!["NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND"];
        if output == "wide" {
            headers.extend(["VERBS", "CATEGORIES"]);
        }
        rows.push(headers.into_iter().map(str::to_owned).collect());
    }
    for resource in all {
        let mut row = vec![
            resource.plural.clone(),
            resource.short_names.join(","),
            resource.api_version(),
            resource.namespaced.to_string(),
            resource.kind.clone(),
        ];
        if output == "wide" {
            let mut verbs = resource.verbs.clone();
            verbs.sort_unstable();
            row.extend([verbs.join(","), resource.categories.join(",")]);
        }
        rows.push(row);
    }
    cli.print(table(&rows));
    discovery.check_complete()
}

/// A resource in the format of the discovery API.
fn described(resource: &Resource) -> Value {
    let mut verbs = resource.verbs.clone();
    verbs.sort_unstable();
    let mut value = json!({
        "name": resource.plural,
        "singularName": resource.singular,
        "namespaced": resource.namespaced,
        "group": resource.group,
        "version": resource.version,
        "kind": resource.kind,
        "verbs": verbs,
        "shortNames": resource.short_names,
        "categories": resource.categories,
    });
    if let Some(fields) = value.as_object_mut() {
        fields.retain(|_, field| field != "" && field.as_array().is_none_or(|all| !all.is_empty()));
    }
    value
}

pub async fn versions(cli: &Cli) -> Result<(), Failure> {
    if !cli.args().is_empty() {
        return Err(cli.usage(format_args!("unexpected arguments: [{}]", cli.args().join(" "))));
    }
    let discovery = cli.discovery().await?;
    discovery.refresh().await?;
    let mut all: Vec<String> = discovery.all().iter().map(|resource| resource.api_version()).collect();
    all.sort_unstable();
    all.dedup();
    all.iter().for_each(|version| cli.println(version));
    Ok(())
}
