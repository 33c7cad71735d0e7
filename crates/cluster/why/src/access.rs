//! Requests that RBAC has denied, as a program's log reports them.

use crate::case::Case;
use crate::fields::field;
use crate::logs::between;
use crate::verdict::{Fault, Verdict};
use kube_api::Object;
use kube_types::{List, Typed};

/// A request of a ServiceAccount that the API server has denied.
#[derive(Clone)]
pub struct Denial {
    pub user: String,
    /// The namespace of the account.
    home: String,
    pub account: String,
    pub verb: String,
    pub resource: String,
    pub group: String,
    /// Empty for the whole cluster.
    pub namespace: String,
}

/// About a [`Denial`].
pub enum Cause {
    Denied { pod: String },
    NoBinding,
    NoRole { binding: Object },
    Insufficient { role: Object, verbs: Vec<String> },
}

impl Denial {
    fn parse(line: &str) -> Option<Self> {
        // Structured logs escape the quotes.
        let line = line.replace("\\\"", "\"");
        let user = between(&line, "User \"", "\"")?;
        let (home, account) = user.strip_prefix("system:serviceaccount:")?.split_once(':')?;
        Some(Self {
            user: user.into(),
            home: home.into(),
            account: account.into(),
            verb: between(&line, "\" cannot ", " ")?.into(),
            resource: between(&line, " resource \"", "\"")?.into(),
            group: between(&line, "API group \"", "\"")?.into(),
            namespace: between(&line, "in the namespace \"", "\"").unwrap_or_default().into(),
        })
    }

    /// Whether the account is among the subjects of a binding.
    fn is_bound_by(&self, binding: &Object) -> bool {
        let Self { user, home, account, .. } = self;
        binding.as_role_binding().subjects().iter().any(|subject| {
            let of = Some(subject.namespace()).filter(|of| !of.is_empty()).unwrap_or(binding.namespace());
            match subject.name() {
                name if subject.kind() == "ServiceAccount" => name == account && of == home,
                name => [user, "system:serviceaccounts", &format!("system:serviceaccounts:{home}")].contains(&name),
            }
        })
    }

    /// What a role allows on the resource.
    fn verbs(&self, role: &Object) -> Vec<String> {
        let has = |all: List<&str>, wanted| all.contains("*") || all.contains(wanted);
        let rules = role.as_role().rules().iter();
        let rules = rules.filter(|rule| has(rule.api_groups(), &self.group) && has(rule.resources(), &self.resource));
        rules.flat_map(|rule| rule.verbs()).map(str::to_owned).collect()
    }
}

/// The Role or ClusterRole of a binding, if it exists.
pub fn role_of(case: &Case, binding: &Object) -> Option<Object> {
    let role = binding.as_role_binding().role_ref();
    case.get(role.kind(), binding.namespace(), role.name())
}

/// Whether a line has the API server's message for a missing permission.
pub fn is_denial(line: &str) -> bool {
    line.contains("is forbidden: User ")
}

/// Explains the denial in a line of a log, if the permission is still missing.
pub fn denial(case: &mut Case, pod: &Object, line: &str) -> Fault {
    let denial = Denial::parse(line)?;
    let (namespace, names_it) = (denial.namespace.as_str(), |binding: &Object| denial.is_bound_by(binding));
    let mut bindings = case.select("ClusterRoleBinding", "", &names_it);
    if !namespace.is_empty() {
        bindings.extend(case.select("RoleBinding", namespace, &names_it));
    }
    let roles: Vec<_> = bindings.iter().map(|binding| (binding, role_of(case, binding))).collect();
    let allows = |role: &Object| denial.verbs(role).iter().any(|verb| verb == "*" || *verb == denial.verb);
    if roles.iter().any(|(_, role)| role.as_ref().is_some_and(allows)) {
        return None;
    }
    case.about(&denial, Cause::Denied { pod: pod.name().into() });
    let is_own = |binding: &Object| !binding.name().starts_with("system:") || binding.name().contains(&denial.account);
    let own = roles.iter().filter(|(binding, _)| is_own(binding));
    match own.max_by_key(|(_, role)| role.as_ref().map_or(1, |role| 2 * denial.verbs(role).len())) {
        None => {
            case.about(&denial, Cause::NoBinding);
            let applied = |binding: &Object| ["", namespace].contains(&binding.namespace()) && names_it(binding);
            let subjects = field!(RoleBinding.subjects);
            if !["RoleBinding", "ClusterRoleBinding"].iter().any(|kind| case.blame_loss(kind, &[subjects], &applied)) {
                case.blame_template(pod, field!(Pod.spec.service_account_name));
            }
        }
        Some(&(binding, None)) => {
            let role = binding.as_role_binding().role_ref();
            case.about(&denial, Cause::NoRole { binding: binding.clone() });
            if !case.blame_deletion(role.kind(), namespace, role.name()) {
                case.blame(binding, field!(RoleBinding.role_ref));
            }
        }
        Some((_, Some(role))) => {
            case.about(&denial, Cause::Insufficient { role: role.clone(), verbs: denial.verbs(role) });
            case.blame(role, field!(Role.rules));
        }
    }
    Some(Verdict::Denied { account: denial.account, verb: denial.verb, resource: denial.resource })
}
