// The service that the sagas call:   node bookings.mjs PORT
//
// POST makes a booking. GET returns the number of distinct idempotency keys since the last GET.
import http from "node:http";

const keys = new Set();

function answer(request) {
  if (request.method === "POST") {
    keys.add(request.headers["idempotency-key"]);
    return '{"ok":true}';
  }
  const count = keys.size;
  keys.clear();
  return String(count);
}

http.createServer({ keepAliveTimeout: 600_000 }, (request, response) => {
  request.resume().on("end", () => response.setHeader("Content-Type", "application/json").end(answer(request)));
}).listen(process.argv[2], "127.0.0.1");
