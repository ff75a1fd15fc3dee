"""
Writes writers.json.br: tables from Spark, Hive, deltalake and pyarrow, each with its writer's answers to some conditions.

    pip install pyspark==4.0.1 deltalake==1.6.0 pyarrow brotli
    python writers.py JARS HIVE_JAR

JARS is a folder with io.delta:delta-spark_2.13:4.0.1, io.delta:delta-storage:4.0.1, org.apache.spark:spark-avro_2.13:4.0.1
and org.apache.iceberg:iceberg-spark-runtime-4.0_2.13:1.10.0. HIVE_JAR is org.apache.hive:hive-exec:4.0.1.
The writers run in Los Angeles, which is the zone of no test. Hive's writers run without a server, so their answers are
computed from the values that they were given.
"""
import json, operator, os, shutil, sys, tempfile, time
from datetime import datetime, timezone
from pathlib import Path

import brotli, pyarrow as pa, pyarrow.orc as orc, pyarrow.parquet as pq, pyspark
from deltalake import DeltaTable, QueryBuilder, write_deltalake
from py4j.java_gateway import JavaGateway
from pyspark.sql import SparkSession

os.environ.update(SPARK_LOCAL_IP="127.0.0.1", TZ="America/Los_Angeles")
time.tzset()
top = Path(tempfile.mkdtemp()).resolve()
spark = SparkSession.builder.config(map={
    "spark.master": "local[1]",
    "spark.ui.enabled": "false",
    "spark.ui.showConsoleProgress": "false",
    "spark.driver.host": "127.0.0.1",
    "spark.driver.extraClassPath": f"{Path(sys.argv[1]).resolve()}/*",
    "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
    "spark.sql.shuffle.partitions": "1",
    "spark.sql.warehouse.dir": str(top / "warehouse"),
    "spark.sql.extensions": "io.delta.sql.DeltaSparkSessionExtension,"
                            "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions",
    "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
    "spark.sql.catalog.ice": "org.apache.iceberg.spark.SparkCatalog",
    "spark.sql.catalog.ice.type": "hadoop",
    "spark.sql.catalog.ice.warehouse": str(top),
    "spark.databricks.delta.snapshotPartitions": "1",
}).getOrCreate()
tables = {}

# The hours of one day, and the two instants that Los Angeles calls 01:30 when its clocks go back.
INSTANTS = [datetime(2026, 3, 1, hour, tzinfo=timezone.utc) for hour in range(24)]
INSTANTS += [datetime(2026, 11, 1, hour, 30, tzinfo=timezone.utc) for hour in (8, 9)]
CLOCKS = [instant.astimezone().replace(tzinfo=None) for instant in INSTANTS]
ON_INSTANTS = ["at >= '2026-03-01T20:00:00Z'", "at = '2026-03-02T04:00:00+08:00'", "at < '2026-11-01T09:00:00Z'"]
ON_CLOCKS = ["clock >= '2026-03-01 12:00:00'", "clock = '2026-11-01 01:30:00'"]
ON_DAYS = ["day = '2026-03-01'"]
ON_NESTED = ["trip.at >= '2026-03-01T20:00:00Z'"]
SPLIT = [0, 19, 20, 24, 25]


def keep(name, answers):
    files = {path.relative_to(top / name).as_posix(): path.read_bytes().decode("latin1")
             for path in sorted((top / name).rglob("*")) if path.is_file() and path.suffix != ".crc"}
    tables[name] = {"answers": answers, "files": files}
    print(name, answers, flush=True)


def ask(rows, conditions):
    """For each condition, the count and the sum of the IDs that Spark finds."""
    conditions = ["id >= 0", *conditions]
    found = rows.selectExpr("id", *conditions).collect()
    return {one: tally([row[0] for row in found if row[at + 1]]) for at, one in enumerate(conditions)}


def tally(ids):
    return {"count": len(ids), "sum": sum(ids)}


def compute(values, conditions):
    answers = {}
    for condition in conditions:
        _, sign, operand = condition.split(" ", 2)
        test = {">=": operator.ge, "=": operator.eq, "<": operator.lt}[sign]
        answers[condition] = tally([n for n, one in enumerate(values) if test(one, datetime.fromisoformat(operand[1:-1]))])
    return answers


def hours(ids=range(len(INSTANTS))):
    values = ", ".join(f"({n}, timestamp'{INSTANTS[n].isoformat()}')" for n in ids)
    return spark.sql(f"select id, at, cast(at as timestamp_ntz) as clock, date(at) as day from values {values} t(id, at)").coalesce(1)


def write_spark_files():
    nested = hours().selectExpr("*", "struct(at) as trip", "array(at) as stops")
    for name, form in [("int96", "parquet"), ("micros", "parquet"), ("orc", "orc"), ("avro", "avro"), ("json", "json"), ("csv", "csv")]:
        spark.conf.set("spark.sql.parquet.outputTimestampType", "TIMESTAMP_MICROS" if name == "micros" else "INT96")
        rows, path = hours() if form == "csv" else nested, str(top / f"spark-{name}")
        rows.write.format(form).option("header", True).save(path)
        # Spark's ORC reader goes by the clock, and so cannot tell the two instants of 01:30 apart.
        read = rows if form == "orc" else spark.read.format(form).schema(rows.schema).option("header", True).load(path)
        keep(f"spark-{name}", ask(read, ON_INSTANTS + ON_CLOCKS + ON_DAYS + (ON_NESTED if form != "csv" else [])))


def write_spark_folders():
    hours(SPLIT[:-1]).write.partitionBy("at").parquet(str(top / "spark-folders"))
    keep("spark-folders", ask(spark.read.parquet(str(top / "spark-folders")), ["at >= '2026-03-01 12:00:00'"]))


def read_delta(name):
    return spark.read.format("delta").load(str(top / name))


def write_delta_times():
    for name, is_utc in [("delta-partitions", "true"), ("delta-local-partitions", "false")]:
        spark.conf.set("spark.databricks.delta.write.utcTimestampPartitionValues", is_utc)
        hours(SPLIT).write.format("delta").partitionBy("at", "clock").save(str(top / name))
        keep(name, ask(read_delta(name), ON_INSTANTS + ON_CLOCKS))
    spark.conf.unset("spark.databricks.delta.write.utcTimestampPartitionValues")


def write_delta_folders():
    """The answers are by folder: those of the condition that selects its partition."""
    def append(name, first, end, day="day"):
        rows = spark.range(first, end, 1, 1).selectExpr(
            "id", f"date_add(date'2026-03-01', int(id % 2)) as {day}", "if(id % 3 = 0, null, 'a b/c') as city")
        rows.write.format("delta").mode("append").partitionBy(day, "city").save(str(top / name))

    folders = ["day=2026-03-01", "day=2026-03-02/city=a b%2Fc", "day=2026-03-02/city=__HIVE_DEFAULT_PARTITION__"]
    conditions = ["{} = '2026-03-01'", "{} = '2026-03-02' and city = 'a b/c'", "{} = '2026-03-02' and city is null"]
    for name, change in [("delta-renamed", "delta.columnMapping.mode = 'name'"), ("delta-prefixes", "delta.randomizeFilePrefixes = true")]:
        append(name, 0, 100)
        spark.sql(f"alter table delta.`{top / name}` set tblproperties ({change})")
        day = "shipped" if name == "delta-renamed" else "day"
        if day != "day":
            spark.sql(f"alter table delta.`{top / name}` rename column day to {day}")
        append(name, 100, 300, day)
        answers = list(ask(read_delta(name), [one.format(day) for one in conditions]).values())
        keep(name, dict(zip(["", *folders], answers)))


def write_delta_features():
    path = top / "delta-widened"
    spark.sql(f"""create table delta.`{path}` (id int, clock date, ratio float, price decimal(5, 1), items int, note variant)
                  using delta tblproperties (delta.enableTypeWidening = true, 'delta.feature.timestampNtz' = 'supported')""")
    spark.sql(f"""insert into delta.`{path}` select 1, date'2026-03-01', 0.1, 1.5, 2, parse_json('{{"a":1}}')""")
    for column, wider in [("clock", "timestamp_ntz"), ("ratio", "double"), ("price", "decimal(9, 3)"), ("items", "decimal(12, 2)")]:
        spark.sql(f"alter table delta.`{path}` alter column {column} type {wider}")
    spark.sql(f"""insert into delta.`{path}` select 2, timestamp_ntz'2026-03-01 00:00:00', 0.1, 1.5, 2, parse_json('{{"a":2}}')""")
    keep("delta-widened", ask(read_delta("delta-widened"), ["ratio > 0.1", "ratio = 0.1", "ratio > 0.100000001", "price = 1.5"]))
    print(read_delta("delta-widened").selectExpr("to_json(struct(*))").collect())


def write_iceberg():
    hours(SPLIT).createTempView("hours")
    for form, partitions in [("parquet", "at"), ("orc", "hours(at)"), ("avro", "days(clock)")]:
        spark.sql(f"""create table ice.iceberg_{form} using iceberg partitioned by ({partitions})
                      tblproperties ('write.format.default' = '{form}') as select *, struct(at) as trip from hours""")
        keep(f"iceberg_{form}", ask(spark.table(f"ice.iceberg_{form}"), ON_INSTANTS + ON_CLOCKS + ON_DAYS + ON_NESTED))
    for name, change in [("iceberg_hashed", "set tblproperties ('write.object-storage.enabled' = true)"),
                         ("iceberg_evolved", "replace partition field day with bucket(1, id)")]:
        spark.sql(f"create table ice.{name} using iceberg partitioned by (day) as select id, day from hours")
        spark.sql(f"alter table ice.{name} {change}")
        spark.sql(f"insert into ice.{name} select id + 100, day from hours where id = 20")
        keep(name, ask(spark.table(f"ice.{name}"), ON_DAYS))


def write_hive(name, jvm, to_timestamp, to_date):
    hive, conf = jvm.org.apache.hadoop.hive, jvm.org.apache.hadoop.conf.Configuration()
    types = hive.serde2.typeinfo.TypeInfoUtils
    row_type = types.getTypeInfoFromTypeString("struct<id:int,clock:timestamp,founded:date,opened:timestamp>")
    columns = [row_type.getAllStructFieldNames(), row_type.getAllStructFieldTypeInfos()]
    schema = hive.ql.io.parquet.convert.HiveSchemaConverter.convert(*columns, *([conf] if name == "hive-4" else []))
    support = hive.ql.io.parquet.write.DataWritableWriteSupport
    support.setSchema(schema, conf)
    writer = jvm.org.apache.parquet.hadoop.ParquetWriter(jvm.org.apache.hadoop.fs.Path(str(top / name / "000000_0")), conf, support())
    for n, clock in enumerate(CLOCKS):
        row = jvm.java.util.ArrayList()
        for cell in (n, to_timestamp(str(clock)), to_date("1000-03-01"), to_timestamp("1000-03-01 12:00:00")):
            row.add(cell)
        writer.write(hive.serde2.io.ParquetHiveRecord(row, types.getStandardJavaObjectInspectorFromTypeInfo(row_type)))
    writer.close()


def write_hive_files():
    jvm = spark._jvm
    write_hive("hive-2", jvm, jvm.java.sql.Timestamp.valueOf, jvm.java.sql.Date.valueOf)
    keep("hive-2", compute(INSTANTS, [one.replace("at", "clock") for one in ON_INSTANTS[:2]]))
    jars = Path(pyspark.__file__).with_name("jars")
    others = [str(jar) for jar in jars.glob("*.jar") if not jar.name.startswith(("hive-", "parquet-", "spark-"))]
    gateway = JavaGateway.launch_gateway(classpath=os.pathsep.join([sys.argv[2], *others]), die_on_exit=True,
                                         javaopts=["-XX:TieredStopAtLevel=1", "--add-opens=java.base/java.net=ALL-UNNAMED"])
    kinds = gateway.jvm.org.apache.hadoop.hive.common.type
    write_hive("hive-4", gateway.jvm, kinds.Timestamp.valueOf, kinds.Date.valueOf)
    gateway.shutdown()
    keep("hive-4", compute(CLOCKS, ON_CLOCKS))
    shutil.copytree(top / "hive-4", top / "delta-from-hive")
    spark.sql(f"convert to delta parquet.`{top / 'delta-from-hive'}` no statistics")
    keep("delta-from-hive", ask(read_delta("delta-from-hive").select("id", "clock"), [one.replace("at", "clock") for one in ON_INSTANTS[:2]]))


def write_arrow():
    at = pa.array(INSTANTS, pa.timestamp("us", "Asia/Tokyo"))
    rows = pa.table({"id": range(len(at)), "at": at, "clock": CLOCKS, "trip": pa.StructArray.from_arrays([at], ["at"])})
    answers = compute(INSTANTS, ON_INSTANTS + ON_NESTED) | compute(CLOCKS, ON_CLOCKS)
    for name, write in [("arrow-int96", lambda path: pq.write_table(rows, path, use_deprecated_int96_timestamps=True)),
                        ("arrow-micros", lambda path: pq.write_table(rows, path)),
                        ("arrow-orc", lambda path: orc.write_table(rows, path))]:
        (top / name).mkdir()
        write(str(top / name / "part-0"))
        keep(name, answers)
    in_utc = rows.select(["id", "clock"]).append_column("at", at.cast(pa.timestamp("us", "UTC"))).take(SPLIT)
    for name, options in [("deltalake-partitions", {"partition_by": ["at"]}),
                          ("deltalake-vectors", {"configuration": {"delta.enableDeletionVectors": "true"}})]:
        write_deltalake(top / name, in_utc, **options)
        query = QueryBuilder().register("t", DeltaTable(top / name))
        find = lambda one: pa.table(query.execute(f"select id from t where {one.replace('at ', 't.at ')}").read_all())["id"].to_pylist()
        keep(name, {one: tally(find(one)) for one in ON_INSTANTS + ON_CLOCKS})


for step in (write_spark_files, write_spark_folders, write_arrow, write_hive_files, write_delta_times, write_delta_folders, write_delta_features, write_iceberg):
    step()
Path(__file__).with_name("writers.json.br").write_bytes(brotli.compress(json.dumps(tables).encode()))
spark.stop()
shutil.rmtree(top)
