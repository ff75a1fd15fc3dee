// What the files that flags name have in common.

/** @param example the name of such a file */
export function describeReadProblem({ code }: NodeJS.ErrnoException, example: string): string {
  if (code === "ENOENT") return "There is no such file.";
  if (code === "EISDIR") return `This is a directory. Name a file in it, such as ${example}.`;
  return code === "EACCES" ? "You have no permission to read it." : `The error is ${code}.`;
}

/** Windows PowerShell writes UTF-16. JSON begins with an ASCII character, so a zero byte shows it even without a BOM. */
export function decodeFileText(bytes: Buffer): string {
  const [first, second] = bytes;
  const encoding = first === 0xfe || first === 0 ? "utf-16be" : first === 0xff || second === 0 ? "utf-16le" : "utf-8";
  return new TextDecoder(encoding).decode(bytes).replace(/^\ufeff+/, "");
}
