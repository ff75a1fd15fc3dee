"""
Writes a Parquet file of at least so many bytes, as pyarrow writes one by itself: groups of a million rows, Snappy.
python parquet_file.py <file> <bytes>
"""
import datetime, decimal, os, random, sys

import pyarrow as pa
import pyarrow.parquet as pq

path, min_bytes = sys.argv[1], int(sys.argv[2])
rows = min(1_000_000, max(1_000, min_bytes // 200))
chosen = random.Random(41)
cities = ["Berlin", "上海", "København", "São Paulo", "北京", "Lyon", "東京", "Austin"]
begin = datetime.datetime(2026, 1, 1)
group = pa.table(
    {
        "id": pa.array(range(2**53, 2**53 + rows), pa.int64()),
        "customer": pa.array([f"C-{chosen.randrange(10**9)}" for _ in range(rows)]),
        "session": pa.array([chosen.randbytes(16).hex() for _ in range(rows)]),
        "at": pa.array([begin + datetime.timedelta(microseconds=chosen.randrange(10**13)) for _ in range(rows)]),
        "city": pa.array([chosen.choice(cities) for _ in range(rows)]),
        "score": pa.array([chosen.random() for _ in range(rows)]),
        "total": pa.array([decimal.Decimal(chosen.randrange(10**8)).scaleb(-2) for _ in range(rows)], pa.decimal128(12, 2)),
        "paid": pa.array([chosen.random() < 0.9 for _ in range(rows)]),
        "note": pa.array([chosen.randbytes(24).hex() if chosen.random() < 0.5 else None for _ in range(rows)]),
        "lines": pa.array([[chosen.randrange(1_000) for _ in range(chosen.randrange(4))] for _ in range(rows)]),
        "raw": pa.array([chosen.randbytes(24) for _ in range(rows)]),
    }
)
with pq.ParquetWriter(path, group.schema) as writer:
    while os.path.getsize(path) < min_bytes:
        writer.write_table(group)
