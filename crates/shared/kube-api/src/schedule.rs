//! The schedule of a CronJob: five fields, with the messages of `github.com/robfig/cron`.

/// The smallest and the largest number of each field: minute, hour, day of month, month, day of week.
const BOUNDS: [(i64, i64); 5] = [(0, 59), (0, 23), (1, 31), (1, 12), (0, 6)];
const MONTHS: [&str; 12] = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const DAYS: [&str; 7] = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

/// The five fields of a schedule. A macro such as `@hourly` stands for fields.
///
/// # Errors
/// Why there are not five fields.
pub fn fields(text: &str) -> Result<[&str; 5], String> {
    let text = match text.trim() {
        "@yearly" | "@annually" => "0 0 1 1 *",
        "@monthly" => "0 0 1 * *",
        "@weekly" => "0 0 * * 0",
        "@daily" | "@midnight" => "0 0 * * *",
        "@hourly" => "0 * * * *",
        text if text.starts_with('@') => return Err(format!("unrecognized descriptor: {text}")),
        text => text,
    };
    let parts: Vec<&str> = text.split_whitespace().collect();
    let count = parts.len();
    parts
        .try_into()
        .map_err(|parts: Vec<&str>| format!("expected exactly 5 fields, found {count}: [{}]", parts.join(" ")))
}

/// The seconds between two Jobs of the schedule `@every DURATION`; `None` for other schedules.
pub fn every(text: &str) -> Option<Result<i64, String>> {
    let duration = calendar::duration::parse(text.trim().strip_prefix("@every ")?);
    // The delay is at least a second.
    let seconds = duration.map(|nanos| (nanos / 1_000_000_000).max(1));
    Some(seconds.map_err(|why| format!("failed to parse duration {text}: {why}")))
}

/// The numbers that the field at `index` allows: `5`, `*/15`, `1,15`, `mon-fri`.
///
/// # Errors
/// Why the field is invalid.
pub fn numbers(field: &str, index: usize) -> Result<Vec<i64>, String> {
    let mut all = Vec::new();
    for part in field.split(',').filter(|part| !part.is_empty()) {
        all.extend(numbers_of_part(part, index)?);
    }
    Ok(all)
}

fn numbers_of_part(part: &str, index: usize) -> Result<Vec<i64>, String> {
    let (range, step) = part.split_once('/').map_or((part, None), |(range, step)| (range, Some(step)));
    let (least, most) = BOUNDS[index];
    let parse = |text: &str| {
        text.parse::<i64>()
            .map_err(|_| format!("failed to parse int from {text}: strconv.Atoi: parsing {text:?}: invalid syntax"))
    };
    let number = |text: &str| {
        let names: &[&str] = if index == 3 { &MONTHS } else { &DAYS };
        let named = names.iter().position(|name| index >= 3 && *name == text.to_lowercase());
        named.map_or_else(|| parse(text), |at| Ok(at as i64 + i64::from(index == 3)))
    };
    if range.matches('-').count() > 1 {
        return Err(format!("too many hyphens: {part}"));
    }
    if part.matches('/').count() > 1 {
        return Err(format!("too many slashes: {part}"));
    }
    let (from, to) = match range {
        "*" | "?" => (least, most),
        range => match range.split_once('-') {
            Some((from, to)) => (number(from)?, number(to)?),
            None if step.is_some() => (number(range)?, most),
            None => (number(range)?, number(range)?),
        },
    };
    let step = step.map_or(Ok(1), parse)?;
    if from < least {
        Err(format!("beginning of range ({from}) below minimum ({least}): {part}"))
    } else if to > most {
        Err(format!("end of range ({to}) above maximum ({most}): {part}"))
    } else if from > to {
        Err(format!("beginning of range ({from}) beyond end of range ({to}): {part}"))
    } else if step < 1 {
        Err(format!("step of range should be a positive number: {part}"))
    } else {
        Ok((from..=to).filter(|number| (number - from) % step == 0).collect())
    }
}

/// Checks a schedule.
///
/// # Errors
/// The first problem.
pub fn check(text: &str) -> Result<(), String> {
    if let Some(every) = every(text) {
        return every.map(|_| ());
    }
    for (index, field) in fields(text)?.iter().enumerate() {
        numbers(field, index)?;
    }
    Ok(())
}
