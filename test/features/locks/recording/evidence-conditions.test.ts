// The conditions that decide a verdict where a recording lacks an address, a token or the start of a hold.
import assert from "node:assert/strict";
import { poll, refused, release, set } from "./lines";
import { judge } from "./play";

const take = (client: string, key = "lock") => [`0 ${client} ${set("$a", key)}`, `1 found ${key} $a 999`];

describe("clients without an address, as on a Unix socket,", () => {
  it("are not taken for the holder whose lock has expired", () => {
    const lines = (client: string) => [...take(client), `1500 ${client} DEL lock`];
    assert.deepEqual([judge(lines("1")), judge(lines("-"))], ["expired-in-use?", ""]);
  });

  it("are not taken for one worker that waits for itself", () => {
    const lines = [
      `0 - ${set("$a", "lock", 30_000)}`,
      ...poll(2000, `- ${set("$b")}`),
      `2010 - ${release("$a")}`,
      "9000",
    ];
    assert.equal(judge(lines), "");
  });

  it("may send SETNX and EXPIRE in one transaction", () =>
    assert.equal(judge(["0 - SETNX lock $a", "1 - EXPIRE lock 60"]), ""));
});

describe("a DEL after a holder has crashed", () => {
  it("is the release of the next holder if both are in one named process", () =>
    assert.equal(judge([...take("a~1"), `1100 a~2 ${set("$b")}`, "1200 a~3 DEL lock", "1300 a~4 DEL lock"]), ""));

  it("shows a pool if it comes from a third connection, so that a later wait is no nested call", () => {
    const waitForOwn = [
      `2000 2 ${set("$x", "lock", 30_000)}`,
      ...poll(4000, `2 ${set("$y")}`).slice(20),
      `4010 2 ${release("$x")}`,
      "9000",
    ];
    assert.equal(judge([...take("1"), `1100 2 ${set("$b")}`, "1200 3 DEL lock", ...waitForOwn]), "");
  });
});

describe("a key that is not named like a lock", () => {
  it("may be overwritten and deleted by two clients, after it has served as a lock while its value was computed", () => {
    const write = [
      "100 a SET price:7 $b PX 1000",
      "110 b SET price:7 $c PX 1000",
      "120 a DEL price:7",
      "130 b DEL price:7",
    ];
    assert.equal(judge([`0 c ${set("$a", "price:7")}`, `50 c ${release("$a", "price:7")}`, ...write]), "");
  });
});

describe("a SET with XX", () => {
  it("acquires no lock, so two of them are no overlap", () => {
    const lines = [
      ...take("a"),
      "100 a SET lock $b XX PX 1000",
      "110 b SET lock $c XX PX 1000",
      "115 c SET lock $d XX PX 1000",
    ];
    assert.doesNotMatch(judge([...lines, "120 b DEL lock", "130 c DEL lock"]), /unsafe/);
  });
});

describe("an attempt that only seemed to succeed", () => {
  it("has lost no lock if it was the first one, and an earlier holder's lock then went to another worker", () =>
    assert.equal(
      judge([`0 a ${set("$a")}`, `980 b ${set("$b")}`, `985 b ${release("$b")}`, `990 a ${refused("$a")}`]),
      "",
    ));

  it("has lost no lock if another worker had got it after an eviction", () => {
    const lines = [...take("a"), `500 b ${set("$b", "lock", 5000)}`, `1100 c ${set("$c")}`, `1200 b ${release("$b")}`];
    assert.equal(judge([...lines, "1205 evictions", `1210 c ${refused("$c")}`]), "");
  });

  it("leaves the lock to its holder from before the start, whose late release is then found", () => {
    const lines = [`0 a ${set("$a")}`, `1100 b ${set("$b")}`, "1110 found lock $c 500", `1200 a ${refused("$a")}`];
    assert.deepEqual([judge(lines), judge([...lines, `2000 c ${refused("$c")}`])], ["", "expired-in-use"]);
  });
});

describe("a holder whose lock has expired", () => {
  it("does not hide the eviction of its successor's lock by taking the lock again with the same token", () => {
    const lines = [...take("a"), `1100 b ${set("$b")}`, `1300 a ${set("$a")}`, "1400 evictions"];
    assert.equal(judge([...lines, `1500 a ${release("$a")}`, `1600 b ${refused("$b")}`]), "released-by-other?");
  });
});

describe("two holders from before the start that wait for each other", () => {
  const wait = (until: number) => poll(until, `a ${set("$c", "lock:y")}`, `b ${set("$d", "lock:x")}`);

  it("are named by their plain DELs", () =>
    assert.equal(judge([...wait(6000), "6010 a DEL lock:x", "6020 b DEL lock:y", "9000"]), "deadlock?"));

  const untilExpiry = ["110 found lock:x $a 1600", "110 found lock:y $b 30000", ...wait(1700), "1750"];

  it("stay in a deadlock that an expiry has ended, if commands are missed soon after", () => {
    const lines = [...untilExpiry, `2010 a ${refused("$a", "lock:x")}`, `2020 b ${release("$b", "lock:y")}`, "3500"];
    assert.deepEqual([judge(lines), judge([...lines, "3600 gap", "9000"])], ["deadlock?", "deadlock?"]);
  });

  it("are in no deadlock if the one whose lock expires never comes back, as the owner of a lease", () => {
    const renew = "150 a EVALSHA y 1 lock:x $a 1560 > GET lock:x > PEXPIRE lock:x 1560";
    assert.equal(judge([...untilExpiry, renew, `2020 b ${release("$b", "lock:y")}`, "9000"]), "");
  });
});
