//! The page `/write`: a lab's text beside the running lab, with its mistakes and its proof.
//!
//! The page has no world of its own. The lab runs in a frame, exactly as it later does in the author's page.

use super::draft::{Draft, EXAMPLE, Standing};
use super::editor::{Editor, go_to};
use super::proof::{self, Proof};
use super::{property, source, source::Written};
use crate::base::{
    dialog::opened_dialog,
    dom,
    lazy::LazyView,
    paint,
    route::{FOREIGN, FRAME},
    router::Router,
};
use crate::link::{
    catalog::{Catalog, Loaded},
    opening::{ACCEPT, Chosen},
    session::LINK_BYTES,
    theme::ThemeButton,
};
use crate::pages::header::Doors;
use crate::views::share::{CopyField, snippet};
use leptos::prelude::*;
use lesson::{Glossary, ParseError, proof::Claim};
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use wasm_split_helpers::wasm_split;
use web_sys::{Event, Window};

/// The pause in typing after which the frame shows the new text, in milliseconds.
const PAUSE: i32 = 700;
const PREVIEW: &str = "preview";
/// The most mistakes in the list; the editor marks all.
const LISTED: usize = 20;
/// The most other drafts that are offered at a time.
const OTHERS: usize = 3;

type Parsed = Memo<Result<Written, ParseError>>;

#[wasm_split(author, fallible)]
pub fn lazy_write() -> LazyView {
    Ok(ViewFn::from(Write))
}

#[component]
fn Write() -> impl IntoView {
    let router: Router = expect_context();
    let draft = Draft::restore();
    Effect::new(move |_| {
        if draft.open_link(&router.fragment.get()) {
            router.drop_fragment();
        }
    });
    let lab: Parsed = Memo::new(move |_| draft.text.with(|text| source::written(text)));
    let (catalog, glossary) = (Catalog::fetch(router), RwSignal::<Glossary>::default());
    spawn_local(async move { glossary.set(source::glossary(router).await) });
    let mistakes = Memo::new(move |_| {
        let index = if let Loaded::Here(index) = catalog.index.get() { Some(index) } else { None };
        lab.with(|lab| match lab {
            Ok(Written { task: None, .. }) => Vec::new(),
            Ok(Written { task: Some(lab), .. }) => {
                glossary.with(|glossary| source::warnings(lab, glossary, index.as_deref()))
            }
            Err(mistake) => vec![mistake.clone()],
        })
    });
    let marked = Memo::new(move |_| mistakes.with(|all| all.iter().map(|mistake| mistake.line).collect::<Vec<_>>()));
    let proof = RwSignal::new(None::<Proof>);
    // A proof only holds for what it has run.
    let proved = Memo::new(move |_| lab.with(|lab| lab.as_ref().ok()?.task.as_ref().map(proof::claims_of)));
    Effect::new(move |_| {
        proved.with(|_| ());
        proof.set(None);
    });
    let is_sharing = RwSignal::new(false);
    view! {
        <a class="skip-link" href="#lab-text">"Skip to the editor"</a>
        <header class="site-header" on:click=|_| tell_theme()>
            <Doors />
            <ThemeButton />
        </header>
        <Origin draft />
        <main class="write">
            <section class="write-text" aria-labelledby="write-title">
                <Tools draft lab proof is_sharing />
                <Editor draft marked />
                <div class="write-report" tabindex="0" role="group" aria-label="Mistakes and proof">
                    <div id="mistakes" role="status">{move || mistakes.with(|all| list(draft, all))}</div>
                    <div role="status" aria-label="Proof">{move || proof.get().map(|proof| claims(draft, &proof))}</div>
                    <Format />
                </div>
            </section>
            <Preview draft lab />
        </main>
        {move || is_sharing.get().then(|| view! { <Publish draft lab is_sharing /> })}
    }
}

/// Says if the text is not the author's stored draft.
#[component]
fn Origin(draft: Draft) -> impl IntoView {
    let then = move |act: fn(Draft)| {
        move |_| {
            act(draft);
            // The button disappears.
            dom::after(0, || go_to(1));
        }
    };
    let banner = move || {
        match draft.standing.get() {
        Standing::Stored => ().into_any(),
        Standing::Unstored => {
            view! { <p class="banner failed">"This browser cannot store your draft. Download it before you close the page."</p> }
                .into_any()
        }
        Standing::Foreign(origin) => view! {
            <div class="banner">
                <p>{format!("This text comes from {origin}. Your own draft is unchanged, and edits here are not stored.")}</p>
                <div class="actions">
                    <button type="button" class="button small" on:click=then(Draft::keep)>"Replace my draft with it"</button>
                    <button type="button" class="button small" on:click=then(Draft::go_back)>"Return to my draft"</button>
                </div>
            </div>
        }
        .into_any(),
    }
    };
    let imported = move || Some(draft.imported.get()).filter(|words| !words.is_empty());
    let refusal = move || Some(draft.refusal.get()).filter(|words| !words.is_empty());
    view! {
        <section aria-label="About this text" aria-live="polite">
            {move || refusal().map(|words| view! { <p class="banner failed">{words}</p> })}
            {move || imported().map(|words| view! { <p class="banner">{words}</p> })}
            {banner}
            {move || draft.others.get().into_iter().take(OTHERS).map(|text| other_draft(draft, text)).collect_view()}
        </section>
    }
}

/// Offers a draft from another tab or an import.
fn other_draft(draft: Draft, text: String) -> AnyView {
    let title = source::written(&text).map_or(String::new(), |lab| format!("“{}”, ", lab.title));
    let words = format!("You have another draft ({title}{} characters). Both are kept.", text.chars().count());
    let (text, is_asking) = (StoredValue::new(text), RwSignal::new(false));
    let with_text = move |act: fn(Draft, &str)| {
        act(draft, &text.get_value());
        dom::after(0, || go_to(1));
    };
    let delete = move |_| if is_asking.get_untracked() { with_text(Draft::delete) } else { is_asking.set(true) };
    view! {
        <div class="banner">
            <p>{words}</p>
            <div class="actions">
                <button type="button" class="button small" on:click=move |_| with_text(Draft::turn_to)>"Open the other draft"</button>
                <button type="button" class="button small" on:click=delete>
                    {move || if is_asking.get() { "Yes, delete it" } else { "Delete the other draft" }}
                </button>
            </div>
        </div>
    }
    .into_any()
}

/// The name under which a lab is downloaded.
fn file_name(lab: Parsed) -> String {
    let slug = lab.with_untracked(|lab| lab.as_ref().map(|lab| lesson::slugify(&lab.title)).unwrap_or_default());
    format!("{}.md", if slug.is_empty() { "my-lab" } else { &slug })
}

#[component]
fn Tools(draft: Draft, lab: Parsed, proof: RwSignal<Option<Proof>>, is_sharing: RwSignal<bool>) -> impl IntoView {
    let router: Router = expect_context();
    let is_proving = move || proof.with(|proof| proof.as_ref().is_some_and(Proof::is_running));
    // With a mistake, the buttons lead to it.
    let with_lab = move |act: &dyn Fn(Written)| lab.get_untracked().map_or_else(|mistake| go_to(mistake.line), act);
    let start = move |lab: Written| {
        match lab.task {
        Some(lab) => proof::start(router, lab, proof),
        None => draft
            .imported
            .set("To prove a lab in steps, download it and run “kubarium check” with its file. For step blocks, run “kubarium runs”.".to_owned()),
    }
    };
    let prove = move |_| if untrack(is_proving) { proof.set(None) } else { with_lab(&start) };
    let open = move |event: Event| {
        let chosen = Chosen::of(&event);
        spawn_local(async move {
            let text = match chosen.await {
                Ok(chosen) if !chosen.may_be_lab() => match chosen.import().await {
                    Ok(said) => {
                        draft.refusal.set(String::new());
                        return draft.imported.set(said);
                    }
                    Err(reason) => Err(reason),
                },
                chosen => chosen.and_then(|chosen| chosen.lab()),
            };
            draft.open("a file", text.map_err(|reason| format!("The file was not opened: {reason}")));
        });
    };
    let is_broken = move || lab.with(Result::is_err).to_string();
    view! {
        <div class="pane-bar">
            <h1 id="write-title">"Write a lab"</h1>
            <label class="button small file-button">
                "Open" <input type="file" accept=ACCEPT class="visually-hidden" on:change=open />
            </label>
            <button type="button" class="button small" on:click=move |_| paint::download(&file_name(lab), &draft.text.get_untracked())>
                "Download"
            </button>
            <button type="button" class="button small" aria-disabled=is_broken on:click=move |_| with_lab(&|_| is_sharing.set(true))>
                "Share"
            </button>
            <button type="button" class="button small primary" aria-disabled=is_broken on:click=prove>
                {move || if is_proving() { "Cancel the proof" } else { "Prove the lab" }}
            </button>
        </div>
    }
}

/// A button that leads to a line of the text.
fn line_button(line: impl Fn() -> u32 + 'static) -> AnyView {
    let words = format!("Line {}", line());
    view! { <button type="button" class="line-link" on:click=move |_| go_to(line())>{words}</button> }.into_any()
}

/// A text in which backticks mark code.
fn with_code(text: &str) -> AnyView {
    let piece = |(at, words): (usize, &str)| match (at % 2, words.to_owned()) {
        (0, words) => words.into_any(),
        (_, words) => view! { <code>{words}</code> }.into_any(),
    };
    text.split('`').enumerate().map(piece).collect_view().into_any()
}

fn list(draft: Draft, mistakes: &[ParseError]) -> AnyView {
    if draft.text.with(|text| text.trim().is_empty()) {
        let begin = move |_| {
            draft.edit(EXAMPLE.to_owned());
            go_to(1);
        };
        return view! { <p>"The editor is empty. " <button type="button" class="button small" on:click=begin>"Start with the example"</button></p> }
            .into_any();
    }
    if mistakes.is_empty() {
        return view! { <p class="holds">"No mistakes in the format"</p> }.into_any();
    }
    let item = |ParseError { line, what }: ParseError| {
        view! { <li class="fails">{line_button(move || line)}": "{with_code(&what)}</li> }
    };
    view! { <ul>{mistakes.iter().take(LISTED).cloned().map(item).collect_view()}</ul> }.into_any()
}

fn claims(draft: Draft, proof: &Proof) -> AnyView {
    let held = |(claim, reason): (&Claim, &Option<String>)| {
        let reason = reason.clone().filter(|_| claim.section == "Wrong");
        let reason = reason.map(|reason| view! { ". " <span class="quiet">"The check says: "{reason}</span> });
        view! { <li class="holds">{claim.words.clone()}{reason}</li> }
    };
    let (done, all) = (proof.held.len(), proof.claims.len());
    // The result comes first, because the list is longer than its box.
    let state = match (proof.claims.get(done), &proof.failure) {
        (None, _) => view! { <p class="proved">"The lab is proved."</p> }.into_any(),
        (Some(claim), None) => {
            let words = format!("{} of {all}: {}…", done + 1, claim.words);
            view! { <p class="proving"><span class="spinner" aria-hidden="true"></span>{words}</p> }.into_any()
        }
        (Some(claim), Some(failure)) => {
            let section = format!("## {}", claim.section);
            view! {
                <p class="fails">
                    <strong>{claim.denial()}</strong>
                    " "{failure.reason.clone()}" "
                    {line_button(move || draft.text.with_untracked(|text| source::line_of(text, &section)))}
                </p>
                {(!failure.output.is_empty()).then(|| view! { <pre>{failure.output.clone()}</pre> })}
            }
            .into_any()
        }
    };
    view! { {state}<ol>{proof.claims.iter().zip(&proof.held).map(held).collect_view()}</ol> }.into_any()
}

/// The parts of a lab, each with what it has to contain.
const FORMAT: [(&str, &str); 10] = [
    (
        "Header",
        "`title` and `summary`. `world: kubernetes` or `world: ha` selects the cluster; without it, you get three etcd members.",
    ),
    ("Situation", "What has happened, and why it matters."),
    ("Goal", "The state to reach, as a list. It names no command."),
    ("Hints", "A list, shown one item at a time. A heading such as “### Goal 2” begins the hints for that item."),
    (
        "Setup",
        "Optional. `sh` blocks that prepare the cluster, and `servers` blocks with lines such as `stop kube-scheduler`.",
    ),
    (
        "Check",
        "An `sh` block that runs in a copy of the cluster. If something is missing, it says what and exits with 1. The line `# goal 2` begins the test of the second item.",
    ),
    ("Solution", "`sh` blocks for the console, and `press` blocks with lines such as `Restart etcd-1`."),
    ("Explanation", "Optional. Why the solution works; shown when the lab is solved."),
    ("Also right, Wrong", "Optional. One `sh` block for each solution that the check has to accept or reject."),
    ("Values", "With `values: port=80..89` in the header, each session draws another number for `{{port}}`."),
];

#[component]
fn Format() -> impl IntoView {
    let router: Router = expect_context();
    view! {
        <details class="lab-format">
            <summary>"The format"</summary>
            <dl>{FORMAT.map(|(part, words)| view! { <div><dt>{part}</dt><dd>{with_code(words)}</dd></div> }).collect_view()}</dl>
            <a href=router.asset("content/README.md") target="_blank">"The full reference, with links, quizzes and figures"</a>
        </details>
    }
}

fn frame() -> Option<Window> {
    let frame = dom::document()?.get_element_by_id(PREVIEW)?;
    Some(property(&frame, "contentWindow")).filter(|window| window.is_object()).map(JsCast::unchecked_into)
}

/// Gives the frame the theme of this page.
fn tell_theme() {
    let theme = dom::document().and_then(|page| page.document_element()?.get_attribute("data-theme"));
    if let (Some(frame), Some(theme)) = (frame(), theme) {
        // This only fails if the target is not a valid origin.
        let _ = frame.post_message(&format!("theme={theme}").into(), "/");
    }
}

/// The address at which a lab runs in a page that stores nothing.
fn link(router: Router, text: &str) -> String {
    snippet::address(router, &format!("{FRAME}?page=labs/{FOREIGN}#{}", source::to_fragment(text)))
}

/// The running lab. While the text has a mistake, the last version without one continues.
#[component]
fn Preview(draft: Draft, lab: Parsed) -> impl IntoView {
    let router: Router = expect_context();
    let is_shown = RwSignal::new(false);
    let turn = StoredValue::new(0_u32);
    Effect::new(move |_| {
        let text = draft.text.get();
        turn.update_value(|turn| *turn = turn.wrapping_add(1));
        let mine = turn.get_value();
        dom::after(if is_shown.get_untracked() { PAUSE } else { 0 }, move || {
            if let Some(frame) = frame().filter(|_| turn.get_value() == mine && lab.with_untracked(Result::is_ok)) {
                is_shown.set(true);
                // Only the part after `#` changes, so the frame keeps its cluster, and the history gets no entry.
                let _ = frame.location().replace(&link(router, &text));
            }
        });
    });
    Effect::new(move |_| {
        // The frame has no listener for its theme until its code runs, and then says so.
        dom::window().iter().for_each(|window| dom::listen(window, "message", |_: Event| tell_theme()));
    });
    view! {
        <section class="write-preview" aria-label="Preview">
            <p class="write-waits" hidden=move || is_shown.get()>"Your lab runs here as soon as its format has no mistakes."</p>
            <iframe id=PREVIEW title="The running lab" allow="clipboard-write; fullscreen" hidden=move || !is_shown.get()></iframe>
        </section>
    }
}

/// The dialog with the link and the snippet.
#[component]
fn Publish(draft: Draft, lab: Parsed, is_sharing: RwSignal<bool>) -> impl IntoView {
    let router: Router = expect_context();
    let dialog = opened_dialog();
    let said = RwSignal::new(String::new());
    let text = draft.text.with_untracked(|text| link(router, text));
    let link = if text.len() > LINK_BYTES {
        view! { <p>{format!("This lab is too long for a link ({} kB). Share its file instead.", text.len() / 1000)}</p> }.into_any()
    } else {
        view! { <CopyField text what="link" label="Link to this lab" said /> }.into_any()
    };
    let file = file_name(lab);
    let text = snippet::snippet(&snippet::address(router, "elements.js"), "kubarium-lab", &[("src", &file)]);
    view! {
        <dialog class="search share" aria-labelledby="share" node_ref=dialog on:close=move |_: Event| is_sharing.set(false)>
            <h2 id="share">"Share this lab"</h2>
            <p class="quiet">"The link contains the whole lab, including its solution. Nothing is uploaded."</p>
            {link}
            <h3>"Embed it in your page"</h3>
            <p class="quiet">"Download the lab, put "<code>{file}</code>" beside your page, and paste this HTML into the page."</p>
            <CopyField text what="snippet" label="HTML for your page" said />
            <p role="status">{move || said.get()}</p>
            <div class="actions">
                <button type="button" class="button" on:click=move |_| paint::download(&file_name(lab), &draft.text.get_untracked())>
                    "Download the lab"
                </button>
                <button type="button" class="button" on:click=move |_| dialog.get_untracked().iter().for_each(|dialog| dialog.close())>"Close"</button>
            </div>
        </dialog>
    }
}
