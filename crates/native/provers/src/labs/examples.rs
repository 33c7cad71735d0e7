//! Records the model answers of drills with their output, for the cheat sheets.

use super::bench::{act, bench, finish};
use driver::Bench;
use lesson::drill::{Deck, Drill, Drills, Example, Question};
use lesson::proof::Action;
use protocol::Stream;
use protocol::trial::{End, Trial};

/// With one seed for all drills, the names stay the same throughout a sheet.
const SEED: u64 = 1;
const MAX_LINES: usize = 8;

/// Prints an [`Example`] for each of the chosen drills, as a line of JSON.
pub fn print(drills: &Drills, chosen: &[(&Deck, &Drill)]) -> Result<(), String> {
    let mut bench = bench();
    for (deck, drill) in chosen {
        let example = record(&mut bench, drills, deck, drill).map_err(|reason| format!("{}: {reason}", drill.id))?;
        println!("{}", serde_json::to_string(&example).map_err(|error| error.to_string())?);
    }
    Ok(())
}

fn record(bench: &mut Bench, drills: &Drills, deck: &Deck, drill: &Drill) -> Result<Example, String> {
    act(bench, Action::Open { seed: SEED, setup: deck.world.clone() }).map_err(|failure| failure.reason)?;
    let mut run = async |trial: Trial| act(bench, Action::Try(trial)).map_err(|failure| failure.reason);
    let question = finish(async { Ok(Question::pose(drills, drill, SEED, &mut run).await?) })?;

    let command = question.model();
    let outcome = act(bench, Action::Try(question.trial(&command))).map_err(|failure| failure.reason)?;
    if let Some(check) = outcome.verdicts.iter().find(|verdict| !verdict.reached) {
        return Err(format!("the model answer fails its check: {}", check.says));
    }

    let notices = outcome.console.iter().filter(|chunk| chunk.stream == Stream::Notice);
    let printed = outcome.console.iter().filter(|chunk| chunk.stream.is_output());
    let output: String = printed.map(|chunk| chunk.text.as_str()).collect();
    let output = output.lines().filter(|line| !is_etcd_log(line)).collect::<Vec<_>>().join("\n");
    let lines = output.trim_end().lines();

    Ok(Example {
        id: drill.id.clone(),
        task: question.task(),
        command,
        output: lines.clone().take(MAX_LINES).map(str::to_owned).collect(),
        omitted_lines: lines.skip(MAX_LINES).count(),
        notices: notices.map(|chunk| chunk.text.clone()).collect(),
        keeps_running: outcome.end == Some(End::Running),
    })
}

/// Whether a line has one of the two formats in which etcd's tools log their progress.
fn is_etcd_log(line: &str) -> bool {
    line.starts_with(r#"{"level":"info","#) || line.split('\t').nth(1) == Some("info")
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::Path;

    const SAMPLE: usize = 8;
    const CURE: &str = "run `cargo xtask rewrite`";

    #[test]
    fn the_cheat_sheets_show_what_the_drills_print() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
        let drills = crate::content::of(&folder).unwrap().drills;
        let text = std::fs::read_to_string(folder.join(lesson::drill::EXAMPLES_FILE)).unwrap();
        let stored: Vec<Example> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        assert!(stored.iter().map(|example| &example.id).eq(drills.all().map(|(_, drill)| &drill.id)), "{CURE}");

        let count = if sample::is_all() { usize::MAX } else { SAMPLE };
        let mut bench = bench();
        for ((deck, drill), example) in super::super::sampled(drills.all().zip(stored).collect(), count, sample::seed())
        {
            assert_eq!(record(&mut bench, &drills, deck, drill), Ok(example), "{CURE}");
        }
    }
}
