//! The subcommands, each in its own file, in the order of the help text.

mod api_resources;
mod apply;
mod attach;
mod auth;
mod autoscale;
mod certificate;
mod cluster_info;
mod completion;
mod config;
pub(super) mod cp;
mod create;
pub(super) mod debug;
mod delete;
pub(super) mod describe;
pub(super) mod drain;
mod edit;
mod events;
mod exec;
pub(super) mod explain;
mod expose;
mod get;
mod kuberc;
mod kustomize;
mod label;
mod logs;
mod misc;
mod patch;
mod pods;
pub(super) mod port_forward;
pub(super) mod proxy;
pub mod reconcile;
mod replace;
pub(super) mod rollout;
mod rules;
mod run;
mod scale;
mod set;
mod stream;
mod taint;
mod top;
mod version;
mod wait;

use crate::cmdline::Command;

pub(super) use create::amounts;
pub(super) use misc::help_text;

/// The root command. The order of its subcommands is that of suggestions.
pub static ROOT: Command = Command::group(
    "kubectl",
    "[flags]",
    "kubectl talks to the control plane of a Kubernetes cluster",
    &[
        &create::CREATE,
        &expose::EXPOSE,
        &run::RUN,
        &set::SET,
        &explain::EXPLAIN,
        &get::GET,
        &edit::EDIT,
        &delete::DELETE,
        &rollout::ROLLOUT,
        &scale::SCALE,
        &autoscale::AUTOSCALE,
        &certificate::CERTIFICATE,
        &cluster_info::CLUSTER_INFO,
        &top::TOP,
        &drain::CORDON,
        &drain::UNCORDON,
        &drain::DRAIN,
        &taint::TAINT,
        &describe::DESCRIBE,
        &logs::LOGS,
        &attach::ATTACH,
        &exec::EXEC,
        &port_forward::PORT_FORWARD,
        &proxy::PROXY,
        &cp::CP,
        &auth::AUTH,
        &debug::DEBUG,
        &events::EVENTS,
        &apply::DIFF,
        &apply::APPLY,
        &patch::PATCH,
        &replace::REPLACE,
        &wait::WAIT,
        &kustomize::KUSTOMIZE,
        &label::LABEL,
        &label::ANNOTATE,
        &completion::COMPLETION,
        &api_resources::API_RESOURCES,
        &api_resources::API_VERSIONS,
        &config::CONFIG,
        &kuberc::KUBERC,
        &misc::PLUGIN,
        &version::VERSION_COMMAND,
        &misc::OPTIONS,
        &misc::HELP,
        &completion::COMPLETE,
    ],
)
.persistent(&kube_client::GLOBAL_FLAGS)
.accepting_underscores()
.long(
    "kubectl talks to the control plane of a Kubernetes cluster.\n\n Find more information at: \
     https://kubernetes.io/docs/reference/kubectl/",
);
