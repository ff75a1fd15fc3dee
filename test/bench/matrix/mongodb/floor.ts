// node floor.cjs <url>: counts the orders whose token contains an "a" by their city, in the client.
// Our `contains` also finds encoded text, which the server cannot, so we fetch both fields of each document, too.
import { MongoClient } from "mongodb";

async function main(url: string): Promise<void> {
  const client = new MongoClient(url);
  const options = { projection: { _id: 0, token: 1, "home.city": 1 }, batchSize: 10_000, enableUtf8Validation: false };
  const cursor = client.db().collection("orders").find({}, options);
  const counts = new Map<string, number>();
  while (await cursor.hasNext())
    for (const { token, home } of cursor.readBufferedDocuments())
      if (/a/i.test(token)) counts.set(home.city, (counts.get(home.city) ?? 0) + 1);
  for (const [city, count] of counts) process.stdout.write(`${JSON.stringify({ values: [city], count })}\n`);
  await client.close();
}

void main(process.argv[2] ?? "");
