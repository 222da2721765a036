// SPDX-License-Identifier: Apache-2.0
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { KubeError } from '../../ports/kube-api.ts';
import type { ApplyOptions, KubeApi, KubeObject } from '../../ports/kube-api.ts';
import { caseProblem, readRuleCases } from './rule-cases.ts';
import type { RuleCase } from './rule-cases.ts';
import { serverValidator } from './server-validator.ts';

const root = dirname(dirname(dirname(dirname(import.meta.dirname))));

/** Records calls and fails dry runs with the given error, if any. */
class ScriptedServer {
  readonly calls: string[] = [];
  readonly #response: KubeError | undefined;

  constructor(response: KubeError | undefined) {
    this.#response = response;
  }

  apply(_resource: unknown, object: KubeObject, { dryRun }: ApplyOptions): Promise<KubeObject> {
    this.calls.push(`${dryRun === true ? 'dry run' : 'apply'} ${object.metadata.namespace}/${object.metadata.name}`);
    return dryRun === true && this.#response !== undefined ? Promise.reject(this.#response) : Promise.resolve(object);
  }

  delete(_resource: unknown, { namespace, name }: { namespace?: string | undefined; name: string }): Promise<boolean> {
    this.calls.push(`delete ${namespace}/${name}`);
    return Promise.resolve(true);
  }
}

function firstCase(is: (one: RuleCase) => boolean): RuleCase {
  const found = readRuleCases(root).find(is);
  if (found === undefined) throw new Error('there is no such case');
  return found;
}

const created = firstCase((one) => !one.isAccepted && one.before === undefined);
const changed = firstCase((one) => !one.isAccepted && one.before !== undefined);

async function request(one: RuleCase, response?: KubeError): Promise<{ problem: string | undefined; calls: string[] }> {
  const server = new ScriptedServer(response);
  const validate = serverValidator(server as Partial<KubeApi> as KubeApi, 'rules', new AbortController().signal);
  return { problem: await caseProblem(one, validate), calls: server.calls };
}

function invalid(message: string): KubeError {
  return new KubeError(`ShortLinkCluster "links" is invalid: spec: Invalid value: ${message}`, {
    status: 422,
    reason: 'Invalid',
  });
}

describe('serverValidator', () => {
  test('checks a new object with a single dry run', async () => {
    const { problem, calls } = await request(created, invalid(created.message));
    expect(problem).toBeUndefined();
    expect(calls).toEqual(['dry run rules/links']);
  });

  test('to check an update, creates the old object, applies the new one as a dry run, and cleans up', async () => {
    const { problem, calls } = await request(changed, invalid(changed.message));
    expect(problem).toBeUndefined();
    expect(calls).toEqual(['apply rules/links', 'dry run rules/links', 'delete rules/links']);
  });

  test('reports a problem if an invalid object is accepted, or is rejected for the wrong reason', async () => {
    expect((await request(created)).problem).toContain('is accepted');
    expect((await request(created, invalid('something else'))).problem).toContain('another reason');
  });

  test('rethrows errors other than validation failures', async () => {
    const forbidden = new KubeError('no', { status: 403, reason: 'Forbidden' });
    await expect(request(created, forbidden)).rejects.toThrow(forbidden);
  });
});
