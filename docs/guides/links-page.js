// SPDX-License-Identifier: Apache-2.0
// Serves a live-updating list of links. Usage: links-page.js CODE…
import { createServer } from 'node:http';
import { nodes, token } from './cluster.js';

const port = Number(process.env.PORT ?? 3000);
const query = new URLSearchParams(process.argv.slice(2).map((code) => ['code', code]));
if (token !== undefined) query.set('access_token', token);

// Each node's API redirects to its live port. If a node is down, keep its last known address.
const addresses = [];
async function findAddress(node, i) {
  const { headers } = await fetch(`${node}/api/v1/watch?${query}`, {
    redirect: 'manual',
    signal: AbortSignal.timeout(2000),
  });
  addresses[i] = headers.get('location') ?? addresses[i];
}

const page = (known) => `<!doctype html>
<meta charset="utf-8">
<title>Links</title>
<ul></ul>
<script type="module">
const addresses = ${JSON.stringify(known).replaceAll('<', String.raw`\u003c`)};
const links = new Map();

function show() {
  const items = [...links.values()]
    .filter(({ expiresAt }) => expiresAt === null || Date.parse(expiresAt) > Date.now())
    .map(({ code, url }) => Object.assign(document.createElement('li'), { textContent: code + ' → ' + url }));
  document.querySelector('ul').replaceChildren(...items);
}

// Every new watch starts with the current state, so no resume token is needed.
function follow(turn) {
  const source = new EventSource(addresses[turn % addresses.length]);
  source.addEventListener('change', ({ data }) => {
    const { id, value, deleted } = JSON.parse(data);
    if (deleted) links.delete(id);
    else links.set(id, value);
    show();
  });
  // EventSource only reconnects to the same node, so fail over manually.
  source.addEventListener('error', () => {
    source.close();
    setTimeout(follow, 500 + 2000 * Math.random(), turn + 1);
  });
}

follow(0);
// A link may expire without an event.
setInterval(show, 1000);
</script>
`;

async function serve(response) {
  await Promise.allSettled(nodes.map(findAddress));
  const known = addresses.filter(Boolean);
  if (known.length === 0) response.writeHead(503).end('no node returned a watch address; check SHORTLINK_NODES');
  else response.setHeader('content-type', 'text/html').end(page(known));
}

const server = createServer((_, response) => void serve(response));
server.listen(port, '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}`));
