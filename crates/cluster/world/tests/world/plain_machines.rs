//! Plain machines as the page sees them. The transcripts in `machines/` and the track "From scratch" cover the console.

use crate::stored::Page;
use driver::{Driver, KubernetesSupport};
use protocol::{Fault, FromWorld, Input, Nodes, Power, Program, Session, Setup};

#[test]
fn buttons_act_on_the_unit_and_a_stored_session_shows_what_has_run() {
    let mut page = Page::open(Session::fresh(1, Setup::BareNodes(Nodes::plain("a,b").expect("the names are valid"))));
    let unit = r"printf '[Service]\nType=notify\nExecStart=/usr/bin/containerd\nRestart=always\n'";
    let install = "cat > /etc/systemd/system/own.service; apt-get install -y containerd; systemctl start own";
    page.lines_of(0, &format!("{unit} | ssh b '{install}'"));
    let runtime = Program::Runtime.on("b");
    for (fault, state) in
        [(Fault::Kill, "active"), (Fault::Stop, "inactive"), (Fault::Restart, "active"), (Fault::Stop, "inactive")]
    {
        page.give(Input::Fault { component: runtime.to_string(), fault });
        assert_eq!(page.lines_of(0, "sleep 1; ssh b systemctl is-active own"), [state], "{fault:?}");
    }

    let stored = protocol::encode(&page.session).and_then(|bytes| Session::read(&bytes)).expect("it can be stored");
    let mut out = Vec::new();
    let mut driver = Driver::open(stored, &machine::maker(), Some(KubernetesSupport::kubeadm()), &mut out);
    (0..5).for_each(|_| driver.pump(100_000, &mut || true, &mut out));
    let views = |message| if let FromWorld::Kubernetes(news) = message { news.components } else { Vec::new() };
    let shown: Vec<_> = out.into_iter().flat_map(views).map(|view| (view.part, view.power)).collect();
    assert_eq!(shown, [(runtime, Power::Stopped)]);
}
