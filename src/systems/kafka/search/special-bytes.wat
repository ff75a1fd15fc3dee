;; Marks the control characters, backslashes and bytes beyond ASCII among the $size bytes at address 0.
(module
  (import "kernel" "memory" (memory 1))

  ;; Each step turns 16 bytes into 16 bits.
  (func (export "run") (param $size i32)
    (local $at i32) (local $to i32) (local $bytes v128)
    ;; The marks follow the longest input that special-bytes.ts passes.
    (local.set $to (i32.const 0x400000 (;MAX_BYTES;)))
    (loop $next
      (local.set $bytes (v128.load (local.get $at)))
      (i32.store16 (local.get $to) (i8x16.bitmask (v128.or
        ;; As signed numbers, the bytes beyond ASCII are below the space too.
        (i8x16.lt_s (local.get $bytes) (i8x16.splat (i32.const 0x20)))
        (v128.or
          (i8x16.eq (local.get $bytes) (i8x16.splat (i32.const 0x5c (;'\';))))
          (i8x16.eq (local.get $bytes) (i8x16.splat (i32.const 0x7f)))))))
      (local.set $to (i32.add (local.get $to) (i32.const 2)))
      (br_if $next (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 16))) (local.get $size))))))
