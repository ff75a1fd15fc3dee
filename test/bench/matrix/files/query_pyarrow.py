"""
Does an operation on ORC with pyarrow, and prints JSON lines.
python query_pyarrow.py <file or pattern> orc <flat|nested|items> <operation>
"""
import glob, sys

import orjson, pyarrow
from pyarrow import compute, orc

path, _, shape, operation = sys.argv[1:]
nested = shape != "flat"
pyarrow.set_cpu_count(1)
columns = {"flat": ["city", "price"], "nested": ["home.city"], "items": ["items"]}[shape] if operation == "count" else None
table = pyarrow.concat_tables(orc.ORCFile(file).read(columns) for file in sorted(glob.glob(path)))
flat = table.flatten()
city = "home.city" if nested else "city"

if operation == "print":
    # pyarrow has no JSON writer.
    import polars

    sys.exit(polars.from_arrow(table).write_ndjson(sys.stdout.buffer))
if shape == "items" and operation == "count":
    # pyarrow cannot group by a list, so the key is its joined text.
    items = table["items"].combine_chunks()
    keys = compute.binary_join(pyarrow.ListArray.from_arrays(items.offsets, items.values.field("sku")), " ")
    keys = keys.dictionary_encode()
    counts = compute.value_counts(keys.indices).field("counts")
    amounts = pyarrow.table({"key": keys.indices.take(compute.list_parent_indices(items)), "qty": items.values.field("qty")})
    sums = amounts.group_by("key", use_threads=False).aggregate([("qty", name) for name in ("sum", "min", "max")])
    table = pyarrow.table({
        "skus": compute.split_pattern(keys.dictionary.take(sums["key"]), " "),
        "count": counts.take(sums["key"]),
        **{name: sums[name] for name in sums.column_names[1:]},
    })
elif shape == "items":
    table = table.filter(compute.greater(table["amount"], 900))
    is_wanted = compute.equal(compute.struct_field(compute.list_flatten(table["items"]), "sku"), "s77")
    table = table.take(compute.list_parent_indices(table["items"]).filter(is_wanted).unique())
elif operation == "count":
    measures = [] if nested else [("price", name) for name in ("sum", "min", "max")]
    table = flat.group_by(city, use_threads=False).aggregate([([], "count_all"), *measures])
elif operation == "sort":
    table = table.take(compute.select_k_unstable(table, 10_000, [("amount", "descending"), ("id", "ascending")]))
elif operation == "condition":
    table = table.filter(compute.and_(compute.equal(flat[city], "city-7"), compute.greater(flat["amount"], 900)))
else:
    texts = [column for column in flat.columns if column.type == "string"]
    found = False
    for column in texts + ([compute.binary_join(flat["tags"], " ")] if nested else []):
        found = compute.or_(found, compute.match_substring(compute.ascii_lower(column), "needle"))
    table = table.filter(found)
sys.stdout.buffer.write(b"\n".join(orjson.dumps(row, str) for row in table.to_pylist()))
