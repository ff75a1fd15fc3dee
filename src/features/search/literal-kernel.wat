;; Finds where one of several patterns may start, judging by the low four bits of its first six bytes.
;; The memory has a table of 16 bytes for each of the six positions, and the input from address 96 on.
;; An entry has a bit for each pattern that allows those four bits at that position.
(module
  (import "kernel" "memory" (memory 1))

  ;; Returns the first start from $at on that passes the filter, or a position from $size on.
  (func (export "run") (param $at i32) (param $size i32) (result i32)
    (local $low v128) (local $passed v128)
    (local $table0 v128) (local $table1 v128) (local $table2 v128)
    (local $table3 v128) (local $table4 v128) (local $table5 v128)
    (local.set $table0 (v128.load (i32.const 0)))
    (local.set $table1 (v128.load (i32.const 16)))
    (local.set $table2 (v128.load (i32.const 32)))
    (local.set $table3 (v128.load (i32.const 48)))
    (local.set $table4 (v128.load (i32.const 64)))
    (local.set $table5 (v128.load (i32.const 80)))
    (local.set $low (i8x16.splat (i32.const 15)))
    (loop $next
      ;; Each line looks up one position for 16 starts at once, and combines it with the result on the stack.
      (i8x16.swizzle (local.get $table0) (v128.and (v128.load offset=96 (local.get $at)) (local.get $low)))
      (i8x16.swizzle (local.get $table1) (v128.and (v128.load offset=97 (local.get $at)) (local.get $low))) v128.and
      (i8x16.swizzle (local.get $table2) (v128.and (v128.load offset=98 (local.get $at)) (local.get $low))) v128.and
      (i8x16.swizzle (local.get $table3) (v128.and (v128.load offset=99 (local.get $at)) (local.get $low))) v128.and
      (i8x16.swizzle (local.get $table4) (v128.and (v128.load offset=100 (local.get $at)) (local.get $low))) v128.and
      (i8x16.swizzle (local.get $table5) (v128.and (v128.load offset=101 (local.get $at)) (local.get $low))) v128.and
      (local.set $passed)
      (if (v128.any_true (local.get $passed)) (then
        (return (i32.add (local.get $at)
          (i32.ctz (i8x16.bitmask (i8x16.ne (local.get $passed) (i8x16.splat (i32.const 0)))))))))
      (br_if $next (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 16))) (local.get $size))))
    (local.get $size)))
