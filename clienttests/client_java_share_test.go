package clienttests

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func javaArgs(classPath string, args ...string) []string {
	return append([]string{"-XX:TieredStopAtLevel=1", "-Xmx256m", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", classPath}, args...)
}

func TestJavaShareConsumer(t *testing.T) { javaShareConsumer(t) }

func javaShareConsumer(t *testing.T, mavenArgs ...string) {
	t.Parallel()
	_, path := compiled(t, "ShareWorker", mavenArgs...)
	e := broker(t)
	topic, group := e.topic(t, "jobs"), e.group(t, "workers")
	require.NoError(t, franz{}.create(e.ctx, e.addr, topic, 1))
	e.awaitTopic(t, topic, 1)
	cl, err := kgo.NewClient(kgo.SeedBrokers(e.addr), kgo.DefaultProduceTopic(topic))
	require.NoError(t, err)
	defer cl.Close()
	alter := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "share.auto.offset.reset", Value: kmsg.StringPtr("earliest")}},
	}}}
	altered, err := alter.RequestWith(e.ctx, cl)
	require.NoError(t, err)
	require.Zero(t, altered.Resources[0].ErrorCode)
	for _, value := range []string{"ACCEPT", "RELEASE", "REJECT", "RENEW"} {
		require.NoError(t, cl.ProduceSync(e.ctx, kgo.StringRecord(value)).FirstErr())
	}

	args := javaArgs(path, "ShareWorker", topic, "9")
	config := fakekafka.ClientConfig{Addrs: []string{e.addr}, ClientID: "worker", ShortTimers: true}
	for key, value := range config.Java(map[string]string{"group.id": group, "share.acknowledgement.mode": "explicit"}) {
		args = append(args, key+"="+value)
	}
	cmd := exec.CommandContext(e.ctx, "java", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	require.NoError(t, err, "%s", out)
	require.ElementsMatch(t, strings.Fields("ACCEPT/1 REJECT/1 RENEW/1 RENEW/1 RELEASE/1 RELEASE/2 RELEASE/3 RELEASE/4 RELEASE/5"), strings.Fields(string(out)))
}
