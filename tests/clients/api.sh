# The conventions of the API: negotiation, versions in lists and watches, and caching.
source "$(dirname "$0")/common.sh"
server=$(api_server)
maps=$server/api/v1/namespaces/default/configmaps
as() { request -H "Accept: application/json;g=meta.k8s.io;v=$1;as=$2" "${@:3}"; }
code() { request -o /dev/null -w '%{http_code}' "$@"; }
create() { "${@:2}" -H 'Content-Type: application/json' -d "{\"metadata\": {\"labels\": {\"own\": \"\"}, $1}}" "$maps"; }

says '"kind":"Table"' create '"name": "first"' as v1 Table
is 201 create '"name": "second", "resourceVersion": "0"' code
is 500 create '"name": "third", "resourceVersion": "7"' code
says 'unknown field' create '"name": "first", "colour": "teal"' request -i
says meta.k8s.io/v1beta1 as v1beta1 PartialObjectMetadataList "$maps"
says NotAcceptable as v9 Table "$maps"
says NotAcceptable as v1 PartialObjectMetadata "$maps"
says '"kind": "ConfigMap"' request "$maps/first?pretty=true"

version=$(kubectl get configmap second -o 'jsonpath={.metadata.resourceVersion}')
kubectl delete configmap second
says second request "$maps?resourceVersion=$version&limit=5"
says 'retry-after: 1' request -i "$maps?resourceVersion=99999999"
watch="$maps?labelSelector=own&watch=yes&timeoutSeconds=1"
streaming="$watch&resourceVersionMatch=NotOlderThan&sendInitialEvents"
events() { request "$1" | cut -d'"' -f4 | xargs; }
is DELETED events "$watch&resourceVersion=$version"
is ADDED events "$streaming=true"
is '' events "$streaming=false"
is ERROR events "$streaming=true&resourceVersion=99999999"
is 422 code "$watch&sendInitialEvents=true"
is 422 code "$watch&resourceVersionMatch=NotOlderThan"
for kind in PartialObjectMetadata Table; do
  says "\"BOOKMARK\",\"object\":{\"kind\":\"$kind\"" as v1 $kind "$streaming=true&allowWatchBookmarks=true"
done

document=$(request "$server/openapi/v3" | grep -o '/openapi/v3/apis/policy/v1?hash=[0-9A-F]*')
says immutable request -D - -o /dev/null "$server$document"
is 304 code -H "If-None-Match: \"${document#*=}\"" "$server$document"
is 301 code "$server${document}0"

kubarium fault kill kube-apiserver
kubarium skip 40s
soon '{"type":"ERROR"' request --fail "$watch&resourceVersion=$version"
