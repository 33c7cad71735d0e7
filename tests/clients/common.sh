# Shared by the scripts in this folder. Each one runs as the command of `kubarium up`, with real clients on the PATH.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
export KUBECACHEDIR=$work/cache
cd "$work"
trap 'kill $(jobs -p) 2>/dev/null || true; rm -rf "$work"' EXIT

# says TEXT COMMAND...: the output of the command, errors included, contains the text.
says() {
  local wanted=$1 output
  shift
  output=$("$@" 2>&1) || true
  if [[ $output != *"$wanted"* ]]; then
    printf '%s\nshould print: %s\nbut has printed: %s\n' "$*" "$wanted" "$output" >&2
    return 1
  fi
}

# soon TEXT COMMAND...: it does so within two minutes.
soon() {
  local until=$((SECONDS + 120))
  while ((SECONDS < until)); do
    says "$@" 2>/dev/null && return
    sleep 0.2
  done
  says "$@"
}

# is TEXT COMMAND...: the output of the command is exactly the text.
is() { says "[$1]" echo "[$("${@:2}" 2>&1)]"; }

# curl without credentials, and with the administrator's certificate.
anonymous() { curl -sS -m 120 -A test --cacert "$ETCDCTL_CACERT" "$@"; }
request() { anonymous --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" "$@"; }
api_server() { sed -n 's/.*server: //p' "$KUBECONFIG"; }

# forward POD PORT: sets $port to the local end.
forward() {
  kubectl port-forward "$1" ":$2" >"forwarding-$1" 2>&1 &
  soon 'Forwarding from 127.0.0.1' cat "forwarding-$1"
  port=$(sed -nE 's/.*from 127.0.0.1:([0-9]+).*/\1/p' "forwarding-$1")
}
