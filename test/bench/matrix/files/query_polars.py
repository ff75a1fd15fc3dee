"""
Does an operation on Avro with Polars, and prints JSON lines.
python query_polars.py <file or pattern> avro <flat|nested|items> <operation>
"""
import glob, sys

import polars
from polars import col

path, _, shape, operation = sys.argv[1:]
nested = shape != "flat"
columns = {"flat": ["city", "price"], "nested": ["home"], "items": ["items"]}[shape] if operation == "count" else None
frame = polars.concat(polars.read_avro(file, columns=columns) for file in sorted(glob.glob(path)))
city = col("home").struct["city"] if nested else col("city")
skus, amounts = (col("items").list.eval(polars.element().struct[name]) for name in ("sku", "qty"))

if shape == "items" and operation == "count":
    frame = frame.select(skus, sum=amounts.list.sum(), min=amounts.list.min(), max=amounts.list.max())
    frame = frame.group_by("items").agg(polars.len(), col("sum").sum(), col("min").min(), col("max").max())
elif shape == "items":
    frame = frame.filter(col("amount") > 900).filter(skus.list.contains("s77"))
elif operation == "count":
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
