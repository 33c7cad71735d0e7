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
