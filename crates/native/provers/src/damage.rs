//! `damage`: finds weak checks. After a solution, it damages one thing that the solution has made or restored, and lists
//! the checks that still pass.

use crate::labs::bench::{act, bench, finish};
use crate::labs::source::Source;
use crate::steps::{act_on_targets, open};
use crate::{content, parallel, runs};
use calendar::micros::SECOND;
use driver::Bench;
use lesson::proof::{Action, Prover, SEEDS};
use lesson::{Lab, Note};
use protocol::comparison::{Difference, Fate, Request, Response, Sort, Thing};
use protocol::record::Effect;
use world::World;

/// The most things of one solution that are damaged, each in a fork of its own.
const THINGS_MAX: usize = 12;
/// How long a damaging command may take, and how long the cluster then has to react.
const COMMAND_LIMIT: u64 = 20 * SECOND;
const REACTION: u64 = 2 * SECOND;

/// The client ports of the members of etcd, and that of a mirror.
const CLUSTERS: [(&str, &str); 2] = [("2379 22379 32379", ""), ("42379", " of the mirror")];
/// Overwrites a key that exists, through the first of the ports that takes the request.
const OVERWRITE_KEY: &str = r#"
pki=/etc/kubernetes/pki/etcd
test -e $pki/ca.crt && export ETCDCTL_CACERT=$pki/ca.crt ETCDCTL_CERT=$pki/server.crt ETCDCTL_KEY=$pki/server.key
unset ETCDCTL_ENDPOINTS
for port in $ports; do
  etcdctl --endpoints=127.0.0.1:$port --command-timeout=1s put --ignore-lease "$key" damaged && exit
done
exit 1"#;

/// A command that damages one thing, and the words for its result.
struct Damage {
    script: String,
    words: String,
}

/// What has a check.
enum Exercise {
    Lab(Box<Lab>),
    Note(Box<Note>),
}

/// `damage PATH [NAME…]`: prints a line for each lab, and for each step of a note, whose check misses some damage.
pub fn run(words: &[String]) -> Result<(), String> {
    let exercises = read(words)?;
    let examine = |exercise: &Exercise| match exercise {
        Exercise::Lab(lab) => of_lab(lab).map_err(|problem| format!("labs/{}: {problem}", lab.slug)),
        Exercise::Note(note) => of_note(note).map_err(|problem| format!("notes/{}: {problem}", note.slug)),
    };

    let mut failures = Vec::new();
    parallel::each(
        &exercises,
        || examine,
        |_, result| match result {
            Ok(lines) => lines.iter().for_each(|line| println!("{line}")),
            Err(problem) => failures.push(problem),
        },
    );
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n")) }
}

fn read(words: &[String]) -> Result<Vec<Exercise>, String> {
    let [path, names @ ..] = words else {
        return Err("damage: which content folder? You can also name a file.".into());
    };
    let (labs, notes, names) = if std::path::Path::new(path).is_dir() {
        let content = content::of(path.as_ref())?;
        (content.labs, content.notes, names.to_vec())
    } else if let Some(note) = runs::read_note(path).ok().filter(|note| note.setup.is_some()) {
        (Vec::new(), vec![(path.clone(), note)], Vec::new())
    } else {
        let source = Source::read("damage", words)?;
        (source.labs, Vec::new(), source.names)
    };

    let is_named = |slug: &String| names.is_empty() || names.contains(slug);
    let labs = labs.into_iter().filter(|(_, lab)| is_named(&lab.slug)).map(|(_, lab)| Exercise::Lab(Box::new(lab)));
    let notes = notes.into_iter().filter(|(_, note)| is_named(&note.slug) && note.setup.is_some());
    let exercises: Vec<Exercise> = labs.chain(notes.map(|(_, note)| Exercise::Note(Box::new(note)))).collect();
    if exercises.is_empty() {
        Err("damage: there is no such lab, and no such note with steps".into())
    } else {
        Ok(exercises)
    }
}

fn of_lab(lab: &Lab) -> Result<Vec<String>, String> {
    let lab = lab.drawn(None);
    let mut claim = lab.claims_in(SEEDS[0]).pop().ok_or("It has no solution.")?;
    claim.actions.insert(claim.actions.len() - lab.solution.len(), Action::Compare(Request::Begin));

    let mut bench = bench();
    finish(Prover(async |action| act(&mut bench, action)).prove(&claim))?;
    Ok(Vec::from_iter(report(&format!("labs/{}", lab.slug), &missed(&mut bench, &lab.check)?)))
}

fn of_note(note: &Note) -> Result<Vec<String>, String> {
    let mut bench = open(note)?;
    let mut lines = Vec::new();
    for task in note.steps().into_iter().map(|step| step.task.drawn(0)) {
        finish(async {
            act(&mut bench, Action::Compare(Request::Begin))?;
            Prover(async |action| act_on_targets(&mut bench, action)).prove_step(&task).await
        })?;
        if let Some(check) = &task.check {
            lines.extend(report(&format!("notes/{}#step-{}", note.slug, task.id), &missed(&mut bench, check)?));
        }
    }
    Ok(lines)
}

fn report(name: &str, missed: &[String]) -> Option<String> {
    (!missed.is_empty()).then(|| format!("{name} still passes\n        {}", missed.join("\n        ")))
}

/// The kinds of damage after which a check still passes, in a world in which its solution has just run.
fn missed(bench: &mut Bench, check: &str) -> Result<Vec<String>, String> {
    let response = finish(async { act(bench, Action::Compare(Request::Changes)) })?.compared.open();
    let (Some(Response::Changes(changes)), Some(world)) = (response, bench.world()) else {
        return Err("The solution changes too much to list it.".to_owned());
    };

    let made = made(world, changes.differences);
    let mut missed = Vec::new();
    for difference in made.iter().step_by(made.len().div_ceil(THINGS_MAX).max(1)) {
        for Damage { script, words } in damages(difference) {
            let mut fork = world.fork();
            let job = fork.begin(&script);
            fork.run_while(fork.now() + COMMAND_LIMIT, &mut || job.code().is_none());
            fork.run_until(fork.now() + REACTION);

            // The command fails if there is no mirror, or if etcd wants a password.
            if job.code() == Some(0) && driver::check(&fork, check).reached {
                missed.push(words);
            }
        }
    }
    Ok(missed)
}

/// The keys, objects and files that the solution has written. A restore brings back all keys, even those that were there.
fn made(world: &World, mut differences: Vec<Difference>) -> Vec<Difference> {
    let effects: Vec<Effect> = world.machine().line_records(&[]).into_iter().flat_map(|line| line.effects).collect();
    let is_written = |thing: &Thing| {
        effects.iter().any(|effect| match effect {
            Effect::File { path: name, .. } | Effect::Object { key: name, .. } => *name == thing.name,
            _ => false,
        })
    };

    let has_restored = differences.iter().any(|it| it.thing.sort == Sort::DataFile && is_written(&it.thing));
    differences.retain(|it| match it.thing.sort {
        _ if it.fate == Fate::Removed => false,
        Sort::Key => true,
        Sort::Object => is_written(&it.thing) || has_restored && it.fate == Fate::Added,
        Sort::File => is_written(&it.thing),
        _ => false,
    });

    // A key that is copied to a mirror, or restored with its old value, is no difference.
    let is_put = |name: &String| effects.contains(&Effect::Key { key: name.clone(), is_deleted: false });
    let keys = world.stored("").into_iter().map(|pair| String::from_utf8_lossy(&pair.key).into_owned());
    for name in keys.filter(|name| is_put(name) || has_restored && !name.starts_with("/registry/")) {
        if differences.iter().all(|it| it.thing.name != name) {
            let thing = Thing { sort: Sort::Key, name, machine: String::new() };
            let (kind, lost, gained) = Default::default();
            differences.push(Difference { thing, kind, fate: Fate::Added, lost, gained, kept: 0, was_in_use: false });
        }
    }
    differences.sort_by_key(|difference| difference.thing.sort);
    differences
}

/// The ways to damage a thing.
fn damages(difference: &Difference) -> Vec<Damage> {
    let Thing { sort, name, machine } = &difference.thing;
    match sort {
        Sort::Key => Vec::from(CLUSTERS.map(|(ports, cluster)| Damage {
            script: format!("ports='{ports}' key={}{OVERWRITE_KEY}", quoted(name)),
            words: format!("with another value under the key {name}{cluster}"),
        })),
        Sort::Object => Vec::from_iter(damage_of_object(difference)),
        _ => {
            let overwrite = format!("echo damaged > {}", quoted(name));
            let script = if machine.is_empty() { overwrite } else { format!("ssh {machine} {}", quoted(&overwrite)) };
            vec![Damage { script, words: format!("with other content in {name}") }]
        }
    }
}

/// Changes the last new entry of a ConfigMap or a Secret, and deletes any other object.
fn damage_of_object(difference: &Difference) -> Option<Damage> {
    let mut parts = difference.thing.name.rsplit('/');
    let (kind, name, folder) = (&difference.kind, parts.next()?, parts.next()?);
    // An object without a namespace ignores the option.
    let kubectl = format!("kubectl --kubeconfig=/etc/kubernetes/admin.conf -n {folder}");

    let Some((entry, _)) = difference.gained.iter().rev().find_map(|fact| fact.strip_prefix("data.")?.split_once('='))
    else {
        let script = format!("{kubectl} delete {kind} {name} --timeout=15s");
        return Some(Damage { script, words: format!("without the {kind} {name}") });
    };
    // This is "damage" in base64, which a ConfigMap takes as it is.
    let patch = quoted(&format!(r#"{{"data": {{"{entry}": "ZGFtYWdl"}}}}"#));
    let script = format!("{kubectl} patch {kind} {name} -p {patch}");
    Some(Damage { script, words: format!("with another {entry} in the {kind} {name}") })
}

fn quoted(word: &str) -> String {
    format!("'{}'", word.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_check_that_only_counts_keys_misses_their_values() {
        let missed = |check: &str| {
            let text = format!(
                "---\ntitle: T\nsummary: S.\nmembers: 1\n---\n## Situation\ns\n## Goal\ng\n## Hints\n- h\n## Check\n```sh\n{check}\n```\n\
                 ## Solution\n```sh\netcdctl put a 1; etcdctl put b 2; echo 3 > c\n```"
            );
            of_lab(&lesson::parse_lab("labs/01-t.md", &text).unwrap()).unwrap()
        };

        let expected =
            "labs/t still passes\n        with another value under the key b\n        with other content in /root/c";
        assert_eq!(missed("key_is a 1 && etcdctl get b | grep -q b && test -e c"), [expected]);
        assert_eq!(missed("key_is a 1 && key_is b 2 && grep -q 3 c"), [""; 0]);
    }
}
