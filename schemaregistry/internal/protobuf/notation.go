package protobuf

import (
	"encoding/base64"
	"math/big"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// notation is the usual way to write a message that Decode writes as an object.
type notation struct {
	file, example string
	// format returns JSON, or "" if the notation cannot express the message.
	format func(*wireMessage) string
	// parse returns a member for each field, or nil if the value is not in the notation.
	parse func(any) object
}

const decimalName = "confluent.type.Decimal"

// notationOf returns the notation of a message, or nil.
func notationOf(m protoreflect.MessageDescriptor) *notation {
	var n *notation
	switch m.FullName() {
	case decimalName:
		n = &notation{"confluent/type/decimal.proto", "12.50", formatDecimal, parseDecimal}
	case "google.type.Date":
		n = &notation{"google/type/date.proto", `"2024-01-31"`, formatDate, parseDate}
	case "google.type.TimeOfDay":
		n = &notation{"google/type/timeofday.proto", `"13:45:00"`, formatTimeOfDay, parseTimeOfDay}
	}
	if n == nil || !sameFields(m, standardSchema(n.file).file.Messages().ByName(m.Name())) {
		return nil
	}
	return n
}

func formatDate(m *wireMessage) string {
	year, month, day := m.integer(1), time.Month(m.integer(2)), m.integer(3)
	t := time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
	if year < 1 || year > 9999 || t.Year() != year || t.Month() != month || t.Day() != day {
		return "" // zero stands for any year, month or day
	}
	return t.Format(`"2006-01-02"`)
}

func parseDate(value any) object {
	text, _ := value.(string)
	t, err := time.Parse(time.DateOnly, text)
	if err != nil {
		return nil
	}
	return object{"year": strconv.Itoa(t.Year()), "month": strconv.Itoa(int(t.Month())), "day": strconv.Itoa(t.Day())}
}

func formatTimeOfDay(m *wireMessage) string {
	t := time.Date(2000, 1, 1, m.integer(1), m.integer(2), m.integer(3), m.integer(4), time.UTC)
	if [...]int{t.Hour(), t.Minute(), t.Second(), t.Nanosecond()} != [...]int{m.integer(1), m.integer(2), m.integer(3), m.integer(4)} {
		return ""
	}
	return t.Format(`"15:04:05.999999999"`)
}

func parseTimeOfDay(value any) object {
	text, _ := value.(string)
	t, err := time.Parse(time.TimeOnly, text)
	if err != nil {
		return nil
	}
	return object{"hours": strconv.Itoa(t.Hour()), "minutes": strconv.Itoa(t.Minute()),
		"seconds": strconv.Itoa(t.Second()), "nanos": strconv.Itoa(t.Nanosecond())}
}

// maxDecimalSize limits the bytes and the scale of a decimal that is presented as a number.
const maxDecimalSize = 100

// formatDecimal reads a big-endian two's complement integer and a scale. It omits the precision.
func formatDecimal(m *wireMessage) string {
	data, scale := m.last(1).data, m.integer(3)
	if len(data) == 0 || len(data) > maxDecimalSize || scale < -maxDecimalSize || scale > maxDecimalSize {
		return ""
	}
	n := format.FromTwosComplement(data)
	if scale < 0 {
		return n.String() + "e" + strconv.Itoa(-scale)
	}
	return format.Scaled(n, scale).FloatString(scale)
}

// parseDecimal takes the scale and the precision from the digits, as Java's BigDecimal does.
func parseDecimal(value any) object {
	n, scale := unscaled(value)
	if n == nil {
		return nil
	}
	return decimalObject(format.TwosComplement(n), len(strings.TrimPrefix(n.String(), "-")), scale)
}

// parseGoDecimal gives the fields that confluent-kafka-go writes. The precision is 0, and the
// magnitude decides the length, so -128 has two bytes.
func parseGoDecimal(value any) object {
	n, scale := unscaled(value)
	if n == nil {
		return nil
	}
	data := format.TwosComplement(n)
	if len(data) < n.BitLen()/8+1 {
		data = append([]byte{0xff}, data...)
	}
	return decimalObject(data, 0, scale)
}

// unscaled returns the digits of a number as an integer, or nil if the value is not a number.
func unscaled(value any) (n *big.Int, scale int) {
	text := numberText(value)
	if text == "" || jsontree.CheckNumber(text) != nil {
		return nil, 0
	}
	mantissa, exponentText, _ := strings.Cut(strings.ToLower(text), "e")
	exponent, _ := strconv.Atoi(exponentText) // zero if there is none
	whole, fraction, _ := strings.Cut(mantissa, ".")
	n, _ = new(big.Int).SetString(whole+fraction, 10)
	return n, len(fraction) - exponent
}

func decimalObject(data []byte, precision, scale int) object {
	return object{"value": base64.StdEncoding.EncodeToString(data),
		"precision": strconv.Itoa(precision), "scale": strconv.Itoa(scale)}
}
