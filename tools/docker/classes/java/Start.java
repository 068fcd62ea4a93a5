import java.io.IOException;
import java.util.function.Supplier;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * Starts an image with a Kafka class of Testcontainers. It prints the container's ID and its
 * bootstrap address, and removes the container when standard input ends.
 *
 * <p>Arguments: apache|confluent|deprecated-zookeeper|deprecated-kraft IMAGE LABEL
 */
public final class Start {
    private Start() {}

    @SuppressWarnings("deprecation")
    public static void main(String[] args) throws IOException {
        DockerImageName image = DockerImageName.parse(args[1]);
        DockerImageName asConfluent = image.asCompatibleSubstituteFor("confluentinc/cp-kafka");
        String label = args[2];
        switch (args[0]) {
            case "apache" -> {
                var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"));
                serve(kafka, label, kafka::getBootstrapServers);
            }
            case "confluent" -> {
                var kafka = new ConfluentKafkaContainer(asConfluent);
                serve(kafka, label, kafka::getBootstrapServers);
            }
            case "deprecated-zookeeper" -> {
                var kafka = new org.testcontainers.containers.KafkaContainer(asConfluent);
                serve(kafka, label, kafka::getBootstrapServers);
            }
            case "deprecated-kraft" -> {
                var kafka = new org.testcontainers.containers.KafkaContainer(asConfluent).withKraft();
                serve(kafka, label, kafka::getBootstrapServers);
            }
            default -> throw new IllegalArgumentException("no class " + args[0]);
        }
    }

    private static void serve(GenericContainer<?> container, String label, Supplier<String> bootstrap)
            throws IOException {
        try (container) {
            container.withLabel(label, "").start();
            System.out.println(container.getContainerId() + " " + bootstrap.get());
            System.in.readAllBytes();
        }
    }
}
