// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';

/** Memory of a process in bytes, without the page cache. */
export interface ProcessMemory {
  /** Private memory, which would be freed if the process exited. */
  readonly ownBytes: number;
  /** Private memory without mapped files, which count as private while no other process runs the same executable. */
  readonly anonymousBytes: number;
  /** Private memory plus a proportional share of shared memory, such as the executable (PSS). */
  readonly proportionalBytes: number;
  /** All resident memory, including shared pages (RSS). */
  readonly residentBytes: number;
}

/** Returns undefined if /proc has no data for the process. */
export function memoryOf(pid: number): ProcessMemory | undefined {
  try {
    return parseRollup(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'));
  } catch {
    return undefined;
  }
}

/** Parses the contents of /proc/PID/smaps_rollup; see proc_pid_smaps(5). */
export function parseRollup(text: string): ProcessMemory {
  const bytes = (name: string): number =>
    Number(new RegExp(String.raw`^${name}:\s+(\d+) kB$`, 'm').exec(text)?.[1] ?? 0) * 1024;
  return {
    ownBytes: bytes('Private_Clean') + bytes('Private_Dirty'),
    anonymousBytes: bytes('Anonymous'),
    proportionalBytes: bytes('Pss'),
    residentBytes: bytes('Rss'),
  };
}

/** Returns the RSS of a process in bytes, or 0 if /proc has no data for it. Cheap enough for frequent polling. */
export function residentBytesOf(pid: number): number {
  return statusBytes(pid, /^VmRSS:\s*(\d+) kB$/m);
}

/** Returns the highest RSS of a process so far, or 0 if /proc has no data for it. */
export function peakResidentBytesOf(pid: number): number {
  return statusBytes(pid, /^VmHWM:\s*(\d+) kB$/m);
}

function statusBytes(pid: number, line: RegExp): number {
  try {
    return Number(line.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) * 1024;
  } catch {
    return 0;
  }
}
