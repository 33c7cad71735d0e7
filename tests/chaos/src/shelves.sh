# A StatefulSet on prepared volumes. There are just enough for five pods.
volumes() {
  for n in 0 1 2 3 4; do
    echo ---
    echo "{apiVersion: v1, kind: PersistentVolume, metadata: {name: shelf-$n},
      spec: {storageClassName: shelf, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv/$n}}}"
  done
  echo ---
  echo "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: shelf},
    provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer}"
}
volumes | kubectl apply -f - && kubectl apply -f - <<END
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shelves}
spec:
  replicas: $replicas
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: shelves}}
  template:
    metadata: {labels: {app: shelves}}
    spec: {containers: [{name: main, image: nginx}]}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {storageClassName: shelf, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
END
