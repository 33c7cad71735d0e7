//! Elements as values.

/// The attribute with the word of [`Node::does`].
pub const DOES: &str = "data-do";

/// An element, with either text or children.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Node {
    pub tag: &'static str,
    /// Identifies an element among its siblings. An element with a different key is a new one, with a focus of its own.
    pub key: u64,
    pub attributes: Vec<(&'static str, String)>,
    pub text: String,
    pub kids: Vec<Node>,
}

/// Creates an element with a class, or without one if `class` is empty.
pub fn el(tag: &'static str, class: &str) -> Node {
    let node = Node { tag, ..Node::default() };
    if class.is_empty() { node } else { node.with("class", class) }
}

impl Node {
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

    pub fn kids(mut self, kids: Vec<Node>) -> Self {
        self.kids = kids;
        self
    }

    pub fn kid(mut self, kid: Node) -> Self {
        self.kids.push(kid);
        self
    }

    /// Adds an optional child.
    pub fn kids_after(mut self, kid: Option<Node>) -> Self {
        self.kids.extend(kid);
        self
    }

    /// Passes `word` to the painter's owner when the element is pressed (`paint::pressed`).
    pub fn does(self, word: &str) -> Self {
        self.with(DOES, word)
    }

    /// The text of the element and its descendants.
    pub fn words(&self) -> String {
        let kids: Vec<String> = self.kids.iter().map(Node::words).filter(|words| !words.is_empty()).collect();
        if self.kids.is_empty() { self.text.clone() } else { kids.join(" ") }
    }
}
