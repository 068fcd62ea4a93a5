// Package cputime measures the CPU time that this process and its children have used.
package cputime
