// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { buildVersion } from './version.ts';

const commit = '27d88bf07ed04accdab898fd370f585aeace7b47';

function versionWith(texts: Readonly<Record<string, string>>, number = '0.2.0-dev'): string {
  const readFileSync = (path: string): string => {
    const text = texts[path];
    if (text === undefined) throw new Error(`ENOENT: ${path}`);
    return text;
  };
  return buildVersion({ readFileSync }, '/app', number);
}

describe('buildVersion', () => {
  test('returns the plain version number for a release', () => {
    expect(versionWith({ '/app/REVISION': commit }, '0.1.0')).toBe('0.1.0');
  });

  test('for an image that is not a release, includes the commit and any suffix from the REVISION file', () => {
    expect(versionWith({ '/app/REVISION': `${commit}\n` })).toBe('0.2.0-dev+27d88bf07ed0');
    expect(versionWith({ '/app/REVISION': `${commit}.changed-123` })).toBe('0.2.0-dev+27d88bf07ed0.changed-123');
  });

  test.each([
    ['on a branch', { '/app/.git/HEAD': 'ref: refs/heads/main\n', '/app/.git/./refs/heads/main': `${commit}\n` }],
    [
      'on a branch listed in packed-refs',
      {
        '/app/.git/HEAD': 'ref: refs/heads/main\n',
        '/app/.git/./packed-refs': `# pack-refs\n${commit} refs/heads/main\n`,
      },
    ],
    ['detached HEAD', { '/app/.git/HEAD': `${commit}\n` }],
    [
      'linked worktree',
      {
        '/app/.git': 'gitdir: /main/.git/worktrees/app\n',
        '/main/.git/worktrees/app/HEAD': 'ref: refs/heads/work\n',
        '/main/.git/worktrees/app/commondir': '../..\n',
        '/main/.git/worktrees/app/../../refs/heads/work': `${commit}\n`,
      },
    ],
  ])('includes the commit if the program runs from a Git checkout (%s)', (_, files) => {
    expect(versionWith(files)).toBe('0.2.0-dev+27d88bf07ed0');
  });

  test('reports the commit as unknown if there is no REVISION file or Git metadata', () => {
    expect(versionWith({})).toBe('0.2.0-dev+unknown');
  });
});
