# Tokens, certificates and impersonation under RBAC, and who stays outside.
source "$(dirname "$0")/common.sh"
server=$(api_server)
pods=$server/api/v1/namespaces/default/pods
with() { anonymous -H "Authorization: bearer $1" "${@:2}"; }
field() { kubectl get "$1" -o "jsonpath={$2}"; }

# RBAC gives anonymous clients neither more nor less.
kubectl delete clusterrolebinding system:public-info-viewer
kubectl create clusterrolebinding open --clusterrole cluster-admin --group system:unauthenticated
says Unauthorized anonymous "$pods"
says Unauthorized anonymous -H 'X-Client-Certificate: CN=x,O=system:masters,issuer=kubernetes' "$pods"
kubectl delete clusterrolebinding open
is ok anonymous "$server/readyz"
says gitVersion anonymous "$server/version"
field configmap/kube-root-ca.crt '.data.ca\.crt' | cmp - "$ETCDCTL_CACERT"

openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ann.key -out ann.csr -subj /CN=ann/O=dev/O=ops
kubectl create -f - <<MANIFEST
apiVersion: v1
kind: ServiceAccount
metadata: {name: robot}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: ann}
spec: {request: $(base64 -w0 ann.csr), signerName: kubernetes.io/kube-apiserver-client, usages: [client auth], expirationSeconds: 900}
MANIFEST
kubectl create rolebinding editors --clusterrole edit --serviceaccount default:robot --group ops
kubectl create -f - <<'MANIFEST'
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: {name: robot, annotations: {kubernetes.io/service-account.name: robot}}
MANIFEST
token=$(kubectl create token robot --duration 15m)
says PodList with "$token" "$pods"
says Forbidden with "$token" "$server/api/v1/nodes"
says '"authenticated":true' request --json "{\"spec\": {\"token\": \"$token\"}}" "$server/apis/authentication.k8s.io/v1/tokenreviews"
soon token field secret/robot .data
says PodList with "$(field secret/robot .data.token | base64 -d)" "$pods"

# Without the code of this run, a token is what follows from the seed. The world accepts it, but it lets nobody in.
signature=${token##*.}
computed=${token%.*}.${signature:64}
says PodList request -H "Authorization: Bearer $computed" "$pods"
says Unauthorized with "$computed" "$pods"
says Unauthorized request -H 'Authorization: Bearer wrong' "$pods"

# The role `edit` allows impersonating the ServiceAccounts of its namespace.
other=(-H 'Impersonate-User: system:serviceaccount:default:default')
says 'default:default\" cannot list' with "$token" "${other[@]}" "$pods"
says 'cannot impersonate resource \"uids\"' with "$token" "${other[@]}" -H 'Impersonate-Uid: 1' "$pods"
says 'cannot impersonate resource \"userextras/a/b\"' with "$token" "${other[@]}" -H 'Impersonate-Extra-a%2Fb: c' "$pods"
says 'without impersonating a user' request -H 'Impersonate-Group: dev' "$pods"

kubectl certificate approve ann
soon Issued kubectl get csr ann
field csr/ann .status.certificate | base64 -d >ann.crt
openssl verify -CAfile "$ETCDCTL_CACERT" ann.crt
ann() { anonymous --cert ann.crt --key ann.key "$@"; }
says PodList ann "$pods"
says 'User \"ann\" cannot list' ann "$server/api/v1/nodes"
says etcdserver request "$ETCDCTL_ENDPOINTS/version"
says 'curl: (' ann "$ETCDCTL_ENDPOINTS/version"
says 'curl: (' anonymous "$ETCDCTL_ENDPOINTS/version"
openssl req -x509 -key ann.key -subj /CN=kubernetes-admin/O=system:masters -out own.crt
says 'curl: (' anonymous --cert own.crt --key ann.key "$pods"

kubarium skip 16m
says Unauthorized ann "$pods"
says Unauthorized with "$token" "$pods"
