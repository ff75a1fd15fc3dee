import type { ApiDecoded } from "../../api";
import { formatAddress } from "../../core/address";
import { coverageOf, gap } from "../../core/coverage";
import { Failure, nothingAt } from "../../core/failure";
import { advise, count, text, verbatim } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import { DecodeError } from "../../decoders/budget";
import { binaryTable, decodeHead, HEAD, isUnicodeText, TABLE_FORMATS } from "../../decoders/file-kind";
import type { Chain } from "../../decoders/rule";
import type { Table } from "../../decoders/table";
import { hasWithheldPart, PARTLY_WITHHELD } from "../../features/masking/mask-value";
import { openClusterFile } from "../../systems/kit/cluster-files";
import { explainAssumptions } from "../../tables/assumptions";
import { findNamedColumns } from "../../tables/late-columns";
import { damaged } from "../../tables/rows";
import { streamRows } from "../../tables/stream-rows";
import { MAX_VALUE_BYTES } from "../decoding/decoded-document";
import { maskAt } from "../masking/mask-at";
import { maskTable } from "../masking/mask-table";
import { suggestNearest } from "../names/suggest-name";
import type { Observer } from "../observer";
import { openQueriedTable } from "../search/queried-table";
import { findSearchOffer } from "../search/unused-options";
import { fileName, openClusterTable } from "../tables/open-table";
import { isTableChain, ruleAt, rulePath, tableFormats, textRuleAt } from "../tables/table-rule";
import { type Call, chooseExport } from "./call";
import { addHints, apiDecodeCoverage, apiOrigin } from "./completeness";
import { assertMayRead } from "./decide-trace";
import { exportedValue, listGapsBeyond } from "./decode-value";
import { InvalidOption, PAGE_SIZE } from "./input";
import { limitEntries } from "./limit-entries";
import { parseFormat } from "./parse-format";
import { VALUES_OF_MATCHES } from "./run-in-scope";

interface DecodeInput {
  readonly as?: string;
  readonly columns?: readonly string[];
  /** the index of the first row, or a cursor of `limitEntries` */
  readonly cursor?: number | string;
  readonly limit?: number;
}

interface DecodedPart extends ApiDecoded {
  /** only for agents: the address of the following part of a large collection */
  readonly next?: string;
}

type RowInput = DecodeInput & { readonly cursor?: number };

/** The entries of a list or the records of a topic that an agent gets by default. A hash is one record, and stays whole. */
const AGENT_ENTRIES = 20;

const ALL_ENTRIES = text(
  "For all entries, use search with {0} and {1}.",
  nameOption("entries", true),
  nameOption("values", true),
);

const NO_ROWS = advise(
  text(
    "This is one value, and the options “columns”, “limit” and “cursor” are for the rows of data files. To select items, use search.",
  ),
  {
    outside:
      "This is one value, and --columns, --limit and --cursor are for the rows of data files. To select items, use search.",
    agent:
      "This is one value, and columns, limit and cursor are for the rows of data files. To select items, use search.",
  },
);

/** The table of each observer's last page, since the next page usually continues it. */
const lastTables = new WeakMap<Observer, { readonly key: string; readonly table: Table }>();

const foreignCursor = () => new InvalidOption("cursor must be the cursor of the previous page");

/** A page of rows if the address is a table, and otherwise its value. */
export async function decode(call: Call, input: DecodeInput): Promise<ApiDecoded> {
  const result = await decodeAddress(call, input);
  const isPaged = (result.total ?? result.totalAtLeast) !== undefined;
  const isUnused = !result.rows && Boolean(input.columns?.length || (!isPaged && (input.limit || input.cursor)));
  return addHints(call.render, result, isUnused && NO_ROWS);
}

async function decodeAddress(given: Call, input: DecodeInput): Promise<ApiDecoded> {
  const { observer, address, signal, render } = given;
  const call = { ...given, mask: given.mask && maskAt(observer, given.mask, address) };
  const asked = parseFormat(call, input.as);
  const node = await observer.find(address, signal);
  if (!node) throw nothingAt(address);
  await assertMayRead(given);
  if (given.paths && !node.tabular)
    throw new Failure({
      code: "unsupported",
      misuse: true,
      what: text("Only data files can be read together."),
      fix: VALUES_OF_MATCHES,
    });
  if (!node.tabular || (node.readable && call.mask?.hidesAll)) return decodeValue(call, input);
  const { cursor } = input;
  if (typeof cursor === "string") throw foreignCursor();
  const rules = observer.profiles.rulesFor(address.profile);
  const chain =
    asked ?? (node.readable ? await ruleAt(address, rules, observer, signal) : textRuleAt(rulePath(address), rules));
  if (node.readable && !(await hasRows(call, chain))) return decodeValue(call, input);
  const chosen = asked ? "asked" : chain ? "rule" : "content";
  try {
    return { chosen, ...(await decodeRows(call, await openRows(given, input, chain), { ...input, cursor })) };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const what = text("This file cannot be shown as a table.");
    if (!node.readable || input.cursor !== undefined) throw new Failure({ code: "invalid", what, why: error.why });
    // No table: returns the value itself, and why there are no rows.
    const value = await decodeValue(call, {});
    const gaps = value.coverage.gaps.map(({ why }) => gap(verbatim(why)));
    return { ...value, ...apiDecodeCoverage(coverageOf(0, gap(error.why), ...gaps), render) };
  }
}

async function decodeValue(
  { observer, address, signal, mask, frontEnd, render }: Call,
  { as, limit, cursor }: DecodeInput,
): Promise<DecodedPart> {
  const range = { offset: 0, length: MAX_VALUE_BYTES, decoded: true };
  const part = (await observer.readInnerValue(address, range, signal)) ?? (await observer.read(address, range, signal));
  const decoder = (await observer.decoder(address, signal)) ?? observer.createDecoder(address.profile);
  const next = frontEnd.isAgent && part.language && part.next && formatAddress({ ...address, part: part.next });
  const whole = {
    ...(await exportedValue(part, as, decoder, signal, mask, chooseExport(frontEnd), render)),
    ...apiOrigin(part.origin),
  };
  const offer = findSearchOffer(observer, address);
  const isTopic = offer?.finds === "records" && !offer.isRecord?.(address);
  const isList = isTopic || (part.hasEntries && Array.isArray(whole.value));
  const size = limit ?? (isList && frontEnd.isAgent ? AGENT_ENTRIES : undefined);
  const isPaged = (isList || part.hasEntries) && (size ?? cursor) !== undefined;
  if (isPaged && Number(cursor) > 0) throw foreignCursor();
  const after = typeof cursor === "string" ? cursor : undefined;
  const page = isPaged ? limitEntries(whole.value, isTopic, size ?? Number.POSITIVE_INFINITY, after) : undefined;
  const beyond = listGapsBeyond(part).map(render);
  const shown = page && {
    value: page.value,
    ...(beyond.length ? { totalAtLeast: page.total } : { total: page.total }),
  };
  if (page?.cursor === undefined)
    return {
      ...whole,
      ...shown,
      ...(next && { next }),
      ...(part.hasEntries && part.next !== undefined && { hint: render(ALL_ENTRIES) }),
    };
  // What lies beyond the value concerns only its last page.
  const gaps = whole.coverage.gaps.filter(({ why }) => !beyond.includes(why)).map(({ why }) => gap(verbatim(why)));
  const { why: _why, problem: _problem, ...rest } = whole;
  return {
    ...rest,
    ...shown,
    cursor: page.cursor,
    ...apiDecodeCoverage(coverageOf(whole.coverage.read, ...gaps), render),
  };
}

/** Whether a file is a table: by the requested format, by its name (also `.csv.gz`), or by its first bytes. */
async function hasRows({ observer, address, signal }: Call, chain: Chain | undefined): Promise<boolean> {
  if (chain?.format !== undefined) return isTableChain(chain);
  const name = `${fileName(address).toLowerCase()}.`;
  if (TABLE_FORMATS.some(({ endings }) => endings.some((ending) => name.includes(`.${ending}.`)))) return true;
  const head = decodeHead((await observer.read(address, { offset: 0, length: HEAD }, signal)).bytes);
  return binaryTable(head) !== undefined || isUnicodeText(head);
}

async function decodeRows(
  call: Call,
  table: Table,
  { cursor: first = 0, limit = PAGE_SIZE, columns: names }: RowInput,
): Promise<Omit<ApiDecoded, "chosen">> {
  const searched = names && (await findNamedColumns(table, names, call.signal));
  const wanted = names?.map((name) => findColumn(table, name, searched));
  const take = first > 0 && !call.mask && call.frontEnd.takeBatch;
  const reading = take
    ? streamRows(table, first, wanted, take, call.signal)
    : table.rows(first, limit, call.signal, wanted);
  const { rows, end, coverage } = await (first > 0 ? reading.catch(damaged) : reading);
  const columns = wanted ? wanted.flatMap((index) => table.columns[index] ?? []) : table.columns;
  const { schema, format } = table;
  const toPlain = chooseExport(call.frontEnd);
  const isWithheld = call.mask && hasWithheldPart(rows.map((row) => row.map((cell) => cell ?? null)));
  // Cells are returned as written, but their type follows the number format.
  const hint = explainAssumptions(
    table,
    {},
    columns.flatMap(({ name, numeric }) => (numeric ? { name, asNumber: "" } : [])),
  );
  return {
    format,
    ...(hint && { hint: call.render(hint) }),
    ...(schema ? { schema: { name: fileName(call.address), text: schema.text } } : {}),
    columns: columns.map(({ name, type }) => ({ name, type })),
    rows: rows.map((row) => columns.map((_, index) => (row[index] === undefined ? undefined : toPlain(row[index])))),
    ...(end || rows.length === 0 ? {} : { cursor: `${first + rows.length}` }),
    ...apiDecodeCoverage(
      isWithheld ? { ...coverage, gaps: [...coverage.gaps, gap(PARTLY_WITHHELD)] } : coverage,
      call.render,
    ),
  };
}

/** The table at the address, or of the files that its pattern matches. It is masked for an agent. */
async function openRows(call: Call, input: DecodeInput, chain: Chain | undefined): Promise<Table> {
  const { observer, address, signal, mask, paths } = call;
  if (!mask) return openOrContinue(call, input, chain);
  // The mask depends on the names that match.
  const query = { conditions: {}, source: { paths }, isTable: true };
  if (paths) return (await openQueriedTable(observer, address, query, signal, mask)).table;
  return maskTable(await openOrContinue(call, input, chain), maskAt(observer, mask, address));
}

async function openOrContinue(
  { observer, address, signal, pattern, paths }: Call,
  { as, cursor }: DecodeInput,
  chain: Chain | undefined,
): Promise<Table> {
  const key = JSON.stringify([formatAddress(address), pattern, as]);
  const last = lastTables.get(observer);
  if (cursor !== undefined && last?.key === key) return last.table;
  const file = await openClusterFile(address, observer, signal);
  const table = await openClusterTable(file, address, observer, signal, chain && tableFormats(chain), paths);
  lastTables.set(observer, { key, table });
  return table;
}

const MAX_LISTED_COLUMNS = 200;

/** @param searched The rows whose columns are known, if later ones may have more. */
function findColumn({ columns }: Table, name: string, searched: number | undefined): number {
  const index = columns.findIndex((column) => column.name === name);
  if (index >= 0) return index;
  const listed = columns.slice(0, MAX_LISTED_COLUMNS).map((column) => column.name);
  const known = [...listed, ...(columns.length > listed.length ? ["…"] : [])].join(", ");
  const what =
    searched === undefined
      ? text("There is no column “{0}”. Available columns: {1}", name, known)
      : text("The first {0} rows have no column “{1}”. Their columns: {2}", count(searched), name, known);
  throw new Failure({
    code: "invalid",
    what,
    fix: suggestNearest(
      name,
      columns.map((column) => column.name),
    ),
  });
}
