// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { Model } from './model.ts';

function updatedLink(): Model {
  const model = new Model();
  model.record('a', { url: 'first', acknowledgedAtMs: 10 }, 100);
  model.record('a', { url: 'second', acknowledgedAtMs: 20 });
  return model;
}

describe('the model of a life', () => {
  it('requires the last write before the recovery point, or a later one', () => {
    expect(updatedLink().allowed('a', 5, 30)).toEqual([undefined, 'first', 'second']);
    expect(updatedLink().allowed('a', 15, 30)).toEqual(['first', 'second']);
    expect(updatedLink().allowed('a', 25, 30)).toEqual(['second']);
  });

  it('allows both outcomes of a failed write', () => {
    const model = updatedLink();
    model.record('a', { url: undefined, acknowledgedAtMs: Infinity });
    expect(model.allowed('a', 30, 30)).toEqual(['second', undefined]);
  });

  it('lets a link disappear only once it has expired', () => {
    expect(updatedLink().allowed('a', 99, 99)).not.toContain(undefined);
    expect(updatedLink().allowed('a', 100, 100)).toContain(undefined);
  });

  it('still requires the writes that preceded a restored backup', () => {
    const model = updatedLink();
    model.rollBack(15);
    expect(model.allowed('a', 30, 30)).toEqual(['first', 'second']);
  });
});
