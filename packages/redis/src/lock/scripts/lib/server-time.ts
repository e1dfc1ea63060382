/** The error code for a failed TIME command. It is followed by the server's error. */
export const noTimeError = "DLOCK_TIME";

/**
 * Lua statements that set `now` to the server's time in µs, or return an error. Some hosted servers reject TIME in
 * scripts with a message that does not name the command.
 */
export const nowLua: string = `
local time = redis.pcall('TIME')
if time.err then return redis.error_reply('${noTimeError} ' .. time.err) end
local now = time[1] * 1000000 + time[2]`;
