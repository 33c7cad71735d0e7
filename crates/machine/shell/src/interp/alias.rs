//! Expands aliases.

use super::Ran;
use super::io::Io;
use super::shell::{MAX_NESTING, Shell};
use crate::grammar::Parser;
use crate::grammar::ast::{Command, Item, Kind, List, Redirect, Simple, Word};
use crate::os::future::LocalBoxFuture;
use std::rc::Rc;

impl Shell {
    /// Expands the command's alias, which only works in interactive shells and with `shopt -s expand_aliases`.
    pub(super) fn alias(&self, simple: &Simple, redirects: &[Redirect]) -> Option<List> {
        let session = self.session.borrow();
        let value = |word: &Word| {
            let name = word.plain().filter(|name| !simple.aliases.iter().any(|used| used == name))?;
            Some((name.to_owned(), session.aliases.get(name)?.clone()))
        };
        let (first, mut rest) = simple.words.split_first()?;
        let (name, mut text) = value(first)?;
        let expands = session.options.interactive || session.options.shopt("expand_aliases");
        if !expands || self.nesting.get() >= MAX_NESTING {
            return None;
        }
        let mut used = simple.aliases.clone();
        used.push(name);
        // A blank at the end of an alias makes the next word an alias, too: `alias watch='watch '`.
        if let Some((name, next)) = rest.first().filter(|_| text.ends_with(' ')).and_then(value) {
            text.push_str(&next);
            used.push(name);
            rest = &rest[1..];
        }
        // The arguments take the place of a last word, which can begin a command of its own, as after `a;`.
        let mut list = Parser::alias(&if rest.is_empty() { text } else { text + " _" }, used, self.line.get())?;
        if let Some(Command { kind: Kind::Simple(first), .. }) =
            list.items.first_mut().and_then(|item| Rc::get_mut(item.first.commands.first_mut()?))
        {
            first.assignments.splice(0..0, simple.assignments.iter().cloned());
        }
        if let Some(item) = list.items.last_mut() {
            let pipeline = item.rest.last_mut().map_or(&mut item.first, |(_, pipeline)| pipeline);
            let last = Rc::get_mut(pipeline.commands.last_mut()?)?;
            last.redirects.extend_from_slice(redirects);
            if let Kind::Simple(last) = &mut last.kind
                && last.words.pop_if(|word| !rest.is_empty() && word.plain() == Some("_")).is_some()
            {
                last.words.extend_from_slice(rest);
            }
        }
        Some(list)
    }

    /// Runs the commands of an alias. A single one takes the place of the original, so that traps see only one.
    pub(super) fn run_alias<'a>(&'a self, list: &'a List, io: &'a Io, last: bool) -> LocalBoxFuture<'a, Ran> {
        Box::pin(async move {
            self.nesting.set(self.nesting.get() + 1);
            let ran = if let [Item { first, rest, background: false, .. }] = list.items.as_slice()
                && let [command] = first.commands.as_slice()
                && let Kind::Simple(simple) = &command.kind
                && rest.is_empty()
                && !first.negated
                && first.timed.is_none()
            {
                self.simple(simple, &command.redirects, io, last).await
            } else {
                self.list(list, io).await
            };
            self.nesting.set(self.nesting.get().saturating_sub(1));
            ran
        })
    }
}
