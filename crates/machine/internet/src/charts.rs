//! Chart repositories, with short charts that follow the published ones in their names, values and programs.

use json::{Value, json};

use crate::manifests;
use cmd_helm::{packed, scaffold};

/// The source of a chart.
enum Made {
    /// The output of `helm create` with replacements: pairs of old and new text.
    Scaffold(&'static [(&'static str, &'static str)]),
    /// A manifest with names that depend on the release. The pairs turn it into templates.
    Manifest(&'static [&'static str], &'static [(&'static str, &'static str)], &'static str),
}

struct Published {
    /// The host and path of the repository.
    repository: &'static str,
    /// The host and path of a registry with the same chart (`oci://`); empty if there is none.
    registry: &'static str,
    name: &'static str,
    description: &'static str,
    /// The versions of the chart and of the installed program, newest first.
    versions: &'static [(&'static str, &'static str)],
    made: Made,
}

const FULL_NAME: &str = "{{ include \"CHART.fullname\" . }}";
const NAMESPACE: &str = "namespace: {{ .Release.Namespace }}";

/// CustomResourceDefinitions are only installed if the values require it.
const KINDS_BEGIN: &str = "{{- if or .Values.crds.install .Values.crds.enabled .Values.installCRDs }}\n";
const KINDS_END: &str = "{{- end }}\n";

/// podinfo reads the values under `ui` from its environment.
const PODINFO_SETTINGS: &str = "          env:
            {{- range $name, $value := .Values.ui }}
            {{- if $value }}
            - name: PODINFO_UI_{{ upper $name }}
              value: {{ quote $value }}
            {{- end }}
            {{- end }}
";

static CHARTS: [Published; 12] = [
    Published {
        repository: "argoproj.github.io/argo-helm",
        registry: "ghcr.io/argoproj/argo-helm",
        name: "argo-cd",
        description: "A Helm chart for Argo CD, a declarative, GitOps continuous delivery tool for Kubernetes.",
        versions: &[
            ("9.1.4", "v3.2.0"),
            ("8.6.4", "v3.1.8"),
            ("8.0.17", "v3.0.6"),
            ("7.9.1", "v2.14.11"),
            ("7.8.28", "v2.14.11"),
            ("7.7.23", "v2.13.4"),
            ("7.7.3", "v2.13.0"),
            ("7.6.12", "v2.12.6"),
        ],
        made: Made::Manifest(
            &[KINDS_BEGIN, manifests::ARGO_CD_KINDS, KINDS_END, manifests::ARGO_CD],
            &[
                ("namespace: argocd", NAMESPACE),
                (
                    "\n  labels: {",
                    "\n  labels: {helm.sh/chart: CHART-{{ .Chart.Version }}, app.kubernetes.io/managed-by: Helm, ",
                ),
                ("name: argocd-cm", "name: argocd-CM"),
                ("name: argocd-secret", "name: argocd-SECRET"),
                ("name: argocd-", "name: {{ include \"CHART.fullname\" . }}-"),
                ("{{ include \"CHART.fullname\" . }}-CM", "argocd-cm"),
                ("{{ include \"CHART.fullname\" . }}-SECRET", "argocd-secret"),
                (":VERSION", ":{{ .Chart.AppVersion }}"),
            ],
            "nameOverride: argocd\nfullnameOverride: \"\"\ncrds:\n  install: true\n  keep: true\n",
        ),
    },
    Published {
        repository: "charts.jetstack.io",
        registry: "quay.io/jetstack/charts",
        name: "cert-manager",
        description: "A Helm chart for cert-manager",
        versions: &[("v1.19.1", "v1.19.1"), ("v1.18.2", "v1.18.2"), ("v1.17.2", "v1.17.2"), ("v1.16.2", "v1.16.2")],
        made: Made::Manifest(
            &[KINDS_BEGIN, manifests::CERT_MANAGER_KINDS, KINDS_END, manifests::CERT_MANAGER],
            &[
                ("apiVersion: v1\nkind: Namespace\nmetadata:\n  name: cert-manager\n---\n", ""),
                ("namespace: cert-manager", NAMESPACE),
                ("instance: cert-manager", "instance: {{ .Release.Name }}"),
                (":VERSION", ":{{ .Chart.AppVersion }}"),
            ],
            "installCRDs: false\ncrds:\n  enabled: false\n  keep: true\n",
        ),
    },
    Published {
        repository: "",
        registry: "docker.io/envoyproxy",
        name: "gateway-helm",
        description: "The Helm chart for Envoy Gateway",
        versions: &[("v1.6.0", "v1.6.0"), ("v1.5.4", "v1.5.4"), ("v1.4.0", "v1.4.0"), ("v1.3.2", "v1.3.2")],
        made: Made::Manifest(
            &[manifests::ENVOY_GATEWAY],
            &[
                ("apiVersion: v1\nkind: Namespace\nmetadata:\n  name: envoy-gateway-system\n---\n", ""),
                ("namespace: envoy-gateway-system", NAMESPACE),
                (":VERSION", ":{{ .Chart.AppVersion }}"),
            ],
            "",
        ),
    },
    Published {
        repository: "",
        registry: "ghcr.io/nginx/charts",
        name: "nginx-gateway-fabric",
        description: "NGINX Gateway Fabric",
        versions: &[("2.2.1", "2.2.1"), ("2.2.0", "2.2.0"), ("2.1.4", "2.1.4"), ("2.1.0", "2.1.0"), ("2.0.2", "2.0.2")],
        made: Made::Manifest(
            &[manifests::NGINX_GATEWAY],
            &[
                ("apiVersion: v1\nkind: Namespace\nmetadata:\n  name: nginx-gateway\n---\n", ""),
                ("namespace: nginx-gateway", NAMESPACE),
                ("io/instance: nginx-gateway", "io/instance: {{ .Release.Name }}"),
                ("io/name: nginx-gateway", "io/name: CHART"),
                ("name: nginx-gateway-proxy-config", "name: {{ .Release.Name }}-proxy-config"),
                ("ServiceAccount, name: nginx-gateway", "ServiceAccount, name: FULLNAME"),
                ("ClusterRole, name: nginx-gateway", "ClusterRole, name: FULLNAME "),
                ("  name: nginx-gateway\n", "  name: FULLNAME\n"),
                ("serviceAccountName: nginx-gateway", "serviceAccountName: FULLNAME"),
                ("--service=nginx-gateway", "--service=FULLNAME"),
                ("--gatewayclass=nginx", "--gatewayclass={{ .Values.nginxGateway.gatewayClassName }}"),
                ("  name: nginx\n", "  name: {{ .Values.nginxGateway.gatewayClassName }}\n"),
                ("      replicas: 1\n", "      replicas: {{ .Values.nginx.replicas }}\n"),
                (
                    "type: SERVICE",
                    "type: {{ .Values.nginx.service.type }}\n      nodePorts: {{ toJson .Values.nginx.service.nodePorts }}",
                ),
                ("NUMBER", "{{ .Chart.AppVersion }} "),
            ],
            "nginxGateway:\n  gatewayClassName: nginx\nnginx:\n  replicas: 1\n  service:\n    type: LoadBalancer\n    nodePorts: []\n",
        ),
    },
    Published {
        repository: "stefanprodan.github.io/podinfo",
        registry: "ghcr.io/stefanprodan/charts",
        name: "podinfo",
        description: "Podinfo Helm chart for Kubernetes",
        versions: &[("6.9.4", "6.9.4"), ("6.9.0", "6.9.0"), ("6.8.0", "6.8.0"), ("6.7.1", "6.7.1"), ("6.7.0", "6.7.0")],
        made: Made::Scaffold(&[
            ("repository: nginx", "repository: ghcr.io/stefanprodan/podinfo"),
            ("port: 80\n", "port: 9898\n"),
            ("path: /\n    port", "path: /healthz\n    port"),
            ("replicaCount: 1\n", "replicaCount: 1\n\nui:\n  color: \"#34577c\"\n  message: \"\"\n"),
        ]),
    },
    Published {
        repository: "charts.bitnami.com/bitnami",
        registry: "registry-1.docker.io/bitnamicharts",
        name: "nginx",
        description: "NGINX Open Source is a web server that can be also used as a reverse proxy, load balancer, and HTTP cache.",
        versions: &[("22.3.3", "1.29.3"), ("21.1.23", "1.29.1"), ("18.3.5", "1.27.4")],
        made: Made::Scaffold(&[("type: ClusterIP", "type: LoadBalancer")]),
    },
    Published {
        repository: "charts.bitnami.com/bitnami",
        registry: "registry-1.docker.io/bitnamicharts",
        name: "apache",
        description: "Apache HTTP Server is an open-source HTTP server.",
        versions: &[("11.4.29", "2.4.65")],
        made: Made::Scaffold(&[("repository: nginx", "repository: httpd"), ("type: ClusterIP", "type: LoadBalancer")]),
    },
    Published {
        repository: "prometheus-community.github.io/helm-charts",
        registry: "",
        name: "prometheus-node-exporter",
        description: "A Helm chart for prometheus node-exporter",
        versions: &[("4.49.2", "1.10.2"), ("4.47.3", "1.9.1")],
        made: Made::Manifest(&[include_str!("charts/node-exporter.yaml")], &[], ""),
    },
    Published {
        repository: "prometheus-community.github.io/helm-charts",
        registry: "",
        name: "kube-state-metrics",
        description: "Install kube-state-metrics to generate and expose cluster-level metrics",
        versions: &[("6.4.1", "2.17.0")],
        made: Made::Scaffold(&[
            ("repository: nginx", "repository: registry.k8s.io/kube-state-metrics/kube-state-metrics"),
            ("port: 80\n", "port: 8080\n"),
            ("path: /\n    port", "path: /livez\n    port"),
            ("tag: \"\"", "tag: v2.17.0"),
        ]),
    },
    Published {
        repository: "kubernetes-sigs.github.io/metrics-server",
        registry: "",
        name: "metrics-server",
        description: "Metrics Server is a scalable, efficient source of container resource metrics for Kubernetes built-in autoscaling pipelines.",
        versions: &[("3.13.0", "0.8.0"), ("3.12.2", "0.7.2")],
        made: Made::Manifest(
            &[manifests::METRICS_SERVER],
            &[
                ("namespace: kube-system", NAMESPACE),
                (
                    "        - --metric-resolution=15s\n",
                    "        - --metric-resolution=15s\n        {{- range .Values.args }}\n        - {{ . }}\n        {{- end }}\n",
                ),
                ("k8s-app: metrics-server", "app.kubernetes.io/instance: {{ .Release.Name }}"),
                ("server:VERSION", "server:v{{ .Chart.AppVersion }}"),
            ],
            "# Further arguments, such as --kubelet-insecure-tls.\nargs: []\n",
        ),
    },
    Published {
        repository: "kubernetes.github.io/ingress-nginx",
        registry: "",
        name: "ingress-nginx",
        description: "Ingress controller for Kubernetes using NGINX as a reverse proxy and load balancer",
        versions: &[("4.14.0", "1.14.0"), ("4.13.0", "1.13.0"), ("4.12.1", "1.12.1")],
        made: Made::Manifest(
            &[
                manifests::INGRESS_NGINX,
                "{{- if .Values.controller.admissionWebhooks.enabled }}\n",
                manifests::INGRESS_ADMISSION,
                KINDS_END,
            ],
            &[
                (
                    "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: ingress-nginx\n  labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/instance: ingress-nginx}\n---\n",
                    "",
                ),
                ("app.kubernetes.io/instance: ingress-nginx", "app.kubernetes.io/instance: {{ .Release.Name }}"),
                ("namespace: ingress-nginx", NAMESPACE),
                ("ingress-nginx-controller-admission", "FULLNAME-controller-admission"),
                ("ingress-nginx-admission", "FULLNAME-admission"),
                ("optional: false", "optional: {{ not .Values.controller.admissionWebhooks.enabled }}"),
                ("name: ingress-nginx-controller", "name: {{ include \"CHART.fullname\" . }}-controller"),
                ("name: ingress-nginx\n", "name: {{ include \"CHART.fullname\" . }}\n"),
                ("name: ingress-nginx}", "name: {{ include \"CHART.fullname\" . }}}"),
                ("name: ingress-nginx,", "name: {{ include \"CHART.fullname\" . }},"),
                ("app.kubernetes.io/name: {{ include \"CHART.fullname\" . }}", "app.kubernetes.io/name: ingress-nginx"),
                ("serviceAccountName: ingress-nginx", "serviceAccountName: {{ include \"CHART.fullname\" . }}"),
                ("type: SERVICE", "type: {{ .Values.controller.service.type }}"),
                ("data: {}", "data: {{ toJson .Values.controller.config }}"),
                ("/ingress-nginx-controller\n", "/FULLNAME-controller\n"),
                ("  minReadySeconds: 0\n", "  replicas: {{ .Values.controller.replicaCount }}\n  minReadySeconds: 0\n"),
                ("controller:VERSION", "controller:v{{ .Chart.AppVersion }}"),
            ],
            "controller:\n  admissionWebhooks:\n    enabled: true\n  config: {}\n  replicaCount: 1\n  service:\n    type: LoadBalancer\n",
        ),
    },
    Published {
        repository: "metallb.github.io/metallb",
        registry: "",
        name: "metallb",
        description: "A network load-balancer implementation for Kubernetes using standard routing protocols",
        versions: &[("0.15.2", "v0.15.2")],
        made: Made::Manifest(
            &[manifests::METALLB],
            &[
                (
                    "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: metallb-system\n  labels:\n    pod-security.kubernetes.io/audit: privileged\n    pod-security.kubernetes.io/enforce: privileged\n    pod-security.kubernetes.io/warn: privileged\n---\n",
                    "",
                ),
                ("namespace: metallb-system", NAMESPACE),
                ("metallb-system:", "{{ include \"CHART.fullname\" . }}:"),
                ("VERSION", "{{ .Chart.AppVersion }}"),
            ],
            "",
        ),
    },
];

impl Published {
    /// The versions in a repository or a registry. You cannot search a registry, so tutorials name any patch release.
    fn versions_in(&self, folder: &str) -> Vec<(String, String)> {
        let mut all: Vec<_> =
            self.versions.iter().map(|(chart, app)| ((*chart).to_owned(), (*app).to_owned())).collect();
        for (version, _) in self.versions.iter().filter(|(chart, app)| folder == self.registry && chart == app) {
            let Some((minor, Ok(patch))) = version.rsplit_once('.').map(|(minor, patch)| (minor, patch.parse::<u8>()))
            else {
                continue;
            };
            all.extend((0..patch).map(|patch| format!("{minor}.{patch}")).map(|version| (version.clone(), version)));
        }
        all
    }

    fn about(&self, (version, app): (&str, &str)) -> Value {
        json!({
            "apiVersion": "v2", "name": self.name, "version": version, "appVersion": app,
            "description": self.description, "type": "application",
        })
    }

    fn files(&self, version: (&str, &str)) -> Vec<(String, Vec<u8>)> {
        let new = scaffold(self.name).into_iter().filter(|(path, _)| path != "Chart.yaml" && path != ".helmignore");
        let mut files: Vec<(String, String)> = match &self.made {
            Made::Scaffold(replaced) => {
                let turn = |(path, mut text): (String, String)| {
                    if path == "values.yaml" {
                        text = replaced.iter().fold(text, |text, (old, new)| text.replace(old, new));
                    }
                    if path == "templates/deployment.yaml" && self.name == "podinfo" {
                        text = text.replacen("          ports:\n", &format!("{PODINFO_SETTINGS}          ports:\n"), 1);
                    }
                    (path, text)
                };
                new.map(turn).collect()
            }
            Made::Manifest(text, replaced, values) => {
                let text = replaced.iter().fold(text.concat(), |text, (old, new)| text.replace(old, new));
                let text = text.replace("FULLNAME", FULL_NAME).replace("CHART", self.name);
                let helpers = new.filter(|(path, _)| path == "templates/_helpers.tpl");
                let own_name = values.contains("nameOverride");
                let names = if own_name { "" } else { "nameOverride: \"\"\nfullnameOverride: \"\"\n" };
                let own = [("templates/all.yaml", text), ("values.yaml", format!("{names}{values}"))];
                helpers.chain(own.map(|(path, text)| (path.to_owned(), text))).collect()
            }
        };
        if self.name == "gateway-helm" {
            files.push(("crds/gateway-api.yaml".to_owned(), manifests::GATEWAY_API.replace("VERSION", "v1.4.0")));
        }
        if self.name == "nginx-gateway-fabric" {
            files.push(("crds/kinds.yaml".to_owned(), manifests::NGINX_GATEWAY_KINDS.to_owned()));
        }
        files.push(("Chart.yaml".to_owned(), yaml::write(&self.about(version))));
        files.into_iter().map(|(path, text)| (path, text.into_bytes())).collect()
    }
}

/// The index of a repository, or one of its charts: content type and content.
pub(super) fn answer(host: &str, path: &str) -> Option<(&'static str, Vec<u8>)> {
    let full = format!("{host}{path}");
    let (folder, file) = full.rsplit_once('/')?;
    let mut here = CHARTS.iter().filter(|chart| [chart.repository, chart.registry].contains(&folder));
    if file == "index.yaml" {
        let mut entries = json!({});
        for chart in here {
            let all = chart.versions_in(folder).into_iter().map(|version| {
                let mut about = chart.about((&version.0, &version.1));
                about["urls"] = json!([format!("{}-{}.tgz", chart.name, version.0)]);
                about["created"] = "2026-01-01T00:00:00Z".into();
                about
            });
            entries[chart.name] = all.collect();
        }
        let mut index = json!({ "apiVersion": "v1", "entries": entries, "generated": "2026-01-01T00:00:00Z" });
        index["annotations"][cmd_helm::PARTIAL] = "true".into();
        return (index["entries"] != json!({})).then(|| ("text/yaml", yaml::write(&index).into_bytes()));
    }
    here.find_map(|chart| {
        let version = chart
            .versions_in(folder)
            .into_iter()
            .find(|(version, _)| file == format!("{}-{version}.tgz", chart.name))?;
        Some(("application/gzip", packed(chart.name, &chart.files((&version.0, &version.1)))))
    })
}

#[cfg(test)]
mod tests {
    use program::testing::{Nobody, environment, install, typed};
    use shell::{Os, Vfs};

    use super::{CHARTS, packed};

    #[test]
    fn every_published_chart_can_be_rendered() {
        let os = Os::new(Vfs::new(8 << 20), 1);
        install(&os, program::package!(cmd_helm::TOOLS), environment(Nobody));
        for (chart, version) in CHARTS.iter().flat_map(|chart| chart.versions.iter().map(move |it| (chart, *it))) {
            os.files().write("/root/chart.tgz", packed(chart.name, &chart.files(version))).expect("there is space");
            let rendered = typed(&os.fork_idle(), "helm template red chart.tgz", 60_000_000);
            assert!(rendered.stdout.matches("\nkind: ").count() > 1, "{}: {}", chart.name, rendered.stderr);
        }
    }
}
