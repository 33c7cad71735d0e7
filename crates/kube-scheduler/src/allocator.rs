//! Chooses devices from ResourceSlices for ResourceClaims (`dynamic-resource-allocation/structured`).

use crate::filters::{is_tolerated, term_matches};
use json::{Value, json};
use kube_api::{Object, cel};
use kube_runtime::client::{Cache, milli};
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

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[][..], Vec::as_slice)
}

fn selects(selector: &Value, node: &Object) -> bool {
    list(&selector["nodeSelectorTerms"]).iter().any(|term| term_matches(term, node))
}

impl Device {
    fn driver(&self) -> &str {
        self.slice.text("/spec/driver")
    }

    /// The fields that say which nodes can use it.
    fn place(&self) -> &Value {
        if self.slice.flag("/spec/perDeviceNodeSelection") { &self.spec } else { &self.slice["spec"] }
    }

    fn is_on(&self, node: &Object) -> bool {
        let place = self.place();
        place["allNodes"] == true || place["nodeName"] == node.name() || selects(&place["nodeSelector"], node)
    }

    /// Its attributes or capacities: the domain, the name and the value. The driver's own domain can be left out.
    fn fields(&self, which: &str) -> impl Iterator<Item = (&str, &str, &Value)> + use<'_> {
        self.spec[which].as_object().into_iter().flatten().filter_map(|(name, typed)| {
            let (domain, name) = name.split_once('/').unwrap_or((self.driver(), name.as_str()));
            let value = typed.get("value").or_else(|| typed.as_object()?.values().next())?;
            Some((domain, name, value))
        })
    }

    fn attribute(&self, full_name: &str) -> Option<&Value> {
        let wanted = full_name.split_once('/')?;
        self.fields("attributes").find(|(domain, name, _)| (*domain, *name) == wanted).map(|(.., value)| value)
    }

    /// Evaluates a selector (`dynamic-resource-allocation/cel`).
    fn is_selected<'a>(&'a self, expression: &'a str) -> Result<bool, String> {
        fn text(text: &str) -> cel::Value<'_> {
            cel::Value::Text(text.into())
        }
        // Every domain has a map, which can be empty. Those that the expression can ask for are among its strings.
        let by_domain = |which: &'static str| {
            let of_domain = |domain: &'a str| {
                let fields =
                    self.fields(which).filter(|(own, ..)| *own == domain).map(|(_, name, value)| match which {
                        "capacity" => (text(name), cel::Value::Quantity(milli(value).into())),
                        _ => (text(name), cel::Value::of(value)),
                    });
                (text(domain), cel::Value::Map(Rc::new(fields.collect())))
            };
            let domains = expression.split(['"', '\'']).skip(1).step_by(2).chain([self.driver()]);
            (text(which), cel::Value::Map(Rc::new(domains.map(of_domain).collect())))
        };
        let device = vec![(text("driver"), text(self.driver())), by_domain("attributes"), by_domain("capacity")];
        let mut scope = cel::Scope::default();
        scope.put("device", cel::Value::Map(Rc::new(device)));
        let parsed = cel::parse(expression).map_err(|_| "compilation failed".to_owned())?;
        Ok(matches!(cel::run(&parsed, &scope)?, cel::Value::Bool(true)))
    }
}

impl Choice {
    fn new(name: String, spec: &Value, classes: &Cache, all: &[Device]) -> Result<Self, String> {
        let class = spec["deviceClassName"].as_str().unwrap_or_default();
        let class =
            classes.get("", class).ok_or_else(|| format!("request {name}: device class {class} does not exist"))?;
        let mut devices: Vec<usize> = (0..all.len()).collect();
        for selector in class.list("/spec/selectors").iter().chain(list(&spec["selectors"])) {
            let (expression, mut kept) = (selector["cel"]["expression"].as_str().unwrap_or_default(), Vec::new());
            for at in devices {
                let is_selected = all[at].is_selected(expression);
                kept.extend(
                    is_selected.map_err(|why| format!("request {name}: CEL runtime error: {why}"))?.then_some(at),
                );
            }
            devices = kept;
        }
        let repels = |taint: &Value| taint["effect"] != "None" && !is_tolerated(list(&spec["tolerations"]), taint);
        devices.retain(|at| !list(&all[*at].spec["taints"]).iter().any(repels));
        Ok(Self { name, spec: spec.clone(), class: class.clone(), devices })
    }

    /// Whether a constraint with this list of requests applies to it.
    fn is_among(&self, requests: &[Value]) -> bool {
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
        let results = others.flat_map(|claim| claim.list("/status/allocation/devices/results"));
        let taken: Vec<&Value> = results.filter(|result| result["adminAccess"] != true).collect();
        let mut devices = Vec::new();
        for slice in slices.all() {
            let (driver, pool) = (slice.text("/spec/driver"), slice.text("/spec/pool/name"));
            let is_newer = |other: &Object| {
                (other.text("/spec/driver"), other.text("/spec/pool/name")) == (driver, pool)
                    && other.number("/spec/pool/generation") > slice.number("/spec/pool/generation")
            };
            if slices.all().any(is_newer) {
                continue;
            }
            for spec in slice.list("/spec/devices") {
                let is_it =
                    |one: &&Value| one["driver"] == driver && one["pool"] == pool && one["device"] == spec["name"];
                devices.push(Device { slice: slice.clone(), spec: spec.clone(), is_taken: taken.iter().any(is_it) });
            }
        }
        let mut requests = Vec::new();
        for (at, claim) in claims.iter().enumerate().filter(|(_, claim)| claim.map("/status/allocation").is_none()) {
            for request in claim.list("/spec/devices/requests") {
                let name = request["name"].as_str().unwrap_or_default();
                let exact = request.get("exactly").map(|spec| (name.to_owned(), spec));
                let inner = |spec: &Value| format!("{name}/{}", spec["name"].as_str().unwrap_or_default());
                let all =
                    exact.into_iter().chain(list(&request["firstAvailable"]).iter().map(|spec| (inner(spec), spec)));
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
        let mut selectors = self.claims.iter().filter_map(|claim| claim.pointer("/status/allocation/nodeSelector"));
        if !selectors.all(|selector| selects(selector, node)) {
            return Err("resourceclaim not available on the node");
        }
        let mut search = Search { all: self, node, picks: Vec::new(), steps: MOST_STEPS };
        if !search.satisfy(0) {
            return Err("cannot allocate all claims");
        }
        let with_devices = |(at, claim): (usize, &Object)| match claim.map("/status/allocation") {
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
            let count = match choice.spec["allocationMode"] == "All" {
                true => here.len().max(1),
                false => choice.spec["count"].as_u64().and_then(|count| usize::try_from(count).ok()).unwrap_or(1),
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
        let holds = |constraint: &Value| {
            let (requests, same) = (list(&constraint["requests"]), constraint["matchAttribute"].as_str());
            let name = same.or(constraint["distinctAttribute"].as_str()).unwrap_or_default();
            let own = devices[at].attribute(name);
            let mut others = earlier().filter(|pick| pick.1.is_among(requests));
            !choice.is_among(requests)
                || own.is_some() && others.all(|pick| (devices[pick.2].attribute(name) == own) == same.is_some())
        };
        (is_free || choice.spec["adminAccess"] == true)
            && earlier().count() < MOST_DEVICES
            && self.all.claims[claim].list("/spec/devices/constraints").iter().all(holds)
    }

    /// The `status.allocation` of a claim.
    fn allocation(&self, at: usize, claim: &Object) -> Value {
        let (mut allocation, mut results, mut config) = (json!({}), Vec::new(), Vec::new());
        for (_, choice, device) in self.picks.iter().filter(|pick| pick.0 == at) {
            let device = &self.all.devices[*device];
            let mut result = json!({ "request": choice.name, "driver": device.driver(),
                "pool": device.slice.text("/spec/pool/name"), "device": device.spec["name"] });
            if choice.spec["adminAccess"] == true {
                result["adminAccess"] = true.into();
            }
            results.push(result);
            for own in choice.class.list("/spec/config") {
                let own = json!({ "source": "FromClass", "requests": [choice.name], "opaque": own["opaque"] });
                if !config.contains(&own) {
                    config.push(own);
                }
            }
            let place = device.place();
            if place["nodeName"].is_string() {
                let field = json!({ "key": "metadata.name", "operator": "In", "values": [place["nodeName"]] });
                allocation["nodeSelector"] = json!({ "nodeSelectorTerms": [{ "matchFields": [field] }] });
            } else if place["nodeSelector"].is_object() && allocation.get("nodeSelector").is_none() {
                allocation["nodeSelector"] = place["nodeSelector"].clone();
            }
        }
        for mut own in claim.list("/spec/devices/config").iter().cloned() {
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
