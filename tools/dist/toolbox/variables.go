package main

import (
	"cmp"
	"regexp"
	"strings"
	"syscall"
)

const defaultDataDir = "/var/lib/kafka/data"

var bitnamiVariable = regexp.MustCompile(`^(KAFKA_CFG_|BITNAMI_|ALLOW_PLAINTEXT_LISTENER$|KAFKA_ENABLE_KRAFT$)`)

// logDirSettings name Kafka's data directories. The last is Bitnami's alias.
var logDirSettings = []string{"LOG_DIRS", "LOG_DIR", "LOGS_DIRS"}

// variables holds the container's environment by name.
type variables map[string]string

func readVariables(environ []string) variables {
	v := variables{}
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		v[name] = strings.TrimSpace(value)
	}
	return v
}

// setting returns the value of the first of Kafka's settings that has one.
func (v variables) setting(names ...string) (value string) {
	for _, name := range names {
		value = cmp.Or(value, v["KAFKA_CFG_"+name], v["KAFKA_"+name])
	}
	return value
}

func (v variables) isBitnami() bool {
	for name := range v {
		if bitnamiVariable.MatchString(name) {
			return true
		}
	}
	return false
}

// dataDir returns the directory in which Kafka would keep its data, because that is where a Compose
// file mounts its volume.
func (v variables) dataDir() string {
	dir, _, _ := strings.Cut(v.setting(logDirSettings...), ",")
	if dir == "" && v.isBitnami() && !isMounted(defaultDataDir) { // other images' files also have stray Bitnami variables
		dir = "/bitnami/kafka/data"
	}
	return cmp.Or(strings.TrimSpace(dir), defaultDataDir)
}

// isMounted reports whether a directory is on another file system than the image.
func isMounted(dir string) bool {
	var root, own syscall.Stat_t
	return syscall.Stat("/", &root) == nil && syscall.Stat(dir, &own) == nil && root.Dev != own.Dev
}
