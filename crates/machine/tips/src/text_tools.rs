//! `sed`, `awk`, `base64` and other tools that work on text and files.

use crate::case::Case;
use crate::finding::{Finding, is_among, say};
use crate::source::replaced;

pub fn explain(case: &Case<'_>) -> Option<Finding> {
    let text = &case.text;
    let before = text[..case.source.span.start].trim();
    let target = text[case.source.span.end..]
        .split_once('>')
        .and_then(|(between, rest)| rest.split_whitespace().next().filter(|_| !between.contains([';', '&', '\n'])));
    if let Some(file) =
        target.filter(|file| is_among(case.program(), "sed grep sort awk cat jq yq head tail") && case.args.has(file))
    {
        return Some(say!(
            "The redirection `>` has emptied `{file}` before `{}` could read it. Write to another file, or use `sed \
             -i`.",
            case.program()
        ));
    }

    match case.args.words()[..] {
        ["base64"]
            if before.starts_with("echo ") && !before.starts_with("echo -") && case.line.programs().len() == 2 =>
        {
            let finding =
                say!("`echo` adds a newline, which is now a part of the encoded value. `echo -n` leaves it out.");
            Some(case.search.offer(finding, text.replacen("echo", "echo -n", 1)))
        }
        ["awk", ..] => {
            let word = case
                .source
                .words
                .iter()
                .find(|word| word.value.is_none() && text[word.span.clone()].starts_with("\"{print $"))?;
            let finding = say!(
                "In double quotes, the shell replaces `$1` and the like before `awk` sees them. Use single quotes."
            );
            Some(case.search.offer(
                finding.at_span(word.span.clone()),
                replaced(text, word.span.clone(), &text[word.span.clone()].replace('"', "'")),
            ))
        }
        ["set", pair] if pair.contains('=') => case
            .offer(say!("In bash, `set` does not set variables. `export` does."), case.args.splice(0..1, &["export"])),
        ["scp", _, target]
            if case.search.evidence.nodes.iter().any(|node| Some(node.as_str()) == target.rsplit('@').next()) =>
        {
            case.offer(
                say!("Without a colon after it, `{target}` is the name of a local file, not a machine.").at(target),
                case.args.replace(target, &[&format!("{target}:")]),
            )
        }
        _ if !case.has_failed() => None,
        ["base64", "-d" | "--decode"] if before.contains("secret") && case.line.programs()[0].code() == Some(0) => {
            Some(say!(
                "`base64 -d` decodes a single value, but gets more than that here. Select one key with `-o \
                 jsonpath='{{.data.KEY}}'`."
            ))
        }
        ["sed", ..] => sed(case),
        ["openssl", "x509" | "req", ..] => match case.args.0.iter().position(|word| word == "-in") {
            Some(index) => {
                let file = case.args.0.get(index + 1)?;
                crate::files::missing(case, file).or_else(|| {
                    file.ends_with(".key").then(|| {
                        say!("`{file}` is a private key, not a certificate. The certificate's name ends in `.crt`.")
                            .at(file)
                    })
                })
            }
            None => {
                let file = case.args.0.iter().skip(2).find(|word| case.exists(word))?;
                case.confirm(
                    say!("`openssl` needs `-in` before the file to read.").at(file),
                    case.args.replace(file, &["-in", file]),
                )
            }
        },
        ["tar", options, file, ..] if !options.contains('f') => case.confirm(
            say!("`tar` needs `f` before the name of the archive.").at(file),
            case.args.replace(options, &[&format!("{options}f")]),
        ),
        ["apt" | "apt-get", ..] if case.args.has("install") => {
            let finding =
                say!("This package is on hold. Release it with `apt-mark unhold`, or allow the change with this flag.");
            case.confirm(finding, case.args.add(&["--allow-change-held-packages"])).or_else(|| {
                case.search.confirm(
                    say!("The list of packages is out of date. Run `apt-get update` first."),
                    format!("apt-get update && {text}"),
                )
            })
        }
        ["[", _, "=" | "==" | "!=", "]"] | ["[", "=" | "==" | "!=", _, "]"] => {
            Some(say!("One side of the comparison is empty. Put variables in double quotes."))
        }
        _ => None,
    }
}

fn sed(case: &Case<'_>) -> Option<Finding> {
    let script = case.args.0.iter().find(|word| word.starts_with("s/") && !word.contains([';', '\n', '[']))?;
    match script.replace("\\/", "").matches('/').count() {
        2 => case.offer(
            say!("A substitution ends with a third slash, `s/OLD/NEW/`, and needs quotes if it has spaces.").at(script),
            case.args.replace(script, &[&format!("{script}/")]),
        ),
        4.. => Some(
            say!("`sed` reads the slashes in your text as delimiters. Choose another delimiter, as in `s|OLD|NEW|`.")
                .at(script),
        ),
        _ => None,
    }
}
