//! The clients of PostgreSQL: `psql`, `pg_isready`, `pg_dump` and `createdb`.

use super::mysql::client::{split, statements};
use super::mysql::copy::CopyIn;
use super::postgres::{PORT, release};
use crate::behaviour::read_text;
use crate::net::PodNet;
use container_api::{PacketAnswer, PacketRequest, Reply};
use shell::options::{Options, Spec};
use shell::{Either, Process, race, read_options};

const SOCKETS: &str = "/var/run/postgresql";
const PSQL: Spec = Spec::new(
    "-h --host HOST, -p --port PORT, -U --username USER, -d --dbname NAME, -c --command TEXT, -f --file FILE, -l --list, \
     -A --no-align, -t --tuples-only, -q --quiet, -F --field-separator TEXT, -v --set PAIR, -W --password, \
     -w --no-password, -V --version",
)
.inert("-X --no-psqlrc")
.unsupported("-x --expanded, --csv, -o --output FILE, -1 --single-transaction");
const IS_READY: Spec = Spec::new("-h --host HOST, -p --port PORT, -t --timeout SECONDS, -q --quiet")
    .inert("-U --username USER, -d --dbname NAME");
const DUMP: Spec =
    Spec::new("-h --host HOST, -p --port PORT, -U --username USER, -d --dbname NAME, -f --file FILE, --inserts")
        .inert("-O --no-owner, -w --no-password")
        .unsupported("-F --format FORMAT, -t --table NAME, -s --schema-only, -a --data-only, -c --clean");
const CREATE: Spec = Spec::new("-h --host HOST, -p --port PORT, -U --username USER").unsupported("-O --owner USER");

struct Connection<'a> {
    process: &'a Process,
    net: PodNet,
    /// Empty for the local socket.
    host: String,
    port: u16,
    user: String,
    password: String,
    database: String,
}

impl<'a> Connection<'a> {
    /// Reads the parameters from the name of the database, which can be a URL, from the options, and from the variables.
    fn new(process: &'a Process, net: PodNet, options: &Options, (user, name): (Option<&str>, Option<&str>)) -> Self {
        let given = |option: Option<&str>, variable: &str| option.or(process.var(variable)).map(str::to_owned);
        let own = || {
            let (users, uid) =
                (read_text(&process.fs(), "/etc/passwd").unwrap_or_default(), process.user().uid.to_string());
            let row = users.lines().find(|row| row.split(':').nth(2) == Some(&uid));
            row.map_or(uid.as_str(), |row| pair(row).0).to_owned()
        };
        let mut new = Self {
            process,
            net,
            host: given(options.value("-h --host"), "PGHOST").unwrap_or_default(),
            port: given(options.value("-p --port"), "PGPORT").and_then(|port| port.parse().ok()).unwrap_or(PORT),
            user: given(user, "PGUSER").unwrap_or_else(own),
            password: given(None, "PGPASSWORD").unwrap_or_default(),
            database: given(name, "PGDATABASE").unwrap_or_default(),
        };
        if let Some((_, url)) = new.database.clone().split_once("://") {
            let (login, place) = url.split('?').next().unwrap_or(url).rsplit_once('@').unwrap_or(("", url));
            let (address, database) = place.split_once('/').unwrap_or((place, ""));
            let ((user, password), (host, port)) = (pair(login), pair(address));
            new.database.clear();
            for (field, value) in [
                (&mut new.user, user),
                (&mut new.password, password),
                (&mut new.host, host),
                (&mut new.database, database),
            ] {
                if !value.is_empty() {
                    value.clone_into(field);
                }
            }
            new.port = port.parse().unwrap_or(new.port);
        }
        if new.database.is_empty() {
            new.database.clone_from(&new.user);
        }
        new
    }

    fn is_local(&self) -> bool {
        self.host.is_empty() || self.host.starts_with('/')
    }

    /// Sends a statement. The error is libpq's message for a connection that has failed.
    async fn send(&self, text: &str) -> Result<Reply, String> {
        let Self { host, port, .. } = self;
        let unknown = || format!("could not translate host name \"{host}\" to address: Name or service not known");
        let address =
            self.net.address_of(if self.is_local() { "localhost" } else { host }).await.ok_or_else(unknown)?;
        let words = [&self.user, &self.password, &self.database]
            .map(String::clone)
            .into_iter()
            .chain([text.to_owned(), address.clone()]);
        let why = match self.net.send_request(&address, *port, PacketRequest::Command(words.collect())).await {
            Some(PacketAnswer::Reply(Reply::Error(why))) if why.starts_with("FATAL") || why.starts_with("fe_") => why,
            Some(PacketAnswer::Reply(reply)) => return Ok(reply),
            _ if self.is_local() => "No such file or directory".to_owned(),
            Some(_) => "Connection refused".to_owned(),
            None => "Connection timed out".to_owned(),
        };
        Err(match self.is_local() {
            true => format!("connection to server on socket \"{SOCKETS}/.s.PGSQL.{port}\" failed: {why}"),
            false => format!("connection to server at \"{host}\" ({address}), port {port} failed: {why}"),
        })
    }

    fn fail(&self, why: &str, code: i32) -> i32 {
        self.process.stderr.put(format!("{}: error: {why}\n", container_api::base_name(&self.process.args[0])));
        code
    }

    /// Runs a statement or a backslash command, and prints the result. Returns whether it succeeded.
    async fn perform(&mut self, text: &str, options: &Options) -> bool {
        let words: Vec<&str> = text.trim_end_matches(';').split_whitespace().collect();
        let reply = match words[..] {
            ["\\c" | "\\connect", name, ..] => {
                let old = std::mem::replace(&mut self.database, name.to_owned());
                let reply = self.send("").await.inspect_err(|_| self.database = old);
                reply.map(|_| {
                    Reply::Status(format!("You are now connected to database \"{name}\" as user \"{}\".", self.user))
                })
            }
            _ => self.send(text.trim_end_matches(';')).await,
        };
        let out = match reply {
            Err(why) | Ok(Reply::Error(why)) => {
                self.process.stderr.put(why + "\n");
                return false;
            }
            Ok(Reply::Status(tag)) if !options.has("-q --quiet") => tag + "\n",
            Ok(Reply::List(rows)) => table(&rows, options),
            Ok(_) => String::new(),
        };
        self.process.print(out).await;
        true
    }
}

fn pair(text: &str) -> (&str, &str) {
    text.split_once(':').unwrap_or((text, ""))
}

/// Formats a result, whose first row has the names of the columns.
fn table(rows: &[Reply], options: &Options) -> String {
    let cell = |cell: &Reply| if let Reply::Text(Some(text)) = cell { text.clone() } else { String::new() };
    let cells = |row: &Reply| if let Reply::List(cells) = row { cells.iter().map(cell).collect() } else { Vec::new() };
    let rows: Vec<Vec<String>> = rows.iter().map(cells).collect();
    let Some((header, body)) = rows.split_first() else { return String::new() };
    let is_bare = options.has("-t --tuples-only");
    let footer = if is_bare {
        String::new()
    } else {
        format!("({} row{})\n", body.len(), if body.len() == 1 { "" } else { "s" })
    };
    if options.has("-A --no-align") {
        let separator = options.value("-F --field-separator").unwrap_or("|");
        return rows[usize::from(is_bare)..].iter().map(|row| row.join(separator) + "\n").collect::<String>() + &footer;
    }
    let column = |at: usize| body.iter().filter_map(move |row| row.get(at));
    let width = |(at, name)| column(at).chain([name]).map(|text: &String| text.chars().count()).max().unwrap_or(0);
    let widths: Vec<usize> = header.iter().enumerate().map(width).collect();
    let numbers: Vec<bool> =
        (0..widths.len()).map(|at| column(at).all(|it| it.is_empty() || it.parse::<f64>().is_ok())).collect();
    let mut out = String::new();
    if !is_bare {
        let names: Vec<String> = header.iter().zip(&widths).map(|(name, width)| format!(" {name:^width$} ")).collect();
        let line: Vec<String> = widths.iter().map(|width| "-".repeat(width + 2)).collect();
        out = format!("{}\n{}\n", names.join("|"), line.join("+"));
    }
    for row in body {
        let cells = row.iter().zip(&widths).zip(&numbers);
        let cells = cells.map(
            |((text, width), is_number)| {
                if *is_number { format!(" {text:>width$} ") } else { format!(" {text:<width$} ") }
            },
        );
        out.extend([cells.collect::<Vec<_>>().join("|").trim_end(), "\n"]);
    }
    out + &footer + "\n"
}

/// `psql [OPTIONS] [DATABASE [USER]]`
pub(super) async fn run(process: Process, net: PodNet) -> i32 {
    let options = read_options!(process, PSQL, 1);
    if options.has("-V --version") {
        process.print(format!("psql (PostgreSQL) {}\n", release(net.image()))).await;
        return 0;
    }
    let (lists, mut operands) = (options.has("-l --list"), options.operands.iter().map(String::as_str));
    let name = options.value("-d --dbname").or_else(|| operands.next()).or(lists.then_some("postgres"));
    let mut connection =
        Connection::new(&process, net, &options, (options.value("-U --username").or(operands.next()), name));
    let mut greeting = connection.send("").await;
    let lacks_password = greeting.as_ref().is_err_and(|why| why.contains("fe_sendauth"));
    if (lacks_password || options.has("-W --password")) && !options.has("-w --no-password") {
        process.stderr.put(format!("Password for user {}: ", connection.user));
        let line = process.stdin.without_echo().read_line(1 << 10).await.ok().flatten().unwrap_or_default();
        String::from_utf8_lossy(&line).trim_end().clone_into(&mut connection.password);
        process.stderr.put("\n");
        greeting = connection.send("").await;
    }
    if let Err(why) = greeting {
        return connection.fail(&why, 2);
    }
    let commands: Vec<&str> = options.values("-c --command").chain(lists.then_some("\\l")).collect();
    let mut code = 0;
    for command in &commands {
        for statement in statements(command) {
            code = i32::from(!connection.perform(&statement, &options).await);
            if code != 0 {
                break;
            }
        }
    }
    let script = match options.value("-f --file").filter(|file| *file != "-") {
        Some(file) => match read_text(&process.fs(), &process.path(file)) {
            Some(text) => Some(text),
            None => return connection.fail(&format!("{file}: No such file or directory"), 1),
        },
        None if commands.is_empty() => None,
        None => return code,
    };
    read_statements(&mut connection, &options, script).await
}

/// Runs the statements of a script, or else those on the standard input.
async fn read_statements(connection: &mut Connection<'_>, options: &Options, script: Option<String>) -> i32 {
    let process = connection.process;
    let is_shell = script.is_none() && process.stdin_is_terminal();
    let stops =
        !is_shell && options.values("-v --set").any(|pair| matches!(pair, "ON_ERROR_STOP=1" | "ON_ERROR_STOP=on"));
    if options.values("-v --set").any(|pair| !pair.starts_with("ON_ERROR_STOP=")) {
        process.notice("Kubarium's psql has no variables except ON_ERROR_STOP, so :NAME is a syntax error; let the shell put in the value.");
    }
    if is_shell {
        process.print(format!("psql ({})\nType \"help\" for help.\n\n", release(connection.net.image()))).await;
    }
    let (mut lines, mut waiting) = (script.as_deref().map(|text| text.split_inclusive('\n')), String::new());
    let mut rows = CopyIn::default();
    loop {
        if is_shell {
            process.print(format!("{}{}# ", connection.database, if waiting.is_empty() { '=' } else { '-' })).await;
        }
        let line = match &mut lines {
            Some(lines) => lines.next().map(str::to_owned),
            None => process
                .stdin
                .read_line(1 << 16)
                .await
                .ok()
                .flatten()
                .map(|line| String::from_utf8_lossy(&line).into_owned()),
        };
        let line = line.map(|line| rows.read(&line));
        let (all, rest) = match line.as_deref().map(str::trim) {
            None => (statements(&waiting), String::new()),
            Some("\\q" | "exit" | "quit") => return 0,
            Some(command) if command.starts_with('\\') => (vec![command.to_owned()], waiting),
            Some(_) => split(&(waiting + line.as_deref().unwrap_or_default())),
        };
        waiting = rest.trim_start().to_owned();
        for statement in all {
            if !connection.perform(&statement, options).await && stops {
                return 3;
            }
        }
        if line.is_none() {
            return 0;
        }
    }
}

/// `pg_isready`
pub(super) async fn is_ready(process: Process, net: PodNet) -> i32 {
    let options = read_options!(process, IS_READY, 3);
    let connection = Connection::new(&process, net, &options, (None, None));
    let Connection { net, host, port, .. } = &connection;
    let attempt = async {
        let address = net.address_of(if connection.is_local() { "localhost" } else { host }).await?;
        net.send_request(&address, *port, PacketRequest::Connect).await
    };
    let seconds = options.value("-t --timeout").and_then(|text| text.parse::<u32>().ok()).unwrap_or(3);
    let answer = race(attempt, process.sleep(u64::from(seconds.max(1)) * 1_000_000)).await;
    let is_up = matches!(answer, Either::First(Some(PacketAnswer::Connected)));
    if !options.has("-q --quiet") {
        let place = if host.is_empty() { SOCKETS } else { host };
        process
            .print(format!("{place}:{port} - {}\n", if is_up { "accepting connections" } else { "no response" }))
            .await;
    }
    if is_up { 0 } else { 2 }
}

/// `pg_dump [DATABASE]`
pub(super) async fn dump(process: Process, net: PodNet) -> i32 {
    let options = read_options!(process, DUMP, 1);
    let name = options.value("-d --dbname").or(options.operands.first().map(String::as_str));
    let connection = Connection::new(&process, net, &options, (options.value("-U --username"), name));
    let text = match connection.send(if options.has("--inserts") { "\\dump inserts" } else { "\\dump copy" }).await {
        Ok(Reply::Text(Some(text))) => {
            format!("--\n-- PostgreSQL database dump\n--\n\n{text}--\n-- PostgreSQL database dump complete\n--\n\n")
        }
        Ok(_) => return connection.fail("received invalid response from the server", 1),
        Err(why) => return connection.fail(&why, 1),
    };
    let Some(file) = options.value("-f --file") else {
        process.print(text).await;
        return 0;
    };
    let written = process.fs().write(&process.path(file), text);
    written.map_or_else(|why| connection.fail(&format!("could not open output file \"{file}\": {why}"), 1), |()| 0)
}

/// `createdb NAME`
pub(super) async fn create(process: Process, net: PodNet) -> i32 {
    let options = read_options!(process, CREATE, 1);
    let connection = Connection::new(&process, net, &options, (options.value("-U --username"), Some("postgres")));
    match connection
        .send(&format!("create database \"{}\"", options.operands.first().unwrap_or(&connection.user)))
        .await
    {
        Ok(Reply::Error(why)) => connection.fail(&format!("database creation failed: {why}"), 1),
        Ok(_) => 0,
        Err(why) => connection.fail(&why, 1),
    }
}
