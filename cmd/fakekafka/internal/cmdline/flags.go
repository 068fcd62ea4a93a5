// Package cmdline defines the flags that the subcommands share. [Flags.Clusters] resolves them, and
// the files that they name, to the configuration of each cluster.
//
// Every source of settings fills a clusterspec.Spec, in which each setting keeps its source for
// error messages. For example, KAFKA_CFG_NUM_PARTITIONS=3 takes this path under -env:
//
//  1. dockerimage.Variables.Settings maps the variable to num.partitions, by its vendor's prefixes
//     and aliases.
//  2. settings.Set.AddContainer stores it over the value of -config-file. A later -config replaces
//     it.
//  3. Set.Describe reads the key stores and JAAS files that settings name, and logs the settings
//     without effect. It puts the others into a Spec.
//  4. Flags.Clusters merges the flags over that Spec, validates it and returns a server.Config.
//  5. server.Start calls Spec.Options, which returns fakekafka.Config("num.partitions", "3").
//
// Package dockerimage owns the images' variables and the vendors' defaults, which Compose, our
// image and the Testcontainers packages share. Package listener owns the syntax of listeners, and
// package config lists the harmless settings.
package cmdline

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/load"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
)

// Flags is the parsed command line.
type Flags struct {
	Log     logFlags
	Version bool
	Seed    uint64 // 0 if it is not given
	Given   []Given

	// The flags that need no further check write directly into spec and server.
	spec   clusterspec.Spec
	server server.Config
	load   load.Options

	topics    List
	cluster   clusterFlags
	listeners listenerFlags
	security  securityFlags
	settings  settingFlags
	compose   composeFlags

	set      *flag.FlagSet
	repeated []string // single-valued flags that were given more than once
	stray    string   // see noteStray
}

// Given is one use of a flag on the command line.
type Given struct {
	Name, Value string
	IsBool      bool
}

// Section is a group of flags in the help.
type Section struct {
	title string
	*flag.FlagSet
}

// NewSection returns a section with the flags that the functions define.
func NewSection(title string, registers ...func(*flag.FlagSet)) Section {
	fs := flag.NewFlagSet(title, flag.ContinueOnError)
	for _, register := range registers {
		register(fs)
	}
	return Section{title, fs}
}

// Sections returns the flags that describe a broker. It sets them to their defaults.
func (f *Flags) Sections() []Section {
	return []Section{
		NewSection("Compose file", f.compose.register),
		NewSection("Topics and data", f.registerData),
		NewSection("Addresses", f.listeners.register, f.registerPage),
		NewSection("Schema registry", f.registerRegistry),
		NewSection("Kafka settings", f.settings.register),
		NewSection("Cluster", f.registerCluster),
		NewSection("Security", f.registerSecurity),
		NewSection("Output", f.Log.register, func(fs *flag.FlagSet) {
			fs.BoolVar(&f.Version, "version", false, "print the version and exit")
		}),
	}
}

// Parse adds the flags of the sections to those of earlier calls. It parses args up to the first one
// that is not a flag, and returns the rest.
func (f *Flags) Parse(args []string, sections ...Section) (rest []string, err error) {
	if f.set == nil {
		f.set = flag.NewFlagSet("fakekafka", flag.ContinueOnError)
		f.set.SetOutput(io.Discard)
	}
	for _, s := range sections {
		s.VisitAll(f.add)
	}
	err = console.ParseFlags(f.set, args)
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		err = cmp.Or(f.CheckSecrets(), err)
	}
	f.noteStray(args, f.set.Args())
	return f.set.Args(), err
}

// add defines a flag. It records each use, and notes if a second value replaces the first.
func (f *Flags) add(fl *flag.Flag) {
	_, isList := fl.Value.(*List)
	_, isBool := fl.Value.(interface{ IsBoolFlag() bool })
	define, times := f.set.Func, 0
	if isBool {
		define = f.set.BoolFunc
	}
	define(fl.Name, "", func(value string) error {
		f.Given = append(f.Given, Given{fl.Name, value, isBool})
		if times++; times == 2 && !isList && !isBool {
			f.repeated = append(f.repeated, fl.Name)
		}
		return fl.Value.Set(value)
	})
}

// List is a flag that may be given several times.
type List []string

func (l *List) String() string     { return strings.Join(*l, ",") }
func (l *List) Set(s string) error { *l = append(*l, s); return nil }

// TextFlag defines a flag that rejects an empty value.
func TextFlag(fs *flag.FlagSet, text *string, name, usage string) {
	fs.Func(name, usage, func(s string) error {
		if *text = s; strings.TrimSpace(s) == "" { // probably an unset shell variable
			return errors.New("the value is empty")
		}
		return nil
	})
}

const helpIndent, helpWidth = 28, 80

// PrintSections prints the flags that are not omitted. An entry in usage replaces a description.
func PrintSections(w io.Writer, sections []Section, usage, omitted map[string]string) {
	for _, s := range sections {
		heading := "\n" + s.title + ":\n"
		s.VisitAll(func(f *flag.Flag) {
			if omitted[f.Name] != "" {
				return
			}
			f.Usage = cmp.Or(usage[f.Name], f.Usage)
			fmt.Fprint(w, heading)
			heading = ""
			PrintFlag(w, f)
		})
	}
}

// PrintFlag prints the help of one flag.
func PrintFlag(w io.Writer, f *flag.Flag) {
	arg, usage := flag.UnquoteUsage(f)
	if f.DefValue != "" && f.DefValue != "false" {
		usage += " (default " + f.DefValue + ")"
	}
	line := fmt.Sprintf("%-*s", helpIndent, "  -"+f.Name+" "+strings.ToUpper(arg))
	for i, word := range strings.Fields(usage) {
		if len(line) > helpIndent && (i == 0 || len(line)+1+len(word) > helpWidth) {
			fmt.Fprintln(w, line)
			line = strings.Repeat(" ", helpIndent)
		}
		line += " " + word
	}
	fmt.Fprintln(w, line)
}
