//! What the power switch of a node does to its shells and to the programs that you have started there.

use super::Local;
use crate::provision;
use shell::{Os, Reader};

impl Local {
    pub(super) fn switch_power(&mut self, node: &str, is_on: bool) {
        let is_first = node == self.hosting.node();
        let guest = self.guests.nodes().find(|(name, _)| *name == node).map(|(_, os)| os);
        // Nothing runs on a machine that you have never used.
        let Some(os) = guest.or(is_first.then_some(&self.os)) else { return };

        if is_on {
            // This resets the kernel and starts the enabled units.
            run_detached(os, "systemctl reboot");
        } else {
            os.kill_all();
            // The states of the units, which a real machine keeps in memory. There may be none.
            let _ = os.files().remove_all(machine_api::UNIT_STATES);
        }

        if is_first {
            self.switch_first(node, is_on);
        }
    }

    /// The first node also has Podman's containers and, outside an exam, the terminals.
    fn switch_first(&mut self, node: &str, is_on: bool) {
        self.guests.set_first_off(!is_on);
        if !is_on && self.podman.get().is_some() {
            run_detached(&self.os, "podman kill --all");
        }

        if self.base.is_none() {
            for terminal in self.terminals.values_mut() {
                if is_on { terminal.reconnect(node) } else { terminal.disconnect(node) }
            }
        }
    }

    /// The node of the terminals, if it has no power.
    pub(super) fn unpowered_console(&self) -> Option<String> {
        (self.base.is_none() && self.guests.is_first_off()).then(|| self.hosting.node().to_owned())
    }
}

pub(super) fn run_detached(os: &Os, script: &str) {
    os.exec_script(script, &provision::login_session().into_handle(), Reader::null());
}
