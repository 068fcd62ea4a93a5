package kafkagotest

import (
	"io"
	"sync"

	"github.com/klauspost/compress/zstd"
	"github.com/segmentio/kafka-go/compress"
)

// adaptToBubble replaces kafka-go's zstd codec for the rest of the process. Readers have no setting
// for it. The table of codecs has no lock, so every client in a bubble calls this before it starts.
var adaptToBubble = sync.OnceFunc(func() {
	compress.Codecs[compress.Zstd] = unpooledZstd{compress.Codecs[compress.Zstd]}
})

// unpooledZstd bypasses kafka-go's global pool of decoders. A decoder contains a channel, which
// belongs to the synctest bubble that created it.
type unpooledZstd struct{ compress.Codec }

func (unpooledZstd) NewReader(r io.Reader) io.ReadCloser {
	decoder, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1))
	if err != nil {
		failed, w := io.Pipe()
		w.CloseWithError(err)
		return failed
	}
	return decoder.IOReadCloser()
}
