package kgotest

import (
	"sync"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kgo"
)

// decompressor replaces franz-go's zstd decoders in a synctest bubble. Those have a finalizer that
// closes a channel, which is a fatal error because finalizers run outside the bubble.
type decompressor struct {
	others kgo.Decompressor
	zstd   func() (*zstd.Decoder, error)
}

func newDecompressor() decompressor {
	return decompressor{
		others: kgo.DefaultDecompressor(),
		// A decoder that is used only through DecodeAll has no goroutine and need not be closed.
		zstd: sync.OnceValues(func() (*zstd.Decoder, error) {
			return zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(1<<31-1))
		}),
	}
}

func (d decompressor) Decompress(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	if codec != kgo.CodecZstd {
		return d.others.Decompress(src, codec)
	}
	decoder, err := d.zstd()
	if err != nil {
		return nil, err
	}
	return decoder.DecodeAll(src, nil)
}
