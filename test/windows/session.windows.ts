// The built program on Windows, against a real Redis. Only `npm run test:windows` runs this file.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { Redis } from "ioredis";
import { REPOSITORY } from "../../dev/servers/folders";
import { servers } from "../../dev/servers/shared";
import { answerCall } from "../../src/agents/bridge/answer-call";
import { writeLauncher } from "../../src/agents/bridge/launcher";
import { listen } from "../../src/agents/bridge/listen";
import { FOLDER_VARIABLE, readWindowFiles } from "../../src/agents/bridge/window-files";
import { createPlainObserver } from "../../src/observer/plain-host";
import { startOutsideClient } from "../agents/bridge/outside-client";

const CLI = join(REPOSITORY, "dist", "cli.js");
const VALUE = '{"name":"订单","id":9007199254740993}';
const PASSWORD = "s3cret & (more)";
/** Arguments that cmd.exe would split, run or change without the right quotes. For `%`, see credentials.test.ts. */
const ARGUMENTS = [
  "plain",
  "",
  "a b",
  "a&b",
  "a|b",
  "<a>",
  "(a)",
  "a^b",
  "a,b;c=d",
  "!OS!",
  "C:\\a b\\",
  "订单",
  'say "a&b"',
];

describe("a session on Windows", () => {
  let redis: Redis;
  let url: string;
  /** the home and working directory of the program */
  let home: string;
  /** a folder on its PATH */
  let tools: string;

  before(async () => {
    assert.equal(process.platform, "win32");
    url = `redis://127.0.0.1:${servers().redis.port}`;
    redis = new Redis(url);
    await redis.set("order", VALUE);
    await redis.set("other", "1");
    await redis.acl("SETUSER", "reader", "on", `>${PASSWORD}`, "~*", "&*", "+@all");
    home = mkdtempSync(join(tmpdir(), "Ada's 订单 "));
    tools = join(home, "Program Files (x86)", "R&D");
    mkdirSync(tools, { recursive: true });
  });

  after(() => {
    redis.disconnect();
    rmSync(home, { recursive: true });
  });

  async function run(...args: string[]) {
    const env = { ...process.env, USERPROFILE: home, PATH: tools };
    const child = spawn(process.execPath, [CLI, ...args], { cwd: home, env });
    const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    return { code, stdout, stderr };
  }

  /** Writes a batch file that passes its arguments on to a script, as `npm` and `az` do. */
  function installProgram(name: string, script: string): string {
    writeFileSync(join(tools, `${name}.js`), script);
    writeFileSync(join(tools, `${name}.cmd`), `@"${process.execPath}" "%~dp0${name}.js" %*\r\n`);
    return join(tools, `${name}.cmd`);
  }

  const createProfiles = (fields: object = {}) => [
    { name: "shop", connections: [{ system: "redis", url, ...fields }] },
  ];

  function readWithPassword(passwordCommand: readonly string[]) {
    const profiles = JSON.stringify(createProfiles({ user: "reader", passwordCommand }), undefined, 2);
    // As Windows PowerShell writes a file.
    writeFileSync(join(home, "profiles.json"), `\ufeff${profiles.replaceAll("\n", "\r\n")}`, "utf16le");
    return run(
      "read",
      "cluster://shop/redis/0/order",
      "--jsonl",
      "--timeout",
      "300s",
      "--profiles",
      "~\\profiles.json",
    );
  }

  it("reads a value of Redis", async () => {
    assert.deepEqual(await run("read", `${url}/0/order`, "--raw"), { code: 0, stdout: VALUE, stderr: "" });
  });

  it("exits with 1 for a failure, 2 for wrong usage and 3 for a partial result", async () => {
    assert.equal((await run("read", join(home, "missing.csv"))).code, 1);
    assert.equal((await run("read", "--no-such-flag")).code, 2);
    assert.equal((await run("list", `${url}/0`, "--limit", "1")).code, 3);
  });

  it("reads a local file by each form of its path, and prints a path that it reads again", async () => {
    const file = join(tools, "orders #1.csv");
    writeFileSync(file, "id,status\r\n1,open\r\n2,paid\r\n3,open\r\n");
    const { stdout: listed } = await run("list", tools, "--jsonl");
    const printed = "Program Files (x86)\\R&D\\orders #1.csv";
    assert.ok(listed.includes(JSON.stringify(printed)), listed);
    for (const path of [file, printed, `~\\${printed}`, file.replaceAll("\\", "/"), pathToFileURL(file).href]) {
      const { code, stdout, stderr } = await run("count", path, "--where", "value.status=open", "--json");
      assert.equal(code, 0, `${path}: ${stderr}`);
      assert.equal(JSON.parse(stdout).total, 2);
    }
  });

  it("logs in with the password of a .cmd program, given by name or by path", async () => {
    const file = installProgram("vault", "console.log(process.argv[2])");
    for (const program of ["vault", file, "~\\Program Files (x86)\\R&D\\vault"]) {
      const expected = { code: 0, stdout: `${VALUE}\n`, stderr: "" };
      assert.deepEqual(await readWithPassword([program, PASSWORD]), expected, program);
    }
  });

  it("reports the exit status of a .cmd program for a password", async () => {
    const { code, stderr } = await readWithPassword([installProgram("expired", "process.exit(5)")]);
    assert.equal(code, 1);
    assert.match(stderr, /exited with status 5/);
  });

  it("reports the changes of a .cmd program, which gets its arguments unchanged", async () => {
    installProgram(
      "run tests",
      `require("fs").writeFileSync("arguments.json", JSON.stringify(process.argv.slice(2)));
      require("net").connect(${servers().redis.port}, "127.0.0.1").end("SELECT 1\\r\\nSET cart 1\\r\\n").resume();`,
    );
    const command = ["run tests", ...ARGUMENTS];
    const { code, stdout, stderr } = await run("changes", `${url}/1`, "--allow-trace", "--json", "--", ...command);
    assert.equal(code, 0, stderr);
    assert.deepEqual(JSON.parse(readFileSync(join(home, "arguments.json"), "utf8")), command.slice(1));
    assert.deepEqual(
      JSON.parse(stdout).changes.map(({ uri }: { uri: string }) => uri),
      [`${url}/1/cart`],
    );
  });

  it("fails if the program of changes fails or is missing", async () => {
    for (const [program, message] of [
      [installProgram("broken", "process.exit(7)"), /exited with status 7/],
      ["no-such-program", /was not found.*cmd \/c/],
    ] as const) {
      const { code, stderr } = await run("changes", `${url}/2`, "--", program);
      assert.match(stderr, message);
      assert.equal(code, 1);
    }
  });

  it("explains why a .cmd program cannot get an argument with a line break", async () => {
    const command = [installProgram("lines", ""), "a\nb"];
    for (const { stderr } of [await readWithPassword(command), await run("changes", `${url}/2`, "--", ...command)])
      assert.match(stderr, /cannot receive a line break\.\s+Remove it/);
  });

  it("serves an agent through a window's named pipe, until the window closes", async () => {
    const observer = createPlainObserver({ profiles: [{ ...createProfiles()[0], agents: true }], timeoutMs: 300_000 });
    const windowsFolder = join(home, "windows");
    const listener = await listen({
      id: "window",
      // VS Code writes the drive letter in lower case.
      folders: [home.replace(/^\w/, (drive) => drive.toLowerCase())],
      windowsFolder,
      call: (name, input, signal) => answerCall({ observer, isAskingSsh: () => false }, name, input, signal),
    });
    const entry = await writeLauncher(join(home, "storage"), process.execPath, CLI);
    const agent = await startOutsideClient({ ...entry, env: { [FOLDER_VARIABLE]: windowsFolder } }, tools);
    try {
      assert.match((await readWindowFiles(windowsFolder))[0]?.socket ?? "", /^\\\\\.\\pipe\\/);
      const read = () => agent.call("read", { address: "cluster://shop/redis/0/order" });
      assert.match((await read()).text, /^Status: .*订单.*9007199254740993/s);
      listener.close();
      assert.match((await read()).text, /No editor window/);
    } finally {
      listener.close();
      await Promise.all([agent.close(), observer.dispose()]);
    }
  });
});
