// features.ts: what the operator has set up on the server.
import { get } from "./api";
import { useLoad } from "./hooks";

/** `inference_models` is absent without a service that embeds texts. */
type App = { jwt_rbac?: boolean; hide_jwt_dashboard?: boolean; inference_models?: string[] };

/** Empty until it is known. The settings of tokens need level 1, which reads all collections. */
export const useFeatures = (level: 0 | 1): App =>
	useLoad((signal) => get<{ app: App }>(`/telemetry?details_level=${level}`, signal), []).data?.app ?? {};
