//! `etcdctl`, `etcdutl` and `etcd`. Each subcommand has its own file.

#![forbid(unsafe_code)]

mod client;
mod completion;
mod datadir;
mod etcdctl;
mod etcdutl;
pub mod facts;
mod flags;
mod invocation;
mod log;
mod password;
mod print;
mod server;
mod together;
mod v2;

use std::rc::Rc;

use etcd_api::flags::urls;
use program::{Environment, Tool, installed};
use shell::{LocalBoxFuture, Process};

pub use datadir::protect as protect_data;

/// The tools of this crate.
pub static TOOLS: &[Tool] = &[
    Tool::new(&["etcd"], run_etcd)
        .completing(|words, environment| server::complete(words, &environment.release))
        .declaring(|_, release| server::declare(release))
        .not_installed(),
    Tool::new(&["etcdctl"], etcdctl::run)
        .completing(etcdctl::complete)
        .declaring(|words, release| etcdctl::etcdctl(release).declaration(words))
        .also_in_containers(),
    Tool::new(&["etcdutl"], run_etcdutl)
        .completing(|words, environment| flags::complete(&etcdutl::etcdutl(environment.release.clone()), words))
        .declaring(|words, release| etcdutl::etcdutl(release.clone()).declaration(words))
        .also_in_containers(),
];

fn run_etcd(process: Process, environment: Rc<Environment>) -> LocalBoxFuture<'static, i32> {
    let host = environment.host.clone().expect("every machine has services");
    let release = installed::etcd(&process, &environment.release);
    Box::pin(server::run(process, host, environment.transport.clone(), release, environment.revision))
}

fn run_etcdutl(process: Process, environment: Rc<Environment>) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let stdout = process.stdout.clone();
        let tool = etcdutl::etcdutl(installed::etcd(&process, &environment.release));
        if let Some(notice) = tool.release.notice() {
            process.notice(notice);
        }
        let code = invocation::run_tool(&tool, process, &environment).await;
        stdout.flush().await;
        code
    })
}
