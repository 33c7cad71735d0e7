//! `event-simulator`: an application that logs simulated user actions every second, to its output and to a file.

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::Behaviour;
use calendar::Moment;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour =
    Behaviour { programs: &[("event-simulator", |process, _| Box::pin(run(process)))], ..PLAIN };

const FILE: &str = "/log/app.log";
const SECOND: u64 = 1_000_000;
/// Repeated warnings: the interval in seconds, the user, and the message.
const WARNINGS: [(u64, &str); 2] = [
    (5, "USER5 cannot sign in: too many wrong passwords have locked the account"),
    (8, "USER7 cannot place an order: the item is sold out"),
];

async fn run(process: Process) -> i32 {
    // `LOG_HANDLERS=file` disables the output.
    let to_output = process.var("LOG_HANDLERS").is_none_or(|handlers| handlers != "file");
    let files = process.fs();
    let _ = files.mkdir_all(shell::path::parent(FILE));
    for second in 1_u64.. {
        let now = process.wall_clock();
        let stamp = Moment::of(now.div_euclid(1_000_000));
        let (year, month, day, time) = (stamp.year, stamp.month, stamp.day, stamp.time());
        let head = format!("[{year}-{month:02}-{day:02} {time},{:03}]", now.rem_euclid(1_000_000) / 1_000);
        let chance = process.random();
        let user = 1 + chance % 4;
        let event = match chance / 4 % 5 {
            0 => "signed in".to_owned(),
            1 => "signed out".to_owned(),
            page => format!("opened page {}", page - 1),
        };
        let mut lines = format!("{head} INFO in event-simulator: USER{user} {event}\n");
        for (_, words) in WARNINGS.iter().filter(|(every, _)| second % every == 0) {
            lines.push_str(&format!("{head} WARNING in event-simulator: {words}\n"));
        }
        // If the disk is full, the application continues without its file.
        let _ = files.append(FILE, lines.as_bytes());
        if to_output {
            process.print(lines).await;
        }
        process.sleep(SECOND).await;
    }
    0
}
