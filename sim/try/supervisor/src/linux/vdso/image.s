// A shared object for x86-64 with the clock functions of a vDSO. The layout is that of elf(5).
.pushsection .rodata.fencepost_vdso, "a"
.balign 16
.globl {image}
.hidden {image}
{image}:
.Limage:
    .ascii "\177ELF\2\1\1\0\0\0\0\0\0\0\0\0"
    .short 3, 62
    .long 1
    .quad 0, .Lsegments - .Limage, 0
    .long 0
    .short 64, 56, 2, 0, 0, 0

// The address of the shared page. It is 0 until the process has that page.
.org .Limage + {page_at}
.Lpage:
    .quad 0

// `PT_LOAD` and `PT_DYNAMIC`. Neither is writable.
.Lsegments:
    .long 1, 5
    .quad 0, 0, 0, {size}, {size}, 4096
    .long 2, 4
    .quad .Ldynamic - .Limage, .Ldynamic - .Limage, .Ldynamic - .Limage, .Lsymbols - .Ldynamic, .Lsymbols - .Ldynamic, 8

// `DT_HASH`, `DT_STRTAB`, `DT_SYMTAB`, `DT_STRSZ`, `DT_VERSYM`, `DT_VERDEF` and `DT_NULL`.
.Ldynamic:
    .quad 4, .Lhash - .Limage, 5, .Lnames - .Limage, 6, .Lsymbols - .Limage, 10, .Lend_of_names - .Lnames
    .quad 0x6ffffff0, .Lsymbol_versions - .Limage, 0x6ffffffc, .Lversions - .Limage, 0, 0

// The null symbol, and three global functions.
.Lsymbols:
    .quad 0, 0, 0
.irp function, clock_gettime, gettimeofday, time
    .long .Lname_of_\function - .Lnames
    .short 0x12, 1
    .quad .L\function - .Limage, 0
.endr

// One bucket, whose chain has all symbols.
.Lhash:
    .long 1, 4, 1, 0, 2, 3, 0

// The functions have the version 2. That is `LINUX_2.6`, with its ELF hash.
.Lsymbol_versions:
    .short 0, 2, 2, 2
.Lversions:
    .short 1, 0, 2, 1
    .long 0x3ae75f6, 20, 0, .Lname_of_version - .Lnames, 0

.Lnames:
    .byte 0
.Lname_of_version:
    .asciz "LINUX_2.6"
.irp function, clock_gettime, gettimeofday, time
.Lname_of_\function:
    .asciz "__vdso_\function"
.endr
.Lend_of_names:

// Takes the next reading of the monotonic clock into rax, and leaves the page in rcx. Jumps to `otherwise` if none is left.
.macro fencepost_take otherwise
    mov rcx, qword ptr [rip + .Lpage]
    test rcx, rcx
    jz \otherwise
    mov eax, {tick}
    xadd qword ptr [rcx + {next}], rax
    cmp rax, qword ptr [rcx + {end}]
    jge \otherwise
.endm

// Splits rax into the seconds in rax and the nanoseconds in rdx.
.macro fencepost_split
    xor edx, edx
    mov ecx, 1000000000
    div rcx
.endm

.Lclock_gettime:
    cmp edi, 31
    ja 2f
    mov eax, {clocks}
    bt eax, edi
    jnc 2f
    test rsi, rsi
    jz 2f
    fencepost_take 2f
    mov edx, {wall_clocks}
    bt edx, edi
    jnc 3f
    add rax, qword ptr [rcx + {wall}]
3:  fencepost_split
    mov qword ptr [rsi], rax
    mov qword ptr [rsi + 8], rdx
    xor eax, eax
    ret
2:  mov eax, {sys_clock_gettime}
    syscall
    ret

.Lgettimeofday:
    test rdi, rdi
    jz 2f
    test rsi, rsi
    jnz 2f
    fencepost_take 2f
    add rax, qword ptr [rcx + {wall}]
    fencepost_split
    mov qword ptr [rdi], rax
    mov eax, edx
    xor edx, edx
    mov ecx, 1000
    div ecx
    mov qword ptr [rdi + 8], rax
    xor eax, eax
    ret
2:  mov eax, {sys_gettimeofday}
    syscall
    ret

.Ltime:
    fencepost_take 2f
    add rax, qword ptr [rcx + {wall}]
    fencepost_split
    test rdi, rdi
    jz 3f
    mov qword ptr [rdi], rax
3:  ret
2:  mov eax, {sys_time}
    syscall
    ret

.purgem fencepost_take
.purgem fencepost_split
.org .Limage + {size}
.popsection
