import type { EditSource } from "../../../core/contract/edit";
import { type EditSourceOptions, editSource } from "../../kit/edits";
import { connectorEdits } from "../connect/edits";
import { partitionAddition } from "./add-partitions";
import { producingFromDocument, recordEditor } from "./compose/produce-document";
import { configChange } from "./config/change-config";
import { type KafkaEditContext, type KafkaEditKind, type KafkaEditOptions, withEditContext } from "./context";
import { topicCreation } from "./create-topic";
import { groupDeletion } from "./delete-group";
import { topicDeletion } from "./delete-topic";
import { EDITS_OF_KAFKA } from "./list";
import { partitionReset, recordSkip } from "./offsets/partition-offset";
import { offsetReset } from "./offsets/reset-offsets";
import { producing } from "./produce/produce";
import { recordDeletion } from "./records/delete-records";
import { draftUndo } from "./undo/draft-undo";

export const KINDS: Readonly<Record<string, KafkaEditKind>> = {
  createTopic: topicCreation,
  produce: producing,
  produceInEditor: producingFromDocument,
  editAndResend: producingFromDocument,
  resetOffsets: offsetReset,
  resetOffset: partitionReset,
  skipRecord: recordSkip,
  changeConfig: configChange,
  addPartitions: partitionAddition,
  deleteRecords: recordDeletion,
  deleteGroup: groupDeletion,
  deleteTopic: topicDeletion,
};

/** Imports and restores build on the code of this folder, so the session passes them in. */
type Transfers = Pick<EditSourceOptions<KafkaEditContext>, "import" | "restore">;

export const kafkaEdits = (options: KafkaEditOptions, transfers: Transfers): EditSource =>
  editSource<KafkaEditContext>({
    system: "Kafka",
    access: options.connection.profile.access,
    decoder: options.decoder,
    edits: EDITS_OF_KAFKA,
    kinds: { ...KINDS, ...connectorEdits(options) },
    withContext: ({ step }, signal, run) => withEditContext(options, signal, run, step),
    identify: (context) => context.identify(),
    undo: draftUndo,
    savedEdits: () => import("./undo/saved-state"),
    forget: () => options.caches.clear(),
    ...transfers,
    editor: recordEditor(options),
  });
