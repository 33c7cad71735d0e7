//! Counts requests for `/metrics`.

use kube_api::{Object, Patch, Request, Status, Verb, Words};

/// The number of finished requests by resource, verb and status code.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counts(Vec<Count>);

#[derive(Clone, Debug)]
struct Count {
    code: u16,
    verb: &'static str,
    /// The group, version, resource and subresource.
    resource: [Words; 4],
    scope: &'static str,
    number: u64,
}

impl Counts {
    pub(crate) fn add(&mut self, request: &Request, result: &Result<Object, Status>) {
        let code = match result {
            Ok(_) if request.verb == Verb::Create => 201,
            Ok(_) => 200,
            Err(status) => status.reason.code(),
        };
        let (verb, scope) = (method(&request.verb), scope(request));
        let resource = [&request.group, &request.version, &request.resource, &request.subresource];
        let same = |count: &&mut Count| {
            // Lengths differ for most counts, and are quicker to compare than texts.
            count.code == code
                && count.resource.iter().zip(resource).all(|(known, part)| known.len() == part.len())
                && (count.verb, count.scope) == (verb, scope)
                && count.resource.iter().eq(resource.iter().copied())
        };
        match self.0.iter_mut().find(same) {
            Some(count) => count.number += 1,
            None => self.0.push(Count { code, verb, resource: resource.map(Clone::clone), scope, number: 1 }),
        }
    }

    /// The labels and the value of each count, in the Prometheus text format.
    pub(crate) fn samples(&self) -> impl Iterator<Item = String> {
        self.0.iter().map(|count| {
        let Count { code, verb, resource: [group, version, resource, subresource], scope, number } = count;
        format!(
            "{{code=\"{code}\",component=\"apiserver\",dry_run=\"\",group=\"{group}\",resource=\"{resource}\",scope=\"{scope}\",subresource=\"{subresource}\",verb=\"{verb}\",version=\"{version}\"}} {number}"
        )
    })
    }
}

fn method(verb: &Verb) -> &'static str {
    match verb {
        Verb::Get => "GET",
        Verb::List => "LIST",
        Verb::Watch => "WATCH",
        Verb::Create => "POST",
        Verb::Update => "PUT",
        Verb::Patch(Patch::Apply { .. }) => "APPLY",
        Verb::Patch(_) => "PATCH",
        Verb::Delete => "DELETE",
        Verb::DeleteCollection => "DELETECOLLECTION",
    }
}

fn scope(request: &Request) -> &'static str {
    match (request.name.is_empty(), request.namespace.is_empty()) {
        (false, _) => "resource",
        (true, false) => "namespace",
        (true, true) => "cluster",
    }
}
