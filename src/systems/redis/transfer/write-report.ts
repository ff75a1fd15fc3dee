import { getOrCreate } from "../../../core/collections/group-by";
import type { EditOutcome } from "../../../core/contract/edit";
import { Failure, formatReason } from "../../../core/failure";
import { plural, type Text, text } from "../../../core/text";
import { listFirstNames } from "../../../core/wording/abbreviate-names";
import { isKeyDenied } from "../client/refusals";
import { serverMessage } from "../client/replies";
import { TEMPORARY_MARK } from "../permits/imports";
import { showName } from "../values/byte-text";

/** The number of failed keys after which no more are tried. */
const MAX_FAILED = 10_000;

const MAX_NAMED_KEYS = 20;

interface FailedKeys {
  readonly first: string;
  readonly failure: Failure;
  readonly isUnconfirmed: boolean;
  keys: number;
}

/** Counts keys by what the server has confirmed. */
export class WriteReport {
  added = 0;
  replaced = 0;
  deleted = 0;
  /** Keys of which only the TTL was set. */
  rewound = 0;
  /** Keys that were deleted to make room for their new values. They are counted again when those are written. */
  cleared = 0;
  skipped = 0;
  expired = 0;
  hasLeftovers = false;
  /** true: a key was replaced in the way that leaves its old entry in a search index */
  mayHaveSpoiltIndex = false;
  /** The failure, already counted, after which nothing more is written. */
  stoppedBy: Failure | undefined;
  private failed = 0;
  /** The keys that another client has changed since the plan, and the first of their names. */
  private differing = 0;
  private readonly differingNames: string[] = [];
  private readonly failures = new Map<string, FailedKeys>();

  get settled(): number {
    return (
      this.added +
      this.replaced +
      this.deleted +
      this.rewound +
      this.skipped +
      this.expired +
      this.failed +
      this.differing
    );
  }

  /** Whether any key has been changed, or may have been. */
  get hasChanged(): boolean {
    const confirmed = this.added + this.replaced + this.deleted + this.rewound + this.cleared;
    return confirmed > 0 || [...this.failures.values()].some(({ isUnconfirmed }) => isUnconfirmed);
  }

  get isHopeless(): boolean {
    return this.failed >= MAX_FAILED;
  }

  leave(key: string): void {
    if (this.differing++ < MAX_NAMED_KEYS) this.differingNames.push(showName(key));
  }

  fail(key: string, failure: Failure, isUnconfirmed: boolean): void {
    this.failed++;
    // Messages may differ only in a key's name or a slot.
    const reason = isKeyDenied(failure) ? failure.code : failure.message.replace(/\d+/g, "");
    getOrCreate(this.failures, `${isUnconfirmed} ${reason}`, () => ({ first: key, failure, isUnconfirmed, keys: 0 }))
      .keys++;
  }

  /** @param advice how to go on, if some of the `total` keys are not written */
  describe(total: number, advice: Text | undefined): Omit<EditOutcome, "changed"> {
    const { added, replaced, deleted, rewound, cleared, skipped, expired, failed } = this;
    const rest = total - this.settled;
    const done = [
      !this.hasChanged && failed === 0 && text("No key was changed."),
      added > 0 && plural(added, "1 key was added.", "{0} keys were added."),
      replaced > 0 && plural(replaced, "1 key was replaced.", "{0} keys were replaced."),
      deleted > 0 && plural(deleted, "1 key was deleted.", "{0} keys were deleted."),
      rewound > 0 && plural(rewound, "The TTL of 1 key was wound back.", "The TTLs of {0} keys were wound back."),
    ];
    const warnings = [
      skipped > 0 && plural(skipped, "1 existing key was skipped.", "{0} existing keys were skipped."),
      expired > 0 &&
        plural(expired, "1 key expired before it was written.", "{0} keys expired before they were written."),
    ];
    const left = [
      this.differing > 0 &&
        plural(
          this.differing,
          "1 key was left alone, since another client has written there after the plan: {1}.",
          "{0} keys were left alone, since another client has written there after the plan: {1}.",
          listFirstNames(this.differingNames, this.differing),
        ),
      rest > 0 && plural(rest, "1 key was not reached.", "{0} keys were not reached."),
      (rest > 0 || [...this.failures.values()].some(({ failure }) => !isForeignDump(failure))) && (advice ?? false),
      cleared > replaced &&
        plural(
          cleared - replaced,
          "1 key is missing: it was deleted to make room for its saved value.",
          "{0} keys are missing: they were deleted to make room for their saved values.",
        ),
      this.mayHaveSpoiltIndex &&
        text(
          "Search indexes may still list the old values, since your user may not run WATCH and MULTI. Create them again.",
        ),
      this.hasLeftovers &&
        text("Temporary keys that match {0} may remain. Delete any that outlast an hour.", `*${TEMPORARY_MARK}*`),
    ];
    return {
      done: done.filter((line) => line !== false),
      warnings: warnings.filter((line) => line !== false),
      failed: [...this.failures.values()].map(toFailure),
      left: left.filter((line) => line !== false),
    };
  }
}

function toFailure({ first, failure, isUnconfirmed, keys }: FailedKeys): Failure {
  const name = showName(first);
  return new Failure({
    code: failure.code,
    what: isUnconfirmed
      ? plural(keys, "The key {1} may have been changed.", "{0} keys may have been changed, such as {1}.", name)
      : plural(keys, "The key {1} was not changed.", "{0} keys were not changed, such as {1}.", name),
    why: formatReason(failure),
    fix: findFix(failure, name),
    unconfirmed: isUnconfirmed,
  });
}

const isForeignDump = (failure: Failure): boolean => /DUMP payload|Bad data format/i.test(serverMessage(failure));

function findFix(failure: Failure, name: string): Text | undefined {
  if (isForeignDump(failure))
    return text(
      "This type needs the same kind of server as its source, at least as new and with its modules. Use one, or leave out the key.",
    );
  if (!isKeyDenied(failure)) return failure.fix;
  return text(
    "Your user needs write access to the key, and to temporary names such as {0}.",
    `${name}${TEMPORARY_MARK}*`,
  );
}
