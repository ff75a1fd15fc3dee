// The package gives access to GenericReader, which reads one data file with its deletes.
package org.apache.iceberg.data;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.*;
import java.time.format.DateTimeFormatter;
import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.*;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.deletes.*;
import org.apache.iceberg.encryption.EncryptedOutputFile;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.io.*;
import org.apache.iceberg.types.*;
import org.apache.iceberg.types.Types.*;

/**
 * Writes tables with random histories, and beside each what Iceberg's reader finds in it.
 * Arguments: the folder, the seed, the number of tables, and the steps of each.
 */
public class RandomTables {
  static final FileFormat[] FORMATS = {FileFormat.PARQUET, FileFormat.PARQUET, FileFormat.AVRO, FileFormat.ORC};
  static final Schema SCHEMA = new Schema(
      NestedField.required(1, "id", IntegerType.get()),
      NestedField.optional(2, "city", StringType.get()),
      NestedField.optional(3, "amount", IntegerType.get()),
      NestedField.optional(4, "at", TimestampType.withZone()),
      NestedField.optional(5, "price", DecimalType.of(9, 2)),
      NestedField.optional(6, "day", DateType.get()),
      NestedField.optional(7, "geo", StructType.of(
          NestedField.optional(8, "zone", IntegerType.get()), NestedField.optional(9, "name", StringType.get()))));
  static final Type[] ADDED_TYPES = {
    StringType.get(), LongType.get(), BooleanType.get(), UUIDType.get(), BinaryType.get(), TimestampType.withoutZone()
  };

  final Random random;
  final Table table;
  final List<String> history = new ArrayList<>();
  /** The fields of equality deletes. Iceberg's generic reader fails once one is dropped. */
  final Set<Integer> compared = new HashSet<>();
  /** The range of the IDs, and the most rows of one commit. */
  final int size;
  /** Iceberg's reader of ORC refuses default values, so a table has either. */
  final boolean hasDefaults;
  int version;
  int names;

  public static void main(String[] args) throws Exception {
    for (int index = 0; index < Integer.parseInt(args[2]); index++) {
      var folder = new File(args[0], "table-" + index);
      var writer = new RandomTables(folder, new Random(Long.parseLong(args[1]) * 1009 + index), index);
      writer.append();
      for (int step = 0; step < Integer.parseInt(args[3]); step++) writer.step();
      new ObjectMapper().writeValue(new File(folder + ".json"), writer.describe());
    }
  }

  RandomTables(File folder, Random random, int index) {
    this.random = random;
    version = 2 + index % 2;
    hasDefaults = index % 4 == 3;
    // Large tables have several pages and row groups in a file.
    size = index % 10 >= 8 ? 2500 : 12;
    var spec = PartitionSpec.builderFor(SCHEMA);
    switch (index / 2 % 4) {
      case 1 -> spec.identity("city");
      case 2 -> spec.bucket("id", 2);
      case 3 -> spec.day("at");
      default -> {}
    }
    var properties = Map.of(
        "format-version", "" + version,
        "write.metadata.delete-after-commit.enabled", "true",
        "write.metadata.previous-versions-max", "2",
        "write.parquet.row-group-size-bytes", "8192",
        "write.parquet.page-row-limit", "300");
    var configuration = new Configuration();
    configuration.set("fs.file.impl", "org.apache.hadoop.fs.RawLocalFileSystem");
    table = new HadoopTables(configuration).create(SCHEMA, spec.build(), properties, folder.getPath());
  }

  void step() throws Exception {
    switch (random.nextInt(16)) {
      case 0, 1, 2 -> append();
      case 3, 4, 5 -> deletePositions();
      case 6, 7 -> deleteEqual();
      case 8, 9, 10 -> upsert();
      case 11, 12 -> changeSchema();
      case 13 -> changeSpec();
      case 14 -> compact();
      default -> maintain();
    }
  }

  void append() throws Exception {
    var append = random.nextBoolean() ? table.newAppend() : table.newFastAppend();
    writeData(createRows()).forEach(append::appendFile);
    commit(append, "append");
  }

  void deletePositions() throws Exception {
    var delta = table.newRowDelta();
    var tasks = planFiles();
    Collections.shuffle(tasks, random);
    var chosen = tasks.subList(0, Math.min(tasks.size(), 1 + random.nextInt(4)));
    if (chosen.isEmpty()) return;
    var earlier = new HashMap<String, List<DeleteFile>>();
    for (var task : chosen)
      earlier.put(task.file().location(), task.deletes().stream().filter(one -> one.content() == FileContent.POSITION_DELETES).toList());
    writePositions(delta, chosen.stream().map(FileScanTask::file).toList(), earlier);
    commit(delta.validateFromSnapshot(table.currentSnapshot().snapshotId()), "delete positions");
  }

  /** Deletes by any columns, in some partitions or in all. */
  void deleteEqual() throws Exception {
    var columns = new ArrayList<>(new TreeSet<>(TypeUtil.getProjectedIds(table.schema())));
    columns.removeIf(id -> !table.schema().findType(id).isPrimitiveType());
    Collections.shuffle(columns, random);
    var ids = columns.subList(0, 1 + random.nextInt(2));
    compared.addAll(ids);
    var unpartitioned = table.specs().values().stream().filter(PartitionSpec::isUnpartitioned).findFirst();
    var spec = random.nextBoolean() ? unpartitioned.orElse(table.spec()) : table.spec();
    var rows = List.of(createRecord(table.schema().asStruct()), createRecord(table.schema().asStruct()));
    // By the specification, a null struct has null fields. Iceberg's reader tells the two apart, so neither is deleted.
    var geo = GenericRecord.create(table.schema().findType(7).asStructType()).copy("zone", 1, "name", "Oslo");
    if (ids.contains(8) || ids.contains(9)) for (var row : rows) row.setField(table.schema().findColumnName(7), geo);
    var delta = table.newRowDelta();
    writeEqualities(delta, rows, ids, spec);
    commit(delta, "delete by " + ids);
  }

  /** As Flink does it: the keys delete older rows, and positions delete rows of the same commit. */
  void upsert() throws Exception {
    var rows = createRows();
    var delta = table.newRowDelta();
    var files = writeData(rows);
    files.forEach(delta::addRows);
    writeEqualities(delta, rows, List.of(1), table.spec());
    if (random.nextBoolean()) writePositions(delta, files, Map.of());
    commit(delta, "upsert");
  }

  void changeSchema() {
    var update = table.updateSchema();
    var columns = table.schema().columns();
    var column = columns.get(random.nextInt(columns.size()));
    // The tests ask for id, city and amount, and partitions may use at.
    boolean isFree = column.fieldId() > 4;
    boolean mayDrop = isFree && column.type().isPrimitiveType() && !compared.contains(column.fieldId());
    switch (random.nextInt(6)) {
      case 0 -> update.addColumn("c" + names++, ADDED_TYPES[random.nextInt(ADDED_TYPES.length)]);
      case 1 -> update.updateColumn("id", LongType.get()).updateColumn("amount", LongType.get());
      case 2 -> update.moveFirst(column.name());
      case 3 -> { if (isFree) update.renameColumn(column.name(), "c" + names++); }
      case 4 -> { if (mayDrop) update.deleteColumn(column.name()).addColumn(column.name(), column.type()); }
      default -> {
        if (hasDefaults) update.addColumn("c" + names++, IntegerType.get(), Expressions.lit(1));
        else if (mayDrop) update.deleteColumn(column.name());
      }
    }
    commit(update, "change schema");
  }

  void changeSpec() {
    var update = table.updateSpec();
    if (table.spec().isUnpartitioned()) update.addField("city");
    else table.spec().fields().forEach(field -> update.removeField(field.name()));
    commit(update, "change partitioning");
  }

  /** Rewrites some files. An equality delete may be committed meanwhile, which then applies to the new files. */
  void compact() throws Exception {
    var tasks = planFiles();
    tasks.removeIf(task -> random.nextInt(3) == 0);
    if (tasks.isEmpty()) return;
    var start = table.currentSnapshot();
    var rewrite = table.newRewrite().validateFromSnapshot(start.snapshotId());
    var rows = new ArrayList<Record>();
    for (var task : tasks) {
      try (var live = new GenericReader(table.newScan(), false).open(task)) {
        live.forEach(rows::add);
      }
      rewrite.deleteFile(task.file());
    }
    writeData(rows).forEach(rewrite::addFile);
    if (random.nextBoolean()) {
      rewrite.dataSequenceNumber(start.sequenceNumber());
      deleteEqual();
    }
    commit(rewrite, "compact");
  }

  void maintain() {
    if (version == 2 && random.nextBoolean()) commit(table.updateProperties().set("format-version", "" + ++version), "upgrade");
    else commit(table.rewriteManifests().clusterBy(file -> 0), "rewrite manifests");
  }

  void commit(PendingUpdate<?> update, String name) {
    update.commit();
    history.add(name);
  }

  /** In an order that does not depend on the random names of the files. */
  List<FileScanTask> planFiles() throws Exception {
    var tasks = new ArrayList<FileScanTask>();
    try (var planned = table.newScan().planFiles()) {
      planned.forEach(tasks::add);
    }
    tasks.sort(Comparator.comparing(task -> task.file().location()));
    return tasks;
  }

  FileFormat chooseFormat() {
    return FORMATS[random.nextInt(FORMATS.length - (hasDefaults ? 1 : 0))];
  }

  OutputFileFactory nameFiles(FileFormat format) {
    return OutputFileFactory.builderFor(table, 0, names++).operationId("random").format(format).build();
  }

  EncryptedOutputFile createFile(FileFormat format, PartitionSpec spec, StructLike partition) {
    return spec.isUnpartitioned() ? nameFiles(format).newOutputFile() : nameFiles(format).newOutputFile(spec, partition);
  }

  Map<PartitionKey, List<Record>> partition(List<Record> rows, PartitionSpec spec) {
    var groups = new LinkedHashMap<PartitionKey, List<Record>>();
    for (var row : rows) {
      var key = new PartitionKey(spec, table.schema());
      key.partition(new InternalRecordWrapper(table.schema().asStruct()).wrap(row));
      groups.computeIfAbsent(key, unused -> new ArrayList<>()).add(row);
    }
    return groups;
  }

  List<DataFile> writeData(List<Record> rows) throws Exception {
    var files = new ArrayList<DataFile>();
    var spec = table.spec();
    for (var group : partition(rows, spec).entrySet()) {
      var format = chooseFormat();
      var writer = new GenericFileWriterFactory.Builder(table).dataFileFormat(format).build()
          .newDataWriter(createFile(format, spec, group.getKey()), spec, group.getKey());
      try (writer) {
        group.getValue().forEach(writer::write);
      }
      files.add(writer.toDataFile());
    }
    return files;
  }

  /** A file has only the compared columns, or whole rows. */
  void writeEqualities(RowDelta delta, List<Record> rows, List<Integer> ids, PartitionSpec spec) throws Exception {
    var schema = random.nextBoolean() ? table.schema() : TypeUtil.select(table.schema(), new HashSet<>(ids));
    for (var group : partition(rows, spec).entrySet()) {
      var format = chooseFormat();
      var writer = new GenericFileWriterFactory.Builder(table).deleteFileFormat(format).equalityDeleteRowSchema(schema)
          .equalityFieldIds(ids.stream().mapToInt(id -> id).toArray()).build()
          .newEqualityDeleteWriter(createFile(format, spec, group.getKey()), spec, group.getKey());
      try (writer) {
        for (var row : group.getValue()) writer.write(project(row, schema.asStruct()));
      }
      delta.addDeletes(writer.toDeleteFile());
    }
  }

  static Record project(Record row, StructType type) {
    var projected = GenericRecord.create(type);
    for (var field : type.fields()) {
      var value = row.getField(field.name());
      projected.setField(field.name(), value instanceof Record inner ? project(inner, field.type().asStructType()) : value);
    }
    return projected;
  }

  /** Version 3 gets vectors, which include the earlier deletes. Version 2 gets a file for each partition. */
  void writePositions(RowDelta delta, List<DataFile> files, Map<String, List<DeleteFile>> earlier) throws Exception {
    if (version == 3) {
      var loader = new BaseDeleteLoader(file -> table.io().newInputFile(file));
      var writer = new BaseDVFileWriter(nameFiles(FileFormat.PUFFIN),
          path -> earlier.getOrDefault(path, List.of()).isEmpty() ? null : loader.loadPositionDeletes(earlier.get(path), path));
      try (writer) {
        for (var file : files)
          for (long position : choosePositions(file))
            writer.delete(file.location(), position, table.specs().get(file.specId()), file.partition());
      }
      writer.result().deleteFiles().forEach(delta::addDeletes);
      writer.result().rewrittenDeleteFiles().forEach(delta::removeDeletes);
      return;
    }
    var groups = new TreeMap<String, List<DataFile>>();
    for (var file : files)
      groups.computeIfAbsent(file.specId() + table.specs().get(file.specId()).partitionToPath(file.partition()), unused -> new ArrayList<>()).add(file);
    for (var group : groups.values()) {
      group.sort(Comparator.comparing(DataFile::location));
      var format = chooseFormat();
      var spec = table.specs().get(group.get(0).specId());
      var partition = group.get(0).partition();
      var writer = new GenericFileWriterFactory.Builder(table).deleteFileFormat(format).build()
          .newPositionDeleteWriter(createFile(format, spec, partition), spec, partition);
      try (writer) {
        for (var file : group)
          for (long position : choosePositions(file)) writer.write(PositionDelete.<Record>create().set(file.location(), position));
      }
      delta.addDeletes(writer.toDeleteFile());
    }
  }

  SortedSet<Long> choosePositions(DataFile file) {
    var positions = new TreeSet<Long>();
    for (long left = 1 + random.nextLong(1 + file.recordCount() / 3); left > 0; left--) positions.add(random.nextLong(file.recordCount()));
    return positions;
  }

  List<Record> createRows() {
    var rows = new ArrayList<Record>();
    for (int left = 1 + random.nextInt(size); left > 0; left--) rows.add(createRecord(table.schema().asStruct()));
    return rows;
  }

  Record createRecord(StructType type) {
    var record = GenericRecord.create(type);
    for (var field : type.fields())
      if (field.isRequired() || random.nextInt(6) > 0)
        record.setField(field.name(), createValue(field.type(), random.nextInt(field.fieldId() == 1 ? 3 * size : 4)));
    return record;
  }

  Object createValue(Type type, int number) {
    var time = LocalDateTime.of(2026, 3, 1 + number % 2, 8, 30, 5, number % 4 < 2 ? 0 : 123_456_000);
    return switch (type.typeId()) {
      case INTEGER -> number;
      case LONG -> (long) number;
      case STRING -> List.of("Oslo", "Köln", "", "null").get(number);
      case BOOLEAN -> number % 2 == 0;
      case DECIMAL -> BigDecimal.valueOf(number * 150 - 100, 2);
      case DATE -> LocalDate.of(2026, 3, 1 + number);
      case TIMESTAMP -> ((TimestampType) type).shouldAdjustToUTC() ? time.atOffset(ZoneOffset.UTC) : time;
      case UUID -> new UUID(number, -number);
      case BINARY -> ByteBuffer.wrap(new byte[] {-1, (byte) number});
      default -> createRecord(type.asStructType());
    };
  }

  Map<String, Object> describe() throws Exception {
    var rows = new ArrayList<List<?>>();
    try (var live = IcebergGenerics.read(table).build()) {
      // The reader may append the position to a row.
      live.forEach(row -> rows.add((List<?>) show(project(row, table.schema().asStruct()))));
    }
    // By the specification, the deletes of a dropped column still apply. So the rows stay, without that column.
    var columns = table.schema().columns();
    var dropped = columns.stream().filter(column -> column.fieldId() > 4 && compared.contains(column.fieldId())).findFirst();
    if (dropped.isPresent() && random.nextBoolean()) {
      commit(table.updateSchema().deleteColumn(dropped.get().name()), "drop a compared column");
      for (var row : rows) row.remove(columns.indexOf(dropped.get()));
    }
    return Map.of("history", history, "columns", table.schema().columns().stream().map(NestedField::name).toList(), "rows", rows);
  }

  /** A record is the list of its values, and all others are text. */
  static Object show(Object value) {
    if (value instanceof Record record) {
      var values = new ArrayList<Object>();
      for (var field : record.struct().fields()) values.add(show(record.getField(field.name())));
      return values;
    }
    if (value instanceof ByteBuffer bytes) return HexFormat.of().formatHex(org.apache.iceberg.util.ByteBuffers.toByteArray(bytes));
    if (value instanceof OffsetDateTime time) return time.format(DateTimeFormatter.ISO_OFFSET_DATE_TIME);
    return value == null ? null : value.toString();
  }
}
