import { Failure } from "../../../core/failure";
import { advise, joinSentences, type Text, text } from "../../../core/text";

/** A scan of all keys has no replica to run on. */
export class NoReplica extends Failure {
  constructor(primary: string, reasons: readonly Text[]) {
    super({
      code: "unavailable",
      what: text("No replica of {0} is available, and keys are not scanned on the primary.", primary),
      why: reasons.length ? reasons.reduce(joinSentences) : undefined,
      fix: advise(text("Try again later, open keys by name with “Go to Key…”, or set “readFrom” to “primary”."), {
        outside: "Try again later, open a key by its full address, or set “readFrom” to “primary”.",
      }),
    });
  }
}

/** The process that issued a cursor is gone. Any other would accept the cursor, and silently skip or repeat keys. */
export class ScanInterrupted extends Failure {
  constructor() {
    super({
      code: "unavailable",
      what: text("The node that was being scanned is no longer available, and no other node can continue its scan."),
      fix: text("Start again from the beginning."),
    });
  }
}

export const slotMoved = (): Failure =>
  new Failure({
    code: "unavailable",
    what: text("The slot of the key is moving to another node."),
    fix: text("Try again later."),
  });
