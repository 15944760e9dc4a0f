// Asks the type checker for the shapes of all that some modules export.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isParameterDeclaration } from 'typescript/unstable/ast/is';
import {
  API,
  type Checker,
  type Signature,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
  type Symbol as TypeSymbol,
} from 'typescript/unstable/sync';
import { formatSchema, type Listing, type Parts, type Schema } from './listing.ts';

const CLONE = join(import.meta.dirname, '..', '..');
/** A longer shape gets a line of its own, which all its uses share. */
const INLINE_CHARACTERS_MAX = 90;
/** Generic types can unfold without end. */
const UNNAMED_DEPTH_MAX = 10;
/** Other texts are sentences, which may be reworded. */
const WORD = /^[\w./-]{0,40}$/;
const PRIMITIVES = [
  [TypeFlags.StringLike, 'string'],
  [TypeFlags.NumberLike, 'number'],
  [TypeFlags.BigIntLike, 'bigint'],
  [TypeFlags.Boolean, 'boolean'],
  [TypeFlags.Undefined, 'undefined'],
  [TypeFlags.Null, 'null'],
] as const;

/** `entries`: the file of each module, by the name under which programs import it. */
export function listExports(entries: ReadonlyMap<string, string>): Listing {
  const directory = mkdtempSync(join(tmpdir(), 'rockpool-interface-'));
  const path = join(directory, 'tsconfig.json');
  const compilerOptions = { types: ['node'], typeRoots: [join(CLONE, 'node_modules', '@types')] };
  const files = [...entries.values()];
  writeFileSync(
    path,
    JSON.stringify({ extends: join(CLONE, 'tsconfig.base.json'), compilerOptions, files }),
  );
  const api = new API({ cwd: directory });
  try {
    const project = api.updateSnapshot({ openProjects: [path] }).getProject(path);
    if (project === undefined) throw new Error('the type checker has not opened the project');
    const { checker, program } = project;
    const lister = new Lister(checker);
    for (const [entry, file] of entries) {
      const source = program.getSourceFile(file);
      const module = source && checker.getSymbolAtLocation(source);
      if (module === undefined) throw new Error(`${file} is no module`);
      for (const symbol of checker.getExportsOfModule(module)) lister.add(entry, symbol);
    }
    return lister.listing;
  } finally {
    api.close();
    rmSync(directory, { recursive: true });
  }
}

class Lister {
  readonly listing: Listing = new Map();
  readonly #checker: Checker;
  readonly #byType = new Map<Type, Schema>();
  readonly #nameByText = new Map<string, string>();

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  add(entry: string, exported: TypeSymbol): void {
    const [checker, { name, flags }] = [this.#checker, exported];
    const symbol = flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    if (symbol.flags & SymbolFlags.Value) {
      this.listing.set(`${entry}:${name}`, this.#schema(checker.getTypeOfSymbol(symbol), name, 0));
    }
    if (symbol.flags & SymbolFlags.Type) {
      const type = checker.getDeclaredTypeOfSymbol(symbol);
      this.listing.set(`${entry}:type:${name}`, this.#schema(type, name, 0));
    }
  }

  /** `owner`: the nearest name, after which a long shape without one is named. */
  #schema(type: Type | undefined, owner: string, depth: number): Schema {
    if (type === undefined || depth > UNNAMED_DEPTH_MAX) return 'any';
    const known = this.#byType.get(type) ?? simpleSchemaOf(type);
    if (known !== undefined) return known;
    const name = ownNameOf(type);
    if (name !== undefined) {
      const free = this.#addLine(name, 'any');
      this.#byType.set(type, free);
      this.listing.set(free, this.#unfold(type, name, 1));
      return free;
    }
    let schema = this.#unfold(type, owner, depth + 1);
    const text = formatSchema(schema);
    if (depth > 0 && text.length > INLINE_CHARACTERS_MAX) {
      schema = this.#nameByText.get(text) ?? this.#addLine(owner, schema);
      this.#nameByText.set(text, schema);
    }
    this.#byType.set(type, schema);
    return schema;
  }

  #addLine(name: string, schema: Schema): string {
    // Capitals keep it apart from the names of primitives.
    let free = /^[A-Z]/.test(name) ? name : `${name}~1`;
    for (let count = 2; this.listing.has(free); count++) free = `${name}~${count}`;
    this.listing.set(free, schema);
    return free;
  }

  #unfold(type: Type, owner: string, depth: number): Schema {
    const checker = this.#checker;
    const of = (inner: Type | undefined) => this.#schema(inner, owner, depth);
    if (type.isUnionType()) return unionOf(type.getTypes().map(of));
    const symbol = type.getSymbol();
    const isForeignClass = symbol && isForeign(symbol) && !symbol.name.startsWith('__');
    if (isForeignClass || checker.isTupleType(type)) {
      const isContainer = type.isTypeReference() && !/\dArray$|^Buffer$/.test(symbol?.name ?? '');
      const held = isContainer ? checker.getTypeArguments(type) : [];
      if (held.length === 0) return `$${symbol?.name ?? 'Array'}`;
      return new Map(held.map((it, at) => [`<${at + 1}>`, of(it)]));
    }
    const last = (kind: SignatureKind) => checker.getSignaturesOfType(type, kind).at(-1);
    const [call, construct] = [last(SignatureKind.Call), last(SignatureKind.Construct)];
    const parts: Parts = call ? this.#signature(call, of) : new Map();
    if (construct && !isPrivate(construct.declaration))
      parts.set('new', this.#signature(construct, of));
    for (const { valueType } of checker.getIndexInfosOfType(type)) parts.set('<1>', of(valueType));
    for (const member of checker.getPropertiesOfType(type)) {
      const { name, flags } = member;
      if (name.includes('#')) parts.set('#', 'any');
      else if (name !== 'prototype' && !isForeign(member)) {
        // The name of a symbol ends with a number that differs from run to run.
        const label = encodeURI(name.replace(/^.*(@\w+)@\d+$/, '$1'));
        addPart(
          parts,
          label,
          (flags & SymbolFlags.Optional) !== 0,
          of(checker.getTypeOfSymbol(member)),
        );
      }
    }
    return parts;
  }

  #signature(signature: Signature, of: (type: Type | undefined) => Schema): Parts {
    const parts: Parts = new Map();
    for (const [at, parameter] of signature.getParameters().entries()) {
      const node = parameter.valueDeclaration?.resolve();
      const mark =
        node &&
        isParameterDeclaration(node) &&
        (node.questionToken ?? node.initializer ?? node.dotDotDotToken);
      addPart(parts, `(${at + 1})`, Boolean(mark), of(this.#checker.getTypeOfSymbol(parameter)));
    }
    return parts.set('=>', of(this.#checker.getReturnTypeOfSignature(signature)));
  }
}

function addPart(parts: Parts, label: string, isOptional: boolean, schema: Schema): void {
  if (!isOptional) parts.set(label, schema);
  else parts.set(`${label}?`, unionOf([schema].flat().filter((it) => it !== 'undefined')));
}

function unionOf(schemas: readonly Schema[]): Schema {
  const byText = new Map(schemas.map((schema) => [formatSchema(schema), schema]));
  const [first = 'any', ...others] = byText.values();
  return others.length === 0 ? first : [first, ...others];
}

function simpleSchemaOf(type: Type): string | undefined {
  if (type.isStringLiteralType() && WORD.test(type.value)) return `'${type.value}'`;
  if (type.isBooleanLiteralType()) return String(type.value);
  const primitive = PRIMITIVES.find(([flags]) => type.flags & flags)?.[1];
  return primitive ?? (type.flags & TypeFlags.StructuredType ? undefined : 'any');
}

/** The name of a type of this repository that is not generic. */
function ownNameOf(type: Type): string | undefined {
  const alias = type.getAliasSymbol();
  if (alias !== undefined)
    return type.getAliasTypeArguments().length === 0 ? alias.name : undefined;
  const symbol = type.isClassOrInterface() ? type.getSymbol() : undefined;
  return symbol && !isForeign(symbol) ? symbol.name : undefined;
}

function isForeign({ declarations }: TypeSymbol): boolean {
  return declarations.some(({ path }) => path.endsWith('.d.ts'));
}

function isPrivate(declaration: Signature['declaration']): boolean {
  return /^(private|protected) /.test(declaration?.resolve()?.getText() ?? '');
}
