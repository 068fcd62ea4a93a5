import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Runs the consumers of all random lockstep scripts. Their handlers and callbacks run in the test.
 * Each line on standard input and output starts with a consumer's number, and has fields that are
 * separated by tabs. The test sends these commands:
 *
 * <pre>
 * start COMMITS TOPIC,... KEY=VALUE...   COMMITS is auto, async or sync
 * stop                                   finish the current batch, and close
 * kill                                   close at once
 * </pre>
 *
 * A consumer sends these questions, and waits for the reply "ok" or the one in parentheses:
 *
 * <pre>
 * assigned TOPIC:PARTITION...            (seek: move these partitions to their ends)
 * revoked TOPIC:PARTITION...
 * lost TOPIC:PARTITION...
 * record TOPIC:PARTITION OFFSET
 * committed                              (rewind: commit offset 0, and then the positions again)
 * rewound
 * note TEXT
 * </pre>
 *
 * Its last line is "ended", followed by its failure if it has one.
 */
public final class Consumers {
    private static final Map<String, Member> MEMBERS = new ConcurrentHashMap<>();

    private Consumers() {}

    public static void main(String[] args) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            List<String> fields = List.of(line.split("\t"));
            String number = fields.get(0);
            if (fields.get(1).equals("start")) {
                Member member = new Member(number, fields.get(2), fields.get(3), fields.subList(4, fields.size()));
                MEMBERS.put(number, member);
                new Thread(member, number).start();
                continue;
            }
            Member member = MEMBERS.get(number);
            if (member != null) {
                member.receive(fields.get(1));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static final class Member implements Runnable, ConsumerRebalanceListener {
        private final String number;
        private final String commits;
        private final List<String> topics;
        private final Map<String, Object> config = new HashMap<>();
        private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
        private volatile KafkaConsumer<String, String> consumer;
        private volatile boolean stopped;
        private volatile boolean killed;
        private boolean uncommitted;

        Member(String number, String commits, String topics, List<String> settings) {
            this.number = number;
            this.commits = commits;
            this.topics = List.of(topics.split(","));
            for (String setting : settings) {
                String[] pair = setting.split("=", 2);
                config.put(pair[0], pair[1]);
            }
        }

        void receive(String word) {
            switch (word) {
                case "stop" -> stopped = true;
                case "kill" -> {
                    killed = true;
                    stopped = true;
                    replies.add("ok");
                    if (consumer != null) {
                        consumer.wakeup();
                    }
                }
                default -> replies.add(word);
            }
        }

        @Override
        public void run() {
            String failure = "";
            try {
                consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
                try {
                    consumer.subscribe(topics, this);
                    while (!stopped) {
                        handleBatch();
                    }
                } finally {
                    consumer.close(CloseOptions.timeout(Duration.ofSeconds(killed ? 0 : 30)));
                }
            } catch (RuntimeException e) {
                failure = "\t" + e + (e.getCause() == null ? "" : ", caused by " + e.getCause());
            }
            MEMBERS.remove(number);
            tell("ended" + failure);
        }

        private void handleBatch() {
            for (ConsumerRecord<String, String> r : consumer.poll(Duration.ofMillis(200))) {
                ask("record\t" + r.topic() + ":" + r.partition() + "\t" + r.offset());
                uncommitted = true;
            }
            if (!uncommitted || killed) {
                return;
            }
            if (commits.equals("sync")) {
                commit();
            } else if (commits.equals("async")) {
                uncommitted = false;
                consumer.commitAsync((offsets, e) -> uncommitted |= e != null);
            }
        }

        /** After a failure, the next batch tries again. */
        private void commit() {
            try {
                consumer.commitSync();
                if (ask("committed").equals("rewind")) {
                    rewind();
                }
                uncommitted = false;
            } catch (CommitFailedException | RebalanceInProgressException | TimeoutException e) {
                ask("note\ta commit has failed: " + e.getClass().getSimpleName());
            }
        }

        private void rewind() {
            Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();
            Map<TopicPartition, OffsetAndMetadata> offsets;
            try {
                offsets = consumer.committed(consumer.assignment());
            } catch (UnknownMemberIdException e) {
                return; // A script has removed the member meanwhile. The next commit tries again.
            }
            offsets.forEach((partition, committed) -> {
                if (committed != null && committed.offset() > 0) {
                    starts.put(partition, new OffsetAndMetadata(0));
                }
            });
            if (!starts.isEmpty()) {
                consumer.commitSync(starts);
                ask("rewound");
                consumer.commitSync();
            }
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            // For an empty collection, seekToEnd would move all partitions.
            if (askAbout("assigned", partitions).equals("seek") && !partitions.isEmpty()) {
                consumer.seekToEnd(partitions);
            }
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            if (commits.equals("async") && !killed) {
                commit();
            }
            askAbout("revoked", partitions);
        }

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {
            askAbout("lost", partitions);
        }

        private String askAbout(String callback, Collection<TopicPartition> partitions) {
            return ask(callback + partitions.stream().map(p -> "\t" + p.topic() + ":" + p.partition()).sorted().collect(Collectors.joining()));
        }

        private String ask(String question) {
            if (killed) {
                return "ok";
            }
            tell(question);
            try {
                return replies.take();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        private void tell(String text) {
            System.out.print(number + "\t" + text.replace('\n', ' ') + "\n");
            System.out.flush();
        }
    }
}
