// The counter and the saga as Durable Objects.
import { DurableObject } from "cloudflare:workers";

const STEPS = ["flight", "car", "hotel"];

// Durable Objects have no idempotency keys, so the counter stores each reply in the transaction of its change. They never expire.
export class Counter extends DurableObject {
  add(key, n) {
    const { kv } = this.ctx.storage;
    let total = kv.get(`key/${key}`);
    if (total === undefined) {
      total = this.get().total + n;
      kv.put("total", total);
      kv.put(`key/${key}`, total);
    }
    return { total };
  }

  get() {
    return { total: this.ctx.storage.kv.get("total") ?? 0 };
  }
}

// The output gate holds each request until the preceding write has committed. The alarm resumes the saga after a crash or an error.
export class Saga extends DurableObject {
  run() {
    return (this.running ??= this.proceed().finally(() => (this.running = null)));
  }

  async alarm() {
    await this.run();
  }

  async proceed() {
    const { storage } = this.ctx;
    const progress = storage.kv.get("progress") ?? { steps: 0, failed: false };
    storage.setAlarm(Date.now() + 30_000);
    while (progress.steps !== (progress.failed ? 0 : STEPS.length)) {
      const path = progress.failed ? `undo/${STEPS[progress.steps - 1]}` : STEPS[progress.steps];
      if (await this.post(path)) progress.steps += progress.failed ? -1 : 1;
      else progress.failed = true;
      storage.kv.put("progress", progress);
    }
    storage.deleteAlarm();
    return progress;
  }

  async post(path) {
    const headers = { "Idempotency-Key": `${this.ctx.id}/${path}` };
    const response = await this.env.BOOKINGS.fetch(`http://bookings/${path}`, { method: "POST", headers, body: "{}" });
    await response.text();
    if (response.status >= 500) throw new Error(`status ${response.status}`);
    return response.ok;
  }
}

export default {
  async fetch(request, env) {
    const [, kind, name, verb] = new URL(request.url).pathname.split("/");
    const { n } = await request.json();
    if (kind === "saga") return Response.json(await env.SAGA.getByName(name).run());
    const counter = env.COUNTER.getByName(name);
    return Response.json(await (verb === "add" ? counter.add(request.headers.get("Idempotency-Key"), n) : counter.get()));
  },
};
