//! `kubarium-edit`: merges lines from standard input into a manifest, and prints the difference. Only Kubarium has this
//! tool, with which a step edits the learner's own file.

use shell::{Process, Reader, options, pipe};

const USAGE: &str = "Usage: kubarium-edit FILE KIND/NAME [PATH] < LINES\n\
                     Merges lines of YAML into an object in a file. Only Kubarium has this tool: elsewhere, use an editor.\n";

/// The most bytes of the lines, and of the difference.
const INPUT_MAX: usize = 1 << 20;

pub async fn run(process: &Process) -> i32 {
    let options = match options::parse(process, &options::Spec::new(""), &process.args[1..]) {
        Ok(options) => options,
        Err(error) if error.option == "--help" => return usage(process),
        Err(error) => {
            process.eprint(format!("kubarium-edit: {error}\n"));
            return usage(process);
        }
    };
    let (file, object, path) = match options.operands.as_slice() {
        [file, object] => (file, object, ""),
        [file, object, path] => (file, object, path.as_str()),
        _ => return usage(process),
    };
    let Some((kind, name)) = object.split_once('/') else { return usage(process) };

    let input = process.stdin.read_to_end(INPUT_MAX).await.unwrap_or_default();
    let edit = yaml::Edit { kind, name, path, lines: &String::from_utf8_lossy(&input) };
    match edit_file(process, file, edit).await {
        Ok(()) => 0,
        Err(why) => {
            process.eprint(format!("kubarium-edit: {file}: {why}\n"));
            1
        }
    }
}

fn usage(process: &Process) -> i32 {
    process.eprint(USAGE);
    2
}

async fn edit_file(process: &Process, file: &str, edit: yaml::Edit<'_>) -> Result<(), String> {
    let place = process.path(file);
    let content = process.fs().read(&place).map_err(|why| why.to_string())?;
    let before = str::from_utf8(&content).map_err(|_| yaml::EditError::InvalidFile.to_string())?;
    let after = edit.apply(before).map_err(|why| why.to_string())?;
    if after == before {
        process.print(format!("{file} already has these lines.\n")).await;
        return Ok(());
    }

    let difference = difference(process, &place, after.clone()).await?;
    process.fs().write(&place, after).map_err(|why| why.to_string())?;
    process.print(format!("Saved {file} with this change:\n{difference}")).await;
    Ok(())
}

/// What `diff` prints for a file and its new text, without the two lines that name them.
async fn difference(process: &Process, place: &str, text: String) -> Result<String, String> {
    let words = ["diff", "-U", "2", place, "-"].map(str::to_owned).to_vec();
    let (reader, writer) = pipe();
    let child = process.spawn(words, process.env.clone(), Reader::bytes(text), writer, process.stderr.clone());
    let child = child.map_err(|why| format!("diff: {why}"))?;

    let printed = reader.read_to_end(INPUT_MAX).await.unwrap_or_default();
    child.wait().await;
    Ok(String::from_utf8_lossy(&printed).split_inclusive('\n').skip(2).collect())
}
