# A machine with nothing but Node, npm and the servers of Debian, and a user without root.
ARG BASE=debian:trixie-slim
FROM $BASE
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates nodejs npm && rm -rf /var/lib/apt/lists/*
# The servers that the tests need: without root, nobody can install them later.
RUN apt-get update && apt-get install -y --no-install-recommends \
  redis-server zookeeper postgresql pgbouncer mariadb-server-core mariadb-client-core && rm -rf /var/lib/apt/lists/*
RUN useradd --create-home guest
USER guest
RUN mkdir /home/guest/dlock
WORKDIR /home/guest/dlock
COPY --chown=guest . .
CMD ["npm", "test"]
