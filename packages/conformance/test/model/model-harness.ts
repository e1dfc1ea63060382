import type { Harness, LinkedPeer, Offer } from "@dlock/conformance";
import type { Guarantees } from "@dlock/core";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { ModelProvider, modelGuarantees } from "./model-provider.js";
import { ModelStore } from "./model-store.js";
import { Network } from "./network.js";

/** Makes the client half of a claim, in front of the wire, from the half behind it. */
export type Client = (request: ClaimRequest, remote: (request: ClaimRequest) => Claim) => Claim;

export interface Model {
  readonly store?: ModelStore | undefined;
  /** Called once for each peer. */
  readonly client?: (() => Client) | undefined;
  readonly guarantees?: Partial<Guarantees> | undefined;
  /** The optional members that the claims of this client have; default: all. */
  readonly offers?: readonly Offer[] | undefined;
}

/** The model provider, with a wire between each peer and the store. */
export function modelHarness({ store = new ModelStore(), client, guarantees: other, offers }: Model = {}): Harness {
  const guarantees = { ...modelGuarantees, ...other };
  const server = new ModelProvider(store, guarantees);
  const network = new Network(
    () => server,
    (keepData) => store.restart(keepData),
  );
  const open = async (): Promise<LinkedPeer> => {
    const peer = await network.open();
    const toClient = client?.();
    if (!toClient) return peer;
    const { provider } = peer;
    return {
      ...peer,
      provider: { ...provider, claim: (request) => toClient(request, (sent) => provider.claim(sent)) },
    };
  };
  return {
    name: "model",
    guarantees,
    offers: ["inspect", "list", "forceRelease", ...(offers ?? (client ? [] : (["raise", "downgrade"] as const)))],
    timing: { ttl: 600, slack: 250 },
    open,
    openLinked: open,
    server: network,
    residue: async () => store.residue(),
  };
}

/** Guarantees no order, and says that it keeps one for short waits. */
export function orderedForShortWaits(store: ModelStore = new ModelStore()): Harness {
  const queued = async (key: string) => store.lines.get(key)?.length ?? 0;
  return { ...modelHarness({ store, guarantees: { order: "none" } }), queued };
}
