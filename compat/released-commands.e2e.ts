// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { shortlink } from '../e2e/harness/program.ts';
import { releasedBuild } from './testing/histories/drivers/real-node.ts';
import { runReleasedScenarios } from './tools/released-scenarios.ts';
import type { Scenarios } from './tools/released-scenarios.ts';
import type { ReleasedVersion } from './tools/releases.ts';

interface Release {
  readonly version: ReleasedVersion;
  readonly scenarios: Scenarios;
}

/**
 * The scenarios to run, which cover the commands for links, keys, chunks, membership, imports and topics. The other
 * scenarios test nodes under load and faults, or run node-side commands such as `cluster rebuild`, so they do not test
 * the client.
 */
const releases: readonly Release[] = [
  {
    version: '0.1.0',
    scenarios: {
      'command-line.e2e.ts': [
        'does with links and keys what it says, and tells failures apart by its exit code',
        'adds a node to the folder of dev and takes another one away',
      ],
      'upload-command.e2e.ts': ['takes everything off the nodes when it returns, and the links stay where they were'],
      'chunks.e2e.ts': [
        'moves links to the object store, keeps the hot state small, and serves them all through every node',
      ],
    },
  },
  {
    version: '0.3.0',
    scenarios: {
      'command-line.e2e.ts': [
        'manages links and keys, and has an exit code for each kind of failure',
        'adds a node to a cluster of dev and removes another one',
      ],
      'upload-command.e2e.ts': ['returns when no row is hot any more, and the links work as before'],
      'import.e2e.ts': [
        'an import that is killed, and then run twice at once while a node is down, creates each link once',
      ],
      'consumer-groups.e2e.ts': ['follows the manual with the CLI, and reports the lag as a metric'],
    },
  },
  ...(['0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0'] as const).map((version) => ({
    version,
    scenarios: {
      'command-line.e2e.ts': [
        'the CLI manages links and keys, and returns a distinct exit code for each kind of failure',
      ],
      'upload-command.e2e.ts': ['shard upload --wait returns once all rows are cold, and the links still redirect'],
    },
  })),
];

/** The timeouts are generous, because the first run installs the release and the machine may be busy. */
const scenariosTimeoutMs = 10 * 60_000;
const testTimeoutMs = 20 * 60_000;

it.for(releases)(
  'the CLI of release $version works with current nodes',
  { timeout: testTimeoutMs },
  async ({ version, scenarios }, context) => {
    const { tree } = await releasedBuild(version, context.skip);
    const place = { tree, program: shortlink, timeoutMs: scenariosTimeoutMs };
    const results = await runReleasedScenarios({ ...place, scenarios });
    const wanted = Object.values(scenarios).flat();
    const byTitle = new Map(results.map(({ title, ...result }) => [title, result]));
    expect(byTitle).toEqual(new Map(wanted.map((title) => [title, { status: 'passed', failures: [] }])));
  },
);
