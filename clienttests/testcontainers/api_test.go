package testcontainers_test

import (
	"context"
	"crypto/tls"
	"net/http"

	"github.com/testcontainers/testcontainers-go"

	"github.com/fakekafka/fakekafka/clients/testcontainers/kafka"
	"github.com/fakekafka/fakekafka/clients/testcontainers/redpanda"
)

//lint:file-ignore SA1019 The deprecated functions are part of the API.

// Every exported name of testcontainers-go's modules kafka and redpanda v0.45.0, with its type.
var (
	_ func(context.Context, string, ...option) (*kafka.KafkaContainer, error) = kafka.Run
	_ func(context.Context, ...option) (*kafka.KafkaContainer, error)         = kafka.RunContainer
	_ func(string) testcontainers.CustomizeRequestOption                      = kafka.WithClusterID
	_ func(*kafka.KafkaContainer, context.Context) ([]string, error)          = (*kafka.KafkaContainer).Brokers
	_ func(*kafka.KafkaContainer, context.Context) ([]string, error)          = (*kafka.KafkaContainer).BrokersTLS
	_ func(*kafka.KafkaContainer) (*tls.Config, error)                        = (*kafka.KafkaContainer).TLSConfig
	_ func() kafka.Option                                                     = kafka.WithTLS
	_ option                                                                  = kafka.Option(nil)
	_ testcontainers.Container                                                = &kafka.KafkaContainer{Container: testcontainers.Container(nil), ClusterID: ""}

	_ func(context.Context, string, ...option) (*redpanda.Container, error) = redpanda.Run
	_ func(context.Context, ...option) (*redpanda.Container, error)         = redpanda.RunContainer
	_ testcontainers.Container                                              = &redpanda.Container{Container: testcontainers.Container(nil)}
	_                                                                       = []func(*redpanda.Container, context.Context) (string, error){
		(*redpanda.Container).KafkaSeedBroker, (*redpanda.Container).AdminAPIAddress,
		(*redpanda.Container).SchemaRegistryAddress, (*redpanda.Container).HTTPProxyAddress,
	}

	_ option = redpanda.Option(nil)
	_        = []func() redpanda.Option{
		redpanda.WithEnableSASL, redpanda.WithEnableKafkaAuthorization, redpanda.WithEnableWasmTransform,
		redpanda.WithEnableSchemaRegistryHTTPBasicAuth, redpanda.WithAutoCreateTopics, redpanda.WithAdminAPIAuthentication,
	}
	_ func(string, string) redpanda.Option               = redpanda.WithNewServiceAccount
	_ func(...string) redpanda.Option                    = redpanda.WithSuperusers
	_ func([]byte, []byte) redpanda.Option               = redpanda.WithTLS
	_ func(string) redpanda.Option                       = redpanda.WithListener
	_ func(string, any) redpanda.Option                  = redpanda.WithBootstrapConfig
	_ func(redpanda.HTTPProxyAuthMethod) redpanda.Option = redpanda.WithHTTPProxyAuthMethod
	_                                                    = [...]redpanda.HTTPProxyAuthMethod{redpanda.HTTPProxyAuthMethodNone, redpanda.HTTPProxyAuthMethodHTTPBasic, redpanda.HTTPProxyAuthMethodOIDC}

	_ func(string) *redpanda.AdminAPIClient = redpanda.NewAdminAPIClient
	_ interface {
		WithHTTPClient(*http.Client) *redpanda.AdminAPIClient
		WithAuthentication(string, string) *redpanda.AdminAPIClient
		Username() string
		Password() string
		CreateUser(context.Context, string, string) error
	} = &redpanda.AdminAPIClient{BaseURL: ""}
)
