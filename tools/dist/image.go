package main

import (
	"archive/tar"
	"bytes"
	"embed"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// imageName starts with localhost, so that no engine looks for it in a public registry.
const imageName = "localhost/fakekafka"

const (
	toolboxPath = "/usr/libexec/fakekafka-toolbox"
	entrypoint  = "/usr/bin/fakekafka-entrypoint"
)

// confluentScripts stand in for the start scripts of Confluent's images.
//
//go:embed confluent
var confluentScripts embed.FS

// image returns a container image as an archive.
func (r *release) image(t target, binary []byte) (artifact, error) {
	base, err := debianFiles(filepath.Join(r.tmp, "debian-"+t.Arch), t.Arch)
	if err != nil {
		return artifact{}, err
	}
	own, err := r.imageFiles(t, binary)
	if err != nil {
		return artifact{}, err
	}
	img := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	img, err = mutate.ConfigFile(img, &v1.ConfigFile{
		OS: t.OS, Architecture: t.Arch, Created: v1.Time{Time: r.time}, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Entrypoint:   []string{entrypoint},
			User:         "1000:1000", // as in the Apache and Confluent images
			Env:          []string{"PATH=/usr/local/bin:/usr/bin:/bin", "HOME=/home/appuser", dockerimage.OwnImageVariable + "=1"},
			WorkingDir:   "/home/appuser",
			ExposedPorts: map[string]struct{}{"9092/tcp": {}},
			Labels: map[string]string{
				"org.opencontainers.image.title":       "fakekafka",
				"org.opencontainers.image.description": summary,
				"org.opencontainers.image.source":      projectURL,
				"org.opencontainers.image.version":     r.version,
				"org.opencontainers.image.revision":    r.commit,
			},
		},
	})
	if err != nil {
		return artifact{}, err
	}
	for _, files := range []tree{base, own} {
		data, err := files.tar(r.time)
		if err != nil {
			return artifact{}, err
		}
		open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(data)), nil }
		layer, err := tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer), tarball.WithCompressedCaching)
		if err != nil {
			return artifact{}, err
		}
		if img, err = mutate.Append(img, mutate.Addendum{Layer: layer, History: v1.History{Created: v1.Time{Time: r.time}}}); err != nil {
			return artifact{}, err
		}
	}
	data, err := r.imageArchive(t, img)
	return artifact{fmt.Sprintf("fakekafka_%s_%s.oci.tar", r.version, t), data}, err
}

// imageFiles builds the toolbox and returns the image's own layer.
func (r *release) imageFiles(t target, binary []byte) (tree, error) {
	module, output := filepath.Join(r.root, "tools", "dist"), filepath.Join(r.tmp, "toolbox-"+t.Arch)
	if _, err := run(module, t.goEnv(), "go", "build", "-trimpath", "-ldflags=-s -w", "-o", output, "./toolbox"); err != nil {
		return nil, err
	}
	toolbox, err := os.ReadFile(output)
	if err != nil {
		return nil, err
	}
	toolboxNotices, err := notices(module, "./toolbox", []target{t})
	if err != nil {
		return nil, err
	}
	files := tree{}
	files.program("/usr/bin/fakekafka", binary)
	files.program(toolboxPath, toolbox)
	files.file("/usr/share/doc/fakekafka/LICENSE", r.license)
	files.file("/usr/share/doc/fakekafka/"+noticesFile, r.notices)
	files.file("/usr/share/doc/fakekafka/TOOLBOX_"+noticesFile, toolboxNotices)

	// The other images' start scripts, which a Compose file names when it runs a command first.
	for _, name := range []string{entrypoint, "/etc/kafka/docker/run", "/opt/bitnami/scripts/kafka/run.sh"} {
		files.link(name, toolboxPath)
	}
	if err := addConfluentScripts(files); err != nil {
		return nil, err
	}
	files.link("/usr/bin/cub", toolboxPath)
	files.link("/usr/bin/zookeeper-server-start", toolboxPath)
	for _, tool := range []string{"kafka-topics", "kafka-broker-api-versions", "kafka-cluster", "kafka-storage"} {
		files.link("/usr/bin/"+tool, toolboxPath)
		for _, dir := range []string{"/usr/bin/", "/opt/kafka/bin/", "/opt/bitnami/kafka/bin/"} {
			files.link(dir+tool+".sh", toolboxPath)
		}
	}

	// Every user can write to these, because Compose files often set "user". A new volume gets the
	// mode of the directory that it covers.
	for _, dir := range []string{
		"/tmp", "/tmp/kafka-logs", "/tmp/kraft-combined-logs", "/home/appuser",
		"/var/lib/kafka", "/var/lib/kafka/data", "/bitnami/kafka", "/bitnami/kafka/data", "/kafka",
	} {
		files.dir(dir, 0o1777)
	}
	for _, dir := range []string{"/dev", "/proc", "/sys", "/usr/sbin"} { // Testcontainers for Go copies a script to the last
		files.dir(dir, 0o755)
	}
	files.file("/etc/passwd", []byte("root:x:0:0:root:/:/bin/bash\nappuser:x:1000:1000::/home/appuser:/bin/bash\n"))
	files.file("/etc/group", []byte("root:x:0:\nappuser:x:1000:\n"))
	files.file("/etc/nsswitch.conf", []byte("passwd: files\ngroup: files\nhosts: files dns\n"))
	return files, nil
}

// addConfluentScripts adds /etc/confluent/docker. Every user can change its files, because
// Testcontainers edits them. "sed -i" replaces a file, so the directory has no sticky bit.
func addConfluentScripts(files tree) error {
	const dir = "/etc/confluent/docker"
	files.dir(dir, 0o777)
	scripts, err := confluentScripts.ReadDir("confluent")
	if err != nil {
		return err
	}
	for _, script := range scripts {
		data, err := confluentScripts.ReadFile("confluent/" + script.Name())
		if err != nil {
			return err
		}
		files.add(dir+"/"+script.Name(), entry{kind: tar.TypeReg, mode: 0o777, data: data})
	}
	return nil
}

// imageArchive returns an OCI image layout as a tar file. It also has the manifest.json that
// "docker load" needs unless Docker stores its images in containerd.
func (r *release) imageArchive(t target, img v1.Image) ([]byte, error) {
	dir, err := layout.Write(filepath.Join(r.tmp, "image-"+t.Arch), empty.Index)
	if err != nil {
		return nil, err
	}
	manifest, err := img.Manifest()
	if err != nil {
		return nil, err
	}
	blob := func(d v1.Descriptor) string { return "blobs/" + d.Digest.Algorithm + "/" + d.Digest.Hex }
	docker := tarball.Descriptor{Config: blob(manifest.Config)}
	for _, layer := range manifest.Layers {
		docker.Layers = append(docker.Layers, blob(layer))
	}
	name := imageName + ":" + r.version
	docker.RepoTags = []string{name}
	annotations := map[string]string{"io.containerd.image.name": name, "org.opencontainers.image.ref.name": name}
	platform := v1.Platform{OS: t.OS, Architecture: t.Arch}
	if err := dir.AppendImage(img, layout.WithAnnotations(annotations), layout.WithPlatform(platform)); err != nil {
		return nil, err
	}
	dockerJSON, err := json.Marshal(tarball.Manifest{docker})
	if err != nil {
		return nil, err
	}
	files, written := tree{}, os.DirFS(string(dir))
	files.file("/manifest.json", dockerJSON)
	err = fs.WalkDir(written, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(written, name)
		files.file("/"+name, data)
		return err
	})
	if err != nil {
		return nil, err
	}
	return files.tar(r.time)
}
