//! The folder of notes that belongs to a site, because a server shows it or a build has published it.
//!
//! `notes-folder` writes these files, and the site reads them. They are all below [`FOLDER`].

use super::intake::Kind;
use super::library::{folder_of, name_of};
use super::order::{self, Entry, MkDocs, is_index};
use super::{Library, title};
use fnv1a::Fnv32;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The beginning of the addresses of its pages and files, below the site's base.
pub const FOLDER: &str = "read/";
/// The file with the [`Hosted`] folder.
pub const TEXTS: &str = "read/texts.json";
/// The file with the [`Status`] of a served folder.
pub const STATUS: &str = "read/status.json";
/// The ending of a picture's file if that contains its `data:` address. An SVG file could run scripts in the site's
/// origin, so none is hosted as it is.
pub const WRAPPED: &str = ".txt";
/// The slug of the table of contents.
pub const CONTENTS: &str = "contents";
/// The name of the `<meta>` with the [`Entrance`].
pub const ENTRANCE: &str = "kubarium-folder";
/// The name of the `<meta>` in the copy of a note's page under another address. It has that address, a space, and the
/// note's own.
pub const ALIAS: &str = "kubarium-alias";

/// The most characters of a slug, without its hash.
const SLUG_MAX: usize = 70;

/// The folder, without the bytes of its pictures. All paths begin with its name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hosted {
    pub name: String,
    pub role: Role,
    /// It changes with any file.
    pub revision: String,
    pub texts: BTreeMap<String, String>,
    /// The address of each picture, below the site's base.
    pub pictures: BTreeMap<String, String>,
    /// See [`Hosted::order`].
    pub contents: Vec<Entry>,
}

/// How a folder has come to the site.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    /// The site opens on it, and follows its changes.
    Served,
    /// The site opens on it.
    #[default]
    Published,
    /// Its files are beside the lessons, in `content/notes`.
    BesideLessons,
}

/// What an open page asks the server, again and again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    pub revision: String,
    /// Why the latest change is not shown, as the end of a sentence.
    pub problem: Option<String>,
}

/// What the header of every page knows about the folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entrance {
    /// The address of its first page, below the site's base.
    pub href: String,
    /// The title that it gives the site, if any.
    pub title: Option<String>,
}

impl Entrance {
    /// The content of its `<meta>`.
    pub fn to_text(&self) -> String {
        self.title.as_ref().map_or_else(|| self.href.clone(), |title| format!("{} {title}", self.href))
    }

    pub fn from_text(text: &str) -> Self {
        match text.split_once(' ') {
            Some((href, title)) => Self { href: href.to_owned(), title: Some(title.to_owned()) },
            None => Self { href: text.to_owned(), title: None },
        }
    }
}

impl Hosted {
    pub fn library(&self) -> Library {
        self.unordered().with_contents([(self.name.clone(), self.contents.clone())].into())
    }

    fn unordered(&self) -> Library {
        Library::hosted(self.texts.keys().chain(self.pictures.keys()).cloned())
    }

    /// Gives it its table of contents. A page cannot find that itself, because the settings of MkDocs stay at home.
    pub fn order(&mut self, mkdocs: Option<MkDocs>) {
        let texts = |path: &str| self.texts.get(path).map(String::as_str);
        self.contents = order::of(&self.unordered(), &self.name, &texts, mkdocs);
    }

    /// The title of one of its notes.
    pub fn title_of(&self, path: &str) -> String {
        title(path, self.texts.get(path).map_or("", String::as_str))
    }

    /// The heading of its README or its index, or else its name.
    pub fn title(&self, library: &Library) -> String {
        let own = library.notes().iter().filter(|path| folder_of(path) == self.name && is_index(path));
        let mut headings = own.filter_map(|path| title::declared(path, self.texts.get(path)?));
        headings.find(|heading| !heading.eq_ignore_ascii_case("readme")).unwrap_or_else(|| self.name.clone())
    }

    /// The heading above the contents of one of its folders.
    pub fn folder_title(&self, path: &str) -> String {
        if path == self.name { "Contents" } else { name_of(path) }.to_owned()
    }

    /// The title of the browser's tab, for a page with this heading.
    pub fn document_title(&self, library: &Library, heading: &str) -> String {
        let site = self.entrance(library).title.unwrap_or_else(|| "Kubarium".to_owned());
        if heading == site { site } else { format!("{heading} · {site}") }
    }

    pub fn entrance(&self, library: &Library) -> Entrance {
        match library.notes().first().filter(|_| self.role != Role::BesideLessons) {
            Some(first) => Entrance { href: library.href(first, ""), title: Some(self.title(library)) },
            None => Entrance { href: library.href(&self.name, ""), title: None },
        }
    }
}

/// Gives each path a slug, which is made of its ASCII letters and digits. One that would lose other letters, or that an
/// earlier path has, ends with a hash of the path.
pub(super) fn slugs<'a>(paths: impl Iterator<Item = &'a String>) -> BTreeMap<String, String> {
    // The router takes `index` for the page of a folder.
    let mut taken = BTreeSet::from(["", "index", CONTENTS].map(str::to_owned));
    let mut slugs = BTreeMap::new();

    for path in paths {
        let Some((_, inside)) = path.split_once('/') else {
            slugs.insert(path.clone(), CONTENTS.to_owned());
            continue;
        };
        let is_note = Kind::of(name_of(path)) == Some(Kind::Note);
        let words = lesson::slugify(inside.rsplit_once('.').filter(|_| is_note).map_or(inside, |(stem, _)| stem));

        let mut slug = lesson::slugify(&words.chars().filter(char::is_ascii).take(SLUG_MAX).collect::<String>());
        if slug != words || taken.contains(&slug) {
            slug = lesson::slugify(&format!("{slug} {:08x}", Fnv32::of(inside.as_bytes())));
        }
        taken.insert(slug.clone());
        slugs.insert(path.clone(), slug);
    }
    slugs
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hosted(files: &[(&str, &str)]) -> Hosted {
        let texts = files.iter().map(|(path, text)| (format!("cka/{path}"), text.to_string())).collect();
        let mut hosted = Hosted { name: "cka".to_owned(), texts, ..Hosted::default() };
        hosted.order(None);
        hosted
    }

    #[test]
    fn each_page_has_its_own_address() {
        let paths = ["Week 1/Pods.md", "week-1.md", "pod.yaml", "index.md", "contents.md", "网络.md", "存储.md"];
        let library = hosted(&paths.map(|path| (path, ""))).library();

        assert_eq!(library.href("cka/Week 1/Pods.md", "über"), "read/week-1-pods#section-%C3%BCber");
        assert_eq!(library.href("cka/week-1.md", ""), "read/week-1");
        assert_eq!(library.href("cka/pod.yaml", ""), "read/pod-yaml");
        assert_eq!(library.href("cka", ""), "read/contents");
        assert_eq!(library.slugs().values().collect::<BTreeSet<_>>().len(), paths.len() + 2);
        assert!(library.slugs().values().all(|slug| slug.is_ascii() && slug != "index" && !slug.is_empty()));
    }

    #[test]
    fn a_site_opens_on_the_readme_under_its_heading() {
        let entrance = |files| {
            let folder = hosted(files);
            let entrance = folder.entrance(&folder.library());
            assert_eq!(Entrance::from_text(&entrance.to_text()), entrance);
            entrance.to_text()
        };
        assert_eq!(entrance(&[("1.md", "# One"), ("README.md", "# My CKA")]), "read/readme My CKA");
        assert_eq!(entrance(&[("10.md", "# Ten"), ("2.md", "# Two")]), "read/2 cka");
        let with_logo = "<p>\n  <img src=\"l.png\" width=\"40\">\n</p>\n\n---\n\n# My course";
        assert_eq!(entrance(&[("about.md", ""), ("index.md", with_logo)]), "read/index-0bb65096 My course");
    }
}
