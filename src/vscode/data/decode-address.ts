import type { Uri } from "vscode";
import type { ApiDecoded, DecodeOptions } from "../../api";
import { coverageOf, gap } from "../../core/coverage";
import { Failure, nothingAt } from "../../core/failure";
import { plainValue } from "../../core/plain-value";
import { text, verbatim } from "../../core/text";
import { DecodeError } from "../../decoders/budget";
import { binaryTable, HEAD, headOf, isUnicodeText, TABLE_FORMATS } from "../../decoders/file-kind";
import { type Chain, parseChain } from "../../decoders/rule";
import type { Table } from "../../decoders/table";
import { apiDecodeCoverage } from "../api-coverage";
import { apiOrigin } from "../api-origin";
import { openClusterFile } from "../decoding/cluster-files";
import { MAX_VALUE_BYTES } from "../decoding/decode-value";
import { exportedValue } from "../decoding/exported-value";
import { addressOfUri } from "../documents/uris";
import type { Services } from "../services";
import { damaged } from "./read-page";
import { nameOf, openClusterTable } from "./sources";
import { isTableChain, ruleAt, rulePath, tableFormats, textRuleAt } from "./table-rule";

const ROWS = 500;

/** Implements `decode` of the exports: returns plain JavaScript values. */
export class AddressDecoder {
  /** The table of the last page, since the next page usually continues it. */
  private last: { readonly key: string; readonly table: Table } | undefined;

  constructor(private readonly services: Pick<Services, "pool" | "host" | "profiles">) {}

  async decode(uri: Uri, options: DecodeOptions, signal: AbortSignal): Promise<ApiDecoded> {
    const address = addressOfUri(uri);
    const asked = chainOf(options.as);
    const node = await this.services.pool.run(address, signal, (session, inner) => session.find(address, inner));
    if (!node) throw nothingAt(address);
    if (!node.tabular) return this.value(uri, options.as, signal);
    const { pool, profiles } = this.services;
    const rules = profiles.rulesOf(address.profile);
    const chain =
      asked ?? (node.readable ? await ruleAt(address, rules, pool, signal) : textRuleAt(rulePath(address), rules));
    if (node.readable && !(await this.hasRows(uri, chain, signal))) return this.value(uri, options.as, signal);
    const chosen = asked ? "asked" : chain ? "rule" : "content";
    try {
      return { chosen, ...(await this.rows(uri, options, chain, signal)) };
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      const what = text("This file cannot be shown as a table.");
      if (!node.readable || options.cursor !== undefined) throw new Failure({ code: "invalid", what, why: error.why });
      // No table: returns the value itself, and why there are no rows.
      const value = await this.value(uri, undefined, signal);
      const gaps = value.coverage.gaps.map(({ why }) => gap(verbatim(why)));
      return { ...value, ...apiDecodeCoverage(coverageOf(0, gap(error.why), ...gaps)) };
    }
  }

  private async value(uri: Uri, as: string | undefined, signal: AbortSignal): Promise<ApiDecoded> {
    const { pool, host } = this.services;
    const address = addressOfUri(uri);
    const range = { offset: 0, length: MAX_VALUE_BYTES, decoded: true };
    const { preview, decoder } = await pool.run(address, signal, async (session, inner) => ({
      preview: (await session.readValue?.(address, range, inner)) ?? (await session.read(address, range, inner)),
      decoder: session.decoder ?? host.decoder?.(address.profile),
    }));
    if (!decoder) throw new Error("Nothing decodes values here.");
    return { ...(await exportedValue(preview, as, decoder, signal)), ...apiOrigin(preview.origin) };
  }

  /** Whether a file is a table: by the requested format, by its name (also `.csv.gz`), or by its first bytes. */
  private async hasRows(uri: Uri, chain: Chain | undefined, signal: AbortSignal): Promise<boolean> {
    if (chain?.format !== undefined) return isTableChain(chain);
    const name = `${nameOf(uri).toLowerCase()}.`;
    if (TABLE_FORMATS.some(({ endings }) => endings.some((ending) => name.includes(`.${ending}.`)))) return true;
    const address = addressOfUri(uri);
    const range = { offset: 0, length: HEAD };
    const { bytes } = await this.services.pool.run(address, signal, (session, inner) =>
      session.read(address, range, inner),
    );
    const head = headOf(bytes);
    return binaryTable(head) !== undefined || isUnicodeText(head);
  }

  private async rows(uri: Uri, options: DecodeOptions, chain: Chain | undefined, signal: AbortSignal) {
    const { cursor = "0", limit = ROWS, columns: names } = options;
    const first = Number(cursor);
    const table = await this.table(uri, options, chain, signal);
    const wanted = names?.map((name) => columnOf(table, name));
    const reading = table.rows(first, limit, signal, wanted);
    const { rows, end, coverage } = await (first > 0 ? reading.catch(damaged) : reading);
    const columns = wanted ? wanted.flatMap((index) => table.columns[index] ?? []) : table.columns;
    const { schema, format } = table;
    return {
      format,
      ...(schema ? { schema: { name: nameOf(uri), text: schema.text } } : {}),
      columns: columns.map(({ name, type }) => ({ name, type })),
      rows: rows.map((row) =>
        columns.map((_, index) => (row[index] === undefined ? undefined : plainValue(row[index]))),
      ),
      ...(end || rows.length === 0 ? {} : { cursor: `${first + rows.length}` }),
      ...apiDecodeCoverage(coverage),
    };
  }

  private async table(uri: Uri, { as, cursor }: DecodeOptions, chain: Chain | undefined, signal: AbortSignal) {
    const key = JSON.stringify([uri.toString(), as]);
    if (cursor !== undefined && this.last?.key === key) return this.last.table;
    const { pool } = this.services;
    const address = addressOfUri(uri);
    const file = await openClusterFile(address, pool, signal);
    const table = await openClusterTable(file, address, pool, signal, chain && tableFormats(chain));
    this.last = { key, table };
    return table;
  }
}

function chainOf(input: string | undefined): Chain | undefined {
  try {
    return input === undefined ? undefined : parseChain(input);
  } catch (error) {
    throw error instanceof DecodeError ? new Failure({ code: "invalid", what: error.why }) : error;
  }
}

function columnOf({ columns }: Table, name: string): number {
  const index = columns.findIndex((column) => column.name === name);
  if (index >= 0) return index;
  const known = columns.map((column) => column.name).join(", ");
  throw new Failure({ code: "invalid", what: text("There is no column “{0}”. Available columns: {1}", name, known) });
}
