package org.apache.iceberg.data;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.*;
import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.*;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.io.OutputFileFactory;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.*;

/**
 * Writes a table with a column of each type, and a data file in each format. A file has a row for each column, which an
 * equality delete in Parquet removes, and one row that stays.
 */
public class KeyTypes {
  record Key(String name, Type type, Object value) {}

  static final List<Key> KEYS = List.of(
      new Key("price", DecimalType.of(9, 2), new BigDecimal("100.00")),
      new Key("whole", DecimalType.of(10, 0), new BigDecimal("100")),
      new Key("large", DecimalType.of(38, 10), new BigDecimal("-12345678901234567890.5000000000")),
      new Key("long", LongType.get(), 9_007_199_254_740_993L),
      new Key("float", FloatType.get(), 0.1f),
      new Key("boolean", BooleanType.get(), true),
      new Key("date", DateType.get(), LocalDate.of(1500, 1, 1)),
      new Key("time", TimeType.get(), LocalTime.of(1, 2, 3, 1_000)),
      new Key("instant", TimestampType.withZone(), OffsetDateTime.parse("1500-01-01T00:00:00.000001Z")),
      new Key("clock", TimestampType.withoutZone(), LocalDateTime.parse("1969-12-31T23:59:58.5")),
      new Key("instant_ns", TimestampNanoType.withZone(), OffsetDateTime.parse("2026-01-01T00:00:00.000000001Z")),
      new Key("clock_ns", TimestampNanoType.withoutZone(), LocalDateTime.parse("2026-07-01T00:00:00.12")),
      new Key("uuid", UUIDType.get(), new UUID(0x4142434445464748L, 0x4142434445464748L)),
      new Key("string", StringType.get(), "K\u00f6ln"),
      new Key("binary", BinaryType.get(), ByteBuffer.wrap(new byte[] {65, -61, -74})),
      new Key("fixed", FixedType.ofLength(2), new byte[] {65, 66}));

  public static void main(String[] arguments) throws Exception {
    var fields = new ArrayList<>(List.of(NestedField.optional(1, "id", IntegerType.get())));
    for (var key : KEYS) fields.add(NestedField.optional(fields.size() + 1, key.name(), key.type()));
    var folder = arguments[0] + "/table-0";
    var table = new HadoopTables(new Configuration())
        .create(new Schema(fields), PartitionSpec.unpartitioned(), Map.of("format-version", "3"), folder);
    var append = table.newAppend();
    int id = 0;
    for (var format : List.of(FileFormat.PARQUET, FileFormat.AVRO, FileFormat.ORC)) {
      var file = OutputFileFactory.builderFor(table, 1, id).format(format).build().newOutputFile();
      var writer = new GenericFileWriterFactory.Builder(table).dataFileFormat(format).build().newDataWriter(file, table.spec(), null);
      var empty = GenericRecord.create(table.schema());
      for (var key : KEYS) writer.write(empty.copy("id", id++, key.name(), key.value()));
      writer.write(empty.copy("id", id++));
      writer.close();
      append.appendFile(writer.toDataFile());
    }
    append.commit();

    var delta = table.newRowDelta();
    var files = OutputFileFactory.builderFor(table, 2, 0).format(FileFormat.PARQUET).build();
    for (var key : KEYS) {
      var schema = table.schema().select(key.name());
      var writer = new GenericFileWriterFactory.Builder(table).deleteFileFormat(FileFormat.PARQUET)
          .equalityFieldIds(new int[] {schema.findField(key.name()).fieldId()}).equalityDeleteRowSchema(schema)
          .build().newEqualityDeleteWriter(files.newOutputFile(), table.spec(), null);
      writer.write(GenericRecord.create(schema).copy(key.name(), key.value()));
      writer.close();
      delta.addDeletes(writer.toDeleteFile());
    }
    delta.commit();

    var rows = new ArrayList<String>();
    try (var live = IcebergGenerics.read(table).build()) {
      live.forEach(row -> rows.add("[\"" + row.getField("id") + "\"]"));
    }
    java.nio.file.Files.writeString(Path.of(folder + ".json"), "{\"history\":[],\"columns\":[\"id\"],\"rows\":" + rows + "}");
    System.exit(0);
  }
}
