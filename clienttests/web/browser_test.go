package web

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

var screenshots = flag.String("screenshots", "", "save screenshots in this directory")

var closeBrowser = func() {}

func browserPath() string {
	for _, name := range []string{os.Getenv("FAKEKAFKA_BROWSER"), "chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

var browser = sync.OnceValues(func() (context.Context, error) {
	allocator, stop := chromedp.NewExecAllocator(context.Background(), append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(browserPath()), chromedp.DisableGPU,
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"))...) // the page must work offline
	ctx, cancel := chromedp.NewContext(allocator)
	closeBrowser = func() { cancel(); stop() }
	return ctx, chromedp.Do(ctx)
})

// tab is a browser tab. Its tests are not parallel, because a background tab stops refreshing.
type tab struct {
	t   *testing.T
	ctx context.Context
}

// open opens a tab. An exception or a violation of the content security policy fails the test.
func open(t *testing.T, url string) *tab {
	t.Helper()
	testcache.Disable(t)
	if browserPath() == "" {
		t.Skip("Chromium is not installed")
	}
	parent, err := browser()
	require.NoError(t, err)
	ctx, cancel := chromedp.NewContext(parent)
	messages := chromedp.Console(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for m, err := range messages {
			rejected := strings.HasPrefix(m.Text, "Failed to load resource") // the page reports these itself
			if err == nil && (m.Type == chromedp.ConsoleException || m.Type == "error" && !rejected) {
				t.Errorf("browser console: %v", m)
			}
		}
	})
	t.Cleanup(func() { cancel(); watching.Wait() })
	p := &tab{t, ctx}
	scale := 1.0
	if *screenshots != "" {
		scale = 1.5
	}
	p.do(chromedp.EmulateViewport(1280, 720, chromedp.EmulateScale(scale)), chromedp.Navigate(url))
	return p
}

func (p *tab) do(actions ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, 2*time.Minute)
	defer cancel()
	require.NoError(p.t, chromedp.Do(ctx, actions...))
}

func eval[T any](p *tab, format string, args ...any) T {
	p.t.Helper()
	result, err := chromedp.Run(p.ctx, chromedp.Evaluate[T](fmt.Sprintf(format, args...), chromedp.EvalAwaitPromise))
	require.NoError(p.t, err)
	return result
}

// await waits until a JavaScript expression is true. It checks after each change of the document.
func (p *tab) await(format string, args ...any) {
	p.t.Helper()
	condition := fmt.Sprintf(format, args...)
	if !eval[bool](p, `new Promise((resolve) => {
		const finish = (ok) => { observer.disconnect(); resolve(ok); };
		const check = () => (%s) && finish(true);
		const observer = new MutationObserver(check);
		observer.observe(document, {subtree: true, childList: true, attributes: true});
		setTimeout(finish, 60000, false);
		check();
	})`, condition) {
		p.t.Fatalf("timed out waiting for %s; the page shows:\n%s", condition, eval[string](p, "document.body.innerText"))
	}
}

func (p *tab) awaitText(texts ...string) {
	p.t.Helper()
	for _, text := range texts {
		p.await("document.body.innerText.includes(%s)", quote(text))
	}
}

// visit shows a view and waits for texts in it.
func (p *tab) visit(route string, texts ...string) {
	p.t.Helper()
	eval[bool](p, `new Promise((resolve) => { onhashchange = () => resolve(true); location.hash = %s; })`, quote("#/"+route))
	p.awaitText(texts...)
	require.Empty(p.t, eval[string](p, `document.querySelector("#problem").textContent`))
}

// click presses the last visible button whose title starts with a text.
func (p *tab) click(title string) {
	p.t.Helper()
	p.await(`[...document.querySelectorAll("button:enabled")].filter((b) => b.title.startsWith(%s) && b.checkVisibility())
		.slice(-1).map((b) => b.click()).length`, quote(title))
}

// press focuses the last element that a selector matches and types keys.
func (p *tab) press(selector, keys string) {
	p.t.Helper()
	p.await(`[...document.querySelectorAll(%s)].slice(-1).filter((e) => (e.focus(), e === document.activeElement)).length`, quote(selector))
	p.do(chromedp.KeyEvent(keys))
}

// focused returns the title, or else the name, of the element that has the focus.
func (p *tab) focused() string {
	p.t.Helper()
	return eval[string](p, `document.activeElement.title || document.activeElement.name || ""`)
}

// paste returns the text in the clipboard.
func (p *tab) paste() string {
	p.t.Helper()
	eval[bool](p, `(() => {
		window.pasted = new Promise((resolve) => addEventListener("paste", (e) => resolve(e.clipboardData.getData("text")), {once: true}));
		return true;
	})()`)
	_, err := chromedp.Call(p.ctx, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "keyDown", Commands: []string{"paste"}})
	require.NoError(p.t, err)
	return eval[string](p, `Promise.race([pasted, new Promise((resolve) => setTimeout(resolve, 60000, ""))])`)
}

// awaitKeys waits until the record table has exactly these keys.
func (p *tab) awaitKeys(keys ...string) {
	p.t.Helper()
	p.await(`[...document.querySelectorAll("td .clip.short")].map((e) => e.textContent).join() === %s`, quote(strings.Join(keys, ",")))
}

// requireOnlyText fails if the constant markup has been parsed as HTML.
func (p *tab) requireOnlyText() {
	p.t.Helper()
	require.False(p.t, eval[bool](p, `!!document.querySelector("u")`))
}

// download presses a button and returns the path of the file that the browser saves.
func (p *tab) download(title string) string {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, time.Minute)
	defer cancel()
	_, err := chromedp.Call(ctx, cdpbrowser.SetDownloadBehavior, cdpbrowser.SetDownloadBehaviorParams{
		Behavior: "allow", DownloadPath: p.t.TempDir(), EventsEnabled: new(true),
	})
	require.NoError(p.t, err)
	progress := chromedp.Events(ctx, cdpbrowser.DownloadProgress)
	p.click(title)
	for event, err := range progress {
		require.NoError(p.t, err)
		if event.State == "completed" {
			return event.FilePath
		}
	}
	p.t.Fatal("the download did not complete")
	return ""
}

func (p *tab) fill(name, text string) {
	p.t.Helper()
	p.do(chromedp.SendKeys(chromedp.CSS("[name="+name+"]"), text))
}

// point returns the position at fractions of the chart's width and height.
func (p *tab) point(x, y float64) (float64, float64) {
	p.t.Helper()
	box := eval[struct{ X, Y, Width, Height float64 }](p, `document.querySelector("canvas").getBoundingClientRect().toJSON()`)
	return box.X + x*box.Width, box.Y + y*box.Height
}

func (p *tab) hover(x, y float64) {
	p.t.Helper()
	x, y = p.point(x, y)
	p.do(chromedp.MouseEvent("mouseMoved", x, y))
}

// awaitOwners waits until the right edge of the chart is painted in the colours of these members only.
func (p *tab) awaitOwners(members ...string) {
	p.t.Helper()
	p.await(`(() => {
		const canvas = document.querySelector("canvas");
		if (!canvas?.width) return false;
		const pixels = canvas.getContext("2d").getImageData(canvas.width - 3, 0, 1, canvas.height).data;
		const colors = new Set();
		for (let i = 0; i < pixels.length; i += 4) colors.add("rgb(" + pixels.slice(i, i + 3).join(", ") + ")");
		return [...document.querySelectorAll(".swatch")].filter((s) => colors.has(s.style.backgroundColor))
			.map((s) => s.parentNode.textContent).sort().join() === %s;
	})()`, quote(strings.Join(members, ",")))
}

// screenshot saves the page, or the element that a selector matches, if -screenshots is set. It
// saves a dark, a light and a narrow version.
func (p *tab) screenshot(name string, selector ...chromedp.CSS) {
	p.t.Helper()
	if *screenshots == "" {
		return
	}
	capture := chromedp.FullScreenshot(100)
	if len(selector) > 0 {
		capture = chromedp.Screenshot(selector[0])
	}
	require.NoError(p.t, os.MkdirAll(*screenshots, 0o755))
	defer p.do(chromedp.EmulateViewport(1280, 720, chromedp.EmulateScale(1.5)))
	for _, version := range []string{"dark", "light", "narrow"} {
		theme := version
		if version == "narrow" {
			theme = "light"
			p.do(chromedp.EmulateViewport(400, 720, chromedp.EmulateScale(1.5)))
		}
		_, err := chromedp.Call(p.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: theme}},
		})
		require.NoError(p.t, err)
		eval[float64](p, "new Promise(requestAnimationFrame)")
		png, err := chromedp.Run(p.ctx, capture)
		require.NoError(p.t, err)
		require.NoError(p.t, os.WriteFile(filepath.Join(*screenshots, name+"-"+version+".png"), png, 0o644))
	}
}
