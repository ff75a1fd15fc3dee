"""Runs copied PySpark programs as a notebook would, each in a new session with the server's defaults.

    run_programs.py SPARK_URL < PROGRAMS.json

It prints a list with the rows of each result, or with its error.
"""

import json
import sys

from pyspark.sql import SparkSession


def summarize(row):
    cells = row.asDict()
    if "count" in cells:
        return {"count": cells["count"], "sum": None if cells.get("sum") is None else format(cells["sum"], "f")}
    return {"id": int(cells["id"] if "id" in cells else json.loads(cells["value"])["id"])}


def run(program):
    spark = SparkSession.builder.remote(sys.argv[1]).create()
    names = {"spark": spark}
    try:
        exec(program.removesuffix("result.show()\n"), names)
        result = names["result"]
        # Python has no type for some values of the other columns.
        kept = [name for name in result.columns if name in ("count", "sum", "value") or (name == "id" and "count" not in result.columns)]
        return {"rows": [summarize(row) for row in result.select(*kept).collect()]}
    except Exception as error:
        return {"error": str(error)[:500]}
    finally:
        spark.stop()


json.dump([run(program) for program in json.load(sys.stdin)], sys.stdout)
