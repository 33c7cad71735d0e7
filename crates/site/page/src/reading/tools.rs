//! Which of the workbench's tools a lesson shows without being asked.

/// The tools around the picture and the console.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tools {
    /// The tabs above the picture.
    pub tabs: bool,
    pub timeline: bool,
    /// The console's terminals and buttons.
    pub terminals: bool,
}

impl Tools {
    /// Those that a text speaks of. Authors declare nothing, so a text never sends you to a tool that is hidden.
    pub fn named_in(text: &str) -> Self {
        let words: Vec<&str> = text.split(|letter: char| !letter.is_alphanumeric()).collect();
        let names = |wanted: &[&str]| words.iter().any(|word| wanted.contains(word));

        Self {
            tabs: names(&["tab", "tabs"]),
            timeline: names(&["timeline", "Pause", "Speed"]) || text.contains("Skip ahead"),
            terminals: names(&["terminal", "terminals", "Interrupt", "Split"]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_gets_the_tools_that_it_names() {
        assert_eq!(Tools::named_in("The table is stable, and the pod is terminating."), Tools::default());
        assert!(Tools::named_in("Open the Objects tab.").tabs);
        assert!(Tools::named_in("Press Skip ahead.").timeline);
        assert!(Tools::named_in("Open a second terminal.").terminals);
    }
}
