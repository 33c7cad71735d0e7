//! Reads the options of a process with `getopt`.

pub use getopt::{Error, Options, Spec, Style, Support};

use crate::os::process::Process;

/// The fact that a tool has rejected an option.
pub struct RejectedOption {
    pub error: Error,
    pub spec: Spec,
}

/// The fact that a word names nothing of its kind.
pub struct UnknownName {
    /// What it should have named, such as `command` or `unit`.
    pub noun: &'static str,
    pub word: String,
    /// The names that exist.
    pub names: Vec<String>,
}

/// The fact that `man` has printed the `--help` of this command.
pub struct ShownHelp(pub String);

/// Records an [`UnknownName`].
pub fn record_unknown(process: &Process, noun: &'static str, word: &str, names: &mut dyn Iterator<Item = &str>) {
    process.record_fact(|| UnknownName { noun, word: word.to_owned(), names: names.map(str::to_owned).collect() });
}

/// Like [`unknown`], but without a notice if the word is a misspelling of one of these options or subcommands.
pub fn unknown_among(process: &Process, word: &str, names: &[&str]) {
    let mut names = names.iter().map(|name| name.trim_start_matches('-')).filter(|name| name.len() > 1);
    if crate::spelling::all_closest(word.trim_start_matches('-'), &mut names).is_empty() {
        unknown(process, word);
    }
}

/// Parses some of the arguments of a process, and gives a notice for each option that has no effect or is unknown.
///
/// # Errors
/// For an option that is unknown or lacks its value.
pub fn parse(process: &Process, spec: &Spec, words: &[String]) -> Result<Options, Error> {
    let parsed = spec.parse(words);
    match &parsed {
        Ok(options) => report_unsupported(process, options),
        Err(error) if error.option != "--help" => {
            process.record_fact(|| RejectedOption { error: error.clone(), spec: *spec });
            let names: Vec<&str> = spec.options().flat_map(|option| option.names()).collect();
            // A tool with only this option has no others in reality either.
            if error.is_unknown && names != ["--version"] {
                unknown_among(process, &error.option, &names);
            }
        }
        Err(_) => {}
    }
    parsed
}

/// Parses the arguments of a tool whose real version has more options than its `Spec` lists. It goes on after any other
/// option, with a notice.
pub fn lenient(process: &Process, spec: &Spec) -> Options {
    let (options, errors) = spec.parse_leniently(process.args.get(1..).unwrap_or_default());
    report_unsupported(process, &options);
    errors.iter().for_each(|error| skipped(process, &error.option));
    options
}

fn report_unsupported(process: &Process, options: &Options) {
    options.unsupported().filter_map(|option| option.names().last()).for_each(|option| ignored(process, option));
}

/// Gives the notice for an option that a program passes over, and that the real one may or may not have.
pub fn skipped(process: &Process, option: &str) {
    let name = name(process);
    process.notice(format!("Kubarium's {name} ignores {option}, which the real one applies or rejects."));
}

/// Gives the notice for an option that a program accepts and does not carry out.
pub fn ignored(process: &Process, option: &str) {
    let name = name(process);
    process
        .notice(format!("Kubarium does not simulate the option {option} of {name}: the command runs as without it."));
}

/// Gives the notice for an option or a subcommand that a program rejects, if it has fewer than the real one.
pub fn unknown(process: &Process, word: &str) {
    let name = name(process);
    process.notice(format!(
        "Kubarium's {name} has only the common options and commands: it rejects {word}, even if the real one has it."
    ));
}

/// Parses the arguments of a process, and answers `--help`.
///
/// # Errors
/// The exit code, after the help or the error is printed: 0 or `failure`.
pub fn read(process: &Process, spec: &Spec, failure: i32) -> Result<Options, i32> {
    let name = name(process);
    parse(process, spec, process.args.get(1..).unwrap_or_default()).map_err(|error| {
        if error.option == "--help" {
            process.stdout.put(help(name, spec));
            return 0;
        }
        process.eprint(format!("{name}: {error}\nTry '{name} --help' for more information.\n"));
        failure
    })
}

/// Prints a tool's error about its command line, with GNU's advice. Returns the exit code.
pub fn misuse(process: &Process, message: &str) -> i32 {
    let name = name(process);
    process.eprint(format!("{name}: {message}\nTry '{name} --help' for more information.\n"));
    1
}

/// The options of a process. After `--help` or an error, it returns from the tool, with 0 or `$failure`.
#[macro_export]
macro_rules! read_options {
    ($process:expr, $spec:expr, $failure:expr) => {
        match $crate::options::read(&$process, &$spec, $failure) {
            Ok(options) => options,
            Err(code) => return code,
        }
    };
}

/// A help text that lists the options that work.
pub fn help(name: &str, spec: &Spec) -> String {
    let working = spec.options().filter(|option| option.support != Support::Unsupported);
    let lines: String = working.map(|option| format!("  {}\n", option.text)).collect();
    format!("Usage: {name} [OPTION]... [ARGUMENT]...\n\nOptions in this simulation:\n{lines}  --help\n")
}

/// The name of the tool in its messages.
pub fn name(process: &Process) -> &str {
    process.args.first().map_or("", |name| name.rsplit('/').next().unwrap_or(name))
}
