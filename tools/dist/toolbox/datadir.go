package main

import (
	"cmp"
	"path/filepath"
	"syscall"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

var defaultDataDir, bitnamiDataDir = dockerimage.Confluent.Defaults().LogDir, dockerimage.Bitnami.Defaults().LogDir

// logDirSettings name Kafka's data directories. The last is an old name in Bitnami's image.
var logDirSettings = []string{"log.dirs", "log.dir", "logs.dirs"}

// dataDirOf returns the directory in which Kafka would keep its data, because that is where a Compose
// file mounts its volume.
func dataDirOf(v dockerimage.Variables) string {
	first := func(list string) string { return append(listener.List(list), "")[0] }
	// Released images preferred this variable to KAFKA_LOG_DIRS, so it may name a volume with data.
	if dir := first(v.Get("KAFKA_CFG_LOG_DIRS")); dir != "" && hasCluster(dir) {
		return dir
	}
	dir := first(v.Setting(logDirSettings...))
	isBitnami := v.StartBitnami() || hasCluster(bitnamiDataDir)
	if dir == "" && isBitnami && !isMounted(defaultDataDir) { // other images' files also have stray Bitnami variables
		dir = bitnamiDataDir
	}
	return cmp.Or(dir, defaultDataDir)
}

func hasCluster(dir string) bool { return exists(filepath.Join(dir, "format")) }

// isMounted reports whether a directory is on another file system than the image.
func isMounted(dir string) bool {
	var root, own syscall.Stat_t
	return syscall.Stat("/", &root) == nil && syscall.Stat(dir, &own) == nil && root.Dev != own.Dev
}
