//go:build cgo

package main

import _ "runtime/cgo" // as package net does
