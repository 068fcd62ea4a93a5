module github.com/fakekafka/fakekafka/clients/kafkagotest

go 1.27.0

replace github.com/fakekafka/fakekafka => ../../

require (
	github.com/fakekafka/fakekafka v0.0.0-20270108101352-0d1de7ae277a
	github.com/klauspost/compress v1.19.1
	github.com/segmentio/kafka-go v0.4.20
	github.com/xdg-go/scram v1.1.2
)

require (
	github.com/gofrs/flock v0.12.1 // indirect
	github.com/golang/snappy v0.0.1 // indirect
	github.com/pierrec/lz4 v2.6.0+incompatible // indirect
	github.com/pierrec/lz4/v4 v4.1.22 // indirect
	github.com/rogpeppe/go-internal v1.9.0 // indirect
	github.com/tidwall/btree v1.7.0 // indirect
	github.com/twmb/franz-go/pkg/kmsg v1.14.0 // indirect
	github.com/xdg-go/pbkdf2 v1.0.0 // indirect
	github.com/xdg-go/stringprep v1.0.4 // indirect
	golang.org/x/sync v0.8.0 // indirect
	golang.org/x/sys v0.33.0 // indirect
	golang.org/x/text v0.14.0 // indirect
)
