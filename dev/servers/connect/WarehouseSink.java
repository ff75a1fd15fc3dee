import java.io.IOException;
import java.nio.file.*;
import java.sql.SQLException;
import java.util.*;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.*;

/**
 * A sink that appends each batch to its `file`, if it has one. Like a database, it refuses the whole batch if a record's
 * `required.field` is null, and quotes its URL as drivers do.
 */
public class WarehouseSink extends SinkConnector {
  private Map<String, String> settings;

  public String version() { return "1"; }
  public ConfigDef config() { return new ConfigDef(); }
  public void start(Map<String, String> settings) { this.settings = settings; }
  public void stop() {}
  public Class<? extends Task> taskClass() { return Writer.class; }
  public List<Map<String, String>> taskConfigs(int count) { return Collections.nCopies(count, settings); }

  public static class Writer extends SinkTask {
    private Map<String, String> settings;

    public String version() { return "1"; }
    public void start(Map<String, String> settings) { this.settings = settings; }
    public void stop() {}

    public void put(Collection<SinkRecord> records) {
      String field = settings.get("required.field");
      for (SinkRecord record : records) {
        if (!String.valueOf(record.value()).contains("\"" + field + "\":null")) continue;
        SQLException cause = new SQLException("Column " + field + " is null in " + record.value());
        throw new ConnectException("Cannot write to " + settings.get("connection.url"), cause);
      }
      if (!settings.containsKey("file")) return;
      List<String> lines = records.stream().map(record -> String.valueOf(record.value())).toList();
      try {
        Files.write(Path.of(settings.get("file")), lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      } catch (IOException problem) {
        throw new ConnectException(problem);
      }
    }
  }
}
