//! What a page of text means for the cluster beside it: which text an address shows, which cluster a note needs, and
//! whether a run block suits the open one.

use crate::cluster::{Known, Need, NoteCluster};
use crate::route::Route;
use crate::session::TOUR;
use lesson::Index;
use lesson::data::{Island, PageData, RunWorld};
use protocol::EtcdRelease;
use protocol::{Nodes, Setup};

/// The command that creates the Deployment of the tour, as in the tour's cluster.
pub const CREATE_WEB: &str =
    "kubectl create deployment web --image=nginx --replicas=3 && kubectl rollout status deployment web";

/// What the pane of the notes shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shown {
    /// The address has no such pane.
    Nothing,
    /// The text in `content/pages/NAME.html`.
    Text(String),
    /// A text that only exists if the index lists it, which has not arrived.
    Unconfirmed(String),
    /// A component, which `src/pages/routes.rs` chooses.
    Component,
    Missing,
}

impl Shown {
    /// `index` is `None` until it has arrived.
    pub fn at(route: &Route, index: Option<&Index>) -> Self {
        let list = |name: &str| Self::Text(format!("lists/{name}"));
        // Hosts answer unknown addresses with the site itself, so only the index shows which pages exist.
        let listed = |name: String, is_listed: Option<bool>| match is_listed {
            None => Self::Unconfirmed(name),
            Some(true) => Self::Text(name),
            Some(false) => Self::Missing,
        };

        match route {
            Route::Front | Route::Etcd | Route::Playground => Self::Nothing,
            Route::Tour | Route::Cluster | Route::Console => Self::Text("tour".to_owned()),
            Route::Document(_) => listed(route.path(), Some(lesson::site::document_title(&route.path()).is_some())),
            Route::Note(slug) => listed(slug.clone(), index.map(|index| index.note(slug).is_some())),
            Route::Lab(slug) => listed(route.path(), index.map(|index| index.lab(slug).is_some())),
            Route::Track(slug) => listed(route.path(), index.map(|index| index.track(slug).is_some())),
            Route::Trial(slug) if index.is_some_and(|index| index.track(slug).is_none()) => Self::Missing,
            Route::Learn => list("learn"),
            Route::Practice => list("practice"),
            Route::Tracks => list("tracks"),
            Route::Today => list("today"),
            Route::Notes => list("notes"),
            Route::Drills => list("drills"),
            Route::Labs => list("labs"),
            Route::NotFound | Route::Write => Self::Missing,
            _ => Self::Component,
        }
    }
}

/// The cluster of a note with steps.
pub fn own_cluster(note: &PageData) -> Option<NoteCluster> {
    Some(NoteCluster { title: note.title.clone(), setup: note.setup.clone()? })
}

/// The cluster that a note is about: that of its first block, unless most blocks need Kubernetes and that one does not.
pub fn need(note: &PageData) -> Need {
    // The open chapter names its cluster.
    if note.islands.iter().any(|island| matches!(island, Island::Chapter(_))) {
        return Need::Undecided;
    }
    if let Some(cluster) = own_cluster(note) {
        return Need::Note(cluster);
    }

    let worlds: Vec<RunWorld> = note.runs().map(|block| block.world).collect();
    let with_kubernetes: Vec<RunWorld> = worlds.iter().copied().filter(|world| *world != RunWorld::Etcd).collect();
    let typical = if with_kubernetes.len() * 2 > worlds.len() { with_kubernetes.first() } else { worlds.first() };
    let Some(setup) = typical.map(|world| setup_of(*world)) else { return Need::Own };

    if note.is_overview() && setup == TOUR {
        return Need::Architecture;
    }

    // Nodes have the current release whichever the note names, but their world then gives a notice.
    let release = note.etcd_release;
    if release == Some(EtcdRelease::CURRENT) { Need::of_setup(setup) } else { Need::Dedicated(setup, release) }
}

/// The world that is started for a run block.
pub fn setup_of(world: RunWorld) -> Setup {
    match world {
        RunWorld::Etcd => Setup::default(),
        RunWorld::Kubernetes | RunWorld::Web => TOUR,
        RunWorld::HighlyAvailable => Setup::AtWork(Nodes::HIGHLY_AVAILABLE),
    }
}

/// Whether the tour's Deployment has pods in a cluster.
pub fn has_web(known: &Known) -> bool {
    known.pods.iter().any(|pod| pod.workload == "web" && pod.namespace == "default")
}

/// The open cluster, as far as run blocks depend on it.
#[derive(Clone, Copy, Debug)]
pub struct OpenCluster {
    pub setup: Setup,
    pub is_in_lab: bool,
    pub has_nodes: bool,
    /// See [`has_web`].
    pub has_web: bool,
}

/// Why a block cannot run in the open cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lack {
    /// It needs another kind of cluster.
    World,
    /// It uses the tour's Deployment `web`, which does not exist in this Kubernetes cluster.
    Web,
}

/// How a block suits the open cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Advice {
    /// `None` if the block can run.
    pub lack: Option<Lack>,
    /// What the reader should know; may be empty.
    pub text: String,
    /// The label of the button that provides what is lacking.
    pub offer: Option<String>,
}

impl OpenCluster {
    /// How a block that is written for `world` suits this cluster.
    pub fn advise(self, world: RunWorld) -> Advice {
        let lack = self.lack(world);
        let needed = match world {
            RunWorld::Etcd => "three etcd members",
            RunWorld::Kubernetes | RunWorld::Web => "a Kubernetes cluster",
            RunWorld::HighlyAvailable => "a highly available cluster",
        };

        let text = match lack {
            Some(Lack::Web) => "These commands are written for a cluster with the Deployment web. ".to_owned(),
            Some(Lack::World) if self.is_in_lab => format!("These commands need {needed}. Leave the lab to start one."),
            Some(Lack::World) => {
                format!(
                    "These commands need {needed}. If you start one, you can bring your current cluster back later. "
                )
            }
            None if world == RunWorld::Etcd && !self.is_in_lab && self.setup != Setup::default() => {
                "These commands expect three etcd members. In your cluster, they may fail.".to_owned()
            }
            None => String::new(),
        };
        // A lab determines the contents of its own cluster.
        let offer = lack.filter(|_| !self.is_in_lab).map(|lack| match lack {
            Lack::Web => "Create web and run them".to_owned(),
            Lack::World => format!("Begin {needed}"),
        });
        Advice { lack, text, offer }
    }

    fn lack(self, world: RunWorld) -> Option<Lack> {
        let suits = match (world, self.setup.nodes()) {
            (RunWorld::Etcd, nodes) => nodes.is_none() || self.is_in_lab,
            (_, None) => false,
            (RunWorld::Web, Some(_)) => return self.lack_of_web(),
            // A block for one control plane node also works with several.
            (_, Some(own)) => setup_of(world).nodes().is_some_and(|needed| own.control_planes >= needed.control_planes),
        };
        (!suits).then_some(Lack::World)
    }

    fn lack_of_web(self) -> Option<Lack> {
        match self.setup {
            Setup::AtWork(_) | Setup::Serving(_) => None,
            _ if self.has_web => None,
            // The learner may have set up a cluster on bare nodes.
            Setup::BareNodes(_) if !self.has_nodes => Some(Lack::World),
            _ => Some(Lack::Web),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::EMPTY;
    use RunWorld::{Etcd, HighlyAvailable, Kubernetes, Web};
    use lesson::data::{Island, RunBlock};

    fn open(setup: Setup) -> OpenCluster {
        OpenCluster { setup, is_in_lab: false, has_nodes: false, has_web: false }
    }

    #[test]
    fn a_note_needs_the_world_of_its_first_block_unless_most_need_kubernetes() {
        let need_of = |worlds: &[RunWorld]| {
            let islands = worlds.iter().map(|&world| Island::Run(RunBlock { world, ..RunBlock::default() })).collect();
            need(&PageData { islands, etcd_release: Some(EtcdRelease::CURRENT), ..PageData::default() })
        };

        assert_eq!(need_of(&[]), Need::Own);
        assert_eq!(need_of(&[Etcd, Kubernetes]), Need::Etcd);
        assert_eq!(
            need_of(&[Etcd, HighlyAvailable, Web]),
            Need::Dedicated(setup_of(HighlyAvailable), Some(EtcdRelease::CURRENT))
        );
        assert_eq!(need_of(&[Web, Etcd, Etcd]), Need::Kubernetes);
    }

    #[test]
    fn a_note_without_the_current_etcd_needs_its_own_release() {
        for etcd_release in [None, Some(EtcdRelease::V3_4)] {
            for world in [Etcd, Kubernetes] {
                let islands = vec![Island::Run(RunBlock { world, ..RunBlock::default() })];
                let note = PageData { islands, etcd_release, ..PageData::default() };
                assert_eq!(need(&note), Need::Dedicated(setup_of(world), etcd_release));
            }
        }
    }

    #[test]
    fn a_block_lacks_another_world_or_the_deployment() {
        let bare = open(Setup::BareNodes(Nodes::FEW));
        for (cluster, world, lack) in [
            (open(Setup::default()), Etcd, None),
            (open(Setup::default()), Web, Some(Lack::World)),
            (open(TOUR), Etcd, Some(Lack::World)),
            (open(TOUR), Web, None),
            (open(TOUR), HighlyAvailable, Some(Lack::World)),
            (open(setup_of(HighlyAvailable)), Kubernetes, None),
            (open(EMPTY), Web, Some(Lack::Web)),
            (OpenCluster { has_web: true, ..open(EMPTY) }, Web, None),
            (bare, Web, Some(Lack::World)),
            (OpenCluster { has_nodes: true, ..bare }, Web, Some(Lack::Web)),
        ] {
            assert_eq!(cluster.advise(world).lack, lack, "{world:?} in {cluster:?}");
        }
    }

    #[test]
    fn a_lab_is_offered_no_other_cluster() {
        let own = open(Setup::default());
        assert_eq!(own.advise(Kubernetes).offer.as_deref(), Some("Begin a Kubernetes cluster"));

        let advice = OpenCluster { is_in_lab: true, ..own }.advise(Kubernetes);
        assert_eq!((advice.lack, advice.offer), (Some(Lack::World), None));
    }

    #[test]
    fn only_the_index_says_whether_a_note_exists() {
        let route = Route::Note("pods".to_owned());
        assert_eq!(Shown::at(&route, None), Shown::Unconfirmed("pods".to_owned()));
        assert_eq!(Shown::at(&route, Some(&Index::new(&[], &[]))), Shown::Missing);
        assert_eq!(Shown::at(&Route::Labs, None), Shown::Text("lists/labs".to_owned()));
    }
}
