//! Answers the page's questions about files. Those that need a program run it in a fork, so none changes the world.

use super::check::Check;
use super::own_files;
use protocol::files::{Bytes, DOCUMENTS_MAX, FileAnswer, FileNews, FileQuery};
use protocol::{FromWorld, objects::Packed};
use world::World;

/// The folder in a fork for the input and output of its script.
const WORK: &str = "/tmp/kubarium";
/// The most questions that wait for the code of a program.
const WAITING_MAX: usize = 16;

/// The message to the page with this news.
pub(crate) fn message(news: &FileNews) -> FromWorld {
    FromWorld::Files(Packed::of(news))
}

/// The questions whose scripts are running.
#[derive(Default)]
pub(crate) struct Queries(Vec<(u64, Trial)>);

/// A script in a fork. It leaves a message for each document, or else one file.
struct Trial {
    check: Check,
    documents: Option<usize>,
}

impl Queries {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Answers a question, or starts its script. There is no world while a session is being replayed.
    pub fn ask(&mut self, world: Option<&World>, id: u64, query: Option<FileQuery>, out: &mut Vec<FromWorld>) {
        let answer = match world.filter(|world| world.machine().is_here()).zip(query.as_ref()) {
            Some((world, FileQuery::List(folders))) => {
                FileAnswer::Folders(folders.iter().map(|folder| world.machine().list(folder)).collect())
            }
            Some((world, FileQuery::Read(path))) => content(world, path),
            Some((world, FileQuery::Own { submissions, paths })) => own_files::find(world, submissions, paths),
            Some((world, FileQuery::Earlier(own))) => own_files::pack(world, own),
            Some((world, FileQuery::Used)) => FileAnswer::Used(world.machine().used_files()),
            Some((world, FileQuery::Namespace)) => current_namespace(world).unwrap_or(FileAnswer::Nothing),
            Some((world, query)) if self.0.len() < WAITING_MAX => return self.0.push((id, Trial::start(world, query))),
            _ => FileAnswer::Nothing,
        };
        out.push(message(&FileNews::Answer { id, answer }));
    }

    /// Runs the scripts that do not wait for code.
    pub fn advance(&mut self, out: &mut Vec<FromWorld>) {
        self.0.retain_mut(|(id, trial)| {
            let is_over = trial.check.advance().is_some();
            out.extend(is_over.then(|| message(&FileNews::Answer { id: *id, answer: trial.answer() })));
            !is_over
        });
    }
}

impl Trial {
    fn start(world: &World, query: &FileQuery) -> Self {
        let mut fork = world.fork();
        // The text is in a file, so that the shell never reads it as a command.
        let mut write = |name: &str, text: &str| fork.machine_mut().write(&format!("{WORK}/{name}"), text.as_bytes());
        let (script, documents) = match query {
            FileQuery::Archive(path) => {
                write("path", path);
                (r#"path=$(cat path); tar -czf result -C "${path%/*}/" "./${path##*/}""#.to_owned(), None)
            }
            FileQuery::Schema(version) => {
                let group = if version.contains('/') { "/apis/" } else { "/api/" };
                write("path", &if version.is_empty() { String::new() } else { format!("{group}{version}") });
                (r#"kubectl get --raw "/openapi/v3$(cat path)" > result"#.to_owned(), None)
            }
            FileQuery::Apply(documents) => {
                let apply = |(at, text): (usize, &String)| {
                    write(&format!("{at}.yaml"), text);
                    // If the server cannot decode a patch, it quotes the whole object. For a new one, it names the field.
                    format!(
                        "kubectl apply -f {at}.yaml 2> {at} || {{\n\
                         kubectl create --dry-run=server -f {at}.yaml 2> new\n\
                         grep -qF '(BadRequest)' new && mv new {at}\n}}\n"
                    )
                };
                let script = documents.iter().take(DOCUMENTS_MAX).enumerate().map(apply).collect::<String>();
                (script + "true", Some(documents.len().min(DOCUMENTS_MAX)))
            }
            FileQuery::List(_)
            | FileQuery::Read(_)
            | FileQuery::Own { .. }
            | FileQuery::Earlier(_)
            | FileQuery::Namespace
            | FileQuery::Used => ("false".to_owned(), None),
        };
        Self { check: Check::in_fork(fork, &format!("cd {WORK} || exit\n{script}")), documents }
    }

    fn answer(&self) -> FileAnswer {
        let Check { fork, job, .. } = &self.check;
        let errors = |at| {
            let bytes = fork.machine().read(&format!("{WORK}/{at}")).unwrap_or_default();
            String::from_utf8_lossy(&bytes).into_owned()
        };
        match self.documents {
            _ if job.code() != Some(0) => FileAnswer::Nothing,
            Some(count) => FileAnswer::Messages((0..count).map(errors).collect()),
            None => content(fork, &format!("{WORK}/result")),
        }
    }
}

fn content(world: &World, path: &str) -> FileAnswer {
    world.machine().read(path).map_or(FileAnswer::Nothing, |content| FileAnswer::Content(Bytes(content.into())))
}

/// Answers [`FileQuery::Namespace`].
#[inline(never)] // It stays out of the first download.
fn current_namespace(world: &World) -> Option<FileAnswer> {
    let file = world.machine().read(&format!("{}/.kube/config", machine_api::HOME))?;
    let config = yaml::documents(&yaml::text(&file)).ok()?.into_iter().next()?;
    let context = config["contexts"].as_array()?.iter().find(|context| context["name"] == config["current-context"])?;

    let namespace = context["context"]["namespace"].as_str().filter(|namespace| !namespace.is_empty())?;
    Some(FileAnswer::Content(Bytes(namespace.as_bytes().into())))
}
