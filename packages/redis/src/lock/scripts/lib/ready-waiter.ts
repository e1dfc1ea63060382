import { confirmWithinMs } from "./grants.js";

/**
 * For this long after its request, the first waiter is taken to be alive. If it freezes in that time, it blocks the lock
 * for its whole ttl, because the server cannot tell it from a waiter whose task has started.
 */
const readyForMs = 50;

/**
 * The first waiter's secret is stored under this field in the hash of a group's tokens. An exclusive hold does not use
 * that hash, and every script that starts a group deletes it first, so no group inherits the field or its expiry.
 */
const field = "ready";

/** A Lua function that records the request of the first waiter behind an exclusive hold. */
export const markReadyLua: string = `
local function markReady(lock, claim, ttl, secret)
  -- If memory is full, the waiter gets an ordinary grant.
  local reply = redis.pcall('HSET', lock.tokensKey, '${field}', claim .. ' ' .. ttl .. ' ' .. secret)
  if not isError(reply) then redis.call('PEXPIRE', lock.tokensKey, ${readyForMs}) end
end
`;

/** A Lua function that passes an exclusive hold to such a waiter. It calls `grantsLua`. */
export const giveToReadyLua: string = `
-- Gives the first waiter a hold with its full lease, if it has just asked. The message has the token, and the secret of
-- that request, which proves that the lease began after it. Returns false if the caller still has to hand the lock over.
local function giveToReady(lock, now)
  local ready = redis.pcall('HGET', lock.tokensKey, '${field}')
  if type(ready) ~= 'string' then return false end
  local waiter, ttl, secret = string.match(ready, '^(%S+) (%d+) (%w+)$')
  if not waiter or waiter ~= waiterAt(lock, 0) then return false end
  redis.call('DEL', lock.tokensKey)
  -- The reply of PUBLISH would come too late, and it counts pattern subscribers. A user who may not ask gets no count.
  local subscribers = redis.pcall('PUBSUB', 'NUMSUB', string.match(waiter, '^[^:]+'))[2] or 0
  if subscribers == 0 then return false end
  -- The hold must exist before the message says so, and must stay once the message is out: a cluster delivers it on
  -- every node, but counts only the receivers on this one.
  local token = writeHold(lock, waiter, ttl, now)
  if not token or notify(lock, waiter, 0, secret .. ' ' .. token) == 'forbidden' then return false end
  redis.call('ZREM', lock.queueKey, waiter)
  notifyFirstWaiter(lock, math.min(tonumber(ttl), ${confirmWithinMs.notified}))
  return true
end
`;
