//! Processor time from Linux. It depends less than wall-clock time on other processes.

use std::path::{Path, PathBuf};
use std::time::Duration;

/// The processor time of a process and of its children that have ended.
pub struct Times {
    pub own: Duration,
    pub children: Duration,
}

/// Reads the times of a process from its folder in `/proc`. `None` if the system has no such folder.
pub fn times(process: &Path) -> Option<Times> {
    parse(&std::fs::read_to_string(process.join("stat")).ok()?)
}

/// The processor time of this process and its children.
pub fn time() -> Option<Duration> {
    times(Path::new("/proc/self")).map(|times| times.own + times.children)
}

/// The folder of a process.
pub fn folder(id: u32) -> PathBuf {
    Path::new("/proc").join(id.to_string())
}

/// The ids of a process and of all that descend from it. Only its own if the system has no `/proc`.
pub fn family(id: u32) -> Vec<u32> {
    let with_parent = |entry: std::fs::DirEntry| {
        let stat = std::fs::read_to_string(entry.path().join("stat")).ok()?;
        let parent: u32 = stat.rsplit_once(')')?.1.split_whitespace().nth(1)?.parse().ok()?;
        Some((entry.file_name().to_str()?.parse::<u32>().ok()?, parent))
    };
    let all: Vec<_> = std::fs::read_dir("/proc").into_iter().flatten().flatten().filter_map(with_parent).collect();
    let (mut family, mut next) = (vec![id], 0);
    while let Some(known) = family.get(next).copied() {
        family.extend(all.iter().filter(|(_, parent)| *parent == known).map(|(child, _)| *child));
        next += 1;
    }
    family
}

fn parse(stat: &str) -> Option<Times> {
    // The name of the program, in parentheses, may contain spaces. User and system time are the 12th and 13th field after it,
    // those of the children follow, all in hundredths of a second.
    let fields: Vec<&str> = stat.rsplit_once(')')?.1.split_whitespace().collect();
    let sum = |user: usize| {
        let ticks = fields.get(user)?.parse::<u64>().ok()? + fields.get(user + 1)?.parse::<u64>().ok()?;
        Some(Duration::from_millis(10 * ticks))
    };
    Some(Times { own: sum(11)?, children: sum(13)? })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[cfg(target_os = "linux")]
    #[test]
    fn a_family_contains_the_children_of_children_and_no_parents() {
        use std::io::{BufRead, BufReader};
        use std::process::{Command, Stdio};

        let mut shell = Command::new("sh");
        shell.args(["-c", "sh -c 'echo $$; read line'; true"]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut shell = shell.spawn().unwrap();
        let inner = BufReader::new(shell.stdout.take().unwrap()).lines().next().unwrap().unwrap().parse().unwrap();
        assert!(family(std::process::id()).contains(&inner));
        assert_eq!(family(shell.id()), [shell.id(), inner]);
        // This closes its input first.
        shell.wait().unwrap();
    }

    #[test]
    fn program_names_can_contain_spaces_and_parentheses() {
        let times = parse("7 (a) 1 (b)) S 1 7 7 0 -1 4194304 9 9 0 0 150 50 3000 1000 20 0 1 0 99 9 9").unwrap();
        assert_eq!((times.own, times.children), (Duration::from_secs(2), Duration::from_secs(40)));
        assert!(parse("7 (a) S 1").is_none());
    }
}
