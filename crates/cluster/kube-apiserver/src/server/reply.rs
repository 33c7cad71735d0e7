//! Ends a task with a response to its caller.

use crate::audit::Stage;
use crate::server::http;
use crate::server::state::{Out, Server};
use crate::task::Caller;
use kube_api::{Object, Reason, Request, Status, Verb};
use kube_runtime::Msg;

impl Server {
    pub(super) fn finish(&mut self, number: u64, result: Result<Object, Status>, out: &mut Out) {
        if let Some(task) = self.remove_task(number) {
            if let (true, Err(status)) = (task.is_resumed, &result) {
                return fail_watch(task.caller, status, out);
            }
            self.counts.add(&task.request, &result);
            self.request_log.finish(&task, result.as_ref().err());
            self.audit(number, &task, Stage::ResponseComplete, Some(&result), out);
            // An update or apply that has created its object gets the answer of a creation.
            let created = task.creates.then(|| Request { verb: Verb::Create, ..(*task.request).clone() });
            self.reply(task.caller, created.as_ref().unwrap_or(&task.request), result, &task.warnings, out);
        }
    }

    pub(super) fn reply(
        &mut self,
        caller: Caller,
        request: &Request,
        result: Result<Object, Status>,
        warnings: &[String],
        out: &mut Out,
    ) {
        match caller {
            Caller::Http { node, id } => self.http_reply((node, id), request, result, warnings, out),
            Caller::Component { node, id } => out.send(node, Msg::Answer { id, result }),
            Caller::Part { of } => self.finish_part(of, result, out),
            Caller::Inside => {}
        }
    }

    /// Handles the deletion of one object in a collection. An object that no longer exists is not an error.
    fn finish_part(&mut self, number: u64, result: Result<Object, Status>, out: &mut Out) {
        if let Err(status) = result
            && status.reason != Reason::NotFound
        {
            return self.finish(number, Err(status), out);
        }
        let Some(parts) = self.tasks.get_mut(&number).and_then(|task| task.parts.as_mut()) else { return };
        parts.0 -= 1;
        if parts.0 == 0 {
            let whole = parts.1.clone();
            self.finish(number, Ok(whole), out);
        }
    }
}

/// Ends a watch whose response has begun, with an error for an HTTP client.
pub(super) fn fail_watch(caller: Caller, status: &Status, out: &mut Out) {
    if let Caller::Http { node, id } = caller {
        http::send_lines(node, id, http::error_line(status), out);
    }
    end_watch(caller, out);
}

pub(super) fn end_watch(caller: Caller, out: &mut Out) {
    match caller {
        Caller::Component { node, id } => out.send(node, Msg::End { id }),
        Caller::Http { node, id } => http::end(node, id, out),
        Caller::Inside | Caller::Part { .. } => {}
    }
}
