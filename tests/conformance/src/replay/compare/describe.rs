//! Compares `kubectl describe` for every kind. The real kubectl reads the objects from `kubarium up`, and ours from a
//! replay of that session, so both see the same objects.

use std::num::NonZeroUsize;

use driver::{Driver, KubernetesSupport};
use protocol::{ClockControl, ToWorld};
use world::World;

use super::generated::Tool;
use super::{Options, mask};
use crate::replay::console::Plan;
use crate::replay::score::Score;
use crate::replay::{Result, read, score_all};
use crate::simulated;

/// The custom kind in comparisons/objects.sh.
const CUSTOM_KIND: &str = "lamps.example.com";
/// What separates two objects in the output.
const SEPARATOR: &str = "\n\n\nName:";

pub fn compare(options: &Options) -> Result<Score> {
    score_all(&["describe"], NonZeroUsize::MIN, ToString::to_string, |_| compare_kinds(options))
}

fn compare_kinds(options: &Options) -> Result<Score> {
    let mut world = simulated::kubernetes();
    let session = world.log_in();
    let kinds = simulated::run(&mut world, session, "kubectl api-resources --verbs=list -o name");
    // Events change between the two runs. Other kinds show theirs.
    let kinds = kinds.lines().chain([CUSTOM_KIND]).filter(|kind| !kind.starts_with("events") && options.selects(kind));
    let lines: Vec<String> = kinds.map(|kind| format!("kubectl describe {kind} -A --show-events")).collect();

    let script = read("comparisons/objects.sh")? + &read("scripts/up.sh")?;
    let mut outputs = options.sandbox.run(&Plan { script, sections: vec![lines.clone()] })?.concat();
    let mut world = replayed(&outputs.pop().ok_or("the sandbox returned no session")?)?;
    let session = world.log_in();

    let mut score = Score::default();
    for (line, real) in lines.iter().zip(outputs) {
        let ours = simulated::run(&mut world, session, line);
        let [ours, real] = [ours, real].map(|output| sort_limits(&mask::masked(Tool::Kubectl, line, &output)));
        if ours.matches(SEPARATOR).count() != real.matches(SEPARATOR).count() {
            score.count(line, &ours, &real);
            continue;
        }

        for (ours, real) in ours.split(SEPARATOR).zip(real.split(SEPARATOR)) {
            let name = real.lines().next().unwrap_or_default().trim_start_matches("Name:").trim();
            score.count(&format!("{line} # {name}"), ours, real);
        }
    }
    Ok(score)
}

/// Sorts the rows of a LimitRange, which the real kubectl prints in any order.
fn sort_limits(text: &str) -> String {
    let mut lines: Vec<&str> = text.split_inclusive('\n').collect();
    let is_row = |line: &&str| line.trim_start().starts_with("Container  ");

    lines.chunk_by_mut(|one, next| is_row(one) && is_row(next)).for_each(<[&str]>::sort_unstable);
    lines.concat()
}

/// The world at the end of a saved session.
fn replayed(session: &str) -> Result<World> {
    let mut sent = Vec::new();
    let session = page::session::from_text(session)?;
    let mut driver = Driver::open(session, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut sent);

    driver.handle(ToWorld::Clock(ClockControl::Pause), &mut sent);
    while !driver.is_ready() {
        driver.pump(0, &mut || true, &mut sent);
    }
    Ok(driver.world().fork())
}
