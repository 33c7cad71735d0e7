//! `dmesg`: prints the kernel's log.

use calendar::Moment;
use calendar::micros::SECOND;
use machine_api::node::KernelLine;
use shell::Process;

use program::Services;
use shell::options::Spec;
use shell::read_options;

const OPTIONS: Spec = Spec::new("-T --ctime, -t --notime, -w --follow")
    .inert("-k --kernel, -P --nopager")
    .unsupported("-H --human, -l --level LEVELS, -x --decode, -e --reltime, -c --read-clear, -C --clear");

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

pub async fn run(process: Process, node: Services) -> i32 {
    let options = read_options!(process, OPTIONS, 1);
    let time = match options.last_of("Tt") {
        Some('T') => Time::Calendar,
        Some(_) => Time::None,
        None => Time::Uptime,
    };
    let mut newest = None;
    loop {
        let mut lines = node.kernel_log().await.unwrap_or_default();
        lines.retain(|line| Some(line.at) > newest);
        newest = lines.last().map(|line| line.at).or(newest);
        process.print(lines.iter().map(|line| shown(line, &process, time)).collect::<String>()).await;
        if !options.has("--follow") {
            return 0;
        }
        process.sleep(POLL).await;
    }
}
