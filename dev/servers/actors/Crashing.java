import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A consumer of JSON that a supervisor restarts. It works until its deserializer meets a malformed record, and from then
 * on joins, fails and leaves in a loop. Fields of its command: topic; backoff: milliseconds before each restart.
 */
final class Crashing implements Actor, Runnable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread thread = Actors.daemon(this);
  private final Properties config;
  private final String topic;
  private final long backoff;

  Crashing(String bootstrap, JsonNode command) {
    config = Actor.config(bootstrap, command, "auto.offset.reset", "earliest", "allow.auto.create.topics", "false");
    topic = command.get("topic").asText();
    backoff = command.get("backoff").asLong();
  }

  @Override
  public void begin() {
    thread.start();
  }

  @Override
  public void change(JsonNode command) {
    throw new UnsupportedOperationException("A crashing consumer can only be ended.");
  }

  @Override
  public void end(JsonNode command) throws InterruptedException {
    ended.countDown();
    thread.join();
  }

  @Override
  public void run() {
    try {
      do consume();
      while (!ended.await(backoff, TimeUnit.MILLISECONDS));
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private void consume() {
    try (var consumer = new KafkaConsumer<byte[], JsonNode>(config, new ByteArrayDeserializer(), Crashing::parse)) {
      consumer.subscribe(List.of(topic));
      while (ended.getCount() > 0) consumer.poll(Duration.ofMillis(500));
    } catch (RecordDeserializationException crash) {
      // Closing has committed the offset of the malformed record, so the next start fails on it too.
    } catch (KafkaException problem) {
      System.err.println(topic + ": " + problem);
    }
  }

  private static JsonNode parse(String topic, byte[] value) {
    try {
      return JSON.readTree(value);
    } catch (IOException malformed) {
      throw new UncheckedIOException(malformed);
    }
  }
}
