//! `cargo xtask serve`: serves the site locally, and builds it unless a folder is given.

use crate::build::local::{self, LocalSite};
use crate::build::site::Build;
use crate::{setup, sh};
use anyhow::{Context, Error, Result, bail};
use lexopt::{Parser, prelude::*};
use notes_folder::Served;
use static_server::Server;
use std::path::PathBuf;

const USAGE: &str = "\
usage: cargo xtask serve [FOLDER] [OPTION...]
       cargo run -- [FOLDER] [OPTION...]

Serves the site, and rebuilds it when you save a file. With a FOLDER of Markdown, the site opens on those notes, and
shows each change that you save.

  --port N         listen on this port instead of 8080; 0 takes any free one
  --host ADDRESS   listen on this address instead of 127.0.0.1; a container needs 0.0.0.0
  --base /x/       serve the site under this path
  --release        build it once as it is shipped, which takes much longer
  --dir DIR        serve a folder that `cargo xtask dist` has built";

pub fn main(words: Vec<String>) -> Result<()> {
    let mut host = static_server::LOOPBACK.to_owned();
    let mut port = 8_080;
    let mut base = None;
    let mut built = None;
    let mut notes = None;
    let mut dev = true;

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("help") | Short('h') => {
                println!("{USAGE}");
                return Ok(());
            }
            Long("host") => host = parser.value()?.string()?,
            Long("port") => port = parser.value()?.parse().context("--port takes a number up to 65535")?,
            Long("base") => base = Some(parser.value()?.string()?),
            Long("dir") => built = Some(parser.value()?),
            // The quick build is also the default.
            Long("dev") => {}
            Long("release") => dev = false,
            Value(folder) if notes.is_none() => notes = Some(PathBuf::from(folder)),
            _ => bail!(argument.unexpected()),
        }
    }

    let base = Build::base(base)?;
    // An occupied port should be reported before a build that takes minutes.
    let listener = static_server::listen_on(&host, port).map_err(Error::msg)?;
    let dir = built.as_ref().map_or_else(local::folder, |dir| sh::root().join(dir));
    let notes = notes.map(|notes| Served::new(&notes, &dir, |line| println!("{line}"))).transpose()?;
    match built {
        // A folder built by `dist` is served as it is.
        Some(_) => {}
        None if dev => LocalSite::start(&base)?,
        None => {
            setup::for_release()?;
            Build { out: dir.clone(), base: base.clone(), dev }.run()?;
        }
    }

    let mut server = Server::new(listener, &dir, &base).map_err(Error::msg)?;
    if let Some(notes) = notes {
        server = server.with_overlay(notes);
    }
    println!("Kubarium is at {}  (Ctrl-C stops it)", server.url().map_err(Error::msg)?);
    server.run();
    Ok(())
}
