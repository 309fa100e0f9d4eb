import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { read, root } from '../repo/files.js';

export const page = 'docs/operations/platforms.md';
const folder = 'examples/deploy/kubernetes';

type Labels = Readonly<Record<string, string>>;

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { readonly secretKeyRef: { readonly name: string; readonly key: string } };
}

export interface Container {
  readonly env: readonly Variable[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
  readonly readinessProbe: { readonly httpGet: { readonly path: string; readonly port: number } };
  readonly lifecycle: { readonly preStop: { readonly sleep: { readonly seconds: number } } };
}

interface Workload {
  readonly replicas: number;
  readonly minReadySeconds: number;
  readonly selector: { readonly matchLabels: Labels };
  readonly template: {
    readonly metadata: { readonly labels: Labels };
    readonly spec: {
      readonly terminationGracePeriodSeconds: number;
      readonly topologySpreadConstraints: readonly { readonly labelSelector: { readonly matchLabels: Labels } }[];
      readonly containers: readonly [Container];
      readonly volumes?: readonly { readonly name: string; readonly emptyDir?: object }[];
    };
  };
}

interface Specs {
  PersistentVolumeClaim: object;
  Service: { readonly selector: Labels };
  PodDisruptionBudget: { readonly selector: { readonly matchLabels: Labels } };
  StatefulSet: Workload & {
    readonly serviceName: string;
    readonly volumeClaimTemplates: readonly { readonly metadata: { readonly name: string } }[];
  };
  Deployment: Workload & {
    readonly strategy: { readonly rollingUpdate: { readonly maxSurge: number; readonly maxUnavailable: number } };
  };
}

interface Manifest<Kind extends keyof Specs> {
  readonly kind: Kind;
  readonly metadata: { readonly name: string };
  readonly spec: Specs[Kind];
}

/** Returns the manifest of that kind, and with that name. Throws if any YAML in the folder is invalid. */
export function manifestOf<Kind extends keyof Specs>(kind: Kind, name = 'app'): Manifest<Kind> {
  const documents = readdirSync(join(root, folder)).flatMap((file) => parseAllDocuments(read(`${folder}/${file}`)));
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error !== undefined) throw error;
  const manifest = documents
    .map((document) => document.toJS() as Manifest<Kind>)
    .find((each) => each.kind === kind && each.metadata.name === name);
  if (manifest === undefined) throw new Error(`${folder} has no ${kind} named ${name}`);
  return manifest;
}

export const valueOf = ({ env }: Container, name: string): string | undefined =>
  env.find((variable) => variable.name === name)?.value;

/** Returns the name of the volume that holds `DATA_DIR`, or undefined if that is in the container's own file system. */
export const dataVolumeOf = (container: Container): string | undefined =>
  container.volumeMounts.find(({ mountPath }) => `${valueOf(container, 'DATA_DIR')}/`.startsWith(`${mountPath}/`))
    ?.name;
