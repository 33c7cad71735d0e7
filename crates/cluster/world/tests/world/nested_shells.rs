//! A line at the prompt of any shell is a command.

use crate::stored::Page;
use calendar::micros::SECOND;
use protocol::{
    CommandState, CommandView, FromWorld, Input, Nodes, PromptState, PromptView, Revision, Session, Setup, Story,
    TerminalId, ToWorld,
};

const TERMINAL: TerminalId = TerminalId(0);
const EXEC: &str = "kubectl exec -it deploy/web -- sh";
const SHELLS: [&str; 7] = [
    "bash",
    "sudo -i",
    "ssh worker1",
    "ssh worker1\nsudo -i",
    EXEC,
    "podman run -it --rm busybox sh",
    "kubectl run tmp -it --image=busybox -- sh\ntrue",
];

fn cluster() -> Page {
    Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)))
}

fn prompt(page: &Page) -> PromptView {
    page.driver.world().prompts().remove(0)
}

fn latest(page: &Page) -> CommandView {
    page.driver.world().commands().pop().expect("a command has run")
}

fn story(page: &mut Page, request: ToWorld) -> Story {
    let mut out = Vec::new();
    page.driver.handle(request, &mut out);
    let Some(FromWorld::Story(Some(story))) = out.pop() else { panic!("no story after\n{}", page.screen) };
    story
}

#[test]
fn every_shell_has_idle_prompts_and_commands_of_its_own() {
    let mut page = cluster();
    for shell in SHELLS {
        page.run(shell);
        let idle = prompt(&page);
        assert!(idle.is_nested && idle.awaits_command(), "{shell}: {idle:?}\n{}", page.screen);

        // Output that looks like a prompt is none.
        page.screen.clear();
        let text = &idle.text;
        page.run(&format!("echo '{text}'\nsleep 1; (exit 3)"));
        assert_eq!(page.screen, format!("{text}echo '{text}'\n{text}\n{text}sleep 1; (exit 3)\n"), "{shell}");
        assert!(matches!(latest(&page).state, CommandState::Ended { code: 3, .. }), "{shell}");
        let line = page.driver.world().typed_lines(0).pop().expect("it has a record");
        assert_eq!((line.command, line.terminal), (latest(&page).id, Some(TERMINAL)), "{shell}");

        page.run("echo 'a");
        assert_eq!(prompt(&page).state, PromptState::Continuation, "{shell}");
        assert_eq!(page.run("b'"), ["a", "b"], "{shell}");

        for key in [Input::Interrupt { terminal: TERMINAL }, Input::EndOfInput { terminal: TERMINAL }] {
            page.submit(0, "cat");
            page.wait(SECOND);
            assert_eq!(prompt(&page).state, PromptState::Running, "{shell}");
            page.give(key.clone());
            page.wait(SECOND);
            assert_eq!(page.run("echo still here"), ["still here"], "{shell} after {key:?}");
            assert_eq!(prompt(&page).text, *text, "{shell} after {key:?}");
        }

        page.run("exit");
        if prompt(&page).is_nested {
            page.run("exit");
        }
        assert!(prompt(&page).is_home(), "{shell}\n{}", page.screen);
        assert!(page.driver.world().commands().iter().all(|it| it.state != CommandState::Running), "{shell}");
    }

    assert_eq!(page.session.ended.len(), SHELLS.len(), "a session stores only the outermost commands");
    let again = Page::open(page.session.clone());
    assert_eq!((&again.differ, &again.session), (&Vec::new(), &page.session));
}

#[test]
fn a_nested_command_has_a_story_and_takes_no_number_from_later_ones() {
    let mut page = cluster();
    page.run("ssh controlplane");
    let first = latest(&page).number.expect("it has a number");

    for lines in ["kubectl scale deploy web --replicas=4".to_owned(), format!("{EXEC}\ncurl -s website")] {
        page.run(&lines);
        let command = latest(&page);
        assert!(command.has_messages && command.number.is_none(), "{command:?}");
        assert!(lines.ends_with(&story(&mut page, ToWorld::Replay(command.id)).text));
    }

    page.run("exit");
    page.run("exit");
    page.run("kubectl run last --image=nginx");
    assert_eq!(story(&mut page, ToWorld::ReplayNumbered(first + 1)).text, "kubectl run last --image=nginx");
}

#[test]
fn a_command_ends_with_the_container_of_its_shell() {
    let mut page = cluster();
    page.run(EXEC);
    page.submit(0, "sleep 999");
    page.run_at(1, "kubectl delete pods --all");
    page.wait(5 * SECOND);

    assert!(prompt(&page).is_home(), "{}", page.screen);
    assert!(page.driver.world().commands().iter().all(|it| it.state != CommandState::Running));
}

#[test]
fn ctrl_c_still_ends_exec_in_a_session_of_release_0_8() {
    let mut page = Page::open(Session::fresh(5, Setup::Serving(Nodes::FEW)).with_revision(Revision::FIRST));
    page.run(EXEC);
    page.give(Input::Interrupt { terminal: TERMINAL });
    page.wait(SECOND);

    assert!(prompt(&page).is_home(), "{}", page.screen);
}
