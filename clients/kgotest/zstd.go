package kgotest

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"reflect"
	"sync"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kgo"
)

// zstdReplacer replaces franz-go's zstd decoders in a synctest bubble. Those have a finalizer that
// closes a channel, which is a fatal error because finalizers run outside the bubble.
//
// It sets the client's unexported field, because kgo.WithDecompressor would discard the application's
// MaxDecompressBatchBytes. That option follows the adapter's, and can differ between clients that
// share them.
type zstdReplacer struct{}

// OnNewClient runs before the client starts its goroutines.
func (zstdReplacer) OnNewClient(cl *kgo.Client) {
	setting := decompressorOf(cl)
	if setting == nil || reflect.TypeOf(*setting) != reflect.TypeOf(kgo.DefaultDecompressor()) {
		return // the application's own decompressor stays
	}
	d := &decompressor{own: *setting}
	d.limit, d.hasLimit = cl.OptValue("MaxDecompressBatchBytes").(int) // franz-go 1.22 has added it
	if !d.hasLimit {
		d.limit = math.MaxInt32
	}
	// A decoder that is used only through DecodeAll has no goroutine and need not be closed.
	d.zstd = sync.OnceValues(func() (*zstd.Decoder, error) {
		return zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(uint64(d.limit)))
	})
	*setting = d
}

// decompressorOf returns the address of a client's decompressor, or nil if a release has moved it.
func decompressorOf(cl *kgo.Client) *kgo.Decompressor {
	config := reflect.ValueOf(cl).Elem().FieldByName("cfg")
	if config.Kind() != reflect.Struct {
		return nil
	}
	field := config.FieldByName("decompressor")
	if !field.IsValid() || field.Type() != reflect.TypeFor[kgo.Decompressor]() {
		return nil
	}
	return (*kgo.Decompressor)(field.Addr().UnsafePointer())
}

// decompressor decodes zstd, and leaves the other codecs to the client's own decompressor.
type decompressor struct {
	own      kgo.Decompressor
	zstd     func() (*zstd.Decoder, error)
	limit    int
	hasLimit bool
}

func (d *decompressor) Decompress(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	if codec != kgo.CodecZstd {
		return d.own.Decompress(src, codec)
	}
	decoder, err := d.zstd()
	if err != nil {
		return nil, err
	}
	out, err := decoder.DecodeAll(src, nil)
	exceedsLimit := errors.Is(err, zstd.ErrDecoderSizeExceeded) || errors.Is(err, zstd.ErrWindowSizeExceeded)
	if d.hasLimit && exceedsLimit {
		return nil, fmt.Errorf("%w: %w", d.limitError(), err)
	}
	return out, err
}

// limitError returns kgo.ErrMaxDecompress, a name that the oldest supported franz-go lacks. The
// client's decompressor returns it for a snappy block that declares a length above the limit.
func (d *decompressor) limitError() error {
	_, err := d.own.Decompress(binary.AppendUvarint(nil, uint64(d.limit)+1), kgo.CodecSnappy)
	return err
}
