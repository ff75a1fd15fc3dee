import { shown } from "../../../core/bytes";
import type { Gap } from "../../../core/contract/coverage";
import type { PageRequest } from "../../../core/contract/system";
import { gap } from "../../../core/coverage";
import { Failure, hasCode, orNothing } from "../../../core/failure";
import { advise, text } from "../../../core/text";
import { type Api, countIn, type Fields, fieldsIn, isDots, numberIn, settingIn, textIn } from "./api";

/** What is known of a queue without its messages; figures are absent where the server does not tell. */
export interface Queue {
  readonly vhost: string;
  readonly name: string;
  /** "classic", "quorum", "stream" */
  readonly type: string;
  /** "running", "idle", "flow", "down", … */
  readonly state: string;
  readonly ready?: number;
  readonly unacknowledged?: number;
  readonly consumers?: number;
  /** messages per second */
  readonly in?: number;
  readonly out?: number;
  /** A counter of all messages that were acknowledged, or delivered without the need for that. */
  readonly consumed?: number;
  /** milliseconds since 1970 at which the publisher wrote the oldest waiting message */
  readonly oldestAt?: number;
  /** Counters since the queue or its node was started. Dead letters do not count as published. */
  readonly published?: number;
  readonly delivered?: number;
  /** The time after which its messages expire. */
  readonly ttlMs?: number;
  /** Without a key, dead letters keep their own. */
  readonly deadLetterRoute?: { readonly exchange: string; readonly key?: string };
}

/** The column with the settings from policies. In a list, only the statistics have it. */
export const POLICY = "effective_policy_definition";
export const PUBLISHED = "message_stats.publish";
const DELIVERED = "message_stats.deliver_get";

export const CONSUMED = ["ack", "deliver_no_ack", "get_no_ack"].map((name) => `message_stats.${name}`);
const OUT = CONSUMED.map((counter) => `${counter}_details.rate`);
const IN = "message_stats.publish_details.rate";

const COLUMNS = [
  ...["vhost", "name", "type", "state", "messages_ready", "messages_unacknowledged", "consumers"],
  ...["arguments", POLICY, PUBLISHED, DELIVERED, "head_message_timestamp", IN, ...OUT, ...CONSUMED],
].join(",");

/** Makes a server without statistics ask each queue for its counts. A server with statistics ignores it. */
const WITH_TOTALS = { enable_queue_totals: "true" };

/** A larger time was most likely written in milliseconds, against AMQP's rules: it tells nothing. */
const MAX_SECONDS = 1e11;

export function queueIn(fields: Fields): Queue {
  const oldest = numberIn(fields, "head_message_timestamp");
  return {
    vhost: textIn(fields, "vhost"),
    name: textIn(fields, "name"),
    type: textIn(fields, "type"),
    state: textIn(fields, "state"),
    ready: countIn(fields, "messages_ready"),
    unacknowledged: countIn(fields, "messages_unacknowledged"),
    consumers: countIn(fields, "consumers"),
    in: numberIn(fields, IN),
    out: sumIn(fields, OUT),
    consumed: sumIn(fields, CONSUMED),
    oldestAt: oldest !== undefined && oldest < MAX_SECONDS ? oldest * 1_000 : undefined,
    published: countIn(fields, PUBLISHED),
    delivered: countIn(fields, DELIVERED),
    ttlMs: settingIn(fields, "message-ttl"),
    deadLetterRoute: deadLetterRouteIn(fields),
  };
}

/** An argument overrides the policy. */
export function deadLetterRouteIn(queue: Fields): Queue["deadLetterRoute"] {
  const [exchange, key] = ["dead-letter-exchange", "dead-letter-routing-key"].map((name) =>
    [fieldsIn(queue.arguments)[`x-${name}`], fieldsIn(queue[POLICY])[name]].find((value) => typeof value === "string"),
  );
  return exchange === undefined ? undefined : { exchange, key };
}

/** Undefined if the server reports none of the figures. */
function sumIn(fields: Fields, paths: readonly string[]): number | undefined {
  const figures = paths.flatMap((path) => numberIn(fields, path) ?? []);
  return figures.length ? figures.reduce((sum, figure) => sum + figure, 0) : undefined;
}

/** Every queue that the user may see, of all virtual hosts. */
export const allQueues = async (api: Api, signal: AbortSignal): Promise<readonly Queue[]> =>
  (await api.list("GET /api/queues", [], signal, COLUMNS, WITH_TOTALS)).map(queueIn);

export const queuesOfVhost = async (api: Api, vhost: string, signal: AbortSignal): Promise<readonly Queue[]> =>
  (await api.list("GET /api/queues/{vhost}", [vhost], signal, COLUMNS, WITH_TOTALS)).map(queueIn);

/** The fields of a queue; undefined if there is none. */
export async function findQueue(
  api: Api,
  vhost: string,
  name: string,
  signal: AbortSignal,
): Promise<Fields | undefined> {
  const findInList = async () =>
    (await pageAt(api, "queues", vhost, { page: 1, size: 1, regex: exactly(name) }, signal)).items[0];
  if (isDots(name)) return findInList();
  const fields = await api
    .object("GET /api/queues/{vhost}/{queue}", [vhost, name], signal, { query: WITH_TOTALS })
    .catch(orNothing);
  if (!fields || fields.type === "stream" || "consumers" in fields) return fields;
  if (fields.type !== "quorum" && "messages_ready" in fields) return fields;
  // RabbitMQ 3.10 has totals only in the list. Later versions report 0 for a quorum queue whose leader is another node.
  const { messages_ready, messages_unacknowledged } = (await findInList()) ?? {};
  return { ...fields, messages_ready, messages_unacknowledged };
}

/** Like `findQueue`, but rejects with a failure "notFound". */
export async function needQueue(api: Api, vhost: string, name: string, signal: AbortSignal): Promise<Fields> {
  const fields = await findQueue(api, vhost, name, signal);
  if (fields) return fields;
  throw new Failure({
    code: "notFound",
    what: text("There is no queue {0}.", shown(name)),
    fix: advise(text("Refresh the list: it may have been deleted."), { outside: "It may have been deleted." }),
  });
}

/** largest page of the management API */
export const MAX_PAGE_SIZE = 500;
/** pages by which the rows after a cursor may have moved meanwhile */
const MAX_MOVED_PAGES = 10;

interface ApiPage {
  readonly items: readonly Fields[];
  /** rows that match, on all pages */
  readonly total: number;
}

interface PageOptions {
  /** 1 for the first one */
  readonly page: number;
  readonly size: number;
  readonly regex?: string;
  readonly namesOnly?: boolean;
}

/**
 * Queues or exchanges in the server's own order: by virtual host and name. Asking for an order doubles its work.
 * @param vhost absent: of all virtual hosts
 */
export async function pageAt(
  api: Api,
  list: "queues" | "exchanges",
  vhost: string | undefined,
  { page, size, regex, namesOnly }: PageOptions,
  signal: AbortSignal,
): Promise<ApiPage> {
  const query = {
    page: `${page}`,
    page_size: `${size}`,
    // Without figures, the server answers several times faster.
    ...(namesOnly ? { columns: "vhost,name", disable_stats: "true" } : { columns: COLUMNS, ...WITH_TOTALS }),
    ...(regex === undefined ? {} : { name: regex, use_regex: "true" }),
  };
  const response =
    vhost === undefined
      ? await api.object(`GET /api/${list}`, [], signal, { query })
      : await api.object(`GET /api/${list}/{vhost}`, [vhost], signal, { query });
  const items: readonly unknown[] = Array.isArray(response.items) ? response.items : [];
  return {
    items: items.filter((item): item is Fields => typeof item === "object" && item !== null),
    total: countIn(response, "filtered_count") ?? items.length,
  };
}

export interface QueuePage {
  readonly queues: readonly Queue[];
  readonly next?: string;
  readonly left?: number;
  /** queues that match the filter, on all pages */
  readonly total: number;
  readonly skipped?: Gap;
}

const MOVED = advise(text("Many queues were deleted during the listing, so others may be missing. Refresh the list."), {
  outside: "Many queues were deleted during the listing, so others may be missing. Try again.",
});

/**
 * A page of queues in the order of their names. The API only knows numbers of pages, which mean other rows after queues
 * were created or deleted. So the cursor has the last name as well, and a response must reach back to that name.
 */
export async function queuePage(
  api: Api,
  vhost: string,
  { limit, cursor, filter }: PageRequest,
  signal: AbortSignal,
): Promise<QueuePage> {
  const wanted = Math.min(Math.max(1, limit), MAX_PAGE_SIZE);
  const [, at = "0", last] = /^(\d{1,16}) \d{1,16} (.*)$/s.exec(cursor ?? "") ?? [];
  const regex = filter?.trim() ? filterToRegex(filter) : undefined;
  const read = async (row: number, size: number) => {
    const page = Math.floor(Math.max(0, row) / size) + 1;
    const { items, total } = await pageAt(api, "queues", vhost, { page, size, regex }, signal);
    const queues = items.map(queueIn);
    const fresh = last === undefined ? queues : queues.filter(({ name }) => isAfter(name, last));
    const begin = (page - 1) * size;
    return { begin, end: begin + queues.length, total, fresh, isJoined: page === 1 || fresh.length < queues.length };
  };
  const readFrom = (row: number, following: number) =>
    read(row, last === undefined ? wanted : choosePageSize(Math.max(0, row), following)).catch(
      async (error: unknown) => {
        if (last === undefined || !hasCode(error, "notFound")) throw error;
        // So many were deleted that there is no such page any more.
        const { total } = await pageAt(api, "queues", vhost, { page: 1, size: 1, regex, namesOnly: true }, signal);
        return read(total - 1, MAX_PAGE_SIZE);
      },
    );
  let found = await readFrom(Number(at) - 1, wanted);
  for (let moves = 0; moves < MAX_MOVED_PAGES; moves++) {
    if (found.isJoined && (found.fresh.length || found.end >= found.total)) break;
    found = await readFrom(found.isJoined ? found.end - 1 : found.begin - MAX_PAGE_SIZE / 2, MAX_PAGE_SIZE);
  }
  const queues = found.fresh.slice(0, wanted);
  const end = found.end - (found.fresh.length - queues.length);
  const name = queues.at(-1)?.name ?? last;
  const page = { queues, total: found.total, ...(!found.isJoined && { skipped: gap(MOVED) }) };
  if (end >= found.total || name === undefined) return page;
  return { ...page, next: `${end} ${found.total} ${name}`, left: found.total - end };
}

/** The smallest size whose page with a row also has so many rows after it, or else the size with the most. */
function choosePageSize(row: number, following: number): number {
  const countFollowing = (size: number) => size - 1 - (row % size);
  let best = 1;
  for (let size = 2; size <= MAX_PAGE_SIZE && countFollowing(best) < following; size++)
    if (countFollowing(size) > countFollowing(best)) best = size;
  return best;
}

/** The server sorts names by their bytes. */
const isAfter = (name: string, other: string): boolean => Buffer.compare(Buffer.from(name), Buffer.from(other)) > 0;

const exactly = (name: string): string => `^${literal(name)}\\z`;

const literal = (piece: string): string => piece.replace(/[\\^$.|+*?()[\]{}]/g, "\\$&");

/** one character of UTF-8: the server compares bytes */
const ANY = "(?:[\\x00-\\x7f]|[\\xc0-\\xff][\\x80-\\xbf]+)";

/**
 * The filter of a view (see `matcher`) as an expression for the server. What is between two stars is matched once, at its
 * first occurrence: trying all of them would take so long that the server gives up, as if nothing matched.
 */
export function filterToRegex(filter: string): string {
  const parts = filter
    .trim()
    .split("*")
    .map((part) => [...part].map(anyCase).join(""));
  const [first = "", ...others] = parts;
  const last = others.pop();
  if (last === undefined) return filter.includes("?") ? `^${first}\\z` : first;
  return `^${first}${others.map((part) => `(?>${ANY}*?${part})`).join("")}${ANY}*${last}\\z`;
}

/** The server ignores the case of ASCII only. */
function anyCase(character: string): string {
  if (character === "?") return ANY;
  const cases = [character, character.toLowerCase(), character.toUpperCase()].filter((one) => [...one].length === 1);
  const different = character < "\x80" ? [character] : [...new Set(cases)];
  return different.length === 1 ? literal(character) : `(?:${different.join("|")})`;
}
