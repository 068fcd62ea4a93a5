//go:build faketime && linux && !nonlinux && !race

package watchdog

const hasRaceDetector = false
