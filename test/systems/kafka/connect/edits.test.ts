// Responses that a standalone worker does not give: those of a cluster that rebalances, lags behind or is old.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Access } from "../../../../src/core/contract/system";
import { ConnectClient } from "../../../../src/systems/kafka/connect/client";
import { connectorEdits } from "../../../../src/systems/kafka/connect/edits";
import { CONNECT, CONNECT_EDITS } from "../../../../src/systems/kafka/connection/connect-service";
import { told } from "../../../support/editor";
import { TIMEOUT_MS } from "../../../support/eventually";
import { NEVER, sessionContext } from "../../../support/session";
import { at } from "../opened";

const PASSWORD = "w4rehouse-Zq85";
const RESTART = "POST /connectors/a/restart?includeTasks=true&onlyFailed=true";

interface Script {
  /** The response to a change; "cut" closes the connection instead. */
  readonly response: readonly [status: number, body?: string] | "cut";
  /** The task's state at each read of the status after the change. The last one stays; "cancel" cancels the edit. */
  readonly states?: string[];
  readonly access?: Access;
  readonly type?: "sink" | "source";
  readonly config?: Readonly<Record<string, string>>;
}

describe("restarting a failed task", () => {
  let script: Script;
  let sent: string[];
  let stop: AbortController;
  let state: string;

  const server = createServer(({ method, url = "", socket }, response) => {
    if (method !== "GET") {
      sent.push(`${method} ${url}`);
      return script.response === "cut"
        ? socket.destroy()
        : response.writeHead(script.response[0]).end(script.response[1]);
    }
    const next = sent.length && url.endsWith("/status") ? script.states?.shift() : undefined;
    if (next === "cancel") stop.abort();
    else if (next === "rebalance") return response.writeHead(404).end();
    else state = next ?? state;
    const trace = `java.sql.SQLException: Wrong password ${PASSWORD}`;
    const status = { type: script.type, connector: { state: "RUNNING" }, tasks: [{ id: 0, state, trace }] };
    const list = { a: { status, info: { config: { password: PASSWORD, ...script.config } } } };
    return response.end(JSON.stringify(url.endsWith("/status") ? status : url.includes("?") ? list : ["a"]));
  });

  before(() => once(server.listen(0, "127.0.0.1"), "listening"));
  after(() => server.close().closeAllConnections());

  const getValues = () => ({ "connect.url": `http://127.0.0.1:${(server.address() as AddressInfo).port}` });

  async function restart(given: Script) {
    [script, sent, stop, state] = [given, [], new AbortController(), "FAILED"];
    const connection = {
      profile: { id: "p", name: "P", access: given.access ?? "edit" },
      name: "kafka",
      system: "kafka",
      values: getValues(),
    };
    const kind = connectorEdits({
      connection,
      context: sessionContext(getValues(), { timeout: TIMEOUT_MS }),
    }).restartConnector;
    const draft = await kind.draft({ signal: NEVER }, [at("connectors", "a")], {});
    return draft.run({ signal: stop.signal }, () => {});
  }

  it("is not sent from a read-only profile, or by the client that reads", async () => {
    await assert.rejects(restart({ response: [202], access: "observe" }), { code: "forbidden" });
    const url = CONNECT.address(getValues());
    assert.ok(url);
    const client = new ConnectClient(url, getValues(), sessionContext(getValues(), { timeout: TIMEOUT_MS }));
    for (const request of CONNECT_EDITS)
      await assert.rejects(client.change(request, "a", NEVER), { code: "forbidden" });
    assert.deepEqual(sent, []);
  });

  it("is refused during a rebalance, and not sent again", async () => {
    await assert.rejects(restart({ response: [409] }), { unconfirmed: false, message: /is rebalancing/ });
    assert.deepEqual(sent, [RESTART]);
  });

  it("is unconfirmed after a server error or a lost response", async () => {
    for (const response of [[500], "cut"] as const) {
      await assert.rejects(restart({ response }), { unconfirmed: true });
      assert.deepEqual(sent, [RESTART]);
    }
  });

  it("says that an old worker has not restarted the task", async () => {
    assert.match(told(await restart({ response: [204] })).join(), /without its tasks.*were not restarted.*Kafka 3\.0/);
  });

  it("reports a task that runs for a moment and fails again, without its secrets", async () => {
    const states = ["FAILED", "rebalance", "RESTARTING", "RUNNING", "RUNNING", "FAILED"];
    const outcome = await restart({ response: [202, "{}"], states });
    assert.deepEqual([outcome.done, states], [[], []]);
    assert.match(
      told(outcome).join(),
      /a has failed since\. Task 0 of connector a failed: SQLException: Wrong password •••/,
    );
  });

  const adviceFor = async (connector: Pick<Script, "type" | "config">) =>
    told(await restart({ response: [202, "{}"], states: ["RUNNING", "FAILED"], ...connector })).join();

  it("advises a skip only for a sink that reads one record at a time", async () => {
    assert.match(await adviceFor({ type: "sink" }), /Before you skip a record, set consumer\.override\.max\.poll/);
    const config = { "consumer.override.max.poll.records": "1" };
    assert.match(await adviceFor({ type: "sink", config }), /or skip the record that the error is about/);
    assert.doesNotMatch(await adviceFor({ type: "source" }), /skip/);
  });

  it("does not take the acceptance for a success", async () => {
    const { done, failed } = await restart({ response: [202, "{}"], states: ["FAILED", "cancel"] });
    assert.deepEqual([done, failed.map(({ unconfirmed }) => unconfirmed)], [[], [true]]);
    assert.match(failed[0]?.message ?? "", /has not confirmed the new state of a\. FAILED/);
  });
});
