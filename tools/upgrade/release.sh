# shellcheck shell=bash
# The scripts in this directory source this file. The release is the newest one in the changelog.
# shellcheck source=tools/modules/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../modules/common.sh"
heading=$(awk '/^## / && $0 != "## Unreleased" { print; exit }' CHANGELOG.md)
[[ $heading =~ \(([0-9a-f]{8}),\  ]] || die "CHANGELOG.md: '$heading' must end with (COMMIT, DATE), with 8 digits of the commit"
release=${BASH_REMATCH[1]}

extract_release() { # DIR [PATH...]
  fetch_history "$release"
  mkdir -p "$1"
  git archive "$release" "${@:2}" | tar -x -C "$1"
}
