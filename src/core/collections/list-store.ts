/** A list that a front end stores between its starts. */
export interface ListStore<Item> {
  /** The value that `store` has stored last, also in another window; undefined at first. */
  load(): unknown;
  store(items: readonly Item[]): PromiseLike<void>;
}
