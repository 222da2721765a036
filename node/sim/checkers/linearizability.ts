// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { checkOperations } from '../../../e2e/checkers/check-history.ts';
import type { Verdict } from '../../../e2e/checkers/check-history.ts';
import { formatContradiction } from '../../../e2e/checkers/explain.ts';
import type { Operation } from '../../../e2e/checkers/models/history.ts';
import { kvModel } from '../../../e2e/checkers/models/kv.ts';
import type { KvInput, KvOutput } from '../../../e2e/checkers/models/kv.ts';
import { linkModel } from '../../../e2e/checkers/models/link.ts';
import type { LinkInput, LinkOutput } from '../../../e2e/checkers/models/link.ts';
import type { RecordedOperation } from '../world/history.ts';
import type { Violations } from './violations.ts';

/** Checks the history of each link and key, with the same checker as the tests on real nodes. */
export function checkLinearizability(operations: readonly RecordedOperation[], violations: Violations): void {
  for (const [key, ofKey] of Map.groupBy(operations, ({ kind, input }) => `${kind} ${input.key}`)) {
    const result: Verdict<unknown, unknown> =
      ofKey[0]?.kind === 'link'
        ? checkOperations(ofKey.map(linkOperation), linkModel)
        : checkOperations(ofKey.map(keyOperation), kvModel(null));
    if (result.verdict === 'undecided') {
      violations.add('linearizability undecided', `the operations on ${key} exceed the search limit`);
    } else if (result.verdict === 'not linearizable') {
      const explanation = formatContradiction(result.firstImpossible);
      violations.add('linearizability', `the operations on ${key} are not linearizable:\n${explanation}`);
    }
  }
}

function linkOperation({ input, ...rest }: RecordedOperation): Operation<LinkInput, LinkOutput> {
  assert(input.f !== 'put' && input.f !== 'cas', `links have no ${input.f} operation`);
  return { ...rest, input };
}

function keyOperation({ input, output, ...rest }: RecordedOperation): Operation<KvInput, KvOutput> {
  assert(input.f !== 'create' && input.f !== 'update' && input.f !== 'restore', `keys have no ${input.f} operation`);
  if (output === undefined) return { ...rest, input, output };
  assert(output.result !== 'gone', 'deleted keys leave no tombstone');
  return { ...rest, input, output: { ...output, result: output.result } };
}
