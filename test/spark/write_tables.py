"""Writes the same seeded rows in each format, with the usual writers.

    write_tables.py SEED FOLDER SPARK_URL HDFS_URL

pyarrow and Python write into FOLDER, and Spark into HDFS_URL. Each column has its edge cases among ordinary values.
"""

import base64
import csv
import datetime as dt
import gzip
import json
import random
import sys
from decimal import Decimal
from pathlib import Path

import pyarrow as pa
import pyarrow.dataset as ds
import pyarrow.orc as orc
import pyarrow.parquet as pq
from pyspark.sql import SparkSession

seed, folder, remote, hdfs = sys.argv[1:]
rng = random.Random(int(seed))
root = Path(folder)
ROWS = 300
UUID = "123e4567-e89b-12d3-a456-426614174000"
UTC = dt.timezone.utc


def mix(usual, *odd, nulls=0.1):
    def pick():
        chance = rng.random()
        return None if chance < nulls else rng.choice(odd) if odd and chance < 0.35 else usual()

    return pick


def time():
    # Around the clock changes of Berlin and New York.
    start = rng.choice([dt.datetime(2026, 3, 7), dt.datetime(2026, 3, 28), dt.datetime(2026, 10, 24), dt.datetime(2026, 10, 31)])
    return start + dt.timedelta(minutes=30 * rng.randrange(144), microseconds=rng.choice([0, 0, 120_000, 123_456]))


def quiet_time():
    """A time that exists once in every zone. ORC and Spark cannot keep the others apart."""
    return dt.datetime(2026, 6, 1) + dt.timedelta(hours=rng.randrange(72), microseconds=rng.choice([0, 120_000]))


city = mix(lambda: rng.choice(["Oslo", "oslo", "Lyon", "Köln", "北京"]), "", "null", " Oslo", "O'Hara \"x\"", "😀", "\ue000", "100%", "a_b")
code = mix(lambda: str(rng.randrange(12)), "007", "7.0", "1e1", "-0", "+7", "0x7", "seven", "TRUE", "9007199254740993")
note = mix(
    lambda: rng.choice(["wants a refund", "REFUND sent", "paid", "id " + UUID]),
    base64.b64encode(b"wants a refund").decode(),
    "wants%20a%20refund",
    '{"why": "re\\u0066und"}',
    UUID.upper().replace("-", ""),
    "two\nlines",
)
TYPES = {
    "city": (pa.string(), city),
    "code": (pa.string(), code),
    "note": (pa.string(), note),
    "qty": (pa.int32(), mix(lambda: rng.randrange(-3, 12))),
    "big": (pa.int64(), mix(lambda: rng.randrange(10**6), 2**53, 2**53 + 1, 2**63 - 1, -(2**63))),
    "epoch": (pa.int64(), mix(lambda: int(time().replace(tzinfo=UTC).timestamp() * 1000), 0)),
    "price": (pa.decimal128(12, 2), mix(lambda: Decimal(rng.randrange(-500, 50_000)) / 100, Decimal("300.00"), Decimal("0.10"))),
    "score": (pa.float64(), mix(lambda: round(rng.uniform(0, 500), 2), 0.1, 0.2, 1 / 3, 300.0, -0.0, 12345678.5, 1e-7, float("nan"), float("inf"))),
    "ratio": (pa.float32(), mix(lambda: round(rng.random(), 3), 0.1, 0.5, 16777216.0)),
    "paid": (pa.bool_(), mix(lambda: rng.random() < 0.5)),
    "day": (pa.date32(), mix(lambda: time().date(), dt.date(1969, 12, 31))),
    "at": (pa.timestamp("us", "UTC"), mix(lambda: time().replace(tzinfo=UTC))),
    "local": (pa.timestamp("us"), mix(time)),
    "tags": (pa.list_(pa.string()), mix(lambda: [city() for _ in range(rng.randrange(3))])),
    "customer": (pa.struct([("name", pa.string()), ("age", pa.int32())]), mix(lambda: {"name": city(), "age": rng.choice([None, 17, 40])})),
    "items": (
        pa.list_(pa.struct([("sku", pa.string()), ("n", pa.int64())])),
        mix(lambda: [{"sku": code(), "n": rng.randrange(5)} for _ in range(rng.randrange(3))]),
    ),
    "a.b `c`": (pa.int32(), mix(lambda: rng.randrange(3))),
}
rows = [{"id": index, **{name: pick() for name, (_, pick) in TYPES.items()}} for index in range(ROWS)]
table = pa.Table.from_pylist(rows, pa.schema([("id", pa.int64()), *[(name, kind) for name, (kind, _) in TYPES.items()]]))


def column(kind, pick):
    return pa.array([pick() for _ in range(ROWS)], kind)


def path(name):
    (root / name).parent.mkdir(parents=True, exist_ok=True)
    return root / name


# pyarrow escapes partition values as UTF-8, and pandas stores nanoseconds.
arrow = (
    table.append_column("nanos", column(pa.timestamp("ns"), mix(lambda: int(time().replace(tzinfo=UTC).timestamp()) * 10**9 + rng.choice([0, 1, 500]))))
    .append_column("attrs", column(pa.map_(pa.string(), pa.string()), mix(lambda: [(key, city()) for key in rng.sample(["color", "size"], rng.randrange(3))])))
    .append_column("month", column(pa.string(), lambda: rng.choice(["09", "10", "9"])))
    .append_column("region", column(pa.string(), mix(lambda: rng.choice(["Köln", "a b", "a", "x/y"]))))
)
ds.write_dataset(arrow, root / "arrow", format="parquet", partitioning=["month", "region"], partitioning_flavor="hive", use_threads=False)

# The files of this table were written before and after columns were added.
pq.write_table(table.slice(0, 100).drop_columns(["note"]), path("grown [1]/a.parquet"))
pq.write_table(table.slice(100, 100), path("grown [1]/b/b.parquet"), row_group_size=30)
pq.write_table(table.slice(200).drop_columns(["city", "qty"]), path("grown [1]/b-c.parquet"))

orc.write_table(table.drop_columns(["at", "local", "a.b `c`"]).append_column("local", column(pa.timestamp("ns"), mix(quiet_time))), path("arrow.orc"))


def plain(value):
    if isinstance(value, (dt.date, dt.datetime)):
        return value.isoformat()
    return float(value) if isinstance(value, Decimal) else value


def finite(row):
    return {name: None if value != value or value == float("inf") else value for name, value in row.items()}


for part in range(2):
    own = [finite(row) for row in rows[part::2]]
    with (gzip.open if part else open)(path(f"lines/part={part}/rows.jsonl" + ".gz" * part), "wt", encoding="utf-8") as file:
        for row in own:
            kept = {name: value for name, value in row.items() if value is not None or rng.random() < 0.5}
            if rng.random() < 0.3 and (row["code"] or "").isdigit():
                kept["code"] = int(row["code"])
            print(json.dumps(kept, default=plain, ensure_ascii=rng.random() < 0.5), file=file)
    flat = [name for name in rows[0] if name not in ("tags", "customer", "items")]
    with open(path(f"cells/rows-{part}.csv"), "w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows([flat, *[[plain(row[name]) for name in flat] for row in own]])

spark = SparkSession.builder.remote(remote).getOrCreate()


def rewrite(source):
    """Spark reads the rows from a file, since PySpark would give the local times a zone."""
    pq.write_table(source, path("source.parquet"))
    return spark.read.parquet(path("source.parquet").as_uri()).repartition(2).write


rewrite(table.append_column("shard", column(pa.int32(), lambda: rng.randrange(3)))).partitionBy("shard").parquet(f"{hdfs}/spark")
quiet = table.drop_columns(["at", "a.b `c`"]).append_column("at", column(pa.timestamp("us", "UTC"), mix(quiet_time)))
rewrite(quiet).partitionBy("paid").orc(f"{hdfs}/spark-orc")
spark.stop()
