//! The boxes of the picture: which stands within which, in which column, and what is folded.

use lesson::spotlight::Target;
use protocol::mechanisms::{Ensemble, Item, Query, Tie};
use protocol::objects::Health;

/// The kinds in each column. Requests run from left to right, and what the pods use comes after them. The kind alone
/// decides, so an object keeps its place when it loses a connection.
const COLUMNS: [&str; 11] = [
    "GatewayClass IngressClass CustomResourceDefinition",
    "Gateway",
    "Ingress HTTPRoute GRPCRoute",
    "Service HorizontalPodAutoscaler PodDisruptionBudget NetworkPolicy ResourceQuota LimitRange PriorityClass",
    OTHER_KINDS,
    "Pod Deployment ReplicaSet StatefulSet DaemonSet ReplicationController Job CronJob",
    "Node",
    "Namespace",
    "ConfigMap Secret PersistentVolumeClaim ServiceAccount",
    "PersistentVolume RoleBinding ClusterRoleBinding",
    "StorageClass Role ClusterRole",
];
const OTHER_KINDS: &str = "*";

/// The most boxes in a list of an owner's pods, and in any other.
#[derive(Clone, Copy, PartialEq)]
pub struct Limits {
    pub replicas: usize,
    pub others: usize,
    pub has_details: bool,
}

pub struct Block<'a> {
    /// For a fold, its least healthy item.
    pub item: &'a Item,
    /// The items of a fold; empty for any other block.
    pub folded: Vec<&'a Item>,
    pub parent: Option<usize>,
    pub columns: Vec<Column>,
    /// Whether it matches your latest selector, if that is about its kind.
    pub is_match: Option<bool>,
}

pub struct Column {
    pub blocks: Vec<usize>,
    /// Whether lines can end at its blocks, which therefore stand below each other.
    pub is_wired: bool,
}

pub struct Blocks<'a> {
    pub ensemble: &'a Ensemble,
    query: &'a Query,
    pub limits: Limits,
    /// A frame comes before what it holds.
    pub all: Vec<Block<'a>>,
    pub columns: Vec<Column>,
    /// The block that shows each item.
    pub homes: Vec<usize>,
    /// Between blocks.
    pub ties: Vec<Tie>,
}

impl Block<'_> {
    pub fn is_fold(&self) -> bool {
        !self.folded.is_empty()
    }

    /// Whether it is a frame, or becomes one as soon as it has something to hold.
    pub fn can_hold(&self) -> bool {
        is_workload(self.item) || matches!(self.item.subject.kind.as_str(), "Node" | "Namespace")
    }

    pub fn is_frame(&self) -> bool {
        !self.columns.is_empty()
    }
}

impl<'a> Blocks<'a> {
    pub fn of(ensemble: &'a Ensemble, query: &'a Query, limits: Limits) -> Self {
        let homes = vec![0; ensemble.items.len()];
        let mut blocks =
            Self { ensemble, query, limits, all: Vec::new(), columns: Vec::new(), homes, ties: Vec::new() };

        // Pods stand in a column from the start if a Service is going to lead to them.
        let expects_service = query.objects.iter().any(|objects| objects.kind == "Service");
        let has_namespaces = ensemble.items.iter().any(|item| item.subject.kind == "Namespace");
        blocks.columns = blocks.add_contents(None, expects_service && !has_namespaces);

        for tie in &ensemble.ties {
            let tie = Tie { from: blocks.homes[tie.from], to: blocks.homes[tie.to], ..*tie };
            if !blocks.ties.contains(&tie) {
                blocks.ties.push(tie);
            }
        }
        blocks
    }

    /// A block, and the frames around it from the inside out.
    pub fn lineage(&self, block: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(block), |inner| self.all[*inner].parent)
    }

    /// The matches of your selector, or else the outermost blocks in the step's focus, unless that is everything.
    pub fn highlighted(&self, focus: &[Target]) -> Vec<usize> {
        let indexes = || 0..self.all.len();
        if self.ensemble.search.is_some() {
            return indexes().filter(|index| self.all[*index].is_match == Some(true)).collect();
        }

        let is_named = |index: usize| {
            let subject = &self.all[index].item.subject;
            focus.iter().any(|target| match target {
                Target::Objects(objects) => objects.kind == subject.kind && objects.contains(subject),
                Target::Part(part) => part.subject().as_ref() == Some(subject),
                _ => false,
            })
        };
        if indexes().all(|index| self.lineage(index).any(is_named)) {
            return Vec::new();
        }
        indexes().filter(|index| is_named(*index) && !self.lineage(*index).skip(1).any(is_named)).collect()
    }

    /// Adds the blocks within the frame of an item, or those outside all frames.
    fn add_contents(&mut self, frame: Option<usize>, is_behind_service: bool) -> Vec<Column> {
        let items = &self.ensemble.items;
        let inside: Vec<usize> = (0..items.len()).filter(|index| items[*index].within == frame).collect();
        let has_service = inside.iter().any(|index| items[*index].subject.kind == "Service");
        let is_behind_service = is_behind_service || has_service;

        let has_nodes = inside.iter().any(|index| items[*index].subject.kind == "Node");
        let column = |index: usize| match &items[index] {
            _ if (has_service || is_behind_service && frame.is_none()) && self.is_client(index) => 0,
            // Its pods are in their nodes, so it makes way for the lines to them.
            item if has_nodes && is_workload(item) => column_of("Service"),
            item => column_of(&item.subject.kind),
        };
        let mut sorted: Vec<(usize, usize)> = inside.into_iter().map(|index| (column(index), index)).collect();
        sorted.sort_by_key(|(column, index)| (*column, order(&items[*index])));

        let mut columns = Vec::new();
        for group in sorted.chunk_by(|one, other| one.0 == other.0) {
            let members: Vec<usize> = group.iter().map(|(_, index)| *index).collect();
            let is_wired = is_behind_service || members.iter().any(|index| self.has_outer_tie(*index));
            columns.push(Column { blocks: self.add_list(members, frame, is_behind_service), is_wired });
        }
        columns
    }

    fn add_list(&mut self, mut members: Vec<usize>, frame: Option<usize>, is_behind_service: bool) -> Vec<usize> {
        let items = &self.ensemble.items;
        let parent = frame.map(|frame| self.homes[frame]);
        let are_replicas = members.iter().all(|index| items[*index].is_replica);
        let most = if are_replicas { self.limits.replicas } else { self.limits.others };

        let mut folded = Vec::new();
        if members.len() > most {
            members.sort_by_key(|index| {
                (self.is_match(*index) != Some(true), urgency(items[*index].health), !self.has_outer_tie(*index))
            });
            folded = members.split_off(most - 1);
            members.sort_by_key(|index| order(&items[*index]));
        }

        let mut list = Vec::new();
        for index in members {
            let block = self.all.len();
            let is_match = self.is_match(index);
            self.all.push(Block { item: &items[index], folded: Vec::new(), parent, columns: Vec::new(), is_match });
            self.homes[index] = block;
            self.all[block].columns = self.add_contents(Some(index), is_behind_service);
            list.push(block);
        }

        if let Some(&first) = folded.first() {
            for index in 0..items.len() {
                if folded.iter().any(|outer| self.is_within(index, *outer)) {
                    self.homes[index] = self.all.len();
                }
            }
            list.push(self.all.len());
            let folded = folded.iter().map(|index| &items[*index]).collect();
            self.all.push(Block { item: &items[first], folded, parent, columns: Vec::new(), is_match: None });
        }
        list
    }

    fn is_match(&self, item: usize) -> Option<bool> {
        let candidates = &self.ensemble.search.as_ref()?.candidates;
        candidates.iter().find(|(index, _)| *index == item).map(|(_, is_match)| *is_match)
    }

    fn is_within(&self, item: usize, outer: usize) -> bool {
        std::iter::successors(Some(item), |inner| self.ensemble.items[*inner].within).any(|it| it == outer)
    }

    fn has_outer_tie(&self, item: usize) -> bool {
        self.ensemble.ties.iter().any(|tie| self.is_within(tie.from, item) != self.is_within(tie.to, item))
    }

    /// A pod that the author has named, and to which nothing leads, stands before the Services.
    fn is_client(&self, item: usize) -> bool {
        let subject = &self.ensemble.items[item].subject;
        let is_named = self.query.objects.iter().any(|it| it.kind == "Pod" && it.name.as_ref() == Some(&subject.name));
        subject.kind == "Pod" && is_named && !self.has_outer_tie(item)
    }
}

pub fn is_workload(item: &Item) -> bool {
    item.subject.kind != "Pod" && column_of(&item.subject.kind) == column_of("Pod")
}

fn order(item: &Item) -> (i64, &str) {
    (item.rank, &item.subject.name)
}

fn column_of(kind: &str) -> usize {
    let of = |kind: &str| COLUMNS.iter().position(|kinds| kinds.split(' ').any(|it| it == kind));
    of(kind).or_else(|| of(OTHER_KINDS)).expect("other kinds have a column")
}

/// What has the lowest number is folded last.
fn urgency(health: Health) -> u8 {
    match health {
        Health::Bad | Health::Missing => 0,
        Health::Busy => 1,
        Health::Good | Health::Plain => 2,
        Health::Idle => 3,
    }
}
