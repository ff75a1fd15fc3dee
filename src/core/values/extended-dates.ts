// Extended JSON writes a date before 1970 or after 9999 in milliseconds: `{"$date":{"$numberLong":"-41299200000"}}`.

const LONG_DATE = /\{\s*"\$date": ?\{\s*"\$numberLong": ?"(-?\d+)"\s*\}\s*\}/g;

/** Milliseconds since 1970 in ISO 8601. Undefined beyond the years that JavaScript knows. */
export const formatLongDate = (digits: string): string | undefined => new Date(Number(digits)).toJSON() ?? undefined;

/**
 * Writes such dates in a JSON text like all others, for people to read and to search.
 * @param write gives what replaces one date
 */
export const withIsoDates = (json: string, write = (iso: string) => `{"$date":"${iso}"}`): string =>
  json.includes('"$numberLong"')
    ? json.replace(LONG_DATE, (stored, digits: string) => {
        const iso = formatLongDate(digits);
        return iso ? write(iso) : stored;
      })
    : json;
