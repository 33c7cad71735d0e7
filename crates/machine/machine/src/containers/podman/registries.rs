//! Pulls and pushes images, from public registries and from registries in this world.

use super::super::described;
use super::engine::Engine;
use super::image::{Image, own_name};
use super::{Failure, fail, operand};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use calendar::micros::SECOND;
use json::{Value, json};
use net::{HttpRequest, HttpResponse, Request, Response};
use program::transport::{Call, CallError, Endpoint, Transport};
use shell::options::Options;
use shell::{Process, path};

impl Engine {
    /// Finds a local image, or pulls it.
    pub(super) async fn find_or_pull(&self, process: &Process, name: &str) -> Result<Image, Failure> {
        match self.find(name) {
            Some(image) => Ok(image),
            None => self.pull(process, name).await,
        }
    }

    async fn pull(&self, process: &Process, name: &str) -> Result<Image, Failure> {
        let name = name.trim_start_matches("docker://");
        let whole = container_api::reference(name);
        let source = format!("initializing source docker://{whole}");
        if !name.contains('/') {
            process.eprint(format!(
                "Resolved \"{name}\" as an alias (/etc/containers/registries.conf.d/shortnames.conf)\n"
            ));
        }
        process.eprint(format!("Trying to pull {whole}...\n"));
        let public = self.state.borrow().public.get(&whole).cloned();
        let public = public.map(|image| Image { names: vec![whole.clone()], ..image });
        let notices = self.net.notices();
        let description = described::find(&whole, &self.files, &notices);
        let public = public.or_else(|| {
            let made = described::build(description.clone()?.ok()?, &whole, &notices, |base| self.base(base));
            Some(Image::described(&whole, made, self.now()))
        });
        let image = match (public, private(&whole)) {
            (Some(image), _) => image,
            (None, Some((to, target))) => {
                let answer = self
                    .ask(process, &to, "GET", &target, Vec::new())
                    .await
                    .map_err(|why| Failure(125, format!("{source}: {why}")))?;
                let found = if answer.status == 200 { self.unpack(&answer.body) } else { None };
                let Some(image) = found.and_then(|images| images.into_iter().next()) else {
                    return fail(125, format!("{source}: reading manifest: manifest unknown"));
                };
                Image { names: vec![whole.clone()], ..image }
            }
            (None, None) => {
                if let Err(why) = description.transpose().and(container_api::look_up(&whole)) {
                    let (place, tag) = whole.rsplit_once([':', '@']).unwrap_or((&whole, "latest"));
                    let why = match why {
                        container_api::Missing::Tag => "manifest unknown",
                        container_api::Missing::Repository => "requested access to the resource is denied",
                        container_api::Missing::Registry(_) => "no such host",
                    };
                    return fail(125, format!("{source}: reading manifest {tag} in {place}: {why}"));
                }
                Image::pulled(&whole, self.base(&whole), self.now())
            }
        };
        process.sleep(2 * SECOND).await;
        let mut text = "Getting image source signatures\n".to_owned();
        for layer in image.layers.iter().filter(|layer| layer.size > 0) {
            text += &format!("Copying blob sha256:{}\n", layer.id);
        }
        process.eprint(text + &format!("Copying config sha256:{}\nWriting manifest to image destination\n", image.id));
        if !self.state.borrow().images.iter().any(|known| known.id == image.id) {
            self.state.borrow_mut().images.push(image.clone());
        }
        self.tag(&image.id, &whole);
        Ok(image)
    }

    /// Sends a request to a private registry.
    async fn ask(
        &self,
        process: &Process,
        (host, port): &(String, u16),
        method: &str,
        target: &str,
        body: Vec<u8>,
    ) -> Result<HttpResponse, String> {
        let headers = vec![
            ("host".to_owned(), format!("{host}:{port}")),
            ("user-agent".to_owned(), "containers/5.34".to_owned()),
        ];
        let request = HttpRequest {
            method: method.into(),
            target: target.into(),
            headers,
            body: body.into(),
            ..HttpRequest::default()
        };
        let to = Endpoint { host: host.clone(), port: *port, tls: None };
        let call = Call { command: process.command_id(), to, token: None, request: Request::Http(request) };
        let ping = format!("pinging container registry {host}:{port}: Get \"https://{host}:{port}/v2/\"");
        match Transport::call(&self.net, call).await {
            Ok(Response::Http(_)) if !is_insecure(process, host, *port) => {
                Err(format!("{ping}: http: server gave HTTP response to HTTPS client"))
            }
            Ok(Response::Http(response)) => Ok(response),
            Err(CallError::NoSuchHost(host)) => Err(format!("{ping}: dial tcp: lookup {host}: no such host")),
            _ => Err(format!("{ping}: dial tcp {host}:{port}: connect: connection refused")),
        }
    }
}

/// The host and port of a private registry, and the path of an image there. `None` for public registries.
fn private(whole: &str) -> Option<((String, u16), String)> {
    let (host, rest) = whole.split_once('/')?;
    let (host, port) = match host.split_once(':') {
        Some((host, port)) => (host, port.parse().ok()?),
        None if host == "localhost" => (host, 443),
        None => return None,
    };
    let (path, tag) = rest.rsplit_once(':').unwrap_or((rest, "latest"));
    Some(((host.to_owned(), port), format!("/v2/{path}/manifests/{tag}")))
}

/// Whether a registry can be used without TLS, by an option or in `registries.conf`.
fn is_insecure(process: &Process, host: &str, port: u16) -> bool {
    let config = process.fs().read("/etc/containers/registries.conf").unwrap_or_default();
    let config = String::from_utf8_lossy(&config).into_owned();
    let is_allowed = config.contains(&format!("\"{host}:{port}\"")) && config.contains("insecure");
    is_allowed || process.args.iter().any(|word| word == "--tls-verify=false")
}

pub(super) async fn pull(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    operand(&options, "image")?;
    for name in &options.operands {
        let image = engine.pull(process, name).await?;
        process.print(format!("{}\n", image.id)).await;
    }
    Ok(())
}

pub(super) async fn push(engine: &Engine, process: &Process, options: Options) -> Result<(), Failure> {
    let image = engine.find_or_error(operand(&options, "image")?)?;
    let target = options.operands.get(1).map_or_else(|| options.operands[0].clone(), Clone::clone);
    if let Some(name) = target.strip_prefix(cmd_minikube::TO_NODES) {
        let key = format!("{}{}", cmd_minikube::TO_NODES, container_api::reference(name));
        engine.state.borrow_mut().public.insert(key, image);
        return Ok(());
    }
    let target = target.trim_start_matches("docker://");
    // Without a destination, the image is pushed to the registry in its own name.
    let own = own_name(target);
    let whole =
        if options.operands.len() == 1 && image.names.contains(&own) { own } else { container_api::reference(target) };
    let mut text = "Getting image source signatures\n".to_owned();
    for layer in image.layers.iter().filter(|layer| layer.size > 0) {
        text += &format!("Copying blob sha256:{}\n", layer.id);
    }
    match private(&whole) {
        Some((to, place)) => {
            let archive = engine.pack(&[(image.clone(), vec![whole.clone()])]);
            let answer = engine.ask(process, &to, "PUT", &place, archive).await;
            let answer = answer.map_err(|why| Failure(125, format!("trying to reuse blob at destination: {why}")))?;
            if answer.status >= 300 {
                return fail(125, format!("writing manifest: uploading manifest to {whole}: status {}", answer.status));
            }
        }
        None => {
            let host = whole.split('/').next().unwrap_or_default();
            if whole.contains("/library/") || !logins(process).as_object().is_some_and(|all| all.contains_key(host)) {
                let place = whole.rsplit_once(':').map_or(whole.as_str(), |(place, _)| place);
                let upload = format!(
                    "writing blob: initiating layer upload to /v2/{}/blobs/uploads/",
                    place.split_once('/').map_or("", |(_, path)| path)
                );
                return fail(125, format!("{upload} in {host}: requested access to the resource is denied"));
            }
            engine.state.borrow_mut().public.insert(whole.clone(), image.clone());
        }
    }
    process.sleep(2 * SECOND).await;
    process.eprint(text + &format!("Copying config sha256:{}\nWriting manifest to image destination\n", image.id));
    Ok(())
}

/// The file with the registry credentials.
fn auth_file(process: &Process) -> String {
    let own = process.var("XDG_RUNTIME_DIR").map(|directory| path::join(directory, "containers/auth.json"));
    own.unwrap_or_else(|| "/run/containers/0/auth.json".to_owned())
}

fn logins(process: &Process) -> Value {
    let text = process.fs().read(&auth_file(process)).unwrap_or_default();
    json::from_slice(&text).unwrap_or_default()["auths"].clone()
}

fn save_logins(process: &Process, all: &Value) -> Result<(), Failure> {
    let (file, text) = (auth_file(process), json!({ "auths": all }).to_pretty_text());
    let files = process.fs();
    let kept = files.mkdir_all(path::parent(&file)).and_then(|()| files.write(&file, text.replace("  ", "\t")));
    kept.map_err(|why| Failure(125, format!("{file}: {why}")))
}

pub(super) async fn login(process: &Process, options: Options) -> Result<(), Failure> {
    let host = options.operands.first().map_or("docker.io", String::as_str);
    let host = host
        .trim_start_matches("https://")
        .split('/')
        .next()
        .unwrap_or_default()
        .replace("index.docker.io", "docker.io");
    let mut asked = Vec::new();
    let unseen = process.stdin.without_echo();
    for (names, prompt, input) in
        [("-u --username", "Username: ", &process.stdin), ("-p --password", "Password: ", &unseen)]
    {
        let value = match options.value(names) {
            Some(value) => value.to_owned(),
            None => {
                if !options.has("--password-stdin") {
                    process.print(prompt).await;
                }
                let line = input.read_line(4_096).await.ok().flatten().unwrap_or_default();
                String::from_utf8_lossy(&line).trim_end().to_owned()
            }
        };
        asked.push(value);
    }
    if asked.iter().any(String::is_empty) {
        return fail(125, format!("logging into \"{host}\": invalid username/password"));
    }
    let mut all = logins(process);
    all[&host] = json!({ "auth": STANDARD.encode(asked.join(":")) });
    save_logins(process, &all)?;
    process.print("Login Succeeded!\n").await;
    Ok(())
}

pub(super) async fn logout(process: &Process, args: &[String]) -> Result<(), Failure> {
    let host = args.first().map_or("docker.io", String::as_str);
    let mut all = logins(process);
    if all.as_object_mut().is_none_or(|all| all.remove(host).is_none()) {
        return fail(125, format!("not logged into {host}"));
    }
    save_logins(process, &all)?;
    process.print(format!("Removed login credentials for {host}\n")).await;
    Ok(())
}
