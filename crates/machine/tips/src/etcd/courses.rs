//! Lines from courses that were written for a freshly downloaded etcd 3.3.

use crate::case::Case;
use crate::finding::{Finding, closest, say};
use cmd_etcd::facts::Declaration;
use cobra::Version;

/// The first release in which version 3 of the API is the default.
const DEFAULTS_TO_VERSION_3: Version = Version(3, 4);
/// The first release that does not know `ETCDCTL_API`.
const ONLY_VERSION_3: Version = Version(3, 6);

/// `export ETCDCTL_API=3` where that is the default.
pub fn needless_api(case: &Case<'_>) -> Option<Finding> {
    // As the correction of another mistake, the line is what you have asked for.
    let is_typed = case.line.text == case.search.evidence.line.text;
    if case.args.words() != ["export", "ETCDCTL_API=3"] || !case.is_alone() || !is_typed {
        return None;
    }

    let version = case.search.trial("etcdctl version")?.tool()?.fact::<Declaration>()?.version;
    let finding = if version >= ONLY_VERSION_3 {
        let finding = say!(
            "Version 3 of the API has been the default since etcd 3.4. This etcdctl only warns about the variable, so \
             unset it."
        );
        case.search.offer(finding, "unset ETCDCTL_API".to_owned())
    } else if version >= DEFAULTS_TO_VERSION_3 {
        say!("Version 3 of the API has been the default since etcd 3.4, so you only need this to switch back from 2.")
    } else {
        return None;
    };
    Some(finding.see("etcdctl"))
}

/// `./etcdctl`, or a misspelling of it, on a machine with these programs.
pub fn downloaded_client(case: &Case<'_>, installed: &[String]) -> Option<Finding> {
    let name = case.args.0[0].strip_prefix("./")?;
    let has = |name: &str| installed.iter().any(|program| program == name);

    let finding = match name {
        _ if !has("etcdctl") => return None,
        "etcdctl" => {
            say!("`./` runs a download in the current directory. Here, `etcdctl` is installed, so leave `./` out.")
        }
        _ if has(name) => return None,
        _ => say!("The client is called `{}`, and it is installed, so leave `./` out.", closest(name, &["etcdctl"])?),
    };
    case.offer(finding, case.args.splice(0..1, &["etcdctl"]))
}
