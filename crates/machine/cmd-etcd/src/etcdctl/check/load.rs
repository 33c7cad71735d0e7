//! Generates load on a cluster and measures the results (etcd: pkg/report/report.go).

use sorted::SortedMap;
use std::cell::{Cell, RefCell};

use etcd::rpc::{CompactionRequest, DefragmentRequest, DeleteRangeRequest, PutRequest, RangeRequest};

use crate::client::{Client, ClientConfig, Context, prefix_end};
use crate::flags::{Flag, releases_with};
use program::Feature;

use crate::invocation::{Exit, Invocation, code};
use crate::together::all;
use program::transport::LocalBoxFuture;

use super::super::global::{client, settings};

/// The timeout for cleaning up, in nanoseconds.
const CLEANUP: i64 = 30_000_000_000;

/// The width of a progress bar without a terminal.
const BAR_WIDTH: usize = 80;

/// The most writes of a check. Every member keeps them in memory, so the large loads would need gigabytes.
const WRITES_MAX: u64 = 100_000;

/// The number of writes that a check makes out of those that it wants. Gives a notice if they are fewer.
pub fn affordable(invocation: &Invocation, wanted: u64) -> u64 {
    if wanted > WRITES_MAX {
        invocation.process.notice(format!(
            "Kubarium has no memory for the {wanted} writes of this load, so the check ends after {WRITES_MAX}; use \
             --load=s or --load=m for a whole check."
        ));
    }
    wanted.min(WRITES_MAX)
}

/// A size of load.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// The writes per second, or the total number of writes.
    pub limit: u64,
    pub clients: usize,
}

/// The flags of a check. `prefix` is the default prefix of its keys.
pub const fn flags(prefix: &'static str) -> [Flag; 4] {
    [
        Flag::text("load", "how much: s(mall), m(edium), l(arge), xl").default("s"),
        Flag::text("prefix", "what the written keys begin with").default(prefix),
        Flag::switch("auto-compact", "compact when done").only_in(releases_with(Feature::CheckCleanup)),
        Flag::switch("auto-defrag", "defragment when done").only_in(releases_with(Feature::CheckCleanup)),
    ]
}

/// A prepared check with its load, prefix and clients.
pub struct Check {
    pub load: Load,
    pub prefix: String,
    pub config: ClientConfig,
    pub clients: Vec<Client>,
}

impl Check {
    /// Reads the flags and connects all clients. Fails if there are already keys under the prefix. `quote` encloses the
    /// command in the error message.
    pub async fn begin(invocation: &mut Invocation, loads: &[Load; 4], quote: &str) -> Result<Self, Exit> {
        let load = loads[size(invocation.flags.text("load"))?];
        let prefix = invocation.flags.text("prefix").to_owned();
        let config = settings(invocation).await?.config;
        let mut clients = Vec::with_capacity(load.clients);
        for _ in 0..load.clients {
            clients.push(client(invocation, config.clone()).await?);
        }
        let advice = format!("{quote}etcdctl del --prefix {prefix}{quote}");
        refuse_existing(&clients[0], &prefix, &advice).await?;
        Ok(Self { load, prefix, config, clients })
    }

    /// Deletes the written keys and, if requested, compacts and defragments.
    pub async fn end(&self, invocation: &Invocation) -> Result<(), Exit> {
        clean_up(invocation, &self.clients[0], &self.prefix, invocation.flags.bool("auto-compact")).await?;
        match invocation.flags.bool("auto-defrag") {
            true => defragment(invocation, &self.clients[0]).await,
            false => Ok(()),
        }
    }
}

/// The measurements, with times in microseconds.
#[derive(Default)]
pub struct Measured {
    latencies: RefCell<Vec<u64>>,
    errors: RefCell<SortedMap<String, u64>>,
    pub total: Cell<u64>,
}

impl Measured {
    /// The writes per second.
    pub fn rate(&self) -> f64 {
        self.latencies.borrow().len() as f64 * 1e6 / self.total.get().max(1) as f64
    }

    /// The longest duration of a write in seconds.
    pub fn slowest(&self) -> f64 {
        self.latencies.borrow().iter().max().copied().unwrap_or(0) as f64 / 1e6
    }

    /// The standard deviation in seconds.
    pub fn deviation(&self) -> f64 {
        let latencies = self.latencies.borrow();
        let count = latencies.len().max(1) as f64;
        let average = latencies.iter().sum::<u64>() as f64 / count;
        let squares: f64 = latencies.iter().map(|l| (*l as f64 - average).powi(2)).sum();
        (squares / count).sqrt() / 1e6
    }

    /// The lines about errors; empty if there were none.
    pub fn error_lines(&self) -> Vec<String> {
        let errors = self.errors.borrow();
        if errors.is_empty() {
            return Vec::new();
        }
        let each = errors.iter().map(|(error, count)| format!("FAIL: ERROR({error}) -> {count}"));
        std::iter::once("FAIL: too many errors".to_owned()).chain(each).collect()
    }
}

/// The index of a load by its name or alias.
fn size(name: &str) -> Result<usize, Exit> {
    match name {
        "s" | "small" => Ok(0),
        "m" | "medium" => Ok(1),
        "l" | "large" => Ok(2),
        "xl" | "xLarge" => Ok(3),
        _ => Err(Exit::new(code::BAD_FEATURE, format!("unknown load option {name}"))),
    }
}

/// Fails if there are already keys under the prefix.
async fn refuse_existing(client: &Client, prefix: &str, advice: &str) -> Result<(), Exit> {
    let range_end = prefix_end(prefix.as_bytes());
    let get = RangeRequest { key: prefix.into(), range_end, limit: 1, ..RangeRequest::default() };
    match client.range(&Context::background(), get).await?.kvs.is_empty() {
        true => Ok(()),
        false => {
            let message = format!("prefix {} has keys. Delete with {advice} first", go_compat::quote(prefix));
            Err(Exit::new(code::INVALID_INPUT, message))
        }
    }
}

/// Writes with several clients concurrently. `when` returns the start time of the write with this number, or `None` at
/// the end. `each` is called after every write.
pub async fn write(
    invocation: &Invocation,
    clients: &[Client],
    make: &dyn Fn() -> PutRequest,
    when: &dyn Fn(u64) -> Option<u64>,
    each: &dyn Fn(),
) -> Measured {
    let process = &invocation.process;
    let measured = Measured::default();
    let started = process.now();
    let next = Cell::new(0);
    let worker = async |client: &Client| {
        loop {
            let number = next.get();
            next.set(number + 1);
            let Some(at) = when(number) else { return };
            process.sleep((started + at).saturating_sub(process.now())).await;
            let begun = process.now();
            match client.put(&Context::background(), make()).await {
                Ok(_) => measured.latencies.borrow_mut().push(process.now() - begun),
                Err(error) => *measured.errors.borrow_mut().entry(error.to_string()).or_default() += 1,
            }
            each();
        }
    };
    all(clients.iter().map(|c| Box::pin(worker(c)) as LocalBoxFuture<'_, ()>).collect()).await;
    measured.total.set(process.now() - started);
    measured
}

/// A put of `value_size` zero bytes to a random key under `prefix`.
pub fn random_put(invocation: &Invocation, prefix: &str, key_size: usize, value_size: usize) -> PutRequest {
    let mut key = prefix.as_bytes().to_vec();
    key.extend_from_slice(&invocation.process.random().to_be_bytes());
    key.resize(prefix.len() + key_size, 0);
    PutRequest { key: key.into(), value: vec![0; value_size].into(), ..PutRequest::default() }
}

/// Deletes the written keys and, if requested, compacts.
async fn clean_up(invocation: &Invocation, client: &Client, prefix: &str, compact: bool) -> Result<(), Exit> {
    let context = Context::with_timeout(&invocation.process, CLEANUP);
    let range_end = prefix_end(prefix.as_bytes());
    let delete = DeleteRangeRequest { key: prefix.into(), range_end, ..DeleteRangeRequest::default() };
    let deleted = match client.delete_range(&context, delete).await {
        Ok(deleted) => deleted,
        Err(error) => {
            invocation.println(format_args!("FAIL: Cleanup failed during key deletion: ERROR({error})"));
            return Ok(());
        }
    };
    if compact {
        let revision = deleted.header.revision;
        invocation.println(format_args!("Compacting with revision {revision}"));
        let context = Context::with_timeout(&invocation.process, CLEANUP);
        client.compact(&context, CompactionRequest { revision, physical: true }).await?;
        invocation.println(format_args!("Compacted with revision {revision}"));
    }
    Ok(())
}

/// Defragments every endpoint of the client.
async fn defragment(invocation: &Invocation, client: &Client) -> Result<(), Exit> {
    for endpoint in client.endpoints() {
        let shown = go_compat::quote(endpoint);
        invocation.println(format_args!("Defragmenting {shown}"));
        let context = Context::with_timeout(&invocation.process, CLEANUP);
        client.dial(endpoint).await?.defragment(&context, DefragmentRequest {}).await?;
        invocation.println(format_args!("Defragmented {shown}"));
    }
    Ok(())
}

/// A progress bar, which is redrawn on its line: `\r 30 / 60 Boooom      ! 50.00% 30s`.
pub fn bar(done: u64, of: u64, seconds: u64) -> String {
    let percent = done as f64 * 100.0 / of.max(1) as f64;
    let elapsed = go_compat::format_duration(i64::try_from(seconds).unwrap_or(0).saturating_mul(1_000_000_000));
    let (left, right) = (format!(" {done} / {of} "), format!(" {percent:.2}% {elapsed}"));
    let room = BAR_WIDTH.saturating_sub(left.len() + right.len() + 2);
    let filled = usize::try_from(done * room as u64 / of.max(1)).unwrap_or(room).min(room);
    let body = match filled {
        0 => String::new(),
        n => format!("{}m", "o".repeat(n - 1)),
    };
    format!("\r{left}B{body:room$}!{right}")
}
