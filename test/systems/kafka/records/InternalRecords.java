import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Prints records of Kafka's own topics, three of each kind, with what Kafka's own classes make of them: the lines of
 * internal-records.json. java -cp "<folder of the jars>/*" InternalRecords.java localhost:9092
 */
public class InternalRecords {
  private static final Map<String, String> TOPICS =
      Map.of("__consumer_offsets", "group", "__transaction_state", "transaction", "__share_group_state", "share");
  private static final int OF_EACH_KIND = 3;

  public static void main(String[] args) throws Exception {
    Map<String, List<String>> kinds = new TreeMap<>();
    Map<String, Object> config = Map.of("bootstrap.servers", args[0]);
    ByteArrayDeserializer bytes = new ByteArrayDeserializer();
    try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(config, bytes, bytes)) {
      List<TopicPartition> partitions = TOPICS.keySet().stream().flatMap(topic -> consumer.partitionsFor(topic).stream())
          .map(partition -> new TopicPartition(partition.topic(), partition.partition())).toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
          short kind = ByteBuffer.wrap(record.key()).getShort();
          List<String> lines = kinds.computeIfAbsent(record.topic() + "%02d".formatted(kind), any -> new ArrayList<>());
          lines.add(line(record, kind));
          // The last ones say more than the first.
          if (lines.size() > OF_EACH_KIND) lines.remove(0);
        }
      }
    }
    System.out.println("[\n" + String.join(",\n", kinds.values().stream().flatMap(List::stream).toList()) + "\n]");
  }

  private static String line(ConsumerRecord<byte[], byte[]> record, short kind) throws Exception {
    String generated = "org.apache.kafka.coordinator." + TOPICS.get(record.topic()) + ".generated.CoordinatorRecord";
    Class<?> types = Class.forName(generated + "Type");
    Class<?> converters = Class.forName(generated + "JsonConverters");
    Object type = types.getMethod("fromId", short.class).invoke(null, kind);
    ApiMessage key = read(types.getMethod("newRecordKey").invoke(type), record.key());
    Object keyJson = converters.getMethod("writeRecordKeyAsJson", ApiMessage.class).invoke(null, key);
    Object valueJson = null;
    if (record.value() != null) {
      ApiMessage value = read(types.getMethod("newRecordValue").invoke(type), record.value());
      short version = ByteBuffer.wrap(record.value()).getShort();
      valueJson = converters.getMethod("writeRecordValueAsJson", ApiMessage.class, short.class).invoke(null, value, version);
    }
    return "{\"topic\":\"" + record.topic() + "\",\"type\":\"" + type + "\",\"key\":\"" + hex(record.key())
        + "\",\"value\":" + (record.value() == null ? "null" : "\"" + hex(record.value()) + "\"")
        + ",\"means\":{\"key\":" + keyJson + ",\"value\":" + valueJson + "}}";
  }

  /** Keys and values begin with a number of two bytes. */
  private static ApiMessage read(Object made, byte[] bytes) {
    ApiMessage message = (ApiMessage) made;
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    message.read(new ByteBufferAccessor(buffer), buffer.getShort() < 0 ? 0 : versionOf(message, bytes));
    return message;
  }

  /** Of a key, the first number is its kind; it has one layout. */
  private static short versionOf(ApiMessage message, byte[] bytes) {
    short first = ByteBuffer.wrap(bytes).getShort();
    return message.getClass().getSimpleName().endsWith("Key") ? message.lowestSupportedVersion() : first;
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
