# One node of the replicated key-value store, built from this repository:
#   docker build -t raft-server -f apps/server/deploy/Dockerfile .
# `--build-arg BASE=IMAGE` selects another base image, which must have Node.js 26.6 or newer, npm and a `node` user.
ARG BASE=node:26-trixie-slim

FROM $BASE AS build
WORKDIR /source
COPY . .
RUN npx -y pnpm@12.31.0 install --frozen-lockfile --ignore-scripts && npx -y pnpm@12.31.0 pack:all /packed

FROM $BASE
COPY --from=build /packed/raft-server-*.tgz /packed/raft-client-*.tgz /packed/
RUN npm install --global --omit=dev --cache /packed/cache /packed/*.tgz && rm -r /packed && install -d -o node -g node /data
USER node
VOLUME /data
ENV RAFT_DATA=/data RAFT_STORAGE=simplefile
ENTRYPOINT ["raft-server"]
