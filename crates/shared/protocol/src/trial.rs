//! Command lines that are tried in forks of the world, as the answers to a drill are. None of this is an input.

use crate::objects::Packed;
use crate::record::LineRecord;
use crate::sales::Sales;
use crate::store::StillStore;
use crate::{ConsoleChunk, Stream, Verdict};
use serde::{Deserialize, Serialize};

/// The file in which the scripts of a trial find the standard output of its line.
pub const OUTPUT: &str = "/tmp/kubarium/output";
/// The same for the standard error.
pub const ERRORS: &str = "/tmp/kubarium/errors";

/// What to run in a fork.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Trial {
    /// The line to type in a fork of the stage. Without one, the world itself is forked, and becomes the new stage when
    /// the scripts have run.
    pub line: Option<Line>,
    /// The scripts that run afterward, one at a time.
    pub scripts: Vec<String>,
}

/// A command line for a terminal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    pub text: String,
    /// A script that starts at the same time, such as the writer for a watch.
    pub meanwhile: String,
    /// How long to wait for both.
    pub seconds: u32,
}

/// What has become of a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum End {
    Exited(i32),
    /// It has used up its time, its work or its output.
    Running,
    /// The shell waits for another line.
    Incomplete,
    /// It has started a program that reads single keys.
    FullScreen,
}

/// The result of a [`Trial`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// `None` without a line.
    pub end: Option<End>,
    /// The output of the line, and its notices.
    pub console: Vec<ConsoleChunk>,
    /// What the line has run.
    pub lines: Packed<Vec<LineRecord>>,
    /// The result of each script.
    pub verdicts: Vec<Verdict>,
    /// etcd's store right after the line, or on the new stage.
    pub store: Packed<StillStore>,
    /// Those of the cash register, after a block that a proof has typed.
    pub sales: Packed<Sales>,
    /// The response to a comparison that a proof has asked for.
    pub compared: Packed<crate::comparison::Response>,
}

impl Outcome {
    /// What the console shows.
    pub fn transcript(&self) -> String {
        let end = |chunk: &ConsoleChunk| if chunk.stream == Stream::Notice { "\n" } else { "" };
        self.console.iter().flat_map(|chunk| [chunk.text.as_str(), end(chunk)]).collect()
    }
}
