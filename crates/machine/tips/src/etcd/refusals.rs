//! The errors of etcd (`api/v3rpc/rpctypes/error.go`) that need no correction of the line, but a sentence. Those that
//! have one, or that depend on the state of the cluster, are with their commands.

use crate::declared::Call;
use crate::finding::{Finding, say};
use cmd_etcd::facts::TooLargeToSend;
use etcd_api::rpc::{Status, errors};

/// What an error means, and the note that teaches it.
struct Meaning {
    error: fn() -> Status,
    text: &'static str,
    note: &'static str,
}

const MEANINGS: &[Meaning] = &[
    Meaning {
        error: errors::empty_key,
        text: "A key cannot be empty. If it comes from a variable, check that the variable is set.",
        note: "key-value-store",
    },
    Meaning {
        error: errors::key_not_found,
        text: "`--ignore-value` and `--ignore-lease` only change a key that exists.",
        note: "key-value-store",
    },
    Meaning {
        error: errors::lease_provided,
        text: "`--ignore-lease` keeps the lease that the key has, and `--lease` gives it another. Use only one of \
               them.",
        note: "leases-and-locks",
    },
    Meaning {
        error: errors::lease_not_found,
        text: "No lease has this ID: it has expired, was revoked, or never existed. `etcdctl lease list` shows the \
               current ones.",
        note: "leases-and-locks",
    },
    Meaning {
        error: errors::lease_ttl_too_large,
        text: "`lease grant` counts seconds, not milliseconds or nanoseconds, and accepts at most 9,000,000,000 of \
               them.",
        note: "leases-and-locks",
    },
    Meaning {
        error: errors::too_many_ops,
        text: "Each part of a transaction can have at most 128 lines, unless etcd runs with another \
               `--max-txn-ops`. Split the work into several transactions.",
        note: "transactions",
    },
    Meaning {
        error: errors::duplicate_key,
        text: "All writes of a transaction get the same revision, so each branch can write a key only once. This \
               one puts the same key twice, or puts and deletes it.",
        note: "transactions",
    },
    Meaning {
        error: errors::request_too_large,
        text: "etcd is made for small values: a request can have at most 1.5 MiB, unless etcd runs with another \
               `--max-request-bytes`. Keep large data elsewhere, and store its address.",
        note: "key-value-store",
    },
    Meaning {
        error: errors::too_many_learners,
        text: "The cluster already has as many learners as it accepts, which is one by default. Promote or remove \
               that learner first.",
        note: "quorum-and-raft",
    },
    Meaning {
        error: errors::bad_leader_transferee,
        text: "Only a voting member can become the leader. `etcdctl member list` shows which members are learners.",
        note: "quorum-and-raft",
    },
    Meaning {
        error: errors::not_supported_for_learner,
        text: "This member is a learner, which only answers `endpoint status` and reads with `--consistency=s`. Ask \
               a voting member, or promote this one.",
        note: "quorum-and-raft",
    },
    Meaning {
        error: errors::role_already_exist,
        text: "This role exists already. `etcdctl role grant-permission` adds a permission to it.",
        note: "etcd-authentication",
    },
    Meaning {
        error: errors::role_empty,
        text: "A role needs a name. If it comes from a variable, check that the variable is set.",
        note: "etcd-authentication",
    },
    Meaning {
        error: errors::role_not_granted,
        text: "The user does not have this role, so there is nothing to revoke. `etcdctl user get` shows the roles \
               of a user.",
        note: "etcd-authentication",
    },
    Meaning {
        error: errors::invalid_auth_mgmt,
        text: "The range of this permission is empty: its end has to come after its first key, in sorted order.",
        note: "etcd-authentication",
    },
    Meaning {
        error: errors::wrong_downgrade_version_format,
        text: "A downgrade needs its target as a version, such as `3.5`.",
        note: "etcd-maintenance",
    },
    Meaning {
        error: errors::invalid_downgrade_target_version,
        text: "The target of a downgrade has to be the minor release right before the cluster's current version. \
               `etcdctl endpoint status -w table` shows that version, and a downgrade that is under way.",
        note: "etcd-maintenance",
    },
    Meaning {
        error: errors::downgrade_in_process,
        text: "A downgrade is already under way. Finish it by restarting each member with the older release, or end \
               it with `etcdctl downgrade cancel`.",
        note: "etcd-maintenance",
    },
];

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    if !call.has_failed() {
        return None;
    }
    // etcd: client/v3/options.go, `defaultMaxCallSendMsgSize`.
    if call.run.fact::<TooLargeToSend>().is_some() {
        let finding = say!(
            "etcdctl has not sent this request, because it exceeds the client's own limit, which is 2 MiB by default. \
             The server has another, by default 1.5 MiB. Keep large data elsewhere, and store its address."
        );
        return Some(finding.see("key-value-store"));
    }

    let status = call.run.fact::<Status>()?;
    let meaning = MEANINGS.iter().find(|meaning| (meaning.error)() == *status)?;
    Some(say!("{}", meaning.text).see(meaning.note))
}
