// SPDX-License-Identifier: Apache-2.0
import { runConformanceTests } from '@durable-streams/server-conformance-tests';
import { TestRunner } from 'vitest';

/**
 * Adds test groups of the Durable Streams conformance suite to the current test file. `isWanted` selects the groups.
 * `server.baseUrl` may be set after this call.
 */
export function addConformanceTests(server: { baseUrl: string }, isWanted: (group: string) => boolean): void {
  runConformanceTests(server);
  const { tasks } = TestRunner.getCurrentSuite();
  const wanted = tasks.filter(({ type, name }) => type !== 'collector' || isWanted(name));
  tasks.splice(0, tasks.length, ...wanted);
}
