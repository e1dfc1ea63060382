# A minimal machine with only Node, npm and Debian's servers, and an unprivileged user.
ARG BASE=debian:trixie-slim
FROM $BASE
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates nodejs npm && rm -rf /var/lib/apt/lists/*
# The tests need these servers, and the unprivileged user cannot install them later.
RUN apt-get update && apt-get install -y --no-install-recommends \
  redis-server zookeeper postgresql pgbouncer mariadb-server-core mariadb-client-core && rm -rf /var/lib/apt/lists/*
RUN useradd --create-home guest
USER guest
RUN mkdir /home/guest/dlock
WORKDIR /home/guest/dlock
COPY --chown=guest . .
CMD ["npm", "test"]
