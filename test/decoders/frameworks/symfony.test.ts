import assert from "node:assert/strict";
import { CACHED, show } from "./vectors";

const latin1 = (written: string) => Buffer.from(written, "latin1");
const phpString = (content: string) => Buffer.from(`s:${Buffer.byteLength(content)}:"${content}";`);

describe("an entry of Symfony's cache since 6.1", () => {
  it("is shown without its expiry and tags", async () => {
    const entry = 'O:1:"\xa9":2:{s:6:"\x10\x20\x30\x09\xc0\x1e";a:1:{s:4:"city";s:4:"Oslo";}s:4:"shop";s:3:"abc";}';
    assert.equal(await show(latin1(entry), CACHED), 'symfony > php: {"city":"Oslo"}');
  });
});

describe("a cached value of PHP", () => {
  it("is the same in a key, a record and a file", async () => {
    const entry = latin1('a:1:{s:10:"\x9dA\x185\x10\0\0\0\x04_";i:150;}');
    for (const source of [CACHED, { name: "orders", role: "value" }, { name: "/orders", role: "value" }] as const) {
      assert.equal(await show(entry, source), "symfony > php: 150");
      assert.equal(await show(latin1("N;"), source), "php: null");
    }
  });
});

describe("a number of go-redis/cache", () => {
  it("is a guess, unless it has only one byte", async () => {
    assert.equal(await show(latin1("\xcc\x96\0"), CACHED), "go-redis > msgpack (a guess): 150");
    assert.match(await show(latin1("2\0"), CACHED), /^bytes/);
  });
});

describe("a message of Symfony Messenger in Redis", () => {
  /** PHP: addslashes(serialize(new App\Mail($to))), with a private property */
  const toBody = (to: string) => String.raw`O:8:\"App\\Mail\":1:{s:12:\"\0App\\Mail\0to\";s:1:\"${to}\";}`;
  const showBody = async (body: string) =>
    (await show(phpString(JSON.stringify({ body, headers: [] })), CACHED)).split('"$decoded":')[1];

  it("has its decoded body beside the stored one", async () => {
    assert.equal(await showBody(toBody("a")), String.raw`{"body":{"$App\\Mail":{"to":"a"}}}}`);
    assert.equal(
      await showBody(latin1(toBody("\xff")).toString("base64")),
      String.raw`{"body":{"$App\\Mail":{"to":{"base64":"/w=="}}}}}`,
    );
    assert.equal(await showBody('{"to":"a"}'), '{"body":{"to":"a"}}}');
  });

  it("stays as it is if its body is text", async () => assert.equal(await showBody("Dear Ada"), undefined));
});

describe("a repeated value in PHP's serialize", () => {
  it("is shown in both places, unless a class may have counted values of its own", async () => {
    const twice = (first: string, number: number) => `a:3:{i:0;${first}i:1;O:1:"A":1:{s:1:"n";i:7;}i:2;r:${number};}`;
    assert.match(await show(latin1(twice("i:5;", 3)), CACHED), /(\{"\$A":\{"n":7\}\}.*){2}/);
    assert.match(await show(latin1(twice('C:1:"B":4:{i:1;}', 4)), CACHED), /"\$reference":4/);
  });
});
