import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { parse } from 'yaml';

export const folder: string = join(import.meta.dirname, '../deploy/kubernetes');

export interface Container {
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly volumeMounts: readonly {
    readonly name: string;
    readonly mountPath: string;
    readonly subPathExpr?: string;
  }[];
}

export interface Pod {
  readonly containers: readonly [Container];
  readonly volumes: readonly {
    readonly name: string;
    readonly secret?: { readonly secretName: string };
    readonly emptyDir?: object;
  }[];
}

export interface Kustomization {
  readonly secretGenerator: readonly { readonly name: string; readonly files: readonly string[] }[];
}

export const read = (file: string): unknown => parse(readFileSync(join(folder, file), 'utf8'));

export const podOf = (file: string): Pod => (read(file) as { spec: { template: { spec: Pod } } }).spec.template.spec;

/** Replaces `$(NAME)` as Kubernetes does, which leaves unknown names unchanged. */
function expand(text: string, env: Readonly<Record<string, string>>): string {
  return text.replaceAll(/\$\((\w+)\)/g, (reference, name: string) => env[name] ?? reference);
}

/** The only variable without a value is the one that takes the pod's name. */
export function environmentOf(container: Container, podName: string): Record<string, string> {
  const env: Record<string, string> = {};
  for (const { name, value = podName } of container.env ?? []) env[name] = expand(value, env);
  return env;
}

/** Maps the path of each secret file that the container sees to its source in the kustomization. */
export function mountedFiles(
  { containers: [container], volumes }: Pod,
  podName: string,
  { secretGenerator }: Kustomization = read('kustomization.yaml') as Kustomization,
): Map<string, string> {
  const env = environmentOf(container, podName);
  const mounted = new Map<string, string>();
  for (const { name, mountPath, subPathExpr } of container.volumeMounts) {
    const secretName = volumes.find((volume) => volume.name === name)?.secret?.secretName;
    for (const file of secretGenerator.find((secret) => secret.name === secretName)?.files ?? []) {
      const key = posix.basename(file);
      if (subPathExpr === undefined) mounted.set(posix.join(mountPath, key), file);
      else if (expand(subPathExpr, env) === key) mounted.set(mountPath, file);
    }
  }
  return mounted;
}
