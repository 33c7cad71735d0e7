//! PostgreSQL on the same engine: its accounts, its spelling of statements, and its messages.

use super::data::{self, Data, Disk, Table, User};
use super::expression::{Token, tokens};
use super::statement::{self, result};
use super::{Error, Session, copy};
use container_api::{Reply, Spec};
use shell::{Files, FsError};

/// A data directory of PostgreSQL.
pub(crate) struct Cluster {
    disk: Disk,
    /// The release of its server.
    release: String,
}

/// A client: its user, its database, and its password unless the server trusts it.
pub(crate) struct Login<'a> {
    pub(crate) user: &'a str,
    pub(crate) database: &'a str,
    pub(crate) password: Option<&'a str>,
}

pub(super) fn quoted(text: &str, quote: char) -> String {
    format!("{quote}{}{quote}", text.replace(quote, &format!("{quote}{quote}")))
}

impl Cluster {
    pub(crate) fn new(files: Files, directory: &str, release: String) -> Self {
        Self { disk: Disk { files, root: format!("{directory}/base"), system: "global" }, release }
    }

    pub(crate) fn exists(&self) -> bool {
        Data::exists(&self.disk)
    }

    /// Creates the superuser and the first databases.
    pub(crate) fn initialize(&self, user: &str, password: &str, database: &str) -> Result<(), FsError> {
        let databases = ["postgres", "template0", "template1", database].map(str::to_owned).into();
        Data { users: vec![User::new(user, "%", password, "*")], databases }.save(&self.disk)
    }

    /// Runs a statement, or a command of `psql` that reads the catalog. The status of a reply is the command's tag.
    pub(crate) fn perform(&self, login: &Login, text: &str, now: i64) -> Reply {
        let (data, name) = (Data::load(&self.disk), login.user);
        let fatal = |why: String| Reply::Error(format!("FATAL:  {why}"));
        let user = match (data.users.iter().find(|user| user.name == name), login.password) {
            (_, Some("")) => return Reply::Error("fe_sendauth: no password supplied".to_owned()),
            (Some(user), password) if password.is_none_or(|password| password == user.password) => user,
            (None, None) => return fatal(format!("role \"{name}\" does not exist")),
            _ => return fatal(format!("password authentication failed for user \"{name}\"")),
        };
        if !data.databases.iter().any(|known| known == login.database) {
            return fatal(format!("database \"{}\" does not exist", login.database));
        }
        if text.is_empty() || text.starts_with('\\') {
            return self.catalog(&data, login, text);
        }
        let run = |text: &str| {
            // Every user can connect to every database, but cannot use its tables.
            let database = if user.may_use(login.database) { login.database } else { "" };
            let session = Session { user: name, password: &user.password, database, from: "localhost" };
            statement::run(&session, text, &Spec::default(), &self.disk, now)
        };
        let translated = self.translate(text, login);
        let words: Vec<String> = translated.split_whitespace().map(str::to_lowercase).collect();
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let after =
            |keyword: &str| words.iter().position(|word| *word == keyword).and_then(|at| words.get(at + 1).copied());
        let password = || {
            text.split_once('\'')
                .and_then(|(_, rest)| Some(quoted(rest.rsplit_once('\'')?.0, '\'')))
                .unwrap_or_default()
        };
        let grant = |database: &str, user: &str| run(&format!("grant all on {database} to {user}"));
        let done = match words[..] {
            [first @ ("use" | "describe" | "desc" | "replace" | "flush"), ..] => Err(statement::syntax(first)),
            ["show", "server_version"] => {
                Ok(result(&["server_version"], [vec![Some(self.release.clone())]].into_iter()))
            }
            ["show", setting, ..] => {
                return Reply::Error(format!("ERROR:  unrecognized configuration parameter \"{setting}\""));
            }
            [verb @ ("create" | "alter"), "user" | "role", role, ..] => {
                let done = run(&format!("{verb} user {role} identified by {}", password()));
                done.and_then(|done| if words.contains(&"superuser") { grant("*", role) } else { Ok(done) })
            }
            ["drop", "role", role] => run(&format!("drop user {role}")),
            ["create", "database", database, ..] => {
                run(&translated).and_then(|done| after("owner").map_or(Ok(done), |owner| grant(database, owner)))
            }
            ["grant", ..] => grant(after("database").unwrap_or(login.database), after("to").unwrap_or_default()),
            _ => run(&translated),
        };
        match (done, &words[..]) {
            (Err(error), _) => Reply::Error(format!("ERROR:  {}", message(error))),
            (Ok(Reply::Integer(count)), _) if text.starts_with(copy::COPIED) => Reply::Status(format!("COPY {count}")),
            (Ok(Reply::Integer(count)), ["insert", ..]) => Reply::Status(format!("INSERT 0 {count}")),
            (Ok(Reply::Integer(count)), [verb @ ("update" | "delete"), ..]) => {
                Reply::Status(format!("{} {count}", verb.to_uppercase()))
            }
            (Ok(Reply::Integer(_)), ["create" | "drop" | "alter" | "truncate", ..]) => {
                let kind = if words[0] == "truncate" { "table" } else { words.get(1).copied().unwrap_or_default() };
                Reply::Status(format!("{} {kind}", words[0]).to_uppercase().replace("USER", "ROLE"))
            }
            (Ok(Reply::Integer(_)), [verb, ..]) => Reply::Status(verb.to_uppercase()),
            (Ok(Reply::List(mut rows)), _) => {
                if let Some(Reply::List(header)) = rows.first_mut() {
                    header.iter_mut().for_each(|cell| self.rename(cell, login));
                }
                Reply::List(rows)
            }
            (Ok(reply), _) => reply,
        }
    }

    /// The functions whose values differ from MySQL's, with their values as literals.
    fn constants(&self, login: &Login) -> [(&'static str, String); 3] {
        let version = format!("PostgreSQL {} on x86_64-pc-linux-gnu, 64-bit", self.release);
        [("version", &*version), ("current_database", login.database), ("current_user", login.user)]
            .map(|(name, value)| (name, format!("{} /*{name}*/", quoted(value, '\''))))
    }

    /// Rewrites a statement for the engine: names are lowercase unless they are in double quotes, and there is one schema.
    fn translate(&self, text: &str, login: &Login) -> String {
        let Ok(all) = tokens(text) else { return text.to_owned() };
        let (mut out, mut rest, constants) = (Vec::new(), &all[..], self.constants(login));
        while let [(token, at), after @ ..] = rest {
            rest = after;
            out.push(match token {
                Token::Word(word) => match (word.to_lowercase(), after) {
                    (word, [(Token::Symbol("."), _), after @ ..]) if word == "public" => {
                        rest = after;
                        continue;
                    }
                    (word, _) => match constants.iter().find(|(name, _)| *name == word) {
                        Some((_, value)) if word == "current_user" => value.clone(),
                        Some((_, value)) if matches!(after, [(Token::Symbol("("), _), (Token::Symbol(")"), _), ..]) => {
                            rest = &after[2..];
                            value.clone()
                        }
                        _ => word,
                    },
                },
                Token::Text(name) if text[*at..].starts_with('"') => quoted(name, '`'),
                Token::Name(name) => quoted(name, '`'),
                Token::Text(text) => quoted(&text.replace('\\', "\\\\"), '\''),
                Token::Number(number) => number.clone(),
                Token::Symbol(symbol) => (*symbol).to_owned(),
            });
        }
        out.join(" ")
    }

    /// A column is named after its function or its column. Other expressions have no name.
    fn rename(&self, cell: &mut Reply, login: &Login) {
        let Reply::Text(Some(name)) = cell else { return };
        let constant = self.constants(login).into_iter().find(|(_, value)| value == name).map(|(name, _)| name);
        let last =
            name.split(" (").next().unwrap_or_default().rsplit(" . ").next().unwrap_or_default().trim_matches('`');
        let is_name = last.starts_with(char::is_alphabetic) && !last.contains(' ');
        *name = constant.unwrap_or(if is_name { last } else { "?column?" }).to_owned();
    }

    /// The answers to the backslash commands of `psql`, and to `pg_dump`.
    fn catalog(&self, data: &Data, login: &Login, command: &str) -> Reply {
        let row = |cells: &[&str]| cells.iter().map(|cell| Some((*cell).to_owned())).collect::<Vec<_>>();
        let owner = data.users.first().map_or("", |user| &user.name);
        let tables = data::tables(&self.disk, login.database);
        match command.split_whitespace().collect::<Vec<_>>()[..] {
            [] => Reply::Status(self.release.clone()),
            ["\\l" | "\\l+" | "\\list"] => {
                result(&["Name", "Owner", "Encoding"], data.databases.iter().map(|name| row(&[name, owner, "UTF8"])))
            }
            ["\\du"] => {
                let attributes = |user: &User| if user.may_use("*") { "Superuser, Create role, Create DB" } else { "" };
                result(&["Role name", "Attributes"], data.users.iter().map(|user| row(&[&user.name, attributes(user)])))
            }
            ["\\d" | "\\dt"] if tables.is_empty() => Reply::Status("Did not find any relations.".to_owned()),
            ["\\d" | "\\dt"] => result(
                &["Schema", "Name", "Type", "Owner"],
                tables.iter().map(|name| row(&["public", name, "table", owner])),
            ),
            ["\\d", name] => match Table::load(&self.disk, login.database, name) {
                Some(table) => {
                    let rows = table
                        .columns
                        .iter()
                        .map(|it| row(&[&it.name, &it.kind, if it.is_required { "not null" } else { "" }]));
                    result(&["Column", "Type", "Nullable"], rows)
                }
                None => Reply::Error(format!("Did not find any relation named \"{name}\".")),
            },
            ["\\dump", form] => {
                let dump = |name: &String| {
                    Some(dump(name, &Table::load(&self.disk, login.database, name)?, form == "inserts"))
                };
                Reply::Text(Some(tables.iter().filter_map(dump).collect()))
            }
            _ => Reply::Error(format!("the command {command} is not simulated: use \\l, \\c, \\dt, \\d, \\du or \\q")),
        }
    }
}

/// The statements that create a table again.
fn dump(name: &str, table: &Table, as_inserts: bool) -> String {
    let column = |column: &data::Column| {
        let default = match &column.default {
            Some(value) if column.defaults_to_now() => format!(" DEFAULT {value}"),
            Some(value) => format!(" DEFAULT {}", quoted(value, '\'')),
            None => String::new(),
        };
        let rule = if column.is_key {
            " PRIMARY KEY"
        } else if column.is_required {
            " NOT NULL"
        } else {
            ""
        };
        format!("    {} {}{default}{rule}", column.name, column.kind)
    };
    let columns: Vec<String> = table.columns.iter().map(column).collect();
    let insert = |row: &Vec<Option<String>>| {
        let cells: Vec<String> =
            row.iter().map(|cell| cell.as_ref().map_or("NULL".to_owned(), |it| quoted(it, '\''))).collect();
        format!("INSERT INTO public.{name} VALUES ({});\n", cells.join(", "))
    };
    format!(
        "CREATE TABLE public.{name} (\n{}\n);\n\n{}\n",
        columns.join(",\n"),
        if as_inserts { table.rows.iter().map(insert).collect() } else { copy::write(name, table) }
    )
}

/// PostgreSQL's message for an error of the engine.
fn message(Error(number, _, text): Error) -> String {
    let name = text.rsplit('\'').nth(1).unwrap_or_default();
    let first = text.split('\'').find(|part| !part.contains(' ')).unwrap_or(name);
    let short = first.rsplit('.').next().unwrap_or(first);
    match number {
        1007 => format!("database \"{name}\" already exists"),
        1008 | 1049 => format!("database \"{first}\" does not exist"),
        1044 | 1227 => "permission denied".to_owned(),
        1046 => "permission denied for schema public".to_owned(),
        1048 | 1364 => format!("null value in column \"{first}\" violates not-null constraint"),
        1050 => format!("relation \"{name}\" already exists"),
        1051 => format!("table \"{short}\" does not exist"),
        1054 => format!("column \"{first}\" does not exist"),
        1062 => format!("duplicate key value violates unique constraint \"{}\"", name.replace(".PRIMARY", "_pkey")),
        1064 => {
            match text.split_once("near '").and_then(|(_, near)| near.split([' ', '\'']).next()).unwrap_or_default() {
                "" => "syntax error at end of input".to_owned(),
                near => format!("syntax error at or near \"{near}\""),
            }
        }
        1146 => format!("relation \"{short}\" does not exist"),
        1235 => format!("{name} is not simulated"),
        1396 if text.contains("CREATE") => format!("role \"{first}\" already exists"),
        1396 | 1410 => "role does not exist".to_owned(),
        _ => text,
    }
}
