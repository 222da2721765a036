// SPDX-License-Identifier: Apache-2.0
// Descriptions say which release or feature level they need, because `kubectl explain`, `--help` and OpenAPI show them
// alone. A reference page describes a new cluster, so it moves those sentences to one table at its end.
import { levelReleases } from '@shortlink/common/levels.ts';
import { table } from './markdown.ts';

const version = /(?:an image of )?release 0\.(\d+)(?: on the nodes| or later)?|feature level (\d+)/g;
const versions = `(?:${version.source})(?:,? and (?:${version.source}))?`;
/** Matches a whole sentence, or the end of one that also names another requirement. */
const requirement = new RegExp(
  ` ?(?:(?:Requires|Needs|Takes effect at|Recorded from|Absent before) ${versions}\\.|Omitted by release 0\\.\\d+ and earlier\\.)|(?<=Requires \`[\\w.]+\`),? and ${versions}(?=\\.)`,
  'g',
);

interface Minimum {
  /** The minor version of the release. */
  readonly release: number;
  readonly level: number;
}

/** `nameOf` names the table row that begins with `cell`, or without one, the section itself. */
export function withMinimumReleases(markdown: string, nameOf: (heading: string, cell?: string) => string): string {
  const minimums = new Map<string, Minimum>();
  let heading = '';
  const lines = markdown.split('\n').map((line) => {
    heading = /^#+ (.*)/.exec(line)?.[1] ?? heading;
    const cell = /^\| `([^`]+?)\??`/.exec(line)?.[1];
    const [text] = line.match(requirement) ?? [];
    if (text === undefined) return line;
    minimums.set(nameOf(heading, cell), minimumIn(text));
    return line.replace(text, '').trimStart();
  });
  const sorted = [...minimums].toSorted(([, a], [, b]) => a.release - b.release || a.level - b.level);
  const rows = [...Map.groupBy(sorted, ([, { release, level }]) => `${release} ${level}`).values()].map((group) => {
    const [[, { release, level }]] = group as [[string, Minimum]];
    return [`0.${release}`, level === 0 ? 'Any' : String(level), group.map(([name]) => name).join(', ')];
  });
  const section = [
    '## Minimum releases',
    'In an [upgraded cluster](../operations/upgraded-clusters.md), these need a minimum release on the nodes, and some a minimum [feature level](feature-levels.md).',
    table(['Release', 'Feature level', 'Needed for'], rows),
  ];
  return `${[lines.join('\n').trimEnd(), ...section].join('\n\n').replaceAll(/\n{3,}/g, '\n\n')}\n`;
}

function minimumIn(text: string): Minimum {
  const found = [...text.matchAll(version)];
  const level = Math.max(...found.map(([, , number = '0']) => Number(number)));
  const stated = Math.max(...found.map(([, minor = '0']) => Number(minor))) + Number(text.includes('and earlier'));
  return { release: Math.max(stated, Number(levelReleases[level]?.slice(2) ?? 0)), level };
}
