//! `etcdctl del`.

use calendar::micros::SECOND;
use etcd::rpc::DeleteRangeRequest;

use crate::client::{from_key, prefix_end};
use crate::flags::{Command, Flag, Flags, releases_with};

use crate::invocation::{Exit, Invocation, RunFuture};
use program::{Feature, Release};

use super::global::{command_context, connect, show};

pub static DEL: Command = Command::leaf(
    "del",
    "[options] <key> [range_end]",
    "Deletes a key, or the keys of a range [key, range_end)",
    &[&[
        Flag::switch("prefix", "every key that begins with the given one"),
        Flag::switch("prev-kv", "show what was deleted"),
        Flag::switch("from-key", "every key from the given one on, in byte order"),
        Flag::switch("range", "confirms that a range is meant").only_in(releases_with(Feature::DeleteRangeFlag)),
    ]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.examples(&[("Delete a key", "etcdctl del greeting")]);

/// The delay in microseconds before etcdctl 3.6 deletes a range without `--range`.
const TIME_TO_THINK: u64 = 2 * SECOND;

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let request = delete_request(&invocation.flags)?;
    if let Some(warning) = range_warning(&invocation.flags, &invocation.release) {
        invocation.eprint(warning);
        if invocation.release.has(Feature::DeleteRangeDelay) {
            invocation.process.sleep(TIME_TO_THINK).await;
        }
    }
    let context = command_context(&invocation);
    let connected = connect(&mut invocation).await?;
    let response = connected.client.delete_range(&context, request).await?;
    show(&invocation, connected.format, &response)
}

/// The warning of a release about a range without `--range`.
pub fn range_warning(flags: &Flags, release: &Release) -> Option<String> {
    let [from, to, ..] = &flags.args[..] else { return None };
    if flags.bool("range") || !release.has(Feature::DeleteRangeFlag) {
        return None;
    }
    let (from, to) = (go_compat::quote(from), go_compat::quote(to));
    Some(match release.has(Feature::DeleteRangeDelay) {
        true => format!(
            "Warning: Keys between {from} and {to} will be deleted. Please interrupt the command within next 2 seconds to \
             cancel. You can provide `--range` flag to avoid the delay.\n"
        ),
        false => "In etcd v3.6, the operation will be suspended for a few seconds to provide the user time to verify range.\n".into(),
    })
}

/// Builds the request from flags and arguments. `txn` uses it, too.
pub fn delete_request(flags: &Flags) -> Result<DeleteRangeRequest, Exit> {
    let (key, end) = match &flags.args[..] {
        [key] => (key, None),
        [key, end] => (key, Some(end)),
        _ => {
            let message = "del command needs one argument as key and an optional argument as range_end";
            return Err(Exit::bad_args(message));
        }
    };
    let (prefix, from) = (flags.bool("prefix"), flags.bool("from-key"));
    if prefix && from {
        return Err(Exit::bad_args("`--prefix` and `--from-key` cannot be set at the same time, choose one"));
    }
    if end.is_some() && (prefix || from) {
        let message = "too many arguments, only accept one argument when `--prefix` or `--from-key` is set";
        return Err(Exit::bad_args(message));
    }
    let mut request = DeleteRangeRequest {
        key: key.as_str().into(),
        range_end: end.map(|end| end.as_str().into()).unwrap_or_default(),
        prev_kv: flags.bool("prev-kv"),
    };
    if prefix || from {
        request.range_end = if prefix { prefix_end(&request.key) } else { from_key() };
        if key.is_empty() {
            request.key = from_key();
        }
    }
    Ok(request)
}
