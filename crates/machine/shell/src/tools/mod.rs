//! The text tools, each in its own file, and their common code: options, input, regular expressions, escapes.

mod awk;
mod backtrack;
mod base64;
pub(crate) mod busybox;
mod cat;
mod cmp;
mod column;
mod copy;
mod cut;
pub(crate) mod date;
mod dd;
mod diff;
mod digest;
mod dump;
mod echo;
mod editors;
mod edits;
pub(crate) mod escape;
mod fallocate;
mod files;
mod find;
mod fold;
mod grep;
mod gzip;
mod head;
mod input;
mod join;
mod jq;
mod lines;
mod lossless;
mod ls;
mod machine;
mod number;
pub(crate) mod owners;
mod pipes;
pub(crate) mod printf;
pub(crate) mod regex;
mod sed;
mod seq;
pub mod sh;
mod shuf;
mod sides;
mod signals;
mod small;
mod sort;
mod split;
mod stat;
mod strings;
mod tail;
pub(crate) mod tar;
pub(crate) mod test;
mod timeout;
mod tr;
mod uniq;
mod watch;
mod wc;
mod zone;

use crate::code::run_basic_tool;
use crate::os::Program;
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use std::rc::Rc;

pub(crate) use echo::of_dash as echo_of_dash;
pub(crate) use machine::WHICH;

pub(crate) type Body = fn(Process) -> LocalBoxFuture<'static, i32>;

/// Tools by name.
pub type Toolbox = &'static [(&'static str, Body)];

/// The tools for text, files and processes. To add one, give it a file and a row here.
pub(crate) static UTILITIES: Toolbox = &[
    ("awk", awk::run),
    ("base64", base64::run),
    ("basename", lines::basename),
    ("chgrp", owners::chown),
    ("chmod", owners::chmod),
    ("chown", owners::chown),
    ("cmp", cmp::cmp),
    ("column", column::run),
    ("comm", lines::comm),
    ("cp", copy::cp),
    ("cut", cut::run),
    ("date", date::run),
    ("dd", dd::run),
    ("diff", diff::run),
    ("dirname", lines::dirname),
    ("egrep", grep::run),
    ("env", pipes::env),
    ("expr", lines::expr),
    ("fallocate", fallocate::run),
    ("fgrep", grep::run),
    ("file", cmp::file),
    ("find", find::run),
    ("fold", fold::run),
    ("gawk", awk::run),
    ("grep", grep::run),
    ("gunzip", gzip::run),
    ("gzip", gzip::run),
    ("hexdump", dump::hexdump),
    ("hostname", machine::hostname),
    ("id", owners::id),
    ("join", join::run),
    ("jq", jq::run),
    ("kill", signals::kill),
    ("ln", files::ln),
    ("mawk", awk::run),
    ("md5sum", digest::MD5),
    ("mkdir", files::mkdir),
    ("mktemp", machine::mktemp),
    ("mv", copy::mv),
    ("nice", pipes::nice),
    ("nl", lines::nl),
    ("nohup", machine::nohup),
    ("od", dump::od),
    ("paste", lines::paste),
    ("pgrep", signals::pkill),
    ("pidof", signals::pkill),
    ("pkill", signals::pkill),
    ("printenv", pipes::printenv),
    ("ps", machine::ps),
    ("readlink", machine::readlink),
    ("realpath", machine::realpath),
    ("rev", lines::rev),
    ("rm", files::rm),
    ("rmdir", files::rmdir),
    ("sed", sed::run),
    ("sha1sum", digest::SHA1),
    ("sha224sum", digest::SHA224),
    ("sha256sum", digest::SHA256),
    ("sha384sum", digest::SHA384),
    ("sha512sum", digest::SHA512),
    ("shuf", shuf::run),
    ("sort", sort::run),
    ("split", split::run),
    ("stat", stat::run),
    ("strings", strings::run),
    ("tac", lines::tac),
    ("tar", tar::RUN),
    ("tee", pipes::tee),
    ("timeout", timeout::run),
    ("touch", files::touch),
    ("tr", tr::run),
    ("truncate", files::truncate),
    ("uname", machine::uname),
    ("uniq", uniq::run),
    ("which", machine::which),
    ("whoami", owners::whoami),
    ("xargs", pipes::xargs),
    ("xxd", dump::xxd),
    ("yes", seq::yes),
    ("zcat", gzip::run),
];

/// The full-screen programs.
pub static EDITORS: Toolbox = &[
    ("ex", |process| Box::pin(editors::vi(process))),
    ("less", |process| Box::pin(editors::page(process))),
    ("more", |process| Box::pin(editors::page(process))),
    ("nano", |process| Box::pin(editors::nano(process))),
    ("vi", |process| Box::pin(editors::vi(process))),
    ("view", |process| Box::pin(editors::vi(process))),
    ("vim", |process| Box::pin(editors::vi(process))),
    ("watch", watch::run),
];

/// The tools that come with the interpreter, because nearly every script uses them.
pub(crate) static BASICS: Toolbox = &[
    ("[", test::run),
    ("bash", sh::run),
    ("cat", cat::run),
    ("clear", machine::clear),
    ("reset", machine::reset),
    ("echo", echo::run),
    ("false", small::false_),
    ("head", head::run),
    ("ls", ls::run),
    ("printf", printf::run),
    ("pwd", small::pwd),
    ("seq", seq::run),
    ("sh", sh::run),
    ("sleep", small::sleep),
    ("tail", tail::run),
    ("test", test::run),
    ("true", small::true_),
    ("wc", wc::run),
];

/// The tools that bash runs without starting a process.
const BUILTINS: Toolbox = &[
    (":", small::true_),
    ("[", test::run),
    ("echo", echo::run),
    ("false", small::false_),
    ("printf", printf::run),
    ("test", test::run),
    ("true", small::true_),
];

/// Starts the tool with a name, after its code is loaded.
type Start = fn(&'static str, Process) -> LocalBoxFuture<'static, i32>;

/// An installed tool.
struct Tool(&'static str, Start);

impl Program for Tool {
    fn run(&self, process: Process) -> LocalBoxFuture<'static, i32> {
        self.1(self.0, process)
    }

    fn start_cost(&self) -> Option<u64> {
        Some(1_000)
    }
}

/// Replaces the escapes of C strings.
fn unescape(text: &str) -> String {
    let bytes = escape::expand(text.as_bytes(), escape::Style::Format).bytes;
    String::from_utf8_lossy(&bytes).into_owned()
}

/// A tool that is a builtin of the shell.
pub(crate) fn builtin(name: &str) -> Option<Body> {
    BUILTINS.iter().find(|(own, _)| *own == name).map(|(_, body)| *body)
}

/// Runs the tool with this name.
pub(crate) fn run(tools: Toolbox, name: &str, process: Process) -> LocalBoxFuture<'static, i32> {
    match tools.iter().find(|(own, _)| *own == name) {
        Some((_, body)) => body(process),
        None => Box::pin(std::future::ready(127)),
    }
}

/// All tools by name.
pub(crate) fn all() -> impl Iterator<Item = (&'static str, Rc<dyn Program>)> {
    let groups: [(&[&str], Start); 3] = [
        (&const { names::<{ BASICS.len() }>(BASICS) }, run_basic_tool),
        (&const { names::<{ UTILITIES.len() }>(UTILITIES) }, |name, process| {
            let loading = process.load(process.kernel.code.utilities);
            Box::pin(async move { run(loading.await.tools, name, process).await })
        }),
        (&const { names::<{ EDITORS.len() }>(EDITORS) }, |name, process| {
            let loading = process.load(process.kernel.code.editors);
            Box::pin(async move { run(loading.await, name, process).await })
        }),
    ];
    let program = |name, start| (name, Rc::new(Tool(name, start)) as Rc<dyn Program>);
    groups.into_iter().flat_map(move |(names, start)| names.iter().map(move |name| program(*name, start)))
}

/// The names of tools. Computed by the compiler, they do not refer to the code of the tools.
const fn names<const N: usize>(tools: Toolbox) -> [&'static str; N] {
    let mut names = [""; N];
    let mut at = 0;
    while at < N {
        names[at] = tools[at].0;
        at += 1;
    }
    names
}
