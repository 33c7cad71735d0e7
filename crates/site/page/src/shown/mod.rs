//! What a page shows: its picture, its panel, and whose console it is. Only an [`Event`] changes that.
//!
//! What you open lies over what was there, and does not overwrite it. So closing it needs no memory of its own.

mod event;
mod view;

pub use event::{Arrow, Brief, Closeup, Event, Narrator, Panel, Selection, StoreEntry};
pub use view::ClusterView;

use crate::breakage::Breakage;
use lesson::spotlight::{Spotlight, View};
use protocol::{Part, Story, decisions::Target};
use std::mem::discriminant;
use std::sync::Arc;
use view::tab_of;

/// The narrators of a text, which withdraw their subjects when they leave the page.
const AUTHORS: [Narrator; 4] = [Narrator::Text, Narrator::Lab, Narrator::Section, Narrator::Step];

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shown {
    usual: ClusterView,
    /// In the order of [`AUTHORS`].
    subjects: [Option<Spotlight>; AUTHORS.len()],
    borrower: Option<usize>,
    stories_begun: u32,
    opened: Opened,
}

/// All that you have opened or chosen. Another page or chapter begins without it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Opened {
    view: Option<ClusterView>,
    /// Whether that view has the whole cluster instead of a lesson's excerpt.
    is_whole: bool,
    tip: Option<Spotlight>,
    story: Option<(Breakage, Stage)>,
    followed: Option<(Arc<Story>, Stage)>,
    /// Your latest `etcdctl`, while the diagram draws its way.
    call: Option<Call>,
    selection: Option<Selection>,
    /// The last one is visible. There is at most one of each kind, except for insides that links have led to.
    closeups: Vec<Closeup>,
}

/// How much the page shows of a call of etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Call {
    Drawn,
    /// The panel has the store, too.
    Explained,
}

/// The picture of a player.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Stage {
    view: ClusterView,
    subject: Option<Spotlight>,
}

impl Opened {
    fn stage(&self) -> Option<&Stage> {
        self.followed.as_ref().map(|(_, stage)| stage).or(self.story.as_ref().map(|(_, stage)| stage))
    }

    fn stage_mut(&mut self) -> Option<&mut Stage> {
        self.followed.as_mut().map(|(_, stage)| stage).or(self.story.as_mut().map(|(_, stage)| stage))
    }

    fn select(&mut self, selection: Option<Selection>) {
        if self.selection != selection {
            self.closeups.retain(|closeup| !closeup.is_of_selection());
            self.selection = selection;
        }
    }

    /// Closes the panel, unless a player has it.
    fn close_panel(&mut self) {
        self.select(None);
        self.call = None;
    }

    /// Closes what would hide a player or a view.
    fn uncover(&mut self) {
        self.tip = None;
        self.call = None;
        self.selection = None;
        self.closeups.clear();
    }
}

impl Shown {
    pub fn handle(&mut self, event: Event) {
        match event {
            Event::Navigated { usual, asked } => {
                self.usual = usual;
                self.opened = Opened { view: asked, ..Opened::default() };
            }
            Event::Resumed => self.opened = Opened::default(),
            Event::Narrated(narrator, subject) => self.narrate(narrator, subject),
            Event::ViewChosen(view) => self.choose_view(view),

            Event::Clicked(selection) if self.selection() == Some(&selection) => self.opened.select(None),
            Event::Clicked(selection) | Event::Selected(selection) => self.opened.select(Some(selection)),
            Event::Deselected => self.opened.select(None),
            Event::EtcdCalledBesideText => self.opened.call = Some(Call::Drawn),
            Event::EtcdCalled => {
                // The other pictures either show the call themselves, or are about something else.
                if matches!(self.view(), ClusterView::Diagram | ClusterView::Objects) && self.closeup().is_none() {
                    self.opened.select(None);
                    self.opened.call = Some(Call::Explained);
                }
            }
            Event::StoreClosed => self.opened.call = None,

            Event::CloseupOpened(closeup) if closeup.is_of_selection() && self.part().is_none() => {}
            Event::CloseupOpened(closeup) => self.open(closeup),
            Event::InsideEntered(target) => {
                self.opened.close_panel();
                self.opened.closeups.push(Closeup::Inside(target));
            }
            Event::CloseupClosed => _ = self.opened.closeups.pop(),

            Event::StoryBegun(story) => {
                self.stories_begun += 1;
                self.opened.uncover();
                self.opened.followed = None;
                self.opened.story = Some((story, Stage { view: self.main_view(), subject: None }));
            }
            Event::StoryEnded => self.opened.story = None,
            Event::FollowBegun { story, has_kubernetes } => {
                let has_members = !has_kubernetes && self.view().tab() == ClusterView::Raft;
                let view = if has_members { self.view() } else { self.main_view() };
                self.opened.uncover();
                self.opened.followed = Some((story, Stage { view, subject: None }));
            }
            Event::FollowEnded => self.end_follow(),
            Event::Stepped => self.opened.uncover(),

            Event::Borrowed(spot) => self.lend(Some(spot)),
            Event::GivenBack(spot) => self.lend(self.borrower.filter(|borrower| *borrower != spot)),
            Event::ClusterReset => {
                self.end_follow();
                self.opened.call = None;
                self.opened
                    .selection
                    .take_if(|it| matches!(it, Selection::Messages | Selection::Key(_) | Selection::Entry(_)));
            }
            Event::ClusterReplaced => self.opened.select(None),
        }
    }

    /// An inside closes the panel when it opens, but not when it turns to another process or moment of its component.
    fn open(&mut self, closeup: Closeup) {
        if let Closeup::Inside(target) = &closeup
            && self.inside().is_none_or(|open| open.component != target.component)
        {
            self.opened.close_panel();
        }
        // The details, the log and the YAML of a part take each other's place, like tabs.
        let is_replaced = |other: &Closeup| {
            discriminant(other) == discriminant(&closeup) || other.is_of_selection() && closeup.is_of_selection()
        };
        self.opened.closeups.retain(|other| !is_replaced(other));
        self.opened.closeups.push(closeup);
    }

    fn narrate(&mut self, narrator: Narrator, subject: Option<Spotlight>) {
        match narrator {
            Narrator::Player => {
                if let Some(stage) = self.opened.stage_mut() {
                    stage.subject = subject;
                }
            }
            Narrator::Tip => {
                if subject.is_some() {
                    self.opened.closeups.clear();
                }
                self.opened.tip = subject;
            }
            _ if self.subjects[narrator as usize] == subject => {}
            _ => {
                // These are about a command for the previous subject.
                self.opened.tip = None;
                self.opened.call = None;
                self.subjects[narrator as usize] = subject;
            }
        }
    }

    fn choose_view(&mut self, view: ClusterView) {
        // These two show the same objects, so a selected one stays selected.
        let has_part = self.part().is_some() && matches!(view, ClusterView::Diagram | ClusterView::Objects);
        let selection = self.opened.selection.take().filter(|_| has_part);
        self.opened.uncover();
        self.opened.selection = selection;

        match self.opened.stage_mut() {
            Some(stage) => stage.view = view,
            None => {
                self.opened.view = Some(view);
                self.opened.is_whole = true;
            }
        }
    }

    fn end_follow(&mut self) {
        if self.opened.followed.take().is_some() {
            self.opened.closeups.retain(|it| !matches!(it, Closeup::Inside(Target { focus: Some(_), .. })));
        }
    }

    fn lend(&mut self, borrower: Option<usize>) {
        if self.borrower != borrower {
            self.borrower = borrower;
            self.opened.select(None);
        }
    }

    /// The view that has all parts of the cluster.
    fn main_view(&self) -> ClusterView {
        if self.usual == ClusterView::Raft { ClusterView::Raft } else { ClusterView::Diagram }
    }

    /// The subject that the text has chosen.
    fn authored(&self) -> Option<&Spotlight> {
        self.subjects.iter().flatten().next_back()
    }

    /// The view of the cluster, which a closeup may cover.
    pub fn view(&self) -> ClusterView {
        if let Some(stage) = self.opened.stage() {
            return stage.view;
        }

        let authored = self.subjects.iter().flatten().rev().find_map(|subject| subject.view.as_ref());
        let view = self.opened.view.or(authored.map(tab_of)).unwrap_or(self.usual);
        if self.opened.tip.is_some() && view != ClusterView::Objects { self.main_view() } else { view }
    }

    /// What the picture draws and highlights.
    pub fn subject(&self) -> Spotlight {
        if let Some(Closeup::Drawing(part, mechanism)) = self.closeup() {
            return Spotlight { view: Some(View::Mechanism(mechanism.clone())), ..Spotlight::on([part.clone()]) };
        }
        if let Some(tip) = &self.opened.tip {
            return tip.clone();
        }
        if let Some(stage) = self.opened.stage() {
            return stage.subject.clone().unwrap_or_default();
        }

        let Some(subject) = self.authored().filter(|_| !self.is_whole()).cloned() else { return Spotlight::default() };
        if subject.view.as_ref().is_some_and(|view| tab_of(view) != self.view()) {
            Spotlight { view: None, cast: None, ..subject }
        } else if self.closeup().is_some() {
            Spotlight { view: None, ..subject }
        } else {
            subject
        }
    }

    /// Who has chosen that subject.
    pub fn narrator(&self) -> Option<Narrator> {
        if self.opened.tip.is_some() {
            return Some(Narrator::Tip);
        }
        if let Some(stage) = self.opened.stage() {
            return stage.subject.as_ref().map(|_| Narrator::Player);
        }
        AUTHORS.into_iter().rfind(|author| self.subjects[*author as usize].is_some())
    }

    /// Whether the text has a picture of its own, and not simply the whole diagram.
    pub fn has_excerpt(&self) -> bool {
        let Some(Spotlight { view: Some(view), cast: Some(cast), .. }) = self.authored() else { return false };
        *view != View::Diagram || !cast.targets.is_empty()
    }

    /// Whether you have left that picture for the whole cluster.
    pub fn is_whole(&self) -> bool {
        self.opened.is_whole && self.has_excerpt()
    }

    pub fn closeup(&self) -> Option<&Closeup> {
        self.opened.closeups.last()
    }

    /// The inside that has the place of the picture.
    pub fn inside(&self) -> Option<&Target> {
        if let Closeup::Inside(target) = self.closeup()? { Some(target) } else { None }
    }

    /// The insides through which links have led to the visible one, beginning with that.
    pub fn trail(&self) -> impl Iterator<Item = &Target> {
        self.opened
            .closeups
            .iter()
            .rev()
            .map_while(|it| if let Closeup::Inside(target) = it { Some(target) } else { None })
    }

    /// The inside that the page's address names. The address has the step of a story instead of that step's inside.
    pub fn addressed_inside(&self) -> Option<&Target> {
        let is_playing = self.opened.story.is_some() || self.opened.followed.is_some();
        let is_of_step = |target: &&Target| is_playing && target.focus.is_some() && self.trail().count() == 1;
        self.inside().filter(|target| !is_of_step(target))
    }

    pub fn selection(&self) -> Option<&Selection> {
        self.opened.selection.as_ref()
    }

    /// The selected part of the page's own cluster.
    pub fn part(&self) -> Option<&Part> {
        if let Selection::Part(part) | Selection::Causes(part) = self.selection()? { Some(part) } else { None }
    }

    pub fn panel(&self) -> Option<Panel> {
        let opened = &self.opened;
        if let Some(selection) = &opened.selection {
            Some(Panel::Selection(selection.clone()))
        } else if self.borrower.is_some() {
            None
        } else if opened.call == Some(Call::Explained) {
            Some(Panel::Store)
        } else if opened.followed.is_some() {
            Some(Panel::Follow)
        } else {
            opened.story.as_ref().map(|_| Panel::Story)
        }
    }

    /// Whether the diagram draws the way of your latest `etcdctl`. Anything else in the panel goes first.
    pub fn draws_call(&self) -> bool {
        self.opened.call.is_some() && matches!(self.panel(), None | Some(Panel::Store))
    }

    /// The story that is playing, even behind something else in the panel.
    pub fn story(&self) -> Option<Breakage> {
        self.opened.story.as_ref().map(|(story, _)| *story)
    }

    /// Grows whenever a story has to start.
    pub fn stories_begun(&self) -> u32 {
        self.stories_begun
    }

    pub fn followed(&self) -> Option<&Arc<Story>> {
        self.opened.followed.as_ref().map(|(story, _)| story)
    }

    /// The spot of the scene or question that has the picture and the console; `None` for the page's own cluster.
    pub fn borrower(&self) -> Option<usize> {
        self.borrower
    }
}
