import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.LogAndContinueExceptionHandler;
import org.apache.kafka.streams.kstream.Consumed;

/** Runs Kafka Connect and Kafka Streams, and saves all topics in records.json. Argument: the broker. */
public class ConnectAndStreams {
  static final ObjectMapper JSON = new ObjectMapper();
  static String broker;
  static URI rest;

  public static void main(String[] args) throws Exception {
    broker = args[0];
    try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", broker))) {
      for (var topic : List.of("copy", "lines", "lines.errors"))
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }
    runConnect();
    runStreams();
    JSON.writeValue(Path.of("records.json").toFile(), readRecords());
    System.exit(0);
  }

  /** Starts, resets and restarts connectors, with internal topics whose names do not mention Connect. */
  static void runConnect() throws Exception {
    var converter = "org.apache.kafka.connect.storage.StringConverter";
    var config = new HashMap<>(Map.of("bootstrap.servers", broker, "group.id", "etl", "listeners", "http://127.0.0.1:0",
        "key.converter", converter, "value.converter", converter, "plugin.discovery", "service_load"));
    Map.of("config", "etl-a", "offset", "etl-b", "status", "etl-c").forEach((kind, topic) -> {
      config.put(kind + ".storage.topic", topic);
      config.put(kind + ".storage.replication.factor", "1");
      config.put(kind + ".storage.partitions", "1");
    });
    Files.writeString(Path.of("in.txt"), "line 1\n");
    var connect = new ConnectDistributed().startConnect(config);
    rest = connect.rest().serverUrl();
    request("PUT", "sink/config", Map.of("connector.class", "FileStreamSink", "file", "out.txt", "topics", "lines"));
    for (int round = 0; round < 2; round++) {
      request("PUT", "source/config", Map.of("connector.class", "FileStreamSource", "file", "in.txt", "topic", "lines"));
      request("PUT", "source/resume", null);
      request("POST", "sink/restart?includeTasks=true", null);
      request("PUT", "source/stop", null);
      request("PATCH", "source/offsets", Map.of("offsets",
          List.of(Map.of("partition", Map.of("filename", "in.txt"), "offset", Map.of("position", 0)))));
    }
    request("PUT", "last/config", Map.of("connector.class", "FileStreamSource", "file", "in.txt", "topic", "copy"));
    for (int round = 0; round < 2; round++) request("POST", "sink/tasks/0/restart", null);
    // The lines are no JSON: one sink fails, and the other one makes them dead letters.
    var json = new HashMap<>(Map.of("connector.class", "FileStreamSink", "file", "json.txt", "topics", "copy",
        "value.converter", "org.apache.kafka.connect.json.JsonConverter"));
    request("PUT", "strict/config", json);
    json.putAll(Map.of("errors.tolerance", "all", "errors.deadletterqueue.topic.name", "skipped",
        "errors.deadletterqueue.topic.replication.factor", "1", "errors.deadletterqueue.context.headers.enable", "true"));
    request("PUT", "tolerant/config", json);
    while (!readRecords().containsKey("skipped")) Thread.sleep(1_000);
    connect.stop();
  }

  static void request(String method, String path, Object body) throws Exception {
    var request = HttpRequest.newBuilder(rest.resolve("/connectors/" + path)).header("Content-Type", "application/json")
        .method(method, HttpRequest.BodyPublishers.ofString(body == null ? "" : JSON.writeValueAsString(body)));
    var response = HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() >= 300) {
      System.err.println(path + ": " + response.body());
      System.exit(1);
    }
    // The worker rebalances after it has responded.
    Thread.sleep(2_500);
  }

  /** Reads the lines as numbers, which makes them dead letters. */
  static void runStreams() throws Exception {
    var builder = new StreamsBuilder();
    builder.stream("lines", Consumed.with(Serdes.String(), Serdes.Long())).foreach((key, value) -> {});
    var config = new StreamsConfig(Map.of("bootstrap.servers", broker, "application.id", "sums", "state.dir", "state",
        "errors.dead.letter.queue.topic.name", "lines.errors",
        "deserialization.exception.handler", LogAndContinueExceptionHandler.class));
    try (var streams = new KafkaStreams(builder.build(), config)) {
      streams.start();
      while (!readRecords().containsKey("lines.errors")) Thread.sleep(1_000);
    }
  }

  static Map<String, List<Object>> readRecords() {
    var topics = new TreeMap<String, List<Object>>();
    var bytes = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", broker), bytes, bytes)) {
      var partitions = consumer.listTopics().values().stream().flatMap(List::stream)
          .filter(one -> !one.topic().startsWith("__")).map(one -> new TopicPartition(one.topic(), one.partition())).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      var ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one)))
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          // Connect's session key is a secret.
          if ("session-key".equals(toText(record.key()))) continue;
          var headers = Arrays.stream(record.headers().toArray())
              .map(one -> Arrays.asList(one.key(), toText(one.value()))).toList();
          topics.computeIfAbsent(record.topic(), topic -> new ArrayList<>())
              .add(Arrays.asList(record.timestamp(), toText(record.key()), toText(record.value()), headers));
        }
    }
    return topics;
  }

  /** Keeps only the first frame of each exception, since stack traces would be most of the file. */
  static String toText(byte[] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1)
        .replaceAll("(\n\tat .*)(?:\n\tat .*)+", "$1").replaceAll("(\\\\n\\\\tat [^\\\\]*)(?:\\\\n\\\\tat [^\\\\]*)+", "$1");
  }
}
