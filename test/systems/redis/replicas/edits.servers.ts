// @needs own:redis

import assert from "node:assert/strict";
import { eventually } from "../../../support/eventually";
import { NEVER, say } from "../../../support/session";
import { Editor } from "../edits/editing";
import { firstPageOf } from "../entries/read-entries";
import { allRows, database, keyAt, opened } from "../opened";
import { type OwnServer, ownServer } from "../own-server";
import {
  callsDuring,
  cli,
  fromReplica,
  load,
  PATIENT,
  QUICK,
  ReplicationLink,
  replicaOf,
  serving,
  stopAll,
  synced,
} from "./replicated";

const AFTER_EDIT = "From the primary: no replica has caught up with your edit";

describe("edits while the replica is behind", () => {
  let primary: OwnServer;
  let replica: OwnServer;
  let link: ReplicationLink;
  let editor: Editor;

  before(async () => {
    primary = await ownServer(QUICK, "primary");
    link = await new ReplicationLink(primary.port).start();
    replica = await replicaOf(link.port);
  });

  beforeEach(async () => {
    await cli(primary, "FLUSHALL");
    await cli(primary, "SET", "plan", "old");
    await cli(primary, "HSET", "user", "name", "old");
    await synced(primary, replica);
    editor = new Editor(await opened({ url: primary.url, readFrom: "replica" }, { ...PATIENT, access: "edit" }));
    await serving(editor.session, 1);
    link.hold();
  });

  afterEach(async () => {
    link.release();
    await editor.close();
  });

  after(async () => {
    link?.stop();
    await stopAll([primary, replica]);
  });

  const shown = async (key: string) => {
    const { text, label } = await load(editor.session, key);
    return [text, label];
  };
  const save = async (content: string, loaded: Uint8Array) =>
    (await editor.save(keyAt(0, "plan"), content, loaded)).apply(() => {}, NEVER);

  it("refuse to save a stale document, and then show the current one", async () => {
    await cli(primary, "SET", "plan", "theirs");
    const stale = await load(editor.session, "plan");
    assert.deepEqual([stale.text, stale.label, stale.writable], ["old", fromReplica(replica), true]);
    await assert.rejects(save("mine", stale.bytes), { code: "changed" });
    assert.equal(await cli(primary, "GET", "plan"), "theirs");
    assert.deepEqual(await shown("plan"), ["theirs", AFTER_EDIT]);
    await save("both", Buffer.from("theirs"));
    assert.equal(await cli(primary, "GET", "plan"), "both");
  });

  it("refuse to change a stale row of a table", async () => {
    await cli(primary, "HSET", "user", "name", "theirs");
    const [entry] = (await firstPageOf(editor.session, "user")).entries;
    assert.equal(entry?.value?.text, "old");
    await assert.rejects(editor.do("deleteEntry", entry.target()), { code: "changed" });
    assert.equal(await cli(primary, "HGET", "user", "name"), "theirs");
    const { entries, origin } = await firstPageOf(editor.session, "user");
    assert.deepEqual([entries[0]?.value?.text, say(origin?.label)], ["theirs", AFTER_EDIT]);
  });

  it("are shown at once, from the primary until the replica has them", async () => {
    await save("mine", (await load(editor.session, "plan")).bytes);
    assert.deepEqual(await shown("plan"), ["mine", AFTER_EDIT]);
    await editor.do("delete", keyAt(0, "user"));
    assert.equal(await editor.session.find(keyAt(0, "user"), NEVER), undefined);
    link.release();
    const [text] = await eventually(
      "the replica",
      () => shown("plan"),
      ([, label]) => label === fromReplica(replica),
    );
    assert.equal(text, "mine");
    assert.deepEqual(
      (await allRows(editor.session, database(0))).map(({ label }) => label),
      ["plan"],
    );
  });

  it("delete by pattern what the primary has, without asking the replica", async () => {
    await cli(primary, "MSET", "tmp:1", "a", "tmp:2", "b");
    const calls = await callsDuring([replica], () => editor.do("deletePattern", database(0), { pattern: "tmp:*" }));
    assert.equal(await cli(primary, "EXISTS", "tmp:1", "tmp:2"), "0");
    assert.deepEqual(calls, [{}]);
  });

  it("do not call a key missing that only the primary has", async () => {
    await cli(primary, "SET", "new", "value");
    assert.ok(await editor.session.find(keyAt(0, "new"), NEVER));
    assert.deepEqual(await shown("new"), ["value", "From the primary: the replica does not have this yet"]);
    await assert.rejects(shown("nowhere"), { code: "notFound" });
  });
});
