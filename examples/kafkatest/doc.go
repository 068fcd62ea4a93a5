// Package kafkatest has a first test for each Go client with an adapter. tools/setup copies one of
// these files into the user's test module, so each file must compile without the others.
package kafkatest
