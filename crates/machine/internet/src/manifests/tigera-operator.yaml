# The operator that installs Calico, and its kinds.
apiVersion: v1
kind: Namespace
metadata:
  name: tigera-operator
  labels: {name: tigera-operator, pod-security.kubernetes.io/enforce: privileged}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: installations.operator.tigera.io
spec:
  group: operator.tigera.io
  names: {kind: Installation, listKind: InstallationList, plural: installations, singular: installation}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        description: Installation configures an installation of Calico.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: What to install, and how.
            properties:
              variant: {type: string, enum: [Calico, TigeraSecureEnterprise], description: The product to install.}
              kubernetesProvider: {type: string, description: What the cluster runs on; found out if it is empty.}
              registry: {type: string, description: The registry of the images.}
              cni: {type: object, x-kubernetes-preserve-unknown-fields: true, description: The network plugin and its address management.}
              calicoNetwork:
                type: object
                description: How the network of the pods works.
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  ipPools:
                    type: array
                    description: The ranges from which pods get addresses.
                    items:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        name: {type: string}
                        cidr: {type: string, description: The range in CIDR notation.}
                        blockSize: {type: integer, description: The length of the prefix of a node's block.}
                        encapsulation: {type: string, enum: [IPIPCrossSubnet, IPIP, VXLAN, VXLANCrossSubnet, None]}
                        natOutgoing: {type: string, enum: [Enabled, Disabled]}
                        nodeSelector: {type: string}
            x-kubernetes-preserve-unknown-fields: true
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: apiservers.operator.tigera.io
spec:
  group: operator.tigera.io
  names: {kind: APIServer, listKind: APIServerList, plural: apiservers, singular: apiserver}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        description: APIServer installs the API server for the kinds of projectcalico.org.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: Its settings.
            x-kubernetes-preserve-unknown-fields: true
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: goldmanes.operator.tigera.io
spec:
  group: operator.tigera.io
  names: {kind: Goldmane, listKind: GoldmaneList, plural: goldmanes, singular: goldmane}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        description: Goldmane collects the flows of the network.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: Its settings.
            x-kubernetes-preserve-unknown-fields: true
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: whiskers.operator.tigera.io
spec:
  group: operator.tigera.io
  names: {kind: Whisker, listKind: WhiskerList, plural: whiskers, singular: whisker}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        description: Whisker shows the flows of the network in a browser.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: Its settings.
            x-kubernetes-preserve-unknown-fields: true
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: tigerastatuses.operator.tigera.io
spec:
  group: operator.tigera.io
  names: {kind: TigeraStatus, listKind: TigeraStatusList, plural: tigerastatuses, singular: tigerastatus}
  scope: Cluster
  versions:
  - name: v1
    served: true
    storage: true
    subresources: {status: {}}
    additionalPrinterColumns:
    - {name: Available, type: string, jsonPath: '.status.conditions[?(@.type=="Available")].status'}
    - {name: Progressing, type: string, jsonPath: '.status.conditions[?(@.type=="Progressing")].status'}
    - {name: Degraded, type: string, jsonPath: '.status.conditions[?(@.type=="Degraded")].status'}
    - {name: Since, type: date, jsonPath: '.status.conditions[?(@.type=="Available")].lastTransitionTime'}
    schema:
      openAPIV3Schema:
        type: object
        description: TigeraStatus says how far a part of Calico is.
        properties:
          apiVersion: {type: string}
          kind: {type: string}
          metadata: {type: object}
          spec:
            type: object
            description: Nothing is set here.
            x-kubernetes-preserve-unknown-fields: true
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: tigera-operator
  namespace: tigera-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: tigera-operator
rules:
- apiGroups: [""]
  resources: [namespaces, pods, services, configmaps, secrets, serviceaccounts]
  verbs: [create, get, list, update, delete, watch]
- apiGroups: [apps]
  resources: [deployments, daemonsets, statefulsets]
  verbs: [create, get, list, patch, update, delete, watch]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterroles, clusterrolebindings, rolebindings, roles]
  verbs: [create, get, list, update, delete, watch, bind, escalate]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  verbs: [get, list, watch, create, update]
- apiGroups: [operator.tigera.io]
  resources: ["*"]
  verbs: [create, get, list, update, patch, delete, watch]
- apiGroups: [crd.projectcalico.org]
  resources: ["*"]
  verbs: [create, get, list, update, patch, delete, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: tigera-operator
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: tigera-operator}
subjects:
- {kind: ServiceAccount, name: tigera-operator, namespace: tigera-operator}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: tigera-operator
  namespace: tigera-operator
  labels: {k8s-app: tigera-operator}
spec:
  replicas: 1
  selector:
    matchLabels: {name: tigera-operator}
  template:
    metadata:
      labels: {name: tigera-operator, k8s-app: tigera-operator}
    spec:
      nodeSelector: {kubernetes.io/os: linux}
      tolerations:
      - {effect: NoExecute, operator: Exists}
      - {effect: NoSchedule, operator: Exists}
      serviceAccountName: tigera-operator
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      containers:
      - name: tigera-operator
        image: quay.io/tigera/operator:v1.40.3
        command: [operator]
        args: [-manage-crds=true]
        env:
        - {name: WATCH_NAMESPACE, value: ""}
        - {name: OPERATOR_NAME, value: tigera-operator}
        - {name: CALICO_VERSION, value: VERSION}
