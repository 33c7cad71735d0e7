# A controller for the Gateway API: it has an nginx run for each Gateway of the class nginx.
apiVersion: v1
kind: Namespace
metadata:
  name: nginx-gateway
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: nginx-gateway
  namespace: nginx-gateway
  labels: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: nginx-gateway
  labels: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
rules:
- apiGroups: [""]
  resources: [secrets, configmaps, serviceaccounts, services]
  verbs: [create, update, patch, delete, list, get, watch]
- apiGroups: [apps]
  resources: [deployments, daemonsets]
  verbs: [create, update, patch, delete, list, get, watch]
- apiGroups: [""]
  resources: [namespaces, pods]
  verbs: [get, list, watch]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list, watch]
- apiGroups: [gateway.networking.k8s.io]
  resources: [gatewayclasses, gateways, httproutes, referencegrants]
  verbs: [list, watch]
- apiGroups: [gateway.networking.k8s.io]
  resources: [gatewayclasses/status, gateways/status, httproutes/status]
  verbs: [update]
- apiGroups: [gateway.nginx.org]
  resources: [nginxproxies]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: nginx-gateway
  labels: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: nginx-gateway}
subjects:
- {kind: ServiceAccount, name: nginx-gateway, namespace: nginx-gateway}
---
apiVersion: v1
kind: Service
metadata:
  name: nginx-gateway
  namespace: nginx-gateway
  labels: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
spec:
  type: ClusterIP
  selector: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
  ports:
  - {name: agent-grpc, port: 443, protocol: TCP, targetPort: 8443}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: nginx-gateway
  namespace: nginx-gateway
  labels: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
  template:
    metadata:
      labels: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
    spec:
      serviceAccountName: nginx-gateway
      containers:
      - name: nginx-gateway
        image: ghcr.io/nginx/nginx-gateway-fabric:NUMBER
        args:
        - controller
        - --gateway-ctlr-name=gateway.nginx.org/nginx-gateway-controller
        - --gatewayclass=nginx
        - --service=nginx-gateway
        - --health-port=8081
        ports:
        - {name: agent-grpc, containerPort: 8443}
        - {name: health, containerPort: 8081}
        readinessProbe:
          httpGet: {path: /readyz, port: health}
          initialDelaySeconds: 3
          periodSeconds: 1
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: nginx
  labels: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
spec:
  controllerName: gateway.nginx.org/nginx-gateway-controller
  parametersRef: {group: gateway.nginx.org, kind: NginxProxy, name: nginx-gateway-proxy-config, namespace: nginx-gateway}
---
apiVersion: gateway.nginx.org/v1alpha2
kind: NginxProxy
metadata:
  name: nginx-gateway-proxy-config
  namespace: nginx-gateway
  labels: {app.kubernetes.io/name: nginx-gateway, app.kubernetes.io/instance: nginx-gateway}
spec:
  kubernetes:
    deployment:
      replicas: 1
      container:
        image: {repository: ghcr.io/nginx/nginx-gateway-fabric/nginx, tag: NUMBER}
    service:
      type: SERVICE
