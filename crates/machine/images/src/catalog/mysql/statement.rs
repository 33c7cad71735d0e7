//! Runs the statements of a MySQL server.

use super::data::{self, Column, Data, Disk, NOW, OWN, Table, User};
use super::expression::{Fault, NameResolver, Reader, Token, Value, like, tokens};
use super::{Error, Session, version};
use calendar::Moment;
use container_api::{Reply, Spec};
use std::cell::Cell;

/// The maximum number of rows in a table.
pub(super) const ROWS: usize = 5_000;
/// The maximum number of steps of a statement.
const STEPS: usize = 50_000_000;

pub(super) type Done = Result<Reply, Error>;

/// A server that runs a statement of a client.
pub(super) struct Server<'a> {
    session: &'a Session<'a>,
    user: User,
    data: Data,
    spec: &'a Spec,
    disk: &'a Disk,
    now: i64,
    /// The number of steps so far.
    steps: Cell<usize>,
}

pub(super) fn run(session: &Session, text: &str, spec: &Spec, disk: &Disk, now: i64) -> Done {
    let data = Data::load(disk);
    let fits = |user: &&User| {
        let is_from = match user.host.as_str() {
            "localhost" | "127.0.0.1" => session.from == "localhost",
            host => like(host, session.from),
        };
        user.name == session.user && user.password == session.password && is_from
    };
    let Some(user) = data.users.iter().find(fits).cloned() else {
        let Session { user, from, password, .. } = session;
        let has = if password.is_empty() { "NO" } else { "YES" };
        let words = format!("Access denied for user '{user}'@'{from}' (using password: {has})");
        return Err(Error(1045, "28000", words));
    };
    let server = Server { session, user, data, spec, disk, now, steps: Cell::new(0) };
    if !session.database.is_empty() {
        server.enter(session.database)?;
    }
    let tokens = tokens(text).map_err(syntax)?;
    let mut reader = Reader { text, tokens: &tokens, at: 0, depth: 0 };
    let done = server.perform(&mut reader)?;
    reader.symbol(";");
    if reader.peek().is_some() { Err(syntax(&text[reader.place()..])) } else { Ok(done) }
}

pub(super) fn syntax(rest: &str) -> Error {
    let near: String = rest.chars().take(80).collect();
    let words = "You have an error in your SQL syntax; check the manual that corresponds to your MySQL server version for \
                 the right syntax to use near";
    Error(1064, "42000", format!("{words} '{near}' at line 1"))
}

pub(super) fn full(table: &str) -> Error {
    Error(1114, "HY000", format!("The table '{table}' is full"))
}

/// The error for an unsupported feature, with MySQL's message.
pub(super) fn unsupported(what: &str) -> Error {
    Error(1235, "42000", format!("This version of MySQL doesn't yet support '{what}'"))
}

pub(super) fn of_fault(reader: &Reader, fault: Fault) -> Error {
    match fault {
        Fault::Syntax(at) => syntax(&reader.text[at..]),
        Fault::Column(name) => Error(1054, "42S22", format!("Unknown column '{name}' in 'field list'")),
        Fault::Function(name) => Error(1305, "42000", format!("FUNCTION {name} does not exist")),
        Fault::Depth => Error(1436, "HY000", "Thread stack overrun: the expression is nested too deeply".to_owned()),
        Fault::Time => {
            let words = "Query execution was interrupted, maximum statement execution time exceeded";
            Error(3024, "HY000", words.to_owned())
        }
    }
}

pub(super) fn result(header: &[&str], rows: impl Iterator<Item = Vec<Option<String>>>) -> Reply {
    let header = header.iter().map(|name| Some((*name).to_owned())).collect();
    let row = |row: Vec<Option<String>>| Reply::List(row.into_iter().map(Reply::Text).collect());
    Reply::List(std::iter::once(header).chain(rows).map(row).collect())
}

/// A result with one column.
fn column(name: &str, cells: impl IntoIterator<Item = String>) -> Reply {
    result(&[name], cells.into_iter().map(|cell| vec![Some(cell)]))
}

/// A row of a table, with the context for functions and variables.
pub(super) struct Row<'a> {
    pub(super) server: &'a Server<'a>,
    pub(super) table: Option<(&'a Table, &'a [Option<String>])>,
}

impl NameResolver for Row<'_> {
    fn column(&self, name: &str) -> Option<Value> {
        let (table, row) = self.table?;
        let at = table.column(name)?;
        let kind = table.columns[at].kind.to_lowercase();
        let is_number =
            ["int", "serial", "real", "dec", "float", "double", "numeric"].iter().any(|one| kind.contains(one));
        Some(match row.get(at)? {
            None => Value::Null,
            Some(text) if is_number => Value::Number(text.parse().unwrap_or(0.0)),
            Some(text) => Value::Text(text.clone()),
        })
    }

    fn call(&self, name: &str, arguments: &[Value]) -> Option<Value> {
        let Server { session, user, spec, now, .. } = self.server;
        let text = |text: String| Some(Value::Text(text));
        let all = || arguments.iter().map(|value| value.text().unwrap_or_default());
        match name {
            "now" | "current_timestamp" | "sysdate" => {
                let Moment { year, month, day, .. } = Moment::of(*now);
                text(format!("{year:04}-{month:02}-{day:02} {}", Moment::of(*now).time()))
            }
            "version" | "@@version" => text(version(&spec.image)),
            "user" | "session_user" => text(format!("{}@{}", session.user, session.from)),
            "current_user" => text(format!("{}@{}", user.name, user.host)),
            "database" | "schema" if session.database.is_empty() => Some(Value::Null),
            "database" | "schema" => text(session.database.to_owned()),
            "connection_id" => Some(Value::Number(8.0)),
            "@@hostname" => text(spec.hostname.clone()),
            "@@server_id" => Some(Value::Number(1.0)),
            "@@port" => Some(Value::Number(f64::from(super::PORT))),
            "@@datadir" => text("/var/lib/mysql/".to_owned()),
            "concat" => text(all().collect()),
            "upper" => text(all().collect::<String>().to_uppercase()),
            "lower" => text(all().collect::<String>().to_lowercase()),
            "length" => Some(Value::Number(all().map(|text| text.len()).sum::<usize>() as f64)),
            "sleep" => Some(Value::Number(0.0)),
            _ => None,
        }
    }

    fn spend(&self, steps: usize) -> Result<(), Fault> {
        let all = self.server.steps.get().saturating_add(steps);
        self.server.steps.set(all);
        if all > STEPS { Err(Fault::Time) } else { Ok(()) }
    }
}

impl Server<'_> {
    /// Checks that a database exists and the client can access it.
    fn enter(&self, database: &str) -> Result<(), Error> {
        if !self.user.may_use(database) {
            let User { name, host, .. } = &self.user;
            let words = format!("Access denied for user '{name}'@'{host}' to database '{database}'");
            return Err(Error(1044, "42000", words));
        }
        let is_there = OWN.contains(&database) || self.data.databases.iter().any(|known| known == database);
        if is_there { Ok(()) } else { Err(Error(1049, "42000", format!("Unknown database '{database}'"))) }
    }

    /// Checks that the client is `root`, as required for users and other global settings.
    fn require_root(&self) -> Result<(), Error> {
        if self.user.may_use("*") {
            return Ok(());
        }
        let words = "Access denied; you need (at least one of) the CREATE USER privilege(s) for this operation";
        Err(Error(1227, "42000", words.to_owned()))
    }

    /// Parses the name of a table. Returns its database and name.
    pub(super) fn place(&self, reader: &mut Reader) -> Result<(String, String), Error> {
        let first = reader.name().map_err(|fault| of_fault(reader, fault))?;
        let (database, table) = match reader.symbol(".") {
            true => (first, reader.name().map_err(|fault| of_fault(reader, fault))?),
            false if self.session.database.is_empty() => {
                return Err(Error(1046, "3D000", "No database selected".to_owned()));
            }
            false => (self.session.database.to_owned(), first),
        };
        self.enter(&database)?;
        Ok((database, table))
    }

    pub(super) fn table(&self, (database, table): &(String, String)) -> Result<Table, Error> {
        let missing = || Error(1146, "42S02", format!("Table '{database}.{table}' doesn't exist"));
        Table::load(self.disk, database, table).ok_or_else(missing)
    }

    pub(super) fn store(&self, table: &Table, (database, name): &(String, String)) -> Result<(), Error> {
        table.save(self.disk, database, name).map_err(|_| full(name))
    }

    fn save(&self, data: &Data) -> Done {
        data.save(self.disk).map_err(|_| full("user"))?;
        Ok(Reply::Integer(0))
    }

    fn perform(&self, reader: &mut Reader) -> Done {
        let fault = |reader: &Reader, fault| of_fault(reader, fault);
        if reader.skip("select") {
            return self.select(reader);
        }
        if reader.skip("show") {
            return self.show(reader);
        }
        if reader.skip("describe") || reader.skip("desc") || reader.skip("explain") {
            let place = self.place(reader)?;
            return Ok(describe(&self.table(&place)?));
        }
        if reader.skip("use") {
            let name = reader.name().map_err(|why| fault(reader, why))?;
            self.enter(&name)?;
            return Ok(Reply::Status(name));
        }
        if reader.skip("insert into") || reader.skip("insert") || reader.skip("replace into") {
            return self.insert(reader);
        }
        if reader.skip("update") {
            return self.update(reader);
        }
        if reader.skip("delete from") {
            return self.delete(reader);
        }
        if reader.skip("truncate table") || reader.skip("truncate") {
            let place = self.place(reader)?;
            let mut table = self.table(&place)?;
            table.rows.clear();
            self.store(&table, &place)?;
            return Ok(Reply::Integer(0));
        }
        if reader.skip("create") {
            return self.create(reader);
        }
        if reader.skip("drop") {
            return self.drop(reader);
        }
        if reader.skip("alter user") {
            return self.user(reader, true);
        }
        if reader.skip("grant") {
            return self.grant(reader);
        }
        if reader.skip("alter") || reader.skip("revoke") || reader.skip("lock") {
            return Err(unsupported("ALTER, REVOKE and LOCK"));
        }
        let is_quiet = ["flush privileges", "set", "begin", "start transaction", "commit", "rollback"];
        if is_quiet.iter().any(|words| reader.skip(words)) {
            reader.at = reader.tokens.len();
            return Ok(Reply::Integer(0));
        }
        Err(syntax(&reader.text[reader.place()..]))
    }

    fn show(&self, reader: &mut Reader) -> Done {
        if reader.skip("databases") || reader.skip("schemas") {
            let mut all: Vec<String> = self.data.databases.clone();
            all.extend(OWN.map(str::to_owned));
            all.retain(|name| self.user.may_use(name));
            all.sort();
            return Ok(column("Database", all));
        }
        if reader.skip("tables") {
            let from = if reader.skip("from") || reader.skip("in") { reader.name().ok() } else { None };
            let database = from.unwrap_or_else(|| self.session.database.to_owned());
            if database.is_empty() {
                return Err(Error(1046, "3D000", "No database selected".to_owned()));
            }
            self.enter(&database)?;
            return Ok(column(&format!("Tables_in_{database}"), data::tables(self.disk, &database)));
        }
        if reader.skip("columns from") || reader.skip("fields from") {
            let place = self.place(reader)?;
            return Ok(describe(&self.table(&place)?));
        }
        if reader.skip("grants") {
            reader.at = reader.tokens.len();
            let User { name, host, grants, .. } = &self.user;
            let on = |grant: &String| match grant.as_str() {
                "*" => format!("GRANT ALL PRIVILEGES ON *.* TO `{name}`@`{host}` WITH GRANT OPTION"),
                grant => format!("GRANT ALL PRIVILEGES ON `{grant}`.* TO `{name}`@`{host}`"),
            };
            return Ok(column(&format!("Grants for {name}@{host}"), grants.iter().map(on)));
        }
        if reader.skip("variables") || reader.skip("global variables") {
            let pattern = if reader.skip("like") { reader.next().cloned() } else { None };
            let Some(Token::Text(pattern)) = pattern else { return Err(unsupported("SHOW VARIABLES without LIKE")) };
            let row = Row { server: self, table: None };
            let names = ["datadir", "hostname", "port", "server_id", "version"];
            let found = names.iter().filter(|name| like(&pattern, name));
            let value = |name: &&str| row.call(&format!("@@{name}"), &[]).and_then(|value| value.text());
            return Ok(result(
                &["Variable_name", "Value"],
                found.map(|name| vec![Some((*name).to_owned()), value(name)]),
            ));
        }
        Err(syntax(&reader.text[reader.place()..]))
    }

    fn create(&self, reader: &mut Reader) -> Done {
        let fault = |reader: &Reader, fault| of_fault(reader, fault);
        if reader.skip("user") {
            return self.user(reader, false);
        }
        if reader.skip("database") || reader.skip("schema") {
            let may_be = reader.skip("if not exists");
            let name = reader.name().map_err(|why| fault(reader, why))?;
            // Character sets have no effect.
            while reader.peek().is_some_and(|token| *token != Token::Symbol(";")) {
                reader.at += 1;
            }
            if !self.user.may_use(&name) {
                self.enter(&name)?;
            }
            let mut data = self.data.clone();
            if !data.databases.contains(&name) {
                data.databases.push(name);
                self.save(&data)?;
            } else if !may_be {
                return Err(Error(1007, "HY000", format!("Can't create database '{name}'; database exists")));
            }
            return Ok(Reply::Integer(1));
        }
        if !reader.skip("table") {
            return Err(syntax(&reader.text[reader.place()..]));
        }
        let may_be = reader.skip("if not exists");
        let place = self.place(reader)?;
        let columns = columns(reader).map_err(|why| fault(reader, why))?;
        while reader.peek().is_some_and(|token| *token != Token::Symbol(";")) {
            reader.at += 1;
        }
        if Table::load(self.disk, &place.0, &place.1).is_none() {
            self.store(&Table { columns, rows: Vec::new() }, &place)?;
        } else if !may_be {
            return Err(Error(1050, "42S01", format!("Table '{}' already exists", place.1)));
        }
        Ok(Reply::Integer(0))
    }

    fn drop(&self, reader: &mut Reader) -> Done {
        let fault = |reader: &Reader, fault| of_fault(reader, fault);
        if reader.skip("database") || reader.skip("schema") {
            let may_miss = reader.skip("if exists");
            let name = reader.name().map_err(|why| fault(reader, why))?;
            match self.enter(&name) {
                Err(Error(1049, ..)) if may_miss => return Ok(Reply::Integer(0)),
                Err(Error(1049, ..)) => {
                    return Err(Error(1008, "HY000", format!("Can't drop database '{name}'; database doesn't exist")));
                }
                Err(why) => return Err(why),
                Ok(()) => data::drop_database(self.disk, &name),
            }
            return Ok(Reply::Integer(0));
        }
        if reader.skip("user") {
            self.require_root()?;
            let (name, host) = account(reader).map_err(|why| fault(reader, why))?;
            let mut data = self.data.clone();
            data.users.retain(|user| (&user.name, &user.host) != (&name, &host));
            return self.save(&data);
        }
        if !reader.skip("table") {
            return Err(syntax(&reader.text[reader.place()..]));
        }
        let may_miss = reader.skip("if exists");
        let (database, table) = self.place(reader)?;
        if !data::drop_table(self.disk, &database, &table) && !may_miss {
            return Err(Error(1051, "42S02", format!("Unknown table '{database}.{table}'")));
        }
        Ok(Reply::Integer(0))
    }

    /// Runs the rest of `CREATE USER` or `ALTER USER`.
    fn user(&self, reader: &mut Reader, exists: bool) -> Done {
        self.require_root()?;
        let _ = reader.skip("if not exists") || reader.skip("if exists");
        let (name, host) = account(reader).map_err(|why| of_fault(reader, why))?;
        if reader.skip("identified with") {
            reader.at += 1;
            reader.skip("by");
        } else {
            reader.skip("identified by");
        }
        let password = match reader.peek() {
            Some(Token::Text(text)) => {
                reader.at += 1;
                text.clone()
            }
            _ => String::new(),
        };
        let mut data = self.data.clone();
        let known = data.users.iter_mut().find(|user| (&user.name, &user.host) == (&name, &host));
        match (known, exists) {
            (Some(user), true) => user.password = password,
            (None, false) => data.users.push(User::new(&name, &host, &password, "")),
            _ => {
                let what = if exists { "ALTER USER" } else { "CREATE USER" };
                return Err(Error(1396, "HY000", format!("Operation {what} failed for '{name}'@'{host}'")));
            }
        }
        self.save(&data)
    }

    fn grant(&self, reader: &mut Reader) -> Done {
        self.require_root()?;
        while reader.peek().is_some() && !reader.is_word("on") {
            reader.at += 1;
        }
        reader.skip("on");
        let database = if reader.symbol("*") { Ok("*".to_owned()) } else { reader.name() };
        let database = database.map_err(|why| of_fault(reader, why))?;
        while reader.peek().is_some() && !reader.is_word("to") {
            reader.at += 1;
        }
        reader.skip("to");
        let (name, host) = account(reader).map_err(|why| of_fault(reader, why))?;
        reader.skip("with grant option");
        let mut data = self.data.clone();
        let Some(user) = data.users.iter_mut().find(|user| (&user.name, &user.host) == (&name, &host)) else {
            return Err(Error(1410, "42000", "You are not allowed to create a user with GRANT".to_owned()));
        };
        user.grants.push(database);
        self.save(&data)
    }
}

/// Parses `'name'@'host'`. Without a host, the account is valid for all hosts.
fn account(reader: &mut Reader) -> Result<(String, String), Fault> {
    let part = |reader: &mut Reader| match reader.peek() {
        Some(Token::Text(text)) => {
            reader.at += 1;
            Ok(text.clone())
        }
        _ => reader.name(),
    };
    let name = part(reader)?;
    let host = if reader.symbol("@") { part(reader)? } else { "%".to_owned() };
    Ok((name, host))
}

/// Parses the columns of a new table in parentheses.
fn columns(reader: &mut Reader) -> Result<Vec<Column>, Fault> {
    let mut columns: Vec<Column> = Vec::new();
    if !reader.symbol("(") {
        return reader.syntax();
    }
    loop {
        if reader.skip("primary key") {
            reader.symbol("(");
            let key = reader.name()?;
            columns.iter_mut().filter(|column| column.name == key).for_each(|column| column.is_key = true);
        } else if !["key", "index", "unique", "constraint", "foreign"].iter().any(|word| reader.is_word(word)) {
            let mut column = Column { name: reader.name()?, kind: reader.name()?.to_lowercase(), ..Column::default() };
            if reader.symbol("(") {
                let start = reader.place();
                while reader.peek().is_some() && !reader.symbol(")") {
                    reader.at += 1;
                }
                column.kind +=
                    &format!("({})", reader.text[start..reader.place()].split(')').next().unwrap_or_default().trim());
            }
            column.is_required = reader.skip("not null");
            column.counts = column.kind.ends_with("serial");
            columns.push(column);
        }
        let column = columns.last_mut();
        let mut own = Column::default();
        let column = column.unwrap_or(&mut own);
        let mut depth = 0_usize;
        // Other attributes up to the next comma.
        loop {
            match reader.peek() {
                None => return reader.syntax(),
                Some(Token::Symbol(",")) if depth == 0 => break,
                Some(Token::Symbol(")")) if depth == 0 => {
                    reader.at += 1;
                    return Ok(columns);
                }
                Some(Token::Symbol("(")) => depth += 1,
                Some(Token::Symbol(")")) => depth -= 1,
                _ => {}
            }
            if reader.skip("auto_increment") {
                column.counts = true;
            } else if reader.skip("not null") {
                column.is_required = true;
            } else if reader.skip("primary key") {
                (column.is_key, column.is_required) = (true, true);
            } else if reader.skip("default") {
                column.default = match reader.next() {
                    Some(Token::Text(text) | Token::Number(text)) => Some(text.clone()),
                    Some(Token::Word(word)) if [NOW, "NOW"].contains(&&*word.to_uppercase()) => Some(NOW.to_owned()),
                    _ => None,
                };
            } else {
                reader.at += 1;
            }
        }
        reader.at += 1;
    }
}

fn describe(table: &Table) -> Reply {
    let text = |text: &str| Some(text.to_owned());
    let row = |column: &Column| {
        vec![
            text(&column.name),
            text(&column.kind),
            text(if column.is_required { "NO" } else { "YES" }),
            text(if column.is_key { "PRI" } else { "" }),
            column.default.clone(),
            text(if column.counts { "auto_increment" } else { "" }),
        ]
    };
    result(&["Field", "Type", "Null", "Key", "Default", "Extra"], table.columns.iter().map(row))
}
