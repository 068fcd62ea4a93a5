# shellcheck shell=bash
# The scripts in this directory source this file. It changes to the top of the checkout.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
root=$(GOWORK=off go list -m)
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

die() { echo "$1" >&2; exit 1; }

public_modules() { # COMMIT: prints the directory of each nested module that users install
  git ls-tree -r --name-only "$1" realkafka clients | sed -n 's:/go.mod$::p'
}

# clients/testcontainers is not in the workspace, because Testcontainers takes minutes to compile.
# Its tests are the module of the same name under clienttests.
in_workspace() { grep -qx "[[:space:]]*\./$1" go.work; } # MODULE

requirements() { # GO.MOD: prints "PATH VERSION" for each module of this repository that it requires
  awk -v root="$root" '{ sub(/^require /, "") } index($1 "/", root "/") == 1 && $2 ~ /^v/ && $3 != "=>" { print $1, $2 }' "$1"
}

# require_version also edits the private modules. They would not be tidy with a lower version than
# the public modules that they import.
require_version() { # VERSION
  local file path
  for file in $(git ls-files '*/go.mod'); do
    for path in $(requirements "$file" | cut -d' ' -f1); do
      go mod edit -require "$path@$1" "$file"
    done
  done
}

last_release() { # COMMIT: prints the highest version among the tags of the commit and its ancestors
  git -c versionsort.suffix=- tag --list --merged "$1" --sort=v:refname 'v[01].*.*' | tail -n 1
}

fetch_history() { # REVISION: completes a shallow clone that lacks it
  git cat-file -e "$1^{commit}" 2> /dev/null || [ "$(git rev-parse --is-shallow-repository)" = false ] ||
    git fetch --quiet --unshallow --tags || die "the clone is shallow and lacks $1"
}

# mixed_workspace writes DIR/go.work, a copy of go.work that takes the given modules from DIR/src.
# All other versions stay the workspace's, so with -trimpath most packages are compiled already.
mixed_workspace() { # DIR MODULE...
  local dir=$1 module uses=()
  shift
  for module in $(GOWORK=$PWD/go.work go list -m -f '{{.Path}}'); do
    module=.${module#"$root"}
    if [[ " $* " == *" ${module#./} "* ]]; then uses+=("$dir/src/$module"); else uses+=("$PWD/$module"); fi
  done
  GOWORK=$dir/go.work go work init "${uses[@]}"
  cp go.work.sum "$dir"
}
