//! Real inputs: content files and recorded cases.

use std::fs;
use std::path::{Path, PathBuf};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use json::Value;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// All files below a folder of the project, in order.
///
/// # Panics
/// If the folder cannot be read: it is part of the project, and there would be no inputs without it.
fn files(folder: &str) -> Vec<Vec<u8>> {
    let mut found = Vec::new();
    let mut waiting = vec![root().join(folder)];
    while let Some(path) = waiting.pop() {
        if path.is_dir() {
            waiting.extend(sample::entries(&path));
        } else {
            found.push(path);
        }
    }
    found.sort();
    found.iter().map(|path| fs::read(path).expect("a file of the project")).collect()
}

/// The pages of the content folder.
pub fn pages() -> Vec<Vec<u8>> {
    files("content")
}

/// The descriptions of images.
pub fn images() -> Vec<Vec<u8>> {
    files("content/images")
}

fn cases(tool: &str) -> Vec<Value> {
    let folder = format!("tests/conformance/recordings/{tool}");
    files(&folder).iter().filter_map(|text| json::from_slice(text).ok()).collect()
}

/// The commands in the recorded cases of a tool.
pub fn commands(tool: &str) -> Vec<Vec<u8>> {
    let cases = cases(tool);
    let steps = cases.iter().filter_map(|case| case["steps"].as_array()).flatten();
    steps.filter_map(|step| Some(step["cmd"].as_str()?.as_bytes().to_vec())).collect()
}

/// The shell blocks in the pages.
pub fn blocks() -> Vec<Vec<u8>> {
    let mut blocks = Vec::new();
    for page in pages() {
        let text = String::from_utf8_lossy(&page).into_owned();
        let fenced =
            text.split("```").skip(1).step_by(2).filter(|block| block.starts_with("run") || block.starts_with("sh"));
        let shell = fenced.filter_map(|block| block.split_once('\n')).map(|(_, block)| block);
        blocks.extend(shell.map(|block| block.split("\n---\n").next().unwrap_or_default().as_bytes().to_vec()));
    }
    blocks
}

/// The manifests of the recorded cases.
pub fn manifests() -> Vec<Vec<u8>> {
    let cases = cases("kubectl");
    let files = cases.iter().filter_map(|case| case["files"].as_object()).flatten();
    files.filter_map(|(_, text)| Some(text.as_str()?.as_bytes().to_vec())).collect()
}

/// Sessions stored by earlier releases.
pub fn sessions() -> Vec<Vec<u8>> {
    let files = files("crates/cluster/world/testdata/sessions");
    let stored = files.iter().filter_map(|text| json::from_slice(text).ok());
    let links = stored.filter_map(|value| Some(value["fragment"].as_str()?.strip_prefix("#s=")?.to_owned()));
    links.filter_map(|text| URL_SAFE_NO_PAD.decode(text).ok()).collect()
}

/// The scripts whose results were recorded with bash and its tools.
pub fn scripts() -> Vec<Vec<u8>> {
    let mut scripts = Vec::new();
    for file in files("crates/machine/shell/tests/scenarios") {
        let text = String::from_utf8_lossy(&file).into_owned();
        let cases = text.split("\n== ").filter_map(|case| Some(case.split_once('\n')?.1.split_once("\n-- stdout")?.0));
        scripts.extend(cases.map(|script| script.as_bytes().to_vec()));
    }
    scripts
}

/// Every tool of the shell with every letter as an option, and a value that is too large for any number.
pub fn options() -> Vec<Vec<u8>> {
    let os = shell::Os::new(shell::Vfs::new(1 << 20), 1);
    let tools = os.files().list("/usr/bin").unwrap_or_default();
    let with = |tool: &str, letter: char| format!("{tool} -{letter} 18446744073709551615 <<< 'a 1'").into_bytes();
    let all = tools.iter().flat_map(|(tool, _)| ('a'..='z').chain('A'..='Z').map(move |letter| with(tool, letter)));
    all.collect()
}
