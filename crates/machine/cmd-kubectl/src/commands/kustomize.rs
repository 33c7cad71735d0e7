//! `kubectl kustomize`: prints the objects of a kustomization (`sigs.k8s.io/kustomize/kustomize/v5/commands/build`).

use crate::cli::Cli;
use crate::cmdline::{Command, Flag};
use crate::failure::Failure;
use crate::kustomize::Leave;

static FLAGS: [Flag; 13] = [
    Flag::switch("enable-helm", "allow a kustomization to use charts of helm"),
    Flag::text("load-restrictor", "LoadRestrictionsNone: read files outside the directory as well")
        .default("LoadRestrictionsRootOnly"),
    Flag::text("output", "file that the objects are written to").short('o'),
    Flag::switch("as-current-user", "run functions as your user").unsupported(),
    Flag::switch("enable-alpha-plugins", "allow plugins").unsupported(),
    Flag::array("env", "variable for functions").short('e').unsupported(),
    Flag::array("helm-api-versions", "API versions that charts see").unsupported(),
    Flag::text("helm-command", "program that renders charts").default("helm").unsupported(),
    Flag::switch("helm-debug", "show the debug output of helm").unsupported(),
    Flag::text("helm-kube-version", "version of Kubernetes that charts see").unsupported(),
    Flag::array("mount", "storage for functions").unsupported(),
    Flag::switch("network", "give functions a network").unsupported(),
    Flag::text("network-name", "network of functions").default("bridge").unsupported(),
];

pub static KUSTOMIZE: Command = Command::leaf(
    "kustomize",
    "DIR",
    "Build the objects of a kustomization",
    &[&FLAGS],
    |cli| Box::pin(async move { kustomize(&cli).await }),
)
.long(
    "Build the objects of a kustomization.\n\n DIR is a directory with a file kustomization.yaml. Defaults to the current directory.",
)
.examples(&[("Build the current directory", "kubectl kustomize"), ("Build another directory", "kubectl kustomize overlays/prod")]);

pub async fn kustomize(cli: &Cli) -> Result<(), Failure> {
    let directory = match cli.args() {
        [] => ".",
        [directory] => directory,
        _ => return Err(Failure::plain("specify one path to kustomization.yaml")),
    };
    let anywhere = match cli.flags.text("load-restrictor") {
        "LoadRestrictionsRootOnly" => false,
        "LoadRestrictionsNone" => true,
        other => {
            return Err(Failure::plain(format!(
                "illegal flag value --load-restrictor {other}; legal values: [LoadRestrictionsRootOnly \
                 LoadRestrictionsNone]"
            )));
        }
    };
    let leave = Leave { anywhere, helm: cli.flags.bool("enable-helm") };
    let objects = (crate::extras::load(cli).await?.kustomize)(&cli.process, directory, leave)?;
    let text = objects.iter().map(yaml::write).collect::<Vec<_>>().join("---\n");
    match cli.flags.text("output") {
        "" => cli.print(text),
        file => {
            let written = cli.process.fs().write(&cli.process.path(file), text.into_bytes());
            written.map_err(|error| Failure::plain(format!("open {file}: {}", error.to_string().to_lowercase())))?;
        }
    }
    Ok(())
}
