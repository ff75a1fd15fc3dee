import java.io.File;
import java.nio.charset.StandardCharsets;
import org.apache.avro.Schema;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.orc.*;

/** Writes files with the metadata that Hive adds into the folder `tables`. It needs the jars of Iceberg's tests. */
public class HiveFiles {
  public static void main(String[] args) throws Exception {
    writeAcid("tables/acid-insert.orc", "1,0,0");
    writeAcid("tables/acid-update.orc", "0,1,0");
    var schema = new Schema.Parser().parse("""
        {"type": "record", "name": "events", "fields": [
          {"name": "at", "type": ["null", {"type": "long", "logicalType": "timestamp-millis"}]}]}""");
    try (var writer = new DataFileWriter<GenericRecord>(new GenericDatumWriter<>(schema))) {
      writer.setMeta("writer.time.zone", "Europe/Berlin").create(schema, new File("tables/hive-zone.avro"));
      for (var clock : new String[] {"2026-01-15T12:00", "2026-07-15T12:00"}) {
        var instant = java.time.LocalDateTime.parse(clock).atZone(java.time.ZoneId.of("Europe/Berlin")).toInstant();
        writer.append(new GenericRecordBuilder(schema).set("at", instant.toEpochMilli()).build());
      }
    }
  }

  static void writeAcid(String path, String stats) throws Exception {
    var configuration = new Configuration();
    configuration.set("fs.file.impl", "org.apache.hadoop.fs.RawLocalFileSystem");
    var type = TypeDescription.fromString("struct<operation:int>");
    try (var writer = OrcFile.createWriter(new Path(path), OrcFile.writerOptions(configuration).setSchema(type).overwrite(true))) {
      var batch = type.createRowBatch();
      batch.size = 1;
      writer.addRowBatch(batch);
      writer.addUserMetadata("hive.acid.stats", StandardCharsets.UTF_8.encode(stats));
    }
  }
}
