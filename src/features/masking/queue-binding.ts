import type { Mask } from "./mask";

const SEPARATOR = "\x06\x16";

/** Whether a text is a binding of Celery without a masked name: routing key, pattern and queue. It only looks binary. */
export function isQueueBinding(text: string | undefined, mask: Mask): boolean {
  const names = text?.split(SEPARATOR, 4) ?? [];
  const isHarmless = (name: string) => /^[\w.@*#^$?\\-]{0,100}$/.test(name) && !mask.withoutPaths().hides(name);
  return names.length === 3 && names.every(isHarmless);
}
