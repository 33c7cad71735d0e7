//! Renders a step so that it can be read without scripts. The site adds its buttons and its state.

use super::Step;
use super::gaps::{with_gaps, without_value};
use crate::block::{Choice, Quiz};
use crate::data::{Island, StepData};
use crate::html::{Context, blocks, commands, escape, inlines, question_data};
use crate::lab::Move;

pub(crate) fn render(context: &Context<'_>, step: &Step) -> String {
    let id = escape(&step.task.id);
    let prediction = step.prediction.as_ref().map(|quiz| question_data(context, quiz));
    let spotlights = [&step.spotlight].into_iter().chain(&step.later_spotlights).cloned().collect();
    let data = StepData { task: step.task.clone(), spotlights, prediction };
    let island = context.island(Island::Step(data));
    let mut out = format!(
        "<section class=\"note-step\"{island} id=\"step-{id}\" role=\"group\" aria-labelledby=\"title-of-{id}\">\
         <p class=\"step-title\" id=\"title-of-{id}\">{}</p>{}",
        inlines(context, &step.title),
        part("step-task", &blocks(context, &step.text))
    );

    let hint = folded("step-hint", "Hint", &part("step-advice", &blocks(context, &step.hint)));
    let edit_of = |script: &str| step.edits.iter().find(|edit| edit.script() == script);
    let shown = |action: &Move| match action {
        Move::Commands(script) => edit_of(script).map_or_else(|| instruction(action), |edit| edit.html(str::to_owned)),
        Move::Press { .. } => instruction(action),
    };
    let solution: String = step.task.solution.iter().map(shown).collect();
    let solution = part("step-commands", &solution);
    let question: String = step.prediction.iter().map(|quiz| question(context, quiz)).collect();
    if step.task.is_asked {
        let gapped =
            |script| edit_of(script).map_or_else(|| commands(&with_gaps(script)), |edit| edit.html(without_value));
        let gaps: String = step.task.scripts().map(gapped).collect();
        let gaps = folded("step-gaps", "Show the command with gaps", &part("step-advice", &gaps));
        let answer = folded("step-solution", "Show the answer", &solution);
        out.extend([question, hint, gaps, answer]);
    } else {
        out.extend([solution, question, hint]);
    }

    let result = part("step-result", &blocks(context, &step.result));
    match step.prediction.iter().flat_map(|quiz| &quiz.choices).find(|choice| choice.right) {
        Some(choice) => {
            let answer = format!("<p class=\"step-answer\">The answer: {}</p>", inlines(context, &choice.text));
            out += &folded("step-outcome", "What happens", &(answer + &result));
        }
        None => out += &result,
    }
    out += "<div class=\"step-controls\"></div></section>\n";
    step.task.values(0).map(|values| values.mark_in(&out)).unwrap_or(out)
}

fn question(context: &Context<'_>, quiz: &Quiz) -> String {
    let item = |choice: &Choice| format!("<li>{}</li>\n", inlines(context, &choice.text));
    let choices: String = quiz.choices.iter().map(item).collect();
    format!("<div class=\"predict\"><p>{}</p><ul>{choices}</ul></div>", inlines(context, &quiz.question))
}

fn instruction(action: &Move) -> String {
    match action {
        Move::Commands(script) => format!("<div class=\"commands\">{}</div>", commands(script)),
        Move::Press { component, fault } => {
            let target = match component.as_str() {
                "leader" => "the leader",
                "follower" => "a follower",
                "all" => "each member that needs it",
                name => name,
            };
            let button = Move::press_words("", *fault);
            format!(
                "<p class=\"pressed\">In the diagram, select {}, and then <strong>{}</strong>.</p>",
                escape(target),
                button.trim_end()
            )
        }
    }
}

/// An element that the site can move into the step's card.
fn part(class: &str, html: &str) -> String {
    if html.is_empty() {
        return String::new();
    }
    format!("<div class=\"{class}\">{html}</div>")
}

fn folded(class: &str, summary: &str, html: &str) -> String {
    if html.is_empty() {
        return String::new();
    }
    format!("<details class=\"{class}\"><summary>{summary}</summary>{html}</details>")
}
