//! Parses the file of a question.

use protocol::{Part, Preparation};

use super::{Case, Kind, Question};
use crate::block::Block;
use crate::data::Html;
use crate::error::ParseError;
use crate::exam::Values;
use crate::front::{self, Front};
use crate::glossary::Glossary;
use crate::note::{normalize, slug_from_path};
use crate::spotlight::{ETCD, Target, focus, is_meant};
use crate::{html, lab, markdown, sections};

const KEYS: [&str; 10] = ["title", "summary", "kind", "note", "parts", "cases", "values", "world", "members", "etcd"];
const PARTS_MAX: usize = 10;
/// What a case about a program of the nodes has in the place of its node.
const NODE: &str = "{{node}}";

/// `why` would name the part that has stopped.
const REMOVE_WHY: &str = "rm /usr/bin/why";

/// Parses a file in `questions/`. [`super::Questions::new`] checks that its cases are complete.
///
/// # Errors
/// The first mistake, with its line.
pub fn parse_question(path: &str, text: &str) -> Result<Question, ParseError> {
    let text = normalize(text)?;
    let (front, body, first_line) = front::split(&text, &KEYS)?;
    let mut question = from_header(slug_from_path(path), &front)?;
    Values::check(&question.placeholders, body).map_err(|what| ParseError::new(front.line("values"), what))?;

    let parsed = markdown::parse(body, first_line)?;
    if let Some(warning) = parsed.warnings.first() {
        return Err(warning.clone());
    }
    if let Some(link) = parsed.references.first() {
        return Err(ParseError::new(link.line, "a question has no links; name its note in the header"));
    }

    let (before, sections) = sections::split(parsed.blocks);
    for (section, line) in sections.into_iter().zip(parsed.section_lines) {
        add_section(&mut question, &section.title, &section.body).map_err(|what| ParseError::new(line, what))?;
    }
    if !before.is_empty() || question.task.is_empty() {
        return Err(ParseError::new(first_line, "a question begins with `## Task`"));
    }
    Ok(question)
}

fn from_header(slug: String, front: &Front) -> Result<Question, ParseError> {
    let refused = |key: &str, what: &str| ParseError::new(front.line(key), what);
    let kind = match front.require("kind")?.as_str() {
        "build" => Kind::Build,
        "trace" => Kind::Trace,
        "find" => Kind::Find,
        _ => return Err(refused("kind", "`kind` is `build`, `trace` or `find`")),
    };

    let mut world = lab::lab_setup(&format!("questions/{slug}"), front)?;
    if kind == Kind::Build && world.kubernetes.is_none() {
        return Err(refused("world", "a question of the kind `build` needs `world: kubernetes`"));
    }
    if kind == Kind::Find {
        let names = world.kubernetes.iter().flat_map(|nodes| (1..nodes.count()).map(|index| nodes.name(index)));
        let on_nodes: String = names.map(|node| format!("ssh {node} {REMOVE_WHY}\n")).collect();
        world.steps.push(Preparation::Script(on_nodes + REMOVE_WHY));
    }

    let parts: Option<Vec<Part>> = front.list("parts").iter().map(|word| component(word)).collect();
    let are_different = |parts: &[Part]| (0..parts.len()).all(|at| !parts[..at].contains(&parts[at]));
    let parts = parts.filter(|parts| (2..=PARTS_MAX).contains(&parts.len()) && are_different(parts));
    let parts =
        parts.ok_or_else(|| refused("parts", &format!("`parts` lists 2 to {PARTS_MAX} different components")))?;

    Ok(Question {
        slug,
        title: front.require("title")?,
        summary: front.require("summary")?,
        kind,
        note: front.require("note")?,
        parts,
        borrows: front.list("cases"),
        placeholders: front.get("values").unwrap_or_default().to_owned(),
        task: Html::new(),
        explanation: Html::new(),
        world,
        afterward: Vec::new(),
        cases: Vec::new(),
    })
}

/// The program or the member that a word of a `focus` names.
fn component(word: &str) -> Option<Part> {
    match focus::targets(&[word.to_owned()]).pop()? {
        Target::Part(part @ Part::Process(..)) => Some(part),
        Target::Part(part @ Part::Member(_)) if word.starts_with(ETCD) => Some(part),
        _ => None,
    }
}

fn add_section(question: &mut Question, title: &str, body: &[Block]) -> Result<(), String> {
    match (title, title.strip_prefix("Case: ")) {
        ("Task", _) => question.task = render(body),
        ("Setup", _) => question.world.steps.extend(lab::preparation(body)?),
        ("Afterward", _) => question.afterward = lab::preparation(body)?,
        ("Explanation", _) => question.explanation = render(body),
        (_, Some(name)) if question.kind == Kind::Find => {
            question.cases.extend(for_each_suspect(&case(name, body)?, &question.parts)?);
        }
        (_, Some(name)) => question.cases.push(case(name, body)?),
        _ => return Err(format!("there is no section `{title}`; use Task, Setup, Case: …, Afterward or Explanation")),
    }
    Ok(())
}

fn case(name: &str, body: &[Block]) -> Result<Case, String> {
    let is_fence = |block: &Block| matches!(block, Block::Code { .. } | Block::Run(_));
    let (mut fences, text): (Vec<Block>, Vec<Block>) = body.iter().cloned().partition(is_fence);

    let last = fences.pop();
    let Some(Block::Run(run)) = last.filter(|_| !fences.iter().any(|block| matches!(block, Block::Run(_)))) else {
        return Err("a case has one `run` block, after its setup".into());
    };
    if run.script.contains('\n') {
        return Err("write the command of a case in one line".into());
    }

    Ok(Case {
        name: name.to_owned(),
        suspect: None,
        setup: lab::preparation(&fences)?,
        command: run.script,
        symptom: run.expect,
        explanation: render(&text),
    })
}

/// A copy of a case for each part that its name stands for.
fn for_each_suspect(case: &Case, parts: &[Part]) -> Result<Vec<Case>, String> {
    let symptom = case.symptom.as_ref().ok_or("the `run` block needs the output that shows the fault")?;
    let said = component(&case.name);
    let suspects = parts.iter().filter(|part| said.as_ref().is_some_and(|said| is_meant(said, part)));

    let copy = |suspect: &Part| {
        let fill = |text: &str| text.replace(NODE, suspect.node().unwrap_or(NODE));
        let fill_step = |step: &Preparation| match step {
            Preparation::Script(text) => Preparation::Script(fill(text)),
            Preparation::Servers(text) => Preparation::Servers(fill(text)),
            other => other.clone(),
        };
        Case {
            name: suspect.to_string(),
            suspect: Some(suspect.clone()),
            setup: case.setup.iter().map(fill_step).collect(),
            command: fill(&case.command),
            symptom: Some(fill(symptom)),
            explanation: fill(&case.explanation),
        }
    };

    let copies: Vec<Case> = suspects.map(copy).collect();
    if copies.is_empty() { Err(format!("`{}` is not one of the `parts`", case.name)) } else { Ok(copies) }
}

fn render(blocks: &[Block]) -> Html {
    html::blocks(&html::Context::new("/", &Glossary::default()), blocks)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::question::Questions;

    const FIND: &str = "---\ntitle: T\nsummary: S.\nkind: find\nnote: pods\nworld: kubernetes\n\
                        parts: kubelet/worker1, kubelet/worker2\nvalues: app=a|b\n---\n\
                        ## Task\nLook at {{app}}.\n\
                        ## Case: kubelet\n```servers\nstop kubelet {{node}}\n```\n\
                        ```run\nssh {{node}} look\n---\ngone\n```\nIt was {{node}}.\n";

    fn read(text: &str) -> Result<Questions, String> {
        let question = parse_question("questions/10-find.md", text).map_err(|error| error.to_string())?;
        Questions::new(vec![question]).map_err(|(_, reason)| reason)
    }

    #[test]
    fn a_case_stands_for_each_of_its_parts_and_the_next_seed_has_another() {
        let questions = read(FIND).unwrap();
        let question = questions.get("find").unwrap();

        for seed in 0..20 {
            let [draw, next] = [seed, question.seed_after(seed)].map(|seed| question.draw(seed));
            let commands: Vec<&str> = draw.clues.iter().map(|clue| clue.command.as_str()).collect();

            assert_eq!(commands, ["ssh worker1 look", "ssh worker2 look"]);
            assert_ne!(draw.explanation, next.explanation);
            assert!(!format!("{draw:?}").contains("{{"), "{draw:?}");
        }
    }

    #[test]
    fn a_mistake_says_what_to_change() {
        for (from, to, expected) in [
            ("kind: find", "kind: guess", "line 4: `kind` is"),
            ("kubelet/worker2", "kubelt", "line 7: `parts` lists"),
            ("kubelet/worker2", "etcd", "needs exactly one case"),
            ("kubelet/worker2", "kubelet/worker1", "line 7: `parts` lists"),
            ("Case: kubelet", "Case: etcd", "is not one of the `parts`"),
            ("---\ngone\n", "", "needs the output"),
            ("```run", "```sh", "one `run` block"),
            ("{{app}}", "{{shop}}", "does not declare the placeholder `shop`"),
            ("Look", "[Look](note:pods)", "has no links"),
            ("## Task", "## Answer", "there is no section `Answer`"),
            ("values:", "cases: other\nvalues:", "there is no question `other`"),
        ] {
            let error = read(&FIND.replace(from, to)).unwrap_err();
            assert!(error.contains(expected), "{to}: {error}");
        }
    }

    #[test]
    fn the_file_for_the_site_can_be_read_again_unless_it_is_cut() {
        let questions = read(FIND).unwrap();
        let text = questions.to_text();

        assert_eq!(Questions::from_text(&text), Some(questions));
        assert!((0..text.len()).all(|end| Questions::from_text(&text[..end]).is_none()));
    }
}
