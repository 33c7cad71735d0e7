//! `etcdctl txn`: reads comparisons, success requests and failure requests from standard input.

use etcd::rpc::{RequestOp, ResponseOp, TxnRequest, TxnResponse};
use machine_api::tips::{Comparison, Setback};

use crate::client::Context;
use crate::facts::InvalidTransaction;
use crate::flags::{Command, Flag};
use crate::invocation::{Exit, Invocation, RunFuture, code};

use super::global::{connect, show};
use super::txn_parse::{parse_compare, parse_operation};

/// The maximum length of a line. The server accepts at most 1.5 MiB.
const MAX_LINE: usize = 16 << 20;

pub static TXN: Command = Command::leaf(
    "txn",
    "[options]",
    "Does several things in one transaction",
    &[&[Flag::switch("interactive", "say what is expected next").short('i')]],
    |invocation| -> RunFuture { Box::pin(run(invocation)) },
);

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    if !invocation.args().is_empty() {
        return Err(Exit::bad_args("txn command does not accept argument"));
    }
    let connected = connect(&mut invocation).await?;
    let comparisons = read_compares(&invocation).await?;
    let compare = comparisons.iter().map(|comparison| comparison.compare.clone()).collect();
    let success = read_operations(&invocation, "success requests (get, put, del):").await?;
    let failure = read_operations(&invocation, "failure requests (get, put, del):").await?;
    let request = TxnRequest { compare, success, failure };
    let response = connected.client.txn(&Context::background(), request).await?;
    if !response.succeeded {
        let revision = compared_revision(&response);
        invocation.process.record_fact(|| Setback::Comparisons { all: comparisons, revision });
    }
    show(&invocation, connected.format, &response)
}

/// The revision before the writes of a transaction.
fn compared_revision(response: &TxnResponse) -> i64 {
    let has_written = response.responses.iter().any(|response| match response {
        ResponseOp::Put(_) => true,
        ResponseOp::DeleteRange(deletion) => deletion.deleted > 0,
        ResponseOp::Range(_) | ResponseOp::Txn(_) => false,
    });
    response.header.revision - i64::from(has_written)
}

fn prompt(invocation: &Invocation, text: &str) {
    if invocation.flags.bool("interactive") {
        invocation.println(text);
    }
}

/// The next line without surrounding blanks; `None` for the empty line that ends a section.
async fn next_line(invocation: &Invocation) -> Result<Option<String>, Exit> {
    let line = invocation.process.stdin.read_line(MAX_LINE).await.ok().flatten().unwrap_or_default();
    let Some(line) = line.strip_suffix(b"\n") else {
        invocation.process.record_fact(|| InvalidTransaction::Unfinished);
        // Go's reader returns EOF for a last line without a newline.
        return Err(Exit::new(code::INVALID_INPUT, "EOF"));
    };
    let line = String::from_utf8_lossy(line).trim().to_owned();
    Ok((!line.is_empty()).then_some(line))
}

async fn read_compares(invocation: &Invocation) -> Result<Vec<Comparison>, Exit> {
    prompt(invocation, "compares:");
    let mut compares = Vec::new();
    while let Some(line) = next_line(invocation).await? {
        let record =
            |_: &Exit| invocation.process.record_fact(|| InvalidTransaction::Comparison(format!("{line:.80}")));
        let compare = parse_compare(invocation, &line).inspect_err(record)?;
        compares.push(Comparison { text: format!("{line:.80}"), compare });
    }
    Ok(compares)
}

async fn read_operations(invocation: &Invocation, title: &str) -> Result<Vec<RequestOp>, Exit> {
    prompt(invocation, title);
    let mut operations = Vec::new();
    while let Some(line) = next_line(invocation).await? {
        let record = |_: &Exit| invocation.process.record_fact(|| InvalidTransaction::Request(format!("{line:.80}")));
        operations.push(parse_operation(invocation, &line).inspect_err(record)?);
    }
    Ok(operations)
}
