// SPDX-License-Identifier: Apache-2.0

/** Computes a SHA-256 over several inputs. */
export interface Sha256 {
  update(bytes: Uint8Array): void;
  /** Returns the 32 bytes of the hash. No further calls are permitted. */
  digest(): Uint8Array;
}

export interface CompressOptions {
  /** The zstd level, 1 to 19. */
  readonly level: number;
  /** A raw-content dictionary, which the reader must have as well. */
  readonly dictionary: Uint8Array | undefined;
}

/**
 * Provides chunk compression (zstd) and checksums (CRC-32, SHA-256). They are injected because they are native
 * functions, which the pure core cannot import. All functions are deterministic.
 */
export interface ChunkCodec {
  /** Returns one zstd frame (RFC 8878) without a checksum. */
  compress(bytes: Uint8Array, options: CompressOptions): Uint8Array;
  /**
   * Decompresses a frame without allocating much more than `rawLength` bytes. If `scratch` is longer than that,
   * the result may be a view of it.
   * @throws DecodeError unless `bytes` is a complete frame of exactly `rawLength` bytes.
   */
  decompress(
    bytes: Uint8Array,
    rawLength: number,
    dictionary: Uint8Array | undefined,
    scratch?: Uint8Array,
  ): Uint8Array;
  /** Returns the CRC-32 of IEEE 802.3, as in zip and PNG, as an unsigned number. */
  crc32(bytes: Uint8Array): number;
  sha256(): Sha256;
  /** Returns the 32-byte SHA-256 hash of one short input. */
  sha256Of(bytes: Uint8Array): Uint8Array;
}
