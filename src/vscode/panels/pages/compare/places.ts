// The two places of a comparison: how they are reached, named and kept in the address of their page.
import { type Disposable, Uri, workspace } from "vscode";
import {
  type Address,
  child,
  formatAddress,
  parseAddress,
  root,
  SCHEME,
  segmentText,
  shownPath,
} from "../../../../core/address";
import { notAnAddress } from "../../../../core/failure";
import { awaitPair, getOther, mapPair, type Pair } from "../../../../features/compare/difference";
import { findSubject, type Subject } from "../../../../observer/compare/subject";
import { isLocalAddress, toLocalAddress, toLocalPath } from "../../../../observer/local-files/addresses";
import type { Observer } from "../../../../observer/observer";
import { createPlainObserver } from "../../../../observer/plain-host";
import { labelPath } from "../../../../systems/index";
import type { Services } from "../../../services";
import { SECTION } from "../../../settings";
import { addressOfUri, toUri } from "../../../uris";

const PAGES = root("window", "compare");

export const toPageAddress = ({ a, b }: Pair<Address>): Address => child(PAGES, formatAddress(a), formatAddress(b));

export function readPageAddress(page: Address): Pair<Address> {
  const [a, b] = page.path.map((name) => parseAddress(segmentText(name) ?? ""));
  if (!a || !b) throw notAnAddress(formatAddress(page));
  return { a, b };
}

/** Undefined for a file of another extension's file system. */
export function toPlace(uri: Uri): Address | undefined {
  if (uri.scheme === SCHEME) return { ...addressOfUri(uri), part: undefined };
  return uri.scheme === "file" ? toLocalAddress(uri.fsPath) : undefined;
}

export const toPlaceUri = (place: Address): Uri =>
  isLocalAddress(place) ? Uri.file(toLocalPath(place)) : toUri(place);

export class Places implements Disposable {
  /** The window's observer has no addresses for files on disk, since other extensions and agents use it too. */
  private files: Observer | undefined;

  constructor(private readonly services: Pick<Services, "observer" | "profiles">) {}

  getObserver(place: Address): Observer {
    if (!isLocalAddress(place)) return this.services.observer;
    const decode: unknown = workspace.getConfiguration(SECTION).get("decode");
    this.files ??= createPlainObserver({ profiles: [], decode, hasLocalFiles: true });
    return this.files;
  }

  findSubjects(places: Pair<Address>, signal: AbortSignal): Promise<Pair<Subject>> {
    return awaitPair(places, (address, side) =>
      findSubject({ observer: this.getObserver(address), address }, side, signal),
    );
  }

  /** Names each place by its last name and by what tells it from the other: `staging › orders`. */
  name(places: Pair<Address>): Pair<string> {
    const parts = mapPair(places, (place) => this.listParts(place));
    return mapPair(parts, (own, side) => {
      const other = parts[getOther(side)];
      const differing = own.slice(0, -1).filter((part) => !other.includes(part));
      return [...differing.slice(0, 2), ...own.slice(-1)].join(" › ");
    });
  }

  /** The profile, the connection and the names of the path. */
  listParts(place: Address): readonly string[] {
    const { observer, profiles } = this.services;
    const names = labelPath(observer.connection(place), place.path).filter(Boolean);
    const path = names.map((name) => shownPath([name]));
    return isLocalAddress(place)
      ? path
      : [profiles.byId(place.profile)?.name ?? place.profile, place.connection, ...path];
  }

  dispose(): void {
    void this.files?.dispose();
  }
}
