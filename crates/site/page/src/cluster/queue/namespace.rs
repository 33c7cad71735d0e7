//! The blocks of a note are written for the namespace `default`. If your context has another one, they wait for your
//! choice, because they would read and delete other objects than the text shows.

use super::{Queued, Source};
use crate::cluster::{Cluster, Notice, Offer};
use crate::store::Browser;
use protocol::ToWorld;
use protocol::files::{FileAnswer, FileQuery};
use protocol::objects::Packed;

/// No other question about files uses it.
pub(in crate::cluster) const QUERY_ID: u64 = u64::MAX - 2;
const SWITCH_BACK: &str = "kubectl config set-context --current --namespace=default";

/// How far the check of a queued block has come.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Check {
    Due,
    /// With the [number](Cluster::ready_world) of the world that has the question.
    Asked(u64),
    Passed,
}

/// Blocks that have not run, because your context has this namespace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WithheldBlocks {
    pub namespace: String,
    scripts: Vec<String>,
}

impl<B: Browser> Cluster<'_, B> {
    /// Whether the first script of the queue may run in the current namespace. If that is not known, it asks the world.
    pub(super) fn has_checked_namespace(&mut self) -> bool {
        // A lab says itself in which namespace you work.
        let is_in_lab = self.lab().is_some();
        let world = self.runs;
        let Some(next) = self.queue.front_mut() else { return true };
        if is_in_lab || next.check == Check::Passed || !depends_on_namespace(next) {
            return true;
        }

        if std::mem::replace(&mut next.check, Check::Asked(world)) != Check::Asked(world) {
            self.send(ToWorld::Files { id: QUERY_ID, query: Packed::of(&FileQuery::Namespace) });
        }
        false
    }

    /// Takes the world's answer, and runs the block or withholds all blocks.
    pub(in crate::cluster) fn receive_namespace(&mut self, answer: &FileAnswer) {
        let namespace = match answer {
            FileAnswer::Content(name) => String::from_utf8_lossy(&name.0).into_owned(),
            _ => "default".to_owned(),
        };
        let is_accepted = self.state.accepted_namespace == Some((self.runs, namespace.clone()));
        let Some(next) = self.queue.front_mut().filter(|next| next.check == Check::Asked(self.runs)) else { return };

        if namespace == "default" || is_accepted {
            next.check = Check::Passed;
        } else {
            let is_block = |queued: &Queued| queued.source == Source::Block;
            let scripts = self.queue.iter().filter(|queued| is_block(queued)).map(|it| it.text.clone()).collect();
            self.queue.retain(|queued| !is_block(queued));

            let text = format!(
                "Nothing has run, because these commands are written for the namespace default, and your current \
                namespace is {namespace}."
            );
            let offer = Some(Offer::Blocks(WithheldBlocks { namespace, scripts }));
            self.state.notice = Some(Notice { offer, ..Notice::plain(text) });
        }
        self.run_queued();
    }

    /// Switches your context back to the namespace `default`, and runs the blocks.
    pub fn run_in_default_namespace(&mut self, blocks: WithheldBlocks) {
        self.run_block(SWITCH_BACK.to_owned(), None);
        for script in blocks.scripts {
            self.run_block(script, None);
        }
    }

    /// Runs the blocks in your namespace. In this world, later blocks then run there without a question.
    pub fn run_in_your_namespace(&mut self, blocks: WithheldBlocks) {
        self.state.accepted_namespace = Some((self.runs, blocks.namespace));
        for script in blocks.scripts {
            self.run_block(script, None);
        }
    }
}

fn depends_on_namespace(queued: &Queued) -> bool {
    let has_client = ["kubectl", "helm"].iter().any(|client| queued.text.contains(client));
    queued.source == Source::Block && has_client && queued.text != SWITCH_BACK
}
