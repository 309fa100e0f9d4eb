// Next.js bundles this route apart from instrumentation.js, so each has its own minified copy of the error classes.
import { CommandRejectedError, InvalidArgumentError, RaftError } from '@raft/core';

async function describeError() {
  const error = await globalThis.member.cluster.app.propose(['reject', 'key']).catch((error) => error);
  const classes = Object.entries({ RaftError, CommandRejectedError, InvalidArgumentError });
  return { name: error.name, instanceOf: classes.filter(([, type]) => error instanceof type).map(([name]) => name) };
}

export async function GET(request, { params }) {
  const command = { ...globalThis.member.commands, describeError }[(await params).command];
  return Response.json({ result: await command(request.nextUrl.searchParams.get('argument')) });
}
