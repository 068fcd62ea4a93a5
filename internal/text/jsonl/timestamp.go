package jsonl

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// timestamp parses an envelope's timestamp: null, a date and time with a zone, or a Unix time.
func (r *Reader) timestamp(raw []byte) (time.Time, error) {
	text := string(raw)
	switch raw[0] {
	case 'n':
		return time.Time{}, nil
	case '"':
		text = strings.TrimSpace(string(unquote(raw)))
		if t, ok := parseDate(text); ok {
			return t, nil
		}
	}
	unit := r.options.Format.TimeUnit
	whole, err := strconv.ParseInt(text, 10, 64)
	number := float64(whole)
	isInteger := err == nil
	if !isInteger {
		number, err = strconv.ParseFloat(text, 64)
	}
	// Shorter digits in quotes can be a date, such as 20260102.
	if err != nil || !isInteger && !(math.Abs(number) < 9e18) || raw[0] == '"' && unit == 0 && number < 1e9 {
		return time.Time{}, fmt.Errorf("expected Unix milliseconds or RFC 3339 with a time zone (2026-01-02T15:04:05Z), got %.60q", text)
	}
	if unit == 0 {
		unit = time.Millisecond
		if likely := unitNames[likelyUnit(number)]; likely != "" {
			problem := fmt.Sprintf("the timestamp %.60s looks like %s", text, likely)
			choice := fmt.Sprintf("%s converts it, and %s keeps it", r.setting(likely), r.setting("milliseconds"))
			if !isInteger || raw[0] == '"' {
				return time.Time{}, fmt.Errorf("%s; %s", problem, choice)
			}
			r.warn(warnUnit, "%s, but is read as milliseconds (in the year %d); %s", problem, time.UnixMilli(whole).UTC().Year(), choice)
		}
	}
	millis := number * (float64(unit) / float64(time.Millisecond))
	switch {
	case isInteger && unit <= time.Millisecond:
		return time.UnixMilli(whole / int64(time.Millisecond/unit)), nil
	case unit == time.Second && math.Abs(number) >= 1e11:
		return time.Time{}, fmt.Errorf("%.60s is too large for the seconds that %s specifies", text, r.setting("seconds"))
	}
	return time.UnixMilli(int64(math.Round(millis))), nil
}

// likelyUnit returns the unit other than milliseconds in which a Unix time lies between the years
// 1973 and 2286, or 0.
func likelyUnit(n float64) time.Duration {
	for _, unit := range [...]time.Duration{time.Second, time.Microsecond, time.Nanosecond} {
		if seconds := n * unit.Seconds(); seconds >= 1e8 && seconds < 1e10 {
			return unit
		}
	}
	return 0
}

// looseDate matches the relatives of RFC 3339 that strftime, PostgreSQL, Java and Go print. Its
// groups are the date, the hour and minute, the second, and the offset's hours and minutes.
var looseDate = regexp.MustCompile(`(?i)^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d(?:[.,]\d+)?)? ?` +
	`(?:Z|UTC|GMT|([+-]\d\d)(?::?(\d\d))?(?: [A-Z]{3,5}| [+-]\d{2,4})?)(?:\[[\w/+-]+\])?$`)

func parseDate(text string) (time.Time, bool) {
	if len(text) < len("2006-01-02T15:04Z") || text[4] != '-' {
		return time.Time{}, false
	}
	text = text[:10] + strings.Replace(text[10:11], " ", "T", 1) + text[11:]
	for _, layout := range [...]string{time.RFC3339, "2006-01-02T15:04:05Z0700"} {
		if t, err := time.Parse(layout, text); err == nil {
			return t, true
		}
	}
	m := looseDate.FindStringSubmatch(text)
	if m == nil {
		return time.Time{}, false
	}
	t, err := time.Parse(time.RFC3339, m[1]+"T"+m[2]+cmp.Or(m[3], ":00")+cmp.Or(m[4], "+00")+":"+cmp.Or(m[5], "00"))
	return t, err == nil
}
