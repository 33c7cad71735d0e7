//! What the lesson needs has to survive an answer.

use super::*;
use StepState::{Current, Done};
use protocol::comparison::Failure;

const FRUIT: &str = "```setup
etcdctl put fruit/apple red; etcdctl put fruit/fig green; etcdctl put oven/photo large
seq 100 > /etc/fruit.conf
```
```step photo
Delete `oven/photo`.
--- solution
etcdctl del oven/photo
--- check effects
```
```step setting
Add a setting
--- do
echo ripe >> /etc/fruit.conf
--- check
grep -q ripe /etc/fruit.conf || { echo The setting is missing.; exit 1; }
```";

impl Reader {
    #[track_caller]
    fn assert_loss(&self, sentence: &str, cause: &str) {
        let status = self.status();
        assert_eq!(status.states[status.current], Current(Progress::Wrong(sentence.to_owned())));
        assert_eq!(status.to_undo.unwrap().label, cause);
    }
}

#[test]
fn a_loss_outlasts_the_solution_and_a_reload_until_it_is_undone() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(FRUIT));
    let (sentence, cause) = ("You deleted the key `fruit/fig`, which has to stay.", "etcdctl del fruit/f --prefix");
    for line in [cause, "etcdctl del oven/photo", "touch mine", &"ls\n".repeat(20)] {
        reader.enter(line);
        reader.assert_loss(sentence, cause);
    }
    reader.reload();
    reader.pause(2);
    reader.assert_loss(sentence, cause);

    let deed = reader.status().to_undo.unwrap();
    reader.tab.act(|core| core.take_back(&deed));
    reader.pause(2);
    reader.enter("etcdctl del oven --prefix");
    assert_eq!(reader.states()[0], Done);
}

#[test]
fn your_own_experiments_may_go() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(FRUIT));
    reader.enter("etcdctl put mine 1; seq 50 > /etc/mine");
    reader.enter("etcdctl del oven/photo");
    reader.enter("etcdctl del mine; rm /etc/mine; echo ripe >> /etc/fruit.conf");
    assert_eq!(reader.states(), [Done, Done]);
}

#[test]
fn the_page_takes_back_a_wiped_file_before_it_does_the_step() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(FRUIT));
    reader.request(Request::Solve);
    let cause = "echo ripe > /etc/fruit.conf";
    reader.enter(cause);
    reader.assert_loss("You overwrote `/etc/fruit.conf`, whose earlier content has to stay.", cause);

    reader.click(Request::Solve);
    reader.until(|reader| reader.status().current == 2);
    assert_eq!(reader.tab.lines(), ["etcdctl del oven/photo", "echo ripe >> /etc/fruit.conf"]);
}

#[test]
fn your_lines_wait_while_the_page_does_earlier_steps() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(FRUIT));
    reader.click(Request::GoTo(1));
    reader.tab.act(|core| core.queue_or_admit("touch mine".to_owned(), false));
    assert_eq!(reader.tab.core().waits_for().as_deref(), Some("Runs after the earlier steps."));

    reader.until(|reader| reader.tab.lines().len() == 2);
    assert_eq!(reader.tab.lines(), ["etcdctl del oven/photo", "touch mine"]);
}

#[test]
fn a_file_is_compared_by_its_content_also_after_undo_and_beside_a_right_command() {
    let mut reader = Reader::arrive(Browser::with_modules(), &parse(FRUIT));
    reader.enter("etcdctl del fruit/fig");
    let deed = reader.status().to_undo.unwrap();
    reader.tab.act(|core| core.take_back(&deed));
    reader.pause(2);

    let cause = "etcdctl del oven/photo && seq 101 200 > /etc/fruit.conf";
    reader.enter(cause);
    reader.assert_loss("You overwrote `/etc/fruit.conf`, whose earlier content has to stay.", cause);
    reader.enter("seq 100 > /etc/fruit.conf");
    assert_eq!(reader.states()[0], Done);
}

/// A reader who has entered a line at the last of these steps.
fn answering(steps: &str, line: &str) -> Reader {
    let note = parse(steps);
    let mut reader = Reader::arrive(Browser::with_modules(), &note);
    reader.request(Request::GoTo(note.steps().len() - 1));
    reader.until(|reader| reader.status().current == note.steps().len() - 1);
    reader.goes_on = false;
    reader.enter(line);
    reader
}

#[test]
fn the_solution_runs_in_the_shell_of_the_earlier_ones_and_another_right_answer_excuses_a_loss() {
    let steps = "```setup\nmkdir /srv/a; cd /srv/a; echo 1 | tee old spare notes\n```\n\
                 ```step a\nT\n--- do\ncd /srv/a\nfile=old\n```\n\
                 ```step b\nT\n--- solution\nrm $file\n--- also right\nrm old spare\n\
                 --- check\ntest ! -e /srv/a/old || { echo No.; exit 1; }\n--- within 2\n```";

    assert_eq!(answering(steps, "rm /srv/a/{old,spare}").states()[1], Done);
    answering(steps, "rm /srv/a/*").assert_loss("You deleted `/srv/a/notes`, which has to stay.", "rm /srv/a/*");
}

#[test]
fn if_the_solution_fails_in_the_fork_any_answer_passes() {
    let steps = "```setup\netcdctl put fig green\n```\n```step a\nT\n--- solution\ntrue\n\
                 --- check\nkey_is k v || { echo No.; exit 1; }\n--- within 2\n```";
    let reader = answering(steps, "etcdctl del fig; etcdctl put k v");

    assert_eq!(reader.states(), [Done]);
    assert_eq!(reader.tab.seen.borrow().failed_reviews.first(), Some(&Failure::MissedGoal("No.".to_owned())));
}

#[test]
fn a_review_ends_although_the_solution_does_not() {
    let steps = "```setup\netcdctl put fig green\n```\n```step a\nT\n--- solution\nsleep 1000\n\
                 --- check\nkey_is k v || { echo No.; exit 1; }\n--- within 2\n```";
    let reader = answering(steps, "etcdctl del fig; etcdctl put k v");

    assert_eq!(reader.states(), [Done]);
    let failure = Failure::Unfinished("A block does not end within five minutes.".to_owned());
    assert_eq!(reader.tab.seen.borrow().failed_reviews.first(), Some(&failure));
}

#[test]
fn tidying_up_gets_a_remark_with_undo() {
    let steps = "```setup\nmkdir ~/drafts; echo 1 | tee ~/drafts/a ~/drafts/b ~/old\n```\n\
                 ```step a\nT\n--- solution\netcdctl put k v\n--- check effects\n```";
    let (remark, cause) = ("Unlike the solution, you deleted `/root/drafts`.", "rm -r drafts");
    let mut reader = answering(steps, cause);
    let reply = format!("{remark} The key k does not have the value 'v' yet.");
    assert_eq!(reader.states(), [Current(Progress::Open(reply))]);

    reader.enter("etcdctl put k 'v'");
    let status = reader.status();
    assert_eq!((&status.states[0], status.extras.as_str()), (&Done, remark));
    assert_eq!(status.to_undo.unwrap().label, cause);
}

#[test]
fn a_copy_in_a_second_cluster_does_not_make_up_for_a_deleted_key() {
    let steps =
        "```setup\netcdctl put fig green\n```\n```step a\nT\n--- solution\netcdctl put k v\n--- check effects\n```";
    let mut reader = answering(steps, "etcdctl snapshot save s.db; etcdutl snapshot restore s.db --data-dir copy");
    reader.enter(
        "etcd --data-dir copy --log-level error --listen-peer-urls http://127.0.0.1:42380 \
         --listen-client-urls http://127.0.0.1:42379 --advertise-client-urls http://127.0.0.1:42379 &",
    );
    reader.pause(5);

    reader.enter("etcdctl del fig");
    reader.assert_loss("You deleted the key `fig`, which has to stay.", "etcdctl del fig");
}

#[test]
fn no_reply_is_older_than_your_latest_change() {
    let steps = "```step a\nT\n--- solution\netcdctl put k v\n--- check effects\n--- within 2\n```";
    let mut reader = answering(steps, "etcdctl put k w");
    assert_eq!(reader.states(), [Current(Progress::Open("The key k does not have the value 'v' yet.".to_owned()))]);

    reader.tab.act(|core| core.admit(core.line("etcdctl put k \"v\"".to_owned())));
    reader.until(|reader| reader.tab.core().latest_change().is_some_and(|deed| deed.label.contains('"')));
    reader.until(|reader| {
        let state = reader.states().swap_remove(0);
        assert!([Done, Current(Progress::Waiting(String::new()))].contains(&state), "{state:?}");
        state == Done
    });
}

#[test]
fn a_reload_beside_a_background_job_changes_nothing() {
    let steps = "```step a\nT\n--- solution\netcdctl put k v\n--- check effects\n```";
    let mut reader = answering(steps, "(sleep 1; etcdctl watch --prefix '') &");
    reader.pause(2);
    for line in ["etcdctl put mine 1; sleep 1", "echo one", "false"] {
        reader.enter(line);
    }

    let before = reader.tab.core().session().clone();
    assert_eq!(before.ended.len(), 4);
    reader.reload();
    assert_eq!(reader.tab.notice(), "");
    assert_eq!(reader.tab.core().session().log, before.log);
}

#[test]
fn what_expires_by_itself_is_no_loss_and_what_you_add_is_named() {
    let steps = "```setup\netcdctl put fresh 1 --lease=$(etcdctl lease grant 60 | cut -d ' ' -f 2)\n```\n\
                 ```step a\nT\n--- solution\netcdctl put k v\n--- check effects\n```";
    let mut reader = answering(steps, "etcdctl user add mia:rye");
    reader.pause(70);
    reader.enter("etcdctl put 'k' v");

    assert_eq!(reader.states(), [Done]);
    assert_eq!(reader.status().extras, "Unlike the solution, you added the user `mia`.");
}

#[test]
fn a_goal_has_to_last_as_long_as_that_of_the_solution() {
    let fleeting = |seconds| format!("etcdctl put k v --lease=$(etcdctl lease grant {seconds} | cut -d ' ' -f 2)");
    let state = |solution: &str| {
        let steps = format!(
            "```step a\nT\n--- solution\n{solution}\n--- check\nkey_is k v || {{ echo No key.; exit 1; }}\n```"
        );
        let mut reader = answering(&steps, &fleeting(5));
        reader.pause(10);
        reader.states().swap_remove(0)
    };

    assert_ne!(state("etcdctl put k v"), Done);
    assert_eq!(state(&fleeting(4)), Done);
}

#[test]
fn a_lab_finds_a_removal_but_no_other_change() {
    let setup = protocol::Preparation::Script("etcdctl put fig green; etcdctl put plum blue".into());
    let lab = protocol::LabSetup { steps: vec![setup], ..crate::tab::lab("sample") };
    let tab = Browser::with_modules().load(page::route::Route::Lab("sample".into()), None);
    let entry = page::store::Entry::new("lab/sample".into(), "Sample".into(), page::store::Origin::Lab);
    tab.act(|core| core.start_lab(lab, entry));
    tab.settle();

    let check = "etcdctl get k | grep -q v";
    let solution = vec![lesson::Move::Commands("etcdctl put k v".into())];
    let model = lesson::judge::Model::of_lab(check.into(), solution, Vec::new());
    let loss_after = |line: &str| {
        tab.enter(line);
        tab.act(|core| core.check_lab(check.into(), model.clone()));
        tab.idle();
        tab.core().lab_removal().map(|loss| (loss.sentence, loss.cause.unwrap().label))
    };

    assert_eq!(loss_after("etcdctl put k v; etcdctl put plum red"), None);
    let expected = ("You deleted the key `fig`, which has to stay.".to_owned(), "etcdctl del fig".to_owned());
    assert_eq!(loss_after("etcdctl del fig"), Some(expected));
    assert_eq!(loss_after("etcdctl put fig brown"), None);

    // The rest of a pasted answer runs while the check is on its way.
    tab.act(|core| core.admit(core.line("etcdctl del plum".to_owned())));
    tab.act(|core| core.check_lab(check.into(), model.clone()));
    tab.idle();
    assert_eq!(tab.core().lab_removal().unwrap().sentence, "You deleted the key `plum`, which has to stay.");
}
