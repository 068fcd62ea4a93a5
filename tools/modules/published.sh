# shellcheck shell=bash
# shellcheck disable=SC2154 # tools/modules/install sources this file, and sets the variables
#
# Checks how each route of docs/install.md affects the users of the project that follows it. The
# project has a library and a command, and is published to a module proxy in a local folder.

project=example.com/billing

new_project() { # changes to a new repository with a module for Go 1.22
  cd "$(mktemp -d "$tmp/project.XXXXXX")" || exit
  git init --quiet --initial-branch=main
  mkdir -p cmd/billing internal/price
  printf 'module %s\n\ngo 1.22\n' "$project" > go.mod
  echo 'package price; const Due = "12.50"' > internal/price/price.go
  echo "package billing; import \"$project/internal/price\"; const Due = price.Due" > billing.go
  echo "package main; import \"$project\"; func main() { println(billing.Due) }" > cmd/billing/main.go
  git add --all
}

# publish creates the proxy. Like a public one, it has the project and the other modules that were
# downloaded, but not fakekafka. Like Go, it omits submodules and nested modules from the archive.
publish() {
  local versions=$tmp/proxy/$project/@v nested
  rm -rf "$tmp/proxy"
  cp -Rs "$GOMODCACHE/cache/download" "$tmp/proxy"
  rm -rf "$tmp/proxy/$root"
  mkdir -p "$versions"
  git add --all
  mapfile -t nested < <(git ls-files '*/go.mod' | sed 's/\(.*\)go.mod$/:!\1/')
  git archive --prefix="$project@v1.0.0/" -o "$versions/v1.0.0.zip" "$(git write-tree)" . "${nested[@]}"
  cp go.mod "$versions/v1.0.0.mod"
  echo '{"Version": "v1.0.0"}' > "$versions/v1.0.0.info"
  echo v1.0.0 > "$versions/list"
}

as_user() { # COMMAND...: runs it in an empty folder, with an empty module cache and only the proxy
  local home
  home=$(mktemp -d "$tmp/user.XXXXXX")
  mkdir "$home/work"
  (cd "$home/work" && GOPROXY=file://$tmp/proxy GONOPROXY=none GOMODCACHE=$home/cache GOBIN=$home/bin "$@")
}

install_command() { go install "$project/cmd/billing@latest" && [ "$("$GOBIN/billing" 2>&1)" = 12.50 ]; }

import_library() {
  printf 'module example.com/importer\n\ngo 1.22\n' > go.mod
  echo "package importer; import _ \"$project\"" > importer.go
  go mod tidy
}

check_users_unaffected() {
  quietly go mod tidy
  git diff --exit-code go.mod || die "the route changed the project's go.mod"
  [ ! -s go.sum ] || die "the route added dependencies to the project"
  publish
  quietly as_user install_command
  quietly as_user import_library
}

check_user_fails() { # COMMAND PATTERN
  if as_user "$1" > "$tmp/log" 2>&1; then die "$1 succeeds, but docs/install.md says that it fails"; fi
  grep -q "$2" "$tmp/log" || die "$1 does not fail with '$2': $(cat "$tmp/log")"
}

check_command_route() {
  local lines
  new_project
  cat > billing_test.go << 'GO'
package billing

import ("net"; "os"; "testing")

func TestBroker(t *testing.T) {
	if _, err := net.Dial("tcp", os.Getenv("KAFKA_BOOTSTRAP_SERVERS")); err != nil {
		t.Fatal(err)
	}
}
GO
  lines=$(route 'Only the command')
  # GOBIN has the command already, and the same line of docs/ci.md has been checked.
  [ "$(grep '^go install ' <<< "$lines")" = "$(commands "$docs/ci.md" 'go install ')" ] ||
    die "docs/install.md and docs/ci.md install the command differently"
  PATH=$GOBIN:$PATH run "$(grep -v '^go install ' <<< "$lines")"
  grep -q '^ok' "$tmp/log" || die "fakekafka run did not run the project's test"
  check_users_unaffected
}

# follow_page saves or appends to the files of a part of a page, and runs its commands. Each "go test" must pass.
follow_page() { # PAGE FIRST_HEADING END_HEADING
  local line file='' tests=0
  # shellcheck disable=SC2016 # Markdown's backquotes
  local named='`([a-z_/]+\.go)`:$' command='^    (git|go|mkdir|cd|cp|GOCOVERDIR=[^ ]+|\.\./[^ ]+) '
  while IFS= read -r line; do
    if [[ $line =~ $named ]]; then
      file=${BASH_REMATCH[1]}
      [[ $line = *'Append this to '* ]] || : > "$file"
    elif [[ $line = '```go' && -n $file ]]; then
      while IFS= read -r line && [ "$line" != '```' ]; do printf '%s\n' "$line"; done >> "$file"
      file=''
    elif [[ $line =~ $command ]]; then
      run "$line"
      [[ $line = *'go test'* ]] || continue
      grep -Eq '^ok.*[0-9]s$' "$tmp/log" || die "'$line' ran no test: $(tail "$tmp/log")"
      tests=$((tests + 1))
    fi
  done < <(sed -n "/^#* $2\$/,/^#* $3\$/p" "$1")
  [ $tests -gt 0 ] || die "$1 runs no test after '$2'"
}

follow_setup() { # [TEST]: runs the README's three commands, which must write and pass that test
  (unset GIT_ALLOW_PROTOCOL; GOFLAGS+=' -count=1' follow "$readme" 'git -c ')
  grep -Eq "^ok.*$project/kafkatest.*[0-9]s\$" "$tmp/log" || die "the README's commands ran no test: $(tail "$tmp/log")"
  grep -q "^func ${1:-TestFranzGo}(" kafkatest/*_test.go || die "the first test is not ${1:-TestFranzGo}"
}

check_setup_with_client() { # ADAPTER MODULE PACKAGE TEST
  local before
  new_project
  echo "package billing; import _ \"$3\"" > client.go
  require_like "clients/$1" "$2"
  quietly go mod tidy
  quietly go mod vendor
  git add --all
  before=$(go list -m -mod=mod "$2")
  follow_setup "$4"
  [ "$(go -C kafkatest list -m "$2")" = "$before" ] || die "the test module does not use $before"
  git diff --exit-code || die "the setup command changed the project"
}

check_manual_route() {
  new_project
  run "$(route 'A test module by hand')"
  echo "package kafkatest; import (_ \"$project\"; _ \"$root/clients/kgotest\")" > billing_test.go
  quietly go mod tidy
  check_loads
  cd .. || exit
  quietly go run third_party/fakekafka/tools/setup/main.go
  grep -q "^replace $root/realkafka " kafkatest/go.mod || die "the setup command does not update a module that was made by hand"
}

check_test_module_route() {
  # Of servicetest's subtests, only Backlog and Acks run. Other steps of CI run the rest.
  # Without -count, a second run on the same machine would get cached results and run no test.
  local -x GOFLAGS="$GOFLAGS -count=1 -skip=/(Trickle|Out|Restart|Zombie|Writes|Faults|Input|NewGroup|Stop)"
  new_project
  follow_setup
  cd kafkatest || exit
  echo "package kafkatest; import _ \"$project/internal/price\"" > internal_test.go
  follow_page "$readme" 'Test a function' 'Run Kafka locally'
  (
    follow_page "$docs/tutorial.md" '1. Create a folder' '4. Search for a bug'
    go list -deps "$root/explore" > /dev/null # the tutorial imports it without another go mod tidy
  )
  follow_page "$docs/test-your-service.md" 'Test your service' 'Next steps'
  cd ..
  [[ $(go list ./...) != *kafkatest* ]] || die "./... includes the test module"
  run "$(sed -n 's/^ *- run: //p' "$docs/ci.md")"
  grep -q "^ok.*$project/kafkatest" "$tmp/log" || die "the workflow of docs/ci.md skips the test module"
  check_users_unaffected
}

# These tests name their package, so that Go would use its cache.
check_test_fails() { # TEST TEXT
  if go test -run "$1" . > "$tmp/log" 2>&1; then die "$1 passes, instead of printing '$2'"; fi
  grep -qF "$2" "$tmp/log" || die "$1 does not fail with '$2': $(cat "$tmp/log")"
}

check_program_fails() { # FILE EDIT TEST TEXT: after a pass, that sed command must make the test print the text
  quietly go test -run "$3" .
  cp "$1" "$tmp/original"
  sed -i "$2" "$1"
  check_test_fails "$3" "$4"
  cp "$tmp/original" "$1"
}

require_libraries() { # MODULE...: with the workspace's versions, they are not compiled again
  local module
  for module in twmb/franz-go/pkg/kmsg klauspost/compress pierrec/lz4/v4 "$@"; do require_like examples "github.com/$module"; done
}

fill_in() { # GROUP IN OUT [EDIT...]: completes the test that setup has written
  local edit
  sed -i -E "s/(programGroup =) \"\"/\1 \"$1\"/; s/(programIn +=) \"\"/\1 \"$2\"/; s/(programOut +=) \"\"/\1 \"$3\"/" program_test.go
  for edit in 's/programGetsAddress = false/programGetsAddress = true/' "${@:4}"; do sed -i "$edit" program_test.go; done
}

check_package_main() {
  local -x GOFLAGS="$GOFLAGS -skip=/(Trickle|Out|Restart|Zombie|Writes|Faults|Input|NewGroup|Stop|Churn|Join|Idle)"
  local page=$tmp/package-main.md address=127.92.$((RANDOM % 256)).1:29192 # another program may have Kafka's port
  sed "s/localhost:9092/$address/" "$docs/package-main.md" > "$page"
  new_project
  rm -r cmd
  require_libraries twmb/franz-go jackc/pgx/v5
  run "$(commands "$readme" 'git -c ' | grep -v ' test$' | sed 's|URL|file://URL|')"
  [ "$(git -C third_party/fakekafka rev-list --count HEAD)" = 1 ] || die "the submodule is not shallow"
  grep -qF third_party/fakekafka/docs/package-main.md "$tmp/log" || die "the setup command does not name the page"
  sed -i "s/localhost:9092/$address/" third_party/fakekafka/examples/programs/billing/main.go
  follow_page "$page" 'Set up' 'the end of the page'
  follow_page "$readme" 'Test a program' 'Test a function'
  grep -Eq "^$project/cmd/billing/main.go:.* [1-9][0-9]*\$" program.cover || die "the page measures no coverage"
  fill_in billing orders invoices
  check_program_fails ../cmd/billing/main.go 's/, syscall.SIGTERM/, syscall.SIGHUP/' TestProgramRebalance "$(grep '^process "a"' "$page")"
  check_program_fails ../cmd/billing/main.go 's/"due: "/"paid: "/' TestFixedAddress '"ada"="paid: 12.50"'
  echo "the page for package main passes, and fails for a broken program"
}

# check_own_program changes to the test module of a project with a program from clienttests/programs.
check_own_program() { # NAME FOLDER CLIENT FIRST_TEST GROUP IN OUT [EDIT...]
  new_project
  rm -r cmd billing.go
  mkdir -p "$2"
  cp "$tmp/clone/clienttests/programs/$1"/* "$2"
  require_libraries "$3"
  quietly go mod tidy
  follow_setup "$4"
  cd kafkatest || exit
  quietly go test -v -run TestProgram
  [ "$(grep -c '^--- SKIP' "$tmp/log")" = 3 ] || die "the tests of $1 run before they are filled in"
  fill_in "${@:5}"
  quietly go vet .
  quietly go test -v -short -run TestProgram -skip '/(Trickle|Out|Zombie|Writes|Faults)'
  [ "$(grep -c '^--- PASS' "$tmp/log")" = 3 ] || die "the tests of $1 did not run: $(cat "$tmp/log")"
}

check_own_programs() {
  local command='^\t\treturn program.Env.*' input='{"id":%q}' os='s|^\t"os/exec"|"os"; &|'
  check_own_program shipping cmd/shipping twmb/franz-go TestFranzGo shipping orders labels \
    's/KAFKA_BROKER/SHIPPING_BROKERS/' "s/$input/"'{"id":%q,"country":"DE","grams":1}/'
  check_program_fails ../cmd/shipping/carriers.json 's/{/[/' TestProgramRecord 'load carriers'
  sed -i 's/\(programOut *=\) "labels"/\1 ""/; s/Option{}/Option{fakekafka.Topic("labels", 1)}/' program_test.go
  check_test_fails TestProgramRecord 'set programOut or programHasStored'
  sed -i 's/^var programHasStored.*/var programHasStored = func(testing.TB, int) bool { return true }/' program_test.go
  check_program_fails program_test.go 's/return true/return false/' TestProgramRecord 'has not stored it'
  check_own_program alerts . IBM/sarama TestSarama alerts readings alerts "$os" \
    "s/$command/"'return program.Command("-brokers", p.Bootstrap())/' "s/$input/%s 93.5/" 's|}) // add|}).StopSignal(os.Interrupt) //|'
  check_program_fails ../main.go 's/session.MarkMessage(msg, "")//' TestProgramRecord 'its clients have sent no commit'
  check_own_program scoring cmd/scoring segmentio/kafka-go TestKafkaGo scoring signups scores "$os"'; s|"strings"|&; "path/filepath"|' \
    "/$command/d" '/For a file/,/For a variable:/s|//\t||' "s/$input/"'{"user":%q,"email":"a@example.com"}/' \
    's/{"brokers":\[%q\]/&,"group":"scoring","input_topic":"signups","output_topic":"scores"/'
  echo "setup's tests pass for three programs, and fail after a change to a program"
}

check_main_module_route() { # HEADING
  new_project
  echo "package billing; import _ \"$root/fakekafka\"" > billing_test.go
  run "$(route "$1")"
  publish
  check_user_fails import_library "reading file://$tmp/proxy/$root/@v/"
}

check_published() ( # needs the command in GOBIN
  unset GOPRIVATE GIT_CONFIG_COUNT
  check_command_route
  check_test_module_route
  check_setup_with_client kgotest github.com/twmb/franz-go{,/pkg/kgo} TestFranzGo
  check_setup_with_client saramatest github.com/IBM/sarama{,} TestSarama
  check_setup_with_client kafkagotest github.com/segmentio/kafka-go{,} TestKafkaGo
  check_manual_route
  check_package_main
  check_own_programs
  echo "go install and an importer's go mod tidy work after fakekafka run and after a test module"
  check_main_module_route 'Replace lines'
  check_user_fails install_command 'replace directives'
  check_main_module_route 'A git URL'
  echo "both fail after replace lines in the main module, and go mod tidy fails after a git URL"
)
