// Package admin serves the APIs that describe and alter topics, configs and the cluster.
package admin
