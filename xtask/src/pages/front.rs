//! The text and the buttons of the front page. The cluster and the console take the place of [`CONTROLS`].

use lesson::data::Island;
use lesson::folder::Content;
use lesson::html::Context;
use lesson::site::{ESSAY, FRONT};

use super::{CONTROLS, card, footer};

/// For each button: its name for the site's code, its label, the line below it, and the path of its icon.
pub type Buttons = [(&'static str, &'static str, &'static str, &'static str); 4];

const BUTTONS: Buttons = [
    ("pod", "Kill a pod", "Who brings it back?", "M10 2l7 4v8l-7 4-7-4V6zM7.5 7.5l5 5m0-5-5 5"),
    ("image", "Ship a bad image", "Do visitors notice?", "M10 3l8 14H2zM10 8v4m0 2v.5"),
    ("plug", "Pull a node's plug", "Where do its pods go?", "M7 2v4m6-4v4M4 6h12v2a6 6 0 0 1-12 0zM10 14v4"),
    (
        "etcd",
        "Stop etcd",
        "What still works?",
        "M3 5a7 3 0 1 0 14 0A7 3 0 1 0 3 5v10a7 3 0 0 0 14 0V5M3 10a7 3 0 0 0 14 0",
    ),
];

pub fn buttons(buttons: Buttons) -> String {
    let buttons = buttons.map(|(name, label, question, icon)| {
        format!(
            "<button type=\"button\" data-break=\"{name}\"><svg viewBox=\"0 0 20 20\" aria-hidden=\"true\"><path \
             d=\"{icon}\"/></svg><strong>{label}</strong> <span>{question}</span></button>"
        )
    });
    buttons.concat()
}

pub fn page(context: &Context<'_>, content: &Content) -> String {
    let base = context.base;
    let notes =
        format!("{} notes beside a live cluster, from your first command to the inside of etcd.", content.notes.len());
    let labs = format!("{} tasks with a goal that the site checks, however you reach it.", content.labs.len());
    let doors = [
        (
            ESSAY,
            "How Kubernetes works",
            "Do the job of each component by hand, then start the real one. About half an hour.",
        ),
        ("tour", "Take the tour", "Six steps with this cluster, in which you type the commands yourself."),
        ("learn", "Learn by topic", &notes),
        (
            "drills",
            "Practice etcdctl and kubectl",
            "See each everyday command once, then type it from memory. One short round a day.",
        ),
        ("labs", "Solve a lab", &labs),
        (
            "incidents#today",
            "Incident of the day",
            "You are on call. You get a symptom, and nobody tells you the cause.",
        ),
        ("exam", "Take a mock exam", "CKA or CKAD, against the clock, with a score for each domain."),
        ("playground", "Bring your own YAML", "Paste a manifest or drop a chart, and see your application."),
        ("etcd", "etcd playground", "etcd on its own: write a key, kill the leader, and split the network."),
    ];
    format!(
        "<div class=\"front-head\"><h1>{}</h1><p>{}</p></div><div class=\"front-buttons\" role=\"group\" aria-label=\"Break the \
         cluster\">{}</div><p class=\"front-hint\"><span>New here? Start with <a href=\"{base}{ESSAY}\">How Kubernetes \
         works</a>. Or press a button, click any component, or type <code>kubectl get pods</code> below.</span><span>The cluster is starting. Your choice runs as soon as it is \
         ready.</span></p>{CONTROLS}<div class=\"front-more\"><h2>There is more to do below</h2><div \
         class=\"resume-place\"{}></div><ul class=\"tiles\">{}</ul>{}</div>",
        FRONT.title,
        FRONT.summary,
        buttons(BUTTONS),
        context.island(Island::Resume { offers_tour: false }),
        doors.map(|(path, title, about)| card("", &format!("{base}{path}"), title, about, "")).concat(),
        footer(base),
    )
}
