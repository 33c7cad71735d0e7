//! Gives each right answer of the etcd drills to a real etcd. It has to end as in the simulation, leave the same state,
//! and get the same verdict from the drill's check.

use std::path::Path;

use calendar::micros::SECOND;
use driver::Trials;
use lesson::drill::{Deck, Drill, Drills, Staging};
use protocol::Verdict;
use protocol::trial::{ERRORS, End, OUTPUT, Outcome, Trial};
use serde::{Deserialize, Serialize};
use shell::{Reader, Session};
use world::{HOME, Kubernetes, World};

use super::Options;
use crate::replay::console::{CLIENTS, Console, Stage};
use crate::replay::score::Score;
use crate::replay::select::Skip;
use crate::replay::target::Target;
use crate::replay::{Result, score_all};
use crate::transcript::LINE_LIMIT;

/// What a real program gets on top of a drill's time, in seconds.
const EXTRA_SECONDS: u64 = 3;

/// One right answer, with all that a sandbox needs to give it.
#[derive(Serialize, Deserialize)]
pub struct Answer {
    /// Starts the servers.
    script: String,
    /// All drills, as text.
    drills: String,
    id: String,
    seed: u64,
    /// Its position among the drill's right answers.
    index: usize,
}

pub fn compare(options: &Options) -> Result<Score> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../content");
    let drills = lesson::folder::read(&folder).map_err(|problems| format!("{problems:?}"))?.drills;

    let chosen = drills.all().filter(|(deck, drill)| deck.tool == "etcdctl" && options.selects(&drill.id));
    let cases: Vec<_> = chosen.flat_map(|drill| options.seeds.clone().map(move |seed| (drill, seed))).collect();
    score_all(
        &cases,
        options.jobs,
        |((_, drill), seed)| format!("{}, seed {seed}", drill.id),
        |((deck, drill), seed)| compare_drill(&drills, deck, drill, *seed, options),
    )
}

fn compare_drill(drills: &Drills, deck: &Deck, drill: &Drill, seed: u64, options: &Options) -> Result<Score> {
    let mut score = Score::default();
    let setup = Staging::new(drills, drill, seed)?.trial().scripts.concat();
    if let Some(reason) = reason_to_skip(deck, &(setup + &drill.right.concat()), &options.sandbox.etcd_release()?) {
        drill.right.iter().for_each(|_| score.skip(reason));
        return Ok(score);
    }

    let world = World::of_lab(1, &deck.world, &machine::maker(), Some(Kubernetes::kubeadm()))?;
    let mut trials = Trials::default();
    let mut simulate = |trial| {
        trials.start(&world, trial);
        Ok(trials.advance().ok_or("the code of a program is missing")?)
    };

    let script = format!("MIRROR={}\n{}", deck.world.mirror, Target::Throwaway.script(deck.world.members, false)?);
    for (index, line) in drill.right.iter().enumerate() {
        let ours = describe_result(drills, drill, seed, index, &mut simulate)?;
        let answer = Answer { script: script.clone(), drills: drills.to_text(), id: drill.id.clone(), seed, index };
        score.count(line, &ours, &options.sandbox.give(answer)?);
    }
    Ok(score)
}

fn reason_to_skip(deck: &Deck, scripts: &str, real_release: &str) -> Option<Skip> {
    if deck.old_release().is_some_and(|release| !real_release.starts_with(release.name())) {
        return Some(Skip::Release);
    }
    if deck.world.tls || deck.world.kubernetes.is_some() {
        return Some(Skip::Server);
    }
    // The shell of the sandbox does not see the data of its members.
    scripts.contains("/var/lib/").then_some(Skip::Machine)
}

impl Answer {
    /// Gives the answer in the sandbox, and describes its result.
    pub fn give(&self) -> Result<String> {
        let drills = Drills::from_text(&self.drills).ok_or("the drills cannot be read")?;
        let (_, drill) = drills.all().find(|(_, drill)| drill.id == self.id).ok_or("the drill is missing")?;

        let _servers = Stage::prepare(&self.script)?;
        // Some checks start a member from a restored snapshot.
        let console = Console::new(&[&CLIENTS[..], &["etcd"]].concat())?;
        describe_result(&drills, drill, self.seed, self.index, &mut |trial| run_trial(&console, &trial))
    }
}

/// Prepares a drill and gives one of its right answers. The text has all that a judgment depends on.
fn describe_result(
    drills: &Drills,
    drill: &Drill,
    seed: u64,
    index: usize,
    run: &mut impl FnMut(Trial) -> Result<Outcome>,
) -> Result<String> {
    let staging = Staging::new(drills, drill, seed)?;
    let prepared = run(staging.trial())?;
    let question = match staging.finish(&prepared) {
        Ok(question) => question,
        Err(why) => return Ok(why),
    };

    let outcome = run(question.trial(&question.fill(&drill.right[index])))?;
    let [view, check] = &outcome.verdicts[..] else { return Err("the scripts of the drill did not run".into()) };
    let mut state: Vec<&str> = view.says.lines().collect();
    state.sort_unstable();

    let verdict =
        if check.reached { "the check passes".to_owned() } else { format!("the check fails: {}", check.says) };
    Ok(format!("{:?}\n{}\n{verdict}\n", outcome.end.ok_or("the answer did not run")?, state.join("\n")))
}

/// Does what [`Trials`] does, but without a fork.
fn run_trial(console: &Console, trial: &Trial) -> Result<Outcome> {
    let new_shell = || Session::new(HOME).into_handle();
    let mut outcome = Outcome::default();

    if let Some(line) = &trial.line {
        let start = |script: &str| console.os.exec_script(script, &new_shell(), Reader::null());
        let answer = start(&format!(". ~/.bashrc\n{}", line.text));
        let meanwhile = start(&line.meanwhile);
        console.wait(&[&answer, &meanwhile], (u64::from(line.seconds) + EXTRA_SECONDS) * SECOND);

        let files = console.os.files();
        files.mkdir_all(shell::path::parent(OUTPUT))?;
        files.write(OUTPUT, answer.stdout())?;
        files.write(ERRORS, answer.stderr())?;
        outcome.end = Some(answer.code().map_or(End::Running, End::Exited));
    }

    for script in &trial.scripts {
        let job = console.run(script, &new_shell(), LINE_LIMIT);
        let says = String::from_utf8_lossy(&job.stdout()).trim().to_owned();
        outcome.verdicts.push(Verdict { reached: job.code() == Some(0), says });
    }
    Ok(outcome)
}
