//! Parses the lines of a transaction: comparisons such as `value("key") = "text"`, and requests such as `put key text`.

use etcd::rpc::{Compare, CompareResult, CompareTarget, RequestOp};

use crate::flags::{Command, HELP, Resolution, Tool, UsageError, UsageStyle};
use crate::invocation::{Exit, Invocation, code};
use go_compat::Scanned;

use super::argify::argify;
use super::{del, get, put};

/// The commands in a transaction.
static OPERATIONS: Command =
    Command::group("", "", "Operations of a transaction", &[&put::PUT, &get::GET, &del::DEL, &HELP]);

fn invalid(message: impl std::fmt::Display) -> Exit {
    Exit::new(code::INVALID_INPUT, message)
}

/// Parses a comparison.
pub fn parse_compare(invocation: &Invocation, line: &str) -> Result<Compare, Exit> {
    let Some((target, rest)) = line.split_once('(') else {
        return Err(invalid(format!("malformed comparison: {line}")));
    };
    let Scanned { key, op, value, count } = go_compat::scan_compare(rest);
    if count != 3 {
        let (key, value) = (go_compat::quote_bytes(&key), go_compat::quote_bytes(&value));
        return Err(invalid(format!("malformed comparison: {line}; got {target}({key}) {op} {value}")));
    }
    let number = || {
        let text = String::from_utf8_lossy(&value);
        go_compat::parse_int(&text, 10).map_err(|_| invalid(format!("invalid txn compare request: {line}")))
    };
    let target = match target {
        "ver" | "version" => CompareTarget::Version(number()?),
        "c" | "create" => CompareTarget::Create(number()?),
        "m" | "mod" => CompareTarget::Mod(number()?),
        "val" | "value" => CompareTarget::Value(value.clone().into()),
        "lease" if result(&op).is_none() => return Err(crash(invocation, UNKNOWN_RESULT)),
        "lease" => {
            invocation.process.record_fact(|| crate::facts::LeaseComparison);
            return Err(crash(invocation, "bad value"));
        }
        other => return Err(invalid(format!("malformed comparison: {line} (unknown target {other})"))),
    };
    match result(&op) {
        Some(result) => Ok(Compare { result, target, key: key.into(), ..Compare::default() }),
        None => Err(crash(invocation, UNKNOWN_RESULT)),
    }
}

const UNKNOWN_RESULT: &str = "Unknown result op";

fn result(op: &str) -> Option<CompareResult> {
    match op {
        "=" => Some(CompareResult::Equal),
        "!=" => Some(CompareResult::NotEqual),
        ">" => Some(CompareResult::Greater),
        "<" => Some(CompareResult::Less),
        _ => None,
    }
}

/// The upstream client library panics here. This prints the same message, with the correct syntax.
fn crash(invocation: &Invocation, reason: &str) -> Exit {
    let advice = "etcdctl gives up here. Comparisons are =, !=, < and >, of version, create, mod or value.";
    invocation.eprint(format!("panic: {reason}\n\n{advice}\n"));
    Exit::silent(code::BAD_CONNECTION)
}

/// Parses a request.
pub fn parse_operation(invocation: &Invocation, line: &str) -> Result<RequestOp, Exit> {
    let words = argify(line)?;
    if words.len() < 2 {
        return Err(invalid(format!("invalid txn compare request: {line}")));
    }
    let operations = Tool { root: &OPERATIONS, style: UsageStyle::Cobra, release: invocation.release.clone() };
    let (chain, flags) = match operations.resolve(&words) {
        Resolution::Run { chain, flags } => (chain, flags),
        Resolution::Error(UsageError::Flags { usage, .. }) => {
            invocation.eprint(format!("{usage}\n"));
            return Err(invalid(format!("invalid txn request: {line}")));
        }
        _ => return Err(invalid(format!("invalid txn request: {line}"))),
    };
    match chain.last().map(|c| c.name) {
        Some("put") => put::put_operation(&flags).map(RequestOp::Put),
        Some("get") => get::range_request(&flags).map(RequestOp::Range),
        _ => {
            let request = del::delete_request(&flags)?;
            if let Some(warning) = del::range_warning(&flags, &invocation.release) {
                invocation.eprint(warning);
            }
            Ok(RequestOp::DeleteRange(request))
        }
    }
}
