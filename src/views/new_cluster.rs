//! The dialog that replaces the current cluster with a new one.

use crate::base::lazy::LazyView;
use crate::base::{
    dialog::{SiteDialog, use_dialogs},
    dom,
    paint::{Create, el},
};
use crate::link::world_link::NewClusterFacet;
use crate::views::console::type_on_after_click;
use leptos::prelude::*;
use protocol::{Nodes, Setup, WORKERS_MAX};
use wasm_bindgen::JsCast;
use wasm_split_helpers::wasm_split;
use web_sys::{Event, HtmlDialogElement, HtmlInputElement, MouseEvent};

/// The worlds in the order of the dialog. Plain machines follow them.
const WORLDS: [Setup; 10] = [
    Setup::Serving(Nodes::FEW),
    Setup::Kubernetes(Nodes::FEW),
    Setup::Kubernetes(Nodes::HIGHLY_AVAILABLE),
    Setup::Etcd { members: 3 },
    Setup::Etcd { members: 1 },
    Setup::Etcd { members: 5 },
    Setup::Bare,
    Setup::ControlPlane,
    Setup::BareNodes(Nodes::FEW),
    Setup::BareNodes(Nodes::HIGHLY_AVAILABLE),
];

/// The dialog's form. It is static, and as text it takes a third of the code that would create its elements. Enter on a
/// choice presses the first button.
const FORM: &str = "<form method=dialog><h2 id=new-cluster>New cluster</h2><div class=kinds>\
    <fieldset class=c-node><legend><svg viewBox='0 0 48 24' aria-hidden=true><rect x=1 y=1 width=21 height=22 rx=4 />\
    <rect x=26 y=1 width=21 height=22 rx=4 /><circle cx=8 cy=8 r=3 /><circle cx=16 cy=8 r=3 /><circle cx=33 cy=8 r=3 />\
    </svg>Run applications</legend>\
    <label><input type=radio name=world value=0><span><strong>A cluster at work</strong>\
    <span class=quiet>Kubernetes as in the tour, with three running pods and a Service.</span></span></label>\
    <label><input type=radio name=world value=1><span><strong>Kubernetes</strong>\
    <span class=quiet>An empty cluster. Watch it start.</span></span></label>\
    <label><input type=radio name=world value=2><span><strong>Highly available Kubernetes</strong>\
    <span class=quiet>Three control plane nodes. One of them can fail.</span></span></label></fieldset>\
    <fieldset class=c-etcd><legend><svg viewBox='0 0 48 24' aria-hidden=true><path d='M24 6 10 18h28z' />\
    <circle cx=24 cy=6 r=5 /><circle cx=10 cy=18 r=5 /><circle cx=38 cy=18 r=5 /></svg>Explore etcd</legend>\
    <label><input type=radio name=world value=3><span><strong>Three etcd members</strong>\
    <span class=quiet>One member can fail.</span></span></label>\
    <label><input type=radio name=world value=4><span><strong>One etcd member</strong>\
    <span class=quiet>No election, and no second copy.</span></span></label>\
    <label><input type=radio name=world value=5><span><strong>Five etcd members</strong>\
    <span class=quiet>Two members can fail.</span></span></label></fieldset>\
    <fieldset class=c-learner><legend><svg viewBox='0 0 48 24' aria-hidden=true><rect x=1 y=1 width=46 height=22 rx=4 />\
    <path d='m8 7 5 5-5 5M17 17h9' /></svg>Build it yourself</legend>\
    <label><input type=radio name=world value=6><span><strong>A bare machine</strong>\
    <span class=quiet>Download and start etcd.</span></span></label>\
    <label><input type=radio name=world value=7><span><strong>A kubeadm control plane</strong>\
    <span class=quiet>etcd as a static pod, with TLS.</span></span></label>\
    <label><input type=radio name=world value=8><span><strong>Bare nodes</strong>\
    <span class=quiet>Create the cluster with kubeadm.</span></span></label>\
    <label><input type=radio name=world value=9><span><strong>Bare control plane of three</strong>\
    <span class=quiet>The same, behind a load balancer.</span></span></label>\
    <label><input type=radio name=world value=10><span><strong>Plain machines</strong>\
    <span class=quiet>Download and start every component.</span></span></label></fieldset></div>\
    <p class=workers><label>Workers <input type=number name=workers min=1 max=100 required></label></p>\
    <p class='workers machines' hidden><label>Machines <input name=machines value='jumpbox, server, node-0, node-1' \
    autocapitalize=none autocomplete=off spellcheck=false></label></p>\
    <p class=quiet>Your current cluster stays in Your clusters, where you can open it again.</p>\
    <div class=actions><button class='button primary' value=start>Start</button>\
    <button class=button value='' formnovalidate>Cancel</button></div></form>";

/// The button of an embedded page, which has no header with a menu.
#[component]
pub fn NewCluster() -> impl IntoView {
    let world = NewClusterFacet::from_context();
    let dialogs = use_dialogs();
    view! {
        <button
            type="button"
            class="icon-button new-cluster begins"
            aria-label="New cluster"
            title="New cluster"
            // A lab has its own button to start again.
            hidden=move || world.lab.with(Option::is_some)
            on:click=move |_: MouseEvent| dialogs.open(SiteDialog::NewCluster)
        >
            <svg viewBox="0 0 20 20" width="16" height="16" aria-hidden="true">
                <path d="M4.5 12a6 6 0 1 0 1-6.5L4 7M4 3v4h4" fill="none" stroke="currentColor" stroke-width="1.6" />
            </svg>
            <span>"New cluster"</span>
        </button>
    }
}

/// Sets the number of workers, if the world has any.
fn with_workers(setup: Setup, workers: u16) -> Setup {
    let workers = workers.clamp(1, WORKERS_MAX);
    match setup {
        Setup::Serving(nodes) => Setup::Serving(Nodes { workers, ..nodes }),
        Setup::Kubernetes(nodes) => Setup::Kubernetes(Nodes { workers, ..nodes }),
        Setup::BareNodes(nodes) => Setup::BareNodes(Nodes { workers, ..nodes }),
        setup => setup,
    }
}

#[wasm_split(views, fallible)]
pub fn lazy_new_cluster() -> LazyView {
    Ok(ViewFn::from(ask))
}

/// Opens the dialog. The browser restores the focus when it closes.
fn ask() {
    let world = NewClusterFacet::from_context();
    let dialogs = use_dialogs();
    let body = dom::document().and_then(|page| page.query_selector("body").ok().flatten());
    let dialog = body.and_then(|body| el("dialog", "search worlds").add_to(&body));
    let Some(dialog) = dialog.and_then(|dialog| dialog.dyn_into::<HtmlDialogElement>().ok()) else { return };
    dom::set(&dialog, "aria-labelledby", "new-cluster");
    dialog.set_inner_html(FORM);
    let radio = |dialog: &HtmlDialogElement, which: &str| {
        dom::query(dialog, which).and_then(|radio| radio.dyn_into::<HtmlInputElement>().ok())
    };
    // The current world and its number of workers are preselected. A world that is not in the list counts as none.
    let plain = world.nodes().filter(|nodes| nodes.is_plain());
    let workers = world.nodes().filter(|_| plain.is_none()).unwrap_or_default().workers;
    if let (Some(nodes), Some(names)) = (plain, radio(&dialog, "[name=machines]")) {
        names.set_value(nodes.names.list());
    }
    let now = WORLDS
        .iter()
        .position(|setup| with_workers(*setup, workers) == world.setup())
        .unwrap_or(plain.map_or(0, |_| WORLDS.len()));
    let first = radio(&dialog, &format!("[value=\"{now}\"]"));
    let count = radio(&dialog, "[name=workers]");
    if let Some(count) = &count {
        count.set_value(&workers.to_string());
    }
    // Only a cluster with nodes has workers.
    let has_nodes = |chosen: Option<&Setup>| chosen.is_some_and(|chosen| chosen.nodes().is_some());
    let offer = move |dialog: &HtmlDialogElement| {
        let chosen = radio(dialog, ":checked").and_then(|radio| WORLDS.get(radio.value().parse::<usize>().ok()?));
        if let Some(count) = radio(dialog, "[name=workers]") {
            count.set_disabled(!has_nodes(chosen));
        }
        for (line, is_hidden) in dom::all(dialog, ".workers").iter().zip([chosen.is_none(), chosen.is_some()]) {
            let _ = line.toggle_attribute_with_force("hidden", is_hidden);
        }
        if let Some(names) = radio(dialog, "[name=machines]") {
            names.set_disabled(chosen.is_some());
            names.set_custom_validity(Nodes::plain(&names.value()).err().unwrap_or_default());
        }
    };
    let shown = dialog.clone();
    dom::listen(&dialog, "input", move |_: Event| offer(&shown));
    let shown = dialog.clone();
    dom::listen(&dialog, "close", move |_: Event| {
        let chosen = radio(&shown, ":checked").and_then(|radio| WORLDS.get(radio.value().parse::<usize>().ok()?));
        let workers = count.as_ref().and_then(|count| count.value().parse().ok()).unwrap_or(workers);
        let machines = || Nodes::plain(&radio(&shown, "[name=machines]")?.value()).ok().map(Setup::BareNodes);
        let chosen = chosen.map(|setup| with_workers(*setup, workers)).or_else(machines);
        shown.remove();
        dialogs.close();
        // Escape and the other button return no choice.
        if let Some(setup) = chosen.filter(|_| shown.return_value() == "start") {
            world.start_fresh(setup);
            type_on_after_click();
        }
    });
    // A dialog that was just created is not open yet, and that would be the only error.
    let _ = dialog.show_modal();
    if let Some(first) = first {
        first.set_checked(true);
        offer(&dialog);
        dom::focus_element(&first);
    }
}
