import { commit } from "../../../dev/shop/commit";
import { eventually } from "../../support/eventually";
import type { Random } from "../../support/random";
import type { ChosenEdit, Editable } from "../edits/editable";
import { getItem, type Item, type State, THEIRS } from "../edits/state";
import type { Area } from "../world";
import { GROUPS, KEEP_FOREVER, PARTITIONS, startKafkaWorld, TOPIC_RESOURCE } from "./kafka";

const SETTING = "flush.ms";
/** The source of a setting that a topic overrides. */
const TOPIC_SOURCE = 1;
/** Each partition has more records. */
const MAX_OFFSET = 500;

export async function startKafkaEdits(): Promise<Editable> {
  const world = await startKafkaWorld();
  const { client, admin } = world;
  const toTopic = (area: Area = "main") => world.locate(area)[1] as string;
  const toGroup = (group: string) => world.locateGroup(group)[1] as string;
  /** The name of an offset has its partition as the reports write it. */
  const toName = (group: string, partition: number) => `${toGroup(group)} ${toTopic()}/${partition}`;
  const listOffsets = (group: string) => PARTITIONS.map((partition) => toName(group, partition));
  let barriers = 0;

  const configure = (area: Area, value: string) =>
    admin.alterConfigs({
      validateOnly: false,
      resources: [
        { type: TOPIC_RESOURCE, name: toTopic(area), configEntries: [KEEP_FOREVER, { name: SETTING, value }] },
      ],
    });

  async function readSettings(area: Area): Promise<[string, Item][]> {
    const resources = [{ type: TOPIC_RESOURCE, name: toTopic(area) }];
    const [described] = (await admin.describeConfigs({ resources, includeSynonyms: false })).resources;
    const own = described?.configEntries.filter(({ configSource }) => configSource === TOPIC_SOURCE) ?? [];
    return own.map(({ configName, configValue }) => [configName, { value: configValue }]);
  }

  async function readOffsets(group: string): Promise<[string, Item][]> {
    const [topic] = await admin.fetchOffsets({ groupId: toGroup(group), topics: [toTopic()] });
    const committed = topic?.partitions.filter(({ offset }) => offset !== "-1") ?? [];
    return committed.map(({ partition, offset, metadata }) => [
      toName(group, partition),
      { commit: `${offset} ${metadata ?? ""}` },
    ]);
  }

  /** Chooses a group that has an offset for which `isFit` holds, and that partition. */
  const withOffset =
    (choose: (random: Random, group: string, partition: number) => ChosenEdit) => (random: Random, present: State) => {
      const all = GROUPS.flatMap((group) => PARTITIONS.map((partition) => [group, partition] as const));
      // At the end of a partition, there is no record to skip.
      const fit = all.filter((one) => Number.parseInt(getItem(present, toName(...one)).commit ?? "", 10) < MAX_OFFSET);
      const [chosen] = random.sample(fit, 1);
      return chosen && choose(random, ...chosen);
    };

  const editGroup = (id: string, group: string, answers = {}): ChosenEdit => ({
    title: `${id} ${group} ${JSON.stringify(answers)}`,
    request: { kind: "edit", id, paths: [world.locateGroup(group)], answers },
    targets: listOffsets(group),
    unit: "items",
  });

  return {
    world,
    hasTransactions: false,
    edits: [
      withOffset((random, group) =>
        editGroup("resetOffsets", group, { to: random.pick(["earliest", "latest"]), topic: toTopic() }),
      ),
      withOffset((_, group, partition) => ({
        title: `skipRecord ${group} ${partition}`,
        request: {
          kind: "edit",
          id: "skipRecord",
          paths: [world.locateGroup(group), ["topics", toTopic(), `${partition}`]],
        },
        targets: [toName(group, partition)],
        unit: "items",
      })),
      withOffset((_, group) => editGroup("deleteGroup", group)),
      (random) => {
        const answers = { setting: SETTING, [SETTING]: `${1_000 + random.seed()}` };
        const request = { kind: "edit", id: "changeConfig", paths: [world.locate("main")], answers } as const;
        return { title: `changeConfig ${SETTING}`, request, targets: [SETTING], unit: "items" };
      },
    ],
    // OffsetCommit, AlterConfigs, DeleteGroups, IncrementalAlterConfigs and OffsetDelete
    isWrite: (request) => request.length > 6 && [8, 33, 42, 44, 47].includes(request.readInt16BE(4)),
    fill: world.fill,
    async read() {
      // A broker learns of settings late, but in their order. Once it has this one, it has all earlier ones.
      const barrier = `${++barriers}`;
      await configure("proof", barrier);
      await eventually(
        "the broker has all settings",
        async () => new Map(await readSettings("proof")).get(SETTING)?.value === barrier,
      );
      return new Map((await Promise.all([readSettings("main"), ...GROUPS.map(readOffsets)])).flat());
    },
    async write(random, name) {
      if (name === SETTING) return void (await configure("main", `${1_000 + random.seed()}`));
      const [group = "", place = ""] = name.split(" ");
      const position = {
        partition: Number(place.split("/")[1]),
        offset: `${random.below(MAX_OFFSET)}`,
        metadata: THEIRS,
      };
      await commit(client, group, toTopic(), [position]);
      await eventually(
        "the group is empty",
        async () => (await admin.describeGroups([group])).groups[0]?.state === "Empty",
      );
    },
  };
}
