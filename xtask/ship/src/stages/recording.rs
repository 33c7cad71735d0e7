//! Records the stories of the front page in the simulation. `js/files/recording.js` plays them until the cluster is there.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use page::breakage::headless::{Connection, Headless, Moment, TICK};
use page::breakage::{Breakage, Caption, Director, Ending, FIRST_SEED, FRONT_STORIES, Theater};
use page::player::{Script, Step};
use picture::diagram::Planner;
use picture::still::{SHAPES, Still, ground};
use protocol::{EtcdRelease, FromWorld, ToWorld};
use serde_json::{Value, json};

use super::trial::Worker;
use super::visits;
use xtask::build::postbuild::write;

/// How long the world runs on after the last caption, in milliseconds.
const AFTERMATH: u64 = 1_000;

/// A worker as the world of a page. It keeps its first error, which cancels the story.
struct Trial<'a> {
    worker: &'a mut Worker,
    error: Option<anyhow::Error>,
}

impl Connection for Trial<'_> {
    fn send(&mut self, message: ToWorld) {
        self.error = self.error.take().or_else(|| self.worker.send(&message).err());
    }

    fn tick(&mut self) -> Option<Vec<FromWorld>> {
        if self.error.is_some() {
            return None;
        }
        self.worker.messages_within(TICK).map_err(|error| self.error = Some(error)).ok()
    }
}

/// Tells each story in the cluster of a new visitor, and writes its recording to the folder `out`.
pub(super) fn record_all(worker: &mut Worker, out: &Path) -> Result<()> {
    for (name, breakage) in FRONT_STORIES {
        let recording = record(worker, breakage).with_context(|| format!("recording the story {name}"))?;
        write(&out.join(format!("story-{name}.json")), &recording.to_string())?;
    }
    Ok(())
}

fn record(worker: &mut Worker, breakage: Breakage) -> Result<Value> {
    visits::open_front_page(worker, FIRST_SEED)?;
    let news = std::mem::take(&mut worker.seen.news);

    let page = &Headless::new(Trial { worker, error: None }, EtcdRelease::CURRENT);
    page.receive(news);
    page::store::memory::run(async {
        Director::new(page).run(Some(breakage)).await;
        for _ in 0..AFTERMATH / TICK {
            page.wait().await;
        }
    });

    if let Some(error) = page.world.borrow_mut().error.take() {
        return Err(error);
    }
    let card = page.card();
    ensure!(matches!(&card.ending, Ending::Told(end) if end.actor.is_some()), "it takes another turn: {card:#?}");
    as_json(&card.script(breakage), &card.captions, &page.moments())
}

/// The captions, and the picture of each for each shape of the pane.
fn as_json(script: &Script, captions: &[Caption], moments: &[Moment]) -> Result<Value> {
    let mut planners = SHAPES.map(|(class, size)| (class, Planner::new(ground(size))));
    let mut pictures = Vec::new();
    for caption in captions {
        let shown = moments.iter().rfind(|moment| caption.moment.is_none_or(|held_at| moment.at <= held_at));
        let moment = shown.with_context(|| format!("the caption {:?} has no picture", caption.title))?;

        let still = Still { scene: &moment.scene, flow: moment.flow.as_ref(), spotlight: &caption.spotlight() };
        pictures.push(planners.each_mut().map(|(class, planner)| still.markup_after(planner, class)));
    }

    let step = |step: &Step| {
        let time = step.reading_time();
        json!({ "title": step.title, "text": step.text, "remark": step.remark, "time": time })
    };
    let steps: Vec<Value> = script.steps.iter().map(step).collect();

    // By shape, because gzip only finds what repeats within 32 kB.
    let of_shape = |shape: usize| pictures.iter().map(|picture| picture[shape].as_str()).collect::<Vec<_>>();
    let pictures: Vec<_> = (0..SHAPES.len()).map(of_shape).collect();
    Ok(json!({ "title": script.title, "steps": steps, "pictures": pictures }))
}
