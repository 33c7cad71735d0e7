//! Processes a request: waits for the cache, computes the result, and stores it or passes the request on.

use std::sync::Arc;

use json::{Value, json};
use sim::Random;

use crate::aggregation::METRICS;
use crate::audit::Stage;
use crate::context::Context;
use crate::conversion::Conversions;
use crate::progress::Progress;
use crate::server::admission::NextWebhook;
use crate::server::state::{Out, Server, find};
use crate::task::{self, Caller, Task};
use crate::write::{self, Plan};
use crate::{authz, meta, read};
use kube_api::{Object, Request, Resource, Status, User, Verb};
use kube_runtime::client::Kind;
use protocol::decisions::{ApiStage, Grant};

/// The number of attempts to create one of the server's own objects.
const MAX_EARLY_RETRIES: u32 = 20;
/// The number of attempts of a request whose namespace is not ready.
const MAX_TRIES: u32 = 500;

impl Server {
    pub(super) fn start_task(&mut self, caller: Caller, request: Arc<Request>, out: &mut Out) {
        self.add_task(Task::new(caller, request, out.cause(), self.now), out);
    }

    pub(super) fn add_task(&mut self, task: Task, out: &mut Out) {
        self.last_task += 1;
        let number = self.last_task;
        // The server's own tasks have no deadline.
        if task.caller != Caller::Inside {
            self.deadlines.insert((task.deadline, number));
        }
        if let Some(address) = task.caller.address() {
            self.by_caller.insert(address, number);
        }
        let can_use_cache = !read::needs_current_revision(&task.request) || self.is_forbidden(&task);
        self.audit(number, &task, Stage::RequestReceived, None, out);
        self.tasks.insert(number, Box::new(task));
        if self.ready && can_use_cache { self.process(number, out) } else { self.need_revision.push(number) }
    }

    /// Whether a client lacks the permission for a request. Authorizers only use the cache, so it is refused without a
    /// question to etcd.
    fn is_forbidden(&mut self, task: &Task) -> bool {
        let request = &task.request;
        if !self.ready || !matches!(task.caller, Caller::Http { .. }) {
            return false;
        }
        authz::cache_grants(&mut self.cache, &request.user, &request.namespace);
        find(&self.resources, request).is_ok_and(|resource| authz::authorize(&self.cache, request, resource).is_err())
    }

    /// Sends a request to itself, as its own user.
    pub(super) fn start_own_task(&mut self, request: Request, out: &mut Out) {
        let user = User::new("system:apiserver", vec!["system:masters".into()]).into();
        self.start_task(Caller::Inside, Arc::new(Request { user, agent: "kube-apiserver".into(), ..request }), out);
    }

    /// The objects that a request gets or lists.
    fn answer(&self, number: u64, request: &Request, resource: &Resource) -> Result<Object, Status> {
        let (none, unix) = (Conversions::default(), self.clock.seconds(self.now));
        let conversions = self.tasks.get(&number).map_or(&none, |task| &task.conversions);
        read::answer(&self.cache, request, resource, conversions, unix)
    }

    fn delete_collection(&mut self, number: u64, request: &Request, resource: &Resource, out: &mut Out) {
        let names = read::select(&self.cache, request, resource).map(|page| {
            let name = |object: &&Object| (object.namespace().to_owned(), object.name().to_owned());
            page.objects.iter().map(name).collect::<Vec<_>>()
        });
        let whole = self.answer(number, request, resource);
        match (names, whole) {
            (Ok(names), Ok(whole)) if !names.is_empty() => {
                if let Some(task) = self.tasks.get_mut(&number) {
                    task.parts = Some((names.len(), whole));
                }
                for (namespace, name) in names {
                    let mut part = Request {
                        verb: Verb::Delete,
                        namespace: namespace.into(),
                        name: name.into(),
                        ..request.clone()
                    };
                    part.options.label_selector = "".into();
                    part.options.field_selector = "".into();
                    self.start_task(Caller::Part { of: number }, part.into(), out);
                }
            }
            (_, whole) => self.finish(number, whole, out),
        }
    }

    pub(super) fn process(&mut self, number: u64, out: &mut Out) {
        let Some(task) = self.tasks.get(&number) else { return };
        let (request, cause, fresh) = (Arc::clone(&task.request), task.cause, task.fresh);
        let too_new = read::too_new(&self.cache, &request).filter(|_| matches!(task.caller, Caller::Http { .. }));
        if too_new.is_some() && !fresh {
            // Only the cache may be behind.
            return self.need_revision.push(number);
        }
        authz::cache_grants(&mut self.cache, &request.user, &request.namespace);
        let resources = Arc::clone(&self.resources);
        out.with_cause(cause, |out| {
            let found = find(&resources, &request).and_then(|resource| {
                self.authorize_task(number, &request, resource)?;
                too_new.map_or(Ok(resource), Err)
            });
            if let Ok(resource) = found
                && let Some(status) = self.storage_failure(&request, resource)
            {
                // The key may have been repaired a moment ago.
                return if fresh { self.finish(number, Err(status), out) } else { self.need_revision.push(number) };
            }

            match (&request.verb, found) {
                (_, Err(status)) => self.finish(number, Err(status), out),
                (_, Ok(resource)) if self.convert_stored(number, resource, out) => {}
                (Verb::Watch, Ok(resource)) => self.open_watch(number, &request, resource, out),
                (Verb::Get | Verb::List, Ok(resource)) if resource.plural == "componentstatuses" => {
                    let result = self.component_statuses(&request, resource);
                    self.finish(number, result, out);
                }
                (_, Ok(_)) if self.dials_in_vain(number) || self.is_turned_away(number, &request, out) => {}
                (Verb::Get, Ok(_)) if task::is_log(&request) => self.forward_log_request(number, &request, out),
                (_, Ok(_)) if task::is_exec(&request) => self.forward_exec(number, &request, out),
                (_, Ok(_)) if request.subresource == "proxy" => self.forward_proxy_request(number, &request, out),
                (Verb::Get | Verb::List, Ok(resource)) if resource.group == METRICS => {
                    self.forward_to_extension(number, &request, out);
                }
                (Verb::Get | Verb::List, Ok(resource)) => {
                    let result = self.answer(number, &request, resource);
                    self.finish(number, result, out);
                }
                (Verb::DeleteCollection, Ok(resource)) => self.delete_collection(number, &request, resource, out),
                (_, Ok(resource)) => match self.plan(number, &request, resource, out) {
                    // The error may be caused by an outdated cache.
                    Err(_)
                        if !fresh
                            || self.should_retry_early(number)
                            || self.create_missing_namespace(number, &request, out) =>
                    {
                        self.need_revision.push(number);
                    }
                    Err(status) => self.finish(number, Err(status), out),
                    Ok(plan) => self.admit(number, plan, resource, out),
                },
            }
        });
    }

    /// Authorizes a request, and records the result.
    fn authorize_task(&mut self, number: u64, request: &Request, resource: &Resource) -> Result<(), Status> {
        let result = authz::authorize(&self.cache, request, resource);
        let Some(task) = self.tasks.get_mut(&number) else { return result };
        task.progress.stage = ApiStage::Authorization;
        task.progress.kind.clone_from(&resource.kind);
        result?;

        let is_forwarded = task::is_log(request)
            || task::is_exec(request)
            || request.subresource == "proxy"
            || resource.group == METRICS;
        task.progress.stage = if is_forwarded { ApiStage::Forwarding } else { ApiStage::Storage };
        task.progress.grant = Some(match task.is_from_command() {
            true => authz::grant(&self.cache, &authz::Attributes::of(request)),
            false => Grant::Other,
        });
        Ok(())
    }

    /// Carries out a plan once all admission webhooks have seen it.
    fn admit(&mut self, number: u64, plan: Plan, resource: &Resource, out: &mut Out) {
        let next = self.call_next_webhook(number, &plan, resource, out);
        if let Some(task) = self.tasks.get_mut(&number) {
            task.progress.stage = match next {
                Ok(NextWebhook::None) => ApiStage::Storage,
                _ if task.webhooks.phase <= task::REINVOCATION => ApiStage::Mutation,
                _ => ApiStage::Validation,
            };
        }
        match (next, plan) {
            (Err(status), _) => self.finish(number, Err(status), out),
            (Ok(NextWebhook::Called), _) => {}
            (Ok(NextWebhook::Skipped), _) => self.process(number, out),
            (Ok(NextWebhook::None), Plan::Answer(object)) => self.finish(number, Ok(object), out),
            (Ok(NextWebhook::None), Plan::Change(change)) => self.store_converted(number, change, resource, out),
        }
    }

    /// Whether the error is temporary: some of the server's own objects depend on others that are created at the same
    /// time.
    fn should_retry_early(&mut self, number: u64) -> bool {
        match self.tasks.get_mut(&number) {
            Some(task) if task.caller == Caller::Inside && task.conflicts < MAX_EARLY_RETRIES => {
                task.conflicts += 1;
                true
            }
            _ => false,
        }
    }

    /// Creates the namespace of a request if the server is responsible for it. Returns whether to try again, because
    /// the service account of the namespace is created shortly afterwards.
    fn create_missing_namespace(&mut self, number: u64, request: &Request, out: &mut Out) -> bool {
        let is_wanted = self.config.plugins.is_enabled("NamespaceAutoProvision") && request.verb == Verb::Create;
        let Some(task) = self.tasks.get_mut(&number).filter(|_| is_wanted && !request.namespace.is_empty()) else {
            return false;
        };
        task.conflicts += 1;
        let tries = task.conflicts;
        let is_there = self.cache.get(&format!("/registry/namespaces/{}", request.namespace)).is_some();
        let account = format!("/registry/serviceaccounts/{}/default", request.namespace);
        if !is_there && tries == 1 {
            let namespace = json!({ "metadata": { "name": request.namespace } });
            self.write(Verb::Create, ("", "namespaces"), ("", ""), namespace, out);
        }
        tries < MAX_TRIES && (!is_there || self.cache.get(&account).is_none())
    }

    fn plan(&mut self, number: u64, request: &Request, resource: &Resource, out: &mut Out) -> Result<Plan, Status> {
        let mut task = self.tasks.get_mut(&number);
        let progress = task.as_mut().map(|task| std::mem::take(&mut task.progress)).unwrap_or_default();
        let records_mutations = task.as_ref().is_some_and(|task| task.is_from_command());
        let is_changed = task.as_ref().is_some_and(|task| task.webhooks.has_changed);
        let is_new = request.verb == Verb::Create;
        // Generated names, ids and addresses only depend on the created object, not on other events.
        // Components create an endless number of events, each with a new name, so these are not counted.
        let is_unique = resource.plural == "events"
            && task.as_ref().is_some_and(|task| matches!(task.caller, Caller::Component { .. }));
        let make_up = if is_unique { Out::make_up_once } else { Out::make_up };
        let made_up = task.filter(|_| is_new).map(|task| &mut task.made_up);
        let (mut chance, name) = match made_up {
            Some(made_up) => made_up.get_or_insert_with(|| make_up(out, &meta::owner(request))).clone(),
            None => (Random::new(out.random()), None),
        };
        let mut random = || chance.bits();
        let none = Conversions::default();
        let mut context = Context {
            cache: &self.cache,
            conversions: self.tasks.get(&number).map_or(&none, |task| &task.conversions),
            config: &self.config,
            clock: self.clock,
            now: self.now,
            random: &mut random,
            name,
            warnings: Vec::new(),
            is_changed,
            progress: Progress { stage: ApiStage::Decoding, ..progress },
            records_mutations,
        };
        let plan = write::plan(&mut context, request, resource);
        let Context { warnings, mut progress, .. } = context;
        if let Err(status) = &plan {
            progress.record_error(status);
        }
        if let Some(task) = self.tasks.get_mut(&number) {
            task.progress = progress;
            // Warnings from webhooks come after these.
            task.warnings.retain(|warning| !warnings.contains(warning));
            task.warnings.splice(0..0, warnings);
        }
        plan
    }

    /// Writes an object of the server itself.
    pub(super) fn write(
        &mut self,
        verb: Verb,
        (group, plural): (&'static str, &'static str),
        (namespace, name): (&str, &str),
        body: Value,
        out: &mut Out,
    ) {
        let kind = Kind::named([group, "v1", plural, ""].map(Into::into), !namespace.is_empty());
        self.start_own_task(Request { body: Some(body.into()), ..kind.request(verb, namespace, name) }, out);
    }
}
