//! Reads from the HTML of a page which cluster it needs, and what each of its blocks does.

use crate::base::{dom, route::Route, router::Router};
use crate::link::{
    note::{own_cluster, setup_of_block},
    session::TOUR,
    world_link::{Known, NoteFacet},
};
use leptos::prelude::*;
use page::cluster::{Arrival, Need};
use protocol::{Nodes, Setup};
use web_sys::Element;

/// What the prerendered page says about its cluster.
pub fn arrival(router: Router) -> Arrival {
    let route = router.route.get_untracked();
    let text = dom::document().and_then(|page| page.query_selector("#shell [data-page]").ok()?);
    let need = text.filter(|_| matches!(route, Route::Note(_))).map(|note| need(&note));

    // The author of an embedded page expects etcd. Beside a lab, the worker loads the module that the lab will need.
    let begins_with_etcd = router.embedded || super::lab::setup().is_some_and(|lab| lab.kubernetes.is_none());
    let fallback = if begins_with_etcd { Setup::default() } else { TOUR };
    Arrival { route, need, fallback, is_embedded: router.embedded }
}

/// The cluster that a note is about.
pub fn need(note: &Element) -> Need {
    if let Some(cluster) = own_cluster(note) {
        return Need::Note(cluster);
    }
    typical_block(note).map_or(Need::Own, |run| Need::of_setup(setup_of_block(&run)))
}

/// The block whose world a page is about: the first, unless most blocks need Kubernetes and that one does not.
fn typical_block(page: &Element) -> Option<Element> {
    let (blocks, with_kubernetes) = (dom::all(page, ".run"), dom::all(page, ".run[data-world]"));
    (if with_kubernetes.len() * 2 > blocks.len() { with_kubernetes } else { blocks }).into_iter().next()
}

/// The name of a world that blocks need.
pub fn called(setup: Setup) -> &'static str {
    match setup {
        Setup::Etcd { .. } => "three etcd members",
        setup if setup.nodes().is_some_and(Nodes::is_highly_available) => "a highly available cluster",
        _ => "a Kubernetes cluster",
    }
}

/// The command that creates the Deployment of the tour, as in the tour's cluster.
pub const CREATE_WEB: &str =
    "kubectl create deployment web --image=nginx --replicas=3 && kubectl rollout status deployment web";

/// Why a block cannot be run in the current cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lack {
    /// Another kind of cluster is required.
    World,
    /// It uses the tour's Deployment `web`, which does not exist in this Kubernetes cluster.
    Web,
}

/// Whether the tour's Deployment has pods in this cluster.
pub fn has_web(known: &Known) -> bool {
    known.pods.iter().any(|pod| pod.workload == "web" && pod.namespace == "default")
}

/// What a block requires and the current cluster lacks. In a lab, the cluster can differ from the one in the note.
pub fn lack(world: NoteFacet, run: &Element) -> Option<Lack> {
    let own = world.setup();
    let suits = match (setup_of_block(run), own.nodes()) {
        (Setup::Etcd { .. }, nodes) => nodes.is_none() || world.lab.with_untracked(Option::is_some),
        (_, Some(_)) if run.get_attribute("data-world").as_deref() == Some("web") => {
            let (has_web, has_nodes) =
                world.kubernetes.with_untracked(|known| (has_web(known), !known.nodes.is_empty()));
            // The learner may have set up a cluster on bare nodes.
            return match own {
                Setup::AtWork(_) | Setup::Serving(_) => None,
                _ if has_web => None,
                Setup::BareNodes(_) if !has_nodes => Some(Lack::World),
                _ => Some(Lack::Web),
            };
        }
        // A block for one control plane node also works with several.
        (needed, Some(own)) => needed.nodes().is_some_and(|needed| own.control_planes >= needed.control_planes),
        (_, None) => false,
    };
    (!suits).then_some(Lack::World)
}
