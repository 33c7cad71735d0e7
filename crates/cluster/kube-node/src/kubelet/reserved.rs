//! What a node has, and how much of it is left for pods: reservations, huge pages and swap
//! (`pkg/kubelet/cm/node_container_manager_linux.go`, `pkg/kubelet/nodestatus/setters.go`).

use super::actor::Kubelet;
use super::eviction::DISK;
use super::machine::Config;
use super::startup::{Disk, Failure, failed};
use json::Value;
use kube_api::quantity;
use kube_runtime::client::{milli, units};

/// The resources that can be reserved.
const RESERVABLE: [&str; 3] = ["cpu", "memory", "ephemeral-storage"];
const HUGE_PAGES: &str = "hugepages-2Mi";
const HUGE_PAGE: i64 = 2 << 20;

/// Amounts in thousandths of a CPU, or in bytes.
#[derive(Clone, Debug, Default)]
pub(super) struct Resources {
    /// What pods do not get of each of [`RESERVABLE`].
    reserved: [i64; 3],
    huge_pages: i64,
    pub(super) swap: i64,
}

fn amount(resource: &str, value: &Value) -> i64 {
    if resource == "cpu" { milli(value) } else { units(value) }
}

impl Resources {
    fn of(config: &Value, disk: &Disk) -> Result<Self, String> {
        let text = |path: &str| String::from_utf8_lossy(disk.file(path).unwrap_or_default()).into_owned();
        let swaps = text("/proc/swaps");
        let sizes = swaps.lines().skip(1).filter_map(|line| line.split_whitespace().nth(2)?.parse::<u32>().ok());
        let swap = sizes.map(|size| i64::from(size) << 10).sum();
        if swap > 0 && config["failSwapOn"] != false {
            let lines = swaps.lines().collect::<Vec<_>>().join(" ");
            let advice = "please disable swap or set --fail-swap-on flag to false";
            return Err(format!("running with swap on is not supported, {advice}. /proc/swaps contained: [{lines}]"));
        }
        let mut reserved = [0_i64; 3];
        let lists = ["kubeReserved", "systemReserved"].map(|list| config[list].as_object());
        for (resource, value) in lists.into_iter().flatten().flatten() {
            if value.as_str().is_some_and(|text| quantity::parse(text).is_none()) || milli(value) < 0 {
                return Err(format!("failed to parse quantity {value} for \"{resource}\" resource"));
            }
            match RESERVABLE.iter().position(|known| *known == resource.as_str()) {
                Some(at) => reserved[at] = reserved[at].saturating_add(amount(resource, value)),
                None if resource.as_str() == "pid" => {}
                None => return Err(format!("cannot reserve \"{resource}\" resource")),
            }
        }
        // Pods are evicted before they use the rest of the memory. A node without a reservation offers all of it.
        if reserved[1] > 0 {
            let threshold = config.get("evictionHard").map_or(100 << 20, |hard| units(&hard["memory.available"]));
            reserved[1] = reserved[1].saturating_add(threshold);
        }
        let huge_pages = text("/proc/sys/vm/nr_hugepages").trim().parse::<u32>().map_or(0, i64::from) * HUGE_PAGE;
        reserved[1] = reserved[1].saturating_add(huge_pages);
        Ok(Self { reserved, huge_pages, swap })
    }
}

impl Config {
    fn capacity(&self, resource: &str) -> i64 {
        let whole = match resource {
            "cpu" => &self.cpu,
            "memory" => &self.memory,
            _ => DISK,
        };
        amount(resource, &whole.into())
    }

    /// How much of a resource is left for pods.
    pub(super) fn allocatable(&self, resource: &str) -> i64 {
        let at = RESERVABLE.iter().position(|known| *known == resource);
        self.capacity(resource).saturating_sub(at.map_or(0, |at| self.resources.reserved[at]))
    }

    /// Adds huge pages to the `capacity` of a Node, and returns its `allocatable`.
    pub(super) fn offer(&self, capacity: &mut Value) -> Value {
        let show = |resource: &str, amount: i64| {
            Value::from(quantity::show(resource, i128::from(amount) * if resource == "cpu" { 1 } else { 1_000 }))
        };
        if self.resources.huge_pages > 0 || capacity.get(HUGE_PAGES).is_some() {
            capacity[HUGE_PAGES] = show("memory", self.resources.huge_pages);
        }
        let mut allocatable = capacity.clone();
        for (resource, _) in RESERVABLE.into_iter().zip(self.resources.reserved).filter(|(_, amount)| *amount > 0) {
            allocatable[resource] = show(resource, self.allocatable(resource));
        }
        allocatable
    }
}

impl Kubelet {
    /// Reads what the machine has when the kubelet starts.
    ///
    /// # Errors
    /// The kubelet cannot run on it.
    pub(super) fn check_machine(&mut self, config: &Value) -> Result<(), Failure> {
        let (disk, wrong) = (&self.setup.disk, |why: &str| failed(&format!("failed to run Kubelet: {why}")));
        self.runtime.settings = disk.runtime();
        if self.runtime.settings.lacks_cri {
            return Err(wrong(&machine_api::node::missing_cri_plugin("unix:///var/run/containerd/containerd.sock")));
        }
        self.config.resources = Resources::of(config, disk).map_err(|why| wrong(&why))?;
        let Some(resource) = RESERVABLE.into_iter().find(|resource| self.config.allocatable(resource) < 0) else {
            return Ok(());
        };
        Err(wrong(&format!(
            "invalid Node Allocatable configuration. Resource {resource:?} has a reservation above its capacity"
        )))
    }
}
