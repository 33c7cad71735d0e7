//! Requirements for all pages of the course.

use std::collections::BTreeSet;
use std::path::Path;

use lesson::data::{ISLAND, Island, PageData};
use lesson::folder::{self, Content};
use lesson::search::Library;
use lesson::{Block, Glossary, Inline, Lab, Note, Target, html};

fn content() -> Content {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../content");
    match folder::read(&root) {
        Ok(content) => content,
        Err(problems) => panic!("{}", list(&problems)),
    }
}

fn list(problems: &[folder::Problem]) -> String {
    problems.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

/// Checks that all notes satisfy `holds`, and lists those that do not.
fn check_notes(claim: &str, holds: impl Fn(&Note) -> bool) {
    let content = content();
    let failing: Vec<&str> = content.notes.iter().filter(|(_, n)| !holds(n)).map(|(path, _)| path.as_str()).collect();
    assert!(failing.is_empty(), "{claim}: {failing:#?}");
}

#[test]
fn every_file_parses_without_warning_and_every_link_resolves() {
    let content = content();
    let problems = content.check();
    assert!(problems.is_empty(), "\n{}", list(&problems));
}

#[test]
fn the_page_of_every_note_has_its_data_and_a_place_for_each_island() {
    let glossary = Glossary::default();
    check_notes("its data", |note| {
        let context = html::Context::new("/", &glossary).for_page();
        let text = html::body(&context, note);
        let page = context.finish(text, note.data());
        let data = PageData::of(&page);

        let steps = data.islands.iter().filter(|island| matches!(island, Island::Step(_))).count();
        let has_place = |index: usize| page.matches(&format!(" {ISLAND}=\"{index}\"")).count() == 1;
        (&data.title, &data.setup, steps) == (&note.title, &note.setup, note.steps().len())
            && (0..data.islands.len()).all(has_place)
    });
}

#[test]
fn the_course_covers_its_subjects() {
    let content = content();
    let slugs: BTreeSet<&str> = content.notes.iter().map(|(_, n)| n.slug.as_str()).collect();
    let subjects = "cluster-architecture key-value-store how-etcd-works etcdctl what-kubernetes-keeps replace-a-member \
        quorum-and-raft reading-consistently watch-and-revisions leases-and-locks transactions backup-and-restore \
        tls-in-etcd high-availability kube-apiserver kube-controller-manager node-controller \
        job-controller endpoints-controllers service-account-controllers kube-scheduler kubelet \
        kube-proxy container-runtime kubectl kubeadm-and-from-scratch pods replica-sets deployments services \
        namespaces taking-it-apart cluster-dns roles-and-rights pod-does-not-start \
        node-not-ready api-server-does-not-answer pod-network logs-and-measurements certificates upgrading-a-cluster \
        settings-and-secrets probes requests-and-limits placing-pods storage stateful-and-daemon-sets ways-in \
        custom-resources helm-and-kustomize autoscaling jobs gateway-api service-does-not-answer";
    let missing: Vec<&str> = subjects.split_whitespace().filter(|s| !slugs.contains(s)).collect();
    assert!(missing.is_empty(), "no note about {missing:?}");
}

#[test]
fn every_note_can_be_tried_and_asks_a_question() {
    check_notes("a run block, a step or a scene", |note| {
        note.runs().len() + note.steps().len() + note.scenes().len() > 0
    });
    check_notes("a quiz, unless it is an overview", |note| {
        note.is_overview() != note.body.iter().any(|b| matches!(b, Block::Quiz(_)))
    });
    check_notes("a picture", |note| note.framing != Default::default() || !note.focus.is_empty());
    check_notes("the version it was checked against", |note| !note.since.is_empty());
}

#[test]
fn every_cluster_names_its_release_and_only_those_about_old_releases_are_old() {
    let content = content();
    let notes = content.notes.iter().filter_map(|(_, note)| Some((&note.slug, note.setup.as_ref()?)));
    let labs = content.labs.iter().map(|(_, lab)| (&lab.slug, &lab.lab_setup));
    let decks = content.drills.decks.iter().map(|deck| (&deck.slug, &deck.world));

    let all = notes.chain(labs).chain(decks);
    let others = all.filter(|(_, world)| world.etcd_release() != Some(protocol::EtcdRelease::CURRENT));
    let others: Vec<&str> = others.map(|(slug, _)| slug.as_str()).collect();
    assert_eq!(others, ["upgrade-etcd", "version-2", "version-2", "removed-commands"], "add `etcd: current`");

    for (path, note) in content.notes.iter().filter(|(_, note)| !note.runs_and_proofs().is_empty()) {
        assert!(note.etcd_release.is_some(), "add `etcd: current` to {path}");
    }
}

#[test]
fn the_overview_has_a_section_for_each_component_and_takes_a_quarter_of_an_hour_to_read() {
    let content = content();
    let (_, note) = content.notes.iter().find(|(_, note)| note.slug == "cluster-architecture").unwrap();
    let parts: Vec<&str> = note.sections.iter().flat_map(|section| &section.parts).map(String::as_str).collect();

    let drawn = "controlplane worker1 worker2 etcd kube-apiserver kube-scheduler kube-controller-manager kubelet \
        container-runtime kube-proxy pods services coredns kubectl";
    for id in drawn.split_whitespace() {
        assert!(parts.contains(&id), "no section explains {id}");
    }
    assert!(lesson::plain_text(&note.body).split_whitespace().count() <= 15 * 150);
}

#[test]
fn every_step_has_a_hint() {
    check_notes("a hint in each step", |note| note.steps().iter().all(|step| !step.hint.is_empty()));
}

/// The plain text of spans without code.
fn words(spans: &[Inline], out: &mut String) {
    for span in spans {
        match span {
            Inline::Text(text) => out.push_str(text),
            Inline::Emphasis(inner) | Inline::Strong(inner) | Inline::Link { text: inner, .. } => words(inner, out),
            Inline::Code(_) | Inline::LineBreak => out.push(' '),
        }
    }
}

fn words_of_blocks(blocks: &[Block], out: &mut String) {
    for block in blocks {
        match block {
            Block::Heading { text, .. } | Block::Paragraph(text) => words(text, out),
            Block::List { items, .. } => items.iter().for_each(|item| words_of_blocks(item, out)),
            Block::Table { head, rows, .. } => std::iter::once(head).chain(rows).flatten().for_each(|c| words(c, out)),
            Block::Callout { body, .. } | Block::Quote(body) => words_of_blocks(body, out),
            Block::Quiz(quiz) => [&quiz.question, &quiz.explanation].into_iter().for_each(|spans| words(spans, out)),
            Block::Figure(figure) => figure.captions.iter().for_each(|spans| words(spans, out)),
            Block::Live(live) => words(&live.caption, out),
            Block::Scene(scene) => {
                [&scene.caption, &scene.task].into_iter().for_each(|spans| words(spans, out));
                words_of_blocks(&scene.result, out);
            }
            Block::Step(step) => words_of_blocks(&[&step.text[..], &step.hint, &step.result].concat(), out),
            Block::Code { .. } | Block::Run(_) | Block::Rule | Block::Proof(_) | Block::Question { .. } => {}
        }
        out.push('\n');
    }
}

#[test]
fn no_markdown_is_left_over_in_the_words() {
    check_notes("markup that was not understood", |note| {
        let mut text = String::new();
        words_of_blocks(&note.body, &mut text);
        !["](", "```", "**", "| ", "[!", "- [", "`"].iter().any(|mark| text.contains(mark))
    });
}

/// The lists of labs at the end of notes use the same titles as the list of all labs.
#[test]
fn lists_of_labs_name_them_by_their_titles() {
    let content = content();
    let title = |slug: &str| content.labs.iter().find(|(_, lab)| lab.slug == slug).map(|(_, lab)| lab.title.as_str());
    let mut wrong = Vec::new();
    for (path, note) in &content.notes {
        let lists =
            note.body.iter().filter_map(|block| if let Block::List { items, .. } = block { Some(items) } else { None });
        for item in lists.flatten() {
            let [Block::Paragraph(spans)] = item.as_slice() else { continue };
            let [Inline::Link { target: Target::Lab(slug), text }] = spans.as_slice() else { continue };
            let text = lesson::inline_text(text);
            if title(slug) != Some(text.as_str()) {
                wrong.push(format!("{path}: {text} is called {:?}", title(slug)));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn positions_in_the_list_are_not_shared() {
    let content = content();
    let mut seen = BTreeSet::new();
    for (path, note) in &content.notes {
        assert!(seen.insert(note.order), "{path}: position {} is taken", note.order);
    }
}

#[test]
fn the_index_lists_every_page_and_stays_small() {
    let content = content();
    let index = content.index();
    assert_eq!(index.notes.len(), content.notes.len());
    let sections: Vec<&str> = index.sections().iter().map(|s| s.title).collect();
    assert_eq!(sections.first(), Some(&"Start here"));
    assert_eq!(sections.len(), sections.iter().collect::<BTreeSet<_>>().len(), "sections are not torn apart");
    let (before, after) = index.neighbours("key-value-store");
    assert_eq!(before.map(|n| n.slug.as_str()), Some("etcd-in-kubernetes"));
    assert_eq!(after.map(|n| n.slug.as_str()), Some("etcdctl"));
    let size = serde_json::to_string(&index).unwrap().len();
    assert!(size < 25_000, "the index travels with the first load and has {size} bytes");
}

#[test]
fn the_tour_has_six_steps_and_components_have_their_words() {
    let content = content();
    assert_eq!(content.tour.steps.len(), 6);
    for id in ["etcd-0", "etcd-1", "etcd-2", "kube-apiserver", "kube-scheduler", "kube-controller-manager"] {
        assert!(!content.components.components[id].ports.is_empty(), "{id}");
    }
    for id in ["controlplane", "worker1", "worker2", "kubelet", "kube-proxy", "container-runtime", "coredns", "pods"] {
        assert!(!content.components.components[id].body.is_empty(), "{id}");
    }
}

#[test]
fn search_finds_the_page_a_learner_means() {
    let library = Library::read(&lesson::search::write(&content().passages()));
    let mut missed = Vec::new();
    // Typical queries, each with the pages of which one has to be among the first three results.
    for (query, pages) in [
        ("quorum", "notes/quorum-and-raft"),
        ("minions", "notes/what-kubernetes-keeps"),
        ("dockershim", "notes/container-runtime"),
        ("RBAC", "notes/roles-and-rights"),
        ("CrashLoopBackOff", "notes/pod-does-not-start labs/crash-loop notes/pods"),
        ("ConfigMap", "notes/settings-and-secrets"),
        ("config map", "notes/settings-and-secrets"),
        ("PVC", "notes/storage labs/claim"),
        ("drain", "labs/drain notes/node-controller notes/upgrading-a-cluster"),
        ("rollback", "notes/deployments labs/undo"),
        ("leader election", "notes/quorum-and-raft notes/high-availability"),
        ("secrets", "notes/settings-and-secrets"),
        ("ingress", "notes/ways-in"),
        ("httproute", "notes/gateway-api"),
        ("kubectl top", "notes/autoscaling labs/top-pods"),
        ("networkpolicy", "notes/pod-network notes/ways-in notes/services"),
        ("liveness probe", "notes/probes"),
        ("OOMKilled", "notes/requests-and-limits"),
        ("taint", "notes/placing-pods labs/taint"),
        ("hpa", "notes/autoscaling"),
        ("static pod", "labs/static-pod notes/kubelet"),
        ("dns", "notes/cluster-dns"),
        ("etcd backup", "notes/backup-and-restore"),
        ("restore snapshot", "notes/backup-and-restore"),
        ("kubeadm join", "notes/kubeadm-and-from-scratch"),
        ("deploymnet", "notes/deployments"),
        ("certificate expired", "notes/certificates labs/certificate"),
        ("node selector", "notes/placing-pods"),
        ("port-forward", "notes/ways-in"),
        ("helm rollback", "notes/helm-and-kustomize labs/helm-release"),
        ("kustomize", "notes/helm-and-kustomize"),
        ("StatefulSet", "notes/stateful-and-daemon-sets"),
        ("CronJob", "notes/jobs"),
        ("StorageClass", "notes/storage"),
        ("NodePort", "notes/ways-in"),
        ("NotReady", "notes/node-not-ready"),
        ("no endpoints", "notes/service-does-not-answer labs/service notes/endpoints-controllers"),
        ("webhook", "notes/api-server-does-not-answer notes/custom-resources"),
        ("upgrade", "notes/upgrading-a-cluster"),
        ("architecture diagram", "cluster"),
        ("hard way", "docs/from-scratch"),
        ("teach", "docs/manual"),
        ("What is a pod?", "notes/pods"),
        ("What is Kubernetes?", "notes/how-kubernetes-works"),
        ("What is a container?", "notes/containers"),
        ("What is an image?", "notes/images"),
        ("What is a Deployment?", "notes/deployments"),
        ("What is a Service?", "notes/services"),
        ("What is a namespace?", "notes/namespaces"),
        ("What is a label?", "notes/labels-and-selectors"),
        ("What does the kubelet do?", "notes/kubelet"),
        ("Why does the IP address of my pod keep changing?", "notes/services"),
        ("How do I load balance between pods?", "notes/services"),
        ("How can I go back to the previous version of my Deployment?", "notes/deployments"),
        ("Error: etcdserver: mvcc: database space exceeded", "notes/etcd-maintenance"),
    ] {
        let hits = library.find(query, 12);
        let found: Vec<&str> = hits.iter().filter_map(|hit| hit.passage.page.as_deref()).take(3).collect();
        if !pages.split(' ').any(|page| found.contains(&page)) {
            missed.push(format!("{query}: {found:?}"));
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn a_title_or_the_name_of_a_component_finds_the_top_of_its_note_first() {
    let content = content();
    let library = Library::read(&lesson::search::write(&content.passages()));

    let mut names = vec![("API server", "kube-apiserver"), ("scheduler", "kube-scheduler"), ("etcdctl", "etcdctl")];
    names.extend(content.notes.iter().map(|(_, note)| (note.title.as_str(), note.slug.as_str())));
    names.extend(content.components.components.values().map(|it| (it.name.as_str(), it.note.as_str())));

    let mut missed = Vec::new();
    for (name, slug) in names {
        let first = library.find(name, 12).remove(0).passage;
        if first.page != Some(format!("notes/{slug}")) || !first.anchor.is_empty() {
            missed.push(format!("{name}: {:?} {}", first.page, first.anchor));
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
}

#[test]
fn search_lists_notes_before_labs_unless_you_name_a_lab() {
    let library = Library::read(&lesson::search::write(&content().passages()));
    let pages = |query| Vec::from_iter(library.find(query, 12).into_iter().filter_map(|hit| hit.passage.page));

    let found = pages("etcd backup");
    let first_lab = found.iter().position(|page| page.starts_with("labs/")).unwrap();
    assert_eq!(found[0], "notes/backup-and-restore");
    assert!(found[first_lab..].iter().all(|page| page.starts_with("labs/")), "{found:?}");

    assert_eq!(pages("Promote a learner")[0], "labs/promote-a-learner");
}

/// Checks that all labs satisfy `holds`, and lists those that do not.
fn check_labs(claim: &str, holds: impl Fn(&Lab) -> bool) {
    let content = content();
    let failing: Vec<&str> = content.labs.iter().filter(|(_, l)| !holds(l)).map(|(path, _)| path.as_str()).collect();
    assert!(failing.is_empty(), "{claim}: {failing:#?}");
}

#[test]
fn every_lab_states_a_goal_and_leaves_the_way_to_the_learner() {
    let names_a_command =
        |blocks: &[Block]| ["etcdctl ", "kubectl "].iter().any(|command| lesson::plain_text(blocks).contains(command));
    check_labs("a goal that is no command", |lab| !names_a_command(&lab.goal));
    check_labs("a picture", |lab| lab.framing != Default::default() || !lab.focus.is_empty());
    check_labs("a check that says what is missing", |lab| lab.check.contains("exit 1"));
}

#[test]
fn each_item_of_a_goal_has_hints_that_rise_to_the_command() {
    // The solution has nothing for an item that only has to stay as it is, or that follows from the others.
    let ends_with_action = |group: &lesson::HintGroup| {
        let last = &group.hints[group.hints.len() - 1];
        let is_command = |span: &lesson::Inline| matches!(span, lesson::Inline::Code(code) if code.contains(' '));
        let names_command = matches!(&last[..], [Block::Paragraph(spans)] if spans.iter().any(is_command));
        !group.commands.is_empty() || names_command || lesson::plain_text(last).contains("go back")
    };

    check_labs("hints for each item", |lab| {
        (1..=lab.items()).all(|item| lab.hints.iter().any(|group| group.items.contains(&item)))
    });
    check_labs("an item for each hint", |lab| lab.hints.iter().all(|group| !group.items.is_empty()));
    check_labs("at least two hints", |lab| lab.hints.iter().all(|group| group.hints.len() >= 2));
    check_labs("a command or the way back last", |lab| lab.hints.iter().all(ends_with_action));
    check_labs("marks in the solution", |lab| lab.hints.iter().any(|group| !group.commands.is_empty()));
}

#[test]
fn labs_are_in_an_order_and_sections_are_not_torn_apart() {
    let content = content();
    let index = content.index();
    let orders: BTreeSet<u32> = content.labs.iter().map(|(_, lab)| lab.order).collect();
    assert_eq!(orders.len(), content.labs.len(), "two labs share a position");
    let sections: Vec<&str> = index.lab_sections().iter().map(|s| s.title).collect();
    assert_eq!(sections.len(), sections.iter().collect::<BTreeSet<_>>().len());
    let (before, after) = index.lab_neighbours("first-pod");
    assert_eq!((before, after.map(|lab| lab.slug.as_str())), (None, Some("labels")));
}
