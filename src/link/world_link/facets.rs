//! The state that each view gets: only what it shows, and read-only unless the view changes it. [`super::Shared`]
//! documents the fields. A facet also takes the requests of [`WorldLink`].

use super::history::History;
use super::{Clock, Completion, Followed, InsideSignals, Known, Notice, Phase, Playback, Terminals, WorldLink};
use leptos::prelude::*;
use protocol::{Details, Flow, MemberView, Part, PromptView, Verdict, files::FileNews, help::Answer, objects::Packed};

macro_rules! facets {
    ($($(#[$doc:meta])* $name:ident { $($field:ident: $kind:ty,)* })*) => {
        /// Provides the link and all its facets as context. They live as long as the link, so they outlast any view.
        pub fn provide(link: WorldLink) {
            provide_context(link);
            $(provide_context($name { $($field: link.$field.into(),)* link });)*
        }
    $(
        $(#[$doc])*
        #[derive(Clone, Copy)]
        pub struct $name {
            $(pub $field: $kind,)*
            link: WorldLink,
        }

        impl $name {
            /// The facet of the page's world.
            pub fn from_context() -> Self {
                expect_context()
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
        phase: Signal<Phase>,
        is_decided: Signal<bool>,
        can_answer: Signal<bool>,
        has_common_code: Signal<bool>,
    }

    /// The header.
    HeaderFacet {
        lab: Signal<Option<String>>,
        name: Signal<String>,
    }

    /// Foreign labs, and commands from an embedding page.
    AuthorFacet {
        phase: Signal<Phase>,
        clock: Signal<Clock>,
        terminals: Terminals,
        last_verdict: RwSignal<Option<Verdict>>,
    }

    /// Notes and their run blocks.
    NoteFacet {
        phase: Signal<Phase>,
        kubernetes: Signal<Known>,
        highlighted: RwSignal<Vec<Part>>,
        waits: Signal<String>,
        lab: Signal<Option<String>>,
        is_decided: Signal<bool>,
        can_answer: Signal<bool>,
        draft: RwSignal<Option<String>>,
    }

    /// The steps of a note or a lab, and the verdicts on run blocks.
    ReadingFacet {
        phase: Signal<Phase>,
        kubernetes: Signal<Known>,
        last_verdict: Signal<Option<Verdict>>,
    }

    /// Labs, incidents and exams.
    PracticeFacet {
        phase: Signal<Phase>,
        is_elsewhere: Signal<bool>,
        clock: Signal<Clock>,
        members: Signal<Vec<MemberView>>,
        kubernetes: Signal<Known>,
        prompt: Signal<Option<PromptView>>,
        inside: InsideSignals,
        lab: Signal<Option<String>>,
        last_verdict: Signal<Option<Verdict>>,
    }

    /// The banners above the panes.
    BannerFacet {
        phase: Signal<Phase>,
        notice: Signal<Option<Notice>>,
        last_panic: Signal<Option<String>>,
        unsaved: Signal<Option<String>>,
        is_elsewhere: Signal<bool>,
    }

    /// The panes.
    WorkbenchFacet {
        is_decided: Signal<bool>,
        phase: Signal<Phase>,
        members: Signal<Vec<MemberView>>,
        kubernetes: Signal<Known>,
        inside: InsideSignals,
        playback: Playback,
        has_prompt: Signal<bool>,
    }

    /// The stories of the front page.
    BreakageFacet {
        has_prompt: Signal<bool>,
        phase: Signal<Phase>,
        clock: Signal<Clock>,
        members: Signal<Vec<MemberView>>,
        kubernetes: Signal<Known>,
        playback: Playback,
        terminals: Terminals,
        last_verdict: Signal<Option<Verdict>>,
        inside: InsideSignals,
        history: History,
        can_answer: Signal<bool>,
    }

    /// The messages of one command.
    WaterfallFacet {
        highlighted: RwSignal<Vec<Part>>,
        followed: RwSignal<Followed>,
    }

    /// The console.
    ConsoleFacet {
        has_prompt: Signal<bool>,
        phase: Signal<Phase>,
        cluster_id: Signal<String>,
        restored: Signal<u32>,
        clock: Signal<Clock>,
        prompt: Signal<Option<PromptView>>,
        terminals: Terminals,
        completion: Signal<Option<Completion>>,
        queued: Signal<usize>,
        typed_ahead: Signal<Vec<String>>,
        clears: Signal<u32>,
        awaited_input: Signal<Option<u32>>,
        waits: Signal<String>,
        name: Signal<String>,
        fetching: Signal<bool>,
        draft: RwSignal<Option<String>>,
        selects_draft: RwSignal<bool>,
        help: RwSignal<Vec<Packed<Answer>>>,
    }

    /// The diagram.
    DiagramFacet {
        lab: Signal<Option<String>>,
        history: History,
        phase: Signal<Phase>,
        clock: Signal<Clock>,
        members: Signal<Vec<MemberView>>,
        kubernetes: Signal<Known>,
        highlighted: Signal<Vec<Part>>,
        flows: Signal<Vec<Flow>>,
        inside: InsideSignals,
        playback: Playback,
    }

    /// The views of etcd's keys and of Raft.
    EtcdFacet {
        clock: Signal<Clock>,
        members: RwSignal<Vec<MemberView>>,
        highlighted: Signal<Vec<Part>>,
        history: History,
        playback: Playback,
        inside: InsideSignals,
    }

    /// The tab Files.
    FilesFacet {
        phase: Signal<Phase>,
        is_elsewhere: Signal<bool>,
        clock: Signal<Clock>,
        kubernetes: Signal<Known>,
        can_answer: Signal<bool>,
        file_news: RwSignal<Vec<Packed<FileNews>>>,
    }

    /// The insides of components.
    InsidesFacet {
        playback: Playback,
        phase: Signal<Phase>,
        kubernetes: Signal<Known>,
        inside: InsideSignals,
        lab: Signal<Option<String>>,
    }

    /// The dialog for a new cluster.
    NewClusterFacet {
        lab: Signal<Option<String>>,
    }

    /// The tab Objects and its figures.
    ObjectsFacet {
        playback: Playback,
        phase: Signal<Phase>,
        kubernetes: Signal<Known>,
        inside: InsideSignals,
        draft: RwSignal<Option<String>>,
    }

    /// A component's panel.
    PanelFacet {
        playback: Playback,
        members: Signal<Vec<MemberView>>,
        kubernetes: Signal<Known>,
        details: Signal<Option<Details>>,
        inside: InsideSignals,
        lab: Signal<Option<String>>,
        draft: RwSignal<Option<String>>,
    }

    /// The dialogs for sharing and for reports.
    ShareFacet {
        last_panic: Signal<Option<String>>,
        playback: Playback,
        lab: Signal<Option<String>>,
    }

    /// The player, its remote, and the command that it follows.
    PlayerFacet {
        inside: InsideSignals,
        phase: Signal<Phase>,
        clock: Signal<Clock>,
        notice: Signal<Option<Notice>>,
        kubernetes: Signal<Known>,
        playback: Playback,
    }

    /// The timeline.
    TimelineFacet {
        phase: Signal<Phase>,
        clock: Signal<Clock>,
        playback: Playback,
        history: History,
    }
}
