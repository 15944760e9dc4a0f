// Photos that a page paints for itself, so that no large files are needed.
import type { Person } from '../person.ts';

export interface PhotoSet {
  /** The photos are called `IMG_1.jpg` and so on, from this number. */
  readonly first: number;
  readonly count: number;
  /** The longer side. Every third photo is upright. */
  readonly sidePixels: number;
}

/** Attaches photos to the message, as by drag and drop. */
export async function attachPhotos(person: Person, photos: PhotoSet): Promise<void> {
  await person.messageField.evaluate(paintAndDrop, photos);
  await person.button(`Remove IMG_${photos.first}.jpg`).waitFor();
}

/** Runs in the page. Each photo shows hills under a sun, in colours of its own. */
async function paintAndDrop(target: Element, { first, count, sidePixels }: PhotoSet) {
  const dataTransfer = new DataTransfer();
  for (let number = first; number < first + count; number++) {
    const sides = [sidePixels, 0.75 * sidePixels];
    const [width = 0, height = 0] = number % 3 === 0 ? sides.reverse() : sides;
    const canvas = document.createElement('canvas');
    const context = Object.assign(canvas, { width, height }).getContext('2d');
    if (context === null) throw new Error('the browser has no canvas');
    const hue = (number * 47) % 360;
    const sky = context.createLinearGradient(0, 0, 0, height);
    sky.addColorStop(0, `hsl(${hue} 60% 55%)`);
    sky.addColorStop(0.7, `hsl(${hue + 50} 85% 85%)`);
    context.fillStyle = sky;
    context.fillRect(0, 0, width, height);
    context.fillStyle = 'ivory';
    context.arc(width * (0.3 + (number % 5) / 10), height / 3, width / 12, 0, 2 * Math.PI);
    context.fill();
    for (const hill of [1, 2, 3]) {
      context.beginPath();
      context.moveTo(0, height);
      for (let x = 0; x <= width; x += 4) {
        const wave = Math.sin((x / width) * (9 - 2 * hill) + number * hill) + Math.sin(x) / 9;
        context.lineTo(x, height * (0.42 + hill / 8 + wave / 14));
      }
      context.lineTo(width, height);
      context.fillStyle = `hsl(${hue + 20 * hill} 30% ${60 - 14 * hill}%)`;
      context.fill();
    }
    const [, base64 = ''] = canvas.toDataURL('image/jpeg', 0.95).split(',');
    const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
    const options = { type: 'image/jpeg', lastModified: number };
    dataTransfer.items.add(new File([bytes], `IMG_${number}.jpg`, options));
  }
  for (const type of ['dragenter', 'dragover', 'drop'])
    target.dispatchEvent(new DragEvent(type, { bubbles: true, cancelable: true, dataTransfer }));
}
