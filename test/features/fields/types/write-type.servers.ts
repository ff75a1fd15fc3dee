// @needs nothing

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { Validator } from "@cfworker/json-schema";
import { LIBS, REPOSITORY } from "../../../../dev/servers/folders";
import { buildGo } from "../../../../dev/servers/go";
import { compileJava, countedJava } from "../../../../dev/servers/java";
import { fetchLibrary, QUICK_JVM } from "../../../../dev/servers/maven";
import { python } from "../../../../dev/servers/python";
import type { TypeLanguage } from "../../../../src/features/fields/types/languages";
import { writeType } from "../../../../src/features/fields/types/write-type";
import { collectItems, toItems } from "../collect";

/** As written, since `20.0` and long integers matter to the readers. */
const LINES = Array.from({ length: 300 }, (_, n) =>
  JSON.stringify({
    id: n,
    amount: n % 50 ? n / 4 : `${n}`,
    at: new Date(1_770_000_000_000 + n).toISOString(),
    class: n % 2 === 0,
    "first name": n % 3 ? "Zoë" : null,
    ...(n % 4 === 0 && { rider: { id: n, tags: n % 8 ? ["a"] : [] } }),
    lines: n % 5 ? [{ sku: "A", quantity: 1 }, { sku: "B" }] : [],
    owner: n % 7 ? { name: "Ada" } : [{ name: "Bo", age: 3 }],
    stock: { [`sku-${1_000_000 + n * 7}`]: n },
    matrix: [[n, 0.5]],
    nothing: null,
    empty: {},
    "*/ `x` ${y}\n\\u000a": 1,
    price: "PRICE",
    hash: "HASH",
  })
    .replace('"PRICE"', `${n}.0`)
    .replace('"HASH"', `${18_446_744_073_709_551_615n - BigInt(n)}`),
);

describe("the type of the values that were read", () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "types-"));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  const write = async (language: TypeLanguage, lines = LINES) =>
    writeType((await collectItems(toItems(lines))).shape, language, "ride.event");
  const save = (name: string, content: string) => writeFileSync(join(folder, name), content);
  const run = (command: string, args: readonly string[], env?: NodeJS.ProcessEnv) =>
    execFileSync(command, args, { cwd: folder, env, input: LINES.join("\n"), encoding: "utf8" }).trim();
  /** Each program prints the sum of `id`, and the number of values with a first name. */
  const EXPECTED = "44850 200";

  it("is a JSON Schema that accepts them, and no value without a required field or of another type", async () => {
    const validator = new Validator(JSON.parse(await write("json-schema")));
    const values = LINES.map((line) => JSON.parse(line));
    for (const value of values) assert.deepEqual(validator.validate(value).errors, []);
    const { id: _, ...withoutId } = values[0];
    for (const wrong of [withoutId, { ...values[0], id: "7" }, { ...values[0], stock: { x: "many" } }])
      assert.equal(validator.validate(wrong).valid, false);
  });

  it("is TypeScript whose compiler accepts them", async () => {
    const compile = async (more: string) => {
      save("ride.ts", `${await write("typescript")}\nexport const all: RideEvent[] = [${LINES.join(",\n")}${more}];`);
      run(join(REPOSITORY, "node_modules/.bin/tsc"), ["--noEmit", "--strict", "ride.ts"]);
    };
    await compile("");
    await assert.rejects(compile(`, ${LINES[0]?.replace('"id":0', '"id":"0"')}`));
  });

  it("is Python that loads them", async () => {
    const main = `import json, sys
all = [RideEvent.from_dict(json.loads(line)) for line in sys.stdin]
print(sum(one.id for one in all), sum(one.first_name is not None for one in all))`;
    save("ride.py", `${await write("python")}\n${main}\n`);
    const { command, env } = await python();
    assert.equal(run(command, ["ride.py"], env), EXPECTED);
  });

  it("is Go that loads them", async () => {
    save("go.mod", "module ride\n\ngo 1.26\n");
    save("ride.go", await write("go"));
    save(
      "main.go",
      `package main
import ("encoding/json"; "fmt"; "os")
func main() {
  var ids, named int64
  for lines := json.NewDecoder(os.Stdin); lines.More(); {
    var one RideEvent
    if err := lines.Decode(&one); err != nil { panic(err) }
    ids += one.ID
    if one.FirstName != nil { named++ }
  }
  fmt.Println(ids, named)
}`,
    );
    assert.equal(run(await buildGo("ride-type", folder), []), EXPECTED);
  });

  it("is Java that Jackson loads them into", async () => {
    const artifacts = ["com.fasterxml.jackson.core:jackson-databind:2.22.2"] as const;
    const jackson = await fetchLibrary(LIBS, { name: "jackson-2.22.2", artifacts });
    save("RideEvent.java", await write("java"));
    save(
      "Main.java",
      `public class Main {
  public static void main(String[] args) throws Exception {
    var all = new com.fasterxml.jackson.databind.ObjectMapper().readerFor(RideEvent.class).<RideEvent>readValues(System.in).readAll();
    System.out.println(all.stream().mapToLong(RideEvent::getID).sum() + " " + all.stream().filter(one -> one.getFirstName() != null).count());
  }
}`,
    );
    const classes = await compileJava(LIBS, { name: "ride", folder, jars: [jackson] });
    const classPath = [classes, join(jackson, "*")].join(delimiter);
    assert.equal(run(countedJava(), [...QUICK_JVM, "-cp", classPath, "Main"]), EXPECTED);
  });

  it("is written in each language for values that are no objects", async () => {
    for (const lines of [["7"], ["[1]"], ['"a"', "{}"]])
      for (const language of ["typescript", "python", "java", "go"] as const)
        assert.match(await write(language, lines), /RideEvent|ride_event|fromJsonString/, `${language} ${lines}`);
  });
});
