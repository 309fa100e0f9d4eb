import { parseSync, visitorKeys } from 'oxc-parser';

/** An import or re-export, including dynamic imports and inline import types. */
export interface Import {
  readonly specifier: string;
  /** Whether the import is erased at compile time. */
  readonly typeOnly: boolean;
}

/** The facts about a source file that the layering rules need. */
export interface Source {
  readonly imports: readonly Import[];
  /** Names used as values or types (not as properties), member accesses like `Math.random`, and `async`, `await`. */
  readonly names: ReadonlySet<string>;
}

export interface SyntaxNode {
  readonly type: string;
  readonly [key: string]: unknown;
}

export function parseSource(path: string, text: string): Source {
  const { program, errors } = parseSync(path, text);
  if (errors.length > 0) throw new Error(`${path}: ${errors[0]?.message}`);
  const imports: Import[] = [];
  const names = new Set<string>();
  visit(program as unknown as SyntaxNode, (node) => {
    collectImport(node, imports);
    collectNames(node, names);
  });
  return { imports, names };
}

export function visit(node: SyntaxNode, see: (node: SyntaxNode) => void): void {
  see(node);
  for (const key of visitorKeys[node.type] ?? []) {
    // Skip property names: `node.process` and `{ process: 1 }` do not reference the global.
    if (isPropertyName(node, key)) continue;
    const child = node[key];
    for (const item of Array.isArray(child) ? child : [child]) if (isNode(item)) visit(item, see);
  }
}

function isPropertyName(node: SyntaxNode, key: string): boolean {
  if (node['computed'] === true) return false;
  if (node.type === 'MemberExpression') return key === 'property';
  if (node.type === 'TSQualifiedName') return key === 'right';
  // The shorthand `{ process }` is still detected, because its value is visited.
  return key === 'key';
}

function isNode(value: unknown): value is SyntaxNode {
  return typeof value === 'object' && value !== null && 'type' in value && typeof value.type === 'string';
}

function collectImport(node: SyntaxNode, imports: Import[]): void {
  switch (node.type) {
    case 'ImportDeclaration':
    case 'ExportNamedDeclaration':
    case 'ExportAllDeclaration': {
      if (!isNode(node['source'])) return;
      const typeOnly = node['importKind'] === 'type' || node['exportKind'] === 'type';
      imports.push({ specifier: String(node['source']['value']), typeOnly });
      return;
    }
    case 'ImportExpression':
    case 'TSImportType': {
      const source = node['source'];
      const literal = isNode(source) && source.type === 'Literal';
      imports.push({
        specifier: literal ? String(source['value']) : '(computed)',
        typeOnly: node.type === 'TSImportType',
      });
      return;
    }
    default:
  }
}

function collectNames(node: SyntaxNode, names: Set<string>): void {
  if (node.type === 'Identifier') names.add(String(node['name']));
  if (node.type === 'AwaitExpression' || node['await'] === true) names.add('await');
  if (node['async'] === true) names.add('async');
  if (node.type === 'MemberExpression' || node.type === 'TSQualifiedName') {
    const object = node[node.type === 'MemberExpression' ? 'object' : 'left'];
    const property = node[node.type === 'MemberExpression' ? 'property' : 'right'];
    if (!isNode(object) || !isNode(property)) return;
    const name = property.type === 'Literal' ? property['value'] : property['name'];
    names.add(`${String(object['name'])}.${String(name)}`);
  }
}
