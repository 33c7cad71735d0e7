//! `etcdctl get`.

use etcd::rpc::{Code, RangeRequest, SortOrder, SortTarget, Status};

use crate::client::{Client, ClientError, Context, from_key, prefix_end};
use crate::flags::{Command, Flag, Flags, Kind, releases_with};
use crate::invocation::{Exit, Invocation, RunFuture, code};
use crate::print::{Format, Style};
use program::Feature;

use super::global::{command_context, connect, show};

pub static GET: Command = Command::leaf(
    "get",
    "[options] <key> [range_end]",
    "Reads a key, or the keys of a range",
    &[&[
        Flag::text("consistency", "l asks the cluster (linearizable), s only the member (serializable)").default("l"),
        Flag::text("order", "direction of the sort: ASCEND or DESCEND"),
        Flag::text("sort-by", "what to sort by: CREATE, KEY, MODIFY, VALUE or VERSION"),
        Flag::new("limit", Kind::Int, "0", "at most so many keys; 0 is no limit"),
        Flag::switch("prefix", "every key that begins with the given one"),
        Flag::switch("from-key", "every key from the given one on, in byte order"),
        Flag::new("rev", Kind::Int, "0", "read as of this revision; 0 is now"),
        Flag::switch("keys-only", "leave the values out"),
        Flag::switch("count-only", "say how many there are, and nothing else")
            .only_in(releases_with(Feature::CountOnly)),
        Flag::switch("print-value-only", "leave the keys out (simple format only)"),
        Flag::new("min-create-rev", Kind::Int, "0", "only keys created at this revision or later")
            .only_in(releases_with(Feature::RevisionFilters)),
        Flag::new("max-create-rev", Kind::Int, "0", "only keys created at this revision or earlier")
            .only_in(releases_with(Feature::RevisionFilters)),
        Flag::new("min-mod-rev", Kind::Int, "0", "only keys changed last at this revision or later")
            .only_in(releases_with(Feature::RevisionFilters)),
        Flag::new("max-mod-rev", Kind::Int, "0", "only keys changed last at this revision or earlier")
            .only_in(releases_with(Feature::RevisionFilters)),
        Flag::switch("stream", "have the server send the keys in parts").only_in(releases_with(Feature::RangeStream)),
    ]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
)
.examples(&[("List all keys", "etcdctl get \"\" --prefix --keys-only")]);

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let request = range_request(&invocation.flags)?;
    let context = command_context(&invocation);
    let mut connected = connect(&mut invocation).await?;
    if invocation.flags.bool("stream") {
        check_stream(&connected.client, &context, &request).await?;
    }
    let response = connected.client.range(&context, request).await?;
    if invocation.flags.bool("count-only") && !matches!(connected.format, Format::Fields(_)) {
        return Err(Exit::bad_args("--count-only is only for `--write-out=fields`"));
    }
    if invocation.flags.bool("print-value-only") {
        let Format::Simple(style) = connected.format else {
            return Err(Exit::bad_args("print-value-only is only for `--write-out=simple`"));
        };
        connected.format = Format::Simple(Style { value_only: true, ..style });
    }
    show(&invocation, connected.format, &response)
}

/// Refuses what the method `RangeStream` refuses (etcd: server/etcdserver/api/v3rpc/key.go). Its parts add up to the
/// response of `Range`, so that is the only method here.
async fn check_stream(client: &Client, context: &Context, request: &RangeRequest) -> Result<(), ClientError> {
    let filters =
        [request.min_create_revision, request.max_create_revision, request.min_mod_revision, request.max_mod_revision];
    let reason = if client.server_release(context).await.is_some_and(|release| !release.has(Feature::RangeStream)) {
        "unknown method RangeStream for service etcdserverpb.KV"
    } else if request.sort_order != SortOrder::None {
        "RangeStream does not support custom sort orders"
    } else if filters.iter().any(|revision| *revision != 0) {
        "RangeStream does not support revision filters"
    } else {
        return Ok(());
    };
    Err(ClientError::Status(Status::new(Code::Unimplemented, reason)))
}

/// Creates the request from flags and arguments. `txn` uses it, too.
pub fn range_request(flags: &Flags) -> Result<RangeRequest, Exit> {
    let Some((key, rest)) = flags.args.split_first() else {
        return Err(Exit::bad_args("get command needs one argument as key and an optional argument as range_end"));
    };
    let (prefix, from) = (flags.bool("prefix"), flags.bool("from-key"));
    if prefix && from {
        return Err(Exit::bad_args("`--prefix` and `--from-key` cannot be set at the same time, choose one"));
    }
    if flags.bool("keys-only") && flags.bool("count-only") {
        return Err(Exit::bad_args("`--keys-only` and `--count-only` cannot be set at the same time, choose one"));
    }
    let serializable = is_serializable(flags)?;
    if !rest.is_empty() && (prefix || from) {
        let message = "too many arguments, only accept one argument when `--prefix` or `--from-key` is set";
        return Err(Exit::bad_args(message));
    }
    let (sort_order, sort_target) = sort(flags)?;
    let [min_create_revision, max_create_revision] =
        revisions(flags, ["min-create-rev", "max-create-rev"], "CreateRev")?;
    let [min_mod_revision, max_mod_revision] = revisions(flags, ["min-mod-rev", "max-mod-rev"], "ModRev")?;
    let mut request = RangeRequest {
        key: key.as_str().into(),
        range_end: rest.first().map(|end| end.as_str().into()).unwrap_or_default(),
        limit: flags.int("limit"),
        revision: flags.int("rev").max(0),
        sort_order,
        sort_target,
        serializable,
        keys_only: flags.bool("keys-only"),
        count_only: flags.bool("count-only"),
        min_create_revision,
        max_create_revision,
        min_mod_revision,
        max_mod_revision,
    };
    if prefix || from {
        request.range_end = if prefix { prefix_end(&request.key) } else { from_key() };
        if key.is_empty() {
            // The first possible key, because the server accepts no empty one.
            request.key = from_key();
        }
    }
    Ok(request)
}

/// Whether `--consistency` requests a serializable read.
pub fn is_serializable(flags: &Flags) -> Result<bool, Exit> {
    match flags.text("consistency") {
        "s" => Ok(true),
        "l" => Ok(false),
        other => Err(Exit::new(code::BAD_FEATURE, format!("unknown consistency flag {}", go_compat::quote(other)))),
    }
}

/// Both ends of a range of revisions; 0 means no limit.
fn revisions(flags: &Flags, names: [&str; 2], what: &str) -> Result<[i64; 2], Exit> {
    let [min, max] = names.map(|name| flags.int(name).max(0));
    if max > 0 && min > max {
        return Err(Exit::new(code::BAD_FEATURE, format!("getMin{what}(={min}) > getMax{what}(={max})")));
    }
    Ok([min, max])
}

fn sort(flags: &Flags) -> Result<(SortOrder, SortTarget), Exit> {
    let order = match flags.text("order").to_uppercase().as_str() {
        "ASCEND" => SortOrder::Ascend,
        "DESCEND" => SortOrder::Descend,
        "" => SortOrder::None,
        _ => return Err(Exit::new(code::BAD_FEATURE, format!("bad sort order {}", flags.text("order")))),
    };
    let target = match flags.text("sort-by").to_uppercase().as_str() {
        "CREATE" => SortTarget::Create,
        "KEY" | "" => SortTarget::Key,
        "MODIFY" => SortTarget::Mod,
        "VALUE" => SortTarget::Value,
        "VERSION" => SortTarget::Version,
        _ => return Err(Exit::new(code::BAD_FEATURE, format!("bad sort target {}", flags.text("sort-by")))),
    };
    // This is the natural order of the keys. Without an explicit sort, a limit lets the server stop early
    // (client/v3/op.go).
    let order = if (target, order) == (SortTarget::Key, SortOrder::Ascend) { SortOrder::None } else { order };
    Ok((order, target))
}
