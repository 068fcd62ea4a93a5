package main

// areas lists every kind of sequence.
var areas = []*area{&logArea, &sessionsArea, &classicArea, &lifeArea, &consumerArea, &mixedArea, &transactionsArea, &expiryArea, &changesArea, &adminArea}

// oldRecords returns the configs of a topic that retains old records. more has further names and
// values.
func oldRecords(more ...string) map[string]string {
	configs := map[string]string{"retention.ms": "-1"}
	for i := 0; i+1 < len(more); i += 2 {
		configs[more[i]] = more[i+1]
	}
	return configs
}
