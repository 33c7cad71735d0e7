//! Renders a step so that it can be read without scripts. The site adds its buttons and its state.

use super::{Step, Task, gaps::with_gaps};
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
        blocks(context, &step.text)
    );
    out.extend(step.prediction.iter().map(|quiz| question(context, quiz)));

    let hint = folded("step-hint", "Hint", &blocks(context, &step.hint));
    let solution: String = step.task.solution.iter().map(instruction).collect();
    if step.task.is_asked {
        let gaps: String = step.task.scripts().map(|script| commands(&with_gaps(script))).collect();
        let gaps = folded("step-gaps", "Show the command with gaps", &gaps);
        let answer = folded("step-solution", "Show the answer", &solution);
        out += &format!("<div class=\"step-help\">{hint}{gaps}{answer}</div>");
    } else {
        out.extend([solution, hint]);
    }
    out += "<div class=\"step-controls\"></div>";

    let result = sample_output(&step.task) + &blocks(context, &step.result);
    match step.prediction.iter().flat_map(|quiz| &quiz.choices).find(|choice| choice.right) {
        Some(choice) => {
            let answer = format!("<p class=\"step-answer\">The answer: {}</p>", inlines(context, &choice.text));
            out += &folded("step-outcome", "What happens", &(answer + &result));
        }
        None => out += &result,
    }
    out += "</section>\n";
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

/// Patterns are for the page, and would only puzzle a reader.
fn sample_output(task: &Task) -> String {
    let text = task.expected.join("\n");
    if text.is_empty() || text.contains('…') || !task.forbidden.is_empty() {
        return String::new();
    }
    format!("<p class=\"step-sample\">Look for: <samp>{}</samp></p>", escape(&text))
}

fn folded(class: &str, summary: &str, html: &str) -> String {
    if html.is_empty() {
        return String::new();
    }
    format!("<details class=\"{class}\"><summary>{summary}</summary>{html}</details>")
}
