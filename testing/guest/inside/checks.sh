# Assertions for the scripts beside this file.
set -Eeuo pipefail
trap 'echo "FAIL $0:$LINENO: $BASH_COMMAND" >&2' ERR

if [ "$(hostname)" != guest ] || [ "$PWD" != /mnt ]; then
  echo "this script deletes Belfry's data on its machine: run it with make guest" >&2
  exit 1
fi

step() { echo "== ${SECONDS}s: $1"; }

# prints TEXT COMMAND…: the command succeeds, and its output contains the text.
prints() {
  local output
  output=$("${@:2}") && [[ $output == *"$1"* ]] && return
  echo "${*:2} printed \"$output\", want \"$1\"" >&2
  return 1
}

# fails COMMAND…: unlike !, it ends the script if the command succeeds.
fails() { ! "$@"; }

# eventually COMMAND…: the command succeeds within five minutes.
eventually() {
  local end=$((SECONDS + 300))
  while [ $SECONDS -lt $end ]; do
    "$@" >/dev/null 2>&1 && return
    sleep 5
  done
  "$@"
}

# The command line of the Belfry under test.
cli=(belfry)

# create NAME FLAGS…: store probe.py as a function.
create() { "${cli[@]}" function create --file - --name "$@" <probe.py >/dev/null; }

# evaluates FUNCTION EXPRESSION TEXT: in that function, the Python expression's value or error contains the text.
evaluates() { prints "$3" "${cli[@]}" function run "$1" --wait --wait-timeout 5m --data "{\"expression\": \"$2\"}"; }

# installs_packages: a function imports a package that uv installs from /mnt/wheels.
installs_packages() {
  printf '# /// script\n# dependencies = ["sample"]\n# [tool.belfry]\n# ///\n' | cat - probe.py |
    "${cli[@]}" function create --name packaged --file - >/dev/null
  evaluates packaged "__import__('sample').__file__" /var/cache/belfry/
}

# make_wheel: write that package.
make_wheel() (
  mkdir -p wheels wheel/sample-1.dist-info
  cd wheel
  touch sample.py sample-1.dist-info/RECORD
  printf 'Metadata-Version: 2.1\nName: sample\nVersion: 1\n' >sample-1.dist-info/METADATA
  printf 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n' >sample-1.dist-info/WHEEL
  python3 -m zipfile --create ../wheels/sample-1-py3-none-any.whl ./*
)

# has_status UNIT TEXT: the unit has reported this status to systemd.
has_status() { prints "StatusText=$2" systemctl show --property StatusText "$1"; }

# serves PORT: the node on this HTTP port is ready now.
serves() { curl --silent --show-error --fail --output /dev/null "http://127.0.0.1:$1/readyz"; }

# backs_up: a scheduled backup appears, and passes its check.
backs_up() {
  eventually compgen -G '/var/backups/belfry/*.tar'
  belfry backup --check /var/backups/belfry/*.tar
}

# uninstall: remove the package, and what it keeps for a later installation.
uninstall() {
  dpkg --purge belfry
  fails systemctl is-active --quiet belfry belfry-node belfry-exec
  test -f /var/lib/belfry/belfry.json
  rm -rf /var/{lib,cache,backups}/belfry* /etc/belfry /etc/default/belfry* /etc/systemd/system/belfry*
}
