//! `yq`: `jq` for YAML. There are two programs with this name. Both use the filters of `jq`. `mikefarah/yq` prints YAML
//! and changes files with `-i`; `kislyuk/yq` prints JSON, or YAML with `-y`.

use json::Value;
use shell::{Process, Reader, pipe};

use shell::options::{self, Spec, Style};

const OPTIONS: Spec = Spec::new(
    "-i --inplace, -o --output-format FORMAT, -j --tojson, -I --indent N, -n --null-input, -s --slurp, \
     -r --raw-output --unwrapScalar",
)
.inert("-P --prettyPrint, -y --yaml-output, -Y --yaml-roundtrip, -M --no-colors, -p --input-format FORMAT")
.unsupported("-C --colors, -e --exit-status, -N --no-doc, -c --compact-output, --split-exp NAME, -V --version")
.style(Style::Pflag);

/// The most bytes of input.
const INPUT_MAX: usize = 16 << 20;

/// Translates syntax that `jq` does not support, such as environment variables.
fn filter_of(given: &str) -> String {
    let mut filter = given.to_owned();
    for function in ["strenv(", "env("] {
        while let Some((before, rest)) = filter.split_once(function)
            && let Some((name, after)) = rest.split_once(')')
        {
            filter = format!("{before}env.{name}{after}");
        }
    }

    // Unlike that of `jq`, its `keys` does not sort.
    if filter.contains("keys") { format!("def keys: keys_unsorted; {filter}") } else { filter }
}

pub async fn run(process: &Process) -> i32 {
    // `--arg` and similar options belong to `jq`, and take two arguments.
    let (mut own, mut of_jq) = (Vec::new(), Vec::new());
    let mut words = process.args[1..].iter();
    while let Some(word) = words.next() {
        match word.as_str() {
            "--arg" | "--argjson" => {
                of_jq.push(word.clone());
                of_jq.extend(words.by_ref().take(2).cloned());
            }
            _ => own.push(word.clone()),
        }
    }
    let options = match options::parse(process, &OPTIONS, &own) {
        Ok(options) => options,
        Err(why) => {
            process.eprint(format!(
                "Error: {why}
"
            ));
            return 1;
        }
    };
    let mut operands = options.operands.clone();
    if operands.first().is_some_and(|word| ["e", "eval", "ea", "eval-all"].contains(&word.as_str())) {
        operands.remove(0);
    }
    // A file without a filter is printed completely.
    let is_file = |word: &String| {
        let path = process.path(word);
        operands.len() == 1 && process.fs().exists(&path) && !process.fs().is_dir(&path)
    };
    let filter =
        if operands.is_empty() || is_file(&operands[0]) { ".".to_owned() } else { filter_of(&operands.remove(0)) };
    let in_place = options.has("-i --inplace");
    let as_json =
        options.value("-o --output-format").is_some_and(|format| format.starts_with('j')) || options.has("-j --tojson");
    let in_one_line = options.value("-I --indent") == Some("0");
    let mut sources: Vec<(String, String)> = Vec::new();
    if options.has("-n --null-input") {
        sources.push((String::new(), "null".into()));
    } else if operands.is_empty() || operands == ["-"] {
        operands.clear();
        let input = process.stdin.read_to_end(INPUT_MAX).await.unwrap_or_default();
        sources.push((String::new(), String::from_utf8_lossy(&input).into_owned()));
    }
    for name in &operands {
        match process.fs().read(&process.path(name)) {
            Ok(content) => sources.push((name.clone(), String::from_utf8_lossy(&content).into_owned())),
            Err(why) => {
                process.eprint(format!("Error: open {name}: {}\n", why.to_string().to_lowercase()));
                return 1;
            }
        }
    }
    for (name, source) in sources {
        let (documents, quoted) = match yaml::yq::documents(&source) {
            Ok(read) => read,
            Err(why) => {
                let name = if name.is_empty() { "-" } else { &name };
                process.eprint(format!("Error: bad file '{name}': {why}\n"));
                return 1;
            }
        };
        let slurped = options.has("--slurp").then(|| Value::Array(documents.clone()));
        let input: String = slurped.map_or(documents, |all| vec![all]).iter().map(|one| format!("{one}\n")).collect();
        let results = match filtered(process, &filter, &of_jq, input).await {
            Ok(results) => results,
            Err(code) => return code,
        };
        let mut text = String::new();
        for (number, value) in results.iter().enumerate() {
            let is_document = |value: &Value| value.is_object() || value.is_array();
            if number > 0 && !as_json && is_document(value) && is_document(&results[number - 1]) {
                text.push_str("---\n");
            }
            let shown = match value {
                Value::String(plain) if !as_json || options.has("-r --raw-output --unwrapScalar") => plain.to_string(),
                value if as_json && in_one_line => value.to_string(),
                value if as_json => value.to_pretty_text(),
                value => yaml::yq::write(value, &quoted),
            };
            text.push_str(shown.trim_end_matches('\n'));
            text.push('\n');
        }
        if !in_place {
            process.print(text).await;
        } else if let Err(why) = process.fs().write(&process.path(&name), text) {
            process.eprint(format!("Error: {name}: {why}\n"));
            return 1;
        }
    }
    0
}

/// Runs the `jq` filter on the input. Returns the exit code if that fails.
async fn filtered(process: &Process, filter: &str, more: &[String], input: String) -> Result<Vec<Value>, i32> {
    let mut words: Vec<String> = vec!["jq".into(), "-c".into()];
    words.extend(more.iter().cloned());
    words.push(filter.to_owned());
    let ((reader, writer), (errors, complaints)) = (pipe(), pipe());
    let child = process.spawn(words, process.env.clone(), Reader::bytes(input), writer, complaints);
    let child = child.map_err(|why| {
        process.eprint(format!("yq: jq: {why}\n"));
        1
    })?;
    let printed = reader.read_to_end(INPUT_MAX).await.unwrap_or_default();
    let code = child.wait().await.code;
    if code != 0 {
        let why = errors.read_to_end(INPUT_MAX).await.unwrap_or_default();
        process.eprint(String::from_utf8_lossy(&why).replace("jq: ", "Error: "));
        return Err(1);
    }
    Ok(json::sequence(&printed).filter_map(Result::ok).collect())
}
