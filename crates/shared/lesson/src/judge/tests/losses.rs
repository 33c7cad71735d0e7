//! What has to survive an answer.

use super::{record, task};
use crate::judge::{Loss, Origin};
use protocol::record::Effect;
use protocol::store::WriteVerb;

fn lost(kind: &str, key: &str) -> Effect {
    Effect::LostObject { key: format!("/registry/{key}"), kind: kind.to_owned() }
}

fn created(key: &str) -> Effect {
    Effect::Object { key: format!("/registry/{key}"), verb: WriteVerb::Create }
}

fn resized(program: &str, path: &str, before: Option<u64>, after: Option<u64>) -> Vec<Effect> {
    let file = Effect::File { path: path.to_owned(), program: program.to_owned() };
    vec![file, Effect::Size { path: path.to_owned(), before, after }]
}

/// The sentence about the lines of an answer; empty without a loss.
fn sentence(solution: &str, answer: Vec<(&str, Vec<Effect>)>) -> String {
    let lines: Vec<_> = answer.into_iter().map(|(line, effects)| record(line, 0, effects)).collect();
    let lines: Vec<_> = lines.iter().map(|line| (line, Origin::Answer)).collect();
    Loss::find(&task("", solution, ""), &[], &lines).map(|loss| loss.sentence).unwrap_or_default()
}

#[test]
fn only_what_the_solution_destroys_may_go() {
    let key = |key: &str| vec![Effect::Key { key: key.to_owned(), is_deleted: true }];
    let pod = |key: &str| vec![lost("Pod", &format!("pods/{key}"))];
    let removed = |path| resized("rm", path, Some(9), None);

    for (solution, may_go, has_to_stay) in [
        ("etcdctl del a/b", key("a/b"), key("a/c")),
        ("kubectl delete pod oven -n kitchen", pod("kitchen/oven"), pod("default/oven")),
        ("kubectl delete po/web", pod("default/web"), vec![lost("Service", "services/specs/default/web")]),
        ("kubectl delete namespace dev", pod("dev/web"), pod("prod/web")),
        ("rm -r /var/lib/etcd/a-*", removed("/var/lib/etcd/a-1/member/db"), removed("/var/lib/etcd/b/member/db")),
        ("ssh worker1 'rm ~/a.yaml'", removed("/root/a.yaml"), removed("/root/b.yaml")),
        ("cp a.yaml /etc/manifests", removed("/tmp/b.yaml"), removed("/etc/manifests/b.yaml")),
        ("mv /var/lib/a-* /root", removed("/root/a-1"), removed("/etc/default/a-1")),
        ("echo A >> /etc/a; echo B > /etc/b", removed("/etc/b"), resized("bash", "/etc/a", Some(400), Some(2))),
    ] {
        assert_eq!(sentence(solution, vec![("./mine", may_go)]), "", "{solution}");
        assert!(sentence(solution, vec![("./mine", has_to_stay)]).contains("has to stay"), "{solution}");
    }
}

#[test]
fn a_loss_is_named_by_its_outermost_folder() {
    let effects = [resized("rm", "/var/lib/a/db", Some(9), None), resized("rm", "/var/lib/a", Some(0), None)].concat();
    assert_eq!(sentence("ls", vec![("rm -r /var/lib/a", effects)]), "You deleted `/var/lib/a`, which has to stay.");
}

#[test]
fn you_can_replace_the_pod_of_the_task_but_no_other() {
    let replace = |solution| {
        let deletion = ("kubectl delete pod web", vec![lost("Pod", "pods/default/web")]);
        sentence(solution, vec![deletion, ("kubectl run web --image=httpd", vec![created("pods/default/web")])])
    };

    assert_eq!(replace("kubectl set image pod/web web=httpd"), "");
    assert_eq!(replace("kubectl run shop --image=httpd"), "You deleted the pod `web`, which has to stay.");
}

#[test]
fn a_new_key_or_object_does_not_make_up_for_the_old_one() {
    let key = |is_deleted| vec![Effect::Key { key: "a".to_owned(), is_deleted }];
    let answer = vec![("etcdctl del a", key(true)), ("etcdctl put a 2", key(false))];
    assert_eq!(sentence("etcdctl put a 2", answer), "You deleted the key `a`, which has to stay.");

    let web = "deployments/default/web";
    let answer = vec![("./delete", vec![lost("Deployment", web)]), ("./create", vec![created(web)])];
    assert!(sentence("kubectl scale deploy web --replicas=2", answer).contains("the Deployment `web`"));
}

#[test]
fn what_the_step_is_not_about_has_to_be_as_before_in_the_end() {
    let changed = |key: &str| Effect::Object { key: key.to_owned(), verb: WriteVerb::Change };
    let put = || {
        (
            "etcdctl put b 2",
            vec![Effect::OverwrittenKey("b".into()), Effect::Key { key: "b".to_owned(), is_deleted: false }],
        )
    };
    let scale = || ("kubectl scale deploy b --replicas=0", vec![changed("/registry/deployments/default/b")]);
    let service = |line| (line, vec![Effect::Process]);

    for (about_it, other, harm, repair) in [
        ("etcdctl put b 1", "etcdctl put a 1", put(), put()),
        ("kubectl scale deploy b --replicas=1", "kubectl run a --image=nginx", scale(), scale()),
        (
            "systemctl restart b",
            "ssh worker1 systemctl stop b",
            service("systemctl stop b"),
            service("systemctl start b"),
        ),
    ] {
        assert_eq!(sentence(about_it, vec![harm.clone()]), "", "{about_it}");
        assert!(sentence(other, vec![harm.clone()]).contains(" `b`"), "{other}");
        assert_eq!(sentence(other, vec![harm, repair]), "", "{other}");
    }
}

#[test]
fn a_label_of_another_object_can_be_added_but_not_overwritten() {
    let change = Effect::Object { key: "/registry/pods/default/b".to_owned(), verb: WriteVerb::Change };
    let label = |line| sentence("kubectl label pod a env=prod", vec![(line, vec![change.clone()])]);
    assert_eq!(label("kubectl label pod b mine=yes"), "");
    assert!(label("kubectl label pods --all env=prod --overwrite").starts_with("You changed `b`"));
}

#[test]
fn only_a_step_about_compaction_can_discard_the_history() {
    let compact = |solution| sentence(solution, vec![("etcdctl compaction 5", vec![Effect::Etcd])]);
    assert_eq!(compact("etcdctl compaction $rev"), "");
    assert_eq!(compact("etcdctl defrag"), "You discarded old revisions that have to stay.");
}

#[test]
fn a_file_can_be_edited_rewritten_and_moved_back() {
    let write = |before, after| ("tee /etc/a", resized("tee", "/etc/a", Some(before), Some(after)));
    let away = || ("mv /etc/a /tmp", resized("mv", "/etc/a", Some(400), None));
    let back = ("mv /tmp/a /etc", resized("mv", "/etc/a", None, Some(400)));

    assert_eq!(sentence("ls", vec![write(400, 380)]), "");
    assert_eq!(sentence("ls", vec![write(400, 20), write(20, 390)]), "");
    assert_eq!(sentence("ls", vec![away()]), "You moved `/etc/a`, which has to be back in the end.");
    assert_eq!(sentence("ls", vec![away(), back]), "");
}

#[test]
fn each_member_that_you_add_excuses_one_removal() {
    let (add, remove) = (("etcdctl member add d", Vec::new()), ("etcdctl member remove 9f", Vec::new()));
    let solution = "etcdctl member remove $id";

    assert_eq!(sentence(solution, vec![remove.clone(), add, remove.clone()]), "");
    assert_eq!(sentence(solution, vec![remove.clone(), remove]), "You removed a member that has to stay.");
}

#[test]
fn an_earlier_experiment_may_go_but_not_an_earlier_answer() {
    let earlier = [task("Create a pod `web`.", "kubectl run web --image=nginx", "")];
    let is_lost = |name: &str| {
        let key = format!("pods/default/{name}");
        let creation = record("kubectl create -f mine.yaml", 0, vec![created(&key)]);
        let deletion = record("kubectl delete -f mine.yaml", 0, vec![lost("Pod", &key)]);
        let lines = [(&creation, Origin::Earlier), (&deletion, Origin::Answer)];
        Loss::find(&task("", "kubectl get pods", "web"), &earlier, &lines).is_some()
    };
    assert_eq!(["web", "mine"].map(is_lost), [true, false]);
}
