// The conditions and keys of drafts and records files. Their code is in `src/vscode/drafts/`.
import { RECORDS_FILE_ENDING } from "../../src/core/input/records-file-name";
import { systems } from "../../src/systems/index";
import { bindSendKey, type Entry } from "./entry";

// The query of a draft is the ID of its edit.
const labelled = systems.flatMap(({ edits = [] }) => edits.flatMap(({ id, labelDraft }) => (labelDraft ? id : [])));
const IS_NO_RECORD = `resource =~ /\\?(${labelled.join("|")})$/`;

export const IN_DRAFT = "resourceScheme == cluster-draft";
export const IN_RECORD_DRAFT = `${IN_DRAFT} && !(${IS_NO_RECORD})`;
export const IN_OTHER_DRAFT = `${IN_DRAFT} && ${IS_NO_RECORD}`;
export const IN_RECORDS_FILE = `resourceFilename =~ /${RECORDS_FILE_ENDING.replaceAll(".", "\\.")}$/`;

export const DRAFT_KEYS: Entry[] = [
  bindSendKey("produceDraft", IN_RECORD_DRAFT),
  bindSendKey("sendDraft", IN_OTHER_DRAFT),
  bindSendKey("produceEntry", IN_RECORDS_FILE),
];
