//go:build long || e2e

package cli

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var fixedPorts sync.Map // those that tests have taken

// fixedAddrs returns n free addresses with consecutive ports. They are below the ports that the
// system hands out, so no other test gets one between two runs of a search.
func fixedAddrs(t *testing.T, n int) []string {
	for range 100 {
		var addrs []string
		for port := 20000 + rand.IntN(10000); len(addrs) < n; port++ {
			if _, taken := fixedPorts.LoadOrStore(port, true); taken {
				break
			}
			l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
			if err != nil {
				break
			}
			addrs = append(addrs, l.Addr().String())
			require.NoError(t, l.Close())
		}
		if len(addrs) == n {
			return addrs
		}
	}
	t.Fatal("no port is free")
	return nil
}

func portOf(addr string) string { return addr[strings.LastIndex(addr, ":")+1:] }

func needsLinux(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux shows which process has opened a connection")
	}
}

func TestExploreAtAFixedAddress(t *testing.T) {
	long.Only(t)
	t.Parallel()
	addr := fixedAddrs(t, 1)[0]
	flags := "-out out -listen " + addr + " -replay " + crashAfterCommit
	explores(t, flags, relayCommand("-brokers", addr), 0)
	explores(t, flags, relayCommand("-brokers", addr, "-commit-first", "-job"), 1, "FAILURE: worker crashed", "-listen "+addr)
}

func TestExploreRestartsASecureBrokerAtItsFixedAddress(t *testing.T) {
	t.Parallel()
	addrs := fixedAddrs(t, 2)
	flags := "-out out -brokers 2 -tls -user alice:secret -advertise localhost -port " + portOf(addrs[0]) + " -data-dir " + t.TempDir()
	explores(t, flags+" -replay restart-broker:worker/Produce/out#1", relayCommand("-password", "secret", "-brokers", addrs[1]), 0,
		"note: change-address, add-broker and remove-broker do not apply")
}

func TestExploreWithAComposeFile(t *testing.T) {
	t.Parallel()
	addrs := fixedAddrs(t, 2)
	var services string
	for i, name := range []string{"east", "west"} {
		services += fmt.Sprintf(`
  %s:
    image: apache/kafka:4.1.0
    ports: ["%[2]s:9092"]
    environment:
      KAFKA_LISTENERS: PLAINTEXT://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:%[2]s`, name, portOf(addrs[i]))
	}
	flags := "-out out -compose " + writeFile(t, "compose.yml", "services:"+services) + " -replay " + crashAfterProduce
	explores(t, flags, relayCommand(), 2, "select east or west with -compose-service")
	explores(t, flags+" -compose-service west", relayCommand("-brokers", addrs[1]), 0, "1 schedule passed")
}

func TestExploreWithAFixedRegistry(t *testing.T) {
	long.Only(t)
	t.Parallel()
	addr := fixedAddrs(t, 1)[0]
	flags := "-out out -core -max-failures 1 -faults drop-connection -schema-registry " + addr + " -schema other=" + writeFile(t, "s.avsc", `"string"`)
	worker := []string{"--", "env", "SCHEMA_REGISTRY_URL=http://" + addr, os.Args[0], "worker", "-job", "-registry", "http://" + addr}
	explores(t, flags, worker, 1, "GET /schemas/ids")
}

// The first start leaves a process behind that connects only after the crash. If it could, it would copy
// the input a second time.
func TestExploreCutsOffWhatACrashLeavesBehind(t *testing.T) {
	long.Only(t)
	t.Parallel()
	needsLinux(t)
	addr := fixedAddrs(t, 1)[0]
	const script = `cd {dir}
		if mkdir first; then
			setsid sh -c 'touch left; while test -e "$PWD" -a ! -e second; do sleep 0.02; done; test -e second && timeout 1 "$0" worker -protocol none -brokers "$1"; touch tried' "$0" "$1" > /dev/null 2>&1 &
			until test -e left; do sleep 0.02; done
		else
			touch second; until test -e tried; do sleep 0.02; done
		fi
		exec "$0" worker -brokers "$1"`
	worker := []string{"--", "sh", "-c", script, os.Args[0], addr}
	explores(t, "-out out -promise exactly-once -listen "+addr+" -replay "+crashAfterCommit, worker, 0)
}

// The commands produce to out, so the fault would fire if they counted as the worker.
func TestExploreDoesNotTakeShellCommandsForTheWorker(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for name, brokers := range map[string]string{"variable": "$KAFKA_BOOTSTRAP_SERVERS", "fixed address": "$FIXED"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if brokers == "$FIXED" {
				needsLinux(t)
			}
			addr := fixedAddrs(t, 1)[0]
			job := `"$SELF" worker -protocol none -job -brokers ` + brokers
			flags := []string{"-topic", "out", "-listen", addr, "-setup", job, "-check", job, "-replay", "crash-after:worker/Produce/out#2"}
			cmd := exploreCommand(t, append(flags, "-topic", "in:1"), relayCommand("-brokers", addr))
			cmd.Env = append(cmd.Env, "FIXED="+addr, "SELF="+os.Args[0])
			ends(t, cmd, 3, "nothing was tested")
		})
	}
}

func TestExploreTellsInstancesApartAtAFixedAddress(t *testing.T) {
	long.Only(t)
	t.Parallel()
	needsLinux(t)
	addr := fixedAddrs(t, 1)[0]
	flags := "-topic in:2 -out out -instances 2 -listen " + addr + " -replay crash-before:worker-2/JoinGroup/g#1"
	explores(t, flags, relayCommand("-brokers", addr), 0)
	unmarked := []string{"--", "env", "-i", os.Args[0], "worker", "-brokers", addr}
	explores(t, flags, unmarked, 2, "cannot tell which of several workers")
	explores(t, "-out out -listen "+addr+" -replay "+crashAfterProduce, unmarked, 0)
}

func TestExploreRejectsInvalidAddresses(t *testing.T) {
	t.Parallel()
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer busy.Close()
	addr := fixedAddrs(t, 1)[0]
	for flags, want := range map[string]string{
		"-parallel 2 -listen " + addr:               "runs cannot share a fixed port",
		"-parallel 2 -listener PLAINTEXT://" + addr: "runs cannot share a fixed port",
		"-parallel 2 -schema-registry " + addr:      "runs cannot share a fixed port",
		"-faults add-broker -listen " + addr:        "do not apply to brokers with fixed ports",
		"-advertise localhost":                      "only for a fixed port",
		"-compose-service kafka":                    "needs -compose",
		"-listen " + busy.Addr().String():           "another program has this port",
		"-schema-registry " + busy.Addr().String():  "cannot start the schema registry",
	} {
		explores(t, "-out out "+flags, relayCommand(), 2, want)
	}
}
