// SPDX-License-Identifier: Apache-2.0

/**
 * The state of a machine. `off` means that its processes have stopped. `cut-off` means that its processes keep running,
 * but its kubelet and the API server cannot reach each other.
 */
export type MachineState = 'up' | 'off' | 'cut-off';

/** Tracks the state of the machine that each Node object represents. */
export class Machines {
  readonly #states = new Map<string, MachineState>();

  stateOf(name: string): MachineState {
    return this.#states.get(name) ?? 'up';
  }

  set(name: string, state: MachineState): void {
    this.#states.set(name, state);
  }
}
