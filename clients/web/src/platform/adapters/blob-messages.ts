// Messages between the page and its blob worker.

export type BlobRequest =
  | {
      readonly id: number;
      readonly op: 'write';
      readonly name: string;
      readonly offset: number;
      readonly data: Uint8Array;
    }
  | {
      readonly id: number;
      readonly op: 'read';
      readonly name: string;
      readonly offset: number;
      readonly length: number;
    }
  | {
      readonly id: number;
      readonly op: 'size' | 'flush' | 'remove' | 'release';
      readonly name: string;
    };

export type BlobAnswer =
  | { readonly id: number; readonly ok: true; readonly data?: Uint8Array; readonly size?: number }
  | { readonly id: number; readonly ok: false; readonly name: string; readonly message: string };

/** Directory of the origin private file system (OPFS) that contains the blobs. */
export const BLOB_FOLDER = 'blobs';
