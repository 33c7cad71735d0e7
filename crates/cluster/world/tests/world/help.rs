//! The driver sends tips after the prompt, once, and only on request. It explains a line word by word.

use calendar::micros::SECOND;
use driver::{Driver, KubernetesSupport};
use protocol::help::{Answer, LineTips, Request, Role, Word};
use protocol::objects::Packed;
use protocol::trial::{Line, Trial};
use protocol::{FromWorld, Input, LabSetup, Logged, Nodes, Preparation, Session, Setup, TerminalId, ToWorld};

const TYPO: &str = "etcdctl get a --prefx";
const CORRECTION: &str = "etcdctl get a --prefix";

struct Console(Driver);

impl Console {
    fn open(session: Session) -> Self {
        Self(Driver::open(session, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut Vec::new()))
    }

    fn of_etcd() -> Self {
        let mut console = Self::open(Session::fresh(7, Setup::default()));
        console.wait();
        console
    }

    fn ask(&mut self, request: &Request) {
        self.0.handle(ToWorld::Help(Packed::of(request)), &mut Vec::new());
    }

    /// Lets three seconds pass, and returns the tips.
    fn wait(&mut self) -> Vec<LineTips> {
        let mut messages = Vec::new();
        (0..30).for_each(|_| self.0.pump(SECOND / 10, &mut || true, &mut messages));

        let tips = |message| match message {
            FromWorld::Help(answer) => match answer.open()? {
                Answer::Tips(tips) => Some(tips),
                Answer::Words { .. } => None,
            },
            _ => None,
        };
        messages.into_iter().filter_map(tips).collect()
    }

    fn enter(&mut self, line: &str) -> Vec<LineTips> {
        self.0.handle(ToWorld::Input(submit(line)), &mut Vec::new());
        self.wait()
    }

    fn words(&self, line: &str) -> Vec<Word> {
        self.0.world().machine().words(line).expect("all code is linked")
    }
}

fn submit(line: &str) -> Input {
    Input::Submit { terminal: TerminalId(0), text: line.into() }
}

fn corrections(found: &[LineTips]) -> Vec<&str> {
    found.iter().flat_map(|line| &line.tips).filter_map(|tip| tip.command.as_deref()).collect()
}

#[test]
fn a_tip_comes_once_and_changes_nothing() {
    let course = |wants_tips| {
        let mut console = Console::of_etcd();
        console.ask(&Request::Tips(wants_tips));

        let mut found = console.enter(TYPO);
        console.ask(&Request::Tips(true));
        found.extend(console.enter("etcdctl put a b"));
        (found, console.0.world().trace_hash())
    };

    let (found, hash) = course(true);
    assert_eq!(corrections(&found), [CORRECTION]);
    assert_eq!(course(false), (Vec::new(), hash));
}

#[test]
fn the_pump_that_ends_a_line_does_not_look_for_its_tip() {
    let mut console = Console::of_etcd();
    console.ask(&Request::Tips(true));

    let mut messages = Vec::new();
    console.0.handle(ToWorld::Input(submit(TYPO)), &mut messages);
    console.0.pump(SECOND / 5, &mut || true, &mut messages);

    assert_eq!(console.0.world().prompts()[0].ended, 1);
    assert_eq!(corrections(&console.wait()), [CORRECTION]);
}

#[test]
fn deferred_tips_come_later_and_say_which_of_two_equal_lines_they_mean() {
    let mut console = Console::of_etcd();
    console.0.defer_help(true);
    console.ask(&Request::Tips(true));
    assert_eq!([console.enter(TYPO), console.enter(TYPO)].concat(), []);

    console.0.defer_help(false);
    assert_eq!(console.wait().iter().map(|found| found.repeats).collect::<Vec<_>>(), [1, 0]);
}

#[test]
fn a_line_that_waits_for_input_gets_its_tip_while_it_runs() {
    let mut console = Console::of_etcd();
    console.ask(&Request::Tips(true));

    assert_eq!(console.enter("etcdctl put a=b").len(), 1);
    assert_eq!(console.wait(), []);
}

#[test]
fn a_line_that_waits_gets_its_tip_when_the_fault_shows() {
    let mut console = Console::open(Session::fresh(7, Setup::Serving(Nodes::FEW)));
    while !console.0.is_ready() {
        console.wait();
    }
    console.ask(&Request::Tips(true));
    console.enter("kubectl create job late --image=busybox -- sh -c 'sleep 7; false'");

    assert_eq!(console.enter("kubectl wait --for=condition=Complete job/late --timeout=5m"), []);
    let found: Vec<LineTips> = (0..15).flat_map(|_| console.wait()).collect();
    assert!(matches!(&found[..], [line] if line.tips[0].explanation.is_some()), "{found:?}");
}

#[test]
fn a_trial_gets_the_tips_for_the_state_before_its_scripts() {
    let mut console = Console::of_etcd();
    console.enter("etcdctl put /shop/host db");

    let line = Line { text: "etcdctl get /shop".into(), meanwhile: String::new(), seconds: 5 };
    let trial = Trial { line: Some(line), scripts: vec!["etcdctl del /shop/host".into()] };
    console.0.handle(ToWorld::Trial(Packed::of(&trial)), &mut Vec::new());
    assert_eq!(console.wait(), []);

    console.ask(&Request::TipsOfTrial);
    assert_eq!(corrections(&console.wait()), ["etcdctl get /shop --prefix"]);
}

#[test]
fn only_the_replay_of_an_exam_has_tips() {
    let replay = |session: Session, lines: &[&str]| {
        let log = lines.iter().zip(60..).map(|(line, second)| Logged { at: second * SECOND, input: submit(line) });
        let mut console = Console::open(Session { log: log.collect(), now: 70 * SECOND, ..session });
        console.ask(&Request::Tips(true));
        console.wait()
    };
    assert_eq!(replay(Session::fresh(7, Setup::default()), &[TYPO]), []);

    let account = "useradd -m -s /bin/bash candidate; cp -r .kube /home/candidate; chown -R candidate /home/candidate";
    let steps = vec![Preparation::Script(account.into()), Preparation::Base];
    let exam = LabSetup { name: "exam".into(), members: 1, kubernetes: Some(Nodes::FEW), steps, ..LabSetup::default() };
    let found = replay(Session::of_lab(7, exam), &["ssh controlplane", "kubectl get nodse", "exit"]);
    assert_eq!(found.iter().map(|found| found.line.as_str()).collect::<Vec<_>>(), ["kubectl get nodse"]);
}

#[test]
fn each_word_has_its_role_and_meaning() {
    use Role::{Argument, Flag, Program, Shell, Subcommand, Unknown};
    let cases = [
        ("etcdctl get /shop/ --prefix", "/shop/", Argument, "begin with"),
        ("etcdctl --endpoints a:1 lease grant 60", "grant", Subcommand, "lease"),
        ("etcdctl put k -- -1", "-1", Argument, "the value"),
        ("etcdctl user grant-role ann dev", "dev", Argument, "the role"),
        ("etcdctl get a --prefx", "--prefx", Unknown, "no description"),
        ("etcd --data-dir /d", "--data-dir /d", Flag, "keeps its data"),
        ("kubectl -n get get po web", "-n get", Flag, "--namespace"),
        ("kubectl get po web", "po", Argument, "the kind Pod"),
        ("kubectl gte pods", "gte", Unknown, "subcommand"),
        ("k logs deploy/web -f", "-f", Flag, "--follow"),
        ("kubectl apply -f", "-f", Flag, "value is missing"),
        ("kubectl exec -it web -- sh -c 'ls -l'", "-l", Flag, "permissions"),
        ("kubectl exec -it web -- sh", "-it", Flag, "--tty"),
        ("kubectl label pods a b example.com/tier=db", "example.com/tier=db", Argument, "sets a key"),
        ("kubectl taint node a x:NoSchedule-", "x:NoSchedule-", Argument, "the taint"),
        ("kubectl set image deploy/web nginx=nginx:1", "deploy/web", Argument, "the Deployment `web`"),
        ("helm install shop ./chart", "./chart", Argument, "the chart"),
        ("ssh worker1 sudo systemctl restart kubelet", "kubelet", Argument, "the unit"),
        ("A=1 ls 2>&1 | grep -e x file", "2>&1", Shell, "the errors to the same place as the output"),
        ("A=1 ls 2>&1 | grep -e x file", "file", Argument, "the file"),
        ("id=$(etcdctl lease grant 5)", "5", Argument, "time to live"),
        ("cat <<EOF\nrm x\nEOF\npwd", "pwd", Program, "working directory"),
        ("echo 'open", "'open", Unknown, "unfinished"),
    ];

    let console = Console::of_etcd();
    for (line, text, role, meaning) in cases {
        let words = console.words(line);
        let fits = |word: &Word| word.text == text && word.role == role && word.meaning.contains(meaning);
        assert!(words.iter().any(fits), "{text} in {line}: {words:#?}");

        // A line can be explained at any point while you type it.
        line.char_indices().skip(1).for_each(|(end, _)| assert!(!console.words(&line[..end]).is_empty(), "{line}"));
    }

    for piece in ["sudo ", "a;", "$(", "-ä ", "! "] {
        assert!(console.words(&format!("sudo {}", piece.repeat(3_000))).len() < 500);
    }
}

#[test]
fn nearly_every_word_in_the_notes_has_a_declaration() {
    let console = Console::of_etcd();
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    let Ok(content) = lesson::folder::read(&folder) else { panic!("the content has a mistake") };

    let scripts = content.notes.iter().flat_map(|(_, note)| note.runs()).map(|run| &run.script);
    let words: Vec<Word> = scripts.flat_map(|script| console.words(script)).collect();
    let unknown: Vec<&str> = words.iter().filter(|word| word.role == Role::Unknown).map(|word| &*word.text).collect();

    println!("{} of {} words have no declaration: {unknown:?}", unknown.len(), words.len());
    assert!(unknown.len() * 50 < words.len());
}
