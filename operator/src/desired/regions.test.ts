// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { readCluster } from '../crd/read-cluster.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { issuedCertificate } from './certificate-secrets.ts';
import { clusterInputOf } from './cluster-input-of.ts';
import type { ClusterInput } from './cluster-input.ts';
import { networkPolicy } from './network-policy.ts';
import { nodeConfig } from './node-options.ts';
import { podHash } from './pod-hash.ts';
import { podTemplate } from './pod-template.ts';

const facts = { replicas: 2, initialReplicas: 2, formed: false };
const us = { name: 'us', join: ['links-0.eu.example.com:8083'], peerHost: '{pod}.us.example.com' };

function clusterWith(fields: object): ShortLinkCluster {
  const tls = { mode: 'CertManager', certManager: { issuerRef: { name: 'peers' } } };
  const read = readCluster({
    apiVersion: 'shortlink.dev/v1alpha1',
    kind: 'ShortLinkCluster',
    metadata: { name: 'links-us', namespace: 'web' },
    spec: { storage: { size: '1Gi' }, tls, ...fields },
  });
  if (!('cluster' in read)) throw new Error(JSON.stringify(read));
  return read.cluster;
}

const inputWith = (fields: object): ClusterInput => clusterInputOf(clusterWith(fields), 'shortlink/node:dev');

describe('the objects of a region', () => {
  it('an additional region joins the first region instead of forming its own cluster', () => {
    const config = nodeConfig(inputWith({ region: us }), facts);
    expect(config).toContain('cluster.initialNodes: []\ncluster.join: ["links-0.eu.example.com:8083"]\n');
    expect(nodeConfig(inputWith({ region: { name: 'eu' } }), facts)).toContain('cluster.initialNodes: ["links-us-0=');
  });

  it("pods advertise the peer host, and the certificate's DNS names include it", () => {
    const input = inputWith({ region: us });
    const pod = JSON.stringify(podTemplate(input, facts));
    expect(pod).toContain('"--peer.advertise=$(POD_NAME).us.example.com:8083"');
    expect(pod).toContain('{"name":"SHORTLINK_NODE_REGION","value":"us"}');
    const { dnsNames } = issuedCertificate(input, clusterWith({}).spec.tls).spec;
    expect(dnsNames).toEqual(expect.arrayContaining(['*.us.example.com', '*.links-us-nodes.web.svc']));
  });

  it('the NetworkPolicy allows other regions to reach only the peer port', () => {
    const { ingress } = networkPolicy(inputWith({ region: { ...us, peerCIDRs: ['10.20.0.0/16'] } })).spec;
    expect((ingress as readonly object[]).filter((rule) => JSON.stringify(rule).includes('ipBlock'))).toEqual([
      { ports: [{ protocol: 'TCP', port: 8083 }], from: [expect.anything(), { ipBlock: { cidr: '10.20.0.0/16' } }] },
    ]);
  });

  it('a region field affects the pod hash only if nodes read the field at startup', () => {
    const hash = (region: object, regions?: object): string =>
      podHash(inputWith({ region, ...(regions && { regions }) }).pod);
    expect(hash({ ...us, peerCIDRs: ['10.20.0.0/16'], leave: true })).toBe(hash(us));
    expect(hash({ name: 'eu' }, { homes: ['eu', 'us'] })).toBe(hash({ name: 'eu' }));
    expect(hash({ ...us, join: ['other.example.com:8083'] })).not.toBe(hash(us));
    expect(hash({ ...us, peerHost: '{pod}.other.example.com' })).not.toBe(hash(us));
  });
});
