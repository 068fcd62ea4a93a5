// Package journal records a cluster's events and requests, within fixed limits, for timelines and
// failure messages.
package journal
