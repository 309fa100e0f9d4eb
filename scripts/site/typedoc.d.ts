// The parts of TypeDoc's plugin API that we use. TypeDoc is downloaded on demand, to keep it out of every install.

export interface Reflection {
  name: string;
  project: Project;
  groups?: Group[];
  children?: Reflection[];
  signatures?: Reflection[];
  comment?: { summary: { text: string }[] } | undefined;
}

export interface Group {
  constructor: new (title: string, owner: Reflection) => Group;
  title: string;
  children: Reflection[];
}

export interface Page extends Reflection {
  frontmatter: { group?: string };
}

export interface Project {
  children: Reflection[];
  documents: Page[];
  getChildByName(names: string[]): Reflection | undefined;
  groups: Group[];
  files: {
    getReflectionPath(reflection: Reflection): string;
    getMediaPaths(): string[];
    registerAbsolute(path: string): { target: number };
    names: Map<number, string>;
  };
}

export interface SearchIndex {
  searchResults: Reflection[];
  searchFields: Record<string, string>[];
  searchFieldWeights: Record<string, number>;
}

export interface Token {
  type: string;
  children: Token[];
}

export interface MarkdownParser {
  core: { ruler: { push(name: string, rule: (state: { tokens: Token[] }) => void): void } };
}

export interface Application {
  options: { getValue(name: 'out'): string };
  converter: {
    on(event: 'resolveBegin' | 'end', listener: (context: { project: Project }) => void): void;
    addUnknownSymbolResolver(
      resolver: (
        reference: { symbolReference?: { path?: { path: string }[] } },
        from: Reflection,
        link?: object,
      ) => { target: Reflection } | undefined,
    ): void;
  };
  renderer: {
    on(event: 'prepareIndex', listener: (index: SearchIndex) => void): void;
    on(event: 'endPage', listener: (page: { url: string; contents: string }) => void): void;
    on(event: 'endRender', listener: () => void): void;
  };
}
