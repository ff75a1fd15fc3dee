import assert from "node:assert/strict";
import { findMissingExpiry } from "../../../src/features/changes/rules/no-expiry";
import { added, changed, finish, key } from "../../features/changes/rules/sample-changes";
import { loadKeys } from "./recording/recorded";

const listSubjects = (...input: Parameters<typeof findMissingExpiry>) =>
  finish(findMissingExpiry(...input)).map(({ subject }) => subject);

for (const [library, pattern] of Object.entries({ rq: "shop:job:*", saq: "shop:job:default:*" }))
  describe(`the jobs of ${library}`, () => {
    const load = (step: string, prefix = library) =>
      loadKeys(`${library}_${step}`).map(([name, type, expiresAt]) =>
        key(name.replace(library, prefix), { type, expiresAt }),
      );

    it("need no time to live until they end, on empty and on used servers", () => {
      assert.deepEqual(listSubjects([...load("finish"), ...load("enqueue")].map(added), []), []);
      assert.deepEqual(listSubjects(load("enqueue").map(added), load("finish")), []);
    });

    it("may lose their time to live when they run again", () => {
      const jobs = load("finish").filter(({ name }) => name.path.includes(":job:"));
      assert.deepEqual(
        listSubjects(
          jobs.map((job) => changed(job, { expiresAt: null })),
          jobs,
        ),
        [],
      );
    });

    it("do not excuse an application's keys of the same shape", () => {
      assert.ok(listSubjects(load("enqueue", "shop").map(added), load("finish", "shop")).includes(pattern));
    });
  });
