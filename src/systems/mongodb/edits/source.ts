import type { ValueDecoder } from "../../../core/contract/decoding";
import type { EditSource } from "../../../core/contract/edit";
import type { Access } from "../../../core/contract/system";
import { UNDECODED } from "../../kit/decoded-value";
import { type EditSourceOptions, editSource } from "../../kit/edits";
import { allowEdits, allowLooking } from "../allowed";
import { Client, type ClientOptions } from "../client/client";
import { Queries } from "../client/queries";
import type { MongodbEditContext, MongodbEditKind } from "./changes";
import { createDeletion } from "./delete";
import { documentEditor } from "./draft";
import { identifyDeployment } from "./identity";
import { insertion } from "./insert";
import { EDITS_OF_MONGODB } from "./list";
import { savePlan } from "./save";
import { parseWriteConcern } from "./write-concern";

export const KINDS: Readonly<Record<string, MongodbEditKind>> = {
  insertDocument: insertion,
  cloneDocument: insertion,
  deleteDocument: createDeletion(),
};

/** Planning uses the session's own connections. Applying opens another one, to the primary, which alone may send changes. */
export function mongodbEdits(
  looking: Queries,
  primary: Queries,
  access: Access,
  options: Omit<ClientOptions, "permit" | "writes">,
  decoder: ValueDecoder = UNDECODED,
): EditSource {
  // An import or a restore plans for long, and must not decide by a secondary that is behind.
  const atPrimary = (context: MongodbEditContext) => ({ ...context, queries: primary.withDeadlines() });
  const declared: EditSourceOptions<MongodbEditContext> = {
    system: "MongoDB",
    access,
    decoder,
    edits: EDITS_OF_MONGODB,
    kinds: KINDS,
    async withContext({ step }, signal, run) {
      const context = { signal, decoder, writeConcern: parseWriteConcern(options.location) };
      if (step === "plan") return run({ ...context, queries: looking });
      const permit = access === "edit" ? allowEdits : allowLooking;
      const client = new Client({ ...options, permit, writes: true });
      try {
        return await run({ ...context, queries: new Queries(client, options.timeout).withDeadlines() });
      } finally {
        client.close();
      }
    },
    identify: ({ queries, signal }) => identifyDeployment(queries.withDeadlines(), signal),
    editor: documentEditor,
    save: savePlan,
    import: async (context, ...input) =>
      (await import("../transfer/import-documents")).draftImport(atPrimary(context), ...input),
    async restore() {
      const { identifyServer, draftRestore } = await import("../transfer/restore-documents");
      return {
        identifyServer: (context) => identifyServer(context.queries === looking ? atPrimary(context) : context),
        draftRestore: (context, input) => draftRestore(atPrimary(context), input),
      };
    },
  };
  return {
    ...editSource(declared),
    ifMatching: (test) => editSource({ ...declared, kinds: { deleteDocument: createDeletion(test) } }),
  };
}
