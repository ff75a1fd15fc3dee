import { defineKernel } from "../../core/wasm/kernel";
import binary from "./kernel.wasm.json";
import { AT } from "./layout";

/** The scanner in kernel.wat, with its tables of hexadecimal digits and of the letters that may follow a backslash. */
export const getJsonKernel = defineKernel(binary, AT.end, (memory) => {
  memory.fill(0xff, AT.hexDigits, AT.hexDigits + 256);
  for (const digit of "0123456789abcdefABCDEF") memory[AT.hexDigits + digit.charCodeAt(0)] = Number.parseInt(digit, 16);
  for (const letter of '"\\bfnrt') memory[AT.escapes + letter.charCodeAt(0)] = 1;
});
