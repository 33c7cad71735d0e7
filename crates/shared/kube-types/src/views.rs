//! The views. `build.rs` writes the calls of these macros.

use json::{Map, ToJson, Value};

use crate::{Entries, List, Read};

macro_rules! view {
    ($view:ident $name:literal $($method:ident $field:literal $kind:ty,)*) => {
        #[doc = $name]
        #[derive(Clone, Copy, PartialEq)]
        pub struct $view<'a>(&'a Value);

        #[allow(clippy::should_implement_trait, reason = "a schema has the field `not`")]
        impl<'a> $view<'a> {
            /// Views a value as this type.
            #[inline]
            pub fn of(value: &'a Value) -> Self {
                Self(value)
            }

            /// The JSON behind this view; null if it is missing.
            #[inline]
            pub fn json(self) -> &'a Value {
                self.0
            }

            /// Whether the value exists (`!= nil` in Go).
            #[inline]
            pub fn is_set(self) -> bool {
                !self.0.is_null()
            }

            /// This view, if the value exists.
            #[inline]
            pub fn if_set(self) -> Option<Self> {
                self.is_set().then_some(self)
            }

            $(
                #[doc = $field]
                #[inline]
                pub fn $method(self) -> $kind {
                    Read::field(self.0, $field)
                }
            )*
        }

        impl<'a> Read<'a> for $view<'a> {
            #[inline]
            fn read(value: &'a Value) -> Self {
                Self(value)
            }
        }

        impl ToJson for $view<'_> {
            #[inline]
            fn to_json(&self) -> Value {
                self.0.to_json()
            }
        }
    };
}

macro_rules! kinds {
    ($($method:ident $view:ident,)*) => {
        /// Views an object as one of the built-in kinds. The methods do not check its field `kind`.
        pub trait Typed {
            /// The metadata of an object of any kind.
            fn object_meta(&self) -> ObjectMeta<'_>;

            /// The labels of an object of any kind, as selectors take them.
            fn label_map(&self) -> Option<&Map> {
                self.object_meta().labels().as_map()
            }

            $(fn $method(&self) -> $view<'_>;)*
        }

        impl Typed for Value {
            fn object_meta(&self) -> ObjectMeta<'_> {
                Read::field(self, "metadata")
            }

            $(
                #[inline]
                fn $method(&self) -> $view<'_> {
                    $view(self)
                }
            )*
        }
    };
}

include!(concat!(env!("OUT_DIR"), "/views.rs"));

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    #[test]
    fn only_pointers_tell_a_missing_value_from_zero() {
        let (empty, zero) = (json!({}), json!({ "spec": { "priority": 0, "affinity": {} } }));
        let (empty, zero) = (empty.as_pod().spec(), zero.as_pod().spec());
        assert_eq!((empty.priority(), zero.priority()), (None, Some(0)));
        assert_eq!((empty.affinity().is_set(), zero.affinity().is_set()), (false, true));
        assert_eq!((empty.node_name(), empty.host_network(), empty.containers().len()), ("", false, 0));
    }

    #[test]
    fn lists_and_maps_have_typed_items() {
        let node = json!({ "metadata": { "labels": { "zone": "a" } },
            "spec": { "podCIDRs": ["10.0.0.0/24"], "taints": [{ "key": "one" }, 7, { "key": "two" }] } });
        let (labels, spec) = (node.object_meta().labels(), node.as_node().spec());
        assert_eq!(spec.taints().iter().rev().map(Taint::key).collect::<Vec<_>>(), ["two", "", "one"]);
        assert!(spec.pod_cidrs().contains("10.0.0.0/24") && !spec.pod_cidrs().contains(""));
        assert_eq!((labels.get("zone"), labels.get("rack")), (Some("a"), None));
        assert_eq!(json!([labels, spec.config_source()]), json!([{ "zone": "a" }, null]));
    }
}
