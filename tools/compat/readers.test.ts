// SPDX-License-Identifier: Apache-2.0
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { errorKinds } from '@shortlink/common/errors.ts';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { lastRecord } from '../../compat/testing/last-release.ts';
import { shortlink } from '../../node/src/cli/commands.ts';
import { options } from '../../node/src/config/options.ts';
import { conditionTable } from '../../operator/src/reconcile/status/condition-table.ts';
import { eventTable } from '../../operator/src/reconcile/status/event-table.ts';
import { crdPath, readCrd } from '../gen/crd-source.ts';
import { readSource, root } from '../tidy/tree.ts';
import { differences } from './differences.ts';
import { schemaEntry } from './schema-entry.ts';
import { shapeEntry } from './shape-entry.ts';
import { rejectedResources } from './testing/accepted-resources.ts';
import { valuesEntry } from './testing/charts.ts';
import { programEntry } from './testing/commands.ts';
import { conditionsEntry } from './testing/conditions.ts';
import { errorsEntry, exitCodesEntry } from './testing/errors.ts';
import { apiDocument, httpEntry } from './testing/http.ts';
import { alertsEntry, metricsEntry } from './testing/monitoring.ts';
import { objectsEntry } from './testing/objects.ts';
import { optionsEntry } from './testing/options.ts';
import { protobufDifferences } from './testing/protobufs.ts';
import { resourceEntry } from './testing/resource.ts';
import type { Definition } from './testing/resource.ts';

/**
 * Returns a copy of `value` with the given replacements applied to its JSON text. Fails if the text does not contain a
 * `from` string.
 */
function altered<T>(value: T, ...changes: readonly (readonly [from: string, to: string])[]): T {
  let text = JSON.stringify(value);
  for (const [from, to] of changes) {
    expect(text).toContain(from);
    text = text.replace(from, to);
  }
  return JSON.parse(text) as T;
}

/** Returns a copy of the table without the given key. */
function without<T extends object>(table: T, name: keyof T & string): T {
  return Object.fromEntries(Object.entries(table).filter(([one]) => one !== name)) as T;
}

test('detects changes to HTTP operations, parameters, schemas, statuses and headers', () => {
  const document = apiDocument();
  const today = altered(
    document,
    ['"operationId":"getLink"', '"operationId":"readLink"'],
    ['"name":"If-Match"', '"name":"If-Match","required":true'],
    ['"/api/v1/links:batch"', '"/api/v1/links:many"'],
    ['"409":', '"408":'],
    ['"Location":', '"Place":'],
    ['"required":["toNodeId"]', '"required":["toNodeId","why"]'],
    ['"toNodeId":{', '"why":{},"toNodeId":{'],
    ['"enum":["active","draining"]', '"enum":["active","leaving"]'],
  );
  expect(differences(httpEntry(document), httpEntry(today))).toEqual([
    'operations > POST /api/v1/links > status 200 > header Location > was removed',
    'operations > POST /api/v1/links > status 409 > was removed',
    'operations > POST /api/v1/links:batch > was removed',
    'operations > GET /api/v1/links/{code} > operationId changed from "getLink" to "readLink"',
    'operations > PATCH /api/v1/links/{code} > request > header If-Match > is now required',
    'sent schemas > Transfer > why > is new and required',
    'read schemas > Node > state > no longer has the value "draining"',
  ]);
});

test('detects protobuf changes without the Git history', () => {
  const directory = mkdtempSync(join(tmpdir(), 'protobufs-'));
  try {
    cpSync(join(root, 'proto'), join(directory, 'proto'), { recursive: true });
    const file = join(directory, 'proto/shortlink/links/v1/links.proto');
    writeFileSync(file, readFileSync(file, 'utf8').replace('string code = 1;', 'string codes = 1;'));
    const found = protobufDifferences(join(directory, 'proto'), join(lastRecord, 'proto.tar.gz'));
    expect(found).toContain(
      'shortlink/links/v1/links.proto > FIELD_SAME_NAME > Field "1" on message "Link" changed name from "code" to "codes".',
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test('detects changes to options and their environment variables, defaults and limits', () => {
  const { 'redirect.status': status, 'redirect.threads': threads } = options;
  const read = (table: Parameters<typeof optionsEntry>[0], prefix = 'X') =>
    optionsEntry(table, (name) => `${prefix}_${name}`);
  const today = {
    ...without(options, 'ops.address'),
    'redirect.status': { ...status, default: 301, values: [301, 302, 303, 307] },
    'redirect.threads': { ...threads, max: 32 },
    'new.option': { kind: 'string', required: true, help: '' },
  } as const;
  expect(differences(read(options), read(today))).toEqual([
    'redirect.status > default changed from 302 to 301',
    'redirect.status > no longer has the value 308',
    'redirect.threads > max changed from 64 to 32',
    'ops.address > was removed',
    'new.option > is new and required',
  ]);
  expect(differences(read({ a: threads }), read({ a: threads }, 'Y'))).toEqual(['a > X_a > was removed']);
});

test('detects changes to commands, arguments and flags', () => {
  const commands = shortlink.commands.flatMap((command) => {
    const name = command.path.join(' ');
    if (name === 'link get') return [];
    if (name === 'link list') return [{ ...command, args: [{ name: 'creator', help: '' }] }];
    if (name === 'link delete') return [{ ...command, flags: without(command.flags, 'if-revision') }];
    if (name === 'ping') return [{ ...command, flags: { ...command.flags, timeout: options['log.level'] } }];
    return [command];
  });
  expect(differences(programEntry(shortlink), programEntry({ ...shortlink, commands }))).toEqual([
    'link get > was removed',
    'link delete > --if-revision > was removed',
    'link list > argument 1 > is new and required',
    'ping > --timeout > default changed from 10000 to "info"',
    'ping > --timeout > no longer accepts durationMs',
    expect.stringMatching(/^ping > --timeout > now accepts only "trace"/),
  ]);
});

test('detects changes to exit codes and error kinds', () => {
  const codes = { ...exitCodes, notFound: { code: 7 } };
  expect(differences(exitCodesEntry(exitCodes), exitCodesEntry(codes))).toEqual([
    'notFound > code changed from 3 to 7',
  ]);
  const kinds = { ...without(errorKinds, 'gone'), conflict: { ...errorKinds.conflict, http: 412, grpc: 9 } };
  expect(differences(errorsEntry(errorKinds), errorsEntry(kinds))).toEqual([
    'kinds > conflict > http changed from 409 to 412',
    'kinds > conflict > grpc changed from 6 to 9',
    'kinds > gone > was removed',
  ]);
});

test('detects changes to the names, spec and status of the custom resource', () => {
  const definition = parse(readSource(crdPath)) as Definition;
  const today = altered(
    definition,
    ['"shortNames":["slc"]', '"shortNames":["sl"]'],
    ['"fencedNodes":{', '"stoppedNodes":{'],
    ['"default":"Auto"', '"default":"Always"'],
    ['"observedGeneration":{"type":"integer"', '"observedGeneration":{"type":"string"'],
  );
  expect(differences(resourceEntry(definition), resourceEntry(today))).toEqual([
    'names > shortNames > no longer has the value "slc"',
    'v1alpha1 > spec > objectStore > pathStyle > default changed from "Auto" to "Always"',
    'v1alpha1 > spec > fencedNodes > was removed',
    'v1alpha1 > status > observedGeneration > may now be string (int64) instead of integer (int64)',
  ]);
});

test('detects when a stricter validation rule rejects a previously valid resource', async () => {
  const schema = altered(readCrd(root), ["duration(self) <= duration('10m')", "duration(self) <= duration('5m')"]);
  expect(await rejectedResources(schema, join(root, 'compat/0.1'))).toEqual([
    'ring: {"spec":{"ring":{"suspectAfter":"10m","downAfter":"11m","outAfter":"12m"}}} > is rejected: must be between 100ms and 10m',
  ]);
});

test('detects changes to conditions, reasons and events', () => {
  const { Ready } = conditionTable;
  const conditions = { ...conditionTable, Ready: { reasons: without(Ready.reasons, 'Serving') } };
  const events = without(eventTable, 'growClaim');
  expect(differences(conditionsEntry(conditionTable, eventTable), conditionsEntry(conditions, events))).toEqual([
    'conditions > Ready > Serving > was removed',
    'events > GrowClaim > was removed',
    'events > GrowClaimFailed > was removed',
    'actions > growClaim > was removed',
  ]);
});

test('detects changes to names, keys, labels, annotations and ports of Kubernetes objects', () => {
  const labels = { 'helm.sh/chart': 'c-0.1.0', team: 'a' };
  const objects = [
    { kind: 'Secret', metadata: { name: 's', labels }, type: 'Opaque', data: { token: '' } },
    {
      kind: 'Service',
      metadata: { name: 's', annotations: { a: '1' } },
      spec: { ports: [{ name: 'http', port: 80 }] },
    },
    {
      kind: 'StatefulSet',
      metadata: { name: 's' },
      spec: {
        selector: { matchLabels: { a: 'b' } },
        volumeClaimTemplates: [{ metadata: { name: 'data' } }],
        template: {
          metadata: { labels: { a: 'b' } },
          spec: { containers: [{ name: 'node', ports: [{ name: 'ops', containerPort: 1 }], env: [{ name: 'E' }] }] },
        },
      },
    },
  ];
  const changes: readonly (readonly [from: string, to: string, change: string])[] = [
    ['"kind":"Secret"', '"kind":"ConfigMap"', 'Secret s > was removed'],
    ['Opaque', 'tls', 'Secret s > type changed from "Opaque" to "tls"'],
    ['"token"', '"tokens"', 'Secret s > keys > token > was removed'],
    ['"team":"a"', '"team":"b"', 'Secret s > labels > team > value changed from "a" to "b"'],
    ['{"a":"1"}', '{"b":"1"}', 'Service s > annotations > a > was removed'],
    ['"port":80', '"port":81', 'Service s > ports > http > port changed from 80 to 81'],
    ['"name":"data"', '"name":"disk"', 'StatefulSet s > claims > data > was removed'],
    [
      '"matchLabels":{"a"',
      '"matchLabels":{"b"',
      'StatefulSet s > selector changed from {"matchLabels":{"a":"b"}} to {"matchLabels":{"b":"b"}}',
    ],
    ['"labels":{"a":"b"}', '"labels":{"a":"c"}', 'StatefulSet s > pods > labels > a > value changed from "b" to "c"'],
    ['"name":"node"', '"name":"main"', 'StatefulSet s > pods > container node > was removed'],
    [
      '"containerPort":1',
      '"containerPort":2',
      'StatefulSet s > pods > container node > ports > ops > port changed from 1 to 2',
    ],
    ['"name":"E"', '"name":"F"', 'StatefulSet s > pods > container node > variables > E > was removed'],
  ];
  for (const [from, to, change] of changes)
    expect(differences(objectsEntry(objects), objectsEntry(altered(objects, [from, to])))).toEqual([change]);
  const released = altered(objects, ['c-0.1.0', 'c-0.2.0'], ['"a":"1"', '"a":"2"']);
  expect(differences(objectsEntry(objects), objectsEntry(released))).toEqual([]);
});

test('detects changes to chart values and their defaults', () => {
  const schema = { type: 'object', properties: { a: { $ref: '#/definitions/n' } }, definitions: { n: { maximum: 5 } } };
  const before = valuesEntry(schema, { a: 1, b: { c: [] } });
  expect(differences(before, valuesEntry(altered(schema, ['5', '4']), { a: 2, b: { d: [] } }))).toEqual([
    'values > a > maximum changed from 5 to 4',
    'defaults > a > value changed from 1 to 2',
    'defaults > b.c > was removed',
  ]);
});

test('detects changes to metrics, labels, label values and alerts', () => {
  const metric = { type: 'histogram', help: '', buckets: [1, 2], labels: { result: ['ok', 'failed'] } } as const;
  const read = (change: object) => metricsEntry({ m: { ...metric, ...change } });
  expect(differences(read({}), read({ type: 'gauge' }))).toEqual([
    'm > type changed from "histogram" to "gauge"',
    'm > le > was removed',
  ]);
  expect(differences(read({}), read({ buckets: [1] }))).toEqual(['m > le > no longer has the value 2']);
  expect(differences(read({}), read({ labels: { result: ['ok'] } }))).toEqual([
    'm > result > no longer has the value "failed"',
  ]);
  expect(differences(read({}), read({ labels: { ...metric.labels, shard: 'shard' } }))).toEqual([
    'm > labels changed from ["result"] to ["result","shard"]',
  ]);
  const rules = { groups: [{ rules: [{ alert: 'A', labels: { severity: 'warning' } }, { record: 'r' }] }] };
  expect(differences(alertsEntry(rules), alertsEntry(altered(rules, ['warning', 'critical'], ['"r"', '"s"'])))).toEqual(
    ['A > labels changed from {"severity":"warning"} to {"severity":"critical"}', 'r > was removed'],
  );
});

describe('shapeEntry', () => {
  const changes = (released: unknown, today: unknown) => differences(shapeEntry(released), shapeEntry(today));

  test('records the types of fields and array items', () => {
    expect(changes({ a: [{ b: 1 }], c: 'x' }, { a: [{ b: '1' }] })).toEqual([
      'a > [] > b > may now be string instead of number',
      'c > was removed',
    ]);
    expect(changes({ a: 'x', b: null }, { a: 'y', b: 2, c: 3 })).toEqual([]);
  });

  test('treats a field as optional if only some array items have it', () => {
    expect(changes([{ a: 1, b: 1 }, { a: 1 }], [{ a: 1 }, { b: 1 }])).toEqual(['[] > a > may now be absent']);
  });
});

test('schemaEntry rejects unknown keywords and merges the types of alternatives', () => {
  const dialect = { isOpen: true, resolve: () => ({}) };
  expect(() => schemaEntry({ not: {} }, dialect)).toThrow('not');
  expect(schemaEntry({ oneOf: [{ type: 'null' }, { type: 'string' }] }, dialect)).toEqual({
    types: ['null', 'string'],
  });
});
