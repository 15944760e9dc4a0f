// Saves the board's open text field after each keystroke, like a message draft, because a phone may close a page
// without any event.

import type { Id } from '@rockpool/client-core';
import type { PageStorage } from '../../../platform/adapters/borrowed-computer.ts';
import { log } from '../../../platform/log.ts';
import { pannedToShow } from '../model/camera.ts';
import { middleOf } from '../model/geometry.ts';
import { BODY, isSame, type Patch, type Shape } from '../model/shape.ts';
import { draftOf, type Editor } from './editor.ts';

interface Typed {
  readonly typing: Shape;
  readonly textBefore: string | undefined;
}

export class SavedTyping {
  readonly #storage: PageStorage;
  /**
   * The storage key has the prefix of the pool's message drafts, so the text is encrypted like a draft, and erased when
   * the person leaves the pool.
   */
  readonly #key: string;
  #saved: Typed | undefined;

  constructor(storage: PageStorage, userId: Id, poolId: Id) {
    this.#storage = storage;
    this.#key = `rockpool-draft/${userId}/${poolId}/board`;
  }

  /**
   * Saves every change to the text field until the returned function is called. After the field closes, its text stays
   * saved until `onStored`.
   */
  follow(editor: Editor): () => void {
    let last: Shape | undefined;
    return editor.subscribe(() => {
      const { typing, textBefore } = editor.state;
      if (typing === last) return;
      last = typing;
      if (typing?.body.kind !== 'text') return;
      const { text } = typing.body;
      if (text !== textBefore && text.trim() !== '') this.#save({ typing, textBefore });
      else if (this.#saved?.typing.id === typing.id) this.#save(undefined);
    });
  }

  onStored(patch: Patch): void {
    if (this.#saved === undefined) return;
    const { id, body } = this.#saved.typing;
    if (isSame(patch.get(BODY + id), body)) this.#save(undefined);
  }

  /** Reopens the text field with the text that an earlier page saved. Call this once the board has been read. */
  restore(editor: Editor): void {
    const stored = this.#storage.getItem(this.#key);
    if (stored === null || editor.state.typing !== undefined || !editor.state.mayWrite) return;
    const { typing, textBefore }: Typed = JSON.parse(stored);
    // The earlier page may have been closed after it stored the shape, but before it removed the saved text.
    if (isSame(editor.model.get(BODY + typing.id), typing.body)) {
      this.#save(undefined);
      return;
    }
    editor.set({
      typing,
      textBefore,
      camera: pannedToShow(editor.state.camera, middleOf(typing.box)),
    });
    editor.move({ draft: draftOf([typing]) });
  }

  #save(typed: Typed | undefined): void {
    this.#saved = typed;
    try {
      if (typed === undefined) this.#storage.removeItem(this.#key);
      else this.#storage.setItem(this.#key, JSON.stringify(typed));
    } catch (cause) {
      log.warn('A text of the whiteboard was not stored.', cause);
    }
  }
}
