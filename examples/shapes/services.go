package shapes

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Notify posts the value of each record of the topic alerts to a URL.
func Notify(ctx context.Context, brokers, url string, client *http.Client) error {
	return consume(ctx, brokers, "notifier", []string{"alerts"}, func(ctx context.Context, r *kgo.Record) ([]*kgo.Record, error) {
		return nil, post(ctx, client, url, r.Value)
	})
}

// NotifyLater is like Notify, but moves an alert whose request has failed to the topic alerts-retry. It
// tries again a second later.
func NotifyLater(ctx context.Context, brokers, url string, client *http.Client) error {
	return consume(ctx, brokers, "notifier", []string{"alerts", "alerts-retry"}, func(ctx context.Context, r *kgo.Record) ([]*kgo.Record, error) {
		if r.Topic == "alerts-retry" {
			time.Sleep(time.Until(r.Timestamp.Add(time.Second)))
		}
		if post(ctx, client, url, r.Value) != nil {
			return []*kgo.Record{{Topic: "alerts-retry", Key: r.Key, Value: r.Value}}, nil
		}
		return nil, nil
	})
}

func post(ctx context.Context, client *http.Client, url string, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

// SignupSchema is the Avro schema of the topic signups.
const SignupSchema = `{"type": "record", "name": "Signup", "fields": [{"name": "user", "type": "string"}]}`

// Welcome writes a greeting to the topic greetings for each valid record of the topic signups.
func Welcome(ctx context.Context, brokers string) error {
	const header = 5 // a zero byte and the ID of the schema
	schema, err := avro.Parse(SignupSchema)
	if err != nil {
		return err
	}
	return consume(ctx, brokers, "welcome", []string{"signups"}, func(_ context.Context, r *kgo.Record) ([]*kgo.Record, error) {
		var signup struct {
			User string `avro:"user"`
		}
		if len(r.Value) < header || r.Value[0] != 0 {
			return nil, nil
		}
		if _, err := schema.Decode(r.Value[header:], &signup); err != nil {
			return nil, nil
		}
		return []*kgo.Record{{Topic: "greetings", Value: []byte("welcome, " + signup.User)}}, nil
	})
}

// Route copies each record of the topics sales and refunds to the topic payments. It also copies
// each refund to the topic audit.
func Route(ctx context.Context, brokers string) error {
	return consume(ctx, brokers, "router", []string{"sales", "refunds"}, func(_ context.Context, r *kgo.Record) ([]*kgo.Record, error) {
		copies := []*kgo.Record{{Topic: "payments", Key: r.Key, Value: r.Value}}
		if r.Topic == "refunds" {
			copies = append(copies, &kgo.Record{Topic: "audit", Key: r.Key, Value: r.Value})
		}
		return copies, nil
	})
}
