# Streams as client libraries open them, refused calls, and servers that do not speak HTTP.
source "$(dirname "$0")/common.sh"
pods=$(api_server)/api/v1/namespaces/default/pods

kubectl run web --image=nginx
kubectl run cache --image=redis
kubectl run db --image=mysql --env MYSQL_ROOT_PASSWORD=secret
kubectl run box --image=busybox --stdin --attach=false -- cat
kubarium skip 2m
kubectl wait --for=condition=Ready pods --all --timeout 2m

touch="$pods/web/exec?command=touch&command=/tmp/mark&stdout=true"
says 'Upgrade request required' request -X POST "$touch"
says 'unable to negotiate' request --http1.1 -H 'Connection: Upgrade' -H 'Upgrade: SPDY/3.1' -H 'X-Stream-Protocol-Version: v9' "$touch"
says 'No such file' kubectl exec web -- ls /tmp/mark
python3 "$here/channels.py" "$pods" "$ETCDCTL_CACERT" "$ETCDCTL_CERT" "$ETCDCTL_KEY"
