//! Dates and durations (Sprig: date.go; Go: `time`).

use std::rc::Rc;

use calendar::nanos::SECOND;
use calendar::{DAY, Moment, Zone};

use super::{Call, Function, Host, Outcome, function, ok, on_missing_method};
use go_template::value::{Type, Value};

const MONTHS: &str = "January February March April May June July August September October November December";
const DAYS: &str = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday";
/// The parts of Go's reference time, each before those that it begins with.
const PARTS: &str =
    "January Jan Monday Mon MST 2006 002 01 02 03 04 05 06 15 1 2 _2 3 4 5 PM pm Z07:00 Z0700 Z07 -07:00 -0700 -07";

/// A moment in a time zone.
#[derive(Clone, PartialEq)]
struct Time {
    /// Since 1970.
    seconds: i64,
    nanos: i64,
    /// Seconds east of UTC.
    offset: i64,
    zone: String,
}

pub static ALL: &[Function] = &[
    function("now", "", |c| ok(now(c))),
    function("date", "sa", |c| ok(time(c, 1).within("UTC").format(&c.text(0)))),
    function("dateInZone date_in_zone", "sas", |c| ok(time(c, 1).within(&zone(c, 2)).format(&c.text(0)))),
    function("htmlDate", "a", |c| ok(time(c, 0).within("UTC").format("2006-01-02"))),
    function("htmlDateInZone", "as", |c| ok(time(c, 0).within(&zone(c, 1)).format("2006-01-02"))),
    function("unixEpoch", "t", |c| ok(time(c, 0).seconds.to_string())),
    function("dateModify date_modify mustDateModify must_date_modify", "st", |c| {
        match go_compat::parse_duration(&c.text(0)) {
            Ok(nanos) => ok(time(c, 1).plus(nanos)),
            Err(why) if c.name.starts_with("must") => Err(why.into()),
            Err(_) => Ok(c.any(1)),
        }
    }),
    function("toDate mustToDate", "ss", |c| match Time::parse(&c.text(0), &c.text(1)) {
        Some(time) => ok(time),
        None if c.name == "toDate" => ok(Time::at(calendar::days(1, 1, 1) * DAY)),
        None => {
            let [layout, text] = [0, 1].map(|at| go_compat::quote(&c.text(at)));
            Err(format!("parsing time {text} as {layout}: cannot parse {text} as {layout}").into())
        }
    }),
    function("ago", "a", |c| duration(now(c).seconds.saturating_sub(time(c, 0).seconds))),
    function("duration", "a", |c| match c.any(0) {
        Value::Text(text) => duration(text.parse().unwrap_or(0)),
        Value::Int64(seconds) => duration(seconds),
        _ => duration(0),
    }),
    function("durationRound", "a", |c| {
        let nanos = match c.any(0) {
            Value::Text(text) => go_compat::parse_duration(&text).unwrap_or(0),
            Value::Int64(nanos) => nanos,
            Value::Opaque(_, own) if *own == TIME => {
                now(c).seconds.saturating_sub(time(c, 0).seconds).saturating_mul(SECOND)
            }
            _ => 0,
        };
        let units = [(365 * DAY, "y"), (30 * DAY, "mo"), (DAY, "d"), (3_600, "h"), (60, "m"), (1, "s")];
        let size = nanos.saturating_abs();
        let unit = units.into_iter().find(|(seconds, _)| size > seconds * SECOND);
        ok(unit.map_or("0s".to_owned(), |(seconds, name)| format!("{}{name}", size / SECOND / seconds)))
    }),
];

static TIME: Type = Type {
    string: Some(|time| formatted(time, "2006-01-02 15:04:05.999999999 -0700 MST")),
    json: Some(|time| formatted(time, "2006-01-02T15:04:05.999999999Z07:00").into()),
    on_missing_method,
    ..Type::new("time.Time", METHODS)
};

static METHODS: &[Function] = &[
    function("Format", "s", |c| ok(time(c, 0).format(&c.text(1)))),
    function("UTC Local", "", |c| ok(time(c, 0).within("UTC"))),
    function("Unix", "", |c| Ok(Value::Int64(time(c, 0).seconds))),
    function("UnixMilli", "", |c| Ok(Value::Int64(time(c, 0).in_units(1_000)))),
    function("UnixNano", "", |c| Ok(Value::Int64(time(c, 0).in_units(SECOND)))),
    function("Month", "", |c| ok(time(c, 0).format("January"))),
    function("Weekday", "", |c| ok(time(c, 0).format("Monday"))),
    function("Year Day Hour Minute Second", "", |c| {
        let moment = time(c, 0).moment();
        let small = [("Day", moment.day), ("Hour", moment.hour), ("Minute", moment.minute), ("Second", moment.second)];
        Ok(Value::Int(small.into_iter().find(|(name, _)| *name == c.name).map_or(moment.year, |(_, one)| one.into())))
    }),
    function("Before After Equal", "t", |c| {
        let [one, other] = [0, 1].map(|at| time(c, at)).map(|time| (time.seconds, time.nanos));
        ok(c.name == ["Before", "Equal", "After"][(one.cmp(&other) as i8 + 1) as usize])
    }),
];

impl From<Time> for Value {
    fn from(time: Time) -> Self {
        Self::Opaque(Rc::new(time), &TIME)
    }
}

fn formatted(time: &Value, layout: &str) -> String {
    time.opaque::<Time>().map_or_else(String::new, |time| time.format(layout))
}

fn now(call: &Call) -> Time {
    let micros = Host::of(call.engine).now;
    Time { nanos: micros.rem_euclid(1_000_000) * 1_000, ..Time::at(micros.div_euclid(1_000_000)) }
}

/// An argument as a time. Sprig takes a whole number as seconds, and anything else as now.
fn time(call: &Call, at: usize) -> Time {
    let value = call.any(at);
    value.opaque().cloned().or_else(|| value.integer().map(Time::at)).unwrap_or_else(|| now(call))
}

fn zone(call: &Call, at: usize) -> String {
    let name = call.text(at).into_owned();
    if name.contains('/') && Zone::find(&name).is_none() {
        Host::of(call.engine).notice(format!("Kubarium does not know the time zone {name}: Helm uses UTC instead."));
    }
    name
}

fn duration(seconds: i64) -> Outcome {
    ok(go_compat::format_duration(seconds.saturating_mul(SECOND)))
}

/// Splits a layout into the parts of the reference time, which are marked, and the letters between them.
fn parts(mut layout: &str) -> impl Iterator<Item = (&str, bool)> {
    std::iter::from_fn(move || {
        let first = layout.chars().next()?;
        let digit = layout.strip_prefix(['.', ',']).and_then(|rest| rest.chars().next()).filter(|c| "09".contains(*c));
        let after = digit.map(|digit| layout[1..].trim_start_matches(digit));
        let fraction =
            after.filter(|after| !after.starts_with(char::is_numeric)).map(|after| layout.len() - after.len());
        let known = PARTS.split(' ').find(|part| layout.starts_with(part) && !layout.starts_with("_2006"));
        let length = fraction.or(known.map(str::len));
        let (part, rest) = layout.split_at(length.unwrap_or(first.len_utf8()));
        layout = rest;
        Some((part, length.is_some()))
    })
}

impl Time {
    fn at(seconds: i64) -> Self {
        Self { seconds: seconds.clamp(-1 << 44, 1 << 44), nanos: 0, offset: 0, zone: "UTC".to_owned() }
    }

    fn in_units(&self, per_second: i64) -> i64 {
        self.seconds.wrapping_mul(per_second).wrapping_add(self.nanos / (SECOND / per_second))
    }

    fn plus(self, nanos: i64) -> Self {
        let sum = self.nanos + nanos % SECOND;
        Self { seconds: self.seconds + nanos / SECOND + sum.div_euclid(SECOND), nanos: sum.rem_euclid(SECOND), ..self }
    }

    fn within(self, name: &str) -> Self {
        let zone = Zone::find(name).unwrap_or(Zone::UTC);
        Self { offset: zone.offset(self.seconds), zone: zone.abbreviation(self.seconds), ..self }
    }

    fn moment(&self) -> Moment {
        Moment::of(self.seconds + self.offset)
    }

    /// Formats it like Go's reference time, `Mon Jan 2 15:04:05 MST 2006`, in the layout.
    fn format(&self, layout: &str) -> String {
        let at = self.moment();
        let name = |all: &str, index: u8| all.split(' ').nth(index.into()).unwrap_or_default().to_owned();
        let part = |(part, is_known): (&str, bool)| match part {
            _ if !is_known => part.to_owned(),
            "January" => name(MONTHS, at.month - 1),
            "Jan" => at.month_name().to_owned(),
            "Monday" => name(DAYS, at.weekday),
            "Mon" => at.weekday_name().to_owned(),
            "MST" if !self.zone.is_empty() => self.zone.clone(),
            "2006" => format!("{:04}", at.year),
            "06" => format!("{:02}", at.year % 100),
            "002" => format!("{:03}", (self.seconds + self.offset).div_euclid(DAY) - calendar::days(at.year, 1, 1) + 1),
            "_2" => format!("{:2}", at.day),
            "15" => format!("{:02}", at.hour),
            "PM" => if at.hour < 12 { "AM" } else { "PM" }.to_owned(),
            "pm" => if at.hour < 12 { "am" } else { "pm" }.to_owned(),
            _ if part.starts_with('Z') && self.offset == 0 => "Z".to_owned(),
            _ if part.starts_with(['Z', '-', 'M']) => {
                let (sign, minutes) = (if self.offset < 0 { '-' } else { '+' }, self.offset.abs() / 60);
                let text = format!(
                    "{sign}{:02}{}{:02}",
                    minutes / 60,
                    if part.contains(':') { ":" } else { "" },
                    minutes % 60
                );
                text[..if part.ends_with('7') { 3 } else { text.len() }].to_owned()
            }
            _ if part.starts_with(['.', ',']) => {
                let text: String = format!("{}{:09}", &part[..1], self.nanos).chars().take(part.len()).collect();
                if part.ends_with('9') { text.trim_end_matches('0').trim_end_matches(['.', ',']).into() } else { text }
            }
            _ => {
                let numbers = [at.month, at.day, (at.hour + 11) % 12 + 1, at.minute, at.second];
                format!("{:01$}", numbers[part.parse::<usize>().unwrap_or(1) - 1], part.len())
            }
        };
        parts(layout).map(part).collect()
    }

    fn parse(layout: &str, mut text: &str) -> Option<Self> {
        // The year, and then month to second at the number that they have in the reference time.
        let (mut fields, mut time) = ([0, 1, 1, 0, 0, 0], Self::at(0));
        let digits = |text: &mut &str, least: usize, most: usize| {
            let length = text.bytes().take(most).take_while(u8::is_ascii_digit).count();
            let (number, rest) = text.split_at(length);
            *text = rest;
            number.parse::<i64>().ok().filter(|_| length >= least)
        };
        for (part, is_known) in parts(layout) {
            match part {
                _ if !is_known => text = text.strip_prefix(part)?,
                "January" | "Jan" | "Monday" | "Mon" => {
                    let names = if part.starts_with('J') { MONTHS } else { DAYS }.split(' ');
                    let names = names.map(|name| if part.len() == 3 { &name[..3] } else { name });
                    let (number, name) = (1..).zip(names).find(|(_, name)| text.starts_with(name))?;
                    text = &text[name.len()..];
                    fields[1] = if part.starts_with('J') { number } else { fields[1] };
                }
                "MST" | "PM" | "pm" => {
                    let (word, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_alphabetic).count());
                    match part {
                        "MST" => word.clone_into(&mut time.zone),
                        _ => fields[3] = fields[3] % 12 + if word == part { 12 } else { 0 },
                    }
                    text = rest;
                }
                "2006" => fields[0] = digits(&mut text, 4, 4)?,
                "06" => fields[0] = (digits(&mut text, 2, 2)? + 31) % 100 + 1969,
                "002" => return None,
                "15" => fields[3] = digits(&mut text, 1, 2)?,
                "_2" => {
                    text = text.trim_start();
                    fields[2] = digits(&mut text, 1, 2)?;
                }
                _ if part.starts_with('Z') && text.starts_with('Z') => text = &text[1..],
                _ if part.starts_with(['Z', '-']) => {
                    let sign = if text.starts_with('-') { -60 } else { 60 };
                    text = text.strip_prefix(['+', '-'])?;
                    let hours = digits(&mut text, 2, 2)?;
                    text = text.strip_prefix(':').unwrap_or(text);
                    time.offset = sign * (60 * hours + digits(&mut text, 2, 2).unwrap_or(0));
                    time.zone.clear();
                }
                _ if part.starts_with(['.', ',']) => {}
                _ => *fields.get_mut(part.parse::<usize>().ok()?)? = digits(&mut text, part.len(), 2)?,
            }
            // Seconds can have a fraction, whatever the layout says.
            if let Some(rest) = text.strip_prefix(['.', ',']).filter(|_| is_known && part == "05") {
                text = rest;
                let fraction = digits(&mut text, 1, 9)?;
                time.nanos = fraction * 10_i64.pow((9 + text.len() - rest.len()) as u32);
            }
        }
        let [year, month, day, hour, minute, second] = fields;
        if !text.is_empty() || !(1..=12).contains(&month) || !(1..=31).contains(&day) || minute.max(second) > 59 {
            return None;
        }
        time.seconds = calendar::days(year, month, day) * DAY + hour * 3_600 + minute * 60 + second - time.offset;
        (i64::from(time.moment().day) == day).then_some(time)
    }
}
