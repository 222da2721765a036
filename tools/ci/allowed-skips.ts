// SPDX-License-Identifier: Apache-2.0
// With CI=true, a skipped test fails its stage unless it is listed here. A missing tool is never a reason to list one.

/** Each pattern matches `DIRECTORY/FILE: SUITE > TEST`. */
const allowedSkips: readonly RegExp[] = [
  // This case runs on MinIO.
  /\/s3-store\.s3\.test\.ts: on versitygw > .* the documented bucket policy$/,
];

export function isAllowedSkip(test: string): boolean {
  return allowedSkips.some((pattern) => pattern.test(test));
}
