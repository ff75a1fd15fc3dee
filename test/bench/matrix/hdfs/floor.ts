// node floor.cjs <url> [text]: prints a file, or its lines with a text, using nothing but `node:http`.
// Unlike us, it neither ignores case nor checks that the lines are JSON.
import { get, type IncomingMessage } from "node:http";

const LINE_END = 0x0a;

function printMatches(lines: Buffer, text: string): void {
  for (let at = lines.indexOf(text); at >= 0;) {
    const end = lines.indexOf(LINE_END, at) + 1;
    process.stdout.write(lines.subarray(lines.lastIndexOf(LINE_END, at) + 1, end));
    at = lines.indexOf(text, end);
  }
}

function search(body: IncomingMessage, text: string): void {
  let unfinished: Buffer[] = [];
  body.on("data", (chunk: Buffer) => {
    const [start, end] = [chunk.indexOf(LINE_END) + 1, chunk.lastIndexOf(LINE_END) + 1];
    if (end > 0) {
      printMatches(Buffer.concat([...unfinished, chunk.subarray(0, start)]), text);
      printMatches(chunk.subarray(start, end), text);
      unfinished = [];
    }
    unfinished.push(chunk.subarray(end));
  });
}

const [url = "", wanted] = process.argv.slice(2);
get(url, (redirect) => {
  get(redirect.resume().headers.location ?? "", (body) => (wanted ? search(body, wanted) : body.pipe(process.stdout)));
});
