//! The text and the buttons of `/etcd`, which is laid out like the front page.

use lesson::site::{CHEAT_SHEETS, ETCD};

use super::front::{Buttons, buttons, hint, starters};
use super::{CONTROLS, card, footer};

const BUTTONS: Buttons = [
    ("write", "Write a key", "When is it safe?", "M3 17l1-4L14 3l3 3L7 16zM12 5l3 3"),
    ("leader", "Kill the leader", "Who takes over?", "M4 16 2 6l5 4 3-6 3 6 5-4-2 10z"),
    ("split", "Split the network", "Can two members lead?", "M1 10h4m10 0h4M12 2 8 9l4 2-4 7"),
    ("restore", "Lose the majority", "How do you restore it?", "M4.5 12a6 6 0 1 0 1-6.5L4 7M4 3v4h4"),
];

/// Only shown for releases whose etcdctl needs it.
const API_VARIABLE: &str = "<span class=\"api-variable\">ETCDCTL_API=3 </span>";

/// The links between the pages behind the door etcdctl, for the one with the path `current`.
pub fn door_pages(base: &str, current: &str) -> String {
    let [sheet, _] = CHEAT_SHEETS;
    let pages = [(ETCD.path, "Playground"), ("drills#etcdctl", "Drills"), (sheet.path, "Cheat sheet")];
    let links = pages.map(|(path, label)| {
        let state = if path == current { " aria-current=\"page\"" } else { "" };
        format!("<a href=\"{base}{path}\"{state}>{label}</a>")
    });
    format!("<nav class=\"door-pages\" aria-label=\"etcdctl\">{}</nav>", links.concat())
}

pub fn page(base: &str) -> String {
    let [sheet, _] = CHEAT_SHEETS;
    let doors = [
        ("tracks/etcd", "Learn etcd step by step", "Notes and labs, from Raft and backups to leases and TLS."),
        ("drills#etcdctl", "Do the etcdctl drills", "See each everyday command once, then type it from memory."),
        (sheet.path, sheet.title, "The commands with their output, to look up or to print."),
    ];
    let doors = doors.map(|(path, title, about)| card("", &format!("{base}{path}"), title, about, "")).concat();
    let hint = hint(
        &format!(
            "<p class=\"eyebrow\">New to etcd?</p><h2>Several members, one store</h2><p>etcd copies each write to its \
             members. A write counts once most of them have it.</p>\
             <p class=\"etcd-links\"><a class=\"button primary small\" href=\"{base}tracks/etcd\">Start the etcd track</a> \
             <a href=\"{base}{sheet}#releases\">How do the releases differ?</a></p>",
            sheet = sheet.path,
        ),
        "This page has its own etcd. Click a member or link to break it.",
    );
    let starters = starters([
        (&format!("{API_VARIABLE}etcdctl put color blue"), "stores a key"),
        (&format!("{API_VARIABLE}etcdctl get color"), "reads it"),
        (&format!("{API_VARIABLE}etcdctl member list"), "names the members"),
    ]);

    format!(
        "<div class=\"front-head\"><h1>{title}</h1>{pages}</div>{hint}<div class=\"front-buttons\" data-one-stop role=\"group\" \
         aria-label=\"Stories\">{buttons}</div>{starters}{CONTROLS}<div class=\"front-more\"><h2>Go on with \
         etcd</h2><ul class=\"tiles\">{doors}</ul>{footer}</div>",
        title = ETCD.title,
        pages = door_pages(base, ETCD.path),
        buttons = buttons(BUTTONS),
        footer = footer(base),
    )
}
