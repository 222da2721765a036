// SPDX-License-Identifier: Apache-2.0
// Fuzz targets for user and client input: configuration, secret files, requests, cursors and cluster specs.
import { createHash, generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseTimestamp } from '@shortlink/api/timestamp.ts';
import { parseObjectStoreUrl } from '@shortlink/common/admin/object-store-url.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { parseFlags } from '@shortlink/common/config/flags.ts';
import { parseHostPort } from '@shortlink/common/config/host-port.ts';
import { parseTokenId } from '@shortlink/common/people/token-id.ts';
import { parseAzureSecret, parseGoogleKey } from '../../node/src/adapters/object-store/cloud-secrets.ts';
import { CredentialsFile } from '../../node/src/adapters/object-store/s3-credentials.ts';
import { queryTerms } from '../../node/src/adapters/search/terms.ts';
import { TrustedProxies } from '../../node/src/adapters/visitors/trusted-proxies.ts';
import { parseRestoreTime } from '../../node/src/cli/object-store/restore-time.ts';
import { loadConfig } from '../../node/src/config/load.ts';
import { options } from '../../node/src/config/options.ts';
import { eventPositionBytes } from '../../node/src/core/statemachine/rows/event-row.ts';
import { readSignedToken, signToken } from '../../node/src/servers/auth/signed-token.ts';
import { parseAdminToken, parseTokens } from '../../node/src/servers/auth/tokens-file.ts';
import { messagesOf } from '../../node/src/servers/live/streams/messages.ts';
import { RequestReader } from '../../node/src/servers/redirect/request-reader.ts';
import { contentTypeOf } from '../../node/src/servers/shared/content-type.ts';
import { decodeCursor, encodeCursor, unreadRanges } from '../../node/src/services/admin/audit-log/event-cursor.ts';
import { decodeChunkCursor, encodeChunkCursor } from '../../node/src/services/admin/cluster/chunk-cursor.ts';
import { VisitorClassifier } from '../../node/src/services/analytics/visitors/visitors.ts';
import { formatOffset, parseOffset } from '../../node/src/services/data/streams/stream-offset.ts';
import { parsePosition } from '../../node/src/services/data/streams/stream-position.ts';
import { decodeWatchToken, encodeWatchToken } from '../../node/src/services/data/watch/watch-token.ts';
import { BlocklistParser } from '../../node/src/services/links/blocklist/parse-blocklist.ts';
import { checkSite } from '../../node/src/services/links/domains/site/check-site.ts';
import { sampleSite } from '../../node/src/services/links/domains/site/testing/sample-site.ts';
import { parseDestination } from '../../node/src/services/links/fields/allowed-urls.ts';
import { decodeListCursor, encodeListCursor } from '../../node/src/services/links/list-cursor.ts';
import { decodeIndexMessage, isIndexRequest } from '../../node/src/services/links/search/index-messages.ts';
import { titleOf } from '../../node/src/services/links/titles/html-title.ts';
import { loadKubeconfig } from '../../operator/src/adapters/kube/kubeconfig.ts';
import { toListPage, toWatchEvent, parseObject } from '../../operator/src/adapters/kube/responses.ts';
import { readClusterFile } from '../../operator/src/cli/cluster/cluster-file.ts';
import { quantityBytes } from '../../operator/src/crd/quantity.ts';
import { storedCluster } from '../../operator/src/crd/read-cluster.ts';
import { uploadSchedule } from '../../operator/src/reconcile/uploads/upload-schedule.ts';
import { textTarget } from '../base/target.ts';
import type { Target } from '../base/target.ts';

const directory = mkdtempSync(join(tmpdir(), 'fuzz-'));
process.once('exit', () => rmSync(directory, { recursive: true }));

/** Writes the text to a file, for parsers that take a path. */
function fileOf(text: string): string {
  const path = join(directory, 'input');
  writeFileSync(path, text);
  return path;
}

function readRequests(text: string): void {
  const reader = new RequestReader();
  reader.push(Buffer.from(text, 'latin1'));
  for (let head = reader.next(); head.kind === 'request';) head = reader.next();
}

const proxies = new TrustedProxies(['10.0.0.0/8', 'fd00::/8']);
const visitors = new VisitorClassifier({
  countryOf: (peer, forwardedFor) => proxies.clientAddress(peer, forwardedFor),
});

const hash = 'ab'.repeat(32);
const signedToken = signToken(generateKeyPairSync('ed25519').privateKey, {
  id: 'of-the-page',
  name: 'page',
  issuerId: 'line:page',
  grants: ['watch code=hello'],
  expiresAtMs: 1_800_000_000_000,
});
const sha256 = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();
const watched = new Uint8Array(16);
const resource = { apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true };
const pod = { metadata: { name: 'a', namespace: 'b', resourceVersion: '1' } };
const cluster = { apiVersion: 'shortlink.dev/v1alpha1', kind: 'ShortLinkCluster', metadata: { name: 'links' } };
const kubeconfig = {
  'current-context': 'a',
  contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
  clusters: [{ name: 'a', cluster: { server: 'https://127.0.0.1:1' } }],
  users: [{ name: 'a', user: { token: 't' } }],
};

const ofNode: readonly Target[] = [
  textTarget(
    'http-head',
    [
      'GET /abc HTTP/1.1\r\nHost: a\r\n\r\nHEAD /a%2Fb?x=1 HTTP/1.0\r\n\r\n',
      '\r\nGET http://a:80/abc HTTP/1.1\r\nhost: a\r\nConnection: close, x\r\nContent-Length: 0\r\n\r\n',
    ],
    readRequests,
  ),
  textTarget(
    'html-title',
    ['<meta charset="sjis"><!-- a --><svg/><script>b</script><title>c &amp; &#100;</title>'],
    (html) => titleOf({ type: 'text/html', bytes: utf8(html) }),
  ),
  textTarget(
    'domain-site',
    Object.entries(sampleSite).map((setting) => setting.join('=')),
    (text) => checkSite({ [text.slice(0, text.indexOf('='))]: text.slice(text.indexOf('=') + 1) }),
    ['ServiceError'],
  ),
  textTarget(
    'visitor',
    [
      'GET /a HTTP/1.1\r\nUser-Agent: Mozilla/5.0 (Linux; Android 10; K) Chrome/140.0 Mobile Safari/537.36\r\n\r\n',
      'GET /a HTTP/1.1\r\nReferer: https://a@www.example.com:1/\r\nX-Forwarded-For: 192.0.2.1:80, [fd00::1%a]:80\r\n\r\n',
    ],
    (head) => visitors.classify(head, '10.0.0.1'),
  ),
  textTarget(
    'configuration',
    [
      'node:\n  name: n1\nlog: { level: info }\nshards:\n  replicas: 3\nobjectStore:\n  url: file:../objects\n',
      'cluster:\n  initialNodes: [n0=a:1, n1=b:1]\nchunks: { diskCacheBytes: 8MiB, gcMinAgeMs: 1d }\n',
    ],
    (text) => loadConfig({ argv: [], env: {}, file: { name: 'config.yaml', directory: '/etc/shortlink', text } }),
  ),
  textTarget('flags', ['--log.level=info\n--shards.replicas\n3\n--\nx', '-h\n--node.name\nn1'], (text) => {
    const argv = text.split('\n');
    parseFlags(options, argv);
    loadConfig({ argv, env: { SHORTLINK_NODE_NAME: text }, file: undefined });
  }),
  textTarget('tokens-file', [`# tokens\napi ${hash} ci\nadmin ${hash} ada\n`], parseTokens, ['Error']),
  textTarget(
    'blocklist',
    ['# feed\n0.0.0.0 a.test b.test\n||c.test^$all\r\n*.d.test CNAME .\naddress=/e.test/\nhttp://[2001:db8::1]/\n'],
    (text) => {
      const parser = new BlocklistParser(2 ** 20);
      parser.push(text);
      return parser.finish();
    },
    ['Error'],
  ),
  textTarget('signed-token', [signedToken], (text) => readSignedToken(text, () => true)),
  textTarget('token-id', ['aaaaaaaaaaaaaaaa.mywpiww0.mywq27c0.aaaaaaaaaaaa'], parseTokenId),
  textTarget('admin-token', ['secret\n'], parseAdminToken, ['Error']),
  textTarget(
    's3-credentials',
    ['[default]\naws_access_key_id = a\naws_secret_access_key = b\n[other]\naws_session_token = c\n'],
    (text) => new CredentialsFile(fileOf(text)).read(),
    ['ObjectStoreError'],
  ),
  textTarget('google-key', ['{"client_email":"a@b","private_key":"c","private_key_id":"d"}'], parseGoogleKey, [
    'ObjectStoreError',
  ]),
  textTarget('azure-secret', ['AccountName=a;AccountKey=a2V5', '?sp=r&sig=a'], parseAzureSecret, ['ObjectStoreError']),
  textTarget(
    'object-store-url',
    ['s3://links/a/b', 'gs://a_b/c', 'azure://account/links/a', 'file:///srv/a%20b'],
    parseObjectStoreUrl,
  ),
  textTarget('host-port', ['a.example:80', '[::1]:80'], parseHostPort),
  textTarget('link-url', ['https://a.example/b?c#d', 'mailto:a@b.example'], (text) =>
    parseDestination(text, { schemes: new Set(['https', 'mailto']), ownHosts: new Set(['go.example']) }),
  ),
  textTarget('timestamp', ['2026-02-28T23:59:59.123Z', '2026-01-01 00:00:00+02:00'], parseTimestamp),
  textTarget('restore-time', ['2026-02-28T23:59Z', '2026-01-01 00:00:00,5 +0200'], parseRestoreTime),
  textTarget('chunk-cursor', [encodeChunkCursor({ shard: 3, after: 'c/1' })], decodeChunkCursor, ['ServiceError']),
  textTarget(
    'list-cursor',
    [new Uint8Array(), Uint8Array.of(1, 2)].map((last) =>
      encodeListCursor(sha256, 'ada', { places: new Map([[1, Uint8Array.of(0, 0, 0, 0, 0, 0, 1, 44)]]), last }),
    ),
    (text) => decodeListCursor(sha256, 'ada', text),
    ['ServiceError'],
  ),
  textTarget(
    'event-cursor',
    [unreadRanges, [...unreadRanges, { start: Uint8Array.of(109), position: new Uint8Array(eventPositionBytes) }]].map(
      (ranges) => encodeCursor({ isNewestFirst: false, readUntilMs: 1, ranges }),
    ),
    (text) => decodeCursor(text, false),
    ['ServiceError'],
  ),
  textTarget(
    'search-request',
    ['{"type":"links","limit":5,"filter":{"text":"a.b/%C3%BC xn--bcher-kva 東京","tags":["x"]}}'],
    (text) => queryTerms(decodeIndexMessage(Buffer.from(text), isIndexRequest)?.filter ?? {}),
    [],
  ),
  textTarget(
    'watch-token',
    [
      encodeWatchToken(
        watched,
        new Map([
          [1, { index: 9, listing: undefined }],
          [2, { index: 300, listing: { done: 1, after: Uint8Array.of(97) } }],
        ]),
      ),
    ],
    (text) => decodeWatchToken(watched, text),
  ),
  textTarget('stream-offset', [formatOffset({ number: 12, lineage: 3 })], parseOffset),
  textTarget('stream-position', ['12-3-1-4-2-77', '12-3-1-4-2-77-3-5-9-1-7'], parsePosition),
  textTarget('stream-type', ['text/plain; charset=UTF-8', 'application/json;a="b;c"'], contentTypeOf, ['ServiceError']),
  textTarget(
    'stream-messages',
    ['[1, {"a": [2, "]"]}, "b,\\"[", []]', ' {"a": 1.0} '],
    (text) => messagesOf('application/json', utf8(text)).build(),
    ['Rejection'],
  ),
];

const ofOperator: readonly Target[] = [
  textTarget('quantity', ['64Mi', '1.5Gi', '1825361100800m', '12e6'], quantityBytes),
  textTarget('upload-schedule', ['0 3 * * *\nEurope/Berlin', '*/15 1-5 * JAN MON#1\nUTC', '@daily\nUTC'], (text) => {
    const [pattern, uploadTimeZone] = text.split('\n');
    uploadSchedule(storedCluster({ ...cluster, spec: { chunks: { uploadSchedule: pattern, uploadTimeZone } } }));
  }),
  textTarget(
    'watch-event',
    [
      { type: 'ADDED', object: pod },
      { type: 'BOOKMARK', object: pod },
      { type: 'ERROR', object: { code: 410 } },
    ].map((event) => JSON.stringify(event)),
    (text) => toWatchEvent(text, resource),
    ['KubeError'],
  ),
  textTarget(
    'list-page',
    [JSON.stringify({ metadata: { resourceVersion: '1', continue: 'x' }, items: [pod, pod] })],
    (text) => toListPage(parseObject(text, 'a list'), resource),
    ['KubeError'],
  ),
  textTarget(
    'cluster-file',
    [
      JSON.stringify({ ...cluster, spec: { replicas: 3 } }),
      'apiVersion: shortlink.dev/v1alpha1\nkind: ShortLinkCluster\nmetadata: { name: links }\nspec:\n  replicas: 3\n',
    ],
    (text) => readClusterFile(fileOf(text)),
    ['CliError'],
  ),
  textTarget('kubeconfig', [JSON.stringify(kubeconfig)], (text) => loadKubeconfig({ file: fileOf(text) }), ['Error']),
];

export const targets: readonly Target[] = [...ofNode, ...ofOperator];
