// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { shortlink } from '../e2e/harness/program.ts';
import { lastRelease } from './testing/last-release.ts';
import { releasedBuild } from './testing/released-build.ts';
import { runReleasedScenarios } from './tools/released-scenarios.ts';
import type { Scenarios } from './tools/released-scenarios.ts';

/** These cover the commands that use the HTTP API, and those that use gRPC. */
const scenarios: Scenarios = {
  'command-line.e2e.ts': ['the CLI manages links and keys, and returns a distinct exit code for each kind of failure'],
  'upload-command.e2e.ts': ['shard upload --wait returns once all rows are cold, and the links still redirect'],
};

/** The timeouts are generous, because the first run installs the release and the machine may be busy. */
const scenariosTimeoutMs = 10 * 60_000;
const testTimeoutMs = 20 * 60_000;

it('the CLI of the last release works with current nodes', { timeout: testTimeoutMs }, async (context) => {
  const { tree } = await releasedBuild(lastRelease, context.skip);
  const results = await runReleasedScenarios({ tree, program: shortlink, timeoutMs: scenariosTimeoutMs, scenarios });
  const wanted = Object.values(scenarios).flat();
  const byTitle = new Map(results.map(({ title, ...result }) => [title, result]));
  expect(byTitle).toEqual(new Map(wanted.map((title) => [title, { status: 'passed', failures: [] }])));
});
