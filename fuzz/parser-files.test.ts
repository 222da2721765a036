// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { importsOf } from '../tools/tidy/imports.ts';
import { isTest, readSource, sourceFiles } from '../tools/tidy/tree.ts';

/** Matches source files that parse binary data, YAML, or JSON received from other nodes. */
const marks =
  /new (?:ByteReader|WireReader|DecodeError|WireError)\(|: (?:ByteReader|WireReader)\b|\b(?:decodeJson|decodeShape|readShape|fromBinary|parseDocument|parseAllDocuments)\(/;

const byEngine = 'the target `engine` sends requests to a whole node';
const byShape = 'accepts a response only if it has the shape that response-shapes.ts requires';
const ownMemory = 'parses only what the same thread wrote to its link cache';
const ownState = 'parses only JSON that this node wrote to its own checksummed database';

/** Parsers that no fuzz target imports, each with the reason for its exemption. */
const exempt: Readonly<Record<string, string>> = {
  'node/src/cli/output/chunk-file-text.ts': 'only prints decoded data; the chunk targets already fuzz the decoders',
  'node/src/engine/links/cache/link-cache.ts': ownMemory,
  'node/src/engine/links/cache/record-ring.ts': ownMemory,
  'node/src/engine/links/cache/resolution-codec.ts': ownMemory,
  'node/src/engine/cluster/admin-requests.ts': byShape,
  'node/src/engine/cluster/group-control.ts': byEngine,
  'node/src/engine/cluster/membership-driver.ts': byShape,
  'node/src/engine/cluster/shard-inspector.ts': 'accepts a response only if it has the expected shape',
  'node/src/engine/cluster/volume.ts': ownState,
  'node/src/engine/host/departure.ts': ownState,
  'node/src/engine/machines/meta-machine.ts': byEngine,
  'node/src/engine/recovery/restore/erased-records.ts': 'ignores a JSON record unless it has the expected shape',
  'node/src/engine/recovery/restore/inherited-settings.ts': 'ignores a JSON record unless it has the expected shape',
  'node/src/engine/recovery/restore/missing-ids.ts': 'ignores a JSON record unless it has the expected shape',
  'node/src/engine/recovery/restore/withdrawn-access.ts': 'ignores a JSON record unless it has the expected shape',
  'node/src/engine/storage/directory.ts': ownState,
  'node/src/servers/grpc/raw-service.ts': 'only calls the protobuf library and maps its errors to an error kind',
  'node/src/services/admin/cluster/backup-record.ts': 'parses JSON from a replicated record that only nodes write',
  'node/src/services/analytics/clicks/index/part-format.ts':
    'parses only parts that this node wrote, after verifying their checksums',
};

const parsers = new Set(
  sourceFiles().filter(
    (path) => /^(?:common|node|operator)\/src\/.*\.ts$/.test(path) && !isTest(path) && marks.test(readSource(path)),
  ),
);

/** Returns the parsers and test helpers that the fuzz targets import, directly or transitively. */
function fuzzed(): ReadonlySet<string> {
  const found = new Set<string>();
  const visit = (file: string): void => {
    for (const { target, isInside } of importsOf(file, readSource(file))) {
      const isTraversed = parsers.has(target) || isTest(target) || /\/core\/.*\/(?:commands|reads)\//.test(target);
      if (!isInside || !isTraversed || found.has(target)) continue;
      found.add(target);
      visit(target);
    }
  };
  for (const file of sourceFiles()) if (file.startsWith('fuzz/targets/')) visit(file);
  return found;
}

it('every parser is fuzzed or explicitly exempt', () => {
  const known = fuzzed();
  expect([...parsers].filter((path) => !known.has(path)).toSorted()).toEqual(Object.keys(exempt).toSorted());
});
