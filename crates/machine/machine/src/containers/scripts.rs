//! Finds out whether a script depends on files of an image whose content Kubarium does not have.

use shell::path;

/// The words after which the next word still begins a command, or names the file that it runs or copies.
const LEADING: [&str; 9] = [".", "source", "exec", "cp", "if", "then", "else", "do", "!"];

/// The keywords and built-in commands with which a script can end.
const ENDINGS: &str = "alias break cd command continue declare done esac eval exit export fi history jobs kill let local read \
    readonly return set shift time trap type ulimit umask unset wait";

/// The working directory of an image, if a command line starts a mounted file by a path such as `./config/start.sh`.
pub(super) fn directory(args: &[String], mounts: &[&str], exists: impl Fn(&str) -> bool) -> Option<String> {
    let file = args.iter().flat_map(|word| word.split([' ', '\n', ';'])).find_map(|word| word.strip_prefix("./"))?;
    let above = |mount| std::iter::successors(Some(mount), |&at| Some(path::parent(at)).filter(|parent| *parent != at));
    mounts.iter().copied().flat_map(above).find(|folder| exists(&path::join(folder, file))).map(str::to_owned)
}

/// Like [`uses_missing`], for the command line of a container.
pub(super) fn needs_image(args: &[String], is_missing: impl Fn(&str) -> bool) -> bool {
    let is_shell = args.first().is_some_and(|name| matches!(path::file_name(name), "sh" | "ash" | "bash"));
    let script = if is_shell {
        args[1..].iter().filter(|word| !word.starts_with('-') && *word != "pipefail").take(1).cloned().collect()
    } else {
        args.join(" ")
    };
    uses_missing(&script, is_missing)
}

/// Whether a script runs, reads with `source`, or copies an absolute path that `is_missing`, or ends in such a
/// program. A name that the script has mentioned before does not count, because the script may have created it or
/// tested for it.
pub(super) fn uses_missing(script: &str, is_missing: impl Fn(&str) -> bool) -> bool {
    let script = script.replace("\\\n", " ");
    let (script, mut before) = (script.trim_end_matches(['\n', ' ', ';']), 0);
    // Each command costs a search through the text before it.
    script.split(['\n', ';', '&', '|']).take(1_000).any(|command| {
        let earlier = &script[..before];
        before += command.len() + 1;
        let mut words = command.split_whitespace().map(|word| word.trim_matches(['"', '\'']));
        let Some(word) = words.find(|word| !LEADING.contains(word) && !word.starts_with('-')) else { return false };
        let word = word.trim_end_matches(['*', '.', '/']);
        let is_path = word.starts_with('/') && !word.contains(['$', '*', ')', ':']);
        let is_name =
            word.starts_with(char::is_alphabetic) && word.chars().all(|c| c.is_alphanumeric() || "-_".contains(c));
        let is_quoted = || ['"', '\''].iter().any(|quote| earlier.matches(*quote).count() % 2 == 1);
        let is_last = before > script.len() && !is_quoted() && !ENDINGS.split(' ').any(|known| known == word);
        let is_program = (is_name || word.starts_with("./") && !earlier.contains("cd "))
            && (is_last || command.trim_start().starts_with("exec "));
        (is_path || is_program) && !earlier.contains(word) && is_missing(word)
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_missing_file_that_the_script_expects_counts() {
        let needs = |script: &str| {
            super::needs_image(&["/bin/sh", "-c", script].map(str::to_owned), |path| {
                !path.starts_with("/bin") && path != "cat"
            })
        };
        for script in [
            "set -e\n. /opt/lib.sh",
            "echo a && exec /app/run -x",
            "cp -r /opt/conf/* /data",
            "exec java -jar a",
            "start \\\n --id 1\n",
        ] {
            assert!(needs(script), "{script}");
        }
        for script in [
            "/bin/sleep 1",
            "cat /data/x",
            "echo > /tmp/a; /tmp/a",
            "[ -f /a ] && . /a",
            "sleeep 1; wait",
            "while :; do :; done",
            "exec 2>&1",
            "apk add a; exec a",
        ] {
            assert!(!needs(script), "{script}");
        }
    }
}
