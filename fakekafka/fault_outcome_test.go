package fakekafka_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
)

func TestRequestCountsForTheAfterOfAWaitingRule(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		api   string
		first pairRule
	}{
		{"Produce", pairRule{"LoseReply", "all", 0}},
		{"Produce", pairRule{"FailReply", "all", fk.RequestTimedOut}},
		{"incremental Fetch", pairRule{"Fail", "topic", fk.NotLeaderOrFollower}},
	} {
		for _, counts := range []string{"After", "When"} {
			if counts == "When" && c.first.action == "Fail" { // as in a full fetch, When does not see failed partitions
				continue
			}
			t.Run(c.first.action+"/"+counts, func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					a, seen := pairAPIs[c.api], 0
					next := a.prepare(t, k)
					c.first.add(pairSelectors[c.first.selector](k.On(a.api).Times(1)))
					second := k.On(a.api).Topic("orders").Times(1)
					if counts == "After" {
						second.After(1)
					} else {
						second.When(func(*fk.Call) bool { seen++; return seen == 2 })
					}
					second.Fail(fk.KafkaStorageError)
					last := a.exchange(t, k, next(nil))
					require.Zero(t, second.Count())
					require.Equal(t, fk.KafkaStorageError, a.exchange(t, k, next(last.resp)).codes[0])
				}, fk.Topic("orders", 2))
			})
		}
	}
}

// Such a rule describes a lasting state, as when a topic denies all access.
func TestRuleWithoutALimitDoesNotKeepALaterOneWaiting(t *testing.T) {
	t.Parallel()
	eachPair(t, []string{"Fail", "FailReply"}, []string{"Drop", "LoseReply"}, []string{"partition 0"}, func(t *testing.T, k *fk.Cluster, a pairAPI, pair [2]pairRule) {
		require.Equal(t, [2]int{2, 1}, playPair(t, k, a, pair, [2]int{0, 1}))
	})
}

func TestFailWithoutALimitRejectsAWriteWhoseResponseIsLost(t *testing.T) {
	t.Parallel()
	for _, first := range []pairRule{{"LoseReply", "all", 0}, {"FailReply", "all", fk.RequestTimedOut}} {
		for selector, isStored := range map[string][2]bool{"partition 0": {false, true}, "topic": {}, "all": {}} {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				first.add(k.On(fk.Produce).Times(1))
				denied := pairSelectors[selector](k.On(fk.Produce)).Fail(fk.NotEnoughReplicas)
				got := pairAPIs["Produce"].exchange(t, k, produceTo(t, "orders", 0, 1))
				require.Equal(t, isStored, got.isStored)
				require.Equal(t, [2]fk.ErrorCode{first.code, first.code}, got.codes)
				require.Zero(t, denied.Count()) // and yet the test must not fail for an unused rule
			}, fk.Topic("orders", 2))
		}
	}
}

func TestLoseReplyActsOnAFetchThatFailsEntirely(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		session := openSession(t, k)
		k.On(fk.Fetch).Topic("orders").Optional().Fail(fk.TopicAuthorizationFailed)
		k.On(fk.Fetch).Times(1).LoseReply()
		dialRaw(t, k, "c").requireDisconnect(fetchFrom(0, session, 1, "orders"))
	}, fk.Topic("orders", 2))
}

func TestRulesWithTheSameOutcomeShareARequestUnlessBothAreLimited(t *testing.T) {
	t.Parallel()
	for _, action := range []string{"LoseReply", "FailReply"} {
		for _, times := range [][2]int{{0, 0}, {0, 1}, {1, 0}} {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				var rules [2]*fk.FaultRule
				for i := range rules {
					rules[i] = k.On(fk.Produce)
					if times[i] > 0 {
						rules[i].Times(times[i])
					}
					pairRule{action: action, code: fk.RequestTimedOut}.add(rules[i])
				}
				pairAPIs["Produce"].exchange(t, k, produceTo(t, "orders", 0, 1))
				require.Equal(t, []int{1, 1}, []int{rules[0].Count(), rules[1].Count()}, "%s %v", action, times)
			}, fk.Topic("orders", 2))
		}
	}
}

func TestRuleIsReservedAtARequestsArrival(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		rule := k.On(fk.Produce).FailReply(fk.RequestTimedOut)
		hold := k.On(fk.Produce).Hold()
		k.On(fk.Produce).Partition(1).Optional().Fail(fk.NotEnoughReplicas)
		client, req := dialRaw(t, k, "c"), produceTo(t, "orders", 0)
		client.Send(req)
		hold.Await(t)
		require.ErrorContains(t, checkNow(func(ctx context.Context) error { return rule.Counted(ctx, 1) }), "waits at a later rule")
		rule.Remove()
		hold.Release()
		require.Equal(t, 1, rule.Count())
		require.Equal(t, codes{0: fk.RequestTimedOut}, producedCodes(client.Receive(req)))
	}, fk.Topic("orders", 2))
}

func TestRepeatedErrorOfAPartitionDoesNotKeepALaterRuleWaiting(t *testing.T) {
	t.Parallel()
	eachPair(t, []string{"Fail"}, []string{"Drop", "LoseReply"}, []string{"partition 0", "partition 1"}, func(t *testing.T, k *fk.Cluster, a pairAPI, pair [2]pairRule) {
		require.Equal(t, [2]int{2, 1}, playPair(t, k, a, pair, [2]int{1000, 1}))
	})
}

func TestRepeatedErrorCountsWhenALaterRuleSendsItsCode(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.On(fk.Produce).Partition(0).Times(2).Fail(fk.NotEnoughReplicas)
		k.On(fk.Produce).Times(1).FailReply(fk.NotEnoughReplicas)
		client := dialRaw(t, k, "c")
		for _, want := range []fk.ErrorCode{fk.NotEnoughReplicas, fk.NotEnoughReplicas, 0} {
			require.Equal(t, want, producedCodes(client.Do(produceTo(t, "orders", 0, 1)))[0])
		}
	}, fk.Topic("orders", 2))
}

// Kafka returns these errors for a whole topic or request, so one rule would be enough.
func TestRulesForEachPartitionShareAWiderError(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		api        string
		code, next fk.ErrorCode
	}{
		{"Produce", fk.TopicAuthorizationFailed, fk.NotEnoughReplicas},
		{"OffsetCommit", fk.GroupAuthorizationFailed, fk.OffsetMetadataTooLarge},
	} {
		for _, action := range []string{"Fail", "FailReply"} {
			for _, times := range [][2]int{{0, 0}, {1, 1}} {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					pair := [2]pairRule{{action, "partition 0", c.code}, {action, "partition 1", c.code}}
					require.Equal(t, [2]int{1, 1}, playPair(t, k, pairAPIs[c.api], pair, times), pair)
				}, fk.Topic("orders", 2))
			}
		}
		for _, times := range [][2]int{{1, 0}, {1, 1}} {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				pair := [2]pairRule{{"Fail", "partition 0", c.code}, {"Fail", "partition 1", c.next}}
				require.Equal(t, [2]int{1, 2}, playPair(t, k, pairAPIs[c.api], pair, times), pair)
			}, fk.Topic("orders", 2))
		}
	}
}

func TestRulesForEachTopicOfMetadataShareAWiderError(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.On(fk.Metadata).Topic("orders").Fail(fk.InvalidRequest)
		second := k.On(fk.Metadata).Topic("refunds").Fail(fk.InvalidRequest)
		dialRaw(t, k, "c").Do(brokertest.MetadataRequest("orders", "refunds"))
		require.Equal(t, 1, second.Count())
	}, fk.Topic("orders", 1), fk.Topic("refunds", 1))
}

func TestFailReplyFailsAWholeMetadataRequestAsFailDoes(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.On(fk.Metadata).Topic("orders").Times(1).Fail(fk.InvalidRequest)
		k.On(fk.Metadata).Topic("orders").Times(1).FailReply(fk.InvalidRequest)
		client, req := dialRaw(t, k, "c"), versioned(brokertest.MetadataRequest("orders"), 13)
		for range 2 {
			resp := client.Do(req).(*kmsg.MetadataResponse)
			require.EqualValues(t, fk.InvalidRequest, resp.ErrorCode)
			require.Empty(t, resp.Brokers)
		}
	}, fk.Topic("orders", 1))
}

func TestHookWithoutALimitSeesEveryRequest(t *testing.T) {
	t.Parallel()
	for _, first := range []pairRule{{"LoseReply", "all", 0}, {"Fail", "partition 0", fk.NotEnoughReplicas}} {
		for _, responds := range []bool{false, true} {
			t.Run(fmt.Sprint(first.action, "/responds=", responds), func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					rule, calls := pairSelectors[first.selector](k.On(fk.Produce).Times(1).Optional()), 0
					first.add(rule)
					hook := k.On(fk.Produce).Optional().Handle(func(c *fk.Call) (kmsg.Response, bool) {
						calls++
						return c.Request.ResponseKind(), responds
					})
					got := pairAPIs["Produce"].exchange(t, k, produceTo(t, "orders", 0, 1))
					require.Equal(t, 1, calls)
					require.Equal(t, !responds, got.isStored[1])
					isFaulty := got.resp == nil || got.codes[0] != 0
					require.Equal(t, !responds || first.closes(), isFaulty)
					require.Equal(t, isFaulty, rule.Count() == 1)
					require.Equal(t, !isFaulty, hook.Count() == 1)
				}, fk.Topic("orders", 2))
			})
		}
	}
}

func TestFailIsNotSpentOnAFetchWithoutItsPartitions(t *testing.T) {
	t.Parallel()
	for name, build := range map[string]func(k *fk.Cluster, session int32) *kmsg.FetchRequest{
		"close":       func(_ *fk.Cluster, id int32) *kmsg.FetchRequest { return fetchFrom(0, id, -1, "orders") },
		"wrong epoch": func(_ *fk.Cluster, id int32) *kmsg.FetchRequest { return fetchFrom(0, id, 7, "orders", 0) },
		"evicted": func(k *fk.Cluster, id int32) *kmsg.FetchRequest {
			k.FetchSessions().EvictAll()
			return fetchFrom(0, id, 1, "orders", 0)
		},
		"forgotten": func(_ *fk.Cluster, id int32) *kmsg.FetchRequest {
			req := fetchFrom(0, id, 1, "orders")
			req.ForgottenTopics = []kmsg.FetchRequestForgottenTopic{{Topic: "orders", Partitions: []int32{0, 1}}}
			return req
		},
	} {
		for _, selector := range allPairSelectors {
			t.Run(name+"/"+selector, func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					req := build(k, openSession(t, k))
					rule := pairSelectors[selector](k.On(fk.Fetch).Times(1)).Fail(fk.NotLeaderOrFollower)
					client := dialRaw(t, k, "c")
					require.Empty(t, fetchedCodes(client.Do(req)))
					require.Zero(t, rule.Count())
					require.NotEmpty(t, brokertest.ErrorCodes(client.Do(fetchFrom(0, 0, 0, "orders", 0, 1))))
				}, fk.Topic("orders", 2))
			})
		}
	}
}

func TestWaitingFetchSpendsOneLoseReply(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		client, req := dialRaw(t, k, "c"), fetchFrom(time.Minute, 0, -1, "orders", 0)
		client.Send(req)
		synctest.Wait()
		k.On(fk.Fetch).Times(1).LoseReply()
		second := k.On(fk.Fetch).Times(1).LoseReply()
		k.Topic("orders").Produce(fk.V("a"))
		require.Empty(t, client.AwaitClosed())
		require.Zero(t, second.Count())
		dialRaw(t, k, "c").requireDisconnect(req)
	}, fk.Topic("orders", 1), fk.MaxFetchWait(time.Minute))
}

func offsetsOfBothPartitions() *kmsg.OffsetFetchRequest {
	topics := []kmsg.OffsetFetchRequestGroupTopic{{Topic: "orders", Partitions: []int32{0, 1}}}
	return &kmsg.OffsetFetchRequest{Version: 8, Groups: []kmsg.OffsetFetchRequestGroup{{Group: "g", Topics: topics}}}
}

func TestErrorOfAGroupReplacesALastingErrorOfAPartition(t *testing.T) {
	t.Parallel()
	for _, code := range []fk.ErrorCode{fk.UnstableOffsetCommit, fk.TopicAuthorizationFailed} {
		for _, selector := range []string{"all", "topic"} {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				lasting := k.On(fk.OffsetFetch).Partition(0).Optional().Fail(code)
				pairSelectors[selector](k.On(fk.OffsetFetch).Times(1)).Fail(fk.CoordinatorLoadInProgress)
				resp := dialRaw(t, k, "c").Do(offsetsOfBothPartitions()).(*kmsg.OffsetFetchResponse)
				require.EqualValues(t, fk.CoordinatorLoadInProgress, resp.Groups[0].ErrorCode, "%v %s", code, selector)
				require.Zero(t, lasting.Count())
			}, fk.Topic("orders", 2))
		}
	}
}

func TestFirstErrorOfAGroupWins(t *testing.T) {
	t.Parallel()
	for _, selector := range []string{"partition 0", "all"} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			k.On(fk.OffsetFetch).Group("g").Partition(1).Times(1).Fail(fk.NotCoordinator)
			pairSelectors[selector](k.On(fk.OffsetFetch).Times(1)).Fail(fk.CoordinatorLoadInProgress)
			req := offsetsOfBothPartitions()
			req.Groups = append(req.Groups, kmsg.OffsetFetchRequestGroup{Group: "other", Topics: req.Groups[0].Topics})
			groups := dialRaw(t, k, "c").Do(req).(*kmsg.OffsetFetchResponse).Groups
			require.EqualValues(t, fk.NotCoordinator, groups[0].ErrorCode)
			require.EqualValues(t, fk.CoordinatorLoadInProgress, groups[1].ErrorCode)
		}, fk.Topic("orders", 2))
	}
}

func TestTopLevelErrorOfMetadataWaitsForTheErrorOfATopic(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.On(fk.Metadata).Topic("orders").Times(1).Fail(fk.LeaderNotAvailable)
		k.On(fk.Metadata).Times(1).Fail(fk.UnknownTopicOrPartition)
		client, req := dialRaw(t, k, "c"), versioned(brokertest.MetadataRequest("orders", "refunds"), 13)
		require.Zero(t, client.Do(req).(*kmsg.MetadataResponse).ErrorCode)
		require.EqualValues(t, fk.UnknownTopicOrPartition, client.Do(req).(*kmsg.MetadataResponse).ErrorCode)
	}, fk.Topic("orders", 1), fk.Topic("refunds", 1))
}

func TestFailReplyOfAPartitionWaitsForThatOfItsTopic(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.On(fk.Metadata).Times(1).FailReply(fk.UnknownTopicOrPartition)
		k.On(fk.Metadata).Partition(0).Times(1).FailReply(fk.LeaderNotAvailable)
		client := dialRaw(t, k, "c")
		for _, want := range []fk.ErrorCode{fk.UnknownTopicOrPartition, fk.LeaderNotAvailable} {
			require.EqualValues(t, want, brokertest.ErrorCodes(client.Do(metadataOf("orders")))[0])
		}
	}, fk.Topic("orders", 2))
}

// An error of a topic, a group or a session replaces those of its partitions.
func TestWiderErrorWaitsForTheErrorOfAPartition(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		req         kmsg.Request
		first, then fk.ErrorCode
	}{
		{metadataOf("orders"), fk.LeaderNotAvailable, fk.UnknownTopicOrPartition},
		{offsetsOfBothPartitions(), fk.UnstableOffsetCommit, fk.CoordinatorLoadInProgress},
		{fetchFrom(0, 0, 0, "orders", 0, 1), fk.NotLeaderOrFollower, fk.UnknownServerError},
	} {
		for _, selector := range []string{"all", "topic"} {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				api, client := fk.API(c.req.Key()), dialRaw(t, k, "c")
				k.On(api).Partition(0).Times(1).Fail(c.first)
				pairSelectors[selector](k.On(api).Times(1)).Fail(c.then)
				for _, want := range []fk.ErrorCode{c.first, c.then} {
					require.EqualValues(t, want, brokertest.ErrorCodes(client.Do(c.req))[0])
				}
			}, fk.Topic("orders", 2))
		}
	}
}

func TestUnusedRuleNamesTheRuleThatHidIt(t *testing.T) {
	t.Parallel()
	text := failure(t, func(tb testing.TB) {
		k := fk.Start(tb, fk.Topic("orders", 1))
		k.On(fk.Produce).Times(1).LoseReply()
		k.On(fk.Produce).Times(1).Fail(fk.NotEnoughReplicas)
		dialRaw(t, k, "c").requireDisconnect(produceTo(t, "orders", 0))
	})
	require.Contains(t, text, "Fail(NOT_ENOUGH_REPLICAS) never acted on a request: the client got the outcome of On(Produce).Times(1).LoseReply() instead")
}
