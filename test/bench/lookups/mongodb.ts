import { hash } from "node:crypto";
import { type Document, MongoClient, ObjectId, UUID } from "mongodb";
import { mongodb } from "../../../dev/servers/neighbours/mongodb";
import { startOwn } from "../../../dev/servers/neighbours/neighbour";
import type { BenchOptions } from "../options";
import { compareLookups, type Lookup } from "./compare";

const BATCH = 10_000;

const createBooking = (seat: number) => ({
  _id: ObjectId.createFromTime(1_770_000_000 + seat),
  seat,
  guest: `G-${Math.floor(seat / 20)}`,
  at: new Date(1_770_000_000_000 + seat * 1_000),
  ticket: new UUID(hash("md5", `${seat}`)),
  hall: `H-${seat % 3}`,
  code: `${10_000_000 + seat}`,
  contact: { mail: `guest${seat}@example.com` },
});

/** The same lookups in a collection, and after it has grown tenfold. */
export async function measureMongodb({ smoke }: BenchOptions): Promise<object> {
  const server = await startOwn(mongodb);
  const url = `mongodb://127.0.0.1:${server.port}`;
  const client = new MongoClient(url);
  const bookings = client.db("shop").collection("bookings");
  const figures: Record<string, object> = {};
  try {
    let count = 0;
    for (const size of smoke ? [BATCH] : [100_000, 1_000_000]) {
      if (count) await bookings.dropIndexes();
      for (; count < size; count += BATCH)
        await bookings.insertMany(Array.from({ length: BATCH }, (_, at) => createBooking(count + at)));
      const keys = [["seat"], ["guest"], ["at"], ["ticket"], ["contact.mail"], ["hall", "code"]];
      await bookings.createIndexes(keys.map((names) => ({ key: Object.fromEntries(names.map((name) => [name, 1])) })));
      const ask =
        (describe: (booking: ReturnType<typeof createBooking>) => readonly [string | object, Document]) =>
        (round: number): Lookup => {
          const [ours, filter] = describe(createBooking(Math.floor((size * (round + 1)) / 26)));
          return {
            options: typeof ours === "string" ? { expression: ours } : ours,
            driver: () => bookings.find(filter).batchSize(1_000).toArray(),
          };
        };
      const lookups = {
        number: ask(({ seat }) => [`seat = ${seat}`, { seat }]),
        text: ask(({ guest }) => [`guest = ${guest}`, { guest }]),
        id: ask(({ _id }) => [`_id = ${_id}`, { _id }]),
        key: ask(({ _id }) => [{ key: `${_id}` }, { _id }]),
        uuid: ask(({ ticket }) => [`ticket = ${ticket}`, { ticket }]),
        nested: ask(({ contact: { mail } }) => [`contact.mail = ${mail}`, { "contact.mail": mail }]),
        compound: ask(({ hall, code }) => [`code = ${code} and hall = ${hall}`, { hall, code }]),
        dates: ask(({ at }) => {
          const end = new Date(at.getTime() + 400_000);
          return [`at >= ${at.toISOString()} and at < ${end.toISOString()}`, { at: { $gte: at, $lt: end } }];
        }),
        absent: ask(({ seat }) => [`guest = X-${seat}`, { guest: `X-${seat}` }]),
        query: ask(({ guest }) => [{ query: JSON.stringify({ guest }) }, { guest }]),
      };
      figures[size] = await compareLookups(
        { connection: { system: "mongodb", url }, path: "/shop/bookings" },
        lookups,
        smoke,
      );
    }
    return figures;
  } finally {
    await client.close();
    await server.stop();
  }
}
