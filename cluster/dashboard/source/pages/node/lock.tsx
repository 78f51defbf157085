// lock.tsx: tells of the write lock while it is set, and lifts it.
import { lack } from "../../access";
import { call, get } from "../../api";
import { useLoad } from "../../hooks";
import { Button } from "../../parts/controls";
import { confirm } from "../../parts/dialog";
import { Icon } from "../../parts/icon";
import { toast } from "../../parts/toasts";

export function WriteLock() {
	const lock = useLoad(
		(signal) => get<{ write: boolean; error_message: string | null }>("/locks", signal),
		[],
		() => 15_000,
	);
	if (!lock.data?.write) return null;
	const lift = () =>
		confirm({
			title: "Lift the write lock?",
			verb: "Lift",
			text: "Clients can then add data again, on all peers.",
			action: async () => {
				await call("POST", "/locks", { write: false });
				toast("The write lock is lifted.");
				lock.reload();
			},
		});
	return (
		<div class="notice warn" role="note">
			<Icon name="alert" />
			<p>
				<b>The write lock is set, so new data is refused.</b> {lock.data.error_message}
			</p>
			<Button blocked={lack("manage")} onClick={lift}>
				Lift the lock
			</Button>
		</div>
	);
}
