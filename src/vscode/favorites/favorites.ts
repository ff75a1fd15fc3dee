import { type Disposable, EventEmitter, type Memento } from "vscode";
import { FAVORITES_KEY, type StoredFavorite } from "../../connections/stored";
import { isRecord } from "../../core/collections/is-record";
import { same } from "../../core/collections/same";

/** The user's favorites, in the order in which they were added. All windows share them. */
export class Favorites implements Disposable {
  private readonly changed = new EventEmitter<void>();
  readonly onDidChange = this.changed.event;

  constructor(private readonly memory: Memento) {}

  get all(): readonly StoredFavorite[] {
    return this.stored().filter(isFavorite);
  }

  /** Replaces a favorite for the same row or search in its place. */
  add(favorite: StoredFavorite): Promise<void> {
    const stored = this.stored();
    const index = stored.findIndex((other) => isSame(favorite, other));
    return this.store(index < 0 ? [...stored, favorite] : stored.with(index, favorite));
  }

  remove(favorite: StoredFavorite): Promise<void> {
    return this.store(this.stored().filter((other) => !isSame(favorite, other)));
  }

  /** Includes entries that only a later version can read, so that they are written back. */
  private stored(): readonly unknown[] {
    const stored = this.memory.get<unknown>(FAVORITES_KEY);
    return Array.isArray(stored) ? stored : [];
  }

  private async store(favorites: readonly unknown[]): Promise<void> {
    await this.memory.update(FAVORITES_KEY, favorites);
    this.changed.fire();
  }

  dispose(): void {
    this.changed.dispose();
  }
}

const isFavorite = (entry: unknown): entry is StoredFavorite =>
  isRecord(entry) && [entry.address, entry.label, entry.icon].every((part) => typeof part === "string");

const isSame = ({ address, search }: StoredFavorite, other: unknown): boolean =>
  isFavorite(other) && other.address === address && same(other.search, search);
