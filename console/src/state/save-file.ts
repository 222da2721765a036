// SPDX-License-Identifier: Apache-2.0
/** Offers generated content as a download. */
export function saveFile(name: string, parts: BlobPart[]): void {
  const href = URL.createObjectURL(new Blob(parts));
  Object.assign(document.createElement('a'), { download: name, href }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** Adds a byte order mark, without which Excel does not read the file as UTF-8. */
export function saveCsvFile(name: string, parts: BlobPart[]): void {
  saveFile(name, ['\uFEFF', ...parts]);
}
