// Package options has functions whose closures an importer compiles, and one whose closure it does not.
package options

type Option func(*int)

func Direct(n int) Option { return func(p *int) { *p = n } }

func Indirect() Option { return helper(1) }

func helper(n int) Option { return func(p *int) { *p += n } }

//go:noinline
func NotInlined(n int) Option { return func(p *int) { *p -= n } }
