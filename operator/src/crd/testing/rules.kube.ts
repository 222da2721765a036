// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { Crd } from '../../../../e2e/charts/testing/neighbour-crds.ts';
import { connectTestKube } from '../../../testing/connect-test-kube.ts';
import { namespacesOf } from '../../../testing/kinds/infrastructure.ts';
import { addDefinitions } from '../../../testing/neighbours/definitions.ts';
import { caseProblem, readRuleCases } from './rule-cases.ts';
import { serverValidator } from './server-validator.ts';

const root = dirname(dirname(dirname(dirname(import.meta.dirname))));
const { api, close } = connectTestKube();
const { signal } = new AbortController();
const namespace = `rules-${Date.now().toString(36)}`;
const validate = serverValidator(api, namespace, signal);
const crd = parse(readFileSync(join(root, 'crds', 'shortlink.dev_shortlinkclusters.yaml'), 'utf8')) as Crd;
let removeDefinitions: (() => Promise<void>) | undefined;

beforeAll(async () => {
  removeDefinitions = await addDefinitions(api, [crd]);
  await api.create(namespacesOf, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } }, signal);
});

afterAll(async () => {
  await api.delete(namespacesOf, { namespace: undefined, name: namespace }, { propagation: 'Background' }, signal);
  await removeDefinitions?.();
  close();
});

describe('the rules of the CustomResourceDefinition, on the cluster that KUBECONFIG selects', () => {
  test.each(readRuleCases(root))('the API server returns accepted=$isAccepted for the case $name', async (one) => {
    expect(await caseProblem(one, validate)).toBeUndefined();
  });
});
