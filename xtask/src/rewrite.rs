//! `cargo xtask rewrite`: writes the files again that the project generates from its own code and content.
//!
//! Transcripts and scenarios are left out, because their output has to come from the real programs. `codegen` writes the
//! tables that need the sources of Kubernetes.

use crate::check::test;
use crate::sh;
use anyhow::{Context, Result};

/// A test that compares generated files with the code, and writes them if `KUBARIUM_REWRITE` is set.
struct Generator {
    /// What it writes, for the progress.
    files: &'static str,
    /// The arguments of `cargo test` that select it.
    selection: &'static str,
}

/// The tables that are compiled into the program, or are part of the content, so everything else depends on them.
const TABLES: [Generator; 3] = [
    Generator { files: "the numbers of Protobuf fields", selection: "-p kubarium-kube-wire --lib is_up_to_date" },
    Generator { files: "the tables of flags and examples", selection: "-p kubarium-machine --lib flag_table" },
    Generator { files: "the note on what is simulated", selection: "-p kubarium-world --test world notices::the_note" },
];

/// The files with which tests compare. The record of proved content comes last, because it covers the other files.
const REFERENCES: [Generator; 5] = [
    Generator { files: "the references of pictures", selection: "-p kubarium-picture --lib" },
    Generator { files: "the table of arrangements", selection: "-p kubarium-page --test page arrangements::" },
    Generator { files: "the references of scenes", selection: "-p kubarium-cli --test scenes their_references" },
    Generator { files: "the examples of tips", selection: "-p kubarium-cli --test tips examples::" },
    Generator { files: "the record of proved content", selection: "--test content" },
];

/// Writes all generated files, in the order in which they depend on each other.
pub fn main() -> Result<()> {
    TABLES.iter().try_for_each(Generator::run)?;
    write_drill_examples()?;
    REFERENCES.iter().try_for_each(Generator::run)?;

    println!("rewrite: done; read `git diff` before you commit");
    Ok(())
}

impl Generator {
    fn run(&self) -> Result<()> {
        println!("rewrite: {}", self.files);
        let test = sh::cargo().args(["test", "--locked", "--quiet"]).args(self.selection.split(' '));
        test.env("KUBARIUM_REWRITE", "1").run().with_context(|| format!("{} could not be written", self.files))
    }
}

/// Records the model answer of each drill with its output, which the cheat sheets show.
fn write_drill_examples() -> Result<()> {
    println!("rewrite: the examples of the cheat sheets");
    let content = sh::root().join("content");
    let examples = sh::command(test::program("kubarium")?).arg("drills").arg(&content).arg("--examples").read()?;
    Ok(sh::files().write_file(content.join(lesson::drill::EXAMPLES_FILE), examples + "\n")?)
}
