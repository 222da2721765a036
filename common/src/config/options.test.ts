// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { parseFlags } from './flags.ts';
import { describeDefault, formatOption, parseOption } from './option-values.ts';
import type { OptionSpec } from './option-values.ts';
import { environmentName, nearest, nestValues, resolveOptions } from './options.ts';

const size = { kind: 'bytes', default: 8 * 2 ** 20, min: 1, max: 2 ** 40, help: '' } as const satisfies OptionSpec;
const wait = { kind: 'durationMs', default: 90_000, min: 0, max: 86_400_000, help: '' } as const satisfies OptionSpec;
const names = { kind: 'list', default: [], maxItems: 3, help: '' } as const satisfies OptionSpec;
const text = { kind: 'string', help: '' } as const satisfies OptionSpec;
const pairs = { ...names, oneItemPerFlag: true } as const satisfies OptionSpec;
const quiet = { kind: 'bool', default: false, help: '' } as const satisfies OptionSpec;

function problemOf(spec: OptionSpec, raw: unknown): string | undefined {
  const parsed = parseOption(spec, raw);
  return 'problem' in parsed ? parsed.problem : undefined;
}

describe('values', () => {
  test.each([
    [size, '64KiB', 65_536],
    [size, 100, 100],
    [wait, '5m', 300_000],
    [wait, '250ms', 250],
    [wait, '7', 7],
  ])('parses a number with an optional unit (case %#)', (spec, raw, value) => {
    expect(parseOption(spec, raw)).toEqual({ value });
  });

  test.each([
    [size, '8mb'],
    [size, '1.5GiB'],
    [size, ''],
    [size, null],
    [wait, '5KiB'],
    [wait, [1]],
  ])('rejects a value that is not an integer with a known unit (case %#)', (spec, raw) => {
    expect(problemOf(spec, raw)).toContain('must be an integer');
  });

  test('strips the byte-order mark and the Windows line ending from a value', () => {
    expect(parseOption(size, '64KiB\r')).toEqual({ value: 65_536 });
    expect(parseOption(quiet, 'true\r\n')).toEqual({ value: true });
    expect(parseOption(names, 'a,b\r')).toEqual({ value: ['a', 'b'] });
    expect(parseOption(text, '\uFEFFa b \r\n')).toEqual({ value: 'a b ' });
    expect(parseOption({ ...text, verbatim: true }, 'a\r')).toEqual({ value: 'a\r' });
    expect(parseOption({ ...pairs, verbatim: true }, ' a,b\r')).toEqual({ value: [' a,b\r'] });
    expect(parseOption({ ...pairs, verbatim: true }, '')).toEqual({ value: [''] });
  });

  test('error messages hide secrets and URL passwords', () => {
    expect(problemOf({ ...text, secret: true, check: () => 'wrong' }, 'hunter2')).toBe('is wrong');
    expect(problemOf({ ...names, check: () => 'wrong' }, 'http://me:hunter2@x')).toBe('"http://…@x" is wrong');
  });

  test.each(['wJalr/K7M/bPx', 'a b', 'a"b', 'a@b/c', 'a//b'])(
    'error messages hide the password %s in a URL',
    (password) => {
      expect(problemOf({ ...text, check: () => 'wrong' }, `s3://KEY:${password}@bucket`)).toBe(
        '"s3://…@bucket" is wrong',
      );
    },
  );

  test("limits are reported in the option's unit", () => {
    expect(problemOf(wait, '2d')).toBe('"2d" must be at most 1d');
  });

  test('a formatted value parses back to itself', () => {
    for (const [spec, value] of [
      [size, 65_536],
      [size, 1000],
      [wait, 90_000],
      [wait, 0],
      [wait, 1],
    ] as const) {
      expect(parseOption(spec, formatOption(spec, value))).toEqual({ value });
    }
    expect(describeDefault(size)).toBe('8MiB');
    expect(describeDefault(wait)).toBe('90s');
  });

  test('lists reject empty, duplicate and excess items', () => {
    expect(parseOption(names, 'a, b')).toEqual({ value: ['a', 'b'] });
    expect(parseOption(names, '')).toEqual({ value: [] });
    expect(problemOf(names, 'a,,b')).toContain('not a valid list item');
    expect(problemOf(names, 'a,a')).toContain('twice');
    expect(problemOf(names, 'a,b,c,d')).toContain('maximum is 3');
  });
});

describe('flags', () => {
  const table = { size, names, pairs, quiet };

  test('flags and positional arguments may appear in any order, and "--" ends flag parsing', () => {
    const flags = parseFlags(table, ['x', '--size', '1KiB', '--quiet', 'y', '--', '--z']);
    expect(flags.positionals).toEqual(['x', 'y', '--z']);
    expect(resolveOptions(table, [flags.layer]).values).toMatchObject({ size: 1024, quiet: true });
  });

  test('a boolean flag does not consume the next argument, and repeating the flag is an error', () => {
    const flags = parseFlags(table, ['--quiet', 'false', '--quiet=maybe']);
    expect(flags.problems.map((one) => one.message)).toEqual(['is specified more than once']);
    expect(flags.layer.raw.get('quiet')).toBe('maybe');
  });

  test('an identical repeated item flag counts once', () => {
    const flags = parseFlags(table, ['--pairs', 'k=1', '--pairs', 'l=2', '--pairs', 'k=1']);
    expect(resolveOptions(table, [flags.layer])).toMatchObject({ problems: [], values: { pairs: ['k=1', 'l=2'] } });
  });

  test('repeated list flags accumulate, and oneItemPerFlag preserves commas', () => {
    const flags = parseFlags(table, ['--names', 'a,b', '--names=c', '--pairs', 'k=1,2', '--pairs', 'l=3']);
    expect(resolveOptions(table, [flags.layer]).values).toMatchObject({
      names: ['a', 'b', 'c'],
      pairs: ['k=1,2', 'l=3'],
    });
  });

  test('short flags accept an attached or separate value', () => {
    const letters = { name: { kind: 'string', short: 'n', help: '' }, all: { ...quiet, short: 'A' } } as const;
    for (const argv of [
      ['-n', 'x', '-A'],
      ['-A', '-nx'],
      ['-n=x', '--all'],
    ]) {
      const flags = parseFlags(letters, argv);
      expect(resolveOptions(letters, [flags.layer])).toMatchObject({ values: { name: 'x', all: true }, problems: [] });
    }
    expect(parseFlags(letters, ['-x', '-5', '-']).positionals).toEqual(['-x', '-5', '-']);
    expect(parseFlags(letters, ['-n', '--all']).problems.map(({ option }) => option)).toEqual(['name']);
  });

  test("if a flag's value is missing, the parser reports an error and does not use the next flag as the value", () => {
    const flags = parseFlags(table, ['--size', '--quiet']);
    expect(flags.problems).toHaveLength(1);
    expect(flags.layer.raw.get('quiet')).toBe('true');
  });
});

test('option names map to environment variables and nested objects', () => {
  expect(environmentName('S', 'tls.peer.caFile')).toBe('S_TLS_PEER_CA_FILE');
  expect(nestValues({ 'a.b': 1, 'a.c.d': true, e: 'x' })).toEqual({ a: { b: 1, c: { d: true } }, e: 'x' });
});

test('an option name is suggested only if it is similar to the misspelled name', () => {
  expect(nearest('log.levle', ['log.level', 'node.name'])).toBe('log.level');
  expect(nearest('zzz', ['log.level', 'node.name'])).toBeUndefined();
});

test('Object.prototype properties are not options', () => {
  const flags = parseFlags({ quiet }, ['--constructor', 'x', '--__proto__=y']);
  expect(resolveOptions({ quiet }, [flags.layer]).problems.map((one) => one.option)).toEqual([
    'constructor',
    '__proto__',
  ]);
});
