//! A lab that comes from the address of an embedded page. Such a page stores nothing (`src/base/storage.rs`), so the lab
//! cannot reach the visitor's sessions or progress. Its text is escaped like that of any other lab.

use super::{folder, message, source, steps::Steps, with};
use crate::base::{component::named, dom, lazy::LazyView, route::FOREIGN, router::Router};
use crate::link::{
    store::{Entry, Origin},
    world_link::AuthorFacet,
};
use crate::pages::notes::Page;
use leptos::prelude::*;
use lesson::html::{Context, escape};
use lesson::{Glossary, Lab, Note, exam::Values, lab_page::Frame};
use protocol::LabSetup;
use std::sync::Arc;
use tutorial::scenario::{Format, Scenario};
use wasm_split_helpers::wasm_split;

#[derive(Clone)]
enum Foreign {
    Task(Arc<Lab>),
    Steps(Arc<Scenario>),
    Note(Arc<Note>),
}

async fn read(router: Router, fragment: &str) -> Result<Foreign, String> {
    let text = source::from_fragment(fragment)?;
    match Format::of(&text) {
        Format::Page if source::is_note(&text) => {
            let note = source::read_note(&text).map_err(|error| format!("Line {}: {}", error.line, error.what))?;
            Ok(Foreign::Note(Arc::new(note)))
        }
        Format::Page => {
            source::read(&text).map(Arc::new).map(Foreign::Task).map_err(|it| format!("Line {}: {}", it.line, it.what))
        }
        format => folder::open(router, &text).await.map(Arc::new).map(Foreign::Steps).map_err(|it| match format {
            Format::Killercoda => it.to_string(),
            _ => format!("Line {}: {}", it.line, it.what),
        }),
    }
}

#[wasm_split(author, fallible)]
pub fn lazy_foreign_lab() -> LazyView {
    Ok(ViewFn::from(ForeignLab))
}

#[component]
fn ForeignLab() -> impl IntoView {
    let router: Router = expect_context();
    let world = AuthorFacet::from_context();
    // `None` until the glossary has been fetched.
    let glossary = RwSignal::new(None::<Glossary>);
    wasm_bindgen_futures::spawn_local(async move { glossary.set(Some(source::glossary(router).await)) });
    let lab = RwSignal::new(None::<Result<Foreign, String>>);
    // The editor changes the address for each new text. So do links to headings, and the way back from a note.
    let asked = Memo::new(move |_| {
        let fragment = router.fragment.get();
        source::split(&fragment).map_or_else(|| router.carried.get_untracked(), |(lab, _)| lab.to_owned())
    });
    Effect::new(move |_| {
        let fragment = asked.get();
        wasm_bindgen_futures::spawn_local(async move {
            let read = read(router, &fragment).await;
            match &read {
                Ok(lab) => start(router, world, lab, fragment),
                Err(reason) => complain(reason),
            }
            lab.set(Some(read));
        });
    });
    // The layout around the lab depends on it.
    let body = || dom::document().and_then(|page| page.body());
    Effect::new(move |_| {
        let state = lab.with(|lab| match lab {
            Some(Err(_)) => "refused",
            Some(Ok(Foreign::Steps(scenario))) if scenario.format == Format::Killercoda => "steps folder",
            Some(Ok(Foreign::Steps(_))) => "steps",
            _ => "",
        });
        body().inspect(|body| dom::set(body, "data-foreign", state));
    });
    on_cleanup(move || drop(body().map(|body| body.remove_attribute("data-foreign"))));
    let page = move || match lab.get()? {
        Ok(Foreign::Steps(scenario)) => Some(view! { <Steps scenario /> }.into_any()),
        Ok(Foreign::Task(lab)) => {
            let base = router.asset("");
            let html = page(&Context::new(&base, &glossary.get()?), &lab);
            Some(view! { <Page html /> }.into_any())
        }
        Ok(Foreign::Note(note)) => {
            let html = note_page(&Context::new(&router.asset(""), &glossary.get()?), &note);
            Some(view! { <Page html /> }.into_any())
        }
        Err(reason) => Some(
            view! {
                <div class="note lab-refused">
                    <h1>"This lab cannot start"</h1>
                    <p class="summary" role="alert">{format!("{reason}.")}</p>
                </div>
            }
            .into_any(),
        ),
    };
    // Only a page of this site, which is the editor, can be seen from inside its frame.
    let frame = dom::window().and_then(|window| window.frame_element().ok()?);
    let is_preview = frame.is_some_and(|frame| matches!(frame.closest("main.write"), Ok(Some(_))));
    view! {
        <p class="foreign-mark" role="note" hidden=is_preview>
            <span><strong>"This lab is not part of Kubarium."</strong>" It cannot reach your clusters or your progress."</span>
            <a href=move || router.asset(&format!("write.html#{}", asked.get())) target="_blank" rel="noopener">"Edit a copy"</a>
        </p>
        <p class="late" role="status" hidden=move || lab.with(Option::is_some)>"Loading the files of this lab…"</p>
        {page}
    }
}

/// Starts the world of a lab, unless it is already running.
fn start(router: Router, world: AuthorFacet, lab: &Foreign, fragment: String) {
    let is_first = router.carried.with_untracked(String::is_empty);
    if router.carried.get_untracked() != fragment {
        // The check may have changed.
        world.last_verdict.set(None);
    }
    router.carried.set(fragment);
    if is_first && let Some((_, session)) = source::split(&router.fragment.get_untracked()) {
        world.open_link(session);
    }
    let (title, new): (_, Option<LabSetup>) = match lab {
        Foreign::Task(lab) => {
            world.highlighted.set(lab.focus.iter().map(|id| named(id)).collect());
            let with = |values: Values| values.fill_setup(lab.lab_setup.clone());
            let is_new =
                world.session().lab.is_none_or(|open| open != with(Values::of_session(&lab.placeholders, &open)));
            (&lab.title, is_new.then(|| with(Values::of_lab(&lab.placeholders, Some(dom::random_seed())))))
        }
        Foreign::Note(note) => (&note.title, note.setup.clone().filter(|_| world.session().lab != note.setup)),
        Foreign::Steps(lab) => (&lab.title, lab.world.clone().filter(|_| world.session().lab != lab.world)),
    };
    if let Some(setup) = new {
        world.start_lab(setup, Entry::new(format!("lab/{FOREIGN}"), title.clone(), Origin::Lab));
    }
    if is_first {
        world.wake();
    }
    if let Some(page) = dom::document() {
        page.set_title(&format!("{title} (not part of Kubarium)"));
    }
}

/// Tells the outer page why its lab does not start.
fn complain(reason: &str) {
    if let Some(parent) = dom::window().and_then(|window| window.parent().ok().flatten()) {
        let refusal = with(with(message("type", "kubarium-refused"), "version", 1), "message", reason);
        // This only fails if the target is not a valid origin.
        let _ = parent.post_message(&refusal, "*");
    }
}

/// Renders a lab for [`Page`], without the parts that place it among the site's own labs.
fn page(context: &Context<'_>, lab: &Lab) -> String {
    let minutes = (lab.minutes > 0).then(|| format!("{} minutes", lab.minutes));
    let facts: Vec<String> = minutes.into_iter().chain((!lab.level.is_empty()).then(|| lab.level.clone())).collect();
    let head = format!(
        "<header><h1>{}</h1><p class=\"summary\">{}</p></header><p class=\"lab-facts\">{}</p>",
        escape(&lab.title),
        escape(&lab.summary),
        escape(&facts.join(" · ")),
    );
    lab.to_page(page_context(context), &Frame { head, ..Frame::default() })
}

fn note_page(context: &Context<'_>, note: &Note) -> String {
    let context = page_context(context);
    let html = format!(
        "<header><h1>{}</h1><p class=\"summary\">{}</p></header>{}",
        escape(&note.title),
        escape(&note.summary),
        lesson::html::body(&context, note)
    );
    context.finish(html, note.data())
}

/// Another site in this tab would replace the cluster, which is not stored.
fn page_context<'a>(context: &Context<'a>) -> Context<'a> {
    context.for_page().with_new_tabs()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pages::author::draft::EXAMPLE;

    #[test]
    fn markup_in_any_part_of_a_lab_stays_text() {
        let text = EXAMPLE.replace("shop", "<img src=x>\"<p data-island=0>").replace("term:pod", "https://a.example");
        let html = page(&Context::new("/", &Glossary::default()), &source::read(&text).unwrap());
        assert!(!html.contains("<img") && html.contains("&lt;img src=x&gt;&quot;"), "{html}");
        assert!(!html.contains("<p data-island"), "{html}");
        assert!(html.contains("<a target=\"_blank\" href=\"https://a.example\" rel=\"noopener\">"), "{html}");
    }
}
