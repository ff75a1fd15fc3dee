import { checkSharedRules, type SharedRules } from "../connections/decode-rules";
import type { Checked, Profile } from "../connections/profile";
import { checkProfiles } from "../connections/profile-check";
import type { SessionPool } from "../connections/session-pool";
import { getOrCreate } from "../core/collections/group-by";
import { Listeners } from "../core/collections/listeners";
import type { System } from "../core/contract/system";
import type { DecodeRules } from "../decoders/rule";
import type { ObserverHost } from "./host";
import { LOCAL_FILES } from "./local-files/addresses";

/** The validated profiles and decoding rules of the host's settings. Keeps the pool configured with their connections. */
export class Profiles {
  private readonly changed = new Listeners();
  /** Adds a listener for each reload of the settings, and returns a function that removes it. */
  readonly onDidChange = this.changed.add;
  private readonly rulesChanged = new Listeners();
  /** Fires after `onDidChange` if the decoding rules of any profile have changed. */
  readonly onDidChangeRules = this.rulesChanged.add;
  private checked: Checked;
  private sharedRules: SharedRules;
  /** The decoding rules, by the ID of their profile. */
  private readonly rules = new Map<string, DecodeRules>();

  constructor(
    private readonly host: Pick<ObserverHost, "sources" | "environment" | "hasLocalFiles">,
    private readonly systems: readonly System[],
    private readonly pool: SessionPool,
  ) {
    this.sharedRules = checkSharedRules(host.sources("decode"));
    this.checked = this.load();
  }

  get all(): Checked["profiles"] {
    return this.checked.profiles;
  }

  get problems(): Checked["problems"] {
    return [...this.checked.problems, ...this.sharedRules.problems];
  }

  get dropped(): Checked["dropped"] {
    return this.checked.dropped;
  }

  byId(id: string): Profile | undefined {
    return this.all.find((profile) => profile.id === id);
  }

  /** The invalid settings of a profile that is in use, including those for which a connection was left out. */
  listProblems(id: string): Checked["problems"] {
    const own = this.byId(id);
    return this.checked.problems.filter(
      ({ profile, origin }) => origin === own?.origin && "verbatim" in profile && profile.verbatim === own.name,
    );
  }

  /** The decoding rules of a profile: the same object until the settings change. */
  rulesFor(id: string): DecodeRules {
    return getOrCreate(this.rules, id, () => this.sharedRules.with(this.byId(id)?.decode ?? {}));
  }

  /** Reads the settings again. Closes the sessions of connections that were changed or removed. */
  reload(): void {
    const before = this.serializeRules();
    this.rules.clear();
    this.sharedRules = checkSharedRules(this.host.sources("decode"));
    this.checked = this.load();
    this.changed.fire();
    if (this.serializeRules() !== before) this.rulesChanged.fire();
  }

  private serializeRules(): string {
    return JSON.stringify(this.all.map(({ id }) => [id, Object.entries(this.rulesFor(id))]));
  }

  private load(): Checked {
    const checked = checkProfiles(this.host.sources("profiles"), this.systems, this.host.environment);
    const connections = checked.profiles.flatMap((profile) => profile.connections);
    this.pool.configure(this.host.hasLocalFiles ? [...connections, LOCAL_FILES] : connections, checked.dropped);
    return checked;
  }
}
