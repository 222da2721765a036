// SPDX-License-Identifier: Apache-2.0

/** Assigns an address to each pod and lets the pod's process use it. Pods are named `NAMESPACE/POD`. */
export interface PodNetwork {
  /** The host's address, on which tests may listen. */
  readonly host: string;
  /** Fields that every cluster spec must set on this network. */
  readonly specs: Readonly<Record<string, unknown>>;
  of(pod: string): string;
  /** Returns the reason why pods cannot have their own addresses on this host, or undefined if they can. */
  whyNot(): Promise<string | undefined>;
  /** Returns the command prefix that runs a program in the pod's network. */
  enter(pod: string): readonly string[];
  /**
   * Returns the flags that keep the pod's listeners from conflicting with those of other pods. Release 0.1 has no
   * `live` listener.
   */
  flags(pod: string, hasLive: boolean): readonly string[];
  /** Ensures that the pod DNS names in `text` can be resolved, or replaces them with IP addresses. */
  resolved(text: string): string;
}

/** Replaces each pod DNS name, such as `links-0.links-nodes.web.svc`, with the result of `replace(name, pod)`. */
export function replacePodNames(text: string, replace: (name: string, pod: string) => string): string {
  const names = /\b([a-z0-9-]+)\.[a-z0-9-]+-nodes\.([a-z0-9-]+)\.svc\b/g;
  return text.replaceAll(names, (name, pod: string, namespace: string) => replace(name, `${namespace}/${pod}`));
}
