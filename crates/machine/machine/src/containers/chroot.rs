//! `chroot`, with which a debugging pod enters the disk of its node. The program then runs on the node.

use super::files::install_own;
use crate::ssh;
use container_api::{Spec, Volume};
use program::transport::LocalBoxFuture;
use shell::{Os, Process, Program, Session, options};
use std::rc::Rc;

/// The number of the capability CAP_SYS_CHROOT.
const CAPABILITY: u8 = 18;

struct Chroot {
    node: Option<Os>,
    /// The folders in which the node's whole disk is mounted.
    roots: Vec<String>,
}

/// The folders of a container in which its node's whole disk is mounted.
fn roots(spec: &Spec) -> impl Iterator<Item = &String> {
    let is_root = |mount: &&container_api::Mount| mount.volume == Volume::Host("/".into()) && mount.sub_path.is_empty();
    spec.mounts.iter().filter(is_root).map(|mount| &mount.path)
}

/// Installs the program in a container. `machine` returns the machine of a node.
pub(super) fn install(os: &Os, spec: &Spec, machine: impl FnOnce(&str) -> Option<Os>) {
    let roots: Vec<String> = roots(spec).cloned().collect();
    let node = if roots.is_empty() { None } else { machine(&spec.node) };
    install_own(os, spec, "chroot", Rc::new(Chroot { node, roots }));
}

impl Program for Chroot {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        let (node, roots) = (self.node.clone(), self.roots.clone());
        Box::pin(async move {
            let (code, why) = match run(&process, node, &roots).await {
                Ok(code) => return code,
                Err(failure) => failure,
            };
            process.eprint(format!("chroot: {why}\n"));
            code
        })
    }
}

async fn run(process: &Process, node: Option<Os>, roots: &[String]) -> Result<i32, (i32, String)> {
    let operands = options::lenient(process, &options::Spec::new("").until_operand()).operands;
    let mut words = operands.iter();
    let root = words.next().ok_or((125, "missing operand".to_owned()))?;
    let path = process.path(root);
    let refused = |why: &str| (125, format!("cannot change root directory to '{root}': {why}"));
    if !process.fs().is_dir(&path) {
        return Err(refused("No such file or directory"));
    }
    if !process.user().can(CAPABILITY) {
        return Err(refused("Operation not permitted"));
    }
    let mut command: Vec<String> = words.cloned().collect();
    if command.is_empty() {
        command.push("/bin/bash".to_owned());
    }
    let program = command[0].clone();
    let failed = |why: String| (127, format!("failed to run command '{program}': {why}"));
    let Some(node) = node.filter(|_| roots.contains(&path)) else {
        return Err(failed("No such file or directory".to_owned()));
    };
    let mut session = Session::new("/root");
    session.set_cwd("/");
    ssh::run_on(process, &node, command, &session, shell::User::default(), process.stdin.clone()).await.map_err(|why| {
        match why {
            shell::SpawnError::NotFound => failed("No such file or directory".to_owned()),
            why => failed(why.to_string()),
        }
    })
}
