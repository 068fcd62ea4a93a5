package sasl

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"

	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// UnsecuredJWT is Kafka's default validator, which accepts unsigned JWTs. The zero value has
// Kafka's defaults.
type UnsecuredJWT struct {
	principalClaim, scopeClaim string
	requiredScope              []string
	skew                       time.Duration
}

// ConfigureJWT returns the validator for the options of a sasl.jaas.config value.
func ConfigureJWT(options map[string]string) (UnsecuredJWT, error) {
	option := func(name string) string { return strings.TrimSpace(options["unsecuredValidator"+name]) }
	skew, err := strconv.ParseUint(cmp.Or(option("AllowableClockSkewMs"), "0"), 10, 31)
	if err != nil {
		return UnsecuredJWT{}, errors.New("unsecuredValidatorAllowableClockSkewMs must be a number from 0 to 2147483647")
	}
	return UnsecuredJWT{option("PrincipalClaimName"), option("ScopeClaimName"), strings.Fields(option("RequiredScope")), Millis(int64(skew))}, nil
}

// scopeError lists the required scope, of which a token lacks a part.
type scopeError []string

func (e scopeError) Error() string {
	return fmt.Sprintf("the token lacks a part of the required scope %q; Kafka reads a string claim as one item", []string(e))
}

// disconnectError rejects a token for which Kafka closes the connection without a response.
type disconnectError string

func (e disconnectError) Error() string { return string(e) }

func (v UnsecuredJWT) validate(token string, now time.Time, r *release.Release) (user string, expires time.Time, err error) {
	claims, err := parseUnsigned(token, r)
	if err != nil {
		return "", expires, err
	}
	principalClaim, scopeClaim := cmp.Or(v.principalClaim, "sub"), cmp.Or(v.scopeClaim, "scope")
	user, _ = claims.text(principalClaim)
	exp, hasExp := claims.millis("exp")
	iat, hasIat := claims.millis("iat")
	scope, hasScope := claims.list(scopeClaim)
	_, givesIat := claims["iat"]
	switch {
	case trim(user) == "" || !hasExp:
		err = fmt.Errorf("the claims %s (a string) and exp (a number) are required; their names are case-sensitive", principalClaim)
	case givesIat && !hasIat:
		err = errors.New("the claim iat is not a number")
	case !hasScope:
		err = fmt.Errorf("the claim %s is neither a string nor a list", scopeClaim)
	case exp <= float64(now.Add(-v.skew).UnixMilli()):
		err = errors.New("the token has expired")
	case hasIat && iat >= exp:
		err = errors.New("the claim iat is after exp, or equal to it")
	case hasIat && iat > float64(now.Add(v.skew).UnixMilli()):
		err = errors.New("the claim iat is in the future; it counts seconds")
	case slices.ContainsFunc(v.requiredScope, func(item string) bool { return !slices.Contains(scope, item) }):
		err = scopeError(v.requiredScope)
	}
	return user, time.UnixMilli(int64(min(max(exp, 0), 1e15))), err
}

func parseUnsigned(token string, r *release.Release) (jsonObject, error) {
	encoding := base64.RawURLEncoding
	if r.Before(4, 2) { // KAFKA-17089
		if encoding = base64.RawStdEncoding; strings.ContainsAny(token, "-_") && strings.HasSuffix(token, ".") {
			return nil, errors.New("before Kafka 4.2, the default validator cannot decode a JWT that contains - or _; change a claim")
		}
	}
	parts := strings.SplitN(token, ".", 4)
	if len(parts) != 3 {
		return nil, errors.New("not a JWT: it needs two dots, even without a signature")
	}
	header, hasHeader := decodeJWTPart(parts[0], encoding)
	claims, hasClaims := decodeJWTPart(parts[1], encoding)
	_, hasAlg := header["alg"]
	switch alg, _ := header.text("alg"); {
	case hasHeader && hasClaims && !hasAlg:
		return nil, disconnectError("the token's header has no alg")
	case hasAlg && (alg != "none" || parts[2] != ""):
		return nil, errors.New("the default validator accepts only unsigned JWTs; pass a validator to fakekafka.OAuthBearer")
	case !hasHeader || !hasClaims:
		return nil, errors.New("not a JWT")
	}
	return claims, nil
}

// decodeJWTPart reads the first JSON value, as Kafka does. Empty input is an empty object.
func decodeJWTPart(part string, encoding *base64.Encoding) (o jsonObject, ok bool) {
	data, err := encoding.DecodeString(part)
	if err != nil || len(data) == 0 {
		return nil, err == nil
	}
	d := json.NewDecoder(textfile.NewReader(bytes.NewReader(data)))
	d.UseNumber()
	err = d.Decode(&o)
	return o, err == nil
}

// jsonObject is a JWT's header or claims. Its methods convert values as Kafka does.
type jsonObject map[string]any

func asText(value any) string {
	switch value.(type) {
	case nil:
		return "null"
	case map[string]any, []any:
		return ""
	}
	return fmt.Sprint(value)
}

// text returns a value that is neither a number nor a list.
func (o jsonObject) text(name string) (string, bool) {
	value, ok := o[name]
	switch value.(type) {
	case json.Number, []any:
		return "", false
	}
	if !ok {
		return "", false
	}
	return asText(value), true
}

// millis converts a number of seconds.
func (o jsonObject) millis(name string) (float64, bool) {
	n, ok := o[name].(json.Number)
	seconds, _ := n.Float64() // infinite if it is out of range
	return math.Round(seconds * 1000), ok
}

// list returns the items of a list, or a text as the only item. It returns false for a number.
func (o jsonObject) list(name string) (items []string, ok bool) {
	if text, ok := o.text(name); ok {
		return []string{trim(text)}, true
	}
	values, ok := o[name].([]any)
	for _, value := range values {
		items = append(items, trim(asText(value)))
	}
	return items, ok || o[name] == nil
}

// trim removes what Java's String.trim does.
func trim(s string) string { return strings.TrimFunc(s, func(r rune) bool { return r <= ' ' }) }

// NewToken returns a token that the validator accepts, whatever the release.
func (v UnsecuredJWT) NewToken(user string, expires time.Time) string {
	claims := map[string]any{cmp.Or(v.principalClaim, "sub"): user, "exp": expires.Unix()}
	if len(v.requiredScope) > 0 {
		claims[cmp.Or(v.scopeClaim, "scope")] = v.requiredScope
	}
	text, _ := json.Marshal(claims) // cannot fail
	// Without these characters, the two base64 alphabets give the same result.
	var portable []byte
	for _, unit := range utf16.Encode([]rune(string(text))) {
		if unit >= '~' || unit == '?' {
			portable = fmt.Appendf(portable, `\u%04x`, unit)
		} else {
			portable = append(portable, byte(unit))
		}
	}
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"alg":"none"}`)) + "." + encode(portable) + "."
}
