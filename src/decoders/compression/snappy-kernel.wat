;; Decompresses one Snappy block of $size bytes at address 0. The output may reach the address $limit.
;; The addresses of the output are those in snappy-kernel.ts.
;; https://github.com/google/snappy/blob/main/format_description.txt
(module
  (import "kernel" "memory" (memory 1))

  ;; Returns the address after the output, or -1 if the block is corrupt or does not fit.
  ;; $at is the position in the input. Each copy goes from $from to $to, until $to reaches $end.
  (func (export "run") (param $at i32) (param $size i32) (param $limit i32) (result i32)
    (local $to i32) (local $from i32) (local $end i32) (local $tag i32) (local $length i32) (local $number i32)
    (local.set $to (i32.const 0x200010 (;OUTPUT;)))
    (loop $element
      (local.set $tag (i32.load8_u (local.get $at)))
      (local.set $number (i32.load offset=1 (local.get $at)))
      (local.set $length (i32.add (i32.shr_u (local.get $tag) (i32.const 2)) (i32.const 1)))
      (if (i32.and (local.get $tag) (i32.const 3))
        (then
          ;; A copy, whose distance has one, two or four bytes.
          (if (i32.and (local.get $tag) (i32.const 2))
            (then
              (if (i32.and (local.get $tag) (i32.const 1))
                (then (local.set $at (i32.add (local.get $at) (i32.const 5))))
                (else
                  (local.set $at (i32.add (local.get $at) (i32.const 3)))
                  (local.set $number (i32.and (local.get $number) (i32.const 65535))))))
            (else
              (local.set $at (i32.add (local.get $at) (i32.const 2)))
              (local.set $length
                (i32.add (i32.and (i32.shr_u (local.get $tag) (i32.const 2)) (i32.const 7)) (i32.const 4)))
              (local.set $number (i32.add
                (i32.shl (i32.shr_u (local.get $tag) (i32.const 5)) (i32.const 8))
                (i32.and (local.get $number) (i32.const 255))))))
          (if (i32.ge_u (i32.sub (local.get $number) (i32.const 1))
            (i32.sub (local.get $to) (i32.const 0x200010 (;OUTPUT;))))
            (then (return (i32.const -1))))
          (if (i32.gt_u (local.tee $end (i32.add (local.get $to) (local.get $length))) (local.get $limit))
            (then (return (i32.const -1))))
          (local.set $from (i32.sub (local.get $to) (local.get $number)))
          (if (i32.ge_u (local.get $number) (i32.const 16))
            (then
              (loop $copy
                (v128.store (local.get $to) (v128.load (local.get $from)))
                (local.set $from (i32.add (local.get $from) (i32.const 16)))
                (br_if $copy (i32.lt_u (local.tee $to (i32.add (local.get $to) (i32.const 16))) (local.get $end)))))
            (else
              ;; The pattern repeats. Each step writes one valid period, which doubles while it fits a vector.
              (loop $repeat
                (v128.store (local.get $to) (v128.load (local.get $from)))
                (local.set $to (i32.add (local.get $to) (local.get $number)))
                (if (i32.gt_u (local.get $number) (i32.const 8))
                  (then (local.set $from (i32.add (local.get $from) (local.get $number))))
                  (else (local.set $number (i32.shl (local.get $number) (i32.const 1)))))
                (br_if $repeat (i32.lt_u (local.get $to) (local.get $end)))))))
        (else
          ;; A literal. From 61 on, its length is in the next one to four bytes.
          (local.set $at (i32.add (local.get $at) (i32.const 1)))
          (if (i32.gt_u (local.get $length) (i32.const 60)) (then
            (local.set $at (i32.add (local.get $at) (i32.sub (local.get $length) (i32.const 60))))
            (local.set $number (i32.and (local.get $number)
              (i32.shr_u (i32.const -1) (i32.shl (i32.sub (i32.const 64) (local.get $length)) (i32.const 3)))))
            (if (i32.ge_u (local.get $number) (local.get $size)) (then (return (i32.const -1))))
            (local.set $length (i32.add (local.get $number) (i32.const 1)))))
          (local.set $from (local.get $at))
          (if (i32.gt_u (local.tee $at (i32.add (local.get $at) (local.get $length))) (local.get $size))
            (then (return (i32.const -1))))
          (if (i32.gt_u (local.tee $end (i32.add (local.get $to) (local.get $length))) (local.get $limit))
            (then (return (i32.const -1))))
          (loop $copy
            (v128.store (local.get $to) (v128.load (local.get $from)))
            (local.set $from (i32.add (local.get $from) (i32.const 16)))
            (br_if $copy (i32.lt_u (local.tee $to (i32.add (local.get $to) (i32.const 16))) (local.get $end))))))
      (local.set $to (local.get $end))
      (br_if $element (i32.lt_u (local.get $at) (local.get $size))))
    (if (i32.gt_u (local.get $at) (local.get $size)) (then (return (i32.const -1))))
    (return (local.get $to))))
