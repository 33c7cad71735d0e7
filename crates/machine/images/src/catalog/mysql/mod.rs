//! MySQL and MariaDB: a server with users, databases and tables in its data directory, and the clients.

pub(super) mod client;
pub(super) mod copy;
mod data;
pub(super) mod dialect;
mod expression;
mod query;
mod statement;

use super::plain::BEHAVIOUR as PLAIN;
use crate::behaviour::{Behaviour, Login, TERMINATION};
use crate::net::PodNet;
use crate::server::{Context, Server};
use container_api::{Reply, Spec};
use data::{Data, Disk};
use shell::{Files, Process};

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[
        ("mariadb", |process, net| Box::pin(client::client(process, net))),
        ("mariadb-admin", |process, net| Box::pin(client::admin(process, net))),
        ("mariadbd", |process, net| Box::pin(server(process, net))),
        ("mysql", |process, net| Box::pin(client::client(process, net))),
        ("mysqladmin", |process, net| Box::pin(client::admin(process, net))),
        ("mysqld", |process, net| Box::pin(server(process, net))),
    ],
    login: Some(Login { name: "mysql", uid: 999, gid: 999, home: "/var/lib/mysql" }),
    server: || Box::new(Sql),
    ..PLAIN
};

/// The server, whose state is in its data directory.
struct Sql;

impl Server for Sql {
    fn command(&mut self, context: &Context, words: &[String]) -> Option<Reply> {
        Some(perform(words, context.spec, &context.os.files(), context.from, context.os.wall_clock()))
    }

    fn fork(&self, _net: &PodNet) -> Box<dyn Server> {
        Box::new(Self)
    }
}

pub(super) const PORT: u16 = 3306;

/// The session of a client, which is sent with each statement.
pub(super) struct Session<'a> {
    pub(super) user: &'a str,
    pub(super) password: &'a str,
    /// The default database; empty for none.
    pub(super) database: &'a str,
    /// The client's address; `localhost` for connections through the socket.
    pub(super) from: &'a str,
}

/// An error with its number, its SQLSTATE and its message.
pub(super) struct Error(pub(super) u32, pub(super) &'static str, pub(super) String);

/// A setting from the environment, with the prefix `MYSQL_` or `MARIADB_`.
fn setting<'a>(env: &'a [(String, String)], name: &str) -> Option<&'a str> {
    let names = [format!("MYSQL_{name}"), format!("MARIADB_{name}")];
    env.iter().find(|(known, value)| names.contains(known) && !value.is_empty()).map(|(_, value)| value.as_str())
}

/// `mysqld` and `mariadbd` in a container: initialize the data directory if it is new, and listen.
async fn server(process: Process, net: PodNet) -> i32 {
    let disk = Disk::of_mysql(process.fs());
    let env: Vec<(String, String)> = process.env.iter().map(|(name, value)| (name.clone(), value.clone())).collect();
    let is_maria = process.args.first().is_some_and(|name| name.contains("mariadb"));
    let (name, prefix) = if is_maria { ("MariaDB", "MARIADB") } else { ("MySQL", "MYSQL") };
    let stamp = calendar::Moment::of(process.unix_time());
    let time = format!("{:04}-{:02}-{:02} {}+00:00", stamp.year, stamp.month, stamp.day, stamp.time());
    process.eprint(format!("{time} [Note] [Entrypoint]: Entrypoint script for {name} Server started.\n"));
    if !Data::exists(&disk) {
        let password = setting(&env, "ROOT_PASSWORD");
        let is_open = ["ALLOW_EMPTY_PASSWORD", "ALLOW_EMPTY_ROOT_PASSWORD", "RANDOM_ROOT_PASSWORD"];
        if password.is_none() && !is_open.iter().any(|open| setting(&env, open).is_some()) {
            process.eprint(format!(
                "{time} [ERROR] [Entrypoint]: Database is uninitialized and password option is not specified\n    \
                 You need to specify one of the following as an environment variable:\n    - {prefix}_ROOT_PASSWORD\n    \
                 - {prefix}_ALLOW_EMPTY_PASSWORD\n    - {prefix}_RANDOM_ROOT_PASSWORD\n"
            ));
            return 1;
        }
        if setting(&env, "USER") == Some("root") && !is_maria {
            let why = "MYSQL_USER=\"root\", MYSQL_USER and MYSQL_PASSWORD are for configuring a regular user and cannot be used for the root user";
            process.eprint(format!("{time} [ERROR] [Entrypoint]: {why}\n"));
            return 1;
        }
        let mut data = Data::new(password.unwrap_or_default());
        if let Some(database) = setting(&env, "DATABASE") {
            data.databases.push(database.to_owned());
        }
        if let (Some(user), Some(password)) = (setting(&env, "USER"), setting(&env, "PASSWORD")) {
            let database = setting(&env, "DATABASE").unwrap_or_default();
            data.users.push(data::User::new(user, "%", password, database));
        }
        if let Err(why) = data.save(&disk) {
            process.eprint(format!("{time} [ERROR] [Server] Can't create the data directory: {why}\n"));
            return 1;
        }
        let spec = Spec { image: net.image().to_owned(), ..Spec::default() };
        let mut database = setting(&env, "DATABASE").unwrap_or_default().to_owned();
        for (file, statements) in first_scripts(&disk.files) {
            process.eprint(format!("{time} [Note] [Entrypoint]: running {file}\n"));
            for text in statements {
                let words = ["root", password.unwrap_or_default(), &database, &text].map(str::to_owned);
                match perform(&words, &spec, &disk.files, "127.0.0.1", process.unix_time()) {
                    Reply::Status(name) => database = name,
                    Reply::Error(why) => {
                        process.eprint(format!("ERROR {why}\n"));
                        return 1;
                    }
                    _ => {}
                }
            }
        }
    }
    let port = container_api::flag(&process.args, "port").and_then(|port| port.parse().ok()).unwrap_or(PORT);
    let version = version(net.image());
    process.eprint(format!(
        "{time} 0 [System] [Server] {}: ready for connections. Version: '{version}'  socket: '/var/run/mysqld/mysqld.sock'  port: {port}\n",
        process.args[0]
    ));
    let _listening = net.listen(vec![port]);
    process.catch(TERMINATION).await;
    0
}

/// The SQL files that a database's image runs after it has created the data directory, with their statements.
pub(super) fn first_scripts(files: &Files) -> Vec<(String, Vec<String>)> {
    const FOLDER: &str = "/docker-entrypoint-initdb.d";
    let names = files.list(FOLDER).unwrap_or_default().into_iter().filter(|(name, _)| name.ends_with(".sql"));
    let read = |(name, _)| {
        let file = format!("{FOLDER}/{name}");
        let (text, mut rows) = (crate::behaviour::read_text(files, &file).unwrap_or_default(), copy::CopyIn::default());
        let statements =
            client::statements(&text.split_inclusive('\n').map(|line| rows.read(line)).collect::<String>());
        (file, statements)
    };
    names.map(read).collect()
}

/// The server's version for an image's tag.
fn version(image: &str) -> String {
    let tag = container_api::version(image).unwrap_or_default();
    let is_maria = image.contains("mariadb");
    match (tag.matches('.').count(), tag.starts_with(|c: char| c.is_ascii_digit())) {
        (2, true) => tag.to_owned(),
        (1, true) => format!("{tag}.7"),
        _ if is_maria && matches!(tag, "5" | "10" | "11") => format!("{tag}.5.7-MariaDB"),
        _ if is_maria => "12.3.1-MariaDB".to_owned(),
        _ if tag == "5" => "5.7.44".to_owned(),
        _ if tag == "8" => "8.4.7".to_owned(),
        _ => "9.7.0".to_owned(),
    }
}

/// Runs a statement of a client. `words` are the user, the password, the database and the statement.
fn perform(words: &[String], spec: &Spec, files: &Files, from: &str, now: i64) -> Reply {
    let [user, password, database, text] = words else { return Reply::Error(String::new()) };
    let from = if from == spec.ip || from.starts_with("127.") { "localhost" } else { from };
    let session = Session { user, password, database, from };
    match statement::run(&session, text, spec, &Disk::of_mysql(files.clone()), now) {
        Ok(reply) => reply,
        Err(Error(number, state, words)) => Reply::Error(format!("{number} ({state}): {words}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use shell::Vfs;

    /// Runs a statement and returns the output of a client without table borders.
    fn ask(files: &Files, user: &str, database: &str, text: &str) -> String {
        let words = [user, if user == "root" { "secret" } else { "other" }, database, text].map(str::to_owned);
        let reply = perform(&words, &Spec { image: "mysql:8.4".into(), ..Spec::default() }, files, "10.244.1.9", 0);
        match reply {
            Reply::Error(words) => words,
            reply => client::rows(&reply).iter().map(|row| row.join("\t")).collect::<Vec<_>>().join("\n"),
        }
    }

    #[test]
    fn tables_can_be_used_only_with_privileges() {
        let files = Files::of(Vfs::empty(1 << 20));
        let mut data = Data::new("secret");
        data.databases.push("shop".into());
        data.users.push(data::User::new("clerk", "%", "other", "shop"));
        data.save(&Disk::of_mysql(files.clone())).expect("room");
        let check = |user: &str, database: &str, text: &str, expected: &str| {
            assert_eq!(ask(&files, user, database, text), expected, "{text}");
        };
        check("root", "", "select 41 + 1", "41 + 1\n42");
        check(
            "root",
            "shop",
            "CREATE TABLE goods (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20) NOT NULL, price INT)",
            "",
        );
        check("clerk", "shop", "insert into goods (name, price) values ('tea', 3), ('jam', 5), ('it''s', NULL)", "");
        check(
            "clerk",
            "shop",
            "SELECT * FROM goods WHERE price >= 3 ORDER BY price DESC",
            "id\tname\tprice\n2\tjam\t5\n1\ttea\t3",
        );
        check("clerk", "", "select count(*) as n, max(price) from shop.goods", "n\tmax(price)\n3\t5");
        check("clerk", "shop", "update goods set price = price + 1 where name like 't%'", "");
        check("clerk", "shop", "select price from goods where id = 1", "price\n4");
        check("clerk", "", "show databases", "Database\ninformation_schema\nperformance_schema\nshop");
        check(
            "clerk",
            "",
            "create database other",
            "1044 (42000): Access denied for user 'clerk'@'%' to database 'other'",
        );
        check("root", "shop", "select colour from goods", "1054 (42S22): Unknown column 'colour' in 'field list'");
        check("root", "shop", "select * from bads", "1146 (42S02): Table 'shop.bads' doesn't exist");
        check(
            "nobody",
            "",
            "select 1",
            "1045 (28000): Access denied for user 'nobody'@'10.244.1.9' (using password: YES)",
        );
        let wrong = ask(&files, "root", "", "selekt 1");
        assert!(wrong.starts_with("1064 (42000): You have an error in your SQL syntax;"), "{wrong}");
    }
}
