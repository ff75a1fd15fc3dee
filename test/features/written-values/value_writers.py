"""Prints one line of JSON for each writer and type; see `Series` in fixtures.ts. Python computes the answers."""
import base64, collections, dataclasses, datetime as dt, decimal, fractions, json, pathlib, random, sys, uuid, zoneinfo

import django
import numpy as np
import pandas as pd
import pytz
from django.conf import settings
from django.core.cache.backends.redis import RedisSerializer
from django.db import models
from django.utils.safestring import mark_safe

random.seed(int(sys.argv[1]))
UTC = dt.timezone.utc
BERLIN = zoneinfo.ZoneInfo("Europe/Berlin")
WORDS = ["gift", "sale", "bulk", "new", "fragile"]
# Berlin's clocks show 02:30 twice on this day.
REPEATED = [dt.datetime(2026, 10, 25, hour, 30, 1, tzinfo=UTC) for hour in (0, 1)]


def some(make, *edges):
    return [*edges, *(make() for _ in range(12 - len(edges)))]


def instant():
    return dt.datetime.fromtimestamp(1_760_000_000 + random.randrange(30_000_000), UTC)


def times(convert):
    return [convert(at) for at in some(instant, *REPEATED)]


def words(make):
    return some(lambda: make(random.sample(WORDS, 2)))


def contents(value):
    """What a condition means by a value."""
    if isinstance(value, (list, tuple, set, frozenset, collections.deque)):
        return sorted(value)
    if isinstance(value, dt.datetime):
        return [value.astimezone(UTC) if value.tzinfo else value]
    return [str(value) if isinstance(value, (uuid.UUID, pathlib.PurePath)) else value]


def typed(operand):
    if isinstance(operand, dt.timedelta):
        return f"PT{int(operand.total_seconds())}S"
    if isinstance(operand, fractions.Fraction):
        return str(float(operand))
    if isinstance(operand, dt.date):
        return operand.isoformat()
    return format(operand, "f") if isinstance(operand, decimal.Decimal) else str(operand)


def emit(writer, name, values, stored, total=None):
    questions = []
    for operand in (contents(value)[0] for value in values[:3]):
        for operator, holds in (("=", lambda one: one == operand), ("<", lambda one: one < operand)):
            count = sum(any(map(holds, contents(value))) for value in values)
            questions.append({"operator": operator, "operand": typed(operand), "count": count})
    if isinstance(values[0], (int, float, decimal.Decimal, fractions.Fraction)):
        total = sum(decimal.Decimal(typed(value)) for value in values)
    stored = [{"bytes": base64.b64encode(one).decode()} for one in stored]
    series = {"writer": writer, "type": name, "path": "field", "stored": stored, "questions": questions}
    print(json.dumps(series if total is None else {**series, "sum": typed(total)}))


def price():
    return decimal.Decimal(random.randrange(30_000)).scaleb(-2)


def duration():
    return dt.timedelta(minutes=random.randrange(1, 3_000))


PICKLED = {
    "int": some(lambda: random.randrange(20_000), 0, -1, 2**70),
    "float": some(lambda: random.randrange(3_000) / 10, 116.6, 1e-7),
    "Decimal": some(price, decimal.Decimal("0.00000000"), decimal.Decimal("1E+3")),
    "Fraction": some(lambda: fractions.Fraction(random.randrange(1, 99, 2), 4)),
    "str": some(lambda: random.choice(WORDS)),
    "SafeString": some(lambda: mark_safe(random.choice(WORDS))),
    "UUID": some(lambda: uuid.UUID(int=random.getrandbits(128))),
    "Path": some(lambda: pathlib.PurePosixPath("media", random.choice(WORDS))),
    "date": times(dt.datetime.date),
    "naive datetime": times(lambda at: at.replace(tzinfo=None)),
    "UTC datetime": times(lambda at: at),
    "offset datetime": times(lambda at: at.astimezone(dt.timezone(dt.timedelta(hours=-3, minutes=-30)))),
    "ZoneInfo datetime": times(lambda at: at.astimezone(BERLIN)),
    "pytz datetime": times(lambda at: at.astimezone(pytz.timezone("Europe/Berlin"))),
    "pytz UTC datetime": times(lambda at: at.astimezone(pytz.utc)),
    "Timestamp": times(pd.Timestamp),
    "Timestamp with a zone": times(lambda at: pd.Timestamp(at).tz_convert("Europe/Berlin").as_unit("ns")),
    "naive Timestamp": times(lambda at: pd.Timestamp(at.replace(tzinfo=None)).as_unit("s")),
    "timedelta": some(duration, dt.timedelta(0)),
    "Timedelta": some(lambda: pd.Timedelta(duration())),
    "list": words(list),
    "tuple": words(tuple),
    "set": words(set),
    "deque": words(collections.deque),
}
for name, values in PICKLED.items():
    emit("django", name, values, [RedisSerializer().dumps({"field": value}) for value in values])

for scalar, values in (
    (np.float64, PICKLED["float"]),
    (np.float32, some(lambda: random.randrange(3_000) / 10, 0.1)),
    (np.int64, some(lambda: random.randrange(20_000), -1, 2**62 + 1, 0x3132333435363738)),
    (np.uint8, some(lambda: random.randrange(256), 53, 255)),
    (np.str_, PICKLED["str"]),
):
    emit("django", f"numpy.{scalar.__name__}", values, [RedisSerializer().dumps({"field": scalar(value)}) for value in values])


@dataclasses.dataclass(slots=True)
class Slotted:
    field: int


settings.configure()
django.setup()


class Order(models.Model):
    field = models.IntegerField()

    class Meta:
        app_label = "shop"


for kind in (Slotted, Order):
    emit("django", kind.__name__, PICKLED["int"], [RedisSerializer().dumps(kind(field=value)) for value in PICKLED["int"]])


def emit_frames(name, values, types, total=None):
    """Writes half of the values with each of two types."""
    halves = (values[:6], values[6:])
    emit("pandas", name, values, [pd.DataFrame({"field": pd.Series(half, dtype=type)}).to_parquet() for half, type in zip(halves, types)], total)


emit_frames("int", some(lambda: random.randrange(20_000)), ["int32", "Int64"])
emit_frames("float", PICKLED["float"], ["float64", "Float64"])
emit_frames("Decimal", some(price), [object, object])
emit_frames("category", PICKLED["str"], ["category", "string"])
emit_frames("datetime", times(lambda at: at), ["datetime64[ns, UTC]", "datetime64[us, Europe/Berlin]"])
indexed = [pd.DataFrame({"other": range(6)}, index=pd.RangeIndex(start, start + 6, name="field")) for start in (100, 106)]
emit("pandas", "RangeIndex", list(range(100, 112)), [frame.to_parquet() for frame in indexed])
durations = some(duration)
emit_frames("timedelta", durations, ["timedelta64[ns]", "timedelta64[us]"], sum(durations, dt.timedelta()) // dt.timedelta(microseconds=1) * 1000)
