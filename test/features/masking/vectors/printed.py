"""Writes printed.json: texts in which real libraries put a value apart from its name, `card` or the harmless `city`.
pip install sqlalchemy pandas tabulate duckdb protobuf
npm install flatted devalue  # in the current directory"""
import base64, json, os, pickle, pickletools, subprocess
import duckdb, pandas, sqlalchemy
from google.protobuf import descriptor_pb2

VALUE = "zq7k9xw2vj4m"


def write(field):
    record = {"id": 7, field: VALUE, "n": None}
    for name, sql in {"update": f"update u set {field}=:p", "select": f"select 1\nfrom u\nwhere {field} = :p"}.items():
        try:
            sqlalchemy.create_engine("sqlite://").connect().execute(sqlalchemy.text(sql), {"p": VALUE})
        except sqlalchemy.exc.OperationalError as error:
            yield f"SQLAlchemy, {name}", str(error)
    yield "pickle 0", pickle.dumps(record, 0).decode()
    yield "pickle 0, optimized", pickletools.optimize(pickle.dumps({field: VALUE}, 0)).decode()
    yield "pickle 0, Base64", base64.b64encode(pickle.dumps(record, 0)).decode()
    yield "pickle 0, Latin-1", base64.b64encode(pickle.dumps({"by": "José", field: "123"}, 0)).decode()
    yield "Protobuf text", str(descriptor_pb2.FileDescriptorProto(service=[{"name": VALUE}])).replace("service", field)
    frame = pandas.DataFrame([record])
    yield "pandas", str(frame)
    yield "pandas, in a log", f"start\nINFO:root:{frame}"
    yield "pandas, named index", str(frame.set_index("id"))
    yield "pandas, as index", str(frame.set_index(field))
    yield "pandas, no index", frame.to_string(index=False)
    yield "pandas, row", str(frame.iloc[0])
    for style in ["pipe", "psql", "simple", "plain", "fancy_grid"]:
        yield f"tabulate, {style}", "rows:\n" + frame.to_markdown(tablefmt=style)
    yield "DuckDB", str(duckdb.sql(f"select 7 id, '{VALUE}' {field}"))
    for name in ["flatted", "devalue"]:
        script = f"process.stdout.write(require('{name}').stringify({json.dumps({'ok': True, 'user': record})}))"
        yield name, subprocess.check_output(["node", "-e", script], text=True)


vectors = {name: {"secret": one, "harmless": other} for (name, one), (_, other) in zip(write("card"), write("city"))}
with open(os.path.join(os.path.dirname(__file__), "printed.json"), "w") as file:
    print(json.dumps(vectors, indent=2, ensure_ascii=False), file=file)
