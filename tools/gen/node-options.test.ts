// SPDX-License-Identifier: Apache-2.0
import { dirname } from 'node:path';
import type { NumberSpec, OptionSpec } from '@shortlink/common/config/option-values.ts';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { NodeOptionTable } from '../../node/src/config/node-option-spec.ts';
import { options } from '../../node/src/config/options.ts';
import { durationMs } from '../../operator/src/crd/duration.ts';
import { nodeDefaults } from '../../operator/src/crd/node-option-values.ts';
import { nodeOptions } from '../../operator/src/crd/node-options.ts';
import { quantityBytes } from '../../operator/src/crd/quantity.ts';
import type { DescribedSchema } from '../../operator/src/crd/schema.ts';
import { readCrd } from './crd-source.ts';

const root = dirname(dirname(import.meta.dirname));
const crd = readCrd(root);
const specs: NodeOptionTable = options;

function schemaAt(path: string): DescribedSchema {
  let at: DescribedSchema | undefined = crd;
  for (const name of path.split('.')) at = at?.properties?.[name];
  if (at === undefined) throw new Error(`the CRD has no field ${path}`);
  return at;
}

/**
 * Converts a CRD field's value to the option's representation. For example, a quantity becomes bytes and a duration
 * becomes milliseconds.
 */
function toOptionValue(spec: OptionSpec, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  if (spec.kind === 'bytes') return quantityBytes(value);
  // Kubernetes capitalizes enum values.
  if (spec.kind === 'enum') return value.toLowerCase();
  return spec.kind === 'durationMs' ? durationMs(value) : value;
}

/**
 * Returns a field's minimum and maximum. For string fields (durations and quantities), these limits are parsed from the
 * CEL rules.
 */
function boundsOf(schema: DescribedSchema, spec: NumberSpec): { min: unknown; max: unknown } {
  if (schema.type === 'integer') return { min: schema.minimum, max: schema.maximum };
  const rule = (schema['x-kubernetes-validations'] ?? []).map((one) => one.rule).join(' ');
  const bound = (sign: string): unknown => {
    const literal = new RegExp(`${sign} duration\\('(\\w+)'\\)|quantity\\('(\\w+)'\\)\\) ${sign} 0`).exec(rule);
    return literal === null ? 0 : toOptionValue(spec, literal[1] ?? literal[2]);
  };
  return { min: bound('>='), max: bound('<=') };
}

const mapped = Object.entries(nodeOptions).map(([path, name]) => ({ path, name }));

describe('node options', () => {
  test('no two options name the same field', () => {
    const withField = Object.keys(specs).filter((name) => specs[name]?.field !== undefined);
    expect(Object.values(nodeOptions)).toEqual(withField);
  });

  const withAuto = new Set(['objectStore.pathStyle', 'backup.pathStyle', 'clicks.enabled']);
  test.each(mapped.filter(({ name }) => !withAuto.has(name)))(
    'the field $path has the same default and limits as the option $name',
    ({ path, name }) => {
      const [schema, spec] = [schemaAt(path), specs[name]];
      if (spec === undefined) throw new Error(`there is no node option named ${name}`);
      // A field without a default corresponds to an option that defaults to the empty string.
      const fallback =
        toOptionValue(spec, nodeDefaults[path] ?? schema.default) ?? (spec.default === '' ? '' : undefined);
      // The operator omits default values, so a size that is derived from the memory limit may keep its released default.
      // A stored `keepExpiredDays: 0` must stay in the pods' options, which it would not as the field's default.
      if (name === 'links.keepExpiredDays') expect([fallback, spec.default]).toEqual([undefined, 0]);
      // Existing resources store a former default, which must not keep limiting their index.
      else if (name === 'search.maxLinks') expect([fallback, schema.default]).toEqual([2_000_000, undefined]);
      // The default depends on `spec.oidc`, so the operator derives it.
      else if (name === 'auth.invitations') expect(fallback).toBeUndefined();
      else if (spec.derived?.includes('node.memoryBytes') !== true) expect(fallback).toEqual(spec.default);
      switch (spec.kind) {
        case 'int':
        case 'durationMs':
        case 'bytes':
          expect(boundsOf(schema, spec)).toEqual({ min: spec.min, max: spec.max });
          break;
        case 'enum':
          expect(schema.enum?.map((value) => toOptionValue(spec, value))).toEqual(spec.values);
          break;
        case 'list':
          expect(schema.maxItems).toBe(spec.maxItems);
          break;
        case 'bool':
        case 'string':
          break;
      }
    },
  );
});

/** Returns the validator of a string option, or of the items of a list option. */
function checkOf(spec: OptionSpec | undefined): (text: string) => string | undefined {
  return (
    (spec?.kind === 'string' || spec?.kind === 'list' ? spec.check : undefined) ?? (() => 'the option has no validator')
  );
}

describe('CRD string patterns', () => {
  test.each([
    'spec.objectStore.url',
    'spec.objectStore.region',
    'spec.region.name',
    'spec.links.publicUrl',
    'spec.api.publicUrl',
    'spec.oidc.issuer',
    'spec.oidc.roles',
    'spec.oidc.emailDomains',
    'spec.links.ownHosts',
    'spec.links.schemes',
    'spec.links.allowedDestinations',
    'spec.links.blockedDestinations',
    'spec.links.blocklistExemptions',
    'spec.webhooks.allowedNetworks',
    'spec.redirect.trustedProxies',
    'spec.redirect.countryHeader',
    'spec.redirect.corsOrigin',
  ] as const)('every value of %s that the API server accepts is also valid for a node', (path) => {
    const schema = schemaAt(path);
    const { pattern = '', maxLength } = schema.items ?? schema;
    const check = checkOf(specs[nodeOptions[path]]);
    const texts = fc
      .stringMatching(new RegExp(pattern), { size: 'medium' })
      .filter((text) => text.length <= (maxLength ?? 0));
    fc.assert(
      fc.property(texts, (text) => {
        expect(check(text), text).toBeUndefined();
      }),
    );
  });

  test.each(['https://s3.example.com', 'http://10.0.0.1:7070/', 'http://minio', 'http://[fd00::1]:9000'])(
    'both the API server and a node accept the object store endpoint %s',
    (text) => {
      const { pattern = '' } = schemaAt('spec.objectStore.endpoint');
      expect(text).toMatch(new RegExp(pattern));
      expect(checkOf(specs['objectStore.endpoint'])(text)).toBeUndefined();
    },
  );
});
