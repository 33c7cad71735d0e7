//! Kubernetes under random work and random faults.
//!
//! A [`plan`] is generated from a seed: `kubectl` commands, and faults that happen meanwhile. While it runs, [`always`]
//! checks the stored objects. Afterwards, all faults are repaired, and the cluster has to come to [`rest`]: everything
//! that was requested exists, and nothing else.

#![forbid(unsafe_code)]

pub mod always;
mod insides;
pub mod plan;
pub mod rest;
pub mod stored;

use calendar::micros::SECOND;
use plan::{Act, Plan};
use protocol::{Input, Nodes};
use world::{Job, SessionId, World, WorldSetup};

/// The interval between two checks of the stored objects.
const LOOK: u64 = SECOND / 5;
/// How long a repaired cluster may take to settle: pods are evicted from a lost node after five minutes, and image
/// pulls and restarts back off for as long.
const REST_LIMIT: u64 = 1_200 * SECOND;
/// How long a command may run before it is interrupted.
const PATIENCE: u64 = 60 * SECOND;

/// The result of one seed.
#[derive(Clone, Debug)]
pub struct Outcome {
    /// Virtual seconds between the repair and the settled state.
    pub rested_after: u64,
    /// The violation with its time; `None` if there was none.
    pub broken: Option<String>,
    /// The actions with their times, for a story.
    pub story: Vec<String>,
}

/// Runs a plan.
pub fn run(plan: &Plan) -> Outcome {
    let mut play = Play::new(plan.seed);
    let broken = play
        .acts(&plan.acts)
        .and_then(|()| insides::agree_with_tools(&mut play.world, play.session))
        .and_then(|()| play.mend(plan))
        .and_then(|()| play.rest());
    let broken = broken.and_then(|seconds| insides::agree_at_rest(&mut play.world, play.session).map(|()| seconds));
    let (rested_after, broken) = match broken {
        Ok(seconds) => (seconds, None),
        Err(what) => {
            let when = play.world.now() as f64 / SECOND as f64;
            play.tell_of_the_end();
            (0, Some(format!("at {when:.1} s: {what}")))
        }
    };
    Outcome { rested_after, broken, story: play.story }
}

struct Play {
    world: World,
    session: SessionId,
    /// Running commands, each with its time limit.
    running: Vec<(Box<dyn Job>, u64)>,
    checker: always::Checker,
    story: Vec<String>,
}

impl Play {
    fn new(seed: u64) -> Self {
        let nodes = Nodes::FEW;
        let setup = WorldSetup::of_nodes(nodes);
        let mut world = World::new(seed, &setup, &machine::maker());
        world.wait_until_settled(30 * SECOND);
        world.place(kube_cluster::placed(&world.etcd(), setup.epoch, kube_cluster::Layout::of(nodes)));
        world.wait_until_quiet(3 * SECOND, 120 * SECOND);
        let session = world.log_in();
        Self { world, session, running: Vec::new(), checker: always::Checker::default(), story: Vec::new() }
    }

    fn acts(&mut self, acts: &[(u64, Act)]) -> Result<(), String> {
        for (pause, act) in acts {
            self.pass(*pause)?;
            insides::agree_with_store(&self.world)?;
            self.act(act);
        }
        Ok(())
    }

    fn act(&mut self, act: &Act) {
        self.story.push(format!("{:7.1} s  {act}", self.world.now() as f64 / SECOND as f64));
        match act {
            Act::Command(line) => {
                let job = self.world.exec(line, self.session);
                self.running.push((job, self.world.now() + PATIENCE));
            }
            Act::Fault { component, fault } => {
                self.world.apply(&Input::Fault { component: component.clone(), fault: *fault });
            }
        }
    }

    /// Lets time pass, and checks the stored objects meanwhile.
    fn pass(&mut self, time: u64) -> Result<(), String> {
        let until = self.world.now() + time;
        while self.world.now() < until {
            self.world.run_until((self.world.now() + LOOK).min(until));
            let now = self.world.now();
            self.running.retain(|(job, _)| job.code().is_none());
            self.running.iter().filter(|(_, limit)| *limit <= now).for_each(|(job, _)| job.signal("INT"));
            self.checker.look(&self.world)?;
        }
        Ok(())
    }

    /// Adds the final state to the story.
    fn tell_of_the_end(&mut self) {
        let job = self
            .world
            .exec("kubectl get nodes; kubectl get pods -A -o wide; kubectl get events -A | tail -30", self.session);
        let limit = self.world.now() + PATIENCE;
        self.world.run_while(limit, &mut || job.code().is_none());
        self.story.push(String::from_utf8_lossy(&[job.stdout(), job.stderr()].concat()).into_owned());
    }

    /// Removes all faults. Everything that the learner requested stays.
    fn mend(&mut self, plan: &Plan) -> Result<(), String> {
        plan.mending().iter().for_each(|act| self.act(act));
        self.pass(PATIENCE + 5 * SECOND)
    }

    /// The number of seconds until everything that was requested exists.
    fn rest(&mut self) -> Result<u64, String> {
        let began = self.world.now();
        loop {
            let Err(missing) = rest::reached(&self.world) else { return Ok((self.world.now() - began) / SECOND) };
            if self.world.now() - began > REST_LIMIT {
                return Err(format!("the cluster does not come to rest: {missing}"));
            }
            self.pass(10 * SECOND)?;
        }
    }
}
