package format

import "math/big"

// TwosComplement returns the shortest big-endian form of n, in which Avro and Protobuf store the
// unscaled value of a decimal.
func TwosComplement(n *big.Int) []byte {
	if n.Sign() >= 0 {
		return n.FillBytes(make([]byte, n.BitLen()/8+1))
	}
	data := TwosComplement(new(big.Int).Not(n))
	for i := range data {
		data[i] = ^data[i]
	}
	return data
}
