// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import type { KeyedCertificate } from '@shortlink/common/admin/pki.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { frameOf, RecordingHandler } from '../../ports/testing/peers-contract.ts';
import { PeerCertificates } from './peer-certificates.ts';
import type { PeerTls } from './peer-certificates.ts';
import { GrpcFixture } from './testing/grpc-fixture.ts';

/** Creates a CA, and uses it to issue a certificate for the loopback address. */
function makeTls(name: string): PeerTls {
  const validity = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 86_400_000 };
  const authority = nodePki.newAuthority(`${name} CA`, validity);
  const { certificate, key } = nodePki.issue(authority, `${name} node`, ['127.0.0.1', 'localhost'], validity);
  return { ca: Buffer.from(authority.certificate), cert: Buffer.from(certificate), key: Buffer.from(key) };
}

function certificatesOf(tls: PeerTls | undefined): PeerCertificates | undefined {
  return tls === undefined ? undefined : new PeerCertificates(tls);
}

describe('with tls.peer.allowedNames', () => {
  const validity = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 86_400_000 };
  const authority = nodePki.newAuthority('company CA', validity);
  const allowedNames = ['*.links-nodes.web.svc', 'eu.example.com'];
  const tlsFor = (name: string): PeerCertificates => {
    const { certificate, key } = nodePki.issue(authority, 'node', ['127.0.0.1', name], validity);
    return new PeerCertificates({
      ca: Buffer.from(authority.certificate),
      cert: Buffer.from(certificate),
      key: Buffer.from(key),
    });
  };
  let fixture: GrpcFixture;
  beforeEach(() => void (fixture = new GrpcFixture()));
  afterEach(async () => fixture.dispose());

  async function connectAs(name: string, configuredAddresses: readonly string[] = []) {
    const member = { clusterId: 'c', handler: new RecordingHandler() };
    const a = await fixture.addNode({ ...member, nodeId: 'node-a', tls: tlsFor(name) });
    const b = await fixture.addNode({
      ...member,
      nodeId: 'node-b',
      tls: tlsFor('*.links-nodes.web.svc'),
      allowedNames,
      configuredAddresses,
    });
    a.peers.setPeers(new Map([['node-b', b.address]]));
    return { a, b };
  }

  it.each(['*.links-nodes.web.svc', 'Links-0.links-nodes.web.svc', 'eu.example.com'])(
    'accepts a certificate for %s',
    async (name) => {
      const { a, b } = await connectAs(name);
      await fixture.until(() => b.peers.isConnected('node-a'));
      expect(fromUtf8(await a.peers.call(b.address, utf8('who'), 10_000))).toBe('response to who');
    },
  );

  it('accepts the certificate of another region only while it is valid for a member', async () => {
    const { a, b } = await connectAs('*.us.localhost');
    const call = async () => a.peers.call(b.address, utf8('who'), 10_000);
    await expect(call()).rejects.toThrow('spec.region.peerNames');
    // A node dials only the members with a higher ID.
    b.peers.setPeers(new Map([['node-0', 'links-us-0.us.localhost:8083']]));
    expect(fromUtf8(await call())).toBe('response to who');
    b.peers.setPeers(new Map([['node-0', 'links-0.eu.localhost:8083']]));
    await expect(call()).rejects.toThrow('spec.region.peerNames');
  });

  it('accepts the certificate of the region that it joins', async () => {
    const { b } = await connectAs('*.eu.localhost', ['links-0.eu.localhost:8083']);
    await fixture.until(() => b.peers.isConnected('node-a'));
    expect(b.peers.isConnected('node-a')).toBe(true);
  });

  it.each(['shop.other.svc', '*.web.svc', 'a.b.links-nodes.web.svc', 'links-nodes.web.svc', '*.example.com'])(
    'rejects a certificate of the same CA for %s',
    async (name) => {
      const { a, b } = await connectAs(name);
      await expect(a.peers.call(b.address, utf8('who'), 10_000)).rejects.toThrow('tls.peer.allowedNames');
      await fixture.until(() => a.observer.lines.some((line) => line.includes('tls.peer.allowedNames')));
      expect(b.peers.isConnected('node-a')).toBe(false);
    },
  );
});

describe.skipIf(!hasOpenssl())('with a CA that also signs other certificates', () => {
  const validity = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 86_400_000 };
  const generated = nodePki.newAuthority('shortlink CA', validity);
  let company: KeyedCertificate;
  let fixture: GrpcFixture;
  beforeAll(() => {
    const directory = mkdtempSync(join(tmpdir(), 'shortlink-ca-'));
    // A name that only resembles that of a generated CA must not count.
    const { cert, key } = makePair(directory, 'shortlink CA 0123abcd');
    rmSync(directory, { recursive: true });
    company = { certificate: cert.toString(), key: key.toString() };
  });
  beforeEach(() => void (fixture = new GrpcFixture()));
  afterEach(async () => fixture.dispose());

  /** Every node trusts both CAs, as during a rotation. */
  function tlsFor(host: string, authority: KeyedCertificate): PeerCertificates {
    const { certificate, key } = nodePki.issue(authority, 'node', [host], validity);
    const ca = Buffer.from(generated.certificate + company.certificate);
    return new PeerCertificates({ ca, cert: Buffer.from(certificate), key: Buffer.from(key) });
  }

  async function callAs(host: string, allowedNames: readonly string[] = [], authority = company): Promise<string> {
    const member = { clusterId: 'c', handler: new RecordingHandler() };
    const a = await fixture.addNode({ ...member, nodeId: 'node-a', tls: tlsFor(host, authority) });
    const tls = tlsFor('127.0.0.1', company);
    const configuredAddresses = ['founder.localhost:8083'];
    const b = await fixture.addNode({ ...member, nodeId: 'node-b', tls, allowedNames, configuredAddresses });
    // A node dials only the members with a higher ID.
    const members = ['one.links.localhost:8083', '127.0.0.2:8083', '[::1]:8083'];
    b.peers.setPeers(new Map(members.map((address, i) => [`node-${i}`, address])));
    return fromUtf8(await a.peers.call(b.address, utf8('who'), 10_000));
  }

  it.each(['one.links.localhost', '*.links.localhost', '127.0.0.2', '::1', 'founder.localhost'])(
    'accepts the certificate of the member %s, with or without a list',
    async (host) => {
      expect(await callAs(host)).toBe('response to who');
      expect(await callAs(host, ['new.localhost'])).toBe('response to who');
    },
  );

  it.each(['shop.localhost', 'two.links.localhost', '127.0.0.3'])('accepts %s only if it is listed', async (host) => {
    await expect(callAs(host)).rejects.toThrow('tls.peer.allowedNames');
    await expect(callAs(host, ['new.localhost', '127.0.0.4'])).rejects.toThrow('tls.peer.allowedNames');
    expect(await callAs(host, [host])).toBe('response to who');
  });

  it('accepts any certificate of a generated CA, unless there is a list', async () => {
    expect(await callAs('two.links.localhost', [], generated)).toBe('response to who');
    await expect(callAs('two.links.localhost', ['new.localhost'], generated)).rejects.toThrow('tls.peer.allowedNames');
  });
});

describe('mutual TLS between nodes', () => {
  let ours: PeerTls;
  let theirs: PeerTls;
  let fixture: GrpcFixture;
  let handlers: { a: RecordingHandler; b: RecordingHandler };

  beforeAll(() => {
    ours = makeTls('ours');
    theirs = makeTls('theirs');
  });
  beforeEach(() => {
    fixture = new GrpcFixture();
    handlers = { a: new RecordingHandler(), b: new RecordingHandler() };
  });
  afterEach(async () => fixture.dispose());

  async function nodes(tls: { a: PeerTls | undefined; b: PeerTls | undefined }) {
    const certificates = { a: certificatesOf(tls.a), b: certificatesOf(tls.b) };
    const a = await fixture.addNode({ nodeId: 'node-a', clusterId: 'c', handler: handlers.a, tls: certificates.a });
    const b = await fixture.addNode({ nodeId: 'node-b', clusterId: 'c', handler: handlers.b, tls: certificates.b });
    a.peers.setPeers(new Map([['node-b', b.address]]));
    return { a, b, certificates };
  }

  it('carries frames and calls between nodes whose certificates come from the same CA', async () => {
    const { a, b } = await nodes({ a: ours, b: ours });
    await fixture.until(() => a.peers.isConnected('node-b') && b.peers.isConnected('node-a'));
    b.peers.send('node-a', frameOf({ mapEpoch: 3 }));
    await fixture.until(() => handlers.a.frames.length === 1);
    expect(fromUtf8(await a.peers.call(b.address, utf8('who'), 10_000))).toBe('response to who');
  });

  it('after a CA rotation, keeps existing connections and uses the new certificates for new connections', async () => {
    const both = Buffer.concat([ours.ca, theirs.ca]);
    const { a, b, certificates } = await nodes({ a: ours, b: ours });
    await fixture.until(() => a.peers.isConnected('node-b'));
    // Rotate the CA: trust both CAs, replace the certificates one by one, then remove the old CA.
    for (const side of [certificates.a, certificates.b]) side?.replace({ ...ours, ca: both });
    certificates.b?.replace({ ...theirs, ca: both });
    expect(a.peers.isConnected('node-b')).toBe(true);
    const c = await fixture.addNode({
      nodeId: 'node-c',
      clusterId: 'c',
      handler: new RecordingHandler(),
      tls: new PeerCertificates(theirs),
    });
    expect(fromUtf8(await c.peers.call(b.address, utf8('who'), 10_000))).toBe('response to who');
    certificates.a?.replace(theirs);
    expect(fromUtf8(await c.peers.call(a.address, utf8('who'), 10_000))).toBe('response to who');
    // A node that has removed the old CA rejects peers that still present the old certificate.
    certificates.b?.replace(theirs);
    const late = await fixture.addNode({
      nodeId: 'node-d',
      clusterId: 'c',
      handler: new RecordingHandler(),
      tls: new PeerCertificates({ ...ours, ca: both }),
    });
    await expect(late.peers.call(b.address, utf8('who'), 2000)).rejects.toMatchObject({ kind: 'unavailable' });
  });

  it.each([
    'a caller without a certificate',
    'a caller whose certificate is from another CA',
    'a listener without TLS',
    'a listener whose certificate is from another CA',
  ])('prevents a connection with %s', async (peer) => {
    const foreign: PeerTls = peer.startsWith('a caller') ? { ...theirs, ca: ours.ca } : { ...theirs };
    const sides = {
      'a caller without a certificate': { a: undefined, b: ours },
      'a caller whose certificate is from another CA': { a: foreign, b: ours },
      'a listener without TLS': { a: ours, b: undefined },
      'a listener whose certificate is from another CA': { a: ours, b: foreign },
    }[peer];
    if (sides === undefined) throw new Error(peer);
    const { a, b } = await nodes(sides);
    await fixture.until(() => a.observer.lines.some((line) => line.includes('cannot connect to a peer')));
    const cause = peer === 'a listener without TLS' ? /wrong version number/ : /respond: [^.]*certificate[^.]*$/;
    await expect(a.peers.call(b.address, utf8('who'), 2000)).rejects.toThrow(cause);
    expect(a.peers.isConnected('node-b') || b.peers.isConnected('node-a')).toBe(false);
  });

  it('does not log every attempt of a node whose certificate is rejected', async () => {
    const { a, b } = await nodes({ a: { ...theirs, ca: ours.ca }, b: ours });
    await fixture.until(() => b.dropped.length >= 3);
    const lines = a.observer.lines.map((line) => line.replaceAll(/\d/g, ''));
    expect(lines).toContainEqual(expect.stringContaining('does not trust the certificate of this node'));
    expect(lines.filter((line, i) => line === lines[i - 1])).toEqual([]);
  });

  it.each(['no TLS', 'a certificate from another CA', 'TLS on a plaintext port'])(
    'counts a caller with %s',
    async (kind) => {
      const caller = kind === 'no TLS' ? undefined : { ...theirs, ca: ours.ca };
      const { b } = await nodes({ a: caller, b: kind === 'TLS on a plaintext port' ? undefined : ours });
      await expect.poll(() => b.dropped).toContain('malformed');
    },
  );

  it('does not count a valid peer or a TCP health check', async () => {
    const { a, b } = await nodes({ a: ours, b: ours });
    await once(
      connect(Number(b.address.split(':')[1]), '127.0.0.1')
        .resume()
        .end(),
      'close',
    );
    await fixture.until(() => b.peers.isConnected('node-a'));
    await a.peers.close();
    await fixture.until(() => !b.peers.isConnected('node-a'));
    expect(b.dropped).toEqual([]);
  });
});
