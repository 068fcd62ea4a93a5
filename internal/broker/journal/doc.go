// Package journal records a cluster's events, requests and discards, within fixed limits, for
// timelines and failure messages.
package journal
