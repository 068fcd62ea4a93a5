package script

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

var (
	seqOption = regexp.MustCompile(`(?s)^(?:-w?([sf])(.+)?|--(separator|format)(=.*)?)$`)
	seqFormat = regexp.MustCompile(`^([^%]*%0?\d?)(g|\.\df)([^%]*)$`)
)

// seq returns the output of that program for integers, with the options -w, -s and -f.
func seq(args []string) string {
	options, operands := seqOptions(args)
	var numbers []int64
	for _, operand := range operands {
		n, err := strconv.ParseInt(operand, 10, 32)
		if err != nil || n == 0 && operand[0] == '-' { // seq prints the sign of -0
			return Unknown
		}
		numbers = append(numbers, n)
	}
	if len(numbers) == 0 || len(numbers) > 3 {
		return Unknown
	}
	first, step, last := int64(1), int64(1), numbers[len(numbers)-1]
	if len(numbers) > 1 {
		first = numbers[0]
	}
	if len(numbers) > 2 {
		step = numbers[1]
	}
	format := seqLayout(options, operands[0], operands[len(operands)-1])
	if format == "" || step == 0 {
		return Unknown
	}
	var out strings.Builder
	for n := first; step > 0 && n <= last || step < 0 && n >= last; n += step {
		if n != first {
			out.WriteString(options['s'])
		}
		if fmt.Fprintf(&out, format, float64(n)); out.Len() > MaxBytes {
			return Unknown
		}
	}
	return out.String()
}

// seqOptions returns the options by their letters. The operands start at the first argument that
// is not a known option.
func seqOptions(args []string) (options map[byte]string, operands []string) {
	options = map[byte]string{'s': "\n"}
	for ; len(args) > 0; args = args[1:] {
		if args[0] == "--" {
			return options, args[1:]
		} else if args[0] == "-w" || args[0] == "--equal-width" {
			options['w'] = ""
			continue
		}
		m := seqOption.FindStringSubmatch(args[0])
		if m == nil {
			break
		}
		if strings.HasPrefix(args[0], "-w") {
			options['w'] = ""
		}
		value := m[2] + strings.TrimPrefix(m[4], "=")
		if m[2]+m[4] == "" && len(args) > 1 {
			args = args[1:]
			value = args[0]
		}
		options[(m[1] + m[3])[0]] = value
	}
	return options, args
}

// seqLayout returns Go's format for a number, or "" if the options have none.
func seqLayout(options map[byte]string, first, last string) string {
	_, equalWidth := options['w']
	format, hasFormat := options['f']
	switch m := seqFormat.FindStringSubmatch(format); {
	case !hasFormat && equalWidth:
		return fmt.Sprintf("%%0%d.0f", max(len(strings.TrimPrefix(first, "+")), len(strings.TrimPrefix(last, "+"))))
	case !hasFormat:
		return "%.0f"
	case equalWidth || m == nil:
		return ""
	default:
		return m[1] + strings.Replace(m[2], "g", ".6g", 1) + m[3] // C's default precision
	}
}
