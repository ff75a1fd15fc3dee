import { type Address, child } from "../../../core/address";
import type { Node, Page, PageRequest, Suggestion } from "../../../core/contract/system";
import { coverageOf } from "../../../core/coverage";
import { orNothing, orUnknown } from "../../../core/failure";
import { buildPage, compareNames, filtered, fixedPage, slicePage } from "../../kit/paging";
import { RecentCache } from "../../kit/recent-cache";
import type { RabbitRequest } from "../allowed";
import { type Api, type Fields, numberIn, textIn } from "../client/api";
import { filterToRegex, findQueue, pageAt, queueIn, queuePage } from "../client/queues";
import {
  bindingId,
  bindingNode,
  channelNode,
  connectionLabel,
  connectionNode,
  exchangeLabel,
  exchangeNode,
  listNode,
  queueNode,
  vhostNode,
} from "./nodes";
import { type ListName, nameIn, type RabbitTarget } from "./target";

/** A list that the API gives as a whole, with the names that its rows are filtered and sorted by. */
interface WholeList {
  readonly request: RabbitRequest;
  readonly names: readonly string[];
  readonly columns: string;
  readonly parent: Address;
  node(parent: Address, fields: Fields): Node;
  getName(fields: Fields): string;
}

const EXCHANGE_COLUMNS = "name,type,internal,message_stats.publish_in_details.rate";
const BINDING_COLUMNS = "destination,destination_type,routing_key,arguments,properties_key";
const CHANNEL_COLUMNS = "name,number,consumer_count,messages_unacknowledged,prefetch_count";
const CONNECTION_COLUMNS =
  "name,user,user_provided_name,client_properties.connection_name,state,peer_host,peer_port,channels";

/** milliseconds for which a whole list is cached, while its pages are read */
const FRESH = 10_000;
const MAX_LISTS = 20;
const SUGGESTIONS = 20;

/** Lists and finds the rows of a connection. Only queues can be many, so only they are read page by page. */
export class RabbitTree {
  private readonly lists = new RecentCache<readonly Fields[]>(FRESH, MAX_LISTS);

  constructor(
    private readonly api: Api,
    readonly top: Address,
  ) {}

  async children(target: RabbitTarget, request: PageRequest, signal: AbortSignal): Promise<Page> {
    if (target.is === "vhost") {
      const { vhost } = target;
      return fixedPage(await Promise.all(LISTS.map((is) => this.list({ is, vhost }, signal))), request);
    }
    if (target.is === "queues") {
      const list = this.at(target.vhost, "queues");
      const { queues, skipped, ...more } = await queuePage(this.api, target.vhost, request, signal);
      const nodes = queues.map((queue) => queueNode(list, queue));
      return { ...buildPage(nodes, more), coverage: coverageOf(nodes.length, skipped) };
    }
    const list = this.wholeList(target);
    if (!list) return buildPage([]);
    const again = request.cursor === undefined || request.refresh === true;
    const rows = filtered(await this.load(list, signal, again), request.filter, list.getName);
    const piece = slicePage(rows, request, list.getName);
    return buildPage(
      piece.items.map((fields) => list.node(list.parent, fields)),
      piece,
    );
  }

  async find(target: RabbitTarget, signal: AbortSignal): Promise<Node | undefined> {
    switch (target.is) {
      case "root":
        return undefined;
      case "vhost":
        return this.findIn({ is: "root" }, signal, (fields) => textIn(fields, "name") === target.vhost);
      case "queues":
      case "exchanges":
      case "connections":
        return (await this.find({ is: "vhost", vhost: target.vhost }, signal)) && this.list(target, signal);
      case "queue": {
        const fields = await findQueue(this.api, target.vhost, target.name, signal);
        return fields && queueNode(this.at(target.vhost, "queues"), queueIn(fields));
      }
      case "exchange":
      case "connection": {
        const list = { is: `${target.is}s`, vhost: target.vhost } as const;
        return this.findIn(list, signal, (fields) => textIn(fields, "name") === target.name);
      }
      case "binding":
        return this.findIn({ ...target, is: "exchange" }, signal, (fields) => bindingId(fields) === target.part);
      case "channel":
        return this.findIn({ ...target, is: "connection" }, signal, (fields) => `${fields.number}` === target.part);
    }
  }

  /** Names that match what was typed, of all virtual hosts. */
  async suggest(way: string, typed: string, signal: AbortSignal): Promise<readonly Suggestion[]> {
    const regex = typed.trim() ? { regex: filterToRegex(typed) } : {};
    const page = { page: 1, size: SUGGESTIONS, namesOnly: true, ...regex };
    const list = way === "goToExchange" ? "exchanges" : "queues";
    const { items } = await pageAt(this.api, list, undefined, page, signal);
    return items.map((fields) => {
      const [vhost, name] = [textIn(fields, "vhost"), textIn(fields, "name")];
      return { label: nameIn(vhost, name), address: child(this.top, vhost, list, name) };
    });
  }

  private at(vhost: string, list: ListName, ...names: readonly string[]): Address {
    return child(this.top, vhost, list, ...names);
  }

  private wholeList(target: RabbitTarget): WholeList | undefined {
    switch (target.is) {
      case "root":
        return {
          request: "GET /api/vhosts",
          names: [],
          columns: "name,messages_ready,messages_unacknowledged",
          parent: this.top,
          node: vhostNode,
          getName: (fields) => textIn(fields, "name"),
        };
      case "exchanges":
        return {
          request: "GET /api/exchanges/{vhost}",
          names: [target.vhost],
          columns: EXCHANGE_COLUMNS,
          parent: this.at(target.vhost, "exchanges"),
          node: exchangeNode,
          getName: (fields) => exchangeLabel(textIn(fields, "name")),
        };
      case "connections":
        return {
          request: "GET /api/vhosts/{vhost}/connections",
          names: [target.vhost],
          columns: CONNECTION_COLUMNS,
          parent: this.at(target.vhost, "connections"),
          node: connectionNode,
          getName: (fields) => `${connectionLabel(fields)} ${textIn(fields, "name")}`,
        };
      case "exchange":
        return {
          request: "GET /api/exchanges/{vhost}/{exchange}/bindings/source",
          names: [target.vhost, target.name],
          columns: BINDING_COLUMNS,
          parent: this.at(target.vhost, "exchanges", target.name),
          node: bindingNode,
          getName: bindingId,
        };
      case "connection":
        return {
          request: "GET /api/connections/{connection}/channels",
          names: [target.name],
          columns: CHANNEL_COLUMNS,
          parent: this.at(target.vhost, "connections", target.name),
          node: channelNode,
          getName: (fields) => `${numberIn(fields, "number") ?? 0}`.padStart(5, "0"),
        };
      default:
        return undefined;
    }
  }

  private load(list: WholeList, signal: AbortSignal, again: boolean): Promise<readonly Fields[]> {
    const { request, names, columns, getName } = list;
    const read = async () => {
      const rows = await this.api.list(request, names, signal, columns);
      return [...rows].sort((one, other) => compareNames(getName(one), getName(other)));
    };
    return this.lists.load(JSON.stringify([request, ...names]), signal, read, again);
  }

  private async findIn(target: RabbitTarget, signal: AbortSignal, isWanted: (fields: Fields) => boolean) {
    const list = this.wholeList(target);
    // What the list belongs to may be gone.
    const found = list && (await this.load(list, signal, true).catch(orNothing))?.find(isWanted);
    return found && list.node(list.parent, found);
  }

  private async list({ is, vhost }: { readonly is: ListName; readonly vhost: string }, signal: AbortSignal) {
    const length = await this.countItems(is, vhost, signal).catch(orUnknown);
    return listNode(child(this.top, vhost), is, length);
  }

  private async countItems(is: ListName, vhost: string, signal: AbortSignal): Promise<number> {
    if (is === "queues")
      return (await pageAt(this.api, is, vhost, { page: 1, size: 1, namesOnly: true }, signal)).total;
    const list = this.wholeList({ is, vhost });
    return list ? (await this.load(list, signal, true)).length : 0;
  }
}

const LISTS = ["queues", "exchanges", "connections"] as const;
