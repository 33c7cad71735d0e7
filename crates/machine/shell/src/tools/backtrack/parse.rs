//! Parses expressions in Perl syntax.

/// The maximum length of an expression.
const LONGEST: usize = 400;
/// How far a look-behind reaches, in characters.
pub const BEHIND: usize = 255;

/// Sequences of nodes, of which one has to match.
pub type Alternatives = Vec<Vec<Node>>;

pub enum Node {
    Char(char),
    Any,
    /// Ranges and class names; true if it matches all other characters.
    Set(Vec<(char, char)>, Vec<(String, bool)>, bool),
    /// `^` or `$`
    Edge(char),
    /// `\b`, or `\B` if false.
    Boundary(bool),
    /// The number of the capture, if it is one.
    Group(Option<usize>, Alternatives),
    /// A node, its least and most repetitions, and whether few are preferred.
    Repeat(Box<Node>, u32, u32, bool),
    /// Never gives back what it took: `(?>…)` and possessive repetitions.
    Atomic(Alternatives),
    Back(usize),
    /// Look-around: the shortest and longest text behind if it looks there, and whether it must match.
    Look(Option<(usize, usize)>, bool, Alternatives),
    /// `\K`: the match begins here.
    Keep,
}

/// Parses an expression. Returns its alternatives, the names of its groups beginning with group 0, and whether it ignores
/// case; `None` if it is invalid.
pub fn parse(pattern: &str, ignore_case: bool) -> Option<(Alternatives, Vec<Option<String>>, bool)> {
    let chars: Vec<char> = pattern.chars().collect();
    if chars.len() > LONGEST {
        return None;
    }
    let mut parser = Parser { chars: &chars, at: 0, names: vec![None], depth: 0, ignore_case };
    let whole = parser.alternatives()?;
    (parser.at == chars.len()).then_some((whole, parser.names, parser.ignore_case))
}

struct Parser<'a> {
    chars: &'a [char],
    at: usize,
    names: Vec<Option<String>>,
    depth: u32,
    ignore_case: bool,
}

impl Parser<'_> {
    fn peek(&self) -> Option<char> {
        self.chars.get(self.at).copied()
    }

    fn next(&mut self) -> Option<char> {
        let c = self.peek()?;
        self.at += 1;
        Some(c)
    }

    fn accept(&mut self, text: &str) -> bool {
        let found = text.chars().enumerate().all(|(i, c)| self.chars.get(self.at + i) == Some(&c));
        self.at += if found { text.chars().count() } else { 0 };
        found
    }

    fn alternatives(&mut self) -> Option<Alternatives> {
        self.depth += 1;
        if self.depth > 50 {
            return None;
        }
        let mut all = vec![Vec::new()];
        while let Some(c) = self.peek().filter(|c| *c != ')') {
            if c == '|' {
                self.at += 1;
                all.push(Vec::new());
                continue;
            }
            let node = self.atom()?;
            let node = self.quantified(node)?;
            all.last_mut()?.extend(node);
        }
        self.depth -= 1;
        Some(all)
    }

    /// Adds the quantifiers after a node; `None` inside is a flag like `(?i)`.
    fn quantified(&mut self, node: Option<Node>) -> Option<Option<Node>> {
        let Some(mut node) = node else { return Some(None) };
        loop {
            let (least, most) = match self.peek() {
                Some('*') => (0, u32::MAX),
                Some('+') => (1, u32::MAX),
                Some('?') => (0, 1),
                Some('{') => {
                    let length = self.chars[self.at..].iter().position(|c| *c == '}')?;
                    let text: String = self.chars[self.at + 1..self.at + length].iter().collect();
                    self.at += length;
                    let (least, most) = text.split_once(',').unwrap_or((&text, &text));
                    (least.parse().ok()?, if most.is_empty() { u32::MAX } else { most.parse().ok()? })
                }
                _ => return Some(Some(node)),
            };
            if most < least {
                return None;
            }
            self.at += 1;
            let is_lazy = self.accept("?");
            node = Node::Repeat(Box::new(node), least, most, is_lazy);
            if !is_lazy && self.accept("+") {
                node = Node::Atomic(vec![vec![node]]);
            }
        }
    }

    fn atom(&mut self) -> Option<Option<Node>> {
        Some(Some(match self.next()? {
            '.' => Node::Any,
            edge @ ('^' | '$') => Node::Edge(edge),
            '(' => return self.group(),
            '[' => self.set()?,
            '\\' => self.escape()?,
            '*' | '+' | '?' => return None,
            c => Node::Char(c),
        }))
    }

    fn group(&mut self) -> Option<Option<Node>> {
        if self.accept("?i)") {
            self.ignore_case = true;
            return Some(None);
        }
        let looks = [("?=", false, true), ("?!", false, false), ("?<=", true, true), ("?<!", true, false)];
        let look = looks.into_iter().find(|(mark, ..)| self.accept(mark));
        let is_atomic = look.is_none() && self.accept("?>");
        let mut number = None;
        if look.is_none() && !is_atomic && !self.accept("?:") {
            let mut name = None;
            if self.accept("?<") || self.accept("?P<") {
                let length = self.chars[self.at..].iter().position(|c| *c == '>')?;
                name = Some(self.chars[self.at..self.at + length].iter().collect());
                self.at += length + 1;
            }
            number = Some(self.names.len());
            self.names.push(name);
        }
        let all = self.alternatives()?;
        if self.next() != Some(')') {
            return None;
        }
        Some(Some(match look {
            Some((_, is_behind, wanted)) => Node::Look(is_behind.then(|| lengths(&all)), wanted, all),
            None if is_atomic => Node::Atomic(all),
            None => Node::Group(number, all),
        }))
    }

    fn escape(&mut self) -> Option<Node> {
        let c = self.next()?;
        if let Some((class, inside)) = class_of(c) {
            return Some(Node::Set(Vec::new(), vec![(class.to_owned(), inside)], false));
        }
        Some(match c {
            '1'..='9' => Node::Back(c as usize - '0' as usize),
            'b' | 'B' => Node::Boundary(c == 'b'),
            'A' => Node::Edge('^'),
            'z' | 'Z' => Node::Edge('$'),
            'K' => Node::Keep,
            c => Node::Char(control(c)?),
        })
    }

    fn set(&mut self) -> Option<Node> {
        let negated = self.accept("^");
        let first = self.at;
        let (mut ranges, mut classes) = (Vec::new(), Vec::new());
        loop {
            let mut low = self.next()?;
            if low == ']' && self.at > first + 1 {
                return Some(Node::Set(ranges, classes, negated));
            }
            if low == '[' && self.accept(":") {
                let length = self.chars[self.at..].windows(2).position(|pair| pair == [':', ']'])?;
                classes.push((self.chars[self.at..self.at + length].iter().collect(), true));
                self.at += length + 2;
                continue;
            }
            if low == '\\' {
                low = self.next()?;
                if let Some((class, inside)) = class_of(low) {
                    classes.push((class.to_owned(), inside));
                    continue;
                }
                low = control(low)?;
            }
            let mut high = low;
            if self.peek() == Some('-') && self.chars.get(self.at + 1).is_some_and(|c| *c != ']') {
                self.at += 1;
                high = self.next()?;
                if high == '\\' {
                    high = self.next().and_then(control)?;
                }
            }
            if high < low {
                return None;
            }
            ranges.push((low, high));
        }
    }
}

/// The class of `\d` and similar, and whether its characters match.
fn class_of(c: char) -> Option<(&'static str, bool)> {
    Some(match c {
        'd' | 'D' => ("digit", c == 'd'),
        'w' | 'W' => ("word", c == 'w'),
        's' | 'S' => ("space", c == 's'),
        'h' => ("blank", true),
        _ => return None,
    })
}

fn control(c: char) -> Option<char> {
    Some(match c {
        'n' => '\n',
        't' => '\t',
        'r' => '\r',
        'f' => '\x0c',
        'e' => '\x1b',
        c if c.is_ascii_alphanumeric() => return None,
        c => c,
    })
}

/// The lengths of the shortest and the longest text that one of these sequences can match, in characters.
fn lengths(all: &[Vec<Node>]) -> (usize, usize) {
    let sum = |nodes: &Vec<Node>| {
        let lengths = nodes.iter().map(lengths_of_node);
        lengths.fold((0, 0), |sum: (usize, usize), one| (sum.0.saturating_add(one.0), sum.1.saturating_add(one.1)))
    };
    all.iter().map(sum).reduce(|one, other| (one.0.min(other.0), one.1.max(other.1))).unwrap_or_default()
}

fn lengths_of_node(node: &Node) -> (usize, usize) {
    match node {
        Node::Char(_) | Node::Any | Node::Set(..) => (1, 1),
        Node::Group(_, all) | Node::Atomic(all) => lengths(all),
        Node::Repeat(inner, least, most, _) => {
            let (shortest, longest) = lengths_of_node(inner);
            (shortest.saturating_mul(*least as usize), longest.saturating_mul(*most as usize))
        }
        Node::Back(_) => (0, BEHIND),
        Node::Edge(_) | Node::Boundary(_) | Node::Look(..) | Node::Keep => (0, 0),
    }
}
