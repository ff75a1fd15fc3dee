"""Writes lists.json.br: the same rows with lists in four formats, in Base64. pip install pyarrow fastavro; python lists.py"""
import base64, datetime, decimal, io, json, random
from pathlib import Path
import fastavro, pyarrow as pa, pyarrow.orc as orc, pyarrow.parquet as pq

random.seed(1)
one_of = lambda *values: lambda: random.choice(values)

# Each type has its form in Arrow and Avro, and draws a value.
TEXT = pa.string(), "string", one_of("Oslo", "Oslo", "Lima", "", "null", "7", "a\nice", "上海")
LONG = pa.int64(), "long", one_of(0, 7, -3, 4711, 2**60 + 1)
DOUBLE = pa.float64(), "double", one_of(0.1, 7.0, -2.5, float("nan"))
FLAG = pa.bool_(), "boolean", one_of(True, False)
TIME = (pa.timestamp("us", "UTC"), {"type": "long", "logicalType": "timestamp-micros"},
        one_of(*(datetime.datetime(2026, month, 3, 4, tzinfo=datetime.timezone.utc) for month in range(1, 6))))
MONEY = (pa.decimal128(9, 2), {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2},
         one_of(*map(decimal.Decimal, ["7.00", "0.10", "-12.34"])))
optional = lambda type: (type[0], ["null", type[1]], lambda: type[2]() if random.random() < 0.8 else None)
field = lambda name, type: pa.field(name, type[0], nullable=isinstance(type[1], list))
listed = lambda type: (pa.list_(field("element", type)), {"type": "array", "items": type[1]},
                       lambda: [type[2]() for _ in range(random.randrange(4))])


def struct(name, **members):
    schema = {"type": "record", "name": name, "fields": [{"name": name, "type": type[1]} for name, type in members.items()]}
    draw = lambda: {name: type[2]() for name, type in members.items()}
    return pa.struct([field(name, type) for name, type in members.items()]), schema, draw


ITEM = struct("Item", sku=optional(TEXT), qty=LONG, price=optional(MONEY), length=LONG, words=listed(TEXT),
              sent=optional(struct("Sent", at=optional(TIME), ok=FLAG)),
              parts=optional(listed(optional(struct("Part", n=optional(DOUBLE))))))
arrow, avro, draw = struct(
    "Row", tier=TEXT, items=optional(listed(optional(ITEM))), tags=optional(listed(optional(TEXT))), sizes=listed(DOUBLE),
    home=optional(struct("Home", city=TEXT, codes=optional(listed(LONG)), rooms=listed(struct("Room", n=LONG)))),
    grid=listed(listed(struct("Cell", n=LONG))), pairs=listed(struct("Pair", key=TEXT, value=LONG)),
)
rows = [draw() for _ in range(150)]
table = pa.Table.from_pylist(rows, pa.schema(arrow))
PAGES = dict(row_group_size=100, data_page_size=64, write_batch_size=120, store_schema=False, write_statistics=False)
to_json = lambda value: float(value) if isinstance(value, decimal.Decimal) else value.isoformat()
# In JSON, a null may also be left out.
lines = (json.dumps({name: cell for name, cell in row.items() if cell is not None or at % 2}, default=to_json) for at, row in enumerate(rows))
WRITERS = {
    "lists.parquet": lambda file: pq.write_table(table, file, **PAGES),
    "lists-plain.parquet": lambda file: pq.write_table(table, file, use_dictionary=False, data_page_version="2.0", **PAGES),
    "lists.orc": lambda file: orc.write_table(table, file, stripe_size=1024, batch_size=70),
    "lists.avro": lambda file: fastavro.writer(file, avro, rows, sync_interval=2_000, sync_marker=bytes(16)),
    "lists.jsonl": lambda file: file.write("".join(f"{line}\n" for line in lines).encode()),
}
files = {}
for name, write in WRITERS.items():
    write(file := io.BytesIO())
    files[name] = base64.b64encode(file.getvalue()).decode()
Path(__file__).with_name("lists.json.br").write_bytes(pa.compress(json.dumps(files).encode(), "brotli", asbytes=True))
