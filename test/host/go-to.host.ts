// @needs own:redis @gate

import assert from "node:assert/strict";
import { commands, type QuickPick, type QuickPickItem, window } from "vscode";
import { type Address, formatAddress, parseAddress } from "../../src/core/address";
import type { Observer } from "../../src/observer/observer";
import { createPlainObserver } from "../../src/observer/plain-host";
import { type GoToHost, goToAnything } from "../../src/vscode/commands/go-to-picker";
import type { Favorite } from "../../src/vscode/favorites/favorites";
import { eventually } from "../support/eventually";
import { type OwnServer, ownServer, writer } from "../systems/redis/own-server";

const DATABASE = "cluster://dev/redis/0";

describe("Go to…, if the servers answer after the first names are listed", () => {
  const { createQuickPick } = window;
  let server: OwnServer;
  let observer: Observer;
  let picker: QuickPick<QuickPickItem>;

  before(async () => {
    server = await ownServer();
    const client = writer(server);
    await client.mset("ride", "1", "ride-7", "2").finally(() => client.disconnect());
  });

  beforeEach(async () => {
    observer = createPlainObserver({
      profiles: [{ name: "dev", connections: [{ system: "redis", url: server.url }] }],
    });
    observer.knownNames.isEnabled = true;
    await observer.find(parseAddress(`${DATABASE}/ride-7`) ?? assert.fail(), new AbortController().signal);
    // Only this name is known, also if the picker searches again.
    observer.knownNames.isEnabled = false;
    window.createQuickPick = <T extends QuickPickItem>() => {
      const created = createQuickPick<T>();
      picker = created;
      return created;
    };
  });

  afterEach(async () => {
    window.createQuickPick = createQuickPick;
    picker?.hide();
    await observer.dispose();
  });

  after(() => server?.stop());

  const isActive = (name: string) => eventually(async () => assert.equal(picker.activeItems[0]?.label, name));

  /** Types “ride”, and holds the server's answers back. `enter` passes them on together, and returns what Enter opens. */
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
    const ended = goToAnything(host as unknown as GoToHost, "dev", "ride");
    await eventually(async () => assert.equal(held.size, 2));
    await isActive("ride-7");
    return async function enter() {
      released.resolve();
      await eventually(async () => assert.equal(picker.busy, false));
      await commands.executeCommand("workbench.action.acceptSelectedQuickOpenItem");
      await ended;
      return opened;
    };
  }

  it("opens the whole name, and not the longer one that was first in the list", async () => {
    const enter = await typeRide();
    assert.equal(await enter(), `${DATABASE}/ride`);
  });

  it("opens the favorite that the user has moved to", async () => {
    const enter = await typeRide([{ label: "ride to work", icon: "key", address: `${DATABASE}/ride-7` }]);
    await commands.executeCommand("workbench.action.quickOpenSelectNext");
    await isActive("$(star-full) ride to work");
    assert.equal(await enter(), "ride to work");
  });
});
