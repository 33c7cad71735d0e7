//! Splits modules into parts at `#[wasm_split]`. A script loads the parts when they are first needed.

use std::path::Path;

use anyhow::{Result, anyhow, bail};
use wasm_split_cli_support::{Options, transform};

use xtask::build::modules::parts_script;
use xtask::build::postbuild::{read, write};
use xtask::sh;

use crate::gather;

/// The template of the scripts that load parts, without the text that depends on module and build.
const TEXT: &str = "js/fetch-parts.js";
/// The template's name for the script of the module.
const MODULE: &str = "./module.js";

/// A part with its files, without the extension `.wasm`. The last file has the name of the part.
pub struct Part {
    pub name: String,
    pub files: Vec<String>,
}

/// Parts that contain code they share with others, which load after them; smaller groups first.
pub type Hosts = &'static [(&'static str, &'static [&'static str])];

/// Where the code goes that several parts share.
#[derive(Clone, Copy)]
pub enum Sharing {
    /// Into the part that the others load after.
    Hosted(Hosts),
    /// Into one file for each part, in the order in which visitors need the parts.
    Bundled(&'static [&'static str]),
}

/// Splits `linked`, the linker's output for the module `name` with its relocations, which show the dependencies. Writes
/// the rest to `main`, and the parts with the script that loads them to `out`.
pub fn cut(name: &str, linked: &Path, main: &Path, out: &Path, sharing: Sharing) -> Result<()> {
    let folder = main.parent().unwrap_or(out);
    let input = sh::files().read_binary_file(linked)?;
    let link = format!("./{}", parts_script(name));
    let mut options = Options::new(&input);
    (options.output_dir, options.main_out_path, options.link_name) = (folder, main, &link);
    let cut =
        transform(options).map_err(|error| anyhow!("{} cannot be cut into parts: {error:?}", linked.display()))?;
    let mut parts: Vec<Part> = cut.prefetch_map.into_iter().map(|(name, files)| Part { name, files }).collect();
    parts.sort_by(|one, other| one.name.cmp(&other.name));
    if parts.is_empty() {
        bail!("{} has no parts", linked.display());
    }
    match sharing {
        Sharing::Hosted(hosts) => {
            hosts.iter().try_for_each(|(host, guests)| gather::gather(&mut parts, host, guests, folder))?;
        }
        Sharing::Bundled(order) => gather::bundle(&mut parts, order, folder)?,
    }
    let text = read(&sh::root().join(TEXT))?;
    write(&out.join(parts_script(name)), &script(name, &text, &parts))?;
    for file in parts.iter().flat_map(|part| &part.files) {
        let (from, to) = (folder.join(format!("{file}.wasm")), out.join(file_name(name, file)));
        sh::files().copy_file(&from, to)?;
    }
    Ok(())
}

/// The name of a part's file beside the module.
fn file_name(module: &str, file: &str) -> String {
    format!("{module}_{}.wasm", file.trim_start_matches("split_"))
}

fn script(module: &str, text: &str, parts: &[Part]) -> String {
    let mut script = String::from("const parts = {\n");
    for Part { name: part, files } in parts {
        let files: Vec<String> = files.iter().map(|file| format!("'{}'", file_name(module, file))).collect();
        script.push_str(&format!("  {part}: [{}],\n", files.join(", ")));
    }
    script.push_str("};\n");
    script.push_str(&text.replace(MODULE, &format!("./{module}.js")));
    for Part { name: part, .. } in parts {
        script.push_str(&format!("export const __wasm_split_load_{part} = loader('{part}');\n"));
    }
    script
}

#[cfg(test)]
mod tests {
    use super::{Part, script};

    #[test]
    fn the_script_lists_files_and_exports_a_loader_for_each_part() {
        let files = |files: &[&str]| files.iter().map(|file| file.to_string()).collect();
        let parts = [Part { name: "tools".into(), files: files(&["chunk_3", "split_tools"]) }];
        let expected = "const parts = {\n  tools: ['site_chunk_3.wasm', 'site_tools.wasm'],\n};\n\
                        // of ./site.js\nexport const __wasm_split_load_tools = loader('tools');\n";
        assert_eq!(script("site", "// of ./module.js\n", &parts), expected);
    }
}
