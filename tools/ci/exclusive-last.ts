// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { BaseSequencer } from 'vitest/node';
import type { TestSpecification } from 'vitest/node';

/** Runs the exclusive Kubernetes scenarios last, so that the others can overlap. The order affects only the duration. */
export class ExclusiveLast extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => Number(isExclusive(a)) - Number(isExclusive(b)));
  }
}

function isExclusive({ moduleId }: TestSpecification): boolean {
  return moduleId.endsWith('.k8s.ts') && readFileSync(moduleId, 'utf8').includes('isExclusive: true');
}
