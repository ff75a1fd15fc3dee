;; Advances a CRC by 16 bytes at a time ("slicing-by-16"), like the main loop of `advanceCrc` in crc32.ts.
;; The memory has 16 tables of 0x400 bytes each, and the input from address 0x4000 on.
(module
  (import "kernel" "memory" (memory 1))

  ;; Returns the new state. $size must be a positive multiple of 16.
  (func (export "run") (param $crc i32) (param $size i32) (result i32)
    (local $at i32)
    (loop $next
      (local.set $crc (i32.xor (local.get $crc) (i32.load offset=0x4000 (local.get $at))))
      ;; Each line looks up one byte in its table, and combines the entry with the result on the stack.
      (i32.load offset=0x0000 (i32.shl (i32.load8_u offset=0x400f (local.get $at)) (i32.const 2)))
      (i32.load offset=0x0400 (i32.shl (i32.load8_u offset=0x400e (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x0800 (i32.shl (i32.load8_u offset=0x400d (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x0c00 (i32.shl (i32.load8_u offset=0x400c (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x1000 (i32.shl (i32.load8_u offset=0x400b (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x1400 (i32.shl (i32.load8_u offset=0x400a (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x1800 (i32.shl (i32.load8_u offset=0x4009 (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x1c00 (i32.shl (i32.load8_u offset=0x4008 (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x2000 (i32.shl (i32.load8_u offset=0x4007 (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x2400 (i32.shl (i32.load8_u offset=0x4006 (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x2800 (i32.shl (i32.load8_u offset=0x4005 (local.get $at)) (i32.const 2))) i32.xor
      (i32.load offset=0x2c00 (i32.shl (i32.load8_u offset=0x4004 (local.get $at)) (i32.const 2))) i32.xor
      ;; The first four bytes depend on the state. They come last, so that the others need not wait.
      (i32.load offset=0x3000
        (i32.shl (i32.and (i32.shr_u (local.get $crc) (i32.const 24)) (i32.const 255)) (i32.const 2))) i32.xor
      (i32.load offset=0x3400
        (i32.shl (i32.and (i32.shr_u (local.get $crc) (i32.const 16)) (i32.const 255)) (i32.const 2))) i32.xor
      (i32.load offset=0x3800
        (i32.shl (i32.and (i32.shr_u (local.get $crc) (i32.const 8)) (i32.const 255)) (i32.const 2))) i32.xor
      (i32.load offset=0x3c00
        (i32.shl (i32.and (i32.shr_u (local.get $crc) (i32.const 0)) (i32.const 255)) (i32.const 2))) i32.xor
      (local.set $crc)
      (br_if $next (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 16))) (local.get $size))))
    (local.get $crc)))
