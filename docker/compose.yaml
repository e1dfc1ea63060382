# Every server that dlock supports, for local development. Data is not persisted, and ports are bound to localhost.
# As in the tests, the DLOCK_IMAGE_… variables override the images.
name: dlock

x-redis: &redis
  image: ${DLOCK_IMAGE_REDIS:-redis:8}
  environment:
    REDISCLI_AUTH: ${REDIS_PASSWORD:?copy docker/.env.example to docker/.env}
  healthcheck: &healthcheck
    test: ["CMD", "redis-cli", "ping"]
    interval: 5s
    timeout: 2s
    retries: 30

# Sentinel gives clients the address that it uses itself. These services share a network, so that is always 127.0.0.1.
x-sentinel-group: &sentinel-group
  <<: *redis
  network_mode: service:redis-network

x-quorum: &quorum
  <<: *redis
  command: redis-server --requirepass ${REDIS_PASSWORD} --maxmemory-policy noeviction

x-zookeeper: &zookeeper
  image: ${DLOCK_IMAGE_ZOOKEEPER:-zookeeper:latest}
  healthcheck:
    <<: *healthcheck
    test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/2181 && echo srvr >&3 && grep -q Mode <&3"]

x-zookeeper-servers: &zookeeper-servers
  ZOO_SERVERS: server.1=zookeeper-1:2888:3888;2181 server.2=zookeeper-2:2888:3888;2181 server.3=zookeeper-3:2888:3888;2181

services:
  redis-network:
    image: ${DLOCK_IMAGE_REDIS:-redis:8}
    command: sleep infinity
    init: true
    ports: ["127.0.0.1:6379:6379", "127.0.0.1:6378:6378", "127.0.0.1:26379:26379"]
  redis:
    <<: *sentinel-group
    command: redis-server --requirepass ${REDIS_PASSWORD} --masterauth ${REDIS_PASSWORD} --maxmemory-policy noeviction
  redis-replica:
    <<: *sentinel-group
    command: redis-server --port 6378 --replicaof 127.0.0.1 6379 --requirepass ${REDIS_PASSWORD} --masterauth ${REDIS_PASSWORD} --maxmemory-policy noeviction
    healthcheck:
      <<: *healthcheck
      test: ["CMD", "redis-cli", "-p", "6378", "ping"]
  redis-sentinel:
    <<: *sentinel-group
    depends_on:
      redis: { condition: service_healthy }
    command:
      - sh
      - -c
      - |
        cat > /tmp/sentinel.conf <<END
        port 26379
        protected-mode no
        sentinel monitor main 127.0.0.1 6379 1
        sentinel auth-pass main $$REDISCLI_AUTH
        sentinel down-after-milliseconds main 3000
        sentinel failover-timeout main 10000
        END
        exec redis-server /tmp/sentinel.conf --sentinel
    healthcheck:
      <<: *healthcheck
      test: ["CMD", "env", "-u", "REDISCLI_AUTH", "redis-cli", "-p", "26379", "ping"]

  quorum-1: { <<: *quorum, ports: ["127.0.0.1:6380:6379"] }
  quorum-2: { <<: *quorum, ports: ["127.0.0.1:6381:6379"] }
  quorum-3: { <<: *quorum, ports: ["127.0.0.1:6382:6379"] }
  quorum-4: { <<: *quorum, ports: ["127.0.0.1:6383:6379"] }
  quorum-5: { <<: *quorum, ports: ["127.0.0.1:6384:6379"] }

  zookeeper-1:
    <<: *zookeeper
    environment: { <<: *zookeeper-servers, ZOO_MY_ID: 1 }
    ports: ["127.0.0.1:2181:2181"]
  zookeeper-2:
    <<: *zookeeper
    environment: { <<: *zookeeper-servers, ZOO_MY_ID: 2 }
    ports: ["127.0.0.1:2182:2181"]
  zookeeper-3:
    <<: *zookeeper
    environment: { <<: *zookeeper-servers, ZOO_MY_ID: 3 }
    ports: ["127.0.0.1:2183:2181"]

  postgres:
    image: ${DLOCK_IMAGE_POSTGRES:-postgres:18}
    environment:
      POSTGRES_USER: app
      POSTGRES_DB: app
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?copy docker/.env.example to docker/.env}
    ports: ["127.0.0.1:5432:5432"]
    healthcheck:
      <<: *healthcheck
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "app"]
  pgbouncer:
    image: ${DLOCK_IMAGE_PGBOUNCER:-edoburu/pgbouncer:latest}
    depends_on:
      postgres: { condition: service_healthy }
    environment:
      DB_HOST: postgres
      DB_USER: app
      DB_NAME: app
      DB_PASSWORD: ${POSTGRES_PASSWORD}
      AUTH_TYPE: scram-sha-256
      POOL_MODE: transaction
    ports: ["127.0.0.1:6432:5432"]
    healthcheck:
      <<: *healthcheck
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "app"]
  mysql:
    image: ${DLOCK_IMAGE_MYSQL:-mysql:9}
    environment:
      MYSQL_ROOT_PASSWORD: ${MYSQL_PASSWORD:?copy docker/.env.example to docker/.env}
      MYSQL_USER: app
      MYSQL_DATABASE: app
      MYSQL_PASSWORD: ${MYSQL_PASSWORD}
    ports: ["127.0.0.1:3306:3306"]
    healthcheck:
      <<: *healthcheck
      test: ["CMD-SHELL", "MYSQL_PWD=$$MYSQL_PASSWORD mysqladmin ping -h 127.0.0.1 -u app"]
  mongodb:
    # MongoDB 8 is reported to refuse Linux 6.19 to 7.0.13. On such a kernel, set DLOCK_IMAGE_MONGODB=mongo:7.0 in .env.
    image: ${DLOCK_IMAGE_MONGODB:-mongo:8}
    environment:
      MONGO_INITDB_ROOT_USERNAME: app
      MONGO_INITDB_ROOT_PASSWORD: ${MONGODB_PASSWORD:-locks}
    ports: ["127.0.0.1:27017:27017"]
    healthcheck:
      <<: *healthcheck
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/$$HOSTNAME/27017"]

  # `docker compose --profile monitoring up` shows the metrics of `npm run example -- service` on a dashboard.
  prometheus:
    profiles: [monitoring]
    image: prom/prometheus:v3
    extra_hosts: ["host.docker.internal:host-gateway"]
    volumes:
      - ./monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../examples/service/alerts.yml:/etc/prometheus/alerts.yml:ro
    ports: ["127.0.0.1:9090:9090"]
    healthcheck:
      <<: *healthcheck
      test: ["CMD", "wget", "-qO-", "http://127.0.0.1:9090/-/ready"]
  grafana:
    profiles: [monitoring]
    image: grafana/grafana:latest
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:?copy docker/.env.example to docker/.env}
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/dlock.json
    volumes:
      - ./monitoring/datasource.yml:/etc/grafana/provisioning/datasources/dlock.yml:ro
      - ./monitoring/dashboards.yml:/etc/grafana/provisioning/dashboards/dlock.yml:ro
      - ../examples/service/dashboard.json:/dashboards/dlock.json:ro
    ports: ["127.0.0.1:3000:3000"]
    healthcheck:
      <<: *healthcheck
      test: ["CMD", "wget", "-qO-", "http://127.0.0.1:3000/api/health"]
