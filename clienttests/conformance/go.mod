// This module keeps the recordings out of the root module's download.
module github.com/fakekafka/fakekafka/clienttests/conformance

go 1.27.0

replace github.com/fakekafka/fakekafka => ../../

replace github.com/fakekafka/fakekafka/clients/kgotest => ../../clients/kgotest

require (
	github.com/fakekafka/fakekafka v0.0.0-20270110134411-52dfa7df7e49
	github.com/fakekafka/fakekafka/clients/kgotest v0.0.0-20270110134411-52dfa7df7e49
	github.com/klauspost/compress v1.21.1
	github.com/pierrec/lz4/v4 v4.2.1
	github.com/stretchr/testify v1.12.1
	github.com/twmb/franz-go v1.22.6
	github.com/twmb/franz-go/pkg/kfake v0.0.0-20260918054303-01f206a7e32c
	github.com/twmb/franz-go/pkg/kmsg v1.15.3
	golang.org/x/sync v0.25.0
)

require (
	github.com/gofrs/flock v0.13.2 // indirect
	github.com/tidwall/btree v1.8.2 // indirect
	go.yaml.in/yaml/v3 v3.0.6 // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
)
