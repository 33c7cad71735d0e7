apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: envoyproxies.gateway.envoyproxy.io
spec:
  group: gateway.envoyproxy.io
  names: {kind: EnvoyProxy, listKind: EnvoyProxyList, plural: envoyproxies, singular: envoyproxy, shortNames: [eproxy], categories: [envoy-gateway]}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    schema:
      openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: v1
kind: Namespace
metadata:
  name: envoy-gateway-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: envoy-gateway
  namespace: envoy-gateway-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: envoy-gateway-role
rules:
- apiGroups: [""]
  resources: [secrets, configmaps, services, namespaces, pods]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list, watch]
- apiGroups: [gateway.networking.k8s.io, gateway.envoyproxy.io]
  resources: ["*"]
  verbs: [get, list, watch, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: envoy-gateway-rolebinding
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: envoy-gateway-role}
subjects:
- {kind: ServiceAccount, name: envoy-gateway, namespace: envoy-gateway-system}
---
apiVersion: v1
kind: Service
metadata:
  name: envoy-gateway
  namespace: envoy-gateway-system
  labels: {control-plane: envoy-gateway}
spec:
  selector: {control-plane: envoy-gateway}
  ports:
  - {name: grpc, port: 18000, targetPort: 18000}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: envoy-gateway
  namespace: envoy-gateway-system
  labels: {control-plane: envoy-gateway}
spec:
  replicas: 1
  selector:
    matchLabels: {control-plane: envoy-gateway}
  template:
    metadata:
      labels: {control-plane: envoy-gateway}
    spec:
      serviceAccountName: envoy-gateway
      containers:
      - name: envoy-gateway
        image: docker.io/envoyproxy/gateway:VERSION
        args: [server, --config-path=/config/envoy-gateway.yaml]
        ports:
        - {name: grpc, containerPort: 18000}
        readinessProbe:
          httpGet: {path: /readyz, port: 8081}
          periodSeconds: 10
