# One image for every node of both clusters. The compose files choose which program runs.
# It uses only plain Dockerfile syntax, so that BuildKit and the legacy builder can both build it.

FROM docker.io/library/node:24-bookworm-slim AS dependencies
WORKDIR /app
COPY package.json package-lock.json .npmrc ./
RUN npm ci --omit=dev --ignore-scripts --no-audit --no-fund

FROM dependencies AS build
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY . .
# The bundles keep their source maps.
RUN npm run build && rm -rf dist/protos && find dist -name '*.map' ! -name main.js.map ! -name cli.js.map -delete
# COPY keeps the modes of files. Those of a clone may let only its owner read them.
RUN chmod -R a+rX dist protos exercises/starters package.json && chmod a+x dist/music-raft/client/cli.js dist/cli/main.js

FROM docker.io/library/node:24-bookworm-slim
# With a malloc arena for each of its threads, an idle process would take a tenth more.
ENV NODE_ENV=production MALLOC_ARENA_MAX=1
WORKDIR /app
# A named volume takes over the owner of the directory it is mounted on.
RUN mkdir /data compiled && chown node:node /data compiled \
  && ln -s /app/dist/music-raft/client/cli.js /usr/local/bin/music-queue \
  && ln -s /app/dist/cli/main.js /usr/local/bin/votelab
# Messages and `votelab doctor` give the commands of Compose. The stack files set this to `swarm`.
ENV STARTED_BY=compose
# Other containers must reach a node. Without certificates, it then also needs LOCAL_PORTS=true.
ENV HOST=0.0.0.0
COPY --from=build /app/package.json ./
COPY --from=build /app/protos/*.proto protos/
COPY --from=build /app/exercises/starters exercises/starters
COPY --from=dependencies /app/node_modules node_modules
COPY --from=build /app/dist dist
USER node
# Node.js keeps compiled modules here, so a start takes less time. Containers are read-only, so each program fills the
# cache now, under the flags of the compose files. Without settings, it loads its modules and ends with exit code 2.
ENV NODE_COMPILE_CACHE=/app/compiled
RUN load() { node "$@" 2>/dev/null; test $? = 2; } \
  && load --expose-gc --no-allocation-site-pretenuring --max-semi-space-size=32 dist/music-raft/server/main.js \
  && load --expose-gc --initial-old-space-size=128 dist/picture-2pc/coordinator/main.js \
  && load --expose-gc --initial-old-space-size=128 dist/picture-2pc/participant/main.js
# The liveness file: a live node writes it every five seconds. /dev/shm is in memory, also in a read-only container.
ENV ALIVE_FILE=/dev/shm/alive
HEALTHCHECK --interval=10s --start-period=60s CMD test "$(find $ALIVE_FILE -newermt '15 seconds ago')"
CMD ["node", "--expose-gc", "--initial-old-space-size=128", "dist/picture-2pc/coordinator/main.js"]
