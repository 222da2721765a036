// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { podBridge, podNet } from '../../../harness/own-network.ts';
import type { Family } from '../../../harness/own-network.ts';
import { replacePodNames } from './pod-network.ts';
import type { PodNetwork } from './pod-network.ts';

/**
 * Gives each pod a network namespace with one address, as Kubernetes does. Pods can therefore resolve each other by
 * name and listen on the addresses that the operator configures. This class must run inside `inOwnNetwork`.
 */
export class NamespacedPods implements PodNetwork {
  readonly host: string;
  readonly specs = {};
  readonly #family: Family;
  readonly #hosts: string;
  readonly #pods = new Map<string, { readonly address: string; readonly space: string }>();
  readonly #names = new Set<string>();

  /** `hosts` is the file that is mounted as /etc/hosts. */
  constructor(family: Family, hosts: string) {
    this.#family = family;
    this.#hosts = hosts;
    this.host = podNet[family].host;
  }

  of(pod: string): string {
    return this.#pod(pod).address;
  }

  async whyNot(): Promise<undefined> {
    return undefined;
  }

  enter(pod: string): readonly string[] {
    return ['ip', 'netns', 'exec', this.#pod(pod).space];
  }

  flags(): readonly string[] {
    return [];
  }

  resolved(text: string): string {
    return replacePodNames(text, (name, pod) => {
      if (!this.#names.has(name)) appendFileSync(this.#hosts, `${this.of(pod)} ${name}\n`);
      this.#names.add(name);
      return name;
    });
  }

  #pod(name: string) {
    const known = this.#pods.get(name);
    if (known !== undefined) return known;
    const number = this.#pods.size + 1;
    const { prefix, length, other } = podNet[this.#family];
    const space = `pod${number}`;
    const pod = { address: `${prefix}${number}`, space };
    this.#pods.set(name, pod);
    const ip = (command: string): unknown => execFileSync('ip', command.split(' '));
    ip(`netns add ${space}`);
    ip(`link add ${space} type veth peer name eth0 netns ${space}`);
    ip(`link set ${space} addrgenmode none master ${podBridge} up`);
    ip(`-n ${space} link set lo up`);
    ip(`-n ${space} ${other} address flush dev lo`);
    ip(`-n ${space} link set eth0 addrgenmode none up`);
    // Without `nodad`, duplicate address detection makes an IPv6 address unusable for a second.
    ip(`-n ${space} address add ${pod.address}/${length} dev eth0${this.#family === 'IPv6' ? ' nodad' : ''}`);
    return pod;
  }
}
