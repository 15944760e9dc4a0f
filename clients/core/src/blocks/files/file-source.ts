// Defines how a platform hands the content of a file to the engine.

/** A file to import can be anything that can be read in slices. */
export interface FileSource {
  readonly name: string;
  readonly size: number;
  readonly mediaType: string;
  /**
   * Names the content in the BlobPort, for platforms that can open a blob without copying it. The name is set only if
   * the content is complete.
   */
  readonly blobName?: string;
  /** For an incomplete file, this field says how many bytes at the start of the blob are verified. These bytes never change. */
  readonly verified?: { readonly blobName: string; readonly bytes: number };
  /**
   * A platform-specific handle that `BlobPort.link` uses to read the file in place. Without it, the file is copied into
   * the store. If it is set, the engine may free the buffers that `read` returns.
   */
  readonly original?: unknown;
  /** If true, each read returns new bytes, which the engine may free. */
  readonly returnsCopies?: boolean;
  read(offset: number, length: number): Promise<Uint8Array>;
  /**
   * Is called after the last read, and resolves with false if the content may have changed in the meantime. The method
   * is omitted where changes cannot be detected.
   */
  isUnchanged?(): Promise<boolean>;
}

/** A stream is content whose size is known only at its end, such as a pipe. A stream is read once, in order. */
export interface StreamSource extends Pick<FileSource, 'name' | 'mediaType'> {
  readonly size?: undefined;
  /** Returns fewer than `length` bytes only at the end. */
  read(offset: number, length: number): Promise<Uint8Array>;
}
