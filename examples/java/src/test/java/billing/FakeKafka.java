package billing;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A broker on free ports. It stops at close, or when the JVM ends. */
record FakeKafka(Process process, String bootstrap, String url, String token) {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  static FakeKafka start(String... flags) {
    var command = new ArrayList<>(List.of("fakekafka", "run"));
    command.addAll(List.of(flags));
    // The broker runs until this shell exits, which it does when its input closes.
    command.addAll(List.of("--", "sh", "-c",
        "echo \"$KAFKA_BOOTSTRAP_SERVERS $FAKEKAFKA_HTTP_URL $FAKEKAFKA_HTTP_TOKEN\"; cat"));
    try {
      var process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      var line = process.inputReader().readLine();
      if (line == null) {
        throw new IOException("fakekafka did not start; see its error above");
      }
      var words = line.split(" ", 3);
      return new FakeKafka(process, words[0], words[1], words[2]);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns an address for one copy of a service. Call it before each start. */
  Instance instance(String name) throws Exception {
    var path = "instances/" + URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    return new Instance(this, path, post(path, "{}").get("bootstrap").asString());
  }

  record Instance(FakeKafka kafka, String path, String bootstrap) {
    /** Closes the service. Its consumers leave in one rebalance. */
    void stop(AutoCloseable service) throws Exception {
      kafka.post(path + "/stopping", "{}");
      try {
        service.close();
      } finally {
        kafka.delete(path + "/stopping");
      }
    }

    /** Cuts the clients off, so that they cannot flush, commit or leave. */
    void crash() throws Exception {
      kafka.post(path + "/crash", "{}");
    }
  }

  JsonNode get(String path) throws Exception {
    return send(path, HttpRequest.newBuilder());
  }

  JsonNode post(String path, String json) throws Exception {
    return send(path, HttpRequest.newBuilder().POST(BodyPublishers.ofString(json)));
  }

  JsonNode delete(String path) throws Exception {
    return send(path, HttpRequest.newBuilder().DELETE());
  }

  private JsonNode send(String path, HttpRequest.Builder request) throws Exception {
    request.uri(URI.create(url + "/api/v1/" + path))
        .headers("Content-Type", "application/json", "Authorization", "Bearer " + token);
    var response = HTTP.send(request.build(), BodyHandlers.ofString());
    var body = JsonMapper.shared().readTree(response.body());
    if (response.statusCode() >= 400) {
      throw new AssertionError(path + ": " + body.path("error").asString());
    }
    return body;
  }

  void close() throws Exception {
    process.getOutputStream().close();
    process.waitFor();
  }
}
