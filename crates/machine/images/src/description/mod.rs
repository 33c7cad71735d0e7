//! Images that are described as data. `docs/images.md` has the format.

mod install;
mod parse;

pub(crate) use install::HELPERS;
pub use parse::{Mistake, SIZE_MAX, parse};

use container_api::{Missing, Traits};
use net::Peer;
use sorted::SortedMap;
use std::sync::OnceLock;

/// The names and texts of the files in `content/images`.
const FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/files.rs"));

/// The descriptions that come with Kubarium. A test checks that their files have no mistakes.
pub fn built_in() -> &'static [Description] {
    static ALL: OnceLock<Vec<Description>> = OnceLock::new();
    ALL.get_or_init(|| FILES.iter().flat_map(|(_, text)| parse(text)).flatten().collect())
}

/// The description of one or more images.
#[derive(Clone, Debug, Default)]
pub struct Description {
    /// Patterns for names without a tag.
    names: Vec<String>,
    /// Patterns for the tags that exist; `None` for all.
    tags: Option<Vec<String>>,
    from: Option<String>,
    /// The path of a Dockerfile with defaults, and the line that names it.
    pub dockerfile: Option<(String, usize)>,
    pub entrypoint: Vec<String>,
    pub command: Vec<String>,
    pub env: Vec<(String, String)>,
    pub workdir: String,
    pub traits: Traits,
    /// What the real image does and this one does not.
    pub notice: Option<String>,
    tools: Vec<String>,
    files: Vec<(String, String)>,
    needs: Vec<String>,
    pub(crate) log: String,
    script: Option<String>,
    /// Patterns for paths, each with its answer.
    pub(crate) routes: Vec<(Vec<String>, Route)>,
    /// Its lines in its file.
    text: String,
}

/// The answer to a request.
#[derive(Clone, Debug)]
pub(crate) enum Route {
    /// A status, and a body with variables.
    Response(u16, String),
    /// A shell script that prints the response.
    Handler(String),
}

/// Whether a text fits one of the patterns, each of which can have one `*`.
pub(crate) fn fits(patterns: &[String], text: &str) -> bool {
    patterns.iter().any(|pattern| match pattern.split_once('*') {
        Some((start, end)) => text.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
        None => pattern == text,
    })
}

/// The first description of an image, or why the descriptions rule the image out; `None` if none has its name.
pub fn find<'a>(all: impl Iterator<Item = &'a Description>, image: &str) -> Option<Result<&'a Description, Missing>> {
    let (name, tag) = (container_api::repository(image), container_api::tag(image));
    let mut named = all.filter(|one| fits(&one.names, &name)).peekable();
    let exists = |one: &Description| one.tags.as_ref().is_none_or(|tags| !tags.is_empty());
    if !exists(named.peek()?) {
        return Some(Err(Missing::Repository));
    }
    let has_tag = |one: &&Description| image.contains('@') || one.tags.as_ref().is_none_or(|tags| fits(tags, tag));
    Some(named.find(has_tag).ok_or(Missing::Tag))
}

impl Description {
    /// Whether its program is a shell script.
    pub fn has_script(&self) -> bool {
        self.script.is_some()
    }

    /// Whether it says what the image's program does.
    pub(crate) fn has_program(&self) -> bool {
        self.script.is_some()
            || !(self.routes.is_empty() && self.log.is_empty() && self.needs.is_empty())
            || self.traits != Traits::default()
    }

    /// The servers that the program uses with these variables.
    pub fn needs(&self, env: &SortedMap<String, String>) -> Vec<Peer> {
        let peer = |text: &String| {
            let variable =
                text.split_once('$').and_then(|(_, rest)| rest.trim_start_matches('{').split([':', '}', '/']).next());
            Peer::parse(&crate::dockerfile::expand(text, env), variable.unwrap_or("the image"))
        };
        self.needs.iter().filter_map(peer).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_built_in_files_have_no_mistakes() {
        for (name, text) in FILES {
            assert_eq!(parse(text).err(), None, "content/images/{name}");
        }
    }

    #[test]
    fn the_first_description_with_the_name_and_the_tag_applies() {
        let text = "image: a/web\ntags: 1\nworkdir: /one\nimage: docker.io/a/web\ntags: 2*\nworkdir: /two\nimage: a/*\ntags: none";
        let all = parse(text).expect("it is valid");
        let found = |image| find(all.iter(), image).map(|found| found.map(|one| one.workdir.as_str()));
        assert_eq!(found("docker.io/a/web:1"), Some(Ok("/one")));
        assert_eq!(found("a/web:2.1"), Some(Ok("/two")));
        assert_eq!(found("a/web"), Some(Err(Missing::Tag)));
        assert_eq!(found("a/wbe:1"), Some(Err(Missing::Repository)));
        assert_eq!(found("quay.io/a/web:1"), None);
    }
}
