//! Who may do what: a chain from the credential through the identity and its bindings to their roles.

use super::Shot;
use super::canvas::{Canvas, Card, GAP, LINE, PADDING, Style, Tone, left_of, right_of};
use super::fold::Fold;
use super::named::Named;
use crate::layout::Rect;
use crate::panel::briefs;
use lesson::scene::Refusal;
use page::words::count;
use protocol::mechanisms::{Access, Binding, Credential, Facts, Permission};
use std::collections::BTreeSet;

const BINDINGS_MAX: usize = 5;
/// A role with more rules only says what it allows of the requests.
const RULES_MAX: usize = 3;
/// On a phone, the bindings hang below the identity, indented by this much.
const INDENT: f32 = 24.0;

/// What gives the parts of a chain their meaning.
struct Context<'a> {
    /// The requests that the identity should be refused, and whether those are all of them.
    unwanted: Vec<&'a Permission>,
    is_intruder: bool,
    /// Its bindings when the drawing opened.
    earlier: &'a [Binding],
    /// The pod that has the credential.
    holder: Option<Named>,
}

impl<'a> Context<'a> {
    fn of(access: &Access, shot: Shot<'a>) -> Self {
        let name = match &access.credential {
            Some(Credential::Workload(name)) => Some(name),
            _ => access.identity.as_ref().map(|identity| &identity.name),
        };
        let mut unwanted = Vec::new();
        for refusal in &shot.emphasis.refusals {
            if let Refusal::Request { request, by } = refusal
                && (by.is_none() || by.as_ref() == name)
            {
                unwanted.push(request);
            }
        }

        let is_intruder =
            !unwanted.is_empty() && access.verdicts.iter().all(|(request, _)| unwanted.contains(&request));
        let first = match shot.film.first() {
            Some(Facts::Access(all)) => {
                all.iter().find(|it| it.identity == access.identity && it.groups == access.groups)
            }
            _ => None,
        };
        let namespace = access.identity.as_ref().map(|identity| identity.namespace.as_str());
        let holder = match &access.credential {
            Some(Credential::Workload(name)) => shot.workload(namespace, name),
            Some(Credential::BoundToken { pod, .. }) => Some(shot.pod(pod)),
            _ => None,
        };
        Self { unwanted, is_intruder, holder, earlier: first.map_or(&[], |first| &first.bindings) }
    }
}

pub(super) fn draw(canvas: &mut Canvas, all: &[Access], shot: Shot) {
    let (all, more) = canvas.fold.split(all);
    for (index, access) in all.iter().enumerate() {
        if index > 0 {
            canvas.bottom += 2.0 * GAP;
        }
        let who = match (&access.credential, &access.identity) {
            (Some(Credential::Workload(name)), _) => format!("the pods of {name}"),
            (Some(Credential::Certificate(_)), _) => "the holder of this certificate".to_owned(),
            (Some(_), _) => "the holder of this token".to_owned(),
            (None, Some(identity)) => identity.name.clone(),
            (None, None) => "this caller".to_owned(),
        };

        if !canvas.fold.is_brief {
            canvas.paragraph(Style::Title, &format!("What may {who} do?"));
        }
        let context = Context::of(access, shot);
        // A lesson's pane is low, and a chain without a credential is short enough for any.
        let is_wide = canvas.is_wide() || !shot.is_scene && access.credential.is_none();
        chain(canvas, access, &context, is_wide);
        verdicts(canvas, access, &context, shot.is_scene);
    }
    canvas.omit(&[(more, "other caller")]);
}

fn chain(canvas: &mut Canvas, access: &Access, context: &Context, is_wide: bool) {
    let fold = canvas.fold;
    let top = canvas.bottom + if fold.is_brief { 0.0 } else { PADDING };
    let credential = access.credential.as_ref().map(|it| credential_card(it, access, context).dense(fold.is_tight));
    let (columns, space) = match (is_wide, &credential) {
        (true, Some(_)) => (4.0, 36.0),
        (true, None) => (3.0, if canvas.is_wide() { 56.0 } else { 18.0 }),
        (false, _) => (2.0, 22.0),
    };
    let width = (canvas.width + space) / columns - space;
    let link_width = if is_wide { width } else { width - INDENT / 2.0 };

    let (identity, links) = (identity_card(access).dense(fold.is_tight), links(access, context, fold));
    let link_height =
        |(binding, role): &Link| role.iter().chain([binding]).map(|it| it.height(link_width)).fold(0.0, f32::max);
    let least = if is_wide { link_height(&links[0]) } else { 0.0 };
    let height = credential.iter().chain([&identity]).map(|card| card.height(width)).fold(least, f32::max);

    let mut own = Rect::new(0.0, top, width, height);
    if let Some(card) = &credential {
        let first = own;
        own.x += width + space;
        canvas.card(card, first);
        canvas.arrow(card.tone, right_of(first), left_of(own));
        if !access.is_authenticated {
            canvas.barrier(card.tone, (first.right() + space / 2.0, first.center().1));
        }
    }
    canvas.card(&identity, own);
    match access.identity.as_ref().map(|identity| (identity.kind.as_str(), &identity.name)) {
        Some(("User", name)) => canvas.brief_button(briefs::user(name, &access.groups), own),
        Some(("Group", name)) => canvas.brief_button(briefs::group(name), own),
        _ => {}
    }

    let (x, mut y) = if is_wide { (own.right() + space, top) } else { (INDENT, own.bottom() + 2.0 * GAP) };
    for link @ (binding, role) in &links {
        let area = Rect::new(x, y, link_width, if y == top { height } else { link_height(link) });
        canvas.card(binding, area);
        match (binding.tone, is_wide) {
            (Tone::Idle, _) => {}
            (tone, true) => canvas.arrow(tone, right_of(own), left_of(area)),
            (tone, false) => {
                let (middle, below) = (own.center().0, own.bottom() + GAP);
                let way = [(middle, own.bottom()), (middle, below), (4.0, below), (4.0, area.center().1)];
                canvas.arrow_along(tone, &way, left_of(area));
            }
        }

        if let Some(role) = role {
            let next = Rect { x: area.right() + space, ..area };
            canvas.card(role, next);
            canvas.arrow(role.tone, right_of(area), left_of(next));
        }
        y = area.bottom() + if fold.is_tight { GAP / 2.0 } else { GAP };
    }
}

fn credential_card(credential: &Credential, access: &Access, context: &Context) -> Card {
    let is_valid = access.is_authenticated;
    let is_harmless = context.is_intruder && is_valid && access.verdicts.iter().all(|(_, is_allowed)| !is_allowed);
    let card = Card::new(if is_harmless { Tone::Plain } else { Tone::of(is_valid != context.is_intruder) });
    let validity = match (credential, is_valid) {
        (Credential::Certificate(_), true) if context.is_intruder => "valid until it expires: it cannot be revoked",
        (Credential::BoundToken { exists: true, .. }, true) => "valid until it expires, or this pod is deleted",
        (Credential::BoundToken { exists: false, .. }, false) => "not valid, because this pod was deleted",
        (_, true) => "valid",
        (_, false) => "not valid",
    };

    let card = match credential {
        Credential::Certificate(subject) => card.soft("Certificate").name(subject).says(validity),
        Credential::Token => card.name("Token").says(validity),
        Credential::BoundToken { pod, .. } => card.soft("Token of the pod").name(pod).says(validity),
        Credential::Workload(name) => Card::new(Tone::Plain).soft("The pods of").name(name).soft("run as"),
    };
    card.about(context.holder.clone())
}

fn identity_card(access: &Access) -> Card {
    let card = Card::new(if access.is_authenticated { Tone::Plain } else { Tone::Idle });
    let Some(identity) = &access.identity else { return card.name("Unknown") };

    // Users and groups are not objects.
    let card = card.about((identity.kind == "ServiceAccount").then(|| Named::of(identity)));
    card.soft(&identity.kind).name(&identity.name).soft(match (&access.groups[..], &access.credential) {
        _ if identity.kind == "Group" => String::new(),
        ([], Some(Credential::Certificate(_))) => "no group (field O)".to_owned(),
        ([], _) => String::new(),
        (groups, _) => format!("in the group {}", groups.join(" and ")),
    })
}

/// The cards of a binding and of its role.
type Link = (Card, Option<Card>);

/// There is at least one.
fn links(access: &Access, context: &Context, fold: Fold) -> Vec<Link> {
    let mut links = Vec::new();
    if !access.bindings.iter().any(|binding| binding.applies) {
        let tone = if access.is_authenticated { Tone::of(context.is_intruder) } else { Tone::Idle };
        let mut card = Card::new(tone).name("No binding").says("names this identity");
        if let Some(Binding { binding, .. }) = context.earlier.iter().find(|binding| binding.applies) {
            card = card.soft(format!("before: {} {}", binding.kind, binding.name));
        }
        links.push((card, None));
    }

    let most = BINDINGS_MAX.min(fold.most);
    let mut bindings: Vec<&Binding> = access.bindings.iter().collect();
    if bindings.len() > most {
        bindings.sort_by_key(|binding| std::cmp::Reverse(binding.grants.len()));
    }
    for binding in bindings.iter().take(most) {
        let (card, role) = link(binding, access.is_authenticated, context);
        links.push((card.dense(fold.is_tight), role.map(|role| role.dense(fold.is_tight))));
    }
    if let more @ 1.. = bindings.len().saturating_sub(most) {
        links.push((Card::new(Tone::Plain).soft(format!("and {more} more")), None));
    }
    links
}

fn link(binding: &Binding, is_authenticated: bool, context: &Context) -> Link {
    let tone = match (binding.applies && is_authenticated, binding.grants.is_empty()) {
        (false, _) => Tone::Idle,
        (true, true) => Tone::Plain,
        (true, false) => Tone::of(!binding.grants.iter().any(|request| context.unwanted.contains(&request))),
    };
    let scope = match binding.binding.namespace.as_str() {
        "" => "in all namespaces".to_owned(),
        namespace => format!("in namespace {namespace}"),
    };
    let mut card = Card::new(tone)
        .about(Named::of(&binding.binding))
        .soft(&binding.binding.kind)
        .name(&binding.binding.name)
        .says(scope);
    if !binding.applies || binding.subjects.iter().any(|subject| subject.kind == "Group") {
        let subjects: Vec<String> = binding.subjects.iter().map(|it| format!("{} {}", it.kind, it.name)).collect();
        card = card.says(format!("for {}", if subjects.is_empty() { "nobody".into() } else { subjects.join(", ") }));
    }

    let allows: Vec<String> = match &binding.rules {
        None => vec!["does not exist".to_owned()],
        Some(rules) if rules.len() <= RULES_MAX => {
            rules.iter().map(|(verbs, resources)| format!("{} {}", verbs.join(", "), resources.join(", "))).collect()
        }
        Some(rules) if binding.grants.is_empty() => vec![count(rules.len() as u32, "rule")],
        Some(_) => {
            // Where they apply is up to the binding.
            let granted: BTreeSet<String> =
                binding.grants.iter().map(|it| format!("{} {}, ", it.verb, it.resource)).collect();
            vec![String::from_iter(granted) + "and more"]
        }
    };
    let role = Card::new(if binding.rules.is_some() { tone } else { Tone::Bad }).about(Named::of(&binding.role));
    (card, Some(allows.into_iter().fold(role.soft(&binding.role.kind).name(&binding.role.name), Card::says)))
}

fn words(Permission { verb, resource, namespace }: &Permission) -> String {
    let place = namespace.as_ref().map(|namespace| format!(" in {namespace}")).unwrap_or_default();
    format!("{verb} {resource}{place}")
}

fn verdicts(canvas: &mut Canvas, access: &Access, context: &Context, is_scene: bool) {
    let (mut x, mut y) = (0.0, canvas.bottom + GAP);
    for (request, is_allowed) in &access.verdicts {
        let answer = match (is_allowed, access.is_authenticated) {
            (true, _) => "allowed",
            (false, true) => "403 Forbidden",
            (false, false) => "401 Unauthorized",
        };
        let is_unwanted = context.unwanted.contains(&request);
        let remark = match (is_unwanted, is_allowed) {
            (true, true) => ", but should not be",
            (true, false) => ", as intended",
            (false, _) => "",
        };

        let text = format!("{}: {answer}{remark}", words(request));
        let width = (Style::Name.width(&text) + 2.0 * PADDING).min(canvas.width);
        if x + width > canvas.width {
            (x, y) = (0.0, canvas.bottom + GAP / 2.0);
        }

        let tone = if is_scene || *is_allowed { Tone::of(*is_allowed != is_unwanted) } else { Tone::Rule };
        let card = Card::new(tone).says(text);
        let mut area = card.at((x, y), width);
        if canvas.fold.is_tight {
            area.h -= GAP;
        }
        canvas.rect("band", card.tone, area, if canvas.fold.is_tight { LINE / 2.0 } else { 14.0 });
        canvas.write(&card, area);
        x += width + GAP / 2.0;
    }
}
