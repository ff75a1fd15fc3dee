// @needs own:redis @gate

import assert from "node:assert/strict";
import { mock } from "node:test";
import { commands } from "vscode";
import { type Address, formatAddress, parseAddress } from "../../src/core/address";
import { Failure } from "../../src/core/failure";
import { text } from "../../src/core/text";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver } from "../../src/observer/plain-host";
import { type GoToHost, goToAnything } from "../../src/vscode/commands/go-to-picker";
import type { Favorite } from "../../src/vscode/favorites/favorites";
import { eventually } from "../support/eventually";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";
import { acceptPick, watchPickers } from "./pickers";

const DATABASE = "cluster://dev/redis/0";
const FAVORITE: Favorite = { label: "ride to work", icon: "key", address: `${DATABASE}/ride-7` };

describe("Enter in Go to…", () => {
  let server: OwnServer;
  let observer: Observer;
  let picker: ReturnType<typeof watchPickers>;
  /** The picker's clock stands still unless a test moves it. */
  let now: number;

  before(async () => {
    server = await ownServer();
    const client = writer(server);
    const writes = client.pipeline().mset("ride", "1", "ride-7", "2", "fare-2", "3").select(3).set("fare", "4");
    await writes.exec().finally(() => client.disconnect());
  });

  beforeEach(async () => {
    observer = createPlainObserver({
      profiles: [{ name: "dev", connections: [{ system: "redis", url: server.url }] }],
    });
    observer.knownNames.isEnabled = true;
    await observer.find(parseAddress(`${DATABASE}/ride-7`) ?? assert.fail(), new AbortController().signal);
    // Only this name is known, also if the picker searches again.
    observer.knownNames.isEnabled = false;
    picker = watchPickers();
    now = performance.now();
    mock.method(performance, "now", () => now);
  });

  afterEach(async () => {
    picker()?.hide();
    mock.restoreAll();
    await observer.dispose();
  });

  after(() => server?.stop());

  const isActive = (name: string) => eventually(async () => assert.equal(picker()?.activeItems[0]?.label, name));

  /** Opens the picker with a text, and resolves with what it opens. */
  async function open(typed: string, favorites: readonly Favorite[] = []) {
    let opened = "";
    const host = {
      services: { observer, profiles: observer.profiles, consent: { isAllowed: () => true } },
      listFavorites: () => favorites,
      async openFavorite({ label }: Favorite) {
        opened = label;
      },
      async openLink({ address }: { address: Address }) {
        opened = formatAddress(address);
      },
    };
    await goToAnything(host as unknown as GoToHost, "dev", typed);
    return opened;
  }

  /** Types “ride”, and holds the server's answers back. */
  async function typeRide(favorites: readonly Favorite[] = []) {
    const released = Promise.withResolvers<void>();
    const held = new Set();
    for (const method of ["find", "suggest"] as const) {
      const ask = observer[method];
      observer[method] = async (...args: unknown[]) => {
        const answer = await Reflect.apply(ask, observer, args);
        held.add(method);
        await released.promise;
        return answer;
      };
    }
    const opened = open("ride", favorites);
    await eventually(async () => assert.equal(held.size, 2));
    await isActive("ride-7");
    return {
      /** Passes the answers on together, or fails them. */
      async answer(failure?: Failure) {
        if (failure) released.reject(failure);
        else released.resolve();
        await eventually(async () => assert.equal(picker()?.busy, false));
      },
      opened,
    };
  }

  it("opens the whole name, and not the longer one that was first in the list", async () => {
    const { answer, opened } = await typeRide();
    await answer();
    await acceptPick();
    assert.equal(await opened, `${DATABASE}/ride`);
  });

  it("opens the whole name after an Enter that came before the answers", async () => {
    const { answer, opened } = await typeRide();
    await acceptPick();
    await answer();
    assert.equal(await opened, `${DATABASE}/ride`);
  });

  it("shows the failure instead of opening a longer name, if an Enter waits for a server that fails", async () => {
    const { answer, opened } = await typeRide([FAVORITE]);
    await acceptPick();
    await answer(new Failure({ code: "timeout", what: text("Redis did not respond.") }));
    assert.equal(picker()?.items.at(-1)?.description, "Redis did not respond.");
    await commands.executeCommand("workbench.action.quickOpenSelectNext");
    await acceptPick();
    assert.equal(await opened, "ride to work");
  });

  it("opens a row that has been first for a while, without waiting for the servers", async () => {
    const { opened } = await typeRide();
    now += 2_000;
    await acceptPick();
    assert.equal(await opened, `${DATABASE}/ride-7`);
  });

  it("opens the whole name in another database, and not a longer one", async () => {
    const opened = open("fare");
    await eventually(async () => assert.equal(picker()?.busy, false));
    assert.deepEqual(
      picker()?.items.map(({ label }) => label),
      ["3/fare", "fare-2"],
    );
    await acceptPick();
    assert.equal(await opened, "cluster://dev/redis/3/fare");
  });

  for (const [left, right] of ['""', "''", "``", "“”", "<>"])
    it(`opens an address between ${left} and ${right}`, async () => {
      const opened = open(`${left}${DATABASE}/ride${right}`);
      await isActive("Open");
      await acceptPick();
      assert.equal(await opened, `${DATABASE}/ride`);
    });

  it("opens the favorite that the user has moved to", async () => {
    const { answer, opened } = await typeRide([FAVORITE]);
    await commands.executeCommand("workbench.action.quickOpenSelectNext");
    await isActive("$(star-full) ride to work");
    await answer();
    await acceptPick();
    assert.equal(await opened, "ride to work");
  });
});
