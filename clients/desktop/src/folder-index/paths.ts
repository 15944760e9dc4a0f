// Paths in a shared folder have `/` between their names. The folder itself is the empty path.

const STEM_BYTES_MAX = 180;
const EXTENSION = /(?<=.)\.[A-Za-z0-9]{1,16}$/s;

export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

export function childOf(parent: string, name: string): string {
  return parent === '' ? name : `${parent}/${name}`;
}

/** From the innermost outward, without the folder itself. */
export function ancestorsOf(path: string): readonly string[] {
  const ancestors = [];
  for (let at = parentOf(path); at !== ''; at = parentOf(at)) ancestors.push(at);
  return ancestors;
}

export function isWithin(path: string, top: string): boolean {
  return top === '' || path === top || path.startsWith(`${top}/`);
}

/** The name depends only on the content, so devices that have the same version make the same copy. */
export function conflictPath(path: string, data: string, attempt: number): string {
  const name = nameOf(path);
  const extension = EXTENSION.exec(name)?.[0] ?? '';
  const stem = [...name.slice(0, name.length - extension.length)];
  while (new TextEncoder().encode(stem.join('')).length > STEM_BYTES_MAX) stem.pop();
  const mark = `conflict-${data.slice(-8)}${attempt > 1 ? `-${attempt}` : ''}`;
  return childOf(parentOf(path), `${stem.join('')}.${mark}${extension}`);
}

export function isConflictCopy(path: string): boolean {
  return /\.conflict-[0-9a-f]{1,8}(-\d+)?(\.\w+)?$/.test(path);
}
