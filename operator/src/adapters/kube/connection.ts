// SPDX-License-Identifier: Apache-2.0
// Chooses the address, the credentials and the reused connections for requests to the API server of Kubernetes.
import http from 'node:http';
import https from 'node:https';
import type { KubeConfig } from '@kubernetes/client-node';
import { canonicalTls } from './tls-options.ts';

// Number of connections that calls share. Each watch has a connection of its own besides.
const maxCallSockets = 32;

/** Headers of a request; a list means one line for each value. */
export type Headers = Readonly<Record<string, string | string[]>>;

/** Address and credentials of a request. */
export interface Target {
  /** Base URL of the API, without a slash at its end. */
  readonly server: string;
  readonly headers: Headers;
  readonly callAgent: http.Agent;
  readonly watchAgent: http.Agent;
}

/**
 * The API server of a kubeconfig. Credentials are read before every request, since tokens and certificates change;
 * connections are reused as long as the credentials stay the same.
 */
export class KubeConnection {
  readonly #config: KubeConfig;
  readonly #server: string;
  #agents: { readonly key: string; readonly call: http.Agent; readonly watch: http.Agent } | undefined;

  constructor(config: KubeConfig) {
    const cluster = config.getCurrentCluster();
    if (cluster === null) throw new Error('the kubeconfig has no current cluster; set current-context');
    this.#config = config;
    this.#server = cluster.server.replace(/\/+$/, '');
  }

  /** Host and port of the API server, for metrics. */
  get host(): string {
    return new URL(this.#server).host;
  }

  async target(): Promise<Target> {
    const options: https.RequestOptions = {};
    await this.#config.applyToHTTPSOptions(options);
    const headers: Record<string, string | string[]> = {};
    // Token files may end in a newline, which is not allowed in headers.
    for (const [name, value] of Object.entries(options.headers ?? {}))
      headers[name] = Array.isArray(value) ? value.map(String) : String(value).trim();
    if (typeof options.auth === 'string') headers['Authorization'] = `Basic ${btoa(options.auth)}`;
    const { call, watch } = this.#agentsFor(options);
    return { server: this.#server, headers, callAgent: call, watchAgent: watch };
  }

  /** Closes idle connections; busy ones close after their requests. */
  close(): void {
    if (this.#agents === undefined) return;
    retire(this.#agents.call);
    retire(this.#agents.watch);
    this.#agents = undefined;
  }

  #agentsFor(options: https.RequestOptions): { readonly call: http.Agent; readonly watch: http.Agent } {
    // Only client-node can connect through the proxy that a kubeconfig names.
    const proxyUrl = this.#config.getCurrentCluster()?.proxyUrl;
    if (proxyUrl !== undefined && options.agent instanceof http.Agent) {
      return { call: options.agent, watch: options.agent };
    }
    const { key, tls } = canonicalTls(options);
    if (this.#agents?.key === key) return this.#agents;
    this.close();
    const newAgent = (maxSockets: number) =>
      this.#server.startsWith('http:')
        ? new http.Agent({ keepAlive: true, maxSockets })
        : new https.Agent({ ...tls, keepAlive: true, maxSockets });
    this.#agents = { key, call: newAgent(maxCallSockets), watch: newAgent(Number.POSITIVE_INFINITY) };
    return this.#agents;
  }
}

/** Closes idle connections, and lets busy ones close after their requests; `agent.destroy()` would break these. */
function retire(agent: http.Agent): void {
  agent.maxFreeSockets = 0;
  for (const sockets of Object.values(agent.freeSockets)) for (const socket of sockets ?? []) socket.destroy();
}
