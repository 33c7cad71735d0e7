//! Formats the rules of roles for `describe` and `auth can-i --list` (`k8s.io/kubectl/pkg/util/rbac`).

use json::Value;

/// A rule for one resource, one name and all verbs.
#[derive(Clone, PartialEq)]
struct Rule {
    verbs: Vec<String>,
    groups: Vec<String>,
    resources: Vec<String>,
    names: Vec<String>,
    urls: Vec<String>,
}

impl Rule {
    /// The sort key of upstream, which is Go's text of the type.
    fn sort_key(&self) -> String {
        let list = |all: &[String]| all.join(" ");
        format!(
            "Verbs:[{}],APIGroups:[{}],Resources:[{}],ResourceNames:[{}],NonResourceURLs:[{}]",
            list(&self.verbs),
            list(&self.groups),
            list(&self.resources),
            list(&self.names),
            list(&self.urls)
        )
    }

    fn is_about_the_same(&self, other: &Self) -> bool {
        self.urls.is_empty()
            && other.urls.is_empty()
            && self.groups == other.groups
            && self.resources == other.resources
            && self.names == other.names
    }

    fn title(&self) -> String {
        let Some(resource) = self.resources.first() else { return String::new() };
        let group = self.groups.first().map(String::as_str).unwrap_or_default();
        let (plural, part) = resource.split_once('/').map_or((resource.as_str(), ""), |(plural, part)| (plural, part));
        let mut title = plural.to_owned();
        if !group.is_empty() {
            title = format!("{title}.{group}");
        }
        if part.is_empty() { title } else { format!("{title}/{part}") }
    }
}

/// A row for each resource and URL: resource, non-resource URLs, resource names and verbs.
pub fn rows(rules: &[Value]) -> Vec<Vec<String>> {
    let mut all: Vec<Rule> = Vec::new();
    for rule in rules.iter().flat_map(broken_down) {
        match all.iter_mut().find(|known| known.is_about_the_same(&rule)) {
            Some(known) => {
                let new: Vec<String> = rule.verbs.into_iter().filter(|verb| !known.verbs.contains(verb)).collect();
                known.verbs.extend(new);
            }
            None => all.push(rule),
        }
    }
    all.sort_by_key(Rule::sort_key);
    let list = |all: &[String]| format!("[{}]", all.join(" "));
    all.iter().map(|rule| vec![rule.title(), list(&rule.urls), list(&rule.names), list(&rule.verbs)]).collect()
}

/// The parts of the `wanted` rules that the `owned` ones do not cover, each for one verb and resource.
pub fn uncovered(owned: &[Value], wanted: &[Value]) -> Vec<Value> {
    let parts = wanted.iter().flat_map(broken_down).map(|Rule { verbs, groups, resources, names, urls }| {
        json::json!({
            "verbs": verbs, "apiGroups": groups, "resources": resources, "resourceNames": names, "nonResourceURLs": urls,
        })
    });
    parts.filter(|part| !kube_api::rbac::covers(owned, part)).collect()
}

fn broken_down(rule: &Value) -> Vec<Rule> {
    let texts = |field: &str| -> Vec<String> { rule[field].texts().map(str::to_owned).collect() };
    let (verbs, names) = (texts("verbs"), texts("resourceNames"));
    let names = if names.is_empty() { vec![None] } else { names.into_iter().map(Some).collect() };
    let mut all = Vec::new();
    for group in texts("apiGroups") {
        for resource in texts("resources") {
            for verb in &verbs {
                all.extend(names.iter().map(|name| Rule {
                    verbs: vec![verb.clone()],
                    groups: vec![group.clone()],
                    resources: vec![resource.clone()],
                    names: name.iter().cloned().collect(),
                    urls: Vec::new(),
                }));
            }
        }
    }
    for url in texts("nonResourceURLs") {
        all.extend(verbs.iter().map(|verb| Rule {
            verbs: vec![verb.clone()],
            groups: Vec::new(),
            resources: Vec::new(),
            names: Vec::new(),
            urls: vec![url.clone()],
        }));
    }
    all
}
