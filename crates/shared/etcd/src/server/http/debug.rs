//! `/debug/vars`: the member's view of Raft (etcd: server/etcdserver/raft.go, `raftStatus`).

use crate::server::process::Process;
use net::HttpResponse;

impl Process {
    /// The real page also has Go's command line and statistics of its memory.
    pub(super) fn http_debug_vars(&self) -> HttpResponse {
        let status = self.raft.basic_status();
        let raft::HardState { term, vote, commit } = status.hard_state;

        let describe = |(member, peer): (_, raft::Progress)| {
            format!(
                r#""{member:x}":{{"match":{},"next":{},"state":"{}"}}"#,
                peer.match_index, peer.next_index, peer.state
            )
        };
        let progress: Vec<String> = self.raft.status().progress.into_iter().map(describe).collect();

        let fields = format!(
            r#""id":"{:x}","term":{term},"vote":"{vote:x}","commit":{commit},"lead":"{:x}","raftState":"{}","applied":{},"progress":{{{}}}"#,
            status.id,
            status.soft_state.lead,
            status.soft_state.role,
            status.applied,
            progress.join(",")
        );
        HttpResponse::new(200, "application/json; charset=utf-8", format!("{{\n\"raft.status\": {{{fields}}}\n}}\n"))
    }
}
