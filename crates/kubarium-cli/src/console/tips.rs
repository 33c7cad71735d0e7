//! Tips as text for a terminal.

use protocol::help::{Place, Tip};

/// Whether you want tips.
pub fn are_on() -> bool {
    std::env::var_os("KUBARIUM_TIPS").is_none_or(|value| value != "off")
}

/// A tip for a line, with the place of the mistake and the correction. A repeated one only has the correction.
pub fn text(line: &str, tip: &Tip, is_repeat: bool) -> String {
    let mut text = match is_repeat {
        true => "tip: The same as before.\n".to_owned(),
        false => format!("tip: {}\n", tip.text),
    };

    text.extend(tip.place.as_ref().filter(|_| !is_repeat).and_then(|place| excerpt(line, place)));
    text.extend(tip.command.iter().map(|command| format!("     Tab at an empty prompt types: {command}\n")));
    if !is_repeat {
        if let Some(alias) = &tip.alias {
            text.extend(["     Or define an alias: ", alias, "\n"]);
        }
        text.extend(further_causes(tip));
        text.extend(tip.note.iter().map(|slug| format!("     More: {} in `kubarium serve`\n", note_path(slug))));
        if let Some(question) = &tip.search {
            text.extend(["     In `kubarium serve`, search for: ", question, "\n"]);
        }
    }

    // A name from the cluster must not control the terminal.
    text.replace(|letter: char| letter.is_control() && letter != '\n', " ")
}

/// Says how to get the whole explanation, unless that is the tip's command.
fn further_causes(tip: &Tip) -> Option<String> {
    let is_offered = tip.command.as_deref().is_some_and(|command| command.split(' ').next() == Some("why"));
    (tip.explanation.is_some() && !is_offered)
        .then(|| "     On a node, `why` shows the whole chain of causes.\n".into())
}

fn note_path(slug: &str) -> String {
    format!("/{}", page::route::Route::Note(slug.into()).path())
}

fn excerpt(typed: &str, place: &Place) -> Option<String> {
    match place {
        Place::File { path, line, text } => Some(format!("     {path}:{line}: {}\n", text.trim())),
        Place::Word { start, end } => {
            let (before, after) = typed.split_at_checked(*start as usize)?;
            let before = before.rsplit('\n').next()?;
            let word = typed.get(*start as usize..*end as usize)?.lines().next()?;

            let marks = " ".repeat(before.chars().count()) + &"^".repeat(word.chars().count());
            Some(format!("     {before}{}\n     {marks}\n", after.lines().next()?))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tip_points_at_its_word_once() {
        let tip = Tip { text: "Use `-f`.".into(), place: Some(Place::Word { start: 7, end: 11 }), ..Tip::default() };

        assert_eq!(text("a \\\nä –f x", &tip, false), "tip: Use `-f`.\n     ä –f x\n       ^^\n");
        assert_eq!(text("a \\\nä –f x", &tip, true), "tip: The same as before.\n");
    }

    #[test]
    fn a_tip_leads_to_its_explanation_and_its_note() {
        let explanation = Some(protocol::Why::default());
        let tip = Tip { text: "It fails.".into(), explanation, note: Some("pods".into()), ..Tip::default() };
        let printed = text("wget web", &tip, false);
        assert!(printed.contains("On a node, `why` shows") && printed.contains("More: /notes/pods"), "{printed}");

        let offered = text("kubectl get pods", &Tip { command: Some("why pod/web".into()), ..tip }, false);
        assert!(offered.contains("types: why pod/web") && !offered.contains("On a node"), "{offered}");
    }
}
