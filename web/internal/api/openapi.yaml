openapi: 3.0.3
info:
  title: fakekafka HTTP API
  version: "1"
  license: {name: Apache-2.0}
  description: |
    Inspects and controls a fakekafka cluster.

    Every request other than GET needs `Content-Type: application/json`, even without a body.
    A body has at most 8 MiB. A token is required if one is configured, if the server listens
    beyond loopback, or if the broker requires authentication. Later releases may add fields
    to responses. A query parameter that is repeated with another value gets the status 400,
    except that the first `timeout` applies.

    A path with `wait/` or `check/` is an assertion. If it fails, the status is 409 and the error has
    the message of the Go API. Any request that does not fit in the command's memory limit gets 409 too.
security:
  - {}
  - token: []

paths:
  /healthz:
    get:
      operationId: getHealth
      summary: Check that fakekafka is running
      security: []
      responses:
        "200":
          description: The cluster has started.
          content:
            application/json:
              schema:
                type: object
                required: [status]
                properties:
                  status: {type: string, enum: [ok]}
        "503": {$ref: "#/components/responses/Error"}
        4XX: {$ref: "#/components/responses/Error"}
  /metrics:
    get:
      operationId: getMetrics
      summary: Get lag, offsets and fetch session counts for Prometheus
      responses:
        "200": {$ref: "#/components/responses/Text"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/cluster:
    get:
      operationId: getCluster
      summary: Describe the cluster
      responses:
        "200":
          description: The cluster.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Cluster"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/diagnoses:
    get:
      operationId: listDiagnoses
      summary: List likely mistakes of clients
      responses:
        "200":
          description: The diagnoses.
          content:
            application/json:
              schema:
                type: object
                required: [diagnoses]
                properties:
                  diagnoses: {type: array, items: {$ref: "#/components/schemas/Diagnosis"}}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/clock/fast-forward:
    post:
      operationId: fastForward
      summary: Move the brokers' clock forward
      description: Timers fire in order. Members that are connected and not paused do not expire.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [duration]
              properties:
                duration: {$ref: "#/components/schemas/Duration"}
      responses:
        "200":
          description: The brokers' new time.
          content:
            application/json:
              schema:
                type: object
                required: [now]
                properties:
                  now: {type: string, format: date-time}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/timeline:
    get:
      operationId: listEvents
      summary: List events in the order they happened
      parameters:
        - {$ref: "#/components/parameters/OnlyGroup"}
        - {name: from, in: query, description: "The first sequence number. 0 means the first since the start or the last reset.", schema: {type: integer, format: int64, minimum: 0, default: 0}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}}
        - {name: last, in: query, description: "In place of limit: the last N events of commits and transactions, and the last N other events. These can be older than the events that limit reaches.", schema: {type: integer, minimum: 1, maximum: 10000}}
      responses:
        "200":
          description: A page of events.
          content:
            application/json:
              schema:
                type: object
                required: [events, next, more, dropped]
                properties:
                  events: {type: array, items: {$ref: "#/components/schemas/Event"}}
                  next: {type: integer, format: int64, description: The value of `from` for the next request.}
                  more: {type: boolean}
                  dropped: {type: integer, format: int64, description: "Requested events that the history no longer holds, including those from before a reset."}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/timeline.txt:
    get:
      operationId: getTimelineText
      summary: Get the timeline as a table for people to read
      description: Commits that repeat an offset share one row.
      parameters:
        - {$ref: "#/components/parameters/OnlyGroup"}
        - {name: last, in: query, description: "The maximum number of rows. Old commits are omitted before other events.", schema: {type: integer, minimum: 1}}
      responses:
        "200": {$ref: "#/components/responses/Text"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/chart.html:
    get:
      operationId: getChartDocument
      summary: Download the rebalance charts as one self-contained file
      parameters: [{$ref: "#/components/parameters/OnlyGroup"}]
      responses:
        "200":
          description: An HTML document.
          content:
            text/html: {}
        4XX: {$ref: "#/components/responses/Error"}

  /api/v1/brokers:
    get:
      operationId: listBrokers
      summary: List brokers, including the stopped ones
      responses:
        "200":
          description: The brokers.
          content:
            application/json:
              schema:
                type: object
                required: [brokers]
                properties:
                  brokers: {type: array, items: {$ref: "#/components/schemas/Broker"}}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/brokers/{id}/stop:
    parameters: [{$ref: "#/components/parameters/ID"}]
    post:
      operationId: stopBroker
      summary: Stop a broker
      description: Its leaders and coordinators move to other brokers. This API works even if all brokers are stopped.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                kill: {type: boolean, default: false, description: "Closes the connections first, as a crash does."}
      responses:
        "204": {description: The broker has stopped.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/brokers/{id}/start:
    parameters: [{$ref: "#/components/parameters/ID"}]
    post:
      operationId: startBroker
      summary: Start a stopped broker on its previous port
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: The broker accepts connections.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/clients/{client}/connections:
    parameters: [{name: client, in: path, required: true, description: "A client ID or an instance's name.", schema: {type: string}}]
    delete:
      operationId: dropConnections
      summary: Close all connections of a client
      description: The client can reconnect at once. The broker logs a warning if no such client has ever sent a request.
      responses:
        "200":
          description: The connections are closed.
          content:
            application/json:
              schema:
                type: object
                required: [dropped]
                properties:
                  dropped: {type: integer, description: The number of connections that were open.}
        4XX: {$ref: "#/components/responses/Error"}

  /api/v1/topics:
    get:
      operationId: listTopics
      summary: List topics, without their partitions
      responses:
        "200":
          description: The topics, sorted by name.
          content:
            application/json:
              schema:
                type: object
                required: [topics]
                properties:
                  topics: {type: array, items: {$ref: "#/components/schemas/Topic"}}
        4XX: {$ref: "#/components/responses/Error"}
    post:
      operationId: createTopic
      summary: Create a topic
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
                partitions: {type: integer, minimum: 1, maximum: 10000, default: 1}
                replicas: {type: integer, minimum: 1, description: By default the broker's default.replication.factor.}
                configs: {type: object, additionalProperties: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Topic"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}:
    parameters: [{$ref: "#/components/parameters/Topic"}]
    get:
      operationId: getTopic
      summary: Describe a topic and its partitions
      responses:
        "200": {$ref: "#/components/responses/Topic"}
        4XX: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteTopic
      summary: Delete a topic
      responses:
        "204": {description: The topic is deleted.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/partitions:
    parameters: [{$ref: "#/components/parameters/Topic"}]
    post:
      operationId: growTopic
      summary: Raise the number of partitions
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [count]
              properties:
                count: {type: integer, minimum: 1, maximum: 10000, description: The new total.}
      responses:
        "200": {$ref: "#/components/responses/Topic"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/leader:
    parameters: [{$ref: "#/components/parameters/Topic"}]
    post:
      operationId: moveLeader
      summary: Make a running broker the leader of a partition
      description: The leader epoch increases. If the broker already leads the partition, nothing changes.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [partition, broker]
              properties:
                partition: {type: integer, minimum: 0}
                broker: {type: integer, description: The ID of the new leader.}
      responses:
        "200": {$ref: "#/components/responses/Topic"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/compact:
    parameters: [{$ref: "#/components/parameters/Topic"}]
    post:
      operationId: compactTopic
      summary: Run the log cleaner on a topic now
      description: The cleaner also covers the active segment. The status is 409 if cleanup.policy lacks compact, and 400 for an internal topic.
      responses:
        "204": {description: The cleaner has finished.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/configs:
    parameters: [{$ref: "#/components/parameters/Topic"}]
    get:
      operationId: listTopicConfigs
      summary: List the configs that apply to a topic
      responses:
        "200": {$ref: "#/components/responses/Configs"}
        4XX: {$ref: "#/components/responses/Error"}
    post:
      operationId: setTopicConfig
      summary: Set or reset one config of a topic
      description: An invalid value gets status 400 with Kafka's error, and changes nothing.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name, value]
              properties:
                name: {type: string}
                value: {type: string, nullable: true, description: "With null, the broker's value or the default applies again."}
      responses:
        "200": {$ref: "#/components/responses/Configs"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/groups:
    parameters: [{$ref: "#/components/parameters/Topic"}]
    get:
      operationId: listTopicGroups
      summary: List the groups that subscribe to a topic or have offsets in it
      responses:
        "200":
          description: The groups, sorted by ID. Their lag counts only this topic.
          content:
            application/json:
              schema:
                type: object
                required: [groups]
                properties:
                  groups: {type: array, items: {$ref: "#/components/schemas/Group"}}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/records:
    parameters: [{$ref: "#/components/parameters/Topic"}]
    get:
      operationId: listRecords
      summary: Read or search records
      description: |
        Partitions are merged by timestamp, and each stays in offset order. The work of a request is
        bounded, so a page can be short or empty. Continue until `next` is absent.
      parameters:
        - {$ref: "#/components/parameters/Partition"}
        - {$ref: "#/components/parameters/Offset"}
        - {$ref: "#/components/parameters/Time"}
        - {$ref: "#/components/parameters/Cursor"}
        - {$ref: "#/components/parameters/Search"}
        - {$ref: "#/components/parameters/Isolation"}
        - {$ref: "#/components/parameters/Truncate"}
        - {$ref: "#/components/parameters/Decoded"}
        - {name: order, in: query, schema: {type: string, enum: [oldest, newest], default: oldest}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
      responses:
        "200": {$ref: "#/components/responses/Records"}
        4XX: {$ref: "#/components/responses/Error"}
    post:
      operationId: produce
      summary: Produce records
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [records]
              properties:
                records: {type: array, minItems: 1, maxItems: 100000, items: {$ref: "#/components/schemas/NewRecord"}}
                partitioner: {type: string, enum: [java, librdkafka, sarama], description: "Places keys as this client does. By default the broker's own setting applies."}
      responses:
        "200":
          description: The records can be fetched.
          content:
            application/json:
              schema:
                type: object
                required: [produced]
                properties:
                  produced: {type: integer}
        4XX: {$ref: "#/components/responses/Error"}
    delete:
      operationId: emptyTopic
      summary: Delete all records of a topic
      description: Offsets continue where they were, and groups keep theirs. The topic may be compacted.
      responses:
        "204": {description: The records are deleted.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/wait/records:
    parameters: [{$ref: "#/components/parameters/Topic"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitRecords
      summary: Wait until a number of records match, and return them
      description: The topic need not exist yet. The records may have up to 64 MiB in total.
      parameters:
        - {$ref: "#/components/parameters/Partition"}
        - {$ref: "#/components/parameters/Offset"}
        - {$ref: "#/components/parameters/Time"}
        - {$ref: "#/components/parameters/Cursor"}
        - {$ref: "#/components/parameters/Search"}
        - {$ref: "#/components/parameters/Isolation"}
        - {$ref: "#/components/parameters/Truncate"}
        - {$ref: "#/components/parameters/Decoded"}
        - {name: count, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1}}
      responses:
        "200": {$ref: "#/components/responses/Records"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/wait/matches:
    parameters: [{$ref: "#/components/parameters/Topic"}, {$ref: "#/components/parameters/Timeout"}]
    post:
      operationId: waitMatches
      summary: Wait until the unmatched records satisfy an expectation, and mark them as matched
      description: |
        The topic need not exist yet. The wait fails at once if no further record could help.
      parameters:
        - {$ref: "#/components/parameters/Isolation"}
        - {$ref: "#/components/parameters/Truncate"}
        - {$ref: "#/components/parameters/Decoded"}
      requestBody: {$ref: "#/components/requestBodies/Expectation"}
      responses:
        "200": {$ref: "#/components/responses/Matches"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/check/matches:
    parameters: [{$ref: "#/components/parameters/Topic"}, {$ref: "#/components/parameters/Timeout"}]
    post:
      operationId: checkMatches
      summary: Check that the unmatched records satisfy an expectation, and mark them as matched
      parameters:
        - {$ref: "#/components/parameters/Isolation"}
      requestBody: {$ref: "#/components/requestBodies/Expectation"}
      responses:
        "200": {$ref: "#/components/responses/Notes"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/topics/{topic}/check/no-more:
    parameters: [{$ref: "#/components/parameters/Topic"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkNoMore
      summary: Check that every record has been matched
      parameters:
        - {$ref: "#/components/parameters/Isolation"}
      responses:
        "200": {$ref: "#/components/responses/Notes"}
        4XX: {$ref: "#/components/responses/Error"}

  /api/v1/subjects:
    get:
      operationId: listSubjects
      summary: List the subjects of the schema registry
      responses:
        "200":
          description: The subjects that are not deleted, sorted by name.
          content:
            application/json:
              schema:
                type: object
                required: [subjects]
                properties:
                  url: {type: string, description: "The registry's URL. Absent if there is no registry."}
                  subjects: {type: array, items: {$ref: "#/components/schemas/Subject"}}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/schema:
    get:
      operationId: getSchema
      summary: Return one version of a subject
      parameters:
        - {name: subject, in: query, required: true, schema: {type: string}}
        - {name: version, in: query, description: The latest by default., schema: {type: integer, minimum: 1}}
      responses:
        "200":
          description: The version.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Schema"}
        4XX: {$ref: "#/components/responses/Error"}

  /api/v1/groups:
    get:
      operationId: listGroups
      summary: List groups, without their assignor, members and offsets
      responses:
        "200":
          description: The groups, sorted by ID.
          content:
            application/json:
              schema:
                type: object
                required: [groups]
                properties:
                  groups: {type: array, items: {$ref: "#/components/schemas/Group"}}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}:
    parameters: [{$ref: "#/components/parameters/Group"}]
    get:
      operationId: getGroup
      summary: Describe a group, its members and its offsets
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
    delete:
      operationId: deleteGroup
      summary: Delete a group without members, and its offsets
      responses:
        "204": {description: The group is deleted.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/chart:
    parameters: [{$ref: "#/components/parameters/Group"}]
    get:
      operationId: getChart
      summary: Get the data of the rebalance chart
      responses:
        "200":
          description: The chart.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Chart"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/stable:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitStable
      summary: Wait until the group is stable with a number of members
      parameters:
        - {name: members, in: query, required: true, schema: {type: integer, minimum: 0}}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/lag:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Only"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitLag
      summary: Wait until the group's lag is at most a number
      parameters:
        - {name: max, in: query, schema: {type: integer, format: int64, minimum: 0, default: 0}}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/lag:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Only"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkLag
      summary: Check that the group's lag is exactly a number
      parameters:
        - {name: lag, in: query, schema: {type: integer, format: int64, minimum: 0, default: 0}}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/fetching:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Only"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitFetching
      summary: Wait until every partition has an owner that fetches it
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/committed:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitCommitted
      summary: Wait until the committed offset is at least a number
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/OneOffset"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/committed:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkCommitted
      summary: Check that the committed offset is exactly a number
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/OneOffset"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/owner:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitOwner
      summary: Wait until a member owns a partition
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/Owner"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/owner:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkOwner
      summary: Check that a member owns a partition
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/Owner"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/left:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkLeft
      summary: Check that a name has no member now, and that its latest members asked to leave
      parameters:
        - {$ref: "#/components/parameters/Owner"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/assignment:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    post:
      operationId: waitAssignment
      summary: Wait until the group is stable with exactly this assignment
      requestBody: {$ref: "#/components/requestBodies/Assignment"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/assignment:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    post:
      operationId: checkAssignment
      summary: Check that the group is stable with exactly this assignment
      requestBody: {$ref: "#/components/requestBodies/Assignment"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/balanced:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Only"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitBalanced
      summary: Wait until the group is stable, and its partitions have owners and are spread evenly
      description: It admits no client in lockstep.
      parameters:
        - name: topics
          in: query
          explode: false
          description: Each of these topics must be spread evenly. By default the partitions of all topics count together.
          schema: {type: array, minItems: 1, items: {type: string}}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/balanced:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkBalanced
      summary: Check that the partitions are spread evenly
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/sticky:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkSticky
      summary: Check that the latest rebalance moved no more partitions than it had to
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/no-double-owner:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkNoDoubleOwner
      summary: Check that no partition ever had two owners
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/nothing-skipped:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Only"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkNothingSkipped
      summary: Check that no owner ever fetched past records that the group has not received
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/safe-commits:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Only"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkSafeCommits
      summary: Check that no commit could lose or repeat records
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/handled:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Only"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkHandled
      summary: Check that every committed record was reported as handled before its commit
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/handled-once:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Only"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkHandledOnce
      summary: Check that every committed record was reported as handled before its commit, and none twice
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/handled:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      operationId: markHandled
      summary: Report that the application has finished a record
      requestBody: {$ref: "#/components/requestBodies/Handled"}
      responses:
        "204": {description: The report is recorded.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/acquired:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitAcquired
      summary: Wait until members of a share group have locked records
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/Offsets"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/acknowledged:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitAcknowledged
      summary: Wait until a share group has accepted records
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/Offsets"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/acknowledged:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkAcknowledged
      summary: Check that a share group has accepted records
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/Offsets"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/archived:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitArchived
      summary: Wait until a share group has archived records
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/Offsets"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/archived:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkArchived
      summary: Check that a share group has archived records
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/Offsets"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/wait/delivery-count:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitDeliveryCount
      summary: Wait until a record's delivery count in a share group is at least a number
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/OneOffset"}
        - {$ref: "#/components/parameters/DeliveryCount"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/delivery-count:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkDeliveryCount
      summary: Check that a record's delivery count in a share group is exactly a number
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
        - {$ref: "#/components/parameters/OneOffset"}
        - {$ref: "#/components/parameters/DeliveryCount"}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/check/nothing-archived:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Only"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkNothingArchived
      summary: Check that a share group has given up on no record
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/lockstep:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      operationId: lockstep
      summary: Let the group grow only when wait/stable asks for more members
      description: The group need not exist. Lockstep lasts until it is deleted, or until the next release or reset.
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: The group is in lockstep.}
        4XX: {$ref: "#/components/responses/Error"}
    delete:
      operationId: endLockstep
      summary: End lockstep, and admit the members that wait
      responses:
        "204": {description: The group is not in lockstep.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/expect-members:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      operationId: expectMembers
      summary: Delay the group's next assignment until it has a number of members
      description: |
        The group need not exist. After 10s it continues with the members that it has. In lockstep this
        admits clients as wait/stable does, but returns at once and has no time limit. Send it before
        you call a client's start method that returns only after the join. A second request replaces
        the first, and a release ends it.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [members]
              properties:
                members: {type: integer, minimum: 1}
      responses:
        "204": {description: The group expects the members.}
        4XX: {$ref: "#/components/responses/Error"}
    get:
      operationId: expectedMembers
      summary: Return the number of members that the group still expects
      responses:
        "200":
          description: The group's expectation.
          content:
            application/json:
              schema:
                type: object
                required: [members]
                properties:
                  members: {type: integer, description: "The number that was posted, or 0 if no expectation is in effect."}
        4XX: {$ref: "#/components/responses/Error"}
    delete:
      operationId: cancelExpectation
      summary: Let the group continue with the members that it has
      description: A group in lockstep stays in lockstep, and its waiting clients keep waiting.
      responses:
        "204": {description: The group expects no members.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/admit:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      operationId: admit
      summary: Name the clients that enter at the next admission of a group in lockstep
      description: |
        That admission waits for each of them and includes no other. It still needs wait/stable or
        expect-members. A second request replaces the first.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [names]
              properties:
                names: {type: array, minItems: 1, maxItems: 1000, items: {type: string}, description: "Names of instances, client IDs or values of group.instance.id."}
      responses:
        "204": {description: The names are recorded.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/rebalance:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      operationId: rebalance
      summary: Start a rebalance
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: The rebalance has started.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/coordinator:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      operationId: moveCoordinator
      summary: Make a running broker the group's coordinator
      description: |
        Members get NOT_COORDINATOR, find the new coordinator and keep their generation or epoch. If the
        broker is already the coordinator, nothing changes. The group need not exist.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [broker]
              properties:
                broker: {type: integer, description: The ID of the new coordinator.}
      responses:
        "204": {description: The broker is the coordinator.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/reload-coordinator:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      operationId: reloadCoordinator
      summary: Make the group's coordinator reload its state, as after a restart
      description: Waiting requests get NOT_COORDINATOR. Members keep their generation or epoch. The group need not exist.
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: The state is reloaded.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/committed:
    parameters: [{$ref: "#/components/parameters/Group"}]
    get:
      operationId: getCommitted
      summary: Return the committed offset of a partition
      description: |
        The group need not exist or subscribe to the topic. A share group commits no offsets. The status
        is 409 while the group's coordinator is not running.
      parameters:
        - {$ref: "#/components/parameters/TopicName"}
        - {$ref: "#/components/parameters/OnePartition"}
      responses:
        "200":
          description: The committed offset.
          content:
            application/json:
              schema:
                type: object
                required: [offset]
                properties:
                  offset: {type: integer, format: int64, nullable: true, description: It is null if there is none.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/offsets:
    parameters: [{$ref: "#/components/parameters/Group"}]
    post:
      operationId: resetOffsets
      summary: Reset the committed offsets of a group without members
      description: Creates the group if it does not exist.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              properties:
                to: {type: string, enum: [earliest, latest, offset, time]}
                topic: {type: string, description: By default every topic in which the group has an offset.}
                partition: {type: integer, minimum: 0, description: All by default.}
                offset: {type: integer, format: int64, minimum: 0, description: An offset outside the log moves to its nearest end.}
                time: {type: string, format: date-time}
                dry_run: {type: boolean, description: Returns the changes without making them.}
      responses:
        "200": {$ref: "#/components/responses/Group"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/members/{member}/pause:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Member"}]
    post:
      operationId: pauseMember
      summary: Stop responding to a member's client, as if its process hung
      description: Clients that share a client ID pause together.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                scope: {type: string, enum: [everything, group], default: everything, description: With `group` the client still fetches and produces.}
      responses:
        "204": {description: The client is paused.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/members/{member}/resume:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Member"}]
    post:
      operationId: resumeMember
      summary: End a pause, even if the member has expired
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: The client continues.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/members/{member}/evict:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Member"}]
    post:
      operationId: evictMember
      summary: Remove a member, as its session timeout would
      description: A running client joins again. Pause it first to keep it out.
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: The member is removed.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/groups/{group}/members/{member}/fence:
    parameters: [{$ref: "#/components/parameters/Group"}, {$ref: "#/components/parameters/Member"}]
    post:
      operationId: fenceMember
      summary: Make a member's next request fail, as if another process had replaced it
      description: A dynamic member joins again. A static member gets FENCED_INSTANCE_ID and keeps its place.
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: The member is fenced.}
        4XX: {$ref: "#/components/responses/Error"}

  /api/v1/instances/{instance}:
    parameters: [{$ref: "#/components/parameters/Instance"}]
    post:
      operationId: startInstance
      summary: Get the bootstrap address of a named instance of a service
      description: |
        All clients that use the address are known by the instance's name, in place of their client IDs.
        The address needs the TLS and SASL settings of the first listener. Send this just before each
        start of the instance: waits on lag and idleness then wait up to 5s for its first join, fetch
        or write.

        A name keeps its address until a crash. A start after a stop or a crash skips the session and
        transaction timeouts of the previous run. There can be 256 names, and a reset removes them.
        The status is 409 if the address would be loopback and the request comes from another host,
        as with a broker in a container.
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "200":
          description: The instance.
          content:
            application/json:
              schema:
                type: object
                required: [name, bootstrap]
                properties:
                  name: {type: string}
                  bootstrap: {type: string, description: "The value for bootstrap.servers: one address for each broker, separated by commas."}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/instances/{instance}/stopping:
    parameters: [{$ref: "#/components/parameters/Instance"}]
    post:
      operationId: beginInstanceStop
      summary: Mark an instance as stopping, before you close its clients
      description: Its members then leave each group together, in one rebalance. This does nothing after a crash.
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: The instance is stopping.}
        4XX: {$ref: "#/components/responses/Error"}
    delete:
      operationId: endInstanceStop
      summary: End the mark, after the instance's clients have closed
      description: Waits no longer wait for the instance. Its address keeps working.
      responses:
        "204": {description: The leaves that its clients have sent are applied.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/instances/{instance}/crash:
    parameters: [{$ref: "#/components/parameters/Instance"}]
    post:
      operationId: crashInstance
      summary: Cut an instance off, so that it cannot flush, commit or leave
      description: |
        Its members and open transactions remain until they time out, or until it is started again.
        check/faults reports a crash that has cut nothing off.
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: "Its connections are closed, and its address no longer works."}
        4XX: {$ref: "#/components/responses/Error"}

  /api/v1/sessions:
    get:
      operationId: listSessions
      summary: List incremental fetch sessions
      responses:
        "200":
          description: The sessions of all brokers.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Sessions"}
        4XX: {$ref: "#/components/responses/Error"}
    delete:
      operationId: evictAllSessions
      summary: Evict all fetch sessions
      description: That includes a session whose first fetch is still waiting for records, and which is not listed yet.
      responses:
        "200":
          description: The sessions are evicted.
          content:
            application/json:
              schema:
                type: object
                required: [evicted]
                properties:
                  evicted: {type: integer, description: Their number.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/sessions/{id}:
    parameters: [{$ref: "#/components/parameters/ID"}]
    delete:
      operationId: evictSession
      summary: Evict a fetch session, as a full cache would
      responses:
        "204": {description: The session is evicted.}
        4XX: {$ref: "#/components/responses/Error"}

  /api/v1/faults:
    get:
      operationId: listFaults
      summary: List the faults that were added over HTTP
      responses:
        "200":
          description: The faults, in the order in which they apply.
          content:
            application/json:
              schema:
                type: object
                required: [faults]
                properties:
                  faults: {type: array, items: {$ref: "#/components/schemas/Fault"}}
        4XX: {$ref: "#/components/responses/Error"}
    post:
      operationId: addFault
      summary: Add a fault, up to 1,000 at a time
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/FaultRule"}
      responses:
        "200": {$ref: "#/components/responses/Fault"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/faults/{id}:
    parameters: [{$ref: "#/components/parameters/ID"}]
    delete:
      operationId: removeFault
      summary: Remove a fault, or release a hold
      responses:
        "204": {description: The fault is removed.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/faults/{id}/wait/count:
    parameters: [{$ref: "#/components/parameters/ID"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitFaultCount
      summary: Wait until a rule has acted on a number of requests
      parameters:
        - {$ref: "#/components/parameters/Min"}
      responses:
        "200": {$ref: "#/components/responses/Fault"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/faults/{id}/wait/held:
    parameters: [{$ref: "#/components/parameters/ID"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitHeld
      summary: Wait until a hold blocks something
      responses:
        "200": {$ref: "#/components/responses/Fault"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/check/faults:
    parameters: [{$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: checkFaults
      summary: Check that every rule has acted, unless it is optional
      description: |
        Removed rules count too. The holds of steps do not.
        The check also fails after dropping the connections of a client that has never sent a request.
        It fails after the hold of a step, or a wait for 0 members, if no client has asked for that group and only other groups have existed.
        It fails too if no client has ever used an address of a crashed instance, and a consumer has connected to the
        cluster's address between the instance's start and its crash.
      responses:
        "200": {$ref: "#/components/responses/Passed"}
        4XX: {$ref: "#/components/responses/Error"}

  /api/v1/wait/idle:
    parameters: [{$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitIdle
      summary: Wait until no request is in flight and every group with members is stable and has no lag
      responses:
        "200": {$ref: "#/components/responses/Passed"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/wait/requests:
    parameters: [{$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitRequests
      summary: Wait until a number of requests have arrived
      parameters:
        - {name: api, in: query, required: true, description: "Kafka's name of the request, or AnyAPI.", schema: {type: string}}
        - {name: client, in: query, description: A client ID., schema: {type: string}}
        - {$ref: "#/components/parameters/OnlyGroup"}
        - {name: broker, in: query, schema: {type: integer, minimum: 0}}
        - {$ref: "#/components/parameters/Min"}
      responses:
        "200":
          description: The requests have arrived.
          content:
            application/json:
              schema:
                type: object
                required: [count]
                properties:
                  count: {type: integer}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/wait/sessions-reopened:
    parameters: [{$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitSessionsReopened
      summary: Wait until the clients of all evicted fetch sessions have opened new ones
      responses:
        "200": {$ref: "#/components/responses/Passed"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/transactions/{transaction}/wait/state:
    parameters: [{$ref: "#/components/parameters/Transaction"}, {$ref: "#/components/parameters/Timeout"}]
    get:
      operationId: waitTransaction
      summary: Wait until a transactional ID is in a state
      parameters:
        - {name: state, in: query, required: true, schema: {type: string, enum: [Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit, CompleteAbort]}}
      responses:
        "200": {$ref: "#/components/responses/Passed"}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/delays:
    delete:
      operationId: endDelays
      summary: Let the requests that faults are delaying continue
      responses:
        "204": {description: The delays have ended. The faults still delay later requests.}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/release:
    post:
      operationId: release
      summary: End all pauses, holds, delays, lockstep, expect-members and stops of instances, and remove all faults
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "200":
          description: Clients can close. Stopped brokers stay stopped.
          content:
            application/json:
              schema:
                type: object
                required: [still_held]
                properties:
                  still_held: {type: array, items: {type: string}, description: "The holds that were blocking something. Each would fail a Go test."}
        4XX: {$ref: "#/components/responses/Error"}
  /api/v1/reset:
    post:
      operationId: reset
      summary: Return the broker to its state after startup
      description: |
        A new cluster replaces the old one, with the same flags, addresses and CA. All Kafka connections
        close, requests in progress get 409, and earlier cursors get 410. Fault IDs and the timeline's
        sequence numbers continue. The status is 409 with `-data-dir`, if `-load` read a pipe,
        and for a cluster that a Go program serves.
      requestBody: {$ref: "#/components/requestBodies/Empty"}
      responses:
        "204": {description: The new broker accepts connections.}
        4XX: {$ref: "#/components/responses/Error"}

components:
  securitySchemes:
    token: {type: http, scheme: bearer}

  parameters:
    ID: {name: id, in: path, required: true, schema: {type: integer}}
    Topic: {name: topic, in: path, required: true, schema: {type: string}}
    Group: {name: group, in: path, required: true, schema: {type: string}}
    Member: {name: member, in: path, required: true, description: "An instance's name, a client ID, a group.instance.id or a member ID.", schema: {type: string}}
    Instance: {name: instance, in: path, required: true, description: "UTF-8 text of at most 255 bytes, without control characters.", schema: {type: string}}
    Transaction: {name: transaction, in: path, required: true, description: A transactional ID., schema: {type: string}}
    TopicName: {name: topic, in: query, required: true, schema: {type: string}}
    OnePartition: {name: partition, in: query, required: true, schema: {type: integer, minimum: 0}}
    OneOffset: {name: offset, in: query, required: true, schema: {type: integer, format: int64, minimum: 0}}
    Offsets: {name: offsets, in: query, required: true, explode: false, schema: {type: array, minItems: 1, items: {type: integer, format: int64, minimum: 0}}}
    Owner: {name: member, in: query, required: true, description: "An instance's name, a client ID, a group.instance.id or a member ID.", schema: {type: string}}
    DeliveryCount: {name: count, in: query, required: true, schema: {type: integer, minimum: 0}}
    Min: {name: min, in: query, schema: {type: integer, minimum: 0, default: 1}}
    Only:
      name: only
      in: query
      explode: false
      description: |
        Limits the check to these topics, which the group must read. Use it if the group subscribes to a
        topic that it never reads. Other assertions on a group accept and ignore it.
      schema: {type: array, minItems: 1, items: {type: string}}
    OnlyGroup: {name: group, in: query, description: All groups by default., schema: {type: string}}
    Partition: {name: partition, in: query, description: All by default., schema: {type: integer, minimum: 0}}
    Offset:
      name: offset
      in: query
      description: |
        The offset to start at in each partition, or `end`. `-N` starts at the last N records that
        `isolation` allows, before `search` applies. It is invalid with `order=newest`.
      schema: {anyOf: [{type: integer, format: int64}, {type: string, enum: [end]}]}
    Time:
      name: time
      in: query
      description: |
        RFC 3339 or Unix milliseconds, in place of `offset`. Each partition starts at its first record
        at or after that time. With `order=newest` it starts before its first record after that time.
      schema: {type: string}
    Cursor: {name: cursor, in: query, description: "The `next` or `resume` of the previous page. It overrides `partition`, `offset` and `time`. Repeat the other parameters.", schema: {type: string}}
    Search: {name: search, in: query, description: "Text in the key, the value, their decoded forms or a header, in any case. It also matches text that JSON has escaped.", schema: {type: string}}
    Isolation: {name: isolation, in: query, schema: {type: string, enum: [read_committed, read_uncommitted], default: read_committed}}
    Truncate: {name: truncate, in: query, description: Shortens keys and values to this many bytes., schema: {type: integer, minimum: 1}}
    Decoded: {name: decoded, in: query, description: "With `text`, decoded JSON is in a string, to which `truncate` applies. `readable` is like `text`, but shows and searches dates, times and decimals in their usual notation.", schema: {type: string, enum: [json, text, readable], default: json}}
    Timeout:
      name: timeout
      in: query
      description: |
        At most 10m. On timeout the status is 409. In a check it limits the wait for requests that clients
        have already sent. Without it the limit is 10s, but a wait continues for up to 60s while a group's
        next assignment is pending, and a wait on a group also while its rebalance waits for a live client.
      schema: {$ref: "#/components/schemas/Duration"}

  requestBodies:
    Empty:
      content:
        application/json:
          schema: {type: object, maxProperties: 0}
    Assignment:
      required: true
      content:
        application/json:
          schema:
            type: object
            required: [assignment]
            properties:
              assignment:
                type: object
                description: The partitions of every member, by its client ID, group.instance.id or member ID. An instance's name stands for all its members.
                additionalProperties: {$ref: "#/components/schemas/PartitionsByTopic"}
    Handled:
      required: true
      content:
        application/json:
          schema:
            type: object
            required: [topic, partition, offset]
            properties:
              topic: {type: string}
              partition: {type: integer}
              offset: {type: integer, format: int64, description: "The record's own offset, not the next one."}
    Expectation:
      required: true
      content:
        application/json:
          schema:
            type: object
            properties:
              expect: {type: string, enum: [in_order, per_key, any_order, at_least_once, at_most_once], description: "in_order by default."}
              records: {type: array, minItems: 1, maxItems: 10000, items: {$ref: "#/components/schemas/Matcher"}}
              count: {type: integer, minimum: 1, maximum: 100000, description: "This many records with any content, in place of expect and records. Only for a wait."}

  responses:
    Configs:
      description: The configs, sorted by name.
      content:
        application/json:
          schema:
            type: object
            required: [configs]
            properties:
              configs: {type: array, items: {$ref: "#/components/schemas/Config"}}
    Error:
      description: |
        400: invalid request. 401: missing or wrong token. 403: wrong Host or Origin. 404: not found.
        405: wrong method. 409: the cluster's state prevents the operation, or an assertion failed.
        410: the topic of a cursor or a wait was deleted, or the cursor is from before a reset.
        413: body too large. 415: not JSON. 503: a reset failed (only `/healthz`).
      content:
        application/json:
          schema:
            type: object
            required: [error]
            properties:
              error: {type: string}
              partial: {type: boolean, description: Present and true if some of the request's records may be stored.}
    Text:
      description: Plain text.
      content:
        text/plain:
          schema: {type: string}
    Topic:
      description: The topic.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Topic"}
    Records:
      description: A page of records.
      content:
        application/json:
          schema:
            type: object
            required: [records, resume]
            properties:
              records: {type: array, items: {$ref: "#/components/schemas/Record"}}
              next: {type: string, description: The cursor of the next page. Absent at the end and after a wait.}
              resume:
                type: string
                description: |
                  A cursor that reads forward from the end of this page, including records and partitions
                  that do not exist yet. The first page of `order=newest` has one at the end of the topic.
    Matches:
      description: The matched records, in the order of the expectation. The duplicates that at_least_once accepted follow.
      content:
        application/json:
          schema:
            type: object
            required: [records, notes]
            properties:
              records: {type: array, items: {$ref: "#/components/schemas/Record"}}
              notes: {$ref: "#/components/schemas/Notes"}
    Notes:
      description: The check has passed.
      content:
        application/json:
          schema:
            type: object
            required: [notes]
            properties:
              notes: {$ref: "#/components/schemas/Notes"}
    Passed:
      description: The assertion has passed.
      content:
        application/json:
          schema: {type: object}
    Fault:
      description: The fault.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Fault"}
    Group:
      description: The group.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Group"}

  schemas:
    Duration: {type: string, description: "A number with a unit of ms, s, m or h.", example: 46s}
    PartitionsByTopic:
      type: object
      additionalProperties: {type: array, items: {type: integer}}
    Cluster:
      type: object
      required: [brokers, addresses, auto_create_topics, default_partitions, started_at, now, paused_clients, waiting_clients, event_count, diagnosis_count]
      properties:
        brokers: {type: array, items: {type: string}}
        addresses: {type: array, items: {type: string}, description: "The advertised addresses of all listeners."}
        auto_create_topics: {type: boolean, description: "The broker's auto.create.topics.enable."}
        default_partitions: {type: integer, description: "The broker's num.partitions."}
        started_at: {type: string, format: date-time}
        now: {type: string, format: date-time, description: "The brokers' time."}
        paused_clients: {type: array, items: {type: string}}
        waiting_clients:
          type: array
          description: The clients that lockstep keeps out of groups, in the order in which they would enter.
          items:
            type: object
            required: [group, client_id]
            properties:
              group: {type: string}
              client_id: {type: string}
        event_count: {type: integer, format: int64, description: The sequence number of the next event. It continues after a reset.}
        diagnosis_count: {type: integer}
        memory:
          type: object
          description: The memory of the command's process. A cluster in a Go test has no limit, and omits it.
          required: [used_bytes, capacity_bytes, full]
          properties:
            used_bytes: {type: integer, format: int64}
            capacity_bytes: {type: integer, format: int64, description: The memory in use from which writes are rejected.}
            full: {type: boolean, description: Whether writes are rejected now.}
    Broker:
      type: object
      required: [id, address, rack, running, leader_count]
      properties:
        id: {type: integer}
        address: {type: string, description: "Of its first listener."}
        rack: {type: string}
        running: {type: boolean}
        leader_count: {type: integer, description: "The partitions that it leads, without those of internal topics."}
    Config:
      type: object
      required: [name, value, source, default]
      properties:
        name: {type: string}
        value: {type: string}
        source: {type: string, enum: [topic, broker, default], description: "Where the value is set."}
        default: {type: string, description: "The value without the topic's override."}
    Diagnosis:
      type: object
      required: [kind, message, group, topic, client_id]
      properties:
        kind: {type: string}
        message: {type: string}
        group: {type: string}
        topic: {type: string}
        client_id: {type: string}
    Event:
      type: object
      required: [sequence, at, kind, group, member_id, client_id, epoch, cause, partitions]
      properties:
        sequence: {type: integer, format: int64}
        at: {type: string, format: date-time}
        kind: {type: string, description: "For example joined, assigned, committed, evicted or fault."}
        group: {type: string, description: "Empty for an event of the cluster."}
        member_id: {type: string}
        client_id: {type: string}
        epoch: {type: integer}
        cause: {type: string}
        partitions: {$ref: "#/components/schemas/PartitionsByTopic"}
        offset: {type: integer, format: int64, description: "Of a commit."}
    Topic:
      type: object
      required: [name, internal, partition_count, records, bytes]
      properties:
        name: {type: string}
        internal: {type: boolean}
        partition_count: {type: integer}
        records: {type: integer, format: int64, description: "Excludes transaction markers. Includes the records of aborted and open transactions."}
        bytes: {type: integer, format: int64}
        replicas: {type: integer, description: The replication factor. The list of topics omits it.}
        partitions: {type: array, items: {$ref: "#/components/schemas/Partition"}}
        subjects:
          type: object
          description: The schema registry's subjects under which produced keys and values are encoded.
          properties:
            key: {type: string}
            value: {type: string}
    Partition:
      type: object
      required: [partition, leader, start_offset, stable_offset, end_offset, records, bytes]
      properties:
        partition: {type: integer}
        leader: {type: integer, description: "-1 if there is none."}
        start_offset: {type: integer, format: int64}
        stable_offset: {type: integer, format: int64}
        end_offset: {type: integer, format: int64}
        records: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
        unreplicated: {type: integer, format: int64, description: "The offsets from end_offset on that cannot be read yet, because too few replicas have them. Absent if there are none."}
    Record:
      type: object
      description: |
        A key or value that is not UTF-8 is in the base64 field instead. Binary data that is valid
        UTF-8 is in both fields. Data in the schema registry's wire format also has the schema ID
        and the decoded JSON, or else an error.
      required: [partition, offset, timestamp, headers]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp: {type: integer, format: int64, description: "Unix milliseconds."}
        key: {type: string, nullable: true}
        key_base64: {type: string, format: byte}
        value: {type: string, nullable: true}
        value_base64: {type: string, format: byte}
        key_schema_id: {type: integer}
        key_decoded: {nullable: true}
        key_decode_error: {type: string}
        key_decode_warning: {type: string, description: "Another possible reading of the key."}
        value_schema_id: {type: integer}
        value_decoded: {nullable: true}
        value_decode_error: {type: string}
        value_decode_warning: {type: string, description: "Another possible reading of the value."}
        headers: {type: array, items: {$ref: "#/components/schemas/Header"}}
        uncommitted: {type: string, description: "Why a read_committed consumer does not receive the record."}
        truncated: {type: boolean}
    Header:
      type: object
      required: [key]
      properties:
        key: {type: string}
        key_base64: {type: string, format: byte, description: "The exact bytes of a key that is not UTF-8."}
        value: {type: string, nullable: true}
        value_base64: {type: string, format: byte}
    NewRecord:
      type: object
      description: Needs value or value_base64. If the schema registry has a subject for the key or the value, that part is encoded, unless it is given in base64.
      properties:
        key: {nullable: true, description: "As value."}
        key_base64: {type: string, format: byte}
        value: {nullable: true, description: "A string is stored as its text, null as a tombstone, and anything else as JSON."}
        value_base64: {type: string, format: byte}
        key_schema: {type: string, description: "As value_schema."}
        value_schema: {type: string, description: "SUBJECT[@VERSION][#MESSAGE], in place of the topic's subject."}
        headers: {nullable: true, description: "An object of names and values, or an array of Header."}
        partition: {type: integer, description: "By default chosen by the key, as in the Java client."}
        timestamp: {nullable: true, description: "Unix milliseconds or RFC 3339. Now by default. With a timestamp, the topic gets retention.ms=-1, unless a retention time is set."}
    Matcher:
      type: object
      description: An expected record. Only the fields that are present are compared. Give at most one of key, key_base64 and key_json, and at most one of value, value_base64, json and json_subset.
      properties:
        key: {type: string, nullable: true}
        key_base64: {type: string, format: byte, nullable: true}
        key_json: {nullable: true, description: "As json, for the key."}
        value: {type: string, nullable: true}
        value_base64: {type: string, format: byte, nullable: true}
        json: {nullable: true, description: "The value equals this JSON, ignoring whitespace, the order of fields and the spelling of numbers."}
        json_subset: {nullable: true, description: "As json, but objects at any depth may have additional fields."}
        headers: {type: array, items: {$ref: "#/components/schemas/HeaderMatcher"}, description: "Exactly these headers, in this order."}
        has_headers: {type: array, maxItems: 100, items: {$ref: "#/components/schemas/HeaderMatcher"}, description: "These headers, among any others. Their values cannot be null."}
        partition: {type: integer, minimum: 0}
        timestamp: {type: integer, format: int64, minimum: 0, description: "Unix milliseconds."}
    HeaderMatcher:
      type: object
      description: Needs value or value_base64.
      required: [key]
      properties:
        key: {type: string}
        value: {type: string, nullable: true}
        value_base64: {type: string, format: byte, nullable: true}
    Notes: {type: array, items: {type: string}, description: "Warnings that a Go test would log. They never change the result."}
    Subject:
      type: object
      required: [name, type, compatibility, versions]
      properties:
        name: {type: string}
        type: {type: string, description: "AVRO, PROTOBUF or JSON, for the latest version."}
        compatibility: {type: string}
        versions: {type: array, items: {type: integer}}
    Schema:
      type: object
      required: [subject, version, id, type, schema, references]
      properties:
        subject: {type: string}
        version: {type: integer}
        id: {type: integer}
        type: {type: string}
        schema: {type: string}
        references:
          type: array
          items:
            type: object
            required: [name, subject, version]
            properties:
              name: {type: string}
              subject: {type: string}
              version: {type: integer}
    Group:
      type: object
      required: [id, protocol, state, epoch, member_count, lag]
      properties:
        id: {type: string}
        protocol: {type: string}
        state: {type: string, description: "Kafka's name of the state."}
        epoch: {type: integer}
        member_count: {type: integer}
        lag: {type: integer, format: int64}
        assignor: {type: string}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        offsets: {type: array, items: {$ref: "#/components/schemas/GroupOffset"}}
        archived: {type: array, items: {type: string}, description: "The first 100 ranges of records that a share group gave up on."}
        changes:
          type: array
          description: Only in the response to a reset of offsets.
          items:
            type: object
            required: [topic, partition, old, new]
            properties:
              topic: {type: string}
              partition: {type: integer}
              old: {type: integer, format: int64, nullable: true}
              new: {type: integer, format: int64}
    Member:
      type: object
      description: "`owned` has what the client has received and not given up. `revoking` is the part of it that the client must give up."
      required: [id, client_id, label, instance_id, host, state, epoch, paused, subscribed, owned, revoking]
      properties:
        id: {type: string}
        client_id: {type: string}
        instance_id: {type: string}
        host: {type: string}
        state: {type: string}
        epoch: {type: integer}
        paused: {type: boolean}
        label: {type: string, description: "The client ID, numbered as in `a#1` if an instance has several members. Only for display."}
        process_end: {type: string, enum: [crashed, exited], description: "Set if the member's instance or process has ended. A process that failed counts as crashed."}
        subscribed: {type: array, items: {type: string}}
        owned: {$ref: "#/components/schemas/PartitionsByTopic"}
        revoking: {$ref: "#/components/schemas/PartitionsByTopic"}
        active_tasks: {type: array, items: {type: string}, description: "In a streams group."}
        standby_tasks: {type: array, items: {type: string}, description: "In a streams group."}
    GroupOffset:
      type: object
      required: [topic, partition, committed, end_offset, lag, owners]
      properties:
        topic: {type: string}
        partition: {type: integer}
        committed: {type: integer, format: int64, nullable: true}
        end_offset: {type: integer, format: int64}
        lag: {type: integer, format: int64}
        owners: {type: array, items: {type: string}, description: "Client IDs. A client owns a partition until it has revoked it."}
    Sessions:
      type: object
      required: [sessions, clients, cached_partitions, evictions, forced_evictions]
      properties:
        sessions: {type: array, items: {$ref: "#/components/schemas/Session"}}
        clients: {type: array, items: {$ref: "#/components/schemas/ClientFetches"}}
        cached_partitions: {type: integer, format: int64}
        evictions: {type: integer, format: int64, description: "By a full cache."}
        forced_evictions: {type: integer, format: int64, description: "On request."}
    Session:
      type: object
      required: [id, broker, client_id, epoch, created, last_used, partitions]
      properties:
        id: {type: integer}
        broker: {type: integer}
        client_id: {type: string}
        epoch: {type: integer}
        created: {type: string, format: date-time}
        last_used: {type: string, format: date-time}
        partitions: {$ref: "#/components/schemas/PartitionsByTopic"}
    ClientFetches:
      type: object
      required: [client_id, full, incremental, not_found, invalid_epoch]
      properties:
        client_id: {type: string}
        full: {type: integer, format: int64}
        incremental: {type: integer, format: int64}
        not_found: {type: integer, format: int64}
        invalid_epoch: {type: integer, format: int64}
    Fault:
      type: object
      required: [id, rule, count]
      properties:
        id: {type: integer}
        rule: {$ref: "#/components/schemas/FaultRule"}
        count: {type: integer, description: "Requests that the rule has acted on. Always 0 for a step."}
    FaultRule:
      type: object
      description: Needs api, or else step with group, the action hold and no other field.
      required: [action]
      properties:
        api: {type: string, description: "Kafka's name of the request, such as Produce, or AnyAPI."}
        step: {type: string, enum: [JoinBarrier, Join, Sync, Assign, RevokeAck, Commit, Beat, Leave], description: "A point in a group's protocol."}
        action:
          type: string
          enum: [fail, fail_reply, delay, drop, lose_reply, hold, hold_reply]
          description: fail, drop and hold act before the request takes effect. fail_reply, lose_reply and hold_reply act after.
        error: {type: string, description: "For fail and fail_reply. Kafka's name, such as NOT_LEADER_OR_FOLLOWER."}
        delay: {$ref: "#/components/schemas/Duration"}
        topic: {type: string}
        partition: {type: integer}
        group: {type: string}
        client: {type: string, description: "A client ID."}
        broker: {type: integer}
        times: {type: integer, description: "How many requests to act on. All by default."}
        after: {type: integer, description: "How many matching requests to let pass first."}
        forced: {type: boolean, description: "Allows an error that Kafka never returns for this API."}
        optional: {type: boolean, description: "check/faults passes even if the rule never acts."}
    Chart:
      type: object
      description: Times are milliseconds since the cluster started. Each from, to and step is an index in steps, and a to of -1 means now.
      required: [group, protocol, now, steps, members, lanes, pauses, unread, rebalances, marks, truncated, omitted_lanes]
      properties:
        group: {type: string}
        protocol: {type: string}
        now: {type: number}
        steps: {type: array, items: {$ref: "#/components/schemas/Step"}}
        members: {type: array, items: {type: string}}
        lanes: {type: array, items: {$ref: "#/components/schemas/Lane"}}
        pauses: {type: array, items: {$ref: "#/components/schemas/Period"}}
        unread: {type: array, items: {$ref: "#/components/schemas/Period"}, description: "Periods in which a member remained after its instance or process had ended, or in which its client had no connection and missed heartbeats."}
        rebalances: {type: array, items: {$ref: "#/components/schemas/Rebalance"}}
        marks: {type: array, items: {$ref: "#/components/schemas/Mark"}}
        truncated: {type: boolean, description: "Earlier history was dropped."}
        omitted_lanes: {type: integer}
    Step:
      type: object
      required: [at, text]
      properties:
        at: {type: number}
        text: {type: string}
    Lane:
      type: object
      required: [topic, partition, periods, gaps, commits]
      properties:
        topic: {type: string}
        partition: {type: integer}
        periods: {type: array, items: {$ref: "#/components/schemas/Period"}}
        gaps: {type: array, items: {$ref: "#/components/schemas/Span"}, description: "Spans without an owner."}
        commits: {type: array, items: {$ref: "#/components/schemas/Commit"}, description: "A sample, if there are many."}
    Span:
      type: object
      required: [from, to]
      properties:
        from: {type: integer}
        to: {type: integer}
    Period:
      type: object
      required: [from, to, member]
      properties:
        from: {type: integer}
        to: {type: integer}
        member: {type: integer, description: "An index in members."}
    Commit:
      type: object
      required: [step, at, offset]
      properties:
        step: {type: integer}
        at: {type: number}
        offset: {type: integer, format: int64}
    Rebalance:
      type: object
      required: [from, to, number, cause, moved]
      properties:
        from: {type: integer}
        to: {type: integer}
        number: {type: integer}
        cause: {type: string}
        moved: {type: integer, description: "Partitions that went from one member to another."}
    Mark:
      type: object
      required: [step, label, fault, count]
      properties:
        step: {type: integer}
        label: {type: string}
        fault: {type: boolean}
        count: {type: integer}
