// Random stacks of encodings around a record, written by Node and other libraries.
import * as zlib from "node:zlib";
import { compress as lz4 } from "lz4js";
import { BSON } from "mongodb";
import { compress as snappy } from "snappyjs";
import type { Form } from "../../../src/core/names/stored-forms";
import type { Compression } from "../../../src/decoders/format-names";
import { choose, createRandom } from "../../tables/random-parquet";

type Pack = (bytes: Buffer) => Uint8Array;
type Write = (bytes: Buffer) => string;
type Escape = (text: string) => string;

/** A new codec or stored form does not compile until it is listed here. */
const CODECS: Readonly<Record<Compression, Pack | undefined>> = {
  gzip: zlib.gzipSync,
  zlib: zlib.deflateSync,
  deflate: zlib.deflateRawSync,
  brotli: (bytes) => zlib.brotliCompressSync(bytes, { params: { [zlib.constants.BROTLI_PARAM_QUALITY]: 4 } }),
  zstd: zlib.zstdCompressSync,
  lz4,
  snappy,
  // Node cannot write it; Celery's is in the vectors.
  bzip2: undefined,
};

interface Writers {
  readonly pack?: Readonly<Record<string, Pack>>;
  readonly write?: Readonly<Record<string, Write>>;
  readonly escape?: Readonly<Record<string, Escape>>;
}

const toHex = (character: string): string => Buffer.from(character, "latin1").toString("hex");
const toJson: Escape = (text) => JSON.stringify({ payload: text });

const FORMS: Readonly<Record<Exclude<Form, `uuid-${string}` | `int${number}`> | "other", Writers>> = {
  base64: {
    write: {
      base64: (bytes) => bytes.toString("base64"),
      ruby: (bytes) => bytes.toString("base64").replace(/.{1,60}/g, "$&\n"),
      mime: (bytes) => bytes.toString("base64").replace(/.{1,76}/g, "$&\r\n"),
      folded: (bytes) => bytes.toString("base64").replace(/.{64}(?=[^=])/g, "$& "),
      signed: (bytes) => `${bytes.toString("base64url")}.Xk3_9aQ-7bZp2LmN0cVd8RtYw1E`,
      rails: (bytes) => `${bytes.toString("base64").replaceAll("=", "")}--da39a3ee5e6b4b0d3255bfef95601890afd80709`,
      link: (bytes) => `https://x.test/v1/files/${bytes.toString("base64url")}/edit`,
    },
  },
  hex: {
    write: {
      bytea: (bytes) => `\\x${bytes.toString("hex")}`,
      literal: (bytes) => `0x${bytes.toString("hex").toUpperCase()}`,
      spaced: (bytes) => `<Buffer${bytes.toString("hex").replace(/../g, " $&")}>`,
    },
  },
  "percent-encoded": {
    write: { percents: (bytes) => bytes.toString("latin1").replace(/\W/g, (one) => `%${toHex(one)}`) },
    escape: { uri: encodeURIComponent, form: (q) => new URLSearchParams({ q }).toString() },
  },
  json: {
    write: {
      buffer: (bytes) => JSON.stringify({ rawBody: bytes }),
      signedBytes: (bytes) => JSON.stringify([...new Int8Array(bytes)]),
      typedArray: (bytes) => JSON.stringify(new Uint8Array(bytes)),
    },
    escape: {
      json: toJson,
      php: (text) => toJson(text).replaceAll("/", "\\/"),
      gson: (text) => toJson(text).replace(/[<>&='+]/g, (one) => `\\u00${toHex(one)}`),
      log: (text) => `INFO got ${toJson(text)} in 3 ms`,
    },
  },
  "utf-16": { pack: { utf16: (bytes) => Buffer.from(bytes.toString(), "utf16le") } },
  java: {
    pack: {
      java: (bytes) => Buffer.concat([Buffer.of(0xac, 0xed, 0, 5, 0x74, bytes.length >> 8, bytes.length), bytes]),
    },
  },
  other: {
    pack: {
      prefixed: (bytes) =>
        Buffer.concat([new Uint8Array(Uint32Array.of(bytes.length).buffer), zlib.deflateSync(bytes)]),
      bson: (bytes) => BSON.serialize({ body: bytes.toString() }),
    },
    escape: { xml: (text) => `<body>${text.replace(/[&<>"]/g, (one) => `&#${one.charCodeAt(0)};`)}</body>` },
  },
};

const PACKS = [...Object.entries(CODECS), ...Object.values(FORMS).flatMap((form) => Object.entries(form.pack ?? {}))];
const WRITES = Object.values(FORMS).flatMap((form) => Object.entries(form.write ?? {}));
const ESCAPES = Object.values(FORMS).flatMap((form) => Object.entries(form.escape ?? {}));

const RECORDS: readonly ((field: string, value: string) => string)[] = [
  (field, value) => JSON.stringify({ user: "ann", name: "Ann Example", [field]: value }),
  (field, value) => `user=ann&${field}=${value}`,
  (field, value) => `<user><${field}>${value}</${field}></user>`,
  (field, value) => JSON.stringify([{ loc: ["body", field], input: value }]),
  (field, value) => `DETAIL: Key (${field})=(${value}) already exists.`,
  (field, value) => `id,${field}\n1,${value}\n`,
  (field, value) => `${field};id\n${value};1\n`,
];

const MAX_LAYERS = 4;

export interface Stack {
  /** the seed and the layers, the innermost first */
  readonly name: string;
  wrap(field: string, value: string): string;
}

export function drawStack(seed: number): Stack {
  const random = createRandom(seed);
  const record = choose(random, RECORDS);
  let hasList = false;
  const layers = Array.from({ length: 1 + random(MAX_LAYERS) }, (): readonly [string, Escape] => {
    if (random(3) === 0) return choose(random, ESCAPES);
    const [packName, pack] = random(2) ? choose(random, PACKS) : [];
    // A list of numbers is up to ten times as long as its bytes.
    const isList = (name: string) => name in (FORMS.json.write ?? {});
    const [name, write] = choose(random, hasList ? WRITES.filter(([one]) => !isList(one)) : WRITES);
    hasList ||= isList(name);
    return [
      pack ? `${packName} ${name}` : name,
      (text) => write(Buffer.from(pack?.(Buffer.from(text)) ?? Buffer.from(text))),
    ];
  });
  return {
    name: `${seed}: ${layers.map(([name]) => name).join(", ")}`,
    wrap: (field, value) => layers.reduce((text, [, layer]) => layer(text), record(field, value)),
  };
}
