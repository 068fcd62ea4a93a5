//go:build unix

package docs

import (
	"encoding/xml"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// listing matches a block that follows a link to the example file that it shows.
var listing = regexp.MustCompile("(?ms)^\\[`([^`\n]+)`\\]\\(([^)\n]+)\\):\n\n```\\w+\n(.*?)^```$")

// fileLink matches a link to an example file by its path, with or without a listing.
var fileLink = regexp.MustCompile("\\[`([^`\n]+)`\\]\\((\\.\\./examples/[^)\n]+)\\)")

// listedFiles returns the files that docs/LANGUAGE.md links, by their paths in the user's project.
// It fails unless each block of the page equals its file in examples/LANGUAGE.
func listedFiles(t *testing.T, language string) map[string]string {
	page, err := os.ReadFile("../../docs/" + language + ".md")
	require.NoError(t, err)
	files := map[string]string{}
	for _, m := range listing.FindAllStringSubmatch(string(page), -1) {
		name, link, code := m[1], m[2], m[3]
		example, err := os.ReadFile(path.Join("..", link))
		require.NoError(t, err)
		require.Equal(t, string(example), code, "%s.md differs from %s", language, link)
		files[name] = code
	}
	require.NotEmpty(t, files)
	require.Len(t, files, len(parseBlocks(language, string(page))), "each block must follow a link to its file")
	for _, m := range fileLink.FindAllStringSubmatch(string(page), -1) {
		name, link := m[1], m[2]
		require.Equal(t, path.Join("../examples", language, name), link)
		code, err := os.ReadFile(path.Join("..", link))
		require.NoError(t, err)
		files[name] = string(code)
	}
	return files
}

func TestLanguagePagesEqualTheirExamples(t *testing.T) {
	listedFiles(t, "java")
	listedFiles(t, "node")
}

// TestLanguagePagesRun runs the projects of java.md and node.md from the pages' text. Their tests must
// pass as written and fail if the application is broken, and every broker must stop.
func TestLanguagePagesRun(t *testing.T) {
	if os.Getenv("FAKEKAFKA_ALL_CLIENTS") == "" {
		t.Skip("needs Node, Java and Maven; set FAKEKAFKA_ALL_CLIENTS=1 to run it")
	}
	t.Parallel()
	t.Run("java", testJavaPage)
	t.Run("node", testNodePage)
}

// An edit replaces text that occurs once in a file.
type edit struct{ file, old, new string }

// A variant is a copy of a page's project. Its tests must pass if failure is empty.
type variant struct {
	name    string
	edits   []edit
	failure string // a regular expression
}

func (v variant) apply(t *testing.T, files map[string]string) map[string]string {
	for _, e := range v.edits {
		require.Equal(t, 1, strings.Count(files[e.file], e.old), "occurrences of %q in %s", e.old, e.file)
		files[e.file] = strings.Replace(files[e.file], e.old, e.new, 1)
	}
	return files
}

// shortLagWait shortens a wait that can never succeed.
func shortLagWait(file string) edit { return edit{file, "max=0&timeout=60s", "max=0&timeout=1s"} }

const (
	valueFailure = `(?s)wait/matches.*"ada"="paid: 12.50"`
	lagFailure   = `wait/lag.*a lag of 1`
)

// testJavaPage puts each variant into its own Java package, so that one Maven run covers them all.
func testJavaPage(t *testing.T) {
	const main, test = "src/main/java/billing/", "src/test/java/billing/"
	const javaProduce, javaFault = `kafka.post("topics/orders/`, `kafka.post("faults", "{\"api\": \"DeleteTopics\", \"action\": \"drop\"}");`
	invoices := []string{"WorkerTest", "ApplicationTest"}
	variants := []struct {
		variant
		classes []string // the tests to run
	}{
		{variant{name: "billing"}, []string{"WorkerTest", "ApplicationTest", "ScaleInTest", "HelperTest"}},
		{variant{"wrongvalue", []edit{
			{main + "Worker.java", `"due: "`, `"paid: "`},
			{main + "Application.java", `"due: "`, `"paid: "`},
		}, valueFailure}, invoices},
		{variant{"nocommit", []edit{
			{main + "Worker.java", "consumer.commitSync();", ""},
			{test + "ApplicationTest.java", "\n@SpringBootTest", `@SpringBootTest(properties = "spring.kafka.listener.ack-mode=manual")`},
			shortLagWait(test + "WorkerTest.java"),
			shortLagWait(test + "ApplicationTest.java"),
		}, lagFailure}, invoices},
		{variant{"unusedfault", []edit{
			{test + "WorkerTest.java", javaProduce, javaFault + javaProduce},
			{test + "ApplicationTest.java", javaProduce, javaFault + javaProduce},
		}, "never acted"}, invoices},
		{variant{"roundrobin", []edit{
			{main + "Application.java", "auto.offset.reset=earliest", "partition.assignment.strategy=org.apache.kafka.clients.consumer.RoundRobinAssignor"},
		}, `(?s)check/assignment.*b: wanted orders 0-5`}, []string{"ScaleInTest"}},
	}
	lint := edit{"pom.xml", "</project>", `<build><plugins><plugin><artifactId>maven-compiler-plugin</artifactId>
		<configuration><compilerArgs><arg>-Xlint:all,-path</arg><arg>-Werror</arg></compilerArgs></configuration>
		</plugin></plugins></build></project>`}
	p := newProject(t)
	p.addTestdata(t, test+"HelperTest.java")
	var classes []string
	for _, v := range variants {
		for _, class := range v.classes {
			classes = append(classes, v.name+"."+class)
		}
		v.edits = append(v.edits, lint)
		for name, code := range v.apply(t, listedFiles(t, "java")) {
			writeFile(t, p.dir, strings.Replace(name, "/billing/", "/"+v.name+"/", 1),
				strings.Replace(code, "package billing;", "package "+v.name+";", 1))
		}
	}
	out, err := p.run(t, "mvn", "-q", "-B", "test", "-Dmaven.test.failure.ignore", "-Dtest="+strings.Join(classes, ","))
	require.NoError(t, err, out)

	for _, v := range variants {
		for _, class := range v.classes {
			class = v.name + "." + class
			text, err := os.ReadFile(filepath.Join(p.dir, "target/surefire-reports/TEST-"+class+".xml"))
			require.NoError(t, err, out)
			var report struct {
				Tests   int    `xml:"tests,attr"`
				Skipped int    `xml:"skipped,attr"`
				Error   string `xml:"testcase>error"`
				Failure string `xml:"testcase>failure"`
			}
			require.NoError(t, xml.Unmarshal(text, &report))
			assert.Equal(t, 1, report.Tests-report.Skipped, class)
			assert.Empty(t, report.Error, class)
			if v.failure == "" {
				assert.Empty(t, report.Failure, class)
			} else {
				assert.Regexp(t, v.failure, report.Failure, class)
			}
		}
	}
	p.awaitStopped(t, len(classes))
}

func testNodePage(t *testing.T) {
	const app, test, rebalance = "billing.js", "billing.test.js", "rebalance.test.js"
	variants := map[string][]variant{"helper.test.js": {{name: "helper"}}} // by the test to run
	variants[rebalance] = []variant{
		{name: "as written"},
		{"no leave", []edit{ // only the second call, in the test's cleanup, disconnects the first copy
			{app, "await consumer.disconnect();", "if (globalThis.again) await consumer.disconnect(); globalThis.again = true;"},
		}, `check/left.*still has 1 member`},
	}
	variants[test] = []variant{
		{name: "as written"},
		{"wrong value", []edit{{app, "`due: ", "`paid: "}}, valueFailure},
		{"no commit", []edit{{app, "consumer.run({", "consumer.run({ autoCommit: false,"}, shortLagWait(test)}, lagFailure},
		{"unused fault", []edit{ // only stop checks it
			{test, "kafka.endTest(stopBilling)", "stopBilling()"},
			{test, "  stopBilling = await", `await kafka.post("faults", { api: "DeleteTopics", action: "drop" }); stopBilling = await`},
		}, "never acted"},
		{"killed", []edit{{app, "await producer.connect();", `process.kill(process.pid, "SIGKILL");`}}, `SIGKILL`},
		{"bad flag", []edit{{test, `"-topic"`, `"-topik"`}}, `(?s)-topik.*fakekafka did not start`},
	}
	p := newProject(t)
	writeFile(t, p.dir, "package.json", listedFiles(t, "node")["package.json"])
	out, err := p.run(t, "npm", "install", "--silent", "--no-audit", "--no-fund")
	require.NoError(t, err, out)
	p.addTestdata(t, "helper.test.js")
	runs := 0
	for file, ofFile := range variants {
		runs += len(ofFile)
		for _, v := range ofFile {
			for name, code := range v.apply(t, listedFiles(t, "node")) {
				writeFile(t, p.dir, name, code)
			}
			out, err := p.run(t, "node", "--test", "--test-reporter=tap", file)
			if v.failure == "" {
				assert.NoError(t, err, out)
				assert.Contains(t, out, "# pass 1\n")
			} else {
				assert.Error(t, err, "%s: %s", v.name, out)
				assert.Regexp(t, v.failure, out, v.name)
			}
		}
	}
	p.awaitStopped(t, runs)
}

// A project is a user's folder. The fakekafka on its PATH records each exit of the real command.
type project struct{ dir, bin string }

func newProject(t *testing.T) project {
	p := project{t.TempDir(), t.TempDir()}
	require.NoError(t, os.Symlink(binary.Path(t), filepath.Join(p.bin, "real")))
	script := "#!/bin/sh\n\"${0%/*}/real\" \"$@\"\necho >> \"${0%/*}/exits\"\n"
	require.NoError(t, os.WriteFile(filepath.Join(p.bin, "fakekafka"), []byte(script), 0o700))
	return p
}

// addTestdata copies the file with the same base name from testdata.
func (p project) addTestdata(t *testing.T, name string) {
	code, err := os.ReadFile(filepath.Join("testdata", path.Base(name)))
	require.NoError(t, err)
	writeFile(t, p.dir, name, string(code))
}

func (p project) run(t *testing.T, args ...string) (string, error) {
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Dir, cmd.WaitDelay = p.dir, time.Minute // a leaked broker would keep the output open
	cmd.Env = append(cmd.Environ(), fmt.Sprintf("PATH=%s:%s", p.bin, os.Getenv("PATH")),
		"JAVA_TOOL_OPTIONS="+os.Getenv("JAVA_TOOL_OPTIONS")+" -XX:TieredStopAtLevel=1")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (p project) awaitStopped(t *testing.T, brokers int) {
	require.Eventually(t, func() bool {
		exits, _ := os.ReadFile(filepath.Join(p.bin, "exits")) // missing until the first exit
		return len(exits) == brokers
	}, time.Minute, 20*time.Millisecond, "want %d brokers to have exited", brokers)
}
