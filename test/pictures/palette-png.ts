// Rewrites a screenshot with a palette of 128 colors, which takes a fraction of the bytes.
import { crc32, deflateSync, inflateSync } from "node:zlib";

const MAX_COLORS = 128;
/** The most frequent colors are backgrounds, which must stay exact however alike they are. */
const EXACT_COLORS = 16;
const SIGNATURE_BYTES = 8;
const COLOR_TYPES = { palette: 3, rgba: 6 };

export function reduceToPalette(png: Buffer): Buffer {
  const header = Buffer.from(readChunks(png, "IHDR"));
  const [width, height] = [header.readUInt32BE(0), header.readUInt32BE(4)];
  const pixels = readPixels(png, width, height, header[9] === COLOR_TYPES.rgba ? 4 : 3);
  const counts = new Map<number, number>();
  for (const color of pixels) counts.set(color, (counts.get(color) ?? 0) + 1);
  const colors = [...counts].sort((one, other) => other[1] - one[1]).map(([color]) => color);
  const palette = choosePalette(colors);
  const indexes = new Map(colors.map((color) => [color, findNearest(palette, color)]));
  // Each row starts with its filter, 0 for none.
  const rows = Buffer.alloc((width + 1) * height);
  for (const [at, color] of pixels.entries()) rows[at + Math.floor(at / width) + 1] = indexes.get(color) ?? 0;
  header[9] = COLOR_TYPES.palette;
  return Buffer.concat([
    png.subarray(0, SIGNATURE_BYTES),
    buildChunk("IHDR", header),
    buildChunk("PLTE", Buffer.from(palette.flatMap((color) => [color >> 16, (color >> 8) & 255, color & 255]))),
    buildChunk("IDAT", deflateSync(rows, { level: 9 })),
    buildChunk("IEND", Buffer.alloc(0)),
  ]);
}

/** Takes colors by frequency, and skips those close to a taken one. "Close" widens until the palette is small enough. */
function choosePalette(colors: readonly number[]): number[] {
  for (let minDistance = 16; ; minDistance *= 1.3) {
    const palette = colors.slice(0, EXACT_COLORS);
    for (const color of colors) {
      if (palette.every((taken) => measureDistance(taken, color) >= minDistance)) palette.push(color);
      if (palette.length > MAX_COLORS) break;
    }
    if (palette.length <= MAX_COLORS) return palette;
  }
}

function findNearest(palette: readonly number[], color: number): number {
  const distances = palette.map((entry) => measureDistance(entry, color));
  return distances.indexOf(Math.min(...distances));
}

function measureDistance(one: number, other: number): number {
  const square = (shift: number) => (((one >> shift) & 255) - ((other >> shift) & 255)) ** 2;
  return square(16) + square(8) + square(0);
}

/** The colors as 0xRRGGBB, row by row. */
function readPixels(png: Buffer, width: number, height: number, channels: number): Uint32Array {
  const data = inflateSync(readChunks(png, "IDAT"));
  const stride = width * channels + 1;
  const pixels = new Uint32Array(width * height);
  for (let y = 0; y < height; y++) {
    const start = y * stride + 1;
    const read = (x: number, rowsUp: number) => (x < 0 || y < rowsUp ? 0 : (data[start - rowsUp * stride + x] ?? 0));
    for (let x = 0; x < stride - 1; x++) {
      data[start + x] = read(x, 0) + predict(data[start - 1], read(x - channels, 0), read(x, 1), read(x - channels, 1));
    }
    for (let x = 0; x < width; x++) pixels[y * width + x] = data.readUIntBE(start + x * channels, 3);
  }
  return pixels;
}

/** PNG's filters: none, sub, up, average and Paeth. */
function predict(filter: number | undefined, left: number, up: number, corner: number): number {
  if (filter !== 4) return [0, left, up, (left + up) >> 1][filter ?? 0] ?? 0;
  const error = (value: number) => Math.abs(left + up - corner - value);
  return [left, up, corner].reduce((best, value) => (error(value) < error(best) ? value : best));
}

function readChunks(png: Buffer, type: string): Buffer {
  const parts: Buffer[] = [];
  for (let at = SIGNATURE_BYTES; at < png.length; at += png.readUInt32BE(at) + 12) {
    if (png.toString("latin1", at + 4, at + 8) === type)
      parts.push(png.subarray(at + 8, at + 8 + png.readUInt32BE(at)));
  }
  return Buffer.concat(parts);
}

function buildChunk(type: string, data: Buffer): Buffer {
  const chunk = Buffer.concat([Buffer.alloc(4), Buffer.from(type), data, Buffer.alloc(4)]);
  chunk.writeUInt32BE(data.length);
  chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4);
  return chunk;
}
