import path, { type PlatformPath } from "node:path";
import { type Address, child, root, SCHEME, segmentText, type UriParts, uriPath } from "../../core/address";
import type { Connection } from "../../core/contract/system";

/** The connection to the files of this machine. No profile can have its ID, which lacks a letter or digit. */
export const LOCAL_FILES: Connection = {
  profile: { id: "_", name: "Local files", access: "observe" },
  name: "files",
  system: "files",
  values: {},
};

export const isLocalAddress = ({ profile }: Address): boolean => profile === LOCAL_FILES.profile.id;

/** Converts a path to an address. On Windows, the first segment is the root of the path: `C:\` or `\\server\share\`. */
export function toLocalAddress(file: string, paths: PlatformPath = path): Address {
  const absolute = paths.resolve(file);
  const top = paths.parse(absolute).root;
  const names = absolute.slice(top.length).split(paths.sep).filter(Boolean);
  return child(root(LOCAL_FILES.profile.id, LOCAL_FILES.name), ...(top === "/" ? names : [top, ...names]));
}

export const toLocalPath = (address: Address, paths: PlatformPath = path): string =>
  paths.join(
    paths.sep === "/" || !address.path.length ? paths.sep : "",
    ...address.path.map((escaped) => segmentText(escaped) ?? escaped),
  );

/** The members of a `FrontEnd` that convert addresses. Importing that type would form a cycle with the observer. */
interface TextLinks {
  toLink(address: Address): string;
  toParts(link: string): UriParts | undefined;
}

/** Makes a front end take and return local paths too. Any link that is not a `cluster://` address counts as a path. */
export const withLocalFiles = <Links extends TextLinks>(frontEnd: Links): Links => ({
  ...frontEnd,
  toLink: (address: Address) =>
    isLocalAddress(address) ? shortenPath(toLocalPath(address)) : frontEnd.toLink(address),
  toParts(link: string) {
    if (link.trim().startsWith(`${SCHEME}://`)) return frontEnd.toParts(link);
    const address = toLocalAddress(link);
    return { scheme: SCHEME, authority: address.profile, path: uriPath(address), query: "" };
  },
});

/** Makes a path relative if it is inside the working directory. */
export function shortenPath(absolute: string): string {
  const relative = path.relative(process.cwd(), absolute);
  return path.isAbsolute(relative) || relative.split(path.sep)[0] === ".." ? absolute : relative || ".";
}
