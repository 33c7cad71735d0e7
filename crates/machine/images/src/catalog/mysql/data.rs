//! The data directory of a MySQL server: a directory for each database, with a file for each table.

use json::{Value as Json, json};
use shell::{Files, FsError};

/// The data directory of MySQL.
const DIRECTORY: &str = "/var/lib/mysql";
/// The system databases.
pub(super) const OWN: [&str; 4] = ["information_schema", "mysql", "performance_schema", "sys"];

/// Where a server keeps its data.
pub(super) struct Disk {
    pub(super) files: Files,
    pub(super) root: String,
    /// The folder for its users, which is no database of theirs.
    pub(super) system: &'static str,
}

impl Disk {
    pub(super) fn of_mysql(files: Files) -> Self {
        Self { files, root: DIRECTORY.to_owned(), system: "mysql" }
    }

    fn path(&self, folder: &str) -> String {
        format!("{}/{folder}", self.root)
    }

    fn table(&self, database: &str, table: &str) -> String {
        self.path(&format!("{database}/{table}.json"))
    }
}

/// A user account.
#[derive(Clone)]
pub(super) struct User {
    pub(super) name: String,
    pub(super) host: String,
    pub(super) password: String,
    /// The databases that the user can access; `*` for all.
    pub(super) grants: Vec<String>,
}

impl User {
    pub(super) fn new(name: &str, host: &str, password: &str, database: &str) -> Self {
        let grants = if database.is_empty() { Vec::new() } else { vec![database.to_owned()] };
        Self { name: name.into(), host: host.into(), password: password.into(), grants }
    }

    pub(super) fn may_use(&self, database: &str) -> bool {
        let shown = matches!(database, "information_schema" | "performance_schema");
        shown || self.grants.iter().any(|grant| grant == "*" || grant == database)
    }
}

/// The users and databases of a server.
#[derive(Clone, Default)]
pub(super) struct Data {
    pub(super) users: Vec<User>,
    pub(super) databases: Vec<String>,
}

impl Data {
    /// The data of a new server, with only the user `root`.
    pub(super) fn new(password: &str) -> Self {
        let root = ["%", "localhost"].map(|host| User::new("root", host, password, "*"));
        Self { users: root.into(), databases: Vec::new() }
    }

    /// Whether the data directory has been initialized.
    pub(super) fn exists(disk: &Disk) -> bool {
        disk.files.exists(&disk.table(disk.system, "users"))
    }

    pub(super) fn load(disk: &Disk) -> Self {
        let content = disk.files.read(&disk.table(disk.system, "users")).unwrap_or_default();
        let content: Json = json::from_slice(&content).unwrap_or_default();
        let text = |value: &Json| value.text().to_owned();
        let user = |user: &Json| User {
            name: text(&user["name"]),
            host: text(&user["host"]),
            password: text(&user["password"]),
            grants: user["grants"].items().iter().map(text).collect(),
        };
        let users = content.items().iter().map(user).collect();
        let found = disk.files.list(&disk.root).unwrap_or_default().into_iter();
        let databases = found.filter(|(_, meta)| meta.kind == shell::Kind::Dir).map(|(name, _)| name);
        let databases = databases.filter(|name| !OWN.contains(&name.as_str()) && !name.starts_with(['.', '#']));
        Self { users, databases: databases.filter(|name| name != "lost+found" && name != disk.system).collect() }
    }

    pub(super) fn save(&self, disk: &Disk) -> Result<(), FsError> {
        let own = if disk.system == OWN[1] { &OWN[1..] } else { &[disk.system][..] };
        for database in own.iter().copied().chain(self.databases.iter().map(String::as_str)) {
            disk.files.mkdir_all(&disk.path(database))?;
        }
        let user = |User { name, host, password, grants }: &User| json!({ "name": name, "host": host, "password": password, "grants": grants });
        let users: Json = self.users.iter().map(user).collect();
        disk.files.write(&disk.table(disk.system, "users"), users.to_string())
    }
}

/// A column of a table, with the properties that `DESCRIBE` shows.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Column {
    pub(super) name: String,
    pub(super) kind: String,
    pub(super) is_required: bool,
    pub(super) is_key: bool,
    pub(super) default: Option<String>,
    /// Whether it is an `AUTO_INCREMENT` column.
    pub(super) counts: bool,
}

/// The default of a column that gets the time of each insertion.
pub(super) const NOW: &str = "CURRENT_TIMESTAMP";

impl Column {
    /// In a column for times, [`NOW`] cannot be a literal.
    pub(super) fn defaults_to_now(&self) -> bool {
        self.kind.contains("time") && self.default.as_deref() == Some(NOW)
    }
}

/// A table with its columns and its rows, whose cells are text.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Table {
    pub(super) columns: Vec<Column>,
    pub(super) rows: Vec<Vec<Option<String>>>,
}

impl Table {
    pub(super) fn load(disk: &Disk, database: &str, table: &str) -> Option<Self> {
        let content: Json = json::from_slice(&disk.files.read(&disk.table(database, table)).ok()?).ok()?;
        let text = |value: &Json| value.as_str().map(str::to_owned);
        let column = |column: &Json| Column {
            name: text(&column["name"]).unwrap_or_default(),
            kind: text(&column["kind"]).unwrap_or_default(),
            is_required: column["required"] == true,
            is_key: column["key"] == true,
            default: text(&column["default"]),
            counts: column["counts"] == true,
        };
        let row = |row: &Json| row.items().iter().map(text).collect();
        Some(Self {
            columns: content["columns"].as_array()?.iter().map(column).collect(),
            rows: content["rows"].as_array()?.iter().map(row).collect(),
        })
    }

    pub(super) fn save(&self, disk: &Disk, database: &str, table: &str) -> Result<(), FsError> {
        let column = |column: &Column| {
            json!({ "name": column.name, "kind": column.kind, "required": column.is_required, "key": column.is_key,
                "default": column.default, "counts": column.counts })
        };
        let columns: Json = self.columns.iter().map(column).collect();
        disk.files.write(&disk.table(database, table), json!({ "columns": columns, "rows": self.rows }).to_string())
    }

    pub(super) fn column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.name.eq_ignore_ascii_case(name))
    }
}

/// The names of the tables in a database.
pub(super) fn tables(disk: &Disk, database: &str) -> Vec<String> {
    let found = disk.files.list(&disk.path(database)).unwrap_or_default().into_iter();
    let names = found.filter_map(|(name, _)| name.strip_suffix(".json").map(str::to_owned));
    names.filter(|_| database != "mysql").collect()
}

pub(super) fn drop_table(disk: &Disk, database: &str, table: &str) -> bool {
    disk.files.remove_file(&disk.table(database, table)).is_ok()
}

pub(super) fn drop_database(disk: &Disk, database: &str) {
    for table in tables(disk, database) {
        drop_table(disk, database, &table);
    }
    let _ = disk.files.with(|vfs| vfs.remove_dir(&disk.path(database)));
}
