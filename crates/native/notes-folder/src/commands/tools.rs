//! Which of its arguments a program reads, and how.

use super::words::Word;
use tutorial::notes::is_among;

/// The programs that read every file among their operands.
const READERS: &str = "awk base64 bat cat cmp code column cut diff head jq less md5sum more nano nl paste sed sha1sum \
    sha256sum sort tac tail uniq vi view vim wc yq";
/// The programs that never read the content of a file that they name, or only do so on another machine.
const NAMERS: &str = "chmod chown du echo export file find git ln ls mkdir popd printf read rm rmdir ssh stat tee test \
    touch tree unset wget which [ [[";
/// The flags after which any program expects its configuration.
const CONFIGURATION: &str = "-f --config --config-file --file --filename --values";

/// An argument that a program reads.
pub(super) struct Input {
    pub path: Word,
    pub reading: Reading,
}

/// How a program reads a path.
#[derive(Clone, Debug)]
pub(super) enum Reading {
    File,
    /// A file whose commands a shell runs.
    Script,
    /// A file, or the manifests in a folder.
    Manifests {
        is_recursive: bool,
    },
    /// A file, or the files directly in a folder.
    Entries,
    /// A file, or a folder with all that is below it.
    Tree,
    Chart,
    Kustomization,
    /// The context of an image, with the Dockerfile if the command names one.
    Build {
        dockerfile: Option<Word>,
    },
    /// The program is not known.
    Unknown,
}

/// The words after a program's name.
#[derive(Default)]
struct Arguments {
    switches: Vec<String>,
    values: Vec<FlagValue>,
    operands: Vec<Word>,
}

struct FlagValue {
    flag: String,
    value: Word,
}

/// The inputs of a program with these arguments.
pub(super) fn inputs(program: &str, words: &[Word]) -> Vec<Input> {
    match program {
        "kubectl" | "k" | "oc" => kubectl(words),
        "helm" => helm(words),
        "kustomize" => {
            kustomize(&Arguments::parse(words, |flag| is_among(flag, "-o --output --load-restrictor")), "build")
        }
        "docker" | "podman" | "nerdctl" | "buildah" | "minikube" => engine(words),
        "bash" | "sh" | "zsh" | "source" | "." => read_as(Reading::Script, Arguments::plain(words).operands.first()),
        "python" | "python3" | "node" => read_as(Reading::File, Arguments::plain(words).operands.first()),
        "cp" | "mv" | "scp" | "rsync" | "install" => {
            read_as(Reading::Tree, Arguments::plain(words).operands.iter().rev().skip(1))
        }
        "grep" | "egrep" => {
            let arguments = Arguments::parse(words, |flag| is_among(flag, "-A -B -C -m"));
            read_as(Reading::File, arguments.operands.iter().skip(1))
        }
        "curl" => curl(words),
        "openssl" => flags_only(words, "-in -config -extfile -key -signkey -CA -CAkey -CAfile"),
        "etcdctl" | "etcdutl" => flags_only(words, "--cacert --cert --key"),
        _ if is_among(program, READERS) => read_as(Reading::File, &Arguments::plain(words).operands),
        _ if is_among(program, NAMERS) => Vec::new(),
        _ => unknown(words),
    }
}

/// Whether `kubectl -f` takes this file from a folder (`FileExtensions` in k8s.io/cli-runtime/pkg/resource).
pub(super) fn is_manifest(path: &str) -> bool {
    [".json", ".yaml", ".yml"].iter().any(|ending| path.ends_with(ending))
}

fn read_as<'a>(reading: Reading, paths: impl IntoIterator<Item = &'a Word>) -> Vec<Input> {
    paths.into_iter().map(|path| Input { path: path.clone(), reading: reading.clone() }).collect()
}

/// The path in `KEY=PATH`, or else the whole text.
fn after_key(text: &str) -> &str {
    text.split_once('=').map_or(text, |(_, path)| path)
}

fn kubectl(words: &[Word]) -> Vec<Input> {
    const FILES: &str = "--cert --certificate-authority --client-certificate --client-key --from-env-file --key \
        --kubeconfig --patch-file";
    const OTHERS: &str = "-c -f -k -l -n -o -p --context --filename --from-file --kustomize --namespace --output";

    let arguments = Arguments::parse(words, |flag| is_among(flag, FILES) || is_among(flag, OTHERS));
    match arguments.subcommand() {
        "logs" => return Vec::new(),
        "cp" => return read_as(Reading::Tree, arguments.operands.get(1)),
        "kustomize" => return kustomize(&arguments, "kustomize"),
        _ => {}
    }

    let is_recursive = arguments.is_on("-R --recursive");
    let mut inputs = Vec::new();
    for FlagValue { flag, value } in &arguments.values {
        let (path, reading) = match flag.as_str() {
            "-f" | "--filename" => (value.items(), Reading::Manifests { is_recursive }),
            "-k" | "--kustomize" => (value.clone(), Reading::Kustomization),
            "--from-file" => (value.items().map(after_key), Reading::Entries),
            "-o" | "--output" if value.text().contains("-file=") => (value.map(after_key), Reading::File),
            _ if is_among(flag, FILES) => (value.items(), Reading::File),
            _ => continue,
        };
        inputs.push(Input { path, reading });
    }
    inputs
}

fn kustomize(arguments: &Arguments, subcommand: &str) -> Vec<Input> {
    if arguments.subcommand() != subcommand {
        return Vec::new();
    }
    vec![Input { path: arguments.operand_or_here(1), reading: Reading::Kustomization }]
}

fn helm(words: &[Word]) -> Vec<Input> {
    const SWITCHES: &str = "-g -i -u --atomic --cleanup-on-fail --create-namespace --debug --dependency-update --devel \
        --dry-run --force --generate-name --include-crds --install --no-hooks --quiet --replace --reset-values \
        --reuse-values --rollback-on-failure --skip-crds --strict --validate --wait --wait-for-jobs --with-subcharts";

    let arguments = Arguments::parse(words, |flag| is_flag(flag) && !is_among(flag, SWITCHES));
    let chart = match arguments.subcommand() {
        "install" | "upgrade" | "template" | "show" | "inspect" => arguments.operands[1..].last().cloned(),
        "lint" | "package" => Some(arguments.operand_or_here(1)),
        "dep" | "dependency" => Some(arguments.operand_or_here(2)),
        _ => None,
    };

    let mut inputs = read_as(Reading::Chart, &chart);
    for value in arguments.values_of("-f --values") {
        inputs.push(Input { path: value.items(), reading: Reading::File });
    }
    for value in arguments.values_of("--set-file") {
        inputs.push(Input { path: value.items().map(after_key), reading: Reading::File });
    }
    inputs
}

/// Docker and the programs that build images like it.
fn engine(words: &[Word]) -> Vec<Input> {
    const SWITCHES: &str = "-q --force-rm --load --no-cache --pull --push --quiet --rm --squash";

    if words.first().is_some_and(|word| word.text() == "kubectl") {
        return kubectl(&words[words.iter().position(|word| word.text() == "--").unwrap_or(0) + 1..]);
    }
    if words.first().is_some_and(|word| word.text() == "compose") {
        return unknown(words);
    }
    let Some(build) = words.iter().take(2).position(|word| is_among(word.text(), "build bud")) else {
        return Vec::new();
    };

    let arguments = Arguments::parse(&words[build + 1..], |flag| is_flag(flag) && !is_among(flag, SWITCHES));
    let dockerfile = arguments.values_of("-f --file").next().cloned();
    vec![Input { path: arguments.operand_or_here(0), reading: Reading::Build { dockerfile } }]
}

fn curl(words: &[Word]) -> Vec<Input> {
    const FILES: &str = "-T --cacert --cert --key --upload-file";
    const DATA: &str = "-d --data --data-binary --json";

    let arguments = Arguments::parse(words, |flag| is_among(flag, FILES) || is_among(flag, DATA));
    let mut inputs = read_as(Reading::File, arguments.values_of(FILES));
    for data in arguments.values_of(DATA).filter(|data| data.text().starts_with('@')) {
        inputs.push(Input { path: data.map(|text| text.trim_start_matches('@')), reading: Reading::File });
    }
    inputs
}

/// A program that only reads the files after these flags.
fn flags_only(words: &[Word], flags: &str) -> Vec<Input> {
    read_as(Reading::File, Arguments::parse(words, |flag| is_among(flag, flags)).values_of(flags))
}

fn unknown(words: &[Word]) -> Vec<Input> {
    let arguments = Arguments::parse(words, |flag| is_among(flag, CONFIGURATION));
    let mut inputs = read_as(Reading::Unknown, &arguments.operands);
    for FlagValue { flag, value } in arguments.values {
        let is_configuration = is_among(&flag, CONFIGURATION) && is_manifest(value.text());
        inputs.push(Input { path: value, reading: if is_configuration { Reading::File } else { Reading::Unknown } });
    }
    inputs
}

/// Whether a text is one flag, in contrast to several short ones, or to a short one with its value.
fn is_flag(text: &str) -> bool {
    text.starts_with("--") || text.len() == 2
}

impl Arguments {
    /// The arguments of a program whose flags have no values that matter.
    fn plain(words: &[Word]) -> Self {
        Self::parse(words, |_| false)
    }

    /// Reads words up to `--`, after which a command for a container follows.
    fn parse(words: &[Word], has_value: impl Fn(&str) -> bool) -> Self {
        let mut arguments = Self::default();
        let mut words = words.iter().take_while(|word| word.text() != "--");
        while let Some(word) = words.next() {
            let text = word.text();
            if !text.starts_with('-') || text == "-" {
                arguments.operands.push(word.clone());
            } else if let Some((flag, _)) = text.split_once('=').filter(|(flag, _)| is_flag(flag)) {
                arguments.add_value(flag, Some(word.map(after_key)));
            } else if has_value(text) {
                arguments.add_value(text, words.next().cloned());
            } else if is_flag(text) {
                arguments.switches.push(text.to_owned());
            } else {
                arguments.add_short_flags(word, &mut words, &has_value);
            }
        }
        arguments
    }

    /// Reads a word such as `-Rf` or `-fpod.yaml`.
    fn add_short_flags<'a>(
        &mut self,
        word: &Word,
        following: &mut impl Iterator<Item = &'a Word>,
        has_value: impl Fn(&str) -> bool,
    ) {
        for (at, letter) in word.text().char_indices().skip(1) {
            let (flag, end) = (format!("-{letter}"), at + letter.len_utf8());
            if !has_value(&flag) {
                self.switches.push(flag);
            } else if end == word.text().len() {
                return self.add_value(&flag, following.next().cloned());
            } else {
                let value = word.map(|text| text.get(end..).unwrap_or(text).trim_start_matches('='));
                return self.add_value(&flag, Some(value));
            }
        }
    }

    fn add_value(&mut self, flag: &str, value: Option<Word>) {
        self.values.extend(value.map(|value| FlagValue { flag: flag.to_owned(), value }));
    }

    fn values_of(&self, flags: &str) -> impl Iterator<Item = &Word> {
        self.values.iter().filter(move |given| is_among(&given.flag, flags)).map(|given| &given.value)
    }

    fn is_on(&self, flags: &str) -> bool {
        self.switches.iter().any(|switch| is_among(switch, flags))
            || self.values_of(flags).any(|it| it.text() == "true")
    }

    fn subcommand(&self) -> &str {
        self.operands.first().map_or("", Word::text)
    }

    fn operand_or_here(&self, index: usize) -> Word {
        self.operands.get(index).cloned().unwrap_or_else(|| Word::plain("."))
    }
}
