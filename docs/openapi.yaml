openapi: 3.1.0
info:
  title: goaktd admin API
  version: v1
  description: |
    The administration interface of a node. `goaktctl` uses nothing else.

    `x-role` is the role that a request requires: none, viewer, operator or admin. Callers on the unix socket are
    admin. Callers on the loopback port are viewer unless the node has credentials; a token or client certificate grants its role.

    Within v1, members and enumeration values may be added, but none is removed or renamed. An absent member is
    unknown. Errors are problem documents (RFC 9457) with a stable `code`.

    Every POST supports an `Idempotency-Key`. The key of a message to an actor or grain goes with it, and only a durable
    grain accepts it; otherwise the status is 400. Any other response is stored for ten minutes and returned again if the request is repeated; with another query, body or `If-Match`, the status is 422. Every GET of a JSON document supports `fields=a,b.c`, which selects members; one that the schema lacks results in 400.

    Every member of a cluster responds for all of them. `node=ID` forwards a request to another member. `nodes=all`, or
    `nodes=ID,ID`, sends a GET to several members at the same time and returns their documents together (schema
    `NodeResponses`), with `fields` applied to each; a member that has not responded after 5 seconds has a problem instead of a document. The header
    `Request-Timeout`, in milliseconds, shortens this time, so that the client gets the response. Without TLS
    between the nodes or `remoting.insecure`, forwarded requests have the role viewer, except in a `--dev` cluster.

    With datacenters, any request accepts `dc=NAME`, the name or the id of one. A member of that datacenter then handles it as
    if the client had sent it there, including `node` and `nodes`, with the same rule for roles. Problems: 404 `dc-not-found`,
    501 `peer-unsupported` for GoAkt (Go), and 502 `node-unreachable`.

    While a node starts, it serves the health checks and, about itself, `/v1/version`, `/v1/nodes/{node}` and its `config`,
    `/v1/discovery`, `/v1/events`, `/v1/logs` and `/v1/debug/stacks`. All other requests get 503 `starting`, whose
    detail says what the node waits for.

    Every request that makes a change supports `dryRun=true`, in the query or as a member of a JSON body: it is checked
    but changes nothing. The response is the plan, in a media type of its own, or the problem.
  license: {name: MIT, identifier: MIT}
servers:
  - {url: "http://127.0.0.1:4258", description: default address}
security: [{}, {token: []}]
tags:
  - {name: health}
  - {name: meta}
  - {name: node}
  - {name: actor}
  - {name: grain}
  - {name: message}
  - {name: schedule}
  - {name: state, description: "durable grains; 501 feature-disabled on a node without a durable kind"}
  - {name: data, description: "replicated data, as the node has it in memory"}
  - {name: observation}
  - {name: operation}
  - {name: debug}
  - {name: cluster, description: "requires a cluster, except for the check and the findings; otherwise 501 not-clustered"}
  - {name: topic}
paths:
  /healthz: {get: {tags: [health], operationId: healthz, x-role: none, summary: Same as /readyz, parameters: [{$ref: "#/components/parameters/verbose"}, {$ref: "#/components/parameters/traffic"}], responses: {"200": {$ref: "#/components/responses/Health"}, "503": {$ref: "#/components/responses/Unhealthy"}}}}
  /livez: {get: {tags: [health], operationId: livez, x-role: none, summary: Liveness check; restart the process if it fails, parameters: [{$ref: "#/components/parameters/verbose"}], responses: {"200": {$ref: "#/components/responses/Health"}, "503": {$ref: "#/components/responses/Unhealthy"}, "504": {$ref: "#/components/responses/Unhealthy"}}}}
  /readyz: {get: {tags: [health], operationId: readyz, x-role: none, summary: Whether the node is ready for requests, parameters: [{$ref: "#/components/parameters/verbose"}, {$ref: "#/components/parameters/traffic"}], responses: {"200": {$ref: "#/components/responses/Health"}, "503": {$ref: "#/components/responses/Unhealthy"}}}}
  /startupz: {get: {tags: [health], operationId: startupz, x-role: none, summary: Whether startup has completed, parameters: [{$ref: "#/components/parameters/verbose"}], responses: {"200": {$ref: "#/components/responses/Health"}, "503": {$ref: "#/components/responses/Unhealthy"}}}}
  /metrics: {get: {tags: [observation], operationId: metrics, x-role: viewer, summary: "Metrics in the text format of Prometheus, or OpenMetrics if Accept has it", parameters: [{name: names, in: query, schema: {type: string}, description: "only these families, separated by commas"}], responses: {"200": {description: metrics, content: {text/plain: {schema: {type: string}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1: {get: {tags: [meta], operationId: index, x-role: none, summary: "Versions and links of this API, and the role of the caller", responses: {"200": {description: index, content: {application/json: {schema: {$ref: "#/components/schemas/Index"}}}}}}}
  /v1/openapi.yaml: {get: {tags: [meta], operationId: openapi, x-role: none, summary: This document, responses: {"200": {description: YAML, content: {application/yaml: {schema: {type: string}}}}}}}
  /v1/schemas: {get: {tags: [meta], operationId: listSchemas, x-role: none, summary: Names of the schemas in this document, responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/SchemaList"}}}}}}}
  /v1/schemas/{kind}:
    parameters: [{$ref: "#/components/parameters/kind"}]
    get: {tags: [meta], operationId: getSchema, x-role: none, summary: A schema in the form of JSON Schema, responses: {"200": {description: schema, content: {application/schema+json: {schema: {type: object}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/version: {get: {tags: [meta], operationId: version, x-role: viewer, summary: Version and build of the node, responses: {"200": {description: version, content: {application/json: {schema: {$ref: "#/components/schemas/Version"}}}}, default: {$ref: "#/components/responses/Problem"}}}}

  /v1/nodes:
    get:
      tags: [node]
      operationId: listNodes
      x-role: viewer
      summary: "All nodes of the cluster, or this node if there is none"
      parameters:
        - {name: role, in: query, schema: {type: string}}
        - {name: state, in: query, schema: {enum: [active, paused, cordoned, draining, drained, leaving, stopping, suspect, failed, left]}, description: members that have left are listed only if requested}
        - {name: impl, in: query, schema: {enum: [cpp, go, unknown]}}
        - {name: details, in: query, schema: {type: boolean}, description: "ask the other members for their version, load, actors and mailbox as well"}
        - {$ref: "#/components/parameters/fields"}
      responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/NodeList"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/nodes/{node}:
    parameters: [{$ref: "#/components/parameters/nodePath"}]
    get: {tags: [node], operationId: getNode, x-role: viewer, summary: "One node by id, an id prefix, self or leader", responses: {"200": {description: node, headers: {ETag: {schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Node"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    patch:
      tags: [node]
      operationId: patchNode
      x-role: operator
      summary: "Changes the weight or log level; a JSON merge patch, supports If-Match"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/NodePatch"}}, application/merge-patch+json: {schema: {$ref: "#/components/schemas/NodePatch"}}}}
      parameters: [{$ref: "#/components/parameters/dryRun"}]
      responses: {"200": {description: node, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Node"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/nodes/{node}/ping:
    parameters: [{$ref: "#/components/parameters/nodePath"}]
    post: {tags: [node], operationId: pingNode, x-role: viewer, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Measures the round-trip time, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PingRequest"}}}}, responses: {"200": {description: round-trip times, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Ping"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/nodes/{node}/config:
    parameters: [{$ref: "#/components/parameters/nodePath"}]
    get: {tags: [node], operationId: getConfig, x-role: operator, summary: "Effective configuration, with secrets masked", responses: {"200": {description: keys, content: {application/json: {schema: {$ref: "#/components/schemas/ConfigList"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/nodes/{node}/reload:
    parameters: [{$ref: "#/components/parameters/nodePath"}]
    post: {tags: [node], operationId: reload, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Reloads the configuration; if it is invalid, nothing changes (422 invalid-config)", responses: {"200": {description: the changed keys, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/ReloadReport"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/nodes/{node}/cordon: {parameters: [{$ref: "#/components/parameters/nodePath"}], post: {tags: [cluster], operationId: cordon, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Excludes the node from the placement of new actors, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/CordonRequest"}}}}, responses: {"200": {description: node, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Node"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/nodes/{node}/uncordon: {parameters: [{$ref: "#/components/parameters/nodePath"}], post: {tags: [cluster], operationId: uncordon, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Ends a cordon, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/CordonRequest"}}}}, responses: {"200": {description: node, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Node"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/nodes/{node}/drain: {parameters: [{$ref: "#/components/parameters/nodePath"}], delete: {tags: [cluster], operationId: endDrain, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Ends a running or finished drain, but keeps a cordon", responses: {"200": {description: the node, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Node"}}}}, default: {$ref: "#/components/responses/Problem"}}}, post: {tags: [cluster], operationId: drain, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Moves all actors to other nodes, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/DrainRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/nodes/{node}/forget: {parameters: [{$ref: "#/components/parameters/nodePath"}], post: {tags: [cluster], operationId: forgetNode, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Removes a failed node from the list of members; 409 wrong-state for any other, responses: {"200": {description: "the node, with the state forgotten", content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Node"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/nodes/{node}/leave: {parameters: [{$ref: "#/components/parameters/nodePath"}], post: {tags: [cluster], operationId: leave, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Makes the node leave the cluster and stop, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/LeaveRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}

  /v1/actors:
    get:
      tags: [actor]
      operationId: listActors
      x-role: viewer
      summary: "Actors, in pages; can be sorted if at most 1000 match"
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: "a prefix of the name, also PARENT/PREFIX"}
        - {name: kind, in: query, schema: {type: string}}
        - {name: role, in: query, schema: {type: string}}
        - {name: state, in: query, schema: {enum: [running, paused, suspended, stopping]}}
        - {name: parent, in: query, schema: {type: string}, description: only children of this actor}
        - {name: system, in: query, schema: {type: boolean}, description: include system actors}
        - {name: filter, in: query, schema: {type: string}, description: "terms joined by commas: kind=order,name~^ord,metrics.mailbox>1000. Operators: = and !=; ~ (extended regular expression) for text; <, <=, > and >= for numbers"}
        - {name: sort, in: query, schema: {type: string}, description: "name, kind, node or metrics.X; a leading minus reverses the order; 400 sort-needs-scope if more than 1000 actors match"}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/page"}
        - {$ref: "#/components/parameters/nodeQuery"}
        - {$ref: "#/components/parameters/consistency"}
        - {$ref: "#/components/parameters/fields"}
      responses: {"200": {description: a page, content: {application/json: {schema: {$ref: "#/components/schemas/ActorList"}}}}, default: {$ref: "#/components/responses/Problem"}}
    post:
      tags: [actor]
      operationId: spawn
      x-role: operator
      summary: "Spawns an actor of a registered kind, and waits until it is stored if there is a database"
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/idempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SpawnRequest"}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "201": {description: the actor is running, headers: {Location: {schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Actor"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/actors/{name}:
    parameters: [{$ref: "#/components/parameters/name"}]
    get: {tags: [actor], operationId: getActor, x-role: viewer, summary: All details of an actor, responses: {"200": {description: actor, content: {application/json: {schema: {$ref: "#/components/schemas/Actor"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    delete: {tags: [actor], operationId: stop, x-role: operator, summary: "Stops an actor and waits until it has stopped and that is stored, or removes one that is quarantined or waits for a node", parameters: [{$ref: "#/components/parameters/dryRun"}, {name: ifExists, in: query, schema: {type: boolean}}], responses: {"200": {$ref: "#/components/responses/Plan"}, "204": {description: the actor has stopped}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/actors/{name}/restart: {parameters: [{$ref: "#/components/parameters/name"}], post: {tags: [actor], operationId: restart, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Restarts an actor, responses: {"200": {$ref: "#/components/responses/ActorOrPlan"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/actors/{name}/reinstate: {parameters: [{$ref: "#/components/parameters/name"}], post: {tags: [actor], operationId: reinstate, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Reinstates a suspended actor, responses: {"200": {$ref: "#/components/responses/ActorOrPlan"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/actors/{name}/suspend: {parameters: [{$ref: "#/components/parameters/name"}], post: {tags: [actor], operationId: suspend, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Suspends an actor, whose messages then wait", responses: {"200": {$ref: "#/components/responses/ActorOrPlan"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/actors/{name}/mailbox: {parameters: [{$ref: "#/components/parameters/name"}], get: {tags: [actor], operationId: getMailbox, x-role: viewer, summary: "The messages that wait for an actor; 504 if its handler does not return", parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 20}}, {name: bodies, in: query, description: needs the role operator, schema: {type: boolean}}], responses: {"200": {description: mailbox, content: {application/json: {schema: {$ref: "#/components/schemas/Mailbox"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/actors/{name}/mailbox/purge: {parameters: [{$ref: "#/components/parameters/name"}], post: {tags: [actor], operationId: purgeMailbox, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Turns the waiting messages into dead letters; 409 if some could not be replayed", requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/PurgeRequest"}}}}, responses: {"200": {description: result, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Purge"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/actors/{name}/passivate: {parameters: [{$ref: "#/components/parameters/name"}], post: {tags: [actor], operationId: passivate, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Passivates an actor; responds with its last data and the state passivated, responses: {"200": {$ref: "#/components/responses/ActorOrPlan"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/actors/{name}/passivation: {parameters: [{$ref: "#/components/parameters/name"}], post: {tags: [actor], operationId: passivation, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Pauses or resumes the passivation of an actor, requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/PassivationRequest"}}}}, responses: {"200": {$ref: "#/components/responses/ActorOrPlan"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/actors/{name}/move: {parameters: [{$ref: "#/components/parameters/name"}], post: {tags: [cluster], operationId: moveActor, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Moves an actor to another node, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/MoveRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/actors/{name}/messages:
    parameters: [{$ref: "#/components/parameters/name"}]
    post: {tags: [message], operationId: tell, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Sends a message (tell), requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/MessageBody"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {description: "the message is on its way to the mailbox", content: {application/json: {schema: {$ref: "#/components/schemas/Accepted"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/actors/{name}/ask:
    parameters: [{$ref: "#/components/parameters/name"}]
    post: {tags: [message], operationId: ask, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Sends a message and waits for the reply (ask), requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AskBody"}}}}, responses: {"200": {description: "the reply, or the elements of a streamed reply", content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Reply"}}, application/x-ndjson: {schema: {$ref: "#/components/schemas/ReplyElement"}}, text/event-stream: {}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/batch:
    post:
      tags: [meta]
      operationId: batch
      x-role: operator
      summary: Makes up to 1000 changes in order, each as if the caller had sent it alone
      description: |
        Each request needs the role of its own route. The rate limit counts the batch once. A batch ends early after a quarter of a
        second, and after a request with the status 401, 403, 429, 502, 503 or 504. Requests without a result have not been
        tried; send them again. Messages and traces are refused. `dc` applies to the whole batch, and `node` belongs in each path.
        With `dryRun`, the member `detail` of the plan has the results.
      parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/idempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/BatchRequest"}}}}
      responses: {"200": {description: "the results of the first requests, at least one", content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/BatchResultList"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/messages:
    post:
      tags: [message]
      operationId: sendLines
      x-role: operator
      summary: "Sends up to 10000 messages, one per line; the response has a line for each, in the same order"
      parameters: [{$ref: "#/components/parameters/dryRun"}, {name: firstLine, in: query, schema: {type: integer, minimum: 1}, description: number of the first line in the response}]
      requestBody: {required: true, content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/MessageLine"}}}}
      responses: {"200": {description: results, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/x-ndjson: {schema: {$ref: "#/components/schemas/LineAnswer"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/grains:
    get:
      tags: [grain]
      operationId: listGrains
      x-role: viewer
      summary: "The active grains of a node, in pages; those of a GoAkt (Go) member are read from their records"
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: a prefix of KIND/NAME}
        - {name: kind, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/page"}
        - {$ref: "#/components/parameters/nodeQuery"}
        - {$ref: "#/components/parameters/fields"}
      responses: {"200": {description: a page, content: {application/json: {schema: {$ref: "#/components/schemas/GrainList"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/grains/{kind}/{name}:
    parameters: [{$ref: "#/components/parameters/kind"}, {$ref: "#/components/parameters/grainName"}]
    get: {tags: [grain], operationId: getGrain, x-role: viewer, summary: "A grain on any member; 404 if it is not active", responses: {"200": {description: grain, content: {application/json: {schema: {$ref: "#/components/schemas/Grain"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/grains/{kind}/{name}/activate:
    parameters: [{$ref: "#/components/parameters/kind"}, {$ref: "#/components/parameters/grainName"}]
    post: {tags: [grain], operationId: activateGrain, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Activates a grain unless it is active, responses: {"200": {$ref: "#/components/responses/GrainOrPlan"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/grains/{kind}/{name}/deactivate:
    parameters: [{$ref: "#/components/parameters/kind"}, {$ref: "#/components/parameters/grainName"}]
    post: {tags: [grain], operationId: deactivateGrain, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Deactivates a grain and waits for that; 404 if it neither is active nor waits for a node", responses: {"200": {$ref: "#/components/responses/GrainOrPlan"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/grains/{kind}/{name}/mailbox: {parameters: [{$ref: "#/components/parameters/kind"}, {$ref: "#/components/parameters/grainName"}], get: {tags: [grain], operationId: getGrainMailbox, x-role: viewer, summary: "The messages that wait for an active grain; 504 if its handler does not return", parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 20}}, {name: bodies, in: query, description: needs the role operator, schema: {type: boolean}}], responses: {"200": {description: mailbox, content: {application/json: {schema: {$ref: "#/components/schemas/Mailbox"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/grains/{kind}/{name}/mailbox/purge: {parameters: [{$ref: "#/components/parameters/kind"}, {$ref: "#/components/parameters/grainName"}], post: {tags: [grain], operationId: purgeGrainMailbox, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Turns the waiting messages into dead letters; 409 if some could not be replayed", requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/PurgeRequest"}}}}, responses: {"200": {description: result, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Purge"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/grains/{kind}/{name}/move:
    parameters: [{$ref: "#/components/parameters/kind"}, {$ref: "#/components/parameters/grainName"}]
    post: {tags: [grain], operationId: moveGrain, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Deactivates a grain and activates it on another node; 404 if it is not active", requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/MoveRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/grains/{kind}/{name}/messages:
    parameters: [{$ref: "#/components/parameters/kind"}, {$ref: "#/components/parameters/grainName"}]
    post: {tags: [grain], operationId: tellGrain, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/idempotencyKey"}], summary: "Waits until the grain is active, and sends a message (tell)", requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/MessageBody"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {description: "the message is sent or, for a durable grain, committed", content: {application/json: {schema: {$ref: "#/components/schemas/Accepted"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/grains/{kind}/{name}/ask:
    parameters: [{$ref: "#/components/parameters/kind"}, {$ref: "#/components/parameters/grainName"}]
    post: {tags: [grain], operationId: askGrain, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}, {$ref: "#/components/parameters/idempotencyKey"}], summary: Sends a message to a grain and waits for the reply (ask), requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AskBody"}}}}, responses: {"200": {description: "the reply, or the elements of a streamed reply", content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Reply"}}, application/x-ndjson: {schema: {$ref: "#/components/schemas/ReplyElement"}}, text/event-stream: {}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/tree:
    get:
      tags: [actor]
      operationId: tree
      x-role: viewer
      summary: The tree of actors
      parameters:
        - {name: root, in: query, schema: {type: string}, description: an actor; the default is the whole tree}
        - {name: depth, in: query, schema: {type: integer, minimum: 0, maximum: 100, default: 3}}
        - {name: maxChildren, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 20}}
        - {name: system, in: query, schema: {type: boolean}}
      responses: {"200": {description: tree, content: {application/json: {schema: {$ref: "#/components/schemas/Tree"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/top:
    get:
      tags: [observation]
      operationId: top
      x-role: viewer
      summary: The actors with the highest values of a metric; the first request waits for the length of the window
      parameters:
        - {name: by, in: query, schema: {enum: [rate, mailbox, restarts, failures, processed, deadletters, latency, work, cpu], default: rate}, description: "latency is the estimated waiting time of a new message: mailbox depth divided by throughput; work is the member workers of the items; cpu is not supported (501 feature-disabled)"}
        - {name: rows, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 20}}
        - {name: windowMs, in: query, schema: {type: integer, minimum: 10, maximum: 10000, default: 1000}}
        - {name: system, in: query, schema: {type: boolean}}
      responses: {"200": {description: rows, content: {application/json: {schema: {$ref: "#/components/schemas/Top"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/kinds: {get: {tags: [actor], operationId: listKinds, x-role: viewer, summary: Registered kinds of actors and grains, parameters: [{name: type, in: query, schema: {enum: [actor, grain]}}, {$ref: "#/components/parameters/outcomes"}], responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/KindList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/kinds/{kind}: {parameters: [{$ref: "#/components/parameters/kind"}], get: {tags: [actor], operationId: getKind, x-role: viewer, summary: One kind, parameters: [{$ref: "#/components/parameters/outcomes"}], responses: {"200": {description: kind, content: {application/json: {schema: {$ref: "#/components/schemas/Kind"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/types: {get: {tags: [message], operationId: listTypes, x-role: viewer, summary: Known message types, parameters: [{name: prefix, in: query, schema: {type: string}}, {$ref: "#/components/parameters/limit"}], responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/TypeList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/types/{name}: {parameters: [{$ref: "#/components/parameters/name"}], get: {tags: [message], operationId: getType, x-role: viewer, summary: "The fields of a message type, and a template", responses: {"200": {description: type, content: {application/json: {schema: {$ref: "#/components/schemas/Type"}}}}, default: {$ref: "#/components/responses/Problem"}}}}

  /v1/schedules:
    get: {tags: [schedule], operationId: listSchedules, x-role: viewer, summary: All schedules, parameters: [{name: target, in: query, schema: {type: string}}], responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/ScheduleList"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    post: {tags: [schedule], operationId: schedule, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Schedules a message: once, periodically or with a cron expression", requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ScheduleRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "201": {description: schedule, headers: {Location: {schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/schedules/{ref}:
    parameters: [{$ref: "#/components/parameters/ref"}]
    get: {tags: [schedule], operationId: getSchedule, x-role: viewer, summary: One schedule, responses: {"200": {$ref: "#/components/responses/Schedule"}, default: {$ref: "#/components/responses/Problem"}}}
    delete: {tags: [schedule], operationId: cancelSchedule, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Cancels a schedule, responses: {"200": {$ref: "#/components/responses/Plan"}, "204": {description: the schedule is cancelled}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/schedules/{ref}/pause: {parameters: [{$ref: "#/components/parameters/ref"}], post: {tags: [schedule], operationId: pauseSchedule, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Pauses a schedule, responses: {"200": {$ref: "#/components/responses/ScheduleOrPlan"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/schedules/{ref}/resume: {parameters: [{$ref: "#/components/parameters/ref"}], post: {tags: [schedule], operationId: resumeSchedule, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Resumes a schedule, responses: {"200": {$ref: "#/components/responses/ScheduleOrPlan"}, default: {$ref: "#/components/responses/Problem"}}}}

  /v1/state: {get: {tags: [state], operationId: getStateStore, x-role: viewer, summary: The database and the numbers of its rows, responses: {"200": {description: store, content: {application/json: {schema: {$ref: "#/components/schemas/StateStore"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/state/prune: {post: {tags: [state], operationId: pruneState, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Deletes the empty rows of inactive grains; the result of the operation has deletedRows", responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/state/reassign: {post: {tags: [state], operationId: reassignState, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Accepts a copy of the store, and assigns the store to the actor system of this node; other systems are then refused. It also works while the node starts", responses: {"200": {description: the new and the former system, content: {application/json: {schema: {$ref: "#/components/schemas/StateReassigned"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/state/acknowledge-loss: {post: {tags: [state], operationId: acknowledgeStateLoss, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Accepts a database that lacks acknowledged commits, and deletes the records of lost data, which ends the finding data-loss. It also works while the node starts", responses: {"200": {description: the number of records, content: {application/json: {schema: {$ref: "#/components/schemas/StateLossAcknowledged"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/state/backup: {post: {tags: [state], operationId: backUpState, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Copies a SQLite store to a new file on the machine of the node, requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/BackupRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/state/actors:
    get:
      tags: [state]
      operationId: listStoredStates
      x-role: viewer
      summary: "The actors that have a state, by id; with kind, a query of that kind's indexes, which needs the role operator"
      description: "A query gets 400 for an unknown field, a value of the wrong type or the page of another query, and 503 while an index that it needs is incomplete."
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: only ids that begin with it; not in a query}
        - {name: kind, in: query, schema: {type: string}, description: the durable kind to query}
        - {name: conditions, in: query, style: form, explode: true, schema: {type: object, patternProperties: {"^where[.]": {type: string}}}, description: "parameters of the form where.FIELD=VALUE, where.FIELD.gte=VALUE (also eq, gt, lt and lte) and where.FIELD.unset"}
        - {name: order, in: query, schema: {type: string}, description: an indexed field; a leading minus reverses the order}
        - {name: states, in: query, schema: {type: boolean}, description: "adds the states, with their versions, types and sizes"}
        - {name: count, in: query, schema: {type: boolean}, description: "returns the number of grains instead of their ids, up to 10,000 in each response; not with order, states or limit"}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/statePage"}
      responses: {"200": {description: a list or a count, content: {application/json: {schema: {oneOf: [{$ref: "#/components/schemas/StoredStateList"}, {$ref: "#/components/schemas/StoredStateCount"}]}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/state/actors/{id}:
    parameters: [{$ref: "#/components/parameters/stateId"}]
    get: {tags: [state], operationId: getStoredState, x-role: operator, summary: The stored state; the actor is not affected, responses: {"200": {description: state, content: {application/json: {schema: {$ref: "#/components/schemas/StoredState"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    put: {tags: [state], operationId: putStoredState, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Replaces the state and fences the actor; 412 if the state has another version", requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/StateRequest"}}}}, responses: {"200": {description: state, content: {application/json: {schema: {$ref: "#/components/schemas/StoredState"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    delete: {tags: [state], operationId: deleteStoredState, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Deletes the state and the reminders and fences the actor, responses: {"200": {description: what was deleted, content: {application/json: {schema: {$ref: "#/components/schemas/StateDeleted"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/state/actors/{id}/timeline:
    parameters: [{$ref: "#/components/parameters/stateId"}]
    get:
      tags: [state]
      operationId: getTimeline
      x-role: viewer
      summary: The last events and the failures of a durable grain, oldest first, followed by what is pending; operators also see bodies
      description: It does not activate the grain. If the store has nothing about the grain, the list is empty.
      parameters:
        - {name: last, in: query, schema: {type: integer, minimum: 0, maximum: 1000, default: 50}, description: "the number of events; fewer are returned if they exceed 1 MiB"}
      responses: {"200": {description: timeline, content: {application/json: {schema: {$ref: "#/components/schemas/Timeline"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/state/actors/{id}/erase:
    parameters: [{$ref: "#/components/parameters/stateId"}]
    post: {tags: [state], operationId: eraseGrain, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Erases all data of the grain and fences it; the result of the operation counts states, messages, events and replies, and it fails if there are none; 400 for a projection", responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/state/actors/{id}/reminders/{reminder}:
    parameters: [{$ref: "#/components/parameters/stateId"}, {name: reminder, in: path, required: true, schema: {type: string}}]
    delete: {tags: [state], operationId: cancelReminder, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Cancels a reminder or an activity and fences the actor; 400 for .expiry and .position", responses: {"200": {$ref: "#/components/responses/Plan"}, "204": {description: cancelled}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/state/messages:
    get:
      tags: [state]
      operationId: listStoredMessages
      x-role: viewer
      summary: The durable messages, reminders and activities that are waiting; operators also see their contents
      description: "The list is ordered by receiver. Its sent messages come first, by number, and then its reminders and activities, by name. A page can be short or empty and still have a next one."
      parameters:
        - {name: to, in: query, schema: {type: string}, description: KIND/NAME of the receiver}
        - {name: failed, in: query, schema: {type: boolean}, description: "only those of which an attempt has failed, including activities and dead letters"}
        - {name: reminders, in: query, schema: {type: boolean}, description: only reminders and the expiries of states}
        - {name: activities, in: query, schema: {type: boolean}, description: only activities and their unhandled outcomes}
        - {name: dead, in: query, schema: {type: boolean}, description: only dead letters}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/statePage"}
      responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/StoredMessageList"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/state/messages/{id}: {parameters: [{$ref: "#/components/parameters/messageId"}], delete: {tags: [state], operationId: dropStoredMessage, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Deletes a waiting message and fences its receiver; 400 for .expiry and .position", responses: {"200": {$ref: "#/components/responses/Plan"}, "204": {description: dropped}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/state/messages/{id}/retry: {parameters: [{$ref: "#/components/parameters/messageId"}], post: {tags: [state], operationId: retryStoredMessage, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}, {name: force, in: query, schema: {type: boolean}, description: also retries a dead letter whose sender was told of the failure}], summary: "Makes a waiting message or a dead letter due and wakes its receiver; 409 for .expiry, which would erase the state", responses: {"200": {$ref: "#/components/responses/Plan"}, "204": {description: the message is due}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/projections: {get: {tags: [state], operationId: listProjections, x-role: viewer, summary: "The projections that this node has or whose positions are stored, wherever they run", responses: {"200": {description: projections by name, content: {application/json: {schema: {$ref: "#/components/schemas/ProjectionList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/projections/{name}: {parameters: [{$ref: "#/components/parameters/projection"}], get: {tags: [state], operationId: getProjection, x-role: viewer, summary: "The cursor, the lag and the failure of a projection", responses: {"200": {description: projection, content: {application/json: {schema: {$ref: "#/components/schemas/Projection"}}}}, default: {$ref: "#/components/responses/Problem"}}}, delete: {tags: [state], operationId: dropProjection, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Erases the state and the position, so that no events are kept for the projection; 409 if a member has its kind", responses: {"200": {description: the projection at its last position, content: {application/json: {schema: {$ref: "#/components/schemas/Projection"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/projections/{name}/reset: {parameters: [{$ref: "#/components/parameters/projection"}], post: {tags: [state], operationId: resetProjection, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Erases the state, the reminders and the position, so that the feed is replayed; 409 if events have expired", requestBody: {required: false, content: {application/json: {schema: {$ref: "#/components/schemas/ProjectionReset"}}}}, responses: {"200": {description: the projection afterwards, content: {application/json: {schema: {$ref: "#/components/schemas/Projection"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/projections/{name}/skip: {parameters: [{$ref: "#/components/parameters/projection"}], post: {tags: [state], operationId: skipInProjection, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Passes the event or the gap at which a projection has stopped; 409 unless it has stopped at that cursor", requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ProjectionSkip"}}}}, responses: {"200": {description: the projection afterwards, content: {application/json: {schema: {$ref: "#/components/schemas/Projection"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/state/events:
    get:
      tags: [state]
      operationId: listStoredEvents
      x-role: operator
      summary: "The feed of recorded events or the history of one actor, oldest first; with follow, a stream that continues with new ones"
      description: A stream ends if the database fails or its next events have expired. Reconnect with the last cursor.
      parameters:
        - {name: actor, in: query, schema: {type: string}, description: "KIND/NAME of the actor whose history is read instead of the feed"}
        - {name: kind, in: query, schema: {type: string}, description: "only the events of these kinds, separated by commas; not together with actor"}
        - {name: after, in: query, schema: {type: string}, description: "begin after this cursor; 410 page-expired if the next events have expired or the cursor's event is not in the store. By default, the list begins with the oldest event"}
        - {name: last, in: query, schema: {type: integer, minimum: 0}, description: "without a cursor, begin this many events before the end"}
        - {$ref: "#/components/parameters/follow"}
        - {$ref: "#/components/parameters/maxAge"}
        - {$ref: "#/components/parameters/limit"}
        - {name: Last-Event-ID, in: header, schema: {type: string}, description: a cursor that replaces `after`}
      responses: {"200": {description: events, content: {application/json: {schema: {$ref: "#/components/schemas/StoredEventList"}}, application/x-ndjson: {schema: {$ref: "#/components/schemas/StoredEvent"}}, text/event-stream: {schema: {type: string}}}}, default: {$ref: "#/components/responses/Problem"}}

  /v1/data:
    get:
      tags: [data]
      operationId: listReplicatedKeys
      x-role: viewer
      summary: "The keys of replicated data by id, without their values; deleted keys are listed until their tombstones expire"
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: only keys that begin with it}
        - {$ref: "#/components/parameters/limit"}
        - {$ref: "#/components/parameters/statePage"}
      responses: {"200": {description: keys, content: {application/json: {schema: {$ref: "#/components/schemas/ReplicatedKeyList"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/data/{key}:
    parameters: [{name: key, in: path, required: true, schema: {type: string}, description: percent-encoded}]
    get: {tags: [data], operationId: getReplicatedKey, x-role: operator, summary: "A key with its value; 404 if it is unknown to this node or deleted", responses: {"200": {description: key, content: {application/json: {schema: {$ref: "#/components/schemas/ReplicatedKey"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    delete: {tags: [data], operationId: deleteReplicatedKey, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Deletes a key that this node has; the other nodes follow, and updates fail until its tombstone expires", responses: {"200": {description: "the key as it was listed, or the plan of a dry run", content: {application/json: {schema: {$ref: "#/components/schemas/ReplicatedKey"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}}

  /v1/events:
    get:
      tags: [observation]
      operationId: events
      x-role: viewer
      summary: "Recent events; with follow, or if Accept has text/event-stream, a stream of new ones"
      parameters:
        - {name: type, in: query, style: form, explode: false, schema: {type: array, items: {enum: [actor.started, actor.stopped, actor.passivated, actor.restarted, actor.suspended, actor.reinstated, actor.child-created, actor.warning, flow.failed, deadletter, node.joined, node.left, node.failed, node.forgotten, node.state, node.leader-changed, actor.relocated, actor.quarantined, actor.held-off, actor.moved, grain.moved, relocation.started, relocation.finished, relocation.failed, partitions.lost, split-brain.paused, split-brain.down, split-brain.resolved, store-lease.acquired, store-lease.lost, actor.duplicate, finding.raised, finding.cleared, placement.changed, operation.changed, config.reloaded, dc.changed, dc.role]}}}
        - {name: actor, in: query, schema: {type: string}}
        - {name: after, in: query, schema: {type: string}, description: "only events after this one: the value of `last` in the previous response. Several values, joined by commas, are for requests to several nodes"}
        - {$ref: "#/components/parameters/since"}
        - {$ref: "#/components/parameters/follow"}
        - {$ref: "#/components/parameters/maxAge"}
        - {$ref: "#/components/parameters/limit"}
        - {name: Last-Event-ID, in: header, schema: {type: string}, description: continue after this event}
      responses: {"200": {description: events, content: {application/json: {schema: {$ref: "#/components/schemas/EventList"}}, application/x-ndjson: {schema: {$ref: "#/components/schemas/StreamObject"}}, text/event-stream: {schema: {type: string}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/recent:
    get:
      tags: [observation]
      operationId: recent
      x-role: viewer
      summary: Whether this node has recently seen an object start or end
      parameters:
        - {name: object, in: query, required: true, schema: {type: string}, description: "actor/NAME with the exact name, grain/KIND/NAME, node/NODE with the name or id, or dc/ID"}
      responses: {"200": {description: the answer, content: {application/json: {schema: {type: object, required: [recent], properties: {recent: {type: boolean}}}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/logs:
    get:
      tags: [observation]
      operationId: logs
      x-role: operator
      summary: "Recent lines of the log; with follow, a stream of new ones"
      parameters:
        - {name: level, in: query, schema: {enum: [debug, info, warn, error, fatal, panic]}, description: the minimum level}
        - {name: logger, in: query, schema: {type: string}}
        - {name: grep, in: query, schema: {type: string}, description: text that the line contains}
        - {name: after, in: query, schema: {type: string}, description: "only lines after this one, as for /v1/events"}
        - {$ref: "#/components/parameters/since"}
        - {$ref: "#/components/parameters/follow"}
        - {$ref: "#/components/parameters/maxAge"}
        - {$ref: "#/components/parameters/limit"}
      responses: {"200": {description: lines, content: {application/json: {schema: {$ref: "#/components/schemas/LogList"}}, application/x-ndjson: {schema: {$ref: "#/components/schemas/LogLine"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/deadletters:
    get:
      tags: [observation]
      operationId: listDeadLetters
      x-role: viewer
      summary: Recent dead letters; operators also see the messages
      parameters:
        - {name: to, in: query, schema: {type: string}}
        - {name: from, in: query, schema: {type: string}}
        - {name: type, in: query, schema: {type: string}}
        - {name: reason, in: query, schema: {type: string}, description: text that it contains}
        - {$ref: "#/components/parameters/since"}
        - {$ref: "#/components/parameters/follow"}
        - {$ref: "#/components/parameters/maxAge"}
        - {$ref: "#/components/parameters/limit"}
      responses: {"200": {description: dead letters, content: {application/json: {schema: {$ref: "#/components/schemas/DeadLetterList"}}, application/x-ndjson: {schema: {$ref: "#/components/schemas/DeadLetter"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/deadletters/stats: {get: {tags: [observation], operationId: deadLetterStats, x-role: viewer, summary: "Numbers of dead letters by reason, type and receiver", responses: {"200": {description: numbers, content: {application/json: {schema: {$ref: "#/components/schemas/DeadLetterStats"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/deadletters/replay: {post: {tags: [observation], operationId: replayDeadLetters, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Sends dead letters again, requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReplayRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}

  /v1/operations:
    get:
      tags: [operation]
      operationId: listOperations
      x-role: viewer
      summary: "The operations of this node and, without `node`, of former members, newest first; the cluster keeps its last 1000 for a week"
      parameters:
        - {name: actor, in: query, schema: {type: string}, description: only those whose result or failures name this actor}
        - {name: running, in: query, schema: {type: boolean}}
        - {name: state, in: query, schema: {enum: [pending, running, cancelling, succeeded, failed, partial, cancelled, unknown]}}
        - {name: type, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/limit"}
      responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/OperationList"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/operations/{id}: {parameters: [{$ref: "#/components/parameters/id"}], get: {tags: [operation], operationId: getOperation, x-role: viewer, summary: One operation, description: "If the node of a running drain, move or rebalance has failed, this node takes the operation over and reports its result.", responses: {"200": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/operations/{id}/cancel: {parameters: [{$ref: "#/components/parameters/id"}], post: {tags: [operation], operationId: cancelOperation, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Cancels an operation; 409 if it has finished, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/operations/{id}/stream: {parameters: [{$ref: "#/components/parameters/id"}], get: {tags: [operation], operationId: streamOperation, x-role: viewer, summary: "The operation after each change, at most five times a second; ends with the operation", parameters: [{$ref: "#/components/parameters/maxAge"}], responses: {"200": {description: documents, content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/Operation"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/operations/{id}/failures: {parameters: [{$ref: "#/components/parameters/id"}], get: {tags: [operation], operationId: listFailures, x-role: viewer, summary: All failed items of an operation, parameters: [{$ref: "#/components/parameters/limit"}, {$ref: "#/components/parameters/page"}], responses: {"200": {description: page, content: {application/json: {schema: {$ref: "#/components/schemas/FailureList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/operations/{id}/result: {parameters: [{$ref: "#/components/parameters/id"}], get: {tags: [operation], operationId: getResult, x-role: admin, summary: The file that an operation has produced, responses: {"200": {description: file, content: {application/octet-stream: {}}}, default: {$ref: "#/components/responses/Problem"}}}}

  /v1/trace: {post: {tags: [observation], operationId: trace, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "A stream of the messages that an actor on any goaktd member handles; for an inactive grain, those of its next activation; 409 if another trace is active", requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TraceRequest"}}}}, responses: {"200": {description: messages, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/x-ndjson: {schema: {$ref: "#/components/schemas/TracedMessage"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/debug/stacks: {get: {tags: [debug], operationId: stacks, x-role: admin, summary: The stacks of all threads, responses: {"200": {description: stacks, content: {text/plain: {schema: {type: string}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/debug/bundle: {post: {tags: [debug], operationId: bundle, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Collects diagnostic data in a tar.zst archive, without messages and secrets; the operation's result has the link", requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/BundleRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}

  /v1/cluster: {get: {tags: [cluster], operationId: getCluster, x-role: viewer, summary: The cluster as seen by this member, responses: {"200": {description: cluster, content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/cluster/check:
    get:
      tags: [cluster]
      operationId: checkCluster
      x-role: viewer
      summary: "Merges the findings of all members, and compares their actors to find duplicates"
      parameters:
        - {name: minMembers, in: query, schema: {type: integer, minimum: 1, default: 1}}
        - {name: settledMs, in: query, schema: {type: integer, minimum: 0, default: 0}, description: "the time for which no member may have joined, left or failed"}
        - {name: noDrains, in: query, schema: {type: boolean}, description: no node may be drained at present}
        - {name: maxDeadLettersRate, in: query, schema: {type: number, minimum: 0}, description: "dead letters per second on this node, averaged over the last minute"}
      responses: {"200": {description: "the findings, also if the cluster is unhealthy", content: {application/json: {schema: {$ref: "#/components/schemas/ClusterCheck"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/cluster/findings: {get: {tags: [cluster], operationId: listFindings, x-role: viewer, summary: "Runs the checks of this member, which takes up to four seconds", responses: {"200": {description: findings, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Finding"}}}}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/cluster/names: {get: {tags: [cluster], operationId: listRunningNames, x-role: viewer, summary: "The names of the top-level actors and the paths of the grains on this node, except those that are paused, moving or stopping", parameters: [{name: cursor, in: query, schema: {type: string}, description: "`next` of the previous page"}], responses: {"200": {description: names, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: string}}, next: {type: string}}}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/cluster/upgrade-order: {get: {tags: [cluster], operationId: upgradeOrder, x-role: viewer, summary: "The members in the order of a rolling update, the leader last", parameters: [{name: appVersion, in: query, schema: {type: string}, description: omit members that have this version}], responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/NodeList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/cluster/roll:
    get: {tags: [cluster], operationId: getRoll, x-role: operator, summary: The progress of a rolling restart, responses: {"200": {description: progress, content: {application/json: {schema: {$ref: "#/components/schemas/Roll"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    delete: {tags: [cluster], operationId: cancelRoll, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Cancels the unfinished rolling restart, and ends its drains", responses: {"200": {description: progress, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Roll"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/cluster/roll/step:
    post: {tags: [cluster], operationId: stepRoll, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Begins, takes over or advances a rolling restart; the client repeats it, and runs the command of each state", requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RollRequest"}}}}, responses: {"200": {description: progress, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Roll"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/cluster/down-unreachable:
    post: {tags: [cluster], operationId: downUnreachable, x-role: admin, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Marks the unreachable members as down, so that this side of a split continues; they must not be running", responses: {"200": {description: the ids of those members, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {type: object, required: [downed], properties: {downed: {type: array, items: {type: string}}}}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/quarantine: {get: {tags: [cluster], operationId: listQuarantinedActors, x-role: viewer, summary: "The actors, grains and types of messages that are quarantined or held off after crashes", responses: {"200": {description: actors by name, content: {application/json: {schema: {$ref: "#/components/schemas/QuarantinedActorList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/quarantine/{name}/release: {parameters: [{$ref: "#/components/parameters/name"}], post: {tags: [cluster], operationId: releaseQuarantinedActor, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Ends a quarantine or a hold-off, and forgets its crashes; the leader then starts an actor that is relocatable", responses: {"200": {description: "the actor as it was listed, or the plan of a dry run", content: {application/json: {schema: {$ref: "#/components/schemas/QuarantinedActor"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/discovery: {get: {tags: [cluster], operationId: listDiscoveryProviders, x-role: viewer, summary: "The status of this member's discovery providers", responses: {"200": {description: providers, content: {application/json: {schema: {$ref: "#/components/schemas/DiscoveryProviderList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/partitions:
    get:
      tags: [cluster]
      operationId: listPartitions
      x-role: viewer
      summary: "The partitions of the distributed map, as this member sees them"
      parameters:
        - {name: actor, in: query, schema: {type: string}, description: "only the partition that has the name of this actor, whether it exists or not"}
        - {name: owned, in: query, schema: {type: boolean}, description: only partitions that this member owns}
        - {name: moving, in: query, schema: {type: boolean}, description: only partitions whose entries are being moved}
      responses: {"200": {description: partitions, content: {application/json: {schema: {$ref: "#/components/schemas/PartitionList"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/partitions/lookup:
    get:
      tags: [cluster]
      operationId: lookupPartition
      x-role: viewer
      summary: "The node that runs an actor; several if the cluster has no actor registry"
      parameters: [{name: actor, in: query, required: true, schema: {type: string}, description: "NAME, or PARENT/NAME of a child"}]
      responses: {"200": {description: places, content: {application/json: {schema: {$ref: "#/components/schemas/ActorPlaceList"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/partitions/{id}: {parameters: [{$ref: "#/components/parameters/id"}], get: {tags: [cluster], operationId: getPartition, x-role: viewer, summary: One partition, responses: {"200": {description: partition, content: {application/json: {schema: {$ref: "#/components/schemas/Partition"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/placement: {get: {tags: [cluster], operationId: listPlacements, x-role: viewer, summary: Lists the placement rules, parameters: [{name: kind, in: query, schema: {type: string}, description: only the policy that applies to this kind}], responses: {"200": {description: rules, content: {application/json: {schema: {$ref: "#/components/schemas/PlacementList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/declarations: {get: {tags: [actor], operationId: listDeclarationSources, x-role: viewer, summary: The sources that have declared actors or rules, responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/DeclarationSourceList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/declarations/{source}:
    parameters: [{name: source, in: path, required: true, schema: {type: string}, description: "1 to 63 letters, digits, dots, dashes or underscores. The source `configuration` is the setting `actors` of the nodes, and can only be read"}]
    get: {tags: [actor], operationId: getDeclarations, x-role: operator, summary: "What a source has declared, as a document whose apply changes nothing", responses: {"200": {description: document, content: {application/json: {schema: {$ref: "#/components/schemas/Declarations"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    put:
      tags: [actor]
      operationId: applyDeclarations
      x-role: operator
      summary: "Declares actors, schedules and placement rules, all or none. It responds after the commit; /v1/declared-actors shows when the cluster agrees. The `detail` of a dry run is the same document as the response"
      parameters: [{$ref: "#/components/parameters/dryRun"}, {name: prune, in: query, schema: {type: boolean}, description: "removes what this source has declared and the document does not, and stops those actors"}, {name: acceptLosses, in: query, schema: {type: boolean}, description: "without it, a stop or a restart that loses state is refused with wrong-state"}, {name: force, in: query, schema: {type: boolean}, description: "accepts kinds, roles and nodes that no member has, and an empty document with prune"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Declarations"}}}}
      responses: {"200": {description: differences, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/AppliedDeclarations"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/declared-actors: {get: {tags: [actor], operationId: listDeclaredActors, x-role: viewer, summary: "For each declaration, how many actors are wanted and running, and why they differ; asks all members", parameters: [{name: source, in: query, schema: {type: string}}, {name: differing, in: query, schema: {type: boolean}, description: omits the declarations whose actors all run}], responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/DeclaredActorList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/declared-actors/here: {get: {tags: [actor], operationId: listOwnDeclaredActors, x-role: viewer, summary: "The declared actors that this node runs, and those that it cannot start", responses: {"200": {description: report, content: {application/json: {schema: {$ref: "#/components/schemas/OwnDeclaredActors"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/placement-rules:
    get: {tags: [cluster], operationId: getPlacementRules, x-role: operator, summary: All placement rules as one document, responses: {"200": {description: document, content: {application/json: {schema: {$ref: "#/components/schemas/PlacementRules"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    put: {tags: [cluster], operationId: applyPlacementRules, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}, {name: force, in: query, schema: {type: boolean}, description: "accepts unknown nodes and kinds, and rules that no member satisfies"}, {name: skipPlan, in: query, schema: {type: boolean}, description: "a dry run omits `changes` and `plan`, and so does not plan a rebalance; `detail.rules` still has the differences. Release 3.0 ignores it"}], summary: Replaces all placement rules unless the revision is stale, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PlacementRules"}}}}, responses: {"200": {description: differences, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/AppliedRules"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/placement/{kind}:
    parameters: [{$ref: "#/components/parameters/kind"}]
    put: {tags: [cluster], operationId: setPlacement, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Replaces a policy, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PolicyRequest"}}}}, responses: {"200": {description: placement, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Placement"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    patch: {tags: [cluster], operationId: changePlacement, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Changes the given fields of a policy, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PolicyRequest"}}}}, responses: {"200": {description: placement, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Placement"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    delete: {tags: [cluster], operationId: unsetPlacement, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Restores the default policy, responses: {"200": {$ref: "#/components/responses/Plan"}, "204": {description: removed}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/placement/rebalance: {post: {tags: [cluster], operationId: rebalance, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Evens out the counts or the work of the members, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/RebalanceRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/placement/move: {post: {tags: [cluster], operationId: movePlacement, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Moves many actors and grains, requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/BulkMoveRequest"}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/placement/pins/{actor}:
    parameters: [{name: actor, in: path, required: true, schema: {type: string}}]
    put: {tags: [cluster], operationId: pin, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: "Pins an actor, or grain/KIND/NAME, to a node", requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/PinRequest"}}}}, responses: {"200": {description: placement, content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}, application/json: {schema: {$ref: "#/components/schemas/Placement"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    delete: {tags: [cluster], operationId: unpin, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Removes a pin; fails with not-found if there is none, responses: {"200": {$ref: "#/components/responses/Plan"}, "204": {description: removed}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/placement/explain/{target}:
    parameters: [{name: target, in: path, required: true, schema: {type: string}, description: "the name of a running actor, grain/KIND/NAME or kind/KIND, percent-encoded"}]
    get: {tags: [cluster], operationId: explainPlacement, x-role: viewer, summary: "Whether the target may run on each member, and why", responses: {"200": {description: verdicts, content: {application/json: {schema: {$ref: "#/components/schemas/PlacementVerdictList"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/dcs: {get: {tags: [cluster], operationId: listDcs, x-role: viewer, summary: "The active, the drained and the failed datacenters, as this node sees them", responses: {"200": {description: datacenters, content: {application/json: {schema: {$ref: "#/components/schemas/DatacenterList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/dcs/{id}:
    parameters: [{$ref: "#/components/parameters/id"}]
    get: {tags: [cluster], operationId: getDc, x-role: viewer, summary: "One datacenter, by its id or its name", responses: {"200": {description: the datacenter, content: {application/json: {schema: {$ref: "#/components/schemas/Datacenter"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    delete:
      tags: [cluster]
      operationId: forgetDc
      x-role: admin
      summary: "Removes a failed datacenter from the lists of all others; 409 wrong-state if it has not failed"
      parameters: [{$ref: "#/components/parameters/dryRun"}]
      responses: {"200": {description: "the datacenter, or the plan of a dry run", content: {application/json: {schema: {$ref: "#/components/schemas/Datacenter"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/dcs/{id}/drain:
    parameters: [{$ref: "#/components/parameters/id"}]
    post:
      tags: [cluster]
      operationId: drainDc
      x-role: admin
      summary: "Excludes a datacenter from placement; supports If-Match"
      parameters: [{$ref: "#/components/parameters/dryRun"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {reason: {type: string, maxLength: 256}}}}}}
      responses: {"200": {description: "the datacenter, or the plan of a dry run", content: {application/json: {schema: {$ref: "#/components/schemas/Datacenter"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/dcs/{id}/evacuate:
    parameters: [{$ref: "#/components/parameters/id"}]
    post:
      tags: [cluster]
      operationId: evacuateDc
      x-role: admin
      summary: "Moves the store, the grains and the relocatable actors to another datacenter. The operation dc.evacuate runs in the datacenter {id}, so requests about it need the parameter dc"
      parameters: [{$ref: "#/components/parameters/dryRun"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [to], additionalProperties: false, properties: {to: {type: string, description: the id or the name of the successor}, reason: {type: string, maxLength: 256}, acceptLosses: {type: boolean, description: "also move what loses its state or children; otherwise such a plan is refused with wrong-state"}}}}}}
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/dcs/{id}/promote:
    parameters: [{$ref: "#/components/parameters/id"}]
    post:
      tags: [cluster]
      operationId: promoteDc
      x-role: admin
      summary: "Lets a datacenter take its store after the owner's lease has expired. The warnings of the plan and of the result say what can be lost. The operation dc.promote runs in the datacenter {id}, so requests about it need the parameter dc"
      parameters: [{$ref: "#/components/parameters/dryRun"}]
      responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {$ref: "#/components/responses/Operation"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/dcs/{id}/activate:
    parameters: [{$ref: "#/components/parameters/id"}]
    post:
      tags: [cluster]
      operationId: activateDc
      x-role: admin
      summary: "Includes a datacenter in placement again; supports If-Match"
      parameters: [{$ref: "#/components/parameters/dryRun"}]
      responses: {"200": {description: "the datacenter, or the plan of a dry run", content: {application/json: {schema: {$ref: "#/components/schemas/Datacenter"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/topics: {get: {tags: [topic], operationId: listTopics, x-role: viewer, summary: "The topics that actors of this node have subscribed to, by name", parameters: [{name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}, description: "without it, the response has all topics"}, {$ref: "#/components/parameters/page"}], responses: {"200": {description: list, content: {application/json: {schema: {$ref: "#/components/schemas/TopicList"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/topics/{topic}: {parameters: [{$ref: "#/components/parameters/topic"}], get: {tags: [topic], operationId: getTopic, x-role: viewer, summary: One topic; asks all members of the cluster, responses: {"200": {description: topic, content: {application/json: {schema: {$ref: "#/components/schemas/Topic"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/topics/{topic}/messages: {parameters: [{$ref: "#/components/parameters/topic"}], post: {tags: [topic], operationId: publish, x-role: operator, parameters: [{$ref: "#/components/parameters/dryRun"}], summary: Publishes a message to the subscribers on all members, requestBody: {required: true, content: {application/json: {schema: {allOf: [{$ref: "#/components/schemas/MessageBody"}, {type: object, properties: {id: {type: string, description: "of several messages with the same id, only the first within two minutes is delivered"}}}]}}}}, responses: {"200": {$ref: "#/components/responses/Plan"}, "202": {description: published, content: {application/json: {schema: {$ref: "#/components/schemas/Accepted"}}}}, default: {$ref: "#/components/responses/Problem"}}}}
  /v1/topics/{topic}/stream: {parameters: [{$ref: "#/components/parameters/topic"}], get: {tags: [topic], operationId: tailTopic, x-role: operator, summary: A stream of the messages that are published to the topic, parameters: [{$ref: "#/components/parameters/maxAge"}], responses: {"200": {description: messages, content: {application/x-ndjson: {schema: {$ref: "#/components/schemas/Publication"}}}}, default: {$ref: "#/components/responses/Problem"}}}}

components:
  securitySchemes:
    token: {type: http, scheme: bearer}
  parameters:
    dryRun: {name: dryRun, in: query, schema: {type: boolean}, description: return the plan of the change instead of making it}
    traffic: {name: traffic, in: query, schema: {type: boolean}, description: "for load balancers: tolerate an outage of the database that affects all members"}
    outcomes: {name: outcomes, in: query, schema: {type: boolean}, description: "ask all members for `outcomes` and `versions`"}
    verbose: {name: verbose, in: query, schema: {type: boolean}, description: return all checks as JSON}
    name: {name: name, in: path, required: true, schema: {type: string}, description: "NAME of a top-level actor, PARENT%2FNAME of a child, or an address. GET also finds a child by NAME if no other actor has that name; 409 ambiguous-name if several have it"}
    kind: {name: kind, in: path, required: true, schema: {type: string}, description: "an ask or a tell also accepts KIND@DATACENTER"}
    grainName: {name: name, in: path, required: true, schema: {type: string}, description: "any UTF-8 text without control characters, percent-encoded"}
    ref: {name: ref, in: path, required: true, schema: {type: string}}
    id: {name: id, in: path, required: true, schema: {type: string}}
    projection: {name: name, in: path, required: true, schema: {type: string}, description: the kind of the projection}
    stateId: {name: id, in: path, required: true, schema: {type: string}, description: KIND%2FNAME of a durable grain}
    messageId: {name: id, in: path, required: true, schema: {type: string}, description: KIND%2FNAME%2FNUMBER of a durable message}
    statePage: {name: page, in: query, schema: {type: string}, description: "the value of `next` in the previous page; it does not expire, and is valid on all nodes"}
    topic: {name: topic, in: path, required: true, schema: {type: string}}
    nodePath: {name: node, in: path, required: true, schema: {type: string}, description: "a name, an id, an id prefix, self or leader; for ping also the remoting address IP:PORT of any GoAkt node"}
    nodeQuery: {name: node, in: query, schema: {type: string}, description: "self, leader, a name, an id, an id prefix, or the remoting address IP:PORT of any GoAkt node. For nodes that are not goaktd members of this cluster, operators can use actors, tree, messages and ask. Other requests then return 501 peer-unsupported, and members that remoting does not provide are absent"}
    consistency: {name: consistency, in: query, schema: {enum: [live, registry], default: live}}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, default: 100}}
    page: {name: page, in: query, schema: {type: string}, description: "the value of `next` in the previous page; valid for ten minutes"}
    fields: {name: fields, in: query, schema: {type: string}, description: "the members to return, as dotted paths joined by commas"}
    since: {name: since, in: query, schema: {type: string}, description: "a duration before now, such as 10m, or a time such as 2026-01-02T03:04:05Z"}
    follow: {name: follow, in: query, schema: {type: boolean}}
    maxAge: {name: maxAge, in: query, schema: {type: string}, description: the duration after which the stream ends}
    idempotencyKey: {name: Idempotency-Key, in: header, schema: {type: string, maxLength: 128}}
  responses:
    Problem: {description: problem, content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}}
    Health: {description: all checks succeed, content: {text/plain: {schema: {type: string}}, application/json: {schema: {$ref: "#/components/schemas/Health"}}}}
    Unhealthy: {description: a check fails, content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}, application/json: {schema: {$ref: "#/components/schemas/Health"}}}}
    ActorOrPlan: {description: "the changed actor, or with dryRun the plan", content: {application/json: {schema: {$ref: "#/components/schemas/Actor"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}
    GrainOrPlan: {description: "the grain, or with dryRun the plan", content: {application/json: {schema: {$ref: "#/components/schemas/Grain"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}
    ScheduleOrPlan: {description: "the changed schedule, or with dryRun the plan", content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}, application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}
    Plan: {description: "with dryRun, the plan", content: {application/vnd.goakt.plan+json: {schema: {$ref: "#/components/schemas/Plan"}}}}
    Schedule: {description: schedule, content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}}
    Operation: {description: operation, headers: {Location: {schema: {type: string}}}, content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}}
  schemas:
    Problem:
      type: object
      required: [type, title, status, detail, instance, code, requestId, retryable]
      properties:
        type: {type: string, format: uri, description: an identifier; it cannot be retrieved}
        title: {type: string}
        status: {type: integer, minimum: 400, maximum: 599}
        detail: {type: string}
        instance: {type: string}
        code: {type: string, pattern: "^[a-z-]+$", examples: [actor-not-found]}
        requestId: {type: string}
        node: {type: string}
        retryable: {type: boolean, description: "the error may be temporary; with status 424, true only if the request has an Idempotency-Key and the handler has ended with a temporary error of the runtime"}
        executed: {type: boolean, description: "with code node-unreachable: false if the request has not reached that node; absent if it may have"}
        unknownRoute: {type: boolean, description: "with code not-found: true if the path is unknown, so that no object was looked for"}
        errorType: {type: string, description: "with code actor-error: the type of the error, if the actor has defined it", examples: [bank.Overdrawn]}
        hint: {type: string}
        errors: {type: array, items: {type: object, required: [pointer, detail], properties: {pointer: {type: string, description: "a member of the body, or a slash and the name of a parameter"}, detail: {type: string}, minimum: {type: integer}, maximum: {type: integer}}}}
    Health:
      type: object
      required: [status, checks]
      properties:
        status: {enum: [ok, failing]}
        checks: {type: array, items: {type: object, required: [name, ok, sinceMs], properties: {name: {type: string}, ok: {type: boolean}, detail: {type: string}, sinceMs: {type: integer, description: time since the result changed}}}}
    Index:
      type: object
      required: [api, versions, impl, links]
      properties:
        api: {const: goaktd}
        versions: {type: array, items: {type: string}}
        impl: {type: string}
        version: {type: string}
        links: {type: object, additionalProperties: {type: string}}
        caller: {type: string, description: "the name of the caller, as in the audit log", examples: [socket, loopback, "token:ci"]}
        role: {type: string, description: "the role of the caller; none if its token is unknown", examples: [none, viewer, operator, admin]}
    SchemaList: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [name, href], properties: {name: {type: string}, href: {type: string}}}}}}
    Version:
      type: object
      required: [kind, version, buildId, impl, system, node, uptimeSeconds, actors]
      properties:
        kind: {const: Version}
        version: {type: string}
        buildId: {type: string}
        impl: {type: string}
        unixTime: {type: number, description: "the clock of the node, in seconds since 1970"}
        goakt: {type: string, description: the version of GoAkt with which the protocols are compatible}
        compiler: {type: string}
        os: {type: string}
        machine: {type: string}
        system: {type: string}
        node: {type: string}
        uptimeSeconds: {type: number, minimum: 0}
        actors: {type: integer, minimum: 0}
    Node:
      type: object
      description: "A node. GoAkt (Go) nodes do not provide members such as actors, version and load"
      required: [kind, id, name, host, remotingPort, roles, state, leader, impl]
      properties:
        kind: {const: Node}
        dc: {type: string, description: the id of the datacenter}
        id: {type: string, description: "HOST:PORT with the port of the distributed map"}
        name: {type: string, description: "the setting node.name; the id if the node has none, or if another present member has the same. Other documents refer to a node by it"}
        host: {type: string}
        discoveryPort: {type: integer}
        peersPort: {type: integer}
        remotingPort: {type: integer, minimum: 0, maximum: 65535}
        adminPort: {type: integer, description: "the port of admin.listen; absent if that is the default, or if the node has remoting.advertise-ports"}
        roles: {type: array, items: {type: string}}
        state: {type: string, x-extensible-enum: [starting, active, paused, cordoned, draining, drained, leaving, stopping, suspect, failed, left, forgotten]}
        ready: {type: boolean, description: "the result of GET /readyz on that node; absent if it has not responded, or was not asked"}
        leader: {type: boolean}
        impl: {type: string, x-extensible-enum: [cpp, go, unknown]}
        gossip: {type: string, description: the address of the gossip protocol}
        incarnation: {type: integer, minimum: 0, maximum: 4294967295, description: "a counter that orders updates about the member, as in SWIM"}
        since: {$ref: "#/components/schemas/Time", description: when this node learned of the state}
        problem: {type: string, description: why data is missing}
        birthdate: {$ref: "#/components/schemas/Time"}
        version: {type: string}
        system: {type: string}
        uptimeSeconds: {type: number, minimum: 0}
        actors: {type: integer, minimum: 0}
        grains: {type: integer, minimum: 0, description: "the active ones, which `actors` does not count"}
        mailbox: {type: integer, minimum: 0, description: messages in all mailboxes}
        load: {type: number, minimum: 0, description: "share of the worker threads that are running actors at this moment; `work` has smoothed figures"}
        work: {$ref: "#/components/schemas/Work"}
        outcomes: {$ref: "#/components/schemas/Outcomes"}
        weight: {type: integer, minimum: 0, maximum: 1000}
        logLevel: {type: string}
        nodeZone: {type: string, description: the setting node.zone}
        appVersion: {type: string, description: the setting cluster.app-version}
        appBuild: {type: string, description: "a digest of the kinds, handlers and types of the application"}
        appGeneration: {type: integer, minimum: 1, description: "orders the builds that have used the database"}
        cordon: {type: object, properties: {reason: {type: string}, by: {type: string}, since: {$ref: "#/components/schemas/Time"}}}
    Outcomes:
      type: object
      description: How the code of the application has fared since the processes started.
      required: [handled, failures, restarts]
      properties:
        handled: {type: integer, minimum: 0, description: messages and attempts of activities}
        failures: {type: integer, minimum: 0, description: "exceptions, failed starts, and snapshots that cannot be restored; a refusal is none"}
        restarts: {type: integer, minimum: 0}
        failureRatio: {type: number, minimum: 0, maximum: 1, description: absent if nothing has failed}
    VersionOutcomes:
      type: object
      description: The Outcomes of one kind on the members with one version of the application.
      required: [version, handled, failures, restarts, suspended, hanging]
      properties:
        version: {type: string, description: "`appVersion`, or else `appBuild`; empty without a cluster"}
        handled: {type: integer, minimum: 0}
        failures: {type: integer, minimum: 0}
        restarts: {type: integer, minimum: 0}
        failureRatio: {type: number, minimum: 0, maximum: 1}
        suspended: {type: integer, minimum: 0, description: actors that a failure has left suspended}
        hanging: {type: integer, minimum: 0, description: handlers that were already running at a request at least 3 s ago}
        lastError: {type: string}
    Work:
      type: object
      description: "How much the workers of a node have had to do in the last few seconds. Members that run GoAkt (Go) or are not alive, have no such object. Without `workers`, the figures of another member come from its status, and are coarse"
      required: [load, utilization]
      properties:
        load: {type: number, minimum: 0, description: "running and runnable actors for each worker; it can exceed 1"}
        utilization: {type: number, minimum: 0, maximum: 1, description: "share of the workers' time in which they ran actors; a node is saturated from 0.8 on"}
        workers: {type: integer, minimum: 0, description: the number of worker threads}
        busiest: {type: array, items: {$ref: "#/components/schemas/BusyActor"}, description: "at most 10, the busiest first; none whose workers round to 0"}
    BusyActor:
      type: object
      description: "A grain, or a top-level actor together with its descendants"
      required: [name, kind, grain, workers]
      properties:
        name: {type: string, description: "of a grain, grain/KIND/NAME"}
        kind: {type: string, description: the kind of the actor or the grain}
        grain: {type: boolean}
        workers: {type: number, minimum: 0, description: "the average number of workers that run it: 0.25 is a quarter of the time of one worker"}
    CordonRequest: {type: object, properties: {reason: {type: string, maxLength: 500}}}
    LeaveRequest: {type: object, properties: {reason: {type: string, maxLength: 500}, drain: {type: boolean, default: true}, acceptLosses: {type: boolean, description: "also move what loses its state or children; otherwise such a plan is refused with wrong-state"}, requireLossless: {type: boolean, description: "refuse with wrong-state if the plan has a loss, and leave an actor running whose move would have one"}}}
    DrainRequest:
      type: object
      properties:
        reason: {type: string, maxLength: 500}
        deadlineMs: {type: integer, minimum: 1, maximum: 86400000, default: 300000}
        actorGraceMs: {type: integer, minimum: 1, maximum: 600000, default: 10000}
        concurrency: {type: integer, minimum: 1, maximum: 500, default: 32}
        to: {type: array, items: {type: string}, description: the only possible targets}
        leave: {type: boolean, description: stop the node afterwards; needs the role admin}
        force: {type: boolean, description: "skip the checks, override pins and policies, and leave even if actors remain"}
        keepCordoned: {type: boolean, default: true, description: after a drain that has not succeeded}
        acceptLosses: {type: boolean, description: "also move what loses its state or children; otherwise such a plan is refused with wrong-state"}
        requireLossless: {type: boolean, description: "refuse with wrong-state if the plan has a loss, and leave an actor running whose move would have one"}
    MoveRequest:
      type: object
      properties:
        to: {type: string, description: by default the member that a drain would choose}
        allowStopStart: {type: boolean, description: required for the actors of a GoAkt (Go) node}
        acceptLosses: {type: boolean, description: "also move what loses its state or children; otherwise such a plan is refused with wrong-state"}
        requireLossless: {type: boolean, description: "refuse with wrong-state if the plan has a loss, and leave an actor running whose move would have one"}
        graceMs: {type: integer, minimum: 1, maximum: 600000, default: 10000}
    BulkMoveRequest: {allOf: [{$ref: "#/components/schemas/MoveRequest"}, {type: object, required: [from], properties: {from: {type: string}, kind: {type: string}, limit: {type: integer, minimum: 1}}}]}
    RebalanceRequest:
      type: object
      properties:
        by: {enum: [count, work], default: count, description: "with work, saturated members hand their busiest actors and grains to less busy ones, in one round; that gets peer-unsupported while a member runs GoAkt (Go). If a rebalance by count moves nothing although a member is saturated, or the plan of a rebalance by work has no moves, its result or the `detail` of its plan has `warnings`"}
        acceptLosses: {type: boolean, description: "also move what loses its state or children; otherwise such a plan is refused with wrong-state"}
        requireLossless: {type: boolean, description: "refuse with wrong-state if the plan has a loss, and leave an actor running whose move would have one; if the node fails, no member continues the moves"}
        kind: {type: string, description: "only actors or grains of this kind; grains that are not durable move only if it is set, and lose their state"}
        maxMoves: {type: integer, minimum: 1, description: of actors and grains together}
        tolerance: {type: string, default: "10%"}
        minAgeMs: {type: integer, minimum: 0, maximum: 4294967295, default: 60000, description: actors that have started or moved within this time are skipped}
        concurrency: {type: integer, minimum: 1, maximum: 500, default: 32}
    PolicyRequest: {type: object, properties: {strategy: {enum: [rr, random, local, least-load, weighted, hash, default]}, role: {type: string}, exclude: {type: array, items: {type: string}}, preferNodeZones: {type: array, items: {type: string}}, excludeNodeZones: {type: array, items: {type: string}}, spreadNodeZones: {type: boolean}, reset: {type: array, items: {enum: [strategy, role, exclude, preferNodeZones, excludeNodeZones, spreadNodeZones]}}, force: {type: boolean}}}
    PinRequest: {type: object, required: [node], properties: {node: {type: string}, force: {type: boolean, description: pin it even if the node lacks its kind or role}}}
    Placement:
      type: object
      required: [kind, scope, strategy]
      properties:
        kind: {const: Placement}
        scope: {type: string, description: "a kind, default, actor/NAME or grain/KIND/NAME for a pin, weight/NODE, cordon/NODE or schedule/REF"}
        strategy: {type: string, examples: [rr, random, local, least-load, weighted, hash, pin, weight, cordon, schedule]}
        role: {type: string}
        exclude: {type: array, items: {type: string}}
        preferNodeZones: {type: array, items: {type: string}, description: other node zones are used only if no member of these can be}
        excludeNodeZones: {type: array, items: {type: string}}
        spreadNodeZones: {type: boolean, description: each node zone gets the same share of the kind}
        node: {type: string, description: "of a pin, a weight or a cordon"}
        detail: {type: string, description: "describes a weight, a cordon or a schedule"}
        version: {type: integer, minimum: 1, description: "of a policy, for If-Match"}
    PlacementRules:
      type: object
      required: [revision]
      properties:
        kind: {const: PlacementRules}
        revision: {type: integer, minimum: 0}
        policies: {type: object, description: by kind, additionalProperties: {type: object, properties: {strategy: {enum: [rr, random, local, least-load, weighted, hash, default]}, role: {type: string}, exclude: {type: array, items: {type: string}}, preferNodeZones: {type: array, items: {type: string}}, excludeNodeZones: {type: array, items: {type: string}}, spreadNodeZones: {type: boolean}}}}
        pins: {type: object, description: "nodes by the name of an actor, or by grain/KIND/NAME", additionalProperties: {type: string}}
        weights: {type: object, description: by node, additionalProperties: {type: integer, minimum: 0, maximum: 1000}}
        cordons: {type: object, description: by node, additionalProperties: {type: object, properties: {reason: {type: string}, by: {type: string}}}}
        schedules: {type: object, description: by reference, additionalProperties: {type: object, required: [target, type], properties: {target: {type: string}, at: {type: string, format: date-time}, everyMs: {type: integer, minimum: 1}, cron: {type: string, description: "five fields as in Unix (1 is Monday), which are stored and returned as six; or six or seven that begin with the second (1 is Sunday)"}, zone: {type: string, description: "the time zone of the cron expression: utc, local, or an IANA name such as Europe/Berlin; the default is utc; a stored schedule gets the name of the node's zone instead of local"}, paused: {type: boolean}, type: {type: string}, raw: {type: string, description: the message in base64}, meta: {type: object, additionalProperties: {type: string}}}}}
    AppliedRules: {type: object, required: [revision, rules], properties: {revision: {type: integer}, rules: {type: array, items: {type: object, properties: {rule: {type: string}, before: {type: string}, after: {type: string}}}}}}
    ActorDeclaration:
      type: object
      required: [name, kind]
      additionalProperties: false
      properties:
        name: {type: string}
        kind: {type: string}
        count: {type: integer, minimum: 0, maximum: 200000, description: "declares NAME-0, NAME-1 and so on"}
        singleton: {type: boolean}
        each-node: {type: boolean, description: declares NAME-NODE on each member that has the role}
        spread: {type: string, description: "`zone` sets spreadNodeZones in the policy of the kind"}
        role: {type: string}
        node: {type: string, description: the member on which the actor is started}
        placement: {enum: [rr, random, least-load, hash], description: how that member is chosen}
        parent: {type: string, description: the path of an actor that this document does not declare}
        relocatable: {type: boolean}
        stash: {type: boolean}
        long-lived: {type: boolean}
        passivate-after: {type: string, description: a duration such as 10m}
        passivate-messages: {type: integer, minimum: 1}
        init-timeout: {type: string, description: a duration}
        supervisor: {type: object, description: as in a spawn}
        dependencies: {type: array, items: {type: object}, description: as in a spawn}
        children: {type: array, items: {type: object}, description: "each is an ActorDeclaration without singleton, each-node, spread, node, placement and parent"}
    Declarations:
      type: object
      additionalProperties: false
      properties:
        actors: {type: array, items: {$ref: "#/components/schemas/ActorDeclaration"}}
        schedules: {type: array, items: {type: object, required: [name, target, type], properties: {name: {type: string}, target: {type: string}, at: {type: string, format: date-time}, every: {type: string, description: a duration}, cron: {type: string}, zone: {type: string}, paused: {type: boolean}, type: {type: string}, message: {description: the message in JSON}, raw: {type: string, description: the message in base64}, meta: {type: object, additionalProperties: {type: string}}}}}
        placement: {type: object, description: "the sections of PlacementRules; rules that it does not name stay. Requires a cluster", properties: {policies: {type: object}, pins: {type: object}, weights: {type: object}, cordons: {type: object}}}
    AppliedDeclarations:
      type: object
      required: [source, actors, declarations, rules, unpruned, differs, losses]
      properties:
        source: {type: string}
        actors: {type: array, description: "a stop or a restart covers the descendants, which are not listed", items: {type: object, required: [action, name, actorKind, reason, losesState], properties: {action: {enum: [start, adopt, restart, stop]}, name: {type: string}, actorKind: {type: string}, reason: {type: string}, losesState: {type: boolean}}}}
        declarations: {type: array, items: {type: object, required: [action, name], properties: {action: {enum: [add, change, remove]}, name: {type: string}, fields: {type: array, items: {type: string}}}}}
        rules: {type: array, items: {type: object, properties: {rule: {type: string}, before: {type: string}, after: {type: string}}}}
        unpruned: {type: array, items: {type: string}, description: what prune would remove}
        differs: {type: boolean}
        losses: {type: integer}
    DeclarationSourceList: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [source, actors, rules], properties: {source: {type: string}, actors: {type: integer}, rules: {type: integer}}}}}}
    DeclaredActorList:
      type: object
      required: [items, stopping, silent, agrees]
      properties:
        items: {type: array, items: {type: object, required: [name, actorKind, source, wanted, running, differences], properties: {name: {type: string}, actorKind: {type: string}, source: {type: string}, wanted: {type: integer}, running: {type: integer}, differences: {type: array, description: the first 10, items: {type: object, required: [actor, state, reason], properties: {actor: {type: string}, state: {enum: [starting, restarting, failing, unplaced, stopped, passivated]}, reason: {type: string}}}}}}}
        stopping: {type: integer, description: the actors that have yet to stop for a removal or a restart}
        silent: {type: array, items: {type: string}, description: the members that have not responded}
        agrees: {type: boolean, description: "all members have responded, nothing is stopping, and all actors of the source run or have been passivated"}
    OwnDeclaredActors:
      type: object
      required: [stateful, stateless, taken, troubles]
      properties:
        stateful: {type: array, items: {type: string}}
        stateless: {type: array, items: {type: string}}
        taken: {type: array, items: {type: string}, description: declared names that actors of other kinds have}
        troubles: {type: array, items: {type: object, required: [unplaced, reason, actors], properties: {unplaced: {type: boolean}, reason: {type: string}, actors: {type: array, items: {type: string}}}}}
    PlacementList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Placement"}}}}
    PlacementVerdict:
      type: object
      required: [kind, node, runsHere, verdict, reason]
      properties:
        kind: {const: PlacementVerdict}
        node: {type: string}
        runsHere: {type: boolean}
        verdict: {enum: [preferred, possible, avoided, impossible]}
        reason: {type: string}
        work: {$ref: "#/components/schemas/Work"}
    PlacementVerdictList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/PlacementVerdict"}}}}
    NodeList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Node"}}, next: {type: string}}}
    Cluster:
      type: object
      required: [kind, system, node, leader, members, quorum, hasQuorum, healthScore, newsQueued]
      properties:
        kind: {const: Cluster}
        dc: {type: string, description: the id of the datacenter}
        system: {type: string}
        node: {type: string, description: this member}
        leader: {type: string, description: "the oldest member that is present and, with etcd, has a session; empty if it is unknown"}
        members: {type: object, required: [active, suspect, failed, left], properties: {active: {type: integer, minimum: 0}, paused: {type: integer, minimum: 1, description: "members that are alive but may run no actors, if there are any"}, suspect: {type: integer, minimum: 0}, failed: {type: integer, minimum: 0}, left: {type: integer, minimum: 0}}}
        quorum: {type: integer, minimum: 1}
        hasQuorum: {type: boolean}
        notReady: {type: array, items: {type: string}, description: the checks of /readyz that fail on this member}
        splitBrain: {type: object, description: "the split-brain resolver, if the store is the distributed map", required: [strategy, state, detail, unreachable], properties: {strategy: {enum: [keep-majority, lease, "off"]}, state: {enum: [joining, active, paused, down, left, "off"]}, detail: {type: string}, unreachable: {type: array, items: {type: string}, description: members that do not respond and may still run actors}}}
        storeLease: {$ref: "#/components/schemas/StoreLease"}
        healthScore: {type: integer, minimum: 0, description: local health score of the gossip protocol; 0 is healthy}
        newsQueued: {type: integer, minimum: 0}
        unchangedMs: {type: integer, minimum: 0, description: "the time since this member has seen the state of a member, or the owner of a partition, change"}
        partitions: {type: object, description: "those of the distributed map, if there is one", required: [total, owned, moving], properties: {total: {type: integer, minimum: 0}, owned: {type: integer, minimum: 0, description: by this member}, moving: {type: integer, minimum: 0, description: with entries that are being moved to another owner}}}
    StoreLease:
      type: object
      description: The lease by which one cluster serves a PostgreSQL store, as this member has last seen it
      required: [held, reason, epoch, cluster, datacenter, members, contenders]
      properties:
        held: {type: boolean, description: the lease lists this member}
        reason: {type: string, description: "why this member does not hold the lease or cannot renew it; otherwise empty"}
        epoch: {type: integer, minimum: 0, description: increases with each change}
        cluster: {type: string, description: the random id of the serving cluster}
        datacenter: {type: string}
        members: {type: array, items: {type: string}, description: the nodes that may use the store}
        contenders: {type: array, items: {type: string}, description: the running nodes that have waited for it for a whole lease}
    NodeResponses:
      type: object
      description: "The response to a GET with `nodes`, in the order of the nodes"
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            description: "`document` is the response of the node; `problem` is there instead if it has none"
            required: [node]
            properties:
              node: {type: string}
              document: {}
              problem: {$ref: "#/components/schemas/Problem"}
    ClusterCheck:
      type: object
      required: [healthy, findings]
      properties:
        healthy: {type: boolean, description: no finding is critical}
        findings: {type: array, items: {$ref: "#/components/schemas/Finding"}, description: "one for each fault, the critical ones first"}
    Finding:
      type: object
      required: [check, severity, subject, detail, remedy]
      properties:
        check: {type: string, description: the kind of the finding, examples: [failed, responds, port, store, paused, limit, waiting, singleton, duplicate]}
        severity: {enum: [critical, warning], description: "that of its kind, or of its worst consequence"}
        subject: {type: string, description: "the member, port, actor, provider or datacenter that is affected; empty for the whole cluster"}
        detail: {type: string}
        remedy: {type: string}
        nodes: {type: array, items: {type: string}, description: in a ClusterCheck the members that report it}
        resource:
          type: object
          description: "what a client can link to; the name of `messages` is failed, dead or due, and that of `activity` is its kind"
          required: [type, name]
          properties:
            type: {type: string, examples: [member, actor, grain, kind, activity, projection, messages, database]}
            name: {type: string}
        consequences: {type: array, items: {type: object}, description: "in a ClusterCheck the Findings that this one explains; they have no consequences of their own"}
        possibleCauses:
          type: array
          description: outside a ClusterCheck the findings that would explain this one; an empty subject matches all
          items: {type: object, required: [check, subject], properties: {check: {type: string}, subject: {type: string}}}
    ActorPlace:
      type: object
      required: [name, node, address, source]
      properties:
        name: {type: string}
        actorKind: {type: string}
        node: {type: string}
        address: {type: string}
        state: {type: string}
        source: {enum: [live, registry], description: "registry: the node has not responded, so the data comes from the actor registry"}
    ActorPlaceList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ActorPlace"}}}}
    Partition:
      type: object
      required: [kind, id, owner, backups, movingFrom]
      properties:
        kind: {const: Partition}
        id: {type: integer, minimum: 0}
        owner: {type: string, description: the owner of the partition}
        backups: {type: array, items: {type: string}, description: members with copies of the entries}
        movingFrom: {type: array, items: {type: string}, description: members that have not handed their entries over to the owner yet}
        entries: {type: integer, minimum: 0, description: only if this member is the owner}
    PartitionList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Partition"}}}}
    Datacenter:
      type: object
      required: [kind, id, name, region, zone, labels, state, impl, nodes, endpoints, leaseExpiry, version, local, stale]
      properties:
        kind: {const: Datacenter}
        id: {type: string, description: "zone, region and name without separators"}
        name: {type: string}
        region: {type: string}
        zone: {type: string}
        labels: {type: object, additionalProperties: {type: string}}
        state: {enum: [active, draining, failed, forgotten], description: "a failed one is described by its last record; forgotten only in the response to DELETE"}
        impl: {enum: [cpp, go], description: of its leader}
        nodes: {type: integer, minimum: 1}
        endpoints: {type: array, items: {type: string}, description: "remoting addresses of its members, the leader first"}
        leaseExpiry: {type: string, format: date-time, description: according to the clock of its leader}
        version: {type: integer, minimum: 0, description: "every heartbeat changes it; 0 if it has failed"}
        local: {type: boolean, description: this node belongs to it}
        stale: {type: boolean, description: this node has not read the records within datacenter.max-staleness}
        store: {type: string, description: the id of its PostgreSQL store}
        role: {enum: [serving, standby], description: "serving if it renews the lease of that store or, seen from elsewhere, has published its latest epoch; absent without a store"}
        replicas:
          type: array
          description: "up to 16 standbys of the primary, if it serves the store; up to a minute old"
          items: {type: object, required: [name], properties: {name: {type: string, description: its application_name}, synchronous: {type: boolean, description: absent unless the role of the database has pg_monitor}, lagSeconds: {type: integer, minimum: 0, description: likewise}}}
        successor: {type: string, description: the datacenter to which it is evacuated}
        reason: {type: string, description: why it was drained}
        warning: {enum: [peer-may-reset], description: "its leader runs GoAkt (Go), which does not keep a drain"}
    DatacenterList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Datacenter"}}}}
    Projection:
      type: object
      required: [kind, name, status, cursor, lag, lagSeconds]
      properties:
        kind: {const: Projection}
        name: {type: string, description: its kind; its grain is NAME/main}
        status: {enum: [starting, running, stopped, abandoned, dropped], description: "starting: it has not stored a position yet; stopped: it keeps retrying one event; abandoned: no member has its kind; dropped: this request has erased it"}
        cursor: {type: string, description: of the last event of the feed that it has handled or passed over}
        lag: {type: integer, minimum: 0, description: "the events behind that cursor, of all types"}
        lagSeconds: {type: number, minimum: 0, description: the age of the first of them}
        failure:
          type: object
          required: [cursor, error, attempts]
          properties:
            cursor: {type: string, description: of the event at which it has stopped}
            eventType: {type: string, description: absent if the feed does not continue at that cursor}
            error: {type: string}
            attempts: {type: integer, minimum: 1}
    ProjectionList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Projection"}}}}
    ProjectionReset: {type: object, properties: {force: {type: boolean, description: reset even if events have expired}}}
    ProjectionSkip: {type: object, required: [cursor], properties: {cursor: {type: string, description: that of the failure}}}
    QuarantinedActor:
      type: object
      required: [kind, name, state, actorKind, crashedAt, crashedOn, cause]
      properties:
        kind: {const: QuarantinedActor}
        name: {type: string, description: "an actor, grain/KIND/NAME, message/KIND/TYPE, or node/ADDRESS for the actors that this node had just taken over"}
        state: {enum: [quarantined, held-off]}
        until: {type: string, format: date-time, description: when a hold-off ends at the latest}
        actorKind: {type: string}
        crashedAt: {type: string, format: date-time, description: the time of the last crash}
        crashedOn: {type: string, description: the remoting address of the node whose log has the stack}
        crashedOnName: {type: string, description: "the name of that node, or its address if no member is known to have it"}
        cause: {type: string, examples: [SIGSEGV while handling shop.AddItem]}
    QuarantinedActorList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/QuarantinedActor"}}}}
    DiscoveryProvider:
      type: object
      required: [kind, name, state, addresses]
      properties:
        kind: {const: DiscoveryProvider}
        name: {type: string, description: "as in discovery.providers"}
        state: {enum: [starting, active, failing]}
        addresses: {type: array, items: {type: string}, description: "gossip addresses or hosts that the last successful discovery found, usually including this member"}
        publishedSince: {type: string, format: date-time, description: "missing while this member is not published, and if the provider does not publish members"}
        lastSuccess: {type: string, format: date-time}
        failingSince: {type: string, format: date-time, description: only if the last discovery attempt failed}
        lastError: {type: string, description: "the error of the last discovery attempt, only if it failed"}
    DiscoveryProviderList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/DiscoveryProvider"}}}}
    NodePatch:
      type: object
      additionalProperties: false
      properties:
        weight: {type: integer, minimum: 0, maximum: 1000}
        logLevel: {enum: [debug, info, warn, error, fatal, panic]}
        logLevelForMs: {type: integer, minimum: 1, description: the duration after which the configured level returns}
    PingRequest: {type: object, additionalProperties: false, properties: {count: {type: integer, minimum: 1, maximum: 1000, default: 5}, payloadBytes: {type: integer, minimum: 0, maximum: 1048576}}}
    Ping: {type: object, required: [node, rttNanos], properties: {node: {type: string}, rttNanos: {type: array, items: {type: integer, minimum: 0}}}}
    ConfigList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {type: object, required: [key, value, origin, reload], properties: {key: {type: string}, value: {type: string}, origin: {enum: [default, file, environment, flag]}, reload: {type: boolean, description: can change without a restart}}}}
    ReloadReport: {type: object, required: [changed, needsRestart], properties: {changed: {type: array, items: {type: string}}, needsRestart: {type: array, items: {type: string}}, warnings: {type: array, items: {type: string}, description: "Warnings about the new configuration, if there are any."}}}
    Time: {type: string, pattern: "^\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z$", description: "RFC 3339, UTC, milliseconds"}
    ActorMetrics:
      type: object
      required: [uptimeSeconds, processed, failures, restarts, children, mailbox]
      properties:
        uptimeSeconds: {type: number, minimum: 0}
        processed: {type: integer, minimum: 0}
        failures: {type: integer, minimum: 0}
        restarts: {type: integer, minimum: 0}
        reinstated: {type: integer, minimum: 0}
        deadLetters: {type: integer, minimum: 0}
        children: {type: integer, minimum: 0}
        mailbox: {type: integer, minimum: 0}
        stash: {type: integer, minimum: 0}
        sinceLastMessageSeconds: {type: number, minimum: 0}
        ratePerSecond: {type: number, minimum: 0, description: "messages per second, the mean of the last rateSeconds"}
        rateSeconds: {type: number, minimum: 0, description: "the time since the previous request for this actor, at most a minute, or else since its start"}
        lastProcessingNanos: {type: integer, minimum: 0, description: the duration of the last message; requires system.metrics}
    ActorSummary:
      type: object
      required: [kind, name, address, node, state, relocatable, metrics]
      properties:
        kind: {const: ActorSummary}
        name: {type: string}
        address: {type: string}
        actorKind: {type: string}
        node: {type: string}
        datacenter: {type: string, description: set if the actor runs in another datacenter}
        impl: {type: string}
        parent: {type: string}
        path: {type: string, description: "set for a child: the names from its top-level actor down to it, as in shop/orders/payment"}
        state: {type: string, x-extensible-enum: [running, paused, suspended, stopping, stopped]}
        relocatable: {type: boolean}
        system: {type: boolean}
        metrics: {$ref: "#/components/schemas/ActorMetrics"}
    ActorList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ActorSummary"}}, next: {type: string}, approxTotal: {type: integer, minimum: 0}}}
    Actor:
      type: object
      required: [kind, name, address, node, state, relocatable, metrics, source]
      properties:
        kind: {const: Actor}
        name: {type: string}
        address: {type: string}
        incarnation: {type: string}
        actorKind: {type: string}
        node: {type: string}
        impl: {type: string}
        parent: {type: string}
        path: {type: string, description: "set for a child: the names from its top-level actor down to it, as in shop/orders/payment"}
        state: {type: string, x-extensible-enum: [running, paused, suspended, stopping, stopped, passivated]}
        stateSince: {$ref: "#/components/schemas/Time"}
        stateReason: {type: string, description: why the actor is suspended}
        partition: {type: integer, minimum: 0, description: the partition that holds its record; absent without a cluster}
        singleton: {type: boolean}
        relocatable: {type: boolean}
        system: {type: boolean}
        role: {type: string}
        passivation:
          type: object
          required: [type]
          properties:
            type: {enum: [time-based, messages-count-based, long-lived]}
            timeoutMs: {type: integer}
            messages: {type: integer}
            paused: {type: boolean}
        stash: {type: object, required: [enabled, size], properties: {enabled: {type: boolean}, size: {type: integer}}}
        reentrancy: {type: object, required: [mode], properties: {mode: {enum: ["off", allow-all, stash-non-reentrant]}, maxInFlight: {type: integer}}}
        mailboxKind: {type: string}
        supervisor: {$ref: "#/components/schemas/Supervisor"}
        dependencies: {type: array}
        metrics: {$ref: "#/components/schemas/ActorMetrics"}
        partition: {type: integer}
        source: {enum: [live, registry]}
    Grain:
      type: object
      required: [kind, id, grainKind, name, state]
      properties:
        kind: {const: Grain}
        id: {type: string, description: KIND/NAME}
        grainKind: {type: string}
        name: {type: string}
        state: {type: string, x-extensible-enum: [activating, active, paused, deactivating, deactivated, inactive]}
        node: {type: string}
        impl: {type: string}
        address: {type: string, description: "of its actor, as in events and dead letters; the name is escaped"}
        metrics: {$ref: "#/components/schemas/ActorMetrics"}
        eager: {type: boolean}
        role: {type: string}
        deactivateAfterMs: {type: integer, minimum: 1, description: absent if the grain stays active while it is idle}
        source: {enum: [live, registry], description: a record has no address and no metrics}
    GrainList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Grain"}}, next: {type: string}, approxTotal: {type: integer, minimum: 0}}}
    Supervisor:
      type: object
      properties:
        strategy: {enum: [one-for-one, one-for-all]}
        maxRetries: {type: integer, minimum: 0}
        windowMs: {type: integer, minimum: 1}
        directives: {type: array, items: {type: object, required: [error, directive], properties: {error: {type: string, description: "a type of error, or * for all others"}, directive: {enum: [stop, resume, restart, escalate]}}}}
    SpawnRequest:
      type: object
      additionalProperties: false
      required: [name, kind]
      properties:
        name: {type: string}
        kind: {type: string}
        parent: {type: string}
        node: {type: string, description: the member that runs the actor}
        placement: {enum: [rr, random, local, least-load, hash], description: "how to choose the member: round robin, random, local, fewest actors, or a hash of the name. By default, the strategy of the policy, or else least-load. Only for actors without a parent, and not with a node"}
        role: {type: string, description: only members with this role are chosen}
        dc: {type: string, description: "the id or name of the datacenter; the same as NAME@DATACENTER. Like region, zone and dcLabels, not with a parent, node, role or singleton"}
        region: {type: string, description: only datacenters in this region are chosen}
        zone: {type: string, description: only datacenters in this zone are chosen}
        dcLabels: {type: object, additionalProperties: {type: string}, description: only datacenters with these labels are chosen}
        relocatable: {type: boolean}
        stash: {type: boolean}
        initTimeoutMs: {type: integer, minimum: 1}
        passivateAfterMs: {type: integer, minimum: 1}
        passivateMessages: {type: integer, minimum: 1}
        longLived: {type: boolean}
        supervisor: {$ref: "#/components/schemas/Supervisor"}
        dependencies: {type: array, items: {type: object, additionalProperties: false, required: [type], properties: {type: {type: string, description: the registered name}, raw: {type: string, contentEncoding: base64, description: the marshalled form}, text: {type: string, description: "the marshalled form, if it is text"}}}}
        singleton: {type: boolean, description: "the cluster has exactly one such actor. Unless placement rules choose another node, it starts on the oldest active member that has its kind and role. If it exists already, it is returned. Not with a parent, node or placement"}
        spawnTimeoutMs: {type: integer, minimum: 1, default: 30000, description: maximum duration of the spawn of a singleton}
        waitIntervalMs: {type: integer, minimum: 1, default: 500, description: time before the second attempt to spawn a singleton; later ones follow at longer intervals}
        maxRetries: {type: integer, minimum: 1, maximum: 1000, default: 5, description: maximum number of further attempts to spawn a singleton}
        ifAbsent: {type: boolean, description: succeed if an actor of that name and kind exists}
    Top:
      type: object
      required: [items, by, node, windowMs, actors]
      properties:
        items: {type: array, items: {allOf: [{$ref: "#/components/schemas/ActorSummary"}, {type: object, required: [ratePerSecond], properties: {ratePerSecond: {type: number, minimum: 0}, waitSeconds: {type: number, minimum: 0}, workers: {type: number, minimum: 0, description: "as in BusyActor; 0 for a child, whose work counts for its top-level actor"}, deadLetters: {type: integer}}}]}}
        work: {$ref: "#/components/schemas/Work"}
        by: {type: string}
        node: {type: string}
        windowMs: {type: integer, minimum: 0}
        actors: {type: integer, minimum: 0}
        grains: {type: integer, minimum: 0}
    TraceRequest: {type: object, additionalProperties: false, required: [actor], properties: {actor: {type: string}, forMs: {type: integer, minimum: 1, maximum: 3600000, default: 10000}, max: {type: integer, minimum: 1, default: 1000}, bodies: {type: boolean}}}
    TracedMessage:
      type: object
      required: [type, time, direction, messageType, nanos]
      properties:
        type: {const: message}
        time: {$ref: "#/components/schemas/Time"}
        direction: {enum: [in]}
        messageType: {type: string}
        from: {type: string}
        nanos: {type: integer, minimum: 0}
        failed: {type: boolean, description: "the handler has thrown, failed or rejected the message; absent if it is a coroutine, or has stashed or held the message"}
        message: {}
    WaitingMessage:
      type: object
      required: [kind, position, type, ask]
      properties:
        kind: {const: WaitingMessage}
        position: {type: integer, minimum: 1}
        type: {type: string}
        ask: {type: boolean}
        from: {type: string}
        ageSeconds: {type: number, minimum: 0, description: "it has waited at least this long; absent in fair and priority mailboxes, and in those that drop old messages"}
        message: {}
    Mailbox:
      type: object
      required: [items, total, byType]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/WaitingMessage"}}
        total: {type: integer, minimum: 0}
        byType: {type: array, items: {type: object, required: [type, count], properties: {type: {type: string}, count: {type: integer, minimum: 1}}}}
    PurgeRequest: {type: object, additionalProperties: false, properties: {type: {type: string, description: only messages of this type}, acceptLosses: {type: boolean}}}
    Purge:
      type: object
      required: [kind, name, deadLetters, asks, lost]
      properties:
        kind: {const: Purge}
        name: {type: string}
        deadLetters: {type: integer, minimum: 0, description: tells that can be replayed}
        asks: {type: integer, minimum: 0, description: their callers have got an error}
        lost: {type: integer, minimum: 0, description: tells that cannot be replayed}
    BundleRequest: {type: object, additionalProperties: false, properties: {since: {type: string}, logs: {type: boolean}, nodes: {type: array, items: {type: string}}}}
    PassivationRequest: {type: object, additionalProperties: false, required: [paused], properties: {paused: {type: boolean}}}
    MessageBody:
      type: object
      additionalProperties: false
      properties:
        type: {type: string, description: "the full name; optional if the message has @type, or if the kind handles only one type"}
        message: {description: proto3 JSON}
        raw: {type: string, contentEncoding: base64, description: "the serialized message, instead of message"}
        text: {type: string, description: "the message in protobuf's text format, instead of message"}
        meta: {$ref: "#/components/schemas/MessageMeta"}
        descriptors: {$ref: "#/components/schemas/MessageDescriptors"}
    AskBody:
      type: object
      additionalProperties: false
      properties:
        type: {type: string}
        message: {}
        raw: {type: string, contentEncoding: base64}
        text: {type: string}
        meta: {$ref: "#/components/schemas/MessageMeta"}
        descriptors: {$ref: "#/components/schemas/MessageDescriptors"}
        timeoutMs: {type: integer, minimum: 1, maximum: 300000}
        decode: {enum: [json, raw], default: json, description: "the form of the reply: `message` or, for raw, its bytes in `raw`"}
    MessageMeta: {type: object, additionalProperties: {type: string}, description: "metadata of the message, for example traceparent; at most 8 KiB"}
    MessageDescriptors: {type: string, contentEncoding: base64, description: "a FileDescriptorSet with further message types, for this request only"}
    Plan:
      type: object
      required: [kind, dryRun, action, target, summary]
      properties:
        kind: {const: Plan}
        dryRun: {const: true}
        action: {type: string, description: "actor.stop, schedule.cancel, ..."}
        target: {type: string}
        summary: {type: string, description: a description of the change}
        changes: {type: array, description: "of a change of policies, weights or pins; absent with skipPlan", items: {type: object, properties: {rule: {type: string}, before: {type: string, description: empty for a new rule}, after: {type: string, description: empty for a removed rule}}}}
        plan:
          type: object
          description: "with `changes` that are not empty: what a rebalance of actors of any age would do under the changed rules"
          required: [summary]
          properties:
            summary: {type: string}
            moves: {type: array, description: absent if no plan could be made, items: {type: object, properties: {name: {type: string}, from: {type: string}, to: {type: string, description: absent if it stays}, reason: {type: string}, reasonCode: {type: string, description: "why a named actor stays: no-target, no-suitable-target, not-relocatable, moves-at-leave, bound-to-cluster, name-taken or exempt"}, count: {type: integer, minimum: 0, description: of grains}}}}
            movesTruncated: {type: integer, minimum: 0}
            descendants: {type: integer, minimum: 0}
            grains: {type: integer, minimum: 0}
            losses: {type: array, items: {$ref: "#/components/schemas/Loss"}}
        detail:
          type: object
          properties:
            descendants: {type: integer, minimum: 0, description: the number of those that would move with their top-level actors}
            losses: {type: array, items: {$ref: "#/components/schemas/Loss"}, description: "of a drain, leave, move, rebalance or evacuation"}
    Loss:
      type: object
      description: All losses of one kind.
      required: [what, certain, count, summary, items]
      properties:
        what: {type: string, x-extensible-enum: [state, child, messages, timer, grains, stopped, unknown, respawn, deadLetters]}
        certain: {type: boolean, description: "false for unknown, respawn and deadLetters"}
        count: {type: integer, minimum: 1, description: "of actors, grains or dead letters"}
        summary: {type: string, description: a phrase for people}
        items: {type: array, description: "paths of actors, or kinds of grains: up to 10,000 in a plan, and 100 in a result", items: {type: object, required: [name, count], properties: {name: {type: string}, count: {type: integer, minimum: 1}, reason: {type: string}}}}
    Accepted: {type: object, required: [accepted], properties: {accepted: {type: integer}, committed: {const: true, description: the handler has ended and its changes are committed}}}
    ReplyElement: {anyOf: [{type: object, required: [type], properties: {type: {type: string}, message: {}, raw: {type: string, contentEncoding: base64}}}, {$ref: "#/components/schemas/StreamEnd"}]}
    Reply: {type: object, required: [type, nanos], properties: {type: {type: string}, message: {description: "{\"@type\", \"@raw\"} if the reply has no JSON form"}, raw: {type: string, contentEncoding: base64}, nanos: {type: integer, minimum: 0}}}
    BatchRequest: {type: object, required: [requests], properties: {requests: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/BatchedRequest"}}}}
    BatchedRequest: {type: object, required: [method, path], properties: {method: {enum: [POST, PUT, PATCH, DELETE]}, path: {type: string, description: "percent-encoded, with the query: /v1/actors/order-7?ifExists=true"}, body: {}}}
    BatchResult: {type: object, required: [status], properties: {status: {type: integer}, contentType: {type: string}, body: {description: "the document, plan or problem, if the response has one"}}}
    BatchResultList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/BatchResult"}}}}
    MessageLine: {type: object, required: [to], properties: {to: {type: string, description: "the name of an actor, or grain/KIND/NAME"}, type: {type: string}, message: {}, raw: {type: string}, text: {type: string}, meta: {$ref: "#/components/schemas/MessageMeta"}, descriptors: {$ref: "#/components/schemas/MessageDescriptors"}, ask: {type: integer, minimum: 1, maximum: 300000, description: the timeout of an ask in milliseconds; absent for a tell}}}
    LineAnswer:
      type: object
      required: [line]
      properties:
        line: {type: integer}
        status: {enum: [accepted, committed]}
        type: {type: string}
        message: {}
        problem: {$ref: "#/components/schemas/ShortProblem"}
    ShortProblem: {type: object, required: [code, status, detail], properties: {code: {type: string}, status: {type: integer}, detail: {type: string}, hint: {type: string}}}
    TreeNode:
      type: object
      required: [name]
      properties:
        name: {type: string}
        kind: {type: string}
        state: {type: string}
        childCount: {type: integer, minimum: 0}
        descendants: {type: integer, minimum: 0}
        mailbox: {type: integer, minimum: 0}
        descendantsMailbox: {type: integer, minimum: 0, description: messages that wait for its descendants}
        processed: {type: integer, minimum: 0}
        restarts: {type: integer, minimum: 0}
        failures: {type: integer, minimum: 0}
        ratePerSecond: {type: number, minimum: 0}
        children: {type: array, items: {$ref: "#/components/schemas/TreeNode"}}
        more: {type: integer, minimum: 1, description: number of children that are not included}
        actors: {type: integer, minimum: 0, description: number of all user actors; only for the user guardian}
        stateReason: {type: string, description: why the actor is suspended}
    Tree: {type: object, required: [kind, system, node, root], properties: {kind: {const: Tree}, dc: {type: string, description: the id of the datacenter}, system: {type: string}, node: {type: string}, root: {$ref: "#/components/schemas/TreeNode"}}}
    Kind:
      type: object
      required: [kind, name, type, from, accepts, audience, nodes]
      properties:
        kind: {const: Kind}
        name: {type: string}
        type: {enum: [actor, grain]}
        from: {type: string}
        accepts: {type: array, items: {type: string}, description: the handled message types; empty if the kind accepts any}
        exposes: {type: array, items: {type: string}, description: the types that the API for applications admits; absent if the kind declares none}
        audience:
          enum: [none, services, authorized, public]
          description: who may send those types and read the kind; `authorized` stands for the services and end users that the kind's `authorize` admits
        durable:
          type: object
          description: absent unless the kind stores its state
          required: [stateType, indexes]
          properties:
            stateType: {type: string}
            indexes:
              type: array
              description: the fields that queries can use
              items: {type: object, required: [field, type], properties: {field: {type: string}, type: {type: string, examples: [string, enum, google.protobuf.Timestamp]}, values: {type: array, items: {type: string}, description: of an enum}}}
        outcomes: {$ref: "#/components/schemas/Outcomes"}
        versions: {type: array, items: {$ref: "#/components/schemas/VersionOutcomes"}, description: absent unless the kind has run on a member that responds}
        nodes: {type: array, items: {type: string}, description: "the nodes that have registered the kind; in lists, only the node that responds"}
    KindList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Kind"}}}}
    TypeList: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [name], properties: {name: {type: string}, from: {type: string, description: the file of its descriptor set; absent if the type is compiled in}}}}}}
    Type:
      type: object
      required: [kind, name, fields, skeleton]
      properties:
        kind: {const: Type}
        name: {type: string}
        from: {type: string, description: the file of its descriptor set; absent if the type is compiled in}
        fields: {type: array, items: {type: object, required: [name, type, repeated], properties: {name: {type: string}, type: {type: string}, repeated: {type: boolean}}}}
        skeleton: {description: a valid message with all fields at their defaults and the first member of each oneof}
    ScheduleRequest:
      type: object
      additionalProperties: false
      required: [target]
      properties:
        target: {type: string, description: "the name of an actor, or grain/KIND/NAME"}
        ref: {type: string}
        inMs: {type: integer, minimum: 0}
        stored: {type: boolean, description: "false keeps the schedule out of the placement rules, so that it ends with this node, like one of application code"}
        everyMs: {type: integer, minimum: 1}
        cron: {type: string, description: "five fields as in Unix (1 is Monday), which are stored and returned as six; or six or seven that begin with the second (1 is Sunday)"}
        zone: {type: string, description: "the time zone of the cron expression: utc, local, or an IANA name such as Europe/Berlin; the default is utc; a stored schedule gets the name of the node's zone instead of local"}
        type: {type: string}
        message: {}
        raw: {type: string}
    Schedule:
      type: object
      required: [ref, target, kind, node, paused, stored, dueInMs]
      properties:
        ref: {type: string}
        target: {type: string, description: "the name, if the schedule follows a name, as an operator's does in a cluster with an actor registry; otherwise the address"}
        kind: {enum: [once, interval, cron]}
        stored: {type: boolean, description: "the schedule is in the placement rules and belongs to no node; `node` is then the member that responds, and with `nodes` only the member that was asked lists it"}
        node: {type: string}
        expression: {type: string}
        zone: {type: string, description: "the time zone of the cron expression: utc, local, or an IANA name such as Europe/Berlin"}
        everyMs: {type: integer}
        paused: {type: boolean}
        next: {$ref: "#/components/schemas/Time"}
        dueInMs: {type: integer}
    ReplicatedKey:
      type: object
      description: A deleted key has only kind, id, node and deletedAt.
      required: [kind, id, node]
      properties:
        kind: {const: ReplicatedKey}
        id: {type: string, examples: [online]}
        node: {type: string, description: the node that has this copy}
        type: {enum: [grow_only_counter, counter, register, set, map, flag, multi_register]}
        entries: {type: integer, minimum: 0, description: "the elements of a set, the keys of a map or the values of a register; 1 for other types"}
        size: {type: integer, minimum: 0, description: "an upper bound of the encoded size, in bytes"}
        hash: {type: string, description: the same on all goaktd nodes that have seen the same updates}
        deletedAt: {type: string, format: date-time}
        value: {description: "absent in lists. A number, a boolean, an element or null, an array of elements, or for a map an array of {key, type, value}. An element that is not primitive is {type, value}, or {type, bytes} with base64 if the node cannot decode it"}
    ReplicatedKeyList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ReplicatedKey"}}, next: {type: string}}}
    Topic:
      type: object
      required: [name, subscribers, node]
      properties:
        name: {type: string}
        subscribers: {type: integer, description: number of actors of this node}
        node: {type: string}
        nodes: {type: integer, description: number of nodes with subscribers; not in lists}
    Publication:
      type: object
      required: [type, time, messageType, message]
      properties:
        type: {const: message}
        time: {$ref: "#/components/schemas/Time"}
        messageType: {type: string}
        message: {}
    TopicList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Topic"}}, next: {type: string}}}
    ScheduleList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Schedule"}}}}
    Event:
      type: object
      required: [id, time, node, type]
      properties:
        id: {type: string}
        time: {$ref: "#/components/schemas/Time"}
        node: {type: string}
        dc: {type: string}
        type: {type: string}
        actor: {type: string}
        reason: {type: string}
        data: {type: object}
    EventList:
      type: object
      required: [items, last]
      properties:
        last: {type: string, description: "the most recent event of the node, for the parameter `after`"}
        missed: {type: integer, minimum: 1, description: number of events after `after` that are no longer stored}
        items: {type: array, items: {$ref: "#/components/schemas/Event"}}
    Gap: {type: object, required: [type], properties: {type: {const: gap}, missed: {type: integer, minimum: 1}, reason: {type: string}}}
    Heartbeat: {type: object, required: [type], properties: {type: {const: heartbeat}, id: {type: string, description: "id of the last event, to resume after it"}}}
    StreamEnd: {type: object, required: [type, reason], properties: {type: {const: end}, reason: {type: string}, problem: {$ref: "#/components/schemas/ShortProblem"}}}
    StreamObject: {anyOf: [{$ref: "#/components/schemas/Event"}, {$ref: "#/components/schemas/Gap"}, {$ref: "#/components/schemas/Heartbeat"}, {$ref: "#/components/schemas/StreamEnd"}]}
    LogLine: {type: object, additionalProperties: true, required: [ts, level, msg], properties: {ts: {type: string}, level: {type: string}, logger: {type: string}, msg: {type: string}}}
    LogList: {type: object, required: [items], properties: {last: {type: string, description: the value of `after` for the next request}, missed: {type: integer, description: lines after `after` that are no longer kept}, items: {type: array, items: {$ref: "#/components/schemas/LogLine"}}}}
    StateStore:
      type: object
      required: [kind, id, database, actors, emptyRows, messages, reminders, failedMessages, messageDelaySeconds, lastEvent, idempotencyKeys, lostActors, deadLetters]
      properties:
        kind: {const: StateStore}
        id: {type: string, description: identifies the database; a backup has the same id}
        database: {type: string, examples: [SQLite 3.40.1]}
        actors: {type: integer, minimum: 0, description: rows with a state}
        estimated: {type: boolean, description: "The tables are large, so actors, storedActors, emptyRows, messages, reminders, activities, expiries and idempotencyKeys are estimates."}
        storedActors: {type: integer, minimum: 0, description: spawned actors that outlast all nodes}
        emptyRows: {type: integer, minimum: 0, description: rows without a state}
        messages: {type: integer, minimum: 0, description: "waiting messages, without reminders"}
        reminders: {type: integer, minimum: 0, description: "those that grains have set"}
        activities: {type: integer, minimum: 0, description: including outcomes that await their handlers}
        expiries: {type: integer, minimum: 0, description: states with a time to live}
        failedMessages: {type: integer, minimum: 0, description: "messages and reminders that have failed and will be retried, without activities"}
        deadLetters: {type: integer, minimum: 0, description: messages and reminders that have used up their attempts}
        messageDelaySeconds: {type: number, minimum: 0, description: how long the oldest due message has been due}
        lastEvent: {type: integer, minimum: 0, description: "the number of events that the feed has had, including expired ones; not a cursor"}
        idempotencyKeys: {type: integer, minimum: 0, description: the stored keys of all actors}
        lease: {$ref: "#/components/schemas/StoreLease"}
        lostActors: {type: integer, minimum: 0, description: "actors that have lost committed changes, until that is acknowledged"}
        lostCommits: {type: integer, minimum: 0, description: "commits that the nodes have given up because of state.accept-loss, until that is acknowledged"}
    StoredState:
      type: object
      description: A query without states returns only kind and id.
      required: [kind, id]
      properties:
        kind: {const: StoredState}
        id: {type: string, examples: [account/4711]}
        version: {type: integer, minimum: 1}
        type: {type: string}
        size: {type: integer, minimum: 0, description: in bytes}
        state: {description: "absent in lists, except in a query with states; {\"@type\", \"@raw\"} with base64 if the type or one of its fields is unknown, or the bytes are corrupt"}
    StoredStateList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/StoredState"}}, next: {type: string}}}
    StoredStateCount: {type: object, required: [count], properties: {count: {type: integer, minimum: 0}, next: {type: string, description: "if there are more grains, the page from which to count on"}}}
    StateRequest:
      type: object
      additionalProperties: false
      required: [ifVersion, state]
      properties:
        ifVersion: {type: integer, minimum: 0, description: the stored version; 0 if the actor has no state}
        type: {type: string, description: by default the stored type}
        state: {description: the whole state in protobuf's JSON mapping}
    StateDeleted: {type: object, required: [id], properties: {id: {type: string}}}
    StateReassigned: {type: object, required: [system, previousSystem], properties: {system: {type: string}, previousSystem: {type: string, description: empty if the store had none}}}
    StateLossAcknowledged: {type: object, required: [lostActors], properties: {lostActors: {type: integer, minimum: 0}, lostCommits: {type: integer, minimum: 0, description: those that were known to be missing}}}
    BackupRequest: {type: object, additionalProperties: false, required: [file], properties: {file: {type: string, description: an absolute path that does not exist}}}
    StoredMessage:
      type: object
      required: [kind, id, to, of, attempts]
      properties:
        kind: {const: StoredMessage}
        id: {type: string, examples: [account/4711/17]}
        to: {type: string}
        due: {$ref: "#/components/schemas/Time", description: absent if the message is a dead letter}
        attempts: {type: integer, minimum: 0, description: attempts that have failed}
        maxAttempts: {type: integer, minimum: 1, description: absent if there is no limit}
        of: {enum: [message, reminder, activity, expiry, position], description: "an expiry ends the time to live of the state, and a position belongs to a projection"}
        name: {type: string, description: of the reminder or the activity}
        reminder: {type: string, description: "the name by which all but a message are addressed: NAME, activity:NAME, .expiry or .position"}
        activity:
          type: object
          description: of an activity that has no outcome yet
          required: [kind, id, running]
          properties: {kind: {type: string}, id: {type: string, description: the same in all attempts}, running: {type: boolean, description: an attempt has begun and not reported its end}}
        schedule: {type: string, description: of a recurring reminder, examples: [every 90s, "0 0 8 * * * UTC"]}
        error: {type: string, description: of the last attempt}
        from: {type: string}
        messageType: {type: string}
        message: {description: for operators and admins only}
    StoredMessageList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/StoredMessage"}}, next: {type: string}}}
    StoredEvent:
      type: object
      required: [kind, cursor, id, time, actor, number, messageType, message]
      properties:
        kind: {const: StoredEvent}
        cursor: {type: string, description: the value of after that continues behind this event}
        id: {type: string, description: the same in the feed and in the history of its grain}
        number: {type: integer, minimum: 1, description: in the history of its actor}
        time: {$ref: "#/components/schemas/Time"}
        actor: {type: string}
        messageType: {type: string}
        message: {}
    StoredEventList: {type: object, required: [items, next, hasMore], properties: {items: {type: array, items: {$ref: "#/components/schemas/StoredEvent"}}, next: {type: string, description: the value of after for the next page}, hasMore: {type: boolean, description: false if the reader has reached the end}}}
    RecordedEvent:
      type: object
      required: [cursor, number, messageType]
      properties:
        cursor: {type: string, description: in the history of its grain}
        number: {type: integer, minimum: 1}
        messageType: {type: string}
        message: {description: for operators and admins only}
    StoredFailure:
      type: object
      description: The members describe the last occurrence. Those that do not apply are absent.
      required: [of, firstTime, error]
      properties:
        of: {enum: [handler, activity, message, reminder, dead-letter]}
        firstTime: {$ref: "#/components/schemas/Time"}
        name: {type: string, description: of the activity or the reminder}
        messageType: {type: string}
        attempt: {type: integer, minimum: 1}
        error: {type: string}
        errorType: {type: string}
        place: {type: string, description: the frame of the stack that has thrown}
        stack: {type: string, description: one frame in each line; for operators and admins only}
        httpRequest: {type: string, description: the method and the URL without secrets; for operators and admins only}
        httpStatus: {type: integer}
        httpBody: {type: string, description: the beginning of the response; for operators and admins only}
        requestId: {type: string}
        traceId: {type: string}
        node: {type: string, description: the remoting address of the node on which it has occurred}
        nodeName: {type: string, description: "the name of that node, or its address if no member is known to have it"}
    TimelineEntry:
      type: object
      required: [kind, id, status, time, subject]
      properties:
        kind: {const: TimelineEntry}
        id: {type: string, description: unique in one response}
        status: {enum: [recorded, failed, accepted, pending, running, dead]}
        time: {$ref: "#/components/schemas/Time", description: "of an event, of the last occurrence of a failure, of the next attempt, of the last attempt of a dead letter, or the deadline of a deferred reply"}
        subject: {type: string, description: for people, examples: [activity charge]}
        summary: {type: string, description: one line for people}
        count: {type: integer, minimum: 1, description: the occurrences of a failure}
        event: {$ref: "#/components/schemas/RecordedEvent"}
        failure: {$ref: "#/components/schemas/StoredFailure"}
        waiting: {$ref: "#/components/schemas/StoredMessage"}
    Timeline:
      type: object
      required: [items, pending, hasState, hasEarlierEvents, hasMorePending]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/TimelineEntry"}}
        pending: {type: integer, minimum: 0, description: "the number of the items at the end that are pending, running or dead"}
        hasState: {type: boolean}
        hasEarlierEvents: {type: boolean}
        hasMorePending: {type: boolean, description: /v1/state/messages lists all messages}
    DeadLetter:
      type: object
      required: [id, time, node, from, to, type, reason, replayable]
      properties:
        id: {type: string}
        time: {$ref: "#/components/schemas/Time"}
        node: {type: string}
        from: {type: string}
        to: {type: string}
        type: {type: string}
        reason: {type: string}
        size: {type: integer, minimum: 0}
        replayable: {type: boolean, description: "false if the message is not kept, if its sender has got the error, or if it may have been committed without an idempotency key"}
        message: {}
    DeadLetterList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/DeadLetter"}}}}
    DeadLetterStats:
      type: object
      required: [kind, node, total, kept, byReason, byType, byReceiver]
      properties:
        kind: {const: DeadLetterStats}
        node: {type: string}
        total: {type: integer, minimum: 0}
        kept: {type: integer, minimum: 0}
        byReason: {type: array, items: {type: object, required: [reason, count], properties: {reason: {type: string}, count: {type: integer}}}}
        byType: {type: array, items: {type: object, required: [type, count], properties: {type: {type: string}, count: {type: integer}}}}
        byReceiver: {type: array, items: {type: object, required: [to, count], properties: {to: {type: string}, count: {type: integer}}}}
    ReplayRequest: {type: object, additionalProperties: false, required: [ids], properties: {ids: {type: array, items: {type: string}, minItems: 1}}}
    OperationFailure: {type: object, required: [id, kind, code, detail], properties: {id: {type: string}, kind: {type: string}, code: {type: string}, detail: {type: string}}}
    FailureList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/OperationFailure"}}, next: {type: string}}}
    Roll:
      type: object
      description: "The latest roll. Before the first one, it has only kind and revision."
      required: [kind, revision]
      properties:
        kind: {const: Roll}
        revision: {type: integer, minimum: 0}
        id: {type: string, description: of its operation}
        state: {type: string, x-extensible-enum: [checking, draining, drained, running, restarting, settling, watching, verifying, rejecting, taking-back, undoing, returning, paused, stopped, finished, undone, cancelled], description: "In draining and taking-back, the client drains the node; in running, verifying and undoing, it runs its command for the node. It does so once for each turn."}
        node: {type: string, description: the one that the state is about; only while the roll is unfinished}
        run: {type: string, description: the client that may take the next step}
        turn: {type: integer, minimum: 0}
        commandMayRun: {type: boolean, description: a command may still restart the node}
        rejection: {type: string, description: why the new version was rejected}
        failure: {$ref: "#/components/schemas/RollFailure"}
        refusal: {$ref: "#/components/schemas/RollFailure"}
        waitsFor: {type: string, description: "if it is absent, the next step can follow at once"}
        targets: {type: array, items: {type: string}, description: of the drain in the state taking-back}
        notes: {type: array, items: {type: string}}
        result:
          type: object
          properties:
            nodes: {type: array, items: {type: object, properties: {name: {type: string}, host: {type: string}, roll: {type: string, x-extensible-enum: [pending, unfinished, restarted, undone]}}}}
            tested: {type: array, items: {type: string}, description: the kinds that the new version has run}
            untested: {type: array, items: {type: string}}
    RollFailure: {type: object, description: "As failure, why the roll has stopped; as refusal, why this run cannot take a step.", properties: {code: {type: string}, detail: {type: string}, hint: {type: string}}}
    RollRequest:
      type: object
      description: The members without a description are the flags of goaktctl cluster roll.
      required: [run]
      additionalProperties: false
      properties:
        run: {type: string, description: identifies this run of the client}
        first: {type: boolean, description: true until a response has this run}
        revision: {type: integer, minimum: 0, description: of the last response}
        reportedTurn: {type: integer, minimum: 0, description: the turn whose command has ended}
        failureCode: {type: string, description: set if that command has failed; handlers-hang does not prevent an undo}
        failureDetail: {type: string, description: why it has failed}
        failureHint: {type: string, description: the remedy}
        commandHash: {type: string, description: identifies the command that updates a node}
        execTimeoutMs: {type: integer, minimum: 0}
        stableMs: {type: integer, minimum: 0}
        waitTimeoutMs: {type: integer, minimum: 0}
        ignore: {type: array, items: {type: string}}
        members: {type: integer, minimum: 0}
        canaries: {type: integer, minimum: 0}
        amend: {type: boolean}
        takeOver: {type: boolean}
        force: {type: boolean}
        verify: {type: boolean, description: the client has a command that verifies a node}
        undo: {type: boolean, description: the client has a command that restores the old version}
    Operation:
      type: object
      required: [kind, id, type, target, state, by, requestId, createdAt, cancellable, progress, failures, failuresTruncated]
      properties:
        kind: {const: Operation}
        id: {type: string, pattern: "^op-"}
        type: {type: string, x-extensible-enum: [actor.move, actor.restore, cluster.roll, dc.evacuate, dc.promote, deadletter.replay, debug.bundle, grain.move, index.backfill, node.drain, node.leave, node.shutdown, placement.move, placement.rebalance, state.backup, state.erase, state.prune]}
        target: {type: string}
        state: {enum: [pending, running, cancelling, succeeded, failed, partial, cancelled, unknown], description: "unknown: its node has ended before it stored a result"}
        node: {type: string, description: "the node that ran it, if it comes from the history. There, it has the first 100 failures and no file, and `result.omitted` names the members of the result that were too large"}
        phase: {type: string}
        by: {type: string}
        requestId: {type: string}
        createdAt: {$ref: "#/components/schemas/Time"}
        startedAt: {$ref: "#/components/schemas/Time"}
        finishedAt: {$ref: "#/components/schemas/Time"}
        deadline: {$ref: "#/components/schemas/Time"}
        cancellable: {type: boolean}
        progress: {type: object, required: [total, done, failed, skipped], properties: {total: {type: integer}, done: {type: integer}, failed: {type: integer}, skipped: {type: integer}, ratePerSecond: {type: number}, etaSeconds: {type: number}}}
        failures: {type: array, items: {$ref: "#/components/schemas/OperationFailure"}}
        failuresTruncated: {type: integer, minimum: 0}
        problem: {$ref: "#/components/schemas/ShortProblem"}
        result: {type: object, description: "If a drain, leave, move, rebalance or evacuation has lost something, `losses` is an array of Loss. The result of a drain, move or rebalance: `actors`, each with name, from, to, reason and the outcome moved, failed, stayed, unattempted, gone, restarted or lost; one that has stayed also has the `reasonCode` of a Plan, or no-longer-needed; and `remaining`, the number of those that are failed, stayed or unattempted. If a drain has deactivated grains, or a rebalance has moved grains or found them uneven, `grains` is the number of those that have left their node; the rebalance also has `grainMoves`, each with kind, from, to, planned, moved and reason, and by work with the name of the grain. If a drain has waited for tells, `waitingTells` is the number of those that still depend on the node. A drain or leave of a node has up to 1,000 `schedules` that end with it, each with ref, target and reason; `schedulesTruncated` counts the others. The `detail` of its plan has the same two members. A dc.evacuate has `actors`, `remaining` and `grains` as a drain does, `successor`, and `store` once the successor serves it. A dc.promote has `store`, `formerOwner` and, if the datacenter was drained, `activated`. Both have `warnings`, as the `detail` of their plans does"}
    OperationList: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Operation"}}}}
