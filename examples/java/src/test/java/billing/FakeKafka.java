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
final class FakeKafka {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final Process process;
  private final String bootstrap, url, token;
  // Until a reset, check/faults also lists the faults of earlier tests.
  private final List<String> reported = new ArrayList<>();
  private boolean closed;

  private FakeKafka(Process process, String bootstrap, String url, String token) {
    this.process = process;
    this.bootstrap = bootstrap;
    this.url = url;
    this.token = token;
  }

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

  String bootstrap() {
    return bootstrap;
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
    var unused = path.equals("reset") ? unusedFaults() : List.<String>of(); // it forgets them
    var body = send(path, HttpRequest.newBuilder().POST(BodyPublishers.ofString(json)));
    if (path.equals("reset")) {
      reported.clear();
    }
    failFor(unused);
    return body;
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

  /**
   * Ends all faults, holds, pauses and lockstep, and closes the clients. Then it fails if a fault
   * never acted or a hold was still blocking.
   */
  void endTest(AutoCloseable... clients) throws Exception {
    var problems = new ArrayList<String>();
    post("release", "{}").get("still_held").forEach(hold -> problems.add(hold.asString()));
    for (var client : clients) {
      client.close();
    }
    problems.addAll(unusedFaults());
    failFor(problems);
  }

  /** Calls endTest, and stops the broker. */
  void close() throws Exception {
    try {
      if (!closed && !url.isEmpty()) {
        endTest();
      }
    } finally {
      closed = true;
      process.getOutputStream().close();
      process.waitFor();
    }
  }

  private List<String> unusedFaults() throws Exception {
    var unused = new ArrayList<String>();
    try {
      get("check/faults");
    } catch (AssertionError e) {
      e.getMessage().replace("check/faults: ", "").lines().forEach(unused::add);
    }
    reported.forEach(unused::remove);
    reported.addAll(unused);
    return unused;
  }

  private static void failFor(List<String> problems) {
    if (!problems.isEmpty()) {
      throw new AssertionError(String.join("\n", problems));
    }
  }
}
