//! The results of incidents, the oldest first. A line has the fields of an [`Outcome`]: `medium-7 252 9 2 taint,loopback`.

use lesson::incident::Ticket;

/// How an incident has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    pub ticket: Ticket,
    /// The length of the outage, in cluster time.
    pub seconds: u32,
    pub commands: usize,
    /// The number of causes that you have named correctly; `None`, written as `-`, if you have asked for the solution.
    pub named: Option<usize>,
    pub faults: Vec<String>,
}

impl Outcome {
    /// Its line, with the line break.
    pub fn to_text(&self) -> String {
        let named = self.named.map_or_else(|| "-".to_owned(), |named| named.to_string());
        format!("{} {} {} {named} {}\n", self.ticket, self.seconds, self.commands, self.faults.join(","))
    }

    /// Reads a line. Later releases may add fields at its end.
    pub fn parse(line: &str) -> Option<Self> {
        let [ticket, seconds, commands, named, faults, ..] = line.split_whitespace().collect::<Vec<_>>()[..] else {
            return None;
        };
        Some(Self {
            ticket: Ticket::parse(ticket)?,
            seconds: seconds.parse().ok()?,
            commands: commands.parse().ok()?,
            named: if named == "-" { None } else { Some(named.parse().ok()?) },
            faults: faults.split(',').map(str::to_owned).collect(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_read_whole_or_not_at_all() {
        for line in ["etcd-medium-7 252 9 2 a,b\n", "easy-1-basics 0 0 - a\n"] {
            assert_eq!(Outcome::parse(line).unwrap().to_text(), line);
        }
        for line in ["", "easy-1", "easy-1 -5 0 1 a", "easy-1 5 0 x a"] {
            assert_eq!(Outcome::parse(line), None, "{line}");
        }
    }
}
