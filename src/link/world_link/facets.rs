//! The state that each view gets: only what it shows, and read-only unless the view changes it. [`super::Shared`]
//! documents the fields. A facet also takes the requests of [`WorldLink`].

use super::history::History;
use super::{Clock, Completion, Followed, InsideSignals, Known, Notice, Phase, Playback, Terminals, WorldLink};
use crate::base::reactive::{ReadSignal, RwSignal};
use leptos::prelude::expect_context;
use protocol::{Details, Flow, MemberView, Part, PromptView, Verdict, files::FileNews, help::Answer, objects::Packed};

macro_rules! facets {
    ($($(#[$doc:meta])* $name:ident { $($field:ident: $kind:ty,)* })*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy)]
        pub struct $name {
            $(pub $field: $kind,)*
            link: WorldLink,
        }

        impl $name {
            /// The facet of the page's world.
            pub fn from_context() -> Self {
                let link: WorldLink = expect_context();
                Self { $($field: link.$field.into(),)* link }
            }
        }

        impl std::ops::Deref for $name {
            type Target = WorldLink;

            fn deref(&self) -> &WorldLink {
                &self.link
            }
        }
    )*};
}

facets! {
    /// The start of the page.
    AppFacet {
        phase: ReadSignal<Phase>,
        is_decided: ReadSignal<bool>,
        can_answer: ReadSignal<bool>,
        has_common_code: ReadSignal<bool>,
    }

    /// The header.
    HeaderFacet {
        lab: ReadSignal<Option<String>>,
        name: ReadSignal<String>,
    }

    /// Foreign labs, and commands from an embedding page.
    AuthorFacet {
        phase: ReadSignal<Phase>,
        clock: ReadSignal<Clock>,
        highlighted: RwSignal<Vec<Part>>,
        terminals: Terminals,
        last_verdict: RwSignal<Option<Verdict>>,
    }

    /// Notes and their run blocks.
    NoteFacet {
        phase: ReadSignal<Phase>,
        kubernetes: ReadSignal<Known>,
        selected: RwSignal<Option<Part>>,
        highlighted: RwSignal<Vec<Part>>,
        waits: ReadSignal<String>,
        lab: ReadSignal<Option<String>>,
        is_decided: ReadSignal<bool>,
        can_answer: ReadSignal<bool>,
        draft: RwSignal<Option<String>>,
    }

    /// The steps of a note, and the verdicts on its run blocks.
    ReadingFacet {
        kubernetes: ReadSignal<Known>,
        last_verdict: RwSignal<Option<Verdict>>,
    }

    /// Labs, incidents and exams.
    PracticeFacet {
        phase: ReadSignal<Phase>,
        is_elsewhere: ReadSignal<bool>,
        clock: ReadSignal<Clock>,
        members: ReadSignal<Vec<MemberView>>,
        kubernetes: ReadSignal<Known>,
        selected: RwSignal<Option<Part>>,
        prompt: ReadSignal<Option<PromptView>>,
        inside: InsideSignals,
        lab: ReadSignal<Option<String>>,
        last_verdict: ReadSignal<Option<Verdict>>,
    }

    /// The banners above the panes.
    BannerFacet {
        phase: ReadSignal<Phase>,
        notice: ReadSignal<Option<Notice>>,
        unsaved: ReadSignal<Option<String>>,
        is_elsewhere: ReadSignal<bool>,
    }

    /// The panes.
    WorkbenchFacet {
        is_decided: ReadSignal<bool>,
        phase: ReadSignal<Phase>,
        members: ReadSignal<Vec<MemberView>>,
        kubernetes: ReadSignal<Known>,
        selected: RwSignal<Option<Part>>,
        inside: InsideSignals,
        playback: Playback,
        has_prompt: ReadSignal<bool>,
    }

    /// The stories of the front page.
    BreakageFacet {
        has_prompt: ReadSignal<bool>,
        phase: ReadSignal<Phase>,
        clock: ReadSignal<Clock>,
        members: ReadSignal<Vec<MemberView>>,
        kubernetes: ReadSignal<Known>,
        highlighted: RwSignal<Vec<Part>>,
        prompt: ReadSignal<Option<PromptView>>,
        terminals: Terminals,
        queued: ReadSignal<usize>,
        inside: InsideSignals,
        history: History,
        can_answer: ReadSignal<bool>,
    }

    /// The messages of one command.
    WaterfallFacet {
        highlighted: RwSignal<Vec<Part>>,
        followed: RwSignal<Followed>,
    }

    /// The console.
    ConsoleFacet {
        has_prompt: ReadSignal<bool>,
        phase: ReadSignal<Phase>,
        restored: ReadSignal<u32>,
        clock: ReadSignal<Clock>,
        prompt: ReadSignal<Option<PromptView>>,
        terminals: Terminals,
        completion: ReadSignal<Option<Completion>>,
        queued: ReadSignal<usize>,
        waits: ReadSignal<String>,
        name: ReadSignal<String>,
        fetching: ReadSignal<bool>,
        draft: RwSignal<Option<String>>,
        help: RwSignal<Vec<Packed<Answer>>>,
    }

    /// The diagram.
    DiagramFacet {
        history: History,
        phase: ReadSignal<Phase>,
        clock: ReadSignal<Clock>,
        members: ReadSignal<Vec<MemberView>>,
        kubernetes: ReadSignal<Known>,
        selected: RwSignal<Option<Part>>,
        highlighted: ReadSignal<Vec<Part>>,
        flows: ReadSignal<Vec<Flow>>,
        inside: InsideSignals,
        playback: Playback,
    }

    /// The views of etcd's keys and of Raft.
    EtcdFacet {
        clock: ReadSignal<Clock>,
        members: RwSignal<Vec<MemberView>>,
        selected: RwSignal<Option<Part>>,
        inside: InsideSignals,
    }

    /// The tab Files.
    FilesFacet {
        phase: ReadSignal<Phase>,
        is_elsewhere: ReadSignal<bool>,
        clock: ReadSignal<Clock>,
        kubernetes: ReadSignal<Known>,
        can_answer: ReadSignal<bool>,
        file_news: RwSignal<Vec<Packed<FileNews>>>,
    }

    /// The insides of components.
    InsidesFacet {
        phase: ReadSignal<Phase>,
        kubernetes: ReadSignal<Known>,
        selected: RwSignal<Option<Part>>,
        inside: InsideSignals,
        lab: ReadSignal<Option<String>>,
    }

    /// The dialog for a new cluster.
    NewClusterFacet {
        lab: ReadSignal<Option<String>>,
    }

    /// The tab Objects and its figures.
    ObjectsFacet {
        phase: ReadSignal<Phase>,
        selected: RwSignal<Option<Part>>,
        inside: InsideSignals,
        draft: RwSignal<Option<String>>,
    }

    /// A component's panel.
    PanelFacet {
        members: ReadSignal<Vec<MemberView>>,
        kubernetes: ReadSignal<Known>,
        selected: RwSignal<Option<Part>>,
        details: ReadSignal<Option<Details>>,
        inside: InsideSignals,
        lab: ReadSignal<Option<String>>,
        draft: RwSignal<Option<String>>,
    }

    /// The dialog for sharing.
    ShareFacet {
        playback: Playback,
        lab: ReadSignal<Option<String>>,
    }

    /// The replay of a command.
    StoryFacet {
        kubernetes: ReadSignal<Known>,
        highlighted: RwSignal<Vec<Part>>,
        playback: Playback,
    }

    /// The timeline.
    TimelineFacet {
        phase: ReadSignal<Phase>,
        clock: ReadSignal<Clock>,
        playback: Playback,
        history: History,
    }
}
