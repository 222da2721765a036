// SPDX-License-Identifier: Apache-2.0
// Converts file system errors (disk full, no permission, no hard links) to object store errors with advice for the
// user.
import { ObjectStoreError } from '../../ports/object-store.ts';
import type { ObjectStoreErrorKind } from '../../ports/object-store.ts';
import { propertyOf } from './call-failure.ts';

/** Returns the error code of a failed system call, such as `ENOENT`, or undefined for other errors. */
export function systemCode(error: unknown): string | undefined {
  if (!(error instanceof Error) || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}

/** Returns whether an error means that the path does not exist, including when a parent component is a file. */
export function isAbsent(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR'].includes(systemCode(error) ?? '');
}

const advice: Readonly<Record<string, string>> = {
  ENOSPC: 'free up disk space',
  EDQUOT: 'raise its quota',
  EACCES: 'grant this process’s user read and write permission',
  EPERM: 'the directory must be on a file system with hard links and be owned by this process’s user',
  EROFS: 'mount it read-write',
  EXDEV: 'the directory must be on a single file system, with no nested mount points',
  EMLINK: 'the directory must be on a file system with hard links',
  ENOTSUP: 'the directory must be on a file system with hard links',
  EOPNOTSUPP: 'the directory must be on a file system with hard links',
  EMFILE: 'raise the process’s open file limit',
  ENFILE: 'raise the system’s open file limit',
};
const denied = ['EACCES', 'EROFS'];
const unsupported = ['EXDEV', 'EMLINK', 'ENOTSUP', 'EOPNOTSUPP'];

/** Converts a file system error to an ObjectStoreError. An ObjectStoreError is returned unchanged. */
export function fromFileError(directory: string, error: unknown): Error {
  if (error instanceof ObjectStoreError) return error;
  const code = systemCode(error);
  if (code === undefined) return error instanceof Error ? error : new Error(String(error));
  const reason = error instanceof Error ? error.message : code;
  const message = `the object store in ${directory}: ${reason}; ${advice[code] ?? 'check the disk'}`;
  return new ObjectStoreError(kindOf(code, propertyOf(error, 'syscall')), message, { cause: error });
}

function kindOf(code: string, syscall: unknown): ObjectStoreErrorKind {
  // link(2) returns EPERM if the file system has no hard links. Other calls return it for an immutable file.
  if (code === 'EPERM') return syscall === 'link' ? 'unsupported' : 'invalid';
  if (denied.includes(code)) return 'denied';
  return unsupported.includes(code) ? 'unsupported' : 'unavailable';
}
