//go:build go1.21

// Setup creates the test module kafkatest, with a first test that passes. Run it beside go.mod:
//
//	go run third_party/fakekafka/tools/setup/main.go
//
// It changes nothing outside kafkatest, and overwrites no file. If kafkatest/go.mod exists, it
// updates the replace lines there. docs/install.md has the details.
package main

// The go command builds this file in the user's module, with the toolchain that this module
// selects. The command must therefore be one file that uses only the standard library of Go 1.21,
// the first release that can download a newer toolchain. The build constraint makes the compiler
// and go vet check that version.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/build"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

const (
	rootModule = "github.com/fakekafka/fakekafka"
	testFolder = "kafkatest"
	mainRecipe = "docs/package-main.md"

	// copiedMark ends each replace line that comes from the user's files. A later run removes such
	// a line if its original is gone, and keeps the lines that the user has added.
	copiedMark = "// copied by setup"
)

// versionsFile is the format of kafkatest/versions.go.
const versionsFile = `//go:build keepversions

// This import keeps your module in go.mod, so that go mod tidy selects your versions of its
// dependencies. Any of your packages will do. The build tag keeps it out of the tests.

package kafkatest

import _ %q
`

// A client is a Kafka library that has a first test.
type client struct {
	name     string
	module   string
	adapter  string   // a folder of the checkout, or "" if the client has no adapter
	test     string   // a file of the checkout
	edits    []string // pairs of old and new text, which fit that file to the user's module
	needsCgo bool
	minMinor int // the test needs at least v1.N of the module; 0 if any version will do
}

// clients is in the order of preference.
var clients = []client{
	{name: "franz-go", module: "github.com/twmb/franz-go", adapter: "clients/kgotest", test: "examples/kafkatest/franzgo_test.go"},
	{name: "sarama", module: "github.com/IBM/sarama", adapter: "clients/saramatest", test: "examples/kafkatest/sarama_test.go"},
	{name: "kafka-go", module: "github.com/segmentio/kafka-go", adapter: "clients/kafkagotest", test: "examples/kafkatest/kafkago_test.go"},
	{
		name: "Shopify/sarama", module: "github.com/Shopify/sarama", test: "clienttests/kafkatest/shopify_test.go",
		edits:    []string{"//go:build long\n\n", ""},
		minMinor: 19, // it added consumer groups
	},
	confluentAt(confluentV2),
	confluentAt("github.com/confluentinc/confluent-kafka-go"),
	confluentAt("gopkg.in/confluentinc/confluent-kafka-go.v1"),
}

const confluentV2 = "github.com/confluentinc/confluent-kafka-go/v2"

// confluentAt returns confluent-kafka-go under one of its module paths.
func confluentAt(module string) client {
	c := client{name: "confluent-kafka-go", module: module, test: "clienttests/kafkatest/confluent_test.go", needsCgo: true}
	// With the constraint "cgo", go test would omit the user's test silently if cgo is disabled.
	c.edits = []string{"//go:build long && cgo && ", "//go:build "}
	if module != confluentV2 {
		c.minMinor = 4 // it began to include librdkafka
		c.edits = append(c.edits, confluentV2, module, "\tk := fakekafka.Start(t, ",
			"\t// Kafka 4 removed request versions that confluent-kafka-go needs up to v1.7.\n"+
				"\tk := fakekafka.Start(t, fakekafka.Version(\"3.9\"),\n\t\t")
	}
	return c
}

// supports reports whether the first test compiles with a version of the client.
func (c client) supports(version string) bool {
	var major, minor int
	_, _ = fmt.Sscanf(version, "v%d.%d", &major, &minor) // the go command has validated it
	return c.minMinor == 0 || (major == 1 && minor >= c.minMinor)
}

// firstTest returns the client's test as the user gets it.
func (c client) firstTest(checkout string) (file, error) {
	text, err := os.ReadFile(filepath.Join(checkout, c.test))
	return file{path.Base(c.test), strings.NewReplacer(c.edits...).Replace(string(text))}, err
}

var (
	moduleLine   = regexp.MustCompile(`(?m)^module (\S+)`)
	goLine       = regexp.MustCompile(`(?m)^go \S+`)
	goRelease    = regexp.MustCompile(`(?m)^\s*go\s+1\.(\d+)`)
	majorVersion = regexp.MustCompile(`^(?:gopkg\.in/.*\.|.*/)(v[1-9]\d*)(?:-unstable)?$`)
	importable   = regexp.MustCompile(`^[A-Za-z0-9][\w.+~-]*$`)
	needsQuotes  = regexp.MustCompile(`[\s"'\x60()[\]{},]|/[/*]`)
	vendorFlag   = regexp.MustCompile(`-mod=vendor\b`)
	lineComment  = regexp.MustCompile(`//.*`)

	// godebugLines matches a directive or a block, without comments. One group has its settings.
	godebugLines = regexp.MustCompile(`(?m)^\s*godebug(?:\s*\(([^)]*)\)|[ \t]+(\S+))`)

	// replaceLine matches a directive or an entry of a block. Its groups are the text before the
	// module, the left side, and the comment.
	replaceLine = regexp.MustCompile(`^(\s*(?:replace\s+)?)([^/\s].*?)\s*=>\s*(?:"(?:\\.|[^"\\])*")?.*?(\s*//.*)?$`)
)

func main() {
	if len(os.Args) > 1 {
		fmt.Fprintln(os.Stderr, "setup creates the test module kafkatest. It takes no arguments; run it beside your go.mod.")
		os.Exit(2)
	}
	if err := runHere(); err != nil {
		fmt.Fprintln(os.Stderr, "setup:", err)
		os.Exit(1)
	}
}

func runHere() error {
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	_, source, _, _ := runtime.Caller(0)
	checkout, err := findCheckout(source, dir)
	if err != nil {
		return err
	}
	return run(dir, checkout, os.Stdout)
}

// findCheckout returns the checkout that contains source, which is the compiler's name for this file.
func findCheckout(source, dir string) (string, error) {
	if filepath.IsAbs(source) {
		checkout := filepath.Join(source, "..", "..", "..")
		if !isCheckout(checkout) {
			return "", fmt.Errorf("%s is not in a checkout of fakekafka; run the file in the submodule", source)
		}
		return checkout, nil
	}
	// With -trimpath in GOFLAGS, the name has no folder. Try the documented place.
	for {
		checkout := filepath.Join(dir, "third_party", "fakekafka")
		if isCheckout(checkout) {
			return checkout, nil
		}
		if dir == filepath.Dir(dir) {
			return "", errors.New(`-trimpath hides the folder of fakekafka; start the command with "go run -trimpath=false"`)
		}
		dir = filepath.Dir(dir)
	}
}

func isCheckout(dir string) bool {
	text, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	match := moduleLine.FindSubmatch(text)
	return match != nil && string(match[1]) == rootModule
}

// publicModules returns the folders of the modules that users can import.
func publicModules(checkout string) []string {
	folders := []string{".", "realkafka"}
	files, _ := fs.Glob(os.DirFS(checkout), "clients/*/go.mod") // only a bad pattern is an error
	for _, file := range files {
		folders = append(folders, path.Dir(file))
	}
	return folders
}

// run creates or updates the test module of the module in dir.
func run(dir, checkout string, out io.Writer) error {
	p, err := loadProject(dir, checkout)
	if err != nil {
		return err
	}
	needsTidy := false
	if exists(filepath.Join(p.testDir, "go.mod")) {
		needsTidy, err = p.update(out)
	} else {
		err = p.create(out)
	}
	if err != nil {
		return err
	}

	p.reportIgnored(out)
	p.printNextSteps(out, needsTidy)
	return nil
}

// reportIgnored warns about the written files that git would omit from a commit.
func (p *project) reportIgnored(out io.Writer) {
	if len(p.written) == 0 {
		return
	}
	cmd := exec.Command("git", "check-ignore", "--")
	cmd.Dir = p.module.dir
	for _, f := range p.written {
		cmd.Args = append(cmd.Args, path.Join(testFolder, f.name))
	}
	// The command fails if no file is ignored, and also without git or a repository.
	if ignored, err := cmd.Output(); err == nil {
		printList(out, "Warning: git ignores files of the test module, so a clone would lack them. To commit them, run:",
			[]string{"git add -f " + strings.Join(strings.Fields(string(ignored)), " ")})
	}
}

func (p *project) printNextSteps(out io.Writer, needsTidy bool) {
	if p.needsWorkFile && filepath.IsAbs(os.Getenv("GOWORK")) {
		fmt.Fprintln(out, "Unset GOWORK for the tests, because it overrides kafkatest/go.work.")
	}
	fmt.Fprint(out, "Next, run:\n\n")
	if needsTidy {
		fmt.Fprintln(out, "\tgo -C kafkatest mod tidy")
	}
	test := "go -C kafkatest test"
	if vendorFlag.MatchString(p.goFlags) {
		// The test module is not vendored, because it would then test an old copy of the user's code.
		test += " -mod=readonly"
	}
	fmt.Fprintln(out, "\t"+test)

	recipe := strings.TrimPrefix(p.relative(filepath.Join(p.checkout, mainRecipe)), "../")
	fmt.Fprintf(out, "\nTo test a consumer in package main, see %s.\n", recipe)
	fmt.Fprintln(out, `"go test ./..." in your module skips kafkatest, so give it its own step in CI.`)
}

// A modFile is a go.mod or a go.work, as the flag -json of their edit commands prints it.
type modFile struct {
	Module  struct{ Path string }
	Require []requirement
	Exclude []version
	Replace []replacement
	Use     []struct{ DiskPath string }

	dir     string
	release int      // N in the line "go 1.N"
	godebug []string // the settings, as KEY=VALUE
}

type version struct{ Path, Version string }

func (v version) String() string { return strings.TrimSpace(quote(v.Path) + " " + v.Version) }

type requirement struct {
	Path, Version string
	Indirect      bool
}

// A replacement is a replace line. If New has no version, it is a folder.
type replacement struct {
	Old, New version

	copied bool // from the user's files
}

// readModFile parses a file with "go mod edit" or "go work edit", as kind says.
func readModFile(kind, file string) (modFile, error) {
	f := modFile{dir: filepath.Dir(file)}
	text, err := goCommand(f.dir, kind, "edit", "-json", file)
	if err != nil {
		return f, err
	}
	source, err := os.ReadFile(file) // the JSON lacks the godebug lines
	if err != nil {
		return f, err
	}
	f.release, f.godebug = releaseOf(string(source)), godebugSettings(string(source))
	return f, json.Unmarshal(text, &f)
}

// releaseOf returns N for a go.mod with the line "go 1.N".
func releaseOf(goMod string) int {
	match := goRelease.FindStringSubmatch(goMod)
	if match == nil {
		return 16 // as the go command assumes
	}
	n, _ := strconv.Atoi(match[1]) // it has only digits
	return n
}

// godebugSettings returns the settings in the godebug lines of a go.mod or a go.work.
func godebugSettings(text string) []string {
	var settings []string
	for _, match := range godebugLines.FindAllStringSubmatch(lineComment.ReplaceAllString(text, ""), -1) {
		settings = append(settings, strings.Fields(match[1]+match[2])...)
	}
	return settings
}

// resolve returns the absolute form of a folder that the file names.
func (f modFile) resolve(folder string) string {
	if filepath.IsAbs(folder) {
		return folder
	}
	return filepath.Join(f.dir, folder)
}

// A project is the user's module and its surroundings.
type project struct {
	module   modFile
	checkout string
	testDir  string
	goFlags  string
	hasCgo   bool

	written         []file   // by this run
	rejectedGodebug []string // the user's lines that the test module cannot have
	keptGodebug     []string // the lines that override the user's

	workspace     modFile   // empty unless it uses the module
	siblings      []modFile // the other modules of that workspace
	needsWorkFile bool      // a workspace would reject the test module
}

func loadProject(dir, checkout string) (*project, error) {
	goMod := filepath.Join(dir, "go.mod")
	if !exists(goMod) {
		return nil, fmt.Errorf(`%s has no go.mod; run this command beside your go.mod, or first run "go mod init example.com/NAME"`, dir)
	}
	module, err := readModFile("mod", goMod)
	if err != nil {
		return nil, err
	}
	name := module.Module.Path
	isTestModule := path.Base(name) == testFolder && exists(filepath.Join(dir, "..", "go.mod"))
	switch {
	case name == "":
		return nil, fmt.Errorf("%s has no module line", goMod)
	case strings.HasPrefix(name+"/", rootModule+"/"):
		return nil, fmt.Errorf("%s is fakekafka's own module; run this command beside your go.mod", dir)
	case isTestModule:
		return nil, fmt.Errorf("%s is the test module; run this command in its parent folder", dir)
	}

	// This command must see the user's GOWORK, which goCommand turns off.
	cmd := exec.Command("go", "env", "-json", "GOWORK", "GOFLAGS", "CGO_ENABLED")
	cmd.Dir = dir
	text, err := output(cmd)
	if err != nil {
		return nil, err
	}
	var env struct {
		GOWORK, GOFLAGS string
		Cgo             string `json:"CGO_ENABLED"`
	}
	if err := json.Unmarshal(text, &env); err != nil {
		return nil, err
	}
	p := &project{
		module: module, checkout: checkout, testDir: filepath.Join(dir, testFolder),
		goFlags: env.GOFLAGS, hasCgo: env.Cgo == "1",
	}
	if env.GOWORK == "" || env.GOWORK == "off" {
		return p, nil
	}
	return p, p.loadWorkspace(env.GOWORK)
}

func (p *project) loadWorkspace(file string) error {
	workspace, err := readModFile("work", file)
	if err != nil {
		return err
	}
	p.needsWorkFile = true
	usesModule := false
	var others []string
	for _, use := range workspace.Use {
		dir := workspace.resolve(use.DiskPath)
		switch {
		case sameFile(dir, p.module.dir):
			usesModule = true
		case sameFile(dir, p.testDir):
			p.needsWorkFile = false
		default:
			others = append(others, dir)
		}
	}
	if !usesModule {
		return nil
	}
	p.workspace = workspace
	for _, dir := range others {
		sibling, err := readModFile("mod", filepath.Join(dir, "go.mod"))
		if err != nil {
			return err
		}
		p.siblings = append(p.siblings, sibling)
	}
	return nil
}

// replacements returns the replace lines of the test module. The function format converts an
// absolute folder to the form in which it is written.
func (p *project) replacements(format func(string) string) []replacement {
	var lines []replacement
	// Lines are added in the order of precedence. A line without a version covers all versions.
	add := func(earlier []replacement, r replacement) {
		covers := func(e replacement) bool { return e.Old == r.Old || e.Old == version{Path: r.Old.Path} }
		if !slices.ContainsFunc(earlier, covers) {
			lines = append(lines, r)
		}
	}
	addFolder := func(module, dir string, copied bool) {
		add(lines, replacement{version{Path: module}, version{Path: format(dir)}, copied})
	}
	addFolder(p.module.Module.Path, p.module.dir, false)
	for _, folder := range publicModules(p.checkout) {
		addFolder(path.Join(rootModule, folder), filepath.Join(p.checkout, folder), false)
	}
	// go mod tidy ignores workspaces, so the workspace's other modules need lines too.
	for _, sibling := range p.siblings {
		addFolder(sibling.Module.Path, sibling.dir, true)
	}
	for _, file := range append([]modFile{p.workspace, p.module}, p.siblings...) {
		earlier := lines // one file can have lines with and without a version for the same module
		for _, r := range file.Replace {
			isRelativeFolder := r.New.Version == "" && !filepath.IsAbs(r.New.Path)
			if isRelativeFolder {
				r.New.Path = format(file.resolve(r.New.Path))
			}
			r.copied = true
			add(earlier, r)
		}
	}
	return lines
}

// relative returns the path from the test module to dir, with slashes so that it works on every system.
func (p *project) relative(dir string) string {
	// "go -C kafkatest" starts from the real folder of the module, so a path that leaves the module
	// may not go back through a symbolic link.
	from := p.module.dir
	rel, err := filepath.Rel(from, dir)
	realFrom, fromErr := filepath.EvalSymlinks(from)
	realDir, dirErr := filepath.EvalSymlinks(dir)
	bothExist := fromErr == nil && dirErr == nil
	if bothExist && !sameFile(filepath.Join(realFrom, rel), dir) {
		rel, err = filepath.Rel(realFrom, realDir)
	}
	switch {
	case err != nil:
		return dir // on another volume of Windows
	case rel == ".":
		return "../"
	}
	return "../" + filepath.ToSlash(rel)
}

// addOmittedRequirements adds the indirect requirements that a go.mod omits before Go 1.17.
func (p *project) addOmittedRequirements() error {
	if p.module.release >= 17 || len(p.module.Require) == 0 {
		return nil
	}
	text, err := goCommand(p.module.dir, "list", "-m", "-mod=readonly", "-modfile=", "-f", "{{.Path}} {{.Version}}", "all")
	if err != nil {
		return err
	}
	// Many modules of that list provide no package. go.sum has only the hash of their go.mod. The
	// file is missing if all modules are replaced by folders.
	sums, _ := os.ReadFile(filepath.Join(p.module.dir, "go.sum"))
	hashed := map[string]bool{}
	for _, line := range strings.Split(string(sums), "\n") {
		moduleAndVersion, _, _ := strings.Cut(line, " h1:")
		hashed[moduleAndVersion] = true
	}
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		module, v, _ := strings.Cut(line, " ")
		isListed := slices.ContainsFunc(p.module.Require, func(r requirement) bool { return r.Path == module })
		if hashed[line] && !isListed {
			p.module.Require = append(p.module.Require, requirement{module, v, true})
		}
	}
	return nil
}

// client returns the client that the user's module requires. It prefers a direct requirement. It
// skips a client whose first test would not compile, and returns the reasons.
func (p *project) client() (chosen client, skipped []string) {
	for _, indirect := range []bool{false, true} {
		for _, c := range clients {
			i := slices.IndexFunc(p.module.Require, func(r requirement) bool { return r.Path == c.module && r.Indirect == indirect })
			if i < 0 {
				continue
			}
			switch v := p.module.Require[i].Version; {
			case !c.supports(v):
				skipped = append(skipped, fmt.Sprintf("%s %s, because that test needs v1.%d or later.", c.module, v, c.minMinor))
			case c.needsCgo && !p.hasCgo:
				skipped = append(skipped, fmt.Sprintf("%s %s, which needs cgo. To get one, install a C compiler, "+
					"set CGO_ENABLED=1, delete kafkatest, and run this command again.", c.module, v))
			default:
				return c, skipped
			}
		}
	}
	return clients[0], skipped
}

// A file is a file of the test module.
type file struct{ name, text string }

// create writes a new test module.
func (p *project) create(out io.Writer) error {
	omittedErr := p.addOmittedRequirements() // the test module can work without them
	c, skipped := p.client()
	test, err := c.firstTest(p.checkout)
	if err != nil {
		return err
	}
	files := []file{test}
	folder := smallestPackage(p.module.dir)
	if folder != "" {
		files = append(files, file{"versions.go", fmt.Sprintf(versionsFile, path.Join(p.module.Module.Path, folder))})
	}
	if err := p.checkFolder(files); err != nil {
		return err
	}

	// The module is resolved in a temporary folder, so that a failed download leaves nothing behind.
	draft, err := os.MkdirTemp("", "kafkatest-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(draft)
	goMod, goSum, err := p.tidy(draft, c, files)
	if err != nil {
		return fmt.Errorf("%w\nNothing was written. Correct the cause, and run this command again", err)
	}
	raised, err := p.raisedVersions(draft, folder != "")
	if err != nil {
		return err
	}

	goMod, _ = editReplaceLines(goMod, p.replacements(p.relative))
	p.keepNeededGodebug()
	if err := p.dropRejectedGodebug(goMod); err != nil {
		return err
	}
	goMod = withGodebug(goMod, p.module.godebug)
	files = append(files, p.workFile(goMod)...)
	// go.mod is last, because it marks the module as complete for the next run.
	if err := p.write(append(files, file{"go.sum", goSum}, file{"go.mod", goMod})); err != nil {
		return err
	}

	fmt.Fprintf(out, "Created kafkatest with a first test for %s.\n", c.name)
	for _, reason := range skipped {
		fmt.Fprintln(out, "Warning: it has no test for", reason)
	}
	printList(out, "It uses newer versions than your go.mod, which is unchanged:", raised)
	if omittedErr != nil {
		fmt.Fprintf(out, "Setup cannot check the versions of the modules that your go.mod omits: %v\n", omittedErr)
	}
	p.reportGodebug(out, releaseOf(goMod))
	return nil
}

// write creates files in the test module.
func (p *project) write(files []file) error {
	p.written = append(p.written, files...)
	return writeNew(p.testDir, files)
}

// godebugSource returns the file from which Go takes the GODEBUG defaults of the user's module.
func (p *project) godebugSource() modFile {
	if p.workspace.dir != "" {
		return p.workspace
	}
	return p.module
}

// keepNeededGodebug overrides the user's settings if they select the ServeMux of Go 1.21. The routes of
// the HTTP API and the schema registry have methods and wildcards, which it lacks.
func (p *project) keepNeededGodebug() {
	const needed = "httpmuxgo121=0"
	hasKey := func(s string) bool { return strings.HasPrefix(s, "httpmuxgo121=") }
	isOlderDefault := func(s string) bool {
		v, isDefault := strings.CutPrefix(s, "default=go")
		return isDefault && releaseOf("go "+v) < 22
	}
	for _, f := range []*modFile{&p.module, &p.workspace} {
		differs := slices.ContainsFunc(f.godebug, hasKey) || slices.ContainsFunc(f.godebug, isOlderDefault)
		if differs && !slices.Contains(f.godebug, needed) {
			f.godebug = append(slices.DeleteFunc(f.godebug, hasKey), needed)
			p.keptGodebug = []string{"godebug " + needed}
		}
	}
}

// dropRejectedGodebug moves the settings that the toolchain of the test module rejects to
// rejectedGodebug. The user's module may have an older toolchain, whose settings Go has removed since.
func (p *project) dropRejectedGodebug(goMod string) error {
	probe, err := os.MkdirTemp("", "kafkatest-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(probe)
	for _, f := range []*modFile{&p.module, &p.workspace} {
		var accepted []string
		for _, setting := range f.godebug {
			text := withGodebug("module probe\n"+goLine.FindString(goMod)+"\n", []string{setting})
			if err := os.WriteFile(filepath.Join(probe, "go.mod"), []byte(text), 0o666); err != nil {
				return err
			}
			if _, err := goCommand(probe, "list", "-m", "-mod=mod", "-modfile="); err != nil {
				p.rejectedGodebug = append(p.rejectedGodebug, "godebug "+setting)
			} else {
				accepted = append(accepted, setting)
			}
		}
		f.godebug = accepted
	}
	return nil
}

// withGodebug returns a go.mod or a go.work with a godebug line for each setting after its go line.
func withGodebug(text string, settings []string) string {
	return goLine.ReplaceAllStringFunc(text, func(lines string) string {
		for _, setting := range settings {
			lines += "\n\ngodebug " + setting
		}
		return lines
	})
}

// reportGodebug prints how the GODEBUG defaults of a new test module differ from the user's.
func (p *project) reportGodebug(out io.Writer, release int) {
	printList(out, "Its Go release rejects these lines, so it omits them:", p.rejectedGodebug)
	printList(out, "It overrides your settings with these lines, because fakekafka needs them:", p.keptGodebug)
	source := p.godebugSource()
	selectsDefaults := slices.ContainsFunc(source.godebug, func(s string) bool { return strings.HasPrefix(s, "default=") })
	if source.release < release && !selectsDefaults {
		fmt.Fprintf(out, "It has the GODEBUG defaults of Go 1.%d, and not those of your go line.\n", release)
	}
}

// reportMissingGodebug prints the user's settings that a file of an existing test module lacks.
// Adding them could fail tests that pass, and the user may have removed them for that reason.
func (p *project) reportMissingGodebug(out io.Writer, name string, settings []string) {
	text, err := os.ReadFile(filepath.Join(p.testDir, name))
	if err != nil {
		return // only a workspace needs go.work
	}
	present := godebugSettings(string(text))
	var missing []string
	for _, setting := range settings {
		if !slices.Contains(present, setting) {
			missing = append(missing, "godebug "+setting)
		}
	}
	printList(out, path.Join(testFolder, name)+" lacks these lines, which a new test module would have:", missing)
}

// checkFolder fails if the test module would take Go files away from the user's module. It accepts
// the names of ours, which an interrupted run may have left. writeNew compares their contents.
func (p *project) checkFolder(ours []file) error {
	info, err := os.Stat(p.testDir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case !info.IsDir():
		return fmt.Errorf("%s is not a folder; rename it, and run this command again", p.testDir)
	}
	return fs.WalkDir(os.DirFS(p.testDir), ".", func(name string, _ fs.DirEntry, err error) error {
		isOurs := slices.ContainsFunc(ours, func(f file) bool { return f.name == name })
		if path.Ext(name) == ".go" && !isOurs {
			return fmt.Errorf("%s already has %s, which belongs to your module; rename the folder, and run this command again", p.testDir, name)
		}
		return err
	})
}

// tidy writes the test module to draft, and returns its go.mod and go.sum after go mod tidy.
func (p *project) tidy(draft string, c client, sources []file) (goMod, goSum string, err error) {
	ours, err := os.ReadFile(filepath.Join(p.checkout, "go.mod"))
	if err != nil {
		return "", "", err
	}
	name, major := p.module.Module.Path, "v0"
	if match := majorVersion.FindStringSubmatch(name); match != nil {
		major = match[1]
	}
	// The draft has another module path. Go would find the real path in the user's module too, if an
	// interrupted run has left Go files without a go.mod.
	const draftSuffix = "-draft"
	testModule := name + "/" + testFolder
	goMod = fmt.Sprintf("module %s\n\n%s\n\n", testModule+draftSuffix, goLine.Find(ours))
	// With these requirements, the client has the user's version or the adapter's minimum. Without
	// them, go mod tidy would select the newest version.
	goMod += fmt.Sprintf("require (\n%s %s.0.0\n%s v0.0.0\n)\n", name, major, path.Join(rootModule, c.adapter))
	for _, v := range p.module.Exclude {
		goMod += fmt.Sprintf("\nexclude %s\n", v)
	}
	goMod, _ = editReplaceLines(goMod, p.replacements(filepath.Clean))
	if err := writeNew(draft, append([]file{{"go.mod", goMod}}, sources...)); err != nil {
		return "", "", err
	}
	if _, err := goCommand(draft, "mod", "tidy", "-modfile="); err != nil { // overrides GOFLAGS
		return "", "", err
	}
	mod, modErr := os.ReadFile(filepath.Join(draft, "go.mod"))
	sum, sumErr := os.ReadFile(filepath.Join(draft, "go.sum"))
	goMod = strings.Replace(string(mod), testModule+draftSuffix, testModule, 1)
	return goMod, string(sum), errors.Join(modErr, sumErr)
}

// raisedVersions describes each requirement of the user's module that has a higher version in draft.
func (p *project) raisedVersions(draft string, importsUserModule bool) ([]string, error) {
	tidied, err := readModFile("mod", filepath.Join(draft, "go.mod"))
	if err != nil {
		return nil, err
	}
	selected := map[string]string{}
	for _, r := range tidied.Require {
		selected[r.Path] = r.Version
	}
	// A module that no test imports yet has the user's version as its minimum only while the user's
	// module is required. Otherwise a different version could be a lower one.
	if importsUserModule && len(p.module.Require) > 0 {
		args := []string{"list", "-m", "-e", "-mod=readonly", "-modfile=", "-f", "{{.Path}} {{.Version}}"}
		for _, r := range p.module.Require {
			args = append(args, r.Path)
		}
		text, err := goCommand(draft, args...)
		if err != nil {
			return nil, err
		}
		for _, line := range strings.Split(string(text), "\n") {
			module, v, _ := strings.Cut(line, " ")
			selected[module] = v
		}
	}
	var raised []string
	for _, r := range p.module.Require {
		if v := selected[r.Path]; v != "" && v != r.Version {
			raised = append(raised, fmt.Sprintf("%s %s => %s", r.Path, r.Version, v))
		}
	}
	return raised, nil
}

// workFile returns the test module's go.work, if it needs one. Adding the test module to the user's
// workspace instead would raise the versions of all its modules.
func (p *project) workFile(goMod string) []file {
	if !p.needsWorkFile || exists(filepath.Join(p.testDir, "go.work")) {
		return nil
	}
	return []file{{"go.work", withGodebug(goLine.FindString(goMod)+"\n\nuse .\n", p.godebugSource().godebug)}}
}

// update rewrites the replace lines of an existing test module, and reports whether any has changed.
func (p *project) update(out io.Writer) (bool, error) {
	name := filepath.Join(p.testDir, "go.mod")
	if _, err := readModFile("mod", name); err != nil { // editReplaceLines needs a valid file
		return false, err
	}
	old, err := os.ReadFile(name)
	if err != nil {
		return false, err
	}
	if !strings.Contains(string(old), rootModule) {
		return false, fmt.Errorf("%s belongs to a module that does not use fakekafka; rename its folder", name)
	}
	p.keepNeededGodebug()
	if err := p.dropRejectedGodebug(string(old)); err != nil {
		return false, err
	}
	// Go cannot run the tests without this file if the user has created a workspace since the first run.
	if work := p.workFile(string(old)); work != nil {
		if err := p.write(work); err != nil {
			return false, err
		}
		fmt.Fprintln(out, "Created kafkatest/go.work, because your workspace does not use the test module.")
	}
	p.reportMissingGodebug(out, "go.mod", p.module.godebug)
	p.reportMissingGodebug(out, "go.work", p.godebugSource().godebug)
	text, changes := editReplaceLines(string(old), p.replacements(p.relative))
	if len(changes) == 0 {
		fmt.Fprintln(out, "The replace lines in kafkatest/go.mod are up to date.")
		return false, nil
	}
	if err := replaceFile(name, text); err != nil {
		return false, err
	}
	printList(out, "Updated the replace lines in kafkatest/go.mod:", changes)
	return true, nil
}

// editReplaceLines returns a go.mod that has the wanted lines, and the lines that it has removed and
// added. It edits the text, because go mod edit can neither read nor write a comment.
func editReplaceLines(goMod string, wanted []replacement) (text string, changes []string) {
	newline := "\n"
	if strings.Contains(goMod, "\r\n") {
		newline = "\r\n"
	}
	format := func(prefix string, r replacement, comment string) string {
		if r.copied && !strings.HasSuffix(comment, copiedMark) {
			comment += " " + copiedMark
		}
		return fmt.Sprintf("%s%s => %s%s", prefix, r.Old, r.New, comment)
	}

	var lines []string
	present := map[version]bool{}
	for _, line := range strings.Split(strings.TrimSuffix(strings.ReplaceAll(goMod, "\r\n", "\n"), "\n"), "\n") {
		match := replaceLine.FindStringSubmatch(line)
		if match == nil {
			lines = append(lines, line)
			continue
		}
		prefix, comment := match[1], match[3]
		left := strings.Join(strings.Fields(strings.ReplaceAll(match[2], `"`, "")), " ")
		i := slices.IndexFunc(wanted, func(r replacement) bool { return r.Old.String() == left })
		switch {
		case i >= 0:
			present[wanted[i].Old] = true
			edited := format(prefix, wanted[i], comment)
			if edited != line {
				changes = append(changes, "- "+strings.TrimSpace(line), "+ "+strings.TrimSpace(edited))
			}
			lines = append(lines, edited)
		case strings.HasSuffix(comment, copiedMark):
			changes = append(changes, "- "+strings.TrimSpace(line))
		default:
			lines = append(lines, line)
		}
	}
	for _, r := range wanted {
		if !present[r.Old] {
			added := format("replace ", r, "")
			lines, changes = append(lines, "", added), append(changes, "+ "+added)
		}
	}
	return strings.Join(lines, newline) + newline, changes
}

// smallestPackage returns the folder of the module's package with the fewest imports from outside
// the standard library, or "" if it has no package. go mod tidy must download those imports. A
// command counts too, because nothing compiles versions.go.
func smallestPackage(dir string) string {
	best, fewest := "", 0
	// The function returns no error, because an unreadable folder is merely not a candidate.
	_ = fs.WalkDir(os.DirFS(dir), ".", func(folder string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return nil
		}
		if folder != "." && !canHavePackages(dir, folder) {
			return fs.SkipDir
		}
		pkg, err := build.ImportDir(filepath.Join(dir, folder), 0)
		if err != nil || len(pkg.GoFiles)+len(pkg.CgoFiles) == 0 {
			return nil
		}
		count := 0
		for _, imported := range append(append(pkg.Imports, pkg.TestImports...), pkg.XTestImports...) {
			if first, _, _ := strings.Cut(imported, "/"); strings.Contains(first, ".") {
				count++
			}
		}
		if best == "" || count < fewest {
			best, fewest = folder, count
		}
		if fewest == 0 {
			return fs.SkipAll
		}
		return nil
	})
	return best
}

// canHavePackages reports whether the test module can import from a folder of the module in dir.
func canHavePackages(dir, folder string) bool {
	name := path.Base(folder)
	isSpecial := folder == testFolder || slices.Contains([]string{"vendor", "testdata", "node_modules"}, name)
	return !isSpecial && importable.MatchString(name) && !exists(filepath.Join(dir, folder, "go.mod"))
}

// writeNew creates files in dir, in their order. It accepts an existing file only if that has the
// same contents. After an error, it removes what it has created.
func writeNew(dir string, files []file) (err error) {
	var created []string
	defer func() {
		for i := len(created) - 1; err != nil && i >= 0; i-- {
			os.Remove(created[i])
		}
	}()
	if !exists(dir) {
		if err := os.Mkdir(dir, 0o777); err != nil {
			return err
		}
		created = append(created, dir)
	}
	for _, f := range files {
		name := filepath.Join(dir, f.name)
		w, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if errors.Is(err, fs.ErrExist) {
			if old, _ := os.ReadFile(name); string(old) == f.text {
				continue
			}
			return fmt.Errorf("%s already exists; move it away, and run this command again", name)
		}
		if err != nil {
			return err
		}
		created = append(created, name)
		_, err = w.WriteString(f.text)
		if err := errors.Join(err, w.Close()); err != nil {
			return err
		}
	}
	return nil
}

// replaceFile changes a file by a rename, so that a failed write leaves the old contents.
func replaceFile(name, text string) error {
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	w, err := os.CreateTemp(filepath.Dir(name), ".setup-")
	if err != nil {
		return err
	}
	defer os.Remove(w.Name())
	_, err = w.WriteString(text)
	if err := errors.Join(err, w.Close(), os.Chmod(w.Name(), info.Mode())); err != nil {
		return err
	}
	return os.Rename(w.Name(), name)
}

// goCommand runs go in dir, outside any workspace, and returns its standard output.
func goCommand(dir string, args ...string) ([]byte, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "GOWORK=off")
	return output(cmd)
}

func output(cmd *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	text, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s in %s: %w\n%s", strings.Join(cmd.Args[:3], " "), cmd.Dir, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return text, nil
}

// quote returns s as a token of a go.mod, in the form that go mod tidy keeps.
func quote(s string) string {
	if needsQuotes.MatchString(s) {
		return strconv.Quote(s)
	}
	return s
}

// printList prints nothing for an empty list.
func printList(out io.Writer, heading string, lines []string) {
	if len(lines) > 0 {
		fmt.Fprintf(out, "%s\n\t%s\n", heading, strings.Join(lines, "\n\t"))
	}
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

func sameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
