//! Compares the subcommands, the flags and their defaults in every help text.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex_lite::Regex;

use super::Options;
use crate::replay::console::Plan;
use crate::replay::score::Score;
use crate::replay::{Result, score_all};
use crate::simulated;
use crate::transcript::Etcd;

/// Help needs no server.
const NO_SERVERS: &str = "before() { :; }; after() { :; }";
/// The most words of a command, such as `kubectl create secret generic`. Without a limit, a program that prints the same
/// help for any word would never end.
const DEPTH: usize = 4;

pub fn compare(options: &Options) -> Result<Score> {
    let is_chosen = |program: &&str| options.selects(program) && options.sandbox.has(program);
    let programs: Vec<&str> = ["kubectl", "etcdctl", "etcdutl"].into_iter().filter(is_chosen).collect();
    score_all(&programs, options.jobs, ToString::to_string, |program| compare_program(program, options))
}

fn compare_program(program: &str, options: &Options) -> Result<Score> {
    let mut world = match program {
        "kubectl" => simulated::kubernetes(),
        _ => simulated::etcd(Etcd { release: &options.sandbox.etcd_release()?, members: 1, tls: false }),
    };
    let session = world.log_in();

    let mut score = Score::default();
    let mut commands = vec![program.to_owned()];
    for depth in 0..DEPTH {
        let mut lines: Vec<String> = commands.iter().map(|command| format!("{command} --help")).collect();
        // Since 3.7, etcdctl lists its global flags as kubectl does.
        lines.extend((depth == 0).then(|| format!("{program} options")));
        let outputs = options.sandbox.run(&Plan { script: NO_SERVERS.to_owned(), sections: vec![lines.clone()] })?;

        commands.clear();
        for (line, real) in lines.iter().zip(outputs.concat()) {
            let real = Help::parse(&real);
            score.count(line, &Help::parse(&simulated::run(&mut world, session, line)).to_text(), &real.to_text());

            let parent = line.strip_suffix(" --help");
            commands.extend(real.commands.iter().filter_map(|name| Some(format!("{} {name}", parent?))));
        }
    }
    Ok(score)
}

/// What a help text offers.
#[derive(Default)]
struct Help {
    commands: BTreeSet<String>,
    /// Each with its letter, and with its default if that follows an equals sign.
    flags: BTreeSet<String>,
}

impl Help {
    fn parse(text: &str) -> Self {
        static FLAG: LazyLock<Regex> =
            LazyLock::new(|| Regex::new(r"^ +((?:-\w, )?--\w[\w-]*(?:=.*:$|=\S*)?)").expect("a valid pattern"));
        let mut help = Self::default();
        let mut heading = String::new();

        for line in text.lines().filter(|line| !line.trim().is_empty()) {
            if !line.starts_with([' ', '\t']) {
                heading = if line.ends_with(':') { line.to_lowercase() } else { String::new() };
            } else if heading.contains("options") || heading.contains("flags") {
                help.flags.extend(FLAG.captures(line).map(|found| without_empty_default(&found[1]).to_owned()));
            } else if heading.contains("commands") && !heading.contains("plugins") {
                help.commands.extend(line.split_whitespace().next().filter(|name| *name != "help").map(str::to_owned));
            }
        }
        help
    }

    fn to_text(&self) -> String {
        self.commands.iter().chain(&self.flags).fold(String::new(), |text, entry| text + entry + "\n")
    }
}

/// The way to print an empty default depends on the flag's type in Go.
fn without_empty_default(flag: &str) -> &str {
    let flag = flag.trim_end_matches(':');
    ["=''", "=[]", "="].iter().find_map(|empty| flag.strip_suffix(empty)).unwrap_or(flag)
}

#[cfg(test)]
mod tests {
    use super::Help;

    #[test]
    fn all_three_layouts_give_their_commands_and_flags() {
        for (text, expected) in [
            (
                "Examples:\n  --not\n\nOther Commands:\n  top   Shows\n\nOptions:\n    -o, --output='a b':\n\t--not one\n",
                "top\n-o, --output='a b'\n",
            ),
            (
                "COMMANDS:\n\talarm list\tLists\n\thelp\t\tHelps\n\nOPTIONS:\n      --limit=0\t\tMost\n",
                "alarm\n--limit=0\n",
            ),
            (
                "Subcommands provided by plugins:\n  mine  Runs\n\nGlobal Flags:\n      --key string   A file\n",
                "--key\n",
            ),
        ] {
            assert_eq!(Help::parse(text).to_text(), expected);
        }
    }
}
