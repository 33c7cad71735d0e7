# Shared by the scripts in this folder. Each one runs as the command of `kubarium up`, with real clients on the PATH.
set -euo pipefail
work=$(mktemp -d)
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
