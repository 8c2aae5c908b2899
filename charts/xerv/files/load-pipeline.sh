# Arguments: the URL of XERV's API, the pipeline's file, then a command to run afterwards.
api=$1 file=$2
shift 2
ask() { curl --silent --show-error --globoff --noproxy '*' --max-time 30 "$@" 2>&1; }
# The kubelet's event says only that the hook failed. XERV quotes a misplaced value, which may be a password.
fail() {
  printf 'Pipeline not loaded: %.2000s\n' "$(printf %s "$1" | sed 's/string \\".*\\", expected/string, expected/')" |
    tee /dev/termination-log >&2
  exit 1
}
ask --fail --retry 120 --retry-delay 1 --retry-max-time 120 --retry-connrefused "$api/health" > /dev/null ||
  fail "XERV does not answer at $api"
answer=$(ask --write-out '%{http_code}' --header 'Content-Type: application/yaml' --data-binary "@$file" "$api/pipelines")
case $answer in
  # 409: XERV has it already. Kubernetes may run a hook twice.
  *20[01] | *409) exec "$@" ;;
  *) fail "${answer%[0-9][0-9][0-9]}" ;;
esac
