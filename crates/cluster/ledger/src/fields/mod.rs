//! The marks for the fields of the API, by type. The fields inside one that is not simulated need no marks.

mod control;
mod devices;
mod pods;
mod workloads;

use crate::Marks;

/// The marks of all types.
pub fn fields() -> impl Iterator<Item = &'static Marks> {
    pods::TYPES.iter().chain(workloads::TYPES).chain(devices::TYPES).chain(control::TYPES)
}

/// Whether a field needs no mark: the API server handles the metadata of all kinds, and components write the status.
pub(crate) fn is_common(field: &str) -> bool {
    matches!(field, "apiVersion" | "kind" | "metadata" | "status")
}

#[cfg(test)]
mod tests {
    use kube_api::schema::types;

    use super::{fields, is_common};
    use crate::Mark;
    use crate::objects::marks_of;

    fn unmarked(name: &'static str, seen: &mut Vec<&'static str>, found: &mut Vec<String>) {
        let Some(known) = types().get(name).filter(|_| !seen.contains(&name)) else { return };
        seen.push(name);
        for field in known.fields.iter().filter(|field| !is_common(field.name())) {
            match marks_of(name).map_or(Mark::Unmarked, |marks| marks.of(field.name())) {
                Mark::Unmarked => found.push(format!("{name}.{}", field.name())),
                Mark::Simulated => unmarked(field.kind().trim_start_matches(['[', '{']), seen, found),
                Mark::Inert | Mark::Gap(_) => {}
            }
        }
    }

    #[test]
    fn every_field_of_every_served_kind_has_a_mark() {
        let (mut seen, mut found) = (Vec::new(), Vec::new());
        for resource in kube_api::built_in() {
            types()
                .name_of(&resource.group, &resource.kind)
                .into_iter()
                .for_each(|name| unmarked(name, &mut seen, &mut found));
        }
        assert!(seen.len() > 150, "only {} types", seen.len());
        assert_eq!(found, [""; 0]);
    }

    #[test]
    fn every_mark_belongs_to_a_field() {
        for marks in fields() {
            let subject = if marks.subject == "Container" { "EphemeralContainer" } else { marks.subject };
            let known = types().get(subject).unwrap_or_else(|| panic!("there is no type {subject}"));
            let lists = [marks.simulated, marks.inert].into_iter().chain(marks.gaps.iter().map(|gap| gap.names));
            for name in lists.flat_map(str::split_whitespace) {
                assert!(known.field(name).is_some(), "{subject} has no field {name}");
            }
        }
    }
}
