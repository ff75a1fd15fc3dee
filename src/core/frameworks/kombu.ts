// The envelope in which kombu, Celery's transport library, stores a message in Redis.

const BEGINNING = [...'{"body":'].map((character) => character.charCodeAt(0));

/** Whether bytes look like such a message, or like `[message, exchange, routing key]` in the hash `unacked`. Cheap. */
export function mayBeKombuMessage(bytes: Uint8Array): boolean {
  const start = bytes[0] === 0x5b ? 1 : 0;
  for (let at = 0; at < BEGINNING.length; at++) if (bytes[start + at] !== BEGINNING[at]) return false;
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes('"body_encoding"');
}
