# Runs after an edit: restarts the components, and prints the first thing that differs from a cluster of kubeadm.
check() { eval "$2" > /dev/null 2>&1 || { echo "$1"; exit; }; }
api=https://172.18.0.10:6443
{
  if cat coredns/* kube-proxy/* | cmp -s - maps; then
    sleep 1
    crictl stop $(crictl ps -q --name etcd) $(crictl ps -q --name kube-)
    systemctl daemon-reload; systemctl stop kubelet; systemctl start kubelet
  else
    for name in coredns kube-proxy; do
      kubectl -n kube-system create configmap $name --from-file=$name --dry-run=client -o yaml | kubectl replace -f -
    done
    kubectl -n kube-system delete pods -l k8s-app --wait=false
  fi
} > /dev/null 2>&1
sleep 5
check 'the kubelet' 'systemctl is-active kubelet'
sleep 45
for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do check $name "crictl ps -q --name $name | grep ."; done
check kubectl 'kubectl get --raw /readyz --request-timeout=3s'
check 'the node' 'kubectl get node controlplane | grep -w Ready'
check 'a pod in kube-system' '! kubectl get pods -n kube-system | grep 0/1'
{
  kubectl create deployment probe --image=nginx:1.27-alpine
  kubectl expose deployment probe --port=80
  echo '{apiVersion: v1, kind: Node, metadata: {name: new}}' | kubectl create -f -
  echo "{apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, metadata: {name: ann}, spec: {usages: [client auth],
    signerName: kubernetes.io/kube-apiserver-client, request: $(base64 -w0 ann.csr)}}" | kubectl create -f -
  kubectl certificate approve ann
  token=$(kubectl create token default) joining=$(kubeadm token create)
  sleep 12
} > /dev/null 2>&1
check 'new pods' 'kubectl get pods -o wide | grep Running'
check 'addresses of pods' 'kubectl get pods -o wide | grep 10.244.0. && kubectl get node new -o yaml | grep 10.244.'
check 'kubectl logs' 'kubectl logs deploy/probe'
check Services 'kubectl exec deploy/probe -- wget -T 2 -O- probe && iptables-save | grep 10.244.0.0/16'
check 'the range of Services' 'kubectl get service probe | grep -E " 10\.(9|1)[0-9]+\."'
check 'other names' 'kubectl exec deploy/probe -- sh -c "nslookup example.invalid. 2>&1 | grep NXDOMAIN && nslookup 10-244-0-9.default.pod.cluster.local."'
check signing 'kubectl get csr ann | grep Issued'
check 'the CA of pods' 'kubectl get configmap kube-root-ca.crt -o jsonpath="{.data.ca\.crt}" | cmp - pki/ca.crt'
check 'bootstrap tokens' 'curl -fk -H "Authorization: Bearer $joining" $api/api && kubectl get cm -n kube-public cluster-info -o yaml | grep jws-'
check NodeRestriction '! kubectl --as system:node:worker1 --as-group system:nodes label node worker1 node-restriction.kubernetes.io/a=b'
check 'the front proxy' 'curl -k --cert pki/front-proxy-client.crt --key pki/front-proxy-client.key -H "X-Remote-User: ann" \
  -H "X-Remote-Group: ops" -H "X-Remote-Extra-Desk: 7" -H "Content-Type: application/json" -d {} \
  $api/apis/authentication.k8s.io/v1/selfsubjectreviews | grep -cE "ann|ops|desk" | grep 3'
for port in 10257 10259; do
  check "port $port" "ss -ltn | grep 127.0.0.1:$port && curl -fk -H 'Authorization: Bearer $token' https://127.0.0.1:$port/metrics &&
    curl -fk --cert admin.crt --key admin.key https://127.0.0.1:$port/metrics"
done
check 'port 10250' 'curl -k https://127.0.0.1:10250/pods | grep Unauthorized && curl -k -H "Authorization: Bearer $token" https://127.0.0.1:10250/pods | grep Forbidden'
for name in kube-controller-manager kube-scheduler; do check 'an election' "crictl logs $(crictl ps -q --name $name) 2>&1 | grep 'acquired lease'"; done
check etcdctl 'etcdctl --cacert pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/healthcheck-client.crt \
  --key /etc/kubernetes/pki/etcd/healthcheck-client.key endpoint health --cluster'
check 'privileged pods' 'kubectl run root --image=nginx --privileged --dry-run=server'
check 'tokens in Secrets' 'echo "{apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token,
  metadata: {name: old, annotations: {kubernetes.io/service-account.name: default}}}" | kubectl create -f - && sleep 1 &&
  kubectl get secret old -o jsonpath={.data.token} | grep .'
