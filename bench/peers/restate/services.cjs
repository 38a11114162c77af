// The counter and the saga in Restate:   node services.cjs PORT BOOKINGS_PORT
const restate = require("@restatedev/restate-sdk");
const http = require("node:http");
const http2 = require("node:http2");

const [port, bookingsPort] = process.argv.slice(2);

const counter = restate.object({
  name: "counter",
  // Like goaktd, it keeps replies for an hour, and no journal of a finished call.
  options: { journalRetention: 0, idempotencyRetention: { hours: 1 } },
  handlers: {
    add: async (ctx, { n }) => {
      const total = ((await ctx.get("total")) ?? 0) + n;
      ctx.set("total", total);
      return { total };
    },
    get: async (ctx) => ({ total: (await ctx.get("total")) ?? 0 }),
  },
});

// Resolves to whether the booking was accepted. It avoids fetch(), which costs more CPU time.
function post(path, key) {
  return new Promise((resolve, reject) => {
    const finish = (status) => (status < 500 ? resolve(status === 200) : reject(new Error(`status ${status}`)));
    http.request(`http://127.0.0.1:${bookingsPort}/${path}`, { method: "POST", headers: { "Idempotency-Key": key } })
      .on("response", (response) => response.resume().on("end", () => finish(response.statusCode)))
      .on("error", reject)
      .end("{}");
  });
}

const saga = restate.workflow({
  name: "saga",
  options: { journalRetention: 0 },
  handlers: {
    run: async (ctx) => {
      const call = (path) => ctx.run(path, () => post(path, `${ctx.key}/${path}`));
      const booked = [];
      for (const step of ["flight", "car", "hotel"]) {
        if (!(await call(step))) {
          for (const earlier of booked.reverse()) await call(`undo/${earlier}`);
          return { steps: 0, failed: true };
        }
        booked.push(step);
      }
      return { steps: booked.length, failed: false };
    },
  },
});

http2.createServer(restate.createEndpointHandler({ services: [counter, saga] })).listen(port, "127.0.0.1");
