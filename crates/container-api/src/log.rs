//! The log output of servers when they start.

use crate::image::{Serves, find};

/// The lines that a container's server logs when it starts. `host` is the container's host name, `date` the time in RFC
/// 3339. They are also written for a server that is not simulated as a process.
pub fn first_lines(image: &str, words: &[String], host: &str, date: &str) -> Vec<String> {
    let known = find(image);
    let program = words.first().map_or("", |word| crate::base_name(word));
    let (day, time) = date.trim_end_matches('Z').split_once('T').unwrap_or((date, ""));
    let klog = format!("I{} {time}.000000       1", day.get(5..).unwrap_or_default().replace('-', ""));
    match (known.serves, program) {
        (Serves::Nginx, "nginx") => {
            let version = crate::nginx::version(image);
            let notice = |text: &str| format!("{} {time} [notice] 1#1: {text}", day.replace('-', "/"));
            vec![
                "/docker-entrypoint.sh: Configuration complete; ready for start up".to_owned(),
                notice("using the \"epoll\" event method"),
                notice(&format!("nginx/{version}")),
                notice("start worker processes"),
                notice("start worker process 29"),
            ]
        }
        (Serves::Httpd, "httpd-foreground") => vec![
            format!(
                "[{day} {time}] [mpm_event:notice] [pid 1:tid 1] AH00489: Apache/2.4.66 (Unix) configured -- resuming normal operations"
            ),
            format!("[{day} {time}] [core:notice] [pid 1:tid 1] AH00094: Command line: 'httpd -D FOREGROUND'"),
        ],
        (Serves::Redis, "redis-server" | "valkey-server") => vec![
            format!("1:M {day} {time}.000 * Running mode=standalone, port=6379."),
            format!("1:M {day} {time}.000 * Server initialized"),
            format!("1:M {day} {time}.000 * Ready to accept connections tcp"),
        ],
        (Serves::Bootcamp, "node") => {
            vec![format!("Kubernetes Bootcamp App Started At: {date} | Running On:  {host} ")]
        }
        (Serves::Text(_), "node") => vec!["Magic happens on port 3000".to_owned()],
        (Serves::Health, "kube-proxy") => vec![
            format!("{klog} server_linux.go:63] \"Using iptables proxy\""),
            format!("{klog} server.go:715] \"Successfully retrieved node IP(s)\""),
            format!("{klog} server_linux.go:133] \"Using iptables Proxier\""),
            format!("{klog} shared_informer.go:356] \"Caches are synced\" controller=\"service config\""),
        ],
        (Serves::Metrics, "metrics-server") => vec![
            format!("{klog} serving.go:380] Generated self-signed cert (/tmp/apiserver.crt, /tmp/apiserver.key)"),
            format!("{klog} secure_serving.go:211] \"Serving securely on [::]:10250\""),
        ],
        (Serves::HelloApp, "hello-app") => {
            vec![format!("{} {time} Server listening on port 8080", day.replace('-', "/"))]
        }
        _ => match program {
            "postgres" => {
                vec![format!("{day} {time}.000 UTC [1] LOG:  database system is ready to accept connections")]
            }
            _ => Vec::new(),
        },
    }
}
