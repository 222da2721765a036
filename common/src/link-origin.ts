// SPDX-License-Identifier: Apache-2.0
// An imported link keeps its original creation time and click total in the attribute `origin`. Its stored creation time
// is that of the import, because listings rely on stored times that only increase.

export interface LinkOrigin {
  readonly createdAtMs?: number | undefined;
  readonly clicks?: number | undefined;
}

export function encodeOrigin({ createdAtMs, clicks = 0 }: LinkOrigin): string | undefined {
  return createdAtMs === undefined && clicks === 0 ? undefined : `${createdAtMs ?? ''},${clicks}`;
}

/** Returns the creation time that clients see. */
export function originalCreationMs(link: {
  readonly createdAtMs: number;
  readonly origin?: string | undefined;
}): number {
  const time = link.origin?.split(',')[0] ?? '';
  return time === '' ? link.createdAtMs : Number(time);
}

export function importedClicks(link: { readonly origin?: string | undefined }): number {
  return Number(link.origin?.split(',')[1] ?? 0);
}
