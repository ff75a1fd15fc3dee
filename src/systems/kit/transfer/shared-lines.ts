import type { RestoreInput } from "../../../core/contract/restore";
import type { ImportInput, InputLine } from "../../../core/contract/transfer";
import { DigestMap } from "./digest-map";
import { NumberList } from "./number-list";

/** A page of the remaining lines is full at this many lines or bytes. */
const [PAGE_LINES, PAGE_BYTES] = [500, 256 * 1024];

/**
 * Leaves out the lines that both exports have. Most items are unchanged, and comparing their bytes costs a fraction of
 * parsing them.
 * @param continues whether the item of a line goes on in the next one. The lines of such an item all stay.
 */
export async function dropSharedLines(
  input: RestoreInput,
  signal: AbortSignal,
  continues: (line: Buffer) => boolean = () => false,
): Promise<RestoreInput> {
  const { saved, current } = input;
  const visitWholeItems = async (file: ImportInput, visit: (line: InputLine) => void) => {
    let isInItem = false;
    for await (const lines of file.readLines(signal))
      for (const line of lines) {
        const isContinued = continues(line.bytes);
        if (!isInItem && !isContinued) visit(line);
        isInItem = isContinued;
      }
  };
  const numbers = new DigestMap();
  const [inSaved, inCurrent] = [new NumberList(Uint8Array), new NumberList(Uint8Array)];
  await visitWholeItems(saved, ({ bytes, number }) => numbers.add(bytes, number));
  await visitWholeItems(current, ({ bytes, number }) => {
    const twin = numbers.get(bytes);
    if (twin === undefined || inSaved.get(twin)) return;
    inSaved.set(twin, 1);
    inCurrent.set(number, 1);
  });
  numbers.release();
  return { ...input, saved: dropLines(saved, inSaved), current: dropLines(current, inCurrent) };
}

const dropLines = (input: ImportInput, isDropped: NumberList): ImportInput => ({
  ...input,
  async *readLines(signal) {
    let page: InputLine[] = [];
    let bytes = 0;
    for await (const lines of input.readLines(signal)) {
      for (const line of lines) {
        if (isDropped.get(line.number)) continue;
        // A view would keep its whole chunk of the file in memory.
        page.push({ number: line.number, bytes: Buffer.from(line.bytes) });
        bytes += line.bytes.length;
      }
      if (page.length < PAGE_LINES && bytes < PAGE_BYTES) continue;
      yield page;
      [page, bytes] = [[], 0];
    }
    if (page.length) yield page;
  },
});
