// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { conditionTable } from './condition-table.ts';
import { eventTable } from './event-table.ts';

const operator = dirname(dirname(dirname(import.meta.dirname)));
const crd = join(dirname(operator), 'crds', 'shortlink.dev_shortlinkclusters.yaml');
const tables = ['condition-table.ts', 'rollout-table.ts', 'event-table.ts'];

/**
 * The source code that sets conditions and plans actions. The compiler already rejects any name in this code that is
 * missing from the tables. This test checks the reverse: it finds table rows that the code does not use.
 */
const sources = globSync('src/{plan,ports,reconcile}/**/*.ts', { cwd: operator })
  .filter((path) => !/\.test\.ts$|\/testing\//.test(path) && !tables.some((table) => path.endsWith(table)))
  .map((path) => readFileSync(join(operator, path), 'utf8'))
  .join('\n');

describe('the table of conditions', () => {
  it('lists only types and reasons that the code sets', () => {
    const words = Object.entries(conditionTable).flatMap(([type, { reasons }]) => [type, ...Object.keys(reasons)]);
    expect(words.filter((word) => !sources.includes(`'${word}'`))).toEqual([]);
  });

  it('lists exactly the types that the CustomResourceDefinition documents', () => {
    const named = /The types are: ([A-Za-z, ]+)\./.exec(readFileSync(crd, 'utf8'))?.[1];
    expect(named?.split(', ').toSorted()).toEqual(Object.keys(conditionTable).toSorted());
  });

  it('suggests a fix for every problem', () => {
    const { Ready, Degraded, UploadsHealthy, CertificatesValid } = conditionTable;
    const bad = [
      ...Object.entries(Ready.reasons).filter(([, { status }]) => status === 'False'),
      ...Object.entries(Degraded.reasons).filter(([, { status }]) => status === 'True'),
      ...Object.entries(UploadsHealthy.reasons).filter(([, { status }]) => status === 'False'),
      ...Object.entries(CertificatesValid.reasons).filter(([, { status }]) => status === 'False'),
    ];
    expect(bad.filter(([, { todo }]) => todo === '')).toEqual([]);
  });
});

describe('the table of events', () => {
  it('lists only actions that the planner produces', () => {
    expect(Object.keys(eventTable).filter((kind) => !sources.includes(`kind: '${kind}'`))).toEqual([]);
  });
});
