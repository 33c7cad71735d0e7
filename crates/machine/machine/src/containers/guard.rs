//! Enforces a container's AppArmor and seccomp profiles on the files that its programs use.

use container_api::Spec;
use regex_lite::Regex;
use shell::{FsError, Guard, User};

/// A `deny` rule of an AppArmor profile: the paths, and whether it denies reading and writing them.
struct Rule {
    paths: Regex,
    reads: bool,
    writes: bool,
}

/// Parses `deny /etc/** rw,`.
fn rule(line: &str) -> Option<Rule> {
    let (_, rule) = line.split_once("deny ")?;
    let (pattern, access) = rule.trim().split_once(char::is_whitespace)?;
    let access = access.split(',').next()?.trim();
    // The variables of the usual `tunables/global`.
    let pattern = pattern.trim_matches('"').replace("@{PROC}", "/proc").replace("@{sys}", "/sys");
    let (mut expression, mut rest, mut depth) = ("^".to_owned(), pattern.as_str(), 0);
    while let Some(c) = rest.chars().next() {
        depth += i32::from(c == '{') - i32::from(c == '}');
        let class = if c == '[' { rest.find(']') } else { None };
        let (length, part) = match (c, class) {
            (_, Some(end)) => (end + 1, rest[..=end].to_owned()),
            ('*', _) if rest.starts_with("**") => (2, ".*".to_owned()),
            ('*', _) => (1, "[^/]*".to_owned()),
            ('?', _) => (1, "[^/]".to_owned()),
            ('{', _) => (1, "(?:".to_owned()),
            ('}', _) => (1, ")".to_owned()),
            // Outside of braces, a comma is part of the name.
            (',', _) if depth > 0 => (1, "|".to_owned()),
            (c, _) => (c.len_utf8(), regex_lite::escape(&c.to_string())),
        };
        expression.push_str(&part);
        rest = &rest[length..];
    }
    let paths = Regex::new(&(expression + "$")).ok()?;
    Some(Rule { paths, reads: access.contains('r'), writes: access.contains(['w', 'a']) })
}

/// The identity of a container's programs.
pub(super) fn user(spec: &Spec) -> User {
    let container_api::User { uid, gid, groups, capabilities } = spec.user.clone();
    let (rules, refused) = (&spec.profiles.rules, spec.profiles.refused.clone());
    let rules: Vec<Rule> = rules.lines().filter(|line| !line.trim_start().starts_with('#')).filter_map(rule).collect();
    let is_free = rules.is_empty() && refused.is_empty();
    let guard = Guard::new(move |call, path| {
        let denies = |rule: &Rule| if call == "read" { rule.reads } else { rule.writes };
        match () {
            () if refused.iter().any(|refused| refused == call) => Err(FsError::NotPermitted),
            () if rules.iter().any(|rule| denies(rule) && rule.paths.is_match(path)) => Err(FsError::Denied),
            () => Ok(()),
        }
    });
    User { uid, gid, groups, capabilities, guard: (!is_free).then_some(guard), ..User::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(line: &str, path: &str, expected: Option<(bool, bool)>) {
        let found = rule(line).filter(|rule| rule.paths.is_match(path));
        assert_eq!(found.map(|rule| (rule.reads, rule.writes)), expected, "{line}: {path}");
    }

    #[test]
    fn apparmor_rules_match_paths_with_patterns() {
        check("  deny /** w,", "/tmp/a", Some((false, true)));
        check("audit deny /etc/* rw, # both", "/etc/passwd", Some((true, true)));
        check("deny /etc/* rw,", "/etc/ssl/certs", None);
        check("deny /{etc,root}/** wl,", "/root/.ssh/id", Some((false, true)));
        check("deny /a.b r,", "/aXb", None);
        check("deny /a,b r,", "/x/b", None);
        check("deny @{PROC}/[^1-9]* w,", "/proc/kcore", Some((false, true)));
        check("deny @{PROC}/[^1-9]* w,", "/proc/1", None);
        check("file,", "/a", None);
    }
}
