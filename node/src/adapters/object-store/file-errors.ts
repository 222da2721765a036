// SPDX-License-Identifier: Apache-2.0
// Decides what a failure of an object store in a folder means (disk full, no permission, no hard links), and what the
// user can do.
import { ObjectStoreError } from '../../ports/object-store.ts';

/** The code of a failed system call, for example `ENOENT`; undefined for other errors. */
export function systemCode(error: unknown): string | undefined {
  if (!(error instanceof Error) || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}

/** Returns whether the path does not exist. It cannot when a part of it is a file. */
export function isAbsent(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(systemCode(error) ?? '');
}

const advice: Readonly<Record<string, string>> = {
  ENOSPC: 'free up disk space',
  EDQUOT: 'raise its quota',
  EACCES: 'grant this process’s user read and write permission',
  EPERM: 'it must be on a file system with hard links and be owned by this process’s user',
  EROFS: 'mount it read-write',
  EXDEV: 'it must be on a single file system, with no nested mount points',
  EMLINK: 'it must be on a file system with hard links',
  ENOTSUP: 'it must be on a file system with hard links',
  EOPNOTSUPP: 'it must be on a file system with hard links',
  EMFILE: 'raise the process’s open file limit',
  ENFILE: 'raise the system’s open file limit',
};
const denied = ['EACCES', 'EROFS'];
const unsuitable = ['EPERM', 'EXDEV', 'EMLINK', 'ENOTSUP', 'EOPNOTSUPP'];

/** Turns an error of the file system into one of the port. Errors of the port are returned as they are. */
export function fromFileError(folder: string, error: unknown): Error {
  if (error instanceof ObjectStoreError) return error;
  const code = systemCode(error);
  if (code === undefined) return error instanceof Error ? error : new Error(String(error));
  const kind = denied.includes(code) ? 'denied' : unsuitable.includes(code) ? 'invalid' : 'unavailable';
  const reason = error instanceof Error ? error.message : code;
  const message = `the object store in ${folder}: ${reason}; ${advice[code] ?? 'check the disk'}`;
  return new ObjectStoreError(kind, message, { cause: error });
}
