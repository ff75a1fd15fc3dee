"""
Does an operation on Avro with Polars, and prints JSON lines.
python query_polars.py <file or pattern> avro <flat|nested> <operation>
"""
import glob, sys

import polars
from polars import col

path, _, shape, operation = sys.argv[1:]
nested = shape == "nested"
columns = (["home"] if nested else ["city", "price"]) if operation == "count" else None
frame = polars.concat(polars.read_avro(file, columns=columns) for file in sorted(glob.glob(path)))
city = col("home").struct["city"] if nested else col("city")

if operation == "count":
    measures = {} if nested else {"sum": col("price").sum(), "min": col("price").min(), "max": col("price").max()}
    frame = frame.group_by(city).agg(polars.len(), **measures)
elif operation == "sort":
    frame = frame.lazy().sort("amount", "id", descending=[True, False], nulls_last=True).head(10_000).collect()
elif operation == "condition":
    frame = frame.filter(city == "city-7", col("amount") > 900)
elif operation == "text":
    texts = [col("status"), city, col("email"), col("note")]
    texts += [col("home").struct["street"], col("tags").list.join(" ")] if nested else []
    frame = frame.filter(polars.any_horizontal(text.str.contains("(?i)needle") for text in texts))
frame.write_ndjson(sys.stdout.buffer)
