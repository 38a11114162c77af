-- The calls of rivals.py:   wrk --threads=1 ... -- counter|saga PATH RUN SECONDS COUNTERS
--
-- Sends for SECONDS, and ends wrk when every call has been answered, so that the sums can be checked exactly.
local ffi = require("ffi")
ffi.cdef([[
  typedef struct { long seconds, nanoseconds; } timespec;
  int clock_gettime(int, timespec*);
  int getpid();
  int kill(int, int);
]])
local CLOCK_MONOTONIC, SIGINT, FOR_EVER = 1, 2, 600000
local time = ffi.new("timespec")

local function now()
  ffi.C.clock_gettime(CLOCK_MONOTONIC, time)
  return tonumber(time.seconds) + tonumber(time.nanoseconds) / 1e9
end

local thread, is_counter, seconds, counters, template, expected, began
local unanswered = 0
-- These are global for done(). wrk discards the first request.
sent, succeeded, elapsed = -1, 0, 0

function setup(only_thread) thread = only_thread end

function init(args)
  local path, unique = args[2], args[3] .. "-%d"
  local headers = { ["Content-Type"] = "application/json", ["Request-Timeout"] = "25000" }
  is_counter, seconds, counters = args[1] == "counter", tonumber(args[4]), tonumber(args[5])
  if is_counter then
    headers["Idempotency-Key"] = unique
    template, expected = wrk.format("POST", path:format("%d"), headers, '{"n":1}'), '"total":'
  else
    template, expected = wrk.format("POST", path:format(unique), headers, "{}"), '"steps":3'
  end
end

function delay()
  began = began or now()
  if now() - began < seconds then
    unanswered = unanswered + 1
    return 0
  end
  if unanswered == 0 then ffi.C.kill(ffi.C.getpid(), SIGINT) end
  return FOR_EVER
end

function request()
  sent = sent + 1
  return template:format(is_counter and sent % counters or sent, sent)
end

function response(status, _, body)
  unanswered, elapsed = unanswered - 1, now() - began
  if status == 200 and body:find(expected, 1, true) then succeeded = succeeded + 1 end
end

function done()
  print(thread:get("sent"), thread:get("succeeded"), thread:get("elapsed"))
end
