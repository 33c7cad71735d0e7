//! `date`.

use calendar::{Moment, days};

use super::zone::TimeZone;
use crate::options::{Options, Spec};
use crate::os::future::LocalBoxFuture;
use crate::os::process::Process;
use crate::read_options;

const DAYS: [&str; 7] = ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"];
const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

/// The capability that allows setting the clock (`capabilities(7)`).
const SYS_TIME: u8 = 25;

/// Formats a time in UTC for `date`.
pub fn format(seconds: i64, nanos: u32, format: &str) -> String {
    format_in((0, "UTC"), seconds, nanos, format)
}

/// Formats a time in the time zone of a process.
pub fn format_local(process: &Process, seconds: i64, format: &str) -> String {
    let local = TimeZone::of(process);
    format_in((local.offset(seconds), &local.abbreviation(seconds)), seconds, 0, format)
}

/// Formats a time in a time zone, given by its offset in seconds and its abbreviation.
fn format_in((offset, zone): (i64, &str), seconds: i64, nanos: u32, format: &str) -> String {
    let Moment { year, month, day, hour, minute, second, weekday } = Moment::of(seconds + offset);
    let today = days(year, month.into(), day.into());
    let of_year = today - days(year, 1, 1) + 1;
    let half = if hour % 12 == 0 { 12 } else { hour % 12 };
    let month_name = MONTHS[usize::from(month) - 1];
    let day_name = DAYS[usize::from(weekday)];
    let noon = if hour < 12 { "AM" } else { "PM" };
    // The week of ISO 8601 belongs to the year of its Thursday.
    let thursday = today - i64::from(weekday + 6) % 7 + 3;
    let iso_year = Moment::of(thursday * 86_400).year;
    let mut out = String::new();
    let mut chars = format.chars();
    while let Some(c) = chars.next() {
        if c != '%' {
            out.push(c);
            continue;
        }
        let (mut flag, mut digits, mut colons) = (' ', 9, 0);
        let mut kind = chars.next().unwrap_or('%');
        while matches!(kind, '-' | '_' | '^' | '#' | ':' | '0'..='9') {
            match kind {
                ':' => colons += 1,
                '1'..='9' => digits = kind as usize - '0' as usize,
                other => flag = other,
            }
            kind = chars.next().unwrap_or('%');
        }
        let two = |number: i64| format!("{number:02}");
        let piece = match kind {
            'Y' => year.to_string(),
            'y' => two(year.rem_euclid(100)),
            'C' => two(year / 100),
            'm' => two(month.into()),
            'd' => two(day.into()),
            'e' => format!("{day:2}"),
            'H' => two(hour.into()),
            'I' => two(half.into()),
            'l' => format!("{half:2}"),
            'k' => format!("{hour:2}"),
            'M' => two(minute.into()),
            'S' => two(second.into()),
            'N' => format!("{nanos:09}").chars().take(digits).collect(),
            's' => seconds.to_string(),
            'j' => format!("{of_year:03}"),
            'a' => day_name[..3].to_owned(),
            'A' => day_name.to_owned(),
            'b' | 'h' => month_name[..3].to_owned(),
            'B' => month_name.to_owned(),
            'p' => noon.to_owned(),
            'P' => noon.to_lowercase(),
            'q' => ((month - 1) / 3 + 1).to_string(),
            'u' => if weekday == 0 { 7 } else { weekday }.to_string(),
            'w' => weekday.to_string(),
            'U' => two((of_year + 6 - i64::from(weekday)) / 7),
            'W' => two((of_year + 6 - i64::from(weekday + 6) % 7) / 7),
            'V' => two((thursday - days(iso_year, 1, 1)) / 7 + 1),
            'G' => iso_year.to_string(),
            'g' => two(iso_year.rem_euclid(100)),
            'F' => format!("{year}-{month:02}-{day:02}"),
            'T' | 'X' => format!("{hour:02}:{minute:02}:{second:02}"),
            'R' => format!("{hour:02}:{minute:02}"),
            'r' => format!("{half:02}:{minute:02}:{second:02} {noon}"),
            'D' | 'x' => format!("{month:02}/{day:02}/{:02}", year.rem_euclid(100)),
            'c' => {
                format!("{} {} {day:2} {hour:02}:{minute:02}:{second:02} {year}", &day_name[..3], &month_name[..3])
            }
            'z' => {
                let (sign, minutes) = (if offset < 0 { '-' } else { '+' }, offset.abs() / 60);
                let (colon, end) = [("", ""), (":", ""), (":", ":00")][colons.min(2)];
                format!("{sign}{:02}{colon}{:02}{end}", minutes / 60, minutes % 60)
            }
            'Z' => zone.to_owned(),
            'n' => "\n".to_owned(),
            't' => "\t".to_owned(),
            '%' => "%".to_owned(),
            other => format!("%{other}"),
        };
        let bare = piece.trim_start_matches(['0', ' ']);
        let bare = if bare.is_empty() && piece.ends_with('0') { "0" } else { bare };
        let is_number = piece.trim_start().chars().all(|c| c.is_ascii_digit());
        out.push_str(&match flag {
            '-' if is_number => bare.to_owned(),
            '_' if is_number => format!("{bare:>width$}", width = piece.len()),
            '^' | '#' => piece.to_uppercase(),
            _ => piece,
        });
    }
    out
}

/// The number of a month, given by its name or a prefix of it.
fn month_of(word: &str) -> Option<i64> {
    let word = word.trim_end_matches(['.', ',']).to_lowercase();
    let found = MONTHS.iter().zip(1..).find(|(name, _)| word.len() > 2 && name.to_lowercase().starts_with(&word));
    found.map(|(_, number)| number)
}

/// A year with two digits is between 1969 and 2068.
fn full_year(year: i64) -> i64 {
    if (0..100).contains(&year) { 1969 + (year + 31) % 100 } else { year }
}

/// The nanoseconds in the value of `-d`, as in `@1.5` and `10:00:00.25`.
fn fraction(text: &str) -> u32 {
    let after = text.rsplit_once('.').filter(|(before, _)| before.contains([':', '@'])).map_or("", |(_, after)| after);
    let digits = after.chars().map_while(|c| c.to_digit(10)).chain(std::iter::repeat(0));
    let nanos = digits.take(9).fold(0, |nanos, digit| nanos * 10 + digit);
    // The seconds of a negative time are rounded down.
    if text.contains("@-") { (1_000_000_000 - nanos) % 1_000_000_000 } else { nanos }
}

/// Clocks and files count microseconds, which must not overflow.
fn is_near(seconds: i64) -> bool {
    seconds.unsigned_abs() <= i64::MAX as u64 / 4_000_000
}

/// What the words of a date say so far.
#[derive(Default)]
struct Reading {
    date: Option<(i64, i64, i64)>,
    /// The seconds since midnight.
    clock: Option<i64>,
    /// The given zone's distance from UTC in seconds.
    zone: Option<i64>,
    /// Relative amounts: months, days and seconds.
    relative: [i64; 3],
    /// The last of them, which `ago` turns around.
    last: [i64; 3],
    /// The day of the week, and how many weeks later.
    weekday: Option<(i64, i64)>,
}

impl Reading {
    fn add(&mut self, amount: i64, unit: &str) -> Option<()> {
        let unit = match unit.strip_suffix('s').unwrap_or(unit) {
            "sec" | "second" => [0, 0, 1],
            "min" | "minute" => [0, 0, 60],
            "hour" => [0, 0, 3600],
            "day" => [0, 1, 0],
            "week" => [0, 7, 0],
            "fortnight" => [0, 14, 0],
            "month" => [1, 0, 0],
            "year" => [12, 0, 0],
            _ => return None,
        };
        for (at, one) in unit.into_iter().enumerate() {
            self.last[at] = amount.checked_mul(one)?;
            self.relative[at] = self.relative[at].checked_add(self.last[at])?;
        }
        Some(())
    }

    fn result(&self, now: i64, local: &TimeZone) -> Option<i64> {
        // Even if the text contains a zone, today is the date in the local one (gnulib: parse-datetime.y).
        let now = now + local.offset(now);
        let today = Moment::of(now);
        let [later_months, later_days, later_seconds] = self.relative;
        let (year, month, day) = self.date.unwrap_or((today.year, today.month.into(), today.day.into()));
        let is_possible = (-1_000_000..=1_000_000).contains(&year) && (-1_000_000..=1_000_000).contains(&later_months);
        if !(1..=12).contains(&month) || day < 1 || !is_possible {
            return None;
        }
        // A day beyond the end of its month would be in the next one.
        if i64::from(Moment::of(days(year, month, day).saturating_mul(86_400)).month) != month {
            return None;
        }
        let months = year * 12 + month - 1 + later_months;
        let mut date = days(months.div_euclid(12), months.rem_euclid(12) + 1, day);
        // A weekday next to a date is only a comment.
        if let Some((weekday, weeks)) = self.weekday.filter(|_| self.date.is_none()) {
            let ahead = (weekday - i64::from(Moment::of(date * 86_400).weekday)).rem_euclid(7);
            // "next friday" on a Friday is a week later, but "next monday" on a Friday is the following Monday.
            date += ahead + 7 * if weeks > 0 && ahead > 0 { weeks - 1 } else { weeks };
        }
        let is_day = self.date.is_some() || self.weekday.is_some();
        let clock = self.clock.unwrap_or(if is_day { 0 } else { now.rem_euclid(86_400) });
        let shown = date.checked_add(later_days)?.checked_mul(86_400).filter(|shown| is_near(*shown))? + clock;
        self.zone.map_or_else(|| local.time_of(shown), |zone| shown - zone).checked_add(later_seconds)
    }
}

/// A zone such as `z`, `+02:00` or `-0500`, in seconds.
fn zone(text: &str) -> Option<i64> {
    if matches!(text, "" | "z" | "utc" | "gmt") {
        return Some(0);
    }
    let sign = if text.starts_with('-') { -1 } else { 1 };
    let digits = text.strip_prefix(['+', '-'])?.replace(':', "");
    if digits.len() > 4 {
        return None;
    }
    let number: i64 = digits.parse().ok()?;
    let (hours, minutes) = if digits.len() > 2 { (number / 100, number % 100) } else { (number, 0) };
    Some(sign * (hours * 3600 + minutes * 60))
}

/// Parses the value of `-d`: `@seconds`, dates and times in the usual notations, `now`, `next monday`, and offsets such
/// as `+5 minutes` or `2 days ago`. Without a zone, they are in the `local` one. Returns seconds since 1970.
pub fn parse(text: &str, now: i64, local: &TimeZone) -> Option<i64> {
    let found = match text.trim_start().strip_prefix("TZ=\"").and_then(|rest| rest.split_once('"')) {
        Some((zone, rest)) => moment(rest, now, &TimeZone::parse(zone)),
        None => moment(text, now, local),
    };
    found.filter(|seconds| is_near(*seconds))
}

fn moment(text: &str, now: i64, local: &TimeZone) -> Option<i64> {
    let text = text.trim().to_lowercase().replace(',', " ");
    if let Some(seconds) = text.strip_prefix('@') {
        return seconds.parse::<f64>().ok().map(|s| s.floor() as i64);
    }
    let mut found = Reading::default();
    let year = Moment::of(now + local.offset(now)).year;
    let mut words = text.split_whitespace();
    // Whether the last word was a time. A signed number after it is a zone, even in `10:00 -2 hours`.
    let mut timed = false;
    while let Some(word) = words.next() {
        let is_zone = std::mem::take(&mut timed) && word.len() > 1 && zone(word).is_some();
        let weekday = DAYS.iter().position(|day| word.len() > 2 && day.to_lowercase().starts_with(word));
        match word {
            "now" | "today" | "this" | "and" | "at" => {}
            "yesterday" => found.add(-1, "day")?,
            "tomorrow" => found.add(1, "day")?,
            "ago" => {
                for (sum, last) in found.relative.iter_mut().zip(std::mem::take(&mut found.last)) {
                    *sum = sum.checked_sub(last.checked_mul(2)?)?;
                }
            }
            "am" | "pm" => {
                let clock = found.clock.filter(|clock| *clock < 13 * 3600)? % (12 * 3600);
                found.clock = Some(clock + if word == "pm" { 12 * 3600 } else { 0 });
            }
            "next" | "last" => {
                let (unit, amount) = (words.next()?, if word == "next" { 1 } else { -1 });
                match DAYS.iter().position(|day| unit.len() > 2 && day.to_lowercase().starts_with(unit)) {
                    Some(day) => found.weekday = Some((day as i64, amount)),
                    None => found.add(amount, unit)?,
                }
            }
            _ if weekday.is_some() => found.weekday = weekday.map(|day| (day as i64, 0)),
            _ if month_of(word).is_some() => {
                let day = words.next()?.parse().ok()?;
                found.date = Some((year, month_of(word)?, day));
            }
            _ if word.contains(':') && !word[..word.find(':')?].contains('-') => {
                let end = word.find(|c: char| !c.is_ascii_digit() && !":.".contains(c)).unwrap_or(word.len());
                found.clock = Some(clock(&word[..end])?);
                timed = true;
                match &word[end..] {
                    half @ ("am" | "pm") => {
                        let hours = found.clock? % (12 * 3600);
                        found.clock = Some(hours + if half == "pm" { 12 * 3600 } else { 0 });
                    }
                    "" => {}
                    rest => found.zone = Some(zone(rest)?),
                }
            }
            _ if word.matches('-').count() >= 2 && !word.starts_with('-') => {
                let (date, time) = word.split_once('t').unwrap_or((word, ""));
                let mut parts = date.split('-').map(str::parse::<i64>);
                let year = parts.next()?.ok()?;
                let year = if date.find('-') == Some(2) { full_year(year) } else { year };
                found.date = Some((year, parts.next()?.ok()?, parts.next()?.ok()?));
                if !time.is_empty() {
                    let end = time.find(['z', '+', '-']).unwrap_or(time.len());
                    found.clock = Some(clock(&time[..end])?);
                    found.zone = if end < time.len() { Some(zone(&time[end..])?) } else { None };
                }
            }
            _ if word.contains('/') => {
                let parts: Vec<i64> = word.split('/').map(str::parse).collect::<Result<_, _>>().ok()?;
                found.date = Some(match parts[..] {
                    [year, month, day] if year > 31 => (year, month, day),
                    [month, day, year] => (full_year(year), month, day),
                    [month, day] => (year, month, day),
                    _ => return None,
                });
            }
            _ if is_zone => found.zone = zone(word),
            "z" | "utc" | "gmt" => found.zone = Some(0),
            _ => {
                let split = word.find(|c: char| c.is_ascii_alphabetic()).unwrap_or(word.len());
                let mut digits = word[..split].to_owned();
                if matches!(digits.as_str(), "+" | "-") {
                    digits.push_str(words.next()?);
                }
                let signed = digits.starts_with(['+', '-']);
                let amount: i64 = if digits.is_empty() { 1 } else { digits.parse().ok()? };
                if split == word.len() && !signed && (digits.len() == 8 || digits.len() == 4) {
                    found.date = Some(match (found.date, digits.len()) {
                        (_, 8) => (amount / 10_000, amount / 100 % 100, amount % 100),
                        (Some((_, month, day)), _) => (amount, month, day),
                        _ => return None,
                    });
                    continue;
                }
                let unit = if split < word.len() { &word[split..] } else { words.next()? };
                match month_of(unit).filter(|_| !signed) {
                    Some(month) => found.date = Some((year, month, amount)),
                    None if matches!(unit, "am" | "pm") && (1..=12).contains(&amount) => {
                        found.clock = Some((amount % 12 + if unit == "pm" { 12 } else { 0 }) * 3600);
                    }
                    None => found.add(amount, unit)?,
                }
            }
        }
    }
    if text.is_empty() {
        found.clock = Some(0);
    }
    found.result(now, local)
}

/// The time that `touch` sets with `-d`, `-t` or `-r`, in virtual microseconds.
///
/// # Errors
/// The message after `touch: `.
pub fn of_touch(process: &Process, options: &Options) -> Result<Option<i64>, String> {
    if let Some(file) = options.value('r') {
        let meta = process.fs().metadata(&process.path(file));
        return meta.map(|meta| Some(meta.modified)).map_err(|e| format!("failed to get attributes of '{file}': {e}"));
    }
    let (now, local) = (process.unix_time(), TimeZone::of(process));
    let seconds = match (options.value('d'), options.value('t')) {
        (Some(text), _) => parse(text, now, &local),
        (_, Some(text)) => {
            let (digits, seconds) = text.split_once('.').unwrap_or((text, "00"));
            let year = Moment::of(now).year.to_string();
            let digits = match digits.len() {
                8 => year + digits,
                10 => format!("{}{digits}", if digits < "69" { 20 } else { 19 }),
                _ => digits.to_owned(),
            };
            let part = |from: usize| digits.get(from..from + 2);
            let time = || Some(format!("{}:{}:{seconds}", part(8)?, part(10)?));
            time()
                .filter(|_| digits.len() == 12)
                .and_then(|time| parse(&format!("{} {time}", &digits[..8]), now, &local))
        }
        _ => return Ok(None),
    };
    let given = options.value('d').or(options.value('t')).unwrap_or_default();
    let seconds = seconds.ok_or_else(|| format!("invalid date format '{given}'"))?;
    Ok(Some((seconds - process.kernel.epoch.get()).saturating_mul(1_000_000)))
}

fn clock(text: &str) -> Option<i64> {
    let mut parts = text.split(':').map(|p| p.split('.').next().unwrap_or(p).parse::<i64>());
    let (hour, minute) = (parts.next()?.ok()?, parts.next().map_or(Some(0), Result::ok)?);
    let second = parts.next().map_or(Some(0), Result::ok)?;
    ((0..24).contains(&hour) && (0..60).contains(&minute) && (0..61).contains(&second))
        .then(|| hour * 3600 + minute * 60 + second)
}

const OPTIONS: Spec = Spec::new(
    "-u --utc --universal, -R --rfc-email --rfc-2822, -I --iso-8601, -d --date VALUE, -s --set VALUE, \
     -r --reference VALUE, --rfc-3339 VALUE",
)
.unsupported("-f VALUE");

/// The format for a precision such as `seconds`, with the character between date and time.
fn with_precision(precision: &str, middle: char) -> Option<String> {
    let time = match precision {
        "" | "date" => return Some("%F".to_owned()),
        "h" | "hours" => "%H",
        "m" | "minutes" => "%H:%M",
        "s" | "seconds" => "%T",
        "n" | "ns" if middle == 'T' => "%T,%N",
        "n" | "ns" => "%T.%N",
        _ => return None,
    };
    Some(format!("%F{middle}{time}%:z"))
}

pub fn run(mut process: Process) -> LocalBoxFuture<'static, i32> {
    Box::pin(async move {
        let mut wanted = "%a %b %e %H:%M:%S %Z %Y".to_owned();
        for word in process.args.iter_mut().skip(1) {
            if let Some(precision) = word.strip_prefix("-I") {
                *word = format!("--iso-8601={precision}");
            }
        }
        let options = read_options!(process, OPTIONS, 1);
        if let [_, extra, ..] = options.operands.as_slice() {
            process.eprint(format!("date: extra operand '{extra}'\nTry 'date --help' for more information.\n"));
            return 1;
        }
        let (now, nanos) = (process.unix_time(), process.wall_clock().rem_euclid(1_000_000));
        let (mut at, mut nanos) = (now, nanos as u32 * 1000);
        if options.has('R') {
            wanted = "%a, %d %b %Y %H:%M:%S %z".to_owned();
        } else if let Some(precision) = options.value('I').or(options.value("--rfc-3339")) {
            match with_precision(precision, if options.has('I') { 'T' } else { ' ' }) {
                Some(format) => wanted = format,
                None => {
                    let name = if options.has('I') { "iso-8601" } else { "rfc-3339" };
                    process.eprint(format!("date: invalid argument '{precision}' for '--{name}'\n"));
                    return 1;
                }
            }
        }
        if let Some(file) = options.value('r') {
            match process.fs().metadata(&process.path(file)) {
                Ok(meta) => at = process.kernel.epoch.get() + meta.modified.div_euclid(1_000_000),
                Err(error) => {
                    process.eprint(format!("date: {file}: {error}\n"));
                    return 1;
                }
            }
        }
        let sets = options.value('s').is_some();
        let local = if options.has('u') { TimeZone::parse("") } else { TimeZone::of(&process) };
        if let Some(text) = options.value('s').or(options.value('d')) {
            let Some(moment) = parse(text, now, &local) else {
                process.eprint(format!("date: invalid date '{text}'\n"));
                return 1;
            };
            if sets && !process.user().can(SYS_TIME) {
                process.eprint("date: cannot set date: Operation not permitted\n");
                return 1;
            }
            if sets {
                process.kernel.epoch.set(process.kernel.epoch.get() + moment - now);
                process.notice(
                    "Kubarium sets the clock only for your commands: the components of a cluster keep their own time, also \
                     for the dates of each other's certificates.",
                );
            }
            (at, nanos) = (moment, fraction(text));
        }
        for operand in &options.operands {
            match operand.strip_prefix('+') {
                Some(format) => wanted = format.to_owned(),
                None => {
                    process.eprint(format!("date: invalid date '{operand}'\n"));
                    return 1;
                }
            }
        }
        let zone = (local.offset(at), &*local.abbreviation(at));
        process.print(format!("{}\n", format_in(zone, at, nanos, &wanted))).await;
        0
    })
}
