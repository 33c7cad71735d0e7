//! `dmesg`: prints the kernel's log.

use calendar::Moment;
use machine_api::node::KernelLine;
use shell::Process;

use program::Services;

const SECOND: u64 = 1_000_000;
/// The polling interval of `-w` in microseconds.
const POLL: u64 = 200_000;

/// When the line was written.
pub fn moment(line: &KernelLine, process: &Process) -> Moment {
    let started = process.wall_clock().saturating_sub_unsigned(process.now());
    Moment::of(started.saturating_add_unsigned(line.at).div_euclid(SECOND.cast_signed()))
}

fn shown(line: &KernelLine, process: &Process, time: Time) -> String {
    let KernelLine { at, text } = line;
    match time {
        Time::None => format!("{text}\n"),
        Time::Uptime => format!("[{:5}.{:06}] {text}\n", at / SECOND, at % SECOND),
        Time::Calendar => {
            let moment = moment(line, process);
            let (weekday, month) = (moment.weekday_name(), moment.month_name());
            format!("[{weekday} {month} {:2} {} {}] {text}\n", moment.day, moment.time(), moment.year)
        }
    }
}

/// How the time of a line is shown.
#[derive(Clone, Copy)]
enum Time {
    None,
    Uptime,
    Calendar,
}

/// The options: how to show times, and whether to wait for new lines.
fn options(words: &[String]) -> Result<(Time, bool), String> {
    let (mut time, mut follows) = (Time::Uptime, false);
    for word in words {
        let letters = match word.as_str() {
            "--ctime" => "T",
            "--notime" => "t",
            "--follow" => "w",
            "--kernel" | "--nopager" => "",
            long if long.starts_with("--") => return Err(format!("unrecognized option '{long}'")),
            word => word.strip_prefix('-').ok_or("bad usage")?,
        };
        for letter in letters.chars() {
            match letter {
                'T' => time = Time::Calendar,
                't' => time = Time::None,
                'w' => follows = true,
                'k' | 'P' => {}
                _ => return Err(format!("invalid option -- '{letter}'")),
            }
        }
    }
    Ok((time, follows))
}

pub async fn run(process: Process, node: Services) -> i32 {
    let (time, follows) = match options(&process.args[1..]) {
        Ok(options) => options,
        Err(why) => {
            process.eprint(format!("dmesg: {why}\nTry 'dmesg --help' for more information.\n"));
            return 1;
        }
    };
    let mut newest = None;
    loop {
        let mut lines = node.kernel_log().await.unwrap_or_default();
        lines.retain(|line| Some(line.at) > newest);
        newest = lines.last().map(|line| line.at).or(newest);
        process.print(lines.iter().map(|line| shown(line, &process, time)).collect::<String>()).await;
        if !follows {
            return 0;
        }
        process.sleep(POLL).await;
    }
}
