"""Writes types.parquet, and prints its cells as DuckDB does. pip install duckdb; python write_types.py"""
import os
import duckdb

path = os.path.join(os.path.dirname(os.path.abspath(__file__)), "types.parquet")
duckdb.sql("set timezone = 'UTC'")
duckdb.sql(rf"""copy (select * from (values
    (1, time '08:00', interval '45 minutes', timestamp '2026-03-04 10:30:05.25', timestamptz '1968-09-10 01:02:03+00',
        date '2026-03-04', 1500.0::double, 12.50::decimal(9, 2), '\x00\xFFab'::blob, ['gift', 'rush'],
        {{'city': 'Oslo', 'n': 7}}, map {{1: 'one'}}, '7b1f3c52-9d4e-4a61-8c2b-5e0f1a2b3c4d'::uuid, 0.1::float, true),
    (2, time '09:30', interval '10 hours', timestamp '2026-03-05 00:00:00', timestamptz '2026-03-05 08:00:00+00',
        date '2026-03-05', 1e-7, 3, 'x'::blob, ['a'], {{'city': 'Genf', 'n': 8}}, map {{2: 'two'}}, null, 2, false),
    (3, time '18:00:00.5', interval '1 year 2 days 90 minutes', null, null, null, null, null, null, null, null, null,
        null, null, null)
) t(id, t, d, ts, tz, day, n, price, b, tags, home, m, u, f, paid)) to '{path}'""")
cells = duckdb.sql(f"select columns(*)::varchar from '{path}'")
for row in cells.fetchall():
    print(dict(zip(cells.columns, row)))
