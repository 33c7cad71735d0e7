apiVersion: v1
kind: ServiceAccount
metadata:
  name: FULLNAME
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "CHART.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Service
metadata:
  name: FULLNAME
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "CHART.labels" . | nindent 4 }}
  annotations:
    prometheus.io/scrape: "true"
spec:
  type: ClusterIP
  ports:
  - {name: metrics, port: 9100, targetPort: 9100, protocol: TCP}
  selector:
    {{- include "CHART.selectorLabels" . | nindent 4 }}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: FULLNAME
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "CHART.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "CHART.selectorLabels" . | nindent 6 }}
  revisionHistoryLimit: 10
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 1}
  template:
    metadata:
      labels:
        {{- include "CHART.labels" . | nindent 8 }}
    spec:
      serviceAccountName: FULLNAME
      automountServiceAccountToken: false
      hostNetwork: true
      hostPID: true
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
      - {effect: NoSchedule, operator: Exists}
      containers:
      - name: node-exporter
        image: quay.io/prometheus/node-exporter:v{{ .Chart.AppVersion }}
        args:
        - --path.procfs=/host/proc
        - --path.sysfs=/host/sys
        - --path.rootfs=/host/root
        - --web.listen-address=[$(HOST_IP)]:9100
        env:
        - {name: HOST_IP, value: 0.0.0.0}
        ports:
        - {name: metrics, containerPort: 9100, protocol: TCP}
        volumeMounts:
        - {name: proc, mountPath: /host/proc, readOnly: true}
        - {name: sys, mountPath: /host/sys, readOnly: true}
        - {name: root, mountPath: /host/root, readOnly: true, mountPropagation: HostToContainer}
      volumes:
      - {name: proc, hostPath: {path: /proc}}
      - {name: sys, hostPath: {path: /sys}}
      - {name: root, hostPath: {path: /}}
