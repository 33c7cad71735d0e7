//! What views can tell and ask the core. [`page::cluster::Cluster`] documents the methods of the same name.

use super::{Core, Notice, ReadingFacet, WorldLink};
use crate::link::session;
use crate::link::store::{Draft, Entry};
use leptos::prelude::*;
use page::cluster::{Deed, Need, Offer};
use page::files::dropped::{Dropped, PresentFile};
use page::{incident::Resolution, reading, route::Route};
use protocol::files::OwnFiles;
use protocol::timeline::TimelineRequest;
use protocol::{EtcdRelease, Fault, Input, LabSetup, Logged, Part, Session, Setup, Subject, TerminalId};

impl ReadingFacet {
    /// Carries out an effect of a flow in [`page::reading`]. An order is returned instead.
    pub fn apply(self, effect: reading::Effect) -> Option<reading::Order> {
        self.act(|core| effect.apply(core))
    }

    /// Lets such a flow look at the core.
    pub fn inspect<T>(self, flow: impl FnOnce(&Core) -> T) -> T {
        flow(&self.core())
    }
}

impl WorldLink {
    /// Tells the core about the route. Effects run in no fixed order, so events that depend on the page do so first.
    pub(super) fn follow_route(self) {
        self.act(|core| core.visit(self.router.route.get_untracked()));
    }

    pub fn require(self, need: Need) {
        self.follow_route();
        self.act(|core| core.require(need));
    }

    pub fn open_chapter(self, book: &std::sync::Arc<page::cluster::Book>, chapter: Option<usize>) {
        self.follow_route();
        self.act(|core| core.open_chapter(book, chapter));
    }

    pub fn open_link(self, fragment: &str) {
        self.follow_route();
        self.act(|core| core.open_link(fragment));
    }

    pub fn continue_scene(self, session: Session, note_title: &str, route: Route) {
        self.act(|core| core.continue_scene(session, note_title, route));
    }

    pub fn open_stored(self, draft: Draft) -> Result<(), String> {
        self.act(|core| core.open_stored(draft))
    }

    pub fn wake(self) {
        self.act(Core::wake);
    }

    pub fn load(self) {
        self.act(Core::load);
    }

    pub fn go_to_cluster(self) {
        self.act(Core::go_to_cluster);
    }

    pub fn notify(self, notice: Option<Notice>) {
        self.act(|core| core.notify(notice));
    }

    pub fn submit(self, text: String) {
        self.act(|core| core.admit(core.line(text)));
    }

    pub fn enter(self, line: String, is_answer: bool) {
        self.act(|core| core.queue_or_admit(line, is_answer));
    }

    pub fn type_ahead(self, line: String) {
        self.act(|core| core.type_ahead(line));
    }

    pub fn submit_for_story(self, line: String) {
        self.act(|core| core.submit_for_story(line));
    }

    pub fn give_for_story(self, input: Input) {
        self.act(|core| core.give_for_story(input));
    }

    pub fn request_for_story(self, request: TimelineRequest) {
        self.act(|core| core.request_for_story(request));
    }

    pub fn note_story_shown(self) {
        self.act(Core::note_story_shown);
    }

    pub fn is_terminal_free_for_story(self) -> bool {
        self.core().is_terminal_free_for_story()
    }

    pub fn open_terminal_for_story(self) {
        self.act(Core::open_terminal_for_story);
    }

    pub fn begin_story(self) -> bool {
        self.act(Core::begin_story)
    }

    pub fn keep_story(self) {
        self.act(Core::keep_story);
    }

    pub fn leave_story(self) {
        self.act(Core::leave_story);
    }

    pub fn is_story_disturbed(self) -> bool {
        self.core().is_story_disturbed()
    }

    pub fn is_back_from_story(self) -> bool {
        self.core().is_back_from_story()
    }

    pub fn has_typed(self) -> bool {
        self.core().has_typed()
    }

    pub fn run(self, script: String) {
        self.act(|core| core.run(script));
    }

    pub fn scale(self, workload: Subject, command: String) {
        self.act(|core| core.scale(workload, command));
    }

    /// Does what the button for a fault says, with a command if the fault alone would not.
    pub fn press_fault(self, part: &Part, fault: Fault) {
        let nodes = self.nodes();
        match self.kubernetes.with_untracked(|known| page::breakage::command_for(fault, part, nodes?, known)) {
            Some(command) => self.run(command.to_owned()),
            None => self.fault(part, fault),
        }
    }

    pub fn run_block(self, script: String, clean_up: Option<String>) {
        self.act(|core| core.run_block(script, clean_up));
    }

    pub fn interrupt(self) {
        self.act(Core::interrupt);
    }

    pub fn select_terminal(self, terminal: TerminalId) {
        self.act(|core| core.select_terminal(terminal));
    }

    pub fn turn_to_terminal(self, terminal: TerminalId) {
        self.act(|core| core.turn_to_terminal(terminal));
    }

    pub fn toggle_split(self) {
        self.act(Core::toggle_split);
    }

    pub fn show_another_prompt(self) {
        self.act(Core::show_another_prompt);
    }

    pub fn show_home_terminal(self) {
        self.act(Core::show_home_terminal);
    }

    pub fn open_terminal(self) {
        self.act(Core::open_terminal);
    }

    pub fn close_terminal(self, terminal: TerminalId) {
        self.act(|core| core.close_terminal(terminal));
    }

    pub fn start_fresh(self, setup: Setup) {
        self.act(|core| core.start_fresh(setup));
    }

    pub fn leave_chosen_cluster(self) {
        self.act(Core::leave_chosen_cluster);
    }

    pub fn start_fresh_with(self, setup: Setup, release: EtcdRelease) {
        self.act(|core| core.start_fresh_with(setup, release));
    }

    pub fn start_lab(self, lab: LabSetup, entry: Entry) {
        self.act(|core| core.start_lab(lab, entry));
    }

    pub fn leave_lab(self) {
        self.act(Core::leave_lab);
    }

    pub fn cancel(self) {
        self.act(Core::cancel);
    }

    pub fn rewind(self, input: usize) {
        self.act(|core| core.rewind(input));
    }

    /// Takes the cluster back, and leaves the command at the prompt for you to correct or type over.
    pub fn undo(self, deed: Deed) {
        self.act(|core| core.take_back(&deed));
        if deed.line.is_some() {
            self.selects_draft.set(true);
            self.draft.set(deed.line);
        }
    }

    pub fn latest_change(self) -> Option<Deed> {
        self.core().latest_change()
    }

    pub fn guess(self, step: &str) -> Option<usize> {
        self.core().guess(step)
    }

    pub fn store_guess(self, step: &str, choice: usize) {
        self.act(|core| core.store_guess(step, choice));
    }

    pub fn continue_from(self, at: u64) {
        self.act(|core| core.continue_from(at));
    }

    pub fn open_session(self, session: Session) {
        self.act(|core| core.open_session(session));
    }

    pub fn deleted(self, id: &str) {
        self.act(|core| core.deleted(id));
    }

    pub fn renamed(self, id: &str, name: String) {
        self.act(|core| core.renamed(id, name));
    }

    pub fn take_over(self) {
        self.act(Core::take_over);
    }

    pub fn pin(self) {
        self.act(Core::pin);
    }

    pub fn session(self) -> Session {
        self.core().session().clone()
    }

    /// The inputs of the session, oldest first.
    pub fn inputs(self) -> Vec<Logged> {
        self.core().session().log.clone()
    }

    /// The world time of your first command or fault, and `u64::MAX` until then. It tracks the log.
    pub fn began_at(self) -> u64 {
        self.playback.logged.track();
        let is_deed = |logged: &&Logged| matches!(logged.input, Input::Submit { .. } | Input::Fault { .. });
        page::beginning::own_inputs(self.core().session()).iter().find(is_deed).map_or(u64::MAX, |logged| logged.at)
    }

    /// The name of the exercise or the note that the cluster was prepared for.
    pub fn prepared_for(self) -> Option<String> {
        self.core().session().lab.as_ref().map(|lab| lab.name.clone())
    }

    pub fn entry(self) -> Entry {
        self.core().entry().clone()
    }

    pub fn aside(self) -> Option<Draft> {
        self.core().aside().cloned()
    }

    pub fn has_add_ons(self) -> bool {
        self.core().session().has_add_ons()
    }

    pub fn setup(self) -> Setup {
        self.core().setup()
    }

    /// The release of etcd with which a cluster without Kubernetes has begun.
    pub fn etcd_release(self) -> EtcdRelease {
        self.core().session().etcd_release().unwrap_or(EtcdRelease::UNNAMED)
    }

    /// See [`Session::has_alias_etcdctl`].
    pub fn has_alias_etcdctl(self) -> bool {
        self.core().session().has_alias_etcdctl()
    }

    pub fn taken_incident(self) -> Option<String> {
        self.core().taken_incident()
    }

    pub fn is_touched(self) -> bool {
        self.core().is_touched()
    }

    pub fn is_in_exam(self) -> bool {
        self.core().is_in_exam()
    }

    pub fn lacks(self) -> Option<String> {
        self.core().lacks()
    }

    pub fn is_submitting(self, to: TerminalId) -> bool {
        self.core().is_submitting(to)
    }

    pub fn past_lines(self, terminal: TerminalId) -> Vec<String> {
        self.core().past_lines(terminal)
    }

    /// Whether the latest inputs are missing in the session, because it has reached its limit.
    pub fn is_cut(self) -> bool {
        self.core().record().is_full()
    }

    pub fn written_by_you(self, files: &[PresentFile]) -> Vec<String> {
        self.core().written_by_you(files)
    }

    /// See [`Dropped::of`].
    pub fn dropped(self, is_wanted: impl Fn(&str) -> bool) -> Dropped {
        Dropped::of(self.core().session(), is_wanted)
    }

    /// Runs the blocks that the notice offers, in the namespace `default` or in yours.
    pub fn run_withheld_blocks(self, switches_back: bool) {
        self.act(|core| match core.state().notice.clone().and_then(|notice| notice.offer) {
            Some(Offer::Blocks(blocks)) if switches_back => core.run_in_default_namespace(blocks),
            Some(Offer::Blocks(blocks)) => core.run_in_your_namespace(blocks),
            _ => {}
        });
    }

    pub fn keep_versions(self, versions: OwnFiles) {
        self.act(|core| core.keep_versions(versions));
    }

    pub fn resolution(self) -> Option<Resolution> {
        self.core().resolution()
    }

    pub fn keep_resolution(self, resolution: Resolution) {
        self.act(|core| core.keep_resolution(resolution));
    }

    /// Whether the session can store an input.
    pub fn has_room_for(self, input: &Input) -> bool {
        self.core().record().has_room_for(&Logged { at: 0, input: input.clone() })
    }

    /// The address at which this session can be continued on a page of its own; `None` if it is too long for a link.
    pub fn address(self) -> Option<String> {
        Some(self.router.with_fragment("", &session::to_link(self.core().session()).ok()?))
    }
}
