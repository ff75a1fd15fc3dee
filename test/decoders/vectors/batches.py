"""
Writes batches.br: ORC and Avro files behind one line of JSON, which has their sizes and the hashes of their rows.
pip install pyarrow fastavro; python batches.py
"""
import datetime, decimal, hashlib, io, json, random
from pathlib import Path
import fastavro, pyarrow as pa, pyarrow.orc as orc
from canonical import canonical

random.seed(1)
D, UTC = decimal.Decimal, datetime.timezone.utc
TEXTS = ["Oslo", "Lima", "", "null", "7", "a\nice", 'say "hi"', "x\x1fyz", "ΟΔΟΣ", "上海", '{"city":1}', "long " * 30]
DAYS = [(1500, 1, 2), (1899, 5, 6), (1969, 12, 31), (2026, 3, 3), (2026, 4, 3), (9999, 12, 31)]
logical = lambda type, name, /, **more: {"type": type, "logicalType": name, **more}
one_of = lambda *values: lambda: random.choice(values)

# Each type has its form in Arrow and Avro, and draws a value.
TEXT = pa.string(), "string", one_of(*TEXTS)
LONG = pa.int64(), "long", one_of(0, 7, -3, 4711, 2**60 + 1, 2**60 + 2, -(2**63))
DOUBLE = pa.float64(), "double", one_of(0.1, 7.0, -2.5, 1 / 3)
FLAG = pa.bool_(), "boolean", one_of(True, False)
TIMES = [datetime.datetime(*day, 4, 0, 0, micros, UTC) for day in DAYS[1:5] for micros in (0, 1, 500_000)]
TIME = pa.timestamp("us", "UTC"), logical("long", "timestamp-micros"), one_of(*TIMES)
MONEY = pa.decimal128(9, 2), logical("bytes", "decimal", precision=9, scale=2), one_of(D("7.00"), D("0.10"), D("-12.34"))
optional = lambda type: (type[0], random.sample(["null", type[1]], 2), lambda: type[2]() if random.random() < 0.8 else None)
listed = lambda type: (pa.list_(type[0]), {"type": "array", "items": type[1]}, lambda: [type[2]() for _ in range(random.randrange(3))])


def struct(name, **members):
    members = {name: type if name in ("fixed", "n") else optional(type) for name, type in members.items()}
    schema = {"type": "record", "name": name, "fields": [{"name": name, "type": type[1]} for name, type in members.items()]}
    return pa.struct({name: type[0] for name, type in members.items()}), schema, lambda: {name: type[2]() for name, type in members.items()}


arrow, avro, draw = struct(
    "Row", n=LONG, note=TEXT, amount=DOUBLE, at=TIME, price=MONEY, gift=FLAG,
    tier=(pa.string(), {"type": "enum", "name": "Tier", "symbols": ["gold", "Oslo"]}, one_of("gold", "Oslo")),
    day=(pa.date32(), logical("int", "date"), one_of(*(datetime.date(*day) for day in DAYS))),
    real=(pa.float32(), "float", one_of(0.25, 7.0, -1.5)),
    raw=(pa.binary(), "bytes", one_of(b"", b"\xff\x00", b"Oslo")),
    wide=(pa.decimal128(28, 4), logical("fixed", "decimal", name="Wide", size=16, precision=28, scale=4),
          one_of(D("7.0000"), D("-900719925474.0993"), D("123456789012345678901.0001"))),
    home=struct("Home", city=TEXT, rent=MONEY, tags=listed(optional(TEXT)),
                geo=struct("Geo", lat=DOUBLE, zone=LONG, deep=struct("Deep", at=TIME, ok=FLAG))),
    fixed=struct("Fixed", n=LONG, note=TEXT),
    lines=listed(optional(struct("Line", n=LONG, words=listed(TEXT)))),
    labels=(pa.map_(pa.string(), pa.int64()), {"type": "map", "values": "long"}, lambda: {TEXT[2](): LONG[2]()}),
)
index, contents = {}, io.BytesIO()


def add(name, rows, write):
    file = io.BytesIO()
    write(file)
    text = "\n".join(canonical(row.values()) for row in rows)
    index[name] = {"offset": contents.tell(), "size": contents.write(file.getvalue()), "sha256": hashlib.sha256(text.encode()).hexdigest()}


def add_orc(name, rows, schema=None, **options):
    add(name, rows, lambda file: orc.write_table(pa.Table.from_pylist(rows, schema), file, **options))


rows = [draw() for _ in range(120)]
add_orc("mixed.orc", rows, pa.schema(arrow), dictionary_key_size_threshold=1, stripe_size=1024, batch_size=70)
add_orc("mixed-v1.orc", rows, pa.schema(arrow), file_version="0.11")
add("mixed.avro", rows, lambda file: fastavro.writer(file, avro, rows, sync_interval=2_000, sync_marker=bytes(16)))

# Every kind of run in every width, with streams of many chunks.
numbers = []
for bits in range(1, 64):
    top = 2**bits - 1
    steps = sorted(random.randint(0, top) for _ in range(5))
    outlier = [n * 5 % 7 - 3 for n in range(40)] + [top // 2, 1]
    for run in [random.randint(-top - 1, top) for _ in range(5)], steps, steps[::-1], range(top - 36, top, 3), outlier, [n - top // 2 for n in outlier]:
        numbers += [*run, *[-top] * 4]
rows = [{"n": n, "text": f"é{at % 50:020}" if at % 10 else None} for at, n in enumerate(numbers * 3)]
add_orc("runs.orc", rows, compression="zlib")
add_orc("runs-v1.orc", rows, file_version="0.11")
add_orc("lists.orc", [{"items": [7] * length} for length in (1, 600_000, 600_000, 2, 1_000_001, 3)], compression="zlib")

# Spark stores 1 January of the year 1 as this day of the Julian calendar.
day = -719_164
types = {"a": ["null", {"type": "array", "items": logical("int", "date")}], "b": TIME[1], "c": "string"}
schema = {"type": "record", "name": "Old", "fields": [{"name": name, "type": type} for name, type in types.items()]}
stored = [{"a": [day], "b": day * 86_400_000_000 + 3_723_000_004, "c": "0000-12-30"}]
add("legacy.avro", [{"a": ["0001-01-01"], "b": "0001-01-01T01:02:03.000004Z", "c": "0000-12-30"}],
    lambda file: fastavro.writer(file, schema, stored, metadata={"org.apache.spark.version": "2.4.8"}, sync_marker=bytes(16)))

whole = json.dumps(index).encode() + b"\n" + contents.getvalue()
Path(__file__).with_name("batches.br").write_bytes(pa.Codec("brotli", 11).compress(whole, asbytes=True))
