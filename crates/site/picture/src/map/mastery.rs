//! The map as a picture of progress: each component shows how well the learner knows it.

use super::{BOX_HEIGHT, Map, Node, Place, label, rectangle};
use crate::element::el;
use crate::insides::profile::profile;
use page::track::Standing;
use protocol::Program;
use protocol::decisions::Component;

/// The map as markup, in which each component links to its note. `base` is the site's base path.
pub fn markup(base: &str, standing: impl Fn(Component) -> Standing) -> String {
    let map = Map::new(None, &[]);
    let link = |place: Place| {
        let Some(component) = place.component() else { return map.shape(place).with("aria-hidden", "true") };
        let standing = standing(component);
        let name = format!("{}: {}", profile(component).short_name, standing.words());

        let link = el("a", "").with("href", &format!("{base}notes/{}", note_of(component))).with("aria-label", &name);
        link.kid(el("title", "").text(&name)).kid(part(place, component, standing).kids_after(mark(place, standing)))
    };
    map.svg(link).with("role", "group").with("aria-label", "What you know of each component").markup()
}

/// The slug of the note whose closing task lights a component up.
fn note_of(component: Component) -> &'static str {
    match component {
        Component::Etcd => "key-value-store",
        Component::Dns => "cluster-dns",
        Component::Program(Program::Runtime) => "container-runtime",
        Component::Program(program) => program.name(),
    }
}

fn part(place: Place, component: Component, standing: Standing) -> Node {
    let profile = profile(component);
    let frame @ (left, top, width) = place.frame();

    let class = format!("map-part {} {}", profile.family.class(), standing.class());
    let name = label("", left + width / 2, top + BOX_HEIGHT / 2, profile.short_name);
    el("g", &class).kid(rectangle("", frame, BOX_HEIGHT, 7)).kid(name).kids_after(place.icon())
}

/// A ring that is half full or has a tick, so that color is not the only sign.
fn mark(place: Place, standing: Standing) -> Option<Node> {
    let sign = match standing {
        Standing::New => return None,
        Standing::Seen => el("path", "half").with("d", "M0-5A5 5 0 0 0 0 5Z"),
        Standing::Done | Standing::Helped | Standing::Alone => el("path", "tick").with("d", "M-2.4 0-.6 1.9 2.4-1.7"),
    };

    let (left, top, width) = place.frame();
    let mark = el("g", "map-mark").with("transform", &format!("translate({} {})", left + width - 3, top + 1));
    Some(mark.kid(el("circle", "").with("r", "5")).kid(sign))
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocol::decisions::COMPONENTS;

    #[test]
    fn a_standing_has_words_and_a_shape_besides_its_color() {
        let standing = |component| match component {
            Component::Etcd => Standing::Alone,
            Component::Dns => Standing::Helped,
            Component::Program(Program::Kubelet) => Standing::Seen,
            Component::Program(_) => Standing::New,
        };
        let map = markup("/x/", standing);

        assert!(map.contains("href=\"/x/notes/key-value-store\" aria-label=\"etcd: done\""), "{map}");
        assert_eq!(["map-mark", "\"half\"", "\"tick\""].map(|class| map.matches(class).count()), [3, 1, 2]);
    }

    #[test]
    fn each_component_links_to_a_note_that_lights_it_up() {
        let content = lesson::folder::read("../../../content".as_ref()).unwrap();
        let items: Vec<_> = content.tracks.iter().flat_map(|(_, track)| content.outline(track).items).collect();

        for (component, name) in COMPONENTS {
            let id = format!("notes/{}", note_of(component));
            assert!(items.iter().any(|item| item.id == id && item.part == Some(component)), "{name}");
        }
    }
}
