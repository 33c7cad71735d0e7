//! Prints answers to the steps of a note as JSON, each with the program's verdict, for `answers.spec.ts`.
//!
//! Usage: `answers FILE [STEP…]`. Without steps, it takes all of them.

use provers::steps::samples;

fn main() -> Result<(), String> {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let (path, ids) = words.split_first().ok_or("give the file of a note")?;

    let note = provers::runs::read_note(path)?;
    let steps = samples::of_note(&note, |id| ids.is_empty() || ids.iter().any(|wanted| wanted == id))?;
    println!("{}", serde_json::to_string_pretty(&steps).map_err(|error| error.to_string())?);
    Ok(())
}
