//! Puts your [carried file](super::carried) into a chapter whose rehearsal has ended, if the chapter works with it.
//!
//! A file with the same objects as the author's needs no proof. With any other, the rehearsal goes on through the
//! chapter's own solutions, and the world is then replayed up to the beginning. A fork would be faster, but it lacks
//! the background jobs of a story.

use super::carried::{FirstFile, Offer, Origin};
use super::rehearsal::{Progress, Rehearsal};
use crate::files::HOME;
use crate::provenance::Section;
use base64::{Engine, engine::general_purpose::STANDARD};
use lesson::Move;
use lesson::step::Task;
use protocol::{Session, ToWorld, Verdict};

/// What the comparison says if the story has no such file yet.
const ABSENT: &str = "absent";

pub(super) struct Fitting {
    path: String,
    offer: Offer,
    /// Those of the chapter.
    tasks: Vec<Task>,
    /// The beginning of the chapter with the author's file.
    authors: Session,
    stage: Stage,
}

enum Stage {
    Comparing,
    Replacing {
        needs_proof: bool,
    },
    /// With the beginning of the chapter with your file.
    Proving(Box<Session>),
}

/// What a fitting needs next.
pub(super) enum Next {
    Send(Vec<ToWorld>),
    /// The chapter begins with this session. `is_reached` says whether the world stands at its end.
    Open {
        session: Box<Session>,
        is_reached: bool,
    },
}

impl Fitting {
    /// Begins with a rehearsal that has finished, and returns the messages for its worker.
    pub fn start(name: &str, offer: Offer, tasks: Vec<Task>, rehearsal: &mut Rehearsal) -> (Self, Vec<ToWorld>) {
        let path = format!("{HOME}/{name}");
        let mut script = format!("test -f {path} || {{ echo {ABSENT}; exit 1; }}\n");
        if let Offer::Sequel(content) = &offer {
            script += &format!(
                "objects() {{ yq -o json | jq -cS . | sort; }}\nours=$(objects < {path})\n\
                 test -n \"$ours\" && test \"$ours\" = \"$({} | objects)\"",
                printing(content)
            );
        }

        let fitting = Self { path, offer, tasks, authors: rehearsal.beginning(), stage: Stage::Comparing };
        (fitting, rehearsal.ask(script))
    }

    /// Continues when the rehearsal has finished, has failed, or has an answer.
    pub fn go_on(&mut self, rehearsal: &mut Rehearsal) -> Next {
        match (&rehearsal.progress, &self.stage) {
            (Progress::Answered(verdict), _) => self.choose(&verdict.clone(), rehearsal),
            (Progress::Finished, Stage::Replacing { needs_proof: false }) => {
                self.open(rehearsal.beginning(), Origin::Yours, true)
            }
            (Progress::Finished, Stage::Replacing { needs_proof: true }) => {
                self.stage = Stage::Proving(Box::new(rehearsal.beginning()));
                Next::Send(rehearsal.continue_with(std::mem::take(&mut self.tasks)))
            }
            (Progress::Finished, Stage::Proving(yours)) => self.open(Session::clone(yours), Origin::Yours, false),
            _ => self.open(self.authors.clone(), Origin::Unfit, false),
        }
    }

    fn choose(&mut self, comparison: &Verdict, rehearsal: &mut Rehearsal) -> Next {
        let origin = match &self.offer {
            _ if comparison.says == ABSENT => Origin::Absent,
            Offer::Nothing => Origin::Authors,
            Offer::Skipped(_) => Origin::Skipped,
            Offer::TooLarge => Origin::TooLarge,
            Offer::Sequel(content) => {
                let needs_proof = !comparison.reached;
                let solution = vec![Move::Commands(self.replacement(content, needs_proof))];
                self.stage = Stage::Replacing { needs_proof };
                return Next::Send(rehearsal.continue_with(vec![Task { solution, ..Task::default() }]));
            }
        };
        self.open(self.authors.clone(), origin, true)
    }

    /// The script that writes your file. Where the story leaves the cluster as the file describes it, the cluster gets
    /// your values too.
    fn replacement(&self, content: &[u8], has_other_objects: bool) -> String {
        let path = &self.path;
        let write = format!("{} > {path}", printing(content));
        if !has_other_objects {
            return write;
        }

        format!(
            "(kubectl diff -f {path} > /dev/null; differs=$?; {write}; test $differs = 0 && kubectl apply -f {path} && \
             for it in $(kubectl get -f {path} -o name | grep ^deployment); do kubectl rollout status $it --timeout=60s; done)"
        )
    }

    fn open(&self, mut session: Session, origin: Origin, is_reached: bool) -> Next {
        FirstFile { origin, offer: self.offer.digest() }.write(&mut session);
        Next::Open { session: Box::new(session), is_reached }
    }
}

/// A command that prints any bytes.
fn printing(content: &[u8]) -> String {
    format!("echo '{}' | base64 -d", STANDARD.encode(content))
}
