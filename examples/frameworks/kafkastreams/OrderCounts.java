import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/**
 * Counts each customer's orders in the topic "in", and writes the counts to the topic "out".
 *
 * <p>Bug: the default guarantee is at_least_once. After a crash between the write to the changelog
 * and the commit, the restored counts already include the orders that are read again. With --fixed,
 * the guarantee is exactly_once_v2.
 */
public final class OrderCounts {
  private OrderCounts() {}

  public static void main(String[] args) {
    var config = new Properties();
    config.put(StreamsConfig.APPLICATION_ID_CONFIG, "order-counts");
    config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
    config.put(StreamsConfig.STATE_DIR_CONFIG, System.getenv("FAKEKAFKA_RUN_DIR") + "/state");
    if (List.of(args).contains("--fixed")) {
      config.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
    }

    var builder = new StreamsBuilder();
    builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
        .groupByKey()
        .count()
        .toStream()
        .mapValues(count -> Long.toString(count))
        .to("out", Produced.with(Serdes.String(), Serdes.String()));

    var streams = new KafkaStreams(builder.build(), config);
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
