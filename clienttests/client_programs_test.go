package clienttests

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

func TestJava(t *testing.T)             { stories(t, javaStory(t), "lz4", "zstd") }
func TestJavaTransactions(t *testing.T) { transactions(t, javaStory(t)) }

func javaStory(t *testing.T, mavenArgs ...string) program {
	dir, path := compiled(t, "Story", mavenArgs...)
	return program{dir: dir, argv: []string{
		"java", "-XX:TieredStopAtLevel=1", "-Xshare:auto", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", path, "Story",
	}}
}

// compiled compiles a class in the folder java. It returns the cached copy of that folder, and the
// class path.
func compiled(t testing.TB, class string, mavenArgs ...string) (dir, path string) {
	t.Helper()
	need(t, "java", "-version")
	need(t, "javac", "-version")
	need(t, "mvn", "-version")
	dir = prepared(t, "java", append([]string{"mvn", "-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=lib"}, mavenArgs...)...)
	lib := filepath.Join(dir, "lib", "*")
	// With --release, the cached classes also run after a change to another JDK.
	built := prepared(t, "java", "javac", "-J-XX:TieredStopAtLevel=1", "--release", "25", "-cp", lib, "-d", "classes", class+".java")
	return dir, strings.Join([]string{filepath.Join(built, "classes"), lib}, string(os.PathListSeparator))
}

func TestPython(t *testing.T) { stories(t, pythonStory(t), "gzip") }
func TestNode(t *testing.T)   { stories(t, nodeStory(t), "gzip") }

func pythonStory(t testing.TB) program {
	python := need(t, "python3", "-m", "pip", "--version")
	dir := prepared(t, "python", python, "-m", "pip", "install", "-q", "--target", "lib", "-r", "requirements.txt")
	return program{dir: dir, argv: []string{python, "story.py"}, env: []string{"PYTHONPATH=" + filepath.Join(dir, "lib")}}
}

func nodeStory(t testing.TB) program {
	node := need(t, "node", "--version")
	dir := prepared(t, "node", need(t, "npm", "--version"), "install", "--silent", "--no-audit", "--no-fund")
	return program{dir: dir, argv: []string{node, "story.js"}, env: []string{"KAFKAJS_NO_PARTITIONER_WARNING=1"}}
}

// need returns the path of a command from another language's toolchain. It skips the test unless
// FAKEKAFKA_ALL_CLIENTS is set, so that a default run does not depend on what is installed.
func need(t testing.TB, name string, args ...string) string {
	t.Helper()
	if !allClients() {
		t.Skipf("needs %s; set FAKEKAFKA_ALL_CLIENTS=1 to run it", name)
	}
	testcache.UseToolchains(t)
	command := strings.Join(append([]string{name}, args...), " ")
	if path, ok := workingCommands.Load(command); ok {
		return path.(string)
	}
	path, err := exec.LookPath(name)
	if err == nil {
		err = exec.Command(path, args...).Run()
	}
	if err != nil {
		t.Fatalf("%s needs %q to run here: %v", t.Name(), command, err)
	}
	workingCommands.Store(command, path)
	return path
}

// workingCommands holds the results of need, because each check starts a JVM or an interpreter.
var workingCommands sync.Map

// prepared copies a program's sources to a folder outside the checkout, runs the command there, and
// returns the folder. Later runs with the same sources and command reuse it.
func prepared(t testing.TB, name string, command ...string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatalf("%s needs a cache folder for the %s packages: %v", t.Name(), name, err)
	}
	src := os.DirFS(name)
	sum := sha256.New()
	fmt.Fprintln(sum, runtime.GOOS, runtime.GOARCH, command)
	require.NoError(t, fs.WalkDir(src, ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(src, path)
		fmt.Fprintln(sum, path, len(data))
		sum.Write(data)
		return err
	}))
	parent := filepath.Join(cache, "fakekafka-clienttests")
	ready := filepath.Join(parent, fmt.Sprintf("%s-%x", name, sum.Sum(nil)[:8]))
	testcache.Stat(ready)
	if _, err := os.Stat(ready); err == nil {
		return ready
	}
	require.NoError(t, os.MkdirAll(parent, 0o755))
	work, err := os.MkdirTemp(parent, name+"-")
	require.NoError(t, err)
	defer os.RemoveAll(work)
	dir := filepath.Join(work, "x")
	require.NoError(t, os.CopyFS(dir, src))

	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s needs packages that %q could not bring: %v\n%s", t.Name(), strings.Join(command, " "), err, out)
	}
	if err := os.Rename(dir, ready); err != nil { // a concurrent run may have created it first
		_, there := os.Stat(ready)
		require.NoError(t, there, "%v", err)
	}
	return ready
}

// A program is a client in another language. Each step runs argv in dir, with the step's arguments
// appended.
type program struct {
	dir  string
	argv []string
	env  []string
}

func (p program) run(ctx context.Context, in []record, args ...string) (stdout []byte, err error) {
	argv := append(p.argv[1:len(p.argv):len(p.argv)], args...)
	cmd := exec.CommandContext(ctx, p.argv[0], argv...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = p.dir, append(os.Environ(), p.env...), 5*time.Second
	var lines, out, errs bytes.Buffer
	if err := writeRecords(&lines, in); err != nil {
		return nil, err
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = &lines, &out, &errs
	if err := cmd.Run(); err != nil {
		if ctx.Err() != nil {
			err = fmt.Errorf("%w (%w)", err, context.Cause(ctx))
		}
		return out.Bytes(), fmt.Errorf("%s: %w\n%s", strings.Join(args, " "), err, errs.Bytes())
	}
	return out.Bytes(), nil
}

func (p program) create(ctx context.Context, addr, topic string, partitions int) error {
	_, err := p.run(ctx, nil, addr, "create", topic, strconv.Itoa(partitions))
	return err
}

func (p program) produce(ctx context.Context, addr, topic, codec string, recs []record) error {
	_, err := p.run(ctx, recs, addr, "produce", topic, codec)
	return err
}

func (p program) transact(ctx context.Context, addr, id, topic, source, group string, rounds []round) error {
	var recs []record
	var spec []string
	for _, r := range rounds {
		recs = append(recs, r.recs...)
		end := "abort"
		if r.commit {
			end = "commit"
		}
		spec = append(spec, fmt.Sprintf("%d:%d:%s", len(r.recs), r.offset, end))
	}
	_, err := p.run(ctx, recs, addr, "transact", topic, id, source, group, strings.Join(spec, ","))
	return err
}

func (p program) consume(ctx context.Context, addr, topic, group string, members, n int) ([]delivery, error) {
	out, err := p.run(ctx, nil, addr, "consume", topic, group, strconv.Itoa(members), strconv.Itoa(n))
	var got []delivery
	for line := range strings.Lines(string(out)) {
		d, lerr := readDelivery(strings.TrimSuffix(line, "\n"))
		if lerr != nil {
			if err == nil {
				err = lerr
			}
			break
		}
		got = append(got, d)
	}
	if err != nil {
		return got, short(got, n, err)
	}
	return got, nil
}
