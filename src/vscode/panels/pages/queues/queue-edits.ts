import { text } from "../../../../core/text";

/** The edits that a system with queues has, as buttons. */
export const QUEUE_EDITS = {
  publish: { id: "publishInEditor", label: text("Publish…"), icon: "add" },
  peek: { id: "peek", label: text("Peek Messages…"), icon: "eye" },
  sendBack: { id: "sendBack", label: text("Send Back…"), icon: "discard" },
  move: { id: "move", label: text("Move Messages…"), icon: "arrow-right" },
  purge: { id: "purge", label: text("Purge…"), icon: "circle-slash" },
  delete: { id: "deleteQueue", label: text("Delete…"), icon: "trash" },
} as const;

/** Those that Consumer Lag offers for a dead-letter queue. */
export const DEAD_LETTER_EDITS = [QUEUE_EDITS.peek, QUEUE_EDITS.sendBack, QUEUE_EDITS.move];
