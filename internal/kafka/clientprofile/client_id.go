package clientprofile

import "slices"

// IsDefaultClientID reports whether a library gives this client ID to both its consumers and its
// producers by default. Such an ID does not show which clients belong together.
func IsDefaultClientID(id string) bool {
	return slices.Contains([]string{"", "sarama", "kgo", "rdkafka", "kafkajs"}, id)
}
