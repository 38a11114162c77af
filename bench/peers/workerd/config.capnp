# bench/rivals.py supplies the folder and the two addresses on the command line.
using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  services = [
    (name = "main", worker = .worker),
    (name = "data", disk = (writable = true)),
    (name = "bookings", external = (http = ()))],
  sockets = [(name = "http", http = (), service = "main")]);

const worker :Workerd.Worker = (
  modules = [(name = "worker.js", esModule = embed "worker.js")],
  compatibilityDate = "2026-01-01",
  durableObjectNamespaces = [
    # The counters would otherwise be evicted while the other programs have their turns.
    (className = "Counter", uniqueKey = "counter", enableSql = true, preventEviction = true),
    (className = "Saga", uniqueKey = "saga", enableSql = true)],
  durableObjectStorage = (localDisk = "data"),
  bindings = [
    (name = "COUNTER", durableObjectNamespace = "Counter"),
    (name = "SAGA", durableObjectNamespace = "Saga"),
    (name = "BOOKINGS", service = "bookings")]);
