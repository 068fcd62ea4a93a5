// Package web tests the HTTP API and the web page through the built fakekafka binary, with real
// consumers and headless Chromium. It is a module of its own, so that users do not depend on its tools.
// It is outside the workspace: run `GOWORK=off go test` here, or `.ci/run web`.
//
// Browser tests use $FAKEKAFKA_BROWSER, or Chromium or Chrome on PATH, and are skipped without one.
// With -screenshots DIR they save each view in the light and the dark theme.
package web
