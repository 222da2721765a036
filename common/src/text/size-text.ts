// SPDX-License-Identifier: Apache-2.0

/**
 * Formats a size such as `5.9 KiB`. Only two significant digits are kept, so that status messages do not change on
 * every heartbeat.
 */
export function sizeText(bytes: number): string {
  const exponent = Math.min(4, Math.max(0, Math.floor(Math.log2(Math.max(1, bytes)) / 10)));
  const unit = ['B', 'KiB', 'MiB', 'GiB', 'TiB'][exponent] ?? 'B';
  return `${Number((bytes / 1024 ** exponent).toPrecision(2))} ${unit}`;
}
