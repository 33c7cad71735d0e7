//! Compares what the run blocks of a note print with what its text says.

use super::fast_forward::FastForward;
use super::flow::{Effect, Event, Flow};
use super::transcript::{Entry, Transcript};
use super::trouble::{Cause, Outage, Repair, Trouble, quoted};
use crate::cluster::Cluster;
use crate::note::setup_of;
use crate::question::visible;
use crate::store::Browser;
use calendar::micros::SECOND;
use lesson::data::RunBlock;
use lesson::output::{AFTERMATH, BLOCK_LIMIT, fits, line_fits};
use protocol::{Frame, Setup};

/// After how long a running block is suspected to wait for a component that was down when it began.
const OUTAGE_TIMEOUT: u64 = 10 * SECOND;

/// A run block.
#[derive(Clone, Debug)]
pub struct Block {
    pub script: String,
    /// Without it, the commands only have to succeed.
    pub expected: Option<String>,
    pub clean_up: Option<String>,
    /// The new cluster in which it is proved to work.
    pub setup: Setup,
}

/// What has become of the latest run of a block in the open world.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum BlockState {
    #[default]
    Idle,
    Queued,
    Running,
    Repairing,
    Fits,
    Differs(Trouble),
}

/// What the page draws below a block.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BlockStatus {
    pub state: BlockState,
    /// What its latest run or clean-up has printed so far, as plain text; `None` before the first.
    pub output: Option<String>,
}

/// Asks for the repair that the block with this index offers, which also runs the block again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RepairBlock(pub usize);

#[derive(Clone, Default)]
struct Run {
    state: BlockState,
    output: Option<String>,
    /// When it began, and the outages at that time. The block itself may cause others on purpose.
    start: Option<(u64, Vec<Outage>)>,
    /// Since when it has been waiting for the prompt.
    queued_at: Option<u64>,
    /// When a repair runs the block again.
    retry_at: Option<u64>,
    was_repaired: bool,
}

/// The run blocks of a note. [`Cluster::run_block`] runs them.
pub struct Blocks {
    blocks: Vec<Block>,
    runs: Vec<Run>,
    transcript: Transcript,
    fast_forward: FastForward,
}

impl Flow for Blocks {
    type Request = RepairBlock;
    type Status = Vec<BlockStatus>;

    fn handle(&mut self, event: Event<'_, RepairBlock>, cluster: &Cluster<impl Browser>) -> Vec<Effect> {
        // The runs end with their world.
        if self.transcript.world != cluster.ready_world() {
            *self = Self::new(std::mem::take(&mut self.blocks), cluster);
        }

        match event {
            Event::Frame { frame, outages } => self.observe(cluster, frame, outages),
            Event::Asked(RepairBlock(index)) => self.repair(cluster, index),
            Event::Leave => Vec::from_iter(self.fast_forward.stop()),
            Event::WorldChanged | Event::Judged(_) | Event::Tips(_) | Event::Completed(_) => Vec::new(),
        }
    }

    fn status(&self, _: &Cluster<impl Browser>) -> Vec<BlockStatus> {
        self.runs.iter().map(|run| BlockStatus { state: run.state.clone(), output: run.output.clone() }).collect()
    }
}

impl Blocks {
    pub fn new(blocks: Vec<Block>, cluster: &Cluster<impl Browser>) -> Self {
        let runs = vec![Run::default(); blocks.len()];
        Self { blocks, runs, transcript: Transcript::new(cluster), fast_forward: FastForward::default() }
    }

    fn observe(&mut self, cluster: &Cluster<impl Browser>, frame: &Frame, outages: &[Outage]) -> Vec<Effect> {
        self.transcript.observe(cluster, frame);

        let mut effects = Vec::new();
        for (block, run) in self.blocks.iter().zip(&mut self.runs) {
            let is_its =
                |entry: &&Entry| entry.script == block.script || block.clean_up.as_ref() == Some(&entry.script);
            if let Some(entry) = self.transcript.entries.iter().rfind(is_its) {
                let lines: Vec<String> = entry.output.lines().map(|line| visible(line).collect()).collect();
                run.output = Some(lines.join("\n"));
            }

            if run.retry_at.take_if(|retry_at| frame.now >= *retry_at).is_some() {
                effects.push(Effect::RunBlock { script: block.script.clone(), clean_up: block.clean_up.clone() });
                run.state = BlockState::Idle;
                continue;
            }

            if cluster.is_queued(&block.script) {
                run.wait(cluster, frame.now, outages);
                continue;
            }

            // It has begun, or Ctrl-C has emptied the queue.
            if run.queued_at.take().is_some() && run.retry_at.is_none() {
                run.state = BlockState::Idle;
            }
            if let Some(entry) = self.transcript.entries.iter().rfind(|entry| entry.script == block.script) {
                run.follow(block, entry, cluster, frame.now, outages);
            }
        }

        // The verdict on these is final.
        self.transcript.entries.retain(|entry| !entry.has_ended(frame.now.saturating_sub(AFTERMATH)));
        effects.extend(self.fast_forward.set(frame, self.runs.iter().any(|run| run.retry_at.is_some())));
        effects
    }

    fn repair(&mut self, cluster: &Cluster<impl Browser>, index: usize) -> Vec<Effect> {
        let Some((block, run)) = self.blocks.get(index).zip(self.runs.get_mut(index)) else { return Vec::new() };
        let BlockState::Differs(trouble) = &run.state else { return Vec::new() };
        if trouble.repair == Repair::NewCluster {
            let run_again = Effect::RunBlock { script: block.script.clone(), clean_up: None };
            return vec![Effect::StartFresh(block.setup), run_again];
        }

        let remedies = trouble.remedies(cluster);
        run.retry_at = Some(self.transcript.now + trouble.recovery_time(cluster));
        run.was_repaired = true;
        run.state = BlockState::Repairing;
        self.transcript.entries.retain(|entry| entry.script != block.script);
        remedies
    }
}

impl Run {
    fn wait(&mut self, cluster: &Cluster<impl Browser>, now: u64, outages: &[Outage]) {
        if now <= *self.queued_at.get_or_insert(now) + BLOCK_LIMIT {
            self.state = BlockState::Queued;
            return;
        }

        let cause = if outages.is_empty() { Cause::Busy } else { Cause::Outages(outages.to_vec()) };
        let symptom = "These commands have not begun yet.".to_owned();
        self.state = BlockState::Differs(Trouble::new(symptom, cause, cluster.session(), self.was_repaired));
    }

    fn follow(&mut self, block: &Block, entry: &Entry, cluster: &Cluster<impl Browser>, now: u64, outages: &[Outage]) {
        self.start.take_if(|(started_at, _)| *started_at != entry.started_at);
        let (_, earlier_outages) = self.start.get_or_insert_with(|| (entry.started_at, outages.to_vec()));
        let timeout = if earlier_outages.is_empty() { BLOCK_LIMIT } else { OUTAGE_TIMEOUT };

        let symptom = if entry.has_ended(now) {
            let Some(symptom) = block.mismatch(entry) else {
                self.state = BlockState::Fits;
                self.was_repaired = false;
                return;
            };
            entry.has_ended(now.saturating_sub(AFTERMATH)).then_some(symptom)
        } else {
            (now > entry.started_at + timeout).then(|| "The commands have not ended yet.".to_owned())
        };

        let cause = match outages {
            [] if entry.has_hung() => Cause::Hung,
            [] if entry.is_interrupted => Cause::Interrupted,
            [] => Cause::OtherState,
            _ => Cause::Outages(outages.to_vec()),
        };
        self.state = match symptom {
            Some(symptom) => BlockState::Differs(Trouble::new(symptom, cause, cluster.session(), self.was_repaired)),
            None => BlockState::Running,
        };
    }
}

impl Block {
    /// The one for a block of a page.
    pub fn of(block: &RunBlock) -> Self {
        let RunBlock { script, expected, clean_up, world, .. } = block.clone();
        Self { script, expected, clean_up, setup: setup_of(world) }
    }

    /// A sentence on how a run differs from the text; `None` if it fits.
    fn mismatch(&self, entry: &Entry) -> Option<String> {
        let Some(expected) = &self.expected else {
            return entry.failure.as_ref().map(|command| format!("{} has failed.", quoted(command)));
        };
        if fits(expected, &entry.output, &line_fits) {
            return None;
        }

        let shown: Vec<&str> = expected.lines().map(str::trim_end).filter(|line| *line != "…").collect();
        let printed: Vec<&str> = entry.output.lines().map(str::trim_end).collect();
        let missing = shown.iter().find(|line| !printed.iter().any(|other| line_fits(line, other)));
        let extra = printed.iter().find(|line| !shown.iter().any(|other| line_fits(other, line)));

        // Many programs print their lines in no fixed order, such as the events of one second.
        if missing.or(extra).is_none() && shown.len() == printed.len() {
            return None;
        }

        Some(match (missing, extra) {
            (Some(line), _) => format!("The output lacks {}.", quoted(line)),
            (None, Some(line)) => format!("The output also has {}.", quoted(line)),
            (None, None) => "The lines of the output differ in number or order.".to_owned(),
        })
    }
}
