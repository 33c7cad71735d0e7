//! Elements as values.

use std::convert::Infallible;

/// The attribute of an element whose children are the segments of one key.
const SEGMENTED: &str = "data-segmented";
/// The most characters of a key, or of one of its segments, that every place has room for.
const SHORT_KEY_MAX: usize = 16;
const SEGMENT_MAX: usize = 24;

/// An element, with either text or children. `A` is what a press on its picture can ask for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Node<A = Infallible> {
    pub tag: &'static str,
    /// Identifies an element among its siblings. An element with a different key is a new one, with a focus of its own.
    pub key: u64,
    pub attributes: Vec<(&'static str, String)>,
    /// What a press on the element asks for, unless a descendant has an action of its own.
    pub action: Option<A>,
    pub text: String,
    pub kids: Vec<Self>,
}

impl<A> Default for Node<A> {
    fn default() -> Self {
        Self { tag: "", key: 0, attributes: Vec::new(), action: None, text: String::new(), kids: Vec::new() }
    }
}

/// Creates an element with a class, or without one if `class` is empty.
pub fn el<A>(tag: &'static str, class: &str) -> Node<A> {
    let node = Node { tag, ..Node::default() };
    if class.is_empty() { node } else { node.with("class", class) }
}

/// Creates a `<button>`.
pub fn button<A>(class: &str, action: A, text: &str) -> Node<A> {
    el("button", class).with("type", "button").on_press(action).text(text)
}

impl<A> Node<A> {
    pub fn with(mut self, name: &'static str, value: &str) -> Self {
        self.attributes.push((name, value.to_owned()));
        self
    }

    pub fn key(mut self, key: u64) -> Self {
        self.key = key;
        self
    }

    pub fn text(mut self, text: &str) -> Self {
        text.clone_into(&mut self.text);
        self
    }

    /// Sets a key or a path as the text, whose lines break after a slash. Browsers would break at a hyphen, or anywhere.
    pub fn path(self, path: &str) -> Self {
        if path.len() <= SHORT_KEY_MAX || !path.contains('/') || path.contains(' ') {
            return self.text(path);
        }
        let segment = |segment: &str| {
            el("span", if segment.len() > SEGMENT_MAX { "segment is-long" } else { "segment" }).text(segment)
        };
        // A browser would put spaces between the segments in the name of a button.
        let whole = if self.tag == "button" { self.with("aria-label", path) } else { self };
        whole.with(SEGMENTED, "").kids(path.split_inclusive('/').map(segment).collect())
    }

    pub fn kids(mut self, kids: Vec<Self>) -> Self {
        self.kids = kids;
        self
    }

    pub fn kid(mut self, kid: Self) -> Self {
        self.kids.push(kid);
        self
    }

    /// Adds an optional child.
    pub fn kids_after(mut self, kid: Option<Self>) -> Self {
        self.kids.extend(kid);
        self
    }

    pub fn on_press(mut self, action: A) -> Self {
        self.action = Some(action);
        self
    }

    /// Whether its children are the segments of one [path](Self::path).
    pub fn is_segmented(&self) -> bool {
        self.attributes.iter().any(|(name, _)| *name == SEGMENTED)
    }

    /// The text of the element and its descendants.
    pub fn words(&self) -> String {
        let kids: Vec<String> = self.kids.iter().map(Self::words).filter(|words| !words.is_empty()).collect();
        let separator = if self.is_segmented() { "" } else { " " };
        if self.kids.is_empty() { self.text.clone() } else { kids.join(separator) }
    }

    /// The element as HTML or SVG, in which its texts and attributes stay text.
    pub fn markup(&self) -> String {
        let escaped = |text: &str| text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;");
        let attribute = |(name, value): &(&str, String)| format!(" {name}=\"{}\"", escaped(value));

        let attributes: String = self.attributes.iter().map(attribute).collect();
        let kids: String = self.kids.iter().map(Self::markup).collect();
        format!("<{0}{attributes}>{1}{kids}</{0}>", self.tag, escaped(&self.text))
    }

    /// The same shapes and texts, which nobody can press or focus.
    pub fn inert<B>(self) -> Node<B> {
        let is_kept = |name: &str| !name.starts_with("aria-") && !matches!(name, "role" | "tabindex" | "id" | "type");
        let kids = self.kids.into_iter().filter(|kid| !matches!(kid.tag, "desc" | "title"));

        Node {
            tag: if self.tag == "button" { "span" } else { self.tag },
            key: self.key,
            attributes: self.attributes.into_iter().filter(|(name, _)| is_kept(name)).collect(),
            action: None,
            text: self.text,
            kids: kids.map(Self::inert).collect(),
        }
    }

    /// The actions of the element and its descendants, in the order of the document.
    pub fn actions(&self) -> Vec<&A> {
        self.action.iter().chain(self.kids.iter().flat_map(Self::actions)).collect()
    }
}

/// What a press asks for. `path` leads to the pressed element, with its index among its siblings on each level.
pub fn action_at<A>(mut nodes: &[Node<A>], path: impl IntoIterator<Item = usize>) -> Option<&A> {
    let mut action = None;
    for index in path {
        let node = nodes.get(index)?;
        action = node.action.as_ref().or(action);
        nodes = &node.kids;
    }
    action
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_key_has_a_segment_for_each_slash_and_reads_as_one_word() {
        let key: Node = el("code", "").path("/registry/namespaces/patio");
        let segments: Vec<&str> = key.kids.iter().map(|kid| kid.text.as_str()).collect();

        assert_eq!(segments, ["/", "registry/", "namespaces/", "patio"]);
        assert_eq!(key.words(), "/registry/namespaces/patio");
    }

    #[test]
    fn a_press_asks_for_the_nearest_action() {
        let group = el("g", "").on_press("group").kid(el("text", "")).kid(button("", "button", "OK"));
        let nodes = [el("path", ""), group];

        assert_eq!(action_at(&nodes, [0]), None);
        assert_eq!(action_at(&nodes, [1, 0]), Some(&"group"));
        assert_eq!(action_at(&nodes, [1, 1]), Some(&"button"));
        assert_eq!(action_at(&nodes, [1, 2]), None);
    }
}
