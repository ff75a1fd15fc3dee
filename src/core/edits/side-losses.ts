// A plain yes accepts what an edit does to its targets. A loss elsewhere needs a choice of its own.
import type { EditPlan } from "../contract/edit";
import type { SideLoss, SideLossChoice, SideLossKind } from "../contract/side-loss";
import { Failure } from "../failure";
import { advise, joinSentences, type Text, text } from "../text";

const CHOICES: Readonly<Record<SideLossKind, SideLossChoice>> = {
  evictions: {
    label: (button) => text("{0} and Evict Other Keys", button),
    fix: advise(text("Free some memory, raise the server's limit, or choose to evict other keys."), {
      outside: "Free some memory, raise the server's limit, or add --allow-evictions.",
    }),
  },
  expiry: {
    label: (button) => text("{0} and Let Them Expire", button),
    fix: advise(text("Give old records new timestamps, raise the retention, or choose to let them expire."), {
      outside: "Add --new-timestamps for old records, raise the retention, or add --allow-expiry to let them expire.",
    }),
  },
  openFiles: {
    label: (button) => text("{0} and Break the Writers", button),
    fix: text("Stop the programs that write there, and start again."),
  },
};

export const listKinds = (losses: readonly SideLoss[] = []): readonly SideLossKind[] => [
  ...new Set(losses.map(({ kind }) => kind)),
];

const findChoice = (kind: SideLossKind, losses: readonly SideLoss[] = []): SideLossChoice =>
  losses.find((loss) => loss.kind === kind)?.choice ?? CHOICES[kind];

/** The label of the button that accepts these losses, such as “Import and Evict Other Keys”. */
export const nameOutcome = (button: Text, losses: readonly SideLoss[] | undefined): Text =>
  listKinds(losses).reduce((label, kind) => findChoice(kind, losses).label(label), button);

export const adviseOn = (kind: SideLossKind, losses?: readonly SideLoss[]): Text => findChoice(kind, losses).fix;

/** Gives a plan the user's choice. Call it only after the user has chosen these kinds by name. */
export const acceptSideLosses = (plan: EditPlan, kinds: readonly SideLossKind[]): EditPlan => ({
  ...plan,
  apply: (progress, signal, copy) => plan.apply(progress, signal, copy, kinds),
});

/** Throws if the user has not accepted one of the losses. */
export function requireAccepted(losses: readonly SideLoss[] = [], accepted: readonly SideLossKind[] = []): void {
  const refused = losses.filter(({ kind }) => !accepted.includes(kind));
  if (refused.length === 0) return;
  throw new Failure({
    code: "forbidden",
    what: text("Nothing was changed, because other data would be lost."),
    why: refused.map(({ what }) => what).reduce(joinSentences),
    fix: listKinds(refused)
      .map((kind) => adviseOn(kind, refused))
      .reduce(joinSentences),
  });
}
