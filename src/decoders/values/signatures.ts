/** The first bytes of formats whose decoders are loaded only when a value needs them. */

/** The version of igbinary's format. */
export const looksLikeIgbinary = (bytes: Uint8Array): boolean =>
  bytes[0] === 0 && bytes[1] === 0 && bytes[2] === 0 && bytes[3] === 2;

/** The version of Ruby's Marshal: 4.8. */
export const looksLikeMarshal = (bytes: Uint8Array): boolean => bytes[0] === 4 && bytes[1] === 8;

/** Whether MessagePack begins with the extension 99, or with a list that begins with the extension 98. */
export function looksLikeLz4MessagePack(bytes: Uint8Array): boolean {
  const [first = 0] = bytes;
  const start = first > 0x91 && first < 0xa0 ? 1 : first === 0xdc ? 3 : 0;
  const type = bytes[start] ?? 0;
  const sizeBytes = type >= 0xd4 && type <= 0xd8 ? 0 : type >= 0xc7 && type <= 0xc9 ? 2 ** (type - 0xc7) : undefined;
  return sizeBytes !== undefined && bytes[start + 1 + sizeBytes] === (start ? 98 : 99);
}

const readHead = (bytes: Uint8Array, start: number, end: number, maxLength: number): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset + start, Math.min(end - start, maxLength)).toString("latin1");

const [COLON, BAR, QUOTE] = [0x3a, 0x7c, 0x22];

/** The characters of a name in a PHP session. They include the letters of all types. */
export const PHP_FIRST_CHARACTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-";
const IS_IN_PHP_NAME = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(PHP_FIRST_CHARACTERS.includes(String.fromCharCode(byte))),
);
const MAX_PHP_NAME_BYTES = 100;

/** Whether a range begins like an array, an object, a string or a null from PHP's `serialize`, or like a session. */
export const looksLikePhp = (bytes: Uint8Array, start = 0, end = bytes.length): boolean =>
  bytes[start + 1] === COLON
    ? /^(?:a:\d+:\{|[sOCE]:\d+:")/.test(readHead(bytes, start, end, 16))
    : (end - start === 2 && readHead(bytes, start, end, 2) === "N;") || isPhpSession(bytes, start, end);

/** Whether a range begins with a name, a bar and a serialized value. */
export function isPhpSession(bytes: Uint8Array, start = 0, end = bytes.length): boolean {
  const last = Math.min(end - 1, start + MAX_PHP_NAME_BYTES);
  let at = start;
  while (at < last && IS_IN_PHP_NAME[bytes[at] as number]) at++;
  return at > start && bytes[at] === BAR && /^(?:N;|[bid]:[^;]+;|[asOCE]:\d+:)/.test(readHead(bytes, at + 1, end, 150));
}

/** Whether an object begins like JSON of Kafka Connect: `{"schema":…,"payload":…}`. */
export const beginsLikeConnectJson = (bytes: Uint8Array, start: number, end: number): boolean =>
  // The first two letters of the first name rule out most objects.
  (bytes[start + 1] !== QUOTE || CONNECT_PREFIXES.includes(((bytes[start + 2] ?? 0) << 8) | (bytes[start + 3] ?? 0))) &&
  /^\{\s*"(schema|payload)"\s*:/.test(readHead(bytes, start, end, 64));

const CONNECT_PREFIXES = ["sc", "pa"].map((prefix) => Buffer.from(prefix).readUInt16BE());
