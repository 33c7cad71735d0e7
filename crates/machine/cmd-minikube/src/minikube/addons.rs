//! `minikube addons`

use super::{Done, Minikube, PROGRAM_ERROR, row};
use crate::addons::{ALL, Addon};

/// The add-on that needs no pods here, because `minikube dashboard` writes the page itself.
const DASHBOARD: &str = "dashboard";

impl Minikube<'_> {
    /// The add-on with this name; `None` if there is nothing to install.
    pub(super) fn addon(&self, name: &str) -> Done<Option<&'static Addon>> {
        if name == DASHBOARD {
            self.explain_dashboard();
            return Ok(None);
        }
        ALL.into_iter().find(|addon| addon.name == name).map(Some).ok_or_else(|| {
            let known = ALL.map(|addon| addon.name).join(", ");
            self.process.notice(format!("Kubarium's minikube has only these add-ons, so {name} fails: {known}."));
            self.exit("MK_ADDON_ENABLE", PROGRAM_ERROR, &format!("enable failed: {name} is not a valid addon"))
        })
    }

    pub(super) async fn list_addons(&self) -> Done {
        self.running().await?;
        let mut rows = vec![row(["ADDON NAME", "PROFILE", "STATUS", "MAINTAINER"])];
        for addon in ALL {
            let status = if addon.is_enabled(self.process).await { "enabled" } else { "disabled" };
            rows.push(row([addon.name, &self.profile, status, addon.maintainer]));
        }
        self.table(&rows);
        self.process.notice("Kubarium's minikube lists only the add-ons that work here; the real one has about 40.");
        Ok(())
    }

    pub(super) async fn switch_addon(&self, name: &str, is_on: bool) -> Done {
        let addon = self.addon(name)?;
        if is_on {
            if let Some(addon) = addon {
                let enabled = addon.enable(self.process).await;
                enabled.map_err(|why| self.exit("MK_ADDON_ENABLE", PROGRAM_ERROR, &format!("enable failed: {why}")))?;
            }
            self.say("🌟", &format!("The '{name}' addon is enabled"));
        } else {
            if let Some(addon) = addon {
                let disabled = addon.disable(self.process).await;
                disabled
                    .map_err(|why| self.exit("MK_ADDON_DISABLE", PROGRAM_ERROR, &format!("disable failed: {why}")))?;
            }
            self.say("🌑", &format!("The '{name}' addon is disabled"));
        }
        Ok(())
    }
}
