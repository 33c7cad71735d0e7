//! After an incident: you name the cause, and then see the explanation, the chain of causes and a short repair.

use super::{href, note_resolved, random_ticket, watch::Watch};
use crate::base::{
    dom,
    reactive::{Effect, RwSignal, each, live_text, live_view, on},
    route::Route,
    router::Router,
};
use crate::link::{catalog::Catalog, store::Origin};
use crate::pages::notes::Body;
use leptos::prelude::*;
use lesson::html::escape;
use lesson::incident::{Fault, Incident};
use protocol::{Input, Step, Why};

pub fn view(incident: Incident, watch: Watch, has_given_up: bool) -> AnyView {
    Effect::new(move |_| watch.read_causes());
    if has_given_up {
        return report(&incident, watch, "The solution", String::new());
    }
    let (chosen, is_named) = (RwSignal::new(Vec::new()), RwSignal::new(false));
    let shown = move || {
        if !is_named.get() {
            return untrack(|| question(&incident, chosen, is_named));
        }
        let choices = incident.choices.iter().enumerate();
        let (right, wrong): (Vec<_>, Vec<_>) =
            choices.filter(|(at, _)| chosen.get_untracked().contains(at)).partition(|(_, (_, is_right))| *is_right);
        let mut words = format!("You named {} of {} correctly.", right.len(), incident.faults.len());
        words.extend(wrong.iter().map(|(_, (title, _))| format!(" Not a cause: “{title}”.")));
        let is_resolved = wrong.is_empty() && right.len() == incident.faults.len();
        // A link may contain the repair.
        if is_resolved && watch.world.entry().origin != Origin::Opened {
            note_resolved(incident.ticket);
        }
        let title = if is_resolved { "Resolved" } else { "Repaired, but the cause was different" };
        untrack(|| report(&incident, watch, title, if is_resolved { String::new() } else { words }))
    };
    live_view(shown).into_any()
}

fn question(incident: &Incident, chosen: RwSignal<Vec<usize>>, is_named: RwSignal<bool>) -> AnyView {
    let count = incident.faults.len();
    let choice = |(at, (title, _)): (usize, &(String, bool))| {
        let choose = move |event| {
            chosen.update(|chosen| {
                chosen.retain(|other| count > 1 && *other != at);
                chosen.extend(event_target_checked(&event).then_some(at));
            });
        };
        let kind = if count == 1 { "radio" } else { "checkbox" };
        view! { <label><input type=kind name="cause" on:change=on(choose) /><span>{title.clone()}</span></label> }
    };
    let ask = if count == 1 { "What was the cause?".to_owned() } else { format!("What were the {count} causes?") };
    let lacks = RwSignal::new(false);
    let name = move |_| {
        if chosen.with_untracked(Vec::len) != count {
            return lacks.set(true);
        }
        is_named.set(true);
        dom::on_next_frame(|_| dom::focus("debrief"));
    };
    view! {
        <fieldset class="incident-question">
            <legend>{ask}</legend>
            {each(incident.choices.iter().enumerate().map(choice))}
            <div class="actions"><button type="button" class="button primary" on:click=on(name)>"Name the cause"</button></div>
            <p role="status">{live_text(move || if lacks.get() { format!("Select exactly {count}.") } else { String::new() })}</p>
        </fieldset>
    }
    .into_any()
}

fn report(incident: &Incident, watch: Watch, title: &'static str, words: String) -> AnyView {
    let (router, catalog): (Router, Catalog) = (expect_context(), expect_context());
    let fault = |fault: &Fault| {
        let note = catalog.title(&fault.note).unwrap_or_else(|| fault.note.clone());
        view! {
            <h4>{incident.fill(&fault.title)}</h4>
            <div class="prose" inner_html=incident.fill(&fault.explanation)></div>
            <p class="quiet">"Read more: " <a href=router.href(&Route::Note(fault.note.clone()))>{note}</a></p>
        }
    };
    let harmless: String = incident.distractions.iter().map(|one| incident.fill(&one.explanation)).collect();
    let typed = watch.world.inputs().into_iter().filter_map(|logged| match logged.input {
        Input::Submit { text, .. } => Some(text).filter(|text| !text.trim().is_empty()),
        _ => None,
    });
    let typed: Vec<String> = typed.collect();
    let yours = match typed.as_slice() {
        [] => "<p class=\"quiet\">You have not typed any.</p>".to_owned(),
        typed => format!("<pre tabindex=\"0\"><code>{}</code></pre>", escape(&typed.join("\n"))),
    };
    let repair: Vec<String> = incident.faults.iter().rev().map(|fault| incident.fill(&fault.solution)).collect();
    let repair = format!("<figure class=\"typed\"><pre><code>{}</code></pre></figure>", escape(&repair.join("\n")));
    view! {
        <section class="incident-debrief" aria-labelledby="debrief">
            <h2 id="debrief" tabindex="-1">{title}</h2>
            {(!words.is_empty()).then(|| view! { <p>{words}</p> })}
            <h3>"What was wrong"</h3>
            {each(incident.faults.iter().map(fault))}
            <h3>"What did not matter"</h3>
            <div class="prose" inner_html=harmless></div>
            <h3>"The chain of causes"</h3>
            {live_view(move || watch.causes.with(|(lines, is_complete)| chains(lines, *is_complete)))}
            <div class="incident-paths">
                <div><h3>"Your commands"</h3><div inner_html=yours></div></div>
                <div class="solution"><h3>"A short repair"</h3><Body html=repair class="lab-part" /></div>
            </div>
            <div class="actions">
                <a class="button primary" href=href(router, random_ticket(incident.ticket.level()))>"Next incident"</a>
            </div>
        </section>
    }
    .into_any()
}

fn chains(lines: &[String], is_complete: bool) -> AnyView {
    if !is_complete || lines.is_empty() {
        let words = if is_complete { "The cluster no longer has its record of the causes." } else { "Loading…" };
        return view! { <p class="quiet">{words}</p> }.into_any();
    }
    let step =
        |step: Step| view! { <li>{step.text}{step.command.map(|command| view! { <code>{command}</code> })}</li> };
    let chain = |why: Why| view! { <h4>{why.question}</h4><ol>{each(why.steps.into_iter().map(step))}</ol> };
    each(answers(lines).into_iter().map(chain)).into_any()
}

/// Reads the output of `why`.
fn answers(lines: &[String]) -> Vec<Why> {
    let mut answers: Vec<Why> = Vec::new();
    for line in lines.iter().map(|line| line.trim()).filter(|line| !line.is_empty()) {
        let text = line.split_once(". ").filter(|(number, _)| number.parse::<u8>().is_ok());
        match (answers.last_mut(), text, line.strip_prefix("$ ")) {
            (Some(why), Some((_, text)), _) => why.steps.push(Step { text: text.to_owned(), ..Step::default() }),
            (Some(why), _, Some(command)) => {
                why.steps.last_mut().into_iter().for_each(|step| step.command = Some(command.to_owned()));
            }
            _ => answers.push(Why { question: line.to_owned(), ..Why::default() }),
        }
    }
    answers
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_output_of_why_has_questions_steps_and_commands() {
        let lines = ["Why a?", " 1. One. More.", "      $ ls", "10. Ten.", "", "Why b?"].map(str::to_owned);
        let answers = super::answers(&lines);
        let steps: Vec<_> = answers[0].steps.iter().map(|step| (step.text.as_str(), step.command.as_deref())).collect();
        assert_eq!(steps, [("One. More.", Some("ls")), ("Ten.", None)]);
        assert_eq!(answers[1].question, "Why b?");
    }
}
