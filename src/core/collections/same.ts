/** Equality of plain data. */
export function same(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return false;
  if (Array.isArray(one) || Array.isArray(other)) {
    if (!Array.isArray(one) || !Array.isArray(other) || one.length !== other.length) return false;
    return one.every((item, index) => same(item, other[index]));
  }
  const names = Object.keys(one);
  const mine: Readonly<Record<string, unknown>> = { ...one };
  const theirs: Readonly<Record<string, unknown>> = { ...other };
  return (
    names.length === Object.keys(other).length && names.every((name) => name in other && same(mine[name], theirs[name]))
  );
}
