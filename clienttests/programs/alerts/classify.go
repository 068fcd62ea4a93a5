package main

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

const maxCelsius = 80

// classify returns the alert for a reading, or says why the reading is invalid.
func classify(reading string) (string, error) {
	fields := strings.Fields(reading)
	if len(fields) != 2 {
		return "", errors.New(`want "<sensor> <celsius>"`)
	}
	celsius, err := strconv.ParseFloat(fields[1], 64)
	if err != nil || math.IsNaN(celsius) || math.IsInf(celsius, 0) {
		return "", fmt.Errorf("invalid temperature %q", fields[1])
	}
	level := "OK"
	if celsius > maxCelsius {
		level = "HIGH"
	}
	return fmt.Sprintf("%s %s %g", level, fields[0], celsius), nil
}
