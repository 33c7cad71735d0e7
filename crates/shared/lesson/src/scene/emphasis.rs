//! What a scene tells its drawing, because the cluster cannot know what the scene is about.

use protocol::mechanisms::{Mechanism, Permission, Resource};
use serde::{Deserialize, Serialize};

use crate::spotlight::{View, focus};

/// The units of a scale, with their sizes.
const UNITS: [(&str, Resource, u64); 3] =
    [("m", Resource::Cpu, 1), ("Mi", Resource::Memory, 1 << 20), ("Gi", Resource::Memory, 1 << 30)];

/// The sections `refuse`, `settings` and `scale`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Emphasis {
    pub refusals: Vec<Refusal>,
    /// The fields or kinds whose settings are shown; `None` for all.
    pub settings: Option<Vec<String>>,
    /// The resource to draw, and the amount for which there is room from the start.
    pub scale: Option<(Resource, u64)>,
}

/// Something that ought to fail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    Caller {
        namespace: String,
        workload: String,
    },
    /// `by` is the name of a workload or an identity, or `None` for all.
    Request {
        request: Permission,
        by: Option<String>,
    },
}

impl Emphasis {
    /// Reads a section, which has to suit the view.
    pub(super) fn add(&mut self, section: &str, words: &str, view: Option<&View>) -> Result<(), String> {
        let Some(View::Mechanism(mechanism)) = view else {
            return Err(format!("`--- {section}` follows the `--- view` of a drawing"));
        };
        let items = words.split(',').map(str::trim);

        match (section, mechanism) {
            ("refuse", Mechanism::Reach) => self.refusals.extend(items.map(caller)),
            ("refuse", Mechanism::Access(listed)) => {
                for item in items {
                    self.refusals
                        .push(request(item, listed).ok_or_else(|| format!("the view has no request `{item}`"))?);
                }
            }
            ("settings", Mechanism::Lives) => {
                self.settings = Some(items.filter(|item| *item != "none").map(str::to_owned).collect());
            }
            ("scale", Mechanism::Amounts) => {
                self.scale = Some(scale(words).ok_or("write a scale as in `512Mi`, `6Gi` or `2000m`")?);
            }
            _ => return Err(format!("this view has no use for `--- {section}`")),
        }
        Ok(())
    }
}

/// `web`, `dev/test`
fn caller(words: &str) -> Refusal {
    let (namespace, workload) = words.split_once('/').unwrap_or(("default", words));
    Refusal::Caller { namespace: namespace.to_owned(), workload: workload.to_owned() }
}

/// `delete pods in prod`, `list pods by shop`
fn request(words: &str, listed: &[Permission]) -> Option<Refusal> {
    let (words, by) = words.split_once(" by ").map_or((words, None), |(words, by)| (words, Some(by.to_owned())));
    let request = focus::permission(words).filter(|request| listed.contains(request))?;
    Some(Refusal::Request { request, by })
}

fn scale(words: &str) -> Option<(Resource, u64)> {
    UNITS.into_iter().find_map(|(unit, resource, size)| {
        let number: u32 = words.strip_suffix(unit)?.parse().ok()?;
        Some((resource, u64::from(number) * size))
    })
}
