//! The fields of the kinds that extend the API or control access to it.

use crate::marks::{Marks, gap, marks};

const NO_PRIORITIES: &str = "The API server never delays or rejects a request because of its priority.";

pub(super) static TYPES: &[Marks] = &[
    marks("Binding", "target"),
    marks("ComponentStatus", "").inert("conditions"),
    marks(
        "Event",
        "action count eventTime firstTimestamp involvedObject lastTimestamp message reason related \
         reportingComponent reportingInstance series source type",
    ),
    marks("EventSeries", "count lastObservedTime"),
    marks("EventSource", "component host"),
    marks("MutatingAdmissionPolicy", "spec"),
    marks(
        "MutatingAdmissionPolicySpec",
        "failurePolicy matchConditions matchConstraints mutations paramKind reinvocationPolicy variables",
    ),
    marks("MatchCondition", "expression name"),
    marks("MatchResources", "excludeResourceRules matchPolicy namespaceSelector objectSelector resourceRules"),
    marks("NamedRuleWithOperations", "apiGroups apiVersions operations resourceNames resources scope"),
    marks("Mutation", "applyConfiguration jsonPatch patchType"),
    marks("ApplyConfiguration", "expression"),
    marks("JSONPatch", "expression"),
    marks("Variable", "expression name"),
    marks("MutatingAdmissionPolicyBinding", "spec"),
    marks("MutatingAdmissionPolicyBindingSpec", "matchResources paramRef policyName"),
    marks("ParamRef", "name namespace parameterNotFoundAction selector"),
    marks("MutatingWebhookConfiguration", "webhooks"),
    marks(
        "MutatingWebhook",
        "clientConfig failurePolicy matchConditions matchPolicy name namespaceSelector objectSelector \
         reinvocationPolicy rules sideEffects timeoutSeconds",
    )
    .inert("admissionReviewVersions"),
    marks("admissionregistration.WebhookClientConfig", "caBundle service url"),
    marks("admissionregistration.ServiceReference", "name namespace path port"),
    marks("RuleWithOperations", "apiGroups apiVersions operations resources scope"),
    marks("ValidatingAdmissionPolicy", "spec"),
    marks(
        "ValidatingAdmissionPolicySpec",
        "failurePolicy matchConditions matchConstraints paramKind validations variables",
    )
    .gaps(&[gap("auditAnnotations", "The annotations do not appear in the audit log.")]),
    marks("Validation", "expression message messageExpression reason"),
    marks("ValidatingAdmissionPolicyBinding", "spec"),
    marks("ValidatingAdmissionPolicyBindingSpec", "matchResources paramRef policyName validationActions"),
    marks("ValidatingWebhookConfiguration", "webhooks"),
    marks(
        "ValidatingWebhook",
        "clientConfig failurePolicy matchConditions matchPolicy name namespaceSelector objectSelector rules \
         sideEffects timeoutSeconds",
    )
    .inert("admissionReviewVersions"),
    marks("CustomResourceDefinition", "spec"),
    marks("CustomResourceDefinitionSpec", "conversion group names preserveUnknownFields scope versions"),
    marks("CustomResourceConversion", "strategy webhook"),
    marks("WebhookConversion", "clientConfig conversionReviewVersions"),
    marks("apiextensions.WebhookClientConfig", "caBundle service url"),
    marks("apiextensions.ServiceReference", "name namespace path port"),
    marks("CustomResourceDefinitionNames", "categories listKind plural shortNames singular"),
    marks(
        "CustomResourceDefinitionVersion",
        "additionalPrinterColumns deprecated deprecationWarning name schema selectableFields served storage \
         subresources",
    ),
    marks("CustomResourceColumnDefinition", "description format jsonPath name priority type"),
    marks("CustomResourceValidation", "openAPIV3Schema"),
    marks(
        "JSONSchemaProps",
        "additionalProperties allOf anyOf default definitions dependencies description enum example \
         exclusiveMaximum exclusiveMinimum format id items maxItems maxLength maxProperties maximum minItems \
         minLength minProperties minimum multipleOf not nullable oneOf pattern properties required title type \
         x-kubernetes-embedded-resource x-kubernetes-int-or-string x-kubernetes-list-map-keys \
         x-kubernetes-list-type x-kubernetes-map-type x-kubernetes-preserve-unknown-fields \
         x-kubernetes-validations $ref additionalItems patternProperties",
    )
    .inert("$schema externalDocs uniqueItems"),
    marks("ValidationRule", "fieldPath message messageExpression optionalOldSelf reason rule"),
    marks("SelectableField", "jsonPath"),
    marks("CustomResourceSubresources", "scale"),
    marks("CustomResourceSubresourceScale", "labelSelectorPath specReplicasPath statusReplicasPath"),
    marks("APIService", "spec"),
    marks("APIServiceSpec", "caBundle group groupPriorityMinimum service version versionPriority").gaps(&[gap(
        "insecureSkipTLSVerify",
        "Even with the value `false`, Kubarium does not check the certificate of the server that the \
             APIService points to.",
    )
    .only("false")]),
    marks("apiregistration.ServiceReference", "name namespace port"),
    marks("TokenReview", "spec"),
    marks("TokenReviewSpec", "audiences token"),
    marks("LocalSubjectAccessReview", "spec"),
    marks("SubjectAccessReviewSpec", "extra groups nonResourceAttributes resourceAttributes uid user"),
    marks("NonResourceAttributes", "path verb"),
    marks("ResourceAttributes", "group name namespace resource subresource verb version").gaps(&[gap(
        "fieldSelector labelSelector",
        "The permission check ignores selectors, and answers as if you had asked about all objects of the \
             kind.",
    )]),
    marks("SelfSubjectAccessReview", "spec"),
    marks("SelfSubjectAccessReviewSpec", "nonResourceAttributes resourceAttributes"),
    marks("SelfSubjectRulesReview", "spec"),
    marks("SelfSubjectRulesReviewSpec", "namespace"),
    marks("SubjectAccessReview", "spec"),
    marks("CertificateSigningRequest", "spec"),
    marks("CertificateSigningRequestSpec", "expirationSeconds extra groups request signerName uid usages username"),
    marks("ClusterTrustBundle", "").gaps(&[gap(
        "spec",
        "Pods cannot mount the bundle of certificates. Put the certificates in a ConfigMap instead.",
    )]),
    marks("Lease", "spec"),
    marks("LeaseSpec", "acquireTime holderIdentity leaseDurationSeconds leaseTransitions renewTime").gaps(&[gap(
        "strategy preferredHolder",
        "You cannot influence which process becomes the leader. The first process that acquires the Lease \
             wins.",
    )]),
    marks(
        "events.Event",
        "action deprecatedCount deprecatedFirstTimestamp deprecatedLastTimestamp deprecatedSource eventTime \
         note reason regarding related reportingController reportingInstance series type",
    ),
    marks("events.EventSeries", "count lastObservedTime"),
    marks("FlowSchema", "").gaps(&[gap("spec", NO_PRIORITIES)]),
    marks("PriorityLevelConfiguration", "").gaps(&[gap("spec", NO_PRIORITIES)]),
    marks("ClusterRoleBinding", "roleRef subjects"),
    marks("RoleRef", "apiGroup name"),
    marks("rbac.Subject", "apiGroup name namespace"),
    marks("ClusterRole", "aggregationRule rules"),
    marks("AggregationRule", "clusterRoleSelectors"),
    marks("PolicyRule", "apiGroups nonResourceURLs resourceNames resources verbs"),
    marks("RoleBinding", "roleRef subjects"),
    marks("Role", "rules"),
];
