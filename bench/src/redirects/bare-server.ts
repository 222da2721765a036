// SPDX-License-Identifier: Apache-2.0
// A server that responds to every request with the same redirect. It shows the minimum cost of a redirect in Node.js.
import { createServer } from 'node:net';

const head = [
  'HTTP/1.1 302 Found',
  'Location: https://www.example.com/a-path-of-an-ordinary-length-for-a-link',
  'Cache-Control: private, max-age=30',
  'Content-Length: 0',
  '',
].join('\r\n');
const response = `${head}\r\n`;
const lastResponse = `${head}Connection: close\r\n\r\n`;
const endOfHead = '\r\n\r\n';

const server = createServer({ noDelay: true }, (socket) => {
  let rest = '';
  socket.setEncoding('latin1');
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk: string) => {
    const heads = (rest + chunk).split(endOfHead);
    rest = heads.pop() ?? '';
    if (heads.length === 0) return;
    if (heads[0]?.includes('Connection: close') === true) socket.end(lastResponse, 'latin1');
    else socket.write(response.repeat(heads.length), 'latin1');
  });
});
server.listen(Number(process.argv[2]), '127.0.0.1');
