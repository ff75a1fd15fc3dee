"""
Writes a Parquet file with ties and nulls, and prints the first row numbers of pyarrow's stable sort of each column.
python sort_parquet.py <file> <rows> <row numbers to print>
"""
import decimal, json, random, sys

import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq

path, rows, first = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
chosen = random.Random(41)


def column(make, kind):
    return pa.array([None if chosen.random() < 0.05 else make() for _ in range(rows)], kind)


exact = decimal.Context(prec=38)
table = pa.table({
    # Descending, every row displaces a kept one: the worst case.
    "id": pa.array(range(2**62, 2**62 + rows), pa.int64()),
    "total": column(lambda: exact.scaleb(10**24 + chosen.randrange(10**5), -4), pa.decimal128(30, 4)),
    "created": column(lambda: 1_770_000_000 * 10**9 + chosen.randrange(10**5) * 10 ** chosen.choice([0, 3, 6, 9]), pa.timestamp("ns", "UTC")),
    "score": column(lambda: chosen.choice([chosen.gauss(0, 1e6)] * 99 + [float("nan")]), pa.float64()),
    "customer": column(lambda: chosen.choice("aZé～😀") + str(chosen.randrange(10**4)), pa.string()),
})
pq.write_table(table, path, row_group_size=250_000)
print(json.dumps([
    {"column": at, "order": order, "indexes": pc.sort_indices(table, [(table.column_names[at], order)])[:first].to_pylist()}
    for at, order in enumerate(["descending", "ascending", "descending", "descending", "ascending"])
]))
