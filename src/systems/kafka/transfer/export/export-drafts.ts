import { getOrCreate } from "../../../../core/collections/group-by";
import type { SchemaRegistry } from "../../../../core/contract/decoding";
import type { ExportPage } from "../../../../core/contract/transfer";
import { TimeSlice } from "../../../../core/deadline";
import { invalid } from "../../../kit/edits";
import type { RunCall } from "../../call-context";
import { needTopic } from "../../client/metadata";
import { MAX_DOCUMENT_LENGTH } from "../../edits/compose/draft-fields";
import type { DocumentSource } from "../../edits/compose/source";
import { writeEditableDraft, writeExactDraft } from "../../edits/records-file/exact-draft";
import { TOO_LARGE } from "../../edits/records-file/parse-file";
import { parseExportLine } from "../lines";

/** Turns an export into drafts, so that saving records has its order, its gaps and its rules for transactions. */
export async function* convertToDrafts(
  pages: AsyncIterable<ExportPage>,
  run: RunCall,
  registry: SchemaRegistry | undefined,
  signal: AbortSignal,
): AsyncGenerator<ExportPage> {
  const sources = new Map<string, Promise<DocumentSource>>();
  const openTopic = (name: string) =>
    getOrCreate(sources, name, () =>
      run(signal, async ({ cluster, decoder }) => ({
        topic: await needTopic(cluster, name),
        sample: undefined,
        decoder,
        registry,
        signal,
      })),
    );
  const slice = new TimeSlice();
  let length = 0;
  for await (const page of pages) {
    const drafts: string[] = [];
    const editableDrafts: string[] = [];
    for (const line of page.lines.flatMap((lines) => `${lines}`.split("\n"))) {
      if (slice.isOver) await slice.next(signal);
      const record = parseExportLine({ name: "" }, { number: 0, bytes: Buffer.from(line) });
      if (!("line" in record) || record.topic === undefined) continue;
      const source = await openTopic(record.topic);
      const draft = await writeExactDraft(source, record);
      length += draft.length;
      if (length > MAX_DOCUMENT_LENGTH) throw invalid(TOO_LARGE);
      drafts.push(draft);
      editableDrafts.push(await writeEditableDraft(source, record, draft));
    }
    yield { ...page, lines: drafts, editableDrafts };
  }
}
