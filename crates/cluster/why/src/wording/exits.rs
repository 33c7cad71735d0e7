//! Runs of `etcd` that have ended with an error.

use super::say;
use super::words::{clock, quote};
use crate::case::Link;
use crate::exits::{Cause, OldData, message};
use protocol::Step;

impl Link for Cause {
    fn step(&self) -> Step {
        let Self { at, exit, .. } = self;
        let process = exit.member.as_ref().map_or("etcd".to_owned(), |name| format!("the etcd server {name}"));
        let error = quote(&message(&exit.text, &exit.fields));

        say(format!("At {}, {process} ended with code {}. Its log says: {error}", clock(*at), exit.code))
    }
}

impl Link for OldData {
    fn step(&self) -> Step {
        say(format!(
            "{} still has the data of the removed member, and with it that member's ID, which can never join again. \
             After etcdctl member add, start the server with an empty directory and --initial-cluster-state existing.",
            self.0
        ))
    }
}
