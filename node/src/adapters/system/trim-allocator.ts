// SPDX-License-Identifier: Apache-2.0
// glibc returns free memory to the system only from the top of a heap, so one live allocation retains everything that a
// burst has used below it. `malloc_trim` also returns the free pages in between.
//
// Node.js 24 has no foreign function interface, but SQLite's extension loader calls a named function of a shared
// library (ADR 0070). `malloc_trim(pad)` receives a pointer as its argument, which only makes it leave the top of the
// heap to MALLOC_TRIM_THRESHOLD_. The calling conventions of x64 and arm64 let it ignore the other two arguments.

/** Returns the C allocator's free pages to the operating system. It does nothing without glibc. */
export function trimAllocator(): void {
  if (process.platform !== 'linux') return;
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  try {
    using loader = new DatabaseSync(':memory:', { allowExtension: true });
    loader.loadExtension('libc.so.6', 'malloc_trim');
  } catch {
    // The function is missing, or it has released memory and returned 1, which SQLite reports as a failure.
  }
}
