package clientprofile

import "time"

// WriterBatchTimeout is the default of kafka-go's Writer.BatchTimeout.
const WriterBatchTimeout = time.Second

// writerProduce is the newest Produce version that kafka-go's Writer sends.
const writerProduce = 8

// LooksLikeWriter reports whether a client uses the versions of ApiVersions and Produce that
// kafka-go's Writer does.
func LooksLikeWriter(apiVersions, produce int16) bool {
	return apiVersions == 0 && produce == writerProduce
}
