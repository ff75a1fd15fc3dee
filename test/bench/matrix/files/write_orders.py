"""
Writes orders with 12 mixed columns into a folder. In nested ones, the city is in a struct, and there is a list.
`hasItems` adds a list of one or two structs.
python write_orders.py <folder> <OrderFiles as JSON> <pyarrow|duckdb>
"""
import json, sys

import duckdb

folder, files, writer = sys.argv[1], json.loads(sys.argv[2]), sys.argv[3]
kind, codec, rows, parts = files["format"], files["codec"], files["rows"], files.get("parts", 1)
ROW_GROUP = 500_000
WORDS = "oak pine brass linen round square shelf stool mirror kettle basket candle fragile express repair sample".split()

database = duckdb.connect()
database.execute("SET TimeZone = 'UTC'; SET enable_progress_bar = false")
# A number below `bound` that depends only on the row and the column, so that every run writes the same files.
database.execute("CREATE MACRO draw(id, salt, bound) AS (hash(id * 16 + salt) % bound::UBIGINT)::BIGINT")
database.execute("CREATE MACRO pick(id, salt, items) AS items[1 + draw(id, salt, len(items))]")
city = "'city-' || draw(id, 5, 1000)"
place = f"{city} AS city"
if files["isNested"]:
    place = f"""struct_pack(city := {city}, street := pick(id, 15, {WORDS}) || ' street ' || draw(id, 14, 200)) AS home,
        [pick(id, 1, {WORDS}), pick(id, 2, {WORDS}), pick(id, 3, {WORDS})][1:draw(id, 4, 4)] AS tags"""
if files.get("hasItems"):
    item = "struct_pack(sku := 's' || draw(id * 2 + {0}, 12, 100), qty := 1 + draw(id * 2 + {0}, 13, 9))"
    place += f", [{item.format(0)}, {item.format(1)}][1:1 + sign(draw(id, 11, 8))] AS items"
orders = f"""
    SELECT
        id,
        (1::BIGINT << 53) + draw(id, 0, 1::BIGINT << 62) AS trace,
        make_timestamp(1780000000000000 + id * 900000 + draw(id, 1, 1e9))::TIMESTAMPTZ AS created,
        DATE '2025-01-01' + draw(id, 2, 700)::INTEGER AS day,
        draw(id, 3, {min(50_000, rows // 100)})::INTEGER AS customer,
        pick(id, 4, ['new', 'paid', 'shipped', 'returned', 'failed']) AS status,
        {place},
        'user' || draw(id, 6, {rows * 100}) || '@example.org' AS email,
        CASE WHEN draw(id, 7, 50) > 0 THEN draw(id, 8, 1e15) / 999999999989 END AS amount,
        (draw(id, 9, 1e8) * 0.01)::DECIMAL(18, 2) AS price,
        draw(id, 10, 10) = 0 AS gift,
        CASE WHEN (id + 1) % {rows // 100} = 0 THEN 'a Needle, at last'
            ELSE concat_ws(' ', pick(id, 11, {WORDS}), pick(id, 12, {WORDS}), pick(id, 13, {WORDS}), draw(id, 14, 1e6))
        END AS note
    FROM range($first, $last) AS ids(id)
"""


def write_avro(table, path):
    import fastavro

    types = {
        "id": "long", "trace": "long", "customer": "int", "amount": ["null", "double"], "gift": "boolean",
        "created": {"type": "long", "logicalType": "timestamp-micros"},
        "day": {"type": "int", "logicalType": "date"},
        "price": {"type": "bytes", "logicalType": "decimal", "precision": 18, "scale": 2},
        "home": {"type": "record", "name": "Home", "fields": [{"name": name, "type": "string"} for name in ("city", "street")]},
        "tags": {"type": "array", "items": "string"},
        "items": {"type": "array", "items": {
            "type": "record", "name": "Item", "fields": [{"name": "sku", "type": "string"}, {"name": "qty", "type": "long"}],
        }},
    }
    fields = [{"name": name, "type": types.get(name, "string")} for name in table.column_names]
    table = table.set_column(2, "created", table["created"].cast("int64"))
    records = (record for batch in table.to_batches(10_000) for record in batch.to_pylist())
    with open(path, "wb") as file:
        # Blocks of the size that Java writes.
        fastavro.writer(file, {"type": "record", "name": "Order", "fields": fields}, records, codec, 64_000)


def write(query, path):
    if writer == "duckdb" or kind == "jsonl":
        options = f"FORMAT {kind.removesuffix('l')}, COMPRESSION {codec}"
        return database.execute(f"COPY ({query}) TO ? ({options})", [path])
    from pyarrow import csv, orc, output_stream, parquet

    table = database.sql(query).to_arrow_table(ROW_GROUP)
    if kind == "parquet":
        parquet.write_table(table, path, ROW_GROUP, compression=codec)
    elif kind == "orc":
        # The threshold for dictionaries is Java's default.
        orc.write_table(table, path, compression=codec, dictionary_key_size_threshold=0.8)
    elif kind == "avro":
        write_avro(table, path)
    else:
        with output_stream(path) as stream:
            csv.write_csv(table, stream)


ending = {"gzip": ".gz", "zstd": ".zst"}.get(codec, "") if kind in ("csv", "jsonl") else ""
for part in range(parts):
    query = orders.replace("$first", str(rows * part // parts)).replace("$last", str(rows * (part + 1) // parts))
    write(query, f"{folder}/part-{part:05}.{kind}{ending}")
