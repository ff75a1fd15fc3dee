"""
Writes corpora/*.json: small files of the public corpora of Parquet and ORC, which other writers than pyarrow made, and what
pyarrow reads from them. See corpora/README.md for their origin.
pip install pyarrow; python corpora.py PARQUET_TESTING ORC, which are clones of apache/parquet-testing and apache/orc
"""
import base64, decimal, gzip, io, json, os, subprocess, sys
import pyarrow as pa, pyarrow.orc as orc, pyarrow.parquet as pq
from canonical import canonical

PARQUET = """
data/alltypes_plain data/binary data/byte_array_decimal data/byte_stream_split_extended.gzip
data/concatenated_gzip_members data/data_index_bloom_encoding_stats data/datapage_v2.snappy
data/datapage_v2_empty_datapage.snappy data/delta_encoding_optional_column data/delta_length_byte_array
data/dict-page-offset-zero data/fixed_length_byte_array data/fixed_length_decimal_legacy
data/float16_nonzeros_and_nans data/floating_orders_nan_count data/hadoop_lz4_compressed data/incorrect_map_schema
data/int32_decimal data/int32_with_null_pages data/int64_decimal data/int96_from_spark data/list_columns
data/map_no_value data/nan_in_stats data/nation.dict-malformed data/nested_lists.snappy data/nested_maps.snappy
data/non_hadoop_lz4_compressed data/nonnullable.impala data/null_list data/nullable.impala data/nulls.snappy
data/old_list_structure data/page_v2_empty_compressed data/repeated_no_annotation data/repeated_primitive_no_list
data/rle_boolean_encoding data/sort_columns data/unknown-logical-type bad_data/ARROW-GH-43605 bad_data/ARROW-GH-45185
bad_data/ARROW-GH-47662 bad_data/ARROW-RS-GH-6229-DICTHEADER bad_data/ARROW-RS-GH-6229-LEVELS bad_data/PARQUET-1481
"""
ORC = """
TestOrcFile.emptyFile TestOrcFile.test1 TestOrcFile.testDate1900 TestOrcFile.testStringAndBinaryStatistics
TestOrcFile.testTimestamp TestOrcFile.testUnionAndTimestamp complextypes_iceberg decimal64_v2 decimal64_v2_cplusplus
orc_no_format orc_split_elim_new version1999 corrupt/missing_length_stream_in_string_dict
corrupt/negative_dict_entry_lengths corrupt/stripe_footer_bad_column_encodings
"""
# pyarrow wants the keys of maps to be marked as required, which Presto forgot. This is what it was told to write.
PRESTO = [[{"parent": "another", "name": "report"}]]
# Spark's last time, in the year 290000, is not in the file: it did not fit.
SPARK = 5
# pyarrow reads no rows that are not structures, and takes a missing union for one with a missing value.
PUBLISHED = ["TestOrcFile.testTimestamp", "TestOrcFile.testUnionAndTimestamp"]
# These files annotate no strings, so their readable bytes are text.
PLAIN_STRINGS = "data/alltypes_plain data/binary data/hadoop_lz4_compressed data/nation.dict-malformed data/non_hadoop_lz4_compressed"
# rows that are kept from the beginning of a file, and as many from its end
KEPT = 20


def plain(value, kind):
    """A value of Arrow as canonical.py takes it."""
    if not value.is_valid:
        return None
    if pa.types.is_map(kind):
        keys, items = value.values.field(0), value.values.field(1)
        return {plain(key, kind.key_type): plain(item, kind.item_type) for key, item in zip(keys, items)}
    if pa.types.is_list(kind):
        return [plain(item, kind.value_type) for item in value.values]
    if pa.types.is_struct(kind):
        return {field.name: plain(value[at], field.type) for at, field in enumerate(kind)}
    if pa.types.is_float32(kind):
        return float(str(value.cast(pa.string())))
    return moment(str(value.cast(pa.string()))) if pa.types.is_timestamp(kind) else value.as_py()


def moment(text):
    seconds, _, fraction = text.replace(" ", "T").partition(".")
    fraction = fraction.rstrip("0")
    return seconds + (fraction and "." + fraction.ljust(-(-len(fraction) // 3) * 3, "0"))


def published(value):
    """A value of ORC's own expectations, of the types that are in these two."""
    if isinstance(value, dict):
        return {f"${value['tag']}": published(value["value"])}
    return moment(value) if isinstance(value, str) and value[4:5] == "-" else value


def rows_of(table):
    return list(zip(*([plain(value, column.type) for value in column] for column in table.columns)))


def read_parquet(name, file):
    if name == "data/incorrect_map_schema":
        return PRESTO
    rows = rows_of(pq.ParquetFile(io.BytesIO(file), coerce_int96_timestamp_unit="us").read())
    if name == "data/int96_from_spark":
        # Spark's timestamps are instants, which pyarrow reads without their zone.
        rows = [[at and at + "Z" for at in row] for row in rows]
    return [[readable(value) for value in row] for row in rows] if name in PLAIN_STRINGS.split() else rows


def readable(value):
    return value.decode() if isinstance(value, bytes) and all(byte >= 32 or byte in b"\t\n\r" for byte in value) else value


def read_orc(name, file):
    if name not in PUBLISHED:
        return rows_of(orc.ORCFile(io.BytesIO(file)).read())
    lines = gzip.decompress(stored(sys.argv[2], f"examples/expected/{name}.jsn.gz")).splitlines()
    rows = [json.loads(line, parse_float=decimal.Decimal) for line in lines]
    return [[published(value) for value in (row.values() if isinstance(row, dict) else [row])] for row in rows]


def stored(clone, path):
    return subprocess.run(["git", "-C", clone, "show", f"HEAD:{path}"], check=True, capture_output=True).stdout


def vector(name, file, read):
    """The rows by the place of the first; none where the file is damaged and the reference refuses it."""
    out = {"name": name, "file": base64.b64encode(file).decode()}
    try:
        rows = [canonical(row) for row in read(name, file)]
    except (OSError, pa.ArrowException):
        return out
    parts = {0: rows[: SPARK if name == "data/int96_from_spark" else KEPT]}
    if len(rows) > KEPT:
        parts[max(KEPT, len(rows) - KEPT)] = rows[KEPT:][-KEPT:]
    return {**out, "total": len(rows), "rows": parts}


here = os.path.join(os.path.dirname(os.path.abspath(__file__)), "corpora")
for kind, clone, names, path, read in [
    ("parquet", sys.argv[1], PARQUET, "{}.parquet", read_parquet),
    ("orc", sys.argv[2], ORC, "examples/{}.orc", read_orc),
]:
    vectors = [vector(name, stored(clone, path.format(name)), read) for name in names.split()]
    with open(os.path.join(here, f"{kind}.json"), "w", encoding="utf8") as file:
        file.write("[\n" + ",\n".join("  " + json.dumps(one, ensure_ascii=False) for one in vectors) + "\n]\n")
