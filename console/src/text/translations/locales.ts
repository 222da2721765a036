// SPDX-License-Identifier: Apache-2.0

/** A browser can report a tag that `Intl` rejects, such as `en_US@posix`. */
export function validLocales(tags: readonly string[]): Intl.Locale[] {
  return tags.flatMap((tag) => {
    try {
      return [new Intl.Locale(tag)];
    } catch {
      return [];
    }
  });
}
