//! containerd, the container runtime. If it stops, running containers continue, but no new ones can start. Its state is
//! in the kubelet's actor ([`crate::kubelet`]), which accesses it directly.

use kube_runtime::{Daemon, Summary};
use kube_runtime::{Msg, Note};
use sim::{Actor, Input, Out, Time};

/// The process.
#[derive(Clone, Debug, Default)]
pub struct Containerd;

impl Actor for Containerd {
    type Msg = Msg;
    type Note = Note;

    fn handle(&mut self, _now: Time, input: Input<Msg>, out: &mut Out<Msg, Note>) {
        if let Input::Stop = input {
            out.exit(0);
        }
    }

    fn next_wakeup(&self) -> Option<Time> {
        None
    }

    fn crash(&mut self, _lose_unsynced: bool) {}

    fn wipe(&mut self) {}
}

impl Daemon for Containerd {
    fn summary(&self) -> Summary {
        Summary::default()
    }
}
