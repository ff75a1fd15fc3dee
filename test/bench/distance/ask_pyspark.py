"""Answers each question on stdin as a user of PySpark would, checks the answer, and prints a line.

    ask_pyspark.py SPARK_URL TABLE ANSWERS
"""

import json
import sys

from pyspark.sql import SparkSession
from pyspark.sql import functions as F

url, path, answers = sys.argv[1], sys.argv[2], json.loads(sys.argv[3])


def cities(orders):
    rows = orders.groupBy("city").agg(F.count("*"), F.sum("amount"), F.min("amount"), F.max("amount")).collect()
    assert {row[0]: {"count": row[1], "cents": round(100 * row[2])} for row in rows} == answers["cities"]


def customer(orders):
    assert len(orders.where(F.col("customer") == answers["customer"]).collect()) == answers["orders"]


def duplicates(orders):
    rows = orders.groupBy("id").count().where(F.col("count") > 1).collect()
    assert sorted(str(row.id) for row in rows) == sorted(answers["duplicates"])


print("ready", flush=True)
for line in sys.stdin:
    spark = SparkSession.builder.remote(url).create()
    globals()[line.strip()](spark.read.parquet(path))
    spark.stop()
    print("done", flush=True)
