//! The marks for the types of dynamic resource allocation.

use crate::marks::{Marks, gap, marks};

const NO_DRIVER: &str = "devices are allocated, but no driver runs here to configure them";
const WHOLE: &str = "each device goes to one claim, as a whole";

pub(super) static TYPES: &[Marks] = &[
    marks("DeviceClass", "spec"),
    marks("DeviceClassSpec", "selectors")
        .gaps(&[gap("config", NO_DRIVER), gap("extendedResourceName", "pods need a claim for the device")]),
    marks("DeviceSelector", "cel"),
    marks("CELDeviceSelector", "expression"),
    marks("resource.ResourceClaim", "spec"),
    marks("ResourceClaimSpec", "devices"),
    marks("DeviceClaim", "constraints requests").gaps(&[gap("config", NO_DRIVER)]),
    marks("DeviceConstraint", "distinctAttribute matchAttribute requests"),
    marks("DeviceRequest", "exactly firstAvailable name"),
    marks("ExactDeviceRequest", "adminAccess allocationMode count deviceClassName selectors tolerations")
        .gaps(&[gap("capacity", WHOLE)]),
    marks("DeviceSubRequest", "allocationMode count deviceClassName name selectors tolerations")
        .gaps(&[gap("capacity", WHOLE)]),
    marks("DeviceToleration", "effect key operator value").gaps(&[gap("tolerationSeconds", "no pod is evicted")]),
    marks("ResourceClaimTemplate", "spec"),
    marks("ResourceClaimTemplateSpec", "spec"),
    marks("ResourceSlice", "spec"),
    marks("ResourceSliceSpec", "allNodes devices driver nodeName nodeSelector perDeviceNodeSelection pool")
        .gaps(&[gap("sharedCounters", WHOLE)]),
    marks("Device", "allNodes attributes capacity name nodeName nodeSelector taints").gaps(&[
        gap("allowMultipleAllocations consumesCounters nodeAllocatableResourceMappings", WHOLE),
        gap("bindingConditions bindingFailureConditions bindsToNode", "the pod is bound at once"),
    ]),
    marks("DeviceAttribute", "bool int string").gaps(&[
        gap("version", "selectors see it as a string"),
        gap("bools ints strings versions", "selectors do not see it"),
    ]),
    marks("DeviceCapacity", "value").gaps(&[gap("requestPolicy", WHOLE)]),
    marks("DeviceTaint", "effect key timeAdded value"),
    marks("ResourcePool", "generation name resourceSliceCount"),
];
