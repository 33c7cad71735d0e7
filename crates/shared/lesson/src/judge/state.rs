//! The part of a cluster that a drill is about, and the differences between two of its states.

/// What the view of a drill prints: a line for each item, with tabs between its name and its facts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct State(Vec<(String, Vec<String>)>);

/// How an item or a fact differs from an earlier state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    Same,
    Added,
    Removed,
    /// Some facts of an item differ.
    Modified,
}

/// A key, a member or an object in either of two states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item<'a> {
    pub name: &'a str,
    pub change: Change,
    pub facts: Vec<(&'a str, Change)>,
}

impl State {
    pub(crate) fn read(text: &str) -> Self {
        let item = |line: &str| {
            let mut cells = line.split('\t').filter(|cell| !cell.is_empty()).map(str::to_owned);
            Some((cells.next()?, cells.collect()))
        };
        Self(text.lines().filter_map(item).collect())
    }

    /// The items of both states, with the new ones last. The order of items and facts is no difference.
    pub fn since<'a>(&'a self, earlier: &'a Self) -> Vec<Item<'a>> {
        let whole = |(name, facts): &'a (String, Vec<String>), change| Item {
            name,
            change,
            facts: facts.iter().map(|fact| (fact.as_str(), Change::Same)).collect(),
        };
        let (mut items, mut left): (_, Vec<_>) = (Vec::new(), self.0.iter().collect());
        for item @ (name, old) in &earlier.0 {
            let Some(at) = left.iter().position(|(other, _)| other == name) else {
                items.push(whole(item, Change::Removed));
                continue;
            };
            let (_, new) = left.remove(at);
            let only = |of: &'a [String], other: &'a [String], change| {
                of.iter().filter(move |fact| !other.contains(fact)).map(move |fact| (fact.as_str(), change))
            };
            let changed: Vec<_> = only(old, new, Change::Removed).chain(only(new, old, Change::Added)).collect();
            let change = if changed.is_empty() { Change::Same } else { Change::Modified };
            let same = new.iter().filter(|fact| old.contains(fact)).map(|fact| (fact.as_str(), Change::Same));
            items.push(Item { name, change, facts: same.chain(changed).collect() });
        }
        items.extend(left.into_iter().map(|item| whole(item, Change::Added)));
        items
    }

    /// A sentence about the first difference from the desired state, if there is one.
    pub fn deviation(&self, desired: &Self) -> Option<String> {
        let Item { name, change, facts } = self.since(desired).into_iter().find(|item| item.change != Change::Same)?;
        let those =
            |change| facts.iter().filter(|fact| fact.1 == change).map(|fact| fact.0).collect::<Vec<_>>().join("`, `");
        Some(match (change, those(Change::Added).as_str(), those(Change::Removed).as_str()) {
            (Change::Added, ..) => format!("`{name}` should not exist."),
            (Change::Removed, ..) => format!("`{name}` should exist, but it does not."),
            (_, "", lacks) => format!("`{name}` should have `{lacks}`."),
            (_, has, "") => format!("`{name}` should not have `{has}`."),
            (_, has, lacks) => format!("`{name}` has `{has}` instead of `{lacks}`."),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::State;

    #[test]
    fn a_deviation_names_the_item_and_its_facts() {
        for (found, expected) in [
            ("b\na\t2\t1", None),
            ("a\t1\t2", Some("`b` should exist, but it does not.")),
            ("a\t1\t2\nb\nb", Some("`b` should not exist.")),
            ("a\t1\nb", Some("`a` should have `2`.")),
            ("a\t1\t2\nb\t3", Some("`b` should not have `3`.")),
            ("a\t1\t3\nb", Some("`a` has `3` instead of `2`.")),
        ] {
            assert_eq!(State::read(found).deviation(&State::read("a\t1\t2\nb")).as_deref(), expected);
        }
    }
}
