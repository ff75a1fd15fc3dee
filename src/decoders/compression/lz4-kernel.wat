;; Decompresses one LZ4 block of $size bytes at address 0.
;; The addresses of the output are those in lz4-kernel.ts.
;; https://github.com/lz4/lz4/blob/dev/doc/lz4_Block_format.md
(module
  (import "kernel" "memory" (memory 1))

  ;; Returns the address after the output, or -1 if the block is corrupt or does not fit.
  ;; $at is the position in the input. Each copy goes from $from to $to, until $to reaches $end.
  (func (export "run") (param $size i32) (result i32)
    (local $at i32) (local $to i32) (local $from i32) (local $end i32)
    (local $token i32) (local $length i32) (local $byte i32) (local $distance i32)
    (local.set $to (i32.const 0x200010 (;OUTPUT;)))
    (loop $sequence
      (local.set $token (i32.load8_u (local.get $at)))
      (local.set $at (i32.add (local.get $at) (i32.const 1)))

      ;; Copy the literals. The last sequence ends with them.
      (local.set $length (i32.shr_u (local.get $token) (i32.const 4)))
      ;; A length of 15 continues in the next bytes, up to the first one below 255.
      (if (i32.eq (local.get $length) (i32.const 15)) (then
        (loop $extend
          (if (i32.ge_u (local.get $at) (local.get $size)) (then (return (i32.const -1))))
          (local.set $byte (i32.load8_u (local.get $at)))
          (local.set $at (i32.add (local.get $at) (i32.const 1)))
          (local.set $length (i32.add (local.get $length) (local.get $byte)))
          (br_if $extend (i32.eq (local.get $byte) (i32.const 255))))))
      (local.set $from (local.get $at))
      (if (i32.gt_u (local.tee $at (i32.add (local.get $at) (local.get $length))) (local.get $size))
        (then (return (i32.const -1))))
      (if (i32.gt_u (local.tee $end (i32.add (local.get $to) (local.get $length))) (i32.const 0x600010 (;OUTPUT_END;)))
        (then (return (i32.const -1))))
      (loop $copy
        (v128.store (local.get $to) (v128.load (local.get $from)))
        (local.set $from (i32.add (local.get $from) (i32.const 16)))
        (br_if $copy (i32.lt_u (local.tee $to (i32.add (local.get $to) (i32.const 16))) (local.get $end))))
      (local.set $to (local.get $end))
      (if (i32.eq (local.get $at) (local.get $size)) (then (return (local.get $to))))

      ;; Copy the match, which repeats earlier output.
      (local.set $distance (i32.load16_u (local.get $at)))
      (local.set $at (i32.add (local.get $at) (i32.const 2)))
      (local.set $length (i32.and (local.get $token) (i32.const 15)))
      ;; A length of 15 continues in the next bytes, up to the first one below 255.
      (if (i32.eq (local.get $length) (i32.const 15)) (then
        (loop $extend
          (if (i32.ge_u (local.get $at) (local.get $size)) (then (return (i32.const -1))))
          (local.set $byte (i32.load8_u (local.get $at)))
          (local.set $at (i32.add (local.get $at) (i32.const 1)))
          (local.set $length (i32.add (local.get $length) (local.get $byte)))
          (br_if $extend (i32.eq (local.get $byte) (i32.const 255))))))
      (local.set $end (i32.add (i32.add (local.get $to) (local.get $length)) (i32.const 4)))
      (if (i32.gt_u (local.get $end) (i32.const 0x600010 (;OUTPUT_END;))) (then (return (i32.const -1))))
      (if (i32.lt_u (local.tee $from (i32.sub (local.get $to) (local.get $distance))) (i32.const 0x200010 (;OUTPUT;)))
        (then (return (i32.const -1))))
      (if (i32.ge_u (local.get $distance) (i32.const 16))
        (then
          (loop $copy
            (v128.store (local.get $to) (v128.load (local.get $from)))
            (local.set $from (i32.add (local.get $from) (i32.const 16)))
            (br_if $copy (i32.lt_u (local.tee $to (i32.add (local.get $to) (i32.const 16))) (local.get $end))))
          (local.set $to (local.get $end)))
        (else
          (if (i32.eq (local.get $distance) (i32.const 0)) (then (return (i32.const -1))))
          ;; The match overlaps its own output within a vector, so it is copied byte by byte.
          (loop $copy
            (i32.store8 (local.get $to) (i32.load8_u (local.get $from)))
            (local.set $from (i32.add (local.get $from) (i32.const 1)))
            (br_if $copy (i32.lt_u (local.tee $to (i32.add (local.get $to) (i32.const 1))) (local.get $end))))
          (local.set $to (local.get $end))))
      (br_if $sequence (i32.lt_u (local.get $at) (local.get $size))))
    (i32.const -1)))
