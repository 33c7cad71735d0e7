//! `xdg-open`: the machine's browser, a full-screen program that shows one page. It draws the page as text, and also
//! describes its elements in a control sequence, which terminals ignore and the site shows in its preview
//! (`src/views/console/preview.rs`).

mod html;
mod text;

use crate::cluster::output;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use calendar::micros::SECOND;
use html::Piece;
use shell::options::Spec;
use shell::{Process, Screen, read_options};

/// The start of the control sequence. It continues with a page in Base64, or with a number of lines to scroll after
/// `@`, and ends with BEL.
const PREVIEW: &str = "\x1b]7787;";
/// The most bytes of a page that are shown.
const PAGE: usize = 64 << 10;
/// How often it tries again after a refusal, once a second. kube-proxy needs a moment for a new Service.
const RETRIES: u32 = 2;
const KEYS: &str = "r reloads, q closes, the arrow keys scroll";

struct Page {
    /// The address after all redirects.
    url: String,
    /// The status code, or why there is none.
    status: String,
    pieces: Vec<Piece>,
}

pub async fn run(process: &Process) -> i32 {
    let options = read_options!(process, Spec::new(""), 1);
    let [target] = &options.operands[..] else {
        process.eprint("Usage: xdg-open { file | URL }\n");
        return 1;
    };
    if target.contains("://") {
        open(process, target).await;
    } else if process.fs().exists(&process.path(target)) {
        open(process, &format!("file://{}", process.path(target))).await;
    } else {
        process.eprint(format!("xdg-open: file '{target}' does not exist\n"));
        return 2;
    }
    0
}

/// Shows a page until you close it. Without a terminal, it prints the text of the page.
pub async fn open(process: &Process, url: &str) {
    process.notice(
        "Kubarium's browser is a preview of one page: it runs no scripts, loads no images or style sheets, and its links \
         and forms do nothing; use xdg-open URL for another page.",
    );
    let mut page = load(process, url).await;
    process.stdout.flush().await;
    let screen = process.stdout_is_terminal().then(|| Screen::take(&process.stdin, &process.stdout)).flatten();
    let Some(screen) = screen else {
        return process
            .print(text::lines(&page.pieces, 80).into_iter().map(|line| line + "\n").collect::<String>())
            .await;
    };
    screen.draw(&page.described());
    let mut top = 0;
    loop {
        top = page.draw(&screen, top);
        let keys = screen.keys().await;
        if keys == "\x1b" || keys.contains(['q', '\x03', '\x04']) {
            return;
        }
        let count = |all: &[&str]| all.iter().map(|key| keys.matches(key).count() as isize).sum::<isize>();
        let lines =
            count(&["[B", "OB", "j"]) - count(&["[A", "OA", "k"]) + 10 * (count(&["[6~", " "]) - count(&["[5~"]));
        if keys.contains('r') {
            (page, top) = (load(process, url).await, 0);
            screen.draw(&page.described());
        } else if lines != 0 {
            top = top.saturating_add_signed(lines);
            screen.draw(&format!("{PREVIEW}@{lines}\x07"));
        }
    }
}

async fn load(process: &Process, url: &str) -> Page {
    let answer = match url.strip_prefix("file://") {
        Some(path) => {
            let kind = if path.ends_with(".html") || path.ends_with(".htm") { "text/html" } else { "text/plain" };
            let content = process.fs().read(&process.path(path)).map_err(|why| format!("{path}: {why}"));
            content.map(|content| format!("{}\n{url}\n\n{kind}", yaml::text(&content)))
        }
        None => {
            let facts = "\\n%{url_effective}\\n%{http_code}\\n%{content_type}";
            let accept = "Accept: text/html,*/*";
            let words = ["curl", "-sSL", "-m", "10", "-A", "Mozilla/5.0", "-H", accept, "-w", facts, url];
            let mut answer = output(process, &words).await;
            for _ in 0..RETRIES {
                if answer.as_ref().is_err_and(|why| why.starts_with("curl: (7)")) {
                    process.sleep(SECOND).await;
                    answer = output(process, &words).await;
                }
            }
            answer
        }
    };
    let answer = match answer {
        Ok(answer) => answer,
        Err(why) => {
            let why = why.split_once(") ").map_or(why.as_str(), |(_, why)| why);
            let pieces = [html::element("h1", "This page cannot be reached"), html::element("p", why)].concat();
            return Page { url: url.to_owned(), status: "No response".to_owned(), pieces };
        }
    };
    let mut parts = answer.rsplitn(4, '\n');
    let [kind, status, url, body] = [(); 4].map(|()| parts.next().unwrap_or_default());
    let shown = &body[..body.floor_char_boundary(PAGE)];
    if shown.len() < body.len() {
        process.notice(format!(
            "Kubarium's browser shows only the first {} KiB of a page: use curl for all of it.",
            PAGE >> 10
        ));
    }
    let is_html = kind.contains("html") || kind.is_empty() && shown.trim_start().starts_with('<');
    let pieces = if is_html { html::parse(shown) } else { html::element("pre", shown) };
    Page { url: url.to_owned(), status: status.to_owned(), pieces }
}

impl Page {
    /// The control sequence with the address, the status and the pieces, separated by NUL.
    fn described(&self) -> String {
        let piece = |piece: &Piece| match piece {
            Piece::Open(tag) => format!("<{tag}"),
            Piece::Attribute(name, value) => format!("={name} {value}"),
            Piece::Close(_) => ">".to_owned(),
            Piece::Text(text) => format!("\"{text}"),
            Piece::Style(rules) => format!("{{{rules}"),
        };
        let all = [self.url.clone(), self.status.clone()].into_iter().chain(self.pieces.iter().map(piece));
        let all: Vec<String> = all.map(|record| record.replace('\0', "")).collect();
        format!("{PREVIEW}{}\x07", STANDARD.encode(all.join("\0")))
    }

    /// Draws the text from line `top` on, or its end. Returns the first line that is visible.
    fn draw(&self, screen: &Screen, top: usize) -> usize {
        let (rows, columns) = screen.size();
        let (lines, room) = (text::lines(&self.pieces, columns), rows.saturating_sub(2));
        let top = top.min(lines.len().saturating_sub(room));
        let bar = |row: usize, words: &str| {
            let words: String = words.chars().filter(|c| !c.is_control()).take(columns).collect();
            format!("\x1b[{row};1H\x1b[7m{words:<columns$}\x1b[m")
        };
        let mut codes = format!("\x1b[?25l\x1b[2J{}", bar(rows, KEYS));
        for (at, line) in lines.iter().skip(top).take(room).enumerate() {
            codes += &format!("\x1b[{};1H{line}", at + 2);
        }
        screen.draw(&(codes + &bar(1, &format!("{}  {}", self.url, self.status))));
        top
    }
}
