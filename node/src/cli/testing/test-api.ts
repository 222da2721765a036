// SPDX-License-Identifier: Apache-2.0
// Starts fake APIs that are closed when the test has finished.
import { onTestFinished } from 'vitest';
import { startFakeApi } from './fake-api.ts';
import type { FakeResponse, FakeApi } from './fake-api.ts';

/** Starts a fake API that sends the given responses in order, and then repeats the last response. */
export async function apiWith(...responses: readonly FakeResponse[]): Promise<FakeApi> {
  const api = await startFakeApi(responses);
  onTestFinished(api.close);
  return api;
}

/** Like `apiWith`, but sends each of the given bodies with status 200. */
export async function apiWithBodies(...bodies: readonly unknown[]): Promise<FakeApi> {
  return apiWith(...bodies.map((body) => ({ status: 200, body })));
}
