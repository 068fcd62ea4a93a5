module github.com/fakekafka/fakekafka/clients/kafkagotest

go 1.27.0

replace github.com/fakekafka/fakekafka => ../../

require (
	github.com/fakekafka/fakekafka v0.0.0-20270110134411-52dfa7df7e49
	github.com/klauspost/compress v1.21.1
	github.com/segmentio/kafka-go v0.4.20
	github.com/xdg-go/scram v1.4.1
)

require (
	github.com/gofrs/flock v0.13.2 // indirect
	github.com/golang/snappy v1.0.0 // indirect
	github.com/pierrec/lz4 v2.6.1+incompatible // indirect
	github.com/pierrec/lz4/v4 v4.2.1 // indirect
	github.com/tidwall/btree v1.8.2 // indirect
	github.com/twmb/franz-go/pkg/kmsg v1.15.3 // indirect
	github.com/xdg-go/stringprep v1.0.5 // indirect
	golang.org/x/sync v0.25.0 // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
)
