//! Chooses devices from ResourceSlices for ResourceClaims (`dynamic-resource-allocation/structured`).

use crate::filters::{is_tolerated, term_matches};
use json::{Value, json};
use kube_api::{Object, cel};
use kube_runtime::client::{Cache, milli};
use kube_types::{
    AllocationResult, DeviceCapacity, DeviceConstraint, DeviceRequestAllocationResult, DeviceTaint, ExactDeviceRequest,
    List, NodeSelector, Taint, Toleration, Typed,
};
use std::rc::Rc;

/// The most devices of a claim (`AllocationResultsMaxSize`), and the most choices that are tried for a node.
const MOST_DEVICES: usize = 32;
const MOST_STEPS: u32 = 10_000;

/// A device with its slice.
#[derive(Clone, Debug)]
struct Device {
    slice: Object,
    spec: Value,
    /// Whether another claim has it.
    is_taken: bool,
}

/// One way to satisfy a request.
#[derive(Clone, Debug)]
struct Choice {
    /// The name of the request, followed by that of the subrequest if it is one.
    name: String,
    spec: Value,
    class: Object,
    /// The indexes of the devices that its selectors accept.
    devices: Vec<usize>,
}

/// The claims of a pod, and what they can get.
#[derive(Clone, Debug)]
pub(super) struct Devices {
    claims: Vec<Object>,
    devices: Vec<Device>,
    /// The requests of claims without devices: the index of the claim, and the choices in the order of preference.
    requests: Vec<(usize, Vec<Choice>)>,
}

/// A chosen device: the index of its claim, what it is for, and its own index.
type Pick<'a> = (usize, &'a Choice, usize);

fn allocation_of(claim: &Object) -> AllocationResult<'_> {
    claim.as_resource_claim().status().allocation()
}

fn selects(selector: NodeSelector, node: &Object) -> bool {
    selector.node_selector_terms().iter().any(|term| term_matches(term, node))
}

impl Device {
    fn spec(&self) -> kube_types::Device<'_> {
        kube_types::Device::of(&self.spec)
    }

    fn driver(&self) -> &str {
        self.slice.as_resource_slice().spec().driver()
    }

    /// Which nodes can use it: `allNodes`, `nodeName` and `nodeSelector`.
    fn place(&self) -> (Option<bool>, Option<&str>, NodeSelector<'_>) {
        let (own, slice) = (self.spec(), self.slice.as_resource_slice().spec());
        match slice.per_device_node_selection() {
            Some(true) => (own.all_nodes(), own.node_name(), own.node_selector()),
            _ => (slice.all_nodes(), slice.node_name(), slice.node_selector()),
        }
    }

    fn is_on(&self, node: &Object) -> bool {
        let (all_nodes, name, selector) = self.place();
        all_nodes == Some(true) || name == Some(node.name()) || selects(selector, node)
    }

    /// The domain and the name of an attribute or a capacity. The driver's own domain can be left out.
    fn qualified<'a>(&'a self, name: &'a str) -> (&'a str, &'a str) {
        name.split_once('/').unwrap_or((self.driver(), name))
    }

    fn attributes(&self) -> impl Iterator<Item = ((&str, &str), &Value)> {
        // An attribute has one field, which is named after its type.
        let all = self.spec().attributes().iter();
        all.filter_map(|(name, typed)| Some((self.qualified(name), typed.json().as_object()?.values().next()?)))
    }

    fn attribute(&self, full_name: &str) -> Option<&Value> {
        let wanted = full_name.split_once('/')?;
        self.attributes().find(|(name, _)| *name == wanted).map(|(_, value)| value)
    }

    /// Evaluates a selector (`dynamic-resource-allocation/cel`).
    fn is_selected<'a>(&'a self, expression: &'a str) -> Result<bool, String> {
        fn text(text: &str) -> cel::Value<'_> {
            cel::Value::Text(text.into())
        }
        // Every domain has a map, which can be empty. Those that the expression can ask for are among its strings.
        let by_domain = |which: &'static str, all: Vec<((&'a str, &'a str), cel::Value<'a>)>| {
            let of_domain = |domain: &'a str| {
                let fields = all.iter().filter(|((own, _), _)| *own == domain);
                let fields = fields.map(|((_, name), value)| (text(name), value.clone()));
                (text(domain), cel::Value::Map(Rc::new(fields.collect())))
            };
            let domains = expression.split(['"', '\'']).skip(1).step_by(2).chain([self.driver()]);
            (text(which), cel::Value::Map(Rc::new(domains.map(of_domain).collect())))
        };
        let attributes = self.attributes().map(|(name, value)| (name, cel::Value::of(value))).collect();
        let quantity = |capacity: DeviceCapacity| cel::Value::Quantity(milli(capacity.value()).into());
        let capacity = self.spec().capacity().iter().filter(|(_, one)| !one.value().is_null());
        let capacity = capacity.map(|(name, one)| (self.qualified(name), quantity(one))).collect();
        let device = vec![
            (text("driver"), text(self.driver())),
            by_domain("attributes", attributes),
            by_domain("capacity", capacity),
        ];
        let mut scope = cel::Scope::default();
        scope.put("device", cel::Value::Map(Rc::new(device)));
        let parsed = cel::parse(expression).map_err(|_| "compilation failed".to_owned())?;
        Ok(matches!(cel::run(&parsed, &scope)?, cel::Value::Bool(true)))
    }
}

impl Choice {
    fn new(name: String, spec: ExactDeviceRequest, classes: &Cache, all: &[Device]) -> Result<Self, String> {
        let class = spec.device_class_name();
        let class =
            classes.get("", class).ok_or_else(|| format!("request {name}: device class {class} does not exist"))?;
        let mut devices: Vec<usize> = (0..all.len()).collect();
        for selector in class.as_device_class().spec().selectors().iter().chain(spec.selectors()) {
            let (expression, mut kept) = (selector.cel().expression(), Vec::new());
            for at in devices {
                let is_selected = all[at].is_selected(expression);
                kept.extend(
                    is_selected.map_err(|why| format!("request {name}: CEL runtime error: {why}"))?.then_some(at),
                );
            }
            devices = kept;
        }
        // The taints and tolerations of devices have the same fields as those of nodes and pods.
        let tolerations = || spec.tolerations().as_slice().iter().map(Toleration::of);
        let repels =
            |taint: DeviceTaint| taint.effect() != "None" && !is_tolerated(tolerations(), Taint::of(taint.json()));
        devices.retain(|at| !all[*at].spec().taints().iter().any(repels));
        Ok(Self { name, spec: spec.json().clone(), class: class.clone(), devices })
    }

    fn spec(&self) -> ExactDeviceRequest<'_> {
        ExactDeviceRequest::of(&self.spec)
    }

    /// Whether a constraint with this list of requests applies to it.
    fn is_among(&self, requests: List<&str>) -> bool {
        let own = self.name.split('/').next().unwrap_or_default();
        requests.is_empty() || requests.iter().any(|name| name == own || name == self.name.as_str())
    }
}

impl Devices {
    /// `others` are all claims that may have devices.
    ///
    /// # Errors
    /// A class does not exist, or a selector fails.
    pub(super) fn new<'a>(
        mut claims: Vec<Object>,
        classes: &Cache,
        slices: &Cache,
        others: impl Iterator<Item = &'a Object>,
    ) -> Result<Self, String> {
        claims.sort_by(|one, other| one.name().cmp(other.name()));
        claims.dedup_by(|one, other| one.name() == other.name());
        let results = others.flat_map(|claim| allocation_of(claim).devices().results());
        let taken: Vec<_> = results.filter(|result| result.admin_access() != Some(true)).collect();
        let mut devices = Vec::new();
        for slice in slices.all() {
            let own = slice.as_resource_slice().spec();
            let (driver, pool) = (own.driver(), own.pool().name());
            let is_newer = |other: &Object| {
                let other = other.as_resource_slice().spec();
                (other.driver(), other.pool().name()) == (driver, pool)
                    && other.pool().generation() > own.pool().generation()
            };
            if slices.all().any(is_newer) {
                continue;
            }
            for spec in own.devices() {
                let is_it = |one: &DeviceRequestAllocationResult| {
                    one.driver() == driver && one.pool() == pool && one.device() == spec.name()
                };
                devices.push(Device {
                    slice: slice.clone(),
                    spec: spec.json().clone(),
                    is_taken: taken.iter().any(is_it),
                });
            }
        }
        let mut requests = Vec::new();
        for (at, claim) in claims.iter().enumerate().filter(|(_, claim)| !allocation_of(claim).is_set()) {
            for request in claim.as_resource_claim().spec().devices().requests() {
                let name = request.name();
                let exact = request.exactly().if_set().map(|spec| (name.to_owned(), spec));
                // Apart from its name, a subrequest has only fields of an exact request.
                let inner = request.first_available().iter();
                let inner = inner.map(|spec| (format!("{name}/{}", spec.name()), ExactDeviceRequest::of(spec.json())));
                let all = exact.into_iter().chain(inner);
                let choices = all.map(|(name, spec)| Choice::new(name, spec, classes, &devices));
                requests.push((at, choices.collect::<Result<_, _>>()?));
            }
        }
        Ok(Self { claims, devices, requests })
    }

    /// The claims with their devices if the pod runs on a node.
    ///
    /// # Errors
    /// Why the node is not feasible.
    pub(super) fn allocate(&self, node: &Object) -> Result<Vec<Object>, &'static str> {
        let mut selectors = self.claims.iter().filter_map(|claim| allocation_of(claim).node_selector().if_set());
        if !selectors.all(|selector| selects(selector, node)) {
            return Err("resourceclaim not available on the node");
        }
        let mut search = Search { all: self, node, picks: Vec::new(), steps: MOST_STEPS };
        if !search.satisfy(0) {
            return Err("cannot allocate all claims");
        }
        let with_devices = |(at, claim): (usize, &Object)| match allocation_of(claim).if_set() {
            Some(_) => claim.clone(),
            None => claim.edit(|edited| edited["status"]["allocation"] = search.allocation(at, claim)),
        };
        Ok(self.claims.iter().enumerate().map(with_devices).collect())
    }
}

/// A search on one node, which takes choices back if later requests find no devices.
struct Search<'a> {
    all: &'a Devices,
    node: &'a Object,
    picks: Vec<Pick<'a>>,
    steps: u32,
}

impl<'a> Search<'a> {
    /// Satisfies the request with this index, and all later ones.
    fn satisfy(&mut self, request: usize) -> bool {
        let all = self.all;
        let Some((claim, choices)) = all.requests.get(request) else { return true };
        choices.iter().any(|choice| {
            let here: Vec<usize> =
                choice.devices.iter().copied().filter(|at| all.devices[*at].is_on(self.node)).collect();
            let count = match choice.spec().allocation_mode() == "All" {
                true => here.len().max(1),
                false => usize::try_from(choice.spec().count()).unwrap_or(1).max(1),
            };
            self.pick(request, (*claim, choice), &here, count)
        })
    }

    /// Picks this number of devices for a request, and continues with the next request.
    fn pick(&mut self, request: usize, (claim, choice): (usize, &'a Choice), from: &[usize], count: usize) -> bool {
        if count == 0 {
            return self.satisfy(request + 1);
        }
        for (at, device) in from.iter().enumerate().take((from.len() + 1).saturating_sub(count)) {
            self.steps = self.steps.saturating_sub(1);
            if self.steps > 0 && self.allows((claim, choice, *device)) {
                self.picks.push((claim, choice, *device));
                if self.pick(request, (claim, choice), &from[at + 1..], count - 1) {
                    return true;
                }
                self.picks.pop();
            }
        }
        false
    }

    /// Whether a device is free, and meets the constraints of the claim together with the earlier ones.
    fn allows(&self, (claim, choice, at): Pick) -> bool {
        let (devices, earlier) = (&self.all.devices, || self.picks.iter().filter(|pick| pick.0 == claim));
        let is_free = !devices[at].is_taken && !self.picks.iter().any(|pick| pick.2 == at);
        let holds = |constraint: DeviceConstraint| {
            let (requests, same) = (constraint.requests(), constraint.match_attribute());
            let name = same.or(constraint.distinct_attribute()).unwrap_or_default();
            let own = devices[at].attribute(name);
            let mut others = earlier().filter(|pick| pick.1.is_among(requests));
            !choice.is_among(requests)
                || own.is_some() && others.all(|pick| (devices[pick.2].attribute(name) == own) == same.is_some())
        };
        (is_free || choice.spec().admin_access() == Some(true))
            && earlier().count() < MOST_DEVICES
            && self.all.claims[claim].as_resource_claim().spec().devices().constraints().iter().all(holds)
    }

    /// The `status.allocation` of a claim.
    fn allocation(&self, at: usize, claim: &Object) -> Value {
        let (mut allocation, mut results, mut config) = (json!({}), Vec::new(), Vec::new());
        for (_, choice, device) in self.picks.iter().filter(|pick| pick.0 == at) {
            let device = &self.all.devices[*device];
            let mut result = json!({ "request": choice.name, "driver": device.driver(),
                "pool": device.slice.as_resource_slice().spec().pool().name(), "device": device.spec().name() });
            if choice.spec().admin_access() == Some(true) {
                result["adminAccess"] = true.into();
            }
            results.push(result);
            for own in choice.class.as_device_class().spec().config() {
                let own = json!({ "source": "FromClass", "requests": [choice.name], "opaque": own.opaque() });
                if !config.contains(&own) {
                    config.push(own);
                }
            }
            let (_, node, selector) = device.place();
            if let Some(node) = node {
                let field = json!({ "key": "metadata.name", "operator": "In", "values": [node] });
                allocation["nodeSelector"] = json!({ "nodeSelectorTerms": [{ "matchFields": [field] }] });
            } else if selector.is_set() && !AllocationResult::of(&allocation).node_selector().is_set() {
                allocation["nodeSelector"] = selector.json().clone();
            }
        }
        for mut own in claim.as_resource_claim().spec().devices().config().to_vec() {
            own["source"] = "FromClaim".into();
            config.push(own);
        }
        allocation["devices"]["results"] = results.into();
        if !config.is_empty() {
            allocation["devices"]["config"] = config.into();
        }
        allocation
    }
}
