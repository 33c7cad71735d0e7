//! Admission webhooks: servers in the cluster that review requests before the result is stored, and may change it
//! (`staging/src/k8s.io/apiserver/pkg/admission/plugin/webhook`).
//!
//! Each webhook reviews the object as it would be stored. After each response, the request is processed again with the
//! webhook's changes, until all matching webhooks have been called: first the mutating ones, then those of them that
//! request reinvocation, then the validating ones.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use json::{Value, json};

use crate::admission::{
    AdmissionAttributes, ExpressionVariables, admission_request, conditions_hold, forbidden, matches_request,
};
use crate::server::state::{Out, Server};
use crate::task::{Caller, REINVOCATION, WebhookState};
use crate::webhook::{Webhook, uid};
use crate::write::Plan;
use kube_api::{Dry, Object, Reason, Request, Resource, Status, Verb, patch};

/// The keys of the configurations and their admission plugins, in the order of the calls.
const CONFIGURATIONS: [(&str, &str); 3] = [
    ("/registry/mutatingwebhookconfigurations/", "MutatingAdmissionWebhook"),
    ("/registry/mutatingwebhookconfigurations/", "MutatingAdmissionWebhook"),
    ("/registry/validatingwebhookconfigurations/", "ValidatingAdmissionWebhook"),
];

/// What became of the next webhook of a request.
pub(super) enum NextWebhook {
    /// There is none left, so the change is admitted.
    None,
    /// The request waits for its response.
    Called,
    /// It cannot be reached, and its failure policy ignores that.
    Skipped,
}

impl Server {
    /// Calls the next webhook that matches a change.
    pub(super) fn call_next_webhook(
        &mut self,
        number: u64,
        plan: &Plan,
        resource: &Resource,
        out: &mut Out,
    ) -> Result<NextWebhook, Status> {
        let Some(webhook) = self.next_webhook(number, plan, resource)? else { return Ok(NextWebhook::None) };
        let Some(request) = self.tasks.get(&number).map(|task| task.request.clone()) else {
            return Ok(NextWebhook::None);
        };
        let changed = self.old_and_new(&request, plan);
        let review = review(number, &request, resource, &changed);
        if let Some(task) = self.tasks.get_mut(&number) {
            task.webhooks.reviewed = changed.1;
        }
        match self.call_webhook(number, &webhook.client(), &review, out) {
            Ok(()) => Ok(NextWebhook::Called),
            Err(why) => webhook.tolerate(&why).map(|()| NextWebhook::Skipped),
        }
    }

    /// The object before and after a request.
    fn old_and_new(&self, request: &Request, plan: &Plan) -> (Option<Object>, Option<Object>) {
        let Plan::Change(change) = plan else { return (None, None) };
        let old = self.cache.get(&change.key).filter(|_| request.verb != Verb::Create).cloned();
        let new = change.value.clone().filter(|_| request.verb != Verb::Delete);
        // The server's own defaults for a new object are added later.
        let is_named = request.body.as_ref().is_some_and(|body| !body.name().is_empty());
        let new = new.map(|new| match request.verb {
            Verb::Create => new.edit(|new| {
                let metadata = new["metadata"].as_object_mut();
                metadata.into_iter().for_each(|fields| {
                    fields.retain(|name, _| {
                        !["uid", "creationTimestamp"].contains(&name.as_str()) && (is_named || name != "name")
                    });
                });
            }),
            _ => new.edit(|new| new["metadata"]["resourceVersion"] = change.revision.to_string().into()),
        });
        (old, new)
    }

    /// The next webhook that matches a change.
    ///
    /// # Errors
    /// If a match condition fails, or if the webhook has side effects and the request is a dry run.
    fn next_webhook(&mut self, number: u64, plan: &Plan, resource: &Resource) -> Result<Option<Webhook>, Status> {
        let task = self.tasks.get(&number).filter(|task| task.caller != Caller::Inside);
        // Webhooks are not called for their own configurations, so a broken one can always be removed.
        let Some(task) = task.filter(|task| {
            resource.group != "admissionregistration.k8s.io"
                && task.request.subresource != "scale"
                && matches!(plan, Plan::Change(_))
                && self.cache.may_have_dynamic_admission()
        }) else {
            return Ok(None);
        };
        let (old, new) = self.old_and_new(&task.request, plan);
        let attributes =
            AdmissionAttributes { request: &task.request, resource, old: old.as_deref(), new: new.as_deref() };
        let mut state = task.webhooks.clone();
        let mut found = None;
        while let Some((place, plugin)) = CONFIGURATIONS.get(state.phase)
            && found.is_none()
        {
            if self.config.plugins.is_enabled(plugin) {
                found = self.matching_webhook(place, &attributes, &state)?;
            }
            match &found {
                Some(webhook) => state.record_call(webhook),
                None => (state.phase, state.last) = (state.phase + 1, None),
            }
        }
        if let Some(task) = self.tasks.get_mut(&number) {
            task.webhooks = state;
        }
        Ok(found)
    }

    /// The first matching webhook after the one that was called last.
    fn matching_webhook(
        &self,
        place: &str,
        attributes: &AdmissionAttributes,
        state: &WebhookState,
    ) -> Result<Option<Webhook>, Status> {
        let hooks = self.cache.range(place, "").flat_map(|(key, configuration)| {
            let id = |hook: &Value| format!("{key} {}", hook["name"].text());
            configuration.list("/webhooks").iter().map(move |hook| (id(hook), hook)).collect::<Vec<_>>()
        });
        let hooks: Vec<(String, &Value)> = hooks.collect();
        let next =
            state.last.as_ref().and_then(|last| hooks.iter().position(|(id, _)| id == last)).map_or(0, |at| at + 1);
        let refused = |why: &str| forbidden(&attributes.resource.qualified(), attributes.name(), why);
        for (id, hook) in hooks.into_iter().skip(next) {
            let rules = json!({ "resourceRules": hook["rules"], "namespaceSelector": hook["namespaceSelector"],
                "objectSelector": hook["objectSelector"], "matchPolicy": hook["matchPolicy"] });
            if state.phase == REINVOCATION && !state.to_reinvoke.contains(&id)
                || !matches_request(&self.cache, &rules, attributes, true)
            {
                continue;
            }
            let conditions = &hook["matchConditions"];
            if conditions.is_array() {
                let variables = ExpressionVariables::of(&self.cache, attributes);
                let scope = variables.scope(attributes, &Value::Null);
                let ignores = hook["failurePolicy"] == "Ignore";
                if !conditions_hold(conditions, &scope, ignores).map_err(|why| refused(&why))? {
                    continue;
                }
            }
            let is_harmless = ["None", "NoneOnDryRun"].iter().any(|effects| hook["sideEffects"] == *effects);
            if attributes.request.options.dry == Dry::All && !is_harmless {
                let why = format!("admission webhook {} does not support dry run", hook["name"]);
                return Err(Status::new(Reason::BadRequest, why));
            }
            return Ok(Some(Webhook { id, hook: hook.clone() }));
        }
        Ok(None)
    }

    /// The webhook for which a request is waiting.
    fn pending_webhook(&self, number: u64) -> Option<Webhook> {
        let id = self.tasks.get(&number)?.webhooks.last.clone()?;
        let (key, name) = id.split_once(' ')?;
        let configuration = self.cache.get(key)?;
        let hook = configuration.list("/webhooks").iter().find(|hook| hook["name"] == name)?.clone();
        Some(Webhook { hook, id })
    }

    /// Handles the response of an admission webhook. Unless it is refused, the request has to be processed again.
    pub(super) fn handle_admission_response(&mut self, number: u64, text: Option<&str>) -> Result<(), Status> {
        let Some(webhook) = self.pending_webhook(number) else { return Ok(()) };
        match webhook.client().response(&self.cache, number, text) {
            Ok(response) => self.handle_webhook_decision(number, &webhook, &response),
            Err(why) => webhook.tolerate(&why),
        }
    }

    fn handle_webhook_decision(&mut self, number: u64, webhook: &Webhook, response: &Value) -> Result<(), Status> {
        let Some(task) = self.tasks.get_mut(&number) else { return Ok(()) };
        let warnings = response["warnings"].items().iter();
        task.warnings.extend(warnings.filter_map(|warning| warning.as_str().map(str::to_owned)));
        if response["allowed"] != true {
            let status = &response["status"];
            let message =
                ["message", "reason"].iter().find_map(|field| status[*field].as_str().filter(|text| !text.is_empty()));
            let why = message.map_or(" without explanation".to_owned(), |message| format!(": {message}"));
            let reason = match status["reason"].as_str() {
                Some("Forbidden") => Reason::Forbidden,
                Some("Invalid") => Reason::Invalid,
                _ if status["code"] == 403 => Reason::Forbidden,
                _ => Reason::Unknown,
            };
            let message = format!("admission webhook {:?} denied the request{why}", webhook.name());
            return Err(Status::new(reason, message));
        }
        if let Some(patch) = response["patch"].as_str()
            && let Err(why) = self.apply_webhook_patch(number, patch)
        {
            return webhook.tolerate(&why);
        }
        Ok(())
    }

    /// Continues a request with the webhook's changes.
    fn apply_webhook_patch(&mut self, number: u64, patch: &str) -> Result<(), String> {
        let Some(request) = self.tasks.get(&number).map(|task| task.request.clone()) else { return Ok(()) };
        let patch = STANDARD.decode(patch).map_err(|error| error.to_string())?;
        let patch: Value = json::from_slice(&patch).map_err(|error| error.to_string())?;
        let sent = self.tasks.get_mut(&number).and_then(|task| task.webhooks.reviewed.take());
        let mut object = sent.as_ref().map(|sent| (**sent).clone()).unwrap_or_default();
        patch::json(&mut object, &patch)?;
        if let (Some(task), Some(sent)) = (self.tasks.get_mut(&number), &sent) {
            task.progress.record_mutation(sent, &object);
        }
        let is_same = sent.is_some_and(|sent| *sent == object);
        let verb = if request.verb == Verb::Create { Verb::Create } else { Verb::Update };
        let changed = Request { verb, body: Some(object.into()), ..(*request).clone() };
        if let Some(task) = self.tasks.get_mut(&number).filter(|_| !is_same) {
            task.request = changed.into();
            task.webhooks.record_change();
        }
        Ok(())
    }
}

/// The AdmissionReview for a webhook.
fn review(number: u64, request: &Request, resource: &Resource, (old, new): &(Option<Object>, Option<Object>)) -> Value {
    let attributes = AdmissionAttributes { request, resource, old: old.as_deref(), new: new.as_deref() };
    let mut body = admission_request(&attributes);
    body["uid"] = uid(number).into();
    body["object"] = new.as_deref().cloned().into();
    body["oldObject"] = old.as_deref().cloned().into();
    body["options"] = Value::Null;
    json!({ "kind": "AdmissionReview", "apiVersion": "admission.k8s.io/v1", "request": body })
}
