// The keys of rate limiters. Their names contain a route or an action, such as `lock_card`, so they can look like locks.

const COUNT = /^\d{1,9}$/;

const COUNTERS: readonly { readonly name: RegExp; readonly value: RegExp }[] = [
  // limits, as in Flask-Limiter: any prefix, and the limit at the end. A sliding window adds braces and `/-1`.
  { name: /\/\d+\/\d+\/(?:second|minute|hour|day|month|year)(?:\}(?:\/-1)?)?$/, value: COUNT },
  // rate-limiter-flexible
  { name: /^rlflx:/, value: COUNT },
  // rate-limit-redis, the store of express-rate-limit
  { name: /^rl:/, value: COUNT },
  // Django REST framework: `throttle_<scope>_<client>` with a pickled list of times
  { name: /:\d+:throttle_[^_]+_./, value: /^\x80.(?:\x95.{8})?\]/s },
];

/**
 * Whether a string is the counter of a rate limiter. Name and value have one character for each byte.
 * @param value undefined if it was not read
 */
export const isRateCounter = (name: string, ttl: number | null, value?: string): boolean =>
  ttl !== null && COUNTERS.some((one) => one.name.test(name) && (value === undefined || one.value.test(value)));
