/*
 * lifted_vectors.h: reads the vectors of a JSON body before the general parser sees it.
 *
 * Vectors are nearly all of an upsert or a search. The general parser makes an exact double of
 * each element, which takes much longer than to make a float. So long lists of decimal numbers
 * are lifted out of the text, and `[null,N]` stands for the Nth of them in the rest.
 *
 * The result never differs from that of the whole text. Elements have the same bits. If a lifted
 * list was not a vector, or the request has an error, the whole text is decoded instead.
 */
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/rest/json_reader.h"
#include "base/scheduling/memory_account.h"
#include "model/error.h"

namespace vecext::api::rest {

class LiftedVectors {
public:
	explicit LiftedVectors(std::string_view json); /* any bytes */

	size_t size() const { return vectors_.size(); }
	const std::string &rest() const { return rest_; } /* if size() is not 0 */

	/* False unless `list` stands for a vector that is still here. */
	bool take(simdjson::dom::array list, std::vector<float> *vector)
	{
		uint64_t place = 0;
		if (list.size() != 2 || !list.at(0).is_null() || list.at(1).get(place) || place >= vectors_.size() ||
			vectors_[place].empty())
			return false;
		*vector = std::exchange(vectors_[place], {});
		taken_++;
		return true;
	}

	bool are_all_taken() const { return taken_ == vectors_.size(); }

private:
	const char *lift(const char *list, const char *end);

	std::vector<std::vector<float>> vectors_;
	std::string rest_;
	const char *copied_; /* the text before this is in rest_ */
	size_t taken_ = 0;
};

/* What `decode(root)` makes of a body, which is then checked. `decode` may run twice. */
template <class Decode>
auto decode_lifted(const std::string &json, const Decode &decode, const AskedKeys::Visitor &on_unknown)
{
	LiftedVectors vectors(json);
	scheduling::MemoryStage memory;
	for (LiftedVectors *lifted = vectors.size() > 0 ? &vectors : nullptr;; lifted = nullptr) {
		memory.keep(0);
		try {
			Body body(lifted ? lifted->rest() : json);
			body.lifted = lifted;
			auto request = decode(body.root());
			body.finish();
			if (lifted && !lifted->are_all_taken())
				continue;
			body.for_each_unknown(on_unknown);
			return request;
		} catch (const model::Error &) {
			if (!lifted)
				throw;
		}
	}
}

} /* namespace vecext::api::rest */
