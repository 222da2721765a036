// SPDX-License-Identifier: Apache-2.0
import { namespacesOf } from '../kinds/infrastructure.ts';
import type { Core } from '../server/core.ts';
import type { Controller } from './controllers.ts';
import { CoreClient } from './core-client.ts';

/** Deletes all objects in a terminating namespace, and then the namespace itself. */
export class NamespaceController implements Controller {
  readonly name = 'namespaces';
  readonly #core: Core;
  readonly #client: CoreClient;

  constructor(core: Core) {
    this.#core = core;
    this.#client = new CoreClient(core, 'kube-controller-manager');
  }

  keys(): readonly string[] {
    return this.#core
      .list(namespacesOf)
      .filter((one) => one.metadata.deletionTimestamp !== undefined)
      .map((one) => one.metadata.name);
  }

  sync(name: string): void {
    const namespace = this.#core.get(namespacesOf, { namespace: undefined, name });
    if (namespace?.metadata.deletionTimestamp === undefined) return;
    if (namespace.status?.phase !== 'Terminating') {
      this.#client.updateStatus(namespacesOf, namespace, { phase: 'Terminating' });
      return;
    }
    const content = this.#core.kinds
      .filter((kind) => kind.resource.namespaced)
      .flatMap(({ resource }) => this.#core.list(resource, name).map((object) => ({ resource, object })));
    const [next] = content.filter(({ object }) => object.metadata.deletionTimestamp === undefined);
    if (next !== undefined) this.#client.delete(next.resource, next.object, { propagation: 'Background' });
    else if (content.length === 0) this.#client.update(namespacesOf, { ...namespace, spec: { finalizers: [] } });
  }
}
