import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Consumers that a test steers by lines on standard input and that tell on standard output what happens to them; the fields
 * of a line are parted by tabs.
 *
 * <pre>
 * start NAME TOPIC KEY=VALUE...   a consumer with these settings subscribes and polls; a TOPIC with ^ is a regex
 * stall NAME                      it polls no more, until:
 * go NAME
 * unsubscribe NAME, subscribe NAME
 * rebalance NAME                  it calls enforceRebalance
 * extend NAME                     it also subscribes to TOPIC-more
 * commit NAME                     it calls commitSync
 * close NAME
 * remain NAME                     it closes with REMAIN_IN_GROUP
 * flush NAME                      done follows all earlier output, whatever the consumer is doing
 * handled NAME                    its handler returns, if the setting test.await.handled makes it wait after each record
 * </pre>
 *
 * The setting test.callback.ms makes the assigned and revoked callbacks take that long. With transactional.id, the member copies
 * each batch to the topic "invoices" exactly once, in a transaction that stays open for test.transaction.ms.
 *
 * It answers: assigned, revoked, lost (NAME, how many partitions), record (NAME, value), done (NAME, command), failed (NAME, why),
 * error (NAME, why; it keeps polling).
 */
public final class Members {
    private static final Map<String, Member> MEMBERS = new ConcurrentHashMap<>();

    public static void main(String[] args) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null; ) {
            String[] f = line.split("\t");
            if (f[0].equals("start")) {
                Member m = new Member(f);
                MEMBERS.put(f[1], m);
                new Thread(m, f[1]).start();
            } else if (f[0].equals("flush")) {
                tell("done", f[1], f[0]);
            } else if (f[0].equals("handled")) {
                MEMBERS.get(f[1]).handled.release();
            } else {
                MEMBERS.get(f[1]).command(f[0]);
            }
        }
        System.exit(0);
    }

    private static void tell(String... fields) {
        synchronized (System.out) {
            System.out.print(String.join("\t", fields) + "\n");
            System.out.flush();
        }
    }

    private static final class Member implements Runnable, ConsumerRebalanceListener {
        private final String name;
        private final String topic;
        private final boolean cooperative;
        private final long callbackMillis;
        private final Map<String, Object> conf = new HashMap<>();
        private final LinkedBlockingQueue<String> commands = new LinkedBlockingQueue<>();
        private final Semaphore handled = new Semaphore(0);
        private volatile KafkaConsumer<String, String> consumer;

        Member(String[] f) {
            name = f[1];
            topic = f[2];
            for (int i = 3; i < f.length; i++) {
                String[] kv = f[i].split("=", 2);
                conf.put(kv[0], kv[1]);
            }
            cooperative = String.valueOf(conf.get("partition.assignment.strategy")).contains("Cooperative");
            callbackMillis = Long.parseLong((String) conf.getOrDefault("test.callback.ms", "0"));
        }

        void command(String what) {
            commands.add(what);
            KafkaConsumer<String, String> c = consumer;
            if (c != null) {
                c.wakeup();
            }
        }

        @Override
        public void run() {
            try (KafkaConsumer<String, String> c = new KafkaConsumer<>(conf, new StringDeserializer(), new StringDeserializer());
                    KafkaProducer<String, String> p = conf.containsKey("transactional.id") ? new KafkaProducer<>(conf, new StringSerializer(), new StringSerializer()) : null) {
                consumer = c;
                if (p != null) {
                    p.initTransactions();
                }
                if (!topic.startsWith("^")) {
                    c.subscribe(List.of(topic), this);
                } else if ("consumer".equals(conf.get("group.protocol"))) {
                    c.subscribe(new SubscriptionPattern(topic), this);
                } else {
                    c.subscribe(Pattern.compile(topic), this);
                }
                boolean stalled = false;
                boolean subscribed = true;
                while (true) {
                    String what = stalled || !subscribed ? commands.take() : commands.poll();
                    if (what != null) {
                        switch (what) {
                            case "stall" -> stalled = true;
                            case "go" -> stalled = false;
                            case "committed" -> patiently(() -> c.committed(Set.of(new TopicPartition(topic, 0))));
                            case "commit" -> patiently(c::commitSync);
                            case "remain" -> {
                                patiently(() -> c.close(CloseOptions.groupMembershipOperation(GroupMembershipOperation.REMAIN_IN_GROUP)));
                                tell("done", name, what);
                                return;
                            }
                            case "unsubscribe" -> {
                                patiently(c::unsubscribe);
                                subscribed = false;
                            }
                            case "subscribe" -> {
                                c.subscribe(List.of(topic), this);
                                subscribed = true;
                            }
                            case "rebalance" -> c.enforceRebalance();
                            case "extend" -> c.subscribe(List.of(topic, topic + "-more"), this);
                            case "close" -> {
                                patiently(c::close);
                                tell("done", name, "close");
                                return;
                            }
                            default -> throw new IllegalArgumentException(what);
                        }
                        tell("done", name, what);
                        continue;
                    }
                    try {
                        ConsumerRecords<String, String> records = c.poll(Duration.ofMillis(500));
                        for (ConsumerRecord<String, String> r : records) {
                            tell("record", name, r.value());
                            if (conf.containsKey("test.await.handled")) {
                                handled.acquire();
                            }
                        }
                        if (p != null && !records.isEmpty()) {
                            invoice(p, records);
                        }
                    } catch (WakeupException e) {
                        // a command came
                    } catch (UnknownMemberIdException e) {
                        // Under KIP-848, a member that is removed while it fetches its offsets gets this.
                        tell("error", name, e.toString());
                    }
                }
            } catch (Exception e) {
                tell("failed", name, e.toString().replace('\n', ' '));
            } finally {
                consumer = null; // a long run starts thousands
            }
        }

        /** After an error it aborts and rewinds. The abort throws if the producer is fenced. */
        private void invoice(KafkaProducer<String, String> p, ConsumerRecords<String, String> orders) throws InterruptedException {
            try {
                p.beginTransaction();
                orders.forEach(order -> p.send(new ProducerRecord<>("invoices", order.value())));
                p.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
                Thread.sleep(Long.parseLong((String) conf.get("test.transaction.ms")));
                p.commitTransaction();
            } catch (KafkaException e) {
                tell("error", name, e.toString().replace('\n', ' '));
                p.abortTransaction();
                orders.partitions().forEach(tp -> consumer.seek(tp, orders.records(tp).get(0).offset()));
            }
        }

        /** A wakeup that was meant for poll may end another call. */
        private static void patiently(Runnable call) {
            while (true) {
                try {
                    call.run();
                    return;
                } catch (WakeupException e) {
                    // each command causes one wakeup, so the retries end
                }
            }
        }

        private void work() {
            try {
                Thread.sleep(callbackMillis);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            work();
            tell("assigned", name, Integer.toString(partitions.size()));
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            if (cooperative && !conf.containsKey("transactional.id")) { // it returns records between the commit at the start of a rebalance and this call
                consumer.commitSync();
            }
            work();
            tell("revoked", name, Integer.toString(partitions.size()));
        }

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {
            tell("lost", name, Integer.toString(partitions.size()));
        }
    }
}
