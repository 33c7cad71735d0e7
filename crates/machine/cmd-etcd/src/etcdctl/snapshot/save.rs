//! `etcdctl snapshot save` (etcd: client/v3/snapshot/v3_snapshot.go).

use etcd::server::Fields;
use protocol::store::ToolReport;
use shell::FsError;

use crate::client::{Client, ClientError, Context, Logger, grpc_text};
use crate::flags::Command;
use program::Feature;

use crate::etcdutl;
use crate::invocation::{Exit, Invocation, code};
use crate::log::{self, file_error};

use super::super::global::{Settings, command_context, settings};

/// The logger of the client that downloads the snapshot.
const LOGGER: &str = "client";

pub static SAVE: Command =
    Command::leaf("save", "<filename>", "Stores all of a member's data in a file", &[], |invocation| {
        Box::pin(run(invocation))
    })
    .examples(super::EXAMPLES);

async fn run(mut invocation: Invocation) -> Result<(), Exit> {
    let [name] = invocation.args() else {
        let what = if invocation.release.has(Feature::SnapshotExamples) { " <filename>" } else { "" };
        return Err(Exit::bad_args(format!("snapshot save expects one argument{what}")));
    };
    let name = name.clone();
    let settings = settings(&mut invocation).await?;
    // Saving a large database can take long, so only an explicit timeout applies.
    let context = match invocation.flags.changed("command-timeout") {
        true => command_context(&invocation),
        false => Context::background(),
    };
    let saved = save(&invocation, settings, &context, &name).await;
    let version = saved.map_err(|text| Exit::new(code::INTERRUPTED, text))?;
    invocation.println(format_args!("Snapshot saved at {name}"));
    if !version.is_empty() {
        invocation.println(format_args!("Server version {version}"));
    }
    Ok(())
}

/// Saves a snapshot. Returns its storage version if the client requests that.
async fn save(
    invocation: &Invocation,
    mut settings: Settings,
    context: &Context,
    name: &str,
) -> Result<String, String> {
    let process = &invocation.process;
    let [endpoint] = &settings.config.endpoints[..] else {
        let endpoints = settings.config.endpoints.join(" ");
        return Err(format!("snapshot must be requested to one selected node, not multiple [{endpoints}]"));
    };
    let endpoint = endpoint.clone();
    settings.config.logger = Logger::new(LOGGER, &invocation.release);
    let connected = Client::new(process, &invocation.transport, settings.config).await;
    let client = connected.map_err(|e| e.to_string())?;
    let files = process.fs();
    let (part, path) = (format!("{name}.part"), process.path(name));
    let part_path = process.path(&part);
    files
        .write(&part_path, Vec::new())
        .map_err(|e| format!("could not open {part} ({})", file_error("open", &part, e)))?;
    let info = |caller: &str, message: &str, fields: Fields| log_step(invocation, "", caller, message, fields);
    let path_field = |path: &str| Fields::default().text("path", path);
    info("snapshot/v3_snapshot.go:65", "created temporary db file", path_field(&part));
    let received = client.within(context, download(&client, invocation, &endpoint)).await;
    let mut version = String::new();
    let sealed = received.map_err(|e| e.to_string()).and_then(|bytes| {
        // As upstream, a full disk fails before the hash is checked, which takes most of the work.
        files.append(&part_path, &bytes).map_err(|e| file_error("write", &part, e))?;
        let size = bytes.len();
        if invocation.release.has(Feature::StorageVersion) {
            version = etcdutl::storage_version(&bytes);
        }
        etcdutl::seal(&bytes, invocation.revision).ok_or_else(|| format!("sha256 checksum not found [bytes: {size}]"))
    });
    let stored = sealed.and_then(|file| {
        let size = file.len() as u64;
        files.write(&part_path, file).map_err(|e| file_error("write", &part, e))?;
        // Only the owner can read the cluster's data.
        let _ = files.with(|files| files.chmod(&part_path, 0o600));
        files.rename(&part_path, &path).map_err(|e| {
            // Go checks whether the new name is a directory before it calls the system.
            let why = match e {
                _ if name.is_empty() => FsError::NotFound,
                FsError::IsADirectory => FsError::Exists,
                other => other,
            };
            let reason = file_error("rename", &format!("{part} {name}"), why);
            format!("could not rename {part} to {name} ({reason})")
        })?;
        Ok(size)
    });
    if stored.is_err() {
        // An incomplete file is useless. If its removal fails, too, the first error is more important.
        let _ = files.remove_file(&part_path);
    }
    let bytes = stored?;
    process.record_fact(|| ToolReport::Saved { path: name.to_owned(), bytes });

    let size = go_compat::humanize_bytes(bytes);
    let fetched = Fields::default().text("endpoint", &endpoint).text("size", &size).text("took", "now");
    let fetched = if version.is_empty() { fetched } else { fetched.text("etcd-version", &version) };
    info("snapshot/v3_snapshot.go:88", "fetched snapshot", fetched);
    info("snapshot/v3_snapshot.go:97", "saved", path_field(name));
    Ok(version)
}

/// Downloads the member's database and its hash.
async fn download(client: &Client, invocation: &Invocation, endpoint: &str) -> Result<Vec<u8>, ClientError> {
    let mut stream = client.snapshot().await?;
    let info = |caller: &str, message: &str| log_step(invocation, LOGGER, caller, message, Fields::default());
    info("v3/maintenance.go:212", "opened snapshot stream; downloading");

    let mut received = Vec::new();
    if invocation.release.has(Feature::StorageVersion) {
        // The client waits for the first part, because that has the version.
        let first = stream.next().await.map_err(|error| log_refusal(invocation, error))?;
        received.extend_from_slice(&first.unwrap_or_default());
    }

    let fields = Fields::default().text("endpoint", endpoint);
    log_step(invocation, "", "snapshot/v3_snapshot.go:73", "fetching snapshot", fields);
    while let Some(blob) = stream.next().await? {
        received.extend_from_slice(&blob);
    }
    info("v3/maintenance.go:220", "completed snapshot read; closing");
    Ok(received)
}

/// Logs that the stream has failed. Returns the error in gRPC's words (etcd: client/v3/maintenance.go,
/// `SnapshotWithVersion`).
fn log_refusal(invocation: &Invocation, error: ClientError) -> ClientError {
    let ClientError::Status(status) = &error else { return error };
    let text = grpc_text(status);
    let message = "failed to receive from snapshot stream; closing";
    log::json(
        &invocation.process,
        "warn",
        LOGGER,
        "v3/maintenance.go:304",
        message,
        Fields::default().text("error", &text),
    );
    ClientError::Other(text)
}

fn log_step(invocation: &Invocation, logger: &str, caller: &str, message: &str, fields: Fields) {
    if invocation.release.has(Feature::SnapshotLog) {
        log::json(&invocation.process, "info", logger, caller, message, fields);
    }
}
