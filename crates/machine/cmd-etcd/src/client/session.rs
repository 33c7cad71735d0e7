//! A lease that is kept alive during some work (etcd: client/v3/concurrency/session.go).

use std::future::poll_fn;
use std::pin::pin;
use std::task::Poll;

use etcd::rpc::LeaseGrantRequest;

use super::{Client, ClientError, Context, KeepAlive};
use program::transport::LocalBoxFuture;

/// A session. Its lease is renewed while you await [`Session::during`] or [`Session::lost`].
pub struct Session {
    lease: i64,
    /// Completes when the lease has expired.
    keep: LocalBoxFuture<'static, ()>,
    is_lost: bool,
}

impl Session {
    /// Grants a lease of `ttl` seconds.
    pub async fn new(client: &Client, ttl: i64) -> Result<Self, ClientError> {
        let granted = client.lease_grant(&Context::background(), LeaseGrantRequest { ttl, id: 0 }).await?;
        let mut keep_alive = KeepAlive::new(client, granted.id);
        let keep = Box::pin(async move { while keep_alive.next().await.is_some() {} });
        Ok(Self { lease: granted.id, keep, is_lost: false })
    }

    pub fn lease(&self) -> i64 {
        self.lease
    }

    /// Runs `work` and keeps the lease alive. If the lease expires, the work continues.
    pub async fn during<T>(&mut self, work: impl Future<Output = T>) -> T {
        let mut work = pin!(work);
        poll_fn(|cx| {
            if !self.is_lost {
                self.is_lost = self.keep.as_mut().poll(cx).is_ready();
            }
            work.as_mut().poll(cx)
        })
        .await
    }

    /// Completes when the lease has expired.
    pub async fn lost(&mut self) {
        poll_fn(|cx| {
            if !self.is_lost {
                self.is_lost = self.keep.as_mut().poll(cx).is_ready();
            }
            if self.is_lost { Poll::Ready(()) } else { Poll::Pending }
        })
        .await;
    }
}
