"""Writes orders with pyarrow's defaults, and prints the answers to the benchmark's questions as JSON.

Usage: write_large_orders.py FOLDER FORMAT FILES ROWS_PER_FILE
"""
import json
import random
import sys
from collections import Counter
from decimal import Decimal

import pyarrow as pa
import pyarrow.csv
import pyarrow.orc
import pyarrow.parquet

CITIES = [f"City {number}" for number in range(50)]
CUSTOMER = "C-wanted"
CUSTOMER_ORDERS = 6
DUPLICATES = 3


def write_json_lines(table, path):
    with open(path, "w") as file:
        file.writelines(json.dumps(row, default=str) + "\n" for row in table.to_pylist())


WRITERS = {
    "parquet": pa.parquet.write_table,
    "orc": lambda table, path: pa.orc.write_table(table, path, compression="zstd"),
    "csv": pa.csv.write_csv,
    "jsonl": write_json_lines,
}


def main(folder, extension, files, rows):
    rng = random.Random(1)
    total = files * rows
    wanted = set(rng.sample(range(total), CUSTOMER_ORDERS))
    repeated = set(rng.sample(range(1, total, 2), DUPLICATES))
    orders, cents = Counter(), Counter()
    for file in range(files):
        numbers = range(file * rows, (file + 1) * rows)
        cities = rng.choices(CITIES, k=rows)
        amounts = [rng.randrange(100_000) for _ in numbers]
        orders.update(cities)
        for city, amount in zip(cities, amounts):
            cents[city] += amount
        columns = {
            "id": [f"O-{number - (number in repeated)}" for number in numbers],
            "customer": [CUSTOMER if number in wanted else f"C-{rng.randrange(3_000_000)}" for number in numbers],
            "city": cities,
            "amount": pa.array([Decimal(amount).scaleb(-2) for amount in amounts], pa.decimal128(10, 2)),
            "created": pa.array([1_767_225_600_000 + 997 * number for number in numbers], pa.timestamp("ms", "UTC")),
            "token": [f"{rng.getrandbits(112):028x}" for _ in numbers],
        }
        WRITERS[extension](pa.table(columns), f"{folder}/part-{file:05}.{extension}")
    cities = {city: {"count": orders[city], "cents": cents[city]} for city in orders}
    duplicates = [f"O-{number - 1}" for number in repeated]
    print(json.dumps({"cities": cities, "customer": CUSTOMER, "orders": CUSTOMER_ORDERS, "duplicates": duplicates}))


main(sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4]))
