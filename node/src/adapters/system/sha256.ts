// SPDX-License-Identifier: Apache-2.0
// Computes SHA-256 digests. A call of node:crypto takes as long as hashing several blocks in JavaScript, so short inputs,
// such as the rows of a chunk, are hashed here according to FIPS 180-4.
import { hash } from 'node:crypto';

const blockBytes = 64;
/** The marker byte and the length that follow the input. */
const paddingBytes = 9;
const padded = new Uint8Array(3 * blockBytes);
const paddedView = new DataView(padded.buffer);
const schedule = new Int32Array(64);
const state = new Int32Array(8);

const primes: number[] = [];
for (let n = 2; primes.length < 64; n++) if (primes.every((prime) => n % prime !== 0)) primes.push(n);
const fractionBits = (root: number): number => Math.floor((root % 1) * 2 ** 32);
const initialState = Int32Array.from(primes.slice(0, 8), (prime) => fractionBits(Math.sqrt(prime)));
const roundConstants = Int32Array.from(primes, (prime) => fractionBits(Math.cbrt(prime)));

export function sha256(bytes: Uint8Array): Uint8Array {
  const digest = new Uint8Array(32);
  if (bytes.length + paddingBytes > padded.length) {
    // Requesting a string avoids the allocation of a native buffer.
    const text = hash('sha256', bytes, 'binary');
    for (let i = 0; i < digest.length; i++) digest[i] = text.charCodeAt(i);
    return digest;
  }
  const end = Math.ceil((bytes.length + paddingBytes) / blockBytes) * blockBytes;
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  for (let i = bytes.length + 1; i < end; i++) padded[i] = 0;
  paddedView.setUint32(end - 4, bytes.length * 8);
  for (let i = 0; i < state.length; i++) state[i] = initialState[i] ?? 0;
  for (let offset = 0; offset < end; offset += blockBytes) addBlock(offset);
  for (let i = 0; i < digest.length; i++) digest[i] = (state[i >> 2] ?? 0) >>> (24 - 8 * (i & 3));
  return digest;
}

function addBlock(offset: number): void {
  const w = schedule;
  for (let i = 0; i < 16; i++) w[i] = paddedView.getInt32(offset + 4 * i);
  for (let i = 16; i < 64; i++) {
    const x = w[i - 15] ?? 0;
    const y = w[i - 2] ?? 0;
    const s0 = ((x >>> 7) | (x << 25)) ^ ((x >>> 18) | (x << 14)) ^ (x >>> 3);
    const s1 = ((y >>> 17) | (y << 15)) ^ ((y >>> 19) | (y << 13)) ^ (y >>> 10);
    w[i] = ((w[i - 16] ?? 0) + s0 + (w[i - 7] ?? 0) + s1) | 0;
  }
  let a = state[0] ?? 0;
  let b = state[1] ?? 0;
  let c = state[2] ?? 0;
  let d = state[3] ?? 0;
  let e = state[4] ?? 0;
  let f = state[5] ?? 0;
  let g = state[6] ?? 0;
  let h = state[7] ?? 0;
  for (let i = 0; i < 64; i++) {
    const s0 = ((a >>> 2) | (a << 30)) ^ ((a >>> 13) | (a << 19)) ^ ((a >>> 22) | (a << 10));
    const s1 = ((e >>> 6) | (e << 26)) ^ ((e >>> 11) | (e << 21)) ^ ((e >>> 25) | (e << 7));
    const t1 = (h + s1 + (g ^ (e & (f ^ g))) + (roundConstants[i] ?? 0) + (w[i] ?? 0)) | 0;
    const t2 = (s0 + ((a & b) | (c & (a | b)))) | 0;
    h = g;
    g = f;
    f = e;
    e = (d + t1) | 0;
    d = c;
    c = b;
    b = a;
    a = (t1 + t2) | 0;
  }
  addToState(0, a);
  addToState(1, b);
  addToState(2, c);
  addToState(3, d);
  addToState(4, e);
  addToState(5, f);
  addToState(6, g);
  addToState(7, h);
}

function addToState(index: number, word: number): void {
  state[index] = (state[index] ?? 0) + word;
}
