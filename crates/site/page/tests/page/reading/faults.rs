//! The line that names a standing fault.

use super::*;
use page::fault_line::{Cure, Facts, FaultLine};
use page::route::Route;
use protocol::{LabSetup, Preparation, Session};

impl Reader {
    fn beside_picture(route: Route) -> Self {
        let browser = Browser::start();
        let mut reader = Self::in_tab(browser, browser.load(route, None), &parse("Words."));
        reader.tab.settle();
        reader.pause(1);
        reader
    }

    fn fault_line(&self) -> Option<FaultLine> {
        let steps = &Vec::from_iter(self.note.steps().iter().map(|step| step.task.clone()));
        let (members, kubernetes) = (&self.members, &self.kubernetes);
        FaultLine::of(Facts { session: self.tab.core().session(), members, kubernetes, retired: &[], steps })
    }

    /// Expects a line, and that its button ends the line and every outage.
    #[track_caller]
    fn repair_fault(&mut self, sentence: &str, offer: &str) {
        let line = self.fault_line().expect(sentence);
        assert_eq!((line.sentence.as_str(), line.offer), (sentence, Some(offer)));

        for cure in line.cures {
            self.tab.act(|core| match cure {
                Cure::Input(input) => core.admit(input),
                Cure::Command(command) => core.run(command),
            });
        }
        self.pause(5);
        assert_eq!(self.fault_line().and_then(|line| line.offer), None);
        self.until(|reader| outages(&reader.members, &reader.kubernetes).is_empty());
    }
}

#[test]
fn faults_of_etcd_are_named_until_they_are_repaired() {
    let mut reader = Reader::beside_picture(Route::Etcd);
    assert_eq!(reader.fault_line(), None);

    reader.press("etcd-1", Fault::Kill);
    reader.press("etcd-2", Fault::Stop);
    reader.repair_fault("You stopped etcd-1 and etcd-2.", "Repair all");
    reader.press("etcd-1", Fault::CutIncoming);
    reader.repair_fault("You cut off etcd-1.", "Reconnect it");

    reader.tab.act(|core| core.admit(Input::Link { one: "etcd-1".into(), other: "etcd-2".into(), is_cut: true }));
    reader.pause(1);
    reader.repair_fault("You cut the link between etcd-1 and etcd-2.", "Repair it");
}

#[test]
fn in_kubernetes_the_line_names_the_cause_and_not_its_consequences() {
    let mut reader = Reader::beside_picture(Route::Playground);
    reader.enter("ssh worker1 systemctl stop kubelet");
    reader.repair_fault("The kubelet on worker1 is stopped.", "Start it");
    reader.press("node worker2", Fault::Stop);
    reader.repair_fault("You switched off worker2.", "Switch it on");

    let proxy = protocol::Program::KubeProxy.on("worker1");
    reader.enter(page::breakage::command_for(Fault::Stop, &proxy, protocol::Nodes::FEW, &reader.kubernetes).unwrap());
    reader.pause(5);
    reader.repair_fault("kube-proxy is stopped.", "Start it");

    reader.enter("kubectl scale deployment coredns -n kube-system --replicas=0");
    reader.until(|reader| reader.fault_line().is_some());
    reader.repair_fault("CoreDNS has no pods.", "Start it");

    reader.press("controlplane", Fault::Stop);
    reader.until(|reader| outages(&reader.members, &reader.kubernetes).len() > 1);
    reader.repair_fault("You stopped etcd.", "Start it");
}

#[test]
fn an_exercise_hides_its_own_fault_but_not_yours() {
    let mut reader = Reader::beside_picture(Route::Etcd);
    let steps = vec![Preparation::Servers("stop etcd-2".into())];
    let lab = LabSetup { members: 3, steps, ..crate::tab::lab("sample") };
    reader.tab.act(|core| core.open_session(Session::of_lab(1, lab)));
    reader.tab.settle();
    reader.enter("ls");
    assert_eq!((outages(&reader.members, &reader.kubernetes).len(), reader.fault_line()), (1, None));

    reader.press("etcd-1", Fault::Pause);
    assert_eq!(reader.fault_line().unwrap().sentence, "You paused etcd-1.");
}

#[test]
fn a_booting_node_needs_no_repair() {
    let mut reader = Reader::beside_picture(Route::Playground);
    reader.press("node worker1", Fault::Stop);
    reader.press("node worker1", Fault::Restart);
    // After a line of yours, a stopped kubelet could be your doing.
    reader.enter("kubectl get pods");

    let booting = Some(FaultLine { sentence: "worker1 is booting.".into(), offer: None, cures: Vec::new() });
    assert_eq!(reader.fault_line(), booting);
    reader.until(|reader| reader.fault_line() != booting);
    assert_eq!(reader.fault_line(), None);
}

#[test]
fn a_member_that_cannot_start_stays_on_the_line() {
    let mut reader = Reader::beside_picture(Route::Etcd);
    reader.press("etcd-0", Fault::Stop);
    reader.enter("etcd --data-dir mine 2> /dev/null &");
    reader.pause(2);
    reader.press("etcd-0", Fault::Restart);
    reader.pause(5);
    assert_eq!(reader.fault_line().unwrap().sentence, "etcd-0 is stopped.");

    reader.enter("kill %1");
    reader.pause(2);
    reader.press("etcd-0", Fault::Restart);
    assert_eq!(reader.fault_line(), None);
}
