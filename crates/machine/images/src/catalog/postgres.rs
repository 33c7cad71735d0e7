//! PostgreSQL: the start script of its image, and its server. The statements run on the engine in `mysql`.

use super::mysql::dialect::{self, Cluster};
use super::mysql::first_scripts;
use super::plain::BEHAVIOUR as PLAIN;
use super::psql;
use crate::behaviour::{Behaviour, Login, Running, TERMINATION, read_text};
use crate::net::PodNet;
use crate::server::{Context, Server};
use container_api::Reply;
use shell::Process;

pub(super) const BEHAVIOUR: Behaviour = Behaviour {
    programs: &[
        ("createdb", |process, net| Box::pin(psql::create(process, net))),
        ("pg_dump", |process, net| Box::pin(psql::dump(process, net))),
        ("pg_isready", |process, net| Box::pin(psql::is_ready(process, net))),
        ("postgres", |process, net| Box::pin(run(process, net))),
        ("psql", |process, net| Box::pin(psql::run(process, net))),
    ],
    files: |image, files| {
        // A new file system has enough space for a folder.
        let folder = if is_versioned(image) { HOME } else { OLD_DATA };
        let _ = files.mkdir_all(folder).and_then(|()| files.with(|vfs| vfs.chmod(folder, 0o1777)));
    },
    login: Some(Login { name: "postgres", uid: 999, gid: 999, home: HOME }),
    server: || Box::new(Postgres),
    ..PLAIN
};

pub(super) const PORT: u16 = 5432;
const HOME: &str = "/var/lib/postgresql";
/// The data directory before release 18.
const OLD_DATA: &str = "/var/lib/postgresql/data";

/// The release for an image's tag.
pub(super) fn release(image: &str) -> String {
    match container_api::version(image) {
        Some(tag) if tag.contains('.') => tag.to_owned(),
        major => format!("{}.1", major.unwrap_or("18")),
    }
}

fn major(image: &str) -> u32 {
    release(image).split('.').next().and_then(|major| major.parse().ok()).unwrap_or_default()
}

/// Whether the image is from before February 2020, when a missing password became an error (docker-library/postgres 658).
fn is_lenient(image: &str) -> bool {
    let numbers: Vec<u32> = container_api::version(image).unwrap_or("").split('.').flat_map(str::parse).collect();
    matches!(
        numbers[..],
        [12, 0..=1] | [11, 0..=6] | [10, 0..=11] | [9, 6, 0..=16] | [9, 5, 0..=20] | [9, 4, 0..=25] | [9, 0..=3, ..]
    )
}

/// Whether the image keeps its data in a folder with the number of its release.
fn is_versioned(image: &str) -> bool {
    major(image) >= 18
}

/// A running server.
struct Started {
    directory: String,
    /// Whether clients on other machines need no password.
    trusts: bool,
}

/// The server, whose state is in its data directory.
struct Postgres;

impl Server for Postgres {
    fn command(&mut self, context: &Context, words: &[String]) -> Option<Reply> {
        let ([user, password, database, text, address], Some(started)) = (words, context.net.loaded::<Started>())
        else {
            return None;
        };
        // The last word is the address to which the client has connected.
        let is_trusted = started.trusts || container_api::is_loopback(address);
        let login = dialect::Login { user, database, password: (!is_trusted).then_some(password.as_str()) };
        let cluster = Cluster::new(context.os.files(), &started.directory, release(&context.spec.image));
        let reply = cluster.perform(&login, text, context.os.wall_clock());
        if let Reply::Error(why) = &reply
            && (why.starts_with("FATAL") || why.starts_with("ERROR"))
        {
            context.net.log(&format!("{}.000 UTC [64] {why}", context.stamp().replace('/', "-")));
        }
        Some(reply)
    }

    fn fork(&self, _net: &PodNet) -> Box<dyn Server> {
        Box::new(Self)
    }
}

/// A variable `POSTGRES_NAME`, or the content of the file in `POSTGRES_NAME_FILE`.
fn setting(process: &Process, name: &str) -> Option<String> {
    let file =
        || read_text(&process.fs(), process.var(&format!("POSTGRES_{name}_FILE"))?).map(|it| it.trim_end().to_owned());
    process.var(&format!("POSTGRES_{name}")).filter(|value| !value.is_empty()).map(str::to_owned).or_else(file)
}

/// `postgres`
async fn run(process: Process, net: PodNet) -> i32 {
    let release = release(net.image());
    if process.args.iter().any(|word| word == "-V" || word == "--version") {
        process.print(format!("postgres (PostgreSQL) {release}\n")).await;
        return 0;
    }
    if process.args.len() > 1 || setting(&process, "INITDB_ARGS").is_some() {
        process.notice("Kubarium does not simulate the settings of PostgreSQL: the server ignores its arguments, postgresql.conf and POSTGRES_INITDB_ARGS; for another port, set PGPORT.");
    }
    let usual =
        if is_versioned(net.image()) { format!("{HOME}/{}/docker", major(net.image())) } else { OLD_DATA.to_owned() };
    let directory = process.var("PGDATA").map_or(usual, |path| shell::path::resolve("/", path));
    let trusts = setting(&process, "HOST_AUTH_METHOD").as_deref() == Some("trust")
        || is_lenient(net.image()) && setting(&process, "PASSWORD").is_none();
    let cluster = Cluster::new(process.fs(), &directory, release.clone());
    if cluster.exists() {
        process
            .print("\nPostgreSQL Database directory appears to contain a database; Skipping initialization\n\n")
            .await;
    } else if let Err(why) = initialize(&process, &cluster, (&directory, major(net.image())), trusts) {
        process.stderr.put(why + "\n");
        return 1;
    }
    let port = process.var("PGPORT").and_then(|port| port.parse().ok()).unwrap_or(PORT);
    let log = |text: &str| {
        let time = crate::server::stamp(process.unix_time()).replace('/', "-");
        process.stderr.put(format!("{time}.000 UTC [1] LOG:  {text}\n"));
    };
    log(&format!("starting PostgreSQL {release} on x86_64-pc-linux-gnu, 64-bit"));
    log(&format!("listening on IPv4 address \"0.0.0.0\", port {port}"));
    log("database system is ready to accept connections");
    net.load(Started { directory, trusts });
    let _running = (Running::new(&net), net.listen(vec![port]));
    process.catch(TERMINATION).await;
    log("database system is shut down");
    0
}

/// Creates the data directory, as the image's start script does with `initdb`.
fn initialize(
    process: &Process,
    cluster: &Cluster,
    (directory, major): (&str, u32),
    trusts: bool,
) -> Result<(), String> {
    let files = process.fs();
    if major >= 18 && process.var("PGDATA").is_none() && files.exists(OLD_DATA) {
        return Err(format!(
            "Error: in 18+, these Docker images keep their data in a directory for each major version.\n       \
             There appears to be PostgreSQL data in:\n         {OLD_DATA} (unused mount/volume)\n       \
             Mount the volume at {HOME} instead."
        ));
    }
    let password = setting(process, "PASSWORD");
    if password.is_none() && !trusts {
        return Err("Error: Database is uninitialized and superuser password is not specified.\n       \
            Set POSTGRES_PASSWORD to a value that is not empty, or allow all connections\n       \
            without a password with POSTGRES_HOST_AUTH_METHOD=trust."
            .to_owned());
    }
    if files.list(directory).is_ok_and(|entries| !entries.is_empty()) {
        return Err(format!("initdb: error: directory \"{directory}\" exists but is not empty"));
    }
    let user = setting(process, "USER").unwrap_or_else(|| "postgres".to_owned());
    let database = setting(process, "DB").unwrap_or_else(|| user.clone());
    let created = cluster.initialize(&user, &password.unwrap_or_default(), &database);
    created
        .and_then(|()| files.write(&format!("{directory}/PG_VERSION"), format!("{major}\n")))
        .map_err(|why| format!("mkdir: cannot create directory '{directory}': {why}"))?;
    let login = dialect::Login { user: &user, database: &database, password: None };
    for (file, statements) in first_scripts(&files) {
        process.stdout.put(format!("/usr/local/bin/docker-entrypoint.sh: running {file}\n"));
        for text in statements {
            match cluster.perform(&login, &text, process.unix_time()) {
                Reply::Error(why) => return Err(format!("psql:{file}: {why}")),
                Reply::Status(tag) => process.stdout.put(tag + "\n"),
                _ => {}
            }
        }
    }
    process.stdout.put("\nPostgreSQL init process complete; ready for start up.\n\n");
    Ok(())
}
