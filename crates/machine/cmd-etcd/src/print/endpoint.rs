//! The results of `endpoint health`, `status` and `hashkv` for each endpoint.

use etcd::rpc::{HashKvResponse, StatusResponse};

use super::json::{Object, array, quote};
use super::json_messages::ToJson;
use super::{Printable, Style, Table, header_fields, line};

use crate::invocation::Exit;
use program::Feature;

/// The health of an endpoint.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EndpointHealth {
    pub endpoint: String,
    pub healthy: bool,
    /// The duration of the check in Go's format; empty if there was none.
    pub took: String,
    pub error: String,
}

/// The status of an endpoint.
pub struct EndpointStatus {
    pub endpoint: String,
    pub status: StatusResponse,
}

/// The hash of an endpoint.
pub struct EndpointHash {
    pub endpoint: String,
    pub hash: HashKvResponse,
}

impl Printable for Vec<EndpointHealth> {
    /// Only healthy endpoints. The others are reported on standard error.
    fn simple(&self, _: Style, out: &mut Vec<u8>) {
        for h in self.iter().filter(|h| h.error.is_empty()) {
            let (endpoint, took) = (&h.endpoint, &h.took);
            line(out, format!("{endpoint} is healthy: successfully committed proposal: took = {took}"));
        }
    }

    fn fields(&self, _: Style, out: &mut Vec<u8>) -> Option<()> {
        for h in self {
            line(out, format!("\"Endpoint\" : {}", go_compat::quote(&h.endpoint)));
            line(out, format!("\"Health\" : {}", h.healthy));
            line(out, format!("\"Took\" : {}", h.took));
            line(out, format!("\"Error\" : {}", h.error));
            line(out, "");
        }
        Some(())
    }

    fn json(&self, _: Style) -> Option<String> {
        Some(array(self.iter().map(|h| {
            Object::new()
                .raw("endpoint", quote(&h.endpoint))
                .raw("health", h.healthy)
                .raw("took", quote(&h.took))
                .text("error", &h.error)
                .finish()
        })))
    }

    fn protobuf(&self) -> Option<Result<Vec<u8>, Exit>> {
        None
    }

    fn table(&self, _: Style) -> Option<Table> {
        let row = |h: &EndpointHealth| vec![h.endpoint.clone(), h.healthy.to_string(), h.took.clone(), h.error.clone()];
        Some(Table { header: vec!["endpoint", "health", "took", "error"], rows: self.iter().map(row).collect() })
    }
}

impl Printable for Vec<EndpointStatus> {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        out.extend_from_slice(status_table(self, style).lines().as_bytes());
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        for EndpointStatus { endpoint, status } in self {
            header_fields(style, &status.header, out);
            line(out, format!("\"Version\" : {}", go_compat::quote(&status.version)));
            if style.has(Feature::StorageVersion) {
                line(out, format!("\"StorageVersion\" : {}", go_compat::quote(&status.storage_version)));
            }
            line(out, format!("\"DBSize\" : {}", status.db_size));
            if style.has(Feature::StorageVersion) {
                line(out, format!("\"DBSizeInUse\" : {}", status.db_size_in_use));
                line(out, format!("\"DBSizeQuota\" : {}", status.db_size_quota));
            }
            line(out, format!("\"Leader\" : {}", status.leader));
            if style.has(Feature::Learners) {
                line(out, format!("\"IsLearner\" : {}", status.is_learner));
            }
            line(out, format!("\"RaftIndex\" : {}", status.raft_index));
            line(out, format!("\"RaftTerm\" : {}", status.raft_term));
            if style.has(Feature::StatusDetails) {
                line(out, format!("\"RaftAppliedIndex\" : {}", status.raft_applied_index));
                line(out, format!("\"Errors\" : [{}]", status.errors.join(" ")));
            }
            line(out, format!("\"Endpoint\" : {}", go_compat::quote(endpoint)));
            if style.has(Feature::StorageVersion) {
                let target = &status.downgrade_target;
                line(out, format!("\"DowngradeTargetVersion\" : {}", go_compat::quote(target)));
                line(out, format!("\"DowngradeEnabled\" : {}", !target.is_empty()));
            }
            line(out, "");
        }
        Some(())
    }

    fn json(&self, _: Style) -> Option<String> {
        Some(array(self.iter().map(|s| {
            let status = s.status.object().finish();
            Object::new().raw("Endpoint", quote(&s.endpoint)).raw("Status", status).finish()
        })))
    }

    fn protobuf(&self) -> Option<Result<Vec<u8>, Exit>> {
        None
    }

    fn table(&self, style: Style) -> Option<Table> {
        Some(status_table(self, style))
    }
}

fn status_table(list: &[EndpointStatus], style: Style) -> Table {
    let bytes = |size: i64| go_compat::humanize_bytes(u64::try_from(size).unwrap_or(0));
    // The heading and value of each column, and the feature that it belongs to.
    let columns = |s: &EndpointStatus| {
        let r = &s.status;
        let unused = 100 - r.db_size_in_use.saturating_mul(100) / r.db_size.max(1);
        [
            ("endpoint", s.endpoint.clone(), None),
            ("ID", format!("{:x}", r.header.member_id), None),
            ("version", r.version.clone(), None),
            ("storage version", r.storage_version.clone(), Some(Feature::StorageVersion)),
            ("db size", bytes(r.db_size), None),
            ("in use", bytes(r.db_size_in_use), Some(Feature::StorageVersion)),
            ("percentage not in use", format!("{unused}%"), Some(Feature::StorageVersion)),
            ("quota", bytes(r.db_size_quota), Some(Feature::StorageVersion)),
            ("is leader", (r.leader == r.header.member_id).to_string(), None),
            ("is learner", r.is_learner.to_string(), Some(Feature::Learners)),
            ("raft term", r.raft_term.to_string(), None),
            ("raft index", r.raft_index.to_string(), None),
            ("raft applied index", r.raft_applied_index.to_string(), Some(Feature::StatusDetails)),
            ("errors", r.errors.join(", "), Some(Feature::StatusDetails)),
            ("downgrade target version", r.downgrade_target.clone(), Some(Feature::StorageVersion)),
            ("downgrade enabled", (!r.downgrade_target.is_empty()).to_string(), Some(Feature::StorageVersion)),
        ]
    };
    let shown = |s: &EndpointStatus| {
        columns(s).into_iter().filter(|(.., feature)| feature.is_none_or(|feature| style.has(feature)))
    };
    let nobody = EndpointStatus { endpoint: String::new(), status: StatusResponse::default() };
    Table {
        header: shown(&nobody).map(|(heading, ..)| heading).collect(),
        rows: list.iter().map(|s| shown(s).map(|(_, value, _)| value).collect()).collect(),
    }
}

impl Printable for Vec<EndpointHash> {
    fn simple(&self, style: Style, out: &mut Vec<u8>) {
        out.extend_from_slice(hash_table(self, style).lines().as_bytes());
    }

    fn fields(&self, style: Style, out: &mut Vec<u8>) -> Option<()> {
        for EndpointHash { endpoint, hash } in self {
            header_fields(style, &hash.header, out);
            line(out, format!("\"Endpoint\" : {}", go_compat::quote(endpoint)));
            line(out, format!("\"Hash\" : {}", hash.hash));
            if style.has(Feature::HashRevision) {
                line(out, format!("\"HashRevision\" : {}", hash.hash_revision));
            }
            line(out, "");
        }
        Some(())
    }

    fn json(&self, _: Style) -> Option<String> {
        Some(array(self.iter().map(|h| {
            let hash = h.hash.object().finish();
            Object::new().raw("Endpoint", quote(&h.endpoint)).raw("HashKV", hash).finish()
        })))
    }

    fn protobuf(&self) -> Option<Result<Vec<u8>, Exit>> {
        None
    }

    fn table(&self, style: Style) -> Option<Table> {
        Some(hash_table(self, style))
    }
}

fn hash_table(list: &[EndpointHash], style: Style) -> Table {
    let columns = if style.has(Feature::HashRevision) { 3 } else { 2 };
    let row = |h: &EndpointHash| {
        let all = [h.endpoint.clone(), h.hash.hash.to_string(), h.hash.hash_revision.to_string()];
        all.into_iter().take(columns).collect()
    };
    Table { header: ["endpoint", "hash", "hash revision"][..columns].to_vec(), rows: list.iter().map(row).collect() }
}
