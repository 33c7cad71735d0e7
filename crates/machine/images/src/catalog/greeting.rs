//! `hello-world`, which prints a greeting and ends.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("hello", |process, _| Box::pin(run(process)))], ..PLAIN };

async fn run(process: Process) -> i32 {
    process
        .print("\nHello from Docker!\nThe runtime has pulled this image and started its program, which now ends.\n\n")
        .await;
    0
}
