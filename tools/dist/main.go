// Command dist builds fakekafka's release artifacts: archives, container images and Python wheels.
// It publishes nothing. Run it through the script "build" in this directory.
package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	projectURL = "https://github.com/fakekafka/fakekafka"
	summary    = "A Kafka broker for tests and local development"
	pythonDir  = "clients/python"
)

// target is a platform that gets an archive and a wheel. Linux also gets an image.
type target struct{ OS, Arch string }

// Each target needs a platform tag in clients/python/hatch_build.py.
var targets = []target{{"linux", "amd64"}, {"linux", "arm64"}, {"darwin", "amd64"}, {"darwin", "arm64"}, {"windows", "amd64"}}

func (t target) String() string { return t.OS + "_" + t.Arch }

func (t target) goEnv() []string { return []string{"GOOS=" + t.OS, "GOARCH=" + t.Arch} }

// release is one run of the build.
type release struct {
	root    string // the checkout
	tmp     string
	version string // a semantic version that is also a valid image tag
	commit  string
	time    time.Time // of the commit; every file gets it, so that builds are reproducible
	targets []target
	license []byte
	notices []byte // the licenses of what the fakekafka command links
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("dist: ")
	root := flag.String("root", ".", "the `directory` of the checkout")
	out := flag.String("out", "", "write the artifacts to this `directory` (default: dist in the checkout)")
	name := flag.String("version", "", "the release's `version`, such as 1.2.3 or 1.2.3-rc.1 (default: the commit's tag, or a development version)")
	linux := flag.Bool("linux", false, "build only the Linux artifacts for this machine's architecture")
	flag.Parse()
	if flag.NArg() > 0 {
		log.Fatalf("%q is not a flag; see -help", flag.Arg(0))
	}
	if *linux {
		targets = slices.DeleteFunc(targets, func(t target) bool { return t.OS != "linux" || t.Arch != runtime.GOARCH })
		if len(targets) == 0 {
			log.Fatalf("there are no artifacts for linux/%s", runtime.GOARCH)
		}
	}
	if *out == "" {
		*out = filepath.Join(*root, "dist")
	}
	if err := build(*root, *out, *name); err != nil {
		log.Fatal(err)
	}
}

func build(root, out, versionName string) (err error) {
	r := &release{targets: targets}
	if r.root, err = filepath.Abs(root); err != nil {
		return err
	}
	if err := r.readCheckout(versionName); err != nil {
		return err
	}
	if err := findTools("goreleaser", "python3"); err != nil {
		return fmt.Errorf("%w; see docs/install.md", err)
	}
	aptErr := findTools("apt-get", "dpkg-deb")
	if aptErr != nil {
		log.Printf("skipping the container images, which need Debian: %v", aptErr)
	}
	if r.tmp, err = os.MkdirTemp("", "fakekafka-dist"); err != nil {
		return err
	}
	defer os.RemoveAll(r.tmp)

	if err := r.installBackend(); err != nil {
		return err
	}
	log.Printf("building version %s for %v", r.version, r.targets)
	binaries, artifacts, err := r.runGoReleaser()
	if err != nil {
		return err
	}
	for _, t := range r.targets {
		wheel, err := r.wheel(t, binaries[t.String()])
		if err != nil {
			return fmt.Errorf("wheel for %s: %w", t, err)
		}
		artifacts = append(artifacts, wheel)
		if t.OS != "linux" || aptErr != nil {
			continue
		}
		log.Printf("building the image for %s", t)
		image, err := r.image(t, binaries[t.String()])
		if err != nil {
			return fmt.Errorf("image for %s: %w", t, err)
		}
		artifacts = append(artifacts, image)
	}
	if err := writeArtifacts(out, artifacts); err != nil {
		return err
	}
	for _, a := range artifacts {
		fmt.Printf("%5.1f MB  %s\n", float64(len(a.data))/1e6, filepath.Join(out, a.name))
	}
	return nil
}

func findTools(names ...string) error {
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			return fmt.Errorf("%s is not on PATH", name)
		}
	}
	return nil
}

// readCheckout sets the release's commit, time, version and licenses.
func (r *release) readCheckout(versionName string) error {
	git := func(args ...string) (string, error) {
		out, err := run(r.root, nil, "git", args...)
		return strings.TrimSpace(string(out)), err
	}
	head, headErr := git("show", "--no-patch", "--no-show-signature", "--format=%H %ct")
	changes, statusErr := git("status", "--porcelain")
	if err := errors.Join(headErr, statusErr); err != nil {
		return err
	}
	commit, timestamp, _ := strings.Cut(head, " ")
	seconds, err := strconv.ParseInt(timestamp, 10, 64)
	if err != nil {
		return err
	}
	r.commit, r.time = commit, time.Unix(seconds, 0).UTC()
	if versionName == "" && changes == "" {
		versionName, _ = git("describe", "--tags", "--exact-match", "--match", "v[0-9]*") // fails without a tag
	}
	if versionName == "" {
		r.version = developmentVersion(commit, changes != "")
	} else if r.version, err = parseVersion(versionName); err != nil {
		return err
	}
	if r.license, err = os.ReadFile(filepath.Join(r.root, "LICENSE")); err != nil {
		return err
	}
	r.notices, err = os.ReadFile(filepath.Join(r.root, pythonDir, noticesFile))
	return err
}

// run returns the standard output of a command. Go commands use neither the workspace nor cgo.
func run(dir string, env []string, name string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = slices.Concat(os.Environ(), []string{"GOWORK=off", "CGO_ENABLED=0"}, env)
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", cmd, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}
