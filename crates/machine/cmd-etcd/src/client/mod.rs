//! A client of the cluster that works like client/v3: endpoints, balancing, retries, deadlines, tokens. All subcommands
//! use it for all calls.

mod attempt;
mod balancer;
mod config;
mod election;
mod endpoint;
mod error;
mod lease;
mod mutex;
mod ops;
mod retry;
mod session;
mod snapshot;
mod watch;

use std::cell::RefCell;
use std::rc::Rc;

use etcd::rpc::{AuthenticateRequest, Code, Request, Response, Status, StatusRequest, errors};
use protowire::ToWire;
use shell::{Either, Process, race};

use attempt::Attempt;
use balancer::{Balancer, Failure};
use program::Release;
use program::transport::{Call, CallStream, Transport};

pub use attempt::Logger;
pub use config::ClientConfig;
pub use election::Election;
pub(crate) use endpoint::address;
pub use error::{ClientError, grpc_text};
pub use lease::KeepAlive;
pub use mutex::Mutex;
pub use ops::{from_key, prefix_end};
pub use session::Session;
pub use watch::{WatchStream, Watched};

/// The largest request the client sends by default, in bytes. This exceeds the server's limit, so that the error comes from the
/// server.
const MAX_SEND: u64 = 2 * 1024 * 1024;

/// The deadline of a call, in microseconds of virtual time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Context {
    deadline: Option<u64>,
}

impl Context {
    /// Without a deadline.
    pub fn background() -> Self {
        Self { deadline: None }
    }

    /// With a deadline in `nanos` nanoseconds.
    pub fn with_timeout(process: &Process, nanos: i64) -> Self {
        let micros = u64::try_from(nanos).unwrap_or(0).div_ceil(1000);
        Self { deadline: Some(process.now().saturating_add(micros)) }
    }
}

/// A client of one cluster. Clones share connections and token.
#[derive(Clone)]
pub struct Client(Rc<Inner>);

struct Inner {
    process: Rc<Process>,
    transport: Rc<dyn Transport>,
    config: ClientConfig,
    balancer: Balancer,
    token: RefCell<Option<String>>,
}

impl Client {
    /// Creates a client. If there are a user and a password, it requests a token within the dial timeout (etcd:
    /// client/v3/client.go, `newClient`); otherwise, it sends nothing yet.
    pub async fn new(
        process: &Rc<Process>,
        transport: &Rc<dyn Transport>,
        config: ClientConfig,
    ) -> Result<Self, ClientError> {
        if config.endpoints.is_empty() {
            return Err(ClientError::Other("etcdclient: no available endpoints".to_owned()));
        }
        if let (Some(send), Some(receive)) = (config.max_send_bytes, config.max_receive_bytes)
            && send > receive
        {
            let text =
                format!("gRPC message recv limit ({receive} bytes) must be greater than send limit ({send} bytes)");
            return Err(ClientError::Other(text));
        }
        let client = Self::over(process, transport, config);
        client.fetch_token_within_dial_timeout().await?;
        Ok(client)
    }

    fn over(process: &Rc<Process>, transport: &Rc<dyn Transport>, config: ClientConfig) -> Self {
        let targets = config.targets().into_iter().map(|target| target.map(|to| endpoint::resolved(process, to)));
        let balancer = Balancer::new(process.clone(), transport.clone(), targets.collect());
        let (process, transport) = (process.clone(), transport.clone());
        let token = RefCell::new(config.token.clone());
        Self(Rc::new(Inner { process, transport, config, balancer, token }))
    }

    /// Creates a client for a single endpoint, for calls that concern one member (etcd: client/v3/maintenance.go).
    pub async fn dial(&self, endpoint: &str) -> Result<Self, ClientError> {
        let config = ClientConfig { endpoints: vec![endpoint.to_owned()], ..self.0.config.clone() };
        let client = Self::over(&self.0.process, &self.0.transport, config);
        client.0.token.replace(self.0.token.borrow().clone());
        client.fetch_token_within_dial_timeout().await.map_err(|e| {
            ClientError::Other(format!("failed to getToken from endpoint {endpoint} with maintenance client: {e}"))
        })?;
        Ok(client)
    }

    pub fn endpoints(&self) -> &[String] {
        &self.0.config.endpoints
    }

    pub fn process(&self) -> &Rc<Process> {
        &self.0.process
    }

    /// A unary call, with retries according to its policy.
    pub async fn call(&self, context: &Context, request: impl Into<Request>) -> Result<Response, ClientError> {
        let request = request.into();
        crate::facts::note_request(&self.0.process, &request);
        let attempt = Attempt::default();
        let result = self.within(context, self.attempts(context, &request, &attempt)).await;
        if matches!(result, Err(ClientError::DeadlineExceeded)) {
            self.warn_of_deadline(&request, &attempt);
        }
        result.inspect(|response| self.0.process.record_fact(|| crate::facts::Reply::new(response)))
    }

    /// Runs `work` until the context's deadline.
    pub async fn within<T>(
        &self,
        context: &Context,
        work: impl Future<Output = Result<T, ClientError>>,
    ) -> Result<T, ClientError> {
        let Some(deadline) = context.deadline else { return work.await };
        let left = deadline.saturating_sub(self.0.process.now());
        if left == 0 {
            return Err(ClientError::DeadlineExceeded);
        }
        match race(work, self.0.process.sleep(left)).await {
            Either::First(result) => result,
            Either::Second(()) => Err(ClientError::DeadlineExceeded),
        }
    }

    async fn attempts(&self, context: &Context, request: &Request, attempt: &Attempt) -> Result<Response, ClientError> {
        let policy = retry::policy(request);
        let quorum = u32::try_from(self.0.balancer.len() / 2 + 1).unwrap_or(u32::MAX);
        let mut last = ClientError::DeadlineExceeded;
        for number in 0..retry::MAX_ATTEMPTS {
            if number > 0 && number % quorum == 0 {
                self.0.process.sleep(retry::BACKOFF).await;
            }
            attempt.begin(number);
            let status = match self.invoke(request, attempt).await {
                Ok(response) => return Ok(response),
                Err(status) => status,
            };
            self.warn(request, attempt, &status);
            let again = if retry::is_context_error(&status) {
                true
            } else if self.0.config.token.is_none() && retry::wants_new_token(&status, self.has_credentials()) {
                *self.0.token.borrow_mut() = None;
                Box::pin(self.fetch_token(context)).await?;
                true
            } else {
                retry::is_safe(policy, &status, self.0.balancer.len())
            };
            last = ClientError::Status(status);
            if !again {
                break;
            }
        }
        Err(last)
    }

    /// One attempt on any connected endpoint. A request that was never sent does not count.
    async fn invoke(&self, request: &Request, attempt: &Attempt) -> Result<Response, Status> {
        let size = etcd::rpc::request_size(request);
        let limit = self.0.config.max_send_bytes.unwrap_or(MAX_SEND);
        loop {
            attempt.reach(None);
            let picked = self.0.balancer.pick().await;
            attempt.reach(Some(&picked.endpoint));
            if size > limit {
                self.0.process.record_fact(|| crate::facts::TooLargeToSend);
                let text = format!("trying to send message larger than max ({size} vs. {limit})");
                return Err(Status::new(Code::ResourceExhausted, text));
            }
            match self.0.transport.call(self.call_to(&picked, request.clone())).await {
                Ok(response) => return self.receive(response),
                Err(error) => match self.0.balancer.note(&picked, error) {
                    Failure::NotSent => {}
                    Failure::Status(status) => return Err(status),
                },
            }
        }
    }

    /// Refuses a response that exceeds the limit.
    fn receive(&self, response: net::Response) -> Result<Response, Status> {
        let response = response.into_etcd()?;
        let Some(limit) = self.0.config.max_receive_bytes else { return Ok(response) };
        let size = response.encode().len() as u64;
        if size > limit {
            let text = format!("grpc: received message larger than max ({size} vs. {limit})");
            return Err(Status::new(Code::ResourceExhausted, text));
        }
        Ok(response)
    }

    /// The release of a member, if it tells this client in time. A refusal is not logged.
    pub async fn server_release(&self, context: &Context) -> Option<Release> {
        let asked = async { Ok(self.invoke(&StatusRequest {}.into(), &Attempt::default()).await) };
        let Ok(Ok(Response::Status(status))) = self.within(context, asked).await else { return None };
        Some(Release::new(&status.version))
    }

    fn call_to(&self, picked: &balancer::Picked, request: Request) -> Call {
        Call {
            command: self.0.process.command_id(),
            to: picked.route.clone(),
            token: self.0.token.borrow().clone(),
            request: request.into(),
        }
    }

    /// Opens a stream on any connected endpoint, with a new token if there are credentials.
    async fn open(&self, first: Request) -> Result<OpenStream, ClientError> {
        if self.has_credentials() {
            self.fetch_token(&Context::background()).await?;
        }
        let picked = self.0.balancer.pick().await;
        let stream = self.0.transport.stream(self.call_to(&picked, first));
        Ok(OpenStream { client: self.clone(), picked, stream })
    }

    fn has_credentials(&self) -> bool {
        !self.0.config.username.is_empty() && !self.0.config.password.is_empty()
    }

    async fn fetch_token_within_dial_timeout(&self) -> Result<(), ClientError> {
        let nanos = self.0.config.dial_timeout;
        let context = if nanos > 0 { Context::with_timeout(&self.0.process, nanos) } else { Context::background() };
        self.fetch_token(&context).await
    }

    /// Logs in (etcd: client/v3/client.go, `getToken`). A cluster without authentication requires no token.
    async fn fetch_token(&self, context: &Context) -> Result<(), ClientError> {
        if !self.has_credentials() {
            return Ok(());
        }
        let config = &self.0.config;
        let login = AuthenticateRequest { name: config.username.clone(), password: config.password.clone() };
        let token = match Box::pin(self.call(context, login)).await {
            Ok(Response::Authenticate(response)) => Some(response.token),
            Ok(other) => return Err(unexpected(&other)),
            Err(error) if error.is(&errors::auth_not_enabled()) => None,
            Err(error) => return Err(error),
        };
        *self.0.token.borrow_mut() = token;
        Ok(())
    }
}

/// A stream and its endpoint.
struct OpenStream {
    client: Client,
    picked: balancer::Picked,
    stream: Box<dyn CallStream>,
}

impl OpenStream {
    fn send(&mut self, request: impl Into<Request>) {
        self.stream.send(net::Request::Etcd(request.into()));
    }

    /// The next message; `Ok(None)` after the stream has ended normally. A failed connection counts as a broken one,
    /// because the stream is opened again in both cases.
    async fn recv(&mut self) -> Result<Option<Response>, Status> {
        let error = match self.stream.recv().await {
            Ok(message) => return message.map(|response| self.client.receive(response)).transpose(),
            Err(error) => error,
        };
        match self.client.0.balancer.note(&self.picked, error) {
            Failure::NotSent => Err(error::connection_lost()),
            Failure::Status(status) => Err(status),
        }
    }
}

/// The error for a response that does not match the request.
fn unexpected(response: &Response) -> ClientError {
    ClientError::Other(format!("unexpected answer: {}", response.name()))
}

/// Defines calls with the type of their response.
macro_rules! typed_calls {
    ($($name:ident: $request:ident -> $variant:ident($response:ident);)*) => {
        impl Client {
            $(
                pub async fn $name(
                    &self,
                    context: &Context,
                    request: etcd::rpc::$request,
                ) -> Result<etcd::rpc::$response, ClientError> {
                    match self.call(context, request).await? {
                        Response::$variant(response) => Ok(response),
                        other => Err(unexpected(&other)),
                    }
                }
            )*
        }
    };
}

typed_calls! {
    range: RangeRequest -> Range(RangeResponse);
    put: PutRequest -> Put(PutResponse);
    delete_range: DeleteRangeRequest -> DeleteRange(DeleteRangeResponse);
    txn: TxnRequest -> Txn(TxnResponse);
    compact: CompactionRequest -> Compact(CompactionResponse);
    lease_grant: LeaseGrantRequest -> LeaseGrant(LeaseGrantResponse);
    lease_revoke: LeaseRevokeRequest -> LeaseRevoke(LeaseRevokeResponse);
    lease_time_to_live: LeaseTimeToLiveRequest -> LeaseTimeToLive(LeaseTimeToLiveResponse);
    lease_leases: LeaseLeasesRequest -> LeaseLeases(LeaseLeasesResponse);
    member_add: MemberAddRequest -> MemberAdd(MemberAddResponse);
    member_remove: MemberRemoveRequest -> MemberRemove(MemberRemoveResponse);
    member_update: MemberUpdateRequest -> MemberUpdate(MemberUpdateResponse);
    member_promote: MemberPromoteRequest -> MemberPromote(MemberPromoteResponse);
    member_list: MemberListRequest -> MemberList(MemberListResponse);
    alarm: AlarmRequest -> Alarm(AlarmResponse);
    status: StatusRequest -> Status(StatusResponse);
    defragment: DefragmentRequest -> Defragment(DefragmentResponse);
    hash_kv: HashKvRequest -> HashKv(HashKvResponse);
    downgrade: DowngradeRequest -> Downgrade(DowngradeResponse);
    move_leader: MoveLeaderRequest -> MoveLeader(MoveLeaderResponse);
    auth_enable: AuthEnableRequest -> AuthEnable(AuthEnableResponse);
    auth_disable: AuthDisableRequest -> AuthDisable(AuthDisableResponse);
    auth_status: AuthStatusRequest -> AuthStatus(AuthStatusResponse);
    user_add: AuthUserAddRequest -> UserAdd(AuthUserAddResponse);
    user_get: AuthUserGetRequest -> UserGet(AuthUserGetResponse);
    user_list: AuthUserListRequest -> UserList(AuthUserListResponse);
    user_delete: AuthUserDeleteRequest -> UserDelete(AuthUserDeleteResponse);
    user_change_password: AuthUserChangePasswordRequest -> UserChangePassword(AuthUserChangePasswordResponse);
    user_grant_role: AuthUserGrantRoleRequest -> UserGrantRole(AuthUserGrantRoleResponse);
    user_revoke_role: AuthUserRevokeRoleRequest -> UserRevokeRole(AuthUserRevokeRoleResponse);
    role_add: AuthRoleAddRequest -> RoleAdd(AuthRoleAddResponse);
    role_get: AuthRoleGetRequest -> RoleGet(AuthRoleGetResponse);
    role_list: AuthRoleListRequest -> RoleList(AuthRoleListResponse);
    role_delete: AuthRoleDeleteRequest -> RoleDelete(AuthRoleDeleteResponse);
    role_grant_permission: AuthRoleGrantPermissionRequest -> RoleGrantPermission(AuthRoleGrantPermissionResponse);
    role_revoke_permission: AuthRoleRevokePermissionRequest -> RoleRevokePermission(AuthRoleRevokePermissionResponse);
}
