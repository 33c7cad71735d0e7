//! `cargo xtask serve`: runs the setup and the build, and serves the site locally.

use crate::args::Args;
use crate::site::Build;
use crate::{live_reload, setup, sh};
use static_server::Server;

pub fn main(words: Vec<String>) -> Result<(), String> {
    let mut args = Args::new(words);
    let port = args.value("--port")?.unwrap_or_else(|| "8080".to_string());
    let port: u16 = port.parse().map_err(|_| format!("--port takes a number up to 65535, not {port:?}"))?;
    let base = Build::base(args.value("--base")?)?;
    let built = args.value("--dir")?;
    // The quick build is also the default.
    args.switch("--dev");
    let dev = !args.switch("--release");
    args.finish()?;
    // An occupied port should be reported before a build that takes minutes.
    let listener = static_server::listen(port)?;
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
    let server = Server::new(listener, &dir, &base)?;
    println!("Kubarium is at {}  (Ctrl-C stops it)", server.url()?);
    server.run();
    Ok(())
}
