// Regenerates the fixtures with the real writers: npx tsx test/features/written-values/write-fixtures.ts [seed]
// It needs Go, and PHP with the Debian packages php-igbinary, php-symfony-cache, php-nesbot-carbon,
// php-illuminate-collections and php-doctrine-collections.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { brotliCompressSync } from "node:zlib";
import { LIBS } from "../../../dev/servers/folders";
import { compileJava } from "../../../dev/servers/java";
import { fetchLibrary, QUICK_JVM } from "../../../dev/servers/maven";
import { python } from "../../../dev/servers/python";
import { java } from "../../../scripts/programs.mjs";
import { FIXTURES } from "./fixtures";

const JAVA_WRITERS = {
  name: "value-writers-kafka-3.9.1-spring-3.5-memcached-3",
  artifacts: [
    "org.apache.kafka:kafka-clients:3.9.1",
    "org.springframework.data:spring-data-redis:3.5.1",
    "com.fasterxml.jackson.core:jackson-databind:2.19.1",
    "com.fasterxml.jackson.datatype:jackson-datatype-jsr310:2.19.1",
    "net.spy:spymemcached:2.12.3",
    "com.googlecode.xmemcached:xmemcached:2.4.8",
  ],
} as const;

const PYTHON_WRITERS = {
  folder: "python-value-writers-1",
  packages: ["django==5.2.7", "pandas==2.3.3", "pyarrow==21.0.0", "pytz==2025.2", "tzdata==2025.2"],
};

async function main(seed = "1"): Promise<void> {
  const [jars, { command, env }] = await Promise.all([fetchLibrary(LIBS, JAVA_WRITERS), python(PYTHON_WRITERS)]);
  const classes = await compileJava(LIBS, { name: "value-writers", folder: __dirname, jars: [jars] });
  const classPath = [classes, join(jars, "*")].join(delimiter);
  const options = { env, encoding: "utf8", maxBuffer: 1 << 28 } as const;
  const lines = [
    execFileSync(java(), [...QUICK_JVM, "-cp", classPath, "shop.ValueWriters", seed], options),
    execFileSync(command, [join(__dirname, "value_writers.py"), seed], options),
    execFileSync("php", [join(__dirname, "value_writers.php"), seed], options),
    execFileSync("go", ["run", "-C", join(__dirname, "go"), ".", seed], options),
  ];
  writeFileSync(FIXTURES, brotliCompressSync(lines.join("")));
}

void main(process.argv[2]);
