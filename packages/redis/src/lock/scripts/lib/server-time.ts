/** Start of the error that says why the server did not tell a script its time. */
export const noTimeError = "DLOCK_TIME";

/**
 * Lua statements that set `now` to the server's time in µs, or end the script. Some hosted servers refuse TIME in scripts, with an error that does not
 * name the command.
 */
export const nowLua: string = `
local time = redis.pcall('TIME')
if time.err then return redis.error_reply('${noTimeError} ' .. time.err) end
local now = time[1] * 1000000 + time[2]`;
