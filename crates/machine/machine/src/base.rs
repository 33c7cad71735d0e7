//! The machine on which the terminals of an exam open. It only has the shell's own tools, `ssh` and `scp`.

use crate::{Code, guests::Guests, net::Net, ssh};
use machine_api::Setup;
use program::{Environment, Release};
use shell::{Os, Session, User, Vfs};
use std::rc::Rc;

/// The size of its disk in bytes.
const DISK: u64 = 16 << 20;
/// The user of the CKA and the CKAD.
const USER: &str = "candidate";
const HOME: &str = "/home/candidate";
const ID: u32 = 1000;
/// What is added to its files.
const LINES: [(&str, &str); 4] = [
    ("/etc/hostname", "base\n"),
    ("/etc/passwd", "candidate:x:1000:1000::/home/candidate:/bin/bash\n"),
    ("/etc/group", "candidate:x:1000:\n"),
    ("/home/candidate/.bashrc", "alias k=kubectl\n"),
];

pub(crate) fn build(setup: &Setup, code: Code, net: &Net, nodes: &Guests) -> Os {
    let os = Os::with_code(Vfs::new(DISK), !setup.seed, code.shell);
    os.set_epoch(setup.epoch.cast_signed());
    os.set_notices(net.notices());
    let (files, user) = (os.files(), User { uid: ID, gid: ID, ..User::default() });
    crate::system::lay_out(&files, false, setup.revision);
    // A new file system has enough space for all of this.
    let _ = files.mkdir_all(HOME).and_then(|()| files.remove_all("/etc/hostname"));
    for (path, line) in LINES {
        let _ = files.append(path, line.as_bytes());
    }
    for path in [HOME, LINES[3].0] {
        let _ = files.with(|files| files.chown(path, Some(ID), Some(ID)));
    }
    ssh::install(&os, &nodes.reach(), code.containers);
    // A program that is known but has no file is missing on purpose, and so gets no notice.
    let (transport, release) = (Rc::new(net.clone()), Release::new(&setup.version));
    for (name, _, program) in code.programs(Environment {
        transport,
        release,
        runs_moved_commands: false,
        revision: setup.revision,
        node: None,
        host: None,
    }) {
        os.register(name, program);
    }
    os.set_user(user);
    os
}

/// The session of a new terminal.
pub(crate) fn login_session() -> Session {
    ssh::session_of(USER, HOME)
}
