//! `podman build`: runs the steps of a Dockerfile. Their results are cached, and reused if nothing has changed.

use super::config::SHELL;
use super::engine::{ContainerOptions, Engine, Piece};
use super::image::{self, Image, Layer, digest};
use super::{Failure, fail};
use crate::containers::FIRST;
use crate::containers::stand_in::INCOMPLETE;
use container_api::Channel;
use images::dockerfile::{self, Step, command, expand, words};
use shell::options::Options;
use shell::{Files, Process, path};
use sorted::SortedMap;

/// The most pieces of error output that wait until it is known whether their step is skipped.
const HELD_MAX: usize = 100;

/// A build stage, which starts with `FROM`.
struct Stage {
    name: String,
    image: Image,
}

/// The state of a build.
struct Builder<'a> {
    engine: &'a Engine,
    process: &'a Process,
    /// The context directory, and the patterns in its ignore file.
    context: String,
    ignored: Vec<String>,
    /// The values of `ARG` instructions, and those of `--build-arg`.
    args: SortedMap<String, String>,
    given: Vec<(String, String)>,
    shell: Vec<String>,
    /// Whether cached steps can be used.
    is_cached: bool,
    done: Vec<Stage>,
}

pub(super) async fn build(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let context = process.path(options.operands.first().map_or(".", String::as_str));
    if !engine.files.is_dir(&context) {
        return fail(125, format!("context must be a directory: \"{context}\""));
    }
    let places = match options.value("-f --file") {
        Some(file) => vec![process.path(file)],
        None => ["Containerfile", "Dockerfile"].map(|name| path::join(&context, name)).to_vec(),
    };
    let Some(text) = places.iter().find_map(|place| process.fs().read(place).ok()) else {
        let words = "no Containerfile or Dockerfile specified or found in context directory";
        return fail(125, format!("{words}, {context}: no such file or directory"));
    };
    let steps = dockerfile::steps(&String::from_utf8_lossy(&text)).map_err(|why| Failure(125, why))?;
    if steps.iter().find(|step| step.name != "ARG").is_none_or(|step| step.name != "FROM") {
        return fail(125, "no FROM statement found");
    }
    let pair = |text: &str| text.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned()));
    let ignored = [".containerignore", ".dockerignore"]
        .iter()
        .find_map(|name| process.fs().read(&path::join(&context, name)).ok());
    let ignored = String::from_utf8_lossy(&ignored.unwrap_or_default()).into_owned();
    let lines = ignored.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    let mut builder = Builder {
        engine,
        process,
        context,
        ignored: lines.map(|line| line.trim_matches('/').to_owned()).collect(),
        args: SortedMap::new(),
        given: options.values("--build-arg").filter_map(pair).collect(),
        shell: SHELL.map(str::to_owned).to_vec(),
        is_cached: !options.has("--no-cache"),
        done: Vec::new(),
    };
    let names: Vec<String> = options.values("-t --tag").map(image::own_name).collect();
    let target = options.value("--target");
    let labels = options.values("--label").map(|label| Step { name: "LABEL".to_owned(), rest: label.to_owned() });
    let mut stages: Vec<Vec<Step>> = vec![Vec::new()];
    for step in steps.into_iter().chain(labels) {
        // `ARG` instructions before the first `FROM` apply to all stages.
        if step.name == "FROM" && stages.iter().flatten().any(|step| step.name == "FROM") {
            stages.push(Vec::new());
        }
        if let Some(stage) = stages.last_mut() {
            stage.push(step);
        }
    }
    let count = stages.len();
    for (number, steps) in stages.iter().enumerate() {
        let part = if count > 1 { format!("[{}/{count}] ", number + 1) } else { String::new() };
        builder.stage(steps, &part).await?;
        if target.is_some_and(|target| builder.done.last().is_some_and(|stage| stage.name == target)) {
            break;
        }
    }
    let Some(Stage { image, .. }) = builder.done.pop() else { return Ok(()) };
    let name = options.value("-t --tag").map_or(String::new(), |name| format!(" {name}"));
    let mut text = format!("COMMIT{name}\n--> {}\n", &image.id[..12]);
    for name in &names {
        engine.tag(&image.id, name);
        text += &format!("Successfully tagged {name}\n");
    }
    process.print(format!("{text}{}\n", image.id)).await;
    Ok(())
}

impl Builder<'_> {
    fn value(&self, image: &Image, text: &str) -> String {
        let mut known = self.args.clone();
        known.extend(image.config.env.iter().cloned());
        expand(text, &known)
    }

    async fn stage(&mut self, steps: &[Step], part: &str) -> Result<(), Failure> {
        let mut current: Option<Image> = None;
        let count = steps.len() - steps.iter().position(|step| step.name == "FROM").unwrap_or(0);
        let mut number = 0;
        for step in steps {
            let Some(mut image) = current.take() else {
                if step.name == "ARG" {
                    self.argument(&step.rest, None);
                    continue;
                }
                number += 1;
                let rest = expand(&step.rest, &self.args);
                self.process.print(format!("{part}STEP {number}/{count}: FROM {rest}\n")).await;
                let (name, stage) = match words(&rest).as_slice() {
                    [name] => (name.clone(), String::new()),
                    [name, word, stage] if word.eq_ignore_ascii_case("as") => (name.clone(), stage.clone()),
                    [flag, name, rest @ ..] if flag.starts_with("--") => {
                        (name.clone(), rest.last().cloned().unwrap_or_default())
                    }
                    _ => return fail(125, "FROM requires either one argument, or three: FROM <source> [as <name>]"),
                };
                let of_stage = self.done.iter().find(|stage| stage.name == name && !name.is_empty());
                let image = match of_stage {
                    Some(stage) => stage.image.clone(),
                    None => self.engine.find_or_pull(self.process, &name).await?,
                };
                self.done.push(Stage { name: stage, image: image.clone() });
                current = Some(image);
                continue;
            };
            number += 1;
            self.process.print(format!("{part}STEP {number}/{count}: {} {}\n", step.name, step.rest)).await;
            image = self.step(image, step).await.map_err(|Failure(code, why)| {
                let words = format!("building at STEP \"{} {}\": {why}", step.name, step.rest);
                Failure(code, words)
            })?;
            if number < count {
                self.process.print(format!("--> {}\n", &image.id[..12])).await;
            }
            if let Some(stage) = self.done.last_mut() {
                stage.image = image.clone();
            }
            current = Some(image);
        }
        Ok(())
    }

    /// `ARG NAME` or `ARG NAME=VALUE`, which `--build-arg` overrides.
    fn argument(&mut self, rest: &str, image: Option<&Image>) {
        let (name, value) = rest.split_once('=').map_or((rest, None), |(name, value)| (name, Some(value)));
        let given = self.given.iter().find(|(known, _)| known == name).map(|(_, value)| value.clone());
        let otherwise = value.map(|value| match image {
            Some(image) => self.value(image, value.trim_matches(['"', '\''])),
            None => expand(value.trim_matches(['"', '\'']), &self.args),
        });
        if let Some(value) = given.or(otherwise) {
            self.args.insert(name.to_owned(), value);
        }
    }

    /// Applies a step to an image.
    async fn step(&mut self, old: Image, step: &Step) -> Result<Image, Failure> {
        let rest = match step.name.as_str() {
            "RUN" | "CMD" | "ENTRYPOINT" | "SHELL" | "HEALTHCHECK" => step.rest.clone(),
            _ => self.value(&old, &step.rest),
        };
        if step.name == "ARG" {
            self.argument(&step.rest, Some(&old));
        }
        // The cache key consists of the image, the step and the copied files.
        let copied = if matches!(step.name.as_str(), "COPY" | "ADD") { Some(self.sources(&old, &rest)?) } else { None };
        let mut parts: Vec<Vec<u8>> =
            vec![old.id.clone().into_bytes(), step.name.clone().into_bytes(), rest.clone().into_bytes()];
        parts.extend(self.args.iter().map(|(name, value)| format!("{name}={value}").into_bytes()));
        if let Some(CopyInstruction { from, files, .. }) = &copied {
            for file in files {
                let mut inside = vec![file.clone()];
                image::walk(from, file, &mut inside);
                for path in inside {
                    parts.push(path.clone().into_bytes());
                    parts.push(from.read(&path).map(|content| content.to_vec()).unwrap_or_default());
                }
            }
        }
        let parts: Vec<&[u8]> = parts.iter().map(Vec::as_slice).collect();
        let id = digest(&parts);
        let known = self.engine.state.borrow().images.iter().find(|image| image.id == id).cloned();
        if let Some(known) = known.filter(|_| self.is_cached) {
            self.process.print(format!("--> Using cache {id}\n")).await;
            return Ok(known);
        }
        let before = old.os.files().with(|files| files.used());
        let mut new =
            Image { id: id.clone(), names: Vec::new(), os: old.os.fork_idle(), created: self.engine.now(), ..old };
        new.config.apply(step, &rest, &self.shell);
        match (step.name.as_str(), copied) {
            ("RUN", _) => new.os = self.run(&new, &rest).await?,
            (_, Some(copied)) => copied.put(&new.os.files(), &new.config.cwd)?,
            ("SHELL", _) => self.shell = dockerfile::exec_form(&rest).unwrap_or_default(),
            ("WORKDIR", _) => {
                let _ = new.os.files().mkdir_all(&new.config.cwd);
            }
            _ => {}
        }
        let size = new.os.files().with(|files| files.used()).saturating_sub(before);
        let by = match step.name.as_str() {
            "RUN" => format!("/bin/sh -c {rest}"),
            name => format!("/bin/sh -c #(nop) {name} {rest}"),
        };
        // A step that changes no files appears in the history, but adds no layer.
        let size = if size > 0 { size + 3_072 } else { 0 };
        new.layers.push(Layer { id: digest(&[id.as_bytes(), b"layer"]), size, by, created: self.engine.now() });
        let mut state = self.engine.state.borrow_mut();
        state.images.retain(|known| known.id != id);
        state.images.push(new.clone());
        Ok(new)
    }

    /// Runs a command in a container of an image. Returns the machine with the changed files.
    async fn run(&self, image: &Image, text: &str) -> Result<shell::Os, Failure> {
        let mut env = image.config.env.clone();
        env.extend(self.args.iter().map(|(name, value)| (name.clone(), value.clone())));
        // Options such as `--mount=type=cache` have no effect.
        let mut text = text;
        while let Some((_, rest)) = text.split_once(' ').filter(|(word, _)| word.starts_with("--")) {
            text = rest.trim_start();
        }
        let args = command(text, &self.shell);
        let user = super::run::user_of(&image.os.files(), &image.config.user);
        let spec =
            container_api::Spec { args, env: env.into(), cwd: image.config.cwd.clone(), user, ..super::run::spec() };
        let plan =
            ContainerOptions { name: "build".to_owned(), ports: Vec::new(), network: String::new(), is_passing: false };
        let id = self.engine.create(image, plan, spec, Vec::new());
        let held = ContainerGuard { engine: self.engine, id: &id };
        // A notice shows that a failure is due to Kubarium, and not to the step.
        let (notices, mut gaps, mut errors) = (shell::Notices::default(), Vec::new(), Vec::new());
        self.engine.with(&id, |record| record.inner.os.set_notices(notices.clone()));
        self.engine.start(&id, true).map_err(|why| Failure(125, why))?;
        let is_incomplete = is_incomplete(image);
        let ending = loop {
            let piece = self.engine.next(&id, FIRST).await;
            gaps.extend(notices.take());
            match piece {
                Piece::Wrote(Channel::Out, text) => self.process.print(text).await,
                Piece::Wrote(Channel::Err, text) if (is_incomplete || !gaps.is_empty()) && errors.len() < HELD_MAX => {
                    errors.push(text)
                }
                Piece::Wrote(_, text) => self.process.eprint(text),
                Piece::Ended(ending) => break ending,
            }
        };
        let os = self.engine.with(&id, |record| record.inner.as_image());
        drop(held);
        let os = os.ok_or_else(|| Failure(125, "the working container is gone".to_owned()))?;
        // It may need what an earlier step would have made.
        let lacks =
            |error: &String| ["No such file", "not found", "invalid user"].iter().any(|words| error.contains(words));
        if ending != Ok(0) && (!gaps.is_empty() || is_incomplete && (ending.is_err() || errors.iter().any(lacks))) {
            self.process.notice(format!(
                "Kubarium cannot run the step \"RUN {text:.80}\": it passes unchecked, and if the image then lacks its \
                 program, a stand-in answers on the ports of EXPOSE."
            ));
            mark_incomplete(&os.files());
            return Ok(os);
        }
        gaps.into_iter().for_each(|(_, text)| self.process.notice(text));
        errors.into_iter().for_each(|text| self.process.eprint(text));
        match ending {
            Ok(0) => Ok(os),
            Ok(code) => fail(i32::try_from(code).unwrap_or(1), format!("while running runtime: exit status {code}")),
            Err(why) => fail(1, format!("while running runtime: {why}")),
        }
    }

    /// Finds the files for `COPY` and `ADD`: `[--from=STAGE] [--chown=USER] SOURCE… TARGET`.
    fn sources(&self, image: &Image, rest: &str) -> Result<CopyInstruction, Failure> {
        let all = dockerfile::exec_form(rest).unwrap_or_else(|| words(rest));
        let (flags, places): (Vec<String>, Vec<String>) = all.into_iter().partition(|word| word.starts_with("--"));
        let flag = |name: &str| flags.iter().find_map(|flag| flag.strip_prefix(name)).map(str::to_owned);
        let Some((target, places)) = places.split_last().filter(|(_, places)| !places.is_empty()) else {
            return fail(125, "it requires at least two arguments");
        };
        let (from, root) = match flag("--from=") {
            None => (self.process.fs(), self.context.clone()),
            Some(name) => {
                let number = name.parse::<usize>().ok();
                let stage = self.done.iter().enumerate().find(|(at, stage)| stage.name == name || Some(*at) == number);
                let files = stage.map(|(_, stage)| stage.image.os.files());
                let files = files.or_else(|| Some(self.engine.find(&name)?.os.files()));
                (
                    files.ok_or_else(|| Failure(125, format!("no stage or image found with name \"{name}\"")))?,
                    "/".to_owned(),
                )
            }
        };
        let mut files = Vec::new();
        for place in places {
            let found = matching(&from, &root, place.trim_start_matches('/'));
            if found.is_empty() && !place.contains('*') && !from.exists(INCOMPLETE) {
                let words = "checking on sources under";
                return fail(
                    125,
                    format!(
                        "{words} {root:?}: copier: stat: {:?}: no such file or directory",
                        path::resolve("/", place)
                    ),
                );
            }
            files.extend(found.into_iter().filter(|file| !self.is_ignored(&root, file)));
        }
        let owner = flag("--chown=").map(|name| super::run::user_of(&image.os.files(), &name));
        let ignored = if root == "/" { Vec::new() } else { self.ignored.clone() };
        Ok(CopyInstruction {
            from,
            files,
            target: target.clone(),
            owner: owner.map(|user| (user.uid, user.gid)),
            root,
            ignored,
        })
    }

    fn is_ignored(&self, root: &str, file: &str) -> bool {
        let name = file.strip_prefix(root).unwrap_or(file).trim_start_matches('/');
        self.ignored.iter().any(|pattern| matches_pattern(pattern, name))
    }
}

/// Whether the real image would have files that this one lacks.
fn is_incomplete(image: &Image) -> bool {
    container_api::find(&image.base).is_unknown() || image.os.files().exists(INCOMPLETE)
}

fn mark_incomplete(files: &Files) {
    // On a full disk, the container later reports its missing program.
    let _ = files.mkdir_all(path::parent(INCOMPLETE)).and_then(|()| files.write(INCOMPLETE, ""));
}

/// Removes a container at the end of a step, even if the step is canceled.
struct ContainerGuard<'a> {
    engine: &'a Engine,
    id: &'a str,
}

impl Drop for ContainerGuard<'_> {
    fn drop(&mut self) {
        self.engine.remove(self.id);
    }
}

/// Files to copy into an image.
struct CopyInstruction {
    from: Files,
    files: Vec<String>,
    target: String,
    owner: Option<(u32, u32)>,
    root: String,
    ignored: Vec<String>,
}

impl CopyInstruction {
    fn put(&self, to: &Files, cwd: &str) -> Result<(), Failure> {
        let target = path::resolve(if cwd.is_empty() { "/" } else { cwd }, &self.target);
        let is_directory =
            self.target.ends_with('/') || matches!(self.target.as_str(), "." | "./") || self.files.len() > 1;
        if self.from.exists(INCOMPLETE) {
            mark_incomplete(to);
        }
        for file in &self.files {
            // Only the contents of a directory are copied, not the directory itself.
            let place = match self.from.is_dir(file) {
                true => target.clone(),
                false if is_directory || to.is_dir(&target) => path::join(&target, path::file_name(file)),
                false => target.clone(),
            };
            let failed = |why: shell::FsError| Failure(125, format!("{file}: {why}"));
            image::copy((&self.from, file), (to, &place)).map_err(failed)?;
            let mut all = vec![place.clone()];
            image::walk(to, &place, &mut all);
            for path in &all {
                let inside = path.strip_prefix(&place).unwrap_or_default();
                let source = path::join(file, inside.trim_matches('/'));
                let name = source.strip_prefix(&self.root).unwrap_or(&source).trim_matches('/');
                if !name.is_empty() && self.ignored.iter().any(|pattern| matches_pattern(pattern, name)) {
                    let _ = to.remove_all(path.trim_end_matches('/'));
                }
            }
            if let Some((uid, gid)) = self.owner {
                for path in &all {
                    let _ = to.with(|files| files.chown(path.trim_end_matches('/'), Some(uid), Some(gid)));
                }
            }
        }
        Ok(())
    }
}

/// The files that match a pattern, which can have a `*` in its last part.
fn matching(files: &Files, root: &str, pattern: &str) -> Vec<String> {
    let place = path::resolve(root, if pattern.is_empty() { "." } else { pattern });
    // Files outside of the context cannot be copied.
    if !matches_pattern(root.trim_end_matches('/'), &place) {
        return Vec::new();
    }
    if !pattern.contains('*') {
        return if files.exists(&place) { vec![place] } else { Vec::new() };
    }
    let (directory, last) = (path::parent(&place), path::file_name(&place));
    let found = files.list(directory).unwrap_or_default().into_iter();
    found.filter(|(name, _)| matches_pattern(last, name)).map(|(name, _)| path::join(directory, &name)).collect()
}

/// Whether a name matches a pattern with `*`, or is below the named directory.
fn matches_pattern(pattern: &str, name: &str) -> bool {
    let Some((start, end)) = pattern.split_once('*') else {
        return name.strip_prefix(pattern).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
    };
    let end = end.trim_start_matches(['*', '/']);
    name.len() >= start.len() + end.len() && name.starts_with(start) && name.ends_with(end)
}
