//! Downloads the database of a member.

use etcd::Bytes;
use etcd::rpc::{Response, SnapshotRequest};

use super::{Client, ClientError, OpenStream, retry};

/// A running download.
pub struct SnapshotStream {
    client: Client,
    stream: OpenStream,
    /// Whether data has arrived. After that, a broken download is not retried.
    received: bool,
}

impl Client {
    /// Starts to download the database of a member.
    pub async fn snapshot(&self) -> Result<SnapshotStream, ClientError> {
        let stream = self.open(SnapshotRequest {}.into()).await?;
        Ok(SnapshotStream { client: self.clone(), stream, received: false })
    }
}

impl SnapshotStream {
    /// The next chunk; `None` at the end.
    pub async fn next(&mut self) -> Result<Option<Bytes>, ClientError> {
        loop {
            let status = match self.stream.recv().await {
                Ok(Some(Response::Snapshot(part))) => {
                    self.received = true;
                    return Ok(Some(part.blob));
                }
                Ok(_) => return Ok(None),
                Err(status) => status,
            };
            let policy = retry::Policy::Repeatable;
            if self.received || !retry::is_safe(policy, &status, self.client.endpoints().len()) {
                return Err(ClientError::Status(status));
            }
            self.client.process().sleep(retry::BACKOFF).await;
            self.stream = self.client.open(SnapshotRequest {}.into()).await?;
        }
    }
}
