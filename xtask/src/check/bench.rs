//! `cargo xtask bench`: runs the native benchmarks. `bench etcd` compares the simulated cluster with a real one, and
//! `bench kubernetes` measures clusters of nodes and pods, natively and in Chromium. `bench page`,
//! `bench views`, `bench waits`, `bench stutter`, `bench tips` and `bench lighthouse` measure the built site.

use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::Receiver;
use std::time::Duration;

use crate::build::modules::{self, FAST, TARGET};
use crate::build::optimize;
use crate::check::processor;
use crate::{setup, sh};
use anyhow::{Context, Error, Result, anyhow, bail};
use lexopt::{Parser, prelude::*};
use static_server::Server;
use xshell::Cmd;

pub fn main(words: Vec<String>) -> Result<()> {
    match words.first().map(String::as_str) {
        Some("etcd") => return etcd(words[1..].to_vec()),
        Some("kubernetes") => return kubernetes(words[1..].to_vec()),
        Some("page") => return Ok(site_script("load.mjs")?.args(&words[1..]).run()?),
        Some("lighthouse") => {
            return Ok(site_script("lighthouse.mjs")?.arg("--performance").args(&words[1..]).run()?);
        }
        Some("tips") => return Ok(site_script("tip-time.mjs")?.run()?),
        Some("stutter") => {
            return Ok(site_script(PLAYWRIGHT)?.args(["test", "--project=bench", "--workers=1", "smooth"]).run()?);
        }
        Some(name @ ("views" | "waits")) => return beside_program(name, &words[1..]),
        _ => {}
    }
    Ok(sh::cargo().args(["run", "--quiet", "--release", "-p", "kubarium-cli", "--", "bench"]).args(words).run()?)
}

/// Playwright's command, from `tests/browser`.
const PLAYWRIGHT: &str = "node_modules/@playwright/test/cli.js";

/// A script that measures the site in `dist/`.
fn site_script(name: &str) -> Result<Cmd<'static>> {
    setup::for_browsers()?;
    if !crate::build::site::dist_dir().join("index.html").is_file() {
        bail!("there is no built site: run `cargo xtask dist` first");
    }
    crate::check::test::browser_script(name)
}

/// Runs the benchmark of the page with this name, which also times the same work in the program. Further words go to
/// Playwright, such as `--grep store`.
fn beside_program(name: &str, words: &[String]) -> Result<()> {
    sh::cargo().args(["build", "--quiet", "--release", "-p", "kubarium-cli", "--bin", "kubarium"]).run()?;
    let program = sh::target_dir().join("release/kubarium");

    let playwright = site_script(PLAYWRIGHT)?.env("KUBARIUM_PROGRAM", program);
    Ok(playwright.args(["test", "--project=bench", "--workers=1", name]).args(words).run()?)
}

/// The results of an arm: for each measurement its name, the number of operations, and the elapsed and processor time
/// in milliseconds.
type Figures = Vec<(String, f64, [f64; 2])>;

/// Clients wait for a response before the next request, values have 256 bytes, and requests go to the leader. The real
/// members run on this machine with their data in memory. A simulated member waits for its disk in simulated time.
///
/// If an arm fails, the error is printed and the others continue.
fn etcd(words: Vec<String>) -> Result<()> {
    let mut keys = "1000000".to_owned();
    let mut puts = "200000".to_owned();

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("keys") => keys = parser.value()?.string()?,
            Long("puts") => puts = parser.value()?.string()?,
            _ => bail!(argument.unexpected()),
        }
    }

    let plan = ["--keys", &keys, "--puts", &puts];
    sh::cargo().args(["build", "--quiet", "--release", "-p", "kubarium-bench"]).run()?;
    let mut arms = Vec::new();
    let mut failed = Vec::new();
    for arm in ["native", "traced", "wasm", "real"] {
        println!("--- {arm}");
        let mut figures = Figures::new();
        let outcome = match arm {
            "wasm" => in_chromium(FAST, &format!("keys={keys}&puts={puts}"), &mut |line, worked| {
                let figure = figure(line).map(|(what, times, [millis, _])| (what, times, [millis, worked]));
                figures.extend(figure);
            }),
            "real" if sh::command("etcd").arg("--version").read().is_err() => {
                Err(anyhow!("no etcd on this machine (`apt-get install etcd-server etcd-client`)"))
            }
            arm => native(arm, &plan, &mut figures),
        };
        if let Err(error) = outcome {
            println!("the {arm} arm has failed: {error:#}");
            failed.push(arm);
        }
        arms.push((arm, figures));
    }
    print!("{}", table(&arms));
    if failed.is_empty() { Ok(()) } else { Err(anyhow!("these arms have failed: {}", failed.join(", "))) }
}

fn native(arm: &str, plan: &[&str], figures: &mut Figures) -> Result<()> {
    let bench = sh::cargo().args(["run", "--quiet", "--release", "-p", "kubarium-bench", "--", arm]).args(plan);
    sh::run_lines(bench, |line| figures.extend(figure(line)))
}

fn figure(line: &str) -> Option<(String, f64, [f64; 2])> {
    let mut parts = line.split('\t');
    let what = parts.next()?.to_string();
    let mut number = || parts.next()?.parse().ok();
    Some((what, number()?, [number()?, number()?]))
}

/// Measures Kubernetes clusters: three nodes, two hours of them, 1,000 pods on 100 nodes, and the requested numbers of
/// both.
fn kubernetes(words: Vec<String>) -> Result<()> {
    let mut nodes = "1000".to_owned();
    let mut pods = "10000".to_owned();
    let mut only = String::new();
    let mut profile = FAST.to_owned();

    let mut parser = Parser::from_args(words);
    while let Some(argument) = parser.next()? {
        match argument {
            Long("nodes") => nodes = parser.value()?.string()?,
            Long("pods") => pods = parser.value()?.string()?,
            Long("only") => only = parser.value()?.string()?,
            Long("profile") => profile = parser.value()?.string()?,
            _ => bail!(argument.unexpected()),
        }
    }

    println!("--- native");
    let bench = sh::cargo()
        .args(["run", "--quiet", "--release", "-p", "kubarium-bench", "--", "kubernetes"])
        .args(["--nodes", &nodes, "--pods", &pods, "--only", &only]);
    let mut native = Vec::new();
    sh::run_lines(bench, |line| native.extend(size(line, None)))?;
    println!("--- wasm, profile {profile}");
    let (query, mut wasm) = (format!("nodes={nodes}&pods={pods}&only={only}"), Vec::new());
    in_chromium(&profile, &query, &mut |line, worked| wasm.extend(size(line, Some(worked))))?;
    print!("{}", sizes(&native, &wasm));
    Ok(())
}

/// The results for a cluster size: the name, processor seconds, MiB, and seconds of world time.
type Size = (String, f64, f64, f64);

fn size(line: &str, worked: Option<f64>) -> Option<Size> {
    let parts: Vec<&str> = line.split('\t').collect();
    let [what, _, _, processors, bytes, world] = parts[..] else { return None };
    let millis = worked.map_or_else(|| processors.parse().ok(), Some)?;
    Some((what.to_string(), millis / 1e3, bytes.parse::<f64>().ok()? / f64::from(1 << 20), world.parse().ok()?))
}

/// Formats processor seconds and memory, natively and in the browser, with the corresponding world time.
fn sizes(native: &[Size], wasm: &[Size]) -> String {
    let mut out = format!(
        "\n{:<36}{:>12}{:>12}{:>12}{:>12}{:>12}\n",
        "seconds of processor time", "native", "wasm", "native MiB", "wasm MiB", "world s"
    );
    for (what, there, there_memory, world) in wasm {
        let (seconds, memory) =
            native.iter().find(|one| one.0 == *what).map_or((f64::NAN, f64::NAN), |one| (one.1, one.2));
        out.push_str(&format!(
            "{what:<36}{seconds:>12.2}{there:>12.2}{memory:>12.0}{there_memory:>12.0}{world:>12.0}\n"
        ));
    }
    out
}

/// Builds the module in the same way as the cluster's: with its profile, standard library and wasm-opt.
/// Returns its folder.
fn build_for_browser(profile: &str) -> Result<PathBuf> {
    let cargo = sh::cargo().args([
        "build",
        "--quiet",
        "--profile",
        profile,
        "--target",
        TARGET,
        "--lib",
        "-p",
        "kubarium-bench",
    ]);
    modules::beside_bindgen(|| Ok(setup::for_browser(cargo, profile).run()?))?;
    let module = sh::target_dir().join(TARGET).join(profile).join("kubarium_bench.wasm");
    let web = sh::target_dir().join("bench-web");
    modules::bindgen("kubarium_bench", &module, &web, modules::For::Browser)?;
    optimize::shrink(&web, "kubarium_bench")?;
    for file in ["index.html", "page.js", "worker.js"] {
        let from = sh::root().join("tests/bench/web").join(file);
        sh::files().copy_file(&from, web.join(file))?;
    }
    Ok(web)
}

/// A browser that ends when this value is dropped.
struct Browser(Child, PathBuf);

impl Drop for Browser {
    fn drop(&mut self) {
        // The process can be a script that has started the browser. These only fail if the processes have already ended.
        let family = processor::family(self.0.id());
        let _ =
            Command::new("kill").arg("-KILL").args(family.iter().map(u32::to_string)).stderr(Stdio::null()).status();
        let _ = self.0.kill();
        let _ = self.0.wait();
        let _ = std::fs::remove_dir_all(&self.1);
    }
}

/// Runs the benchmark in Chromium's Web Worker. `hear` gets each line, and the processor time in milliseconds since the
/// previous one.
fn in_chromium(profile: &str, query: &str, hear: &mut dyn FnMut(&str, f64)) -> Result<()> {
    setup::for_release()?;
    setup::for_browsers()?;
    let web = build_for_browser(profile)?;
    let (server, heard) =
        Server::new(static_server::listen(0).map_err(Error::msg)?, &web, "/").map_err(Error::msg)?.heard();
    let url = format!("{}?{query}", server.url().map_err(Error::msg)?);
    std::thread::spawn(move || server.run());
    let chromium = setup::chromium().context("no Chromium; `cargo xtask setup` installs it on Debian")?;
    let profile = std::env::temp_dir().join(format!("kubarium-bench-{}", std::process::id()));
    let mut command = Command::new(chromium);
    command
        .args(["--headless=new", "--no-sandbox", "--disable-gpu", "--no-first-run"])
        .arg(format!("--user-data-dir={}", profile.display()))
        .arg(url);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    let child = command.spawn().context("Chromium does not start")?;
    let browser = Browser(child, profile);
    lines_from(&heard, &|| browser.processor_millis(), hear)
}

impl Browser {
    /// The processor time of this browser's pages, and so of the worker in the only one.
    fn processor_millis(&self) -> f64 {
        let processes = processor::family(self.0.id()).into_iter().map(processor::folder).filter_map(|process| {
            std::fs::read_to_string(process.join("cmdline")).ok()?.contains("--type=renderer").then_some(())?;
            Some(processor::times(&process)?.own.as_secs_f64() * 1e3)
        });
        processes.sum()
    }
}

/// Reads the reports of the page until it is finished.
fn lines_from(heard: &Receiver<String>, processors: &dyn Fn() -> f64, hear: &mut dyn FnMut(&str, f64)) -> Result<()> {
    /// No single measurement takes longer, even on a slow and busy machine.
    const PATIENCE: Duration = Duration::from_secs(1_800);
    let mut before = 0.0;
    loop {
        let line = heard.recv_timeout(PATIENCE).map_err(|_| anyhow!("the page in Chromium has fallen silent"))?;
        match line.as_str() {
            "end" => return Ok(()),
            line => {
                println!("{line}");
                if let Some(error) = line.strip_prefix("error\t") {
                    bail!("{error}");
                }
                let worked = processors();
                hear(line, worked - before);
                before = worked;
            }
        }
    }
}

/// Formats the operations per second of elapsed and of processor time for each arm, with the ratio between the real
/// cluster and the simulated one in the browser, and then the relative cost of a put among many keys. On a busy
/// machine, only the second table is comparable.
fn table(arms: &[(&str, Figures)]) -> String {
    let mut out = String::new();
    for (clock, title) in ["a second", "a second of processor time"].into_iter().enumerate() {
        out.push_str(&format!("\n{title:<32}"));
        arms.iter().for_each(|(arm, _)| out.push_str(&format!("{arm:>12}")));
        out.push_str("   wasm/real\n");
        let rate = |arm: &str, what: &str| {
            let figures = &arms.iter().find(|(name, _)| *name == arm)?.1;
            let (_, times, millis) = figures.iter().find(|(name, ..)| name == what)?;
            (millis[clock] > 0.0).then(|| times / millis[clock] * 1e3)
        };
        let mut rows: Vec<&str> = Vec::new();
        for (what, ..) in arms.iter().flat_map(|(_, figures)| figures) {
            if !rows.contains(&what.as_str()) {
                rows.push(what);
            }
        }
        for what in &rows {
            out.push_str(&format!("{what:<32}"));
            for (arm, _) in arms {
                out.push_str(&rate(arm, what).map_or(format!("{:>12}", "-"), |rate| format!("{rate:>12.0}")));
            }
            if let (Some(wasm), Some(real)) = (rate("wasm", what), rate("real", what)) {
                out.push_str(&format!("{:>12.1}", wasm / real));
            }
            out.push('\n');
        }
        let among: Vec<&&str> = rows.iter().filter(|what| what.starts_with("put, among")).collect();
        if let [few, many] = among[..] {
            out.push_str(&format!("{:<32}", "cost among many / among few"));
            for (arm, _) in arms {
                let ratio = rate(arm, few).zip(rate(arm, many)).map(|(few, many)| few / many);
                out.push_str(&ratio.map_or(format!("{:>12}", "-"), |ratio| format!("{ratio:>12.2}")));
            }
            out.push('\n');
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::{figure, table};

    #[test]
    fn the_table_compares_two_runs() {
        let arm = |line: &str| figure(line).into_iter().collect();
        let shown = table(&[("wasm", arm("put\t1000\t10.0\t0.0")), ("real", arm("put\t1000\t100.0\t200.0"))]);
        let rows: Vec<Vec<&str>> = shown.lines().map(|line| line.split_whitespace().collect()).collect();
        assert_eq!(rows[2], ["put", "100000", "10000", "10.0"], "{shown}");
        assert_eq!(rows[5], ["put", "-", "5000"], "{shown}");
        let one = |lines: &[&str]| lines.iter().filter_map(|line| figure(line)).collect();
        let shown = table(&[
            ("native", one(&[])),
            ("wasm", one(&["put, among 10 keys\t10\t10.0\t0.0", "put, among 99 keys\t10\t15.0\t0.0"])),
        ]);
        let ratio = shown.lines().find(|line| line.starts_with("cost")).unwrap_or_default();
        assert!(ratio.ends_with("           -        1.50"), "{shown}");
        assert!(figure("no figure").is_none());
    }
}
