// The parts of TypeDoc's plugin API that we use. TypeDoc is downloaded on demand, to keep it out of every install.

export interface Reflection {
  name: string;
  relevanceBoost?: number;
}

export interface Page extends Reflection {
  frontmatter: { group?: string };
  content: { kind: string; text: string; target?: number }[];
}

export interface Project {
  children: Reflection[];
  documents: Page[];
  groups: { title: string; children: Reflection[] }[];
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

export interface Application {
  options: { getValue(name: 'out'): string };
  converter: { on(event: 'resolveBegin' | 'end', listener: (context: { project: Project }) => void): void };
  renderer: {
    on(event: 'prepareIndex', listener: (index: SearchIndex) => void): void;
    on(event: 'endPage', listener: (page: { url: string; contents: string }) => void): void;
    on(event: 'endRender', listener: () => void): void;
  };
}
