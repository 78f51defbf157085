// collection_tabs.tsx: the head and the tabs of one collection.

import { address, collectionLink } from "../address";
import { get } from "../api";
import { type Collection, pathOf } from "../data/collection";
import { plural } from "../data/format";
import type { Alias, CollectionInfo, ShardKey } from "../data/types";
import { useLoad, useTitle } from "../hooks";
import { Icon } from "../parts/icon";
import { Badge, Name, Notice, Skeleton } from "../parts/layout";
import { Status, VectorSummary } from "../parts/status";
import { Indexes } from "./indexes/page";
import { MapPage } from "./map/page";
import { PointDrawer } from "./points/drawer";
import { Points } from "./points/page";
import { Search } from "./search/page";
import { Settings } from "./settings/page";
import { CollectionSnapshots } from "./snapshots/page";

const TABS = [
	["points", "Points", Points],
	["search", "Search", Search],
	["indexes", "Indexes", Indexes],
	["map", "Map", MapPage],
	["snapshots", "Snapshots", CollectionSnapshots],
	["settings", "Settings", Settings],
] as const;

async function loadCollection(name: string, signal: AbortSignal) {
	const path = pathOf(name);
	const [info, { aliases }] = await Promise.all([
		get<CollectionInfo>(path, signal),
		get<{ aliases: Alias[] }>("/aliases", signal),
	]);
	const hasKeys = info.config.params.sharding_method === "custom";
	const { shard_keys = [] } = hasKeys ? await get<{ shard_keys?: { key: ShardKey }[] }>(`${path}/shards`, signal) : {};
	const realName = aliases.find((alias) => alias.alias_name === name)?.collection_name ?? name;
	return { name, realName, path, info, shardKeys: shard_keys.map(({ key }) => key) };
}

function Summary({ collection: { name, realName, info } }: { collection: Collection }) {
	const { shard_number, replication_factor, sharding_method } = info.config.params;
	return (
		<>
			<Status info={info} />
			{info.config.strict_mode_config?.enabled && <Badge tone="accent">Strict mode</Badge>}
			{info.attached_table && (
				<Badge tone="accent" title="SQL changes its columns and indexes">
					Table <Name>{info.attached_table}</Name>
				</Badge>
			)}
			{name !== realName && (
				<span>
					Alias of <bdi>{realName}</bdi>
				</span>
			)}
			<span>{plural(info.points_count, "point")}</span>
			<VectorSummary info={info} />
			<span>{sharding_method === "custom" ? "Shard keys" : plural(shard_number, "shard")}</span>
			{replication_factor > 1 && <span>{replication_factor} replicas</span>}
		</>
	);
}

export function CollectionPage({ name, tab }: { name: string; tab: string }) {
	const loaded = useLoad(
		(signal) => loadCollection(name, signal),
		[name],
		({ info }) => (info.status === "yellow" || info.status === "red" ? 3000 : 0),
	);
	const collection = loaded.data && { ...loaded.data, reload: loaded.reload };
	const tabs = TABS.filter(([id]) => id !== "snapshots" || !collection?.info.attached_table);
	const [shown, title, Page] = tabs.find(([id]) => id === tab) ?? TABS[0];
	const { filter, shard, point, of } = address.value.parameters;
	useTitle(`${title} · ${name}`);
	return (
		<>
			<header class="collection-head">
				<h1>
					<a href="#/collections">Collections</a>
					<Icon name="right" />
					<Name>{name}</Name>
				</h1>
				<p class="summary">{collection && <Summary collection={collection} />}</p>
				<nav class="tabs" aria-label="Collection">
					{tabs.map(([id, label]) => (
						<a
							key={id}
							href={collectionLink(name, id, { filter, shard })}
							aria-current={id === shown ? "page" : undefined}
						>
							<Icon name={id} />
							{label}
						</a>
					))}
				</nav>
			</header>
			<Notice retry={loaded.reload}>{loaded.error}</Notice>
			{collection?.info.attached_table && collection.info.optimizer_status !== "ok" && (
				<Notice>{collection.info.optimizer_status.error}</Notice>
			)}
			{collection ? <Page collection={collection} /> : !loaded.error && <Skeleton rows={8} />}
			{collection && point && (
				<PointDrawer key={`${point} ${of ?? shard}`} collection={collection} id={point} shardKey={of ?? shard} />
			)}
		</>
	);
}
