import { defineKernel } from "../../core/wasm/kernel";
import {
  ANY_KIND,
  AT,
  DEPTH_SHIFT,
  ENTRY,
  HASH_FACTOR,
  KIND,
  LOOSE,
  MAX_DEPTH,
  NOTE,
  RECORD_SHIFT,
  ROOT,
  SEEN_ENTRIES,
  UNUSUAL,
} from "./layout";

/** Names that collide more often leave their record to the parser, so that the time stays linear. */
const MAX_PROBES = 64;

/** Up to four characters as one little-endian number. */
const code = (text: string): number => Buffer.from(text).readUIntLE(0, text.length);
const is = (character: string): string => `(i32.eq $byte ${code(character)})`;
const add = (local: string, amount: number | string): string => `(local.set ${local} (i32.add ${local} ${amount}))`;
const advance = (bytes: number | string): string =>
  `(local.set $byte (i32.load8_u (local.tee $at (i32.add $at ${bytes}))))`;
const failIf = (condition: string): string => `(br_if $fail ${condition})`;
const failUnless = (condition: string): string => failIf(`(i32.eqz ${condition})`);
const write = (byte: number | string): string => `(i32.store8 $to ${byte}) ${add("$to", 1)}`;

/** The test comes before the loop, since V8 checks for interrupts at the start of each. */
const SKIP_SPACE = `
  (if (i32.lt_u $byte 33) (then
    (loop $space
      (if (i32.and (i32.lt_u (i32.sub $byte 1) 32) (i32.shr_u $spaces $byte)) (then
        (local.set $state (i32.or $state (i32.gt_u $stack 16)))
        ${advance(1)}
        (br $space))))))`;

const SKIP_DIGITS = `
  ${failIf("(i32.gt_u (i32.sub $byte 48) 9)")}
  (loop $digits
    (local.set $n (i32.ctz (i32.xor -1 (i8x16.bitmask (i8x16.lt_u (i8x16.sub (v128.load $at) $zeros) $tens)))))
    ${advance("$n")}
    (br_if $digits (i32.eq $n 16)))`;

const NUMBER = `
  (local.set $kind ${KIND.number})
  (if ${is("-")} (then ${advance(1)}))
  (if ${is("0")} (then ${advance(1)}) (else ${SKIP_DIGITS}))
  (if ${is(".")} (then ${advance(1)} ${SKIP_DIGITS}))
  (if (i32.eq (i32.or $byte 32) ${code("e")}) (then
    ${advance(1)}
    (if (i32.or ${is("+")} ${is("-")}) (then ${advance(1)}))
    ${SKIP_DIGITS}))`;

const WORD = `
  (block $word
    (local.set $n (i32.load $at))
    (local.set $kind (select ${KIND.null} ${KIND.boolean} ${is("n")}))
    (if (i32.or (i32.eq $n ${code("true")}) (i32.eq $n ${code("null")})) (then ${advance(4)} (br $word)))
    (if (i32.and ${is("f")} (i32.eq (i32.load offset=1 $at) ${code("alse")})) (then ${advance(5)} (br $word)))
    ${failUnless(`(i32.and $isTable (i32.eq (i32.and $n 0xffffff) ${code("NaN")}))`)}
    (local.set $kind ${KIND.number})
    (local.set $state ${LOOSE})
    ${advance(3)})`;

/** Appends the four digits of the `\u` at `$at` to the bits of `$point`, and moves past them. */
const READ_UNIT = `
  (local.set $n (i32.add $at 6))
  ${advance(2)}
  (loop $hex
    ${failIf(`(i32.gt_u (local.tee $byte (i32.load8_u offset=${AT.hexDigits} $byte)) 15)`)}
    (local.set $point (i32.or (i32.shl $point 4) $byte))
    ${advance(1)}
    (br_if $hex (i32.lt_u $at $n)))`;

const UNICODE_ESCAPE = `
  (local.set $point 0)
  ${READ_UNIT}
  (if (i32.lt_u $point 32) (then
    ;; These are shown with a short escape.
    ${failIf("(i32.lt_u (i32.sub $point 8) 6)")}
    (local.set $kind ${KIND.escaped})
    ${add("$at", -5)}
    ${write(code("\\"))}
    (br $character)))
  (if (i32.lt_u $point 0x80) (then
    (if (i32.or (i32.eq $point ${code('"')}) (i32.eq $point ${code("\\")})) (then
      (local.set $kind ${KIND.escaped})
      ${write(code("\\"))}))
    ${write("$point")}
    (br $character)))
  (if (i32.eq (i32.and $point 0xf800) 0xd800) (then
    ${failIf(`(i32.ne (i32.load16_u $at) ${code("\\u")})`)}
    ${READ_UNIT}
    ${failIf(`(i32.ne (i32.and $point ${0xfc00fc00 | 0}) ${0xd800dc00 | 0})`)}
    (local.set $point (i32.add 0x10000 (i32.or (i32.and (i32.shr_u $point 6) 0xffc00) (i32.and $point 0x3ff))))))
  ;; The number of continuation bytes in UTF-8.
  (local.set $n (i32.add 1 (i32.add (i32.ge_u $point 0x800) (i32.ge_u $point 0x10000))))
  ${write("(i32.or (i32.shr_u 0xff80 $n) (i32.shr_u $point (i32.mul $n 6)))")}
  (loop $continuation
    ${add("$n", -1)}
    ${write("(i32.or 0x80 (i32.and 0x3f (i32.shr_u $point (i32.mul $n 6))))")}
    (br_if $continuation $n))
  (br $character)`;

/**
 * Reads the rest of a string, and replaces needless escapes with UTF-8, so that it can be compared and searched as bytes.
 * Spaces after the closing quote fill the freed bytes: the record keeps its value and its offsets.
 */
const REWRITE_STRING = `
  (local.set $state ${LOOSE})
  (loop $character
    ${failIf("(i32.lt_u (local.tee $byte (i32.load8_u $at)) 32)")}
    (if (i32.ne $byte ${code('"')}) (then
      (if ${is("\\")} (then
        (if (i32.eq (i32.load8_u offset=1 $at) ${code("u")}) (then ${UNICODE_ESCAPE}))
        ${advance(1)}
        (if (i32.ne $byte ${code("/")}) (then
          ${failUnless(`(i32.load8_u offset=${AT.escapes} $byte)`)}
          (local.set $kind ${KIND.escaped})
          ${write(code("\\"))}))))
      ${write("$byte")}
      ${add("$at", 1)}
      (br $character))))
  (if (i32.lt_u (local.tee $n $to) $at) (then
    (i32.store8 ${AT.isRewritten} 1)
    (i32.store8 $to $byte)
    (loop $pad
      (i32.store8 (local.tee $n (i32.add $n 1)) 32)
      (br_if $pad (i32.lt_u $n $at)))))`;

const STRING = `
  (local.set $kind ${KIND.text})
  (local.set $from (local.tee $at (i32.add $at 1)))
  (loop $plain
    (local.set $vector (v128.load $at))
    (local.set $n (i8x16.bitmask (v128.or
      (v128.or (i8x16.eq $vector $quotes) (i8x16.eq $vector $backslashes))
      (i8x16.lt_u $vector $blanks))))
    (if (i32.eqz $n) (then ${add("$at", 16)} (br $plain))))
  ${advance("(i32.ctz $n)")}
  (local.set $to $at)
  (if (i32.ne $byte ${code('"')}) (then ${REWRITE_STRING}))
  ${advance(1)}`;

const mix = (word: string): string => `
  (local.set $hash (i32.mul (i32.xor $hash ${word}) ${HASH_FACTOR}))
  (local.set $hash (i32.xor $hash (i32.shr_u $hash 15)))`;

/** The same as `hashName` in plan.ts. */
const HASH_NAME = `
  (local.set $hash (i32.mul $parent ${HASH_FACTOR}))
  (local.set $n $from)
  (loop $words
    (if (i32.ge_u (i32.sub $to $n) 4) (then ${mix("(i32.load $n)")} ${add("$n", 4)} (br $words))))
  ${mix("(i32.and (i32.load $n) (i32.sub (i32.shl 1 (i32.shl (i32.sub $to $n) 3)) 1))")}`;

const PROBE_NEXT = `${failIf(`(i32.gt_u (local.tee $probes (i32.add $probes 1)) ${MAX_PROBES})`)} (br $probe)`;

/** An entry has the stamp of its object and the hash of a name. Those of earlier records are lower, and count as free. */
const REJECT_DUPLICATE = `
  (local.set $probes 0)
  (loop $probe
    (local.set $slot (i32.shl (i32.and (i32.add (i32.add $hash $probes) (i32.mul $object 97)) ${SEEN_ENTRIES - 1}) 3))
    (if (i32.ge_u (local.tee $n (i32.load offset=${AT.seen} $slot)) $stamp) (then
      ${failIf(`(i32.and (i32.eq $n (i32.add $stamp $object)) (i32.eq (i32.load offset=${AT.seen + 4} $slot) $hash))`)}
      ${PROBE_NEXT})))
  (i32.store offset=${AT.seen} $slot (i32.add $stamp $object))
  (i32.store offset=${AT.seen + 4} $slot $hash)
  ${add("$names", 1)}`;

const planned = (field: keyof typeof ENTRY): string => `(i32.load offset=${AT.plan + ENTRY[field]} $entry)`;

const TAKE_MEMBER = `
  (local.set $previous $entry)
  (local.set $kinds ${planned("kinds")})
  (local.set $cell ${planned("cell")})
  (local.set $id ${planned("id")})`;

const FIND_MEMBER = `
  (local.set $probes 0)
  (block $found
    (loop $probe
      (local.set $entry (i32.mul (i32.and (i32.add $hash $probes) $mask) ${ENTRY.bytes}))
      (if (i32.eqz ${planned("parent")}) (then
        ${failIf(`(i32.and $isTable (i32.eq $parent ${ROOT}))`)}
        (br $found)))
      (if (i32.ne ${planned("hash")} $hash) (then ${PROBE_NEXT})))
    ;; Another name with the same hash is rare enough for the parser.
    ${failIf(`(i32.or (i32.ne ${planned("parent")} $parent) (i32.ne ${planned("length")} (i32.sub $to $from)))`)}
    (local.set $point ${planned("name")})
    (loop $compare
      (local.set $n (i32.ctz (i32.or 0x10000 (i8x16.bitmask (i8x16.ne (v128.load $from) (v128.load $point))))))
      (if (i32.lt_u (local.tee $from (i32.add $from $n)) $to) (then
        ${failIf("(i32.ne $n 16)")}
        ${add("$point", 16)}
        (br $compare))))
    (i32.store offset=${AT.plan + ENTRY.next} $previous $entry)
    ${TAKE_MEMBER})`;

/** Most records have the same order, so a name is first compared with the one that last followed the previous member. */
const PREDICT_MEMBER = `
  (local.set $entry (i32.load offset=${AT.plan + ENTRY.next} $previous))
  (local.set $n (i32.ctz (i32.or 0x10000 (i8x16.bitmask (i8x16.ne (v128.load offset=1 $at) (v128.load ${planned("name")}))))))
  (if (i32.and (i32.gt_u $n ${planned("length")}) (i32.eq ${planned("parent")} $parent)) (then
    ${advance(`(i32.add ${planned("length")} 2)`)}
    (local.set $hash ${planned("hash")})
    ${TAKE_MEMBER}
    (br $named)))`;

const keep = (array: number, offset: string): string =>
  `(i32.store offset=${array} (i32.shl (i32.add $cell $record) 2) ${offset})`;

const note = (field: number, value: string): string => `(i32.store offset=${AT.notes + 4 * field} $notes ${value})`;

const KEEP_VALUE = `
  ${failUnless("(i32.and $kind $kinds)")}
  (if $cell (then
    (if $lists
      (then
        ${note(NOTE.cell, "$cell")}
        ${note(NOTE.start, "$from")}
        ${note(NOTE.end, "$to")}
        ${note(NOTE.facts, `(i32.or (i32.or $kind (i32.shl $stack ${DEPTH_SHIFT})) (i32.shl $record ${RECORD_SHIFT}))`)}
        ${add("$notes", 4 * NOTE.length)})
      (else
        (i32.store8 offset=${AT.kinds} (i32.add $cell $record) $kind)
        ${keep(AT.starts, "$from")}
        ${keep(AT.ends, "$to")}))))`;

/** 1 in a list whose items are noted, and otherwise 0. */
const IS_IN_LIST = `(i32.and $isTable (i32.eq $close ${code("]")}))`;

const FRAME = ["$close", "$object", "$parent", "$cell"];

const OPEN = `
  (local.set $kind (select ${KIND.object} ${KIND.list} ${is("{")}))
  ${KEEP_VALUE}
  ${failIf(`(i32.eq $stack ${16 * MAX_DEPTH})`)}
  ${FRAME.map((local, nth) => `(i32.store offset=${AT.stack + 4 * nth} $stack ${local})`).join("")}
  ${add("$stack", 16)}
  ;; In ASCII, each closing bracket is two places after its opening one.
  (local.set $close (i32.add $byte 2))
  ${add("$lists", IS_IN_LIST)}
  (local.set $object $names)
  (local.set $parent $id)
  ${advance(1)}`;

const CLOSE = `
  ${advance(1)}
  (local.set $lists (i32.sub $lists ${IS_IN_LIST}))
  ${add("$stack", -16)}
  ${FRAME.map((local, nth) => `(local.set ${local} (i32.load offset=${AT.stack + 4 * nth} $stack))`).join("")}
  (if (select 0 $cell $lists) (then ${keep(AT.ends, "$at")}))`;

const expect = (id: number, isName: number | string): string =>
  `(local.set $cell 0) (local.set $kinds ${ANY_KIND}) (local.set $id ${id}) (local.set $isName ${isName})`;
const NEXT_ITEM = `
  (if ${IS_IN_LIST} (then (local.set $kinds ${ANY_KIND}) (local.set $id $parent) (br $token)))
  ${expect(0, `(i32.eq $close ${code("}")})`)}
  (br $token)`;

const RECORD = `
  ${failUnless(is("{"))}
  ${expect(ROOT, 0)}
  (loop $token
    ${SKIP_SPACE}
    (block $kept
      (block $scalar
        (if ${is('"')} (then
          (block $named
            (if (select $parent 0 $isName) (then ${PREDICT_MEMBER}))
            ${STRING}
            (br_if $scalar (i32.eqz $isName))
            ${failIf(`(i32.ne $kind ${KIND.text})`)}
            ${HASH_NAME}
            (if $parent (then ${FIND_MEMBER})))
          ${REJECT_DUPLICATE}
          ${SKIP_SPACE}
          ${failUnless(is(":"))}
          ${advance(1)}
          (local.set $isName 0)
          (br $token)))
        ${failIf("$isName")}
        (local.set $from $at)
        (if (i32.eq (i32.or $byte 32) ${code("{")}) (then
          ${OPEN}
          ${SKIP_SPACE}
          (br_if $kept (i32.eq $byte $close))
          ${NEXT_ITEM}))
        (if (i32.gt_u $byte ${code("9")}) (then ${WORD}) (else ${NUMBER}))
        (local.set $to $at))
      ${KEEP_VALUE})
    (loop $after
      ${SKIP_SPACE}
      (if $stack (then
        (if ${is(",")} (then ${advance(1)} ${NEXT_ITEM}))
        ${failIf("(i32.ne $byte $close)")}
        ${CLOSE}
        (br $after)))))`;

const LOCALS = [
  "at byte break spaces", // the position and its byte; what ends a record; a bit for each space, modulo 32
  "record start state names", // the record: its index and offset, and the number of its names so far
  "stack close object parent", // the open object or list: its closing bracket, `names` at its start, its id in the plan
  "lists notes", // the number of open lists in a table; the bytes of all notes
  "isName cell kinds id", // what the plan says of the next token
  "kind from to", // the token
  "n point hash entry previous slot probes",
].flatMap((names) => names.split(" "));
const SPLATS = Object.entries({ quotes: code('"'), backslashes: code("\\"), blanks: 32, zeros: code("0"), tens: 10 });

/**
 * Checks the syntax of JSON objects, and notes where the members of a plan are. Returns the number of records.
 * In a table, each record ends with a line feed, may have NaN, and is unusual if the plan lacks one of its own members.
 * Otherwise a record ends with a zero byte. `$stamp` must exceed that of the last run by more than its bytes.
 */
const SOURCE = `
(func (param $end i32) (param $maxRecords i32) (param $isTable i32) (param $mask i32) (param $stamp i32) (result i32)
  ${LOCALS.map((name) => `(local $${name} i32)`).join("")}
  (local $vector v128)
  ${SPLATS.map(([name]) => `(local $${name} v128)`).join("")}
  ${SPLATS.map(([name, byte]) => `(local.set $${name} (i8x16.splat ${byte}))`).join("")}
  (local.set $break (select 10 0 $isTable))
  (local.set $spaces (i32.or ${1 | (1 << 9) | (1 << 13)} (select 0 ${1 << 10} $isTable)))
  (loop $records
    (i32.store offset=${AT.recordStarts} (i32.shl $record 2) (local.tee $start $at))
    (if (i32.or (i32.ge_u $at $end) (i32.eq $record $maxRecords)) (then
      (i32.store ${AT.noteBytes} $notes)
      (return $record)))
    ${add("$stamp", "$names")}
    (local.set $names 0)
    (local.set $state 0)
    (local.set $stack 0)
    (local.set $lists 0)
    ${advance(0)}
    ${SKIP_SPACE}
    (if ${is("\n")} (then ${add("$at", 1)} (br $records)))
    (block $done
      (block $fail
        ${RECORD}
        (br_if $done (i32.eq $byte $break)))
      (local.set $state ${UNUSUAL})
      (local.set $at $start)
      (loop $rest
        (if (i32.ne (i32.load8_u $at) $break) (then ${add("$at", 1)} (br $rest)))))
    (i32.store8 offset=${AT.states} $record $state)
    ${add("$record", 1)}
    ${add("$at", 1)}
    (br $records))
  $record)`;

export const getJsonKernel = defineKernel(SOURCE, AT.end, (memory) => {
  memory.fill(0xff, AT.hexDigits, AT.hexDigits + 256);
  for (const digit of "0123456789abcdefABCDEF") memory[AT.hexDigits + code(digit)] = Number.parseInt(digit, 16);
  for (const letter of '"\\bfnrt') memory[AT.escapes + code(letter)] = 1;
});
