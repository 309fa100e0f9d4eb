import { type Caller, type ClientRole, type Grant, RaftError, type Tokens } from '@raft/core';
import { bindContext, requireSync, roles } from '@raft/core/internal';

/** Who may send one type of request. */
export interface Permission {
  /** Requests that change the cluster or are expensive for a server need `admin`. */
  readonly role: ClientRole;
  /** Other nodes of the cluster may send it without a token. */
  readonly isOpenToMembers?: boolean;
  /** Only callers that authenticate as nodes may send it, whatever their token. */
  readonly isOnlyForMembers?: boolean;
}

const protectedNodes = new WeakSet<object>();

/** Whether a service of this node requires tokens. Another port of the node must not bypass them. */
export function hasTokens(node: object): boolean {
  return protectedNodes.has(node);
}

/** Authorizes client requests. Every request is checked here before it runs, regardless of transport. */
export class Access {
  readonly #tokens: Tokens | undefined;
  /** The grants of connected clients, so that their tokens are looked up once. */
  readonly #grants = new WeakMap<Caller, Grant>();

  /** If `tokens` is undefined, all requests are allowed. */
  constructor(node: object, tokens: Tokens | undefined) {
    this.#tokens = tokens && bindContext(tokens);
    if (this.checksTokens) protectedNodes.add(node);
  }

  get checksTokens(): boolean {
    return this.#tokens !== undefined;
  }

  /** Throws {@link RaftError} `RAFT_UNAUTHENTICATED` or `RAFT_PERMISSION_DENIED`. */
  check({ role: needed, isOpenToMembers, isOnlyForMembers }: Permission, caller: Caller | undefined): void {
    if (isOnlyForMembers === true) return checkMember(caller);
    if (this.#tokens === undefined) return;
    const grant = this.#grantOf(caller, this.#tokens);
    if (grant?.role !== undefined && roles.indexOf(grant.role) >= roles.indexOf(needed)) return;
    if (isOpenToMembers === true && caller?.nodeId !== undefined) return;
    const error = rejection(needed, caller, grant);
    caller?.logRejection(error.message);
    throw error;
  }

  #grantOf(caller: Caller | undefined, tokens: Tokens): Grant | undefined {
    // An empty token would match a lookup that compares it with an empty environment variable.
    if (caller?.token === undefined || caller.token === '') return undefined;
    const known = this.#grants.get(caller);
    if (known?.role !== undefined) return known;
    const grant = requireSync(tokens(caller.token), 'tokens');
    if (grant !== undefined) this.#grants.set(caller, grant);
    return grant;
  }
}

function checkMember(caller: Caller | undefined): void {
  if (caller?.nodeId !== undefined) return;
  const message = "joining the cluster requires its cluster token or a node's certificate";
  caller?.logRejection(message);
  throw new RaftError('RAFT_UNAUTHENTICATED', message);
}

/** Describes each role in error messages, because users may not know that their first write opens a session. */
const purposes: Readonly<Record<ClientRole, string>> = {
  read: 'reading',
  write: 'writing',
  admin: 'administering the cluster',
};

function rejection(needed: ClientRole, caller: Caller | undefined, grant: Grant | undefined): RaftError {
  const need = `${purposes[needed]} requires the ${needed} role`;
  if (caller?.token === undefined) {
    const advice = 'pass the token option; raft-client reads the token from --token-file or RAFT_TOKEN';
    return new RaftError('RAFT_UNAUTHENTICATED', `no token was sent, but ${need}; ${advice}`);
  }
  if (grant?.role === undefined) {
    return new RaftError(
      'RAFT_UNAUTHENTICATED',
      'unknown token; use one that the server is configured with (tokens, clientTokens, or raft-server --auth-tokens)',
    );
  }
  const what = `the token ${JSON.stringify(grant.name)} has the ${grant.role} role, but ${need}`;
  return new RaftError('RAFT_PERMISSION_DENIED', `${what}; use another token`);
}
