package kafkagotest

import (
	"context"
	"fmt"

	"github.com/segmentio/kafka-go/sasl"
	"github.com/segmentio/kafka-go/sasl/plain"
	"github.com/xdg-go/scram"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func mechanism(c fakekafka.ClientConfig) sasl.Mechanism {
	switch c.Mechanism {
	case "PLAIN":
		return plain.Mechanism{Username: c.User, Password: c.Password}
	case "SCRAM-SHA-256":
		return scramMechanism{c.Mechanism, scram.SHA256, c.User, c.Password}
	case "SCRAM-SHA-512":
		return scramMechanism{c.Mechanism, scram.SHA512, c.User, c.Password}
	case "OAUTHBEARER":
		return bearerToken(c.Password)
	}
	return nil
}

// scramMechanism does not apply SASLprep, because Kafka does not. kafka-go's own mechanism does.
type scramMechanism struct {
	name           string
	hash           scram.HashGeneratorFcn
	user, password string
}

func (m scramMechanism) Name() string { return m.name }

func (m scramMechanism) Start(context.Context) (sasl.StateMachine, []byte, error) {
	client, err := m.hash.NewClientUnprepped(m.user, m.password, "")
	if err != nil {
		return nil, nil, err
	}
	session := scramSession{client.NewConversation()}
	first, err := session.Step("")
	return session, []byte(first), err
}

type scramSession struct{ *scram.ClientConversation }

func (s scramSession) Next(_ context.Context, challenge []byte) (done bool, response []byte, err error) {
	text, err := s.Step(string(challenge))
	return s.Done(), []byte(text), err
}

// bearerToken is the OAUTHBEARER mechanism (RFC 7628), which kafka-go lacks.
type bearerToken string

func (bearerToken) Name() string { return "OAUTHBEARER" }

func (t bearerToken) Start(context.Context) (sasl.StateMachine, []byte, error) {
	return t, []byte("n,,\x01auth=Bearer " + t + "\x01\x01"), nil
}

func (bearerToken) Next(_ context.Context, challenge []byte) (done bool, response []byte, err error) {
	if len(challenge) > 0 {
		return false, nil, fmt.Errorf("the broker rejected the token: %s", challenge)
	}
	return true, nil, nil
}
