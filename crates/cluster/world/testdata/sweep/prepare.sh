# Runs once, before the edits: creates credentials that nobody trusts, and the files that the checks need.
other=/etc/kubernetes/pki/etcd/other
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=other -keyout $other.key -out $other.crt
openssl rsa -in $other.key -pubout -out $other.pub
openssl req -new -key $other.key -subj /CN=ann -out ann.csr
kubectl config view --raw -o jsonpath='{.users[0].user.client-certificate-data}' | base64 -d > admin.crt
kubectl config view --raw -o jsonpath='{.users[0].user.client-key-data}' | base64 -d > admin.key
cp -r /etc/kubernetes/pki pki
mkdir coredns kube-proxy
kubectl -n kube-system get configmap coredns -o jsonpath='{.data.Corefile}' > coredns/Corefile
for name in config kubeconfig; do
  kubectl -n kube-system get configmap kube-proxy -o jsonpath="{.data.$name\.conf}" > kube-proxy/$name.conf
done
cat coredns/* kube-proxy/* > maps
kubectl delete deployment web
kubectl taint node controlplane node-role.kubernetes.io/control-plane-
kubectl cordon worker1
kubectl create clusterrolebinding monitor --clusterrole=system:monitoring --serviceaccount=default:default
sleep 10
