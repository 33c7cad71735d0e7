//! Draws what a turn tells the learner: the verdict with its tips, and the model answer.

use super::view::{command, words};
use crate::base::paint::{Node, el};
use crate::views::help;
use page::drills::{Comeback, Feedback, Purpose, Turn};

pub use page::words::NOT_STORED;

/// What the latest answer has done, and its tips.
pub fn feedback(turn: &Turn<'_>) -> Vec<Node> {
    let Some(feedback) = turn.feedback() else { return Vec::new() };
    let (tone, title, text) = match &feedback {
        Feedback::Right { is_after_miss: false, comeback, .. } => ("right", "Right.", describe(*comeback)),
        Feedback::Right { comeback, .. } => ("right", "Right, this time.", describe(*comeback)),
        Feedback::Looked(goal) => ("plain", "Not done yet, but looking is free.", goal.to_string()),
        Feedback::ReadHelp => ("plain", "You looked it up.", "Now type the command.".to_owned()),
        Feedback::Slipped(reason) => ("plain", "That try does not count.", reason.to_string()),
        Feedback::Wrong(reason) => ("wrong", "Not yet.", reason.to_string()),
    };

    let mut verdict = el("div", "drill-verdict").with("data-tone", tone).kid(sentence(title, &text));
    if let Feedback::Right { shorter: Some(model), .. } = &feedback {
        verdict = verdict.kid(el("p", "drill-answer").kid(el("span", "").text("Shorter:")).kid(command(model)));
    }

    let tips = turn.answers.last().into_iter().flat_map(|answer| &answer.tips).map(help::tip);
    [verdict].into_iter().chain(tips).collect()
}

/// The model answer word by word, once it is revealed.
pub fn model(turn: &Turn<'_>) -> Option<Node> {
    let question = turn.question.as_ref().filter(|_| turn.is_revealed)?;
    let (class, lead) = match turn.purpose {
        Purpose::Example => ("drill-example", sentence("Here is how.", "This turn is not graded.")),
        _ if turn.solution().is_some() => return None,
        _ => ("drill-verdict", sentence("Type it once,", "so that your fingers learn it too.")),
    };

    let line = el("p", "drill-answer").kid(command(&question.model()));
    let explanation = (!turn.model_words.is_empty()).then(|| help::words(&turn.model_words));
    Some(el("div", class).key(1).kid(lead).kid(line).kids_after(explanation))
}

fn sentence(title: &str, text: &str) -> Node {
    let title = el("strong", "").text(&format!("{title} "));
    el("p", "").kids([title].into_iter().chain(words(text, false)).collect())
}

fn describe(comeback: Comeback) -> String {
    match comeback {
        Comeback::ThisRound => "It comes again in this round, without the answer.".to_owned(),
        Comeback::InDays(0 | 1) => "This drill comes back tomorrow.".to_owned(),
        Comeback::InDays(days) => format!("This drill comes back in {days} days."),
        Comeback::NotStored => NOT_STORED.to_owned(),
        Comeback::Never => String::new(),
    }
}
