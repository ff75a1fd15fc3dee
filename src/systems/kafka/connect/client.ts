import { isRecord } from "../../../core/collections/is-record";
import type { SessionContext, Values } from "../../../core/contract/system";
import { TimeSlice } from "../../../core/deadline";
import { Failure } from "../../../core/failure";
import { type Message, text } from "../../../core/text";
import { formatHostPort } from "../../kit/fields";
import { HttpClient } from "../../kit/http/client";
import { serverWords } from "../../kit/network-failure";
import type { WebAddress } from "../../kit/web-address";
import { CONNECT, CONNECT_REQUESTS, type ConnectEditRequest, type ConnectRequest } from "../connection/connect-service";
import { type Connector, parseConnector } from "./connector";
import { ConnectorSecrets } from "./secrets";

const MAX_RESPONSE_BYTES = 32 * 1024 * 1024;
/** By status. Connect responds with 409 during a rebalance. */
const MAX_RETRIES = { 409: 3, 429: 3, 502: 2, 503: 2, 504: 2 };

/** A client of Connect's REST API. Its results and failures have no secrets. */
export class ConnectClient {
  readonly name: Message;
  private readonly http: HttpClient<ConnectRequest | ConnectEditRequest>;

  /** @param edit the only request that the client of an edit may send; absent: it only reads */
  constructor(address: WebAddress, values: Values, context: SessionContext, edit?: ConnectEditRequest) {
    const name = text("Kafka Connect at {0}", formatHostPort(address));
    const rebalancing = {
      code: "unavailable",
      what: text("{0} is rebalancing.", name),
      fix: text("Try again later."),
    } as const;
    this.name = name;
    this.http = new HttpClient(
      {
        system: "Kafka",
        name,
        address,
        server: CONNECT.server(address, values),
        requests: edit ? [edit] : CONNECT_REQUESTS,
        fields: CONNECT.names,
        accept: "application/json",
        maxBytes: MAX_RESPONSE_BYTES,
        retries: { maxByStatus: MAX_RETRIES, time: () => context.timeout() / 3 },
        explain: (status, message) => ({
          why: serverWords(`HTTP ${status} ${new ConnectorSecrets({}).mask(message)}`.trim()),
          ...(status === 409 && rebalancing),
          // A worker responds with 500 when it stops waiting for a change, which may still be made.
          ...(edit &&
            status >= 500 && {
              unconfirmed: true,
              fix: text("Check whether the change was applied before you try again."),
            }),
        }),
      },
      values,
      context,
    );
  }

  /** All connectors, sorted by name. */
  async listConnectors(signal: AbortSignal): Promise<readonly Connector[]> {
    const response = await this.get("GET /connectors?expand=status&expand=info", [], signal);
    if (Array.isArray(response))
      throw new Failure({
        code: "unsupported",
        what: text("{0} lists connectors without their state.", this.name),
        fix: text("Use Kafka Connect 2.3 or later, and a proxy that passes on the query."),
      });
    if (!isRecord(response)) throw this.unexpected();
    const entries = new Map([...Object.entries(response), ...(await this.listWithoutStatus(response, signal))]);
    const connectors: Connector[] = [];
    const slice = new TimeSlice();
    for (const name of [...entries.keys()].sort()) {
      const connector = parseConnector(name, entries.get(name));
      if (!connector) throw this.unexpected();
      connectors.push(connector);
      if (slice.isOver) await slice.next(signal);
    }
    return connectors;
  }

  /** The states of one connector, without its configuration and stack traces. */
  async readStatus(name: string, signal: AbortSignal): Promise<Connector> {
    const connector = parseConnector(name, { status: await this.get("GET /connectors/{name}/status", [name], signal) });
    if (!connector) throw this.unexpected();
    return connector;
  }

  /** Sends a change, once. Returns the body of the response, which may have secrets. */
  async change(request: ConnectEditRequest, name: string, signal: AbortSignal): Promise<string> {
    return (await this.http.send(request, [name], signal)).text;
  }

  /** The topics that a connector has used. */
  async listTopics(name: string, signal: AbortSignal): Promise<readonly string[]> {
    const response = await this.get("GET /connectors/{name}/topics", [name], signal);
    const entry = isRecord(response) && response[name];
    if (!isRecord(entry) || !Array.isArray(entry.topics)) throw this.unexpected();
    return entry.topics.filter((topic) => typeof topic === "string").sort();
  }

  close(): void {
    this.http.close();
  }

  /** Connect leaves a connector that has no status out of the list with statuses. Returns the entries of those. */
  private async listWithoutStatus(listed: object, signal: AbortSignal): Promise<readonly [string, unknown][]> {
    // The names are a much smaller response, and usually show that none is missing.
    const names = await this.get("GET /connectors", [], signal);
    if (!Array.isArray(names)) throw this.unexpected();
    if (names.every((name) => Object.hasOwn(listed, name))) return [];
    const all = await this.get("GET /connectors?expand=info", [], signal);
    if (!isRecord(all)) throw this.unexpected();
    return Object.entries(all).filter(([name]) => !Object.hasOwn(listed, name));
  }

  private async get(request: ConnectRequest, params: readonly string[], signal: AbortSignal): Promise<unknown> {
    const response = await this.http.send(request, params, signal);
    try {
      return JSON.parse(response.text);
    } catch {
      throw this.unexpected();
    }
  }

  /** Does not quote the response, which may have passwords. */
  private unexpected(): Failure {
    const { code, what, fix, field } = this.http.unexpected("");
    return new Failure({ code, what, fix, field });
  }
}
