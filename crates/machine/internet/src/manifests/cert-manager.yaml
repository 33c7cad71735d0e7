apiVersion: v1
kind: Namespace
metadata:
  name: cert-manager
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cert-manager-cainjector
  namespace: cert-manager
  labels: {app: cainjector, app.kubernetes.io/instance: cert-manager}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cert-manager-cainjector
  namespace: cert-manager
  labels: {app: cainjector, app.kubernetes.io/instance: cert-manager}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/component: cainjector, app.kubernetes.io/instance: cert-manager}
  template:
    metadata:
      labels: {app: cainjector, app.kubernetes.io/component: cainjector, app.kubernetes.io/instance: cert-manager}
    spec:
      serviceAccountName: cert-manager-cainjector
      nodeSelector: {kubernetes.io/os: linux}
      containers:
      - name: cert-manager-cainjector
        image: quay.io/jetstack/cert-manager-cainjector:VERSION
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cert-manager
  namespace: cert-manager
  labels: {app: controller, app.kubernetes.io/instance: cert-manager}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cert-manager
  namespace: cert-manager
  labels: {app: controller, app.kubernetes.io/instance: cert-manager}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/component: controller, app.kubernetes.io/instance: cert-manager}
  template:
    metadata:
      labels: {app: controller, app.kubernetes.io/component: controller, app.kubernetes.io/instance: cert-manager}
    spec:
      serviceAccountName: cert-manager
      nodeSelector: {kubernetes.io/os: linux}
      containers:
      - name: cert-manager-controller
        image: quay.io/jetstack/cert-manager-controller:VERSION
---
apiVersion: v1
kind: Service
metadata:
  name: cert-manager
  namespace: cert-manager
spec:
  selector: {app.kubernetes.io/component: controller, app.kubernetes.io/instance: cert-manager}
  ports:
  - {name: http-metrics, port: 9402, targetPort: 9402, protocol: TCP}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cert-manager-webhook
  namespace: cert-manager
  labels: {app: webhook, app.kubernetes.io/instance: cert-manager}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cert-manager-webhook
  namespace: cert-manager
  labels: {app: webhook, app.kubernetes.io/instance: cert-manager}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/component: webhook, app.kubernetes.io/instance: cert-manager}
  template:
    metadata:
      labels: {app: webhook, app.kubernetes.io/component: webhook, app.kubernetes.io/instance: cert-manager}
    spec:
      serviceAccountName: cert-manager-webhook
      nodeSelector: {kubernetes.io/os: linux}
      containers:
      - name: cert-manager-webhook
        image: quay.io/jetstack/cert-manager-webhook:VERSION
---
apiVersion: v1
kind: Service
metadata:
  name: cert-manager-webhook
  namespace: cert-manager
spec:
  selector: {app.kubernetes.io/component: webhook, app.kubernetes.io/instance: cert-manager}
  ports:
  - {name: https, port: 443, targetPort: 10250, protocol: TCP}
