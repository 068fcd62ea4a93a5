package avro

import (
	"encoding/hex"
	"fmt"
	"math"
	"math/big"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// timeTypes has the underlying type and the unit of each logical type for dates and times.
var timeTypes = map[string]struct {
	kind string
	unit time.Duration
}{
	"date":                   {"int", 24 * time.Hour},
	"time-millis":            {"int", time.Millisecond},
	"time-micros":            {"long", time.Microsecond},
	"timestamp-millis":       {"long", time.Millisecond},
	"timestamp-micros":       {"long", time.Microsecond},
	"timestamp-nanos":        {"long", time.Nanosecond},
	"local-timestamp-millis": {"long", time.Millisecond},
	"local-timestamp-micros": {"long", time.Microsecond},
	"local-timestamp-nanos":  {"long", time.Nanosecond},
}

// readLogicalType sets n.logical if the definition has a valid logical type that affects the JSON
// form. A decimal whose scale is beyond [jsontree.MaxDigits] is treated as plain bytes.
func (n *node) readLogicalType() {
	v := n.source.Get("logicalType")
	if !v.Is(jsontree.String) {
		return
	}
	valid := timeTypes[v.Text].kind == n.kind
	switch v.Text {
	case "uuid":
		valid = n.kind == "string" || n.kind == "fixed" && n.size == 16
	case "decimal":
		n.precision = min(naturalNumber(n.source.Get("precision")), jsontree.MaxDigits)
		if scale := n.source.Get("scale"); scale != nil {
			n.scale = naturalNumber(scale)
		}
		fits := n.kind == "fixed" && n.size <= maxDecimalBytes && float64(n.precision) <= float64(8*n.size-1)*math.Log10(2)
		valid = (n.kind == "bytes" || fits) && n.precision > 0 && n.scale >= 0 && n.scale <= n.precision
	}
	if valid {
		n.logical = v.Text
	}
}

// parseTime converts RFC 3339 text to the units of a logical type, rounding down.
func parseTime(logical, text string) (int64, error) {
	layouts := []string{time.RFC3339}
	local := !strings.HasPrefix(logical, "timestamp")
	switch {
	case logical == "date":
		layouts = []string{time.DateOnly, time.RFC3339}
	case strings.HasPrefix(logical, "time-"):
		layouts = []string{time.TimeOnly}
	case local:
		layouts = []string{"2006-01-02T15:04:05", time.RFC3339}
	}
	for _, layout := range layouts {
		t, err := time.Parse(layout, strings.ToUpper(text))
		if err != nil {
			continue
		}
		if layout == time.TimeOnly {
			t = t.AddDate(1970, 0, 0)
		}
		seconds := t.Unix()
		if _, offset := t.Zone(); local {
			seconds += int64(offset)
		}
		units := big.NewInt(seconds)
		units.Mul(units, big.NewInt(1e9)).Add(units, big.NewInt(int64(t.Nanosecond())))
		if !units.Div(units, big.NewInt(int64(timeTypes[logical].unit))).IsInt64() {
			return 0, fmt.Errorf("%s is out of range for %s", jsontree.Quote(text), logical)
		}
		return units.Int64(), nil
	}
	example := time.Date(2024, 1, 31, 13, 30, 0, 0, time.UTC).Format(layouts[0])
	return 0, fmt.Errorf("%s needs a number or text such as %q, not %s", logical, example, jsontree.Quote(text))
}

// formatTime is the reverse of parseTime. It returns "" for another type, and for a value that
// RFC 3339 cannot express.
func formatTime(logical string, units int64) string {
	const day = 24 * 60 * 60
	var seconds, nanos int64
	switch unit := timeTypes[logical].unit; {
	case unit == 0:
		return ""
	case logical == "date":
		seconds = units * day
	default:
		perSecond := int64(time.Second / unit)
		seconds, nanos = units/perSecond, units%perSecond*int64(unit)
	}
	switch t := time.Unix(seconds, nanos).UTC(); {
	case t.Year() < 0 || t.Year() > 9999:
	case logical == "date":
		return t.Format(time.DateOnly)
	case strings.HasPrefix(logical, "timestamp"):
		return t.Format(time.RFC3339Nano)
	case strings.HasPrefix(logical, "local"):
		return t.Format("2006-01-02T15:04:05.999999999")
	case units >= 0 && seconds < day:
		return t.Format("15:04:05.999999999")
	}
	return ""
}

// maxDecimalBytes is more than the largest decimal needs.
const maxDecimalBytes = jsontree.MaxDigits / 2

// decimalText returns the text of a decimal, and the number of digits in its unscaled value.
func decimalText(n *node, r *big.Rat) (text string, digits int) {
	text = r.FloatString(n.scale)
	return text, len(strings.TrimLeft(strings.Replace(text, ".", "", 1), "-0"))
}

// appendDecimal appends the number whose unscaled value is data.
func appendDecimal(dst []byte, n *node, data []byte) ([]byte, error) {
	if len(data) > maxDecimalBytes {
		return dst, fmt.Errorf("the decimal exceeds the limit of %d digits", jsontree.MaxDigits)
	}
	text, digits := decimalText(n, format.Scaled(format.FromTwosComplement(data), n.scale))
	if digits > n.precision {
		return dst, fmt.Errorf("the decimal has %d digits, and its precision is %d", digits, n.precision)
	}
	return append(dst, text...), nil
}

// parseDecimal returns the value of a number that n can hold without rounding.
func parseDecimal(n *node, number string) (*big.Rat, error) {
	r, err := jsontree.Rat(number)
	if err != nil {
		return nil, err
	}
	scale, _ := r.FloatPrec()
	if _, digits := decimalText(n, r); scale > n.scale || digits > n.precision {
		return nil, fmt.Errorf("%s does not fit a decimal with precision %d and scale %d", jsontree.Clip(number), n.precision, n.scale)
	}
	return r, nil
}

func formatUUID(b []byte) string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

func parseUUID(text string) ([]byte, error) {
	b, err := hex.DecodeString(strings.ReplaceAll(text, "-", ""))
	if err != nil || len(b) != 16 || !strings.EqualFold(formatUUID(b), text) {
		return nil, fmt.Errorf("%s is not a UUID", jsontree.Quote(text))
	}
	return b, nil
}
