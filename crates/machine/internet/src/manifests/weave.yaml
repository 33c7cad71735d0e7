# A network for pods whose agents enforce NetworkPolicies.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: weave-net
  namespace: kube-system
  labels: {name: weave-net}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: weave-net
  labels: {name: weave-net}
rules:
- apiGroups: [""]
  resources: [pods, namespaces, nodes]
  verbs: [get, list, watch]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: weave-net
  labels: {name: weave-net}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: weave-net}
subjects:
- {kind: ServiceAccount, name: weave-net, namespace: kube-system}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: weave-net
  namespace: kube-system
  labels: {name: weave-net}
spec:
  minReadySeconds: 5
  selector:
    matchLabels: {name: weave-net}
  template:
    metadata:
      labels: {name: weave-net}
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      serviceAccountName: weave-net
      tolerations:
      - {effect: NoSchedule, operator: Exists}
      - {effect: NoExecute, operator: Exists}
      containers:
      - name: weave
        image: weaveworks/weave-kube:NUMBER
        command: [/home/weave/launch.sh]
        env:
        - {name: IPALLOC_RANGE, value: 10.244.0.0/16}
        securityContext: {privileged: true}
        volumeMounts:
        - {name: cni-conf, mountPath: /host/etc/cni/net.d}
      - name: weave-npc
        image: weaveworks/weave-npc:NUMBER
        securityContext: {privileged: true}
      volumes:
      - name: cni-conf
        hostPath: {path: /etc/cni/net.d}
