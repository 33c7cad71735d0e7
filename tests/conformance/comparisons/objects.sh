# Objects with the fields that `kubectl describe` prints, beyond those that a new cluster has. README.md describes their use.

# object API-VERSION KIND METADATA FIELDS
object() { printf -- '---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}\n' "$@"; }
# status KIND/NAME FIELDS
status() { kubectl patch $1 --subresource=status --type=merge -p "status: {$2}"; }

CLAIM='accessModes: [ReadWriteMany, ReadWriteOnce], resources: {requests: {storage: 1Gi}}'
template() { echo "template: {metadata: {labels: {app: $1}, annotations: {note: kept}}, spec: {containers: [{name: main, image: nginx}], $2}}"; }
selected() { echo "selector: {matchLabels: {app: $1}}, $(template "$@")"; }

pods() {
  object v1 Pod 'running, labels: {app: running}, annotations: {lines: "one\ntwo\n\n", long: '$(printf 'x%.0s' $(seq 150))'}' 'spec: {
    initContainers: [{name: setup, image: busybox, command: [sh, -c, "echo one\necho two"]}],
    containers: [{name: main, image: nginx, ports: [{containerPort: 80, name: web}, {containerPort: 53, protocol: UDP}],
      resources: {requests: {cpu: 10m}, limits: {memory: 64Mi}}, readinessProbe: {httpGet: {path: "/?full=1", port: web}}}]}'
  object v1 Pod ended 'spec: {restartPolicy: Never, containers: [{name: main, image: busybox, args: [sh, -c, exit 3]}]}'
  # The gate keeps a kubelet from mounting these volumes.
  object v1 Pod gated 'spec: {schedulingGates: [{name: example.com/wait}], readinessGates: [{conditionType: example.com/ready}],
    securityContext: {seccompProfile: {type: Localhost, localhostProfile: pod.json}}, nodeSelector: {disk: ssd},
    tolerations: [{operator: Exists}, {key: a, value: b, effect: NoExecute, tolerationSeconds: 5}],
    topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {a: b}}}],
    containers: [{name: main, image: nginx, securityContext: {seccompProfile: {type: Localhost, localhostProfile: main.json}},
      livenessProbe: {grpc: {port: 9000}}, readinessProbe: {tcpSocket: {port: 80}}, startupProbe: {httpGet: {path: ready, port: 80}},
      envFrom: [{configMapRef: {name: a}, prefix: A_}, {secretRef: {name: b, optional: true}}],
      env: [{name: A, value: "one\ntwo"}, {name: B, valueFrom: {fieldRef: {fieldPath: metadata.name}}},
        {name: C, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: D, valueFrom: {resourceFieldRef: {resource: limits.cpu}}},
        {name: E, valueFrom: {secretKeyRef: {name: b, key: k}}}, {name: F, valueFrom: {configMapKeyRef: {name: a, key: k}}}],
      volumeMounts: [{name: empty, mountPath: /b, subPath: part}], volumeDevices: [{name: claim, devicePath: /dev/block}]}],
    volumes: [{name: empty, emptyDir: {medium: Memory, sizeLimit: 1Mi}}, {name: claim, persistentVolumeClaim: {claimName: waiting}},
      {name: host, hostPath: {path: /tmp}}, {name: secret, secret: {secretName: b}}, {name: map, configMap: {name: a, optional: true}},
      {name: fields, downwardAPI: {items: [{path: a, fieldRef: {fieldPath: metadata.name}}, {path: b, resourceFieldRef: {containerName: main, resource: limits.cpu}}]}},
      {name: both, projected: {sources: [{secret: {name: b}}, {configMap: {name: a}}]}},
      {name: temporary, ephemeral: {volumeClaimTemplate: {metadata: {labels: {a: b, c: d}}, spec: {storageClassName: none, '"$CLAIM"'}}}},
      {name: inline, csi: {driver: example.com, volumeAttributes: {a: b, c: d}}}, {name: nfs, nfs: {server: nas, path: /a}},
      {name: iscsi, iscsi: {targetPortal: "10.0.0.1:3260", iqn: "iqn.2001-04.com.example:a", lun: 1, secretRef: {name: b}}},
      {name: fibre, fc: {targetWWNs: [a, b], lun: 2}}, {name: flex, flexVolume: {driver: a/b, options: {a: b}}},
      {name: aws, awsElasticBlockStore: {volumeID: a}}, {name: google, gcePersistentDisk: {pdName: a, partition: 1}},
      {name: azure, azureDisk: {diskName: a, diskURI: "https://a.example/b", kind: Shared, fsType: ext4, cachingMode: ReadWrite, readOnly: false}},
      {name: share, azureFile: {secretName: a, shareName: b}},
      {name: ceph, cephfs: {monitors: [a, b]}}, {name: rbd, rbd: {monitors: [a], image: b}}]}'
}

workloads() {
  object apps/v1 Deployment shop "spec: {replicas: 4, $(selected shop 'priorityClassName: high')}"
  object v1 ReplicationController old "spec: {replicas: 0, selector: {app: old}, $(template old)}"
  object apps/v1 StatefulSet store "spec: {replicas: 0, $(selected store), volumeClaimTemplates: [{metadata: {name: data}, spec: {$CLAIM}}]}"
  object batch/v1 Job parts "spec: {suspend: true, completions: 2, completionMode: Indexed, activeDeadlineSeconds: 600, $(template parts 'restartPolicy: Never')}"
  object batch/v1 CronJob yearly "spec: {schedule: '@yearly', timeZone: Etc/UTC, startingDeadlineSeconds: 9, jobTemplate: {spec: {$(template yearly 'restartPolicy: Never')}}}"
  object policy/v1 PodDisruptionBudget shop 'spec: {maxUnavailable: 25%, selector: {matchExpressions: [{key: app, operator: In, values: [shop]}]}}'
  object autoscaling/v2 HorizontalPodAutoscaler store 'spec: {scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: store}, maxReplicas: 3,
    behavior: {scaleDown: {stabilizationWindowSeconds: 30}}, metrics: [
      {type: Resource, resource: {name: memory, target: {type: AverageValue, averageValue: 1Gi}}},
      {type: ContainerResource, containerResource: {name: cpu, container: main, target: {type: Utilization, averageUtilization: 60}}},
      {type: Pods, pods: {metric: {name: requests}, target: {type: AverageValue, averageValue: 1k}}},
      {type: Object, object: {metric: {name: hits}, describedObject: {apiVersion: v1, kind: Service, name: shop}, target: {type: Value, value: 5}}},
      {type: External, external: {metric: {name: queue}, target: {type: AverageValue, averageValue: 30}}}]}'
}

network() {
  object v1 Service shop 'spec: {type: LoadBalancer, selector: {app: shop}, externalTrafficPolicy: Local, ports: [{name: web, port: 80, appProtocol: http}]}'
  object v1 Service elsewhere 'spec: {type: ExternalName, externalName: db.example.com}'
  object networking.k8s.io/v1 IngressClass outer 'spec: {controller: example.com/proxy, parameters: {apiGroup: example.com, kind: Lamp, name: desk}}'
  object networking.k8s.io/v1 Ingress shop 'spec: {tls: [{hosts: [a.example], secretName: b}, {hosts: [b.example]}],
    defaultBackend: {resource: {apiGroup: example.com, kind: Lamp, name: desk}}, rules: [{host: a.example, http: {paths: [
      {path: /, pathType: Prefix, backend: {service: {name: shop, port: {name: web}}}},
      {path: /b, pathType: Exact, backend: {service: {name: absent, port: {number: 80}}}}]}}]}'
  object networking.k8s.io/v1 NetworkPolicy closed 'spec: {podSelector: {matchLabels: {app: none}}, egress: [{ports: [{protocol: UDP}]}],
    ingress: [{ports: [{port: 80, endPort: 90}], from: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}]}, {from: [{podSelector: {}, namespaceSelector: {}}]}]}'
}

storage() {
  object storage.k8s.io/v1 StorageClass zonal 'provisioner: example.com, parameters: {a: b}, mountOptions: [hard], volumeBindingMode: WaitForFirstConsumer,
    allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a, b]}, {key: rack, values: [c]}]}]'
  object storage.k8s.io/v1 VolumeAttributesClass fast 'driverName: example.com, parameters: {iops: "500"}'
  object storage.k8s.io/v1 CSINode spare 'spec: {drivers: [{name: example.com, nodeID: a, topologyKeys: [zone], allocatable: {count: 4}}]}'
  object v1 PersistentVolume driven 'spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteMany, ReadWriteOnce], storageClassName: hand,
    csi: {driver: example.com, volumeHandle: a, volumeAttributes: {a: b}},
    nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a, b]}, {key: disk, operator: Exists}]}]}}}'
  object v1 PersistentVolumeClaim bound "spec: {storageClassName: hand, $CLAIM}"
  object v1 PersistentVolumeClaim waiting "spec: {storageClassName: zonal, volumeMode: Block, dataSource: {kind: PersistentVolumeClaim, name: bound}, $CLAIM}"
}

others() {
  object scheduling.k8s.io/v1 PriorityClass high 'value: 10, description: For the shop.'
  object v1 Namespace limited 'spec: {}'
  object v1 ResourceQuota 'small, namespace: limited' 'spec: {scopes: [NotTerminating, NotBestEffort], hard: {memory: 1Gi, pods: 2}}'
  object v1 LimitRange 'small, namespace: limited' 'spec: {limits: [{type: Container, max: {cpu: 1, memory: 1Gi}, maxLimitRequestRatio: {cpu: 2}}]}'
  object v1 ConfigMap mixed 'data: {a: "one\ntwo"}, binaryData: {b: AAEC}'
  object v1 ServiceAccount puller 'imagePullSecrets: [{name: a}, {name: b}]'
  object resource.k8s.io/v1 ResourceSlice cards 'spec: {driver: example.com, nodeName: worker1, pool: {name: cards, generation: 1, resourceSliceCount: 1}, devices: [{name: a}, {name: b}]}'
  object apiextensions.k8s.io/v1 CustomResourceDefinition lamps.example.com 'spec: {group: example.com, scope: Namespaced, names: {plural: lamps, kind: Lamp},
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}'
}

create_objects() {
  { others; storage; network; workloads; pods; } | kubectl create -f - > /dev/null
  kubectl wait crd/lamps.example.com --for condition=Established
  object example.com/v1 Lamp desk 'spec: {imageURLs: [a], grid: [[1, 2]], owner: null, lumen: 1.5, is-on: true, osbName: a, podIPs: [{hostIP: b}]}' |
    kubectl create -f -

  kubectl label node worker2 kubernetes.io/role=edge
  status node/worker2 'capacity: {example.com/card: 2}, allocatable: {example.com/card: 2}'
  status service/shop 'loadBalancer: {ingress: [{ip: 192.0.2.1}, {hostname: a.example}]}'
  status ingress/shop 'loadBalancer: {ingress: [{ip: 192.0.2.2}, {ip: 192.0.2.1}]}'
  status pvc/bound 'conditions: [{type: Resizing, status: "True", lastTransitionTime: "2026-01-01T00:00:00Z"}]'

  kubectl rollout status deployment/shop --timeout 100s
  # The two sides look at different times, so the cluster has to be quiet.
  sleep 30
}
