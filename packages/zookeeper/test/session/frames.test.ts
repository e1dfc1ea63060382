import jute from "node-zookeeper-client/lib/jute/index.js";
import { describe, expect, test } from "vitest";
import { NodeClient } from "../../src/client/node-client.js";
import { openAcl } from "../../src/client/protocol/acl.js";
import { authRequest, connectRequest, newSession, readConnectResponse } from "../../src/client/protocol/login.js";
import { closeSession, type Operation } from "../../src/client/protocol/operation.js";

const bytes = Buffer.from("some data");
const long = (value: bigint): Buffer => {
  const buffer = Buffer.alloc(8);
  buffer.writeBigInt64BE(value);
  return buffer;
};

/** Builds a record of node-zookeeper-client's protocol with these values. */
function record(name: string, ...values: readonly unknown[]) {
  const Record = jute.protocol[name];
  if (Record === undefined) throw new Error(`there is no ${name}`);
  return new Record(...values);
}

/** Encodes a request without an xid. */
function frame(code: string, name?: string, ...values: readonly unknown[]): Buffer {
  const header = record("RequestHeader", 0, jute.OP_CODES[code]);
  return new jute.Request(header, name === undefined ? null : record(name, ...values)).toBuffer();
}

const watch = () => {};

/** Captures the operation that a call sends. The call never gets a reply. */
function sentBy(send: (client: NodeClient) => unknown): Operation<unknown> {
  const sent: Operation<unknown>[] = [];
  class Recorder extends NodeClient {
    protected call<Result>(operation: Operation<Result>): Promise<Result> {
      sent.push(operation);
      return new Promise(() => {});
    }
  }
  send(new Recorder());
  if (sent[0] === undefined) throw new Error("nothing was sent");
  return sent[0];
}

describe("dlock's wire format matches that of node-zookeeper-client", () => {
  test.each([
    newSession(30_000),
    { id: 0x12_3456_789a_bcden, password: Buffer.from("0123456789abcdef"), timeoutMs: 7 },
  ])("it requests the session $id, with one extra byte that declines a read-only session", (credentials) => {
    const { id, password, timeoutMs: timeout } = credentials;
    const theirs = record("ConnectRequest", 0, long(0n), timeout, long(id), Buffer.from(password));
    const expected = Buffer.concat([new jute.Request(null, theirs).toBuffer(), Buffer.from([0])]);
    expected.writeInt32BE(expected.length - 4, 0);
    expect(connectRequest(credentials)).toEqual(expected);
  });

  test("it reads the same values from a connect response", () => {
    const greeting = Buffer.alloc(4 + 36);
    greeting.writeInt32BE(36, 0);
    greeting.writeInt32BE(4_000, 8);
    greeting.writeBigInt64BE(77n, 12);
    greeting.writeInt32BE(16, 20);
    greeting.write("0123456789abcdef", 24);
    const theirs = record("ConnectResponse");
    theirs.deserialize(greeting, 4);
    const { timeoutMs: timeout, id, password } = readConnectResponse(greeting);
    expect(theirs).toMatchObject({ timeOut: timeout, sessionId: long(id), passwd: Buffer.from(password) });
  });

  test("it sends the same frame to authenticate", () => {
    const theirs = record("AuthPacket", 0, "digest", bytes);
    const header = record("RequestHeader", jute.XID_AUTHENTICATION, jute.OP_CODES["AUTH"]);
    expect(authRequest({ scheme: "digest", auth: bytes })).toEqual(new jute.Request(header, theirs).toBuffer());
  });

  test.each([
    [closeSession(), frame("CLOSE_SESSION")],
    [sentBy((client) => client.delete("/ä", 3)), frame("DELETE", "DeleteRequest", "/ä", 3)],
    [sentBy((client) => client.exists("/a")), frame("EXISTS", "ExistsRequest", "/a", false)],
    [sentBy((client) => client.getData("/a", watch)), frame("GET_DATA", "GetDataRequest", "/a", true)],
    [sentBy((client) => client.getAcl("/a")), frame("GET_ACL", "GetACLRequest", "/a")],
    [sentBy((client) => client.getChildren("/a", watch)), frame("GET_CHILDREN2", "GetChildren2Request", "/a", true)],
    [sentBy((client) => client.setData("/a", bytes, 1)), frame("SET_DATA", "SetDataRequest", "/a", bytes, 1)],
  ])("it sends the same frame for $name", ({ request }, theirs) => {
    expect(request).toEqual(theirs);
  });

  test("it sends the same frame to create a node", () => {
    const ours = sentBy((client) => client.create("/a", bytes, { kind: "ephemeral-sequential" })).request;
    const [{ perms, scheme, id } = { perms: 0, scheme: "", id: "" }] = openAcl;
    const [Acl, Id] = [jute.data["ACL"], jute.data["Id"]];
    const acl = Acl && Id && new Acl(perms, new Id(scheme, id));
    expect(ours).toEqual(frame("CREATE", "CreateRequest", "/a", bytes, [acl], 3));
  });
});
