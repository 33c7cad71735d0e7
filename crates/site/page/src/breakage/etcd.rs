//! The stories of the page `/etcd`. Each claim is checked in the cluster before it is made.

use super::director::{Director, Halt, end_of_command};
use super::outages::ensure;
use super::{Breakage, Conclusion, Effect, Ending, Obstacle, Repair, Theater};
use calendar::micros::SECOND;
use protocol::raft::Spread;
use protocol::timeline::{Event, TimelineRequest};
use protocol::{EtcdRelease, Fault, MemberView, Part, Power, Role, Setup};

/// The key that the stories write.
pub const STORY_KEY: &str = "color";
const SNAPSHOT: &str = "story.db";
/// Where the members have their data directories, and where the story saves its snapshot and prepares new ones.
const DATA: &str = "/var/lib/etcd";
const RESTORED: &str = "/tmp/story";
/// How long the members get for an election, or to catch up.
const TIMEOUT: u64 = 30 * SECOND;

/// What a button of the page does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EtcdStory {
    Write,
    KillLeader,
    Split,
    Restore,
}

impl EtcdStory {
    /// The slug of the note that explains it.
    pub fn note(self) -> &'static str {
        match self {
            Self::Write => "key-value-store",
            Self::KillLeader => "quorum-and-raft",
            Self::Split => "reading-consistently",
            Self::Restore => "backup-and-restore",
        }
    }
}

/// The running leader with the highest term. One that is cut off takes a moment to step down.
pub fn leader(members: &[MemberView]) -> Option<&MemberView> {
    let leaders = members.iter().filter(|member| member.role == Role::Leader && member.power == Power::Running);
    leaders.max_by_key(|member| member.term)
}

/// Whether the `etcdctl` of a release speaks version 2 of the API unless you set `ETCDCTL_API=3`.
pub fn needs_api_variable(release: EtcdRelease) -> bool {
    release < EtcdRelease::V3_4
}

/// What a command line of this release has before `etcdctl`.
fn environment(release: EtcdRelease) -> &'static str {
    if needs_api_variable(release) { "ETCDCTL_API=3 " } else { "" }
}

/// The program that restores a snapshot.
fn restore_tool(release: EtcdRelease) -> &'static str {
    if release < EtcdRelease::V3_5 { "etcdctl" } else { "etcdutl" }
}

fn majority(members: usize) -> usize {
    members / 2 + 1
}

/// Whether all members follow one leader, and have applied its whole log.
fn are_in_sync(members: &[MemberView]) -> bool {
    leader(members).is_some_and(|leader| {
        members.iter().all(|member| {
            member.power == Power::Running && member.leader == leader.leader && member.applied == leader.last_index
        })
    })
}

/// What is wrong with a member, and the button that cures it.
fn ailment(member: &MemberView) -> Option<(&'static str, Fault)> {
    match member.power {
        Power::Stopped => Some(("is stopped", Fault::Restart)),
        Power::Paused => Some(("is paused", Fault::Resume)),
        _ if member.cut_incoming || member.cut_outgoing => Some(("is cut off", Fault::Reconnect)),
        _ if member.slow_disk => Some(("has a slow disk", Fault::NormalDisk)),
        _ if member.clock_stopped => Some(("has a stopped clock", Fault::StartClock)),
        Power::Running => None,
    }
}

/// Why a story cannot be told with these members.
fn obstacle(story: EtcdStory, members: &[MemberView]) -> Option<Obstacle> {
    // The stories only know the ports and the directories of the members that a cluster begins with.
    let are_original = match members {
        [] => false,
        [only] => only.name == "default",
        _ => members.iter().enumerate().all(|(index, member)| member.name == format!("etcd-{index}")),
    };
    if !are_original {
        return Some(Obstacle::lasting("This story needs the members that a new etcd cluster begins with."));
    }
    if let Some(removed) = members.iter().find(|member| member.is_unlisted) {
        let name = &removed.name;
        return Some(Obstacle::lasting(format!(
            "This story needs all members, but {name} was removed from the cluster."
        )));
    }
    if members.len() < 3 && story != EtcdStory::Write {
        return Some(Obstacle::lasting("This story needs at least three members."));
    }

    let (state, cure) = members.iter().find_map(ailment)?;
    let alike = members.iter().filter(|member| ailment(member) == Some((state, cure)));
    let findings: Vec<String> = alike.clone().map(|member| format!("{} {state}", member.name)).collect();
    let reason = format!("This story begins with healthy members, but {}.", findings.join(" and "));
    Some(Obstacle::lasting(reason).with(Repair::Revive(alike.map(MemberView::part).collect(), cure)))
}

fn peer_url(member: usize) -> String {
    format!("http://127.0.0.1:{}", Setup::etcd_ports(member).1)
}

/// The caption of a write that so many members have on disk.
fn copy_caption(Spread { index, holders, .. }: &Spread, leader: &str, all: usize) -> (String, String) {
    let copies = holders.len();
    let title = match copies {
        0 => "You write a key".to_owned(),
        1 => "One copy".to_owned(),
        2 => "Two copies".to_owned(),
        3 => "Three copies".to_owned(),
        _ => format!("{copies} copies"),
    };

    let text = match &holders[..] {
        [] if all == 1 => format!("The only member appends it to its log as entry {index}, and begins to store it."),
        [] => format!("The leader, {leader}, appends it to its log as entry {index}, and sends it to the others."),
        [only] => format!("Only {only} has it on disk. The write could still be lost, so etcdctl has to wait."),
        _ if copies < majority(all) => {
            format!("That is not a majority. The other {} members could still elect a leader without it.", all - copies)
        }
        _ => format!(
            "{copies} of {all} are a majority, so it is safe: no member can win an election without this entry."
        ),
    };
    (title, text)
}

impl<T: Theater> Director<T> {
    /// Makes the card's repair in a cluster without Kubernetes, and tells a story.
    pub(super) async fn perform_on_etcd(&self, breakage: Option<Breakage>) -> Result<Ending, Halt> {
        self.revive().await?;
        let story = match breakage {
            None => return Ok(Ending::Closed),
            Some(Breakage::Etcd(story)) => story,
            Some(_) => return Err(Halt::Refused(Obstacle::lasting("This cluster does not run Kubernetes."))),
        };

        if let Some(obstacle) = obstacle(story, &self.theater.members()) {
            return Err(Halt::Refused(obstacle));
        }
        if !self.members_reach(&are_in_sync).await? {
            // No member shows a cut between two of them, which "Split the network" can leave behind.
            let all = self.theater.members().iter().map(MemberView::part).collect();
            let obstacle = Obstacle::lasting("The cluster does not agree on a leader and a log, and may be split.");
            return Err(Halt::Refused(obstacle.with(Repair::Revive(all, Fault::Reconnect))));
        }

        let write = self.command(&format!("put {STORY_KEY} blue"), 0);
        self.try_first(&write, "The story has to write a key, and this cluster refuses that").await?;

        self.enter_copy().await?;
        self.note_beginning();
        let told = match story {
            EtcdStory::Write => self.write_key().await,
            EtcdStory::KillLeader => self.kill_leader().await,
            EtcdStory::Split => self.split_network().await,
            EtcdStory::Restore => self.lose_majority().await,
        };
        // A story that ends early may still hold the clock.
        if matches!(told, Err(Halt::Strayed(_) | Halt::Refused(_))) {
            self.theater.carry_out(Effect::Play);
        }
        told?;
        Ok(Ending::Told(Conclusion { actor: Some(self.leader()?.part()), ..Conclusion::default() }))
    }

    async fn write_key(&self) -> Result<(), Halt> {
        let leader = self.leader()?;
        let all = self.members().len();
        let before = self.hold(TimelineRequest::Hold).await?.index;
        self.began.set(self.enter(self.command(&format!("put {STORY_KEY} blue"), 0)).await?);

        // The only member commits an entry as soon as it has stored it.
        let last_stop = if all == 1 { 0 } else { majority(all) };
        self.theater.update_card(|card| card.planned_captions = Some(last_stop + 4));
        for _ in 0..=last_stop {
            let spread = self.hold(TimelineRequest::HoldAtNextCopy).await?;
            ensure(spread.index > before, "The write has not reached the log.")?;
            // You can let the clock run between two captions.
            if spread.is_committed {
                break;
            }

            let (title, text) = copy_caption(&spread, &leader.name, all);
            let holders: Vec<Part> = spread.holders.into_iter().map(Part::Member).collect();
            let is_last = holders.len() >= last_stop;
            self.say_held(title, text, if holders.is_empty() { vec![leader.part()] } else { holders }).await?;
            if is_last {
                break;
            }
        }

        self.theater.carry_out(Effect::Play);
        ensure(self.succeeds(self.began.get()).await?, "The command in the console has failed.")?;
        ensure(self.members_reach(&are_in_sync).await?, "Not every member has applied the write.")?;
        // The story has skipped past the answer.
        let end = self.theater.with_report(|report| end_of_command(report, self.began.get()));
        let (title, text) = match all {
            1 => ("The only member stores it", "etcd answers OK once the entry is on disk. There is no second copy."),
            _ => (
                "It is committed",
                "The leader hears of the majority. Only now is the key in the store, and you get OK.",
            ),
        };
        self.say(end.map_or(self.now(), |(_, at)| at), title, text, Vec::new());

        self.read().await?;
        // You may have changed the key since.
        let first_revision = leader.revision + 1;
        let at = self.put("green").await?;
        self.say(at, "You overwrite it", "Each change raises the revision, a counter for the whole store.", Vec::new());

        self.read().await?;
        let at = self.etcdctl(&format!("get {STORY_KEY} --rev {first_revision}")).await?;
        let text = format!("You can read revision {first_revision} until you compact the history.");
        self.say(at, "The old value is still there", text, Vec::new());
        Ok(())
    }

    async fn kill_leader(&self) -> Result<(), Halt> {
        let old = self.leader()?;
        self.hold(TimelineRequest::Hold).await?;
        self.began.set(self.break_members(vec![old.part()], Fault::Kill, Fault::Restart).await?);
        self.hold(TimelineRequest::Hold).await?;
        let text =
            "Nobody tells the others. Its heartbeats stop, so nothing resets their election timers: the gray arcs.";
        self.say_held(format!("You kill the leader, {}", old.name), text, vec![old.part()]).await?;

        self.campaign().await?;
        self.election(&old).await?;

        // Another key, so that you can see that a color of your own has survived.
        let at = self.etcdctl("put shape round").await?;
        let all = self.members().len();
        let text = match all - 1 - majority(all) {
            0 => format!("{} of {all} members are a majority. One more failure would stop all writes.", all - 1),
            spare => format!("{} of {all} members are a majority, and {spare} more could fail.", all - 1),
        };
        self.say(at, "Writes work again", text, Vec::new());

        self.read().await?;
        self.revive().await?;
        ensure(are_in_sync(&self.theater.members()), "The old leader has not caught up.")?;
        let text =
            format!("You start {} again, and it copies the entries that it has missed. No key is lost.", old.name);
        self.say(self.now(), "The old leader returns", text, vec![old.part()]);
        Ok(())
    }

    async fn split_network(&self) -> Result<(), Halt> {
        let old = self.leader()?;
        let is_old = |member: &MemberView| member.name == old.name;

        // Only the links to the other members are cut, so that your commands still reach it.
        let before = self.hold(TimelineRequest::Hold).await?.index;
        self.set_repair(Some(Repair::Revive(vec![old.part()], Fault::Reconnect)));
        for other in self.theater.members().into_iter().filter(|member| !is_old(member)) {
            self.theater.carry_out(Effect::CutLink(old.name.clone(), other.name));
        }
        self.hold(TimelineRequest::Hold).await?;
        self.began.set(self.now());
        let text = "It no longer reaches the others, but it does not know that yet. It still believes that it leads.";
        self.say_held(format!("You cut off the leader, {}", old.name), text, vec![old.part()]).await?;

        let doomed = self.enter(self.command(&format!("put {STORY_KEY} red"), self.position_of(&old))).await?;
        let mut spread = self.hold(TimelineRequest::HoldAtNextCopy).await?;
        if spread.holders.is_empty() {
            spread = self.hold(TimelineRequest::HoldAtNextCopy).await?;
        }
        let is_stranded = spread.index > before && spread.holders == [old.name.as_str()];
        ensure(is_stranded, "The old leader has stepped down before your write has reached it.")?;
        let text =
            format!("It stores entry {}, but cannot copy it. Without a majority, etcdctl gets no OK.", spread.index);
        self.say_held("You write to the old leader", text, vec![old.part()]).await?;

        self.theater.carry_out(Effect::Play);
        self.election(&old).await?;

        ensure(!self.succeeds(doomed).await?, "The old leader has accepted the write.")?;
        let has_stepped_down =
            |members: &[MemberView]| members.iter().any(|member| is_old(member) && member.role != Role::Leader);
        ensure(self.members_reach(&has_stepped_down).await?, "The old leader has not stepped down.")?;
        let at =
            self.run_line(self.command(&format!("put {STORY_KEY} yellow"), self.position_of(&self.leader()?))).await?;
        let text = format!(
            "Your write of “red” never got OK, and {} has stepped down. The new leader commits “yellow”.",
            old.name
        );
        self.say(at, "Only the majority can write", text, vec![self.leader()?.part()]);

        self.read().await?;
        self.revive().await?;
        ensure(are_in_sync(&self.theater.members()), "The old leader has not caught up.")?;
        let text = format!(
            "{} discards its entry {}, for which you never got OK, and copies the new leader's log.",
            old.name, spread.index
        );
        self.say(self.now(), "The network heals", text, vec![old.part()]);
        Ok(())
    }

    async fn lose_majority(&self) -> Result<(), Halt> {
        self.began.set(self.put("orange").await?);
        self.run_line(format!("mkdir -p {RESTORED} && rm -rf {RESTORED}/etcd-?.etcd")).await?;
        self.etcdctl(&format!("snapshot save {RESTORED}/{SNAPSHOT} 2> /dev/null")).await?;
        let saved_revision = self.leader()?.revision;
        let text = format!("The file has the whole store, as it is at revision {saved_revision}.");
        self.say(self.began.get(), "You save a snapshot", text, Vec::new());

        self.read().await?;
        self.put("purple").await?;
        ensure(
            self.leader()?.revision <= saved_revision + 1,
            "Your own keys have changed since the snapshot. A restore would undo that, so the story ends here.",
        )?;

        // The first member survives, because etcdctl asks it by default.
        let all = self.members();
        let (survivors, lost) = all.split_at(all.len() - majority(all.len()));
        let at = self.break_members(lost.to_vec(), Fault::Kill, Fault::Restart).await?;
        let title = format!("You lose {} of {} members", lost.len(), all.len());
        self.say(
            at,
            title,
            "Just before these members failed, you stored “purple”. Suppose that their disks are gone, too.",
            lost.to_vec(),
        );

        self.read().await?;
        let at = self.enter(self.command(&format!("put {STORY_KEY} pink --command-timeout 2s"), 0)).await?;
        ensure(!self.succeeds(at).await?, "etcd still accepts writes.")?;
        let text = "Without a majority, there is no leader. You cannot even remove the lost members.";
        self.say(self.now(), "Writes fail", text, survivors.to_vec());

        self.read().await?;
        self.restore_snapshot().await?;

        // Until here, the story can end without harm to your keys.
        self.read().await?;
        self.set_repair(Some(Repair::Revive(all.clone(), Fault::Restart)));
        self.press(survivors, Fault::Kill).await?;
        let at = self.run_line(format!("rm -r {DATA}/etcd-*.etcd && mv {RESTORED}/etcd-?.etcd {DATA}")).await?;
        let text =
            "You stop what is left of the old cluster, and put the new directories where the members look for them.";
        self.say(at, "You replace the data", text, all);

        self.read().await?;
        self.revive().await?;
        ensure(self.leader()?.revision == saved_revision, "The cluster is not at the revision of the snapshot.")?;
        let at = self.etcdctl(&format!("get {STORY_KEY}")).await?;
        let text = format!("It is back at revision {saved_revision}. The write after the snapshot is lost.");
        self.say(at, "A new cluster starts", text, Vec::new());
        Ok(())
    }

    /// Makes a new data directory for each member, as in etcd's guide to disaster recovery.
    async fn restore_snapshot(&self) -> Result<(), Halt> {
        let members = self.theater.members();
        let release = self.theater.etcd_release();
        let tool = restore_tool(release);
        let restore = |index: usize| {
            let name = &members[index].name;
            let parts = [
                format!("{}{tool} snapshot restore {RESTORED}/{SNAPSHOT} --name {name}", environment(release)),
                format!("--data-dir {RESTORED}/{name}.etcd --initial-cluster $PEERS"),
                format!("--initial-advertise-peer-urls {} 2> {RESTORED}/log", peer_url(index)),
            ];
            parts.join(" \\\n  ")
        };

        let peer = |(index, member): (usize, &MemberView)| format!("{}={}", member.name, peer_url(index));
        let at = self
            .run_line(format!("PEERS={}", members.iter().enumerate().map(peer).collect::<Vec<_>>().join(",")))
            .await?;
        let text = "A restore starts a new cluster. Each member needs the names and addresses of all.";
        self.say(at, "You list the new members", text, Vec::new());

        self.read().await?;
        let at = self.run_line(restore(0)).await?;
        let text = format!("{tool} only writes the directory {}.etcd. No member uses it yet.", members[0].name);
        self.say(at, format!("You restore {}", members[0].name), text, vec![members[0].part()]);

        self.read().await?;
        for index in 1..members.len() {
            self.run_line(restore(index)).await?;
        }
        let text = "All begin with the same file. Only the name, the directory and the address differ.";
        self.say(self.now(), "You restore the others", text, members[1..].iter().map(MemberView::part).collect());
        Ok(())
    }

    /// Stops at the first request for votes, unless you have let the election pass.
    async fn campaign(&self) -> Result<(), Halt> {
        const MESSAGES_MAX: usize = 10;
        let campaigns = |member: &MemberView| matches!(member.role, Role::PreCandidate | Role::Candidate);

        self.wait_for("an election timer to run out");
        // The last messages of the old leader can still be answered.
        for _ in 0..MESSAGES_MAX {
            let members = self.theater.members();
            if members.iter().any(campaigns) || leader(&members).is_some() {
                break;
            }
            self.theater.carry_out(Effect::Catch);
            self.hold(TimelineRequest::Hold).await?;
        }

        if let Some(first) = self.theater.members().into_iter().find(campaigns) {
            let question =
                if first.role == Role::Candidate { "for their votes" } else { "whether they would vote for it" };
            let text = format!(
                "Each timer has a random length, so one runs out first. {} asks the others {question}.",
                first.name
            );
            self.say_held("A timer runs out", text, vec![first.part()]).await?;
        }
        self.theater.carry_out(Effect::Play);
        Ok(())
    }

    /// Pauses the world with one of the two requests for that, and returns how far its newest entry has spread.
    async fn hold(&self, request: TimelineRequest) -> Result<Spread, Halt> {
        self.finish(request).await?;
        Ok(self.theater.with_report(|report| report.spread.clone()))
    }

    /// Adds a caption about the moment at which the world is held, and waits until you have read it.
    async fn say_held(&self, title: impl Into<String>, text: impl Into<String>, about: Vec<Part>) -> Result<(), Halt> {
        self.next_moment.set(Some(self.now()));
        self.say(self.now(), title, text, about);
        self.read().await
    }

    /// Tells who succeeds a leader, and leaves time to read that.
    async fn election(&self, old: &MemberView) -> Result<(), Halt> {
        let is_successor =
            |event: &Event| matches!(event, Event::Leader(Some(name)) if *name != old.name).then_some(());
        let elected = self.next("a new leader", self.began.get(), TIMEOUT, &is_successor).await?;
        let (at, ()) = elected.ok_or_else(|| Halt::Strayed("No other member has become the leader.".into()))?;

        let new = self.leader()?;
        let text = format!(
            "It began term {} as a candidate, and a majority voted for it. Its first entry is empty.",
            new.term
        );
        self.say(at, format!("{} wins the election", new.name), text, vec![new.part()]);
        self.read().await
    }

    fn leader(&self) -> Result<MemberView, Halt> {
        leader(&self.theater.members()).cloned().ok_or_else(|| Halt::Strayed("No member leads.".into()))
    }

    /// Hurries until a condition holds for the members. Returns whether it does in time.
    async fn members_reach(&self, condition: &dyn Fn(&[MemberView]) -> bool) -> Result<bool, Halt> {
        self.wait_for("the members to catch up");
        let holds = || condition(&self.theater.members());
        self.hurry((TIMEOUT, SECOND / 2), &|_| holds()).await?;
        Ok(holds())
    }

    /// Imposes a fault, remembers its cure, and returns the time of the fault.
    async fn break_members(&self, members: Vec<Part>, fault: Fault, cure: Fault) -> Result<u64, Halt> {
        self.set_repair(Some(Repair::Revive(members.clone(), cure)));
        self.press(&members, fault).await
    }

    /// Applies the remembered cure, if there is one, and lets the members catch up.
    async fn revive(&self) -> Result<(), Halt> {
        let Some(Repair::Revive(members, cure)) = self.theater.card().repair else { return Ok(()) };
        self.set_repair(None);
        self.press(&members, cure).await?;

        let is_other_fault_left =
            |members: &[MemberView]| members.iter().filter_map(ailment).any(|(_, other)| other != cure);
        self.members_reach(&|members| are_in_sync(members) || is_other_fault_left(members)).await.map(drop)
    }

    async fn put(&self, value: &str) -> Result<u64, Halt> {
        self.etcdctl(&format!("put {STORY_KEY} {value}")).await
    }

    /// Runs `etcdctl` with the first healthy member as its endpoint, like [`Self::run_line`].
    async fn etcdctl(&self, arguments: &str) -> Result<u64, Halt> {
        let healthy = self.theater.members().iter().position(|member| ailment(member).is_none());
        self.run_line(self.command(arguments, healthy.unwrap_or(0))).await
    }

    /// The line that runs `etcdctl` with a member as its endpoint. The first one is the default.
    fn command(&self, arguments: &str, member: usize) -> String {
        let line = format!("{}etcdctl {arguments}", environment(self.theater.etcd_release()));
        if member == 0 { line } else { format!("{line} --endpoints 127.0.0.1:{}", Setup::etcd_ports(member).0) }
    }

    fn position_of(&self, member: &MemberView) -> usize {
        self.theater.members().iter().position(|other| other.name == member.name).unwrap_or(0)
    }

    /// Runs a line that has to succeed, and returns the time at which it has started.
    async fn run_line(&self, line: String) -> Result<u64, Halt> {
        let started_at = self.enter(line).await?;
        ensure(self.succeeds(started_at).await?, "The command in the console has failed.")?;
        // A command is known by the time of its start, and this one may have taken none.
        self.skip(1).await?;
        Ok(started_at)
    }
}
