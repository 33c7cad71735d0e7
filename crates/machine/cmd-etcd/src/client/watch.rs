//! Resumable watches (etcd: client/v3/watch.go). When a stream breaks, its watchers are created again after the last
//! revision that they received, so that no event is lost or repeated.

use std::collections::VecDeque;

use etcd::rpc::{
    Code, Request, Response, Status, WatchCreateRequest, WatchProgressRequest, WatchRequest, WatchResponse, errors,
};

use super::{Client, ClientError, OpenStream};

/// The back-off before a broken stream is reopened, in microseconds.
const FIRST_BACKOFF: u64 = 1_000;
const LONGEST_BACKOFF: u64 = 100_000;

/// Watchers that share one stream.
pub struct WatchStream {
    client: Client,
    /// Whether the stream ends when the member has no leader, instead of staying silent (upstream:
    /// `WithRequireLeader`).
    require_leader: bool,
    stream: Option<OpenStream>,
    watchers: Vec<Watcher>,
    /// Watchers to create on the current stream. The request for the first one is pending.
    creating: VecDeque<usize>,
    /// Whether to request a progress notification after they are created.
    progress_wanted: bool,
    backoff: u64,
    ready: VecDeque<(usize, Watched)>,
}

struct Watcher {
    request: WatchCreateRequest,
    id: Option<i64>,
    ended: bool,
}

/// A result of a watcher.
#[derive(Clone, Debug, PartialEq)]
pub enum Watched {
    /// Events, or a progress notification.
    Response(WatchResponse),
    /// The watcher has failed and ends.
    Failed { response: WatchResponse, error: ClientError },
    /// The server has ended the watcher without an error.
    Closed,
}

impl WatchStream {
    pub fn new(client: &Client) -> Self {
        Self {
            client: client.clone(),
            require_leader: false,
            stream: None,
            watchers: Vec::new(),
            creating: VecDeque::new(),
            progress_wanted: false,
            backoff: FIRST_BACKOFF,
            ready: VecDeque::new(),
        }
    }

    /// Makes the stream end when the member has no leader.
    pub fn require_leader(self) -> Self {
        Self { require_leader: true, ..self }
    }

    /// Adds a watcher. Returns the index that identifies its results.
    pub fn add(&mut self, request: WatchCreateRequest) -> usize {
        self.watchers.push(Watcher { request, id: None, ended: false });
        let index = self.watchers.len() - 1;
        self.enqueue(index);
        index
    }

    /// Requests a progress notification after all watchers are created. Does nothing if there are none.
    pub fn request_progress(&mut self) {
        self.progress_wanted = self.watchers.iter().any(|w| !w.ended);
        self.ask_for_progress();
    }

    fn ask_for_progress(&mut self) {
        if let (true, true, Some(stream)) = (self.progress_wanted, self.creating.is_empty(), &mut self.stream) {
            self.progress_wanted = false;
            stream.send(WatchRequest::Progress(WatchProgressRequest {}));
        }
    }

    /// The next result of any watcher. You can drop the future and call this again.
    pub async fn next(&mut self) -> (usize, Watched) {
        loop {
            if let Some(ready) = self.ready.pop_front() {
                return ready;
            }
            if self.watchers.iter().all(|w| w.ended) {
                std::future::pending::<()>().await;
            }
            if self.stream.is_none()
                && let Err(error) = self.reopen().await
            {
                self.fail_all(error);
                continue;
            }
            let Some(stream) = &mut self.stream else { continue };
            match stream.recv().await {
                Ok(Some(Response::Watch(response))) => self.take(response),
                Ok(Some(_)) => {}
                Ok(None) => self.broken(Status::new(Code::Unavailable, "EOF")).await,
                Err(status) => self.broken(status).await,
            }
        }
    }

    /// Opens a stream and starts to create the active watchers.
    async fn reopen(&mut self) -> Result<(), ClientError> {
        let live: Vec<usize> = (0..self.watchers.len()).filter(|i| !self.watchers[*i].ended).collect();
        let Some(first) = live.first() else { return Ok(()) };
        let create = WatchRequest::Create(self.watchers[*first].request.clone());
        let stream = self.client.open(Request::Watch(create)).await?;
        live.iter().for_each(|i| self.watchers[*i].id = None);
        self.creating = live.into();
        self.stream = Some(stream);
        Ok(())
    }

    fn enqueue(&mut self, index: usize) {
        let Some(stream) = &mut self.stream else { return };
        self.creating.push_back(index);
        if self.creating.len() == 1 {
            stream.send(WatchRequest::Create(self.watchers[index].request.clone()));
        }
    }

    fn take(&mut self, response: WatchResponse) {
        if response.created {
            return self.created(response);
        }
        if response.watch_id < 0 {
            // A progress notification for all watchers of the stream.
            let live = (0..self.watchers.len()).filter(|i| self.watchers[*i].id.is_some());
            let notices: Vec<_> = live.map(|i| (i, Watched::Response(response.clone()))).collect();
            self.ready.extend(notices);
            return;
        }
        let Some(index) = self.watchers.iter().position(|w| w.id == Some(response.watch_id)) else { return };
        let watcher = &mut self.watchers[index];
        watcher.request.start_revision = match response.events.last() {
            Some(event) => event.kv.mod_revision + 1,
            None => watcher.request.start_revision.max(response.header.revision + 1),
        };
        let watched = if response.compact_revision != 0 {
            watcher.end();
            Watched::Failed { response, error: ClientError::Status(errors::compacted()) }
        } else if response.canceled {
            watcher.end();
            Watched::Closed
        } else {
            Watched::Response(response)
        };
        self.ready.push_back((index, watched));
    }

    fn created(&mut self, response: WatchResponse) {
        self.backoff = FIRST_BACKOFF;
        if let Some(index) = self.creating.pop_front() {
            let watcher = &mut self.watchers[index];
            if response.canceled && !response.cancel_reason.is_empty() {
                watcher.end();
                let error = ClientError::Other(response.cancel_reason);
                self.ready.push_back((
                    index,
                    Watched::Failed { response: WatchResponse { canceled: true, ..WatchResponse::default() }, error },
                ));
            } else {
                watcher.id = Some(response.watch_id);
                if watcher.request.start_revision == 0 {
                    // After a reconnection, the watcher continues after the revision at which it was created.
                    watcher.request.start_revision = response.header.revision + 1;
                }
            }
        }
        if let (Some(next), Some(stream)) = (self.creating.front(), &mut self.stream) {
            stream.send(WatchRequest::Create(self.watchers[*next].request.clone()));
        }
        self.ask_for_progress();
    }

    /// Handles a broken stream: fails all watchers, or waits before the stream is reopened.
    async fn broken(&mut self, status: Status) {
        self.stream = None;
        self.creating.clear();
        let no_leader = self.require_leader && status.message == errors::no_leader().message;
        if no_leader || !matches!(status.code, Code::Unavailable | Code::Internal) {
            return self.fail_all(ClientError::Status(status));
        }
        self.backoff = (self.backoff + self.backoff / 4).min(LONGEST_BACKOFF);
        self.client.process().sleep(self.backoff).await;
    }

    fn fail_all(&mut self, error: ClientError) {
        for (index, watcher) in self.watchers.iter_mut().enumerate().filter(|(_, w)| !w.ended) {
            watcher.end();
            let response = WatchResponse { canceled: true, ..WatchResponse::default() };
            self.ready.push_back((index, Watched::Failed { response, error: error.clone() }));
        }
    }
}

impl Watcher {
    fn end(&mut self) {
        self.ended = true;
        self.id = None;
    }
}
