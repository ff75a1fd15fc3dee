import type { Skimmer, SkimRequest } from "../../../decoders/schemas/skim/skimmer";
import { readSchemaId } from "../../../decoders/schemas/wire-format";
import type { LogRecord } from "../client/records/record-cursor";
import { recordValueSource } from "../records/record-decoder";
import type { RecordReader } from "./item";

/** Other binary data can look like another ID in each record. */
const MAX_SCHEMAS = 200;

/** The skimmers for the keys or the values of a topic, by the IDs of their schemas. */
export class Skimmers {
  /** true: `find` has met an ID that is not loaded */
  lacksSchema = false;
  /** undefined: only the decoder reads such values */
  private readonly known = new Map<number, Skimmer | undefined>();

  constructor(
    private readonly reader: RecordReader,
    private readonly topic: string,
    private readonly role: "key" | "value",
    private readonly request: SkimRequest,
  ) {}

  find(bytes: Uint8Array, start: number, end: number): Skimmer | undefined {
    const id = readSchemaId(bytes, start, end);
    if (id === undefined) return undefined;
    const skimmer = this.known.get(id);
    if (!skimmer && !this.known.has(id) && this.known.size < MAX_SCHEMAS) this.lacksSchema = true;
    return skimmer;
  }

  /** Call it after the record was decoded, so that the registry's response is cached. */
  async load(record: LogRecord): Promise<void> {
    const { role } = this;
    const bytes = this.lacksSchema ? record[role] : null;
    const id = bytes ? readSchemaId(bytes, 0, bytes.length) : undefined;
    if (id === undefined || this.known.has(id)) return;
    this.lacksSchema = false;
    const { registry, signal } = this.reader;
    const { loadSkimmer } = await import("../../../decoders/schemas/skim/skimmer");
    const source = recordValueSource(this.topic, record, role);
    this.known.set(id, registry && (await loadSkimmer(registry, id, source, this.request, signal)));
  }
}
