package main

import (
	"bytes"
	"compress/gzip"
	"io"

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/twmb/franz-go/pkg/kbin"
)

// The compression codecs, as a batch's attributes number them.
const (
	codecNone = iota
	codecGzip
	codecSnappy
	codecLZ4
	codecZstd
)

var codecNames = []string{"none", "gzip", "snappy", "lz4", "zstd"}

// Java clients frame snappy blocks: a header, and then each block with its length.
const (
	snappyMagic  = "\x82SNAPPY\x00"
	snappyHeader = snappyMagic + "\x00\x00\x00\x01\x00\x00\x00\x01"
)

// compress returns in unchanged for codecNone and for an unknown codec.
func compress(codec int, in []byte) ([]byte, error) {
	var out bytes.Buffer
	switch codec {
	case codecGzip:
		w := gzip.NewWriter(&out)
		w.Write(in)
		err := w.Close()
		return out.Bytes(), err
	case codecSnappy:
		return kbin.AppendBytes([]byte(snappyHeader), snappy.Encode(nil, in)), nil
	case codecLZ4:
		w := lz4.NewWriter(&out)
		if err := w.Apply(lz4.BlockSizeOption(lz4.Block64Kb)); err != nil {
			return nil, err
		}
		w.Write(in)
		err := w.Close()
		return out.Bytes(), err
	case codecZstd:
		w, err := zstd.NewWriter(nil)
		if err != nil {
			return nil, err
		}
		return w.EncodeAll(in, nil), nil
	}
	return in, nil
}

// decompress reverses compress.
func decompress(codec int, in []byte) ([]byte, error) {
	switch codec {
	case codecGzip:
		r, err := gzip.NewReader(bytes.NewReader(in))
		if err != nil {
			return nil, err
		}
		return io.ReadAll(r)
	case codecSnappy:
		return decompressSnappy(in)
	case codecLZ4:
		return io.ReadAll(lz4.NewReader(bytes.NewReader(in)))
	case codecZstd:
		r, err := zstd.NewReader(nil)
		if err != nil {
			return nil, err
		}
		defer r.Close()
		return r.DecodeAll(in, nil)
	}
	return in, nil
}

// decompressSnappy accepts framed blocks, or one block without framing.
func decompressSnappy(in []byte) ([]byte, error) {
	if !bytes.HasPrefix(in, []byte(snappyMagic)) || len(in) < len(snappyHeader) {
		return snappy.Decode(nil, in)
	}
	var out []byte
	for r := (kbin.Reader{Src: in[len(snappyHeader):]}); len(r.Src) >= 4; {
		block := r.Span(int(r.Uint32()))
		if !r.Ok() {
			return nil, io.ErrUnexpectedEOF
		}
		decoded, err := snappy.Decode(nil, block)
		if err != nil {
			return nil, err
		}
		out = append(out, decoded...)
	}
	return out, nil
}
