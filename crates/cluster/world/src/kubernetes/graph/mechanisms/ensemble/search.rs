//! Which objects match the selector of your latest `kubectl get`.

use super::Reader;
use kube_api::selector::Selector;
use protocol::mechanisms::{Item, Search};
use protocol::record::{LineVersion, RunRecord};

/// More than the shell remembers lines.
const LINES_MAX: usize = 128;

#[derive(Default)]
pub(super) struct Searches {
    seen: Vec<LineVersion>,
    /// `None` once `kubectl` has done anything else.
    listing: Option<Listing>,
}

struct Listing {
    kind: String,
    /// `None` for all.
    namespace: Option<String>,
    selector: String,
}

impl Searches {
    pub fn latest(&mut self, reader: &Reader, items: &[Item]) -> Option<Search> {
        let prepared_at = reader.world.history.as_ref()?.prepared_at;
        for line in reader.world.machine.line_records(&self.seen) {
            self.seen.retain(|seen| seen.line != line.version.line);
            self.seen.insert(0, line.version);
            self.seen.truncate(LINES_MAX);

            // Only a client of Kubernetes has a namespace.
            let run = line.runs.iter().rfind(|run| !run.namespace.is_empty());
            if let Some(run) = run.filter(|_| line.started_at >= prepared_at) {
                self.listing = listing(run);
            }
        }

        let listing = self.listing.as_ref().filter(|_| reader.world.cluster.past.is_none())?;
        let selector = Selector::parse(&listing.selector, "").ok()?;
        let mut candidates = Vec::new();
        for (index, Item { subject, .. }) in items.iter().enumerate().filter(|(_, it)| it.subject.kind == listing.kind)
        {
            let is_there = listing.namespace.as_ref().is_none_or(|namespace| *namespace == subject.namespace);
            if is_there || subject.namespace.is_empty() {
                let stored = reader.stock.get(&subject.kind, &subject.namespace, &subject.name);
                candidates.extend(stored.map(|stored| (index, selector.matches(&stored.object))));
            }
        }
        (!candidates.is_empty()).then(|| Search { selector: listing.selector.clone(), candidates })
    }
}

fn listing(run: &RunRecord) -> Option<Listing> {
    let words = || run.words.iter().map(String::as_str);
    let after = |wanted: &str| words().skip_while(|word| *word != wanted).nth(1);
    let attached = || words().find_map(|word| ["--selector=", "-l=", "-l"].iter().find_map(|it| word.strip_prefix(it)));

    let selector = after("-l").or_else(|| after("--selector")).or_else(attached)?;
    let name = after("get").filter(|_| run.exit_code == Some(0))?;
    let resource = kube_api::built_in()
        .into_iter()
        .find(|it| *it.plural == *name || it.singular == name || it.short_names.iter().any(|short| **short == *name))?;

    let is_everywhere = words().any(|word| matches!(word, "-A" | "--all-namespaces"));
    let namespace = (!is_everywhere).then(|| run.namespace.clone());
    Some(Listing { kind: resource.kind.to_string(), namespace, selector: selector.to_owned() })
}
