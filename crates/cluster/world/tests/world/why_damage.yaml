# A working application: client -> front (a proxy) -> api, and a worker that uses the API server.
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  default.conf: |
    server {
      listen 8080;
      location /healthz { return 200; }
      location / { proxy_pass http://api:80; }
    }
---
apiVersion: v1
kind: ConfigMap
metadata: {name: page}
data: {index.html: open, level: info}
---
apiVersion: v1
kind: Secret
metadata: {name: api}
data: {password: c2VzYW1l}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: share}
spec: {hard: {pods: "20", count/replicasets.apps: "30"}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: worker}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: worker}
rules: [{apiGroups: [""], resources: [pods], verbs: [list]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: worker}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: worker}
subjects: [{kind: ServiceAccount, name: worker, namespace: default}]
---
apiVersion: v1
kind: Service
metadata: {name: api}
spec: {selector: {app: api}, ports: [{port: 80, targetPort: http}]}
---
apiVersion: v1
kind: Service
metadata: {name: front}
spec: {selector: {app: front}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: api}
spec:
  podSelector: {matchLabels: {app: api}}
  ingress: [{from: [{podSelector: {matchLabels: {app: front}}}], ports: [{port: 80}]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  replicas: 2
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      nodeSelector: {kubernetes.io/os: linux}
      terminationGracePeriodSeconds: 1
      containers:
        - name: api
          image: nginx:1.29
          ports: [{name: http, containerPort: 80}]
          env:
            - {name: PASSWORD, valueFrom: {secretKeyRef: {name: api, key: password}}}
            - {name: LEVEL, valueFrom: {configMapKeyRef: {name: page, key: level}}}
          resources: {requests: {cpu: 100m, memory: 32Mi}, limits: {memory: 64Mi}}
          livenessProbe: {tcpSocket: {port: 80}}
          volumeMounts: [{name: page, mountPath: /usr/share/nginx/html}]
      volumes: [{name: page, configMap: {name: page}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: front}
spec:
  selector: {matchLabels: {app: front}}
  template:
    metadata: {labels: {app: front}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: front
          image: nginx:1.29
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 3}
          volumeMounts: [{name: settings, mountPath: /etc/nginx/conf.d}]
      volumes: [{name: settings, configMap: {name: web}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker}
spec:
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec:
      serviceAccountName: worker
      terminationGracePeriodSeconds: 1
      containers:
        - name: worker
          image: bitnami/kubectl
          command: [sh, -c, "kubectl get pods -o name && sleep 86400"]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: client}
spec:
  selector: {matchLabels: {app: client}}
  template:
    metadata: {labels: {app: client}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: client, image: busybox, command: [sleep, "86400"]}]
