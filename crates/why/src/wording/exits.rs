//! Runs of `etcd` that have ended with an error.

use super::say;
use super::words::{clock, quote};
use crate::case::Link;
use crate::exits::{Cause, message};
use protocol::Step;

impl Link for Cause {
    fn step(&self) -> Step {
        let Self { at, exit, .. } = self;
        let process = exit.member.as_ref().map_or("etcd".to_owned(), |name| format!("the etcd server {name}"));
        let error = quote(&message(&exit.text, &exit.fields));

        say(format!("At {}, {process} ended with code {}. Its log says: {error}", clock(*at), exit.code))
    }
}
