//! The results of incidents, the oldest first. A line has the fields of an [`Outcome`]:
//! `medium-7 252 9 1 taint,loopback taint 1798900000000`. Earlier releases did not write the last two.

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
    /// The faults that you have left out when you named the causes; `-` if there are none.
    pub unnamed: Vec<String>,
    /// When it was stored, in milliseconds since 1970; 0 if that is not known.
    pub ended_at: u64,
}

impl Outcome {
    /// The faults that you are known not to have named. Of a partly right answer, earlier releases only kept the count.
    pub fn missed_faults(&self) -> &[String] {
        match self.named {
            None | Some(0) => &self.faults,
            Some(_) => &self.unnamed,
        }
    }

    /// Its line, with the line break.
    pub fn to_text(&self) -> String {
        let named = self.named.map_or_else(|| "-".to_owned(), |named| named.to_string());
        let unnamed = if self.unnamed.is_empty() { "-".to_owned() } else { self.unnamed.join(",") };

        let Self { ticket, seconds, commands, ended_at, .. } = self;
        format!("{ticket} {seconds} {commands} {named} {} {unnamed} {ended_at}\n", self.faults.join(","))
    }

    /// Reads a line. Later releases may add fields at its end.
    pub fn parse(line: &str) -> Option<Self> {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [ticket, seconds, commands, named, faults, ref added @ ..] = words[..] else { return None };
        let list = |word: &str| word.split(',').map(str::to_owned).collect();

        Some(Self {
            ticket: Ticket::parse(ticket)?,
            seconds: seconds.parse().ok()?,
            commands: commands.parse().ok()?,
            named: if named == "-" { None } else { Some(named.parse().ok()?) },
            faults: list(faults),
            unnamed: added.first().filter(|word| **word != "-").map_or_else(Vec::new, |word| list(word)),
            ended_at: added.get(1).and_then(|word| word.parse().ok()).unwrap_or(0),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_read_whole_or_not_at_all() {
        for line in ["etcd-medium-7 252 9 1 a,b b 70\n", "easy-1-basics 0 0 - a - 0\n"] {
            assert_eq!(Outcome::parse(line).unwrap().to_text(), line);
        }
        for line in ["", "easy-1", "easy-1 -5 0 1 a", "easy-1 5 0 x a"] {
            assert_eq!(Outcome::parse(line), None, "{line}");
        }
    }
}
