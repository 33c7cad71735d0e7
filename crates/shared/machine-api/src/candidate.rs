//! Completion candidates that only the world knows, such as names of objects.

/// A placeholder for completion candidates: the objects of a kind, or the kinds.
///
/// Completion is synchronous, so a program cannot query the cluster. It returns this placeholder as a candidate's text,
/// and the world replaces it with names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Named<'a> {
    /// The kind as typed, such as `po`; empty for the list of kinds, and `pods/NAME` for the containers of a pod.
    pub kind: &'a str,
    /// The namespace; empty if none was given.
    pub namespace: &'a str,
    /// The text before the name in the same word: `deploy/`.
    pub lead: &'a str,
    /// The beginning of the name.
    pub begin: &'a str,
}

/// Marks a placeholder. No typed word begins with this character.
const MARK: char = '\u{1}';

impl<'a> Named<'a> {
    /// The kind for the containers in a node's runtime. The node's name takes the place of the namespace.
    pub const CRI_CONTAINERS: &'static str = "cri/containers";
    /// Likewise for its sandboxes.
    pub const CRI_SANDBOXES: &'static str = "cri/sandboxes";
    /// Likewise for its images.
    pub const CRI_IMAGES: &'static str = "cri/images";

    /// Encodes the placeholder as a candidate's text.
    pub fn text(&self) -> String {
        format!("{MARK}{}\t{}\t{}\t{}", self.kind, self.namespace, self.lead, self.begin)
    }

    /// Decodes a placeholder; `None` if the text is an ordinary candidate.
    pub fn read(text: &'a str) -> Option<Self> {
        let mut fields = text.strip_prefix(MARK)?.split('\t');
        let mut next = || fields.next().unwrap_or_default();
        Some(Self { kind: next(), namespace: next(), lead: next(), begin: next().trim_end() })
    }
}
