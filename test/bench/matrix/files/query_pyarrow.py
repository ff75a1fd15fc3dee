"""
Does an operation on ORC with pyarrow, and prints JSON lines.
python query_pyarrow.py <file or pattern> orc <flat|nested> <operation>
"""
import glob, sys

import orjson, pyarrow
from pyarrow import compute, orc

path, _, shape, operation = sys.argv[1:]
nested = shape == "nested"
pyarrow.set_cpu_count(1)
columns = (["home.city"] if nested else ["city", "price"]) if operation == "count" else None
table = pyarrow.concat_tables(orc.ORCFile(file).read(columns) for file in sorted(glob.glob(path)))
flat = table.flatten()
city = "home.city" if nested else "city"

if operation == "print":
    # pyarrow has no JSON writer.
    import polars

    sys.exit(polars.from_arrow(table).write_ndjson(sys.stdout.buffer))
if operation == "count":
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
