//! What your latest command has asked of the API servers: the selector of a list, or a request that was refused.

use super::Reader;
use crate::insides::decisions::your_requests;
use kube_api::selector::Selector;
use protocol::Subject;
use protocol::decisions::{ApiOutcome, ApiRequest};
use protocol::mechanisms::{Item, RefusedRequest, Search};
use protocol::store::ObjectWrite;

/// Its requests for resources from a time on, oldest first.
pub(super) fn of_latest_command(reader: &Reader, since: u64) -> Vec<ApiRequest> {
    let mut requests: Vec<ApiRequest> = your_requests(reader.world.cluster(), reader.now).collect();
    requests.retain(|request| request.at >= since && !request.resource.is_empty());
    requests.sort_by_key(|request| request.at);

    let latest = requests.last().map(|request| request.command);
    requests.retain(|request| Some(request.command) == latest);
    requests
}

pub(super) fn refusal(requests: &[ApiRequest], writes: &[&ObjectWrite]) -> Option<RefusedRequest> {
    // A command that writes also reads, and may well expect to find nothing.
    let read = requests.last().filter(|last| writes.iter().all(|write| write.command != last.command));
    let request = requests.iter().rfind(|request| request.is_write).or(read)?;
    let ApiOutcome::Refused { code, .. } = request.outcome else { return None };

    let ApiRequest { verb, resource, object, .. } = request.clone();
    Some(RefusedRequest { verb, resource, name: object.name, code })
}

pub(super) fn search(reader: &Reader, requests: &[ApiRequest], items: &[Item]) -> Option<Search> {
    let text = requests.last()?.label_selector.as_ref()?;
    let selector = Selector::parse(text, "").ok()?;
    let is_listed = |subject: &Subject| {
        let mut lists = requests.iter().filter(|request| request.label_selector.as_ref() == Some(text));
        lists.any(|request| covers(reader, request, subject))
    };

    let mut candidates = Vec::new();
    for (index, Item { subject, .. }) in items.iter().enumerate().filter(|(_, item)| is_listed(&item.subject)) {
        let stored = reader.stock.get(&subject.kind, &subject.namespace, &subject.name);
        candidates.extend(stored.map(|stored| (index, selector.matches(&stored.object))));
    }
    (!candidates.is_empty()).then(|| Search { selector: text.clone(), candidates })
}

/// Whether the API server has looked at an object to answer a request for a list.
fn covers(reader: &Reader, request: &ApiRequest, subject: &Subject) -> bool {
    let is_of_kind = reader.stock.folder(&subject.kind).is_some_and(|folder| folder.plural == request.resource);
    let is_there = request.object.namespace.is_empty() || request.object.namespace == subject.namespace;
    is_of_kind && is_there && !matches!(request.outcome, ApiOutcome::Refused { .. })
}
