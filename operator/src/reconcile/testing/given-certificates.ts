// SPDX-License-Identifier: Apache-2.0
// What a user does to provide the nodes' certificates, by "Change the TLS mode" in docs/operations/security.md.
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { resources } from '../../desired/resources.ts';
import { secretText } from '../certificates/secret-states.ts';
import type { SecretObject } from '../kube/kube-views.ts';
import type { Scene } from './scene.ts';

const never = new AbortController().signal;
const namespace = 'default';

/** Creates an external CA, and returns a Secret that contains a certificate signed by that CA. */
export function secretOf(
  scene: Scene,
  name: string,
  dnsNames: readonly string[] = ['*.links-nodes.default.svc'],
  annotations = {},
): SecretObject {
  const nowMs = scene.double.clock.nowMs();
  const validity = { notBeforeMs: nowMs - hourMs, notAfterMs: nowMs + 2000 * hourMs };
  const ca = nodePki.newAuthority('theirs', validity);
  const pair = nodePki.issue(ca, 'nodes', dnsNames, validity);
  const data = { 'ca.crt': btoa(ca.certificate), 'tls.crt': btoa(pair.certificate), 'tls.key': btoa(pair.key) };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, namespace, annotations },
    type: 'kubernetes.io/tls',
    data,
  };
}

/** Puts the CAs of all these Secrets into the `ca.crt` of each. */
export async function shareAuthorities({ kubectl }: Scene, names: readonly string[]): Promise<void> {
  const secrets: readonly (SecretObject | undefined)[] = await Promise.all(
    names.map(async (name) => kubectl.get(resources.secret, { namespace, name }, never)),
  );
  const data = { 'ca.crt': btoa(secrets.map((secret) => secretText(secret, 'ca.crt')).join('')) };
  for (const name of names) {
    const secret: SecretObject = { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, data };
    await kubectl.apply(resources.secret, secret, { fieldManager: 'kubectl', force: true }, never);
  }
}
