import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { SessionPool } from "../../../src/connections/session-pool";
import { child, root } from "../../../src/core/address";
import type { Session } from "../../../src/core/contract/system";
import { openTable } from "../../../src/decoders/open-table";
import { bytesSource } from "../../../src/decoders/table";
import { Sessions } from "../../../src/observer/sessions";
import { isTableChain, ruleAt, tableFormats } from "../../../src/observer/tables/table-rule";
import { NEVER } from "../../support/session";

describe("a rule for files of rows", () => {
  const address = child(root("local", "hdfs"), "data", "raw.dump");
  const session: Pick<Session, "read"> = {
    read: async () => ({ bytes: new Uint8Array(1), source: { name: "/data/raw.dump", role: "value" } }),
  };
  const sessions = new Sessions({
    run: (_address: unknown, signal: AbortSignal, call: (session: unknown, signal: AbortSignal) => unknown) =>
      call(session, signal),
  } as unknown as SessionPool);

  it("says how a file is read that does not say it itself", async () => {
    const rule = await ruleAt(address, { "/other/**": "orc", "/data/**": "gzip > csv" }, sessions, NEVER);
    assert.ok(rule && isTableChain(rule));
    const file = bytesSource(gzipSync("id;city\n1;上海\n"));
    const table = await openTable(file, "raw.dump", NEVER, tableFormats(rule));
    assert.deepEqual(
      [table.format, table.columns.map(({ name }) => name)],
      [
        ["gzip", "csv"],
        ["id", "city"],
      ],
    );
  });

  it("is none where it names a value's format, or another file", async () => {
    const rule = await ruleAt(address, { "/data/*": "msgpack" }, sessions, NEVER);
    assert.equal(rule && isTableChain(rule), false);
    assert.equal(await ruleAt(address, { "/other/*": "csv" }, sessions, NEVER), undefined);
  });
});
