//! Describes requests on keys. The store's history tells what a write has replaced, and what a comparison has found.

use super::values::{LISTED_MAX, excerpt, queue_name, range, span, version};
use etcd::rpc::{
    Compare, CompareResult, CompareTarget, DeleteRangeRequest, KeyValue, PutRequest, RangeRequest, RangeResponse,
    RequestOp, ResponseOp, SortOrder, SortTarget, TxnRequest, TxnResponse,
};
use etcd::store::{RangeOptions, Store};
use protocol::store::{Action, Comparison, Field, Operation, Read, ReadForm, Relation};

/// A store around a request that it has applied. The default knows nothing, as before a response.
#[derive(Clone, Copy, Default)]
pub(super) struct Applied<'a> {
    store: Option<&'a Store>,
    /// The revisions before and after the request.
    before: i64,
    after: i64,
}

impl<'a> Applied<'a> {
    /// `revision` is that of the response.
    pub fn new(store: Option<&'a Store>, revision: i64, has_written: bool) -> Self {
        Self { store, before: revision - i64::from(has_written), after: revision }
    }

    /// `None` if the store does not know. A `limit` of 0 is none.
    fn pairs(self, revision: i64, key: &[u8], range_end: &[u8], limit: usize) -> Option<Vec<KeyValue>> {
        let options = RangeOptions { limit: limit as i64, revision, count_only: false };
        Some(self.store?.range(&range(key, range_end), options).ok()?.kvs)
    }

    pub fn put(self, put: &PutRequest) -> Operation {
        let pair_at = |revision| self.pairs(revision, &put.key, &[], 1)?.pop();

        // A put can keep the value or the lease, so only the store knows its result.
        let written = pair_at(self.after);
        let (value, lease) = written.as_ref().map_or((&put.value, put.lease), |pair| (&pair.value, pair.lease));
        let before = pair_at(self.before).map(|pair| excerpt(&pair.key, &pair.value));
        Operation::Put { key: put.key.to_vec(), value: excerpt(&put.key, value), lease, before }
    }

    pub fn delete(self, delete: &DeleteRangeRequest, count: i64) -> Operation {
        let deleted = self.pairs(self.before, &delete.key, &delete.range_end, LISTED_MAX).filter(|_| count > 0);
        Operation::Delete {
            span: span(&delete.key, &delete.range_end),
            deleted: deleted.iter().flatten().map(version).collect(),
            count: count.unsigned_abs(),
        }
    }

    pub fn transaction(self, request: &TxnRequest, response: Option<&TxnResponse>) -> Action {
        if let Some(claim) = claim(request) {
            return claim;
        }

        let branch = |operations: &[RequestOp], is_success: bool| match response {
            Some(response) if response.succeeded == is_success => self.operations(operations, &response.responses),
            _ => Self::default().operations(operations, &[]),
        };
        Action::Transaction {
            comparisons: request.compare.iter().map(|compare| self.comparison(compare)).collect(),
            succeeded: response.is_some_and(|response| response.succeeded),
            success: branch(&request.success, true),
            failure: branch(&request.failure, false),
        }
    }

    /// Of a nested transaction, only the branch that has run is listed.
    fn operations(self, requests: &[RequestOp], responses: &[ResponseOp]) -> Vec<Operation> {
        let mut operations = Vec::new();
        for (index, request) in requests.iter().enumerate() {
            match (request, responses.get(index)) {
                (RequestOp::Range(request), Some(ResponseOp::Range(found))) => operations.push(read(request, found)),
                (RequestOp::Range(request), _) => operations.push(read(request, &RangeResponse::default())),
                (RequestOp::Put(put), _) => operations.push(self.put(put)),
                (RequestOp::DeleteRange(delete), Some(ResponseOp::DeleteRange(done))) => {
                    operations.push(self.delete(delete, done.deleted));
                }
                (RequestOp::DeleteRange(delete), _) => operations.push(self.delete(delete, 0)),
                (RequestOp::Txn(inner), Some(ResponseOp::Txn(done))) => {
                    let branch = if done.succeeded { &inner.success } else { &inner.failure };
                    operations.extend(self.operations(branch, &done.responses));
                }
                (RequestOp::Txn(_), _) => {}
            }
        }
        operations
    }

    fn comparison(self, compare: &Compare) -> Comparison {
        let pairs = self.pairs(self.before, &compare.key, &compare.range_end, 0);
        let first = pairs.as_ref().and_then(|pairs| pairs.first());

        let number = |field, operand: &i64, of: fn(&KeyValue) -> i64| {
            (field, operand.to_string(), first.map(|pair| of(pair).to_string()))
        };
        let (field, operand, found) = match &compare.target {
            CompareTarget::Value(value) => {
                (Field::Value, excerpt(&[], value), first.map(|pair| excerpt(&pair.key, &pair.value)))
            }
            CompareTarget::Version(operand) => number(Field::Version, operand, |pair| pair.version),
            CompareTarget::Create(operand) => number(Field::CreateRevision, operand, |pair| pair.create_revision),
            CompareTarget::Mod(operand) => number(Field::ModRevision, operand, |pair| pair.mod_revision),
            CompareTarget::Lease(id) => {
                (Field::Lease, format!("{id:x}"), first.map(|pair| format!("{:x}", pair.lease)))
            }
        };
        let relation = match compare.result {
            CompareResult::Equal => Relation::Equal,
            CompareResult::NotEqual => Relation::NotEqual,
            CompareResult::Less => Relation::Less,
            CompareResult::Greater => Relation::Greater,
        };

        let held = pairs.as_ref().map(|pairs| etcd::apply::holds_for_all(compare, pairs));
        Comparison { span: span(&compare.key, &compare.range_end), field, relation, operand, found, held }
    }
}

pub(super) fn read(request: &RangeRequest, response: &RangeResponse) -> Operation {
    let form = match (request.count_only, request.keys_only) {
        (true, _) => ReadForm::CountOnly,
        (false, true) => ReadForm::KeysOnly,
        (false, false) => ReadForm::Values,
    };
    let sorted_by = match request.sort_target {
        SortTarget::Key => None,
        SortTarget::Version => Some(Field::Version),
        SortTarget::Create => Some(Field::CreateRevision),
        SortTarget::Mod => Some(Field::ModRevision),
        SortTarget::Value => Some(Field::Value),
    };

    Operation::Read(Read {
        span: span(&request.key, &request.range_end),
        revision: request.revision.max(0),
        form,
        is_serializable: request.serializable,
        order: (sorted_by, request.sort_order == SortOrder::Descend),
        found: response.kvs.iter().take(LISTED_MAX).map(version).collect(),
        returned: response.kvs.len() as u64,
        count: response.count.unsigned_abs(),
    })
}

/// Whether a transaction has made a new revision.
pub(super) fn has_written(response: &TxnResponse) -> bool {
    response.responses.iter().any(|response| match response {
        ResponseOp::Range(_) => false,
        ResponseOp::Put(_) => true,
        ResponseOp::DeleteRange(deletion) => deletion.deleted > 0,
        ResponseOp::Txn(inner) => has_written(inner),
    })
}

/// Recognizes the transactions of etcd's client/v3/concurrency. That of a lock also asks for the lock's owner.
fn claim(request: &TxnRequest) -> Option<Action> {
    let ([compare], [RequestOp::Put(put), rest @ ..]) = (&request.compare[..], &request.success[..]) else {
        return None;
    };
    let name = queue_name(&put.key, put.lease).filter(|_| compare.target == CompareTarget::Create(0))?;
    Some(Action::Claim { name: name.to_vec(), key: put.key.to_vec(), is_election: rest.is_empty() })
}
