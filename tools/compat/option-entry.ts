// SPDX-License-Identifier: Apache-2.0
import type { OptionSpec } from '@shortlink/common/config/option-values.ts';
import { entry, namesOf } from './entry.ts';
import type { Entry } from './entry.ts';

/** Describes an option or a flag. `aliases` are its other names, such as its environment variable. */
export function optionEntry(spec: OptionSpec, aliases: readonly string[] = []): Entry {
  const isNumber = spec.kind === 'int' || spec.kind === 'durationMs' || spec.kind === 'bytes';
  return entry({
    // An enum is recorded with the type `string`. If an option changes from enum to string or back, only its `values`
    // are compared, and no type change is reported.
    types: [spec.kind === 'enum' ? 'string' : spec.kind],
    required: spec.required,
    fixed: spec.default === undefined ? undefined : { default: spec.default },
    limits: isNumber
      ? { min: spec.min, max: spec.max }
      : spec.kind === 'list'
        ? { maxItems: spec.maxItems }
        : undefined,
    values: spec.kind === 'enum' ? spec.values : undefined,
    ...(aliases.length === 0 ? {} : namesOf(aliases)),
  });
}
