//! MutatingWebhookConfigurations.

use super::prelude::*;
use super::validatingwebhookconfigurations::{CONFIGURATION, webhook};

pub static STRATEGY: Strategy = Strategy { defaults, ..CONFIGURATION };

fn defaults(value: &mut Value) {
    for hook in items(value, "webhooks") {
        webhook(hook);
        set(hook, "reinvocationPolicy", || "Never".into());
    }
}
