/*
 * etcd_store.h: the Store, on an etcd member that this process runs. See README.md.
 *
 * Construct it, let the network listen, then call start(). At the end call stop(), stop the
 * network, and only then destroy the store: the network's threads run its methods.
 */
#pragma once

#include "consensus/options.h"
#include "consensus/store.h"

namespace vecext::peer {
class Network;
}

namespace vecext::consensus {

class EtcdStore final : public Store {
public:
	/* Whether the storage with this Options::directory is, or was, a peer of a cluster. */
	static bool has_data(const std::string &directory);

	/* The id that this storage has in its cluster. Throws std::runtime_error if its file is damaged. */
	static std::optional<model::PeerId> stored_peer_id(const std::string &directory);

	/* Registers its methods with `network`, which must outlive it. Throws std::runtime_error if
	 * etcd is not installed or the directory cannot be made. */
	EtcdStore(Options options, peer::Network &network);
	~EtcdStore() override; /* stops */

	/* Founds or joins a cluster, or returns to it, and waits until the state is known. Calls `local`
	 * once. Throws JoinRefused, or std::runtime_error with a text for the operator.
	 *
	 * Without a majority, and on a removed peer, the state is the last one that this peer stored. */
	void start(const LocalCatalog &local);

	/* Makes waiting calls fail, start() included, and ends etcd. state() stays valid. */
	void stop();

	StatePtr state() const override;
	void watch(std::function<void(const StatePtr &)> listener) override;
	model::Revision change(const Edit &edit, std::chrono::seconds timeout) override;
	model::ClusterStatus status() const override;
	bool is_fit() const override;
	model::Revision remove_peer(model::PeerId peer, bool force, std::chrono::seconds timeout) override;
	void reload() override;

private:
	class Parts;
	std::unique_ptr<Parts> parts_;
};

} /* namespace vecext::consensus */
