;; Checks the syntax of JSON objects, and notes where the members of a plan are. Begin with `run`, at the end.
;; A record that is invalid, or merely rare, gets the state UNUSUAL and is left to the parser.
;;
;; The input is at address 0 and ends with a zero byte. A branch to $fail gives up on the record.
;;
;; The constants of layout.ts are written as numbers, since an offset must be a literal. Each is followed by its name
;; in a comment, by which test/core/kernels.test.ts checks it.
(module
  (import "kernel" "memory" (memory 1))

  ;; Returns the UTF-16 code unit of the \uXXXX at $at. It is negative if a digit is invalid, since the table has -1.
  (func $readUnit (param $at i32) (result i32)
    (local $end i32) (local $unit i32)
    (local.set $end (i32.add (local.get $at) (i32.const 4)))
    (loop $digits
      (local.set $unit (i32.or
        (i32.shl (local.get $unit) (i32.const 4))
        (i32.load8_s offset=0x1000c0 (;AT.hexDigits;) (i32.load8_u offset=2 (local.get $at)))))
      (br_if $digits (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 1))) (local.get $end))))
    (local.get $unit))

  ;; Writes a code point beyond ASCII as UTF-8, and returns the position after it.
  (func $writeUtf8 (param $to i32) (param $point i32) (result i32)
    (local $rest i32) ;; The number of continuation bytes that are still to be written.
    (local.set $rest (i32.add (i32.const 1)
      (i32.add (i32.ge_u (local.get $point) (i32.const 0x800)) (i32.ge_u (local.get $point) (i32.const 0x10000)))))
    (i32.store8 (local.get $to) (i32.or
      (i32.shr_u (i32.const 0xff80) (local.get $rest))
      (i32.shr_u (local.get $point) (i32.mul (local.get $rest) (i32.const 6)))))
    (loop $continuation
      (local.set $rest (i32.sub (local.get $rest) (i32.const 1)))
      (local.set $to (i32.add (local.get $to) (i32.const 1)))
      (i32.store8 (local.get $to) (i32.or (i32.const 0x80)
        (i32.and (i32.const 0x3f) (i32.shr_u (local.get $point) (i32.mul (local.get $rest) (i32.const 6))))))
      (br_if $continuation (local.get $rest)))
    (i32.add (local.get $to) (i32.const 1)))

  ;; Reads the rest of a string, and replaces needless escapes with UTF-8, so that it can be compared and searched as
  ;; bytes. Spaces after the closing quote fill the freed bytes: the record keeps its value and its offsets.
  ;; Returns the old and the new position of the closing quote, and the kind of the string. All are 0 if it is unusual.
  (func $rewriteString (param $at i32) (result i32 i32 i32)
    (local $to i32) (local $kind i32) (local $byte i32) (local $point i32) (local $low i32) (local $pad i32)
    (local.set $to (local.get $at))
    (local.set $kind (i32.const 1 (;KIND.text;)))
    (block $fail
      (block $closed
        (loop $character
          (local.set $byte (i32.load8_u (local.get $at)))
          (br_if $fail (i32.lt_u (local.get $byte) (i32.const 32)))
          (br_if $closed (i32.eq (local.get $byte) (i32.const 0x22 (;'"';))))
          ;; A branch to $plain writes $byte. A branch to $escaped writes a backslash before it.
          (block $plain
            (br_if $plain (i32.ne (local.get $byte) (i32.const 0x5c (;'\';))))
            (block $escaped
              (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
              (if (i32.ne (local.get $byte) (i32.const 0x75 (;'u';))) (then
                (br_if $plain (i32.eq (local.get $byte) (i32.const 0x2f (;'/';))))
                (br_if $escaped (i32.load8_u offset=0x100200 (;AT.escapes;) (local.get $byte)))
                (br $fail)))

              (local.set $point (call $readUnit (i32.sub (local.get $at) (i32.const 1))))
              (br_if $fail (i32.lt_s (local.get $point) (i32.const 0)))
              ;; The characters from 8 to 13 are shown with a short escape. Other control characters keep theirs.
              (br_if $fail (i32.lt_u (i32.sub (local.get $point) (i32.const 8)) (i32.const 6)))
              (br_if $escaped (i32.lt_u (local.get $point) (i32.const 32)))
              (local.set $at (i32.add (local.get $at) (i32.const 4)))
              (if (i32.lt_u (local.get $point) (i32.const 0x80)) (then
                (local.set $byte (local.get $point))
                (br_if $escaped (i32.eq (local.get $byte) (i32.const 0x22 (;'"';))))
                (br_if $escaped (i32.eq (local.get $byte) (i32.const 0x5c (;'\';))))
                (br $plain)))

              (local.set $at (i32.add (local.get $at) (i32.const 1)))
              ;; A surrogate must be a high one that is followed by a low one.
              (if (i32.eq (i32.and (local.get $point) (i32.const 0xf800)) (i32.const 0xd800)) (then
                (br_if $fail (i32.ge_u (local.get $point) (i32.const 0xdc00)))
                (br_if $fail (i32.ne (i32.load16_u (local.get $at)) (i32.const 0x755c (;'\u';))))
                (local.set $low (i32.sub (call $readUnit (local.get $at)) (i32.const 0xdc00)))
                (br_if $fail (i32.gt_u (local.get $low) (i32.const 0x3ff)))
                (local.set $at (i32.add (local.get $at) (i32.const 6)))
                (local.set $point (i32.add (i32.const 0x10000)
                  (i32.or (i32.shl (i32.and (local.get $point) (i32.const 0x3ff)) (i32.const 10)) (local.get $low))))))
              (local.set $to (call $writeUtf8 (local.get $to) (local.get $point)))
              (br $character))
            (local.set $kind (i32.const 2 (;KIND.escaped;)))
            (i32.store8 (local.get $to) (i32.const 0x5c (;'\';)))
            (local.set $to (i32.add (local.get $to) (i32.const 1))))
          (i32.store8 (local.get $to) (local.get $byte))
          (local.set $to (i32.add (local.get $to) (i32.const 1)))
          (local.set $at (i32.add (local.get $at) (i32.const 1)))
          (br $character)))

      (if (i32.lt_u (local.tee $pad (local.get $to)) (local.get $at)) (then
        (i32.store8 (i32.const 0x100040 (;AT.isRewritten;)) (i32.const 1))
        (i32.store8 (local.get $to) (i32.const 0x22 (;'"';)))
        (loop $spaces
          (i32.store8 (local.tee $pad (i32.add (local.get $pad) (i32.const 1))) (i32.const 32))
          (br_if $spaces (i32.lt_u (local.get $pad) (local.get $at))))))
      (return (local.get $at) (local.get $to) (local.get $kind)))
    (return (i32.const 0) (i32.const 0) (i32.const 0)))

  ;; Scans the input up to $end, and returns the number of records. In a table, each record ends with a line feed, may
  ;; have NaN, and is unusual if the plan lacks one of its own members. Otherwise a record ends with a zero byte.
  ;; $stamp must exceed that of the last run by more than its bytes.
  ;;
  ;; Only escapes have functions of their own. With calls for numbers and names, the scan was measurably slower.
  (func (export "run")
    (param $end i32) (param $maxRecords i32) (param $isTable i32) (param $mask i32) (param $stamp i32) (result i32)
    ;; The position, its byte, the byte that ends a record, and a bit for each kind of white space, modulo 32.
    (local $at i32) (local $byte i32) (local $break i32) (local $spaces i32)
    ;; The record's index, offset and state, and the number of its names so far.
    (local $record i32) (local $start i32) (local $state i32) (local $names i32)
    ;; The open object or list: 16 times its depth, its closing bracket, $names at its start, and its ID in the plan.
    (local $stack i32) (local $close i32) (local $object i32) (local $parent i32)
    ;; The number of open lists in a table, and the bytes of all notes.
    (local $lists i32) (local $notes i32)
    ;; Whether the next token is a name, and what the plan says of the next value.
    (local $isName i32) (local $cell i32) (local $kinds i32) (local $id i32)
    ;; The token's kind and range.
    (local $kind i32) (local $from i32) (local $to i32)
    ;; The name's hash, its entry in the plan, and the entry of the name before it.
    (local $hash i32) (local $entry i32) (local $previous i32)
    ;; These hold intermediate results.
    (local $n i32) (local $name i32) (local $slot i32) (local $probes i32) (local $vector v128)
    (local $quotes v128) (local $backslashes v128) (local $blanks v128) (local $zeros v128) (local $tens v128)

    (local.set $quotes (i8x16.splat (i32.const 0x22 (;'"';))))
    (local.set $backslashes (i8x16.splat (i32.const 0x5c (;'\';))))
    (local.set $blanks (i8x16.splat (i32.const 32)))
    (local.set $zeros (i8x16.splat (i32.const 0x30 (;'0';))))
    (local.set $tens (i8x16.splat (i32.const 10)))
    (local.set $previous (i32.const 0x34a8c0 (;AT.plan;)))
    (local.set $break (select (i32.const 10) (i32.const 0) (local.get $isTable)))
    ;; White space is the space, the tab and the carriage return, and outside a table also the line feed.
    (local.set $spaces (select (i32.const 0x2201) (i32.const 0x2601) (local.get $isTable)))

    (loop $records
      (local.set $start (local.get $at))
      (i32.store offset=0x100780 (;AT.recordStarts;) (i32.shl (local.get $record) (i32.const 2)) (local.get $at))
      (if
        (i32.or (i32.ge_u (local.get $at) (local.get $end)) (i32.eq (local.get $record) (local.get $maxRecords))) (then
        (i32.store (i32.const 0x100080 (;AT.noteBytes;)) (local.get $notes))
        (return (local.get $record))))
      (local.set $stamp (i32.add (local.get $stamp) (local.get $names)))
      (local.set $names (i32.const 0))
      (local.set $state (i32.const 0))
      (local.set $stack (i32.const 0))
      (local.set $lists (i32.const 0))
      (local.set $byte (i32.load8_u (local.get $at)))
      ;; Skip white space. The first test comes before the loop, since V8 checks for interrupts at the start of each.
      (if (i32.le_u (local.get $byte) (i32.const 32)) (then
        (loop $space
          (if (i32.and
                (i32.lt_u (i32.sub (local.get $byte) (i32.const 1)) (i32.const 32))
                (i32.shr_u (local.get $spaces) (local.get $byte))) (then
            (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
            (br $space))))))
      ;; A blank line is not a record.
      (if (i32.eq (local.get $byte) (i32.const 10)) (then
        (local.set $at (i32.add (local.get $at) (i32.const 1)))
        (br $records)))

      (block $done
        (block $fail
          (br_if $fail (i32.ne (local.get $byte) (i32.const 0x7b (;'{';))))
          (local.set $cell (i32.const 0))
          (local.set $kinds (i32.const 127 (;ANY_KIND;)))
          (local.set $id (i32.const 1 (;ROOT;)))
          (local.set $isName (i32.const 0))

          (loop $token
            ;; Skip white space. Inside a nested value, it makes the record LOOSE, which is 1.
            (if (i32.le_u (local.get $byte) (i32.const 32)) (then
              (loop $space
                (if (i32.and
                      (i32.lt_u (i32.sub (local.get $byte) (i32.const 1)) (i32.const 32))
                      (i32.shr_u (local.get $spaces) (local.get $byte))) (then
                  (local.set $state (i32.or (local.get $state) (i32.gt_u (local.get $stack) (i32.const 16))))
                  (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                  (br $space))))))

            ;; Step 1: Read a token. A name continues with the next token, and a value leaves this block.
            (block $value
              (if (i32.eq (local.get $byte) (i32.const 0x22 (;'"';))) (then
                (block $named
                  (block $planned
                    ;; Most records have the same order, so try the name that last followed the previous one.
                    (if (select (local.get $parent) (i32.const 0) (local.get $isName)) (then
                      (local.set $entry
                        (i32.add (i32.const 0x34a8c0 (;AT.plan;))
                          (i32.load offset=28 (;ENTRY.next;) (local.get $previous))))
                      (local.set $n (i32.ctz (i32.or (i32.const 0x10000) (i8x16.bitmask (i8x16.ne
                        (v128.load offset=1 (local.get $at))
                        (v128.load (i32.load offset=12 (;ENTRY.name;) (local.get $entry))))))))
                      (if (i32.and
                            (i32.gt_u (local.get $n) (i32.load offset=8 (;ENTRY.length;) (local.get $entry)))
                            (i32.eq (local.get $parent) (i32.load offset=4 (;ENTRY.parent;) (local.get $entry))))
                        (then
                          (local.set $n (i32.add (i32.load offset=8 (;ENTRY.length;) (local.get $entry)) (i32.const 2)))
                          (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (local.get $n)))))
                          (local.set $hash (i32.load offset=0 (;ENTRY.hash;) (local.get $entry)))
                          (br $planned)))))

                    ;; Find the first quote, backslash or control character of the string.
                    (local.set $kind (i32.const 1 (;KIND.text;)))
                    (local.set $from (local.tee $at (i32.add (local.get $at) (i32.const 1))))
                    (loop $plain
                      (local.set $vector (v128.load (local.get $at)))
                      (local.set $n (i8x16.bitmask (v128.or
                        (v128.or
                          (i8x16.eq (local.get $vector) (local.get $quotes))
                          (i8x16.eq (local.get $vector) (local.get $backslashes)))
                        (i8x16.lt_u (local.get $vector) (local.get $blanks)))))
                      (if (i32.eqz (local.get $n)) (then
                        (local.set $at (i32.add (local.get $at) (i32.const 16)))
                        (br $plain))))
                    (local.set $to (local.tee $at (i32.add (local.get $at) (i32.ctz (local.get $n)))))
                    (if (i32.ne (i32.load8_u (local.get $at)) (i32.const 0x22 (;'"';))) (then
                      (local.set $state (i32.const 1 (;LOOSE;)))
                      (call $rewriteString (local.get $at))
                      (local.set $kind)
                      (local.set $to)
                      (local.set $at)
                      (br_if $fail (i32.eqz (local.get $at)))))
                    (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                    (br_if $value (i32.eqz (local.get $isName)))

                    ;; Compute the same hash of the name as `hashName` in plan.ts.
                    (br_if $fail (i32.ne (local.get $kind) (i32.const 1 (;KIND.text;))))
                    (local.set $hash (i32.mul (local.get $parent) (i32.const 0x2c1b3c6d (;HASH_FACTOR;))))
                    (local.set $n (local.get $from))
                    (loop $words
                      (if (i32.ge_u (i32.sub (local.get $to) (local.get $n)) (i32.const 4)) (then
                        (local.set $hash (i32.mul (i32.xor (local.get $hash) (i32.load (local.get $n)))
                          (i32.const 0x2c1b3c6d (;HASH_FACTOR;))))
                        (local.set $hash (i32.xor (local.get $hash) (i32.shr_u (local.get $hash) (i32.const 15))))
                        (local.set $n (i32.add (local.get $n) (i32.const 4)))
                        (br $words))))
                    ;; The last word has zero to three bytes of the name.
                    (local.set $n (i32.and (i32.load (local.get $n)) (i32.sub
                      (i32.shl (i32.const 1) (i32.shl (i32.sub (local.get $to) (local.get $n)) (i32.const 3)))
                      (i32.const 1))))
                    (local.set $hash (i32.mul (i32.xor (local.get $hash) (local.get $n))
                      (i32.const 0x2c1b3c6d (;HASH_FACTOR;))))
                    (local.set $hash (i32.xor (local.get $hash) (i32.shr_u (local.get $hash) (i32.const 15))))

                    ;; Look up the name in the plan, unless the plan lacks its object.
                    (br_if $named (i32.eqz (local.get $parent)))
                    (local.set $probes (i32.const 0))
                    (loop $probe
                      (local.set $entry (i32.add (i32.const 0x34a8c0 (;AT.plan;)) (i32.mul
                        (i32.and (i32.add (local.get $hash) (local.get $probes)) (local.get $mask))
                        (i32.const 32 (;ENTRY.bytes;)))))
                      (if (i32.eqz (i32.load offset=4 (;ENTRY.parent;) (local.get $entry))) (then
                        (br_if $fail (i32.and (local.get $isTable) (i32.eq (local.get $parent) (i32.const 1 (;ROOT;)))))
                        (br $named)))
                      (if (i32.ne (i32.load offset=0 (;ENTRY.hash;) (local.get $entry)) (local.get $hash)) (then
                        (local.set $probes (i32.add (local.get $probes) (i32.const 1)))
                        (br_if $fail (i32.gt_u (local.get $probes) (i32.const 64 (;MAX_PROBES;))))
                        (br $probe))))
                    ;; Another name with the same hash is rare enough for the parser.
                    (br_if $fail (i32.ne (i32.load offset=4 (;ENTRY.parent;) (local.get $entry)) (local.get $parent)))
                    (br_if $fail (i32.ne
                      (i32.load offset=8 (;ENTRY.length;) (local.get $entry))
                      (i32.sub (local.get $to) (local.get $from))))
                    (local.set $name (i32.load offset=12 (;ENTRY.name;) (local.get $entry)))
                    (loop $compare
                      (local.set $n (i32.ctz (i32.or (i32.const 0x10000)
                        (i8x16.bitmask (i8x16.ne (v128.load (local.get $from)) (v128.load (local.get $name)))))))
                      (if (i32.lt_u (local.tee $from (i32.add (local.get $from) (local.get $n))) (local.get $to)) (then
                        (br_if $fail (i32.ne (local.get $n) (i32.const 16)))
                        (local.set $name (i32.add (local.get $name) (i32.const 16)))
                        (br $compare))))
                    (i32.store offset=28 (;ENTRY.next;) (local.get $previous)
                      (i32.sub (local.get $entry) (i32.const 0x34a8c0 (;AT.plan;)))))
                  (local.set $previous (local.get $entry))
                  (local.set $kinds (i32.load offset=16 (;ENTRY.kinds;) (local.get $entry)))
                  (local.set $cell (i32.load offset=20 (;ENTRY.cell;) (local.get $entry)))
                  (local.set $id (i32.load offset=24 (;ENTRY.id;) (local.get $entry))))

                ;; Reject a duplicate name. A slot has the stamp of an object and the hash of a name.
                ;; The stamps of earlier records are lower, so their slots count as free.
                (local.set $n (i32.add (local.get $hash) (i32.mul (local.get $object) (i32.const 97))))
                (local.set $slot (i32.shl
                  (i32.rem_u (local.get $n) (i32.const 0x20000 (;SEEN_ENTRIES;))) (i32.const 3)))
                (if (i32.ge_u (i32.load offset=0x144a940 (;AT.seen;) (local.get $slot)) (local.get $stamp)) (then
                  (local.set $probes (i32.const 0))
                  (loop $probe
                    (br_if $fail (i32.and
                      (i32.eq (i32.load offset=0x144a940 (;AT.seen;) (local.get $slot))
                        (i32.add (local.get $stamp) (local.get $object)))
                      (i32.eq (i32.load offset=0x144a940 (;AT.seen;) (i32.add (local.get $slot) (i32.const 4)))
                        (local.get $hash))))
                    (local.set $probes (i32.add (local.get $probes) (i32.const 1)))
                    (br_if $fail (i32.gt_u (local.get $probes) (i32.const 64 (;MAX_PROBES;))))
                    (local.set $slot (i32.shl
                      (i32.rem_u (i32.add (local.get $n) (local.get $probes)) (i32.const 0x20000 (;SEEN_ENTRIES;)))
                      (i32.const 3)))
                    (br_if $probe
                      (i32.ge_u (i32.load offset=0x144a940 (;AT.seen;) (local.get $slot)) (local.get $stamp))))))
                (i32.store offset=0x144a940 (;AT.seen;) (local.get $slot)
                  (i32.add (local.get $stamp) (local.get $object)))
                (i32.store offset=0x144a940 (;AT.seen;) (i32.add (local.get $slot) (i32.const 4)) (local.get $hash))
                (local.set $names (i32.add (local.get $names) (i32.const 1)))

                ;; Skip white space and the colon.
                (if (i32.le_u (local.get $byte) (i32.const 32)) (then
                  (loop $space
                    (if (i32.and
                          (i32.lt_u (i32.sub (local.get $byte) (i32.const 1)) (i32.const 32))
                          (i32.shr_u (local.get $spaces) (local.get $byte))) (then
                      (local.set $state (i32.or (local.get $state) (i32.gt_u (local.get $stack) (i32.const 16))))
                      (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                      (br $space))))))
                (br_if $fail (i32.ne (local.get $byte) (i32.const 0x3a (;':';))))
                (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                (local.set $isName (i32.const 0))
                (br $token)))

              (br_if $fail (local.get $isName))
              (local.set $from (local.get $at))
              ;; The two opening brackets differ only in the bit 32.
              (if (i32.eq (i32.or (local.get $byte) (i32.const 32)) (i32.const 0x7b (;'{';))) (then
                (local.set $kind (select (i32.const 32 (;KIND.object;)) (i32.const 64 (;KIND.list;))
                  (i32.eq (local.get $byte) (i32.const 0x7b (;'{';)))))
                (br $value)))
              (block $scalar
                (local.set $kind (i32.const 4 (;KIND.number;)))
                (if (i32.le_u (local.get $byte) (i32.const 0x39 (;'9';))) (then
                  ;; A number has an integer part, and may have a fraction and an exponent.
                  (if (i32.eq (local.get $byte) (i32.const 0x2d (;'-';))) (then
                    (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))))
                  (if (i32.eq (local.get $byte) (i32.const 0x30 (;'0';)))
                    (then
                      (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1))))))
                    (else
                      (br_if $fail (i32.gt_u (i32.sub (local.get $byte) (i32.const 0x30 (;'0';))) (i32.const 9)))
                      (loop $digits
                        (local.set $n (i32.ctz (i32.xor (i32.const -1) (i8x16.bitmask
                          (i8x16.lt_u (i8x16.sub (v128.load (local.get $at)) (local.get $zeros)) (local.get $tens))))))
                        (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (local.get $n)))))
                        (br_if $digits (i32.eq (local.get $n) (i32.const 16))))))
                  (if (i32.eq (local.get $byte) (i32.const 0x2e (;'.';))) (then
                    (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                    (br_if $fail (i32.gt_u (i32.sub (local.get $byte) (i32.const 0x30 (;'0';))) (i32.const 9)))
                    (loop $digits
                      (local.set $n (i32.ctz (i32.xor (i32.const -1) (i8x16.bitmask
                        (i8x16.lt_u (i8x16.sub (v128.load (local.get $at)) (local.get $zeros)) (local.get $tens))))))
                      (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (local.get $n)))))
                      (br_if $digits (i32.eq (local.get $n) (i32.const 16))))))
                  (br_if $scalar (i32.ne (i32.or (local.get $byte) (i32.const 32)) (i32.const 0x65 (;'e';))))
                  (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                  (if (i32.or
                        (i32.eq (local.get $byte) (i32.const 0x2b (;'+';)))
                        (i32.eq (local.get $byte) (i32.const 0x2d (;'-';)))) (then
                    (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))))
                  (br_if $fail (i32.gt_u (i32.sub (local.get $byte) (i32.const 0x30 (;'0';))) (i32.const 9)))
                  (loop $digits
                    (local.set $n (i32.ctz (i32.xor (i32.const -1) (i8x16.bitmask
                      (i8x16.lt_u (i8x16.sub (v128.load (local.get $at)) (local.get $zeros)) (local.get $tens))))))
                    (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (local.get $n)))))
                    (br_if $digits (i32.eq (local.get $n) (i32.const 16))))
                  (br $scalar)))
                ;; A word is compared as one little-endian number.
                (local.set $n (i32.load (local.get $from)))
                (local.set $at (i32.add (local.get $from) (i32.const 4)))
                (local.set $kind (i32.const 16 (;KIND.null;)))
                (br_if $scalar (i32.eq (local.get $n) (i32.const 0x6c6c756e (;'null';))))
                (local.set $kind (i32.const 8 (;KIND.boolean;)))
                (br_if $scalar (i32.eq (local.get $n) (i32.const 0x65757274 (;'true';))))
                (local.set $at (i32.add (local.get $from) (i32.const 5)))
                (br_if $scalar (i32.and
                  (i32.eq (local.get $n) (i32.const 0x736c6166 (;'fals';)))
                  (i32.eq (i32.load8_u offset=4 (local.get $from)) (i32.const 0x65 (;'e';)))))
                (br_if $fail (i32.eqz (local.get $isTable)))
                (br_if $fail (i32.ne (i32.and (local.get $n) (i32.const 0xffffff)) (i32.const 0x4e614e (;'NaN';))))
                (local.set $at (i32.add (local.get $from) (i32.const 3)))
                (local.set $kind (i32.const 4 (;KIND.number;)))
                (local.set $state (i32.const 1 (;LOOSE;))))
              (local.set $byte (i32.load8_u (local.tee $to (local.get $at)))))

            ;; Step 2: Keep the value if the plan has a cell for it. Inside a list, it becomes a note (see NOTE).
            (br_if $fail (i32.eqz (i32.and (local.get $kind) (local.get $kinds))))
            (if (local.get $cell) (then
              (if (local.get $lists)
                (then
                  (local.set $slot (i32.add (i32.const 0x44a900 (;AT.notes;)) (local.get $notes)))
                  (i32.store (local.get $slot) (local.get $cell))
                  (i32.store offset=4 (local.get $slot) (local.get $from))
                  (i32.store offset=8 (local.get $slot) (local.get $to))
                  (i32.store offset=12 (local.get $slot) (i32.or
                    (i32.or (local.get $kind) (i32.shl (local.get $stack) (i32.const 7 (;DEPTH_SHIFT;))))
                    (i32.shl (local.get $record) (i32.const 18 (;RECORD_SHIFT;)))))
                  (local.set $notes (i32.add (local.get $notes) (i32.const 16))))
                (else
                  (local.set $n (i32.add (local.get $cell) (local.get $record)))
                  (i32.store8 offset=0x10a800 (;AT.kinds;) (local.get $n) (local.get $kind))
                  (i32.store offset=0x14a840 (;AT.starts;) (i32.shl (local.get $n) (i32.const 2)) (local.get $from))
                  (i32.store offset=0x24a880 (;AT.ends;) (i32.shl (local.get $n) (i32.const 2)) (local.get $to))))))

            (block $item
              ;; Step 3: If the value is an object or a list, push the enclosing one onto the stack, and enter it.
              (if (i32.and (local.get $kind) (i32.or (i32.const 32 (;KIND.object;)) (i32.const 64 (;KIND.list;)))) (then
                (br_if $fail (i32.eq (local.get $stack) (i32.mul (i32.const 16) (i32.const 64 (;MAX_DEPTH;)))))
                (local.set $slot (i32.add (i32.const 0x100340 (;AT.stack;)) (local.get $stack)))
                (i32.store (local.get $slot) (local.get $close))
                (i32.store offset=4 (local.get $slot) (local.get $object))
                (i32.store offset=8 (local.get $slot) (local.get $parent))
                (i32.store offset=12 (local.get $slot) (local.get $cell))
                (local.set $stack (i32.add (local.get $stack) (i32.const 16)))
                ;; In ASCII, each closing bracket is two places after its opening one.
                (local.set $close (i32.add (local.get $byte) (i32.const 2)))
                (local.set $lists (i32.add (local.get $lists)
                  (i32.and (local.get $isTable) (i32.eq (local.get $close) (i32.const 0x5d (;']';))))))
                (local.set $object (local.get $names))
                (local.set $parent (local.get $id))
                (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                (if (i32.le_u (local.get $byte) (i32.const 32)) (then
                  (loop $space
                    (if (i32.and
                          (i32.lt_u (i32.sub (local.get $byte) (i32.const 1)) (i32.const 32))
                          (i32.shr_u (local.get $spaces) (local.get $byte))) (then
                      (local.set $state (i32.or (local.get $state) (i32.gt_u (local.get $stack) (i32.const 16))))
                      (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                      (br $space))))))
                (br_if $item (i32.ne (local.get $byte) (local.get $close)))))

              ;; Step 4: Close objects and lists, up to a comma or the end of the record.
              ;; Most values are directly followed by a comma, which saves entering the loop.
              (if (i32.eq (local.get $byte) (i32.const 0x2c (;',';))) (then
                (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                (br $item)))
              (loop $after
                (if (i32.le_u (local.get $byte) (i32.const 32)) (then
                  (loop $space
                    (if (i32.and
                          (i32.lt_u (i32.sub (local.get $byte) (i32.const 1)) (i32.const 32))
                          (i32.shr_u (local.get $spaces) (local.get $byte))) (then
                      (local.set $state (i32.or (local.get $state) (i32.gt_u (local.get $stack) (i32.const 16))))
                      (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                      (br $space))))))
                (if (i32.eqz (local.get $stack)) (then
                  (br_if $done (i32.eq (local.get $byte) (local.get $break)))
                  (br $fail)))
                (if (i32.eq (local.get $byte) (i32.const 0x2c (;',';))) (then
                  (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                  (br $item)))
                (br_if $fail (i32.ne (local.get $byte) (local.get $close)))
                (local.set $byte (i32.load8_u (local.tee $at (i32.add (local.get $at) (i32.const 1)))))
                (local.set $lists (i32.sub (local.get $lists)
                  (i32.and (local.get $isTable) (i32.eq (local.get $close) (i32.const 0x5d (;']';))))))
                (local.set $stack (i32.sub (local.get $stack) (i32.const 16)))
                (local.set $slot (i32.add (i32.const 0x100340 (;AT.stack;)) (local.get $stack)))
                (local.set $close (i32.load (local.get $slot)))
                (local.set $object (i32.load offset=4 (local.get $slot)))
                (local.set $parent (i32.load offset=8 (local.get $slot)))
                (local.set $cell (i32.load offset=12 (local.get $slot)))
                (if (select (i32.const 0) (local.get $cell) (local.get $lists)) (then
                  (local.set $n (i32.add (local.get $cell) (local.get $record)))
                  (i32.store offset=0x24a880 (;AT.ends;) (i32.shl (local.get $n) (i32.const 2)) (local.get $at))))
                (br $after)))

            ;; Step 5: Expect the next item. In a table, the items of a list count as values of the list's member.
            (local.set $kinds (i32.const 127 (;ANY_KIND;)))
            (if (i32.and (local.get $isTable) (i32.eq (local.get $close) (i32.const 0x5d (;']';)))) (then
              (local.set $id (local.get $parent))
              (br $token)))
            (local.set $cell (i32.const 0))
            (local.set $id (i32.const 0))
            (local.set $isName (i32.eq (local.get $close) (i32.const 0x7d (;'}';))))
            (br $token)))

        ;; The record is unusual, so only its end is needed.
        (local.set $state (i32.const 2 (;UNUSUAL;)))
        (local.set $at (local.get $start))
        (loop $rest
          (if (i32.ne (i32.load8_u (local.get $at)) (local.get $break)) (then
            (local.set $at (i32.add (local.get $at) (i32.const 1)))
            (br $rest)))))

      (i32.store8 offset=0x1087c0 (;AT.states;) (local.get $record) (local.get $state))
      (local.set $record (i32.add (local.get $record) (i32.const 1)))
      (local.set $at (i32.add (local.get $at) (i32.const 1)))
      (br $records))
    (local.get $record)))
