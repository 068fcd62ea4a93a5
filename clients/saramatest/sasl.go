package saramatest

import (
	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func setSASL(config *sarama.Config, c fakekafka.ClientConfig) {
	s := &config.Net.SASL
	s.Enable, s.Mechanism = c.Mechanism != "", sarama.SASLMechanism(c.Mechanism)
	s.User, s.Password, s.AuthIdentity, s.SCRAMAuthzID = c.User, c.Password, "", ""
	if s.Enable {
		s.Handshake, s.Version = true, sarama.SASLHandshakeV1
	}
	switch s.Mechanism {
	case sarama.SASLTypeSCRAMSHA256:
		s.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &scramClient{hash: scram.SHA256} }
	case sarama.SASLTypeSCRAMSHA512:
		s.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &scramClient{hash: scram.SHA512} }
	case sarama.SASLTypeOAuth:
		s.TokenProvider = token(c.Password)
	}
}

type token string

func (t token) Token() (*sarama.AccessToken, error) {
	return &sarama.AccessToken{Token: string(t)}, nil
}

type scramClient struct {
	hash scram.HashGeneratorFcn
	*scram.ClientConversation
}

// Begin does not apply SASLprep, because Kafka does not.
func (s *scramClient) Begin(user, password, authzID string) error {
	client, err := s.hash.NewClientUnprepped(user, password, authzID)
	if err == nil {
		s.ClientConversation = client.NewConversation()
	}
	return err
}
