# Requests and commands, with the answers that the releases gave. answers.ci.test.ts replays them against today's build.
# The answers are those of 83386c0, unless a row names another `release`. A later build may add fields, and nothing else.
#
# A row has one of: http, grpc, client (the words of music-queue), npm (a script and its words), program (a path in dist).
#   send     the body, the message (bytes as base64) or the standard input
#   file     the name and the content of an upload, or of a file in the folder of the command
#   headers  of HTTP, or the metadata of gRPC
#   env      of a command
#   stderr   a pattern. What it finds on standard error is part of the answer
#   varies   fields whose values differ from run to run, so only their types count
#   shape    all values differ from run to run, so only fields and types count
#
# Never write or change an answer by hand. Add a row without one, and take it from a release:
#   mkdir ../release && git archive COMMIT | tar -x -C ../release
#   (cd ../release && npm ci && npm run build && npx tsc -p tsconfig.json --outDir .test-build)
#   node scripts/run.mjs .test-build/test/released/record.js COMMIT ../release

pictures:
  - http: GET /health
    shape: true
    answer: {status: 200, body: {status: <string>, node: <string>}}
  - http: GET /livez
    answer: {status: 200, body: {status: live}}
  - http: GET /readyz
    answer: {status: 200, body: {ready: true, stopping: false, disk_full: false, fenced: false, participants: {grpc-node1: connected, grpc-node2: connected, grpc-node3: connected}}}
  - http: GET /drain
    answer: {status: 200, body: {removable: true, open: 0, committing: 0, participants: [{node: grpc-node1, reachable: true, in_doubt: 0}, {node: grpc-node2, reachable: true, in_doubt: 0}, {node: grpc-node3, reachable: true, in_doubt: 0}]}}
  - http: GET /about
    shape: true
    answer: {status: 200, body: {node: <string>, started_at: <string>, participants: [<string>], faults: <boolean>, control: <boolean>, records: <boolean>, max_picture_bytes: <number>, vote_timeout_ms: <number>, ack_timeout_ms: <number>, machine: {processors: <number>, processor: <string>, node_js: <string>}}}
  - http: GET /list
    answer: {status: 200, body: {}}
  - http: POST /upload
    file: ["a.gif", "GIF89a first"]
    answer: {status: 200, body: {success: true, filename: a.gif, replaced: false, can_be_shown: true, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /upload
    file: ["a.gif", "GIF89a second"]
    answer: {status: 200, body: {success: true, filename: a.gif, replaced: true, can_be_shown: true, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /upload
    file: ["a.gif", "third"]
    headers: {"if-none-match": "*"}
    answer: {status: 412, body: {success: false, filename: a.gif, can_be_shown: false, transaction_id: <uuid>, status: ABORTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteAbort, reason: PICTURE_EXISTS}, {node: grpc-node2, vote: VoteAbort, reason: PICTURE_EXISTS}, {node: grpc-node3, vote: VoteAbort, reason: PICTURE_EXISTS}]}}
  - http: POST /upload
    file: ["b ü.txt", "text"]
    headers: {"idempotency-key": "k1"}
    answer: {status: 200, body: {success: true, filename: b ü.txt, replaced: false, can_be_shown: false, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /upload
    file: ["b ü.txt", "text"]
    headers: {"idempotency-key": "k1"}
    answer: {status: 200, body: {success: true, filename: b ü.txt, replaced: false, can_be_shown: false, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /like/a.gif
    headers: {"idempotency-key": "k1"}
    answer: {status: 422, body: {error: <string>, code: KEY_REUSED, request_id: <uuid>}}
  - http: POST /upload
    file: ["empty", ""]
    answer: {status: 422, body: {error: <string>, code: EMPTY_PICTURE, request_id: <uuid>}}
  - http: POST /upload
    file: ["large.png", "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"]
    answer: {status: 413, body: {error: <string>, code: PICTURE_TOO_LARGE, request_id: <uuid>}}
  - http: POST /upload
    answer: {status: 415, body: {error: <string>, code: NOT_MULTIPART, request_id: <uuid>}}
  - http: POST /upload
    send: {}
    answer: {status: 415, body: {error: <string>, code: NOT_MULTIPART, request_id: <uuid>}}
  - http: POST /upload?node=grpc-node2
    file: ["one.txt", "one"]
    answer: {status: 200, body: {success: true, filename: one.txt, replaced: false, can_be_shown: false, node: grpc-node2}}
  - http: POST /upload?node=grpc-node1&node=grpc-node3
    file: ["two.txt", "two"]
    answer: {status: 200, body: {success: true, filename: two.txt, replaced: false, can_be_shown: false, nodes: [{node: grpc-node1, stored: true}, {node: grpc-node3, stored: true}]}}
  - http: POST /upload?node=nobody
    file: ["none.txt", "none"]
    answer: {status: 404, body: {error: <string>, code: UNKNOWN_NODE, request_id: <uuid>}}
  - http: POST /like/a.gif
    answer: {status: 200, body: {success: true, likes: 1, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /like/missing
    answer: {status: 409, body: {success: false, likes: 0, transaction_id: <uuid>, status: ABORTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteAbort, reason: PICTURE_NOT_FOUND}, {node: grpc-node2, vote: VoteAbort, reason: PICTURE_NOT_FOUND}, {node: grpc-node3, vote: VoteAbort, reason: PICTURE_NOT_FOUND}]}}
  - http: POST /like/one.txt
    answer: {status: 409, body: {success: false, likes: 1, transaction_id: <uuid>, status: ABORTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteAbort, reason: PICTURE_NOT_FOUND}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteAbort, reason: PICTURE_NOT_FOUND}]}}
  - http: GET /list
    answer: {status: 200, body: {a.gif: {likes: 1, upload_time: <time>, node: grpc-node1, nodes: [grpc-node1, grpc-node2, grpc-node3], size: 13}, b ü.txt: {likes: 0, upload_time: <time>, node: grpc-node1, nodes: [grpc-node1, grpc-node2, grpc-node3], size: 4}, one.txt: {likes: 0, upload_time: <time>, node: grpc-node2, nodes: [grpc-node2], size: 3}, two.txt: {likes: 0, upload_time: <time>, node: grpc-node1, nodes: [grpc-node1, grpc-node3], size: 3}}}
  - http: GET /list?limit=1
    answer: {status: 200, headers: {x-next-after: a.gif}, body: {a.gif: {likes: 1, upload_time: <time>, node: grpc-node1, nodes: [grpc-node1, grpc-node2, grpc-node3], size: 13}}}
  - http: GET /list?after=b&limit=1
    answer: {status: 200, headers: {x-next-after: b%20%C3%BC.txt}, body: {b ü.txt: {likes: 0, upload_time: <time>, node: grpc-node1, nodes: [grpc-node1, grpc-node2, grpc-node3], size: 4}}}
  - http: GET /list?contains=GIF
    answer: {status: 200, body: {a.gif: {likes: 1, upload_time: <time>, node: grpc-node1, nodes: [grpc-node1, grpc-node2, grpc-node3], size: 13}}}
  - http: GET /list?limit=0
    answer: {status: 400, body: {error: <string>, code: INVALID_ARGUMENT, request_id: <uuid>}}
  - http: GET /list?limit=1&unknown=1
    answer: {status: 200, headers: {x-next-after: a.gif}, body: {a.gif: {likes: 1, upload_time: <time>, node: grpc-node1, nodes: [grpc-node1, grpc-node2, grpc-node3], size: 13}}}
  - http: GET /search/a.gif
    answer: {status: 200, body: {found: true, filename: a.gif, node: grpc-node1, likes: 1, nodes: [grpc-node1, grpc-node2, grpc-node3]}}
  - http: GET /search/one.txt
    answer: {status: 200, body: {found: true, filename: one.txt, node: grpc-node2, likes: 0, nodes: [grpc-node2]}}
  - http: GET /search/missing
    answer: {status: 200, body: {found: false}}
  - http: GET /search/%ff
    answer: {status: 400, body: {error: <string>, code: INVALID_ARGUMENT, request_id: <uuid>}}
  - http: GET /download/a.gif
    answer: {status: 200, headers: {content-disposition: attachment; filename=a.gif, content-type: image/gif, x-picture-node: grpc-node1}, body: GIF89a second}
  - http: GET /download/b%20%C3%BC.txt
    answer: {status: 200, headers: {content-disposition: attachment; filename="b ?.txt"; filename*=UTF-8''b%20%C3%BC.txt, content-type: application/octet-stream, x-picture-node: grpc-node1}, body: text}
  - http: GET /download/one.txt?node=grpc-node2
    answer: {status: 200, headers: {content-disposition: attachment; filename=one.txt, content-type: application/octet-stream, x-picture-node: grpc-node2}, body: one}
  - http: GET /download/one.txt?node=grpc-node1
    answer: {status: 404, body: {error: <string>, code: FILE_NOT_FOUND, request_id: <uuid>}}
  - http: GET /download/a.gif?nod=x
    answer: {status: 200, headers: {content-disposition: attachment; filename=a.gif, content-type: image/gif, x-picture-node: grpc-node1}, body: GIF89a second}
  - http: GET /download/missing
    answer: {status: 404, body: {error: <string>, code: FILE_NOT_FOUND, request_id: <uuid>}}
  - http: GET /picture/a.gif
    answer: {status: 200, headers: {content-type: image/gif, x-picture-node: grpc-node1}, body: GIF89a second}
  - http: GET /picture/a.gif?v=1
    answer: {status: 200, headers: {content-type: image/gif, x-picture-node: grpc-node1}, body: GIF89a second}
  - http: GET /picture/two.txt
    answer: {status: 415, body: {error: <string>, code: NOT_AN_IMAGE, request_id: <uuid>}}
  - http: GET /picture/missing
    answer: {status: 404, body: {error: <string>, code: FILE_NOT_FOUND, request_id: <uuid>}}
  - http: GET /transactions/none
    answer: {status: 404, body: {error: <string>, code: TRANSACTION_NOT_FOUND, request_id: <uuid>}}
  - http: GET /nowhere
    answer: {status: 404, body: {error: <string>, code: NO_ROUTE, request_id: <uuid>}}
  - http: GET /like/a.gif
    answer: {status: 405, headers: {allow: POST}, body: {error: <string>, code: METHOD_NOT_ALLOWED, request_id: <uuid>}}
  - http: GET /recording
    answer: {status: 404, body: {error: <string>, code: NO_ROUTE, request_id: <uuid>}}
  - http: HEAD /download/a.gif
    answer: {status: 200, headers: {content-disposition: attachment; filename=a.gif, content-type: image/gif, x-picture-node: grpc-node1}, body: ""}
  - http: HEAD /picture/missing
    answer: {status: 404, body: ""}
  - http: GET /transactions?limit=1
    shape: true
    answer: {status: 200, body: {transactions: [{transaction_id: <string>, filename: <string>, operation: <string>, state: <string>, began_at: <string>, decision: <string>, decided_at: <string>, ended_at: <string>, participants: [{node: <string>, vote: <string>, reason: <string>, voted_at: <string>, acknowledged_at: <string>, last_failure: null}]}]}}
  - http: GET /participants
    shape: true
    answer: {status: 200, body: {version: <number>, participants: [{node: <string>, reachable: <boolean>, version: <number>, pictures: <number>, disk_full: <boolean>, in_doubt_total: <number>, in_doubt: [], forced_writes: <number>, cpu_micros: <number>, resident_bytes: <number>}]}}
  - http: GET /metrics
    shape: true
    answer: {status: 200, headers: {content-type: text/plain; version=0.0.4; charset=utf-8}, body: <string>}
  - http: GET /backup
    shape: true
    answer: {status: 200, headers: {content-disposition: attachment; filename=pictures.tar.gz, content-type: application/gzip}, body: <string>}
  - http: POST /like/a.gif
    headers: {"origin": "http://other.example"}
    answer: {status: 403, body: {error: <string>, code: FOREIGN_PAGE, request_id: <uuid>}}
  - http: POST /nodes/grpc-node1/pause
    answer: {status: 404, body: {error: <string>, code: NO_ROUTE, request_id: <uuid>}}
  - http: DELETE /delete-2pc/one.txt
    answer: {status: 409, body: {transaction_id: <uuid>, status: ABORTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteAbort, reason: PICTURE_NOT_FOUND}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteAbort, reason: PICTURE_NOT_FOUND}]}}
  - http: DELETE /delete/two.txt?node=grpc-node1
    answer: {status: 200, body: {success: true, filename: two.txt, node: grpc-node1}}
  - http: GET /search/two.txt
    answer: {status: 200, body: {found: true, filename: two.txt, node: grpc-node3, likes: 0, nodes: [grpc-node3]}}
  - http: DELETE /delete/two.txt?node=grpc-node1
    answer: {status: 404, body: {error: <string>, code: FILE_NOT_FOUND, request_id: <uuid>}}
  - http: DELETE /delete-2pc/b%20%C3%BC.txt
    answer: {status: 200, body: {transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: DELETE /delete-2pc/missing
    answer: {status: 409, body: {transaction_id: <uuid>, status: ABORTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteAbort, reason: PICTURE_NOT_FOUND}, {node: grpc-node2, vote: VoteAbort, reason: PICTURE_NOT_FOUND}, {node: grpc-node3, vote: VoteAbort, reason: PICTURE_NOT_FOUND}]}}
  - http: DELETE /delete/missing
    answer: {status: 409, body: {success: false, transaction_id: <uuid>, status: ABORTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteAbort, reason: PICTURE_NOT_FOUND}, {node: grpc-node2, vote: VoteAbort, reason: PICTURE_NOT_FOUND}, {node: grpc-node3, vote: VoteAbort, reason: PICTURE_NOT_FOUND}]}}
  - http: DELETE /delete/a.gif
    answer: {status: 200, body: {success: true, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: GET /search/a.gif
    answer: {status: 200, body: {found: false}}
  # gRPC, at the first participant
  - grpc: PictureService/Health
    answer: {status: OK, reply: {status: healthy, node: grpc-node1}}
  - grpc: PictureService/Upload
    send: {"filename": "g.png", "data": "Ynl0ZXM="}
    answer: {status: OK, reply: {success: true, node: grpc-node1, replaced: false}}
  - grpc: PictureService/Like
    send: {"filename": "g.png"}
    answer: {status: OK, reply: {success: true, likes: 1}}
  - grpc: PictureService/Like
    send: {"filename": "missing"}
    answer: {status: OK, reply: {success: false, likes: 0}}
  - grpc: PictureService/Search
    send: {"filename": "g.png"}
    answer: {status: OK, reply: {found: true, node: grpc-node1, likes: 1, sha256: J3CJ2RwL308uaGK6fkoHYFEZQx9dE/cm3TUrBvGyBqk=}}
  - grpc: PictureService/Search
    send: {"filename": "missing"}
    answer: {status: OK, reply: {found: false, node: grpc-node1, likes: 0, sha256: ""}}
  - grpc: PictureService/Download
    send: {"filename": "g.png"}
    answer: {status: OK, reply: {data: Ynl0ZXM=, found: true}}
  - grpc: PictureService/Download
    send: {"filename": "missing"}
    answer: {status: OK, reply: {data: "", found: false}}
  - grpc: PictureService/List
    varies: [upload_time]
    answer: {status: OK, reply: {pictures: {g.png: {likes: 1, node: grpc-node1, size: "5", upload_time: "1798252273258"}}, more: false, total: 1}}
  - grpc: PictureService/Upload
    send: {"filename": "", "data": "eA=="}
    answer: {status: INVALID_ARGUMENT, code: INVALID_NAME}
  - grpc: PictureService/Upload
    send: {"filename": "a/b", "data": "eA=="}
    answer: {status: INVALID_ARGUMENT, code: INVALID_NAME}
  - grpc: PictureService/VoteRequest
    send: {"transaction_id": "t1", "coordinator_id": "http-node1", "filename": "missing"}
    answer: {status: OK, reply: {vote_granted: false, node_id: grpc-node1, reason: PICTURE_NOT_FOUND, likes: 0, position: 0, replaces: false}}
  - grpc: PictureService/GlobalAbort
    varies: [position]
    send: {"transaction_id": "t1", "coordinator_id": "http-node1", "filename": "missing"}
    answer: {status: OK, reply: {success: true, node_id: grpc-node1, position: "18"}}
  - grpc: PictureService/Delete
    send: {"filename": "g.png"}
    answer: {status: OK, reply: {success: true}}
  - grpc: PictureService/Delete
    send: {"filename": "g.png"}
    answer: {status: OK, reply: {success: false}}
  # Near misses of ?node= are refused, because they would turn a change of one node into a change of all
  - http: POST /upload?_=1&utm_source=x
    file: ["c.txt", "c"]
    answer: {status: 200, body: {success: true, filename: c.txt, replaced: false, can_be_shown: false, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: DELETE /delete/c.txt?Node=grpc-node1
    answer: {status: 400, body: {error: <string>, code: INVALID_ARGUMENT, request_id: <uuid>}}
  - http: DELETE /delete/c.txt?nod=grpc-node1
    answer: {status: 400, body: {error: <string>, code: INVALID_ARGUMENT, request_id: <uuid>}}
  - http: DELETE /delete/c.txt?ndoe=grpc-node1
    answer: {status: 400, body: {error: <string>, code: INVALID_ARGUMENT, request_id: <uuid>}}
  - http: DELETE /delete/c.txt?node[]=grpc-node1
    answer: {status: 400, body: {error: <string>, code: INVALID_ARGUMENT, request_id: <uuid>}}
  - http: DELETE /delete/c.txt?node_id=grpc-node1
    answer: {status: 400, body: {error: <string>, code: INVALID_ARGUMENT, request_id: <uuid>}}
  - http: POST /upload?nod=grpc-node1
    file: ["d.txt", "d"]
    answer: {status: 400, body: {error: <string>, code: INVALID_ARGUMENT, request_id: <uuid>}}
  - http: GET /search/c.txt
    answer: {status: 200, body: {found: true, filename: c.txt, node: grpc-node1, likes: 0, nodes: [grpc-node1, grpc-node2, grpc-node3]}}
  # Real words are no near misses
  - http: POST /upload?note=x
    file: ["note", "x"]
    release: d9225b2
    answer: {status: 200, body: {success: true, filename: note, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /like/note?note=x
    release: d9225b2
    answer: {status: 200, body: {success: true, likes: 1, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: DELETE /delete/note?note=x
    release: d9225b2
    answer: {status: 200, body: {success: true, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /upload?mode=x
    file: ["mode", "x"]
    release: d9225b2
    answer: {status: 200, body: {success: true, filename: mode, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /like/mode?mode=x
    release: d9225b2
    answer: {status: 200, body: {success: true, likes: 1, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: DELETE /delete-2pc/mode?mode=x
    release: d9225b2
    answer: {status: 200, body: {transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /upload?code=x
    file: ["code", "x"]
    release: d9225b2
    answer: {status: 200, body: {success: true, filename: code, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /like/code?code=x
    release: d9225b2
    answer: {status: 200, body: {success: true, likes: 1, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: DELETE /delete/code?code=x
    release: d9225b2
    answer: {status: 200, body: {success: true, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /upload?nodejs=x
    file: ["nodejs", "x"]
    release: d9225b2
    answer: {status: 200, body: {success: true, filename: nodejs, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: POST /like/nodejs?nodejs=x
    release: d9225b2
    answer: {status: 200, body: {success: true, likes: 1, transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}
  - http: DELETE /delete-2pc/nodejs?nodejs=x
    release: d9225b2
    answer: {status: 200, body: {transaction_id: <uuid>, status: COMMITTED, details: [ACK, ACK, ACK], votes: [{node: grpc-node1, vote: VoteCommit}, {node: grpc-node2, vote: VoteCommit}, {node: grpc-node3, vote: VoteCommit}]}}

music:
  - http: GET /livez
    answer: {status: 200, body: {status: ok}}
  - http: GET /readyz
    answer: {status: 200, body: {status: ready}}
  - http: GET /about
    shape: true
    answer: {status: 200, body: {id: <string>, gateway: null, faults: <boolean>, control: <boolean>, records: <boolean>, admin_token: <boolean>, request_timeout_ms: <number>, nodes: [{id: <string>, page: null}], limits: {id_bytes: <number>, text_bytes: <number>, duration: <number>, list: <number>}}}
  - http: GET /status
    shape: true
    answer: {status: 200, body: {id: <number>, role: <string>, term: <number>, votedFor: <number>, leader: <number>, commitIndex: <number>, lastApplied: <number>, log: {firstIndex: <number>, lastIndex: <number>, savedIndex: <number>, bytes: <number>}, snapshot: null, recovering: <boolean>, members: [{id: <number>, address: <string>, voter: <boolean>, matchIndex: <number>, state: <string>, lastContactMs: <number>}], peers: [], membershipIndex: <number>, transferTarget: null, queueLength: <number>, historyLength: <number>, sessions: <number>, stateHash: <string>, clusterId: <string>, logVersion: <number>, cpuMicros: <number>, residentBytes: <number>, diskTrouble: <boolean>, diverged: <boolean>, ready: <boolean>, notReadyBecause: <string>, pendingRequests: <number>, forcedWrites: <number>, logBytesOnDisk: <number>}}
  - http: GET /metrics
    shape: true
    answer: {status: 200, headers: {content-type: text/plain; version=0.0.4; charset=utf-8}, body: <string>}
  - http: POST /api/queue/PlayNext
    send: {}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {id: "", title: "", artist: "", votes: 0, duration: 0}}
  - http: POST /api/queue/AddTrack
    send: {"id": "a", "title": "Blue ü", "artist": "Me", "duration": 225}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: Queued by Leader, queue: [{id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}], position: "1", total: "1", code: APPLIED}}
  - http: POST /api/queue/AddTrack
    send: {"id": "a", "title": "Blue ü", "artist": "Me", "duration": 225}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: Track "a" is already queued; nothing changed, queue: [{id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}], position: "1", total: "1", code: ALREADY_QUEUED}}
  - http: POST /api/queue/AddTrack
    send: {"id": "b", "title": "Blue ü", "artist": "Me", "duration": 225}
    headers: {"x-client-id": "11111111-1111-4111-8111-111111111111", "x-request-id": "2", "x-answer": "brief"}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: Queued by Leader, queue: [{id: b, title: Blue ü, artist: Me, votes: 0, duration: 225}], position: "2", total: "2", code: APPLIED}}
  - http: POST /api/queue/AddTrack
    send: {"id": "b", "title": "Blue ü", "artist": "Me", "duration": 225}
    headers: {"x-client-id": "11111111-1111-4111-8111-111111111111", "x-request-id": "2", "x-answer": "brief"}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: Queued by Leader, queue: [{id: b, title: Blue ü, artist: Me, votes: 0, duration: 225}], position: "2", total: "2", code: APPLIED}}
  - http: POST /api/queue/AddTrack
    send: {"id": "x", "title": "Blue ü", "artist": "Me", "duration": 225}
    headers: {"x-client-id": "11111111-1111-4111-8111-111111111111", "x-request-id": "2", "x-answer": "brief"}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: The request id was that of a different request; this one was not applied, queue: [], position: "0", total: "2", code: REQUEST_ID_REUSED}}
  - http: POST /api/queue/AddTrack
    send: {"id": "x", "title": "Blue ü", "artist": "Me", "duration": 225}
    headers: {"x-client-id": "11111111-1111-4111-8111-111111111111", "x-request-id": "1", "x-answer": "brief"}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: A later request of this client was answered before; this one was not applied now, queue: [], position: "0", total: "2", code: STALE_REQUEST}}
  - http: POST /api/queue/AddTrack
    send: {"id": "", "title": "Blue ü", "artist": "Me", "duration": 225}
    answer: {status: 400, headers: {x-leader: "1", x-served-by: "1"}, body: {code: INVALID_ARGUMENT, message: <string>, outcome: refused, retryable: false, leader: "1", term: "1"}}
  - http: POST /api/queue/AddTrack
    send: {"id": "x", "title": "Blue ü", "artist": "Me", "duration": 86401}
    answer: {status: 400, headers: {x-leader: "1", x-served-by: "1"}, body: {code: INVALID_ARGUMENT, message: <string>, outcome: refused, retryable: false, leader: "1", term: "1"}}
  - http: POST /api/queue/AddTrack
    send: {"id": "x", "title": "Blue ü", "artist": "Me", "duration": 225, "album": "y"}
    answer: {status: 400, headers: {x-leader: "1", x-served-by: "1"}, body: {code: INVALID_ARGUMENT, message: <string>, outcome: refused, retryable: false, leader: "1", term: "1"}}
  - http: POST /api/queue/AddTrack
    send: "{"
    answer: {status: 400, headers: {x-leader: "1", x-served-by: "1"}, body: {code: INVALID_ARGUMENT, message: <string>, outcome: refused, retryable: false, leader: "1", term: "1"}}
  - http: POST /api/queue/AddTrack
    send: "id=x"
    headers: {"content-type": "text/plain"}
    answer: {status: 415, headers: {x-leader: "1", x-served-by: "1"}, body: {code: NOT_JSON, message: <string>, outcome: refused, retryable: false, leader: "1", term: "1"}}
  - http: POST /api/queue/AddTracks
    send: {"tracks": [{"id": "c", "duration": 86400}, {"id": "a"}]}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: Queued by Leader, code: APPLIED, codes: [APPLIED, ALREADY_QUEUED], total: "3"}}
  - http: POST /api/queue/VoteTrack
    send: {"id": "b", "up": true}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: 'Vote counted: track "b" has votes: 1', queue: [{id: b, title: Blue ü, artist: Me, votes: 1, duration: 225}, {id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}, {id: c, title: "", artist: "", votes: 0, duration: 86400}], position: "1", total: "3", code: APPLIED}}
  - http: POST /api/queue/VoteTrack?note=x
    send: {"id": "missing", "up": true}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: Track "missing" is not in the queue; nothing changed, queue: [{id: b, title: Blue ü, artist: Me, votes: 1, duration: 225}, {id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}, {id: c, title: "", artist: "", votes: 0, duration: 86400}], position: "0", total: "3", code: NOT_QUEUED}}
  - http: POST /api/queue/GetQueue
    send: {}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {queue: [{id: b, title: Blue ü, artist: Me, votes: 1, duration: 225}, {id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}, {id: c, title: "", artist: "", votes: 0, duration: 86400}], total: "3", more: false}}
  - http: POST /api/queue/GetQueue
    send: {"offset": "1", "limit": 1}
    headers: {"x-consistency": "stale"}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {queue: [{id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}], total: "3", more: true}}
  - http: POST /api/queue/GetQueue
    send: {"limit": 1001}
    answer: {status: 400, headers: {x-leader: "1", x-served-by: "1"}, body: {code: INVALID_ARGUMENT, message: <string>, outcome: refused, retryable: false, leader: "1", term: "1"}}
  - http: POST /api/queue/GetMetadata
    send: {"id": "a"}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}}
  - http: POST /api/queue/GetMetadata
    send: {"id": "missing"}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {id: "", title: "", artist: "", votes: 0, duration: 0}}
  - http: POST /api/queue/PlayNext
    send: {}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {id: b, title: Blue ü, artist: Me, votes: 1, duration: 225}}
  - http: POST /api/queue/GetHistory
    send: {}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {queue: [{id: b, title: Blue ü, artist: Me, votes: 1, duration: 225}], total: "1", more: false}}
  - http: POST /api/queue/RemoveTrack
    send: {"id": "c"}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: Removed track "c", queue: [{id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}], position: "0", total: "1", code: APPLIED}}
  - http: POST /api/queue/RemoveTrack
    send: {"id": "c"}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {message: Track "c" is not in the queue; nothing changed, queue: [{id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}], position: "0", total: "1", code: NOT_QUEUED}}
  - http: POST /api/queue/Nothing
    send: {}
    answer: {status: 404, body: {code: NO_ROUTE, message: <string>}}
  - http: GET /api/queue/GetQueue
    answer: {status: 405, headers: {allow: POST}, body: {code: METHOD_NOT_ALLOWED, message: <string>}}
  - http: GET /nowhere
    answer: {status: 404, body: {code: NO_ROUTE, message: <string>}}
  - http: POST /api/queue/PlayNext
    send: {}
    headers: {"origin": "http://other.example"}
    answer: {status: 403, headers: {x-leader: "1", x-served-by: "1"}, body: {code: FOREIGN_PAGE, message: <string>, outcome: refused, retryable: false, leader: "1", term: "1"}}
  - http: POST /api/admin/Status
    send: {}
    shape: true
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {id: <string>, role: <string>, term: <string>, voted_for: <string>, leader_id: <string>, commit_index: <string>, last_applied: <string>, first_log_index: <string>, last_log_index: <string>, snapshot_index: <string>, members: [{id: <string>, address: <string>, voter: <boolean>, match_index: <string>, state: <string>, last_contact_ms: <string>}], queue_length: <string>, state_hash: <string>, cpu_micros: <string>, resident_bytes: <string>, disk_trouble: <boolean>, cluster_id: <string>, log_version: <number>}}
  - http: POST /api/admin/Promote
    send: {"id": "9"}
    answer: {status: 409, headers: {x-leader: "1", x-served-by: "1"}, body: {code: MEMBERSHIP_REFUSED, message: <string>, outcome: refused, retryable: true, leader: "1", term: "1"}}
  - http: POST /nodes/1/pause
    answer: {status: 404, body: {code: NO_ROUTE, message: <string>}}
  - grpc: queue.QueueService/AddTrack
    send: {"id": "g", "title": "Blue ü", "artist": "Me", "duration": 225}
    answer: {status: OK, reply: {queue: [{id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}, {id: g, title: Blue ü, artist: Me, votes: 0, duration: 225}], message: Queued by Leader, position: "2", total: "2", code: APPLIED}}
  - grpc: queue.QueueService/AddTrack
    send: {"id": "g", "title": "Blue ü", "artist": "Me", "duration": 225}
    answer: {status: OK, reply: {queue: [{id: a, title: Blue ü, artist: Me, votes: 0, duration: 225}, {id: g, title: Blue ü, artist: Me, votes: 0, duration: 225}], message: Track "g" is already queued; nothing changed, position: "2", total: "2", code: ALREADY_QUEUED}}
  - grpc: queue.QueueService/AddTrack
    send: {"id": "", "title": "Blue ü", "artist": "Me", "duration": 225}
    answer: {status: INVALID_ARGUMENT, code: INVALID_ARGUMENT}
  - grpc: queue.QueueService/AddTrack
    send: {"id": "x", "title": "Blue ü", "artist": "Me", "duration": -1}
    answer: {status: INVALID_ARGUMENT, code: INVALID_ARGUMENT}
  - grpc: queue.QueueService/AddTracks
    send: {"tracks": [{"id": "h"}, {"id": "g"}]}
    answer: {status: OK, reply: {codes: [APPLIED, ALREADY_QUEUED], message: Queued by Leader, code: APPLIED, total: "3"}}
  - grpc: queue.QueueService/VoteTrack
    send: {"id": "a", "up": false}
    headers: {"x-client-id": "11111111-1111-4111-8111-111111111111", "x-request-id": "3"}
    answer: {status: OK, reply: {queue: [{id: g, title: Blue ü, artist: Me, votes: 0, duration: 225}, {id: h, title: "", artist: "", votes: 0, duration: 0}, {id: a, title: Blue ü, artist: Me, votes: -1, duration: 225}], message: 'Vote counted: track "a" has votes: -1', position: "3", total: "3", code: APPLIED}}
  - grpc: queue.QueueService/VoteTrack
    send: {"id": "a", "up": false}
    headers: {"x-client-id": "11111111-1111-4111-8111-111111111111", "x-request-id": "3"}
    answer: {status: OK, reply: {queue: [{id: g, title: Blue ü, artist: Me, votes: 0, duration: 225}, {id: h, title: "", artist: "", votes: 0, duration: 0}, {id: a, title: Blue ü, artist: Me, votes: -1, duration: 225}], message: 'Vote counted: track "a" has votes: -1', position: "3", total: "3", code: APPLIED}}
  - grpc: queue.QueueService/GetQueue
    answer: {status: OK, reply: {queue: [{id: g, title: Blue ü, artist: Me, votes: 0, duration: 225}, {id: h, title: "", artist: "", votes: 0, duration: 0}, {id: a, title: Blue ü, artist: Me, votes: -1, duration: 225}], total: "3", more: false}}
  - grpc: queue.QueueService/GetQueue
    send: {"offset": 1, "limit": 1}
    answer: {status: OK, reply: {queue: [{id: h, title: "", artist: "", votes: 0, duration: 0}], total: "3", more: true}}
  - grpc: queue.QueueService/GetMetadata
    send: {"id": "g"}
    answer: {status: OK, reply: {id: g, title: Blue ü, artist: Me, votes: 0, duration: 225}}
  - grpc: queue.QueueService/GetMetadata
    send: {"id": "missing"}
    answer: {status: OK, reply: {id: "", title: "", artist: "", votes: 0, duration: 0}}
  - grpc: queue.QueueService/PlayNext
    answer: {status: OK, reply: {id: g, title: Blue ü, artist: Me, votes: 0, duration: 225}}
  - grpc: queue.QueueService/GetHistory
    answer: {status: OK, reply: {queue: [{id: b, title: Blue ü, artist: Me, votes: 1, duration: 225}, {id: g, title: Blue ü, artist: Me, votes: 0, duration: 225}], total: "2", more: false}}
  - grpc: queue.QueueService/RemoveTrack
    send: {"id": "h"}
    answer: {status: OK, reply: {queue: [{id: a, title: Blue ü, artist: Me, votes: -1, duration: 225}], message: Removed track "h", position: 0, total: "1", code: APPLIED}}
  - grpc: queue.QueueService/RemoveTrack
    send: {"id": "h"}
    answer: {status: OK, reply: {queue: [{id: a, title: Blue ü, artist: Me, votes: -1, duration: 225}], message: Track "h" is not in the queue; nothing changed, position: 0, total: "1", code: NOT_QUEUED}}
  - grpc: admin.AdminService/Status
    shape: true
    answer: {status: OK, reply: {members: [{id: <string>, address: <string>, voter: <boolean>, match_index: <string>, state: <string>, last_contact_ms: <number>}], id: <string>, role: <string>, term: <string>, voted_for: <string>, leader_id: <string>, commit_index: <string>, last_applied: <string>, first_log_index: <string>, last_log_index: <string>, snapshot_index: <number>, queue_length: <string>, state_hash: <string>, cpu_micros: <string>, resident_bytes: <string>, disk_trouble: <boolean>, cluster_id: <string>, log_version: <number>}}
  - grpc: admin.AdminService/RemoveServer
    send: {"id": 1}
    answer: {status: FAILED_PRECONDITION, code: MEMBERSHIP_REFUSED}
  - grpc: admin.AdminService/TransferLeadership
    send: {"to": 9}
    answer: {status: FAILED_PRECONDITION, code: MEMBERSHIP_REFUSED}
  - client: add --id 1 --title Retry --artist Me --duration 100
    stderr: "Node 0 sends RPC AddTrack to Node 1"
    answer: {exit: 0, stdout: "AddTrack response: message: \"Queued by Leader\"\nqueue {\n  id: \"1\"\n  title: \"Retry\"\n  artist: \"Me\"\n  duration: 100\n}\nqueue {\n  id: \"a\"\n  title: \"Blue \\303\\274\"\n  artist: \"Me\"\n  votes: -1\n  duration: 225\n}\n", stderr: Node 0 sends RPC AddTrack to Node 1}
  - client: add --id 1 --json
    answer: {exit: 1, stdout: {ok: false, rpc: AddTrack, queue: [{id: "1", title: Retry, artist: Me, votes: 0, duration: 100}, {id: a, title: Blue ü, artist: Me, votes: -1, duration: 225}], message: Track "1" is already queued; nothing changed, position: 1, total: 2, code: ALREADY_QUEUED, leader: 1, term: 1}}
  - client: add --id 2 --duration 86401
    answer: {exit: 1, stdout: ""}
  - client: vote --id 1 --up true
    answer: {exit: 0, stdout: "VoteTrack response: message: \"Vote counted: track \\\"1\\\" has votes: 1\"\nqueue {\n  id: \"1\"\n  title: \"Retry\"\n  artist: \"Me\"\n  votes: 1\n  duration: 100\n}\nqueue {\n  id: \"a\"\n  title: \"Blue \\303\\274\"\n  artist: \"Me\"\n  votes: -1\n  duration: 225\n}\n"}
  - client: vote --id 1 --up yes
    answer: {exit: 2, stdout: ""}
  - client: queue
    answer: {exit: 0, stdout: "Current Queue:\nqueue {\n  id: \"1\"\n  title: \"Retry\"\n  artist: \"Me\"\n  votes: 1\n  duration: 100\n}\nqueue {\n  id: \"a\"\n  title: \"Blue \\303\\274\"\n  artist: \"Me\"\n  votes: -1\n  duration: 225\n}\n"}
  - client: --stale queue --offset 1 --limit 1 --json
    answer: {exit: 0, stdout: {ok: true, rpc: GetQueue, queue: [{id: a, title: Blue ü, artist: Me, votes: -1, duration: 225}], total: 2, more: false, leader: 1, term: 1}}
  - client: metadata --id 1
    answer:
      {
        exit: 0,
        stdout: 'Track Metadata:

          id: "1"

          title: "Retry"

          artist: "Me"

          votes: 1

          duration: 100

          '
      }
  - client: metadata --id missing
    answer: {exit: 1, stdout: "Track Metadata:\n"}
  - client: -q play
    answer:
      {
        exit: 0,
        stdout: 'PlayNext response: id: "1"

          title: "Retry"

          artist: "Me"

          votes: 1

          duration: 100

          '
      }
  - client: history --all
    answer: {exit: 0, stdout: "History:\nqueue {\n  id: \"b\"\n  title: \"Blue \\303\\274\"\n  artist: \"Me\"\n  votes: 1\n  duration: 225\n}\nqueue {\n  id: \"g\"\n  title: \"Blue \\303\\274\"\n  artist: \"Me\"\n  duration: 225\n}\nqueue {\n  id: \"1\"\n  title: \"Retry\"\n  artist: \"Me\"\n  votes: 1\n  duration: 100\n}\n"}
  - client: remove --id a --json --timeout 30s
    answer: {exit: 0, stdout: {ok: true, rpc: RemoveTrack, queue: [], message: Removed track "a", position: 0, total: 0, code: APPLIED, leader: 1, term: 1}}
  - client: play
    answer: {exit: 1, stdout: "PlayNext response: \n"}
  - client: status --json
    shape: true
    answer: {exit: 0, stdout: [{endpoint: {id: <number>, address: <string>}, status: {members: [{id: <number>, address: <string>, voter: <boolean>, matchIndex: <number>, state: <string>, lastContactMs: <number>}], id: <number>, role: <string>, term: <number>, votedFor: <number>, leaderId: <number>, commitIndex: <number>, lastApplied: <number>, firstLogIndex: <number>, lastLogIndex: <number>, snapshotIndex: <number>, queueLength: <number>, stateHash: <string>, cpuMicros: <number>, residentBytes: <number>, diskTrouble: <boolean>, clusterId: <string>, logVersion: <number>}, problem: <string>}]}
  - client: members --json
    varies: [matchIndex]
    answer: {exit: 0, stdout: {leader: 1, members: [{id: 1, address: <address>, voter: true, matchIndex: 29, state: "", lastContactMs: 0}]}}
  - client: watch --json --count 3 --interval 500ms
    shape: true
    answer: {exit: 0, stdout: {nodes: [{endpoint: {id: <number>, address: <string>}, status: {members: [{id: <number>, address: <string>, voter: <boolean>, matchIndex: <number>, state: <string>, lastContactMs: <number>}], id: <number>, role: <string>, term: <number>, votedFor: <number>, leaderId: <number>, commitIndex: <number>, lastApplied: <number>, firstLogIndex: <number>, lastLogIndex: <number>, snapshotIndex: <number>, queueLength: <number>, stateHash: <string>, cpuMicros: <number>, residentBytes: <number>, diskTrouble: <boolean>, clusterId: <string>, logVersion: <number>}, problem: <string>}], queue: {queue: [], total: <number>, more: <boolean>}}}
  - client: member promote 9
    answer: {exit: 1, stdout: ""}

lists:
  - client: load list.csv
    file: ["list.csv", "id,title,artist,duration\na,Blue,Me,225\nb,\"Red, too\",Me,\n"]
    answer: {exit: 0, stdout: "2 rows: 2 added, 0 already queued, 0 refused\n"}
  - client: load list.csv --from 2 --json
    file: ["list.csv", "id,title,artist,duration\na,Blue,Me,225\nc,Green,Me,3\n,No id,Me,1\n"]
    answer: {exit: 1, stdout: {ok: false, rows: 2, added: 1, alreadyQueued: 0, refused: 1, stopped: null}}
  - client: load list.csv
    file: ["list.csv", "a,Blue,Me,225\n"]
    answer: {exit: 2, stdout: ""}
  - client: load missing.csv
    answer: {exit: 1, stdout: ""}
  - client: load list.csv
    file: ["list.csv", "id,title,artist,duration\nd,Long,Me,225000\ne,Short,Me,61000\n"]
    answer: {exit: 0, stdout: "2 rows: 2 added, 0 already queued, 0 refused\n"}
  - client: load list.csv
    file: ["list.csv", "Title;Artist;Length\nBlue;You;3:45\n"]
    answer: {exit: 0, stdout: "1 rows: 1 added, 0 already queued, 0 refused\n"}
  - client: load list.csv --durations milliseconds
    file: ["list.csv", "id,title,artist,duration\nf,Said,Me,50400\n"]
    answer: {exit: 0, stdout: "1 rows: 1 added, 0 already queued, 0 refused\n"}
  - client: load list.csv
    file: ["list.csv", "title,duration\nUnsure,18000\n"]
    answer: {exit: 2, stdout: ""}
  - client: load -
    send: "id,title\ng,Piped\n"
    answer: {exit: 0, stdout: "1 rows: 1 added, 0 already queued, 0 refused\n"}
  - http: POST /api/queue/GetQueue
    send: {}
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {queue: [{id: a, title: Blue, artist: Me, votes: 0, duration: 225}, {id: b, title: "Red, too", artist: Me, votes: 0, duration: 0}, {id: c, title: Green, artist: Me, votes: 0, duration: 3}, {id: d, title: Long, artist: Me, votes: 0, duration: 225}, {id: e, title: Short, artist: Me, votes: 0, duration: 61}, {id: You - Blue, title: Blue, artist: You, votes: 0, duration: 225}, {id: f, title: Said, artist: Me, votes: 0, duration: 50}, {id: g, title: Piped, artist: "", votes: 0, duration: 0}], total: "8", more: false}}
  # Valid seconds under the heading of the queue are seconds
  - client: load list.csv
    file: ["list.csv", "id,title,artist,duration\nh,Book,Me,50400\ni,Book,Me,61200\n"]
    release: d9225b2
    answer: {exit: 0, stdout: "2 rows: 2 added, 0 already queued, 0 refused\n"}
  - client: load list.csv
    file: ["list.csv", "id,title,artist,duration\nj,Set,Me,7200\nk,Set,Me,14400\n"]
    release: d9225b2
    answer: {exit: 0, stdout: "2 rows: 2 added, 0 already queued, 0 refused\n"}
  - client: load list.csv
    file: ["list.csv", "Duration,ID\n225,l\n86400,m\n"]
    release: d9225b2
    answer: {exit: 0, stdout: "2 rows: 2 added, 0 already queued, 0 refused\n"}
  - http: POST /api/queue/GetMetadata
    send: {"id": "h"}
    release: d9225b2
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {id: h, title: Book, artist: Me, votes: 0, duration: 50400}}
  - http: POST /api/queue/GetMetadata
    send: {"id": "i"}
    release: d9225b2
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {id: i, title: Book, artist: Me, votes: 0, duration: 61200}}
  - http: POST /api/queue/GetMetadata
    send: {"id": "k"}
    release: d9225b2
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {id: k, title: Set, artist: Me, votes: 0, duration: 14400}}
  - http: POST /api/queue/GetMetadata
    send: {"id": "m"}
    release: d9225b2
    answer: {status: 200, headers: {x-leader: "1", x-served-by: "1"}, body: {id: m, title: "", artist: "", votes: 0, duration: 86400}}

commands:
  - npm: bench report --check
    release: d9225b2
    answer: {exit: 0, stdout: ""}
  # A run takes minutes. The complaint about the last option shows that the others are known
  - npm: bench raft --vs etcd --quick --seconds 1 --out a.json --rounds 0
    stderr: "^--rounds takes"
    answer: {exit: 2, stdout: "", stderr: --rounds takes}
  - npm: bench raft --only writes,memory --failovers 1 --writes 9 --load-processes 0
    stderr: "^--load-processes takes"
    release: d9225b2
    answer: {exit: 2, stdout: "", stderr: --load-processes takes}
  - npm: bench 2pc --vs postgres --concurrency 1,0
    stderr: "^--concurrency takes"
    release: d9225b2
    answer: {exit: 2, stdout: "", stderr: --concurrency takes}
  - npm: bench raft --before missing
    stderr: "^--before takes"
    release: d9225b2
    answer: {exit: 2, stdout: "", stderr: --before takes}
  - npm: bench 2pc --before missing
    stderr: "^--before takes"
    release: d9225b2
    answer: {exit: 2, stdout: "", stderr: --before takes}
  - npm: bench builds --before missing
    stderr: "^--before takes"
    release: d9225b2
    answer: {exit: 2, stdout: "", stderr: --before takes}
  - npm: bench queue --out
    stderr: "^Option '--out <value>' argument missing"
    release: d9225b2
    answer: {exit: 2, stdout: "", stderr: Option '--out <value>' argument missing}
  - npm: simulate --seed 1 --only raft --minutes 0
    stderr: "--minutes takes"
    answer: {exit: 2, stdout: "", stderr: --minutes takes}
  - npm: torture --seed 1 --minutes 0
    stderr: "--minutes takes"
    answer: {exit: 2, stdout: "", stderr: --minutes takes}
  - npm: start neither
    answer: {exit: 2, stdout: ""}
  - npm: client vote --id 1
    answer: {exit: 2, stdout: ""}
  - program: dist/music-raft/server/main.js
    env: {"PORT": "none"}
    stderr: "\\bPORT\\b"
    answer: {exit: 2, stdout: "", stderr: PORT}
  - program: dist/picture-2pc/coordinator/main.js
    env: {"PORT": "none"}
    stderr: "\\bPORT\\b"
    answer: {exit: 2, stdout: "", stderr: PORT}
  - program: dist/picture-2pc/participant/main.js
    env: {"PORT": "none"}
    stderr: "\\bPORT\\b"
    answer: {exit: 2, stdout: "", stderr: PORT}
  - program: dist/music-raft/server/recover.js --unknown
    answer: {exit: 2, stdout: ""}
  - program: dist/picture-2pc/coordinator/settle.js --unknown
    answer: {exit: 2, stdout: ""}
  - program: dist/picture-2pc/participant/refill.js --unknown
    answer: {exit: 2, stdout: ""}
