// What MongoDB deletes by itself after a write.
import type { SideLoss, SideLossChoice } from "../../../core/contract/side-loss";
import { advise, type Text, text } from "../../../core/text";

const EVICTING: SideLossChoice = {
  label: (button) => text("{0} and Evict the Oldest Documents", button),
  fix: advise(text("Enlarge the capped collection, write to another one, or choose to evict its oldest documents."), {
    outside: "Enlarge the capped collection, write to another one, or add --allow-evictions.",
  }),
};

const EXPIRING: SideLossChoice = {
  label: (button) => text("{0} and Let Them Expire", button),
  fix: advise(text("Use later dates, write to a collection without this TTL, or choose to let the documents expire."), {
    outside: "Use later dates, write to an existing collection without this TTL, or add --allow-expiry.",
  }),
};

export const EVICTION: SideLoss = {
  kind: "evictions",
  what: text("The oldest documents are deleted to make room."),
  choice: EVICTING,
};

export const toExpiry = (what: Text): SideLoss => ({ kind: "expiry", what, choice: EXPIRING });
