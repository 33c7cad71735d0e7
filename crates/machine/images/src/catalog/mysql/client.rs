//! `mysql`, `mariadb` and `mysqladmin`.

use super::PORT;
use crate::net::PodNet;
use container_api::{PacketAnswer, PacketRequest, Reply};
use shell::Process;

/// The server, the credentials and the output format.
#[derive(Default)]
struct Options {
    host: String,
    port: u16,
    user: String,
    password: Option<String>,
    asks_password: bool,
    database: String,
    statement: Option<String>,
    no_names: bool,
    batch: bool,
    is_silent: bool,
    table: bool,
    operands: Vec<String>,
}

/// Splits options without a value from the start of a word: `-Nse` is `-N -s -e`.
fn unbundled(word: &str) -> Vec<String> {
    let Some(letters) = word.strip_prefix('-').filter(|letters| !letters.is_empty()) else {
        return vec![word.to_owned()];
    };
    let rest = letters.trim_start_matches(['A', 'B', 'N', 'f', 'r', 's', 't', 'v']);
    let switches = letters[..letters.len() - rest.len()].chars().map(|letter| format!("-{letter}"));
    switches.chain((!rest.is_empty()).then(|| format!("-{rest}"))).collect()
}

fn read(process: &Process) -> Result<Options, String> {
    let password = process.var("MYSQL_PWD").map(str::to_owned);
    let mut options = Options { port: PORT, user: "root".into(), password, ..Options::default() };
    let words: Vec<String> = process.args[1..].iter().flat_map(|word| unbundled(word)).collect();
    let mut words = words.iter();
    while let Some(word) = words.next() {
        let (name, given) = match word.strip_prefix("--") {
            Some(long) => long.split_once('=').map_or((long, None), |(name, value)| (name, Some(value.to_owned()))),
            // `-uroot`
            None if word.len() > 1 && word.starts_with('-') => {
                let end = word.char_indices().nth(2).map_or(word.len(), |(at, _)| at);
                (&word[1..end], Some(word[end..].to_owned()).filter(|value| !value.is_empty()))
            }
            None => {
                options.operands.push(word.clone());
                continue;
            }
        };
        let mut value = || given.clone().or_else(|| words.next().cloned()).unwrap_or_default();
        match name {
            "h" | "host" => options.host = value(),
            "P" | "port" => options.port = value().parse().unwrap_or(PORT),
            "u" | "user" => options.user = value(),
            "D" | "database" => options.database = value(),
            "e" | "execute" => options.statement = Some(value()),
            "p" | "password" if given.is_some() => options.password = given,
            "p" | "password" => options.asks_password = true,
            "N" | "skip-column-names" => options.no_names = true,
            "B" | "batch" => options.batch = true,
            "s" | "silent" => {
                options.no_names |= options.is_silent;
                (options.batch, options.is_silent) = (true, true);
            }
            "t" | "table" => options.table = true,
            "protocol" | "connect-timeout" | "default-character-set" | "defaults-file" | "S" | "socket" => {
                value();
            }
            "A" | "no-auto-rehash" | "r" | "raw" | "v" | "verbose" | "w" | "wait" | "f" | "force" | "ssl-mode"
            | "skip-ssl" => {}
            _ => {
                shell::options::unknown(process, word);
                return Err(format!("unknown option '{word}'"));
            }
        }
    }
    Ok(options)
}

/// The rows of a result as text, with the column names first.
pub(super) fn rows(reply: &Reply) -> Vec<Vec<String>> {
    let cell = |cell: &Reply| match cell {
        Reply::Text(Some(text)) => text.clone(),
        _ => "NULL".to_owned(),
    };
    let Reply::List(rows) = reply else { return Vec::new() };
    rows.iter()
        .map(|row| if let Reply::List(cells) = row { cells.iter().map(cell).collect() } else { Vec::new() })
        .collect()
}

/// Formats a result as a table with borders, and numbers aligned to the right.
fn format_table(rows: &[Vec<String>], no_names: bool) -> String {
    let Some((header, body)) = rows.split_first() else { return String::new() };
    let shown = if no_names { body } else { rows };
    let width = |at: usize| shown.iter().map(|row| row[at].chars().count()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..header.len()).map(width).collect();
    let is_number = |text: &String| text == "NULL" || text.parse::<f64>().is_ok();
    let numbers: Vec<bool> = (0..header.len()).map(|at| body.iter().all(|row| is_number(&row[at]))).collect();
    let line = widths.iter().map(|width| "-".repeat(width + 2)).collect::<Vec<_>>().join("+");
    let line = format!("+{line}+\n");
    let row = |row: &Vec<String>, is_header: bool| {
        let cell = |(at, text): (usize, &String)| match numbers[at] && !is_header {
            true => format!(" {text:>width$} |", width = widths[at]),
            false => format!(" {text:<width$} |", width = widths[at]),
        };
        format!("|{}\n", row.iter().enumerate().map(cell).collect::<String>())
    };
    let head = if no_names { String::new() } else { row(header, true) + &line };
    let body: String = body.iter().map(|one| row(one, false)).collect();
    format!("{line}{head}{body}{line}")
}

/// A connection to a server.
struct Connection<'a> {
    process: &'a Process,
    net: PodNet,
    options: Options,
    address: String,
}

/// The numbers of the errors for a full table, and for a statement that takes too long.
const LIMIT_ERRORS: [&str; 2] = ["1114", "3024"];
const LIMITS: &str = "Kubarium's MySQL keeps 5,000 rows in a table, and takes 50,000,000 steps for a statement, while a \
    real one allows far more: the statement fails; use fewer rows.";

impl Connection<'_> {
    /// Sends a statement.
    ///
    /// # Errors
    /// The error message of the server or the connection, with its number.
    async fn send(&self, statement: &str) -> Result<Reply, String> {
        let Options { user, password, database, host, port, .. } = &self.options;
        let password = password.clone().unwrap_or_default();
        let words = vec![user.clone(), password, database.clone(), statement.to_owned()];
        match self.net.send_request(&self.address, *port, PacketRequest::Command(words)).await {
            Some(PacketAnswer::Reply(Reply::Error(words))) => {
                if words.split(' ').next().is_some_and(|number| LIMIT_ERRORS.contains(&number)) {
                    self.process.notice(LIMITS);
                }
                Err(words)
            }
            Some(PacketAnswer::Reply(reply)) => Ok(reply),
            _ if host.is_empty() => {
                let socket = "/var/run/mysqld/mysqld.sock";
                Err(format!("2002 (HY000): Can't connect to local MySQL server through socket '{socket}' (2)"))
            }
            answer => {
                let number = if answer.is_none() { 110 } else { 111 };
                Err(format!("2003 (HY000): Can't connect to MySQL server on '{host}:{port}' ({number})"))
            }
        }
    }

    /// Sends a statement and prints the result. Returns whether it succeeded.
    async fn run(&mut self, statement: &str, is_shell: bool) -> bool {
        let reply = match self.send(statement).await {
            Ok(reply) => reply,
            Err(why) => {
                let why = if is_shell { why } else { why.replacen("): ", ") at line 1: ", 1) };
                self.process.eprint(format!("ERROR {why}\n"));
                return false;
            }
        };
        let Options { no_names, batch, table, .. } = self.options;
        let in_frames = table || !batch && self.process.stdout_is_terminal();
        let text = match &reply {
            Reply::Status(database) => {
                self.options.database.clone_from(database);
                if is_shell { "Database changed\n".to_owned() } else { String::new() }
            }
            Reply::List(all) => {
                let rows = rows(&reply);
                let count = all.len() - 1;
                let shown = match in_frames && count > 0 {
                    true => format_table(&rows, no_names),
                    false if count == 0 => String::new(),
                    false => rows[usize::from(no_names)..].iter().map(|row| row.join("\t") + "\n").collect(),
                };
                let end = match count {
                    0 => "Empty set (0.00 sec)\n\n".to_owned(),
                    1 => "1 row in set (0.00 sec)\n\n".to_owned(),
                    count => format!("{count} rows in set (0.00 sec)\n\n"),
                };
                shown + if is_shell { &end } else { "" }
            }
            Reply::Integer(count) if is_shell => {
                let plural = if *count == 1 { "" } else { "s" };
                format!("Query OK, {count} row{plural} affected (0.01 sec)\n\n")
            }
            _ => String::new(),
        };
        self.process.print(text).await;
        true
    }
}

/// Splits text into statements without their semicolons, and the incomplete rest.
pub(crate) fn split(text: &str) -> (Vec<String>, String) {
    let (mut all, mut one, mut quote, mut is_escaped) = (Vec::new(), String::new(), None, false);
    let mut rest = text.chars();
    while let Some(c) = rest.next() {
        if c == '-'
            && quote.is_none()
            && rest.as_str().strip_prefix('-').is_some_and(|it| it.starts_with(char::is_whitespace))
        {
            // A comment ends with its line.
            one.extend(rest.find(|c| *c == '\n'));
            continue;
        }
        let is_plain = is_escaped;
        is_escaped = !is_plain && c == '\\' && quote.is_some();
        match (c, quote) {
            _ if is_plain => {}
            ('\'' | '"' | '`', None) => quote = Some(c),
            (c, Some(open)) if c == open => quote = None,
            (';', None) => {
                all.push(std::mem::take(&mut one).trim().to_owned());
                continue;
            }
            _ => {}
        }
        one.push(c);
    }
    all.retain(|statement| !statement.is_empty());
    (all, one)
}

/// All statements of a text, of which the last needs no semicolon.
pub(crate) fn statements(text: &str) -> Vec<String> {
    let (mut all, last) = split(text);
    all.extend(Some(last.trim().to_owned()).filter(|last| !last.is_empty()));
    all
}

async fn connect(process: &Process, net: PodNet, mut options: Options) -> Result<Connection<'_>, i32> {
    if options.asks_password {
        process.print("Enter password: ").await;
        let line = process.stdin.without_echo().read_line(1 << 10).await.ok().flatten().unwrap_or_default();
        options.password = Some(String::from_utf8_lossy(&line).trim_end().to_owned());
        process.print("\n").await;
    } else if options.password.is_some() && process.var("MYSQL_PWD").is_none() && !process.args[0].contains("maria") {
        let tool = container_api::base_name(&process.args[0]);
        process.eprint(format!("{tool}: [Warning] Using a password on the command line interface can be insecure.\n"));
    }
    if options.host == "localhost" {
        options.host.clear();
    }
    let host = if options.host.is_empty() { "127.0.0.1" } else { &options.host };
    let Some(address) = net.address_of(host).await else {
        process.eprint(format!("ERROR 2005 (HY000): Unknown MySQL server host '{host}' (-2)\n"));
        return Err(1);
    };
    Ok(Connection { process, net, options, address })
}

/// `mysql [-h HOST] [-u USER] [-pPASSWORD] [-e STATEMENT] [DATABASE]`
pub(crate) async fn client(process: Process, net: PodNet) -> i32 {
    let tool = container_api::base_name(&process.args[0]).to_owned();
    let mut options = match read(&process) {
        Ok(options) => options,
        Err(why) => {
            process.eprint(format!("{tool}: [ERROR] {tool}: {why}.\n"));
            return 7;
        }
    };
    if let Some(database) = options.operands.first().filter(|_| options.database.is_empty()) {
        options.database.clone_from(database);
    }
    let mut connection = match connect(&process, net, options).await {
        Ok(connection) => connection,
        Err(code) => return code,
    };
    // Tests the connection before any input is read.
    if let Err(why) = connection.send("select 1").await {
        process.eprint(format!("ERROR {why}\n"));
        return 1;
    }
    if let Some(text) = connection.options.statement.take() {
        for statement in statements(&text) {
            if !connection.run(&statement, false).await {
                return 1;
            }
        }
        return 0;
    }
    shell(&process, &mut connection, if tool.contains("maria") { "MariaDB [(none)]" } else { "mysql" }).await
}

async fn shell(process: &Process, connection: &mut Connection<'_>, prompt: &str) -> i32 {
    let is_shell = process.stdin_is_terminal();
    if is_shell {
        let words = "Commands end with ; or \\g.\n\nType 'help;' or '\\h' for help. Type '\\c' to clear the current input statement.";
        process.print(format!("Welcome to the MySQL monitor.  {words}\n\n")).await;
    }
    let mut waiting = String::new();
    loop {
        if is_shell {
            let shown = if waiting.trim().is_empty() { format!("{prompt}> ") } else { "    -> ".to_owned() };
            process.print(shown).await;
        }
        let Ok(Some(line)) = process.stdin.read_line(1 << 16).await else { break };
        let line = String::from_utf8_lossy(&line).into_owned();
        if waiting.trim().is_empty() && matches!(line.trim().trim_end_matches(';'), "exit" | "quit" | "\\q") {
            if is_shell {
                process.print("Bye\n").await;
            }
            return 0;
        }
        waiting.push_str(&line.replace("\\g", ";"));
        let (all, rest) = split(&waiting);
        waiting = if rest.trim().is_empty() { String::new() } else { rest };
        // `USE` does not need a semicolon.
        let is_use = waiting.trim_start().get(..4).is_some_and(|start| start.eq_ignore_ascii_case("use "));
        let last = if is_use { Some(std::mem::take(&mut waiting)) } else { None };
        for statement in all.into_iter().chain(last) {
            if !connection.run(statement.trim(), is_shell).await && !is_shell {
                return 1;
            }
        }
    }
    if !waiting.trim().is_empty() && !connection.run(waiting.trim(), is_shell).await {
        return 1;
    }
    0
}

/// `mysqladmin ping` and `mysqladmin status`
pub(crate) async fn admin(process: Process, net: PodNet) -> i32 {
    let tool = container_api::base_name(&process.args[0]).to_owned();
    let options = match read(&process) {
        Ok(options) => options,
        Err(why) => {
            process.eprint(format!("{tool}: [ERROR] {why}.\n"));
            return 7;
        }
    };
    let command = options.operands.first().cloned().unwrap_or_default();
    let connection = match connect(&process, net, options).await {
        Ok(connection) => connection,
        Err(code) => return code,
    };
    match (command.as_str(), connection.send("select 1").await) {
        // An error from the server shows that it is running.
        ("ping", Err(why)) if !why.starts_with("20") => {}
        (_, Err(why)) => {
            let host = if connection.options.host.is_empty() { "localhost" } else { &connection.options.host };
            process.eprint(format!("{tool}: connect to server at '{host}' failed\nerror: '{why}'\n"));
            return 1;
        }
        ("ping", Ok(_)) => {}
        _ => {
            process.print("Uptime: 60  Threads: 2  Questions: 6  Slow queries: 0  Opens: 119\n").await;
            return 0;
        }
    }
    process.print("mysqld is alive\n").await;
    0
}
