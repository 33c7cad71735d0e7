//! `serve`: serves the site from the folder that comes with the program, and perhaps a folder of notes in it.

use crate::options;
use lexopt::{Arg, Parser};
use notes_folder::Served;
use provers::output;
use static_server::Server;
use std::path::{Path, PathBuf};

const PORT: u16 = 8080;
/// The path of the site in an archive, relative to the program's folder `bin`.
const BESIDE: &str = "../share/kubarium/site";

/// Instructions for the case that there is no site.
const HOW: &str = "\
`kubarium serve` needs the files of the site. An archive of Kubarium contains them; a program that you installed with
`cargo install` comes without them. You can get them in two ways:

  unpack an archive and start its bin/kubarium
  build the site in a checkout with `cargo xtask dist`, then name it: kubarium serve --site DIR/dist
";

/// `serve [FOLDER] [--port N] [--site DIR]`
pub fn run(words: &[String]) -> Result<(), String> {
    let (mut port, mut site, mut notes) = (PORT, None, None);
    let mut parser = Parser::from_args(words);
    while let Some(arg) = parser.next().map_err(|error| format!("serve: {error}"))? {
        match arg {
            Arg::Long("port") => port = options::port("port", &mut parser)?,
            Arg::Long("site") => {
                site = Some(PathBuf::from(parser.value().map_err(|_| "--site takes a folder")?));
            }
            Arg::Value(folder) if notes.is_none() => notes = Some(PathBuf::from(folder)),
            Arg::Long("help") | Arg::Short('h') => return output::print(crate::help::USAGE).map(drop),
            arg => return Err(format!("serve: {}; `kubarium --help` lists the options", arg.unexpected())),
        }
    }
    let dir = match site {
        Some(dir) => dir,
        None => beside().ok_or_else(|| format!("There is no site beside this program.\n\n{HOW}"))?,
    };
    let mut server = Server::open(static_server::listen(port)?, &dir)
        .map_err(|error| format!("The site is missing or damaged: {error}\n\n{HOW}"))?;
    if let Some(notes) = notes {
        // The server goes on if nobody reads its output.
        let served = Served::new(&notes, &dir, |line| _ = output::print(&format!("{line}\n")));
        server = server.with_overlay(served.map_err(|error| format!("serve: {error}"))?);
    }
    output::print(&format!("Kubarium is at {}  (Ctrl-C stops it)\n", server.url()?))?;
    server.run();
    Ok(())
}

/// The site in the archive from which this program was started, even through a link.
pub fn beside() -> Option<PathBuf> {
    let program = std::env::current_exe().ok()?.canonicalize().ok()?;
    let site = program.parent()?.join(Path::new(BESIDE)).canonicalize().ok()?;
    site.is_dir().then_some(site)
}
