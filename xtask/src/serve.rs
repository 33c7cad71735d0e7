//! `cargo xtask serve`: runs the setup and the build, and serves the site locally.

use crate::site::Build;
use crate::{live_reload, setup, sh};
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
        None => {
            if dev { setup::for_build() } else { setup::for_release() }?;
            let build = Build { out: sh::target_dir().join("site"), base: base.clone(), dev };
            build.run()?;

            let out = build.out.clone();
            if dev {
                std::thread::spawn(move || live_reload::watch(&build.out, &build.base));
            }
            out
        }
    };
    let server = Server::new(listener, &dir, &base).map_err(Error::msg)?;
    println!("Kubarium is at {}  (Ctrl-C stops it)", server.url().map_err(Error::msg)?);
    server.run();
    Ok(())
}
