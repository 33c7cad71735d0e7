//! The marks for the types of dynamic resource allocation.

use crate::marks::{Marks, gap, marks};

const NO_DRIVER: &str = "The scheduler allocates devices, but no driver runs here to apply your configuration to them.";
const WHOLE: &str =
    "Claims cannot share or split a device: the scheduler always gives a whole device to a single claim.";

pub(super) static TYPES: &[Marks] = &[
    marks("DeviceClass", "spec"),
    marks("DeviceClassSpec", "selectors").gaps(&[
        gap("config", NO_DRIVER),
        gap(
            "extendedResourceName",
            "A pod cannot request a device by this resource name. Request the device with a ResourceClaim \
             instead.",
        ),
    ]),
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
    marks("DeviceToleration", "effect key operator value")
        .gaps(&[gap("tolerationSeconds", "The pod is not evicted when this time runs out.")]),
    marks("ResourceClaimTemplate", "spec"),
    marks("ResourceClaimTemplateSpec", "spec"),
    marks("ResourceSlice", "spec"),
    marks("ResourceSliceSpec", "allNodes devices driver nodeName nodeSelector perDeviceNodeSelection pool")
        .gaps(&[gap("sharedCounters", WHOLE)]),
    marks("Device", "allNodes attributes capacity name nodeName nodeSelector taints").gaps(&[
        gap("allowMultipleAllocations consumesCounters nodeAllocatableResourceMappings", WHOLE),
        gap(
            "bindingConditions bindingFailureConditions bindsToNode",
            "The scheduler assigns the pod to a node immediately, without waiting for the device to be ready.",
        ),
    ]),
    marks("DeviceAttribute", "bool int string").gaps(&[
        gap("version", "Device selectors treat the version as plain text, not as a version number."),
        gap("bools ints strings versions", "Device selectors cannot read an attribute whose value is a list."),
    ]),
    marks("DeviceCapacity", "value").gaps(&[gap("requestPolicy", WHOLE)]),
    marks("DeviceTaint", "effect key timeAdded value"),
    marks("ResourcePool", "generation name resourceSliceCount"),
];
