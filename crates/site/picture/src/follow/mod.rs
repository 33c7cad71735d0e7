//! What Follow adds to a picture and its captions: numbered arrows, why each step happened, and what it wrote.

mod event;
pub mod numbers;
mod reasons;
mod space;
mod writes;

pub use writes::Written;

use crate::component::target_of;
use crate::element::{Node, button, el};
use crate::insides::without_hashes;
use crate::labels::cut;
use page::follow::hops;
use page::player::{Script, Step};
use protocol::decisions::{ApiOutcome, ApiRequest, Decisions, Report, Target};
use protocol::store::WriteVerb;
use protocol::writes::{KeyVersion, Line};
use protocol::{Program, StepChange, Story};

/// The most characters of a key or a value.
const LETTERS_MAX: usize = 80;

/// For each step, the inside of the component that decides there.
pub fn insides(story: &Story) -> Vec<Option<Target>> {
    let target = |hop: page::follow::Hop| Some(Target { focus: Some(hop.focus), ..target_of(&hop.actor)? });
    hops(story).into_iter().map(|hop| target(hop?)).collect()
}

/// The inside that knows how a request has ended that wrote nothing; `None` for other stories.
pub fn gatekeeper(story: &Story) -> Option<Target> {
    if story.steps.iter().any(|step| step.write.is_some() || step.leg.is_some()) {
        return None;
    }
    let api_server = protocol::decisions::Component::Program(Program::ApiServer);
    insides(story).into_iter().flatten().find(|target| target.component == api_server)
}

/// The request that a story tells, from the report of its [`gatekeeper`].
pub fn request_in(report: Report, story: &Story) -> Option<ApiRequest> {
    let Decisions::ApiServer(log) = report.decisions? else { return None };
    log.requests.into_iter().rfind(|request| request.command == story.command)
}

/// The captions of a story, each with its reason.
pub fn script(story: &Story, request: Option<&ApiRequest>) -> Script {
    let mut steps = Vec::new();
    for (index, step) in story.steps.iter().enumerate() {
        let summary = story.summary.as_ref().filter(|_| index + 1 == story.steps.len());
        steps.push(Step {
            title: if summary.is_some() { without_hashes(&step.caption) } else { step.caption.clone() },
            text: summary.map_or_else(|| reasons::of(story, index, request), |summary| summary.details.clone()),
            actor: step.about.first().cloned(),
            ..Step::default()
        });
    }
    Script {
        steps_to_come: usize::from(story.awaits.is_some()),
        waiting_words: story.awaits.as_ref().map(|words| format!("{words}…")).unwrap_or_default(),
        ..Script::complete(format!("Follow {}", story.text), steps)
    }
}

/// What a step has done to the store; `None` if there is nothing to say. Its button asks for a version of a key.
pub fn draw(written: Written<'_>, request: Option<&ApiRequest>) -> Option<Node<KeyVersion>> {
    let note = |words: &str| Some(el("p", "follow-write follow-source").text(words));
    // etcd may still commit a write whose answer has not come.
    let is_open = |request: &ApiRequest| {
        request.is_write && !matches!(request.outcome, ApiOutcome::Answered | ApiOutcome::Refused { code: ..500, .. })
    };

    match written {
        Written::Untold => None,
        Written::Nothing if request.is_some_and(is_open) => note("etcd has confirmed no write."),
        Written::Nothing => note("Nothing was written to the store."),
        Written::Change(change) => Some(draw_change(change)),
    }
}

fn draw_change(change: &StepChange) -> Node<KeyVersion> {
    let difference = &change.difference;
    let verb = match difference.verb {
        WriteVerb::Create => "creates",
        WriteVerb::Change => "changes",
        WriteVerb::Delete => "deletes",
    };
    let what = match (change.first_revision, change.last_revision) {
        (first, last) if first == last => format!("Revision {first} {verb} "),
        (first, last) => format!("Revisions {first} to {last} {} ", verb.trim_end_matches('s')),
    };
    let key = el("code", "").with("translate", "no").path(&cut(&difference.key, LETTERS_MAX));
    let others = change.has_others.then(|| el("span", "").text(", among others"));
    let omitted = (difference.omitted > 0).then(|| el("span", "").text(&format!("and {} more", difference.omitted)));
    let source = el("p", "follow-source").kid(el("span", "").text(&what)).kid(key).kids_after(others);

    let mut figure = el("div", "follow-write").kid(source);
    figure.kids.extend(difference.lines.iter().map(draw_line));
    let foot = el("p", "follow-source follow-foot").kids_after(omitted).kids_after(yaml_button(change));
    figure.kids_after((!foot.kids.is_empty()).then_some(foot))
}

/// The button that shows the object of a change. A deleted key can only be read at the revision before.
fn yaml_button(change: &StepChange) -> Option<Node<KeyVersion>> {
    let difference = &change.difference;
    let revision = change.last_revision - i64::from(difference.verb == WriteVerb::Delete);
    let version = KeyVersion { key: difference.key.clone(), revision };
    difference.object.is_some().then(|| button("writes-link follow-yaml", version, "Show as YAML"))
}

pub(crate) fn draw_line<A>(line: &Line) -> Node<A> {
    let value = |tag, value: &str| el(tag, "").text(&cut(value, LETTERS_MAX));
    let (class, sign, values) = match (&line.before, &line.after) {
        (None, None) => ("", "", vec![value("i", "not set")]),
        (None, Some(after)) => (" is-changed", "+", vec![value("ins", after)]),
        (Some(before), None) => (" is-changed", "−", vec![value("del", before)]),
        (Some(before), Some(after)) if before == after => ("", "", vec![value("span", after)]),
        (Some(before), Some(after)) => {
            (" is-changed", "~", vec![value("del", before), value("span", " → "), value("ins", after)])
        }
    };

    let mut field = el("code", "").with("translate", "no").kid(el("span", "").text(&format!("{}: ", line.name)));
    field.kids.extend(values);
    el("p", &format!("follow-line{class}")).kid(el("span", "").text(sign)).kid(field)
}
