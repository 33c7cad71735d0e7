//! The IDs and lifetimes of leases.

use super::{is_refused, query};
use crate::declared::Call;
use crate::finding::{Finding, is_number, say};
use cmd_etcd::facts::Reply;
use etcd_api::rpc::errors;

/// The most hexadecimal digits in the ID of a lease.
const ID_DIGITS: usize = 16;

pub fn explain(call: &Call<'_>) -> Option<Finding> {
    let operands = call.operands();
    let id = match call.path[..] {
        ["lease", "grant"] => return lifetime(call, &operands),
        ["lease", "list"] | ["lease"] => return None,
        ["put"] => call.flags.text("lease"),
        _ => operands.first()?,
    };

    let is_unknown = is_refused(call, errors::lease_not_found())
        || matches!(call.run.fact().as_deref(), Some(Reply::TimeToLive(-1)));
    let is_hexadecimal = i64::from_str_radix(id, 16).is_ok();
    if !is_unknown
        && (call.path != ["lease", "keep-alive"] && (is_hexadecimal || !call.has_failed()) || call.is_stuck())
    {
        return None;
    }
    if id.split(' ').next() == Some("lease") {
        return Some(say!(
            "This is the whole sentence that `lease grant` prints. The ID is only its second word, which `awk \
             '{{print $2}}'` cuts out."
        ));
    }

    let Reply::Leases(leases) = &*query(call, &["lease", "list"])? else { return None };
    let ids: Vec<String> = leases.iter().map(|lease| format!("{lease:016x}")).collect();
    let finding = if let Some(lease) = id.parse().ok().filter(|lease| leases.contains(lease)) {
        call.offer(
            say!("This is the lease's ID in decimal, as JSON shows it. etcdctl needs it in hexadecimal."),
            call.args.replace_part(id, &format!("{lease:x}")),
        )?
    } else if leases.iter().any(|lease| is_rounded(id, *lease)) {
        say!(
            "This ID has been rounded, because it is too long for the numbers of a tool such as `jq`. Take it as text \
             from `etcdctl lease grant` or `etcdctl lease list`, which print it in hexadecimal."
        )
    } else if id.len() > ID_DIGITS && is_number(id) {
        say!("This is a decimal number, but etcdctl needs the ID in hexadecimal. `etcdctl lease list` shows the IDs.")
    } else if let Some(digits) = id.strip_prefix("0x") {
        call.offer(say!("Write the hexadecimal ID of a lease without `0x`."), call.args.replace_part(id, digits))?
    } else if id.len() < 6 && is_number(id.trim_end_matches(['s', 'm', 'h'])) {
        say!(
            "This needs the ID of a lease, not a time. `etcdctl lease grant SECONDS` creates a lease, and prints its \
             ID."
        )
    } else if !id.chars().all(|c| c.is_ascii_hexdigit()) {
        say!("This needs the hexadecimal ID of a lease, not a key or a name. `etcdctl lease list` shows the IDs.")
    } else if call.has_removed(id) && call.verb() == "lease"
        || call.has_succeeded() && call.path != ["lease", "keep-alive"]
        || ids.iter().any(|known| known == id)
    {
        return None;
    } else {
        say!(
            "No lease has this ID: it has expired, was revoked, or never existed. `etcdctl lease list` shows the \
             current ones."
        )
    };
    Some(finding.at(id))
}

/// Whether a word is what remains of a lease's ID after a tool has read it as a floating-point number, in decimal or
/// in hexadecimal. Leases follow each other closely, so being near an ID is not enough.
fn is_rounded(word: &str, lease: i64) -> bool {
    let float = lease as f64;
    // A tool prints either all digits, or only those that it needs, and then zeros.
    let printed = [format!("{float:.0}"), float.to_string()];
    let mut numbers = printed.iter().filter_map(|digits| digits.parse::<i64>().ok());
    numbers.any(|number| number != lease && (word == number.to_string() || i64::from_str_radix(word, 16) == Ok(number)))
}

fn lifetime(call: &Call<'_>, operands: &[&str]) -> Option<Finding> {
    if operands.len() == 2 && call.has_failed() {
        return Some(say!(
            "`lease grant` accepts only the number of seconds. You attach a key afterward, with `put KEY VALUE \
             --lease=ID`."
        ));
    }
    let [time] = operands else { return None };
    if let Some(&Reply::Granted { seconds, .. }) = call.run.fact().as_deref()
        && time.parse().is_ok_and(|asked: i64| asked < seconds)
    {
        return Some(say!(
            "etcd has granted {seconds} seconds, its minimum. A lease has to outlast the election of a new leader, so the \
             minimum is one and a half election timeouts, rounded up."
        ));
    }
    if !call.has_failed() || is_number(time) {
        return None;
    }

    let finding = say!("`lease grant` needs the lifetime as a plain number of seconds, without a unit.").at(time);
    let units = [("s", 1), ("m", 60), ("min", 60), ("h", 3_600)];
    match units.iter().find_map(|(unit, seconds)| time.strip_suffix(unit)?.parse::<u64>().ok()?.checked_mul(*seconds)) {
        Some(seconds) => call.offer(finding, call.with_operands(&[&seconds.to_string()])),
        None => Some(finding),
    }
}
