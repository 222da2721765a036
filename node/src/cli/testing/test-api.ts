// SPDX-License-Identifier: Apache-2.0
// Starts fake APIs that are closed when the test has finished.
import { onTestFinished } from 'vitest';
import { startFakeApi } from './fake-api.ts';
import type { FakeResponse, FakeApi } from './fake-api.ts';

/** The API sends these responses in order, and then repeats the last one. */
export async function apiWith(...responses: readonly FakeResponse[]): Promise<FakeApi> {
  const api = await startFakeApi(responses);
  onTestFinished(api.close);
  return api;
}

/** Like `apiWith`, for responses with status 200 and these bodies. */
export async function apiWithBodies(...bodies: readonly unknown[]): Promise<FakeApi> {
  return apiWith(...bodies.map((body) => ({ status: 200, body })));
}
