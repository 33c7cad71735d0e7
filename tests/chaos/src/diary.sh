# A pod whose successor has to wait for its ReadWriteOncePod claim.
kubectl apply -f - <<END && kubectl apply -f - <<END
apiVersion: v1
kind: PersistentVolume
metadata: {name: diary}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOncePod], hostPath: {path: /srv/diary}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: diary}
spec: {accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}}
END
apiVersion: apps/v1
kind: Deployment
metadata: {name: diary}
spec:
  selector: {matchLabels: {app: diary}}
  template:
    metadata: {labels: {app: diary}}
    spec:
      containers: [{name: main, image: nginx}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: diary}}]
END
