"""Writes libraries.json: what real libraries write for a field `password`, and for a harmless field `nickname`.
pip install celery django itsdangerous pydantic jsonschema msgpack brotli
npm install express-validator class-validator joi  # in the current directory
CLASSPATH=gson.jar PGHOST=... python3 libraries.py  # with ruby, php, java, node and psql on the PATH"""
import json, os, subprocess, tempfile, zlib
import celery, itsdangerous, jsonschema, pydantic
from django.core import signing

VALUE = "zq7k9xw2vj4m"


def run(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def write(field):
    record = {"user": "ann", "name": "Ann Example " * 4, field: VALUE}
    text = json.dumps(record)
    url = f"mysql://app:{VALUE}@db/shop" if field == "password" else f"mysql://db:3306/{VALUE}"

    app = celery.Celery(broker="memory://")
    for serializer in ["json", "pickle", "msgpack"]:
        for compression in [None, "gzip", "bzip2", "brotli"]:
            app.send_task("signup", kwargs=record, serializer=serializer, compression=compression)
            message = app.connection().channel()._get("celery")
            yield f"Celery, {serializer}, {compression}", json.dumps({"body": message["body"]})
    signer = signing.Signer(key="k", fallback_keys=[])
    yield "Django", signer.sign_object(record)
    yield "Django, compressed", signer.sign_object(record, compress=True)
    yield "itsdangerous", itsdangerous.URLSafeSerializer("k").dumps({field: VALUE})
    yield "itsdangerous, compressed", "https://x.test/files/" + itsdangerous.URLSafeTimedSerializer("k").dumps(record)
    yield "Python's bytes", repr(zlib.compress(text.encode()))
    try:
        pydantic.create_model("User", **{field: (int, ...)})(**record)
    except pydantic.ValidationError as error:
        yield "pydantic, JSON", error.json(include_url=False)
        yield "pydantic, repr", repr(error.errors(include_url=False))
        yield "pydantic, message", str(error)
    error = next(jsonschema.Draft7Validator({"properties": {field: {"minLength": 20}}}).iter_errors(record))
    yield "jsonschema", json.dumps({"path": list(error.path), "instance": error.instance, "message": error.message})

    for name, code in {
        "Base64": "Base64.encode64(ARGV[0])",
        "Marshal": "Base64.encode64(Zlib.deflate(Marshal.dump(JSON.parse(ARGV[0]))))",
    }.items():
        yield f"Ruby, {name}", run("ruby", "-rbase64", "-rjson", "-rzlib", "-e", f"print {code}", text)
    for name, code in {
        "json_encode": 'json_encode(["dsn" => $argv[2]])',
        "chunk_split": 'json_encode(["body" => chunk_split(base64_encode(serialize(json_decode($argv[1]))))])',
        "htmlspecialchars": "htmlspecialchars($argv[1])",
        "urlencode": "urlencode($argv[1])",
    }.items():
        yield f"PHP, {name}", run("php", "-r", f"echo {code};", text, url)
    with tempfile.NamedTemporaryFile("w", suffix=".java") as source:
        source.write("""class A { public static void main(String[] a) { var gson = new com.google.gson.Gson();
            System.out.println(gson.toJson(java.util.Map.of("link", a[0])));
            System.out.println(gson.toJson(a[1].getBytes())); } }""")
        source.flush()
        yield from zip(["Gson", "Gson, bytes"], run("java", source.name, f"/a?{field}={VALUE}", text).splitlines())
    for name, code in {
        "Buffer": "({ rawBody: Buffer.from(text) })",
        "express-validator": "require('express-validator').body(field).isInt().run({ body }).then((r) => r.array())",
        "class-validator": """const v = require('class-validator'); class U {}; v.IsInt()(U.prototype, field);
            v.validate(Object.assign(new U(), body), { validationError: { target: false } })""",
        "Joi": """const j = require('joi');
            j.object({ [field]: j.string().pattern(/^a/) }).unknown().validate(body).error.details""",
    }.items():
        script = """const [, code, field, text] = process.argv, body = JSON.parse(text);
            Promise.resolve(eval(code)).then((result) => process.stdout.write(JSON.stringify(result)))"""
        yield name, run("node", "-e", script, code, field, text)

    yield "PostgreSQL, bytea", run("psql", "-Atc", f"select '{text}'::bytea")
    for name, columns in {"key": field, "key with an expression": f"shop, lower({field})"}.items():
        sql = f"""create temp table t (shop int, {field} varchar); create unique index i on t ({columns});
            insert into t values (1, 'a) {VALUE}'), (1, 'a) {VALUE}')"""
        yield f"PostgreSQL, {name}", subprocess.run(["psql", "-c", sql], capture_output=True, text=True).stderr


vectors = {name: {"secret": one, "harmless": other} for (name, one), (_, other) in zip(write("password"), write("nickname"))}
with open(os.path.join(os.path.dirname(__file__), "libraries.json"), "w") as file:
    print(json.dumps(vectors, indent=2), file=file)
