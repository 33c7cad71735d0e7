//! Puts the pictures of scenes, which a release build has drawn, into the pages.

use crate::build::postbuild::{read, write};
use crate::build::{cache, site};
use crate::sh;
use anyhow::Result;
use lesson::scene::STILL;
use std::path::{Path, PathBuf};

/// The cache with a file for each scene.
pub fn folder() -> PathBuf {
    sh::target_dir().join("modules/stills")
}

/// The name of the file for a marker.
pub fn file_name(marker: &str) -> String {
    format!("{}.html", marker.trim_start_matches(STILL).trim_end_matches("-->"))
}

/// Replaces the markers in the pages of a folder.
///
/// # Errors
/// If a scene has no picture.
pub fn insert(pages: &Path) -> Result<()> {
    for file in site::files(pages)?.into_iter().map(|file| pages.join(file)) {
        let mut page = read(&file)?;
        while let Some(start) = page.find(STILL) {
            let end = page[start..].find('>').map_or(page.len(), |length| start + length + 1);
            let picture = read(&cache::files(&folder()).join(file_name(&page[start..end])))?;
            page.replace_range(start..end, &picture);
        }
        write(&file, &page)?;
    }
    Ok(())
}

/// A page with scenes needs the styles for later at once, because its pictures show before any code.
pub fn with_styles(page: String) -> String {
    if page.contains("class=\"scene-box\"") { page.replacen(" media=\"not all\"", "", 1) } else { page }
}
