//! The stories of the page `/etcd`. Each claim is checked in the cluster before it is made.

use super::director::{Director, Halt, end_of_command};
use super::outages::ensure;
use super::{Breakage, Conclusion, Ending, Obstacle, Repair, Theater};
use calendar::micros::SECOND;
use protocol::timeline::Event;
use protocol::{EtcdRelease, Fault, MemberView, Part, Power, Role, Setup};

/// The only key that the stories write.
pub const STORY_KEY: &str = "story";
const SNAPSHOT: &str = "/tmp/story.db";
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
    if members.len() < 3 && story != EtcdStory::Write {
        return Some(Obstacle::lasting("This story needs at least three members."));
    }

    let (first, (state, cure)) = members.iter().find_map(|member| Some((member, ailment(member)?)))?;
    let alike = members.iter().filter(|member| ailment(member) == Some((state, cure)));
    let repair = Repair::Revive(alike.map(MemberView::part).collect(), cure);
    Some(Obstacle::lasting(format!("{} {state}.", first.name)).with(repair))
}

/// The script that replaces the data of all members with the snapshot, as in etcd's guide to disaster recovery.
fn restore_script(members: &[MemberView], release: EtcdRelease) -> String {
    let peer = |(index, member): (usize, &MemberView)| {
        let (_, peer_port) = Setup::etcd_ports(index);
        format!("{}=http://127.0.0.1:{peer_port}", member.name)
    };
    let peers = members.iter().enumerate().map(peer).collect::<Vec<_>>().join(",");
    let tool = [environment(release), restore_tool(release)].concat();

    format!(
        "(set -e; test -s {SNAPSHOT}; peers={peers}; for peer in ${{peers//,/ }}; do name=${{peer%=*}}; \
         rm -rf /var/lib/etcd/$name.etcd; {tool} snapshot restore {SNAPSHOT} --name $name \
         --data-dir /var/lib/etcd/$name.etcd --initial-cluster $peers --initial-cluster-token restored \
         --initial-advertise-peer-urls ${{peer#*=}} 2> /tmp/restore.log; done)"
    )
}

impl<T: Theater> Director<T> {
    /// Repairs what the last story has broken in a cluster without Kubernetes, and tells the next one.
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
            return Err(Halt::Refused(Obstacle::lasting("The members do not agree on a leader and a log.")));
        }

        match story {
            EtcdStory::Write => self.write_key().await?,
            EtcdStory::KillLeader => self.kill_leader().await?,
            EtcdStory::Split => self.split_network().await?,
            EtcdStory::Restore => self.lose_majority().await?,
        }
        Ok(Ending::Told(Conclusion { actor: Some(self.leader()?.part()), ..Conclusion::default() }))
    }

    async fn write_key(&self) -> Result<(), Halt> {
        let leader = self.leader()?;
        self.began.set(self.put("hello").await?);
        let text = format!("Every write goes through the leader, {}, which appends it to its log.", leader.name);
        self.say(self.began.get(), "You write a key", text, vec![leader.part()]);

        ensure(self.members_reach(&are_in_sync).await?, "Not every member has applied the write.")?;
        // The story has skipped past the answer.
        let end = self.theater.with_report(|report| end_of_command(report, self.began.get()));
        let applied_at = end.map_or(self.now(), |(_, at)| at);
        self.read().await?;
        let (title, text) = match self.members().len() {
            1 => (
                "The only member stores it",
                "etcd answers OK once the entry is on disk. There is no second copy.".into(),
            ),
            all => (
                "A majority stores it",
                format!("etcd answers OK only once {} of {all} members have the entry on disk.", majority(all)),
            ),
        };
        self.say(applied_at, title, text, self.members());

        self.read().await?;
        let first_revision = self.leader()?.revision;
        let at = self.put("goodbye").await?;
        self.say(at, "You overwrite it", "Each change raises the revision, a counter for the whole store.", Vec::new());

        self.read().await?;
        let at = self.etcdctl(&format!("get {STORY_KEY} --rev {first_revision}")).await?;
        let text = format!("You can read revision {first_revision} until you compact the history.");
        self.say(at, "The old value is still there", text, Vec::new());
        Ok(())
    }

    async fn kill_leader(&self) -> Result<(), Halt> {
        let old = self.leader()?;
        self.began.set(self.break_members(vec![old.part()], Fault::Kill, Fault::Restart).await?);
        let text = "Nobody tells the others. Its heartbeats stop, and their election timers run down.";
        self.say(self.began.get(), format!("You kill the leader, {}", old.name), text, vec![old.part()]);

        self.election(&old).await?;

        let at = self.put("new-leader").await?;
        let all = self.members().len();
        let text = match all - 1 - majority(all) {
            0 => format!("{} of {all} members are a majority. One more failure would stop all writes.", all - 1),
            spare => format!("{} of {all} members are a majority, and {spare} more could fail.", all - 1),
        };
        self.say(at, "Writes work again", text, Vec::new());
        Ok(())
    }

    async fn split_network(&self) -> Result<(), Halt> {
        let old = self.leader()?;
        let is_old = |member: &MemberView| member.name == old.name;
        self.began.set(self.break_members(vec![old.part()], Fault::CutOff, Fault::Reconnect).await?);
        let text = "It still runs, but no message gets in or out. Will there be two leaders?";
        self.say(self.began.get(), format!("You cut off the leader, {}", old.name), text, vec![old.part()]);

        self.election(&old).await?;

        let has_stepped_down =
            |members: &[MemberView]| members.iter().any(|member| is_old(member) && member.role != Role::Leader);
        ensure(self.members_reach(&has_stepped_down).await?, "The old leader has not stepped down.")?;
        let at = self.put("majority").await?;
        let text = format!("{} has stepped down, because no majority answers it. Its log lacks your write.", old.name);
        self.say(at, "Only the majority can write", text, vec![old.part()]);

        self.read().await?;
        self.revive().await?;
        ensure(are_in_sync(&self.theater.members()), "The old leader has not caught up.")?;
        let text = format!("{} follows the new leader, and gets the entries that it has missed.", old.name);
        self.say(self.now(), "The network heals", text, vec![old.part()]);
        Ok(())
    }

    async fn lose_majority(&self) -> Result<(), Halt> {
        self.began.set(self.put("saved").await?);
        self.etcdctl(&format!("snapshot save {SNAPSHOT} 2> /dev/null")).await?;
        let saved_revision = self.leader()?.revision;
        self.put("too-late").await?;
        let text = format!("It has revision {saved_revision}. Then you write once more.");
        self.say(self.began.get(), "You save a snapshot", text, Vec::new());

        // The first member survives, because etcdctl asks it by default.
        self.read().await?;
        let all = self.members();
        let (survivors, lost) = all.split_at(all.len() - majority(all.len()));
        let at = self.break_members(lost.to_vec(), Fault::Kill, Fault::Restart).await?;
        let title = format!("You lose {} of {} members", lost.len(), all.len());
        self.say(at, title, "Suppose that their disks are gone, too.", lost.to_vec());

        self.read().await?;
        let release = self.theater.etcd_release();
        let write = format!("{}etcdctl put {STORY_KEY} anyone --command-timeout 2s", environment(release));
        let at = self.enter(write).await?;
        ensure(!self.succeeds(at).await?, "etcd still accepts writes.")?;
        let text = "Without a majority, there is no leader. You cannot even remove the lost members.";
        self.say(self.now(), "Writes fail", text, survivors.to_vec());

        self.read().await?;
        self.set_repair(Some(Repair::Revive(all.clone(), Fault::Restart)));
        self.press(survivors, Fault::Kill).await?;
        let at = self.enter(restore_script(&self.theater.members(), release)).await?;
        ensure(self.succeeds(at).await?, "The restore has failed. See /tmp/restore.log.")?;
        let tool = restore_tool(release);
        let text = format!("You stop what is left. {tool} gives each member a new data directory from the same file.");
        self.say(at, "You restore the snapshot", text, all);

        self.read().await?;
        self.revive().await?;
        ensure(self.leader()?.revision == saved_revision, "The cluster is not at the revision of the snapshot.")?;
        let at = self.etcdctl(&format!("get {STORY_KEY}")).await?;
        let text = format!("It is back at revision {saved_revision}. The write after the snapshot is lost.");
        self.say(at, "A new cluster starts", text, Vec::new());
        Ok(())
    }

    /// Tells who succeeds a leader, and leaves time to read that.
    async fn election(&self, old: &MemberView) -> Result<(), Halt> {
        let is_successor =
            |event: &Event| matches!(event, Event::Leader(Some(name)) if *name != old.name).then_some(());
        let elected = self.next(self.began.get(), TIMEOUT, &is_successor).await?;
        let (at, ()) = elected.ok_or_else(|| Halt::Strayed("No other member has become the leader.".into()))?;

        let new = self.leader()?;
        let text = format!("Its timer ran out, it asked for votes, and a majority agreed. Term {} begins.", new.term);
        self.say(at, format!("{} wins the election", new.name), text, vec![new.part()]);
        self.read().await
    }

    fn leader(&self) -> Result<MemberView, Halt> {
        leader(&self.theater.members()).cloned().ok_or_else(|| Halt::Strayed("No member leads.".into()))
    }

    /// Hurries until a condition holds for the members. Returns whether it does in time.
    async fn members_reach(&self, condition: &dyn Fn(&[MemberView]) -> bool) -> Result<bool, Halt> {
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

    /// Runs a command that has to succeed on the first healthy member, and returns the time at which it has started.
    async fn etcdctl(&self, arguments: &str) -> Result<u64, Halt> {
        let endpoint = match self.theater.members().iter().position(|member| ailment(member).is_none()) {
            None | Some(0) => String::new(),
            Some(index) => format!(" --endpoints 127.0.0.1:{}", Setup::etcd_ports(index).0),
        };

        let environment = environment(self.theater.etcd_release());
        let started_at = self.enter(format!("{environment}etcdctl {arguments}{endpoint}")).await?;
        ensure(self.succeeds(started_at).await?, "The command in the console has failed.")?;
        Ok(started_at)
    }
}
