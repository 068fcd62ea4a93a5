//go:build long || e2e

package saslwire

import (
	"cmp"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// TestVerdicts compares which logins succeed, and as which principal.
func TestVerdicts(t *testing.T) {
	for _, version := range []string{"4.3", "3.9", "3.6"} {
		t.Run(version, func(t *testing.T) {
			client, strict := start(t, fakekafka.Version(version))
			v := &verdicts{script: script{t: t, addr: client}}
			v.plain()
			v.scram()
			v.bearerMessages()
			v.unsecuredTokens()
			v.addr = strict
			v.validatorOptions()
			compare(t, "testdata/verdicts-"+version+".txt", v.lines.String())
		})
	}
}

// verdicts writes one line per login.
type verdicts struct {
	script
	lines strings.Builder
}

// try logs in on a new connection. next returns the message that follows a challenge, or "".
func (v *verdicts) try(mechanism, title, message string, next func(challenge string) string) {
	v.connect(title)
	defer v.nc.Close()
	fmt.Fprintf(&v.lines, "%s %s => ", mechanism, title)
	v.ask(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: mechanism})
	for n := 1; n == 1 || message != ""; n++ {
		resp, ok := v.ask(&kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte(message)}).(*kmsg.SASLAuthenticateResponse)
		switch {
		case !ok:
			fmt.Fprintf(&v.lines, "closed at message %d\n", n)
			return
		case resp.ErrorCode != 0:
			fmt.Fprintf(&v.lines, "error %d at message %d\n", resp.ErrorCode, n)
			return
		case strings.HasPrefix(string(resp.SASLAuthBytes), "{"):
			fmt.Fprintf(&v.lines, "%s, ", resp.SASLAuthBytes)
		}
		message = next(string(resp.SASLAuthBytes))
	}
	// A new delegation token names the connection's principal as its owner.
	switch resp, ok := v.ask(&kmsg.CreateDelegationTokenRequest{Version: 2, MaxLifetimeMillis: -1}).(*kmsg.CreateDelegationTokenResponse); {
	case !ok:
		fmt.Fprintln(&v.lines, "accepted, then closed")
	case resp.ErrorCode != 0:
		fmt.Fprintf(&v.lines, "accepted, then error %d\n", resp.ErrorCode)
	default:
		fmt.Fprintf(&v.lines, "%q\n", resp.PrincipalType+":"+resp.PrincipalName)
	}
}

func (v *verdicts) plain() {
	for _, message := range []string{
		"|alice|alice-secret", "alice|alice|alice-secret", "bob|alice|alice-secret", "Alice|alice|alice-secret",
		"User:alice|alice|alice-secret", "alice||alice-secret", "|Alice|alice-secret", "| alice|alice-secret",
		"|alice|alice-secret ", "|alice|alice-secret\n", "|alice|alice-secret|", "|alice|", "|nobody|", "||",
		"alice|alice-secret", "", "|zoë|pässword", "zoë|zoë|pässword", "|zoe\u0308|pässword", "|zo\xeb|p\xe4ssword",
		"|a b,=c| x ", "|a b,=c|x", "|a b=2C=3Dc| x ",
	} {
		v.try("PLAIN", fmt.Sprintf("%+q", message), strings.ReplaceAll(message, "|", "\x00"), func(string) string { return "" })
	}
}

// scramLogin is a SCRAM-SHA-256 login. Its proof covers the messages as sent (RFC 5802).
type scramLogin struct {
	first    string
	final    string // without the proof; NONCE stands for the broker's nonce
	password string
}

func (v *verdicts) tryScram(title string, l scramLogin) {
	mac := func(key []byte, text string) []byte {
		m := hmac.New(sha256.New, key)
		m.Write([]byte(text))
		return m.Sum(nil)
	}
	header := strings.SplitAfterN(l.first, ",", 3)
	var signature string
	v.try("SCRAM-SHA-256", title, l.first, func(challenge string) string {
		if signature != "" {
			require.Equal(v.t, signature, challenge, title)
			return ""
		}
		fields := strings.Split(challenge, ",")
		salt, err := base64.StdEncoding.DecodeString(fields[1][2:])
		require.NoError(v.t, err)
		salted := saltPassword(v.t, cmp.Or(l.password, "secret"), salt)
		binding := base64.StdEncoding.EncodeToString([]byte(header[0] + header[1]))
		final := strings.ReplaceAll(cmp.Or(l.final, "c="+binding+",r=NONCE"), "NONCE", fields[0][2:])
		signed := header[2] + "," + challenge + "," + final
		proof := mac(salted, "Client Key")
		stored := sha256.Sum256(proof)
		for i, b := range mac(stored[:], signed) {
			proof[i] ^= b
		}
		signature = "v=" + base64.StdEncoding.EncodeToString(mac(mac(salted, "Server Key"), signed))
		return final + ",p=" + base64.StdEncoding.EncodeToString(proof)
	})
}

func saltPassword(t *testing.T, password string, salt []byte) []byte {
	salted, err := pbkdf2.Key(sha256.New, password, salt, 4096, sha256.Size)
	require.NoError(t, err)
	return salted
}

func (v *verdicts) scram() {
	v.logins("creating credentials", user("alice"))
	var create kmsg.AlterUserSCRAMCredentialsRequest
	for _, name := range []string{"erin", "zoë", "a,b", "a=b", "a=2Cb", "a b", "a\tb", "svc@example.com", `dom\user`} {
		create.Upsertions = append(create.Upsertions, kmsg.AlterUserSCRAMCredentialsRequestUpsertion{
			Name: name, Mechanism: 1, Iterations: 4096, Salt: []byte("salt"), SaltedPassword: saltPassword(v.t, "secret", []byte("salt")),
		})
	}
	v.change(&create)
	token := v.change(&kmsg.CreateDelegationTokenRequest{Version: 2, MaxLifetimeMillis: -1}).(*kmsg.CreateDelegationTokenResponse)

	for _, first := range []string{
		// Names
		"n,,n=erin,r=abc", "n,,n=Erin,r=abc", "n,,n= erin,r=abc", "n,,n=,r=abc", "n,,n=zoë,r=abc", "n,,n=a b,r=abc",
		"n,,n=a\tb,r=abc", "n,,n=svc@example.com,r=abc", `n,,n=dom\user,r=abc`, "n,,n=a=2Cb,r=abc", "n,,n=a=2cb,r=abc",
		"n,,n=a,b,r=abc", "n,,n=a=3Db,r=abc", "n,,n=a=b,r=abc", "n,,n=a=3D2Cb,r=abc",
		// Headers and authorization IDs
		"y,,n=erin,r=abc", "p=tls-unique,,n=erin,r=abc", "n,a=erin,n=erin,r=abc", "n,a=,n=erin,r=abc", "n,erin,n=erin,r=abc",
		"n,a=bob,n=erin,r=abc", "n,a=a=2Cb,n=a=2Cb,r=abc", "n,a=a=3Db,n=a=3Db,r=abc", "n,a=a=2Cb,n=a=3D2Cb,r=abc",
		"n,a=a b,n=a b,r=abc", "n,,m=x,n=erin,r=abc", "n,,r=abc,n=erin", "n,,n=erin", "",
		// Nonces
		"n,,n=erin,r=", "n,,n=erin,r=a b", "n,,n=erin,r=é", "n,,n=erin,r=a+/=~!", "n,,n=erin,r=abc\n",
		// Extensions
		"n,,n=erin,r=abc,key=value", "n,,n=erin,r=abc,key=a=b c", "n,,n=erin,r=abc,a=1,b=2", "n,,n=erin,r=abc,a=1,a=2",
		"n,,n=erin,r=abc,my_key=value", "n,,n=erin,r=abc,key1=value", "n,,n=erin,r=abc,key=", "n,,n=erin,r=abc,key",
		"n,,n=erin,r=abc,key=é", "n,,n=erin,r=abc,", "n,,n=erin,r=abc,tokenauth=false", "n,,n=erin,r=abc,tokenauth=true",
		"n,,n=erin,r=abc,TokenAuth=true", "n,,n=erin,r=abc,tokenauth=1",
	} {
		v.tryScram(fmt.Sprintf("%+q", first), scramLogin{first: first})
	}
	for _, final := range []string{
		"c=biws,r=abcNONCE", // librdkafka before 2.6.1
		"c=biws,r=abc", "c=biws,r=NONCEx", "c=biws,r=", "c=biws,r=a NONCE", "c=eSws,r=NONCE", "c=,r=NONCE", "c=biw,r=NONCE",
		"c=bh==,r=NONCE", "c=n,,,r=NONCE", "r=NONCE", "c=biws,r=NONCE,key=value",
	} {
		v.tryScram(fmt.Sprintf("final %q", final), scramLogin{first: "n,,n=erin,r=abc", final: final})
	}
	v.tryScram("authorization ID that the final message omits", scramLogin{first: "n,a=erin,n=erin,r=abc", final: "c=biws,r=NONCE"})
	v.tryScram("wrong password", scramLogin{first: "n,,n=erin,r=abc", password: "wrong"})
	v.tryScram("wrong password and repeated nonce", scramLogin{first: "n,,n=erin,r=abc", final: "c=biws,r=abcNONCE", password: "wrong"})
	for _, first := range []string{
		"n,,n=ID,r=abc,tokenauth=true", "n,,n=ID,r=abc,tokenauth=TRUE", "n,,n=ID,r=abc,TOKENAUTH=true", "n,,n=ID,r=abc",
		"n,a=ID,n=ID,r=abc,tokenauth=true", "n,a=alice,n=ID,r=abc,tokenauth=true",
	} {
		password := base64.StdEncoding.EncodeToString(token.HMAC)
		v.tryScram(fmt.Sprintf("token %q", first), scramLogin{first: strings.ReplaceAll(first, "ID", token.TokenID), password: password})
	}
}

func unsigned(header, claims string) string {
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(header)) + "." + encode([]byte(claims)) + "."
}

const none = `{"alg":"none"}`

func (v *verdicts) tryBearer(title, message string) {
	v.try("OAUTHBEARER", title, strings.ReplaceAll(message, "|", "\x01"), func(challenge string) string {
		if challenge == "" {
			return ""
		}
		return "\x01"
	})
}

func (v *verdicts) tryToken(title, token string) { v.tryBearer(title, "n,,|auth=Bearer "+token+"||") }

// bearerMessages varies the message around a valid token. A token that is well-formed but no JWT
// reaches the validator, whose rejection is a challenge.
func (v *verdicts) bearerMessages() {
	tokenOf := func(sub string) string { return unsigned(none, fmt.Sprintf(`{"sub":%q,"exp":4000000000}`, sub)) }
	tokens := strings.NewReplacer("JWT", tokenOf("a"), "COMMA", tokenOf("a,b"), "ESCAPED", tokenOf("a=2Cb"), "ZOE", tokenOf("zoë"))
	for _, message := range []string{
		"n,,|auth=Bearer JWT||", "y,,|auth=Bearer JWT||", "n,|auth=Bearer JWT||", "n,,auth=Bearer JWT||", "n,,|auth=Bearer JWT|",
		"n,,|auth=Bearer JWT|||", "n,,|auth=Bearer JWT||\n", "n,,||", "|", "",
		// Authorization IDs
		"n,a=a,|auth=Bearer JWT||", "n,a=b,|auth=Bearer JWT||", "n,a=,|auth=Bearer JWT||", "n,a,|auth=Bearer JWT||",
		"n,a=a,b,|auth=Bearer COMMA||", "n,a=a=2Cb,|auth=Bearer COMMA||", "n,a=a=2Cb,|auth=Bearer ESCAPED||",
		"n,a=zoë,|auth=Bearer ZOE||", "n,a=b,|auth=Bearer opaque||",
		// Schemes and tokens
		"n,,|auth=bearer JWT||", "n,,|auth=BEARER   JWT||", "n,,|auth=Basic JWT||", "n,,|auth=JWT||", "n,,|Auth=Bearer JWT||",
		"n,,|auth= Bearer JWT||", "n,,|auth=Bearer\tJWT||", "n,,|auth=Bearer JWT ||", "n,,|auth=Bearer JWT\n||",
		"n,,|auth=Bearer Bearer JWT||", "n,,|auth=Bearer ||", `n,,|auth=Bearer "JWT"||`, "n,,|auth=Bearer a-_.0||",
		"n,,|auth=Bearer a~||", "n,,|auth=Bearer a+b||", "n,,|auth=Bearer a/b||", "n,,|auth=Bearer ab==||", "n,,|auth=Bearer a=b||",
		"n,,|auth=Bearer ==||", "n,,|auth=Bearer a:b||", "n,,|auth=Bearer a!||", "n,,|auth=Bearer é||",
		"n,,|auth=Bearer x|auth=Bearer JWT||", "n,,|auth=Bearer JWT|auth=Bearer x||",
		// Extensions
		"n,,|auth=Bearer JWT|logicalCluster=lkc-1|identityPoolId=pool-1||", "n,,|host=h|port=9092|auth=Bearer JWT||",
		"n,,|auth=Bearer JWT|logical_cluster=x||", "n,,|auth=Bearer JWT|trace-id=x||", "n,,|auth=Bearer JWT|key1=x||",
		"n,,|auth=Bearer JWT|a.b=x||", "n,,|auth=Bearer JWT|=x||", "n,,|auth=Bearer JWT|a=||", "n,,|auth=Bearer JWT|a||",
		"n,,|auth=Bearer JWT|a=b=c, d\t\r\n||", "n,,|auth=Bearer JWT|a= ||", "n,,|auth=Bearer JWT|a=é||",
		"n,,|auth=Bearer JWT|a=\x7f||", "n,,|auth=Bearer JWT|a=1|a=2||", "n,,|auth=Bearer JWT||a=1||",
	} {
		v.tryBearer(fmt.Sprintf("%+q", message), tokens.Replace(message))
	}
	var many strings.Builder
	for i := range 100 {
		fmt.Fprintf(&many, "|%c%c=x", 'a'+i/10, 'a'+i%10)
	}
	v.tryToken("100 extensions", tokenOf("a")+many.String())
}

func (v *verdicts) unsecuredTokens() {
	const valid = `{"sub":"a","exp":4000000000}`
	for _, claims := range []string{
		`{"Sub":"a","exp":4000000000}`, `{"sub":"a","Exp":4000000000}`, `{"sub":"a","SUB":"b","exp":4000000000,"EXP":1,"IAT":"x"}`,
		`{"sub":"a","sub":"b","exp":4000000000}`, `{"exp":4000000000}`, `{"sub":"a"}`, `{}`, `[]`, `null`, `{`, valid + " x", valid + valid,
		" " + valid + "\n", "\ufeff" + valid,
		`{"sub":"a","exp":"4000000000"}`, `{"sub":"a","exp":null}`, `{"sub":"a","exp":4000000000.5}`, `{"sub":"a","exp":4e9}`,
		`{"sub":"a","exp":4000000000000}`, `{"sub":"a","exp":0}`, `{"sub":"a","exp":-1}`, `{"sub":"a","exp":1000000000}`,
	} {
		v.tryToken(fmt.Sprintf("claims %+q", claims), unsigned(none, claims))
	}
	for _, sub := range []string{
		`""`, `" "`, `"\t\u0001"`, `"\u00a0"`, `"\u2003"`, `" a "`, `"User:a"`, `"zoë"`, `"a,b=c"`, `"\u0061"`, `"???>>>~~~"`,
		`1`, `true`, `null`, `["a"]`, `{"a":1}`,
	} {
		v.tryToken(fmt.Sprintf("sub %+q", sub), unsigned(none, `{"exp":4000000000,"sub":`+sub+`}`))
	}
	for _, claim := range []string{
		`"iat":1000000000`, `"iat":1000000000.5`, `"iat":0`, `"iat":-1`, `"iat":3900000000`, `"iat":1000000000000`, `"iat":"1"`, `"iat":null`,
		`"nbf":3900000000`, `"nbf":"x"`, `"aud":["x"],"iss":1,"x":{"y":1e999}`,
		`"scope":"a b"`, `"scope":""`, `"scope":["a",1,null]`, `"scope":[]`, `"scope":1`, `"scope":null`, `"scope":true`, `"scope":{}`,
	} {
		v.tryToken("claim "+claim, unsigned(none, `{"sub":"a","exp":4000000000,`+claim+`}`))
	}
	for _, header := range []string{`{"alg":"none","typ":"JWT"}`, `{"alg":"None"}`, `{"Alg":"none"}`, `{"alg":"HS256"}`, `{"alg":null}`, `{"alg":["none"]}`, `{}`, ``} {
		v.tryToken("header "+header, unsigned(header, valid))
	}
	token := unsigned(none, valid)
	v.tryToken("no final dot", strings.TrimSuffix(token, "."))
	v.tryToken("two final dots", token+".")
	v.tryToken("a signature", token+"c2ln")
	v.tryToken("a signature and a dot", token+"c2ln.")
	v.tryToken("padded claims", strings.TrimSuffix(token, ".")+"==.")
	v.tryToken("padding after the dot", token+"=")
	v.tryToken("standard base64", strings.NewReplacer("-", "+", "_", "/").Replace(unsigned(none, `{"sub":"???>>>~~~","exp":4000000000}`)))
}

// validatorOptions needs the listener STRICT, whose JAAS options configure the validator.
func (v *verdicts) validatorOptions() {
	at := func(d time.Duration) string { return fmt.Sprint(time.Now().Add(d).Unix()) }
	times := strings.NewReplacer("-30m", at(-30*time.Minute), "-2h", at(-2*time.Hour), "+30m", at(30*time.Minute), "+2h", at(2*time.Hour))
	for _, claims := range []string{
		`"azp":"a","sub":"b","scp":["read","write"],"exp":+2h`, `"sub":"a","scp":["read","write"],"exp":+2h`,
		`"azp":"a","scp":[" write ","x","read"],"scope":1,"exp":+2h`, `"azp":"a","scp":["read"],"exp":+2h`,
		`"azp":"a","scp":"read write","exp":+2h`, `"azp":"a","scope":["read","write"],"exp":+2h`, `"azp":"a","exp":-2h`,
		`"azp":"a","scp":["read","write"],"iat":+30m,"exp":+2h`, `"azp":"a","scp":["read","write"],"iat":+2h,"exp":4000000000`,
		`"azp":"a","scp":["read","write"],"iat":+30m,"exp":+30m`, `"azp":"a","scp":["read","write"],"exp":-30m`,
		`"azp":"a","scp":["read","write"],"exp":-2h`,
	} {
		v.tryToken("with options "+claims, unsigned(none, "{"+times.Replace(claims)+"}"))
	}
}
