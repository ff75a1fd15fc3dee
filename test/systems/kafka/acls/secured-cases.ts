import assert from "node:assert/strict";
import { segmentText } from "../../../../src/core/address";
import { SentLog } from "../../../../src/core/contract/sent";
import type { Session, Values } from "../../../../src/core/contract/system";
import { isFailure } from "../../../../src/core/failure";
import { compileFilter } from "../../../../src/features/search/filter";
import { eventually } from "../../../support/eventually";
import { NEVER } from "../../../support/session";
import { apply } from "../edits/editor";
import { FollowedTree } from "../live/followed-tree";
import { allNodes, at, detail, document, opened } from "../opened";
import type { Tools } from "../tools";

interface SecuredCluster {
  readonly tools: Tools;
  /** a user who may read the topic “allowed”, describe “described” and the group “mine”, and do nothing with the cluster */
  readonly alice: Values;
  readonly password: string;
}

const SUBJECT = "User:CN=订单,OU=a/b";
/** Options of `kafka-acls --add`. None changes what Alice may do with the topics and groups of other tests. */
const ADDED = [
  "--allow-principal User:bob --operation Read --topic shop.orders --topic shop* --topic shop.orders2 --group shop.orders",
  "--deny-principal User:bob --deny-host 10.0.0.7 --operation Read --topic shop. --group shop --resource-pattern-type prefixed",
  `--allow-principal ${SUBJECT} --operation Describe --topic * --group * --delegation-token t`,
  "--allow-principal User:* --operation Write --operation TwoPhaseCommit --transactional-id a:b/c",
  "--allow-principal User:ops --operation CreateTokens --operation DescribeTokens --user-principal User:bob",
  "--allow-principal User:ops --operation All --operation Create --operation Alter --operation ClusterAction --operation IdempotentWrite --cluster",
];

/** The cases of ACLs, for a file that has started a broker with an authorizer. */
export function describeAcls(getCluster: () => SecuredCluster): void {
  describe("its ACLs", () => {
    const sent = new SentLog();
    const TREE = { limit: 100, shownIn: "sidebar" } as const;
    let admin: Session;
    let alice: Session;

    before(async () => {
      const { tools, alice: values, password } = getCluster();
      admin = await opened({ brokers: tools.server.brokers });
      alice = await opened(values, { secrets: { password }, access: "edit", sent });
      for (const options of ADDED) await tools.tool("AclCommand", ["--add", ...options.split(" ")]);
      await eventually(async () => assert.equal((await listWithTool("--cluster")).length, 5));
    });

    after(() => Promise.all([admin?.close(), alice?.close()]));

    /** The entries that `kafka-acls` prints, each after its resource pattern. */
    async function listWithTool(...options: readonly string[]): Promise<readonly string[]> {
      const printed = await getCluster().tools.tool("AclCommand", ["--list", ...options]);
      const resources = printed.split("ResourcePattern(").slice(1);
      return resources
        .flatMap((block) =>
          [...block.matchAll(/\((principal=.*)\)/g)].map(([, entry]) => `${block.split(")`")[0]}, ${entry}`),
        )
        .sort();
    }

    async function read(...path: readonly string[]): Promise<readonly string[]> {
      const { json } = await document(admin, ...path);
      const format = (acl: object) =>
        Object.entries(acl)
          .map((field) => field.join("="))
          .join(", ");
      return (json.acls as readonly object[]).map(format).sort();
    }

    it("equal those of kafka-acls at each kind of address", async () => {
      for (const [path, options] of [
        [[], []],
        [
          ["topics", "shop.orders"],
          ["--topic", "shop.orders", "--resource-pattern-type", "match"],
        ],
        [
          ["groups", "shop.orders"],
          ["--group", "shop.orders", "--resource-pattern-type", "match"],
        ],
        [
          ["principals", SUBJECT],
          ["--principal", SUBJECT],
        ],
        [
          ["resources", "TOPIC:PREFIXED:shop."],
          ["--topic", "shop.", "--resource-pattern-type", "prefixed"],
        ],
      ] as const) {
        const expected = await listWithTool(...options);
        assert.notDeepEqual(expected, []);
        assert.deepEqual(await read("acls", ...path), expected);
      }
    });

    it("have one row each, by principal and by resource, on pages of any size", async () => {
      const expected = await listWithTool();
      const indexes = await allNodes(admin, at("acls"), 1);
      assert.equal(indexes.length, 2);
      for (const index of indexes) {
        const found: string[] = [];
        for (const parent of await allNodes(admin, index.address, 3)) {
          assert.deepEqual(await admin.find(parent.address, NEVER), parent);
          for (const node of await allNodes(admin, parent.address, 2)) {
            assert.deepEqual(await admin.find(node.address, NEVER), node);
            found.push(...(await read(...node.address.path.flatMap((name) => segmentText(name) ?? []))));
          }
        }
        assert.deepEqual(found.sort(), expected);
      }
    });

    it("match a topic by name, prefix and wildcard, DENY first, also in a filtered tree", async () => {
      const { nodes } = await admin.children(at("acls", "topics", "shop.orders"), { ...TREE, filter: "orders" }, NEVER);
      assert.deepEqual(
        nodes.map((node) => `${node.label}: ${detail(node)}`),
        [
          "DENY READ: User:bob · TOPIC shop. · prefixed · from host 10.0.0.7",
          `ALLOW DESCRIBE: ${SUBJECT} · TOPIC * · wildcard`,
          "ALLOW READ: User:bob · TOPIC shop.orders",
        ],
      );
    });

    it("distinguish no entries from no permission and from a wrong address", async () => {
      const nobody = at("acls", "principals", "User:nobody");
      assert.deepEqual(await allNodes(admin, nobody, 9), []);
      assert.deepEqual(await read("acls", "resources", "NEW_TYPE:LITERAL:shop.orders"), []);
      assert.equal((await admin.children(nobody, TREE, NEVER)).nodes[0]?.label, "No entries");
      const denied = { code: "denied", message: /not permitted.* Describe permission on the cluster/, link: undefined };
      await assert.rejects(alice.children(nobody, TREE, NEVER), denied);
      await assert.rejects(document(alice, "acls"), denied);
      for (const path of [["x"], ["resources", "x"], ["topics", "x", "y"], ["groups", "x".repeat(40_000)]])
        await assert.rejects(read("acls", ...path), { code: "notFound" });
    });

    it("are rows of the sidebar and of a program's list, and are not requested by browsing, tooltips or polls", async () => {
      const countRequests = () => sent.after(0).filter(({ operation }) => operation.startsWith("DescribeAcls")).length;
      const before = countRequests();
      for (const path of [[], ["topics", "allowed"], ["groups", "mine"]]) {
        const { nodes } = await alice.children(at(...path), TREE, NEVER);
        const own = at("acls", ...path);
        const listed = await allNodes(alice, at(...path), 100);
        assert.deepEqual(
          nodes.map(({ address }) => address),
          [...listed.map(({ address }) => address), own],
        );
        const ofProgram = await alice.children(at(...path), { limit: 100, shownIn: "list" }, NEVER);
        assert.deepEqual(
          ofProgram.nodes.map(({ address }) => address),
          nodes.map(({ address }) => address),
        );
        assert.deepEqual(alice.ancestors?.(own).at(-1)?.path ?? [], path);
        for (const address of [at(...path), own]) await alice.describe(address, NEVER);
      }
      assert.deepEqual(await new FollowedTree(alice, ["", "acls", "acls/topics/allowed"], TREE).update(), [""]);
      assert.equal(countRequests(), before);
      await assert.rejects(alice.children(at("acls"), TREE, NEVER));
      assert.equal(countRequests(), before + 1);
    });

    it("are linked from a denied list, document, search, edit and lag", async () => {
      const linksTo =
        (...path: readonly string[]) =>
        (error: unknown) => {
          assert.deepEqual(isFailure(error) && error.link?.address, at("acls", ...path));
          return true;
        };
      const { edits, search } = alice;
      assert.ok(edits && search);
      await assert.rejects(alice.children(at("topics", "hidden"), TREE, NEVER), linksTo("topics", "hidden"));
      await assert.rejects(document(alice, "topics", "described", "0", "0"), linksTo("topics", "described"));
      const request = { filter: compileFilter({}), limit: 1 };
      await assert.rejects(search.search(at("topics", "hidden"), request, NEVER), linksTo("topics", "hidden"));
      const { searched } = await search.search(at("topics", "described"), request, NEVER);
      assert.deepEqual(searched[0]?.link?.address, at("acls", "topics", "described"));
      await assert.rejects(edits.plan("createTopic", [at("topics")], { name: "new" }, NEVER), linksTo());
      const producing = await edits.plan("produce", [at("topics", "allowed")], { value: Buffer.from("x") }, NEVER);
      await assert.rejects(apply(producing), linksTo("topics", "allowed"));
      const { failed } = await apply(await edits.plan("deleteGroup", [at("groups", "mine")], {}, NEVER));
      linksTo("groups", "mine")(failed[0]);
      const sample = await alice.lag?.sample({ groups: ["theirs"], describe: new Set(["theirs"]) }, NEVER);
      assert.deepEqual(sample?.groups[0]?.link?.address, at("acls", "groups", "theirs"));
    });
  });
}
