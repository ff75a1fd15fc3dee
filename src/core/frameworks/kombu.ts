// The envelope in which kombu, Celery's transport library, stores a message in Redis.

const [BRACKET, BRACE, SPACE] = [0x5b, 0x7b, 0x20];

const packFour = (bytes: Uint8Array, at: number): number =>
  ((bytes[at] ?? 0) << 24) | ((bytes[at + 1] ?? 0) << 16) | ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);

/** The first four letters of its members. Clients in other languages may write them in another order. */
const MEMBERS = ["body", "content-type", "headers", "properties"].map((name) => packFour(Buffer.from(name), 0));

function skipSpace(bytes: Uint8Array, from: number): number {
  let at = from;
  while (at < bytes.length && (bytes[at] as number) <= SPACE) at++;
  return at;
}

/** Whether bytes look like such a message, or like `[message, exchange, routing key]` in the hash `unacked`. Cheap. */
export function mayBeKombuMessage(bytes: Uint8Array): boolean {
  const start = bytes[0] === BRACKET ? 1 : 0;
  if (bytes[start] !== BRACE || !MEMBERS.includes(packFour(bytes, skipSpace(bytes, start + 1) + 1))) return false;
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes('"body_encoding"');
}
