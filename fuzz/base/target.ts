// SPDX-License-Identifier: Apache-2.0
// Defines the interface between the fuzzer and a parser.
import { isDeepStrictEqual } from 'node:util';
import { utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';

/** One of the project's parsers, together with valid sample inputs. */
export interface Target {
  readonly name: string;
  /** Valid inputs, which the fuzzer mutates into malformed inputs. */
  readonly samples: readonly Uint8Array[];
  readonly parse: (bytes: Uint8Array) => unknown;
  /**
   * The names of the errors that the parser may throw. The list is empty if the parser returns errors instead of
   * throwing them.
   */
  readonly errors: readonly string[];
  /** Recomputes the checksums of a mutated input, so that the input passes the parser's checksum verification. */
  readonly seal?: (bytes: Uint8Array) => Uint8Array;
  /** The maximum number of inputs per round. Set this for slow parsers. */
  readonly runsMax?: number;
  /**
   * The base number of loop iterations that the parser may run for one input. The fuzzer adds an allowance that is
   * proportional to the input's length.
   */
  readonly steps?: number;
}

const sampleCount = 24;

/** Returns sample values from a fast-check arbitrary. The seed is fixed, so every run gets the same values. */
export function sampled<T>(arbitrary: fc.Arbitrary<T>): readonly T[] {
  return fc.sample(arbitrary, { seed: 1, numRuns: sampleCount });
}

export interface Codec<T> {
  readonly values: readonly T[];
  readonly encode: (value: T) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => T;
}

/**
 * Creates a target for a decoder that throws DecodeError. If the decoder accepts an input, the decoded value must be
 * unchanged after it is encoded and decoded again.
 */
export function codecTarget<T>(name: string, { values, encode, decode }: Codec<T>, seal?: Target['seal']): Target {
  return {
    name,
    samples: values.map(encode),
    errors: ['DecodeError'],
    parse: (bytes) => {
      const value = decode(bytes);
      const again = decode(encode(value));
      if (!isDeepStrictEqual(again, value)) throw new Error('the value changed after re-encoding');
    },
    ...(seal === undefined ? {} : { seal }),
  };
}

/** Creates a target for a text parser, which either returns its errors or throws one of `errors`. */
export function textTarget(
  name: string,
  samples: readonly string[],
  parse: (text: string) => unknown,
  errors: readonly string[] = [],
): Target {
  return { name, samples: samples.map(utf8), errors, parse: (bytes) => parse(Buffer.from(bytes).toString('utf8')) };
}
