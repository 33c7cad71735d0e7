//! The table of known images. Each row starts with the name of the file in `crates/machine/images/src/catalog` that has the
//! image's behavior, or with `plain` if it has none. The rest is what a node needs to know without loading that file.

use crate::image::Base::{Bare, Busybox, Debian};
use crate::image::BuiltIn::{Dns, Health, Metrics};
use crate::image::Port::{Flag, Modes, Variable};
use crate::image::Script::{BeforeFlags, BeforeWords};
use crate::image::{Image, image};

/// Makes the data for this crate, and the list of behaviors for the crate `images`, which nodes do not link.
macro_rules! table {
    ($($file:ident: $image:expr,)*) => {
        pub(crate) static IMAGES: &[Image] = &[$($image),*];

        /// An array with the `BEHAVIOUR` of each row's module, in the order of [`Image::row`](crate::Image::row).
        #[macro_export]
        macro_rules! behaviours {
            () => { [$(&$file::BEHAVIOUR),*] };
        }
    };
}

// The first row that matches applies, so `nginx-gateway-fabric/nginx` precedes `nginx`.
table! {
    // Add-ons.
    gateway: image("nginx-gateway-fabric", Bare).entry("gateway").serves(&[8081, 8443, 9113]).built_in(Health),
    gateway_proxy: image("nginx-gateway-fabric/nginx", Busybox).args(&["nginx-agent"]).rests(&[8443]).tools("curl"),
    gateway: image("envoyproxy/gateway", Bare).entry("envoy-gateway").args(&["server"]).serves(&[8081, 18000])
        .built_in(Health),
    gateway_proxy: image("envoyproxy/envoy", Bare).entry("envoy").rests(&[8443]),
    ingress_nginx: image("ingress-nginx/controller", Debian).args(&["nginx-ingress-controller"])
        .serves(&[80, 443, 8443, 10246, 10254]).tools("curl"),
    certgen: image("kube-webhook-certgen", Bare).entry("kube-webhook-certgen").user(65_532, 65_532),
    metallb: image("metallb/controller", Bare).entry("/controller").ports(&[7472]),
    local_path: image("local-path-provisioner", Busybox).args(&["local-path-provisioner"]),
    tigera_operator: image("tigera/operator", Bare).entry("operator"),
    plain: image("calico/node", Debian),
    plain: image("calico/kube-controllers", Bare).entry("kube-controllers"),
    plain: image("calico/typha", Bare).entry("calico-typha"),
    plain: image("flannel", Busybox).entry("/opt/bin/flanneld").rests(&[]),
    plain: image("weave-kube", Busybox).entry("/home/weave/launch.sh").rests(&[]),
    plain: image("weave-npc", Busybox).args(&["weave-npc"]),
    plain: image("metallb/speaker", Bare).entry("/speaker").ports(&[7472]),
    plain: image("metrics-server", Bare).entry("/metrics-server").rests(&[443]).port(Flag("secure-port"))
        .built_in(Metrics).user(1_000, 1_000).idle(4, 18_432).log(METRICS_SERVER_LOG),
    plain: image("kube-state-metrics", Bare).entry("kube-state-metrics").rests(&[8080, 8081]).built_in(Health),
    node_exporter: image("node-exporter", Busybox).entry("node_exporter").rests(&[9100]),

    // The cluster's own components.
    plain: image("coredns", Bare).entry("coredns").rests(&[53, 8080, 8181, 9153]).built_in(Dns).user(65_532, 65_532)
        .idle(2, 15_360),
    kube_proxy: image("kube-proxy", Bare).rests(&[10249, 10256]).built_in(Health)
        .tools("iptables iptables-save kube-proxy").idle(1, 17_408).log(KUBE_PROXY_LOG),
    etcd: image("etcd", Bare).args(&["etcd"]).rests(&[2379, 2380]).tools("etcdctl etcdutl").idle(21, 53_248),
    control_plane: image("kube-apiserver", Bare).rests(&[]).tools("kube-apiserver").idle(42, 262_144),
    control_plane: image("kube-controller-manager", Bare).rests(&[10257]).built_in(Health)
        .tools("kube-controller-manager").idle(14, 49_152),
    control_plane: image("kube-scheduler", Bare).rests(&[10259]).built_in(Health).tools("kube-scheduler")
        .idle(4, 24_576),
    plain: image("pause", Bare).entry("/pause"),

    // Web servers.
    nginx: NGINX.idle(0, 3_400),
    nginx: NGINX.named("nginx-slim"),
    nginx: NGINX.named("nginx-unprivileged").rests(&[8080]).user(101, 101).idle(0, 3_400),
    nginx: NGINX.named("nginxhttps"),
    nginx: NGINX.named("hello-frontend"),
    nginx: Image { base: Busybox, ..NGINX }.named("network-multitool").tools("bash curl dig host jq"),
    httpd: HTTPD.idle(1, 6_200),
    httpd: HTTPD.named("apache").rests(&[8080]),
    httpd: image("tomcat", Debian).args(&["catalina.sh", "run"]).rests(&[8080]).tools("curl").idle(2, 105_000),
    registry: image("registry", Busybox).args(&["registry", "serve", "/etc/distribution/config.yml"]).rests(&[5000]),
    wordpress: image("wordpress", Debian).args(&["wordpress"]).ports(&[80]).tools("curl"),

    // Servers for tests and tutorials.
    agnhost: image("agnhost", Busybox).entry("agnhost").args(&["pause"]).rests(&[]).port(Modes(AGNHOST_MODES))
        .tools("bash curl dig host").log(&["{klog} log.go:245] Started HTTP server on port {port}"]),
    echoserver: image("echoserver", Debian).entry("echoserver").rests(&[8080]).tools("curl"),
    echoserver: image("echo-server", Bare).entry("echo-server").rests(&[80]),
    whoami: image("whoami", Bare).entry("whoami").rests(&[80]).port(Flag("port"))
        .log(&["{slashed} {time} Starting up on port {port}"]),
    http_echo: image("http-echo", Bare).entry("http-echo").rests(&[5678]).port(Flag("listen")).user(65_532, 65_532)
        .log(&["{slashed} {time} [INFO] server is listening on :{port}"]),
    podinfo: image("podinfo", Busybox).args(&["podinfo"]).rests(&[9898, 9999]).tools("curl podcli"),
    serve_hostname: image("serve_hostname", Bare).args(&["serve_hostname"]).rests(&[9376]),
    hello_app: image("hello-app", Busybox).args(&["/hello-app"]).rests(&[8080]).port(Variable("PORT"))
        .log(&["{slashed} {time} Server listening on port 8080"]),
    hello_go: image("hello-go-gke", Bare).args(&["hello"]).rests(&[80]),
    hpa_example: image("hpa-example", Debian).args(&["apache2-foreground"]).rests(&[80]).tools("curl").idle(1, 9_000)
        .cost(100_000),
    bootcamp: image("kubernetes-bootcamp", Debian).args(&["node", "server.js"]).rests(&[8080]).tools("curl")
        .idle(1, 31_000).log(&["Kubernetes Bootcamp App Started At: {day}T{time}Z | Running On:  {host} "]),
    greeting: image("hello-world", Bare).args(&["/hello"]),

    // Databases and queues.
    redis: REDIS.script(BeforeFlags),
    redis: REDIS.named("valkey").args(&["valkey-server"]).tools("redis-cli valkey-cli").script(BeforeFlags),
    redis: REDIS.named("gb-redis-follower").args(&["redis-server", "--replicaof", "redis-leader", "6379"]),
    mysql: MYSQL,
    mysql: MYSQL.named("mariadb").args(&["mariadbd"]).tools("mariadb mariadb-admin mysql mysqladmin"),
    postgres: image("postgres", Debian).args(&["postgres"]).serves(&[5432]).port(Variable("PGPORT"))
        .tools("bash createdb pg_dump pg_isready psql").script(BeforeFlags).idle(1, 26_000),
    plain: image("memcached", Debian).args(&["memcached"]).rests(&[11211]).script(BeforeFlags),
    plain: image("mongo", Debian).args(&["mongod"]).rests(&[27017]).script(BeforeFlags).idle(5, 120_000),
    plain: image("rabbitmq", Debian).args(&["rabbitmq-server"]).rests(&[5672]).script(BeforeFlags).idle(4, 110_000),

    // Systems, languages and tools.
    busybox: image("busybox", Busybox).args(&["sh"]).tools("httpd"),
    plain: image("busyboxplus", Busybox).args(&["/bin/sh"]).tools("curl"),
    plain: image("alpine", Busybox).args(&["/bin/sh"]),
    plain: image("bash", Busybox).args(&["bash"]),
    plain: image("debian", Debian).args(&["bash"]),
    ubuntu: image("ubuntu", Debian).args(&["/bin/bash"]).tools("free pgrep pkill ps top watch"),
    plain: image("fedora", Debian).args(&["/bin/bash"]).tools("curl"),
    plain: image("centos", Debian).args(&["/bin/bash"]).tools("curl"),
    plain: image("rockylinux", Debian).args(&["/bin/bash"]).tools("curl"),
    plain: image("amazonlinux", Debian).args(&["/bin/bash"]).tools("curl"),
    perl: image("perl", Debian).args(&["perl"]),
    plain: image("python", Debian).args(&["python3"]).tools("python"),
    node: image("node", Debian).args(&["node"]).script(BeforeWords).idle(1, 31_000),
    curl: image("curl", Busybox).args(&["curl"]).script(BeforeWords).user(100, 101),
    plain: image("kubectl", Debian).entry("kubectl"),
    plain: image("netshoot", Busybox).args(&["zsh"]).tools("bash curl dig host jq"),
    plain: image("dnsutils", Busybox).args(&["sleep", "infinity"]).tools("bash dig host"),
    plain: image("jessie-dnsutils", Debian).args(&["sleep", "infinity"]).tools("dig host nslookup wget"),
    stress: image("vish/stress", Bare).entry("stress"),
    stress: image("stress", Debian).args(&["stress"]),
    stress: image("stress-ng", Busybox).entry("stress-ng"),
}

const NGINX: Image = image("nginx", Debian)
    .args(&["nginx", "-g", "daemon off;"])
    .rests(&[80])
    .tools("curl envsubst nginx-debug")
    .paths(
        "/etc/nginx /etc/nginx/conf.d /usr/share/nginx/html",
        "/etc/nginx/conf.d/default.conf /etc/nginx/nginx.conf /usr/share/nginx/html/index.html",
    )
    .log(&[
        "/docker-entrypoint.sh: Configuration complete; ready for start up",
        "{slashed} {time} [notice] 1#1: using the \"epoll\" event method",
        "{slashed} {time} [notice] 1#1: nginx/{nginx}",
        "{slashed} {time} [notice] 1#1: start worker processes",
        "{slashed} {time} [notice] 1#1: start worker process 29",
    ]);
const HTTPD: Image = image("httpd", Debian).args(&["httpd-foreground"]).rests(&[80]).tools("apachectl httpd").log(&[
    "[{day} {time}] [mpm_event:notice] [pid 1:tid 1] AH00489: Apache/{httpd} (Unix) configured -- resuming normal operations",
    "[{day} {time}] [core:notice] [pid 1:tid 1] AH00094: Command line: 'httpd -D FOREGROUND'",
]);
const REDIS: Image =
    image("redis", Debian).args(&["redis-server"]).rests(&[6379]).tools("redis-cli").idle(2, 4_300).log(&[
        "1:M {day} {time}.000 * Running mode=standalone, port=6379.",
        "1:M {day} {time}.000 * Server initialized",
        "1:M {day} {time}.000 * Ready to accept connections tcp",
    ]);
const MYSQL: Image = image("mysql", Debian)
    .args(&["mysqld"])
    .serves(&[3306])
    .port(Flag("port"))
    .tools("curl mysql mysqladmin")
    .script(BeforeFlags)
    .idle(6, 390_000);
const AGNHOST_MODES: &[(&str, Option<&str>, u16)] = &[
    ("netexec", Some("http-port"), 8080),
    ("serve-hostname", Some("port"), 9376),
    ("liveness", None, 8080),
    ("grpc-health-checking", Some("port"), 5000),
    ("webhook", Some("port"), 443),
    ("crd-conversion-webhook", Some("port"), 443),
];
const KUBE_PROXY_LOG: &[&str] = &[
    "{klog} server_linux.go:63] \"Using iptables proxy\"",
    "{klog} server.go:715] \"Successfully retrieved node IP(s)\"",
    "{klog} server_linux.go:133] \"Using iptables Proxier\"",
    "{klog} shared_informer.go:356] \"Caches are synced\" controller=\"service config\"",
];
const METRICS_SERVER_LOG: &[&str] = &[
    "{klog} serving.go:380] Generated self-signed cert (/tmp/apiserver.crt, /tmp/apiserver.key)",
    "{klog} secure_serving.go:211] \"Serving securely on [::]:10250\"",
];
