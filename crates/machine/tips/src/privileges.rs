//! Commands of an ordinary user that only root may run.

use crate::case::Case;
use crate::finding::{Finding, is_among, say};
use crate::source::quote;
use shell::record::FailedRedirection;

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    if case.line.user.uid == 0 || !case.has_failed() {
        return None;
    }

    let text = &case.text;
    let has_sudo = case.run.args[0] == "sudo" || case.run.outermost().args[0] == "sudo";
    if case.run.fact::<FailedRedirection>().is_some() {
        let finding = say!(
            "Your own shell opens the file of a redirection, even after `sudo`, and you lack the permission. Run the \
             whole line as root."
        );
        let script = quote(text.trim_start_matches("sudo "));
        return case.search.confirm(finding, format!("sudo bash -c {script}"));
    }

    // Root has another kubeconfig, which says nothing about permissions on the machine.
    if has_sudo || is_among(case.program(), "kubectl helm") {
        return None;
    }

    // Without `-E`, a wrong variable would disappear, too. The line itself may also work by now.
    let works = |prefix| Some(case.search.trial(&case.rewrite_after(prefix, &case.args))?.works());
    if !works("sudo -E ")? || works("")? {
        return None;
    }

    let prefix = if works("sudo ") == Some(true) { "sudo " } else { "sudo -E " };
    let finding = say!("You are not root, and `{}` needs root's permissions here. Use `sudo`.", case.program());
    case.search.confirm(finding, case.rewrite_after(prefix, &case.args))
}
