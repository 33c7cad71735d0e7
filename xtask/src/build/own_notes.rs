//! Adds somebody's own Markdown to a site: the folder of `--notes`, or else the files in `content/notes` that are not
//! lessons.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::Result;
use lesson::folder::Content;
use notes_folder::{Edition, Error, Folder, Role};

use crate::build::postbuild::{read, write};
use crate::build::{page, site, sitemap};
use crate::sh;

/// Reads the folder of `--notes`, and lists what it is going to publish.
///
/// # Errors
/// If the folder has no notes, cannot be read, or exceeds a limit.
pub fn read_folder(path: &Path) -> Result<Edition> {
    let edition = Folder::open(path, Role::Published)?.read()?;
    println!("The site gets these files:");
    for path in edition.paths() {
        println!("  {}", path.escape_debug());
    }
    if beside_lessons()?.is_some() {
        println!("They take the place of your own files in content/notes.");
    }
    print_warnings(&edition);
    Ok(edition)
}

fn print_warnings(edition: &Edition) {
    for warning in edition.warnings() {
        println!("{warning}");
    }
}

/// The Markdown in `content/notes` that is not a lesson; `None` if there is none.
fn beside_lessons() -> Result<Option<Edition>> {
    let content = sh::root().join("content");
    let folder = Folder::open(&content.join("notes"), Role::BesideLessons)?;
    match folder.without(lesson::folder::lessons(&content)).read() {
        Err(Error::NoNotes(_)) => Ok(None),
        edition => Ok(Some(edition?)),
    }
}

/// Adds the notes to the site in `out`, which has all its other pages.
pub fn add(folder: Option<&Edition>, content: &Content, out: &Path, base: &str) -> Result<()> {
    if let Some(edition) = folder {
        return publish(edition, out, base);
    }
    let Some(edition) = beside_lessons()? else { return Ok(()) };

    print_warnings(&edition);
    publish(&edition, out, base)?;
    let lessons = content.notes.iter().map(|(_, note)| note.slug.clone()).collect();
    for (path, slug) in former_slugs(edition.paths(), lessons) {
        edition.publish_at(out, path, &format!("notes/{slug}"))?;
    }
    Ok(())
}

fn publish(edition: &Edition, out: &Path, base: &str) -> Result<()> {
    for file in site::files(out)? {
        // `content` only has fragments.
        if file.extension().is_some_and(|ending| ending == "html") && !file.starts_with("content") {
            let file = out.join(file);
            write(&file, &edition.mark(&read(&file)?))?;
        }
    }
    edition.publish(out)?;

    match page::public_address(base) {
        Some(site) => sitemap::extend(out, &site, &edition.addresses()),
        None => Ok(()),
    }
}

/// The slug that release 0.11 has given each note, such as `own-week-2`. `paths` are sorted, and `taken` are the
/// slugs of the lessons.
fn former_slugs(paths: Vec<&str>, mut taken: BTreeSet<String>) -> Vec<(&str, String)> {
    let mut all = Vec::new();
    for (number, path) in (1..).zip(paths.into_iter().filter(|path| path.ends_with(".md"))) {
        let name: String =
            lesson::slug_from_path(path).chars().map(|c| if c.is_ascii() { c } else { ' ' }).take(60).collect();
        let mut slug = lesson::slugify(&format!("own {name}"));
        while !taken.insert(slug.clone()) {
            slug = format!("{slug}-{number}");
        }
        all.push((path, slug));
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notes_keep_the_addresses_of_the_earlier_reader() {
        let paths = vec!["notes/a/image.md", "notes/a/pod.yaml", "notes/b/image.md", "notes/c/My Week_2.md"];
        let slugs = former_slugs(paths, ["own-image".to_owned()].into());
        assert_eq!(Vec::from_iter(slugs.iter().map(|(_, slug)| slug)), ["own-image-1", "own-image-2", "own-my-week-2"]);
    }
}
