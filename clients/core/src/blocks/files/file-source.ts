// The content of a file, as a platform hands it to the engine.

/** A file to import: anything that can be read in slices. */
export interface FileSource {
  readonly name: string;
  readonly size: number;
  readonly mediaType: string;
  /** Name of the content in the BlobPort, for platforms that can open it without copying. Only if it is complete. */
  readonly blobName?: string;
  /** Of an incomplete file: how many bytes at the start of this blob are verified. They never change. */
  readonly verified?: { readonly blobName: string; readonly bytes: number };
  /**
   * What the platform's `BlobPort.link` needs to read the file in place. Without it, the file is copied. With it, the
   * engine may free what `read` returns.
   */
  readonly original?: unknown;
  /** Each read returns new bytes, which the engine may free. */
  readonly returnsCopies?: boolean;
  read(offset: number, length: number): Promise<Uint8Array>;
  /**
   * Called after the last read. False if the content may have changed in the meantime. Omitted where that
   * cannot be detected.
   */
  isUnchanged?(): Promise<boolean>;
}

/** Content whose size is known only at its end, such as a pipe. It is read once, in order. */
export interface StreamSource extends Pick<FileSource, 'name' | 'mediaType'> {
  readonly size?: undefined;
  /** Returns fewer than `length` bytes only at the end. */
  read(offset: number, length: number): Promise<Uint8Array>;
}
