package clientcmd

import (
	"cmp"
	"fmt"
	"strings"
)

// The hints in this file are for command lines that users know from rpk, kcat and Kafka's tools.

// CommandHint returns advice for arguments that start with another tool's subcommand, or "".
func CommandHint(args []string) string {
	verb := ""
	if len(args) > 1 {
		verb = strings.TrimLeft(args[1], "-")
	}
	switch args[0] {
	case "topic":
		return usageHint("topics", verb)
	case "group", "consumer-group", "consumer-groups", "share-groups", "streams-groups", "lag":
		return usageHint("groups", verb)
	case "list", "ls", "describe":
		return `use "fakekafka topics [NAME]" or "fakekafka groups [NAME]"`
	}
	return ""
}

// usageHint is verbHint, with the command's usage for an unknown verb.
func usageHint(command, verb string) string {
	return cmp.Or(verbHint(command, verb), fmt.Sprintf("use: fakekafka %s [NAME]", command))
}

// verbHint returns the equivalent of a verb after "topics" or "groups", or "" for another word.
// Other tools write some verbs as flags.
func verbHint(command, verb string) string {
	switch verb {
	case "list", "ls":
		return fmt.Sprintf("to list the %s, use: fakekafka %[1]s", command)
	case "describe", "show", "get", "info":
		return fmt.Sprintf("to describe one, use: fakekafka %s NAME", command)
	case "produce", "consume":
		return fmt.Sprintf("use: fakekafka %s TOPIC", verb)
	case "delete":
		return fmt.Sprintf("use: fakekafka %s delete NAME...", command)
	case "help":
		return fmt.Sprintf("use: fakekafka %s -help", command)
	}
	switch command + " " + verb {
	case "topics create", "topics replication-factor", "topics topic-config":
		return "use: fakekafka topics create " + createUsage
	case "topics add-partitions", "topics alter", "topics grow":
		return "to add partitions, use: fakekafka topics add-partitions " + addPartitionsUsage
	case "topics empty", "topics trim-prefix", "topics trim", "topics purge":
		return "to delete all records, use: fakekafka topics empty NAME..."
	case "topics alter-config":
		return "change a config on the broker's web page or with its HTTP API"
	case "groups seek", "groups reset", "groups reset-offsets", "groups execute", "groups all-topics",
		"groups to-earliest", "groups to-latest", "groups to-offset", "groups to-datetime", "groups by-duration":
		return "to reset offsets, use: fakekafka groups seek " + seekUsage
	}
	return ""
}

// flagHint returns advice for an error of package flag, or "".
func (c *Command) flagHint(err error) string {
	command := c.Flags.Name()
	_, inspects := c.action.(*inspector)
	name := strings.TrimPrefix(err.Error(), "flag provided but not defined: -")
	switch name {
	case "b", "bootstrap-server", "brokers", "port":
		return "choose the broker with -http and the address of its web page"
	case "t", "topic":
		if command != "groups" {
			return "give the topic without a flag"
		}
	case "g", "group":
		if command == "groups" {
			return "give the group without a flag"
		}
	case "o", "offset":
		if command == "consume" {
			return "choose the start with -from"
		}
	}
	if inspects {
		return verbHint(command, name)
	}
	return ""
}
