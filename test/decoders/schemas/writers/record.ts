/**
 * Regenerates recordings.json. Takes the origins of two empty Apicurio registries on this machine, 2.3.1 and 3.0.9:
 * npx tsx test/decoders/schemas/writers/record.ts http://localhost:8081 http://localhost:8082
 */
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { LIBS } from "../../../../dev/servers/folders";
import { compileJava } from "../../../../dev/servers/java";
import { type Coordinate, fetchLibrary, QUICK_JVM } from "../../../../dev/servers/maven";
import { java } from "../../../../scripts/programs.mjs";
import { createDecoder } from "../../../../src/decoders/decode";
import { NEVER } from "../../../support/session";
import { withRegistry } from "../../../systems/kafka/registry/opened";
import { parseRecord, type Recording } from "./samples";

async function write(name: string, main: string, artifacts: readonly Coordinate[], url = ""): Promise<string[]> {
  const jars = await fetchLibrary(LIBS, { name, artifacts });
  const folder = mkdtempSync(join(tmpdir(), "writers-"));
  for (const file of ["Samples.java", `${main}.java`]) copyFileSync(join(__dirname, file), join(folder, file));
  const classes = await compileJava(LIBS, { name, folder, jars: [jars] }).finally(() =>
    rmSync(folder, { recursive: true }),
  );
  const output = execFileSync(java(), [...QUICK_JVM, "-cp", classes + delimiter + join(jars, "*"), main, url]);
  return output.toString().match(/(?<=^RECORD ).*/gm) ?? [];
}

async function apicurio(
  version: string,
  modules: readonly string[],
  origin: string,
  prefix: string,
): Promise<Recording> {
  const artifacts = modules.map((module): Coordinate => `io.apicurio:apicurio-registry-${module}:${version}`);
  const records = await write(
    `apicurio-serdes-${version}`,
    "Apicurio",
    artifacts,
    `${origin}/apis/registry/v${version[0]}`,
  );
  const responses: Recording["responses"] = {};
  await withRegistry(
    async ({ url = "" }, response) => {
      const real = await fetch(origin + url);
      const [type, body] = [real.headers.get("content-type") ?? "", await real.text()];
      responses[url] = [real.status, type, real.ok ? body : ""];
      response.writeHead(real.status, { "content-type": type }).end(body);
    },
    async (registry) => {
      for (const { bytes, source } of records.map(parseRecord))
        await createDecoder({ registry }).decode(bytes, source, NEVER);
    },
    { prefix, timeout: 60_000 },
  );
  return { records, prefix, responses };
}

async function main([second = "", third = ""]: readonly string[]): Promise<void> {
  const recordings = {
    glue: await write("glue-serde-1.1.23", "Glue", ["software.amazon.glue:schema-registry-serde:1.1.23"]),
    apicurio: {
      2: await apicurio("2.3.1.Final", ["serdes-avro-serde", "serdes-protobuf-serde"], second, "/apis/ccompat/v6"),
      3: await apicurio("3.1.7", ["avro-serde-kafka", "protobuf-serde-kafka"], third, "/apis/ccompat/v7"),
    },
  };
  writeFileSync(join(__dirname, "recordings.json"), `${JSON.stringify(recordings, null, 2)}\n`);
}

void main(process.argv.slice(2));
