/**
 * The lines on which safety rests, each with what has to notice that it is missing: a cell of the short version (`backend`, `nemesis`), or a
 * `test`, of which those run whose names match the `title`.
 */
export const lines = [
  {
    name: "owner check in release",
    file: "packages/redis/src/lock/scripts/release.ts",
    edits: [["local held = fenceOf(value, claim)", "local held = value"]],
    backend: "redis",
    nemesis: "holder-paused",
  },
  {
    name: "deadline counted from before the request",
    file: "packages/core/src/claims/tracked-claim.ts",
    edits: [["{ token, asked, doubtfulUntil", "{ token, asked: new Instant(), doubtfulUntil"]],
    backend: "redis",
    nemesis: "replies-frozen,holder-paused",
  },
  {
    name: "renewal counted from before the request",
    file: "packages/core/src/claims/lease-validity.ts",
    edits: [
      [
        "this.#end = Math.max(this.#end, this.#open.get(restart) ?? this.#end);",
        "this.#end = leaseEnd(new Instant().at, restart.ttl);",
      ],
    ],
    backend: "redis",
    nemesis: "late-then-frozen",
  },
  {
    name: "re-check after a wake-up",
    file: "packages/zookeeper/src/lock/queue-position.ts",
    edits: [
      [
        "const { before, behind, blocker } = standing;",
        "const { before, behind } = standing; const blocker = this.waited ? undefined : standing.blocker; this.waited = blocker !== undefined;",
      ],
    ],
    backend: "zookeeper",
    nemesis: "waiter-killed",
  },
  {
    name: "deadline inside of the script",
    file: "packages/redis/src/lock/scripts/try.ts",
    edits: [["if now > tonumber(ARGV[3]) then return {now} end", ""]],
    backend: "redis",
    nemesis: "killed-unheard",
  },
  {
    name: "reservation of fencing tokens before a hand-off",
    file: "packages/core/src/claims/local-handoff.ts",
    edits: [["(await this.#claim.raise?.(floor)) ?? false", "true || floor"]],
    // Tokens that follow a clock are ahead of the reserved ones anyway, most of the time.
    backend: "zookeeper-handoff",
    nemesis: "holder-killed,holder-paused",
  },
  {
    name: "order of czxids",
    file: "packages/zookeeper/src/lock/acquisition.ts",
    edits: [["czxid: location.czxid, clock", "czxid: 0n * location.czxid, clock"]],
    backend: "zookeeper",
    nemesis: "none",
  },
  {
    name: "heartbeat through the leader",
    file: "packages/zookeeper/src/client/session.ts",
    // What a read says, which any server answers by itself.
    edits: [
      ["if (operation.throughLeader)", "if (true)"],
      [
        "new NodeChecks((paths) =>",
        "new NodeChecks(async (paths) => Promise.all(paths.map(async (path) => (await this.exists(path)) ? 0 : -101)), (paths) =>",
      ],
    ],
    backend: "zookeeper",
    nemesis: "follower-cut-off",
  },
  {
    name: "a quorum behind the server that greets",
    file: "packages/zookeeper/src/client/connection/connection.ts",
    edits: [['if (id !== 0n) await this.#calls.send(check(["/"]));\n', "if (id !== 0n) this.#stepped(since);\n"]],
    backend: "zookeeper",
    nemesis: "two-leaders",
  },
  {
    name: "tokens after a restore from a backup",
    file: "packages/zookeeper/src/lock/namespace/token-offset.ts",
    edits: [["return start !== undefined && start === this.#start;", "return start !== this.#start || true;"]],
    test: "packages/zookeeper/test/provider/restored.test.ts",
    title: "after a restore tokens go on growing",
  },
  {
    name: "refusal to select a database",
    file: "packages/redis/src/client/driver/select-database.ts",
    edits: [["    throw refusalOf(database, error, hasOne);", ""]],
    backend: "redis",
    nemesis: "select-denied",
  },
  {
    name: "schema in front of each table",
    file: "packages/sql/src/families/tables/schema-prefix.ts",
    edits: [['(schema === undefined ? "" : `${schema}.`)', '""']],
    backend: "postgres-search-path",
    nemesis: "search-path-set",
  },
  {
    name: "no table by the name of a role",
    file: "packages/sql/src/families/postgres/search-path.ts",
    // With a second look that finds the table of another role, which would refuse to go on.
    edits: [
      [
        "path.filter((name) => name !== userEntry &&",
        "path.map((name) => (name === userEntry ? roles[0] : name)).filter((name) =>",
      ],
      ["if (having.length > 0)", "if (false)"],
    ],
    backend: "postgres-roles",
    nemesis: "none",
  },
  {
    name: "no local time",
    file: "packages/sql/src/families/mysql/time-zone.ts",
    edits: [['export const utc = "+00:00";', 'export const utc = "SYSTEM";']],
    backend: "mariadb",
    nemesis: "summer-time-ends,summer-time-begins",
  },
  {
    name: "what a late answer proves",
    file: "packages/core/src/claims/keep-alive.ts",
    edits: [["else if (!this.ended) this.#confirm", "else if (!this.ended && !renewal.overdue) this.#confirm"]],
    backend: "redis",
    nemesis: "answers-slow",
  },
  // From here on: what no fault meets, for no worker does what it is about. It is held by tests.
  {
    name: "nothing is sent before a connection is verified",
    file: "packages/redis/src/client/command-connections.ts",
    edits: [[" && this.#connecting === undefined", ""]],
    test: "packages/redis/test/servers/database.test.ts",
    title: "nothing is sent between a connection that is made and the database that is selected",
  },
  {
    name: "owner check in the renewal of a lock of Redisson",
    file: "packages/redis/src/lock/redisson/redisson-scripts.ts",
    edits: [["if not fence then return 0 elseif revoked", "if revoked"]],
    test: "packages/redis/test/redisson/layout.test.ts",
    title: "a release and a shorter lease publish 0",
  },
  {
    name: "names that kazoo waits for",
    file: "packages/zookeeper/src/lock/queue/markers.ts",
    edits: [['exclusive: "__lock__"', 'exclusive: "lock-"']],
    test: "packages/zookeeper/test/queue/layout.test.ts",
    title: "for kazoo, writers, readers and downgraded holds have its markers",
  },
  {
    name: "forced release of what was seen, in Redis",
    file: "packages/redis/src/lock/scripts/force-release.ts",
    edits: [["if fenceOf(value, claim) == fence then", "if value then"]],
    test: "packages/redis/test/connection/resend.test.ts",
    title: "a repeat of a forced release ends nothing but the holds it names",
  },
  {
    name: "forced release of what was seen, in PostgreSQL",
    file: "packages/sql/src/families/postgres/statements/leases.ts",
    edits: [
      ["AND claim = :claim AND version = CAST(:version AS bigint) AND expires > ${now}`)}", "AND expires > ${now}`)}"],
    ],
    test: "packages/sql/test/version/resend.test.ts",
    title: "a forced release on 'postgres' that comes late",
  },
  {
    name: "forced release of what was seen, in MariaDB",
    file: "packages/sql/src/families/mysql/statements/leases.ts",
    edits: [
      ["AND claim = :claim\n  AND version = CAST(:version AS SIGNED) AND expires > ${now}", "AND expires > ${now}"],
    ],
    test: "packages/sql/test/version/resend.test.ts",
    title: "a forced release on 'mariadb' that comes late",
  },
  {
    name: "forced release of what was seen, in ZooKeeper",
    file: "packages/zookeeper/src/lock/queue/queue-inspector.ts",
    // A second look, at whoever holds once the first holder has gone.
    edits: [
      [
        "return (await Promise.all(removed)).includes(true);",
        "return (await Promise.all(removed)).includes(true) || (removed.length > 0 && this.removeHolders(session, lockPath));",
      ],
    ],
    test: "packages/zookeeper/test/claim/faults.test.ts",
    title: "who releases by force what another has ended meanwhile",
  },
  {
    name: "withdrawal of the hold it names",
    file: "packages/redis/src/lock/scripts/undo.ts",
    edits: [["elseif fenceOf(value, claim) ~= fence then", "elseif not fenceOf(value, claim) then"]],
    test: "packages/redis/test/connection/resend.test.ts",
    title: "a repeat of a withdrawal",
  },
  {
    name: "a late renewal shortens nothing",
    file: "packages/redis/src/lock/scripts/renew.ts",
    edits: [["if shortens or left < ttl or left > ${longestHold} then", "if true then"]],
    test: "packages/redis/test/connection/resend.test.ts",
    title: "a repeat of a try or a renewal that comes late",
  },
  {
    name: "a late request to shorten does nothing",
    file: "packages/redis/src/lock/scripts/renew.ts",
    edits: [["if shortens and now > tonumber(ARGV[3]) then return now end", ""]],
    test: "packages/redis/test/connection/resend.test.ts",
    title: "a repeat of a try or a renewal that comes late",
  },
  {
    name: "names that no user can have",
    file: "packages/redis/src/client/keys/layout.ts",
    edits: [['layout(2, "\\0",', 'layout(2, "",']],
    test: "packages/redis/test/keys/namespace.test.ts",
    title: "every name is a lock of its own",
  },
  {
    name: "no lock where a value of another type lies",
    file: "packages/redis/src/lock/scripts/lib/lock-string.ts",
    edits: [
      ["if type(value) ~= 'table' then return value end", "if true then return type(value) ~= 'table' and value end"],
    ],
    test: "packages/redis/test/keys/namespace.test.ts",
    title: "every call says so by one error",
  },
  {
    name: "no prefix in an entry",
    file: "packages/core/src/config/check-config.ts",
    edits: [["refuseLocksOptions((field) => childPath(path, field), placedFields(url, Object.keys(options)));", ""]],
    test: "packages/core/test/contract/misplaced-option.test.ts",
    title: "is refused",
  },
  {
    name: "no prefix in a URL",
    file: "packages/core/src/config/check-config.ts",
    edits: [["refuseLocksOptions(() => path, placedFields(url, [...new URLSearchParams(query).keys()]));", ""]],
    test: "packages/core/test/contract/misplaced-option.test.ts",
    title: "is refused",
  },
  {
    name: "once keeps the tick",
    file: "packages/core/src/recipes/once.ts",
    edits: [["expireIn(Math.max(0, until - monotonicNow()));", ";"]],
    test: "packages/core/test/recipes/once.test.ts",
    title: "of all who come in one tick, one runs",
  },
  {
    name: "no renewal of what was given up",
    file: "packages/core/src/holds/hold.ts",
    edits: [["this.keepAlive.giveUp();", ""]],
    test: "packages/core/test/recipes/once.test.ts",
    title: "when the task is over nothing is renewed",
  },
  {
    name: "no once where a hold ends with its process",
    file: "packages/core/src/holds/hold-registry.ts",
    edits: [["if (alive !== undefined && !isLease(claim))", "if (false)"]],
    test: "packages/core/test/recipes/once.test.ts",
    title: "a key whose hold would end with its process is refused",
  },
  {
    name: "a shorter request bounds what answers prove",
    file: "packages/core/src/claims/lease-validity.ts",
    edits: [["this.#open.set(other, Math.min(end, latest));", ";"]],
    test: "packages/core/test/claims/lease-validity.test.ts",
    title: "when a shorter ttl was asked for",
  },
  {
    name: "a shorter request bounds what was proven",
    file: "packages/core/src/claims/lease-validity.ts",
    edits: [["this.#end = Math.min(this.#end, latest);", ""]],
    test: "packages/core/test/claims/lease-validity.test.ts",
    title: "when a shorter ttl was asked for",
  },
  {
    name: "a grant that is half over is asked for anew",
    file: "packages/core/src/claims/tracked-claim.ts",
    edits: [["isFresh(this.claim, first.asked, this.#terms.ttl)", "true"]],
    test: "packages/core/test/claims/late-grant.test.ts",
    title: "is asked for once more, which starts the lease anew",
  },
  {
    name: "a majority has given the proposed token",
    file: "packages/core/src/combinators/quorum/proposal.ts",
    edits: [["given !== token && !this.#released", "given === undefined && !this.#released"]],
    test: "packages/core/test/combinators/proposal.test.ts",
    title: "raises the others to the largest token",
  },
  {
    name: "no proposed token without a counter",
    file: "packages/redis/src/lock/scripts/try.ts",
    edits: [["freshFence(proposed, found == 0, true)", "freshFence(proposed, found == 0)"]],
    test: "packages/redis/test/quorum/proposed-tokens.test.ts",
    title: "gives its own time if it has no counter",
  },
  {
    name: "one at a time creates tables",
    file: "packages/sql/src/families/postgres/table-creation.ts",
    edits: [['SELECT pg_catalog.pg_advisory_xact_lock(${advisoryNumber("create", table)})', "SELECT 1"]],
    test: "packages/sql/test/postgres/schema-resolution.test.ts",
    title: "many who come first",
  },
  {
    name: "the clock of each statement behind a pooler",
    file: "packages/sql/src/client/database/server-database.ts",
    edits: [["this.#family.session.standalone(dialect, statement.text)", "statement.text"]],
    test: "packages/sql/test/version/changed-clock.test.ts",
    title: "behind a pooler",
  },
];
