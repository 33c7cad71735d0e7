//! The annotations `limit-rps` and `limit-rpm`: a leaky bucket for each client (nginx: `limit_req` with `nodelay`).

use super::annotations::Notes;
use sorted::SortedMap;
use std::cell::RefCell;

/// For each zone and client, the time in microseconds at which its bucket is empty.
#[derive(Clone, Default)]
pub(super) struct Limits(RefCell<SortedMap<(String, String), u64>>);

impl Limits {
    /// Counts a request. Returns the message for the log if it is over a limit.
    pub(super) fn refusal(&self, notes: &Notes, client: &str, now: u64) -> Option<String> {
        let number = |name: &str| notes.get(name)?.parse::<u32>().ok().filter(|number| *number > 0).map(u64::from);
        let (ingress, mut buckets) = (notes.ingress?, self.0.borrow_mut());
        buckets.retain(|_, empty_at| *empty_at > now);
        [("rps", 1_000_000), ("rpm", 60_000_000)].into_iter().find_map(|(unit, period)| {
            let interval = (period / number(&format!("limit-{unit}"))?).max(1);
            let zone = format!("{}_{}_{}_{unit}", ingress.namespace(), ingress.name(), ingress.uid());
            let empty_at = buckets.entry((zone.clone(), client.to_owned())).or_insert_with(|| now);
            if *empty_at - now > period * number("limit-burst-multiplier").unwrap_or(5) {
                let excess = (*empty_at - now).saturating_mul(1_000) / interval;
                return Some(format!(
                    "limiting requests, excess: {}.{:03} by zone \"{zone}\"",
                    excess / 1_000,
                    excess % 1_000
                ));
            }
            *empty_at += interval;
            None
        })
    }
}
