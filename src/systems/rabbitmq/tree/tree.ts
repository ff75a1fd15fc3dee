import { type Address, child } from "../../../core/address";
import { BoundedMap } from "../../../core/collections/bounded-map";
import type { Gap } from "../../../core/contract/coverage";
import type { LevelSignal, Node, Page, PageRequest, Suggestion } from "../../../core/contract/system";
import { coverageOf, gap } from "../../../core/coverage";
import { withDeadline } from "../../../core/deadline";
import { orNothing, orUnknown } from "../../../core/failure";
import { text } from "../../../core/text";
import { buildPage, filtered, fixedPage, sliceNames, sliceServerList } from "../../kit/paging";
import { RecentCache } from "../../kit/recent-cache";
import type { RabbitRequest } from "../allowed";
import { type Api, type Fields, numberIn, textIn } from "../client/api";
import { allQueues, filterToRegex, findQueue, pageAt, type Queue, queueIn, queuePage } from "../client/queues";
import type { Visibility } from "../client/visibility";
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
  /** the virtual host to keep, of a list that has all */
  readonly vhost?: string;
  node(parent: Address, fields: Fields): Node;
  getName(fields: Fields): string;
}

const EXCHANGE_COLUMNS = "name,type,internal,message_stats.publish_in_details.rate";
const BINDING_COLUMNS = "destination,destination_type,routing_key,arguments,properties_key";
const CHANNEL_COLUMNS = "name,number,consumer_count,messages_unacknowledged,prefetch_count";
const CONNECTION_COLUMNS =
  "name,vhost,user,user_provided_name,client_properties.connection_name,state,peer_host,peer_port,channels";

/** milliseconds for which a whole list is cached, while its pages are read */
const FRESH = 10_000;
const MAX_LISTS = 20;
const MAX_SUGGESTIONS = 20;
/** How long the rows of virtual hosts wait for a server without statistics to ask all its queues. */
const TOTALS_TIMEOUT_MS = 2_000;

/** Each followed level costs a request, for which the server goes through the whole list. */
const MAX_FOLLOWED_LEVELS = 20;
const MAX_FOLLOWED_ITEMS = 2_000;
/** A tree reads up to this many queues to sort them, in pages of 500. */
const MAX_SORTED_QUEUES = 2_000;

const getListKey = ({ request, names }: WholeList): string => JSON.stringify([request, ...names]);
const getQueuesKey = (vhost: string): string => `queues ${vhost}`;

const OWN_CONNECTIONS = text("Connections of other users are not listed: the user needs the tag “monitoring”.");
const NO_CHANNELS = text("RabbitMQ does not report this: its statistics are turned off.");

/** Lists and finds the rows of a connection. Only queues can be many, so only they are read page by page. */
export class RabbitTree {
  private readonly lists = new RecentCache<readonly Fields[]>(FRESH, MAX_LISTS);
  /** the length of each list when it was last read */
  private readonly lengths = new BoundedMap<string, number>(1_000);

  constructor(
    private readonly api: Api,
    private readonly visibility: Visibility,
    readonly top: Address,
  ) {}

  /** The API has no counter that covers a list, so short lists are read again. */
  async probe(targets: readonly (RabbitTarget | undefined)[], signal: AbortSignal): Promise<readonly LevelSignal[]> {
    // The polls of one round share their lists.
    this.lists.clear();
    const hasStatistics = await this.visibility.hasStatistics(signal).catch(orUnknown);
    let followed = 0;
    return targets.map((target) => {
      if (!target || this.isLong(target)) return "never";
      // The server would ask every queue for its counts.
      if (hasStatistics === false && (target.is === "root" || target.is === "queues")) return "never";
      return ++followed > MAX_FOLLOWED_LEVELS ? "never" : "list";
    });
  }

  private isLong(target: RabbitTarget): boolean {
    if (target.is === "vhost") return LISTS.some((is) => this.isLong({ is, vhost: target.vhost }));
    const list = this.wholeList(target);
    const key = target.is === "queues" ? getQueuesKey(target.vhost) : list && getListKey(list);
    return key !== undefined && (this.lengths.get(key) ?? 0) > MAX_FOLLOWED_ITEMS;
  }

  async children(target: RabbitTarget, request: PageRequest, signal: AbortSignal): Promise<Page> {
    if (request.refresh) this.visibility.forget();
    const again = request.refresh === true || (request.cursor === undefined && !request.isPoll);
    if (target.is === "vhost") {
      const { vhost } = target;
      return fixedPage(await Promise.all(LISTS.map((is) => this.list({ is, vhost }, signal, again))), request);
    }
    if (target.is === "queues") return this.listQueues(target.vhost, request, signal);
    const list = this.wholeList(target);
    if (!list) return buildPage([]);
    const all = await this.load(list, signal, again);
    const piece = sliceNames(filtered(all, request.filter, list.getName), request, list.getName);
    const nodes = piece.items.map((fields) => list.node(list.parent, fields));
    const [parent, unlisted] = await Promise.all([
      this.countedParent(target, all.length, request, signal),
      this.findGap(target, all.length, signal),
    ]);
    return { ...buildPage(nodes, piece), ...(parent && { parent }), coverage: coverageOf(nodes.length, unlisted) };
  }

  private async listQueues(vhost: string, request: PageRequest, signal: AbortSignal): Promise<Page> {
    let skipped: Gap | undefined;
    const read = async (part: Pick<PageRequest, "cursor" | "limit">) => {
      const page = await queuePage(this.api, vhost, { ...request, ...part }, signal);
      skipped ??= page.skipped;
      return { ...page, items: page.queues };
    };
    const getName = ({ name }: Queue) => name;
    const { items: queues, total, ...more } = await sliceServerList(request, MAX_SORTED_QUEUES, getName, read);
    const list = this.at(vhost, "queues");
    const nodes = queues.map((queue) => queueNode(list, queue));
    const parent = request.filter?.trim() ? undefined : listNode(child(this.top, vhost), "queues", total);
    if (parent) this.lengths.set(getQueuesKey(vhost), total);
    return { ...buildPage(nodes, more), ...(parent && { parent }), coverage: coverageOf(nodes.length, skipped) };
  }

  /** The row of a whole list, if it shows the list's length. */
  private async countedParent(
    target: RabbitTarget,
    length: number,
    { withParent, isPoll }: PageRequest,
    signal: AbortSignal,
  ) {
    if (target.is === "exchanges" || target.is === "connections")
      return this.listRow(target.is, target.vhost, length, signal);
    // The list of connections counts channels later, so a polled row would alternate between two numbers.
    if (target.is !== "connection" || isPoll || !withParent || !length) return undefined;
    const connections = this.wholeList({ is: "connections", vhost: target.vhost });
    const all = connections && (await this.load(connections, signal, false).catch(orUnknown));
    const own = all?.find((fields) => textIn(fields, "name") === target.name);
    return own && connectionNode(this.at(target.vhost, "connections"), { ...own, channels: length });
  }

  /** What the server has left out of a whole list without saying so. */
  private async findGap({ is }: RabbitTarget, length: number, signal: AbortSignal): Promise<Gap | undefined> {
    if (is === "connections" && !(await this.visibility.seesOtherUsers(signal))) return gap(OWN_CONNECTIONS);
    if (is === "connection" && !length && !(await this.visibility.hasStatistics(signal))) return gap(NO_CHANNELS);
    return undefined;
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
    const page = { page: 1, size: MAX_SUGGESTIONS, namesOnly: true, ...regex };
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
          // The list of one virtual host needs permissions for it, and is empty without the metrics collector.
          request: "GET /api/connections",
          names: [],
          vhost: target.vhost,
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

  private async load(list: WholeList, signal: AbortSignal, again: boolean): Promise<readonly Fields[]> {
    const { request, names, columns, vhost } = list;
    const read = async () => {
      const listed = await this.api.list(request, names, signal, columns);
      return request === "GET /api/vhosts" ? this.addTotals(listed, signal) : listed;
    };
    const all = await this.lists.load(getListKey(list), signal, read, again);
    this.lengths.set(getListKey(list), all.length);
    return vhost === undefined ? all : all.filter((fields) => textIn(fields, "vhost") === vhost);
  }

  /** A server without statistics counts no messages for virtual hosts, but it does for their queues. */
  private async addTotals(vhosts: readonly Fields[], signal: AbortSignal): Promise<readonly Fields[]> {
    if (vhosts.some((fields) => "messages_ready" in fields)) return vhosts;
    const queues = await withDeadline(text("The queues"), TOTALS_TIMEOUT_MS, signal, async (inner) =>
      (await this.visibility.hasStatistics(inner)) ? [] : allQueues(this.api, inner),
    ).catch(orUnknown);
    const byVhost = Map.groupBy(queues ?? [], ({ vhost }) => vhost);
    return vhosts.map((fields) => {
      const own = byVhost.get(textIn(fields, "name"));
      if (!own || own.some(({ ready }) => ready === undefined)) return fields;
      const sum = (part: "ready" | "unacknowledged") => own.reduce((all, queue) => all + (queue[part] ?? 0), 0);
      return { ...fields, messages_ready: sum("ready"), messages_unacknowledged: sum("unacknowledged") };
    });
  }

  private async findIn(target: RabbitTarget, signal: AbortSignal, isWanted: (fields: Fields) => boolean) {
    const list = this.wholeList(target);
    // What the list belongs to may be gone.
    const found = list && (await this.load(list, signal, true).catch(orNothing))?.find(isWanted);
    return found && list.node(list.parent, found);
  }

  private async list(
    { is, vhost }: { readonly is: ListName; readonly vhost: string },
    signal: AbortSignal,
    again = true,
  ) {
    const length = await this.countItems(is, vhost, signal, again).catch(orUnknown);
    return this.listRow(is, vhost, length, signal);
  }

  private async listRow(is: ListName, vhost: string, length: number | undefined, signal: AbortSignal): Promise<Node> {
    const isOwn = is === "connections" && !(await this.visibility.seesOtherUsers(signal));
    return listNode(child(this.top, vhost), is, length, isOwn);
  }

  private async countItems(is: ListName, vhost: string, signal: AbortSignal, again: boolean): Promise<number> {
    if (is === "queues") {
      const { total } = await pageAt(this.api, is, vhost, { page: 1, size: 1, namesOnly: true }, signal);
      this.lengths.set(getQueuesKey(vhost), total);
      return total;
    }
    const list = this.wholeList({ is, vhost });
    return list ? (await this.load(list, signal, again)).length : 0;
  }
}

const LISTS = ["queues", "exchanges", "connections"] as const;
