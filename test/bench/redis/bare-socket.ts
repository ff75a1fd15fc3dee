import type { Socket } from "node:net";

const [RETURN, DOLLAR, STAR, MINUS, ZERO] = [0x0d, 0x24, 0x2a, 0x2d, 0x30];

const buffer = Buffer.allocUnsafeSlow(16 * 1024 * 1024);

/** Sends a pipeline, and returns its responses once all have arrived. They are only counted. */
export function exchange(socket: Socket, request: string, replies: number): Promise<Buffer> {
  let [used, at, missing] = [0, 0, replies];
  return new Promise((resolve) => {
    socket.removeAllListeners("data").on("data", (chunk) => {
      used += chunk.copy(buffer, used);
      while (missing > 0) {
        let [end, length] = [at + 1, 0];
        for (; end < used && buffer[end] !== RETURN; end++) length = length * 10 + (buffer[end] as number) - ZERO;
        const hasLength = buffer[at + 1] !== MINUS;
        if (buffer[at] === DOLLAR && hasLength) end += length + 2;
        if (end + 2 > used) return;
        missing += buffer[at] === STAR && hasLength ? length - 1 : -1;
        at = end + 2;
      }
      resolve(buffer.subarray(0, used));
    });
    socket.write(request, "latin1");
  });
}

export const bulk = (part: string): string => `$${part.length}\r\n${part}\r\n`;
