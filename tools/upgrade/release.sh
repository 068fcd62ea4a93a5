# shellcheck shell=bash
# The scripts in this directory source this file. The release is the first one in the changelog.
# shellcheck source=tools/modules/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../modules/common.sh"
release=$(sed -En '/^## .* \(([0-9a-f]{8}), .*/ { s//\1/p; q; }' CHANGELOG.md)
[ -n "$release" ] || die "CHANGELOG.md has no heading of a release"

extract_release() { # DIR [PATH...]
  fetch_history "$release"
  mkdir -p "$1"
  git archive "$release" "${@:2}" | tar -x -C "$1"
}
