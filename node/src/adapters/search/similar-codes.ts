// SPDX-License-Identifier: Apache-2.0
// Finds the codes that a misprint may stand for. The sorted codes are walked like a trie, so only spellings with which
// some code begins are tried, and the cost hardly depends on the number of links.
import { joinCode, splitCode } from '@shortlink/common/links/domains.ts';

/** Returns the first code at or after `from`. */
type Seek = (from: string) => string | undefined;

/** The last groups pair Latin letters with Cyrillic ones. */
const lookAlikes = ['0oо', '1il', '2z', '5s', '8b', '9g', 'uv', '-_', 'aа', 'cс', 'eе', 'pр', 'xх'];
/** One typing error turns a shorter path into too many unrelated codes. */
const typoMinLength = 3;
const branchesMax = 100;

/** Lists differences in case first, then look-alike characters, and then single typing errors. */
export function similarCodes(code: string, seek: Seek): string[] {
  const { path, domain } = splitCode(code);
  const lowerCase = path.toLowerCase();
  const spellings = spellingsOf(path, seek);
  const paths = new Set([
    ...spellings.filter((one) => one.toLowerCase() === lowerCase),
    ...spellings,
    ...[...new Set([path, lowerCase])].flatMap((one) => correctionsOf(one, seek)),
  ]);
  return Array.from(paths, (one) => joinCode(one, domain)).filter(
    (one) => one !== code && splitCode(one).domain === domain && seek(one) === one,
  );
}

function spellingsOf(path: string, seek: Seek): string[] {
  let prefixes = [''];
  for (const character of path) {
    const lowerCase = character.toLowerCase();
    const group = lookAlikes.find((one) => one.includes(lowerCase)) ?? lowerCase;
    const choices = [...new Set(character + group + group.toUpperCase())];
    prefixes = prefixes
      .flatMap((prefix) => choices.map((choice) => prefix + choice))
      .filter((prefix) => seek(prefix)?.startsWith(prefix) === true)
      .slice(0, branchesMax);
  }
  return prefixes;
}

/** Returns the results of swapping two neighbours, or of removing, adding or replacing one character. */
function correctionsOf(path: string, seek: Seek): string[] {
  const characters = Array.from(path);
  if (characters.length < typoMinLength) return [];
  const from = (start: number): string => characters.slice(start).join('');
  const corrections: string[] = [];
  for (let at = 0; at <= characters.length; at++) {
    const head = characters.slice(0, at).join('');
    const swapped = characters.slice(at, at + 2).toReversed();
    corrections.push(head + swapped.join('') + from(at + 2), head + from(at + 1));
    for (const next of charactersAfter(head, seek))
      corrections.push(head + next + from(at), head + next + from(at + 1));
  }
  return corrections;
}

function charactersAfter(head: string, seek: Seek): string[] {
  const found: string[] = [];
  // A space sorts before every character of a code, and U+10FFFF after them.
  let code = seek(`${head} `);
  while (code?.startsWith(head) === true && found.length < branchesMax) {
    const [next = ''] = code.slice(head.length);
    found.push(next);
    code = seek(`${head}${next}\u{10FFFF}`);
  }
  return found;
}
