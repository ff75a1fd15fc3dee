"""Writes structs.json.br: files with structs and maps, in Base64. pip install pyarrow; python structs.py"""
import base64, datetime, decimal, io, json, random
from pathlib import Path
import pyarrow as pa, pyarrow.orc as orc, pyarrow.parquet as pq

random.seed(1)
TEXT, LONG, TIME, MONEY = pa.string(), pa.int64(), pa.timestamp("us", "UTC"), pa.decimal128(9, 2)
VALUES = {
    TEXT: ["Oslo", "Lima", "", "null", "7", "a\nice", 'say "hi"', "x\x1fyz", "ΟΔΟΣ", "上海", '{"city":1}'],
    LONG: [0, 7, -3, 4711, 2**60 + 1],
    TIME: [datetime.datetime(2026, month, 3, 4) for month in range(1, 6)],
    MONEY: [decimal.Decimal(digits) for digits in ["7.00", "0.10", "-12.34"]],
    pa.float64(): [0.1, 7.0, -2.5, float("nan")],
    pa.bool_(): [True, False],
    pa.list_(TEXT): [[], ["Oslo"], ["Lima", "7"]],
}
struct = lambda *fields: pa.struct(fields)
required = lambda name, type: pa.field(name, type, nullable=False)
GEO = struct(("lat", pa.float64()), required("zone", LONG), ("deep", struct(("at", TIME), ("ok", pa.bool_()))))
CURRENT = [
    ("tier", TEXT),
    ("home", struct(("city", TEXT), ("geo", GEO), ("rent", MONEY), ("zip.code", LONG), ("never", struct(("city", TEXT))))),
    required("fixed", struct(required("n", LONG), ("note", TEXT))),
    ("odd", struct(("a.b", LONG), ("a", struct(("b", LONG))), ("any", struct(("@type", TEXT), ("value", struct(("n", LONG))))))),
    ("fixed.in", struct(("n", LONG))),
]
OLDER = [("home", struct(("tags", pa.list_(TEXT)), ("geo", TEXT), ("city", TEXT))), ("odd", TEXT)]
MAPS = [("attrs", pa.map_(TEXT, TEXT)), ("sizes", pa.map_(TEXT, LONG)), ("twice", pa.map_(TEXT, LONG)),
        ("codes", pa.map_(LONG, TEXT)), ("tags", pa.list_(TEXT))]


def draw(field):
    if field.name == "never" or (field.nullable and random.random() < 0.2):
        return None
    if pa.types.is_struct(field.type):
        return {member.name: draw(member) for member in field.type}
    if pa.types.is_map(field.type):
        keys = ["city", "http.status", "n"] if field.type.key_type == TEXT else [0, 1, 7]
        keys = random.sample(keys, random.randrange(4)) * (2 if field.name == "twice" and random.random() < 0.03 else 1)
        return [(key, draw(field.type.item_field)) for key in keys]
    return random.choice(VALUES[field.type])


def write(fields, rows, is_orc=False, **options):
    table = pa.Table.from_pylist([draw(required("", struct(*fields))) for _ in range(rows)], pa.schema(fields))
    file = io.BytesIO()
    if is_orc:
        orc.write_table(table, file)
    else:
        pq.write_table(table, file, row_group_size=150, data_page_size=64, write_batch_size=40, store_schema=False,
                       write_statistics=False, write_page_checksum=True, **options)
    return base64.b64encode(file.getvalue()).decode()


files = {
    "dictionary": write(CURRENT, 260),
    "plain": write(CURRENT, 90, use_dictionary=False, data_page_version="2.0", compression="zstd"),
    "older": write(OLDER, 30),
    "maps.parquet": write(MAPS, 260),
    "maps.orc": write(MAPS, 260, is_orc=True),
}
Path(__file__).with_name("structs.json.br").write_bytes(pa.compress(json.dumps(files).encode(), "brotli", asbytes=True))
