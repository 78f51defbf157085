/*
 * request_statistics.cpp: counting, and the list of endpoints in /metrics.
 */
#include "telemetry/request_statistics.h"

#include <algorithm>
#include <atomic>

namespace vecext::telemetry {

namespace {

constexpr std::string_view kCollection = "/collections/{collection_name}/";

/* Behind kCollection; sorted. */
constexpr std::array<std::string_view, 26> kReported{
	"index",
	"points",
	"points/batch",
	"points/count",
	"points/delete",
	"points/discover",
	"points/discover/batch",
	"points/facet",
	"points/payload",
	"points/payload/clear",
	"points/payload/delete",
	"points/query",
	"points/query/batch",
	"points/query/groups",
	"points/recommend",
	"points/recommend/batch",
	"points/recommend/groups",
	"points/scroll",
	"points/search",
	"points/search/batch",
	"points/search/groups",
	"points/search/matrix/offsets",
	"points/search/matrix/pairs",
	"points/vectors",
	"points/vectors/delete",
	"vectors/{vector_name}",
};
static_assert(std::is_sorted(kReported.begin(), kReported.end()));

constexpr std::string_view kPoints = "/qdrant.Points/";

/* Behind kPoints; sorted. */
constexpr std::array<std::string_view, 25> kReportedMethods{
	"ClearPayload",     "Count",           "CreateVectorName", "Delete",        "DeletePayload",
	"DeleteVectorName", "Discover",        "DiscoverBatch",    "Facet",         "Get",
	"OverwritePayload", "Query",           "QueryBatch",       "QueryGroups",   "Recommend",
	"RecommendBatch",   "RecommendGroups", "Scroll",           "Search",        "SearchBatch",
	"SearchGroups",     "SetPayload",      "UpdateBatch",      "UpdateVectors", "Upsert",
};
static_assert(std::is_sorted(kReportedMethods.begin(), kReportedMethods.end()));

/* Whether the list has what follows the prefix in the name. */
template <size_t N>
bool lists(const std::array<std::string_view, N> &list, std::string_view prefix, std::string_view name)
{
	return name.starts_with(prefix) && std::binary_search(list.begin(), list.end(), name.substr(prefix.size()));
}

void add_of_api(const RequestKinds &kinds, Api api, RequestKinds *sum)
{
	for (const auto &[kind, durations] : kinds)
		if (kind.api() == api)
			(*sum)[kind].add(durations);
}

} /* namespace */

void Durations::add(double seconds)
{
	least = count == 0 ? seconds : std::min(least, seconds);
	most = std::max(most, seconds);
	total += seconds;
	count++;
	const auto bound = std::lower_bound(kDurationBounds.begin(), kDurationBounds.end(), seconds);
	buckets[static_cast<size_t>(bound - kDurationBounds.begin())]++;
	last = std::chrono::system_clock::now();
}

void Durations::add(const Durations &others)
{
	least = count == 0 ? others.least : std::min(least, others.least);
	most = std::max(most, others.most);
	total += others.total;
	count += others.count;
	std::ranges::transform(buckets, others.buckets, buckets.begin(), std::plus());
	last = std::max(last, others.last);
}

void RequestStatistics::record(const RequestKind &kind, std::string_view collection,
							   std::chrono::steady_clock::duration duration)
{
	static std::atomic<size_t> threads = 0;
	thread_local const size_t number = threads++;
	Stripe &stripe = stripes_[number % stripes_.size()];
	const double seconds = std::chrono::duration<double>(duration).count();
	const std::lock_guard lock(stripe.mutex);
	stripe.kinds[kind].add(seconds);
	if (collection.empty() || !is_success(kind) || !is_reported(kind.endpoint))
		return;
	auto known = stripe.by_collection.find(collection);
	if (known == stripe.by_collection.end() && admit(collection))
		known = stripe.by_collection.emplace(collection, RequestKinds()).first;
	if (known != stripe.by_collection.end())
		known->second[kind].add(seconds);
}

bool RequestStatistics::admit(std::string_view collection)
{
	const std::lock_guard lock(names_mutex_);
	if (names_.size() < kMaxCountedCollections)
		names_.emplace(collection);
	return names_.contains(collection);
}

/* The name goes first, so that no stripe is left with a collection that is not among the names. */
void RequestStatistics::forget(std::string_view collection)
{
	const std::string name(collection);
	{
		const std::lock_guard lock(names_mutex_);
		names_.erase(name);
	}
	for (Stripe &stripe : stripes_) {
		const std::lock_guard lock(stripe.mutex);
		stripe.by_collection.erase(name);
	}
}

RequestKinds RequestStatistics::snapshot(Api api) const
{
	RequestKinds sum;
	for (const Stripe &stripe : stripes_) {
		const std::lock_guard lock(stripe.mutex);
		add_of_api(stripe.kinds, api, &sum);
	}
	return sum;
}

std::map<std::string, RequestKinds, std::less<>> RequestStatistics::by_collection(Api api) const
{
	std::map<std::string, RequestKinds, std::less<>> all;
	for (const Stripe &stripe : stripes_) {
		const std::lock_guard lock(stripe.mutex);
		for (const auto &[collection, kinds] : stripe.by_collection)
			add_of_api(kinds, api, &all[collection]);
	}
	return all;
}

bool is_reported(std::string_view endpoint)
{
	return lists(kReported, kCollection, endpoint) || lists(kReportedMethods, kPoints, endpoint);
}

} /* namespace vecext::telemetry */
