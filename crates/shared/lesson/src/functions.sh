short_images() {
  sed -E 's#(index\.|registry-1\.)?docker\.io/##g; s#(^|[" ])library/#\1#g'
}

key_is() {
  local found="$(etcdctl get "$1" --print-value-only; echo .)"
  test "$found" != "$2"$'\n\n.' || { echo "The value of $1 ends with a newline, as the output of echo does."; exit 1; }
  test "$found" = "$2"$'\n.'
}

secret_is() {
  local found="$(kubectl get secret "$1" "${@:4}" -o json | jq -r --arg key "$2" '.data[$key] // ""' | base64 -d; echo .)"
  test "$found" != "$3"$'\n.' || { echo "In the Secret $1, the value of $2 ends with a newline, as the output of echo does."; exit 1; }
  test "$found" != "$(printf %s "$3" | base64 -w0)." || { echo "In the Secret $1, the value of $2 is encoded in base64 twice."; exit 1; }
  test "$found" = "$3."
}

selects_template() {
  kubectl get "service/$1" "deployment/$2" "${@:3}" -o json | jq -e '.items[1].spec.template.metadata.labels as $labels
    | .items[0].spec.selector // {} | to_entries | length > 0 and all($labels[.key] == .value)' > /dev/null ||
    { echo "The Service $1 would not select new pods of $2, because its selector does not match their template."; exit 1; }
}

dead_end() {
  if test "$1" = --always; then shift
  elif test -n "$KUBECONFIG"; then kubectl get namespace default --request-timeout=2s
  else etcdctl get / --command-timeout=2s
  fi > /dev/null 2>&1 && printf 'Dead end: '
  echo "$*"
  exit 1
}

count_as_helped() {
  echo 'Reached with help.'
}

record_data() {
  local what=$1
  shift
  mkdir -p /var/lib/kubarium
  case $what in
    revision)
      if test -e /etc/kubernetes/admin.conf
      then kubectl get --raw '/api/v1/namespaces?limit=1' | jq -r .metadata.resourceVersion
      else etcdctl get / -w json | jq .header.revision
      fi ;;
    keys) etcdctl get "$1" --prefix -w json | jq -r '.kvs[] | "\(.key) \(.create_revision):\(.mod_revision):\(.version) \(.value // "")"' ;;
    objects) kubectl get "$@" -o json | jq -r '(.items // [.])[] | "\(.metadata.uid) \(.kind) \(.metadata.name) \(.metadata.namespace // "")"' ;;
    snapshot) sha256sum "$1" ;;
  esac > /var/lib/kubarium/$what
  test -s /var/lib/kubarium/$what
}

is_backup() {
  local flaw="$(flaw_of_backup "$1" "${2:-$(cat /var/lib/kubarium/revision 2> /dev/null)}")"
  test -z "$flaw" || { echo "$flaw"; exit 1; }
}
flaw_of_backup() {
  local tool=etcdutl scratch=$(mktemp -d) restored status revision
  command -v etcdutl > /dev/null || tool='env ETCDCTL_API=3 etcdctl'
  test -f "$1" || { echo "There is no file $1."; return; }
  test -s "$1" || { echo "$1 is empty."; return; }
  if ! restored=$($tool snapshot restore "$1" --data-dir $scratch/data 2>&1); then
    status=$($tool snapshot status "$1" 2>&1) && status=readable
    case "$status|$restored" in
      *'invalid database'*'|'*) echo "$1 is not a snapshot: etcd cannot read it as a database." ;;
      *'expected sha256'*) echo "$1 cannot be restored: it has changed since it was saved, and no longer matches its hash." ;;
      'readable|'*'missing hash'*) echo "$1 is a database file without the hash of a snapshot, so a restore cannot verify it." ;;
      *) echo "$1 cannot be restored, because a part of its database is missing or damaged." ;;
    esac
    return
  fi
  revision=$($tool snapshot status "$1" -w json 2> /dev/null | jq .revision)
  test "$revision" -ge "${2:-0}" || echo "$1 lacks the latest writes: it ends at revision $revision, and etcd has reached $2."
}

is_restored() {
  local record=/var/lib/kubarium/${1/values/keys} flaw sum file
  test -s $record || return 1
  if test "$1" = objects; then flaw=$(flaw_of_objects < $record); else flaw=$(flaw_of_keys $1 < $record); fi
  test -n "$flaw" || return 0
  if test -z "$BROKEN_LINK" && test -s /var/lib/kubarium/snapshot; then
    read -r sum file < /var/lib/kubarium/snapshot
    test ! -f "$file" || test "$(sha256sum "$file")" = "$sum  $file" || flaw="$flaw The backup $file has been changed or overwritten."
  fi
  echo "${BROKEN_LINK:-$flaw}"
  exit 1
}
flaw_of_objects() {
  local uid kind name namespace found
  while read -r uid kind name namespace; do
    if found=$(kubectl get $kind/$name -n ${namespace:-default} -o jsonpath={.metadata.uid} --request-timeout=3s 2>&1 < /dev/null); then
      test "$found" != "$uid" || continue
      echo "The $kind $name was created again, not restored: it has another UID than the one in the backup."
    else
      case $found in
        *'(NotFound)'*) echo "The cluster does not have the $kind $name of the backup." ;;
        *'(Forbidden)'*) echo "The API server does not let the administrator read the $kind $name." ;;
        *) echo "The API server does not answer." ;;
      esac
    fi
    return
  done
}
flaw_of_keys() {
  local key history value name answer found
  while read -r key history value; do
    name=$(echo $key | base64 -d)
    answer=$(ETCDCTL_COMMAND_TIMEOUT=2s etcdctl get "$name" -w json 2> /dev/null < /dev/null) || { echo "etcd does not answer."; return; }
    found=$(echo "$answer" | jq -r '.kvs[]? | "\(.create_revision):\(.mod_revision):\(.version) \(.value // "")"')
    test -n "$found" || { echo "etcd does not have the key $name."; return; }
    test "${found#* }" = "$value" || { echo "The key $name does not have its original value."; return; }
    test "$1" = values || test "${found% *}" = "$history" ||
      { echo "The key $name was written again, not restored: it does not have its original revisions and version."; return; }
  done
}
