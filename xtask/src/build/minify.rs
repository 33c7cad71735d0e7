//! Bundles and minifies the scripts and styles of a release with esbuild. A build for development needs no Node.

use std::path::Path;

use anyhow::Result;
use xshell::Cmd;

use crate::build::postbuild::read;
use crate::sh;

/// The browsers of `.browserslistrc`, for which esbuild adds prefixes such as `-webkit-`.
const TARGETS: &str = "--target=es2022,chrome123,edge123,firefox128,safari17.5,ios17.5";

#[derive(Clone, Copy)]
pub enum Minifier {
    Off,
    Esbuild,
}

fn esbuild() -> Cmd<'static> {
    sh::command(sh::root().join("js/bundles/node_modules/.bin").join(sh::node_tool("esbuild")))
        .args([TARGETS, "--charset=utf8"])
}

impl Minifier {
    pub fn of_build(is_for_development: bool) -> Self {
        if is_for_development { Self::Off } else { Self::Esbuild }
    }

    pub fn stylesheet(self, text: String) -> Result<String> {
        match self {
            Self::Off => Ok(text),
            Self::Esbuild => Ok(esbuild().args(["--loader=css", "--minify"]).stdin(text).read()?),
        }
    }

    /// A script that keeps its imports. wasm-bindgen repeats keys in its own, so warnings are not shown.
    pub fn module(self, text: String) -> Result<String> {
        match self {
            Self::Off => Ok(text),
            Self::Esbuild => {
                Ok(esbuild().args(["--minify", "--format=esm", "--log-level=error"]).stdin(text).read()?)
            }
        }
    }

    /// A script with the modules that it imports, as one file. That loads sooner, and other pages can copy it.
    pub fn script(self, file: &Path) -> Result<String> {
        match self {
            Self::Off => with_imports(file),
            Self::Esbuild => Ok(esbuild().arg(file).args(["--bundle", "--minify", "--format=esm"]).read()?),
        }
    }
}

/// Puts each module in the place of its `import`.
fn with_imports(file: &Path) -> Result<String> {
    let mut script = String::new();
    for line in read(file)?.split_inclusive('\n') {
        let Some(path) = line.strip_prefix("import ").and_then(|rest| rest.split('\'').nth(1)) else {
            script += line;
            continue;
        };
        let module = read(&file.with_file_name(path))?;
        let lines = module.split_inclusive('\n').filter(|line| !line.starts_with("import "));
        script.extend(lines.map(|line| line.strip_prefix("export ").unwrap_or(line)));
    }
    Ok(script)
}

#[cfg(test)]
mod tests {
    use super::TARGETS;

    #[test]
    fn the_targets_are_the_supported_browsers() {
        let supported = include_str!("../../../.browserslistrc").lines().filter(|line| !line.starts_with('#'));
        let targets: Vec<String> = supported.map(|line| line.replace(" >= ", "").replace("_saf", "")).collect();

        assert_eq!(TARGETS, format!("--target=es2022,{}", targets.join(",")));
    }
}
