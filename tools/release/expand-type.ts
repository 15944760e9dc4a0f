// Writes out a type without naming any other, as the type checker understands it.

import { join } from 'node:path';
import { API, type Checker, SymbolFlags, type Type, TypeFlags } from 'typescript/unstable/sync';

const PROJECT = join(import.meta.dirname, '..', '..', 'clients', 'desktop', 'tsconfig.json');
/** A type that contains itself cannot be written out. */
const DEPTH_MAX = 12;

/** `name` is a type that this file of the desktop client exports. */
export function expandedType(file: string, name: string): string {
  const api = new API({ cwd: import.meta.dirname });
  try {
    const project = api.updateSnapshot({ openProjects: [PROJECT] }).getProject(PROJECT);
    const source = project?.program.getSourceFile(file);
    const module = source && project?.checker.getSymbolAtLocation(source);
    const symbol =
      module && project?.checker.getExportsOfModule(module).find((it) => it.name === name);
    if (project === undefined || symbol === undefined)
      throw new Error(`${file} exports no ${name}`);
    return written(project.checker, project.checker.getDeclaredTypeOfSymbol(symbol), 0);
  } finally {
    api.close();
  }
}

function written(checker: Checker, type: Type | undefined, depth: number): string {
  if (type === undefined || depth > DEPTH_MAX) throw new Error('a type cannot be written out');
  const of = (inner: Type | undefined) => written(checker, inner, depth + 1);
  if (!(type.flags & TypeFlags.StructuredType) || type.flags & TypeFlags.Boolean)
    return checker.typeToString(type);
  if (type.isUnionType()) return `(${type.getTypes().map(of).join(' | ')})`;
  if (type.isTypeReference() && checker.isTupleType(type)) {
    // An optional item is a union that begins with undefined.
    const items = checker.getTypeArguments(type).map(of);
    return `[${items.map((it) => (it.startsWith('(undefined |') ? `${it}?` : it)).join(', ')}]`;
  }
  if (type.isTypeReference() && checker.isArrayType(type))
    return `(readonly ${of(checker.getTypeArguments(type)[0])}[])`;
  const members = checker.getPropertiesOfType(type).map((member) => {
    const mark = member.flags & SymbolFlags.Optional ? '?' : '';
    return `readonly ${JSON.stringify(member.name)}${mark}: ${of(checker.getTypeOfSymbol(member))}`;
  });
  const others = checker
    .getIndexInfosOfType(type)
    .map(({ valueType }) => `readonly [key: string]: ${of(valueType)}`);
  return `{ ${[...members, ...others].join('; ')} }`;
}
