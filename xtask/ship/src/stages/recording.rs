//! Records the stories of the front page in the simulation. `js/files/recording.js` plays them until the cluster is there.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use page::breakage::headless::{Connection, Headless, Moment, TICK};
use page::breakage::{Breakage, Caption, Director, Ending, FIRST_SEED, FRONT_STORIES, Theater};
use picture::still::{SHAPES, Still};
use protocol::{EtcdRelease, FromWorld, ToWorld};
use serde_json::{Value, json};

use super::trial::Worker;
use super::visits;
use xtask::postbuild::write;

/// How long a caption stands, and within how much of that time its pictures follow each other, in milliseconds.
const CAPTION_TIME: usize = 3_500;
const MOTION_TIME: usize = 2_000;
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
    as_json(&card.captions, &page.moments())
}

/// The distinct pictures from the world time of a caption to that of the next one, and at least one.
///
/// The world runs on while a caption is read, so the pictures at its wall time would give away the next step.
fn frames_of(caption: &Caption, next: Option<&Caption>, moments: &[Moment]) -> Vec<[String; SHAPES.len()]> {
    let later = moments.iter().filter(|moment| moment.at >= caption.at).enumerate();
    let own = later.take_while(|(index, moment)| *index == 0 || next.is_none_or(|next| moment.at < next.at));

    let draw = |(_, moment): (usize, &Moment)| {
        let still = Still { scene: &moment.scene, flow: moment.flow.as_ref(), highlighted: &caption.about };
        SHAPES.map(|shape| still.markup(shape))
    };
    let mut frames: Vec<_> = own.map(draw).collect();
    frames.dedup();
    frames
}

/// The captions and the pictures, with the times at which they appear.
fn as_json(captions: &[Caption], moments: &[Moment]) -> Result<Value> {
    let mut listed = Vec::new();
    let mut times = Vec::new();
    let mut frames = Vec::new();

    for (index, caption) in captions.iter().enumerate() {
        let at = index * CAPTION_TIME;
        let elapsed = if index == 0 { String::new() } else { caption.elapsed() };
        listed.push(json!({ "at": at, "title": caption.title, "text": caption.text, "elapsed": elapsed }));

        let own = frames_of(caption, captions.get(index + 1), moments);
        ensure!(!own.is_empty(), "the caption {:?} has no picture", caption.title);
        times.extend((0..own.len()).map(|number| at + number * MOTION_TIME / own.len()));
        frames.extend(own);
    }

    // By shape, because gzip only finds what repeats within 32 kB.
    let of_shape = |shape: usize| frames.iter().map(|frame| frame[shape].as_str()).collect::<Vec<_>>();
    let pictures: Vec<_> = (0..SHAPES.len()).map(of_shape).collect();
    Ok(json!({ "captions": listed, "frames": times, "pictures": pictures }))
}
