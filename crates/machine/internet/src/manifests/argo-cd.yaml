apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-cm, app.kubernetes.io/part-of: argocd}
---
apiVersion: v1
kind: Secret
metadata:
  name: argocd-secret
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-secret, app.kubernetes.io/part-of: argocd}
type: Opaque
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: argocd-application-controller
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-application-controller, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: application-controller}
spec:
  replicas: 1
  serviceName: argocd-application-controller
  selector:
    matchLabels: {app.kubernetes.io/name: argocd-application-controller}
  template:
    metadata:
      labels: {app.kubernetes.io/name: argocd-application-controller, app.kubernetes.io/part-of: argocd}
    spec:
      containers:
      - name: application-controller
        image: quay.io/argoproj/argocd:VERSION
        args: [/usr/local/bin/argocd-application-controller]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-applicationset-controller
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-applicationset-controller, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: applicationset-controller}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: argocd-applicationset-controller}
  template:
    metadata:
      labels: {app.kubernetes.io/name: argocd-applicationset-controller, app.kubernetes.io/part-of: argocd}
    spec:
      containers:
      - name: applicationset-controller
        image: quay.io/argoproj/argocd:VERSION
        args: [/usr/local/bin/argocd-applicationset-controller]
        ports:
        - {containerPort: 7000}
---
apiVersion: v1
kind: Service
metadata:
  name: argocd-applicationset-controller
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-applicationset-controller, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: applicationset-controller}
spec:
  selector: {app.kubernetes.io/name: argocd-applicationset-controller}
  ports:
  - {name: main, port: 7000, targetPort: 7000}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-dex-server
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-dex-server, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: dex-server}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: argocd-dex-server}
  template:
    metadata:
      labels: {app.kubernetes.io/name: argocd-dex-server, app.kubernetes.io/part-of: argocd}
    spec:
      containers:
      - name: dex-server
        image: ghcr.io/dexidp/dex:v2.44.0
        ports:
        - {containerPort: 5556}
---
apiVersion: v1
kind: Service
metadata:
  name: argocd-dex-server
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-dex-server, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: dex-server}
spec:
  selector: {app.kubernetes.io/name: argocd-dex-server}
  ports:
  - {name: main, port: 5556, targetPort: 5556}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-notifications-controller
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-notifications-controller, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: notifications-controller}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: argocd-notifications-controller}
  template:
    metadata:
      labels: {app.kubernetes.io/name: argocd-notifications-controller, app.kubernetes.io/part-of: argocd}
    spec:
      containers:
      - name: notifications-controller
        image: quay.io/argoproj/argocd:VERSION
        args: [/usr/local/bin/argocd-notifications]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-redis
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-redis, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: redis}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: argocd-redis}
  template:
    metadata:
      labels: {app.kubernetes.io/name: argocd-redis, app.kubernetes.io/part-of: argocd}
    spec:
      containers:
      - name: redis
        image: redis:8.2-alpine
        ports:
        - {containerPort: 6379}
---
apiVersion: v1
kind: Service
metadata:
  name: argocd-redis
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-redis, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: redis}
spec:
  selector: {app.kubernetes.io/name: argocd-redis}
  ports:
  - {name: main, port: 6379, targetPort: 6379}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-repo-server
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-repo-server, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: repo-server}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: argocd-repo-server}
  template:
    metadata:
      labels: {app.kubernetes.io/name: argocd-repo-server, app.kubernetes.io/part-of: argocd}
    spec:
      containers:
      - name: repo-server
        image: quay.io/argoproj/argocd:VERSION
        args: [/usr/local/bin/argocd-repo-server]
        ports:
        - {containerPort: 8081}
---
apiVersion: v1
kind: Service
metadata:
  name: argocd-repo-server
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-repo-server, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: repo-server}
spec:
  selector: {app.kubernetes.io/name: argocd-repo-server}
  ports:
  - {name: main, port: 8081, targetPort: 8081}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: argocd-server
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-server, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: server}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: argocd-server}
  template:
    metadata:
      labels: {app.kubernetes.io/name: argocd-server, app.kubernetes.io/part-of: argocd}
    spec:
      containers:
      - name: server
        image: quay.io/argoproj/argocd:VERSION
        args: [/usr/local/bin/argocd-server]
        ports:
        - {containerPort: 8080}
---
apiVersion: v1
kind: Service
metadata:
  name: argocd-server
  namespace: argocd
  labels: {app.kubernetes.io/name: argocd-server, app.kubernetes.io/part-of: argocd, app.kubernetes.io/component: server}
spec:
  selector: {app.kubernetes.io/name: argocd-server}
  ports:
  - {name: main, port: 80, targetPort: 8080}
