//! `cargo xtask serve`: serves the site locally, and builds it unless a folder is given.

use crate::build::local::{self, LocalSite};
use crate::build::site::Build;
use crate::{setup, sh};
use anyhow::{Context, Error, Result, bail};
use lexopt::{Parser, prelude::*};
use static_server::Server;

pub fn main(words: Vec<String>) -> Result<()> {
    let mut port = 8_080;
    let mut base = None;
    let mut built = None;
    let mut dev = true;

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("port") => port = parser.value()?.parse().context("--port takes a number up to 65535")?,
            Long("base") => base = Some(parser.value()?.string()?),
            Long("dir") => built = Some(parser.value()?),
            // The quick build is also the default.
            Long("dev") => {}
            Long("release") => dev = false,
            _ => bail!(argument.unexpected()),
        }
    }

    let base = Build::base(base)?;
    // An occupied port should be reported before a build that takes minutes.
    let listener = static_server::listen(port).map_err(Error::msg)?;
    let dir = match built {
        // A folder built by `dist` is served as it is.
        Some(dir) => sh::root().join(dir),
        None if dev => {
            LocalSite::start(&base)?;
            local::folder()
        }
        None => {
            setup::for_release()?;
            Build { out: local::folder(), base: base.clone(), dev }.run()?;
            local::folder()
        }
    };
    let server = Server::new(listener, &dir, &base).map_err(Error::msg)?;
    println!("Kubarium is at {}  (Ctrl-C stops it)", server.url().map_err(Error::msg)?);
    server.run();
    Ok(())
}
