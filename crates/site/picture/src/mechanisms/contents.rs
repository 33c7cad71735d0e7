//! What a pod contains: its containers, its own volumes inside its outline, and what outlives it outside.

use super::Shot;
use super::canvas::{Canvas, Card, GAP, PADDING, Style, Tone, left_of, right_of};
use super::fold::Fold;
use super::named::Named;
use super::stages::{self, Stage};
use crate::labels::cut;
use crate::layout::Rect;
use crate::panel::briefs;
use protocol::mechanisms::{Container, ContainerRole, Contents, Facts, RunState, Source, Supply};

/// The most letters of a command, and of the names of variables.
const COMMAND_MAX: usize = 40;

pub(super) fn draw(canvas: &mut Canvas, pod: &Contents, shot: Shot) {
    let fold = canvas.fold;
    let (shown_containers, more_containers) = fold.split(&pod.containers);
    let (shown_supplies, more_supplies) = fold.split(&pod.supplies);

    canvas.width = canvas.width.min(if pod.supplies.is_empty() { 480.0 } else { 720.0 });
    let width = match (pod.supplies.is_empty(), canvas.is_wide()) {
        (true, _) => canvas.width,
        (false, true) => canvas.width * 0.45,
        (false, false) => canvas.width / 2.0 - 2.0,
    };

    // The stages stay after a repair, and do not flash up whenever a healthy pod is replaced.
    let has_stages = !fold.is_brief
        && matches!(shot.film.first(), Some(Facts::Contents(first)) if Stage::of(first) != Stage::Through);
    if has_stages {
        stages::draw(canvas, pod);
    }

    let top = canvas.bottom;
    let address =
        if pod.address.is_empty() { "no address yet".into() } else { format!("one address: {}", pod.address) };
    let cause = pod.cause.as_ref().filter(|_| !has_stages).map_or("", |cause| &cause.words);
    let object = shot.pod(&pod.pod);
    let title = Card::new(Tone::Busy).name(format!("Pod {}", pod.pod)).about(object.clone());
    let title = if fold.is_brief { title } else { title.soft(address) }.says(cause).dense(fold.is_tight);
    let head = title.at((0.0, top), width);
    canvas.write(&title, head);

    let places =
        containers(canvas, pod, shown_containers, Rect::new(PADDING, head.bottom(), width - 2.0 * PADDING, 0.0));
    // A container has no panel of its own.
    for (_, area) in &places {
        canvas.button(&object.subject, *area);
    }
    let mut outline = vec![Rect { h: canvas.bottom + PADDING - top, ..head }];

    let (own, outside): (Vec<&Supply>, _) =
        shown_supplies.iter().partition(|it| matches!(it.source, Source::Own { .. }));
    let mut column = Rect::new(canvas.width - width + PADDING, head.bottom(), width - 2.0 * PADDING, 0.0);
    if !own.is_empty() {
        let bottom = supplies(canvas, &object, &own, &places, column);
        let bottom = if outside.is_empty() { bottom.max(outline[0].bottom()) } else { bottom };
        outline.push(Rect::new(0.0, top, canvas.width, bottom - top));
        column.y = bottom + GAP;
    }
    supplies(canvas, &object, &outside, &places, column);
    canvas.zone(&outline);
    canvas.omit(&[(more_containers, "container"), (more_supplies, "data source")]);
}

/// Returns the box of each container by its name.
fn containers<'a>(
    canvas: &mut Canvas,
    pod: &Contents,
    shown: &'a [Container],
    mut column: Rect,
) -> Vec<(&'a str, Rect)> {
    // Who sees whose processes only matters for debugging.
    let has_fences = pod.shares_processes || pod.containers.iter().any(|it| it.role == ContainerRole::Ephemeral);
    let inset = if has_fences { PADDING } else { 0.0 };
    let mut places = Vec::new();

    for group in process_groups(pod, shown) {
        let mut cards = Vec::new();
        let mut y = column.y + inset;
        for container in &group {
            let card = container_card(container, canvas.fold);
            let area = card.at((column.x + inset, y), column.w - 2.0 * inset);
            y = area.bottom() + PADDING;
            places.push((container.name.as_str(), area));
            cards.push((card, area));
        }

        if has_fences {
            let words = if group.len() > 1 { "they see each other's processes" } else { "sees only its own processes" };
            let label = Card::new(Tone::Rule).says(words);
            let below = label.at((column.x, y - PADDING), column.w);
            canvas.rect("fence", Tone::Rule, Rect { h: below.bottom() - column.y, ..column }, 14.0);
            canvas.write(&label, below);
            y = below.bottom() + PADDING;
        }
        for (card, area) in cards {
            canvas.card(&card, area);
        }
        column.y = y;
    }
    places
}

fn process_groups<'a>(pod: &Contents, shown: &'a [Container]) -> Vec<Vec<&'a Container>> {
    let mut groups: Vec<Vec<&Container>> = Vec::new();
    for container in shown {
        match groups.iter_mut().find(|it| pod.shares_processes || container.target.as_ref() == Some(&it[0].name)) {
            Some(group) => group.push(container),
            None => groups.push(vec![container]),
        }
    }
    groups
}

fn container_card(container: &Container, fold: Fold) -> Card {
    let role = role_name(container.role);
    let (tone, state) = state_words(&container.state);
    let card = Card::new(tone).name(format!("{role} {}", container.name)).dense(fold.is_tight);
    if fold.is_brief {
        return card.says(state);
    }

    let mut program = format!("image {}", container.image);
    if !container.command.is_empty() {
        program += &format!(", runs {}", cut(&container.command.join(" "), COMMAND_MAX));
    }
    let mut settings = Vec::new();
    if !container.variables.is_empty() {
        settings.push(format!("env: {}", cut(&container.variables.join(", "), COMMAND_MAX)));
    }
    if container.forbids_root {
        settings.push("runAsNonRoot".to_owned());
    }
    settings.extend(container.user.map(|user| format!("runAsUser: {user}")));
    settings.extend(container.target.as_ref().map(|target| format!("target: {target}")));

    card.soft(program).with(Style::Toned(Tone::Rule), settings.join(", ")).says(state)
}

/// Returns where they end.
fn supplies(canvas: &mut Canvas, pod: &Named, all: &[&Supply], containers: &[(&str, Rect)], mut column: Rect) -> f32 {
    for supply in all {
        let mut card = source_card(&supply.source).dense(canvas.fold.is_tight);
        for (name, path) in supply.users.iter().filter(|_| !canvas.fold.is_brief) {
            let how =
                path.as_ref().map_or("variables, read at the start".to_owned(), |path| format!("mounted at {path}"));
            card = card.soft(if containers.len() > 1 { format!("{name}: {how}") } else { how });
        }

        let area = card.at((column.x, column.y), column.w);
        canvas.card(&card, area);
        if let Some(brief) = briefs::volume(supply, &pod.subject) {
            canvas.brief_button(brief, area);
        }
        for (_, user) in containers.iter().filter(|(name, _)| supply.users.iter().any(|(user, _)| user == name)) {
            canvas.arrow(card.tone, right_of(*user), left_of(area));
        }
        column.y = area.bottom() + PADDING;
    }
    column.y
}

fn source_card(source: &Source) -> Card {
    let plain = |kind: &str, name: &str| Card::new(Tone::Plain).name(format!("{kind} {name}"));
    let rule = Style::Toned(Tone::Rule);

    match source {
        Source::Own { name, kind } => plain(kind, name).with(rule, "is deleted with the pod"),
        Source::Outside { name, kind } => plain(kind, name).with(rule, "outlives the pod"),
        Source::Object { object, exists: false, .. } => Card::new(Tone::Bad)
            .name(format!("{} {}", object.kind, object.name))
            .says("does not exist")
            .about(Named::of(object)),
        Source::Object { object, data, .. } => {
            let entries: Vec<String> = data.iter().map(|(key, value)| format!("{key}={value}")).collect();
            let words = if entries.is_empty() { "outlives the pod".to_owned() } else { entries.join(", ") };
            plain(&object.kind, &object.name).with(rule, words).about(Named::of(object))
        }
    }
}

pub(super) fn role_name(role: ContainerRole) -> &'static str {
    match role {
        ContainerRole::Init => "Init container",
        ContainerRole::Sidecar => "Sidecar",
        ContainerRole::Main => "Container",
        ContainerRole::Ephemeral => "Ephemeral container",
    }
}

pub(super) fn state_words(state: &RunState) -> (Tone, String) {
    match state {
        RunState::Running => (Tone::Good, "running".to_owned()),
        RunState::Exited(0) => (Tone::Idle, "done".to_owned()),
        RunState::Exited(code) => (Tone::Bad, format!("exited with code {code}")),
        RunState::Waiting(reason) if reason.is_empty() => (Tone::Idle, "not started yet".to_owned()),
        RunState::Waiting(reason) => (Tone::Bad, reason.clone()),
    }
}
