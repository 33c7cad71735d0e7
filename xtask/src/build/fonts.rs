//! The site's two typefaces. `style/fonts` has copies of their files, so that a build needs no Node. The packages that
//! they come from are pinned in `xtask/package.json`.

use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use fnv1a::Fnv64;

use crate::build::postbuild::read;
use crate::sh;

/// The names of the packages in the scope `@fontsource-variable`, which the copies have too.
const FAMILIES: [&str; 2] = ["instrument-sans", "jetbrains-mono"];

/// The name of the file with the licenses in the finished folder.
const LICENSES: &str = "FONT-LICENSES.txt";

fn copy_of(family: &str, extension: &str) -> PathBuf {
    sh::root().join(format!("style/fonts/{family}.{extension}"))
}

/// Writes the fonts that a stylesheet uses to `out`, each into a folder that is named after its content, and returns
/// the stylesheet with their addresses. These begin like the names of stylesheets, so they are cached in the same way.
pub fn publish(mut css: String, out: &Path) -> Result<String> {
    for family in FAMILIES {
        let address = format!("fonts/{family}.woff2");
        if !css.contains(&address) {
            continue;
        }

        let font = sh::files().read_binary_file(copy_of(family, "woff2"))?;
        let name = format!("style-{:016x}/{family}.woff2", Fnv64::of(&font));
        sh::files().write_file(out.join(&name), font)?;
        css = css.replace(&address, &name);
    }
    Ok(css)
}

/// Writes the licenses to `out`, because they have to accompany the fonts.
pub fn publish_licenses(out: &Path) -> Result<()> {
    Ok(sh::files().write_file(out.join(LICENSES), licenses()?)?)
}

/// The license of each font, under its package's name.
pub fn licenses() -> Result<String> {
    let license = |family| {
        let text = read(&copy_of(family, "txt"))?;
        Ok(format!("\n{}\n@fontsource-variable/{family}\n\n{text}", "=".repeat(80)))
    };
    FAMILIES.into_iter().map(license).collect()
}

/// Fails unless the copies are the files of the installed packages.
pub fn check_copies() -> Result<()> {
    for family in FAMILIES {
        let package = sh::root().join("xtask/node_modules/@fontsource-variable").join(family);
        let font = format!("files/{family}-latin-wght-normal.woff2");

        for (original, extension) in [(font.as_str(), "woff2"), ("LICENSE", "txt")] {
            let original = package.join(original);
            let copy = copy_of(family, extension);
            let is_same = sh::files().read_binary_file(&original)? == sh::files().read_binary_file(&copy)?;
            ensure!(is_same, "{} differs from its package: copy {} there", copy.display(), original.display());
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_font_of_the_tokens_is_published_under_a_relative_address() {
        let out = sh::files().create_temp_dir().unwrap();
        let tokens = read(&sh::root().join("style/tokens.css")).unwrap();

        let css = publish(tokens, out.path()).unwrap();

        let addresses: Vec<&str> = css.split("url(\"").skip(1).filter_map(|rest| rest.split('"').next()).collect();
        assert_eq!(addresses.len(), FAMILIES.len());
        for address in addresses {
            assert!(out.path().join(address).is_file(), "{address}");
            assert!(crate::build::offline::is_kept(Path::new(address)), "{address}");
        }
    }
}
