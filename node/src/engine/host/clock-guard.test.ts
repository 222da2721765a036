// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { ClockGuard } from './clock-guard.ts';

const maxJumpMs = 1000;

function guarded() {
  const clock = { wallMs: 1_000_000, monotonicMs: 50 };
  const guard = new ClockGuard({ nowMs: () => clock.wallMs, monotonicMs: () => clock.monotonicMs }, maxJumpMs);
  const pass = (ms: number): void => {
    clock.wallMs += ms;
    clock.monotonicMs += ms;
  };
  return { clock, guard, pass };
}

describe('the clock guard', () => {
  it('trusts a clock that advances with the monotonic clock', () => {
    const { clock, guard, pass } = guarded();
    for (let i = 0; i < 10; i++) {
      pass(100_000);
      expect(guard.trustedNowMs(3)).toBe(clock.wallMs);
    }
  });

  it.each([60_000, -60_000])(
    'stops trusting its clock after a jump of %i ms, without needing a report from another node',
    (jumpMs) => {
      const { clock, guard, pass } = guarded();
      guard.trustedNowMs(3);
      pass(10);
      clock.wallMs += jumpMs;
      expect(guard.trustedNowMs(3)).toBeUndefined();
      pass(100);
      expect(guard.trustedNowMs(3)).toBeUndefined();
    },
  );

  it('after a clock jump, trusts the new time once a majority of the nodes agree', () => {
    const { clock, guard, pass } = guarded();
    clock.wallMs += 60_000;
    expect(guard.trustedNowMs(3)).toBeUndefined();
    pass(10);
    guard.observe('a', clock.wallMs + 5);
    expect(guard.trustedNowMs(3)).toBe(clock.wallMs);
  });

  it('distrusts its clock if a majority of the nodes disagree, even though the clock never jumped', () => {
    const { clock, guard, pass } = guarded();
    guard.observe('a', clock.wallMs + 60_000);
    guard.observe('b', clock.wallMs + 60_010);
    expect(guard.trustedNowMs(3)).toBeUndefined();
    // Old clock observations are ignored.
    pass(60_000);
    expect(guard.trustedNowMs(3)).toBe(clock.wallMs);
  });

  it('ignores a single node whose clock is wrong', () => {
    const { clock, guard } = guarded();
    guard.observe('a', clock.wallMs + 60_000);
    guard.observe('b', clock.wallMs);
    expect(guard.trustedNowMs(3)).toBe(clock.wallMs);
  });

  it.each([
    { nodes: 3, running: 1 },
    { nodes: 7, running: 3 },
  ])(
    'at startup, distrusts its clock if the clock is ahead of all running peers (peers: $running, nodes: $nodes)',
    ({ nodes, running }) => {
      const { clock, guard } = guarded();
      expect(guard.trustedNowMs(nodes)).toBe(clock.wallMs);
      for (let i = 0; i < running; i++) guard.observe(`n${i}`, clock.wallMs - 3_600_000);
      expect(guard.trustedNowMs(nodes)).toBeUndefined();
    },
  );

  it("at startup, trusts its clock if the only running peer's clock is ahead, so that one of the two can lead", () => {
    const { clock, guard } = guarded();
    guard.observe('a', clock.wallMs + 3_600_000);
    expect(guard.trustedNowMs(3)).toBe(clock.wallMs);
  });

  it('keeps trusting a confirmed clock when the only remaining peer has a wrong clock', () => {
    const { clock, guard, pass } = guarded();
    guard.observe('a', clock.wallMs);
    guard.trustedNowMs(3);
    pass(60_000);
    guard.observe('b', clock.wallMs - 60_000);
    expect(guard.trustedNowMs(3)).toBe(clock.wallMs);
  });

  it('trusts its clock in a two-node cluster whose clocks disagree, because there is no majority to decide', () => {
    const { clock, guard } = guarded();
    guard.observe('a', clock.wallMs - 60_000);
    expect(guard.trustedNowMs(2)).toBe(clock.wallMs);
  });

  it('accepts a clock jump in a single-node cluster', () => {
    const { clock, guard } = guarded();
    clock.wallMs += 60_000;
    expect(guard.trustedNowMs(1)).toBe(clock.wallMs);
  });

  it('reports the largest offset among recently observed clocks', () => {
    const { clock, guard, pass } = guarded();
    expect(guard.worstOffsetMs).toBeUndefined();
    guard.observe('a', clock.wallMs - 300);
    pass(6000);
    guard.observe('b', clock.wallMs + 20);
    expect(guard.worstOffsetMs).toBe(300);
    pass(6000);
    expect(guard.worstOffsetMs).toBe(20);
  });
});
