import assert from "node:assert/strict";
import { inEnglish } from "../../../src/core/text";
import { nameMember } from "../../../src/features/lag/member-name";
import { apiActivity } from "../../../src/observer/operations/lag-activity";
import { assigned, looping } from "./causes/scripts";
import { type Script, steady, World } from "./past/world";

const KAFKA_GO = "readers@vm (github.com/segmentio/kafka-go)";
const look = (script: Script) => new World(script, 1_002).look();

describe("A member's name", () => {
  it("has its client and the end of its ID, and of kafka-go's default client ID only the program", () =>
    assert.deepEqual(
      ["rdkafka", KAFKA_GO, "billing@eu"].map((client) =>
        nameMember({ id: `${client}-59ef`, client, host: "h" }, undefined),
      ),
      ["rdkafka#59ef", "readers#59ef", "billing@eu#59ef"],
    ));

  it("is the same in a cause as among the members", async () => {
    const group = await look(assigned([[0], [1, 2]], [steady(), steady(600), steady(600)]));
    assert.equal(group.activity?.()?.members[1]?.name, "m1#m1");
    assert.match(inEnglish(group.cause?.text ?? assert.fail()), /^m1#m1 \(10\.0\.0\.1\) is stalled/);
  });

  it("is also in a cause that is about a member that has left", async () =>
    assert.match(
      inEnglish((await look(looping(303, 400))).cause?.text ?? assert.fail()),
      /^m1#m1 \(10\.0\.0\.1\) left/,
    ));

  it("is the same in both members of the API", async () => {
    const members = [{ id: "a-59ef", clientId: KAFKA_GO, host: "h" }];
    const { activity } = apiActivity(await look({ partitions: [steady()], more: { members } }), inEnglish);
    assert.deepEqual(
      activity?.members.map(({ name, displayName }) => [name, displayName]),
      [["readers#59ef", "readers#59ef"]],
    );
  });
});
