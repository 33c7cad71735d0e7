//! The settings above the pods. A value that has changed since the drawing opened stands out.

use crate::labels::{STRONG, fit};
use crate::layout::Rect;
use crate::mechanisms::canvas::{Canvas, GAP, LINE, Style, Tone};
use page::words::count;
use protocol::mechanisms::{Lives, ProbeAction, Setting};

/// The height of a value's chip, and the space beside its words.
const CHIP: f32 = LINE + 4.0;
const INSET: f32 = 5.0;

/// What some values belong to, and those values.
type Entry = (String, Vec<String>);

pub fn draw(canvas: &mut Canvas, lives: &Lives, first: &Lives, wanted: Option<&[String]>) {
    let [before, now] = [first, lives].map(|moment| {
        let mut entries = entries(moment, wanted);
        if is_frozen(first) || is_frozen(lives) {
            let state = if is_frozen(moment) { "does not update the rules" } else { "updates the rules again" };
            entries.push(("kube-proxy".into(), vec![state.into()]));
        }
        entries
    });

    // The row stays while there is no pod to read the settings from.
    if wanted.is_some_and(|names| !names.is_empty()) {
        canvas.bottom = CHIP;
    }

    let whole = canvas.width;
    let width = |words: &String| (Style::Name.width(words) + 2.0 * INSET).min(whole);
    let (mut x, mut y) = (0.0, 0.0);
    for (owner, values) in &now {
        if x > 0.0 && x + width(owner) + values.iter().map(|value| width(value) + INSET).sum::<f32>() > whole {
            (x, y) = (0.0, y + CHIP + 3.0);
        }
        canvas.text(Style::Name, (x, y + 2.0), &fit(owner, STRONG, whole));
        x += width(owner);

        for value in values {
            if x + width(value) > whole {
                (x, y) = (0.0, y + CHIP + 3.0);
            }
            let is_new = !before.iter().any(|(known, values)| known == owner && values.contains(value));
            chip(canvas, Rect::new(x, y, width(value), CHIP), value, is_new);
            x += width(value) + INSET;
        }
        x += GAP;
    }
}

fn chip(canvas: &mut Canvas, area: Rect, value: &str, is_new: bool) {
    let (shape, style) = if is_new { ("solid", Style::Inverse) } else { ("band", Style::Toned(Tone::Plain)) };
    canvas.rect(shape, Tone::Rule, area, 6.0);
    canvas.label(style, area, &[&fit(value, STRONG, area.w - INSET)]);
}

fn is_frozen(lives: &Lives) -> bool {
    lives.service.as_ref().is_some_and(|service| service.is_frozen)
}

/// What is wanted but not set has an entry too, because that can be the cause.
fn entries(lives: &Lives, wanted: Option<&[String]>) -> Vec<Entry> {
    let unset = |name: &str| (name.to_owned(), vec!["none".to_owned()]);
    let mut entries = Vec::new();

    if let Some(names) = wanted {
        for name in names {
            let found: Vec<Entry> = lives.settings.iter().filter(|it| is_called(it, name)).map(entry).collect();
            // A node only has a setting while it is cordoned, but it exists all the time.
            if found.is_empty() && name != "Node" && !lives.pods.is_empty() {
                entries.push(unset(name));
            }
            entries.extend(found);
        }
    } else {
        let has_probe = lives.settings.iter().any(|setting| matches!(setting, Setting::Probe { .. }));
        if lives.service.is_some() && !lives.pods.is_empty() && !has_probe {
            entries.push(unset("Probes"));
        }
        entries.extend(lives.settings.iter().map(entry));
    }

    let join = |alike: &[Entry]| (alike[0].0.clone(), alike.iter().flat_map(|(_, values)| values.clone()).collect());
    entries.chunk_by(|one, next| one.0 == next.0).map(join).collect()
}

fn is_called(setting: &Setting, word: &str) -> bool {
    match setting {
        Setting::Field { object, name, .. } => name == word || object.kind == word,
        _ => entry(setting).0 == word,
    }
}

fn entry(setting: &Setting) -> Entry {
    match setting {
        Setting::Probe { kind, action, period, failures } => {
            let mut values = vec![action_words(action), format!("every {period} s")];
            if kind != "Readiness" {
                values.push(format!("restart after {}", count(*failures as u32, "failure")));
            }
            (format!("{}Probe", kind.to_lowercase()), values)
        }
        Setting::PreStop(Some(seconds)) => ("preStop".into(), vec![format!("waits {seconds} s")]),
        Setting::PreStop(None) => ("preStop".into(), vec!["runs a hook".into()]),
        Setting::Field { object, name, value } => {
            (format!("{} {}", object.kind, object.name), vec![format!("{name}: {value}")])
        }
    }
}

fn action_words(action: &ProbeAction) -> String {
    match action {
        ProbeAction::Http(path) => format!("GET {path}"),
        ProbeAction::Tcp => "opens a connection".into(),
        ProbeAction::Grpc => "a gRPC call".into(),
        ProbeAction::Exec => "a command".into(),
    }
}
