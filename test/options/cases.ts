import assert from "node:assert/strict";
import { join } from "node:path";
import { callTool } from "../../src/agents/call-tool";
import { createApi } from "../../src/observer/create-api";
import { createPlainObserver, TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { runJson, runMain } from "../cli/run-main";
import { parseAnswer, pickLines } from "../support/mcp";
import { NEVER } from "../support/session";
import { NAME, type World } from "./world";

const ALL = "cluster://all";
const PARTS = `${ALL}/hdfs/${NAME}/output/part*`;

/** The crossing accepts any refusal or hint. These must be the right ones. */
export function describeCases(getWorld: () => World): void {
  const getProfiles = () => ["--profiles", join(getWorld().folder, "profiles.json")];
  async function run(...args: string[]) {
    const { stderr, ...rest } = await runMain([...args, ...getProfiles(), "--timeout", "5m"]);
    return { ...rest, stderr: stderr.replace(/\s+/g, " ") };
  }

  it("refuses to export a range that it cannot keep to, and says what works", async () => {
    for (const [path, flag, advice] of [
      ["redis/0/events", "--from", /search with --entries and --values/],
      ["redis/0/events", "--to", /search with --entries and --values/],
      ["mongodb/shop/orders", "--from", /condition on a field/],
    ] as const) {
      const { code, stdout, stderr } = await run("export", `${ALL}/${path}`, flag, "1h", "--allow-trace");
      assert.deepEqual([code, stdout], [2, ""]);
      assert.match(stderr, advice);
    }
  });

  it("gives an export the hints of a search", async () => {
    const topic = `kafka/topics/${NAME}-orders`;
    for (const [[path, ...flags], hint] of [
      [["mongodb/shop/orders", "--where", "value.status=PA*"], /taken literally/],
      [["mongodb/shop/orders", "--where", "value.stauts=PAID"], /Did you mean “value.status”/],
      [[topic, "--from", "1h", "--to", "2h"], /range is empty/],
      [["redis/0", "--key", "orders:*"], /taken as a pattern/],
      [["redis/0/events", "--text", "OPEN"], /exported as a whole/],
    ] as const)
      assert.match((await run("export", `${ALL}/${path}`, ...flags, "--allow-trace")).stderr, hint);
  });

  it("reads the rows of part files, by a pattern or by their directory", async () => {
    const local = join(getWorld().folder, "output");
    for (const [address, totals] of [
      [PARTS, [10, 20, 30]],
      [`${ALL}/hdfs/${NAME}/output`, [10, 20, 30]],
      [`${ALL}/hdfs/${NAME}/out*/part-0000[02]`, [10, 30]],
      [local, [10, 20, 30]],
      [join(local, "part-*1"), [20]],
    ] as const) {
      const { code, rows, stderr } = await runJson("read", address, ...getProfiles());
      assert.deepEqual([code, rows.map(({ total }) => total)], [0, totals], stderr);
    }
    assert.match((await run("read", PARTS, "--raw")).stderr, /leave out --raw/);
    assert.match((await run("read", `${ALL}/redis/0/ord*-1`)).stderr, /search with --values/);
  });

  it("lists a database or collection that MongoDB has not created yet as empty, with a hint", async () => {
    for (const path of ["mongodb/later", "mongodb/shop/later"]) {
      const { code, rows, stderr } = await runJson("list", `${ALL}/${path}`, ...getProfiles());
      assert.deepEqual([code, rows], [0, []], stderr);
      assert.match(stderr, /Nothing exists at this address yet/);
    }
  });

  it("suggests the group that was meant", async () => {
    const [typo, suggestion] = [`${NAME}-biling`, new RegExp(`Did you mean “${NAME}-billing”`)];
    assert.match((await run("lag", `${ALL}/kafka`, "--groups", typo)).stderr, suggestion);
    assert.match(
      (await run("search", `${ALL}/kafka/topics/${NAME}-orders`, "--from", `group:${typo}`)).stderr,
      suggestion,
    );
  });

  it("names an unknown option or profile of the API", async () => {
    const observer = createPlainObserver({ profiles: getWorld().profiles, timeoutMs: 300_000 });
    const api = createApi(observer, TEXT_ADDRESSES);
    try {
      const options = { limit: 9, expresion: "value.total > 10", cursor: undefined };
      const { hint } = await api.search(`${ALL}/mongodb/shop/orders`, options);
      assert.equal(hint, "search has no option “expresion”. Did you mean “expression”?");
      await assert.rejects(api.search("cluster://alll"), { code: "notFound", message: /Did you mean “all”/ });
    } finally {
      await observer.dispose();
    }
  });

  it("gives agents the same rows, hints and suggestions, under their mask", async () => {
    const profiles = getWorld().profiles.map((profile) => ({ ...profile, agents: { mask: ["status"] } }));
    const observer = createPlainObserver({ profiles, timeoutMs: 300_000 });
    const call = async (tool: string, input: object) =>
      parseAnswer((await callTool(observer, tool, input, NEVER)).text);
    try {
      const { head, data } = await call("read", { address: PARTS });
      assert.equal(pickLines(data.split("\n"), "row").length, 3, `${head} ${data}`);
      assert.doesNotMatch(data, /PAID|OPEN|taken literally/);
      assert.match((await call("list", { address: `${ALL}/mongodb/shop/ordres` })).data, /Did you mean “orders”/);
      const ordered = await call("search", { address: `${ALL}/mongodb/shop/orders`, order: "oldest" });
      assert.match(ordered.data, /streams follow order/);
    } finally {
      await observer.dispose();
    }
  });
}
