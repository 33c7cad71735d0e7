//! The text and the buttons of `/etcd`, which is laid out like the front page.

use lesson::data::Island;
use lesson::folder::Content;
use lesson::html::Context;
use lesson::site::{CHEAT_SHEETS, ETCD};
use page::track::etcd_way::{Card, Row};
use page::track::{Course, History};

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

/// The four exercises, as a first visitor sees them. `src/pages/learning/etcd_way.rs` draws them with progress.
fn way(base: &str, content: &Content) -> String {
    let course = Course { tracks: Vec::new(), syllabus: content.syllabus() };
    let Card { rows, button } = Card::new(&History::empty(&course), 0);
    let row = |Row { link, facts, is_current, .. }| {
        let state = if is_current { " aria-current=\"step\"" } else { "" };
        format!(
            "<li class=\"standing\"{state}><a href=\"{base}{}\">{}</a><span>{facts}</span></li>",
            link.address, link.title
        )
    };

    format!(
        "<div class=\"etcd-way\"><h2>{}</h2><a class=\"button primary\" href=\"{base}{}\">{}</a><ol>{}</ol></div>",
        Card::TITLE,
        button.address,
        button.title,
        String::from_iter(rows.into_iter().map(row)),
    )
}

pub fn page(context: &Context<'_>, content: &Content) -> String {
    let base = context.base;
    let [sheet, _] = CHEAT_SHEETS;
    let releases = format!("{}#releases", sheet.path);
    let doors = [
        ("tracks/etcd", "Learn etcd step by step", "Notes and labs, from your first key to being on call."),
        (sheet.path, sheet.title, "The commands with their output, to look up or to print."),
        (&releases, "How do the releases differ?", "What has changed from etcd 3.3 to 3.7, and how to type it today."),
    ];
    let doors = doors.map(|(path, title, about)| card("", &format!("{base}{path}"), title, about, "")).concat();
    let hint = hint(&way(base, content), "Or explore: click a member or a link to break it.");
    let starters = starters([
        (&format!("{API_VARIABLE}etcdctl put color blue"), "stores a key"),
        (&format!("{API_VARIABLE}etcdctl get color"), "reads it"),
        (&format!("{API_VARIABLE}etcdctl member list"), "names the members"),
    ]);

    format!(
        "<div class=\"front-head\"><h1>{title}</h1>{pages}</div>{hint}<div class=\"front-buttons\" data-one-stop role=\"toolbar\" \
         aria-label=\"Stories\">{buttons}</div>{starters}{CONTROLS}<div class=\"front-more\"{island}><h2>Go on with \
         etcd</h2><ul class=\"tiles\">{doors}</ul>{footer}</div>",
        island = context.island(Island::EtcdWay),
        title = ETCD.title,
        pages = door_pages(base, ETCD.path),
        buttons = buttons(BUTTONS),
        footer = footer(base),
    )
}
