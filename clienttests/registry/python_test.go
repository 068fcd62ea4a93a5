//go:build long

package registry

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// hasPython reports whether the Python client was requested. The test cache would not see the variable in init.
func hasPython() bool { return os.Getenv("FAKEKAFKA_ALL_CLIENTS") != "" }

// pythonPackages installs the requirements in the user's cache, once, and returns the directory.
var pythonPackages = sync.OnceValues(func() (string, error) {
	const requirements = "python/requirements.txt"
	version, err := exec.Command("python3", "--version").Output()
	if err != nil {
		return "", err
	}
	parent := filepath.Join(must(os.UserCacheDir()), "fakekafka-clienttests")
	sum := sha256.Sum256(append(version, readFile(requirements)...))
	ready := filepath.Join(parent, fmt.Sprintf("serializers-%x", sum[:8]))
	if _, err := os.Stat(ready); err == nil {
		return ready, nil
	}
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return "", err
	}
	work := must(os.MkdirTemp(parent, "serializers-"))
	defer os.RemoveAll(work)
	install := exec.Command("python3", "-m", "pip", "install", "-q", "--no-compile", "--target", work, "-r", requirements)
	if out, err := install.CombinedOutput(); err != nil {
		return "", fmt.Errorf("pip: %w\n%s", err, out)
	}
	_ = os.Rename(work, ready) // another run may have been first
	_, err = os.Stat(ready)
	return ready, err
})

// python is a running python/serializers.py.
type python struct {
	requests  *json.Encoder
	responses *json.Decoder
}

func startPython(t *testing.T) python {
	testcache.Disable(t)
	packages, err := pythonPackages()
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), "python3", "python/serializers.py")
	cmd.Env, cmd.Stderr = append(os.Environ(), "PYTHONPATH="+packages, "PYTHONUTF8=1"), t.Output()
	p := python{json.NewEncoder(must(cmd.StdinPipe())), json.NewDecoder(must(cmd.StdoutPipe()))}
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the context has killed it
	return p
}

// descriptors returns the test's own .proto files as protoc embeds them in Python code: with a
// json_name only where the source sets one.
func descriptors() string {
	set := &descriptorpb.FileDescriptorSet{File: []*descriptorpb.FileDescriptorProto{
		protodesc.ToFileDescriptorProto(orderProto().Imports().Get(0)),
		protodesc.ToFileDescriptorProto(orderProto()),
	}}
	var strip func([]*descriptorpb.DescriptorProto)
	strip = func(messages []*descriptorpb.DescriptorProto) {
		for _, m := range messages {
			for _, f := range m.Field {
				if f.GetJsonName() != strings.ToUpper(f.GetName()) {
					f.JsonName = nil
				}
			}
			strip(m.NestedType)
		}
	}
	for _, file := range set.File {
		strip(file.MessageType)
	}
	return hex.EncodeToString(must(proto.Marshal(set)))
}

func (p python) call(t *testing.T, operation string, j job) error {
	require.NoError(t, p.requests.Encode([]any{operation, struct {
		job
		Descriptors string `json:"descriptors"`
	}{j, descriptors()}}))
	var problem string
	require.NoError(t, p.responses.Decode(&problem))
	if problem != "" {
		return errors.New(problem)
	}
	return nil
}

func (p python) write(t *testing.T, j job) error { return p.call(t, "write", j) }
func (p python) read(t *testing.T, j job)        { require.NoError(t, p.call(t, "read", j), j.Topic) }

func TestPythonAdministration(t *testing.T) {
	if !hasPython() {
		t.Skip("needs python3; set FAKEKAFKA_ALL_CLIENTS=1 to run it")
	}
	t.Parallel()
	registry := schemaregistry.Start(t, fakekafka.Start(t))
	require.NoError(t, startPython(t).call(t, "administer", job{URL: registry.URL()}))
}
