import { shown } from "../../../../core/bytes";
import { count, duration, type Text, text, time, verbatim } from "../../../../core/text";
import { holderText, masterName } from "../../../../features/locks/labels";
import type {
  Holder,
  HolderPart,
  LockAtMaster,
  LockSnapshot,
  LockStatus,
  MasterStatus,
} from "../../../../features/locks/snapshot";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { Cell, Row } from "../../../../webview/panel/protocol/table";
import type { StateWord, TableWriter } from "../../frame/table-writer";
import { ttlText } from "./lock-rows";

/** The tables in the details of a lock: its masters, its holders with their connections, and who waits. */

/** Clock difference in milliseconds from which on a master is marked. */
const APART = 1_000;

/**
 * The masters side by side: holder, time to live and clock difference. Empty for a single one, since the verdict says
 * the same.
 */
export function masterTable(lock: LockStatus, { masters, takenAt }: LockSnapshot, write: TableWriter): Section[] {
  const statuses = new Map(masters.map((master) => [master.id, master]));
  if (lock.masters.length < 2) return [];
  // Without problems, that column is left out, and the others use its space.
  const troubled = lock.masters.some((at) => at.problem ?? statuses.get(at.master)?.problem);
  const problem = write.column("problem", text("Problem"), { grow: 3, minWidth: 120, sortable: false, priority: 1 });
  const table = write.table(
    "masters",
    text("Masters"),
    [
      write.column("master", text("Master"), { grow: 3, minWidth: 125, isName: true }),
      write.column("holder", text("Holder"), { grow: 4, minWidth: 110 }),
      write.figures("ttl", text("TTL"), 90),
      write.figures(
        "clock",
        text("Clock"),
        76,
        text("How far its clock is ahead of (+) or behind (−) this machine's clock."),
      ),
      ...(troubled ? [problem] : []),
    ],
    lock.masters.map((at) =>
      masterRow({ ...at, master: masterName(at.master, lock) }, statuses.get(at.master), takenAt, write),
    ),
  );
  return [table];
}

function masterRow(at: LockAtMaster, status: MasterStatus | undefined, takenAt: number, write: TableWriter): Row {
  const problem = at.problem ?? status?.problem;
  const holders = at.holders.map((holder) => write.say(holderText(holder))).join(", ");
  const state = write.state(AT_MASTER[at.state]);
  return {
    id: at.master,
    cells: {
      master: at.master,
      holder: at.state === "held" && holders ? holders : state,
      ttl:
        typeof at.ttlMs === "number"
          ? { kind: "countdown", to: takenAt + at.ttlMs, sort: at.ttlMs }
          : write.muted(ttlText(at.ttlMs)),
      clock: clockCell(status, write),
      ...(problem ? { problem: write.cell(problem.why, { tone: "warning" }) } : {}),
    },
  };
}

/** "+12 ± 1 ms" */
function clockCell(status: MasterStatus | undefined, write: TableWriter): Cell {
  if (!status?.clock) return write.muted(text("unknown"));
  const { offset, error } = status.clock;
  const rounded = Math.round(offset);
  const sign = rounded > 0 ? "+" : rounded < 0 ? "−" : "";
  return write.cell(text("{0} ± {1} ms", verbatim(`${sign}${Math.abs(rounded)}`), Math.ceil(error)), {
    sort: rounded,
    tone: Math.abs(offset) - error > APART ? "warning" : undefined,
  });
}

const AT_MASTER: Readonly<Record<LockAtMaster["state"], StateWord>> = {
  held: { word: text("held"), tone: "ok" },
  free: { word: text("free"), tone: "muted" },
  unreachable: { word: text("unreachable"), tone: "error" },
  unreadable: { word: text("unreadable"), tone: "error" },
  notLockShaped: { word: text("not a lock"), tone: "error" },
};

/**
 * A single holder as facts: its name, and the parts of its value that say more than that.
 * @param isNamed true if the table of masters has its name
 */
export function listHolderFacts(holder: Holder, isNamed: boolean): (readonly [label: Text, value: Text | undefined])[] {
  return [
    [text("Holder"), isNamed ? undefined : holderText(holder)],
    [text("Identity"), describeParts(holder)],
    [text("Until"), holder.until === undefined ? undefined : time(holder.until)],
  ];
}

/** Several holders side by side, with the columns that any of them fills. */
export function holderTable(holders: readonly Holder[], write: TableWriter): Section[] {
  if (holders.length < 2) return [];
  const columns = [
    write.column("holder", text("Holder"), { grow: 3, minWidth: 140 }),
    write.figures("until", text("Until"), 90),
    write.column("parts", text("Identity"), { grow: 4, minWidth: 140, sortable: false }),
  ];
  const rows = holders.map((holder) => holderRow(holder, write));
  const filled = columns.filter(({ id }) => rows.some(({ cells }) => cells[id] !== undefined));
  return [write.table("holders", text("Holders"), filled, rows)];
}

function holderRow(holder: Holder, write: TableWriter): Row {
  const { id, until } = holder;
  const parts = describeParts(holder);
  return {
    id,
    cells: {
      holder: write.say(holderText(holder)),
      ...(until === undefined ? {} : { until: write.cell(time(until), { sort: until }) }),
      ...(parts ? { parts: write.say(parts) } : {}),
    },
  };
}

/** "host: web-1 · process: 4711". A part that is the whole value says nothing new. */
function describeParts({ id, parts }: Holder): Text | undefined {
  const described = parts
    .filter(({ part, value }) => part !== "uuid" && part !== "token" && value !== id)
    .map((part): Text => text("{0}: {1}", PARTS[part.part], partValue(part)));
  return described.length ? described.reduce((all, next) => text("{0} · {1}", all, next)) : undefined;
}

const partValue = ({ part, value }: HolderPart): Text =>
  part === "since" && typeof value === "number" ? time(value) : verbatim(`${value}`);

const PARTS: Readonly<Record<HolderPart["part"], Text>> = {
  uuid: text("UUID"),
  thread: text("thread"),
  host: text("host"),
  pid: text("process"),
  owner: text("owner"),
  since: text("since"),
  token: text("token"),
  job: text("job"),
  permit: text("permit"),
  path: text("path"),
  session: text("session"),
};

/** The connections that certainly belong to the holders, as in `CLIENT LIST`. */
export function clientTable(holders: readonly Holder[], write: TableWriter): Section[] {
  const rows = holders.flatMap(({ id, client }) => (client ? [{ id, client }] : []));
  if (!rows.length) return [];
  return [
    write.table(
      "clients",
      text("Holder Connections"),
      [
        write.column("address", text("Address"), { grow: 2, minWidth: 140 }),
        write.column("name", text("Name"), { grow: 2, minWidth: 110, isName: true }),
        write.column("library", text("Library"), { grow: 1, minWidth: 80 }),
        write.figures("age", text("Connected For"), 112),
        write.column("command", text("Last Command"), { grow: 1, minWidth: 112 }),
        write.column("holder", text("Holder"), { grow: 2, minWidth: 120, priority: 1 }),
      ],
      rows.map(({ id, client }) => ({
        id: `${id} ${client.id}`,
        cells: {
          address: shown(client.address),
          name: shown(client.name ?? "") || write.muted(),
          library: shown(client.library ?? "") || write.muted(),
          age: client.age === undefined ? write.muted() : write.cell(duration(client.age), { sort: client.age }),
          command: shown(client.command ?? "") || write.muted(),
          holder: shown(id),
        },
      })),
    ),
  ];
}

/** The waiting clients in their order, with their deadlines, if the library stores them. */
export function queueTable({ waiters, masters }: LockStatus, snapshot: LockSnapshot, write: TableWriter): Section[] {
  if (waiters === "unknown" || !waiters.order?.length) return [];
  // Deadlines use the server's clock.
  const [first] = masters;
  const hasDeadlines = waiters.order.some(({ deadline }) => deadline !== undefined);
  const ahead = snapshot.masters.find(({ id }) => id === first?.master)?.clock?.offset ?? 0;
  const table = write.table(
    "queue",
    text("Waiters"),
    [
      write.figures("place", text("Position"), 60),
      write.column("waiter", text("Waiter"), { grow: 4, minWidth: 140, isName: true }),
      ...(hasDeadlines ? [write.figures("deadline", text("Skipped In"), 110)] : []),
    ],
    waiters.order.map(({ id, deadline }, index) => ({
      id: `${index} ${id}`,
      cells: {
        place: write.cell(count(index + 1), { sort: index }),
        waiter: shown(id),
        deadline:
          deadline === undefined
            ? write.muted()
            : { kind: "countdown", to: Math.round(deadline - ahead), title: write.say(time(deadline)), sort: deadline },
      },
    })),
  );
  return [table];
}
