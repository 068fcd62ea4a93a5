// Package designs tests the verdicts of package servicetest with generated services. A seed draws a
// client, its settings and a way to handle records. Every such design must pass, and must fail once
// it gets a bug that loses input.
package designs
